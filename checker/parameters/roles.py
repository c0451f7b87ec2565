"""Classify a protocol's parameters, to decide which ones automatic bounds may raise.

    terms: int = 2     # in `Range(0, "terms")`: a `BOUND`, and a higher one is the same protocol
    quorum: int = 2    # in `len(self.votes) >= self.quorum`: a `RULE`, which also fixes the size of the cluster

Both errors have a price. Raising a rule checks another protocol, and can report a violation that the user's does not
have. Fixing a bound can miss a bug behind a pass, which is worse. So a parameter that sizes a type is raised unless
`explain_fixed` has a reason, and the result prints that reason. The functions that pick out rounds, lengths and voters
only choose among larger runs: their errors waste work, and never make a claim false.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from enum import Enum

from ...models.language import Bag, Fifo, MessageSet, Symbol
from ...models.language.domains import Bound
from ...models.language.faults import budget_of, byzantine_parameters, counted_faults
from ...models.language.fields import StorageClass
from ...models.language.limits import declared_limits
from ...models.language.memo import once_per_check
from ...models.language.parameters import Derived, dependent_parameters, source_parameters
from ..ir.actors import find_actors, size_names
from ..ir.callgraph import reachable_functions
from ..ir.expressions import (
    Arithmetic,
    ArithmeticOp,
    Concat,
    Domain,
    Equal,
    Expr,
    Length,
    Literal,
    MakeMap,
    MakeRecord,
    MapUpdate,
    Order,
    ReadField,
    SeqItem,
    Slice,
)
from ..ir.fits import parts
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.quorums import counted_types, halved_groups, majority_groups
from ..ir.statements import Assign, ToField
from ..ir.type_bounds import (
    bounds_of,
    names_in_bounds,
    operators_in,
    own_nodes,
    parameters_read,
    state_types,
    types_of_processes,
    walk_types,
)
from ..ir.types import Int, MapT, OptionalT, RecordT, SeqT, SymbolT, Type
from ..ir.value_flow import Value, ValueFlow
from ..ir.walk import children, walk
from .durations import TimeRole, classify_time_parameters
from .kinds import find_parameter_kinds
from .thresholds import Threshold, find_thresholds
from .uses import IN_STEPS, ParameterUses, Use


class ParameterRole(Enum):
    """The purpose of a parameter.

    A `RULE` is a protocol constant, such as a quorum size. Another value gives a different protocol, not a larger
    instance of the same one.
    """

    FAULTS = "budget of tolerated faults"
    HARM = "budget of faults that the protocol does not claim to tolerate"
    CAPACITY = "limit on messages in flight"
    BOUND = "bound of a range or sequence"
    SYMBOLS = "number of symbols"
    CLUSTER = "number of processes"
    RULE = "protocol constant"


def classify_parameters(program: Program, indirect: Collection[str] = ()) -> dict[str, ParameterRole]:
    """Return the role of each integer parameter and cluster. Those in `indirect` count as bounds of a range."""
    roles = _roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    return roles | dict.fromkeys(explain_fixed(program, indirect), ParameterRole.RULE)


def explain_fixed(program: Program, indirect: Collection[str] = ()) -> dict[str, str]:
    """Return the clusters and bounds that are part of the design all the same, each with the reason for users."""
    roles = _roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    reasons: dict[str, str] = {}
    resized = _resized_by_presets(program, roles)
    for group, constant, place, is_position in loose_thresholds(program, tuple(indirect)):
        if group not in resized:
            where = f"{os.path.basename(place.file)}:{place.line}"
            compared = "the position of one" if is_position else "a count"
            reasons.setdefault(group, f"{where} compares {compared} of them with the constant {constant}")
    for limit in program.limits:
        if limit.most is not None:
            reasons[limit.parameter] = limit.because
    for name in sorted(find_parameter_kinds(program).fixed):
        if name in declared_limits(program.cls):
            reasons[name] = "a declared limit"
        elif roles.get(name) in (ParameterRole.BOUND, ParameterRole.CAPACITY, ParameterRole.FAULTS):
            reasons.setdefault(name, "a limit that the steps enforce")
    return reasons


@once_per_check
def loose_thresholds(program: Program, indirect: tuple[str, ...] = ()) -> list[Threshold]:
    """Return where a count or position of voters meets a constant that neither `derived` nor `@fits` relates to them.

    Voters are processes, or the members of a range or symbol whose number no step halves.
    """
    roles = _roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    related = constrained_parameters(program) | time_constants(program)
    constants = {name for name, role in roles.items() if role is ParameterRole.RULE} - related
    if not constants:
        return []
    voters = {cluster.name for cluster in program.clusters}
    for name in counted_groups(program, program.steps) - halved_groups(program):
        if roles.get(name) in (ParameterRole.BOUND, ParameterRole.SYMBOLS):
            voters.add(name)
    bounds = [name for name, role in roles.items() if role is ParameterRole.BOUND]
    return [threshold for threshold in find_thresholds(program, constants, bounds) if threshold.group in voters]


def indirect_bounds(program: Program, uses: ParameterUses) -> set[str]:
    """Return the parameters that no range names, but that a constraint alone reads or that a bound is derived from."""
    roles = _roles(program)

    def is_indirect(name: str) -> bool:
        derived = dependent_parameters(program.cls, [name]) - {name}
        is_source = any(roles.get(parameter) is ParameterRole.BOUND for parameter in derived)
        return is_source or uses.of(name) - {Use.FITS, Use.DERIVED} == {Use.CONSTRAINT}

    found = {name for name, role in roles.items() if role is ParameterRole.RULE and is_indirect(name)}
    return found - byzantine_thresholds(program) - time_constants(program)


@once_per_check
def time_constants(program: Program) -> frozenset[str]:
    """Return the parameters of durations and clocks, except counters such as the attempts of a backoff."""
    roles = classify_time_parameters(program)
    return frozenset(name for name, role in roles.items() if role is not TimeRole.COUNTER) - length_bounds(program)


@once_per_check
def byzantine_thresholds(program: Program) -> frozenset[str]:
    """Return the numbers of Byzantine processes, and the parameters derived from them that steps compute with."""
    counts = byzantine_parameters(program.cls)
    derived = dependent_parameters(program.cls, counts) - counts
    if not derived:
        return counts
    computed = {use.parameter for use in ParameterUses(program).all if use.use in IN_STEPS and not use.widens}
    return counts | (derived & computed & parameters_read(reachable_functions(program, *program.steps)))


def _resized_by_presets(program: Program, roles: Mapping[str, ParameterRole]) -> set[str]:
    """Return the parameters and clusters that have another value in a preset that sets no protocol constant."""
    presets = [
        size.parameters
        for size in program.cls.sizes
        if all(roles.get(name) is not ParameterRole.RULE for name in size.parameters)
    ]
    defaults = {**program.cls._defaults, **{cluster.name: cluster.size for cluster in program.clusters}}
    return {name for preset in presets for name, value in preset.items() if value != defaults.get(name)}


def voter_groups(program: Program) -> set[str]:
    """Return the clusters and parameters of which a step computes a majority, as evidence that any size suits them.

    A step may also halve a collection to split it or to test its load. So `len(among) // 2` marks only members that
    have a state of their own.
    """
    owners = {name for group in find_actors(program).owned.values() for name in size_names(group)}
    return halved_groups(program) | (majority_groups(program) & source_parameters(program.cls, owners))


def counted_groups(program: Program, steps: Collection[str]) -> set[str]:
    """Return the parameters that size a range or symbol whose members these steps count, as they would count voters.

    A range through which a field counts up, such as that of rounds or slots, is no group. Nor are the positions of a
    list, unless a majority of them decides something: then the list has an item for each voter.
    """
    members = counted_types(walk(*reachable_functions(program, *steps)))
    sizes = names_in_bounds(member.cls.size if isinstance(member, SymbolT) else member.hi for member in members)
    positions = length_bounds(program) - voter_groups(program)
    return {name for name in sizes - positions if not _counts_up(program, name)}


@once_per_check
def compared_literals(program: Program) -> frozenset[int]:
    """Return the numbers that steps compare with, divide by or cut a sequence at. A counter may have to pass them."""
    found = set[int]()
    for node in own_nodes(reachable_functions(program, *program.steps)):
        is_division = isinstance(node, Arithmetic) and node.op in (ArithmeticOp.DIVIDE, ArithmeticOp.REMAINDER)
        if is_division or isinstance(node, Equal | Order | Slice):
            values = (child.value for child in children(node) if isinstance(child, Literal))
            found.update(abs(value) for value in values if type(value) is int)
    return frozenset(found)


def _counts_up(program: Program, name: str) -> bool:
    """Return whether a step increments a number within this bound, other than in a cycle."""
    for node in walk(*reachable_functions(program, *program.steps)):
        if not isinstance(node, Assign):
            continue
        for target, value in zip(node.targets, node.values, strict=True):
            number = target.type.value if isinstance(target.type, MapT) else target.type
            if isinstance(target, ToField) and isinstance(number, Int) and name in names_in_bounds([number.hi]):
                operators = operators_in(value)
                if ArithmeticOp.ADD in operators and ArithmeticOp.REMAINDER not in operators:
                    return True
    return False


def length_bounds(program: Program) -> set[str]:
    """Return the parameters that bound a sequence outside the history variables, such as a log or a batch."""
    shared = (field.type for field in program.shared if field.keeping is not StorageClass.GHOST)
    types = walk_types([*shared, *types_of_processes(program)])
    return names_in_bounds(type_.most for type_ in types if isinstance(type_, SeqT))


def counter_bounds(program: Program, more: Iterable[Type] = ()) -> set[str]:
    """Return the parameters that a run can use up: they bound a field that is a number or a sequence, and no ghost.

    The types in `more` count as those of fields too.
    """
    fields = (*program.shared, *(field for process in program.processes for field in process.fields))
    types = [field.type for field in fields if field.keeping is not StorageClass.GHOST]
    direct = names_in_bounds(bound for type_ in (*types, *more) for bound in bounds_of(type_))
    return {
        parameter.name
        for parameter in program.parameters
        if direct & dependent_parameters(program.cls, [parameter.name])
    }


def round_bound(program: Program, candidates: Collection[str]) -> str | None:
    """Return the candidate that bounds the protocol's round number, such as a term, ballot, epoch or view.

    It is the counter whose values the steps most often put in order, since that is how they tell old leaders from new.
    Positions in a log are put in order too, and are left out. A bound on rounds may still limit a list, such as one
    with an item for each term. If it even indexes a list, it may be a position after all, so any other goes first.
    """
    flow = ValueFlow(program, ())
    lengths = length_bounds(program)
    positions = _position_bounds(program, flow)

    def list_counters(term: Value) -> set[str]:
        bounds = _bounds_of_number(flow, term)
        return names_in_bounds(bounds - positions) | (names_in_bounds(bounds) - lengths)

    uses = Counter[str]()
    indices = set[Bound]()
    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            if isinstance(node, Order):
                sides = Value(function.name, node.left), Value(function.name, node.right)
                terms = (term for side in sides for term in _list_terms(side))
                compared = Counter(name for term in terms for name in list_counters(term))
                uses.update(name for name, number in compared.items() if number > 1)
            elif isinstance(node, SeqItem):
                indices.update(
                    *(_bounds_of_number(flow, term) for term in _list_terms(Value(function.name, node.index)))
                )
    doubtful = lengths & names_in_bounds(indices - positions)
    counters = [name for name in candidates if uses[name]]
    return max(counters, key=lambda name: (name not in doubtful, uses[name]), default=None)


def _position_bounds(program: Program, flow: ValueFlow) -> set[Bound]:
    """Return the bounds of the numbers that steps compute from a length, compare with one, or cut a sequence at."""

    def is_length(value: Value) -> bool:
        return any(isinstance(origin.expr, Length) for origin in flow.origins(_list_terms(value)))

    bounds = set[Bound]()
    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            numbers: list[Expr] = []
            match node:
                case Order(left=left, right=right) | Equal(left=left, right=right):
                    if is_length(Value(function.name, left)) or is_length(Value(function.name, right)):
                        numbers = [left, right]
                case Slice(lo=lo, hi=hi):
                    numbers = [end for end in (lo, hi) if end is not None]
            for term in (term for number in numbers for term in _list_terms(Value(function.name, number))):
                bounds |= _bounds_of_number(flow, term)
            for type_, value in _list_stored(node):
                if isinstance(type_, Int) and is_length(Value(function.name, value)):
                    bounds |= _ends_in(type_)
    return bounds


def _list_stored(node: Node) -> Iterable[tuple[Type, Expr]]:
    """Return the values that a node puts in a field, a record or a map, each with the declared type of its place."""
    match node:
        case Assign(targets=targets, values=values):
            return zip((target.type for target in targets), values, strict=True)
        case MakeRecord(type=RecordT(items=types), items=values):
            return zip(types, values, strict=True)
        case MapUpdate(value=Expr(type=MapT(value=type_)), entries=MakeMap(values=values)):
            return ((type_, value) for value in values)
    return ()


def _list_terms(value: Value) -> Iterator[Value]:
    """Yield the terms of a sum, so that `a - b >= 1` counts as `a > b` does."""
    function, expr = value
    if isinstance(expr, Arithmetic) and expr.op in (ArithmeticOp.ADD, ArithmeticOp.SUBTRACT):
        yield from _list_terms(Value(function, expr.left))
        yield from _list_terms(Value(function, expr.right))
    else:
        yield value


def _bounds_of_number(flow: ValueFlow, value: Value) -> set[Bound]:
    """Return the bounds in the type of a value or, since a helper may take a plain `int`, in those of its origins."""
    if bounds := _ends_in(value.expr.type):
        return bounds
    return {bound for origin in flow.origins([value]) for bound in _ends_in(origin.expr.type)}


def _ends_in(type_: Type) -> set[Bound]:
    """Return the upper ends of the ranges in a type that depend on a parameter."""
    ends = (part.hi for part in walk_types([type_]) if isinstance(part, Int))
    return {end for end in ends if end is not None and names_in_bounds([end])}


def protocol_constants(program: Program) -> set[str]:
    """Return the parameters of any type that are not bounds, and that the code reads or that are declared limits."""
    known = classify_parameters(program)
    read = parameters_read(program.functions.values()) | declared_limits(program.cls)
    return {
        p.name
        for p in program.parameters
        if p.name in read and known.get(p.name, ParameterRole.RULE) is ParameterRole.RULE
    }


def network_bound_names(network: MessageSet | Bag | Fifo) -> set[str]:
    """Return the parameters and clusters that bound in-flight messages and duplicate deliveries."""
    match network:
        case Bag(duplicates=duplicates, copies=copies, capacity=capacity):
            return names_in_bounds([duplicates, copies, capacity])
        case Fifo(capacity=capacity):
            return names_in_bounds([capacity])
    return set()


@once_per_check
def message_only_bounds(program: Program) -> tuple[str, ...]:
    """Return the parameters that bound messages and nothing else."""
    listed = (node.type for node in walk(*program.functions.values()) if isinstance(node, Domain))
    types = {*state_types(program), *walk_types(listed)}
    faults = (budget_of(fault) for fault in program.faults)
    sizes = (type_.cls.size for type_ in types if isinstance(type_, SymbolT))
    bounds = (bound for type_ in types for bound in bounds_of(type_))
    rules = (parameter.default.rule for parameter in program.parameters if isinstance(parameter.default, Derived))
    functions = (function for name, function in program.functions.items() if name not in program.rules)
    read = parameters_read([program, *functions])
    others = read | names_in_bounds([*faults, *sizes, *bounds, *rules])
    only = network_bound_names(program.network) - others
    return tuple(parameter.name for parameter in program.parameters if parameter.name in only)


def history_only_bounds(program: Program) -> set[str]:
    """Return the parameters that bound shared fields, but no choice, message, or field of a process or member."""
    actors = find_actors(program)
    distributed = (field.type for field in program.shared if field.name in (*actors.owned, *actors.mailboxes))
    local = _bounds_within([*types_of_processes(program), *distributed])
    return _bounds_within(field.type for field in program.shared) - local


def mailbox_bounds(program: Program) -> set[str]:
    """Return the parameters that limit the messages in shared fields, by a constraint or a type, and nothing else."""
    mailboxes = find_actors(program).mailboxes
    names = set[str]()
    for constraint in program.constraints:
        nodes = list(walk(*reachable_functions(program, constraint)))
        fields = {node.name for node in nodes if isinstance(node, ReadField)}
        if fields and fields <= mailboxes:
            names |= parameters_read(nodes)
    for field in program.shared:
        if field.name in mailboxes:
            names |= names_in_bounds(_limits_of_mailbox(field.type))
    records = (type_ for type_ in state_types(program) if isinstance(type_, RecordT))
    others = (field.type for field in program.shared if field.name not in mailboxes)
    return names - _bounds_within([*records, *others])


def _limits_of_mailbox(type_: Type) -> tuple[Bound | None, ...]:
    while isinstance(type_, MapT | OptionalT):
        type_ = parts(type_)[-1]
    return bounds_of(type_)


def _bounds_within(types: Iterable[Type]) -> set[str]:
    return names_in_bounds(bound for type_ in walk_types(types) for bound in bounds_of(type_))


def item_count_bounds(program: Program) -> set[str]:
    """Return the parameters that bound a count of items: it follows a length, or a step that appends updates it."""
    names = set[str]()
    for root in (*program.histories, *program.actions):
        nodes = list(walk(*reachable_functions(program, root)))
        appends = root in program.actions and any(isinstance(node, Concat) for node in nodes)
        for node in nodes:
            if not isinstance(node, Assign):
                continue
            for target, value in zip(node.targets, node.values, strict=True):
                if not isinstance(target, ToField) or not isinstance(target.type, Int):
                    continue
                if appends or Length in operators_in(value):
                    names |= names_in_bounds([target.type.hi])
    return names


def constrained_parameters(program: Program) -> set[str]:
    """Return the parameters that are derived or appear in a `@fits` constraint."""
    derived = {parameter.name for parameter in program.parameters if isinstance(parameter.default, Derived)}
    return derived | parameters_read(program.functions[name] for name in program.rules)


def symbol_classes(program: Program) -> list[type[Symbol]]:
    """Return the classes of the symbols that occur in a state, a message or a choice."""
    classes = {type_.cls for type_ in state_types(program) if isinstance(type_, SymbolT)}
    return sorted(classes, key=lambda cls: cls.__name__)


def _roles(program: Program) -> dict[str, ParameterRole]:
    types = set(state_types(program))
    symbols = {cls.size for cls in symbol_classes(program)}
    ranges = names_in_bounds(bound for type_ in types for bound in bounds_of(type_))
    ranges |= find_parameter_kinds(program).search_bounds
    named = {
        ParameterRole.RULE: byzantine_thresholds(program),
        ParameterRole.CLUSTER: {cluster.name for cluster in program.clusters},
        ParameterRole.FAULTS: names_in_bounds(_faults(program, promised=True)),
        ParameterRole.HARM: names_in_bounds(_faults(program, promised=False)),
        ParameterRole.CAPACITY: names_in_bounds(
            [program.network.capacity] if isinstance(program.network, Bag | Fifo) else []
        ),
        ParameterRole.SYMBOLS: names_in_bounds(symbols),
        ParameterRole.BOUND: ranges - time_constants(program),
    }
    numbers = [p.name for p in program.parameters if isinstance(p.type, Int)]
    known = (*(cluster.name for cluster in program.clusters), *numbers)
    return {name: next((role for role, names in named.items() if name in names), ParameterRole.RULE) for name in known}


def _faults(program: Program, *, promised: bool) -> Iterator[Bound]:
    yield from (fault.times for fault in counted_faults(program.faults) if fault.promised is promised)
    if promised and isinstance(program.network, Bag):
        yield program.network.duplicates
