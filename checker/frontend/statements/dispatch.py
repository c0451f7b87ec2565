"""Translate Python statements to the IR."""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable, Sequence
from types import MappingProxyType
from typing import Any, assert_never

from ....models.language import ModelError, require, sync
from ....models.language.loops import MAX_ITERATIONS
from ... import ir
from .. import build
from ..aliasing.inlining import inline_helper
from ..aliasing.links import find_links, index_loop, lasting_links, redirect_change
from ..declarations.static import resolve_static, unsupported_error
from ..expressions.arguments import expand_starred
from ..expressions.comprehensions import bind_pattern, lower_loop_source
from ..expressions.evaluation import may_fail, with_callees
from ..expressions.hearing import lower_sync
from ..expressions.operators import infer_narrowing, lower_condition
from ..expressions.selections import free_loop
from ..iteration_order.loops import find_exits
from ..iteration_order.orderings import is_unordered, walk_statements
from ..rewriting.closures import define_function, lambda_definition
from ..rewriting.effectful_operands import name_effectful_operands
from ..rewriting.generators import inline_generator
from ..rewriting.hoisting import Hoister, has_assignment, split_condition
from ..rewriting.patterns import rewrite_cases, rewrite_unpacking, split_subject
from ..scope import CompilationAborted, LocalScope
from .assignments import declare, is_simple_unpacking, lower_annotated, lower_assign, lower_augmented, widen_binding
from .in_place import lower_delete, lower_item_assignment, lower_method
from .raising import lower_raise
from .sending import lower_broadcast, lower_disconnect, lower_send
from .variables import Invalid, merge_types, set_bound_flag

Block = tuple[ir.Stmt, ...]

_UNSUPPORTED: MappingProxyType[type[ast.stmt], str] = MappingProxyType(
    {
        ast.Try: "try",
        ast.TryStar: "try",
        ast.With: "with",
        ast.AsyncWith: "with",
        ast.AsyncFor: "await",
        ast.AsyncFunctionDef: "await",
        ast.ClassDef: "a class inside a method",
        ast.Import: "an import inside a method",
        ast.ImportFrom: "an import inside a method",
        ast.Global: "a global statement",
        ast.Nonlocal: "a nonlocal statement",
    }
)

_NOT_HOISTED = (ast.While, ast.Match, ast.FunctionDef, ast.Raise)


def lower_block(scope: LocalScope, nodes: Sequence[ast.stmt]) -> Block:
    """Translate a block. An error in one statement is recorded in the scope, and the others are still checked."""
    lowered: list[ir.Stmt] = []
    for node in nodes:
        try:
            lowered += lower_statement(scope, node)
        except (ModelError, CompilationAborted) as failure:
            scope.failures.append(failure)
            lowered += _recover(scope, node)
    return tuple(lowered)


def _recover(scope: LocalScope, node: ast.stmt) -> Block:
    """Check the blocks inside a statement that has an error, without errors that only follow from it."""
    header = [child for child in ast.iter_child_nodes(node) if isinstance(child, ast.expr | ast.withitem)]
    header += [part for case in getattr(node, "cases", ()) for part in (case.pattern, case.guard) if part]
    names = [inside for part in header for inside in ast.walk(part)]
    blocks = [getattr(node, name, []) for name in ("body", "orelse")] + [
        case.body for case in getattr(node, "cases", ())
    ]
    invalid = {part.id for part in names if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store)}
    invalid |= {name for part in (node, *names) if isinstance(name := getattr(part, "name", None), str)}
    invalid |= {alias.asname or alias.name for alias in getattr(node, "names", ()) if isinstance(alias, ast.alias)}
    if isinstance(node, ast.Global | ast.Nonlocal):
        invalid |= set(node.names)
    if isinstance(node, ast.Match) or any(ast.unparse(part).startswith("isinstance(") for part in names):
        # The statement may have narrowed a union.
        invalid |= {part.id for part in names if isinstance(part, ast.Name) and part.id in scope.locals} - {
            scope.self_name
        }
    scope.locals |= dict.fromkeys(invalid, Invalid())
    if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        for block in blocks:
            inner = scope.inner()
            lower_block(inner, block)
            scope.locals |= dict.fromkeys(inner.locals.keys() - scope.locals.keys(), Invalid())
    return _fail(scope, node) if isinstance(node, ast.Return | ast.Raise) else ()


def lower_statement(scope: LocalScope, node: ast.stmt) -> Block:
    """Translate one statement."""
    if isinstance(node, build.Fail):
        return _fail(scope, node)
    if isinstance(node, build.Evaluate):
        return _evaluate(scope, node)
    if type(node) not in TRANSLATORS:
        raise unsupported_error(scope, node, _UNSUPPORTED.get(type(node), type(node).__name__))
    if rewritten := split_condition(scope, node) or _split_targets(scope, node):
        return lower_block(scope, rewritten)
    operands = () if isinstance(node, _NOT_HOISTED) else ast.iter_child_nodes(node)
    if any(isinstance(operand, ast.expr) and has_assignment(scope, operand) for operand in operands):
        return _lower_hoisted(scope, node, False)
    return _lower_simple(scope, node, False)


def _split_targets(scope: LocalScope, node: ast.stmt) -> list[ast.stmt] | None:
    """Rewrite a statement with several targets that are not all plain names and fields."""
    match node:
        case ast.Delete(targets=[_, _, *_]):
            return [build.at(ast.Delete([written]), node) for written in node.targets]
        case ast.Assign(targets=[_, _, *_]) if not all(
            isinstance(written, ast.Name | ast.Attribute) for written in node.targets
        ):
            name = build.temporary(node)
            return [
                build.assign(name, node.value, node),
                *(build.assign(written, build.name(name, node.value), node) for written in node.targets),
            ]
        case ast.Assign(targets=[ast.Tuple() | ast.List() as target]) if has_assignment(scope, target):
            raise unsupported_error(scope, target, "a change of a collection inside an expression")
    return None


def _lower_hoisted(scope: LocalScope, node: ast.stmt, force: bool) -> Block:
    hoister = Hoister(scope, node, force)
    rest = hoister.rewrite(node)
    prelude = [lower_statement(scope, statement) for statement in hoister.prelude]
    for target, start, end in hoister.kept:
        _check_unchanged(scope, node, target, [statement for block in prelude[start:end] for statement in block])
    return (
        *(statement for block in prelude for statement in block),
        *(_lower_simple(scope, rest, force) if rest else ()),
    )


def _check_unchanged(scope: LocalScope, node: ast.stmt, target: ast.expr, between: list[ir.Stmt]) -> None:
    """Reject a statement whose operands replace the collection or value that it is about to change."""
    read = scope.expr(target)
    is_receiver = isinstance(read, ir.Local | ir.ReadField) and not isinstance(node, ast.AugAssign)
    # A change in place leaves a variable with the same object.
    rest = [statement for statement in between if not (is_receiver and scope.compiler.origins.meaning(statement))]
    written = scope.compiler.written_fields(*rest) | {
        part.name for part in ir.walk(*rest) if isinstance(part, ir.ToLocal)
    }
    if any(isinstance(part, ir.Local | ir.ReadField) and part.name in written for part in ir.walk(read)):
        helper, does = "an operand", f"changes {ast.unparse(target)}"
        raise scope.error("effect-out-of-order", node, helper=helper, does=does)


def _lower_simple(scope: LocalScope, node: ast.stmt, is_saved: bool) -> Block:
    """Translate a statement whose expressions do not assign, except for an in-place change at its top."""
    before = scope.inner()
    lowered = _lower_change(scope, node)
    if lowered is None:
        lowered = TRANSLATORS[type(node)](scope, node)
    elif not is_saved and scope.has_effects(*(part for part in ir.walk(*lowered) if isinstance(part, ir.Call))):
        scope.narrowed, scope.locals = before.narrowed, before.locals
        return _lower_hoisted(scope, node, True)
    if not isinstance(node, _NOT_HOISTED) and (named := name_effectful_operands(scope, node, lowered)):
        scope.narrowed, scope.locals = before.narrowed, before.locals
        return lower_statement(scope, named)
    if redirected := redirect_change(before, node, lowered) or inline_helper(before, node, lowered):
        scope.narrowed, scope.locals = before.narrowed, before.locals
        return lower_block(scope, redirected)
    if scope.widened and isinstance(node, ast.Assign | ast.AnnAssign) and node.value:
        lowered += tuple(
            s for part in ir.walk(*lowered) if isinstance(part, ir.ToLocal) for s in set_bound_flag(scope, part)
        )
    if not isinstance(node, ast.If | ast.Match):  # assignments in a branch count only if it falls through
        scope.forget_written(*lowered)
        scope.narrowed |= find_links(scope, node)
    return lowered


def _lower_change(scope: LocalScope, node: ast.stmt) -> Block | None:
    match node:
        case ast.Assign(targets=[ast.Subscript() as target]) | ast.AugAssign(target=ast.Subscript() as target):
            return lower_item_assignment(scope, node, target)
        case ast.Delete(targets=[deleted]):
            return lower_delete(scope, node, deleted)
        case ast.Expr(value=ast.Call() as call):
            return lower_method(scope, node, expand_starred(scope, call))
        case ast.Assign(targets=[ast.Name(id=name)], value=ast.Call(func=ast.Attribute(attr="pop")) as call):
            return lower_method(scope, node, call, name)
    return None


def _assign(scope: LocalScope, node: ast.Assign) -> Block:
    match node:
        case ast.Assign(targets=[ast.Name(id=name)], value=ast.Lambda() as function):
            return define_function(scope, lambda_definition(name, function))
        case ast.Assign(targets=[ast.Tuple() | ast.List() as target]) if not is_simple_unpacking(
            scope, target, node.value
        ):
            return tuple(
                statement
                for part in rewrite_unpacking(scope, node, target)
                for statement in lower_statement(scope, part)
            )
    return lower_assign(scope, node)


def _match(scope: LocalScope, node: ast.Match) -> Block:
    prelude, subject = split_subject(scope, node)
    lowered = tuple(statement for part in prelude for statement in lower_statement(scope, part))
    return lowered + lower_block(scope, rewrite_cases(scope, subject, node.cases))


def _evaluate(scope: LocalScope, node: build.Evaluate) -> Block:
    value = scope.expr(node.value)
    is_needed = may_fail(with_callees(scope.compiler.functions, value))
    if scope.has_effects(value):
        raise scope.error("effect-out-of-order", node, helper=ast.unparse(node.value), does="has a side effect")
    return (build.evaluate(value),) if is_needed else ()


def _fail(scope: LocalScope, node: ast.stmt) -> Block:
    return (build.evaluate(build.failure(scope.place(node), ir.Bool())),)


def always_exits(body: Sequence[ir.Stmt]) -> bool:
    """Return whether control cannot reach the end of a block."""
    if not body:
        return False
    match body[-1]:
        case ir.Return() | ir.Break() | ir.Continue():
            return True
        case ir.If(then=then, other=other):
            return always_exits(then) and always_exits(other)
        case ir.Require(condition=ir.Literal(value=False)) | ir.Assert(condition=ir.Literal(value=False)):
            return True
    return build.always_fails(body[-1])


def always_returns(body: Sequence[ir.Stmt]) -> bool:
    """Return whether every path through a block returns or aborts the step."""
    if not body:
        return False
    match body[-1]:
        case ir.If(then=then, other=other):
            return always_returns(then) and always_returns(other)
    return isinstance(body[-1], ir.Return) or (always_exits(body) and not isinstance(body[-1], ir.Break | ir.Continue))


def _if(scope: LocalScope, node: ast.If) -> Block:
    test = lower_condition(scope, node.test)
    yes, no = (scope.narrow(infer_narrowing(scope, node.test, outcome), test).inner() for outcome in (True, False))
    then, other = lower_block(yes, node.body), lower_block(no, node.orelse)
    _merge_scopes(scope, [branch for branch, body in ((yes, then), (no, other)) if not always_exits(body)] or [yes, no])
    return (ir.If(scope.place(node), test, then, other),)


def _merge_scopes(scope: LocalScope, branches: list[LocalScope]) -> None:
    first, *rest = branches
    common = [name for name in first.locals if all(name in branch.locals for branch in rest)]
    scope.locals.update({name: merge_types(branch.locals[name] for branch in branches) for name in common})
    scope.narrowed = first.narrowed.intersection(*(branch.narrowed for branch in rest))


def _for(scope: LocalScope, node: ast.For) -> Block:
    if node.orelse:
        return _loop_with_else(scope, node)
    before = scope.inner()
    source, item = lower_loop_source(scope, node.iter)
    known = None
    while known != (scope.narrowed, scope.locals):  # repeat if an iteration changes what the next one may assume
        known, inner = (scope.narrowed, dict(scope.locals)), scope.inner()
        target, conversions = widen_binding(inner, bind_pattern(inner, node.target, item))
        loop = ir.For(scope.place(node), target, source, conversions + lower_block(inner, node.body))
        _forget_assigned(scope, loop)
        scope.narrowed |= lasting_links(known[0] & inner.narrowed, loop)
    inlined = inline_generator(scope, node, loop) or index_loop(before, node, loop)
    if inlined is None:
        return _hoist_declarations(scope, free_loop(scope, loop))
    scope.narrowed, scope.locals = before.narrowed, before.locals
    return lower_statement(scope, inlined)


def _hoist_declarations(scope: LocalScope, loop: ir.For) -> Block:
    """Move bare annotations out of an ordered loop, since they do not unbind the previous iteration's value."""
    hoisted = [statement for statement in loop.body if scope.compiler.origins.get(statement) == "declaration"]
    sources = (part for part in ir.walk(loop.iterable) if isinstance(part, ir.Expr))
    if not hoisted or any(is_unordered(source) or isinstance(source, ir.Processes | ir.Domain) for source in sources):
        return (loop,)
    return *hoisted, loop.replaced(body=tuple(statement for statement in loop.body if statement not in hoisted))


def _forget_assigned(scope: LocalScope, loop: ir.For) -> None:
    scope.forget_written(loop)
    for node in ir.walk(loop):
        if isinstance(node, ir.ToLocal | ir.Pattern):
            scope.forget(node.name)
    targets = (node for statement in walk_statements((loop,)) for node in ir.children(statement))
    for node in ir.walk(*(node for node in targets if isinstance(node, ir.ToLocal | ir.Pattern))):
        if isinstance(node, ir.ToLocal | ir.Pattern) and node.name in scope.locals:
            scope.locals[node.name] = merge_types((scope.locals[node.name], node.type))


def _while(scope: LocalScope, node: ast.While) -> Block:
    """Translate a loop as one over a range, which fails where `prepare_loops` makes Python fail."""
    if node.orelse:
        return _loop_with_else(scope, node)
    count = build.name(build.temporary(node, "count"), node)
    is_endless = isinstance(node.test, ast.Constant) and node.test.value is True
    body: list[ast.stmt] = [] if is_endless else [ast.If(node.test, [], [ast.Break()])]
    body += [ast.If(build.compare(count, ast.Eq(), MAX_ITERATIONS, node), [build.Fail()], []), *node.body]
    counts = build.call("range", node, ast.Constant(MAX_ITERATIONS + 1))
    loop = build.at(ast.For(count, counts, body, []), node)
    lowered = _declare_results(scope, loop) + _for(scope, loop)
    breaks = (end for statement in lowered if isinstance(statement, ir.For) for end in find_exits(statement.body))
    if any(isinstance(end.node, ir.Break) for end in breaks):
        return lowered
    return (*lowered, *_fail(scope, node))


def _declare_results(scope: LocalScope, loop: ast.For) -> Block:
    """Declare the variables that a loop introduces and the code after it reads."""
    names = [use for use in ast.walk(scope.unit.definition) if isinstance(use, ast.Name)]
    end = max(getattr(part, "end_lineno", None) or 0 for part in ast.walk(loop.body[-1]))
    later = {use.id for use in names if isinstance(use.ctx, ast.Load) and use.lineno > end}
    own = {use.id for use in ast.walk(loop) if isinstance(use, ast.Name) and isinstance(use.ctx, ast.Store)}
    rebound = {use.id for use in names if isinstance(use.ctx, ast.Store) and use.lineno > (loop.end_lineno or 0)}
    wanted = (later & own) - rebound - scope.locals.keys()
    trial = _for(scope.trial(), loop) if wanted else ()
    targets = ir.walk(*(statement.target for statement in trial if isinstance(statement, ir.For)))
    bound = (*targets, *(binding for binding in ir.walk(*trial) if isinstance(binding, ir.ToLocal)))
    types = {
        binding.name: binding.type
        for binding in bound
        if isinstance(binding, ir.ToLocal | ir.Pattern) and binding.name in wanted
    }
    return tuple(
        statement for name, type_ in types.items() for statement in declare(scope, scope.place(loop), name, type_)
    )


def _loop_with_else(scope: LocalScope, node: ast.For | ast.While) -> Block:
    flag, loop = build.temporary(node, "completed"), copy.copy(node)

    def note_breaks(body: list[ast.stmt]) -> list[ast.stmt]:
        statements = []
        for statement in map(copy.copy, body):
            if isinstance(statement, ast.Break):
                statements.append(build.assign(flag, ast.Constant(False), statement))
            if isinstance(statement, ast.If | ast.For | ast.While):
                statement.orelse = note_breaks(statement.orelse)
                if isinstance(statement, ast.If):
                    statement.body = note_breaks(statement.body)
            if isinstance(statement, ast.Match):
                statement.cases = [
                    ast.match_case(case.pattern, case.guard, note_breaks(case.body)) for case in statement.cases
                ]
            statements.append(statement)
        return statements

    loop.body, loop.orelse = note_breaks(node.body), []
    results = _declare_results(scope, loop) if isinstance(loop, ast.For) else ()
    if ast.dump(ast.Module(loop.body, [])) == ast.dump(ast.Module(node.body, [])):
        return results + lower_block(scope, [loop, *node.orelse])
    after = build.at(ast.If(build.name(flag, node), node.orelse, []), node)
    return results + lower_block(scope, [build.assign(flag, ast.Constant(True), node), loop, after])


def _return(scope: LocalScope, node: ast.Return) -> Block:
    wanted = scope.unit.returns
    name = f"the result of {scope.unit.name}"
    if node.value is None:
        value = (
            None
            if wanted in (None, ir.NoneT())
            else scope.as_type(_none_literal(scope, node), wanted or ir.NoneT(), name)
        )
        scope.returned.append(ir.NoneT())
        return (ir.Return(scope.place(node), value),)
    value = scope.expr(node.value) if wanted is None else scope.of(node.value, wanted, name)
    scope.returned.append(value.type)
    if wanted == ir.NoneT():
        return *_discard(value), ir.Return(scope.place(node), None)
    return (ir.Return(scope.place(node), value),)


def _discard(value: ir.Expr) -> Block:
    """Evaluate an expression only for its side effects and failures."""
    match value:
        case ir.Literal() | ir.Local():
            return ()
        case ir.Call():
            return (ir.Perform(value.place, value),)
        case ir.Conditional():
            return (ir.If(value.place, value.test, _discard(value.then), _discard(value.other)),)
    return (ir.Assign(value.place, (ir.ToLocal(value.place, value.type, "result$"),), (value,)),)


def _none_literal(scope: LocalScope, node: ast.stmt) -> ir.Expr:
    return ir.Literal(scope.place(node), ir.NoneT(), None)


def _assert(scope: LocalScope, node: ast.Assert) -> Block:
    test = lower_condition(scope, node.test)
    scope.narrowed |= infer_narrowing(scope, node.test, True)
    message = node.msg.value if isinstance(node.msg, ast.Constant) else node.msg and ast.unparse(node.msg)
    return (ir.Assert(scope.place(node), test, str(message or "")),)


def _expression(scope: LocalScope, node: ast.Expr) -> Block:
    if isinstance(node.value, ast.Constant) and isinstance(node.value.value, str | type(...)):
        return ()
    if isinstance(node.value, ast.Call):
        return _call(scope, expand_starred(scope, node.value))
    scope.expr(node.value)
    raise unsupported_error(scope, node, "an unused expression")


def _call(scope: LocalScope, node: ast.Call) -> Block:
    if resolve_static(scope, node.func) is require:
        return _require(scope, node)
    if resolve_static(scope, node.func) is sync:
        return (lower_sync(scope, node),)
    if resolve_static(scope, node.func) is assert_never:
        return (ir.Assert(scope.place(node), ir.Literal(scope.place(node), ir.Bool(), False), "unreachable"),)
    if isinstance(node.func, ast.Attribute) and node.func.attr in _SENDING and _is_self(scope, node.func.value):
        return (_SENDING[node.func.attr](scope, node),)
    value = scope.expr(node)
    if not isinstance(value, ir.Call):
        raise unsupported_error(scope, node, "an unused expression")
    return (ir.Perform(scope.place(node), value),)


def _is_self(scope: LocalScope, node: ast.expr) -> bool:
    own = isinstance(node, ast.Name) and node.id == scope.self_name
    return own and isinstance(scope.unit.owner, ir.ProcessT)


def _require(scope: LocalScope, node: ast.Call) -> Block:
    if len(node.args) != 1 or node.keywords:
        details = {"wanted": "one condition", "actual": str(len(node.args))}
        raise scope.error("wrong-arguments", node, function="require", **details)
    test = lower_condition(scope, node.args[0])
    scope.narrowed |= infer_narrowing(scope, node.args[0], True)
    return (ir.Require(scope.place(node), test),)


def _pass(scope: LocalScope, node: ast.Pass) -> Block:
    return ()


def _break(scope: LocalScope, node: ast.Break) -> Block:
    return (ir.Break(scope.place(node)),)


def _continue(scope: LocalScope, node: ast.Continue) -> Block:
    return (ir.Continue(scope.place(node)),)


_SENDING: MappingProxyType[str, Callable[[LocalScope, ast.Call], ir.Stmt]] = MappingProxyType(
    {"send": lower_send, "broadcast": lower_broadcast, "disconnect": lower_disconnect}
)

TRANSLATORS: MappingProxyType[type[ast.stmt], Callable[[LocalScope, Any], Block]] = MappingProxyType(
    {
        ast.Assign: _assign,
        ast.Delete: _pass,  # always an in-place change
        ast.Match: _match,
        ast.FunctionDef: define_function,
        ast.AugAssign: lower_augmented,
        ast.AnnAssign: lower_annotated,
        ast.If: _if,
        ast.For: _for,
        ast.While: _while,
        ast.Return: _return,
        ast.Assert: _assert,
        ast.Raise: lower_raise,
        ast.Expr: _expression,
        ast.Pass: _pass,
        ast.Break: _break,
        ast.Continue: _continue,
    }
)
