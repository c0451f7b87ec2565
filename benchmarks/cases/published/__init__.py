"""Published TLA+ specifications, restated in the global style, for the comparison with TLC.

The modules in `benchmarks/tlc` extend the originals, and set their bounds. They depart from them in these ways:

- TLC skips Neon's `TypeOk`, which has no counterpart among quorate's invariants, and Elasticsearch's deadlock check.
- In `etcd_raft`, symmetry removes no state, since the first entries of the log name the servers in order. quorate turns
  it off there, with a warning.
- etcd's specification has infinitely many states within its own limits. Both tools also bound the length of a log, and
  the number of messages.
- Neon's `CHOOSE` of a donor has ties, and is a parameter in our models. `WalDonor.tla` overrides that one operator, so
  that TLC reaches the same states. The counts are not those in Neon's logs.

The counts of generated states can differ, since TLC counts each witness of a guard.
"""
