"""The argument for commit safety, for a log that one leader per round extends.

Raft, a view change and a granted epoch are safe for the same reason, so their proof needs no search:

1. A round has at most one leader (`elections`).
2. Every log, in a replica or a message, is a prefix of the log of some round's leader (`copies`).
3. A position is *choosable* in a round while a write quorum has held it, or has not yet left the round. The leader of
   each later round starts with every choosable position (`safety`).
4. Whatever the model calls committed was *chosen*: a write quorum has held it (`decisions`).

Samples show which fields play these `roles`, and what each field of a message means. The result is only source for
ghost fields and lemmas, which the ordinary prover checks. A mistake here costs a proof, and never gives a wrong one.
"""
