"""The copies that generated code makes of a specification's fields, which the user's code does not make.

    old = self.rows.copy()      # shares each row with the field
    self.push(0, item)          # the generated helper changes a copy of `rows`, so `old[0]` would not get the item

The other names of an object therefore move to its copy. A later change invalidates them, as it does in any model.
"""

from __future__ import annotations

from ....models.language.errors import JOINER
from ....models.language.specifications.markers import OUTCOME
from ... import ir
from . import objects as ob
from .holders import Frame, Holder, Holders
from .objects import Value
from .origins import FieldCopy


def move_to_copy(state: Holders, frame: Frame, meaning: FieldCopy, original: Value, copy: Value) -> Value:
    """Make the other holders of a field's objects hold their copies instead, and return the value of the copy."""
    is_first = not any(isinstance(scope, Frame) and meaning.field in scope.copied for scope, _ in state.held)
    frame.copied.add(meaning.field)
    if is_first:  # a step starts from the values alone
        return copy
    copies: dict[object, object] = {}
    for old, new in ob.pairs(original, copy):
        for found in new.select(*ob.MUTABLE):
            copies |= {earlier.identity: found.identity for earlier in old.select(*ob.MUTABLE)}
    (source,) = (node.name for node in ir.walk(meaning.original) if isinstance(node, ir.Local))
    for holder, value in list(state.held.items()):
        if holder != (frame, source) and _is_second_name(holder, meaning.field):
            state.set(holder, ob.renew(value, copies))
    repeated = {copies.get(found.identity) for _, found in ob.walk(original) if found.kind == "repeated"}
    return ob.repeat(copy, repeated)


def _is_second_name(holder: Holder, field: str) -> bool:
    """Return whether a holder is a temporary, or a variable of the user's methods other than that of the field."""
    scope, name = holder
    if isinstance(scope, Frame):
        is_generated = name.startswith(OUTCOME) or name.partition("$")[0].endswith(JOINER + field)
        return bool(scope.copied) and not is_generated
    return scope is not None and not isinstance(scope, type)
