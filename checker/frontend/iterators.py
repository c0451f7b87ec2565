"""What Python only goes through item by item: a range, and what sorted, reversed, enumerate and zip give.

The representation has a sequence in the place of each. So a use is a mistake that tells such a thing from a tuple.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from types import CodeType

from ...models.language import ModelError
from .errors import mistake
from .source import place_of

AGAIN = frozenset(("range", "sorted"))
"""What can be gone through more than once, and has a length and items."""

ONCE = frozenset(("reversed", "enumerate", "zip"))
"""What is empty once somebody has gone through it."""

_THROUGH = frozenset(("tuple", "frozenset", "sorted", "enumerate", "zip", "sum", "min", "max", "any", "all", "only"))
_COMPREHENSIONS = (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)


def mentions_iterators(code: CodeType) -> bool:
    """Whether there is anything to check: most functions are done with here."""
    inner = (constant for constant in code.co_consts if isinstance(constant, CodeType))
    return not (AGAIN | ONCE).isdisjoint(code.co_names) or any(map(mentions_iterators, inner))


def check_iterators(function: ast.FunctionDef, file: str) -> Iterator[ModelError]:
    """Every use of such a thing as if it were a tuple, and every second use of one that is gone by then."""
    way = _Way(frozenset(id(node) for loop in ast.walk(function) for node in _repeated(loop)))
    way.block(function.body, {})
    for parent in ast.walk(function):
        for child in ast.iter_child_nodes(parent):
            kind = _kind(child, way.kinds)
            if kind and isinstance(child, ast.expr) and not _is_fine(parent, child, kind, way.kinds):
                text = ast.unparse(child)
                yield mistake("no-tuple", place_of(file, child), value=text, kind=kind)
    for name in way.gone.values():
        yield mistake("gone-through", place_of(file, name), name=name.id, kind=way.kinds[id(name)])


def _kind(node: ast.AST, kinds: Mapping[int, str]) -> str:
    """The function that gives what this is, empty if it is something else."""
    match node:
        case ast.Call(func=ast.Name(id=name)) if name in AGAIN | ONCE:
            return name
        case ast.Name():
            return kinds.get(id(node), "")
        case ast.IfExp(body=body, orelse=other):
            return _kind(body, kinds) or _kind(other, kinds)
        case ast.Subscript(value=value, slice=ast.Slice()):
            return _kind(value, kinds)
    return ""


def _is_fine(parent: ast.AST, child: ast.expr, kind: str, kinds: Mapping[int, str]) -> bool:
    """Whether whoever uses it only goes through it, or asks what it has an answer to."""
    match parent:
        case ast.For(iter=iterable) | ast.comprehension(iter=iterable) if iterable is child:
            return True
        case ast.Starred() | ast.IfExp():
            return True
        case ast.Assign(targets=targets):
            return not any(isinstance(target, ast.Attribute) for target in targets)
        case ast.Call(func=ast.Name(id=name)):
            return name in _THROUGH or (name in ("len", "reversed", "bool") and kind in AGAIN)
        case ast.Compare(left=left, ops=ops, comparators=others):
            if isinstance(ops[0], ast.In | ast.NotIn):
                return child is not left
            return kind in AGAIN and {_kind(side, kinds) for side in (left, *others)} == {kind}
        case ast.Subscript(value=value) | ast.Attribute(value=value) if value is child:
            return kind in AGAIN
        case ast.If() | ast.BoolOp() | ast.UnaryOp() | ast.Assert():
            return kind in AGAIN
    return False


def _repeated(loop: ast.AST) -> Iterator[ast.AST]:
    """What a comprehension does for each item; what it goes through first is asked for once."""
    if isinstance(loop, _COMPREHENSIONS):
        once = set(map(id, ast.walk(loop.generators[0].iter)))
        yield from (node for node in ast.walk(loop) if id(node) not in once)


Held = dict[str, tuple[str, bool]]
"""The variables that have such a thing: what gave it, and whether somebody has gone through it."""

_NOTHING = ("", False)


@dataclass(frozen=True)
class _Way:
    """Follows the statements of a function; `again` are the nodes that one statement comes to more than once.

    `kinds` says what each use of a variable finds there, `gone` are the uses that come too late, both by node.
    """

    again: frozenset[int]
    kinds: dict[int, str] = field(default_factory=dict)
    gone: dict[int, ast.Name] = field(default_factory=dict)

    def block(self, body: Sequence[ast.stmt], held: Held) -> Held:
        """What variables hold behind some statements, nothing if they return."""
        for statement in body:
            match statement:
                case ast.If(test=test, body=then, orelse=other):
                    self._use(test, held)
                    held = _joined(self.block(then, dict(held)), self.block(other, dict(held)))
                case ast.For(iter=iterable, body=inner):
                    self._use(iterable, held)
                    for _ in range(2):  # the second round finds what the first one leaves
                        held = _joined(held, self.block(inner, dict(held)))
                case _:
                    self._use(statement, held)
                    held |= self._assigned(statement)
        return {} if body and isinstance(body[-1], ast.Return) else held

    def _use(self, node: ast.AST, held: Held) -> None:
        for name in ast.walk(node):
            if isinstance(name, ast.Name) and isinstance(name.ctx, ast.Load) and name.id in held:
                self.kinds[id(name)], is_gone = held[name.id]
                if self.kinds[id(name)] in ONCE and (is_gone or id(name) in self.again):
                    self.gone[id(name)] = name
                held[name.id] = self.kinds[id(name)], True

    def _assigned(self, statement: ast.stmt) -> Held:
        if not isinstance(statement, ast.Assign):
            return {}
        kind = _kind(statement.value, self.kinds)
        return {target.id: (kind, False) for target in statement.targets if isinstance(target, ast.Name)}


def _joined(one: Held, other: Held) -> Held:
    """What variables hold where two ways meet: such a thing, gone through, if that may be so."""
    sides = {name: (one.get(name, _NOTHING), other.get(name, _NOTHING)) for name in one | other}
    return {name: (left[0] or right[0], left[1] or right[1]) for name, (left, right) in sides.items()}
