"""A write commits above every write that was acknowledged before it, so a snapshot that has it has those too."""

from __future__ import annotations

from quorate.models.language import Bag, ghost, history, lemma, only, proof_of, uses

from ...standalone.causal_reverse import (
    KEYS,
    Client,
    Commit,
    Database,
    Found,
    Key,
    Lock,
    Now,
    Prewrite,
    Prewritten,
    Read,
    Tick,
    Time,
)
from ...standalone.causal_reverse_fixed import Fixed


class Model(Fixed):
    """No lemma can say that a request is in flight only once, so the network keeps one copy of equal messages."""

    network = Bag(copies=1)


@proof_of("no_causal_reverse")
class Proof(Model):
    """Each ghost field is keyed by the start time of a write."""

    key_of: dict[Time, Key] = ghost({})
    requested_at: dict[Time, Time] = ghost({})
    commit_of: dict[Time, Time] = ghost({})

    @history
    def record_writes(self, before: Database) -> None:
        for client in self.clients:
            if client.key is not None and client.start not in self.key_of:
                self.key_of[client.start] = client.key
                self.requested_at[client.start] = self.now()
        for store in self.stores:
            for key in KEYS:
                if key in store.locks:
                    self.commit_of[store.locks[key].start] = store.locks[key].commit

    def now(self) -> int:
        return only(self.oracles).time

    def ticks(self, client: Client) -> bool:
        return any(m.sender == client.id for m in self.under_way(Tick))

    def gets_time(self, client: Client) -> bool:
        return any(m.to == client.id for m in self.under_way(Now))

    def prewrites(self, client: Client) -> bool:
        return any(m.sender == client.id for m in self.under_way(Prewrite))

    def is_granted(self, key: Key, start: int, commit: int) -> bool:
        return self.key_of.get(start) == key and self.commit_of.get(start) == commit

    def is_snapshot(self, key: Key, value: int, time: int) -> bool:
        return (
            all(time <= store.latest_read for store in self.stores if key in store.versions)
            and all(
                start <= value
                for start, commit in self.commit_of.items()
                if self.key_of.get(start) == key and commit <= time
            )
            and (value == 0 or (value in self.commit_of and self.commit_of[value] <= time))
        )

    @lemma
    def routes_agree(self) -> bool:
        return all(
            key in c.route and (c.route[key] == store.id) == (key in store.versions)
            for store in self.stores
            for c in self.clients
            for key in KEYS
        )

    @lemma
    def clients_are_consistent(self) -> bool:
        return all(
            (c.key is not None) == (c.phase == "committing")
            and c.start <= self.now()
            and (c.phase != "open" or (c.start > 0 and c.start not in self.key_of))
            and (c.key is None or self.key_of.get(c.start) == c.key)
            for c in self.clients
        )

    @lemma
    def starts_differ(self) -> bool:
        return all(a.id == b.id or a.start == 0 or a.start != b.start for a in self.clients for b in self.clients)

    @lemma
    def ticks_are_awaited(self) -> bool:
        return all(
            c.phase in ("starting", "committing") and not self.gets_time(c) and not self.prewrites(c)
            for c in self.clients
            if self.ticks(c)
        )

    @lemma
    def times_are_awaited(self) -> bool:
        return all(
            c.phase in ("starting", "committing")
            and not self.prewrites(c)
            and c.start < m.message.time <= self.now()
            and m.message.time not in self.key_of
            and all(other.start != m.message.time for other in self.clients)
            and (c.key is None or self.requested_at.get(c.start, 0) < m.message.time)
            for c in self.clients
            for m in self.under_way(Now)
            if m.to == c.id
        )

    @lemma
    def times_differ(self) -> bool:
        times = self.under_way(Now)
        return all(a == b or (a.to != b.to and a.message != b.message) for a in times for b in times)

    @lemma
    def prewrites_are_awaited(self) -> bool:
        return all(
            c.key == m.message.key
            and m.to == c.route[m.message.key]
            and c.start == m.message.start < m.message.earliest <= self.now() + 1
            and self.requested_at.get(c.start, 0) < m.message.earliest
            and all(other == m for other in self.under_way(Prewrite) if other.sender == c.id)
            for c in self.clients
            for m in self.under_way(Prewrite)
            if m.sender == c.id
        )

    @lemma
    def requests_precede_grants(self) -> bool:
        return all(
            c.start not in self.commit_of and all(m.to != c.id for m in self.under_way(Prewritten))
            for c in self.clients
            if c.key is not None and (self.ticks(c) or self.gets_time(c) or self.prewrites(c))
        )

    @lemma
    def replies_are_awaited(self) -> bool:
        return all(
            c.key is not None
            and (m.message.commit is None or c.start in self.commit_of)
            and all(other == m for other in self.under_way(Prewritten) if other.to == c.id)
            for c in self.clients
            for m in self.under_way(Prewritten)
            if m.to == c.id
        )

    @lemma
    def writes_are_recorded(self) -> bool:
        return (
            all(0 < start <= self.now() for start in self.key_of)
            and all(time <= self.now() for time in self.requested_at.values())
            and all(self.key_of.get(w.value) == w.key for w in self.writes)
        )

    @lemma
    def acknowledged_writes_were_granted(self) -> bool:
        return all(start in self.commit_of for c in self.clients for start in c.acknowledged) and all(
            start in self.commit_of and self.commit_of[start] <= self.requested_at.get(w.value, 0) + 1
            for w in self.writes
            for start in w.after
        )

    @lemma
    def grants_are_of_writes(self) -> bool:
        return all(
            start in self.key_of and max(start, self.requested_at.get(start, 0)) < commit <= self.now() + 1
            for start, commit in self.commit_of.items()
        )

    @lemma
    def grants_do_not_overlap(self) -> bool:
        return all(
            self.commit_of[a] <= b
            for a in self.commit_of
            for b in self.commit_of
            if a < b and self.key_of.get(a) == self.key_of.get(b)
        )

    @lemma
    def grants_are_stored(self) -> bool:
        return all(
            store.versions[key].get(commit) == start or store.locks.get(key) == Lock(start, commit)
            for store in self.stores
            for key in KEYS
            for start, commit in self.commit_of.items()
            if key in store.versions and self.key_of.get(start) == key
        )

    @lemma
    def stores_hold_grants(self) -> bool:
        return all(
            store.latest_read <= self.now()
            and (key not in store.locks or self.is_granted(key, store.locks[key].start, store.locks[key].commit))
            and (
                key not in store.versions
                or all(self.is_granted(key, start, commit) for commit, start in store.versions[key].items())
            )
            for store in self.stores
            for key in KEYS
        )

    @lemma
    def reads_are_awaited(self) -> bool:
        return all(
            c.phase == "reading"
            and m.message.start == c.start
            and m.to == c.route[m.message.key]
            and m.message.key not in c.found
            and not any(f.to == c.id and f.message.key == m.message.key for f in self.under_way(Found))
            for c in self.clients
            for m in self.under_way(Read)
            if m.sender == c.id
        )

    @lemma
    @uses(
        "reads_are_awaited", "clients_are_consistent", "ticks_are_awaited", "times_are_awaited", "replies_are_awaited"
    )
    def values_are_awaited(self) -> bool:
        return all(
            c.phase == "reading"
            and m.message.key not in c.found
            and all(f == m for f in self.under_way(Found) if f.to == c.id and f.message.key == m.message.key)
            for c in self.clients
            for m in self.under_way(Found)
            if m.to == c.id
        )

    @lemma
    @uses(
        "routes_agree",
        "clients_are_consistent",
        "writes_are_recorded",
        "grants_are_of_writes",
        "stores_hold_grants",
        "prewrites_are_awaited",
        "requests_precede_grants",
        "reads_are_awaited",
        "values_are_awaited",
        "times_are_awaited",
        "grants_do_not_overlap",
        "grants_are_stored",
    )
    def values_are_of_snapshots(self) -> bool:
        return all(
            self.is_snapshot(m.message.key, m.message.value, c.start)
            for c in self.clients
            for m in self.under_way(Found)
            if m.to == c.id
        )

    @lemma
    @uses(
        "routes_agree",
        "clients_are_consistent",
        "writes_are_recorded",
        "grants_are_of_writes",
        "stores_hold_grants",
        "prewrites_are_awaited",
        "requests_precede_grants",
        "values_are_awaited",
        "values_are_of_snapshots",
    )
    def found_values_are_granted(self) -> bool:
        return all(
            (c.found[key] == 0 or c.found[key] in self.commit_of)
            and (c.phase != "reading" or self.is_snapshot(key, c.found[key], c.start))
            for c in self.clients
            for key in KEYS
            if key in c.found
        )

    @lemma
    def commits_have_locks(self) -> bool:
        commits = self.under_way(Commit)
        return all(
            m.message.key in self.stores[m.to].locks
            and m.message.key in self.stores[m.to].versions
            and all(other == m for other in commits if other.message == m.message)
            for m in commits
        )

    @lemma
    def successful_replies_have_locks(self) -> bool:
        return all(
            c.key is not None
            and c.route.get(c.key) == m.sender
            and c.key in self.stores[m.sender].locks
            and self.stores[m.sender].locks[c.key].start == c.start
            and all(other.message.key != c.key for other in self.under_way(Commit))
            for c in self.clients
            for m in self.under_way(Prewritten)
            if m.to == c.id and m.message.commit is not None
        )
