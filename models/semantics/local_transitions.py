"""Local transitions of a process, which depend only on its own fields and the step's arguments."""

from __future__ import annotations

from bdb import BdbQuit
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from ..language import ModelError, Ref
from ..language.decorators import Disabled
from .choices import combinations
from .domains import NamedDomain, OutOfDomainError
from .envelopes import EnvelopeIndex
from .faults import FaultEffect
from .shape import Shape
from .state import Envelope, Locals, freeze_value
from .steps import Cut, Kind, Step, StepFailed
from .views import View


class Effect(NamedTuple):
    """The result of a local transition: the new fields, the messages sent and the peers disconnected (`cut`)."""

    fields: Locals
    sent: tuple[Envelope, ...] = ()
    cut: tuple[Ref[Any], ...] = ()


LocalTransition = tuple[Step, Effect | Cut | StepFailed]


class LocalTransitions:
    """A memoising executor of process methods.

    A process sees only its own fields, and most states share the fields of most processes, so results are cached by
    local state.
    """

    def __init__(self, shape: Shape, view: View, envelopes: EnvelopeIndex) -> None:
        self._shape = shape
        self._view = view
        self._envelopes = envelopes
        self._shapes = [shape.shapes[ref.cluster] for ref in shape.refs]
        self._numbers = {ref: number for number, ref in enumerate(shape.refs)}
        self._choices = [list(self.actions_of(number)) for number in range(len(shape.refs))]
        self._actions: list[dict[Locals, tuple[LocalTransition, ...]]] = [{} for _ in shape.refs]
        self._receipts: dict[tuple[Envelope, Locals], LocalTransition | None] = {}
        self._restarts: dict[tuple[int, str, Locals], Effect | Cut | StepFailed | None] = {}
        self._known: dict[str, dict[Locals, Locals]] = {}
        self._validated: set[int] = set()

    def actions_of(self, number: int) -> Iterator[Step]:
        """Yield a process's actions with every choice of arguments."""
        for method in self._shapes[number].actions:
            for arguments in combinations([p.domain for p in method.parameters]):
                yield Step(Kind.ACTION, method.name, self._shape.refs[number], arguments)

    def actions(self, number: int, fields: Locals) -> tuple[LocalTransition, ...]:
        """Return the enabled actions of a local state in order, including those that fail or are pruned."""
        known = self._actions[number].get(fields)
        if known is None:
            tried = ((step, self.execute(step, number, fields)) for step in self._choices[number])
            known = self._actions[number][fields] = tuple([(step, done) for step, done in tried if done is not None])
        return known

    def action(self, step: Step, number: int, fields: Locals) -> LocalTransition | None:
        """Run one action or handler. Return None if it is disabled."""
        done = self.execute(step, number, fields)
        return None if done is None else (step, done)

    def receipt(self, number: int, fields: Locals, envelope: Envelope) -> LocalTransition | None:
        """Deliver a message in a local state. Return None if the handler is disabled."""
        if (envelope, fields) not in self._receipts:
            self._receipts[envelope, fields] = self.action(self.delivery_step(number, envelope), number, fields)
        return self._receipts[envelope, fields]

    def delivery_step(self, number: int, envelope: Envelope) -> Step:
        """Return the step that delivers a message to a process."""
        handler = self._shapes[number].handlers[type(envelope.message)]
        given = (envelope.message, envelope.source) if handler.wants_sender else (envelope.message,)
        return Step(Kind.RECEIVE, handler.name, envelope.target, given, envelope)

    def crash(self, step: Step, number: int, fields: Locals, change: FaultEffect) -> LocalTransition | None:
        """Reset the fields that a crash loses and run the restart method. Return None if that is disabled."""
        shape = self._shapes[number]
        left = self.same(self._shape.refs[number].cluster, shape.crashed(fields, change.loses_disk))
        if shape.restart is None or not change.restarts:
            return step, Effect(left)
        known = (number, step.name, left)  # a cached failure names its step
        if known not in self._restarts:
            self._restarts[known] = self.execute(step, number, left, shape.restart)
        done = self._restarts[known]
        return None if done is None else (step, done)

    def execute(self, step: Step, number: int, fields: Locals, method: str = "") -> Effect | Cut | StepFailed | None:
        """Run `method`, by default the one that the step names. Return None if it is disabled."""
        try:
            return self._run(step, number, fields, method or step.name)
        except StepFailed as failed:
            return failed

    def _run(self, step: Step, number: int, fields: Locals, method: str) -> Effect | Cut | None:
        process = self._view.lend(number, fields)
        outbox, cut = process._seat.outbox, process._seat.cut
        outbox.clear()
        cut.clear()
        arguments = self._shape.thaw_arguments(step.process, method, step.arguments)
        if not run_guarded(step, getattr(process, method), arguments):
            return None
        left = self._view.locals(number)
        if left == fields and not outbox and not cut:
            return Effect(fields)  # the usual result of a stale message
        after = self.same(self._shape.refs[number].cluster, freeze_value(left))
        # A loop over a set sends in arbitrary order. The stable sort preserves the order for each receiver.
        outbox.sort(key=lambda posted: self._numbers[posted[0]])
        freeze = self._shape.message_converter.freeze
        sent = freeze_value(tuple([Envelope(process._seat.id, to, freeze(m)) for to, m in outbox]))
        bound = self._check_fields(step, number, fields, after) or self._check_messages(step, sent)
        return Cut(bound) if bound else Effect(after, sent, tuple(sorted(cut, key=self._numbers.__getitem__)))

    def same(self, owner: str, fields: Locals) -> Locals:
        """Intern a tuple of fields, so that most comparisons succeed on identity.

        `owner` is a cluster name, or empty for the protocol. Each has its own table because `(0,) == (False,)`.
        """
        return self._known.setdefault(owner, {}).setdefault(fields, fields)

    def _check_fields(self, step: Step, number: int, fields: Locals, after: Locals) -> str | None:
        """Call `check_changed_fields` on interned fields, skipping tuples already known to be valid."""
        if id(after) in self._validated:
            return None
        named = self._shapes[number].fields
        bound = check_changed_fields(step, named, fields, after)
        if bound is None and all(map(_is_in_domain, named, after)):
            self._validated.add(id(after))
        return bound

    def _check_messages(self, step: Step, sent: tuple[Envelope, ...]) -> str | None:
        try:
            return next((bound for bound in map(self._envelopes.exceeded_bound, sent) if bound is not None), None)
        except (OutOfDomainError, ModelError) as cause:
            raise StepFailed(step, cause) from cause


def run_guarded(step: Step, method: Callable[..., None], arguments: tuple[Any, ...]) -> bool:
    """Run a model method and return whether it was enabled. Wrap any exception in `StepFailed`."""
    try:
        method(*arguments)
    except Disabled:
        return False
    except BdbQuit as quitting:
        raise KeyboardInterrupt from quitting
    except Exception as cause:
        raise StepFailed(step, cause) from cause
    return True


def _is_in_domain(named: NamedDomain, value: Any) -> bool:
    try:
        return named.domain.check(value) is None
    except OutOfDomainError:
        return False


def check_changed_fields(step: Step, fields: Sequence[NamedDomain], old: Locals, new: Locals) -> str | None:
    """Return the first parameter bound that a changed field exceeds. Raise `StepFailed` for an invalid value."""
    for named, before, after in zip(fields, old, new, strict=True):
        if after is not before:
            try:
                bound = named.domain.check(after)
            except OutOfDomainError as error:
                error.where = f"{step.process}.{named.name}" if step.process else named.name
                error.field = named.name
                raise StepFailed(step, error) from error
            if bound is not None:
                return bound
    return None
