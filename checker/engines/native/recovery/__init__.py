"""The search for a path to a recovery goal, in machine code. `models.semantics.recovery` is its definition."""
