"""SMT encoding of the model IR, for inductive proofs and bounded model checking with Z3.

Approximations only add transitions, so they cannot make a proof wrong. The encoding is propositional except for
unbounded values. Quantified queries yield no states, so counterexamples to induction come from a small instance, where
the reference engine can replay them.
"""
