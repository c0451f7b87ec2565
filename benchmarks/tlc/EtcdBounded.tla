---------------------------- MODULE EtcdBounded -----------------------------
(* etcd's specification, as cases/published/etcd_raft.py restates it. Its   *)
(* own limits leave the bags of messages and the logs unbounded.            *)
EXTENDS MCetcdraft
CONSTANTS MessageLimit, LogLimit

IsWithinBounds ==
    /\ BagCardinality(messages) + BagCardinality(pendingMessages) <= MessageLimit
    /\ \A server \in Server : Len(log[server]) <= LogLimit
=============================================================================
