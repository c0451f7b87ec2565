"""Decide which parameters are limits of the design, and which are bounds of the search.

    self.term += 1                         # no code reads `terms`: a bound
    require(self.in_use < self.permits)    # another step gives a permit back: a limit
    require(self.sold < self.seats)        # nothing gives a seat back, so it could be either

The bound of a type is a claim, unless it is a `search_bound` or no code can observe it. A command must prove that no
step exceeds it, or search the steps that do, or warn. Safety, recovery, temporal properties, proofs, replay and
comparisons all use this answer. A limit is never raised within a run.

Steps read a parameter by its name, through a derived parameter, or as the length of a `Map`. Code that lists the values
up to it, as `domain(...)` or a loop over a `Map` does, only observes it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from enum import IntEnum
from typing import NamedTuple

from ...models.language.errors import SPECIFICATION_FILE
from ...models.language.faults import counted_faults
from ...models.language.limits import bundled_declarations, declared_bounds, declared_limits
from ...models.language.memo import once_per_check
from ...models.language.origins import is_bundled_file
from ...models.language.parameters import Derived, dependent_parameters, source_parameters
from ...models.language.refinement import refinements_of
from ..ir.callgraph import fields_read, reachable_functions
from ..ir.expressions import (
    Arithmetic,
    ArithmeticOp,
    Call,
    Concat,
    Domain,
    Equal,
    Expr,
    Length,
    Literal,
    Local,
    Order,
    Parameter,
    ReadField,
    SetOp,
    SetOperation,
    Slice,
)
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.statements import Assert, Assign, Require, ToField
from ..ir.type_bounds import (
    bounds_of,
    names_in_bounds,
    operators_in,
    own_nodes,
    parameters_read,
    state_types,
    walk_types,
)
from ..ir.types import MapT, SeqT, Type
from ..ir.value_flow import Value, ValueFlow, flow_of
from ..ir.walk import walk
from .budgets import find_budgets, list_assignments
from .reads import ParameterReads, list_symbol_counts


class ParameterKind(IntEnum):
    """The evidence that exceeding a parameter is a bug, from none to certain."""

    BOUND = 0
    """No code reads it, or it is a `search_bound`."""
    OBSERVED = 1
    """Only properties read it, or code lists the values up to it, or it counts processes or symbols."""
    ENFORCED = 2
    """Steps read it."""
    LIMIT = 3
    """Steps read it, and give back what it limits."""
    DECLARED_LIMIT = 4


class ParameterKinds(NamedTuple):
    """The kinds of a program's parameters."""

    by_name: Mapping[str, ParameterKind]
    """The parameters that are declared, or that bound a type or the network."""
    fixed: frozenset[str]
    """The limits of which automatic bounds try no other value, even as another system."""
    run_lengths: frozenset[str]
    """The parameters that only end a run, whether or not a type names them."""
    search_bounds: frozenset[str]
    """The parameters that are declared as bounds of the search."""


@once_per_check
def find_parameter_kinds(program: Program) -> ParameterKinds:
    """Return the kinds that a model declares, or that follow from its code."""
    model = program.cls
    reads = ParameterReads(program)
    limits, bounds = declared_limits(model), declared_bounds(model) - _list_repurposed(program, reads)
    steps = list(reachable_functions(program, *program.steps))
    in_steps, pruning = _own_reads(steps), _list_pruning(program)
    undeclared = (in_steps & (pruning | _list_environment(program))) - limits - bounds
    fixed = {name for name in undeclared if not _sizes_an_instance(program, name)}
    given_back = fixed | _list_pools(program)
    enforced = _list_enforced(steps, reads)
    observed = reads.in_any_way(own_nodes(steps)) | _list_observed(program, reads)
    observed |= list_symbol_counts(state_types(program))

    def decide(name: str) -> ParameterKind:
        if name in limits:
            return ParameterKind.DECLARED_LIMIT
        if name in bounds:
            return ParameterKind.BOUND
        sources = source_parameters(model, [name]) - model._clusters.keys() - limits - bounds
        related = dependent_parameters(model, sources)
        if related & given_back:
            return ParameterKind.LIMIT
        if related & enforced:
            return ParameterKind.ENFORCED
        if related & observed or _follows_clusters(program, [name]):
            return ParameterKind.OBSERVED
        return ParameterKind.BOUND

    by_name = {name: decide(name) for name in sorted(pruning | limits | bounds)}
    run_lengths = _list_run_lengths(program) - limits if in_steps else set()
    return ParameterKinds(by_name, frozenset(fixed | limits), frozenset(run_lengths), bounds)


def _list_repurposed(program: Program, reads: ParameterReads) -> frozenset[str]:
    """Return the bounds of a bundled protocol that the user's code reads as a number.

    A subclass may use `entries` as the capacity of its log. The bundled declaration cannot speak for that code.
    """
    model = program.cls
    functions = [function for function in program.functions.values() if not _is_supplied(function.place.file)]
    read = reads.as_number(own_nodes(functions))
    read |= source_parameters(model, read)
    return frozenset(dependent_parameters(model, read & bundled_declarations(model)))


def _is_supplied(file: str) -> bool:
    return is_bundled_file(file) or file.startswith(SPECIFICATION_FILE)


def _list_pruning(program: Program) -> set[str]:
    """Return the parameters behind the bounds of types and of the network, and the clusters that are such a bound."""
    bounds = {bound for type_ in state_types(program) for bound in bounds_of(type_)}
    names = names_in_bounds([*bounds, getattr(program.network, "capacity", None)])
    pruning = set(source_parameters(program.cls, names)) - program.cls._clusters.keys()
    for bound in bounds:
        if _follows_clusters(program, names_in_bounds([bound])):
            pruning |= names_in_bounds([bound])
    return pruning


def _follows_clusters(program: Program, names: Collection[str]) -> bool:
    """Return whether the sizes of the clusters alone decide these values."""
    model = program.cls
    parameters = source_parameters(model, names) - model._clusters.keys()
    return all(isinstance(model._defaults[name], Derived) for name in parameters)


def _list_environment(program: Program) -> set[str]:
    """Return the parameters that count faults or messages."""
    faults = [fault.times for fault in counted_faults(program.faults)]
    return names_in_bounds([*faults, *(getattr(program.network, name, None) for name in ("capacity", "duplicates"))])


def _list_enforced(steps: Collection[Node], reads: ParameterReads) -> set[str]:
    """Return the parameters that steps read outside their assertions."""
    assertions = [node for node in walk(*steps) if isinstance(node, Assert)]
    asserted = set(map(id, walk(*assertions)))
    return reads.as_number(node for node in own_nodes(steps) if id(node) not in asserted)


def _list_observed(program: Program, reads: ParameterReads) -> set[str]:
    """Return the parameters that properties and premises read, but not the generated tests of a specification."""
    declared = (*program.invariants, *program.step_invariants, *program.temporal, *program.assumptions)
    roots = [predicate.function for predicate in declared]
    roots += [condition.function for condition in program.fault_conditions]
    functions = reachable_functions(program, *roots, *program.histories)
    written = [function for function in functions if not function.place.file.startswith(SPECIFICATION_FILE)]
    observed = reads.in_any_way(own_nodes(written))
    for refinement in refinements_of(program.cls).values():
        observed -= declared_bounds(refinement.spec.cls)
    return observed


def _list_pools(program: Program) -> set[str]:
    """Return the parameters that fill a field at the start, or cap it, if steps take from it and give back."""
    reads = ParameterReads(program)
    if not reads.in_any_way(walk(*reachable_functions(program, *program.steps))):
        return set()
    flow = flow_of(program)
    later = [function.name for function in reachable_functions(program, *(set(program.steps) - set(program.initial)))]
    taken_from, cut = set[str](), set[str]()
    for target, value in list_assignments(program, later):
        parts = flow.expand(value)
        if any(_takes_from(target.name, part, flow) for part in parts):
            taken_from.add(target.name)
        if any(isinstance(part.expr, Slice) for part in parts):
            cut.add(target.name)
    budgets = {budget.name for budget in find_budgets(program)}
    pools = taken_from - budgets
    sizes = set[str]()
    initial = [function.name for function in reachable_functions(program, *program.initial)]
    for target, value in list_assignments(program, initial):
        if target.name in (taken_from | cut) - budgets:  # a log is cut too, but does not start full
            nodes = [part.expr for part in flow.expand(value)]
            sizes |= _list_sizes(nodes, reads)
    for name in later:
        for comparison in own_nodes([program.functions[name]]):
            if isinstance(comparison, Order | Equal):
                nodes = [part.expr for part in flow.expand(Value(name, comparison))]
                if any(isinstance(node, ReadField) and node.name in pools for node in nodes):
                    sizes |= _list_sizes(nodes, reads)
    return sizes


def _list_sizes(nodes: Collection[Node], reads: ParameterReads) -> set[str]:
    """Return the parameters that some nodes read as a number, or through `domain`."""
    return reads.as_number(nodes) | reads.as_listing(node for node in nodes if isinstance(node, Domain))


def _takes_from(field: str, value: Value, flow: ValueFlow) -> bool:
    """Return whether an expression is less of a field: a difference, or a queue without one item."""

    def is_own(part: Expr) -> bool:
        nodes = [source.expr for source in flow.expand(Value(value.function, part))]
        if any(isinstance(node, Length) for node in nodes):  # a position, as in the truncation of a log
            return False
        return any(isinstance(node, ReadField) and node.name == field for node in nodes)

    match value.expr:
        case Arithmetic(op=ArithmeticOp.SUBTRACT, left=whole) | SetOperation(op=SetOp.DIFFERENCE, left=whole):
            return is_own(whole)
        case Slice(value=whole, lo=Literal(value=1), hi=None) if not isinstance(whole, Slice):
            return is_own(whole)
        case Concat(left=Slice(value=before, lo=None), right=Slice(value=after, hi=None)):
            return is_own(before) and is_own(after)
    return False


def _sizes_an_instance(program: Program, name: str) -> bool:
    """Return whether some behaviour needs a higher value of a parameter that steps read.

    Doubtful cases do: not trying that value could hide a violation.
    """
    model = program.cls
    if any(size.parameters.get(name, model._defaults[name]) != model._defaults[name] for size in model.sizes):
        return True
    names = dependent_parameters(model, [name])
    if any(isinstance(type_, MapT) and names & names_in_bounds(bounds_of(type_.key)) for type_ in state_types(program)):
        return True  # It numbers processes or slots.
    if any(_is_bounded_by(budget.type, names) for budget in find_budgets(program)):
        return True
    growing, shrinking = set[str](), set[str]()
    for step in set(program.steps) - set(program.initial):
        functions = list(reachable_functions(program, step))
        for field, value in _assignments(functions, names):
            if _frees_capacity(value):
                shrinking.add(field)
            elif operators_in(value) & {ArithmeticOp.ADD, Concat}:
                if not names & _own_reads(functions):
                    return True  # Only pruning keeps the field in range.
                growing.add(field)
    # `require(self.term < self.terms)` on a counter that never goes back only limits the length of a run.
    return bool(growing - shrinking) or (not shrinking and name not in _list_environment(program))


def _list_run_lengths(program: Program) -> set[str]:
    """Return the parameters that a guard compares with a counter which never goes back, as in `term < self.last`.

    Such a constant only limits the length of a run, so a lower value fixes nothing.
    """
    limits: dict[str, set[str]] = {}
    shrinking = set[str]()
    for step in set(program.steps) - set(program.initial):
        nodes = list(walk(*reachable_functions(program, step)))
        guards = [node.condition for node in nodes if isinstance(node, Require)]
        comparisons = [node for node in walk(*guards) if isinstance(node, Order)]
        for assignment in nodes:
            if not isinstance(assignment, Assign):
                continue
            for target, value in zip(assignment.targets, assignment.values, strict=False):
                if not isinstance(target, ToField):
                    continue
                if _frees_capacity(value):
                    shrinking.add(target.name)
                elif operators_in(value) & {ArithmeticOp.ADD, Concat}:
                    own = [test for test in comparisons if target.name in fields_read(program, test)]
                    limits.setdefault(target.name, set()).update(parameters_read(own))
    return {name for field, names in limits.items() if field not in shrinking for name in names}


def _assignments(functions: Iterable[Node], bounds: frozenset[str]) -> Iterator[tuple[str, Expr]]:
    """Yield the name and new value of each assigned field whose type mentions one of the bounds."""
    for node in own_nodes(functions):
        if not isinstance(node, Assign):
            continue
        for target, value in zip(node.targets, node.values, strict=True):
            if isinstance(target, ToField) and _is_bounded_by(target.type, bounds):
                yield target.name, value


def _is_bounded_by(type_: Type, bounds: frozenset[str]) -> bool:
    return any(bounds & names_in_bounds(bounds_of(part)) for part in walk_types([type_]))


def _frees_capacity(value: Expr) -> bool:
    """Return whether assigning the value resets, decrements or dequeues. Truncating a log does not count."""
    if not operators_in(value) & {ReadField, Local, Call}:
        return True
    if isinstance(value.type, SeqT):
        return any(isinstance(n, Slice) and n.lo and isinstance(n.value, ReadField) for n in walk(value))
    return bool(operators_in(value) & {ArithmeticOp.SUBTRACT, ArithmeticOp.REMAINDER})


def _own_reads(nodes: Iterable[Node]) -> set[str]:
    return {node.name for node in own_nodes(nodes) if isinstance(node, Parameter)}
