"""Local transitions of a process, which depend only on its own fields and the step's arguments."""

from __future__ import annotations

from bdb import BdbQuit
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple, NoReturn

from ...models.language import ModelError, Ref
from ...models.language.decorators import Disabled
from ...models.language.fields import StorageClass
from ...models.language.orders import in_every_order
from ...models.language.process import Hear, Where
from ...models.language.recovery import retransmissions_of
from .choices import draw_steps, list_all_steps
from .client_history import ARGUMENT_FIELDS
from .domains import NamedDomain, OutOfDomainError
from .envelopes import EnvelopeIndex
from .faults import FaultEffect
from .inbox import Guarded, Inbox
from .network import StandIn
from .shape import Shape
from .state import Envelope, Locals, freeze_value
from .steps import Cut, Kind, Step, StepFailed
from .timers.runtime import settle
from .views import View


class Effect(NamedTuple):
    """The result of a local transition: the new fields, the messages sent and the peers disconnected (`cut`)."""

    fields: Locals
    sent: tuple[Envelope, ...] = ()
    cut: tuple[Ref[Any], ...] = ()


LocalTransition = tuple[Step, Effect | Cut | StepFailed]

Done = Effect | Cut | StepFailed | None
"""The result of a local step, which is None if it is disabled."""

Attempt = Done | Guarded[Done]
"""The result of a local step, or the means to get it from an inbox."""

Posted = tuple[tuple[Ref[Any], object], ...]
"""Messages with their receivers, in the order of sending."""


_UNTRIED: Any = object()


class _NeedsInbox(BaseException):
    """Raised by the first call of `heard` in a step that runs without an inbox."""


def _need_inbox(kind: type, message: Any, where: Where | None) -> NoReturn:
    raise _NeedsInbox


class LocalTransitions:
    """A memoising executor of process methods.

    A process sees only its own fields, and most states share the fields of most processes, so results are cached by
    local state. Whether a step is enabled may also depend on `inbox`, which a model that calls `heard` needs.
    `runs` counts the calls of model code, and `lookups` the cached steps that were tried against an inbox.

    Two settings relax literal ranges, and must be made before the first step. A value may exceed its range by `slack`.
    If it `spares_ghosts`, a ghost field keeps its value instead of leaving its range.
    """

    def __init__(self, shape: Shape, view: View, envelopes: EnvelopeIndex) -> None:
        self._shape = shape
        self._view = view
        self._envelopes = envelopes
        self._shapes = [shape.shapes[ref.cluster] for ref in shape.refs]
        self._numbers = {ref: number for number, ref in enumerate(shape.refs)}
        self._listed = [
            {method.name: list(list_all_steps(method, ref)) for method in own.actions if not method.draws}
            for ref, own in zip(shape.refs, self._shapes, strict=True)
        ]
        self._actions: list[dict[Locals, tuple[tuple[Step, Any], ...]]] = [{} for _ in shape.refs]
        self._receipts: dict[tuple[Envelope, Locals], tuple[Step, Any] | None] = {}
        self._restarts: dict[tuple[Step, Locals], Done] = {}
        self._guarded: dict[tuple[Step, Locals], Guarded[Done]] = {}
        self._unchecked = {
            name: retransmissions_of(cls) if shape.facts.is_without_retransmissions else ()
            for name, cls in shape.classes.items()
        }
        self._ignores_disconnects = isinstance(type(shape.protocol).network, StandIn)
        self._hear: Hear = _need_inbox
        self.runs = self.lookups = 0
        self.slack, self.spares_ghosts = 0, False
        self._has_synced = False
        self._known: dict[str, dict[Locals, Locals]] = {}
        self._validated: set[int] = set()

    def actions_of(self, number: int, fields: Locals | None = None) -> Iterator[Step]:
        """Yield a process's actions with every choice of arguments, or only those that its `fields` leave possible."""
        shape, ref = self._shapes[number], self._shape.refs[number]
        for method in shape.actions:
            if not method.draws:
                yield from self._listed[number][method.name]
            elif fields is None:
                yield from list_all_steps(method, ref)
            else:
                yield from draw_steps(method, shape.fields, fields, ref)

    def actions(self, number: int, fields: Locals, inbox: Inbox | None = None) -> tuple[LocalTransition, ...]:
        """Return the enabled actions of a local state in order, including those that fail or are pruned."""
        known = self._actions[number].get(fields)
        if known is None:
            tried = ((step, self.attempt(step, number, fields)) for step in self.actions_of(number, fields))
            known = self._actions[number][fields] = tuple([(step, done) for step, done in tried if done is not None])
        if not self._shape.hears:
            return known
        self.lookups += len(known)
        given = [(step, done.given(inbox) if type(done) is Guarded else done) for step, done in known]
        return tuple([attempt for attempt in given if attempt[1] is not None])

    def action(self, step: Step, number: int, fields: Locals, inbox: Inbox | None = None) -> LocalTransition | None:
        """Run one action or handler. Return None if it is disabled."""
        if not self._shape.hears:
            for known in self._actions[number].get(fields, ()):
                if known[0] == step:
                    return step, known[1]
        done = self.execute(step, number, fields, inbox=inbox)
        return None if done is None else (step, done)

    def receipt(
        self, number: int, fields: Locals, envelope: Envelope, inbox: Inbox | None = None
    ) -> LocalTransition | None:
        """Deliver a message in a local state. Return None if the handler is disabled."""
        known: tuple[Step, Any] | None = self._receipts.get((envelope, fields), _UNTRIED)
        if known is _UNTRIED:
            step = self.delivery_step(number, envelope)
            done = self.attempt(step, number, fields) if step.name else None
            known = self._receipts[envelope, fields] = None if done is None else (step, done)
        if known is None or type(known[1]) is not Guarded:
            return known
        done = known[1].given(inbox)
        return None if done is None else (known[0], done)

    def delivery_step(self, number: int, envelope: Envelope) -> Step:
        """Return the step that delivers a message to a process. It has no name if the message can only be heard."""
        handler = self._shapes[number].handlers.get(type(envelope.message))
        if handler is None:
            return Step(Kind.RECEIVE, "", envelope.target, (envelope.message,), envelope)
        given = (envelope.message, envelope.source) if handler.wants_sender else (envelope.message,)
        return Step(Kind.RECEIVE, handler.name, envelope.target, given, envelope)

    def crash(self, step: Step, number: int, fields: Locals, change: FaultEffect) -> LocalTransition | None:
        """Change the fields as a crash or backup does, and run the restart method. Return None if that is disabled."""
        shape = self._shapes[number]
        if change.backs_up or change.restores:
            changed = shape.backed_up(fields) if change.backs_up else shape.restored(fields)
        else:
            changed = shape.crashed(fields, change.loses_disk)
        if changed is None:
            return None
        left = self.same(self._shape.refs[number].cluster, changed)
        if shape.restart is None or not change.restarts:
            return step, Effect(left)
        if (step, left) not in self._restarts:
            self._restarts[step, left] = self.execute(step, number, left, shape.restart)
        done = self._restarts[step, left]
        return None if done is None else (step, done)

    def execute(self, step: Step, number: int, fields: Locals, method: str = "", inbox: Inbox | None = None) -> Done:
        """Run `method`, by default the one that the step names. Return None if it is disabled."""
        done = self.attempt(step, number, fields, method)
        return done.given(inbox) if isinstance(done, Guarded) else done

    def attempt(self, step: Step, number: int, fields: Locals, method: str = "") -> Attempt:
        """Run a step as far as that is possible without an inbox."""
        if self._guarded and (known := self._guarded.get((step, fields))):
            return known
        try:
            return self._run_with(step, number, fields, method or step.name, _need_inbox)
        except _NeedsInbox:
            if method or not self._shape.hears or self._is_unchecked(step):
                return StepFailed(step, self._misplaced("heard", bool(method)))
            run = partial(self._run_with, step, number, fields, step.name)
            is_doubtful = step.name in self._shape.facts.doubtful_steps
            return self._guarded.setdefault((step, fields), Guarded(self._shape, run, is_doubtful=is_doubtful))

    def _run_with(self, step: Step, number: int, fields: Locals, method: str, hear: Hear) -> Done:
        self._hear = hear
        self.runs += 1
        try:
            return self._run(step, number, fields, method)
        except StepFailed as failed:
            return failed
        finally:
            self._hear = _need_inbox  # a system is pickled with its caches

    def _run(self, step: Step, number: int, fields: Locals, method: str) -> Effect | Cut | None:
        self._has_synced = False
        is_enabled = in_every_order(self.call, step, number, fields, self._hear, self._note_sync, method)
        if self._has_synced and (step.kind is Kind.CRASH or not self._shape.syncs or self._is_unchecked(step)):
            raise StepFailed(step, self._misplaced("sync", step.kind is Kind.CRASH))
        if self._has_synced and not is_enabled:
            what = f"a guard of {method} fails after a sync point"
            raise StepFailed(step, ModelError("guard-after-sync", what, instead="move it before the first sync(self)"))
        return self._conclude(step, number, fields) if is_enabled else None

    def _is_unchecked(self, step: Step) -> bool:
        """Return whether a step is a retransmission that the compiler has left out."""
        return step.process is not None and step.name in self._unchecked[step.process.cluster]

    def _misplaced(self, builtin: str, in_restart: bool) -> ModelError:
        if in_restart:
            return ModelError(f"{builtin}-place", f"a @restart method calls {builtin}", instead="move it to an action")
        what, error = f"{builtin} is called from code that is not compiled", self._shape.facts.error
        return ModelError(f"{builtin}-place", what, because=error, instead="fix the errors that quorate check reports")

    def _note_sync(self) -> None:
        self._has_synced = True

    def call(
        self,
        step: Step,
        number: int,
        fields: Locals,
        hear: Hear | None,
        on_sync: Callable[[], object] = bool,
        method: str = "",
    ) -> bool:
        """Call a step's method and return whether it was enabled. The view keeps its effects. Raises: `StepFailed`."""
        process, method = self._view.lend(number, fields), method or step.name
        seat = process._seat
        seat.outbox.clear()
        seat.cut.clear()
        seat.hear, seat.on_sync = hear or _need_inbox, on_sync
        try:
            arguments = self._shape.thaw_arguments(step.process, method, step.arguments)
            return run_guarded(step, self.substitute(step, getattr(process, method)), arguments)
        finally:
            seat.hear, seat.on_sync = _need_inbox, bool  # a system is pickled with its views

    def substitute(self, step: Step, method: Callable[..., None]) -> Callable[..., None]:
        """Return the code that runs for a step. The explanation of a stall replaces this, in a system of its own."""
        return method

    def list_receivers(self, step: Step, number: int, fields: Locals, inbox: Inbox | None) -> list[Ref[Any]]:
        """Return the processes to which a step sends, even if it exceeds a bound or fails afterwards."""
        self.runs += 1
        with suppress(StepFailed):
            if not self.call(step, number, fields, (inbox or Inbox()).hear(self._shape)):
                return []
        return [receiver for receiver, _ in self._view.processes[number]._seat.outbox]

    def resume(
        self,
        step: Step,
        number: int,
        fields: Locals,
        left: Locals,
        arguments: tuple[Any, ...] | None,
        posted: Posted,
        cut: Iterable[Ref[Any]],
    ) -> Done:
        """End a step from `fields` that a crash interrupted, leaving `left`. Without `arguments`, nothing restarts."""
        restart, seat = self._shapes[number].restart, self._view.lend(number, left)._seat
        seat.outbox.clear()
        seat.cut.clear()
        try:
            restarting = step._replace(arguments=arguments or ())
            if restart and arguments is not None and not self._restarts_after(restarting, number, left, restart):
                return None
            seat.outbox[:0] = posted
            seat.cut.update(cut)
            return self._conclude(step, number, fields)
        except _NeedsInbox:
            return StepFailed(step, self._misplaced("heard", True))
        except StepFailed as failed:
            return failed

    def _restarts_after(self, step: Step, number: int, left: Locals, restart: str) -> bool:
        return in_every_order(partial(self.call, step, number, left, None, method=restart))

    def _conclude(self, step: Step, number: int, fields: Locals) -> Effect | Cut:
        """Return the effect that a step from `fields` has left in the view."""
        timers = self._view.timers
        invalid = settle(timers[number]) if timers and timers[number] else None
        seat, left = self._view.processes[number]._seat, self._view.locals(number)
        outbox, cut = seat.outbox, () if self._ignores_disconnects else seat.cut
        if left == fields and not outbox and not cut:
            return Effect(fields)  # the usual result of a stale message
        left = freeze_value(left)
        if self.spares_ghosts:
            left = self._keep_ghosts_in_range(number, fields, left)
        after = self.same(self._shape.refs[number].cluster, left)
        # A loop over a set sends in arbitrary order. The stable sort preserves the order for each receiver.
        outbox.sort(key=lambda posted: self._numbers[posted[0]])
        freeze = self._shape.message_converter.freeze
        sent = freeze_value(tuple([Envelope(seat.id, to, freeze(m)) for to, m in outbox]))
        try:
            bound = self._check_fields(step, number, fields, after) or self._check_messages(step, sent)
        except StepFailed:
            if invalid is None:
                raise
            raise StepFailed(step, invalid) from None
        if bound:
            return Cut(bound)
        return Effect(after, sent, tuple(sorted(cut, key=self._numbers.__getitem__)))

    def _keep_ghosts_in_range(self, number: int, before: Locals, after: Locals) -> Locals:
        shape, kept = self._shapes[number], list(after)
        for position, keeping in enumerate(shape.keeping):
            if keeping is StorageClass.GHOST:
                try:
                    shape.fields[position].domain.check(after[position])
                except OutOfDomainError as error:
                    if error.excess:
                        kept[position] = before[position]
        return tuple(kept)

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
        bound = check_changed_fields(step, named, fields, after, self.slack)
        if bound is None and all(field.domain.contains(value) for field, value in zip(named, after, strict=True)):
            self._validated.add(id(after))
        return bound

    def _check_messages(self, step: Step, sent: tuple[Envelope, ...]) -> str | None:
        for envelope in sent:
            try:
                if bound := self._envelopes.exceeded_bound(envelope):
                    return bound
            except (OutOfDomainError, ModelError) as cause:
                if not (isinstance(cause, OutOfDomainError) and 0 < cause.excess <= self.slack):
                    raise StepFailed(step, cause) from cause
        return None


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


def check_changed_fields(
    step: Step, fields: Sequence[NamedDomain], old: Locals, new: Locals, slack: int = 0
) -> str | None:
    """Return the first parameter bound that a changed field exceeds.

    Raises: `StepFailed` for an invalid value, unless that exceeds a literal range by at most `slack`.
    """
    for named, before, after in zip(fields, old, new, strict=True):
        if after is not before:
            try:
                bound = named.domain.check(after)
            except OutOfDomainError as error:
                if 0 < error.excess <= slack:
                    continue
                error.where = f"{step.process}.{named.name}" if step.process else named.name
                if named.name in ARGUMENT_FIELDS:
                    error.where = f"the {ARGUMENT_FIELDS[named.name]} of {step.process or 'a client'}"
                error.field = named.name
                raise StepFailed(step, error) from error
            if bound is not None:
                return bound
    return None
