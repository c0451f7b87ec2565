"""Find the maps whose set of keys depends on a parameter.

A `Map` has exactly the keys of its range, so lifting the bound of that range does not merely add states: it changes
what `in`, a lookup and `max` mean. The encoding therefore keeps such a parameter as an unknown integer.

Every range and length that mentions the parameter keeps its bound, and the model may read it. The proof covers each
value for which the defaults are within their ranges and the map has a key. A ghost map of a proof class has infinitely
many keys instead, unless something other than `all` or `any` goes through the keys of a map.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .....models.language import proof_ghosts
from .... import ir
from ....ir import types as t
from ....ir.features import heard_classes

_ITERATING = (ir.MapPairs, ir.MapValues, ir.ToSet, ir.ToSeq, ir.Sorted, ir.Length)


def key_ranges(program: ir.Program) -> list[t.Int]:
    """Return the integer ranges in the keys of the maps that a state, a step argument or a heard message can hold.

    The ghost fields of a proof are left out if they can have infinitely many keys, which is cheaper. They do not affect
    the model, so they need not mean the same as in a bounded instance.
    """
    exempt = frozenset() if _collects_keys(program) else proof_ghosts(program.cls)
    shared = (field for field in program.shared if field.name not in exempt)
    arguments = (parameter for name in program.steps for parameter in program.functions[name].parameters)
    fields = (*shared, *(field for process in program.processes for field in process.fields))
    types = (*(field.type for field in fields), *(argument.type for argument in arguments), *heard_classes(program))
    return [key_range for part in _nested(types) for key_range in _ranges_of_keys(part)]


def _collects_keys(program: ir.Program) -> bool:
    """Return whether anything but `all` or `any` goes through the keys of a map over integers.

    It might build an infinite set, for whose maximum the axiom would be unsatisfiable.
    """
    nodes = list(ir.walk(*program.functions.values()))
    clauses = {id(clause): clause for node in nodes if isinstance(node, ir.Quantified) for clause in node.generators}
    harmless = clauses.keys() | {id(clause.iterable) for clause in clauses.values()}
    sources = (_source(node) for node in nodes if id(node) not in harmless)
    return any(_ranges_of_keys(source.type) for source in sources if source is not None)


def _source(node: ir.Node) -> ir.Expr | None:
    if isinstance(node, ir.Generator | ir.For):
        return node.iterable
    if isinstance(node, ir.Contains):
        return node.collection
    return node.value if isinstance(node, _ITERATING) else None


def _ranges_of_keys(type_: t.Type) -> list[t.Int]:
    if not isinstance(type_, t.MapT) or isinstance(type_, t.DictT):
        return []
    return [part for part in _nested([type_.key]) if isinstance(part, t.Int)]


def _nested(types: Iterable[t.Type]) -> Iterator[t.Type]:
    for type_ in types:
        yield type_
        yield from _nested(ir.parts(type_))
