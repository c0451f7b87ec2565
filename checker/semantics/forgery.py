"""The messages of Byzantine processes, which count as sent and are never stored."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ...models.language import Ref
from ...models.language.process import Where
from .domains import require_enumerable
from .envelopes import EnvelopeIndex
from .inbox import Guarded, Inbox, Question, Senders
from .local_transitions import Attempt, LocalTransition, LocalTransitions
from .shape import Shape
from .state import Envelope, Locals
from .steps import Step, StepFailed


class Forgeries:
    """A memoising source of forged deliveries. Most fail a guard, so only the others are kept for each local state."""

    def __init__(self, shape: Shape, moves: LocalTransitions, envelopes: EnvelopeIndex) -> None:
        self._shape = shape
        self._moves = moves
        self._key = envelopes.key
        self._steps: dict[tuple[Ref[Any], int], tuple[Step, ...]] = {}
        self._attempts: dict[tuple[Ref[Any], int, Locals], tuple[tuple[Step, Attempt], ...]] = {}

    def is_well_typed(self, envelope: Envelope) -> bool:
        """Return whether the receiver's handler accepts this message from this sender."""
        handler = self._shape.shapes[envelope.target.cluster].handlers.get(type(envelope.message))
        return handler is not None and handler.accepts(envelope.source) and handler.message.contains(envelope.message)

    def steps(self, source: Ref[Any], number: int) -> tuple[Step, ...]:
        """Return the delivery of every well-typed message from `source` to a process, in the order of envelopes."""
        if (source, number) not in self._steps:
            target, forged = self._shape.refs[number], list[Envelope]()
            for kind, handler in self._shape.shapes[target.cluster].handlers.items():
                if handler.accepts(source):
                    require_enumerable(handler.message, f"the forged messages of class {kind.__name__}")
                    forged += [Envelope(source, target, message) for message in handler.message.listed]
            forged.sort(key=self._key)
            self._steps[source, number] = tuple(self._moves.delivery_step(number, envelope) for envelope in forged)
        return self._steps[source, number]

    def deliveries(
        self, source: Ref[Any], number: int, fields: Locals, inbox: Inbox | None
    ) -> Iterator[LocalTransition]:
        """Yield the enabled deliveries from `source` in a local state, including those that fail or are pruned."""
        known = self._attempts.get((source, number, fields))
        if known is None:
            tried = ((step, self._moves.attempt(step, number, fields)) for step in self.steps(source, number))
            known = self._attempts[source, number, fields] = tuple(
                delivery for delivery in tried if delivery[1] is not None
            )
        self._moves.lookups += len(known)
        for step, attempt in known:
            done = attempt.given(inbox) if isinstance(attempt, Guarded) else attempt
            if done is not None:
                yield step, done


def minimal_witness(
    shape: Shape, moves: LocalTransitions, step: Step, fields: Locals, real: list[Envelope], faulty: Senders
) -> tuple[Envelope, ...]:
    """Return a minimal set of envelopes that passes a step's guards: some of `real`, and as few forged as possible."""
    assert step.process is not None
    process, number, inbox = step.process, shape.refs.index(step.process), Inbox(real, faulty)
    questions: list[Question] = []

    def hear(kind: type, message: Any, where: Where | None) -> Senders:
        questions.append(Question(shape, kind, message))
        return questions[-1].ask(inbox, where)

    try:
        if not moves.call(step, number, fields, hear):
            return ()
    except StepFailed:
        pass  # the guards before the failure still need their messages
    liars = [ref for ref in shape.refs if ref in faulty]
    forged = [
        Envelope(ref, process, question.forgery) for question in questions if question.is_forgeable for ref in liars
    ]
    # All real messages are candidates, because a guard may take another branch without the forged ones.
    real = sorted(real, key=lambda other: other.target is not process)
    kept = list(dict.fromkeys([*real, *forged]))
    for envelope in kept[::-1]:
        fewer = [other for other in kept if other != envelope]
        if moves.execute(step, number, fields, inbox=Inbox(fewer)) is not None:
            kept = fewer
    return tuple(kept)
