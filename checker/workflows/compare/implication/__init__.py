"""Decide with Z3 whether a definition whose digests have changed says at least as much as before.

`transplant` copies the base's code into the candidate's program, so that both run on one symbolic state. `queries` has
the questions about a predicate or a step, `instances` the bounds at which they are asked, and `decision` selects the
questions for a definition. They range over every state of the types, and over the `room` beyond them: two versions of
a property that holds agree in all reachable states. For the same reason, `monitor_queries` compares assertions and
ghost writes `detached` from the protocol that keeps them true. `step_proofs` asks
in the same way whether an edited step does what it did, unless `refactorings` shows that without any values. `answers`
is the entry point, and does not load Z3.
"""
