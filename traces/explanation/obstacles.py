"""The tests at which a recovery stalls: the guards of actions, and those by which handlers turn messages down."""

from __future__ import annotations

import ast
import builtins
import inspect
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from ...checker.semantics import Kind, Outcome, Step, System
from ...checker.semantics.recovery import Stuck
from ...checker.semantics.recovery.stall import Stall
from ...checker.semantics.recovery.system import Move, Node, Point, RecoverySystem
from ...checker.semantics.timers.timing import is_generated_file
from ...models.language import heard
from ...models.language.decorators import Disabled
from ...models.language.excuses import ExcusingModel
from ...models.language.fields import ParameterDescriptor
from ...models.language.hints import signature_of
from ...models.language.origins import Origin, origin_of_file
from ..display.model_values import show
from ..moments import Reason, StallPart
from .why import StopSite, explain_guard
from .why.decisions import StepAnalysis
from .why.statements import BoundStep

MAX_GUARDS = 5
MAX_REFUSALS = 3

MAX_LEADING_GUARDS = 3
"""The most guards, all on the same values, that count as the cause if no message is turned down."""

MAX_LISTED = 4096
"""The choices of an action up to which all are tried, so that a guard on an empty collection is found too."""


class _Blocked(NamedTuple):
    """A step that a guard or an `if` stops, with the number of `senders` that it has heard on the way."""

    step: Step
    site: StopSite
    senders: int
    is_idle: bool = False

    @property
    def progress(self) -> tuple[tuple[int, ...], int]:
        """A key that is higher for a later guard, and at the same guard for a step that is nearer to its quorum."""
        return self.site.progress, self.senders

    @property
    def reason(self) -> Reason:
        """The deciding part of the guard."""
        return (
            self.site.because[0] if self.site.because else Reason(self.site.statement, self.site.file, self.site.line)
        )


class _Delivery(NamedTuple):
    """A step in the state `node`, usually one that receives a message. It has no `move` if the handler is disabled."""

    step: Step
    node: Node
    move: Move | None

    @property
    def handler(self) -> tuple[object, str]:
        """The receiver, and the name of its method."""
        return self.step.process, self.step.name

    @property
    def changes_state(self) -> bool:
        """Whether the receiver has another state afterwards."""
        return self.move is not None and self.move.local != self.node[self.move.number]


def list_obstacles(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    """Yield the tests that turn messages down, and then the guards. Their `part` marks the likeliest causes.

    Most failing tests are harmless: a guard waits for its turn, as it does at the start, or a handler drops a copy. So
    the causes are the last refusal of something new, and the guard that is least like the start. The choice only
    decides what is shown first.
    """
    system = stuck.search.system.system
    refusals = list(_list_refusals(stuck, stall))
    groups, reset = _find_guards(stuck, stall, has_refusals=bool(refusals))
    refusal = next((reasons for reasons in reversed(refusals) if not _drops_copy(reasons)), None)
    group = _choose_guards(system, groups)
    if refusal is None and group is None and not reset:
        if groups:
            group = groups[0]
        elif refusals:
            refusal = refusals[-1]
    for reasons in refusals:
        yield from (_mark(reason, is_cause=reasons is refusal) for reason in reasons)
    leading = 1 if refusal else MAX_LEADING_GUARDS
    for alike in groups:
        for position, reason in enumerate(_describe_guards(system, alike)):
            yield _mark(reason, is_cause=alike is group and position < leading)
    if reset:
        yield _mark(Reason(f"the timers of {', '.join(reset)} are reset before they fire", "", 0), is_cause=True)


def _choose_guards(system: System, groups: Sequence[list[_Blocked]]) -> list[_Blocked] | None:
    """Return the guards of an action that has got further than at the start, or else of one that was enabled then."""
    was_enabled = None
    for alike in groups:
        for guard in alike:
            site = _find_guard_at_start(system, guard.step)
            if site is None:
                was_enabled = was_enabled or alike
            elif site.line != guard.site.line and site.progress < guard.site.progress:
                return alike
    return was_enabled


def _mark(reason: Reason, *, is_cause: bool) -> Reason:
    return replace(reason, part=StallPart.OBSTACLE if is_cause else StallPart.OTHER_OBSTACLE)


def _drops_copy(reasons: Sequence[Reason]) -> bool:
    """Return whether a handler has compared two equal values, as in `m.version > self.version`."""
    values = [value for name, value in reasons[-1].bindings if name in reasons[-1].expression]
    return len(values) == 2 and values[0] == values[1]


def _describe_guards(system: System, alike: Sequence[_Blocked]) -> Iterator[Reason]:
    """Yield each test with the actions that it blocks. They share one only if it is in a helper that they all call."""
    calls: dict[Reason, list[str]] = defaultdict(list)
    for guard in alike:
        calls[guard.reason].append(_format_call(system, guard.step))
    for reason, blocked in calls.items():
        yield replace(reason, bindings=(("blocks", ", ".join(blocked)), *reason.bindings))


def _find_guards(stuck: Stuck, stall: Stall, *, has_refusals: bool) -> tuple[list[list[_Blocked]], list[str]]:
    """Return the failing guards, grouped by their values, and the processes whose timers are reset before they fire.

    An `if` by which an action does nothing counts as its guard, and comes first, as it is confirmed to matter.
    The guards are those in the user's code or, failing that, those of actions that no process can take. Each action has
    one: that of the process and the arguments that get furthest. Guards that restate the symptom are left out if there
    is another guard, or if the stall `has_refusals`.
    """
    system, node = stuck.search.system, stall.ends[0]
    furthest: dict[tuple[str, bool], _Blocked] = {}
    enabled, waiting, reset = set[str](), set[str](), []
    absent = {*stuck.down, *system.system.faulty(system.decode(node))}
    for number, local in enumerate(node):
        for action in system.steps.possible(number, system.locals.value[local].fields, listed_up_to=MAX_LISTED):
            if action.step.process in absent:
                continue
            blocked = _find_failed_guard(system, node, action.step) or _find_idle_test(system, node, action.step)
            if blocked is not None and is_generated_file(blocked.site.file):
                continue  # the expiry of a timer that does not run
            if blocked is not None:
                key = action.step.title, _is_bundled(blocked.site)
                is_further = key not in furthest or blocked.progress > furthest[key].progress
                if is_further and _may_read_field(system.system, action.step, blocked.site):
                    furthest[key] = blocked
            elif action.is_timer and system.is_timer_reset(node, number):
                reset.append(str(action.step.process))
                waiting.add(action.step.title)
            else:
                enabled.add(action.step.title)
    guards = [guard for guard in furthest.values() if guard.step.title not in enabled | waiting]
    own = [guard for guard in furthest.values() if not _is_bundled(guard.site)]
    own.sort(key=lambda guard: (guard not in guards, not guard.is_idle))
    groups = _group_by_values(own or guards)
    causes = [alike for alike in groups if not _restates_symptom(system.system, alike)]
    return (causes if causes or has_refusals else groups)[:MAX_GUARDS], list(dict.fromkeys(reset))


def _group_by_values(guards: Iterable[_Blocked]) -> list[list[_Blocked]]:
    """Group the guards of a process that fail on the same values, as do all those that need a leader."""
    groups: dict[object, list[_Blocked]] = defaultdict(list)
    for guard in guards:
        innermost = guard.site.because[-1] if guard.site.because else guard.reason
        groups[guard.step.process, innermost.bindings or innermost.expression].append(guard)
    return list(groups.values())


def _restates_symptom(system: System, alike: Sequence[_Blocked]) -> bool:
    """Return whether several actions fail on a test that also fails at the start, such as that for a leader."""
    if len(alike) < 2:
        return False
    site = _find_guard_at_start(system, alike[0].step)
    return site is not None and (site.file, site.line) == (alike[0].site.file, alike[0].site.line)


def _find_guard_at_start(system: System, step: Step) -> StopSite | None:
    start = next(tried.state for _, tried in system.initial() if isinstance(tried, Outcome))
    bind = partial(BoundStep, system, start, step)
    disabled = _catch_guard(bind())
    return explain_guard(disabled) if disabled else _explain_idle_action(bind)


def _explain_idle_action(bind: Callable[[], BoundStep]) -> StopSite | None:
    """Return the `if` or the `match` by which an enabled action changes nothing and sends nothing."""
    bound = bind()
    before = bound.read_fields()
    _catch_guard(bound)
    if bound.outbox or bound.read_fields() != before:
        return None
    analysis = StepAnalysis(bind)
    cause = None if analysis.record.has_failed else analysis.find_cause_of_inaction()
    if cause is None or not (reasons := analysis.explain(cause)):
        return None
    first = reasons[0]
    origin = origin_of_file(cause.file)
    return StopSite(first.expression, first.file, first.line, reasons, (first.line,), origin)


def _catch_guard(run_step: Callable[[], object]) -> Disabled | None:
    """Run a step, and return the exception of the guard that stops it. The safety search reports any other failure."""
    with ExcusingModel("looking for a failed guard"):
        try:
            run_step()
        except Disabled as disabled:
            return disabled
    return None


def _list_refusals(stuck: Stuck, stall: Stall) -> Iterator[list[Reason]]:
    """Yield the tests by which handlers turn down the messages of the stalled attempt.

    Each handler of a process has that of its last message. One is left out if it has changed the process, which has
    sent something since: what it ignores is then mostly late or repeated.
    """
    system = stuck.search.system
    latest: dict[tuple[object, str], _Delivery] = {}
    accepted: dict[tuple[object, str], set[object]] = defaultdict(set)
    finished = set[tuple[object, str]]()
    for taken in _list_steps(stuck, stall):
        if taken.step.envelope and taken.changes_state:
            accepted[taken.handler].add(taken.step.envelope.source)
        elif taken.step.envelope and taken.step.envelope.source not in accepted.get(taken.handler, ()):
            latest[taken.handler] = taken
        if taken.move and taken.move.sent and (taken.changes_state or not taken.step.envelope):
            finished.update(handler for handler in accepted if handler[0] == taken.step.process)
    lines: set[tuple[str, int]] = set()
    for handler, delivery in latest.items():
        assert delivery.step.envelope is not None
        if handler in finished or delivery.step.envelope.source in accepted.get(handler, ()):
            continue
        reasons = _explain_refusal(system, delivery)
        if reasons and (reasons[0].file, reasons[0].line) not in lines:
            lines.add((reasons[0].file, reasons[0].line))
            yield reasons
        if len(lines) == MAX_REFUSALS:
            return


def _list_steps(stuck: Stuck, stall: Stall) -> Iterator[_Delivery]:
    """Yield the steps of the attempt, and then the deliveries after each action that is still enabled, as a resend."""
    system = stuck.search.system
    deliveries, point = _deliver_all(stuck, stuck.start)
    yield from deliveries
    for step in stall.steps:
        if step.kind is Kind.ACTION:
            taken = next((move for move in system.actions(point[0]) if move.step == step), None)
            if taken is None:  # the attempt has left out an action without effect, after which more was delivered
                return
            yield _Delivery(step, point[0], taken)
            deliveries, point = _deliver_all(stuck, system.apply(*point, taken))
            yield from deliveries
    for move in list(system.actions(point[0])):
        deliveries, _ = _deliver_all(stuck, system.apply(*point, move))
        yield from (delivery for delivery in deliveries if not delivery.changes_state)


def _deliver_all(stuck: Stuck, start: Point) -> tuple[list[_Delivery], Point]:
    """Return the deliveries from a point on, with those that stay disabled, and the point after them."""
    system = stuck.search.system
    moves, end = stuck.search.deliver_all(start)
    deliveries, (node, queue) = [], start
    for move in moves:
        deliveries.append(_Delivery(move.step, node, move))
        node, queue = system.apply(node, queue, move)
    delivered = {move.step.envelope for move in moves}
    for message in queue:
        envelope = system.messages.value[message].envelope
        if envelope not in delivered:
            step = system.system.moves.delivery_step(system.system.number(envelope.target), envelope)
            deliveries.append(_Delivery(step, node, None))
    return deliveries, end


def _explain_refusal(system: RecoverySystem, delivery: _Delivery) -> list[Reason]:
    """Return the test that turns a message down and, if that calls a helper, the deciding part inside."""
    step, node, move = delivery
    assert step.envelope is not None
    analysis = StepAnalysis(partial(_bind_step, system, node, step, []))
    reasons: Sequence[Reason] = ()
    if move is None:
        blocked = _find_failed_guard(system, node, step)
        label, reasons = "refuses", [blocked.reason, *blocked.site.because] if blocked else []
    elif refusal := analysis.explain_refusal(step.envelope.source):
        label, reasons = "refuses", refusal.reasons
    elif not analysis.list_answers(step.envelope.source):  # otherwise its answer is yes
        label, reasons = "only answers" if move.sent else "ignores", analysis.explain_inaction()
    if not reasons:
        return []
    first = replace(reasons[0], bindings=((label, _format_call(system.system, step)), *reasons[0].bindings))
    return [first] if reasons[-1] == reasons[0] else [first, reasons[-1]]


def _format_call(system: System, step: Step) -> str:
    arguments = system.shape.thaw_arguments(step.process, step.name, step.arguments)
    return f"{step.process or ''} {step.name}({', '.join(map(show, arguments))})".lstrip()


def _may_read_field(system: System, step: Step, site: StopSite) -> bool:
    """Return whether a guard may depend on the state. One such as `to != self.id` fails in every state alike."""
    owner = type(system.protocol) if step.process is None else system.shape.classes[step.process.cluster]
    method = inspect.unwrap(getattr(owner, step.name))
    own, *arguments = signature_of(method).parameters
    constants = {**vars(builtins), **method.__globals__}
    expression = site.because[0].expression if site.because else site.statement
    if site.because and site.because[0].value is None:
        expression = expression.removeprefix("match ")
    for node in ast.walk(ast.parse(f"({expression})")):
        match node:
            case ast.Attribute(value=ast.Name(id=name), attr=attribute) if name == own:
                is_parameter = isinstance(getattr(owner, attribute, None), ParameterDescriptor)
                if attribute not in ("id", "peers") and not is_parameter:
                    return True
            case ast.Name(id=name) if name not in (own, *arguments):
                if constants.get(name, heard) is heard:  # a local variable may hold the value of a field
                    return True
            case ast.Call(args=passed) if any(
                isinstance(argument, ast.Name) and argument.id == own for argument in passed
            ):
                return True
    return False


def _is_bundled(site: StopSite) -> bool:
    return site.origin in Origin.LANGUAGE | Origin.PROTOCOL  # a mutant stands for a change by the user


def _find_failed_guard(system: RecoverySystem, node: Node, step: Step) -> _Blocked | None:
    counts: list[int] = []
    disabled = _catch_guard(_bind_step(system, node, step, counts))
    if disabled is None:
        return None
    senders = sum(counts)  # the explanation calls `heard` again
    site = explain_guard(disabled)
    return _Blocked(step, site, senders) if site else None


def _find_idle_test(system: RecoverySystem, node: Node, step: Step) -> _Blocked | None:
    site = _explain_idle_action(partial(_bind_step, system, node, step, []))
    return _Blocked(step, site, 0, is_idle=True) if site else None


def _bind_step(recovery: RecoverySystem, node: Node, step: Step, counts: list[int]) -> BoundStep:
    """Return a step on a copy of a state. It adds the number of senders of each `heard` to `counts`."""
    system, state = recovery.system, recovery.decode(node)
    inbox = step.process and recovery.hearings(node)[system.number(step.process)].inbox
    if not inbox:
        return BoundStep(system, state, step)
    hear = inbox.hear(system.shape)

    def count_senders(*question: Any) -> Any:
        senders = hear(*question)
        counts.append(len(senders))
        return senders

    return BoundStep(system, state, step, count_senders)
