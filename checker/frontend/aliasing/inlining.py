"""Inline a helper that changes its caller's collection in place, because a function of the IR receives only values.

The helper must be a nested function or be in the same file, and must not return from a loop. Its call must be a
statement, or be assigned to a variable.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Sequence
from types import FunctionType

from ... import ir
from .. import build
from ..declarations.source import SourceIndex
from ..declarations.static import bound_names, resolve_static
from ..declarations.symbols import find_method
from ..expressions.evaluation import read_names
from ..scope import LocalScope
from ..statements.variables import Closure
from .links import is_linked, is_read_later, stable_location
from .origins import Change

_BINDERS = (ast.FunctionDef, ast.Lambda, ast.Match, ast.Nonlocal, ast.Global)
"""The constructs with names that `_rename` does not handle."""


def inline_helper(scope: LocalScope, node: ast.stmt, lowered: Sequence[ir.Stmt]) -> list[ast.stmt] | None:
    """Return the body of the helper in `f(items)` or `x = f(items)`, if it changes a collection that is still needed.

    `lowered` is the translation of the statement as a call. Return None to keep that, for the alias analysis to check.
    """
    match node, lowered:
        case ast.Expr(value=ast.Call() as call), [ir.Perform(call=translated)]:
            result = ""
        case ast.Assign([ast.Name(id=result)], ast.Call() as call), [ir.Assign(values=[ir.Call() as translated])]:
            pass
        case _:
            return None
    changed = _changed_parameters(scope, translated)
    helper = _find_definition(scope, call) if changed and not scope.has_effects(*translated.arguments) else None
    if helper is None:
        return None
    definition, names = helper
    keywords = {keyword.arg or "": keyword.value for keyword in call.keywords}
    arguments = dict(zip(names, call.args, strict=False)) | keywords
    if arguments.keys() != set(names) or any(isinstance(argument, ast.Starred) for argument in call.args):
        return None
    shared = {name: arguments.get(name) or build.name(name, call) for name in changed}
    own = {
        part.id for part in ast.walk(definition) if isinstance(part, ast.Name) and not isinstance(part.ctx, ast.Load)
    }
    if not own.isdisjoint(changed) or not _can_share(scope, node, list(shared.values()), translated):
        return None
    renamed = {name: f"{name}__{call.lineno}_{call.col_offset}" for name in (own | set(names)) - changed}
    body = _without_returns(_rename(definition, renamed, shared), result, call)
    if body is None:
        return None
    inlined = [
        build.at(build.Evaluate(value), value) if name in changed else build.assign(renamed[name], value, value)
        for name, value in arguments.items()
    ] + body
    trial = scope.trial()
    trial.block(inlined)
    return None if trial.failures else inlined


def _changed_parameters(scope: LocalScope, call: ir.Call) -> set[str]:
    """Return the parameters that a callee changes in place. Those of a nested function include its outer variables."""
    callee = scope.compiler.functions[call.functions[0]]
    parameters = {parameter.name.partition("$")[0] for parameter in callee.parameters if ir.parts(parameter.type)}
    changes = (
        (statement for statement in ir.walk(*callee.body) if isinstance(statement, ir.Assign)) if parameters else ()
    )
    targets = (change.targets[-1] for change in changes if isinstance(scope.compiler.origins.meaning(change), Change))
    return parameters & {target.name for target in targets if isinstance(target, ir.ToLocal)}


def _find_definition(scope: LocalScope, call: ast.Call) -> tuple[ast.FunctionDef, list[str]] | None:
    """Return a callee's source and its parameters without `self`, if its other names mean the same in the caller."""
    function: object = None
    receiver: list[str] = []
    match call.func:
        case ast.Name(id=name) if isinstance(closure := scope.locals.get(name), Closure):
            function = closure
        case ast.Attribute(ast.Name(id=name), method) if name == scope.self_name:
            (cls, *others), receiver = ir.owner_classes(scope.unit.owner), [name]
            function = None if others else next(iter(find_method(cls, method) or ()), None)
        case _:
            function = resolve_static(scope, call.func)
    if isinstance(function, Closure):
        definition = function.definition
    elif isinstance(function, FunctionType) and function.__globals__ is scope.unit.function.__globals__:
        definition = SourceIndex().function(function)
        used = {node.id for part in definition.body for node in ast.walk(part) if isinstance(node, ast.Name)}
        hidden = {*scope.locals, *bound_names(scope.unit.definition), *scope.unit.function.__code__.co_freevars}
        if function.__closure__ or hidden & (used - bound_names(definition)):
            return None
    else:
        return None
    given = definition.args
    names = [parameter.arg for parameter in (*given.posonlyargs, *given.args, *given.kwonlyargs)]
    is_simple = not any(isinstance(node, _BINDERS) for part in definition.body for node in ast.walk(part))
    is_plain = not definition.decorator_list and names[: len(receiver)] == receiver
    return (definition, names[len(receiver) :]) if is_simple and is_plain else None


def _can_share(scope: LocalScope, node: ast.stmt, paths: Sequence[ast.expr], call: ir.Call) -> bool:
    """Return whether each argument keeps naming one object during the call, and some other code can see the change."""
    if all(isinstance(path, ast.Name) and path.id in scope.locals for path in paths):
        outer = {parameter.arg for parameter in ast.walk(scope.unit.definition.args) if isinstance(parameter, ast.arg)}
        names = map(ast.unparse, paths)
        return any(name in outer or is_read_later(scope, name, node) or is_linked(scope, name) for name in names)
    location = stable_location(scope, paths[0]) if len(paths) == 1 else None
    inputs = read_names(scope.compiler.functions, location.value) if location else set()
    return location is not None and inputs.isdisjoint(scope.compiler.written_fields(call))


def _rename(definition: ast.FunctionDef, renamed: dict[str, str], shared: dict[str, ast.expr]) -> list[ast.stmt]:
    """Copy a body with new names for its own variables, and with the caller's paths for the shared ones."""
    replacements: dict[int, ast.expr] = {}
    for node in ast.walk(definition):
        if not isinstance(node, ast.Name):
            continue
        if node.id in renamed:
            replacements[id(node)] = build.at(ast.Name(renamed[node.id], node.ctx), node)
        elif node.id in shared:
            replacements[id(node)] = path = copy.deepcopy(shared[node.id])
            for part in ast.walk(path):
                ast.copy_location(part, node)
    return copy.deepcopy(definition.body, replacements)


def _without_returns(body: list[ast.stmt], result: str, call: ast.Call) -> list[ast.stmt] | None:
    """Rewrite a body so that it assigns its result and ends. Return None if it returns from a loop."""
    for position, stmt in enumerate(body):
        if not any(isinstance(node, ast.Return) for node in ast.walk(stmt)):
            continue
        if isinstance(stmt, ast.Return):
            value = stmt.value or build.at(ast.Constant(None), stmt)
            return [*body[:position], build.assign(result or build.temporary(stmt), value, stmt)]
        if not isinstance(stmt, ast.If):
            return None
        rest = body[position + 1 :]
        then, other = (_without_returns([*branch, *rest], result, call) for branch in (stmt.body, stmt.orelse))
        if then is None or other is None:
            return None
        return [*body[:position], build.at(ast.If(stmt.test, then, other), stmt)]
    return [*body, build.assign(result, ast.Constant(None), call)] if result else body
