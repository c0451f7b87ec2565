----------------------------- MODULE KafkaRaft ------------------------------
(* KRaft.tla, as cases/published/pull_raft.py restates it. The published    *)
(* configuration has one value, so it permutes only the servers.            *)
EXTENDS KRaft

Symmetry == symmServers \cup symmValues
=============================================================================
