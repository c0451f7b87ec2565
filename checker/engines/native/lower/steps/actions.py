"""Kernels for actions, message handlers, history variables and assumptions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ......models.semantics.domains import NamedDomain
from ......models.semantics.shape import MethodShape
from ..... import ir
from ...layout.reps import Rep, Scalar
from ..kernel.cells import Cell, add, call
from ..kernel.context import Context
from ..kernel.frame import Kernel
from ..kernel.values import Flat, ProcessPointer, StatePointer, bool_cell
from ..kernel.writer import CodeBlock
from ..methods.kernels import lower_function, new_frame, new_kernel, render_kernel
from ..operations.access import at_memory
from ..operations.domains import check, is_within
from ..status import DISABLED, DISABLED_LATE, DONE


@dataclass(frozen=True)
class StepKernel:
    """A generated step kernel.

    `cells` has the record offsets that it may assign. `sends` is set if it may change the network.
    """

    name: str
    lines: list[str]
    body: CodeBlock
    cells: frozenset[int]
    sends: bool


def _build(kernel: Kernel, name: str, parameters: Sequence[str]) -> StepKernel:
    lines = render_kernel(kernel, name, parameters)
    lines[1:1] = kernel.context.probes.declarations(kernel.probed)
    return StepKernel(name, lines, kernel.writer.body, frozenset(kernel.cells), kernel.sends or kernel.disconnects)


def _probed_kernel(context: Context, step: str, cluster: str = "") -> Kernel:
    """Return an empty kernel whose branches are probed. `_check_fields` publishes them."""
    kernel = new_kernel(context, True, cluster)
    kernel.probed = f"{cluster} {step}"
    return kernel


def lower_protocol_action(context: Context, name: str, function: str, reps: Sequence[Rep]) -> StepKernel:
    """Generate `name(m, arguments...)` for a protocol action."""
    arguments, names = _arguments(reps)
    return _build(_protocol_kernel(context, function, arguments), name, names)


def specialise_action(context: Context, name: str, function: str, arguments: Sequence[Flat]) -> StepKernel:
    """Generate `name(m)` for a protocol action specialised to constant arguments."""
    return _build(_protocol_kernel(context, function, arguments), name, ())


def _protocol_kernel(context: Context, function: str, arguments: Sequence[Flat]) -> Kernel:
    kernel = _probed_kernel(context, function)
    _check_arguments(kernel, context.system.shape.actions[context.program.actions.index(function)], arguments)
    lower_function(kernel, function, Flat(StatePointer(), (context.after,)), arguments)
    _check_fields(kernel, "", context.system.shape.fields, context.after + context.layout.shared)
    kernel.writer.stop_unless(0, DONE)
    return kernel


def lower_process_action(context: Context, name: str, function: str, cluster: str, reps: Sequence[Rep]) -> StepKernel:
    """Generate `name(m, record, me, arguments...)` for an action of the process at address `record`."""
    kernel = _probed_kernel(context, name, cluster)
    arguments, names = _arguments(reps)
    process = next(each for each in context.program.processes if each.type.classes == (context.class_of(cluster),))
    _check_arguments(kernel, context.system.shape.shapes[cluster].actions[process.actions.index(function)], arguments)
    lower_function(kernel, function, Flat(ProcessPointer((cluster,)), ("record", "me")), arguments)
    _finish(kernel, cluster)
    return _build(kernel, name, ("record", "me", *names))


def lower_restart(context: Context, name: str, function: str, cluster: str) -> StepKernel:
    """Generate `name(m, record, me)` for a restart hook, which runs after volatile fields are reset."""
    kernel = _probed_kernel(context, name, cluster)
    kernel.touched = True  # The crash has already changed the state.
    lower_function(kernel, function, Flat(ProcessPointer((cluster,)), ("record", "me")), [])
    _finish(kernel, cluster)
    return _build(kernel, name, ("record", "me"))


def lower_handler(context: Context, name: str, cluster: str, handled: ir.Handler, kind: int) -> StepKernel:
    """Generate `name(m, record, me, sender, fields..., place, kept)` for a message handler."""
    kernel = _probed_kernel(context, name, cluster)
    rep = context.layout.envelopes.messages[kind].rep
    (message,), names = _arguments([rep])
    sender = Flat(Scalar(0, len(context.system.refs) - 1, "identity", context.system.refs), ("sender",))
    given = [message, sender] if handled.takes_sender else [message]
    lower_function(kernel, handled.function, Flat(ProcessPointer((cluster,)), ("record", "me")), given)
    _check_fields(kernel, cluster, context.system.shape.shapes[cluster].fields, "record")
    _check_outbox(kernel)
    if not handled.keeps:
        with kernel.writer.nest("if kept:"):
            kernel.writer.emit("keep(m, place)")
        with kernel.writer.otherwise():
            kernel.writer.emit("take(m, place)")
    kernel.writer.emit("return post(m, me)" if kernel.sends else f"return {DONE}")
    return _build(kernel, name, ("record", "me", "sender", *names, "place", "kept"))


def _arguments(reps: Sequence[Rep]) -> tuple[list[Flat], list[str]]:
    """Allocate one kernel parameter per cell, and return the values and parameter names."""
    values: list[Flat] = []
    names: list[str] = []
    for rep in reps:
        mine = [f"a{len(names) + n}" for n in range(rep.cells)]
        names += mine
        values.append(Flat(rep, tuple(mine)))
    return values, names


def _check_arguments(kernel: Kernel, method: MethodShape, arguments: Sequence[Flat]) -> None:
    """Disable an action for the arguments that exist only at the ceiling of the bounds."""
    if kernel.context.spans:
        for parameter, argument in zip(method.parameters, arguments, strict=True):
            kernel.writer.stop_unless(is_within(new_frame(kernel, method.name), parameter.domain, argument), DISABLED)


def _finish(kernel: Kernel, cluster: str) -> None:
    """Emit the domain checks and message sends that end a process step."""
    _check_fields(kernel, cluster, kernel.context.system.shape.shapes[cluster].fields, "record")
    _check_outbox(kernel)
    kernel.writer.emit("return post(m, me)" if kernel.sends else f"return {DONE}")


def _check_fields(kernel: Kernel, owner: str, fields: Sequence[NamedDomain], record: Cell) -> None:
    """Emit domain checks for the assigned fields, in declaration order."""
    for field in fields:
        if field.name in kernel.written:
            offset, rep = kernel.context.layout.field(owner, field.name)
            check(new_frame(kernel, field.name), field.domain, at_memory(rep, "m", add(record, offset)))
    kernel.context.probes.publish(kernel.writer, kernel.probed)


def _check_outbox(kernel: Kernel) -> None:
    if kernel.sends:
        bad = kernel.writer.variable(call("check_outbox", "m"))
        with kernel.writer.nest(f"if {bad}:"):
            kernel.writer.emit(f"return {bad}")


def lower_history(context: Context) -> StepKernel:
    """Generate `history(m)`, which updates the ghost fields."""
    kernel = _probed_kernel(context, "history")
    before, after = Flat(StatePointer(), (0,)), Flat(StatePointer(), (context.after,))
    for function in context.program.histories:
        lower_function(kernel, function, after, [before])
    _check_fields(kernel, "", context.system.shape.fields, context.after + context.layout.shared)
    kernel.writer.stop_unless(0, DONE)
    return _build(kernel, "history", ())


def lower_assumptions(context: Context) -> StepKernel:
    """Generate `assumed(m)`, which checks the assumptions as guards on the successor state."""
    kernel = new_kernel(context, writes=False)
    for assumption in context.program.assumptions:
        holds = lower_function(kernel, assumption.function, Flat(StatePointer(), (context.after,)), [])
        assert holds is not None
        kernel.writer.stop_unless(bool_cell(holds), DISABLED_LATE)
    kernel.writer.stop_unless(0, DONE)
    return _build(kernel, "assumed", ())
