"""Record in a program which keys CPython must give to each `every(...)` inside a value."""

from __future__ import annotations

import ast
import operator
from functools import reduce
from types import GenericAlias
from typing import Annotated, Any

from ...models.language import AtMost, Map, Process, Range, Ref
from ...models.language.filling import Filling, is_at
from .. import ir
from .errors import unknown_keys
from .statements.functions import FunctionCompiler


def record_fillings(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    """Return the program with its fillings. Report those that CPython could not match."""
    if not compiler.notes.fillings:
        return program
    # Some notes are of trial translations, with other types.
    used = {(node.place, node.type) for node in ir.walk(*program.functions.values()) if isinstance(node, ir.Domain)}
    types: dict[ir.Place, set[ir.Type]] = {}
    for noted in compiler.notes.fillings:
        if (noted.place, noted.keys) in used:
            types.setdefault(noted.place, set()).add(noted.type)
    fillings, functions = [], set(program.loops)
    for place, (type_, *others) in types.items():
        owners = [
            function
            for function, definition in compiler.sources.definitions.items()
            if function.__code__.co_filename == place.file and _has_expression(definition, place)
        ]
        if others:
            compiler.errors.append(unknown_keys(place, "its callers expect different types"))
        elif compiler.annotations.widened_ref and _has_any_ref(type_):
            compiler.errors.append(unknown_keys(place, "the keys may be of several classes"))
        elif not owners:
            compiler.errors.append(unknown_keys(place, "it is outside the body of a function"))
        else:
            fillings.append(Filling(place, _to_annotation(type_)))
            functions.update(owners)
    return program.replaced(fillings=tuple(fillings), loops=frozenset(functions))


def _has_expression(definition: ast.FunctionDef, place: ir.Place) -> bool:
    return any(is_at(node, place) for statement in definition.body for node in ast.walk(statement))


def _has_any_ref(type_: ir.Type) -> bool:
    """Return whether a type has the identities that `Ref[A | B]` is widened to. CPython resolves a record itself."""
    if isinstance(type_, ir.RecordT):
        return False
    return type_ == ir.RefT(Process) or any(map(_has_any_ref, ir.parts(type_)))


def _to_annotation(type_: ir.Type) -> Any:
    """Return an annotation with the values of a finite type."""
    match type_:
        case ir.Bool():
            return bool
        case ir.Int(lo=int(lo) | str(lo), hi=int(hi) | str(hi)):
            return Annotated[int, Range(lo, hi)]
        case ir.EnumT(cls=cls) | ir.SymbolT(cls=cls) | ir.RecordT(cls=cls):
            return cls
        case ir.RefT(cls=process):
            return GenericAlias(Ref, process)
        case ir.OptionalT(item=item):
            return _to_annotation(item) | None
        case ir.UnionT(items=records):
            return reduce(operator.or_, map(_to_annotation, records))
        case ir.TupleT(items=items):
            return GenericAlias(tuple, tuple(map(_to_annotation, items)))
        case ir.SeqT(item=item, most=int(most) | str(most)):
            return Annotated[GenericAlias(tuple, (_to_annotation(item), ...)), AtMost(most)]
        case ir.SetT(item=item):
            return GenericAlias(frozenset, _to_annotation(item))
        case ir.MapT(key=key):
            kind = dict if isinstance(type_, ir.DictT) else Map
            return GenericAlias(kind, (_to_annotation(key), _to_annotation(ir.map_item(type_))))
    raise AssertionError(f"{type_} is not finite")
