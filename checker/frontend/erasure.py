"""Remove from a translated function what only the front end needs."""

from __future__ import annotations

from .. import ir
from . import build
from .aliasing.origins import Origins
from .statements.variables import ClassArgument

NEVER_LOST = "never lost"
"""The mark of a constant that stands for `has_lost_writes`, or its negation, in a protocol that does not record it."""


def erase[N: ir.Node](node: N, origins: Origins) -> N | ir.Expr:
    """Pass None in place of each class, and drop the tests that `NEVER_LOST` marks.

    The result is the same as for code without those tests, so they do not change the digest of a protocol.
    """
    node = ir.map_children(node, lambda child: erase(child, origins))

    def is_constant(value: ir.Expr, constant: bool) -> bool:
        return isinstance(value, ir.Literal) and value.value is constant and origins.get(value) == NEVER_LOST

    match node:
        case ir.Expr(type=ClassArgument()):
            return ir.Literal(node.place, ir.NoneT(), None)
        case ir.Variable(type=ClassArgument()):
            return node.replaced(type=ir.NoneT())
        case ir.Not(value=value) if is_constant(value, False):
            return origins.mark(ir.Literal(build.fresh(node.place), ir.Bool(), True), NEVER_LOST)
        case ir.Logic(op=op, items=items):
            kept = tuple(item for item in items if not is_constant(item, op is ir.LogicOp.AND)) or items[:1]
            if len(kept) == len(items):
                return node
            return kept[0] if len(kept) == 1 else node.replaced(items=kept)
        case ir.Generator(conditions=conditions) if any(is_constant(condition, True) for condition in conditions):
            return node.replaced(
                conditions=tuple(condition for condition in conditions if not is_constant(condition, True))
            )
    return node
