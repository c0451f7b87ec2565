"""Inline a generator into the loop that consumes it, so that both run interleaved as in Python."""

from __future__ import annotations

import ast
import copy

from ... import ir
from ..expressions.evaluation import deferred_parts, free_variables, may_fail, with_callees
from ..iteration_order.loops import find_exits
from ..scope import LocalScope


def inline_generator(scope: LocalScope, node: ast.For, loop: ir.For) -> ast.stmt | None:
    """Return nested loops that replace `node`, or None if its eager translation `loop` is to be kept.

    The alias analysis rejects a kept loop that changes the inputs of its generator.
    """
    if not isinstance(node.iter, ast.GeneratorExp) or not _interacts(scope, loop):
        return None
    if len(node.iter.generators) > 1 and any(isinstance(end.node, ir.Break) for end in find_exits(loop.body)):
        return None  # `break` would leave only the innermost loop
    if any(item.items for item in loop.target.items):
        return None  # assignments do not support nested targets
    generator = rename_variables(node.iter)
    body = [ast.copy_location(ast.Assign([node.target], generator.elt), node.target), *node.body]
    for clause in reversed(generator.generators):
        for test in reversed(clause.ifs):
            body = [ast.copy_location(ast.If(test, body, []), test)]
        body = [ast.copy_location(ast.For(clause.target, clause.iter, body, []), node)]
    return body[0]


def flatten_generator(node: ast.GeneratorExp) -> ast.GeneratorExp | None:
    """Merge the first generator that `node` iterates over into its clauses. Return None if there is none."""
    for number, clause in enumerate(node.generators):
        if isinstance(clause.iter, ast.GeneratorExp):
            inner, flat = rename_variables(clause.iter), copy.copy(node)
            item = ast.comprehension(clause.target, ast.copy_location(ast.Tuple([inner.elt]), inner), clause.ifs, 0)
            flat.generators = [*node.generators[:number], *inner.generators, item, *node.generators[number + 1 :]]
            return flat
    return None


def _interacts(scope: LocalScope, loop: ir.For) -> bool:
    """Return whether the body changes what the generator reads, or can stop before an item that would fail."""
    parts, source = [], loop.iterable
    while isinstance(source, ir.SeqOf) and scope.compiler.origins.get(source) == "a generator":
        parts += deferred_parts(source)
        source = source.generators[0].iterable
    deferred = list(with_callees(scope.compiler.functions, *parts))
    fields = {node.name for node in deferred if isinstance(node, ir.ReadField)}
    assigned = {node.name for node in ir.walk(loop.target, *loop.body) if isinstance(node, ir.ToLocal | ir.Pattern)}
    if fields & scope.compiler.written_fields(*loop.body) or assigned & free_variables(loop.iterable):
        return True
    body = with_callees(scope.compiler.functions, *loop.body)
    return may_fail(deferred) and (any(find_exits(loop.body)) or any(isinstance(node, ir.Require) for node in body))


def rename_variables(original: ast.GeneratorExp) -> ast.GeneratorExp:
    """Copy a generator with unique names for its variables, which become locals of the function."""
    generator = copy.deepcopy(original)
    targets = (node for clause in generator.generators for node in ast.walk(clause.target))
    names = {n.id: f"{n.id}__{n.lineno}_{n.col_offset}" for n in targets if isinstance(n, ast.Name)}
    for node in ast.walk(generator):
        if isinstance(node, ast.Name):
            node.id = names.get(node.id, node.id)
        elif isinstance(node, ast.arg):
            node.arg = names.get(node.arg, node.arg)
    generator.generators[0].iter = original.generators[0].iter  # it belongs to the enclosing scope
    return generator
