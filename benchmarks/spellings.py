"""Harmless rewrites of a model's source. A bug that the default check finds must be found after each of them."""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator

Rewrite = Callable[[ast.Module], None]

_ORDERS = {ast.Gt: "{} - {} >= 1", ast.GtE: "{} - {} >= 0", ast.Lt: "{} - {} <= -1", ast.LtE: "{} - {} <= 0"}
_OPERATORS = {ast.Gt: ">", ast.GtE: ">=", ast.Lt: "<", ast.LtE: "<="}


def respell(source: str, name: str) -> str | None:
    """Return the source after one of the `REWRITES`, or None if that finds nothing to change."""
    tree = ast.parse(source)
    before = ast.unparse(tree)
    REWRITES[name](tree)
    after = ast.unparse(tree)
    return None if after == before else after


def add_constant(tree: ast.Module) -> None:
    """Give the protocol a setting that nothing reads."""
    _protocol(tree).body += ast.parse("max_retries: int = 3").body


def subtract(tree: ast.Module) -> None:
    """Write `a > b` as `a - b >= 1`, wherever two fields of the same name are compared."""
    for order in _orders(tree):
        sides = ast.unparse(order.left), ast.unparse(order.comparators[0])
        _replace(tree, order, _ORDERS[type(order.ops[0])].format(*sides))


def compare_in_helper(tree: ast.Module) -> None:
    """Move those comparisons into functions of plain integers."""
    helpers = {}
    for order in _orders(tree):
        operator = type(order.ops[0])
        name = f"is_{operator.__name__.lower()}"
        helpers[name] = f"def {name}(a: int, b: int) -> bool:\n    return a {_OPERATORS[operator]} b"
        _replace(tree, order, f"{name}({ast.unparse(order.left)}, {ast.unparse(order.comparators[0])})")
    tree.body += ast.parse("\n".join(helpers.values())).body


def outnumber(tree: ast.Module) -> None:
    """Write `is_quorum` as a comparison with those who have not voted."""
    for process, call in _quorum_tests(tree):
        votes = f"len({ast.unparse(call.args[0])})"
        _replace(tree, call, f"{votes} > len(self.members({process.name})) - {votes}")


def derive_quorum(tree: ast.Module) -> None:
    """Write `is_quorum` as a comparison with a derived parameter."""
    tests = _quorum_tests(tree)
    for _, call in tests:
        _replace(tree, call, f"len({ast.unparse(call.args[0])}) >= self.needed")
    if tests:
        process, protocol = tests[0][0], _protocol(tree)
        cluster = next(
            name for name, field in _fields(protocol) if f"[{process.name}]" in ast.unparse(field.annotation)
        )
        process.body += ast.parse('needed: int = parameter("needed")').body
        protocol.body += ast.parse(f'needed: int = derived("{cluster} // 2 + 1")').body
        _import(tree, "derived, parameter")


def lower_bounds(tree: ast.Module) -> None:
    """Declare each range and length one lower, down to 1."""
    limits = [
        node for node in ast.walk(tree) if isinstance(node, ast.Call) and ast.unparse(node.func) in ("Range", "AtMost")
    ]
    bounds = {limit.args[-1].value for limit in limits if isinstance(limit.args[-1], ast.Constant)}
    for name, field in _fields(_protocol(tree)):
        if name in bounds and isinstance(field.value, ast.Constant) and isinstance(field.value.value, int):
            field.value.value = max(1, field.value.value - 1)


def keep_messages(tree: ast.Module) -> None:
    """Replace a `Bag` by a `MessageSet`, which has all its behaviours."""
    for statement in _protocol(tree).body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.value).startswith("Bag("):
            _replace(tree, statement.value, "MessageSet()")
            _import(tree, "MessageSet")


REWRITES: dict[str, Rewrite] = {
    "constant": add_constant,
    "subtraction": subtract,
    "helper": compare_in_helper,
    "outnumbering": outnumber,
    "derived": derive_quorum,
    "lower": lower_bounds,
    "network": keep_messages,
}


def _classes(tree: ast.Module, base: str) -> list[ast.ClassDef]:
    return [node for node in tree.body if isinstance(node, ast.ClassDef) and base in map(ast.unparse, node.bases)]


def _protocol(tree: ast.Module) -> ast.ClassDef:
    return _classes(tree, "Protocol")[-1]


def _fields(cls: ast.ClassDef) -> Iterator[tuple[str, ast.AnnAssign]]:
    return ((ast.unparse(node.target), node) for node in cls.body if isinstance(node, ast.AnnAssign))


def _orders(tree: ast.Module) -> list[ast.Compare]:
    orders = []
    for node in ast.walk(tree):
        match node:
            case ast.Compare(ast.Attribute(attr=left), [operator], [ast.Attribute(attr=right)]):
                if left == right and type(operator) in _ORDERS:
                    orders.append(node)
    return orders


def _quorum_tests(tree: ast.Module) -> list[tuple[ast.ClassDef, ast.Call]]:
    nodes = ((process, node) for process in _classes(tree, "Process") for node in ast.walk(process))
    return [
        (cls, node) for cls, node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == "self.is_quorum"
    ]


def _replace(tree: ast.Module, old: ast.expr, text: str) -> None:
    class Replacer(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> ast.AST:
            return ast.parse(text, mode="eval").body if node is old else self.generic_visit(node)

    Replacer().visit(tree)


def _import(tree: ast.Module, names: str) -> None:
    last = max(number for number, node in enumerate(tree.body) if isinstance(node, ast.ImportFrom))
    tree.body[last + 1 : last + 1] = ast.parse(f"from quorate.models.language import {names}").body
