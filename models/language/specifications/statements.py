"""Rewrite the guards, returns and calls of a method, so that it passes a state on instead of changing one.

    require(self·is_open)       if not self·is_open: return None
    self·take(count)            outcome = Pool·take(model, (self·used, self[1]), count)
                                if outcome is None: return None
                                self·used = outcome[0]

A call with effects inside an expression moves to such statements before it. So do the operands that Python evaluates
earlier, if the call writes a field that they read.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from functools import reduce
from itertools import count
from typing import Any, get_origin

from ..decorators import present, require
from ..errors import JOINER
from ..values import every
from .effects import Aliases, Effects
from .markers import OUTCOME, copy_field, pair_outcome
from .references import References, variable_of
from .scope import at, expression_at, locate, statements_at
from .state import Specification, list_parts, walk_types, without_bounds

Block = list[ast.stmt]

_LATE = (ast.Lambda, ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp, ast.FunctionDef, ast.match_case)
"""The nodes whose parts may be evaluated later, several times or never."""

_OWN_STATEMENT = "call it in a statement of its own, in a for loop if needed"


class StatePassing:
    """The rewriter of one function, whose references are resolved. Only the state of `receiver` can change.

    Attributes:
        effects: Those of the whole function.
        note: The name of a function that is told the place of each guard that fails, instead of stopping there.
    """

    def __init__(
        self, spec: Specification, references: References, aliases: Aliases, receiver: str, model: str, file: str
    ) -> None:
        self._spec, self._references, self._aliases = spec, references, aliases
        self._receiver, self._model, self._file = receiver, model, file
        self._fields = {variable_of(receiver, name): name for name in spec.fields}
        self._numbers = count()
        self.effects = Effects()
        self.has_result = False
        self.note = ""

    def effects_of(self, *nodes: ast.AST) -> Effects:
        """Return the effects of the guards and calls in some nodes."""
        found = []
        for part in (part for node in nodes for part in ast.walk(node)):
            if part in self._references.callees:
                found.append(self._references.callees[part].effects)
            elif self._references.special.get(part) in (require, present):
                found.append(Effects(has_guard=True))
        return reduce(Effects.join, found, Effects())

    def pack(self) -> str:
        """Return the expression for the current state."""
        if not self.effects.written:
            return self._receiver
        parts = []
        for position, name in enumerate(self._spec.fields):
            is_variable = name in self.effects.written
            parts.append(variable_of(self._receiver, name) if is_variable else f"{self._receiver}[{position}]")
        return f"({', '.join(parts)},)"

    def declare(self, receiver: str, field: str, value: str) -> str:
        """Return the statement that gives the variable of a field its type and a value."""
        if receiver == self._receiver and field in self.effects.changed:
            value = f"{self._spec.scope.name_of(copy_field)}({field!r}, {value}, {self._spec.write_copy(field, value)})"
        return f"{variable_of(receiver, field)}: {self._spec.scope.name_of(self._spec.fields[field].hint)} = {value}"

    def is_plain_guard(self, node: ast.stmt) -> bool:
        """Return whether a statement is a docstring, or a `require` whose condition changes nothing."""
        match node:
            case ast.Expr(value=ast.Constant()):
                return True
            case ast.Expr(value=ast.Call(args=[condition]) as call) if self._references.special.get(call) is require:
                parts = set(ast.walk(condition))
                is_changing = any(changed in parts for _, changed in self._aliases.list_changes())
                is_opaque = any(isinstance(part, ast.NamedExpr) or part in self._references.helpers for part in parts)
                return self.effects_of(condition).is_pure and not is_changing and not is_opaque
        return False

    def rewrite_block(self, block: Sequence[ast.stmt]) -> Block:
        """Return the statements that replace a block."""
        rewritten: Block = []
        for statement in block:
            self._rewrite(statement, rewritten)
        return rewritten

    def _rewrite(self, node: ast.stmt, out: Block) -> None:
        match node:
            case ast.Expr(value=ast.Call(args=[condition]) as call) if self._references.special.get(call) is require:
                failed = at(ast.UnaryOp(ast.Not(), self._hoist(condition, out, is_test=True)), condition)
                out.append(at(ast.If(failed, self._refuse(node), []), node))
            case ast.Expr(value=call) if call in self._references.callees and not self.effects_of(call).is_pure:
                self._hoist(call, out)
            case ast.Return(value=value) if not self.effects.is_pure:
                self._return(node, value, out)
            case ast.If():
                node.test = self._hoist(node.test, out, is_test=True)
                out.append(self._with_blocks(node))
            case ast.For():
                node.iter = self._hoist(node.iter, out)
                out.append(self._with_blocks(node))
            case ast.While():
                out.append(self._rewrite_while(node))
            case ast.Match():
                node.subject = self._hoist(node.subject, out)
                for case in node.cases:
                    self._reject_effects(case.guard, "the guard of a case")
                    case.body = self.rewrite_block(case.body)
                out.append(node)
            case ast.AugAssign(target=ast.Name() as target) if (
                self._is_rebound(target.id) and self.effects_of(node).written
            ):
                value = ast.BinOp(at(ast.Name(target.id, ast.Load()), target), node.op, node.value)
                self._rewrite(at(ast.Assign([target], value), node), out)
            case ast.FunctionDef():
                self._reject_effects(node, "a nested function")
                out.append(node)
            case _:
                self._hoist_operands(node, out)
                out.append(self._typed(node))

    def _is_rebound(self, variable: str) -> bool:
        """Return whether a variable is a field that an operator such as `+=` assigns, and does not change in place."""
        field = self._spec.fields.get(self._fields.get(variable, ""))
        return field is not None and not any(get_origin(part) in (list, set, dict) for part in walk_types(field.hint))

    def _with_blocks(self, node: ast.If | ast.For | ast.While) -> ast.stmt:
        node.body, node.orelse = self.rewrite_block(node.body), self.rewrite_block(node.orelse)
        return node

    def _rewrite_while(self, node: ast.While) -> ast.stmt:
        if node.orelse:
            self._reject_effects(node.test, "the condition of a while loop with an else")
        if not self.effects_of(node.test).is_pure:
            ends = at(ast.If(ast.UnaryOp(ast.Not(), node.test), [ast.Break()], []), node.test)
            node.test, node.body = at(ast.Constant(True), node.test), [ends, *node.body]
        return self._with_blocks(node)

    def _refuse(self, guard: ast.stmt | ast.expr) -> Block:
        if not self.note:
            return statements_at("return None", guard)
        return statements_at(f"{self.note}({self._spec.scope.name_of(locate(self._file, guard))})", guard)

    def _return(self, node: ast.Return, value: ast.expr | None, out: Block) -> None:
        result = self._hoist(value, out) if value else at(ast.Constant(None), node)
        if not self.has_result:
            if not isinstance(result, ast.Constant):
                raise self._references.error(node, "this method is declared to return None", "annotate its result")
            out += statements_at(f"return {self.pack()}", node)
            return
        # The state is read last, since evaluating the result may change a field, as `pop` does.
        name = self._new_variable()
        out.append(at(ast.Assign([ast.Name(name, ast.Store())], result), node))
        outcome = f"{self._spec.scope.name_of(pair_outcome)}(({self.pack()}, {name}))"
        out.append(at(ast.Return(expression_at(outcome, result)), node))

    def _typed(self, node: ast.stmt) -> ast.stmt:
        """Give an assignment to a field the type of that field, which a variable would otherwise take from it."""
        match node:
            case (
                ast.Assign(targets=[ast.Name() as target], value=value)
                | ast.AnnAssign(target=ast.Name() as target, value=ast.expr() as value)
            ) if target.id in self._fields:
                hint = self._spec.fields[self._fields[target.id]].hint
                annotation = expression_at(self._spec.scope.name_of(hint), target)
                return at(ast.AnnAssign(target, annotation, self._expand_every(value, hint), 1), node)
        return node

    def _expand_every(self, node: ast.expr, hint: Any) -> ast.expr:
        item_hints = list_parts(without_bounds(hint))[1:]
        if not (isinstance(node, ast.Call) and self._references.special.get(node) is every and item_hints):
            return node
        table = expression_at(self._spec.write_uniform(hint, "None", self._model), node)
        entries = next(part for part in ast.walk(table) if isinstance(part, ast.DictComp))
        entries.value = self._expand_every(node.args[0], item_hints[0])
        return table

    def _new_variable(self) -> str:
        return f"result{JOINER}{next(self._numbers)}"

    def _reject_effects(self, node: ast.AST | None, where: str) -> None:
        for part in ast.walk(node) if node else ():
            is_own = part in self._references.callees or part in self._references.special
            if isinstance(part, ast.expr) and is_own and not self.effects_of(part).is_pure:
                what = f"this call assigns a field or has a guard, which is not supported in {where}"
                raise self._references.error(part, what, _OWN_STATEMENT)

    def _hoist(self, node: ast.expr, out: Block, *, is_test: bool = False) -> ast.expr:
        """Append the statements for the effects of an expression, and return what is left of it."""
        if self.effects_of(node).is_pure:
            return node
        match node:
            case ast.BoolOp():
                return self._hoist_alternatives(node, out, is_test)
            case ast.UnaryOp(op=ast.Not()):
                node.operand = self._hoist(node.operand, out, is_test=True)
                return node
            case ast.IfExp():
                name, branches = self._new_variable(), list[Block]()
                test = self._hoist(node.test, out, is_test=True)
                for value in (node.body, node.orelse):
                    branches.append([])
                    self._store(name, value, branches[-1], is_test)
                out.append(at(ast.If(test, branches[0], branches[1]), node))
                return expression_at(name, node)
            case ast.Compare(comparators=[_, *others]):
                for other in others:
                    self._reject_effects(other, "a chain of comparisons")
        if isinstance(node, _LATE):
            self._reject_effects(node, "a comprehension or lambda")
        self._hoist_operands(node, out)
        if isinstance(node, ast.Call) and self._references.special.get(node) is require:
            raise self._references.error(node, "require is a statement", "write require(...) on its own line")
        if isinstance(node, ast.Call) and self._references.special.get(node) is present:
            name = self._new_variable()
            self._store(name, node.args[0], out, False)
            stop = [*self._refuse(node), *statements_at("return None", node)] if self.note else self._refuse(node)
            out.append(at(ast.If(expression_at(f"{name} is None", node), stop, []), node))
            return expression_at(name, node)
        if node in self._references.callees and not self._references.callees[node].effects.is_pure:
            return self._hoist_call(node, out)
        return node

    def _store(self, name: str, value: ast.expr, out: Block, is_test: bool) -> None:
        rest = self._hoist(value, out, is_test=is_test)
        if is_test:
            rest = at(ast.Call(expression_at(self._spec.scope.name_of(bool), value), [rest], []), value)
        out.append(at(ast.Assign([ast.Name(name, ast.Store())], rest), value))

    def _hoist_alternatives(self, node: ast.BoolOp, out: Block, is_test: bool) -> ast.expr:
        name = self._new_variable()
        goes_on = name if isinstance(node.op, ast.And) else f"not {name}"
        self._store(name, node.values[0], out, is_test)
        for operand in node.values[1:]:
            block: Block = []
            self._store(name, operand, block, is_test)
            out.append(at(ast.If(expression_at(goes_on, operand), block, []), operand))
        return expression_at(name, node)

    def _hoist_call(self, node: ast.expr, out: Block) -> ast.expr:
        callee, outcome = self._references.callees[node], f"{OUTCOME}{next(self._numbers)}"
        out.append(at(ast.Assign([ast.Name(outcome, ast.Store())], node), node))
        lines = [f"if {outcome} is None: return None"]
        state, result = outcome, "None"
        if callee.has_result:
            state, result = f"{outcome}[0]", self._new_variable()
            lines.append(f"{result} = {outcome}[1]")
        for position, field in enumerate(self._spec.fields):
            if field in callee.effects.written:
                lines.append(self.declare(self._receiver, field, f"{state}[{position}]"))
        out += statements_at("\n".join(lines), node)
        return expression_at(result, node)

    def _hoist_operands(self, node: ast.AST, out: Block) -> None:
        slots = list(_list_operands(node))
        if isinstance(node, ast.AugAssign) and self._reads(node.target, self.effects_of(node).written):
            self._reject_effects(node, "an augmented assignment to a field that it writes")
        for number, (parent, operand) in enumerate(slots):
            later = self.effects_of(*(other for _, other in slots[number + 1 :])).written
            rest = self._hoist(operand, out)
            if self._reads(rest, later) and not _is_name(rest, self._receiver):
                name = self._new_variable()
                out.append(at(ast.Assign([ast.Name(name, ast.Store())], rest), operand))
                rest = expression_at(name, operand)
            _replace_child(parent, operand, rest)

    def _reads(self, node: ast.expr, fields: frozenset[str]) -> bool:
        """Return whether the value of an expression may depend on one of these fields."""
        if not fields:
            return False
        names = {part.id for part in ast.walk(node) if isinstance(part, ast.Name)}
        return self._receiver in names or any(self._fields.get(name) in fields for name in names)

    def pass_states(self, block: Block) -> None:
        """Give each generated function the current state in the place of the receiver."""
        for call in ast.walk(ast.Module(block, [])):
            if isinstance(call, ast.Call) and call in self._references.callees:
                for parent, operand in list(_list_operands(call)):
                    if _is_name(operand, self._receiver):
                        _replace_child(parent, operand, expression_at(self.pack(), operand))


def _is_name(node: ast.AST, name: str) -> bool:
    return isinstance(node, ast.Name) and node.id == name


def _list_operands(node: ast.AST) -> Iterator[tuple[ast.AST, ast.expr]]:
    """Yield the expressions whose values a node needs, in the order of evaluation, each with its parent."""
    children: list[ast.AST | None] = list(ast.iter_child_nodes(node))
    if isinstance(node, ast.Assign | ast.NamedExpr):
        children = [node.value, *(child for child in children if child is not node.value)]
    elif isinstance(node, ast.AnnAssign):
        children = [node.value]
    elif isinstance(node, ast.Dict):
        children = [part for entry in zip(node.keys, node.values, strict=True) for part in entry]
    for child in children:
        is_method = isinstance(node, ast.Call) and child is node.func
        is_target = isinstance(getattr(child, "ctx", None), ast.Store | ast.Del)
        if child is not None and (is_method or is_target or isinstance(child, ast.keyword | ast.Starred | ast.Slice)):
            yield from _list_operands(child)
        elif isinstance(child, ast.expr):
            yield node, child


def _replace_child(parent: ast.AST, old: ast.expr, new: ast.expr) -> None:
    for name, value in ast.iter_fields(parent):
        if value is old:
            setattr(parent, name, new)
        elif isinstance(value, list):
            value[:] = [new if item is old else item for item in value]
