"""Leave out a statement that cannot be encoded without a bound, such as `self.history = [... for ...]`.

Each field that it assigns gets any value of its type, so every real step remains a step of the formulas. Within the
step a field may lie outside its type, so later code that reads it cannot be encoded either.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from .....models.language import ModelError
from .... import ir
from ....ir.callgraph import walk_reachable
from ....ir.variables import variable_key
from ..formulas.fresh import VariableFactory
from .frame import Omission, SymbolicFrame

_LASTING_EFFECTS = (ir.Send, ir.Broadcast, ir.Disconnect, ir.Sync, ir.Interrupt)


def encode_or_omit(f: SymbolicFrame, s: ir.Stmt, encode: Callable[[SymbolicFrame, Any], None]) -> None:
    """Encode a statement, or else leave it out if it only assigns. Raises: `ModelError`."""
    is_in_step = f.effects.memo is None and not f.effects.initialised
    if not (f.context.omits and f.context.free and is_in_step) or f.variables:
        encode(f, s)
        return
    before, effects = replace(f, fields=dict(f.fields), locals=dict(f.locals)), replace(f.effects)
    definitions = len(f.effects.defined)
    try:
        encode(f, s)
    except ModelError as error:
        targets = _find_field_targets(f, s) if error.code == "no-symbolic-meaning" else None
        if targets is None:
            raise
        error.place = error.place or s.place
        f.roll_back(before)
        f.effects.enabled, f.effects.failed = effects.enabled, effects.failed
        del f.effects.defined[definitions:]
        _forget(f, s, targets, error)


def _find_field_targets(f: SymbolicFrame, s: ir.Stmt) -> dict[str, ir.Type] | None:
    """Return the fields that a statement may assign, or None if it may do more than assign, disable or fail."""
    if _may_exit(s):
        return None
    targets: dict[str, ir.Type] = {}
    for node in walk_reachable(f.context.code, s):
        if isinstance(node, _LASTING_EFFECTS):
            return None
        if not isinstance(node, ir.ToField):
            continue
        is_own = node.process is None and node.name in f.fields
        if not is_own or targets.setdefault(node.name, node.type) != node.type:
            return None
    return targets


def _may_exit(s: ir.Stmt) -> bool:
    """Return whether a statement may skip those after it."""
    if isinstance(s, ir.If):
        return any(map(_may_exit, (*s.then, *s.other)))
    if isinstance(s, ir.For):
        return any(isinstance(node, ir.Return) for node in ir.walk(s))
    return isinstance(s, ir.Return | ir.Break | ir.Continue)


def _forget(f: SymbolicFrame, s: ir.Stmt, targets: dict[str, ir.Type], error: ModelError) -> None:
    source = VariableFactory(f.context)
    for name, type_ in targets.items():
        f.fields[name] = source.value(type_, f"omitted {name}")
        f.effects.unknown_fields[name] = error
    f.effects.defined += source.known
    f.unknown_locals.update(dict.fromkeys(_list_assigned_locals(s), error))
    f.effects.omitted[s.place] = Omission(frozenset(targets), error)


def _list_assigned_locals(s: ir.Stmt) -> Iterator[str]:
    for node in ir.walk(s):
        if isinstance(node, ir.ToLocal):
            yield variable_key(node.name, node.type)
        elif isinstance(node, ir.For):
            patterns = (part for part in ir.walk(node.target) if isinstance(part, ir.Pattern))
            yield from (variable_key(pattern.name, pattern.type) for pattern in patterns if pattern.name)
