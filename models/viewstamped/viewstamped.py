"""Viewstamped Replication Revisited (Liskov and Cowling, MIT-CSAIL-TR-2012-021, 2012), without disks.

Models normal operation, view changes and recovery (sections 4.1 to 4.3). Only the nonce counter is durable, so a
restarted replica must recover its state from the others before it participates.

A step is a timeout, a client request, sending Commit, or handling one message. A commit, view change or recovery
finishes in the step that completes the quorum. A primary counts itself without a message.
"""

from __future__ import annotations

from enum import Enum

from ...invariants import commit_monotonic, committed_prefix_agreement, leader_completeness, state_machine_safety
from ...invariants.diskless import (
    committed_by_quorum,
    committed_log_kept_between_crashes,
    epoch_begun_by_leader,
    epoch_monotonic_between_crashes,
    log_recency_honest,
    logs_agree_within_epoch,
)
from ...invariants.replication import confirmed_is_held
from ..language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Figures,
    Invariants,
    Map,
    Network,
    Process,
    Protocol,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    durable,
    every,
    failure,
    from_client,
    ghost,
    history,
    in_phase,
    is_down,
    knows_decision,
    rank,
    receive,
    record,
    recovery_goal,
    require,
    restart,
    retransmission,
    search_bound,
    timer,
    volatile,
)
from ._messages import (
    Commit,
    DoViewChange,
    Log,
    Nonce,
    Number,
    Operation,
    Prepare,
    PrepareOk,
    Recovery,
    RecoveryResponse,
    StartView,
    StartViewChange,
    State,
    View,
)


class Status(Enum):
    """A replica's status (section 4)."""

    NORMAL, VIEW_CHANGE, RECOVERING = range(3)


@record
class Newest:
    """A log and the last view in which its replica had normal status."""

    view: View
    log: Log


@record
class Committed:
    """The first operation committed at an index, and the view (`term`) of the commit."""

    index: Number
    entry: Operation
    term: View


class Replica(Process):
    """A replica (figure 2)."""

    # Persistent state.
    nonce: Nonce = durable(0)
    # Volatile state.
    status: Status = volatile(Status.NORMAL)
    view: View = volatile(0)
    last_normal: View = volatile(0)
    log: Log = volatile(())
    commit: Number = volatile(0)
    # Primary state: the highest op-number acknowledged by each backup.
    prepared: Map[Ref[Replica], Number] = volatile(every(0))
    # View change state: the senders of StartViewChange and DoViewChange, and the best log so far.
    started: frozenset[Ref[Replica]] = volatile(frozenset())
    done: frozenset[Ref[Replica]] = volatile(frozenset())
    newest: Newest = volatile(Newest(0, ()))
    known_commit: Number = volatile(0)
    # Recovery state: the responders, the latest view, and the state of its primary.
    answered: frozenset[Ref[Replica]] = volatile(frozenset())
    latest: View = volatile(0)
    found: State | None = volatile(None)

    def is_primary(self) -> bool:
        """Return whether this replica is the primary of its current view."""
        return self.owns(self.view)

    def owns(self, view: View) -> bool:
        """Return whether this replica is the primary of `view`."""
        return view % len(self.members(Replica)) == rank(self.id)

    def leads(self) -> bool:
        """Return whether this replica is a primary with normal status."""
        return self.status is Status.NORMAL and self.is_primary()

    @action
    @from_client
    @in_phase("vote")
    def request(self, operation: Operation) -> None:
        """Append a client's operation at the primary and broadcast Prepare."""
        require(self.leads())
        self.log += (operation,)
        self.broadcast(Prepare(self.view, len(self.log), operation, self.commit))
        self.count_prepared()

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        """Append the next operation at a backup and acknowledge it."""
        require(self.is_at_work(m.view) and self.is_next(m.number))
        self.log += (m.operation,)
        self.follow_commit(m.commit)
        self.send(sender, PrepareOk(self.view, m.number))

    def is_at_work(self, view: View) -> bool:
        """Return whether this replica has normal status in `view`."""
        return self.status is Status.NORMAL and view == self.view

    def is_next(self, number: Number) -> bool:
        """Return whether `number` is the next op-number."""
        return number == len(self.log) + 1

    @receive
    @in_phase("decide")
    def on_prepare_ok(self, m: PrepareOk, sender: Ref[Replica]) -> None:
        """Record a backup's acknowledgement and try to commit."""
        require(self.counts(m) and m.number > self.prepared[sender])
        self.prepared |= {sender: m.number}
        self.count_prepared()

    def counts(self, m: PrepareOk) -> bool:
        """Return whether an acknowledgement counts: this replica is the primary of that view."""
        return self.leads() and m.view == self.view

    def count_prepared(self) -> None:
        """Commit up to the last operation that a quorum has, the primary included."""
        ahead = range(self.commit + 1, len(self.log) + 1)
        self.commit = max((number for number in ahead if self.is_prepared(number)), default=self.commit)

    def is_prepared(self, number: Number) -> bool:
        """Return whether f backups have an operation."""
        return self.is_quorum(frozenset(r for r in self.peers if self.prepared[r] >= number) | {self.id})

    @action
    @in_phase("notify")
    def announce(self) -> None:
        """Broadcast the commit-number without waiting for a Prepare to carry it."""
        require(self.leads() and self.commit > 0)
        self.broadcast(Commit(self.view, self.commit))

    @receive
    def on_commit(self, m: Commit) -> None:
        """Update a backup's commit-number."""
        require(self.is_at_work(m.view))
        self.follow_commit(m.commit)

    def follow_commit(self, commit: Number) -> None:
        """Advance the commit-number to the primary's, but not past the end of the log."""
        self.commit = max(self.commit, min(commit, len(self.log)))

    @action
    @failure
    @in_phase("initialise")
    @timer
    def timeout(self) -> None:
        """Suspect the primary and start a view change."""
        require(self.status is not Status.RECOVERING and not self.leads())
        self.change_view(self.view + 1)

    def change_view(self, view: View) -> None:
        """Enter view-change status and broadcast StartViewChange."""
        self.leave_view()
        self.view = view
        self.status = Status.VIEW_CHANGE
        self.broadcast(StartViewChange(view))

    @retransmission
    def resend_view_change(self) -> None:
        """Repeat StartViewChange as primary, so that a replica that missed the view change learns of it."""
        require(self.leads() and self.view > 0)
        self.broadcast(StartViewChange(self.view))

    def leave_view(self) -> None:
        """Discard the primary and view change state."""
        self.prepared = Map({replica: 0 for replica in self.members(Replica)})
        self.started = frozenset()
        self.done = frozenset()
        self.newest = Newest(0, ())
        self.known_commit = 0

    @receive
    def on_start_view_change(self, m: StartViewChange, sender: Ref[Replica]) -> None:
        """Join a view change, and send DoViewChange once f other replicas have joined."""
        require(self.joins(m.view) and (m.view > self.view or not self.is_quorum(self.started | {self.id})))
        if m.view > self.view:
            self.change_view(m.view)
        self.started |= {sender}
        if self.is_quorum(self.started | {self.id}):
            self.do_view_change()

    def joins(self, view: View) -> bool:
        """Return whether to join a change to `view`: it must be newer or already in progress here."""
        if self.status is Status.RECOVERING:
            return False
        return view > self.view or (view == self.view and self.status is Status.VIEW_CHANGE)

    def do_view_change(self) -> None:
        """Send the log to the new primary."""
        if self.is_primary():
            self.note_log(self.id, DoViewChange(self.view, self.log, self.last_normal, self.commit))
        for replica in self.peers:
            if rank(replica) == self.view % len(self.members(Replica)):
                self.send(replica, DoViewChange(self.view, self.log, self.last_normal, self.commit))

    @receive
    def on_do_view_change(self, m: DoViewChange, sender: Ref[Replica]) -> None:
        """Collect a log at the new primary, joining the view change first if necessary."""
        require(self.joins(m.view))
        if m.view > self.view:
            self.change_view(m.view)
        self.note_log(sender, m)

    def note_log(self, sender: Ref[Replica], m: DoViewChange) -> None:
        """Track the newest log and highest commit-number, and start the view after f + 1 logs."""
        if len(self.done) == 0 or self.is_newer(m):
            self.newest = Newest(m.last_normal, m.log)
        self.known_commit = max(self.known_commit, m.commit)
        self.done |= {sender}
        if self.is_quorum(self.done):
            self.start_view()

    def is_newer(self, m: DoViewChange) -> bool:
        """Return whether the log is the newest so far, by last normal view and then by length."""
        return (m.last_normal, len(m.log)) > (self.newest.view, len(self.newest.log))

    def start_view(self) -> None:
        """Become primary with the newest log and broadcast StartView."""
        log, commit = self.newest.log, max(self.commit, self.known_commit)
        self.enter(self.view, log, commit)
        self.broadcast(StartView(self.view, log, commit))

    def enter(self, view: View, log: Log, commit: Number) -> None:
        """Enter normal operation in a view."""
        self.leave_view()
        self.status = Status.NORMAL
        self.view = view
        self.last_normal = view
        self.log = log
        self.commit = commit

    @receive
    def on_start_view(self, m: StartView, sender: Ref[Replica]) -> None:
        """Enter the new view with the primary's log and acknowledge its uncommitted operations."""
        require(self.may_enter(m.view))
        self.enter(m.view, m.log, max(self.commit, m.commit))
        if len(m.log) > m.commit:
            self.send(sender, PrepareOk(m.view, len(m.log)))

    def may_enter(self, view: View) -> bool:
        """Return whether to accept a StartView for `view`."""
        return self.joins(view)

    @restart
    def recover(self) -> None:
        """Enter recovering status and broadcast Recovery with a fresh nonce."""
        self.nonce += 1
        self.status = Status.RECOVERING
        self.broadcast(Recovery(self.nonce))

    @retransmission
    def resend_recovery(self) -> None:
        """Repeat Recovery until enough replicas have replied."""
        require(self.status is Status.RECOVERING)
        self.broadcast(Recovery(self.nonce))

    @receive
    @in_phase("initialise")
    def on_recovery(self, m: Recovery, sender: Ref[Replica]) -> None:
        """Reply with the current view. The primary also sends its log."""
        require(self.may_answer())
        state = State(self.log, self.commit) if self.is_primary() else None
        self.send(sender, RecoveryResponse(self.view, m.nonce, state))

    def may_answer(self) -> bool:
        """Return whether this replica may answer Recovery, which requires normal status."""
        return self.status is Status.NORMAL

    @receive
    def on_recovery_response(self, m: RecoveryResponse, sender: Ref[Replica]) -> None:
        """Collect a response to the current recovery and try to resume."""
        require(self.status is Status.RECOVERING and self.is_latest(m.nonce))
        self.note_answer(sender, m)
        self.try_to_resume()

    def is_latest(self, nonce: Nonce) -> bool:
        """Return whether the nonce belongs to the current recovery."""
        return nonce == self.nonce

    def note_answer(self, sender: Ref[Replica], m: RecoveryResponse) -> None:
        """Track the latest view and the state sent by its primary."""
        if m.view > self.latest:
            self.latest = m.view
            self.found = None
        if m.view == self.latest and m.state is not None:
            self.found = m.state
        self.answered |= {sender}

    def try_to_resume(self) -> None:
        """Resume after f + 1 responses, including one from the primary of the latest view."""
        if self.is_quorum(self.answered) and self.found is not None:
            self.enter(self.latest, self.found.log, self.found.commit)
            self.answered = frozenset()
            self.latest = 0
            self.found = None

    @knows_decision
    def has_committed(self) -> bool:
        """Return whether this process knows that an operation is committed."""
        return self.commit > 0

    def epoch(self) -> View:
        """Return the current view-number."""
        return self.view

    def is_normal(self) -> bool:
        """Return whether this process is in normal operation."""
        return self.status is Status.NORMAL

    def is_recovering(self) -> bool:
        """Return whether this replica has recovering status."""
        return self.status is Status.RECOVERING


class ViewstampedReplication(Protocol):
    """Viewstamped Replication Revisited: diskless primary-backup replication.

    `views` is the highest view-number, `operations` the maximum log length, and `values` the number of distinct
    operations. `messages` bounds the distinct messages in flight, `duplicates` the redeliveries, and `crashes` the
    total number of crashes. A message whose handler is disabled stays in flight, which is equivalent to losing it.
    """

    replicas: Cluster[Replica] = cluster(3)
    views: int = search_bound(1)
    operations: int = search_bound(1)
    values: int = 1
    messages: int = search_bound(4)
    crashes: int = search_bound(1)
    duplicates: int = 0

    network: Network = Bag(copies=1, duplicates="duplicates", capacity="messages")
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (
        leader_completeness,
        state_machine_safety,
        committed_prefix_agreement,
        logs_agree_within_epoch,
        confirmed_is_held,
        epoch_begun_by_leader,
    )
    step_invariants: StepInvariants = (
        commit_monotonic,
        committed_by_quorum,
        committed_log_kept_between_crashes,
        epoch_monotonic_between_crashes,
        log_recency_honest,
    )
    sizes: Sizes = (
        Size(
            "small",
            {"views": 2, "operations": 2, "values": 2, "messages": 6},
            Figures(1_401_751, 3_460_191, 36),
            symmetric=Figures(702_461, 1_733_117, 36),
        ),
        Size(
            "medium",
            {"views": 2, "operations": 2, "values": 2, "messages": 7},
            Figures(6_203_348, 14_921_966, 38),
            symmetric=Figures(3_106_123, 7_469_931, 38),
        ),
        Size(
            "large",
            {"views": 2, "operations": 2, "values": 2, "messages": 8},
            symmetric=Figures(13_724_462, 33_523_503, 40),
        ),
    )

    committed: frozenset[Committed] = ghost(frozenset())

    @history
    def remember(self, before: ViewstampedReplication) -> None:
        """Record new commits in the history variable."""
        self.committed |= frozenset(
            Committed(index, operation, replica.view)
            for replica in self.replicas
            for index, operation in enumerate(replica.log[: replica.commit], 1)
            if not self.was_committed(index)
        )

    def has_live_quorum(self) -> bool:
        """Return whether a quorum is neither down nor recovering, which is all that the protocol tolerates."""
        up = frozenset(replica.id for replica in self.replicas if not (is_down(replica) or replica.is_recovering()))
        return all(replica.is_quorum(up) for replica in self.replicas)

    @recovery_goal(when=has_live_quorum, down=2, probe=True, headroom=("views", "operations"))
    def commits_again(self) -> bool:
        """Once faults stop, a primary accepts a new operation, and every replica that is up commits its whole log."""
        primary = max(
            (replica for replica in self.replicas if replica.leads()), key=lambda replica: replica.epoch(), default=None
        )
        return (
            primary is not None
            and len(primary.log) > 0
            and all(replica.commit >= len(primary.log) or is_down(replica) for replica in self.replicas)
        )

    @recovery_goal(when=has_live_quorum, idle=True, headroom=("views", "operations"))
    def catches_up_when_idle(self) -> bool:
        """Once faults stop, every replica that is up commits what the primary has, without a new operation."""
        primary = max(
            (replica for replica in self.replicas if replica.leads()), key=lambda replica: replica.epoch(), default=None
        )
        return primary is not None and all(
            replica.commit >= primary.commit or is_down(replica) for replica in self.replicas
        )

    def was_committed(self, index: Number) -> bool:
        """Return whether anything was ever committed at a position."""
        return any(committed.index == index for committed in self.committed)

    def commitments(self) -> frozenset[Committed]:
        """Return the first operation committed at each index, with the view of the commit."""
        return self.committed

    def leader_logs(self) -> tuple[tuple[Ref[Replica], View, Log], ...]:
        """Return (primary, view, log) for each primary with normal status."""
        return tuple((replica.id, replica.view, replica.log) for replica in self.replicas if replica.leads())

    def confirmations(self) -> frozenset[tuple[View, Ref[Replica], Number]]:
        """Return in-flight acknowledgements as (view, backup, op-number), for backups still normal in that view."""
        return frozenset(
            (m.message.view, m.sender, m.message.number)
            for m in self.under_way(PrepareOk)
            if self.replicas[m.sender].is_normal() and self.replicas[m.sender].view == m.message.view
        )

    def stored_by(self, process: Ref[Replica]) -> Log:
        """Return a replica's log, which recovery restores after a crash."""
        return self.replicas[process].log

    def committed_logs(self) -> tuple[Log, ...]:
        """Return the committed prefix of each replica's log."""
        return tuple(replica.log[: replica.commit] for replica in self.replicas)
