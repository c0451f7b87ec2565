"""Rewrite the idioms that can be translated only with knowledge of the whole function."""

from __future__ import annotations

import ast
import copy
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from ....models.language import only
from .. import build
from ..declarations.source import nodes_of
from ..declarations.static import resolve_static
from ..scope import LocalScope
from .containers import Edits, Parents, container_class, container_edits
from .generators import rename_variables

_CONSUMERS = (all, any, sum, min, max, sorted, next, set, frozenset, list, tuple, dict, only)


def desugar(scope: LocalScope) -> ast.FunctionDef:
    """Return the definition of the function that `scope` belongs to, without these idioms."""
    definition = scope.unit.definition
    if not any(_may_be_idiom(scope, node) for node in nodes_of(definition)):
        return definition
    if edits := _container_edits(scope, definition):
        definition = _apply(definition, edits)
    for find_edits in (_generator_edits, _assignment_edits):
        while edits := find_edits(scope, definition):  # each round removes a variable or a :=
            definition = _apply(definition, edits)
    return definition


def _may_be_idiom(scope: LocalScope, node: ast.AST) -> bool:
    if isinstance(node, ast.Call):
        return container_class(scope, node) is not None
    if not isinstance(node, ast.Assign):
        return isinstance(node, ast.NamedExpr)
    return isinstance(node.value, ast.GeneratorExp)


def _apply(node: Any, edits: Edits) -> Any:
    """Return a copy of a tree with the edits. The original stays as it is, because it is cached."""
    if isinstance(node, ast.AST):
        node = edits.get(node, node)
    if isinstance(node, list):
        parts = (_apply(item, edits) for item in node)
        return [item for part in parts for item in (part if isinstance(part, list) else [part])]
    if not isinstance(node, ast.AST):
        return node
    new = copy.copy(node)
    vars(new).update((name, _apply(value, edits)) for name, value in ast.iter_fields(node))
    return new


def _parents(definition: ast.FunctionDef) -> Parents:
    return {child: node for node in ast.walk(definition) for child in ast.iter_child_nodes(node)}


def _container_edits(scope: LocalScope, definition: ast.FunctionDef) -> Edits:
    edits: Edits = {}
    parents = _parents(definition)
    for node in parents:
        if isinstance(node, ast.Call):
            edits |= container_edits(scope, node, parents)
    return edits


def _occurrences(name: str, *nodes: ast.AST) -> int:
    """Count the reads and bindings of a name."""
    nested = (inner for node in nodes for inner in ast.walk(node) if not isinstance(inner, ast.keyword))
    return sum(name in (getattr(inner, part, None) for part in ("id", "arg", "name")) for inner in nested)


def _leading(node: ast.AST | None) -> Iterator[ast.AST]:
    """Yield a statement or expression, the part of it that Python evaluates first, and so on."""
    while node is not None:
        yield node
        match node:
            case ast.Call(func=ast.Name() | ast.Attribute(value=ast.Name()), args=[first, *_]):
                node = first
            case ast.GeneratorExp() | ast.ListComp() | ast.SetComp() | ast.DictComp():
                node = node.generators[0].iter
            case ast.Assign() | ast.AnnAssign() | ast.Return() | ast.Expr() | ast.Attribute() | ast.Subscript():
                node = node.value
            case ast.If() | ast.IfExp() | ast.Assert():
                node = node.test
            case ast.For():
                node = node.iter
            case ast.Compare() | ast.BinOp() | ast.UnaryOp() | ast.BoolOp() | ast.Tuple():
                node = next((child for child in ast.iter_child_nodes(node) if isinstance(child, ast.expr)), None)
            case _:
                node = None


def _generator_edits(scope: LocalScope, definition: ast.FunctionDef) -> Edits:
    """Move a generator from its variable to its only use, if that is the next thing to be evaluated."""
    blocks = (getattr(node, part, None) for node in ast.walk(definition) for part in ("body", "orelse"))
    for block in blocks:
        if not isinstance(block, list):
            continue
        for statement, following in pairwise(block):
            match statement:
                case ast.Assign(targets=[ast.Name(id=name)], value=ast.GeneratorExp() as generator):
                    *_, user, use = None, *_leading(following)
                    is_iterated = isinstance(user, ast.For) or hasattr(user, "generators")
                    is_iterated |= isinstance(user, ast.Call) and resolve_static(scope, user.func) in _CONSUMERS
                    if is_iterated and getattr(use, "id", None) == name and _occurrences(name, definition) == 2:
                        return {statement: [], use: generator}
    return {}


def _assignment_edits(scope: LocalScope, definition: ast.FunctionDef) -> Edits:
    """Remove a `:=` from the item of a comprehension."""
    for node in ast.walk(definition):
        if isinstance(node, ast.If) and (loop := _as_search(scope, node, definition)):
            return {node: loop}
        if isinstance(node, ast.GeneratorExp | ast.ListComp | ast.SetComp):
            *path, first = _leading(node.elt)
            if isinstance(first, ast.NamedExpr) and not any(hasattr(ancestor, "generators") for ancestor in path):
                name, new = first.target.id, copy.copy(node)
                if _occurrences(name, definition) == _occurrences(name, node.elt) - _occurrences(name, first.value):
                    values = build.at(ast.Tuple([first.value], ast.Load()), first)
                    new.generators = [*node.generators, ast.comprehension(first.target, values, [], 0)]
                    return {node: new, first: build.name(name, first)}
    return {}


def _as_search(scope: LocalScope, node: ast.If, definition: ast.FunctionDef) -> ast.For | None:
    """Return a loop for `if any((found := x) > 1 for x in items)`, where the branch that stops it reads `found`."""
    is_negated = isinstance(node.test, ast.UnaryOp) and isinstance(node.test.op, ast.Not)
    match node.test.operand if is_negated and isinstance(node.test, ast.UnaryOp) else node.test:
        case ast.Call(func=func, args=[ast.GeneratorExp(generators=[_]) as generator], keywords=[]):
            names = {part.target.id for part in ast.walk(generator) if isinstance(part, ast.NamedExpr)}
            function = resolve_static(scope, func) if names else None
        case _:
            return None
    hit, missing = (node.body, node.orelse) if (function is any) != is_negated else (node.orelse, node.body)
    if function not in (any, all) or not any(_occurrences(name, *hit) for name in names):
        return None
    jumps = any(isinstance(inner, ast.Break | ast.Continue) for part in hit for inner in ast.walk(part))
    if jumps or any(_occurrences(name, definition) > _occurrences(name, generator, *hit) for name in names):
        return None
    renamed = rename_variables(generator)
    (clause,), stop = renamed.generators, [*hit, build.at(ast.Break(), node)]
    body = ast.If(renamed.elt, stop, []) if function is any else ast.If(renamed.elt, [], stop)
    for test in reversed(clause.ifs):
        body = ast.If(test, [body], [])
    return build.at(ast.For(clause.target, clause.iter, [body], missing), node)
