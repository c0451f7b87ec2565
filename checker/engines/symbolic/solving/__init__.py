"""Solve the obligations of a proof, and search for counterexamples to a given depth."""
