"""Lemma inference: search for clauses that make invariants inductive. The prover checks the result again."""
