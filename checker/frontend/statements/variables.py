"""Types of local variables where control flow merges."""

from __future__ import annotations

import ast
from collections.abc import Iterable

from ....models.language import Process
from ... import ir
from ..scope import CompilationAborted, LocalScope, WideningNeeded

UNBOUND = ir.Never()


class Ambiguous(ir.Type):
    """The types that a variable has on different paths, `UNBOUND` among them. It is resolved only if it is read."""

    items: tuple[ir.Type, ...]


class Closure(ir.Type):
    """The type of a variable that holds a nested function. `uses` has the names that it takes from outside."""

    definition: ast.FunctionDef
    uses: frozenset[str]


class ClassArgument(ir.Type):
    """The type of a parameter that receives a class. The function is compiled once for each."""

    cls: type

    def __str__(self) -> str:
        return f"type[{self.cls.__name__}]"


class Invalid(ir.Type):
    """The type of a variable whose assignment has an error. Statements that read it are not checked."""


def merge_types(types: Iterable[ir.Type]) -> ir.Type:
    """Return the type of a variable that has one of these types."""
    items: list[ir.Type] = []
    for type_ in (item for merged in types for item in (merged.items if isinstance(merged, Ambiguous) else (merged,))):
        if not any(ir.fits(type_, item) and ir.fits(item, type_) for item in items):
            items.append(type_)
    if Invalid() in items:
        return Invalid()
    if len(items) > 1 and all(isinstance(item, ir.RefT) for item in items):
        return ir.RefT(Process)
    return items[0] if len(items) == 1 else Ambiguous(tuple(items))


def assigned_type(scope: LocalScope, name: str) -> ir.Type | None:
    """Return the type in which a variable is assigned, or None if the new value decides."""
    known = scope.widened.get(f"{name}?") or scope.widened.get(name) or scope.locals.get(name)
    if isinstance(known, Invalid):
        return None
    if isinstance(known, Ambiguous):
        bound = [item for item in known.items if item != UNBOUND]
        return bound[0] if len(bound) == 1 else None
    return known


def widened_type(scope: LocalScope, name: str, type_: ir.Type) -> ir.Type:
    """Return the type of a variable that a parameter, annotation or loop declares as `type_`."""
    wider = scope.widened.get(f"{name}?") or scope.widened.get(name, type_)
    return wider if ir.admits(wider, type_) else type_


def may_be_unbound(scope: LocalScope, name: str) -> bool:
    """Return whether a variable is kept as an optional, in which None means that it has no value yet."""
    return f"{name}?" in scope.widened


def read_variable(scope: LocalScope, node: ast.Name) -> ir.Expr:
    """Translate a read of a local variable. Raise `WideningNeeded` if its type must first be unified."""
    name, type_ = node.id, scope.locals[node.id]
    if isinstance(type_, Invalid):
        raise CompilationAborted
    if any(
        isinstance(alternative, Closure) for alternative in (type_.items if isinstance(type_, Ambiguous) else (type_,))
    ):
        details = {"reason": "", "advice": f"define it once, and call it: {name}(...)"}
        raise scope.error("outside-subset", node, construct="a function as a value", **details)
    if not isinstance(type_, Ambiguous):
        value = ir.Local(scope.place(node), type_, name)
        if may_be_unbound(scope, name) and type_ is scope.widened[f"{name}?"]:
            return ir.Unwrap(value.place, ir.parts(type_)[0], value)
        return value
    joined = ir.unite(*type_.items, scope.widened.get(name, UNBOUND))
    if UNBOUND in type_.items and len(type_.items) > 1 and joined and ir.fits(ir.NoneT(), joined):
        return _read_flagged(scope, node, joined)
    if UNBOUND in type_.items:
        if joined is None or joined == UNBOUND or ir.fits(ir.NoneT(), joined) or may_be_unbound(scope, name):
            raise scope.error("unknown-name", node, name=name, near="assign it on every path that leads here")
        raise WideningNeeded(f"{name}?", ir.OptionalT(joined))
    if joined is None or joined == scope.widened.get(name):
        raise scope.error("no-common-type", node, left=ir.describe(type_.items[0]), right=ir.describe(type_.items[-1]))
    raise WideningNeeded(name, joined)


def _read_flagged(scope: LocalScope, node: ast.Name, type_: ir.Type) -> ir.Expr:
    """Read an optional that may be unbound. None is a valid value, so a separate flag tracks the binding."""
    place, flag = scope.place(node), f"{node.id}$bound"
    if scope.widened.get(node.id) != type_:
        raise WideningNeeded(node.id, type_)
    if flag not in scope.widened:
        raise WideningNeeded(flag, ir.OptionalT(ir.Bool()))
    check = ir.Unwrap(place, ir.Bool(), ir.Local(place, scope.widened[flag], flag))
    return ir.Conditional(place, type_, check, ir.Local(place, type_, node.id), ir.Literal(place, type_, None))


def set_bound_flag(scope: LocalScope, target: ir.ToLocal | ir.Pattern | ir.Variable) -> tuple[ir.Stmt, ...]:
    """Return the statement that records an assignment to a variable, if it has a flag."""
    flag = f"{target.name}$bound"
    return (_assign_constant(scope, target.place, flag, True),) if flag in scope.widened else ()


def declare_unbound(scope: LocalScope, place: ir.Place, name: str) -> tuple[ir.Stmt, ...]:
    """Return the statements that initialise a variable and its flag, if it has one."""
    flag = f"{name}$bound"
    return tuple(_assign_constant(scope, place, variable, None) for variable in (name, flag) if flag in scope.widened)


def _assign_constant(scope: LocalScope, place: ir.Place, name: str, value: object) -> ir.Stmt:
    type_ = scope.widened[name]
    return ir.Assign(place, (ir.ToLocal(place, type_, name),), (ir.Literal(place, type_, value),))
