"""Lemma inference: search for clauses that make invariants inductive. The prover checks the result again.

Nothing here is trusted: it prints lemmas as source, for the ordinary prover. Its templates come from the types
(`grammar.py`) and from the steps (`derivation.py`).
"""
