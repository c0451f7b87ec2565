----------------------------- MODULE ZabBounded -----------------------------
(* Zab.tla, as cases/published/zk_broadcast.py restates it. Its bounds are  *)
(* the fields of a record, which a configuration cannot write.              *)
EXTENDS Zab
CONSTANTS EpochLimit, TransactionLimit, TimeoutLimit, RestartLimit

Limits == [MaxEpoch |-> EpochLimit, MaxTransactionNum |-> TransactionLimit,
           MaxTimeoutFailures |-> TimeoutLimit, MaxRestarts |-> RestartLimit]

\* recorder.pc names the last action. No step reads it, so it only multiplies the states.
KeepPc(pc) == "pc" :> recorder.pc

Symmetry == Permutations(Server)
=============================================================================
