"""Make an iteration evaluate the items that it skips, if their order or more messages could hide a failure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from types import FunctionType, MappingProxyType

from ....models.language import ModelError
from ....models.language.orders import Reordering, find_iterable
from ... import ir
from ...ir.callgraph import walk_reachable
from ..declarations.source import SourceIndex
from ..errors import make_error
from .analysis import source_text


def probe_skipped_items(
    program: ir.Program, iterables: Sequence[ir.Expr], generators: Sequence[ir.Expr], sources: SourceIndex
) -> tuple[ir.Program, list[ModelError]]:
    """Return the program in which these iterations skip no failure, and an error for each that Python cannot match.

    The IR already has every item of the `generators`. To reorder one, the reference engine computes them all too.
    """
    marked = set(map(id, iterables))
    reorderings: dict[Reordering, None] = {}
    loops, errors = set(program.loops), []
    iterations = [*list_iterations(program, marked), *((generator, ()) for generator in generators)]
    for iterable, inside in iterations:
        level = len(marked & {id(node) for node in walk_reachable(program, *inside)})
        function = _find_owner(iterable.place, sources)
        if function is None:
            advice = "iterate over sorted(...): one item can end this iteration before another fails"
            errors.append(make_error("order-dependent", iterable.place, iterable=source_text(iterable), advice=advice))
        else:
            reorderings[Reordering(iterable.place, level)] = None
            loops.add(function)
    functions: Mapping[str, ir.Node] = {name: _probe(original, marked) for name, original in program.functions.items()}
    program = program.replaced(functions=MappingProxyType(functions))
    return program.replaced(reorderings=tuple(reorderings), loops=frozenset(loops)), errors


def can_probe(iterable: ir.Expr, sources: SourceIndex) -> bool:
    """Return whether the reference engine can run an iteration in every order."""
    return _find_owner(iterable.place, sources) is not None


def list_iterations(program: ir.Program, marked: Collection[int]) -> Iterator[tuple[ir.Expr, Sequence[ir.Node]]]:
    """Yield each marked iterable with the code that runs for its items."""
    for node in ir.walk(*program.functions.values()):
        if isinstance(node, ir.For) and id(node.iterable) in marked:
            yield node.iterable, node.body
        elif isinstance(node, ir.Quantified):
            for number, clause in enumerate(node.generators):
                if id(clause.iterable) in marked:
                    yield clause.iterable, (*clause.conditions, *node.generators[number + 1 :], node.body)


def _find_owner(place: ir.Place, sources: SourceIndex) -> FunctionType | None:
    for function, definition in sources.definitions.items():
        if function.__code__.co_filename == place.file and find_iterable(definition, place):
            return function
    return None


def _probe(node: ir.Node, marked: Collection[int]) -> ir.Node:
    new = ir.map_children(node, lambda child: _probe(child, marked))
    if isinstance(node, ir.For) and id(node.iterable) in marked:
        return new.replaced(is_exhaustive=True)
    if isinstance(node, ir.Quantified) and isinstance(new, ir.Quantified):
        are_marked = [id(clause.iterable) in marked for clause in node.generators]
        if any(are_marked):
            return _probe_quantifier(new, are_marked)
    return new


def _probe_quantifier(whole: ir.Quantified, are_marked: Sequence[bool]) -> ir.Expr:
    """Give each clause a quantifier of its own, and treat the marked ones as in `all([...])`.

    The other clauses have a definite order, so they still stop at the first item that decides.
    """
    place, result = whole.place, whole.body
    for clause, is_marked in zip(reversed(whole.generators), reversed(are_marked), strict=True):
        body = result
        result = whole.replaced(body=body, generators=(clause,))
        if is_marked:
            ignored = ir.Logic(place, ir.Bool(), ir.LogicOp.OR, (body, ir.Literal(place, ir.Bool(), True)))
            every = ir.Quantified(place, ir.Bool(), ir.Quantifier.ALL, ignored, (clause,))
            result = ir.Logic(place, ir.Bool(), ir.LogicOp.AND, (every, result))
    return result
