"""Redirect a change through a second name, as in `acks = self.acks[k]` and `acks.add(x)`, to the collection's owner.

A link is the fact that a variable holds the object at a path. It is kept with the narrowing facts, so it ends when the
variable, the root of the path or one of its indices is assigned. The alias analysis checks the redirected code, and
rejects a change through a variable that has lost its link.

The variable of a loop over a list, `enumerate`, `values()` or `items()` is linked to the current item, if the loop
changes the collection in no other way.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Iterator, Sequence
from functools import lru_cache

from ....models.language import ModelError
from ... import ir
from .. import build
from ..expressions.evaluation import read_names
from ..iteration_order.orderings import walk_statements
from ..scope import LocalScope
from ..statements.in_place import MUTATORS
from ..statements.locations import Location, locate
from . import objects as ob

_OPERATORS = {
    ("list", ast.Add): "extend",
    ("dict", ast.BitOr): "update",
    ("set", ast.BitOr): "update",
    ("set", ast.BitAnd): "intersection_update",
    ("set", ast.Sub): "difference_update",
    ("set", ast.BitXor): "symmetric_difference_update",
}


def find_links(scope: LocalScope, node: ast.stmt) -> frozenset[str]:
    """Return the link that holds after a statement, if it assigns a path to a variable."""
    match node:
        case ast.Assign(targets=[ast.Name(id=name)], value=path) | ast.AnnAssign(
            ast.Name(id=name), _, ast.expr() as path
        ):
            if not _may_change(scope.unit.definition, name):
                return frozenset()
        case _:
            return frozenset()
    match path:
        case ast.Call(func=ast.Attribute(value=owner, attr="get"), args=[key], keywords=[]) if _root(owner):
            if not isinstance(scope.inner().non_optional(owner).type, ir.MapT):
                return frozenset()
            path = build.subscript(owner, key, path)  # without the key, a change fails in both forms
    location = stable_location(scope, path)
    if location is None or name in read_names(scope.compiler.functions, location.value):
        return frozenset()
    if not _needs_link(scope, node, name, location.root):
        return frozenset()
    # The line keeps a nested function, which inherits facts but not all variables, from using the link.
    return frozenset((f"{name} is ({ast.unparse(path)}, {scope.unit.definition.lineno})",))


def _needs_link(scope: LocalScope, node: ast.stmt, name: str, root: ast.expr) -> bool:
    """Return whether the root of a path may be read after a change, and is not first assigned from the variable."""
    if isinstance(root, ast.Name):
        return is_read_later(scope, root.id, node) or is_linked(scope, root.id)
    for part in ast.walk(scope.unit.definition):
        match part:
            case ast.Assign([target], ast.Name(id=value)) if value == name and part.lineno > node.lineno:
                if ast.unparse(target) == ast.unparse(root):
                    return False
    return True


def is_linked(scope: LocalScope, name: str) -> bool:
    """Return whether a variable has a link."""
    return name in dict(_links(scope, scope.unit.definition))


def is_read_later(scope: LocalScope, name: str, node: ast.stmt) -> bool:
    """Return whether a line after a statement reads a variable."""
    names = (use for use in ast.walk(scope.unit.definition) if isinstance(use, ast.Name) and use.id == name)
    return any(isinstance(use.ctx, ast.Load) and use.lineno > node.lineno for use in names)


def redirect_change(scope: LocalScope, node: ast.stmt, lowered: Sequence[ir.Stmt]) -> list[ast.stmt] | None:
    """Return the statements that make a change at the path of a linked variable, and then read the variable again.

    `lowered` is the translation of the statement as a change of the variable alone.
    """
    variable = _changed_variable(node) if scope.narrowed else None
    path = variable and dict(_links(scope, node)).get(variable.id)
    if variable is None or path is None or scope.has_effects(*lowered):
        return None
    if isinstance(node, ast.AugAssign) and node.target is variable:
        method = _method_of_operator(scope, node, path)
        if method is None:
            return None
        node = build.at(ast.Expr(ast.Call(ast.Attribute(variable, method, ast.Load()), [node.value], [])), node)
    elif not any(scope.compiler.origins.meaning(statement) for statement in walk_statements(lowered)):
        return None  # a method of a record
    taken = [target.id for target in getattr(node, "targets", ()) if isinstance(target, ast.Name)]
    if not {variable.id, *read_names(scope.compiler.functions, scope.inner().expr(path))}.isdisjoint(taken):
        return None
    refresh = build.assign(variable.id, copy.deepcopy(path), node)
    return [copy.deepcopy(node, {id(variable): path}), refresh]


def lasting_links(facts: frozenset[str], loop: ir.For) -> frozenset[str]:
    """Return the links that hold throughout a loop, given the facts that hold before and after its body."""
    links = frozenset(fact for fact in facts if _parse(fact))
    has_jumps = bool(links) and any(
        isinstance(statement, ir.Break | ir.Continue) for statement in walk_statements(loop.body)
    )
    return frozenset() if has_jumps else links


def index_loop(scope: LocalScope, node: ast.For, loop: ir.For) -> ast.stmt | None:
    """Return a loop over keys or indices that replaces `node`, if that changes the items of a collection in place."""
    index: ast.expr = build.at(ast.Name(build.temporary(node, "index"), ast.Store()), node.target)
    match node.iter, node.target:
        case ast.Call(ast.Attribute(path, "values"), [], []), ast.Name() as item:
            kind: type[ir.Type] = ir.MapT
        case ast.Call(ast.Attribute(path, "items"), [], []), ast.Tuple([ast.Name() as index, ast.Name() as item]):
            kind = ir.MapT
        case ast.Call(args=[path], keywords=[]), ast.Tuple([ast.Name() as index, ast.Name() as item]) if isinstance(
            loop.iterable, ir.Enumerate
        ) and loop.iterable.place == scope.place(node.iter):
            kind = ir.SeqT
        case path, ast.Name() as item:
            kind = ir.SeqT
        case _:
            return None
    written = _written_names(scope, *loop.body)
    location = stable_location(scope, path) if item.id in written else None
    if location is None or not isinstance(_present(location.value.type), kind):
        return None
    inputs = read_names(scope.compiler.functions, location.value)
    if not inputs.isdisjoint(written | {part.id for part in ast.walk(node.target) if isinstance(part, ast.Name)}):
        return None
    keys = path if kind is ir.MapT else build.call("range", path, build.call("len", path, path))
    fetch = build.assign(item, build.subscript(path, build.name(ast.unparse(index), index), path), item)
    indexed = build.at(ast.For(index, keys, [fetch, *node.body], []), node)
    return indexed if inputs & _written_names(scope, *scope.trial().block([indexed])) else None


def _written_names(scope: LocalScope, *body: ir.Stmt) -> frozenset[str]:
    loops = (statement.target for statement in walk_statements(body) if isinstance(statement, ir.For))
    own = {node.name for node in ir.walk(*body) if isinstance(node, ir.ToLocal)}
    return scope.compiler.written_fields(*body) | own | {getattr(node, "name", "") for node in ir.walk(*loops)}


def stable_location(scope: LocalScope, path: ast.expr) -> Location | None:
    """Resolve a path to a collection or record, unless a change at the path could change its indices."""
    root = _root(path)
    if root is None or root.id not in scope.locals:
        return None
    if not isinstance(_present(scope.inner().expr(path).type), ir.SeqT | ir.SetT | ir.MapT | ir.RecordT):
        return None
    try:
        location = locate(scope.inner(), path)
    except ModelError:  # a property, a slice or a field of another process
        return None
    functions = scope.compiler.functions
    changed = read_names(functions, *map(scope.inner().expr, follow_links(scope, location.root)))
    if changed & read_names(functions, *location.indices) or scope.has_effects(location.value):
        return None
    return location


def _present(type_: ir.Type) -> ir.Type:
    return type_.item if isinstance(type_, ir.OptionalT) else type_


def _method_of_operator(scope: LocalScope, node: ast.AugAssign, path: ast.expr) -> str | None:
    """Return the method that does what an operator such as `|=` does to a path, unless it may create a new object."""
    kind = _declared_kind(scope, path)
    if (
        kind == "set"
        and not isinstance(node.value, ast.Set | ast.SetComp)
        and not isinstance(scope.inner().non_optional(node.value), ir.ReadField | ir.RecordItem)
    ):
        return None  # the operand may be a view of keys, for which Python creates a new set
    return _OPERATORS.get((kind, type(node.op)))


def _declared_kind(scope: LocalScope, path: ast.expr) -> str:
    """Return the kind of object at a path into a field, or an empty string if the path starts elsewhere."""
    location = locate(scope.inner(), follow_links(scope, path)[-1])
    field = scope.lower(scope.inner(), location.root, None)
    if not isinstance(field, ir.ReadField):
        return ""
    symbols, owner = scope.compiler.symbols, field.owner.type
    assert isinstance(owner, ir.ProcessT | ir.ProtocolT)
    cls = symbols.class_of(owner)[0]
    value = ob.declared({**symbols.fields[cls], **symbols.disk_fields(cls)}[field.name].hint, False)
    for step in location.path:
        value = ob.part(value, step)
    return min(value.kinds) if len(value.kinds) == 1 else ""


def follow_links(scope: LocalScope, path: ast.expr) -> list[ast.expr]:
    """Return a path, followed by each path to the same object that a change of it is redirected to."""
    links, paths = dict(_links(scope, path)), [path]
    while (root := _root(paths[-1])) and root.id in links:
        paths.append(copy.deepcopy(paths[-1], {id(root): links.pop(root.id)}))
    return paths


def _links(scope: LocalScope, source: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yield each linked variable with its path, which gets the location of `source`."""
    for name, text, line in filter(None, map(_parse, sorted(scope.narrowed))):
        if line == scope.unit.definition.lineno:
            path = ast.parse(text, mode="eval").body
            for part in ast.walk(path):
                ast.copy_location(part, source)
            yield name, path


@lru_cache(maxsize=1024)
def _parse(fact: str) -> tuple[str, str, int] | None:
    match ast.parse(fact, mode="eval").body:
        case ast.Compare(ast.Name(id=name), [ast.Is()], [ast.Tuple([path, ast.Constant(int(line))])]):
            return name, ast.unparse(path), line
    return None


def _root(path: ast.expr) -> ast.Name | None:
    while isinstance(path, ast.Attribute | ast.Subscript):
        path = path.value
    return path if isinstance(path, ast.Name) else None


def _changed_variable(node: ast.AST) -> ast.Name | None:
    """Return the name at the start of the path that a statement may change in place."""
    match node:
        case ast.Assign([ast.Subscript() as target]) | ast.Delete([target]) | ast.AugAssign(target):
            return _root(target)
        case ast.Expr(value) | ast.Assign([ast.Name()], value) if isinstance(value, ast.Call):
            is_change = isinstance(value.func, ast.Attribute) and value.func.attr in MUTATORS
            return _root(value.func) if is_change else None
    return None


@lru_cache(maxsize=256)
def _may_change(function: ast.FunctionDef, name: str) -> bool:
    """Return whether a function passes a variable to a helper, or changes a collection through any variable."""
    for node in ast.walk(function):
        match node:
            case ast.Subscript(ctx=ast.Store() | ast.Del()) | ast.Attribute() if (
                isinstance(node, ast.Subscript) or node.attr in MUTATORS
            ):
                if (root := _root(node)) is None or root.id != "self":
                    return True
            case ast.AugAssign(target=ast.Name()):
                return True
            case ast.Expr(value=ast.Call() as call) | ast.Assign(value=ast.Call() as call):
                arguments = (*call.args, *(keyword.value for keyword in call.keywords))
                if any(getattr(_root(argument), "id", "") == name for argument in arguments):
                    return True
    return False
