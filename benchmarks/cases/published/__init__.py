"""Published TLA+ specifications, restated in the global style, for the comparison with TLC.

The modules in `benchmarks/tlc` extend the originals, and set their bounds. They depart from them in these ways:

- TLC skips Neon's `TypeOk`, which has no counterpart among quorate's invariants, and Elasticsearch's deadlock check.
- In `etcd_raft`, symmetry removes no state, since the first entries of the log name the servers in order. quorate turns
  it off there, with a warning.
- etcd's specification has infinitely many states within its own limits. Both tools also bound the length of a log, and
  the number of messages.
- Neon's `CHOOSE` of a donor has ties, and is a parameter in our models. `WalDonor.tla` overrides that one operator, so
  that TLC reaches the same states. The counts are not those in Neon's logs.
- ZooKeeper's `recorder.pc` and RedisRaft's `netcmd` name the last action, and our models leave them out. TLC holds the
  first constant, and hides the second with a `VIEW`.
- In `zk_broadcast`, the `CHOOSE` of a history is a parameter too, and needs no override. `local_primary_order` is
  stronger than the original, which a pair of equal proposals satisfies.
- Zab and RedisRaft come without a configuration. TLC checks Zab's ten invariants, and RedisRaft's `INV` under `SC`,
  as the configuration for DaosRaft in the same repository does.
- In `redis_raft`, only the commands are symmetric. DaosRaft's configuration also permutes two servers, but among three
  a broadcast numbers its messages in the order of a `CHOOSE`.
- RedisRaft stores the results of 14 checks of the last step in `inv`. In `redis_raft`, five are invariants, seven are
  step invariants, one is an assertion, and one is the range of `next_index`. The original skips most checks unless
  certain variables change, and ours always run. Its assertions about indices are left to the other checks.
- `redis_raft` has no fields for what the state implies: a message's ends, `vote_granted` and the number of healed
  partitions. It keeps the other counters, including one of messages in flight that a partition leaves too high.

The counts of generated states can differ, since TLC counts each witness of a guard.
"""
