"""Two-phase commit with message passing and crashes. The first site is the coordinator.

After Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems", 1987, section 7.4,
without a termination protocol. `two_phase_commit` models the same protocol with shared state and no crashes.
"""

from __future__ import annotations

from .language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Network,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    explanation,
    failure,
    from_client,
    in_phase,
    invariant,
    is_down,
    knows_decision,
    message,
    rank,
    receive,
    recovery_goal,
    require,
    timer,
    vacuous_unless,
    volatile,
)
from .two_phase_commit import Local


@message
class Prepare:
    """The coordinator's vote request."""


@message
class Prepared:
    """A resource manager's binding vote to commit."""


@message
class Decided:
    """The coordinator's decision."""

    commits: bool


class Site(Process):
    """A resource manager; the first one is the transaction manager as well."""

    local: Local = durable(Local.WORKING)
    ready: frozenset[Ref[Site]] = volatile(frozenset())

    @action
    @from_client
    @in_phase("initialise")
    def begin(self) -> None:
        """Prepare the coordinator and request votes from the other sites."""
        require(self.coordinates() and self.local is Local.WORKING)
        self.local = Local.PREPARED
        self.broadcast(Prepare())
        self.count(self.id)

    @receive
    @in_phase("vote")
    def on_prepare(self, m: Prepare, sender: Ref[Site]) -> None:
        """Vote to commit. A site that has aborted stays silent, so the coordinator times out."""
        require(self.local is Local.WORKING)
        self.local = Local.PREPARED
        self.send(sender, Prepared())

    @receive
    @in_phase("decide")
    def on_prepared(self, m: Prepared, sender: Ref[Site]) -> None:
        """Handle a vote at the coordinator."""
        require(self.local is Local.PREPARED)
        self.count(sender)

    def count(self, site: Ref[Site]) -> None:
        """Record a vote, and commit once all sites are prepared."""
        self.ready |= {site}
        if self.ready == self.members(Site):
            self.decide(True)

    @action
    @failure
    @in_phase("decide")
    @timer
    def time_out(self) -> None:
        """Stop waiting, and abort."""
        require(not self.has_decided() and self.may_abort())
        self.decide(False)

    def may_abort(self) -> bool:
        """Return whether this site can safely abort unilaterally."""
        return self.coordinates() or self.local is Local.WORKING

    @receive
    @in_phase("notify")
    def on_decided(self, m: Decided) -> None:
        """Apply the coordinator's decision."""
        require(not self.has_decided())
        self.decide(m.commits)

    def decide(self, commits: bool) -> None:
        """Commit or abort. The coordinator also broadcasts the decision."""
        self.local = Local.COMMITTED if commits else Local.ABORTED
        self.ready = frozenset()
        if self.coordinates():
            self.broadcast(Decided(commits))

    def coordinates(self) -> bool:
        """Return whether this is the transaction manager."""
        return rank(self.id) == 0

    @knows_decision
    def has_decided(self) -> bool:
        """Return whether this site has committed or aborted."""
        return self.local in (Local.COMMITTED, Local.ABORTED)


def _some_site_committed(p: TwoPhaseSites) -> bool:
    return any(site.local is Local.COMMITTED for site in p.sites)


class TwoPhaseSites(Protocol):
    """Two-phase commit of a single transaction."""

    sites: Cluster[Site] = cluster(3)
    crashes: int = 1

    network: Network = Bag(copies=1)
    faults: Faults = (Crash(times="crashes"),)

    @invariant
    @vacuous_unless(_some_site_committed, required=True)
    @explanation("one site has committed and another has aborted")
    def consistent(self) -> bool:
        """No site commits while another aborts."""
        outcomes = frozenset(site.local for site in self.sites)
        return not (Local.COMMITTED in outcomes and Local.ABORTED in outcomes)

    def may_expect_decision(self) -> bool:
        """Return whether the coordinator is up. Without it, a prepared site can neither commit nor abort."""
        return not any(site.coordinates() and is_down(site) for site in self.sites)

    @recovery_goal(when=may_expect_decision, down=1, reliable=True)
    def all_decide(self) -> bool:
        """Once faults stop, every site that is up commits or aborts."""
        return all(site.has_decided() or is_down(site) for site in self.sites)
