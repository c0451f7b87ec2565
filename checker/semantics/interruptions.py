"""Steps that a crash interrupts at a sync point."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain, groupby, product
from typing import Any, NamedTuple

from ...models.language import Fifo, ModelError, Place, Ref
from ...models.language.orders import in_every_order
from .domains import OutOfDomainError
from .envelopes import EnvelopeIndex
from .inbox import Inbox
from .local_transitions import Effect, LocalTransition, LocalTransitions, Posted
from .shape import Shape
from .state import Envelope, Locals, snapshot_value
from .steps import Cut, Interruption, Kind, Step, StepFailed
from .views import View


class SyncPoint(NamedTuple):
    """A sync point that a step reaches. `place` is None for the one at the end of the step, and in real code.

    `written` has the process's fields at that point, and `saved` the same with the durable fields of the previous sync
    point. `posted` has the sends before the previous sync point, and `recent` those since, by receiver and then in the
    order of a queue, or else of envelopes. `cut` has the disconnects so far.
    """

    place: Place | None
    written: Locals
    saved: Locals
    posted: Posted
    cut: frozenset[Ref[Any]]
    recent: Posted = ()


_Variant = tuple[int, tuple[Any, ...], tuple[int, ...], Effect | Cut | StepFailed]
"""The number of a sync point, the arguments of the restart, the unsent messages, and the result."""


def unsent_choices(shape: Shape, receivers: Sequence[Ref[Any]]) -> list[tuple[int, ...]]:
    """Return each set of messages that a crash can keep from leaving, given their receivers in order.

    Connections are independent, and only a `Fifo` keeps the order within one. The sets are ordered like binary numbers
    with a bit for each message.
    """
    numbers, is_fifo = range(1, len(receivers) + 1), isinstance(type(shape.protocol).network, Fifo)
    queues = [tuple(own) for _, own in groupby(numbers, key=lambda n: receivers[n - 1] if is_fifo else n)]
    suffixes = ([queue[start:] for start in range(len(queue) + 1)] for queue in queues)
    return sorted((tuple(chain(*chosen)) for chosen in product(*suffixes)), key=lambda unsent: unsent[::-1])


class Interruptions:
    """A memoising source of the interrupted variants of steps. What a step does never depends on its inbox."""

    def __init__(self, shape: Shape, view: View, moves: LocalTransitions, envelopes: EnvelopeIndex) -> None:
        self._envelopes = envelopes
        self._is_fifo = isinstance(type(shape.protocol).network, Fifo)
        self._shape = shape
        self._view = view
        self._moves = moves
        self._variants: dict[tuple[Step, Locals, bool], tuple[_Variant, ...]] = {}

    def points(self, step: Step, number: int, fields: Locals, inbox: Inbox | None) -> tuple[SyncPoint, ...]:
        """Return the sync points that a step reaches, in order. A step that fails does not reach its end."""
        shape, seat = self._shape.shapes[self._shape.refs[number].cluster], self._view.processes[number]._seat
        freeze, points = self._shape.message_converter.freeze, list[SyncPoint]()

        def reach(place: Place | None) -> None:
            written = snapshot_value(self._view.locals(number))
            saved = shape.rolled_back(written, points[-1].written if points else fields)
            posted = (*points[-1].posted, *points[-1].recent) if points else ()
            recent = [(to, snapshot_value(freeze(message))) for to, message in seat.outbox[len(posted) :]]
            recent.sort(key=lambda message: self._order(Envelope(seat.id, *message)))
            points.append(SyncPoint(place, written, saved, posted, frozenset(seat.cut), tuple(recent)))

        def on_sync() -> None:
            caller = sys._getframe(2)
            reach(Place(caller.f_code.co_filename, caller.f_lineno))

        def run() -> bool:
            points.clear()
            return self._moves.call(step, number, fields, inbox.hear(self._shape) if inbox else None, on_sync)

        try:
            if not in_every_order(run):
                return ()
        except StepFailed:
            return tuple(points)
        if points:
            reach(None)
        return tuple(points)

    def _order(self, envelope: Envelope) -> tuple[Any, ...]:
        """Return a sort key. Outside a queue it ignores the order of sending, which may be that of a set."""
        receiver = self._shape.refs.index(envelope.target)
        with suppress(OutOfDomainError, ModelError):
            if not self._is_fifo and self._envelopes.exceeded_bound(envelope) is None:
                return receiver, 0, self._envelopes.key(envelope)
        return receiver, 1

    def of(
        self, step: Step, number: int, fields: Locals, inbox: Inbox | None, fault: int, restarts: bool
    ) -> Iterator[LocalTransition]:
        """Yield the variants of a step for one fault, by sync point, the restart's arguments and unsent messages."""
        key = step._replace(kind=Kind.RECEIVE) if step.kind is Kind.DUPLICATE else step, fields, restarts
        variants = self._variants.get(key)
        if variants is None:
            if self._shape.hears and self._moves.execute(step, number, fields, inbox=inbox) is None:
                return  # another inbox may enable it
            variants = self._variants[key] = tuple(self._find_variants(step, number, fields, inbox, restarts))
        for point, arguments, unsent, done in variants:
            variant = step._replace(crash=Interruption(point, fault, arguments, unsent))
            yield variant, StepFailed(variant, done.cause) if isinstance(done, StepFailed) else done

    def _find_variants(
        self, step: Step, number: int, fields: Locals, inbox: Inbox | None, restarts: bool
    ) -> Iterator[_Variant]:
        shape = self._shape.shapes[self._shape.refs[number].cluster]
        for count, point in enumerate(self.points(step, number, fields, inbox), 1):
            left = shape.crashed(point.saved, loses_disk=False)
            choices = unsent_choices(self._shape, [to for to, _ in point.recent])
            for arguments, unsent in product(shape.restart_choices if restarts else [()], choices):
                given = arguments if restarts else None
                posted = (*point.posted, *(message for n, message in enumerate(point.recent, 1) if n not in unsent))
                done = self._moves.resume(step, number, fields, left, given, posted, point.cut)
                if done is not None:
                    yield count, arguments, unsent, done
