"""Move `:=`, `pop` and `setdefault` out of expressions, into statements that run in Python's order.

An IR expression cannot assign a variable. Operands that Python evaluates earlier are first saved in temporaries.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Iterator, Sequence

from ....models.language import every, require
from ... import ir
from .. import build
from ..aliasing.links import follow_links
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..expressions.evaluation import read_names
from ..scope import LocalScope
from ..statements.in_place import is_mutator

_CHANGES = ("pop", "setdefault")
_COMPREHENSIONS = (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)


class GuardAssignment(ast.NamedExpr):
    """A generated `:=` of a call that changes no field. Fields can be read after it as well as before."""


def has_assignment(scope: LocalScope, node: ast.AST | None) -> bool:
    """Return whether an expression assigns a variable or changes a collection, other than for each of some items."""
    if node is None or isinstance(node, ast.Lambda):
        return False
    if isinstance(node, _COMPREHENSIONS):
        return has_assignment(scope, node.generators[0].iter)
    if isinstance(node, ast.NamedExpr) or _method(scope, node) in _CHANGES:
        return True
    return any(has_assignment(scope, child) for child in ast.iter_child_nodes(node))


def _method(scope: LocalScope, node: ast.AST) -> str:
    is_call = isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute)
    if is_call and is_mutator(scope, node):
        return getattr(getattr(node, "func", None), "attr", "")
    return ""


def split_condition(scope: LocalScope, node: ast.stmt) -> list[ast.stmt] | None:
    """Rewrite a test that assigns only in some cases as several tests. Return None if there is none."""
    match node:
        case ast.If(test=ast.UnaryOp(op=ast.Not(), operand=test)) if has_assignment(scope, test):
            return [build.at(ast.If(test, node.orelse, node.body), node)]
        case ast.If(test=ast.BoolOp(op=op, values=[first, *rest])) if any(
            has_assignment(scope, operand) for operand in rest
        ):
            inner = build.at(
                ast.If(build.at(ast.BoolOp(op, rest), rest[0]) if rest[1:] else rest[0], node.body, node.orelse), node
            )
            branches = ([inner], node.orelse) if isinstance(op, ast.And) else (node.body, [inner])
            return [build.at(ast.If(first, list(branches[0]), list(branches[1])), node)]
        case ast.Assert(test=ast.BoolOp(op=ast.And(), values=tests)) if has_assignment(scope, node.test):
            return [build.at(ast.Assert(test, node.msg), node) for test in tests]
        case ast.Expr(value=ast.Call(func=func, args=[ast.BoolOp(op=ast.And(), values=tests)], keywords=[]) as call):
            if has_assignment(scope, call) and resolve_static(scope, func) is require:
                return [build.at(ast.Expr(ast.Call(func, [test], [])), node) for test in tests]
    return None


class Hoister:
    """The rewriter of one statement.

    `prelude` collects the statements that must run first. `kept` has the targets that Python evaluates before some of
    them, and which must therefore not change meanwhile, each with that range of the prelude. With `force`,
    all operands of an in-place change are saved, because they have side effects.
    """

    def __init__(self, scope: LocalScope, statement: ast.stmt, force: bool = False) -> None:
        self._scope = scope
        self._force = force
        self._rebound = {node.target.id for node in ast.walk(statement) if isinstance(node, ast.NamedExpr)}
        self._keeps_fields = not force and _assigns_only_guards(statement)
        self.prelude: list[ast.stmt] = []
        self.kept: list[tuple[ast.expr, int, int]] = []

    def rewrite(self, node: ast.stmt) -> ast.stmt | None:
        """Return what remains of a statement."""
        new = copy.copy(node)
        match new:
            case ast.Expr(value=ast.Call() as call) if _method(self._scope, call) == "setdefault":
                self._setdefault(call)
                return None
            case ast.Expr(value=ast.NamedExpr() as value):
                self._expression(value)
                return None
            case ast.Expr(value=ast.Call() as call) if _method(self._scope, call):
                new.value = self._mutator(call)
            case ast.Assign(targets=[ast.Name()], value=ast.Call() as call) if _method(self._scope, call) == "pop":
                new.value = self._mutator(call)
            case ast.Assign(targets=[ast.Subscript() as target]):
                is_late = self._force or self._needs(target)
                new.value = self._saved(self._expression(new.value)) if is_late else self._expression(new.value)
                new.targets = [self._target(target, False)]
            case ast.AugAssign():
                target = self._target(new.target, self._force or self._needs(new.value))
                (new.value,) = self._after(target, [new.value])
                vars(new)["target"] = target
            case ast.Delete(targets=[target]):
                new.targets = [self._target(target, False)]
            case ast.If() | ast.Assert():
                new.test = self._expression(new.test)
            case ast.For():
                new.iter = self._expression(new.iter)
            case ast.Expr() | ast.Assign() | ast.AnnAssign() | ast.Return() if new.value is not None:
                new.value = self._expression(new.value)
        return new

    def _needs(self, node: ast.AST | None) -> bool:
        return has_assignment(self._scope, node)

    def _is_kept_field(self, node: ast.expr) -> bool:
        """Return whether an expression is a field that the prelude leaves alone. A copy would hide an accumulation."""
        match node:
            case ast.Attribute(value=ast.Name(id=owner)) if self._keeps_fields and owner == self._scope.self_name:
                return isinstance(self._scope.trial().expr(node), ir.ReadField)
        return False

    def _is_constant_map(self, node: ast.expr) -> bool:
        """Return whether an expression is like `every(0)`. In a temporary, it would have no expected type."""
        match node:
            case ast.Call(func=func, args=[item]) if resolve_static(self._scope, func) is every:
                return isinstance(item, ast.Constant) or _is_empty(item) or self._is_constant_map(item)
        return False

    def _saved(self, node: ast.expr) -> ast.expr:
        """Return an expression that keeps the present value of `node`, whatever the prelude does later."""
        match node:
            case ast.Constant() | ast.Lambda() | ast.Call(func=ast.Name(id="super")):
                return node
            case ast.Name(id=name) if name not in self._rebound:
                return node
            case ast.Attribute() if resolve_static(self._scope, node) is not MISSING:
                return node
            case ast.Attribute() if self._is_kept_field(node):
                return node
            case ast.Call() if self._is_constant_map(node):
                return node
            case ast.Slice():
                bounds = (bound and self._saved(bound) for bound in (node.lower, node.upper, node.step))
                return build.at(ast.Slice(*bounds), node)
            case ast.Starred(value=value):
                return build.at(ast.Starred(self._saved(build.call("tuple", node, value)), ast.Load()), node)
            case ast.GeneratorExp():
                raise unsupported_error(self._scope, node, "a generator before an operand with a side effect")
        self.prelude.append(build.assign(build.temporary(node), node, node))
        return build.name(build.temporary(node), node)

    def _in_order(self, nodes: Sequence[ast.expr], save_all: bool = False) -> list[ast.expr]:
        last = len(nodes) if save_all else max((i for i, node in enumerate(nodes) if self._needs(node)), default=0)
        return [
            self._saved(self._expression(node)) if i < last else self._expression(node) for i, node in enumerate(nodes)
        ]

    def _target(self, node: ast.expr, save: bool) -> ast.expr:
        """Rewrite the collection that is changed. It stays a path from its variable; only the indices are saved."""
        match node:
            case ast.Subscript(value=value, slice=index):
                owner = self._target(value, save or self._force or self._needs(index))
                (index,) = self._after(owner, [index], save)
                return build.at(ast.Subscript(owner, index, node.ctx), node)
            case ast.Attribute(value=value, attr=name):
                return build.at(ast.Attribute(self._target(value, save), name, node.ctx), node)
            case ast.Call() if _method(self._scope, node) == "setdefault":
                return self._setdefault(node, save)
        return self._expression(node)

    def _after(self, target: ast.expr, operands: Sequence[ast.expr], save: bool = False) -> list[ast.expr]:
        """Rewrite the operands that Python evaluates after it has found the target."""
        start = len(self.prelude)
        evaluated = self._in_order(operands, save or self._force)
        if len(self.prelude) > start:
            self.prelude.insert(start, build.at(build.Evaluate(target), target))
            self.kept.append((target, start, len(self.prelude)))
        return evaluated

    def _mutator(self, node: ast.Call, save: bool = False) -> ast.Call:
        assert isinstance(node.func, ast.Attribute)
        operands = [*node.args, *(keyword.value for keyword in node.keywords)]
        owner = self._target(node.func.value, save or self._force or any(map(self._needs, operands)))
        operands = self._after(owner, operands)
        keywords = [
            ast.keyword(keyword.arg, value)
            for keyword, value in zip(node.keywords, operands[len(node.args) :], strict=True)
        ]
        return build.at(
            ast.Call(ast.Attribute(owner, node.func.attr, ast.Load()), operands[: len(node.args)], keywords), node
        )

    def _setdefault(self, node: ast.Call, save: bool = False) -> ast.expr:
        """Insert the default, and return the entry. With `save`, that is read after other statements."""
        call = self._mutator(node, True)
        if not (isinstance(call.func, ast.Attribute) and 1 <= len(call.args) <= 2 and not call.keywords):
            details = {"wanted": "a key and a default", "actual": f"{len(call.args)} arguments"}
            raise self._scope.error("wrong-arguments", node, function=ast.unparse(node.func), **details)
        owner, (key, default, *_) = call.func.value, [*call.args, build.at(ast.Constant(None), node)]
        evaluated = build.at(ast.Constant(None), node) if self._is_constant_map(default) else default
        calls = (inner for part in (key, evaluated) for inner in ast.walk(part) if isinstance(inner, ast.Call))
        if not all(map(_is_empty, calls)) or self._has_effects(key, evaluated):  # a call may consume an iterator
            key, default = self._after(owner, [key, default], True)
        elif save or self._depends_on(key, owner):
            (key,) = self._after(owner, [key], True)
        item = build.subscript(owner, key, node)
        missing = build.compare(key, ast.NotIn(), owner, node)
        if not self._is_constant_map(default):
            self.prelude.append(build.at(build.Evaluate(default), default))
        self.prelude.append(build.at(ast.If(missing, [build.assign(item, default, node)], []), node))
        return item

    def _scope_after_prelude(self) -> LocalScope | None:
        """Return a scope for trial translations, or None if the prelude has an error, which is reported later."""
        trial = self._scope.trial()
        trial.block(self.prelude)
        return None if trial.failures else trial

    def _has_effects(self, *operands: ast.expr) -> bool:
        trial = self._scope_after_prelude()
        return trial is not None and trial.has_effects(*map(trial.expr, operands))

    def _depends_on(self, key: ast.expr, owner: ast.expr) -> bool:
        """Return whether a key and a collection read a common variable or field, also through helpers."""
        if (trial := self._scope_after_prelude()) is None:
            return False
        changed = read_names(trial.compiler.functions, *map(trial.expr, follow_links(trial, owner)))
        return not changed.isdisjoint(read_names(trial.compiler.functions, trial.expr(key)))

    def _expression(self, node: ast.expr) -> ast.expr:
        if not self._needs(node):
            return node
        result = build.temporary(node)
        match node:
            case ast.NamedExpr(target=target, value=value):
                self.prelude.append(build.assign(target, value, node))
                return build.name(target.id, node)
            case ast.Call() if _method(self._scope, node) == "setdefault":
                return self._setdefault(node)
            case ast.Call() if _method(self._scope, node) == "pop":
                self.prelude.append(build.assign(result, node, node))
            case ast.IfExp(test=test, body=body, orelse=other):
                yes, no = build.assign(result, body, node), build.assign(result, other, node)
                self.prelude.append(build.at(ast.If(test, [yes], [no]), node))
            case ast.BoolOp(op=op, values=[first, *rest]) if any(map(self._needs, rest)):
                second = build.at(ast.BoolOp(op, rest), rest[0]) if rest[1:] else rest[0]
                values: list[ast.expr] = [second, build.at(ast.Constant(isinstance(op, ast.Or)), node)]
                if not isinstance(first, ast.Compare):  # which is a bool, and may narrow a type
                    first = self._saved(self._expression(first))
                    values[1] = first
                branches = values if isinstance(op, ast.And) else values[::-1]
                return self._expression(build.at(ast.IfExp(first, *branches), node))
            case ast.Compare(comparators=[_, *later]) if any(map(self._needs, later)):
                raise unsupported_error(self._scope, node, "a side effect at the end of a chained comparison")
            case _:
                return self._operation(node)
        return build.name(result, node)

    def _operation(self, node: ast.expr) -> ast.expr:
        operands = list(list_operands(node))
        replaced = dict(zip(map(id, operands), self._in_order(operands), strict=True))
        return copy.deepcopy(node, replaced)


def _assigns_only_guards(statement: ast.stmt) -> bool:
    """Return whether each part that may have to move out of a statement is a `GuardAssignment`."""
    for node in ast.walk(statement):
        if type(node) is ast.NamedExpr or (isinstance(node, ast.Attribute) and node.attr in _CHANGES):
            return False
    return True


def _is_empty(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node) in ("set()", "list()", "dict()", "frozenset()")


def list_operands(node: ast.expr) -> Iterator[ast.expr]:
    """Yield the operands of an expression in the order of their evaluation, except those that it evaluates per item."""
    if isinstance(node, _COMPREHENSIONS):
        yield node.generators[0].iter
        return
    match node:
        case ast.Lambda():
            pass
        case ast.Call(func=func, args=arguments, keywords=keywords):
            if isinstance(func, ast.Attribute):
                yield func.value
            yield from (*arguments, *(keyword.value for keyword in keywords))
        case ast.Dict(keys=keys, values=values):
            yield from (operand for pair in zip(keys, values, strict=True) for operand in pair if operand is not None)
        case _:
            yield from (child for child in ast.iter_child_nodes(node) if isinstance(child, ast.expr))
