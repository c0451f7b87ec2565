"""The Raft of `restated/raft.py`, with snapshots. A log also keeps what its snapshot covers, for the properties."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import AtMost, Map, action, every, invariant, record, require, shared

from ...restated.raft import Append, AppendReply, Entry, Index, Raft, Role, Server, Term


@record
class InstallSnapshot:
    source: Server
    dest: Server
    term: Term
    state: Annotated[tuple[Entry, ...], AtMost("entries")]


class Correct(Raft):
    servers: int = 2
    crashes: int = 1

    snapshot: Map[Server, Index] = shared(every(0))
    transfers: frozenset[InstallSnapshot] = shared(frozenset())

    @action
    def compact(self, i: Server, index: Index) -> None:
        require(self.snapshot[i] < index <= self.commit[i])
        self.snapshot[i] = index

    def restart(self, i: Server) -> None:
        super().restart(i)
        self.commit[i] = self.snapshot[i]

    def append_entries(self, i: Server, j: Server) -> None:
        require(self.next_index[i][j] > self.snapshot[i])
        super().append_entries(i, j)

    @action
    def send_snapshot(self, i: Server, j: Server) -> None:
        require(self.role[i] is Role.LEADER and i != j and self.next_index[i][j] <= self.snapshot[i])
        self.transfers |= {InstallSnapshot(i, j, self.term[i], self.log[i][: self.snapshot[i]])}

    @action
    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        require(m in self.transfers)
        self.transfers -= {m}
        i, last = m.dest, len(m.state)
        self.update_term(i, m.term)
        if m.term < self.term[i]:
            self.post(AppendReply(i, m.source, self.term[i], False, 0))
            return
        self.recognise_leader(i)
        if last > self.snapshot[i]:
            if last > len(self.log[i]) or self.term_at(i, last) != m.state[-1].term:
                self.log[i] = m.state
            self.snapshot[i] = last
            self.commit[i] = max(self.commit[i], last)
        self.post(AppendReply(i, m.source, m.term, True, last))

    def accept_covered(self, m: Append) -> None:
        self.post(AppendReply(m.dest, m.source, m.term, True, m.previous if m.entry is None else m.previous + 1))

    def accept(self, m: Append) -> None:
        if m.previous < self.snapshot[m.dest]:
            self.accept_covered(m)
        else:
            super().accept(m)

    @invariant
    def log_matching(self) -> bool:
        return all(
            a[: n + 1] == b[: n + 1]
            for a in self.log.values()
            for b in self.log.values()
            for n in range(min(len(a), len(b)))
            if a[n].term == b[n].term
        )


class Bug(Correct):
    """A follower appends an entry again that its snapshot covers, when the message is delayed."""

    def accept_covered(self, m: Append) -> None:
        if m.entry is not None:
            self.log[m.dest] += (m.entry,)
        super().accept_covered(m)
