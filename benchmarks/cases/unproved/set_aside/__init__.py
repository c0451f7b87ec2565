"""Protocols with logs that were written before inference was tuned for logs. Measure with them, but do not tune.

`chain`, `fetching` and `whole_logs` measure the lemmas for logs, and `failover` the argument for commit safety.
That argument has been tuned on `synchronising` and `pulling`. It does not cover `pulling`, whose candidate may append a
leader's entries, so that a request for votes no longer describes its log.

The language model that wrote these protocols also designed the lemmas and the argument, so expect a lower share of
proofs on other protocols.
"""
