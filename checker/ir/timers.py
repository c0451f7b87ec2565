"""Recognition of timers and their ghost fields."""

from __future__ import annotations

from collections.abc import Iterable

from ...models.language.decorators import REFINEMENT_PREFIX
from ...models.language.timers import RunningTimer
from ...models.semantics.timers.timing import PREFIX
from .. import ir


def is_timer(type_: ir.Type) -> bool:
    """Return whether a type is `Timer` or `Timer | None`."""
    item = type_.item if isinstance(type_, ir.OptionalT) else type_
    return isinstance(item, ir.RecordT) and item.cls is RunningTimer


def declared(fields: Iterable[ir.Field]) -> list[ir.Field]:
    """Return the fields that a model can name, which are those not generated for timers or refinements."""
    return [field for field in fields if not field.name.startswith((PREFIX, REFINEMENT_PREFIX))]
