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

from ...models.language import Bag, Byzantine, Crash, Fifo, MessageSet, Partition, Symbol
from ...models.language.arithmetic import names_in
from ...models.language.domains import Bound
from ...models.language.faults import byzantine_parameters
from ...models.language.fields import StorageClass
from ...models.language.memo import once_per_check
from ...models.language.parameters import Derived, dependent_parameters
from ...models.semantics.timers.timing import is_generated_file
from .budgets import find_budgets
from .callgraph import fields_read, reachable_functions
from .durations import TimeRole, classify_time_parameters
from .expressions import (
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
    Slice,
)
from .features import heard_classes
from .fits import parts
from .frozen import Node
from .parameter_uses import IN_STEPS, ParameterUses, Use
from .program import Program
from .quorums import counted_types, majority_groups
from .statements import Assign, Require, ToField
from .thresholds import Threshold, find_thresholds
from .types import Int, MapT, SeqT, SymbolT, Type
from .value_flow import Value, ValueFlow
from .walk import children, walk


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
    read = _own_reads(reachable_functions(program, *program.steps))
    for name, role in roles.items():
        is_limit = role in (ParameterRole.BOUND, ParameterRole.CAPACITY, ParameterRole.FAULTS)
        if is_limit and name in read and not _is_search_bound(program, name, role):
            reasons.setdefault(name, "a limit that the steps enforce")
    return reasons


@once_per_check
def loose_thresholds(program: Program, indirect: tuple[str, ...] = ()) -> list[Threshold]:
    """Return where a count or position of voters meets a constant that neither `derived` nor `@fits` relates to them.

    Voters are processes, or the members of a range or symbol of which no step computes a majority.
    """
    roles = _roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    related = constrained_parameters(program) | time_constants(program)
    constants = {name for name, role in roles.items() if role is ParameterRole.RULE} - related
    if not constants:
        return []
    voters = {cluster.name for cluster in program.clusters}
    for name in counted_groups(program, program.steps) - majority_groups(program):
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
    return counts | (derived & computed & _reads(reachable_functions(program, *program.steps)))


def _resized_by_presets(program: Program, roles: Mapping[str, ParameterRole]) -> set[str]:
    """Return the parameters and clusters that have another value in a preset that sets no protocol constant."""
    presets = [
        size.parameters
        for size in program.cls.sizes
        if all(roles.get(name) is not ParameterRole.RULE for name in size.parameters)
    ]
    defaults = {**program.cls._defaults, **{cluster.name: cluster.size for cluster in program.clusters}}
    return {name for preset in presets for name, value in preset.items() if value != defaults.get(name)}


def counted_groups(program: Program, steps: Collection[str]) -> set[str]:
    """Return the parameters that size a range or symbol whose members these steps count, as they would count voters.

    A range through which a field counts up, such as that of rounds or slots, is no group.
    """
    members = counted_types(walk(*reachable_functions(program, *steps)))
    sizes = _names(member.cls.size if isinstance(member, SymbolT) else member.hi for member in members)
    return {name for name in sizes - length_bounds(program) if not _counts_up(program, name)}


@once_per_check
def compared_literals(program: Program) -> frozenset[int]:
    """Return the numbers that steps compare with, divide by or cut a sequence at. A counter may have to pass them."""
    found = set[int]()
    for node in _own_nodes(reachable_functions(program, *program.steps)):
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
            if isinstance(target, ToField) and isinstance(number, Int) and name in _names([number.hi]):
                operators = _operators(value)
                if ArithmeticOp.ADD in operators and ArithmeticOp.REMAINDER not in operators:
                    return True
    return False


def length_bounds(program: Program) -> set[str]:
    """Return the parameters that bound a sequence outside the history variables, such as a log or a batch."""
    shared = (field.type for field in program.shared if field.keeping is not StorageClass.GHOST)
    types = _walk_types([*shared, *_types_of_processes(program)])
    return _names(type_.most for type_ in types if isinstance(type_, SeqT))


def counter_bounds(program: Program) -> set[str]:
    """Return the parameters that a run can use up: they bound a field that is a number or a sequence, and no ghost."""
    fields = (*program.shared, *(field for process in program.processes for field in process.fields))
    direct = _names(
        bound for field in fields if field.keeping is not StorageClass.GHOST for bound in _bounds(field.type)
    )
    return {
        parameter.name
        for parameter in program.parameters
        if direct & dependent_parameters(program.cls, [parameter.name])
    }


def round_bound(program: Program, candidates: Collection[str]) -> str | None:
    """Return the candidate that bounds the protocol's round number, such as a term, ballot, epoch or view.

    It is the counter whose values the steps most often put in order, since that is how they tell old leaders from new.
    """
    flow, uses = ValueFlow(program, ()), Counter[str]()

    def terms_of(value: Value) -> Iterator[set[str]]:
        """Yield the bounds of each term of a sum, so that `a - b >= 1` counts as `a > b` does."""
        function, expr = value
        if isinstance(expr, Arithmetic) and expr.op in (ArithmeticOp.ADD, ArithmeticOp.SUBTRACT):
            yield from terms_of(Value(function, expr.left))
            yield from terms_of(Value(function, expr.right))
        elif bounds := _counters_in(expr.type):
            yield bounds
        else:  # a helper may take a plain `int`
            yield {name for origin in flow.origins([value]) for name in _counters_in(origin.expr.type)}

    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            if isinstance(node, Order):
                sides = Value(function.name, node.left), Value(function.name, node.right)
                terms = Counter(name for side in sides for bounds in terms_of(side) for name in bounds)
                uses.update(name for name, number in terms.items() if number > 1)
    counters = [name for name in candidates if uses[name] and name not in length_bounds(program)]
    return max(counters, key=uses.__getitem__, default=None)


def _counters_in(type_: Type) -> set[str]:
    return _names(part.hi for part in _walk_types([type_]) if isinstance(part, Int))


def protocol_constants(program: Program) -> set[str]:
    """Return the parameters of any type that the model's code reads and that are not bounds."""
    known, read = classify_parameters(program), _reads(program.functions.values())
    return {
        p.name
        for p in program.parameters
        if p.name in read and known.get(p.name, ParameterRole.RULE) is ParameterRole.RULE
    }


def counter_limits(program: Program) -> set[str]:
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
                elif _operators(value) & {ArithmeticOp.ADD, Concat}:
                    own = [test for test in comparisons if target.name in fields_read(program, test)]
                    limits.setdefault(target.name, set()).update(_reads(own))
    return {name for field, names in limits.items() if field not in shrinking for name in names}


def _is_search_bound(program: Program, name: str, role: ParameterRole) -> bool:
    """Return whether a parameter that steps read still only limits the size of the instance.

    Doubtful cases count as bounds: not raising a bound could hide a violation.
    """
    model = program.cls
    if any(size.parameters.get(name, model._defaults[name]) != model._defaults[name] for size in model.sizes):
        return True
    names = dependent_parameters(model, [name])
    if any(isinstance(type_, MapT) and names & _names(_bounds(type_.key)) for type_ in _types(program)):
        return True  # It numbers processes or slots.
    if any(_is_bounded_by(budget.type, names) for budget in find_budgets(program)):
        return True
    growing, shrinking = set[str](), set[str]()
    for step in set(program.steps) - set(program.initial):
        functions = list(reachable_functions(program, step))
        for field, value in _assignments(functions, names):
            if _frees_capacity(value):
                shrinking.add(field)
            elif _operators(value) & {ArithmeticOp.ADD, Concat}:
                if not names & _own_reads(functions):
                    return True  # Only pruning keeps the field in range.
                growing.add(field)
    # `require(self.term < self.terms)` on a counter that never goes back only limits the length of a run.
    return bool(growing - shrinking) or (not shrinking and role is ParameterRole.BOUND)


def _assignments(functions: Iterable[Node], bounds: frozenset[str]) -> Iterator[tuple[str, Expr]]:
    """Yield the name and new value of each assigned field whose type mentions one of the bounds."""
    for node in _own_nodes(functions):
        if not isinstance(node, Assign):
            continue
        for target, value in zip(node.targets, node.values, strict=True):
            if isinstance(target, ToField) and _is_bounded_by(target.type, bounds):
                yield target.name, value


def _is_bounded_by(type_: Type, bounds: frozenset[str]) -> bool:
    return any(bounds & _names(_bounds(part)) for part in _walk_types([type_]))


def _frees_capacity(value: Expr) -> bool:
    """Return whether assigning the value resets, decrements or dequeues. Truncating a log does not count."""
    if not _operators(value) & {ReadField, Local, Call}:
        return True
    if isinstance(value.type, SeqT):
        return any(isinstance(n, Slice) and n.lo and isinstance(n.value, ReadField) for n in walk(value))
    return bool(_operators(value) & {ArithmeticOp.SUBTRACT, ArithmeticOp.REMAINDER})


def _operators(value: Expr) -> set[object]:
    return {node.op if isinstance(node, Arithmetic) else type(node) for node in walk(value)}


def _reads(nodes: Iterable[Node]) -> set[str]:
    return {node.name for node in walk(*nodes) if isinstance(node, Parameter)}


def _own_nodes(nodes: Iterable[Node]) -> Iterator[Node]:
    """Walk these nodes without the generated code of timers, which reads every bound that a duration depends on."""
    return (node for node in walk(*nodes) if not is_generated_file(node.place.file))


def _own_reads(nodes: Iterable[Node]) -> set[str]:
    return {node.name for node in _own_nodes(nodes) if isinstance(node, Parameter)}


def network_bound_names(network: MessageSet | Bag | Fifo) -> set[str]:
    """Return the parameters and clusters that bound in-flight messages and duplicate deliveries."""
    match network:
        case Bag(duplicates=duplicates, copies=copies, capacity=capacity):
            return _names([duplicates, copies, capacity])
        case Fifo(capacity=capacity):
            return _names([capacity])
    return set()


@once_per_check
def message_only_bounds(program: Program) -> tuple[str, ...]:
    """Return the parameters that bound messages and nothing else."""
    listed = (node.type for node in walk(*program.functions.values()) if isinstance(node, Domain))
    types = {*_types(program), *_walk_types(listed)}
    faults = (fault.at_most if isinstance(fault, Byzantine) else fault.times for fault in program.faults)
    sizes = (type_.cls.size for type_ in types if isinstance(type_, SymbolT))
    bounds = (bound for type_ in types for bound in _bounds(type_))
    rules = (parameter.default.rule for parameter in program.parameters if isinstance(parameter.default, Derived))
    functions = (function for name, function in program.functions.items() if name not in program.rules)
    read = _reads([program, *functions])
    others = read | _names([*faults, *sizes, *bounds, *rules])
    only = network_bound_names(program.network) - others
    return tuple(parameter.name for parameter in program.parameters if parameter.name in only)


def history_only_bounds(program: Program) -> set[str]:
    """Return the parameters that bound shared fields, but no process field, choice or message."""
    local = _names(bound for type_ in _walk_types(_types_of_processes(program)) for bound in _bounds(type_))
    return (
        _names(bound for field in program.shared for type_ in _walk_types([field.type]) for bound in _bounds(type_))
        - local
    )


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
                if appends or Length in _operators(value):
                    names |= _names([target.type.hi])
    return names


def constrained_parameters(program: Program) -> set[str]:
    """Return the parameters that are derived or appear in a `@fits` constraint."""
    derived = {parameter.name for parameter in program.parameters if isinstance(parameter.default, Derived)}
    return derived | _reads(program.functions[name] for name in program.rules)


def symbol_classes(program: Program) -> list[type[Symbol]]:
    """Return the classes of the symbols that occur in a state, a message or a choice."""
    classes = {type_.cls for type_ in _types(program) if isinstance(type_, SymbolT)}
    return sorted(classes, key=lambda cls: cls.__name__)


def _roles(program: Program) -> dict[str, ParameterRole]:
    types = set(_types(program))
    symbols = {cls.size for cls in symbol_classes(program)}
    named = {
        ParameterRole.RULE: byzantine_thresholds(program),
        ParameterRole.CLUSTER: {cluster.name for cluster in program.clusters},
        ParameterRole.FAULTS: _names(_faults(program, promised=True)),
        ParameterRole.HARM: _names(_faults(program, promised=False)),
        ParameterRole.CAPACITY: _names([program.network.capacity] if isinstance(program.network, Bag | Fifo) else []),
        ParameterRole.SYMBOLS: _names(symbols),
        ParameterRole.BOUND: _names(bound for type_ in types for bound in _bounds(type_)) - time_constants(program),
    }
    numbers = [p.name for p in program.parameters if isinstance(p.type, Int)]
    known = (*(cluster.name for cluster in program.clusters), *numbers)
    return {name: next((role for role, names in named.items() if name in names), ParameterRole.RULE) for name in known}


def _names(bounds: Iterable[Bound | None]) -> set[str]:
    return {name for bound in bounds if bound is not None for name in names_in(bound)}


def _faults(program: Program, *, promised: bool) -> Iterator[Bound]:
    faults = (fault for fault in program.faults if isinstance(fault, Crash | Partition))
    yield from (fault.times for fault in faults if fault.promised is promised)
    if promised and isinstance(program.network, Bag):
        yield program.network.duplicates


def _bounds(type_: Type) -> tuple[Bound | None, ...]:
    match type_:
        case Int(lo=lo, hi=hi):
            return lo, hi
        case SeqT(most=most):
            return (most,)
    return ()


def _types(program: Program) -> Iterator[Type]:
    """Yield every type that occurs in a state, a message or a choice."""
    return _walk_types([*(field.type for field in program.shared), *_types_of_processes(program)])


def _types_of_processes(program: Program) -> list[Type]:
    """Return the types of process fields, step arguments and heard messages."""
    fields = (field.type for process in program.processes for field in process.fields)
    arguments = (variable.type for name in program.steps for variable in program.functions[name].parameters)
    return [*fields, *arguments, *heard_classes(program)]


def _walk_types(types: Iterable[Type]) -> Iterator[Type]:
    """Yield these types and their component types."""
    waiting = [*types]
    while waiting:
        type_ = waiting.pop()
        yield type_
        waiting += parts(type_)
