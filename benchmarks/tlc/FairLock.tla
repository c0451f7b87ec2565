------------------------------ MODULE FairLock ------------------------------
(* The state machine of benchmarks/cases/counterparts/fair_lock.py: clients wait for one lock. *)
(* Client 1 is served under strong fairness, while the others compete.      *)
EXTENDS Naturals

CONSTANT Clients

VARIABLES phase, free

vars == <<phase, free>>

Client == 1..Clients

Init == phase = [c \in Client |-> "idle"] /\ free = TRUE

Move(c, from, to) == phase[c] = from /\ phase' = [phase EXCEPT ![c] = to]

Ask(c) == Move(c, "idle", "waiting") /\ UNCHANGED free

Grant(c) == free /\ Move(c, "waiting", "granted") /\ free' = FALSE

Enter(c) == Move(c, "granted", "inside") /\ UNCHANGED free

Leave(c) == Move(c, "inside", "idle") /\ free' = TRUE

Next == \E c \in Client : Ask(c) \/ Grant(c) \/ Enter(c) \/ Leave(c)

Spec ==
    /\ Init /\ [][Next]_vars
    /\ SF_vars(Grant(1))
    /\ WF_vars(\E c \in Client : Enter(c))
    /\ WF_vars(\E c \in Client : Leave(c))

FirstEnters == phase[1] = "waiting" ~> phase[1] = "inside"
=============================================================================
