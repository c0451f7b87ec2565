"""Find what each bound limits: voters, a log, a counter, messages or a history.

    servers: int = 3    # sizes a range of which a step computes a majority: voters
    entries: int = 2    # in `AtMost("entries")` of a process's field: a length

A default check chooses its larger runs by these answers, so an error wastes work and never makes a claim false. The
exception is `message_only_bounds`, which the unbounded network ignores: any other use of a parameter excludes it there.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from ...models.language import Bag, Fifo, MessageSet, Symbol
from ...models.language.domains import Bound
from ...models.language.faults import budget_of
from ...models.language.fields import StorageClass
from ...models.language.memo import once_per_check
from ...models.language.parameters import Derived, dependent_parameters, source_parameters
from ..ir.actors import find_actors, size_names
from ..ir.callgraph import reachable_functions, walk_reachable
from ..ir.expressions import (
    ArithmeticOp,
    Concat,
    Domain,
    Expr,
    Length,
    ReadField,
)
from ..ir.fits import parts
from ..ir.program import Function, Program
from ..ir.quorums import counted_types, halved_groups, majority_groups
from ..ir.statements import Assign, ToField
from ..ir.type_bounds import (
    bounds_of,
    names_in_bounds,
    operators_in,
    parameters_read,
    state_types,
    types_of_processes,
    walk_types,
)
from ..ir.types import Int, MapT, OptionalT, RecordT, SeqT, SymbolT, Type
from ..ir.walk import walk
from .sources import Sources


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


def item_count_bounds(program: Program) -> set[str]:
    """Return the parameters that bound a count of items: it follows a length, or a step that appends updates it."""
    names = set[str]()
    sources = Sources(program)
    for root in (*program.histories, *program.actions):
        functions = list(reachable_functions(program, root))
        appends = root in program.actions and any(isinstance(node, Concat) for node in walk(*functions))
        for function in functions:
            for number, value in _list_stored_numbers(function):
                origins = (part.value.expr for part in sources.find(function.name, [value]))
                if appends or any(isinstance(node, Length) for node in (*origins, *walk_reachable(program, value))):
                    names |= names_in_bounds([number.hi])
    return names


def _list_stored_numbers(function: Function) -> Iterator[tuple[Int, Expr]]:
    """Yield the type of each integer field that a function assigns, with the value that it gets."""
    for node in walk(function):
        if isinstance(node, Assign):
            for target, value in zip(node.targets, node.values, strict=True):
                if isinstance(target, ToField) and isinstance(target.type, Int):
                    yield target.type, value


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


def symbol_classes(program: Program) -> list[type[Symbol]]:
    """Return the classes of the symbols that occur in a state, a message or a choice."""
    classes = {type_.cls for type_ in state_types(program) if isinstance(type_, SymbolT)}
    return sorted(classes, key=lambda cls: cls.__name__)
