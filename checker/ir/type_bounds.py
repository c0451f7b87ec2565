"""The types of a program, and the parameters that their bounds and its code name."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...models.language.arithmetic import names_in
from ...models.language.domains import Bound
from ..semantics.timers.timing import is_generated_file
from .expressions import (
    Arithmetic,
    Expr,
    Parameter,
)
from .features import heard_classes
from .fits import parts
from .frozen import Node
from .program import Program
from .types import Int, SeqT, Type
from .walk import walk


def names_in_bounds(bounds: Iterable[Bound | None]) -> set[str]:
    """Return the parameters and clusters that some bounds name."""
    return {name for bound in bounds if bound is not None for name in names_in(bound)}


def bounds_of(type_: Type) -> tuple[Bound | None, ...]:
    """Return the ends of a range, or the limit on the length of a sequence."""
    match type_:
        case Int(lo=lo, hi=hi):
            return lo, hi
        case SeqT(most=most):
            return (most,)
    return ()


def state_types(program: Program) -> Iterator[Type]:
    """Yield every type that occurs in a state, a message or a choice."""
    return walk_types([*(field.type for field in program.shared), *types_of_processes(program)])


def types_of_processes(program: Program) -> list[Type]:
    """Return the types of process fields, step arguments and heard messages."""
    fields = (field.type for process in program.processes for field in process.fields)
    arguments = (variable.type for name in program.steps for variable in program.functions[name].parameters)
    return [*fields, *arguments, *heard_classes(program)]


def walk_types(types: Iterable[Type]) -> Iterator[Type]:
    """Yield these types and their component types."""
    waiting = [*types]
    while waiting:
        type_ = waiting.pop()
        yield type_
        waiting += parts(type_)


def parameters_read(nodes: Iterable[Node]) -> set[str]:
    """Return the parameters that some code reads, without that of its callees."""
    return {node.name for node in walk(*nodes) if isinstance(node, Parameter)}


def own_nodes(nodes: Iterable[Node]) -> Iterator[Node]:
    """Walk these nodes without the generated code of timers, which reads every bound that a duration depends on."""
    return (node for node in walk(*nodes) if not is_generated_file(node.place.file))


def operators_in(value: Expr) -> set[object]:
    """Return the arithmetic operators of an expression, and the classes of its other nodes."""
    return {node.op if isinstance(node, Arithmetic) else type(node) for node in walk(value)}
