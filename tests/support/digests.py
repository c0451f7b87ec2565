"""The semantic digest that a checkpoint stores."""

from quorate.checker.ir.digest import semantic_digest
from quorate.checker.strategies.checkpoints.equivalents import as_released


def default_digest(program):
    """Return the semantic digest of a program with the properties of a default check."""
    checked = [each.name for each in (*program.invariants, *program.step_invariants)]
    return semantic_digest(as_released(program), checked)
