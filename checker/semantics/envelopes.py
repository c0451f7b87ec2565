"""Validation and canonical ordering of envelopes."""

from __future__ import annotations

from typing import Any

from ...models.language import ModelError
from .shape import Shape
from .state import Envelope


class _Keys(dict[Envelope, Any]):
    """A cache of envelope sort keys, filled on demand."""

    def __init__(self, shape: Shape) -> None:
        self._shape = shape
        self._numbers = {ref: i for i, ref in enumerate(shape.refs)}
        self._classes = {m.cls: i for i, m in enumerate(shape.messages)}

    def __missing__(self, envelope: Envelope) -> Any:
        accepted = self._shape.shapes[envelope.target.cluster].accepts
        ends = (self._numbers[envelope.source], self._numbers[envelope.target])
        kind = type(envelope.message)
        key = self[envelope] = (*ends, self._classes[kind], accepted[kind].code(envelope.message))
        return key


class EnvelopeIndex:
    """The envelopes of a system. `key` orders them by sender, receiver, message class and fields.

    Sets in messages compare as bit masks, so that any engine can store them as bits.
    """

    def __init__(self, shape: Shape) -> None:
        self._shape = shape
        self._keys = _Keys(shape)
        self.key = self._keys.__getitem__

    def exceeded_bound(self, envelope: Envelope) -> str | None:
        """Return the parameter whose bound the message exceeds, or None if it can be sent.

        Raises: `OutOfDomainError` for a field outside a literal domain, `ModelError` if the receiver has no handler.
        """
        if envelope in self._keys:
            return None
        accepted = self._shape.shapes[envelope.target.cluster].accepts
        kind = type(envelope.message)
        if kind not in accepted:
            raise ModelError("unhandled-message", f"{envelope.target} has no handler for the message {kind.__name__}")
        bound = accepted[kind].check(envelope.message)
        if bound is None:
            self.key(envelope)  # a cached key marks the envelope as validated
        return bound
