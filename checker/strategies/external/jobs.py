"""The searches and walks of a check of external nodes. Each is a generator of reports, which a worker can send."""

from __future__ import annotations

import gc
import math
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from copy import deepcopy
from dataclasses import dataclass, field, replace
from itertools import count
from random import Random
from typing import Any, NamedTuple

from ....models.language import Crash, ModelError, Protocol
from ....models.language.protocol import try_parameters
from ...core import (
    COMPLETED,
    LimitExceeded,
    Limits,
    Problem,
    Statistics,
    Stop,
    StopReason,
    check_transition,
    failed_step,
    symmetry_of,
)
from ...engines.external.activity import Activity
from ...engines.external.exhaustive import explore
from ...engines.external.paths import Found, take_alarms
from ...engines.external.sampler import Sampler
from ...engines.external.tables import Tables
from ...engines.external.walker import Walker
from ...semantics import Cut, Outcome, PropertyEvaluator, Step, StepFailed, System
from ...semantics.node_faults import fault_of
from ...semantics.node_recovery import Silence
from .bounds import bound_names
from .premises import find_premise

MERGE_AUDITS = 2000
"""The number of transitions that each job repeats from another history of the same state."""

PROPERTY_AUDITS = 300
"""The number of changes on which each job evaluates the properties again, on whole objects."""

MAX_RESTARTS = 3
"""The number of times that a search starts again because a rare reply has led to a false counterexample."""

IDLE_KINDS = 200
"""The most kinds of idle input that a job repeats. Each message is a kind if its `type` has a counter."""

TABLE_TRANSITIONS = 150_000
"""The number of real transitions after which walks start again with empty tables, which limits their memory."""

REPORT_SECONDS = 0.1

MAX_RAISES = 20
"""The number of times that bounds are squared to make room for a violation in a pruned step."""


class Selection(NamedTuple):
    """The properties to check, or None for the default ones, and the steps to leave out."""

    properties: tuple[str, ...] | None
    without: tuple[str, ...]

    def problem(self, protocol: Protocol) -> Problem:
        """Return a problem with a connection of its own."""
        system = System(protocol, self.without)
        return Problem(system, PropertyEvaluator(system, self.properties), symmetry_of(system, wanted=False))

    @contextmanager
    def tables(self, protocol: Protocol, activity: Activity) -> Iterator[Tables]:
        """Provide empty tables, and stop their node afterwards."""
        problem = self.problem(protocol)
        assert problem.system.nodes is not None
        with closing(problem.system.nodes.connection):
            yield Tables(problem, activity)


class Counterexample(NamedTuple):
    """The steps to a violation of `name`, which the node has confirmed with its own history."""

    parameters: Mapping[str, Any]
    name: str
    steps: Sequence[Step]
    obstacle: str = ""
    """A bound that prunes the last step and cannot be raised, so that there is no trace."""
    silence: Silence | None = None
    """It is set if the violation is that the nodes do not recover."""
    premise: str = ""
    """A premise of these steps that the nodes do not claim."""


@dataclass
class Status:
    """The progress of one search or series of walks. `is_done` means that it did all that a pass needs."""

    job: int
    is_search: bool
    parameters: Mapping[str, Any]
    statistics: Statistics = field(default_factory=Statistics)
    is_done: bool = False
    stop: Stop = COMPLETED
    activity: Activity = field(default_factory=Activity)
    has_keys: bool = True
    transitions: int = 0
    walks: int = 0

    @property
    def work(self) -> int:
        """The steps of a series. A walk counts as one too, since the nodes may take none."""
        return self.statistics.generated + self.walks


Report = Status | Counterexample


class _Unconfirmed(Exception):
    """The node does not repeat a counterexample. A rare reply may be in the tables, so they must be filled again."""


@dataclass(frozen=True)
class Search:
    """An exhaustive search, followed by one for each of the `larger` protocols that has at most `optional_states`."""

    protocol: Protocol
    larger: Mapping[str, Protocol]
    optional_states: int
    selection: Selection
    limits: Limits

    def run(self, job: int) -> Iterator[Report]:
        """Run the searches, numbered from `job` up. A bound is raised only if it matters."""
        first = Status(job, True, self.protocol.parameters)
        yield from self._explore(self.protocol, first, self.limits)
        budgets = [str(fault.times) for fault in type(self.protocol).faults if isinstance(fault, Crash)]
        faults = {name for name in self.larger for budget in budgets if name in budget}
        for number, (name, protocol) in enumerate(self.larger.items(), job + 1):
            has_room = first.is_done and first.statistics.distinct < self.optional_states
            if has_room and (name in first.statistics.cut or name in faults):
                limits = replace(self.limits, states=self.optional_states, depth=None)
                yield from self._explore(protocol, Status(number, True, protocol.parameters), limits)

    def _explore(self, protocol: Protocol, status: Status, limits: Limits) -> Iterator[Report]:
        for _ in range(1 + MAX_RESTARTS):
            status.statistics = Statistics()
            with suppress(_Unconfirmed):
                yield from self._explore_once(protocol, status, limits)
                return
        status.stop = Stop("the node did not repeat its replies", StopReason.STATES)
        yield deepcopy(status)

    def _explore_once(self, protocol: Protocol, status: Status, limits: Limits) -> Iterator[Report]:
        with self.selection.tables(protocol, status.activity) as tables:
            statistics = status.statistics
            yield from _begin(tables)
            statistics.cut = tables.cut
            statistics.generated = 1
            reporter = _Reporter(status)
            try:
                for found in explore(tables, statistics):
                    if found:
                        yield from _confirm(tables, found)
                    else:
                        yield from reporter.now_and_then(tables)
                    if not tables.nodes.has_keys:  # every history is a new state, so the search cannot end
                        break
                    limits.check(statistics)
                    if limits.depth is not None and statistics.depth >= limits.depth:
                        raise LimitExceeded(Stop.at_depth(limits.depth))
            except LimitExceeded as reached:
                status.stop = reached.stop
            else:
                _audit(tables, Random(0), MERGE_AUDITS, MERGE_AUDITS)
                status.is_done = statistics.complete and tables.nodes.has_keys
            yield reporter.now(tables)


@dataclass(frozen=True)
class Walks:
    """Walks of at most `length` steps, until they number `walks`, or have taken `steps` or run `transitions`.

    With `is_endless` they go on after that, until the caller stops them. After `rule_steps`, they check only
    the guarantees.
    """

    protocol: Protocol
    selection: Selection
    limits: Limits
    seed: int
    length: int
    walks: float = math.inf
    steps: float = math.inf
    transitions: float = math.inf
    is_endless: bool = False
    sampler: type[Sampler] = Walker
    rule_steps: float = math.inf

    def run(self, job: int) -> Iterator[Report]:
        """Take the walks."""
        status = Status(job, False, self.protocol.parameters)
        statistics = status.statistics
        reporter = _Reporter(status)
        for turn in count():
            with self.selection.tables(self.protocol, status.activity) as tables:
                yield from _begin(tables)
                statistics.cut = tables.cut
                walker = self.sampler(tables, statistics, hash((self.seed, turn)), self.length)
                earlier_walks = status.walks
                set_aside = len(status.activity.set_aside)
                try:
                    for found in walker.run(self.walks - earlier_walks):
                        status.walks = earlier_walks + walker.walks
                        if found:
                            yield from _confirm(tables, found)
                        else:
                            yield from reporter.now_and_then(tables)
                        self.limits.check(statistics)
                        if statistics.generated >= self.rule_steps:
                            tables.observations.drop_rules()
                        is_enough = self._is_enough(status)
                        if len(status.activity.set_aside) > set_aside:  # tables report each violation only once
                            break
                        if (is_enough and not status.is_done) or tables.nodes.transitions > TABLE_TRANSITIONS:
                            break
                    else:
                        is_enough = True
                except LimitExceeded as reached:
                    status.stop = reached.stop
                    yield reporter.now(tables)
                    return
                except _Unconfirmed:
                    is_enough = self._is_enough(status)
                audits = round(MERGE_AUDITS * self.sampler.audit_share)
                _audit(tables, Random(self.seed), min(audits, tables.nodes.transitions // 4), audits)
                status.is_done = is_enough
                yield reporter.now(tables)
                reporter.carry(tables)
            if status.is_done and not (self.is_endless and walker.walks):
                return
            del tables, walker
            gc.collect()

    def _is_enough(self, status: Status) -> bool:
        return status.work >= self.steps or status.transitions >= self.transitions


class _Reporter:
    def __init__(self, status: Status) -> None:
        self._status = status
        self._due = 0.0
        self._earlier_transitions = 0

    def carry(self, tables: Tables) -> None:
        """Keep the counts of tables that are about to be replaced."""
        self._earlier_transitions += tables.nodes.transitions

    def now_and_then(self, tables: Tables) -> Iterator[Status]:
        self._status.transitions = self._earlier_transitions + tables.nodes.transitions
        if time.monotonic() >= self._due:
            yield self.now(tables)

    def now(self, tables: Tables) -> Status:
        self._due = time.monotonic() + REPORT_SECONDS
        status = self._status
        status.transitions = self._earlier_transitions + tables.nodes.transitions
        status.has_keys &= tables.nodes.has_keys
        return deepcopy(status)


def _begin(tables: Tables) -> Iterator[Counterexample]:
    """Yield the violations in the initial state. Raises: `ModelError` if there is no such state."""
    found = take_alarms(tables, None)
    if not found and not tables.can_leave_start:
        raise tables.no_initial_state()
    return (confirmed for candidate in found for confirmed in _confirm(tables, candidate))


def _audit(tables: Tables, random: Random, merges: int, repeats: int) -> None:
    """Test the memoised properties, and the state key on about so many merged histories and repeated inputs."""
    tables.nodes.audit_merges(random, merges)
    for idle in list(tables.idle.values())[:IDLE_KINDS]:
        tables.nodes.audit_idle(random, idle, repeats // 2 // len(tables.idle))
    tables.observations.audit(random, PROPERTY_AUDITS)
    tables.effects.settle()


def _confirm(tables: Tables, found: Found) -> Iterator[Counterexample]:
    found = _drop_unclaimed_faults(tables, found)
    claims = list(tables.claims(found.events))
    if tables.has_clocks:  # no states were merged, and the short trace is run again in full
        claims = list({tables.nodes.states[state].number: (history, state) for history, state in claims}.values())
    if not tables.nodes.audit(claims) and not tables.nodes.audit(claims):  # the audit may have had the rare reply
        raise _Unconfirmed
    steps = [tables.events[event].step for event in found.events]
    premise = find_premise(tables.system, steps, found.silence)
    counterexample = Counterexample(tables.system.protocol.parameters, found.name, steps, "", found.silence, premise)
    remaining = _make_room(tables, counterexample) if found.is_pruned else [counterexample]
    for confirmed in remaining:
        if premise or found.silence:  # one trace is enough, and the test of nodes that stay silent is long
            tables.activity.set_aside.add(premise or found.name)
        yield confirmed


def _drop_unclaimed_faults(tables: Tables, found: Found) -> Found:
    """Return a violation without the faults that the nodes do not claim to survive, if it does not need them."""
    assert tables.system.nodes is not None
    unclaimed = tables.system.nodes.unclaimed_faults
    events = [event for event in found.events if fault_of(tables.events[event].step) not in unclaimed]
    if len(events) == len(found.events) or found.silence or found.is_pruned:
        return found
    state = tables.first
    taken = list[int]()
    assert state is not None
    for event in events:
        after, broken = tables.take(state, event)
        tables.observations.alarms.clear()  # they belong to no walk
        if found.name in broken:
            return found._replace(events=[*taken, event])
        if after is not None:
            state = after
            taken.append(event)
    return found


def _make_room(tables: Tables, found: Counterexample) -> Iterator[Counterexample]:
    """Raise the bounds that prune a violation. Yield nothing if it was false only for the old ones."""
    selection = Selection(
        tuple(declared.name for declared in tables.problem.evaluator.properties), tables.system.without
    )
    protocol = tables.system.protocol
    problem = tables.problem
    for _ in range(MAX_RAISES):
        outcome = _retake(problem, found)
        if not isinstance(outcome, Cut):
            if outcome:
                yield found._replace(parameters=protocol.parameters, obstacle="")
            return
        found = found._replace(obstacle=outcome.bound)
        value = protocol.parameters.get(outcome.bound)
        if type(value) is not int:
            break
        values = max(value + 1, value**2), value + 1
        higher = (try_parameters(protocol, {outcome.bound: raised}, bound_names(protocol)) for raised in values)
        protocol = next(filter(None, higher), protocol)
        try:
            problem = selection.problem(protocol)
        except ModelError:  # an action would have too many arguments
            break
        assert problem.system.nodes is not None
        assert tables.system.nodes is not None
        problem.system.nodes.connection = tables.system.nodes.connection
    yield found


def _retake(problem: Problem, found: Counterexample) -> Cut | bool:
    """Return the bound that prunes a counterexample, or else whether it is one."""
    system = problem.system
    before = None
    state = None
    for step in (next(system.initial())[0], *found.steps):
        try:
            tried = system.take(state, step)
        except StepFailed as failed:
            return failed_step(failed, state).name == found.name
        if not isinstance(tried, Outcome):
            return tried or False
        before = state
        state = tried.state
    assert state is not None
    return any(
        finding.name == found.name for finding in check_transition(system, problem.evaluator, before, step, state)
    )
