--------------------------- MODULE RaftAnyMessages ---------------------------
(* Raft on a network that may deliver each message any number of times, or  *)
(* never: the set of messages only grows. The other bounds keep it finite,  *)
(* so the configuration sets Messages beyond reach.                         *)
EXTENDS Raft

AnyNext ==
    \/ \E i \in Server : Timeout(i)
    \/ \E i \in Server, v \in Value : ClientRequest(i, v)
    \/ \E i, j \in Server : Replicate(i, j) \/ Heartbeat(i, j)
    \/ \E m \in network : Receive(m, network) /\ UNCHANGED <<duplicates, crashes>>
    \/ \E i \in Server : Crash(i)

AnySpec == Init /\ [][AnyNext]_vars
=============================================================================
