---------------------------- MODULE RedisBounded ----------------------------
(* RedisRaft.tla, as cases/published/redis_raft.py restates it. Its bounds  *)
(* are the fields of a record, which a configuration cannot write.          *)
EXTENDS RedisRaft
CONSTANTS ElectionLimit, RequestLimit, HeartbeatLimit, PartitionLimit, MessageLimit, SendLimit

Limits == [MaxElectionTimes |-> ElectionLimit, MaxClientOperationsTimes |-> RequestLimit,
           MaxAppendEntriesTimes |-> HeartbeatLimit, MaxPartitionTimes |-> PartitionLimit,
           MaxWireMsgs |-> MessageLimit, MaxSentMsgs |-> SendLimit]

\* netcmd names the last action. No later step reads it, so it only multiplies the states.
WithoutLastAction == <<noNetVars, netman, msgs, inv>>

\* A broadcast numbers its messages in the order of the servers, so those are not symmetric.
Symmetry == Permutations(Commands)
=============================================================================
