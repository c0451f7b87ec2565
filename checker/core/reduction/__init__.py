"""The reductions that engines apply on an unbounded network."""
