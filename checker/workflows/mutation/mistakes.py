"""The mistakes that can be made in one function, as replacements of nodes of its syntax tree."""

from __future__ import annotations

import ast
import copy
from collections.abc import Collection, Iterator, Sequence
from enum import Enum
from typing import NamedTuple


class EditKind(Enum):
    """The kind of a mistake. Reports list the kinds in this order."""

    QUORUM = "quorum"
    CONDITION = "condition"
    COMPARISON = "comparison"
    SYNC = "sync"
    DURABLE = "durable"
    ASSIGNMENT = "assignment"


class Mistake(NamedTuple):
    """A `node` and what to put in its place. Of several `replacements`, the first that compiles is used."""

    kind: EditKind
    node: ast.expr | ast.stmt
    replacements: Sequence[ast.AST]
    description: str


_OFF_BY_ONE: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.Lt: ast.LtE,
    ast.LtE: ast.Lt,
    ast.Gt: ast.GtE,
    ast.GtE: ast.Gt,
}

_MIRRORED: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.Lt: ast.Gt,
    ast.LtE: ast.GtE,
    ast.Gt: ast.Lt,
    ast.GtE: ast.LtE,
    ast.Eq: ast.Eq,
    ast.NotEq: ast.NotEq,
}

_ALL_BUT_ONE: dict[type[ast.cmpop], str] = {
    ast.Eq: "len(ALL - frozenset(SOME)) <= 1",
    ast.GtE: "len(ALL - frozenset(SOME)) <= 1",
    ast.NotEq: "len(ALL - frozenset(SOME)) > 1",
    ast.Lt: "len(ALL - frozenset(SOME)) > 1",
}
"""The replacement of each comparison of some processes with all of them."""

_CHANGING_METHODS = frozenset(
    {"add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "update"}
)


class MistakeFinder:
    """A search for mistakes in the functions of one file.

    `ghosts` names the fields that are no part of the protocol, `classes` the process classes that the file can name,
    and `counts` has the line and column of each `len` of a set of processes.
    """

    def __init__(self, ghosts: Collection[str], classes: Sequence[str], counts: Collection[tuple[int, int]]) -> None:
        self._ghosts, self._classes, self._counts = ghosts, classes, counts

    def find(self, node: ast.AST) -> Iterator[Mistake]:
        """Yield the mistakes in a function, or in a part of one. Assertions are properties, and stay as they are."""
        match node:
            case ast.Assert() | ast.Raise() | ast.arguments():
                return
            case ast.If() if self._changes_only_ghosts(node):
                return
            case ast.If():
                yield from _ignore_branch(node)
            case ast.Expr(value=ast.Call(args=[test, *_]) as call) if _name_of(call) == "require":
                yield from _ignore_guard(test)
            case ast.match_case(guard=ast.expr() as test):
                yield from _ignore_guard(test)
            case ast.comprehension():
                for test in node.ifs:
                    yield from _ignore_guard(test)
            case ast.IfExp():
                yield from _ignore_guard(node.test)
                yield from _ignore_alternatives(node.test)
            case ast.BoolOp(op=ast.And()):
                for part in node.values:
                    yield _fix(part, value=True)
            case ast.Expr(value=ast.Call() as call) if _name_of(call) == "sync":
                yield _omit(EditKind.SYNC, node)
            case ast.stmt() if fields := _fields_changed(node):
                if all(name in self._ghosts for name in fields):
                    return
                yield _omit(EditKind.ASSIGNMENT, node)
            case ast.Call(args=[members]) if _name_of(node) == "is_quorum":
                yield self._weaken_quorum(node, members)
            case ast.Compare():
                if len(node.ops) == 1:
                    yield from self._weaken_count(node)
                yield from _shift(node)
        for child in ast.iter_child_nodes(node):
            yield from self.find(child)

    def _changes_only_ghosts(self, statement: ast.stmt) -> bool:
        if isinstance(statement, ast.If):
            return all(map(self._changes_only_ghosts, (*statement.body, *statement.orelse)))
        if isinstance(statement, ast.For):
            return all(map(self._changes_only_ghosts, statement.body))
        fields = _fields_changed(statement)
        return bool(fields) and all(name in self._ghosts for name in fields)

    def _weaken_quorum(self, call: ast.Call, members: ast.expr) -> Mistake:
        """Accept a set that any one further process would make a quorum, which suits every quorum rule."""
        clusters = ["self.peers | {self.id}", *(f"self.members({name})" for name in self._classes)]
        template = "any(FUNCTION(frozenset(MEMBERS) | {{one_more}}) for one_more in {})"
        replacements = [_fill(template.format(cluster), FUNCTION=call.func, MEMBERS=members) for cluster in clusters]
        return Mistake(EditKind.QUORUM, call, replacements, f"`{ast.unparse(call)}` accepts one process too few")

    def _weaken_count(self, test: ast.Compare) -> Iterator[Mistake]:
        """Count one reply more than there is, whether the comparison accepts enough replies or rejects too few."""
        left, operator, right = test.left, type(test.ops[0]), test.comparators[0]
        if operator not in _MIRRORED:
            return
        too_few = f"`{ast.unparse(test)}` accepts one process too few"
        too_many = f"`{ast.unparse(test)}` counts one too many"
        for counted, relation, threshold in ((left, operator, right), (right, _MIRRORED[operator], left)):
            if _is_cluster(threshold) and relation in _ALL_BUT_ONE:
                weaker = _fill(_ALL_BUT_ONE[relation], ALL=threshold, SOME=counted)
                yield Mistake(EditKind.QUORUM, test, [weaker], too_few)
                return
            if count := next(filter(self._is_count_of_replies, ast.walk(counted)), None):
                assert isinstance(count, ast.expr)
                yield _add_one(count, too_few if relation in (ast.Gt, ast.GtE, ast.Eq) else too_many)
                return
        if count := _find_count_by_form(left, right):
            yield _add_one(count, too_many)

    def _is_count_of_replies(self, node: ast.AST) -> bool:
        if not isinstance(node, ast.Call) or (node.lineno, node.col_offset) not in self._counts:
            return False
        return _name_of(node) == "len"


def _name_of(call: ast.Call) -> str:
    return str(getattr(call.func, "id", getattr(call.func, "attr", "")))


def _is_cluster(node: ast.expr) -> bool:
    if isinstance(node, ast.Call):
        return _name_of(node) == "members"
    return isinstance(node, ast.Attribute) and node.attr == "peers"


def _find_count_by_form(left: ast.expr, right: ast.expr) -> ast.expr | None:
    """Return the `n` of a comparison such as `sum(...) > 1`, `2 * n > size`, `n > size // 2` or `n >= 2 * f + 1`."""
    for node in (*ast.walk(left), *ast.walk(right)):
        if isinstance(node, ast.Call) and _name_of(node) == "sum":
            return node
    match left:
        case ast.BinOp(ast.Constant(), ast.Mult(), count) | ast.BinOp(count, ast.Mult(), ast.Constant()):
            return count
    for node in ast.walk(right):
        match node:
            case ast.BinOp(ast.Constant(), ast.Mult()) | ast.BinOp(_, ast.Mult() | ast.FloorDiv(), ast.Constant()):
                return left
    return None


def _fields_changed(statement: ast.stmt) -> list[str]:
    match statement:
        case ast.Assign(targets=targets) | ast.Delete(targets=targets):
            changed = list(targets)
        case ast.AugAssign(target=target):
            changed = [target]
        case ast.Expr(value=ast.Call(func=ast.Attribute(value=owner, attr=method))) if method in _CHANGING_METHODS:
            changed = [owner]
        case _:
            return []
    return [name for target in changed for name in _fields_in(target)]


def _fields_in(target: ast.expr) -> Iterator[str]:
    match target:
        case ast.Attribute(value=ast.Name(id="self"), attr=name):
            yield name
        case ast.Attribute(value=owner) | ast.Subscript(value=owner):
            yield from _fields_in(owner)
        case ast.Tuple(elts=items):
            for item in items:
                yield from _fields_in(item)


def _ignore_branch(branch: ast.If) -> Iterator[Mistake]:
    """Yield the ways to get into a branch too easily, and to get past it if it keeps other code from running."""
    last = branch.body[-1]
    if isinstance(last, ast.Raise):  # an assertion
        return
    is_exit = isinstance(last, ast.Return | ast.Continue | ast.Break)
    only_exits = is_exit and len(branch.body) == 1 and getattr(last, "value", None) is None
    if not only_exits:
        yield from _ignore_guard(branch.test)
    if is_exit or branch.orelse:
        yield from _ignore_alternatives(branch.test)


def _ignore_guard(test: ast.expr) -> Iterator[Mistake]:
    """Yield the mistake that makes a test true, unless it is an `and`, whose parts have one each."""
    if not (isinstance(test, ast.BoolOp) and isinstance(test.op, ast.And)):
        yield _fix(test, value=True)


def _ignore_alternatives(test: ast.expr) -> Iterator[Mistake]:
    """Yield a mistake for each condition that alone makes a test true."""
    parts = test.values if isinstance(test, ast.BoolOp) and isinstance(test.op, ast.Or) else [test]
    for part in parts:
        yield _fix(part, value=False)


def _fix(test: ast.expr, *, value: bool) -> Mistake:
    description = f"`{ast.unparse(test)}` is always {str(value).lower()}"
    return Mistake(EditKind.CONDITION, test, [ast.Constant(value)], description)


def _shift(test: ast.Compare) -> Iterator[Mistake]:
    for position, operator in enumerate(test.ops):
        if shifted := _OFF_BY_ONE.get(type(operator)):
            operators = [*test.ops[:position], shifted(), *test.ops[position + 1 :]]
            changed = ast.Compare(test.left, operators, test.comparators)
            description = f"`{ast.unparse(test)}` becomes `{ast.unparse(changed)}`"
            yield Mistake(EditKind.COMPARISON, test, [changed], description)


def fix_results(predicate: ast.FunctionDef) -> Iterator[Mistake]:
    """Yield the mistakes that make a result of a function true, and those that make it false."""
    for node in ast.walk(predicate):
        if not isinstance(node, ast.Return) or node.value is None:
            continue
        if isinstance(node.value, ast.Constant):
            opposite = not node.value.value
            description = f"`{ast.unparse(node)}` becomes `return {opposite}`"
            yield Mistake(EditKind.CONDITION, node.value, [ast.Constant(opposite)], description)
        else:
            yield from _ignore_guard(node.value)
            yield from _ignore_alternatives(node.value)


def _add_one(count: ast.expr, description: str) -> Mistake:
    return Mistake(EditKind.QUORUM, count, [_fill("COUNT + 1", COUNT=count)], description)


def _omit(kind: EditKind, statement: ast.stmt) -> Mistake:
    return Mistake(kind, statement, [ast.Pass()], f"`{ast.unparse(statement)}` is omitted")


def _fill(template: str, **parts: ast.expr) -> ast.expr:
    """Return an expression with these nodes in place of their names. Only they have a location."""
    tree = ast.parse(template, mode="eval").body
    for node in ast.walk(tree):
        for name in node._attributes:
            delattr(node, name)

    class Filling(ast.NodeTransformer):
        def visit_Name(self, node: ast.Name) -> ast.expr:
            return copy.deepcopy(parts.get(node.id, node))

    filled: ast.expr = Filling().visit(tree)
    return filled


def substitute(definition: ast.FunctionDef | ast.Module, old: ast.expr | ast.stmt, new: ast.AST) -> None:
    """Put `new` in the place of the node that has the class and location of `old`."""

    def locate(node: ast.AST) -> tuple[object, ...]:
        return type(node), *(getattr(node, name, None) for name in old._attributes)

    class Substitution(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> ast.AST:
            if locate(node) == locate(old):
                return ast.fix_missing_locations(ast.copy_location(copy.deepcopy(new), node))
            return self.generic_visit(node)

    definition.body = copy.deepcopy(definition.body)
    assert any(locate(part) == locate(old) for part in ast.walk(definition)), "an edit must change its function"
    Substitution().generic_visit(definition)
