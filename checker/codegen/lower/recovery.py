"""The generated model of recovery: actions and handlers, without faults, histories, assumptions or a network.

`recovery_steps` describes the interface. Messages are passed as cells, so they may have any width.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from typing import NamedTuple

from ....models.language.records import is_signed
from ... import ir
from ...ir.features import heard_class
from ...semantics import System
from ...semantics.shape import MethodShape
from ..interfaces import recovery_steps as note
from ..interfaces.packed_steps import MAX_SENT
from ..interfaces.recovery_steps import RecoveryCode
from ..layout.state import StateLayout
from .errors import NotNative
from .kernel.cells import Cell, add, call, compare
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .kernel.probes import Probes
from .kernel.values import Flat
from .kernel.writer import Writer
from .methods.hearing import Query, condition, exact_message
from .methods.kernels import new_frame, new_kernel, render_kernel
from .operations.coerce import materialise
from .operations.compare import equal
from .status import DISABLED, DONE, FALLBACK
from .steps.actions import StepKernel, lower_handler, lower_process_action, lower_protocol_action
from .steps.draws import draw_arguments
from .steps.network import check_outbox_kernel, each_outbox_message, receipt_stubs

_TOO_DEEP = "its branches are nested too deeply"


def recovery_layout(system: System, program: ir.Program) -> StateLayout:
    """Return the layout of the fields. Raises: `NoLayout`."""
    return StateLayout(system, program, spare=2, has_network=False)


def lower_recovery(program: ir.Program, system: System) -> RecoveryCode:
    """Generate the steps of a system. Raises: the model error `NotNative` or `NoLayout`."""
    for _, place in program.doubtful_guards:
        raise NotNative("this lookup might fail if heard(...) had fewer messages", place)
    context = Context(program, system, recovery_layout(system, program), compact=True)
    notes = context.memory
    stride = 2 + max((payload.rep.cells for payload in context.layout.envelopes.messages), default=0)
    context.probes = Probes(notes + note.SENT + 1 + MAX_SENT * stride)
    context.hearing = partial(_answer, notes)
    try:
        steps = dict(_lower_steps(context))
        lines = [line for step in steps.values() for line in step.lines]
        lines += [*check_outbox_kernel(context), *_post(context, notes, stride), *receipt_stubs()]
    except RecursionError:
        raise NotNative(_TOO_DEEP, program.place) from None
    if any(line.startswith("    " * 99) for line in lines):  # Python's parser limits indentation depth.
        raise NotNative(_TOO_DEEP, program.place)
    lines += [*_disconnect(notes), *_dispatch(list(steps.values())), *_entry_point(context, notes)]
    lines += context.helper_lines
    addresses = context.after, notes, stride, context.probes.samples
    drawn = {number: step.choices for number, step in enumerate(steps.values()) if step.choices is not None}
    return RecoveryCode("\n".join(lines) + "\n", context.tables, tuple(steps), drawn, tuple(context.bounds), *addresses)


class _Step(NamedTuple):
    """The source of a step, the call that takes it, and the most `choices` if it draws its arguments."""

    lines: list[str]
    call: Cell
    choices: int | None = None


def _lower_steps(context: Context) -> Iterator[tuple[tuple[str, str | int], _Step]]:
    program, system = context.program, context.system
    for method, function in zip(system.shape.actions, program.actions, strict=True):
        reps = [context.reps.of(parameter.domain) for parameter in method.parameters]
        kernel = lower_protocol_action(context, f"own_{method.name}", function, reps)
        yield ("", method.name), _call_action(context, kernel, "", method)
    for cluster in filter(context.numbers.get, context.numbers):
        process = next(
            declared for declared in program.processes if declared.type.classes == (context.class_of(cluster),)
        )
        for method, function in zip(system.shape.shapes[cluster].actions, process.actions, strict=True):
            reps = [context.reps.of(parameter.domain) for parameter in method.parameters]
            kernel = lower_process_action(context, f"act_{cluster}_{method.name}", function, cluster, reps)
            yield (cluster, method.name), _call_action(context, kernel, cluster, method)
        for kind, payload in enumerate(context.layout.envelopes.messages):
            handler = next((declared for declared in process.handlers if declared.message.cls is payload.cls), None)
            if handler is not None:
                kernel = lower_handler(context, f"on{kind}_{cluster}", cluster, handler, kind)
                arguments = context.after, "me", "sender", *_given(payload.rep.cells), 0, 0
                yield (cluster, kind), _Step(kernel.lines, call(kernel.name, "m", *arguments))


def _call_action(context: Context, kernel: StepKernel, cluster: str, method: MethodShape) -> _Step:
    leading: list[Cell] = [context.after, "me"] if cluster else []
    if not method.draws:
        cells = sum(context.reps.of(parameter.domain).cells for parameter in method.parameters)
        return _Step(kernel.lines, call(kernel.name, "m", *leading, *_given(cells)))
    name = f"drawing_{kernel.name}"
    f = new_frame(new_kernel(context, writes=False), name)
    record = context.after + (0 if cluster else context.layout.shared)
    drawn = draw_arguments(f, cluster, method, record, on_fallback=FALLBACK)
    f.writer.stop_unless(compare("index", "<", drawn.length), DISABLED)
    f.writer.emit(f"return {call(kernel.name, 'm', *leading, *drawn.at('index'))}")
    lines = f.writer.text(f"def {name}(m: Words, me: Word, index: Word) -> Word:")
    return _Step([*kernel.lines, *lines], call(name, "m", "me", "given[0]"), drawn.most)


def _given(cells: int) -> list[Cell]:
    return [f"given[{cell}]" for cell in range(cells)]


def _dispatch(steps: Sequence[_Step]) -> Iterator[str]:
    writer = Writer()
    for number, step in enumerate(steps):
        with writer.nest(f"if method == {number}:"):
            writer.emit(f"return {step.call}")
    writer.emit(f"return {DISABLED}")
    yield from writer.text("def dispatch(m: Words, me: Word, method: Word, given: Words, sender: Word) -> Word:")


def _entry_point(context: Context, notes: int) -> Iterator[str]:
    writer, fresh = Writer(), context.probes.fresh
    for address in (context.outbox, fresh, notes + note.ASKED, notes + note.DISCONNECTED, notes + note.SENT):
        writer.emit(f"m[{address}] = 0")
    writer.emit("status = dispatch(m, me, method, given, sender)")
    writer.emit(f"m[{notes + note.IS_NOVEL}] = m[{fresh}] != 0 and status == {DONE}")
    with writer.nest(f"if m[{fresh}] != 0:"):
        context.probes.settle(writer, f"status == {DONE}")
    writer.emit("return status")
    yield from writer.text("def recovery_step(m: Words, me: Word, method: Word, given: Words, sender: Word) -> Word:")


def _post(context: Context, notes: int, stride: int) -> list[str]:
    kernel, count = new_kernel(context, writes=True), f"m[{notes + note.SENT}]"
    f = new_frame(kernel, "post")
    for to, kind, message in each_outbox_message(f):
        cells = materialise(f, message, context.layout.envelopes.messages[kind].rep).cells
        row = f.writer.variable(f"{notes + note.SENT + 1} + {count} * {stride}")
        for offset, cell in enumerate((to, kind, *cells)):
            f.writer.emit(f"m[{add(row, offset)}] = {cell}")
        f.writer.emit(f"{count} += 1")
    return render_kernel(kernel, "post", ("sender",))


def _disconnect(notes: int) -> Iterator[str]:
    yield "def disconnect(m: Words, me: Word, peer: Word) -> Word:"
    yield f"    m[{notes + note.DISCONNECTED}] |= 1 << peer"
    yield from (f"    return {DONE}", "", "")


def _answer(notes: int, f: InlineFrame, e: Query) -> Cell:
    """Build the mask of the senders that answer a query. Nothing that is forged can be heard."""
    writer, cls = f.writer, heard_class(e).cls
    kind = f.context.message_number(cls)
    rep = f.context.layout.envelopes.messages[kind].rep
    writer.emit(f"m[{notes + note.ASKED}] = 1")
    is_valid, wanted = exact_message(f, e) if isinstance(e, ir.Heard) else (1, None)
    senders, item = writer.variable(0), writer.fresh("i")
    heard, content = writer.fresh("heard"), writer.fresh("content")
    listener = "0" if is_signed(cls) else f"me + 1 << {note.LISTENER_AT}"
    route = writer.variable(f"{kind << note.KIND_AT} | {listener}")
    mask = writer.variable(f"{(1 << note.CONTENT_AT) - 1 - note.RELAYS} | m[{notes + note.IGNORED}]")
    writer.emit(f"{heard} = pointer(m[{notes + note.HEARD}])")
    with writer.nest(f"for {item} in range({heard}[0] >> 1 if {is_valid} else 0):"):
        key = writer.variable(f"{heard}[2 * {item} + 1]")
        with writer.nest(f"if {key} & {mask} == {route}:"):
            writer.emit(f"{content} = at(pointer(m[{notes + note.CONTENTS}]), {key} >> {note.CONTENT_AT})")
            message = Flat(rep, tuple(writer.variable(f"{content}[{1 + cell}]") for cell in range(rep.cells)))
            if isinstance(e, ir.HeardWhere):
                matches = condition(f, e, message)
            else:
                assert wanted is not None
                matches = equal(f, wanted, message)
            with writer.nest(f"if {matches}:"):
                writer.set(senders, f"{heard}[2 * {item} + 2]", "|")
    return senders
