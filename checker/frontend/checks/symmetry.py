"""Detect code that breaks the symmetry of processes or symbols.

    self.leader = sender                        # any server could take the place of another
    self.leader = max(self.votes, key=rank)     # the last server differs from the first

The search merges states that differ by a permutation of a cluster or symbol class, unless this file records a use that
tells its members apart. A needless record costs up to n! times the states, and the result names its line. A missing
one merges states that behave differently, which hides bugs. So a value counts as a member of every cluster that it may
come from. At run time, `Symmetry.check` compares sampled states with one of their images.
`hidden_failures` adds the uses whose order decides only whether a step fails.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import ModelError
from ... import ir
from ..declarations.constants import names_in
from ..errors import make_error
from ..iteration_order.analysis import OrderAnalysis, analyse_function, find_dependences
from ..iteration_order.orderings import is_unordered
from ..iteration_order.skipping import Skip, find_skips
from .identities import possible_names, symmetric_names


def record_asymmetries(program: ir.Program) -> ir.Program:
    """Return the program with the first symmetry-breaking use of each cluster and symbol class recorded."""
    first: dict[str, ir.Asymmetry] = {}
    for notice in _find_distinctions(program):
        first.setdefault(notice.name, notice)
    return program.replaced(notices=tuple(first.values()))


def _find_distinctions(program: ir.Program) -> Iterator[ir.Asymmetry]:
    """Yield the uses that let a step compute something else for one member than for another."""
    fields = [*program.shared, *(f for p in program.processes for f in p.fields)]
    function = None
    for node in ir.walk(*fields, *program.functions.values()):
        match node:
            case ir.Function():
                function = node
            case ir.Rank(ref=ref) if function:
                yield from _notices(node.place, possible_names(program, function, ref), "rank(...) gives them numbers")
            case ir.Nth():
                yield from _notices(
                    node.place, symmetric_names(program, node.type), "nth(...) picks one of them by its number"
                )
            case ir.Literal(value=value):
                yield from _notices(node.place, names_in(value), "a constant names one of them")
    for dependence in find_dependences(program):
        if not dependence.unordered:
            yield from _notices(dependence.place, dependence.names, "the result may depend on their order")


def find_hiding_skips(program: ir.Program) -> Iterator[tuple[Skip, bool]]:
    """Yield the iterations over a set or map whose order decides if they fail, and whether it can hide that for good.

    The others hide it only in some states. But the engines have different orders, and would disagree about which.
    """
    analyses: dict[str, OrderAnalysis] = {}
    iterations: dict[int, int] = {}
    for skip in find_skips(program):
        analysis = analyse_function(program, skip.function, analyses)
        for source in filter(is_unordered, analysis.iterated[id(skip.iterable)]):
            if any(dependence.collection is source for dependence in analysis.found):
                continue  # `check_order_free` reports it
            # A search without symmetry has a state for each order of interchangeable members, so it finds the failure.
            # Two iterations would need different orders in one state.
            is_second = iterations.setdefault(id(skip.failure), id(source)) != id(source)
            name = _ordering_members(program, source)
            yield skip, is_second or not name or name in program.asymmetric


def _ordering_members(program: ir.Program, source: ir.Expr) -> str:
    """Return the one cluster or symbol class whose members are the items of a set or the keys of a map, or ""."""
    keys = find_key_types(program, source) if isinstance(source.type, ir.BagT) else ir.parts(source.type)[:1]
    names = {name for key in keys for name in symmetric_names(program, key)}
    if len(names) == 1 and all(isinstance(key, ir.RefT | ir.SymbolT) for key in keys):
        return names.pop()
    return ""


def find_key_types(program: ir.Program, view: ir.Expr) -> list[ir.Type]:
    """Return the key type of the map behind a view, or of every map if it is unknown."""
    nodes = ir.walk(*program.functions.values()) if isinstance(view, ir.Local | ir.Call) else ir.walk(view)
    return [ir.parts(node.value.type)[0] for node in nodes if isinstance(node, ir.MapValues | ir.MapPairs)]


def _notices(place: ir.Place, names: frozenset[str], why: str) -> Iterator[ir.Asymmetry]:
    yield from (ir.Asymmetry(place, name, why) for name in sorted(names))


def check_identities(program: ir.Program) -> Iterator[ModelError]:
    """Report sets of processes, and maps keyed by processes."""
    for node in ir.walk(*program.functions.values()):
        if isinstance(node, _HASHED_COLLECTIONS) and _holds_processes(ir.item_of(node.type)):
            yield make_error("compared-processes", node.place)


_HASHED_COLLECTIONS = (ir.MakeSet, ir.SetOf, ir.ToSet, ir.MakeMap, ir.MapOf)


def _holds_processes(type_: ir.Type | None) -> bool:
    return type_ is not None and (isinstance(type_, ir.ProcessT) or any(map(_holds_processes, ir.parts(type_))))
