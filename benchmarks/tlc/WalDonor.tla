------------------------------ MODULE WalDonor ------------------------------
(* A writer that wins copies the log of a voter with the freshest ballot,   *)
(* if that voter is still in the writer's term. The original breaks a tie   *)
(* by the voters' names, so it may choose one that has moved on, and stop.  *)
(* The Python model tries each. Tied voters that are still in the term have *)
(* equal logs, so choosing any of those reaches the same states.            *)
EXTENDS Naturals, Sequences

LOCAL EndTerm(ballot) == ballot.termHistory[Len(ballot.termHistory)].term

LOCAL IsBehind(ballot, other) ==
    IF EndTerm(ballot) = EndTerm(other) THEN ballot.flushLsn < other.flushLsn ELSE EndTerm(ballot) < EndTerm(other)

DonorOf(writer, keepers) ==
    LET voters == DOMAIN writer.votes
        tied == {k \in voters : \A other \in voters : ~IsBehind(writer.votes[k], writer.votes[other])}
        usable == {k \in tied : keepers[k].term = writer.term}
    IN CHOOSE k \in (IF usable = {} THEN tied ELSE usable) : TRUE
=============================================================================
