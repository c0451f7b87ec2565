"""Lemma inference: search for clauses that make invariants inductive. The prover checks the result again.

Nothing here is trusted: it prints lemmas as source, for the ordinary prover. Its templates come from the types
(`grammar.py`) and from the steps (`derivation.py`).

The derived candidates have up to two guards, and are tried before the clauses of the grammar:

- Copies: an item of a list or of a message is in the list of a process, at the same position.
- Log matching: two lists or messages with the same stamp at a position agree up to there.
- Authors: some process has won an item's stamp and cannot win it again, and the leader of that stamp has the item.
- The sender's state: a `Grant(e)` has `e <= sender.promised`.
- Sent once: each `Grant(e)` of one sender has one receiver.
- Origins: each `q` in `n.grants` has sent `Grant(n.promised)` to `n`.
- Quorums: a field or a message implies that enough processes sent some class. Faulty processes count.
- Proposals: a decided value won a quorum, and a proposal repeats the value of each earlier round that still can.
- Tokens: a message that is newer than its receiver is compared with each process, and with other such messages.
- Maxima: no quorum has a lower value than a field, or has replied with one in this round.

A key that indexes a map or set is a parameter of these lemmas, so Multi-Paxos gets those of Paxos once for each slot.
Declared lemmas are assumed from the start, and the model's other invariants are candidates too. A *ghost set* records
every `(id, term, voted_for)` so far, for a durable integer and a durable identity or symbol of a process.
"""
