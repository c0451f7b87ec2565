"""What each parameter of a protocol is for, as its program says, and so which may be raised to see more of it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import Enum

from ...models.language import Bag, Crash, Fifo, MessageSet, Partition
from ...models.language.arithmetic import names_in
from ...models.language.domains import Bound
from ...models.language.parameters import Derived
from .expressions import Domain, Parameter
from .fits import parts
from .program import Program
from .types import Int, SeqT, SymbolT, Type
from .walk import walk


class Role(Enum):
    """What a parameter is for.

    A `RULE` is read by the protocol's own code, such as the size of a quorum, or must fit what is: with another value
    it is another protocol, not more of the same one.
    """

    FAULTS = "how often something goes wrong"
    HARM = "how often something happens that the protocol does not claim to survive"
    CAPACITY = "how many messages are under way"
    BOUND = "where a range or a sequence ends"
    SYMBOLS = "how many interchangeable values there are"
    CLUSTER = "how many processes there are"
    RULE = "read by the model"


def roles(program: Program) -> dict[str, Role]:
    """The role of each parameter that is a number, and of each cluster.

    Clusters are left as they are where the model reads a number of which nobody says how it fits them.
    """
    found = _roles(program)
    if {name for name, role in found.items() if role is Role.RULE} <= _fitting(program):
        return found
    return {name: Role.RULE if role is Role.CLUSTER else role for name, role in found.items()}


def on_messages(network: MessageSet | Bag | Fifo) -> set[str]:
    """The parameters and clusters by which a network bounds how many messages are under way, or are received again."""
    match network:
        case Bag(duplicates=duplicates, copies=copies, capacity=capacity):
            return _names([duplicates, copies, capacity])
        case Fifo(capacity=capacity):
            return _names([capacity])
    return set()


def only_on_messages(program: Program) -> tuple[str, ...]:
    """The parameters that bound messages, and nothing else."""
    listed = (node.type for node in walk(*program.functions.values()) if isinstance(node, Domain))
    types = {*_types(program), *_inside(listed)}
    faults = (fault.times for fault in program.faults if isinstance(fault, Crash | Partition))
    sizes = (type_.cls.size for type_ in types if isinstance(type_, SymbolT))
    bounds = (bound for type_ in types for bound in _bounds(type_))
    rules = (parameter.default.rule for parameter in program.parameters if isinstance(parameter.default, Derived))
    functions = (function for name, function in program.functions.items() if name not in program.rules)
    read = {node.name for node in walk(program, *functions) if isinstance(node, Parameter)}
    others = read | _names([*faults, *sizes, *bounds, *rules])
    only = on_messages(program.network) - others
    return tuple(parameter.name for parameter in program.parameters if parameter.name in only)


def only_in_history(program: Program) -> set[str]:
    """The parameters that bound the protocol's own fields, and nothing that a process keeps, chooses or is told."""
    telling = _names(bound for type_ in _inside(_types_of_processes(program)) for bound in _bounds(type_))
    return (
        _names(bound for field in program.shared for type_ in _inside([field.type]) for bound in _bounds(type_))
        - telling
    )


def _fitting(program: Program) -> set[str]:
    """The parameters that follow from others, and those of which a rule says whether they fit."""
    derived = {parameter.name for parameter in program.parameters if isinstance(parameter.default, Derived)}
    rules = walk(*(program.functions[name] for name in program.rules))
    return derived | {node.name for node in rules if isinstance(node, Parameter)}


def _roles(program: Program) -> dict[str, Role]:
    types = set(_types(program))
    symbols = {type_.cls.size for type_ in types if isinstance(type_, SymbolT)}
    named = {
        Role.CLUSTER: {cluster.name for cluster in program.clusters},
        Role.FAULTS: _names(_faults(program, promised=True)),
        Role.HARM: _names(_faults(program, promised=False)),
        Role.CAPACITY: _names([program.network.capacity] if isinstance(program.network, Bag | Fifo) else []),
        Role.SYMBOLS: _names(symbols),
        Role.BOUND: _names(bound for type_ in types for bound in _bounds(type_)),
    }
    numbers = [p.name for p in program.parameters if isinstance(p.type, Int)]
    known = (*(cluster.name for cluster in program.clusters), *numbers)
    return {name: next((role for role, names in named.items() if name in names), Role.RULE) for name in known}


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
    """Every type that a state, a message or a choice has somewhere."""
    return _inside([*(field.type for field in program.shared), *_types_of_processes(program)])


def _types_of_processes(program: Program) -> list[Type]:
    """The types of what processes keep, and of what is chosen or received in a step."""
    fields = (field.type for process in program.processes for field in process.fields)
    return [*fields, *(variable.type for name in program.steps for variable in program.functions[name].parameters)]


def _inside(types: Iterable[Type]) -> Iterator[Type]:
    """These types, and those that they are made of."""
    waiting = [*types]
    while waiting:
        type_ = waiting.pop()
        yield type_
        waiting += parts(type_)
