"""Translate nested functions and `next` to functions of the program that take the variables they use as arguments."""

from __future__ import annotations

import ast

from ... import ir
from .. import build
from ..declarations.static import bound_names, evaluate_annotation, resolve_static, unsupported_error
from ..expressions.comprehensions import lower_generator, lower_iterable
from ..expressions.evaluation import deferred_parts, may_fail, with_callees
from ..scope import LocalScope, Signature
from ..statements.variables import Closure, read_variable
from .generators import rename_variables


def define_function(scope: LocalScope, node: ast.FunctionDef) -> tuple[ir.Stmt, ...]:
    """Record a nested function. It is compiled where it is called."""
    arguments = node.args
    defaults = [default for default in (*arguments.defaults, *arguments.kw_defaults) if default is not None]
    if (
        node.decorator_list
        or arguments.vararg
        or arguments.kwarg
        or not all(isinstance(d, ast.Constant) for d in defaults)
    ):
        raise unsupported_error(scope, node, "a nested function with decorators, *args or computed defaults")
    if scope.self_name in bound_names(node) or node.name in scope.locals:
        raise scope.error(
            "not-assignable", node, target=node.name if node.name in scope.locals else str(scope.self_name)
        )
    scope.locals[node.name] = Closure(node, _outer_names(node))
    return ()


def lambda_definition(name: str, node: ast.Lambda) -> ast.FunctionDef:
    """Return the nested function that `name = lambda ...` defines."""
    definition = ast.parse("def f(): pass").body[0]
    assert isinstance(definition, ast.FunctionDef)
    vars(definition).update(name=name, args=node.args, body=[build.at(ast.Return(node.body), node.body)])
    return ast.copy_location(definition, node)


def closure_signature(scope: LocalScope, definition: ast.FunctionDef) -> Signature:
    """Return the signature of a nested function. Its annotations are optional."""
    given = definition.args
    positional = [*given.posonlyargs, *given.args]
    nodes = [*positional, *given.kwonlyargs]
    pairs = (
        *zip(positional[::-1], given.defaults[::-1], strict=False),
        *zip(given.kwonlyargs, given.kw_defaults, strict=True),
    )
    defaults = {parameter.arg: value.value for parameter, value in pairs if isinstance(value, ast.Constant)}
    types = tuple(_annotated_type(scope, parameter.annotation) for parameter in nodes)
    names = tuple(parameter.arg for parameter in nodes)
    return Signature(definition.name, names, types, defaults, True, len(given.posonlyargs), len(given.kwonlyargs))


def _annotated_type(scope: LocalScope, node: ast.expr | None) -> ir.Type | None:
    annotated = None if node is None else scope.compiler.annotations.find(evaluate_annotation(scope, node))
    return None if ir.owner_classes(annotated) else annotated


def call_closure(
    scope: LocalScope, node: ast.Call, definition: ast.FunctionDef, arguments: dict[str, ir.Expr]
) -> ir.Expr:
    """Call a nested function with the present values of the variables that it uses."""
    captured = _captured(scope, node, definition, ())
    if hidden := sorted(
        captured.keys() & (_comprehension_variables(scope.unit.definition, node) | bound_names(definition))
    ):
        details = {"reason": f"{definition.name} uses the outer {hidden[0]}", "advice": "rename one of the variables"}
        raise scope.error("outside-subset", node, construct=f"a call where {hidden[0]} is hidden", **details)
    return _call(scope, node, definition, arguments, captured)


def _call(
    scope: LocalScope,
    node: ast.Call,
    definition: ast.FunctionDef,
    arguments: dict[str, ir.Expr],
    captured: dict[str, ir.Type],
) -> ir.Expr:
    closures = {name: type_ for name, type_ in captured.items() if isinstance(type_, Closure)}
    arguments = arguments | {
        name: read_variable(scope, build.name(name, node)) for name in captured if name not in closures
    }
    place, owner = scope.place(node), scope.unit.owner
    parameters = tuple(ir.Variable(place, name, value.type) for name, value in arguments.items())
    function = scope.compiler.nested(
        scope, definition, parameters, closures, _annotated_type(scope, definition.returns)
    )
    return ir.Call(
        place, function.returns, (function.name,), ir.Self(place, owner) if owner else None, tuple(arguments.values())
    )


def _captured(
    scope: LocalScope, node: ast.Call, definition: ast.FunctionDef, active: tuple[ast.AST, ...]
) -> dict[str, ir.Type]:
    """Return the outer variables that a function uses, directly or through other nested functions."""
    if definition in active:
        raise scope.error("recursion", node, function=definition.name, through="")
    captured: dict[str, ir.Type] = {}
    for name in sorted(_outer_names(definition) - {scope.self_name}):
        if name in scope.locals:
            captured[name] = type_ = scope.locals[name]
            if isinstance(type_, Closure):
                captured |= _captured(scope, node, type_.definition, (*active, definition))
        elif name in bound_names(scope.unit.definition):
            raise scope.error("unknown-name", node, name=name, near=f"assign it before {definition.name} is called")
    return captured


def _outer_names(definition: ast.FunctionDef) -> frozenset[str]:
    return frozenset(_free_names(definition.body)) - bound_names(definition)


def _free_names(nodes: list[ast.stmt] | list[ast.AST]) -> set[str]:
    free: set[str] = set()
    for node in nodes:
        inner = _free_names(list(ast.iter_child_nodes(node)))
        if clauses := getattr(node, "generators", ()):
            inner = (inner - _free_names([clause.target for clause in clauses])) | _free_names([clauses[0].iter])
        elif isinstance(node, ast.Lambda | ast.FunctionDef):
            inner -= bound_names(node)
        free |= {node.id} if isinstance(node, ast.Name) else inner
    return free


def _comprehension_variables(function: ast.FunctionDef, call: ast.Call) -> set[str]:
    """Return the variables of the comprehensions and lambdas around a call."""
    variables: set[str] = set()
    position = call.lineno, call.col_offset
    for node in ast.walk(function):
        if not isinstance(node, ast.expr):
            continue
        if (node.lineno, node.col_offset) <= position < (node.end_lineno or 0, node.end_col_offset or 0):
            variables |= _free_names([clause.target for clause in getattr(node, "generators", ())])
            if isinstance(node, ast.Lambda):
                variables |= bound_names(node)
    return variables


def lower_next(scope: LocalScope, node: ast.Call) -> ir.Expr:
    """Translate `next(items, default)` as a function with a loop, which stops at the first item as Python does."""
    source, default = _as_generator(scope, node.args[0]), node.args[1:]
    eager = lower_generator(scope, source)
    if (
        ir.owner_classes(ir.item_of(eager.type))
        and not default
        and not may_fail(with_callees(scope.compiler.functions, *deferred_parts(eager)))
    ):
        # The native engine cannot return a process from a loop.
        return scope.expr(build.subscript(build.call("tuple", node, source), 0, node))
    generator = rename_variables(source)
    body: list[ast.stmt] = [build.at(ast.Return(generator.elt), generator.elt)]
    for clause in reversed(generator.generators):
        for test in reversed(clause.ifs):
            body = [build.at(ast.If(test, body, []), test)]
        body = [build.at(ast.For(clause.target, clause.iter, body, []), node)]
    name = build.temporary(node, "default")
    definition = lambda_definition(
        "next", build.at(ast.Lambda(ast.arguments([], [], None, [], [], None, []), source), node)
    )
    definition.body = [*body, build.at(ast.Return(build.name(name, node)) if default else build.Fail(), node)]
    arguments = {name: scope.expr(default[0], ir.item_of(eager.type))} if default else {}
    if scope.has_effects(eager, *arguments.values()):
        raise unsupported_error(scope, node, "a side effect inside next")
    return _call(scope, node, definition, arguments, _captured(scope, node, definition, ()))


def _as_generator(scope: LocalScope, node: ast.expr) -> ast.GeneratorExp:
    if isinstance(node, ast.GeneratorExp):
        return node
    function = resolve_static(scope, node.func) if isinstance(node, ast.Call) else None
    if function is iter and isinstance(node, ast.Call) and len(node.args) == 1:
        node = node.args[0]
    elif function not in (reversed, enumerate, zip):
        raise unsupported_error(scope, node, "next of a stored iterator")
    lower_iterable(scope, node)
    item = build.temporary(node, "item")
    clause = ast.comprehension(ast.Name(item, ast.Store()), node, [], 0)
    return build.at(ast.GeneratorExp(ast.Name(item, ast.Load()), [clause]), node)
