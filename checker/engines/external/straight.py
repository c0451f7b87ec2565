"""Straight walks, which start new nodes and never go back, so that no input is replayed.

A walk is a queue of what is due: the delivery of each message after a delay with a heavy tail, the next timer, and the
next operation of each client. It suits nodes whose states never repeat, on which a branch costs a whole history.
A partition is no step, since it only holds messages back.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Generator, Iterable, Iterator
from heapq import heappop, heappush
from itertools import count
from random import Random

from ....models.language import Fifo
from ...core import Statistics
from ...semantics import Kind
from ...semantics.node_recovery import RECOVERY
from .clients import Clients
from .climate import Pace, draw_climate, draw_partition
from .disturber import Chances, Disturber
from .events import UNTRACKED
from .node_table import Question
from .paths import Found, Path, list_events, take_alarms
from .sampler import Sampler
from .tables import Configuration, Tables
from .workload import Workload

TIMER, CLIENT = -1, -2
"""The entries of the queue other than deliveries."""

BURST_GAP = 5
"""The longest mean time between the operations of a burst."""

IDLE_TURNS = 30
"""The entries in a row without a step, after which a walk ends if no message is left."""

CRASH_FACTOR, PARTITION_FACTOR = 50, 3
"""The factors on the chance of a fault just after a write, an election or a promise, when there is most to lose."""

INTERRUPTION_RATE = 0.1
"""The chance that a crash interrupts a step with unsynced messages, in a walk with crashes."""

AUDIT_RATE, FIRST_AUDITS = 0.05, 8
"""The share of walks of which a reply is requested again in a new node, and the number of them in the first walk."""

RECOVERY_RATE = 0.25
"""The share of walks after which the nodes must answer again. That test costs about half as much as a walk."""

Taking = Generator[Question | Found, None, bool]
"""A part of a walk. It returns whether it has taken a step."""


class StraightWalker(Sampler):
    """The sampler of straight walks."""

    audit_share = 0.1  # they rely little on the key, and their histories are long

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        super().__init__(tables, statistics, seed, length)
        self._workload = Workload(tables)
        self._periods: deque[int] = deque(maxlen=200)
        self._chances: Chances = {}
        if tables.has_clocks:  # each live node may be a process, and few stay in the processor's cache
            self.width = 1

    def _begin(self) -> Iterator[Question | Found]:
        return self._walk(is_first=not self.walks)

    def _walk(self, *, is_first: bool) -> Iterator[Question | Found]:
        tables, random = self._tables, Random(self._random.getrandbits(64))
        walk = _Walk(tables, self._workload, random, self._periods, self._chances, self._length, self._taken)
        yield from walk.run()
        self._statistics.depth = max(self._statistics.depth, walk.steps + 1)
        tables.nodes.release(tables.locals.listed[local][0] for local in walk.state.locals)
        if is_first or random.random() < AUDIT_RATE:
            claims = list(tables.claims(list_events(walk.path)))
            # Most replies are empty, and would hide a difference.
            claims = [(history, state) for history, state in claims if tables.nodes.answers[state][history[1]].sent]
            chosen = claims[-1:] + random.sample(claims, min(len(claims), FIRST_AUDITS if is_first else 1))
            if wrong := next(tables.nodes.list_refuted(chosen), None):
                tables.nodes.explain(wrong)
        may_test = tables.has_clocks and not walk.is_over and RECOVERY not in tables.activity.set_aside
        if may_test and random.random() < RECOVERY_RATE and (silence := tables.find_silence(walk.state, walk.sent)):
            yield Found(RECOVERY, list_events(walk.path), silence=silence)


class _Walk:
    """One walk of at most `length` steps, whose events it adds to `taken`.

    `path` has led to `state` in `steps`, and has `sent` some deliveries. It `is_over` after a failure or a bound.
    """

    def __init__(
        self,
        tables: Tables,
        workload: Workload,
        random: Random,
        periods: deque[int],
        chances: Chances,
        length: int,
        taken: list[int],
    ) -> None:
        assert tables.first is not None
        self.state = tables.first._replace(network=UNTRACKED) if tables.is_set else tables.first
        self.path: Path = None
        self.steps = 0
        self.sent = set(tables.first_messages)
        self._tables = tables
        self._workload = workload
        self._tally = tables.activity.tally
        self._random = random
        self._length = length
        self._taken = taken
        self._nodes = len(tables.actions)
        self._is_fifo = isinstance(type(tables.system.protocol).network, Fifo)
        self._climate = draw_climate(
            random, self._nodes, has_clients=bool(workload.requests), has_clocks=tables.has_clocks
        )
        self._disturber = Disturber(tables, chances, random, self._climate)
        self._pace = Pace(random, self._climate.jumps, periods)
        self._clients = Clients(tables, workload, random, self._climate)
        self._weights = [random.choice((0.1, 1, 1, 3)) for _ in workload.actions]
        self.is_over = False
        self._now = 0.0
        self._order = count()
        self._queue: list[tuple[float, int, int]] = []
        self._leaders = workload.list_leaders(self.state)
        self._actor = random.randrange(self._nodes)
        self._crashed: set[int] = set()
        self._has_progressed = False
        self._promiser: int | None = None
        """The node that may just have promised something: it has changed its fields and replied, or served a read."""
        self._blocked: frozenset[int] = frozenset()
        self._held: list[int] = []
        self._turns_to_heal = 0

    def run(self) -> Iterator[Question | Found]:
        self._tally.walks += 1
        self._post(self._tables.first_messages)
        self._schedule_after_gap(TIMER)
        self._start_clients(self._climate.clients)
        idle_turns = 0
        while self.steps < self._length and not (self.is_over or self._clients.are_done):
            if idle_turns >= IDLE_TURNS and not self._skip_idle_time():
                return
            self._now, _, entry = heappop(self._queue)
            if entry == TIMER:
                has_stepped = yield from self._fire_timer()
            elif entry == CLIENT:
                has_stepped = yield from self._invoke()
            else:
                has_stepped = yield from self._deliver(entry)
            idle_turns = 0 if has_stepped else idle_turns + 1
            if self._blocked:
                self._heal_if_due()
            if has_stepped:
                yield from self._inject_faults()

    def _skip_idle_time(self) -> bool:
        """Put the next message first, since no timer or client can do anything. Return whether there is one."""
        if self._held:
            self._turns_to_heal = 0
            self._heal_if_due()
        due = min((time for time, _, entry in self._queue if entry >= 0), default=None)
        if due is None:
            return False
        others = [entry for _, _, entry in self._queue if entry < 0]
        self._now, self._queue = due, sorted(item for item in self._queue if item[2] >= 0)
        for entry in others:
            self._schedule_after_gap(entry)
        return True

    def _schedule(self, entry: int, delay: float) -> None:
        heappush(self._queue, (self._now + delay, next(self._order), entry))

    def _schedule_after_gap(self, entry: int) -> None:
        self._schedule(entry, self._random.expovariate(1 / self._climate.timer_gap))

    def _post(self, deliveries: Iterable[int]) -> None:
        for event in deliveries:
            delay = self._random.lognormvariate(0, self._climate.spread)
            self._schedule(event, delay * self._climate.slowness[self._tables.channels[event]])

    def _deliver(self, event: int) -> Taking:
        tables, climate, chance = self._tables, self._climate, self._random.random()
        channel = tables.channels[event]
        if channel in self._blocked:
            self._held.append(event)
            return False
        sender, receiver = divmod(channel, self._nodes)
        if chance < climate.losses + climate.repeats and sender != receiver:
            if tables.is_set and chance < climate.losses:
                return False
            self._post([event])
            if not tables.is_set:
                return (yield from self._disturb_network())
        if self._is_fifo:
            heads = (head.message for head in tables.network.deliverable(self.state.network))
            event = next((head for head in heads if tables.channels[head] == channel), event)
        return (yield from self._take(event))

    def _disturb_network(self) -> Taking:
        """Lose or repeat a message of a `Bag` or a `Fifo`, or break a connection, if the network allows that."""
        tables = self._tables
        offered = tables.network_events(self.state.network)
        faults = [event for event in offered if tables.events[event].step.kind is not Kind.RECEIVE]
        return bool(faults) and (yield from self._take(self._random.choice(faults)))

    def _fire_timer(self) -> Taking:
        self._schedule_after_gap(TIMER)
        self._start_clients(self._clients.lose_patience())
        if not self._tables.has_clocks:
            return (yield from self._act())
        if self._workload.actions and self._random.random() < 0.3 and (yield from self._act()):
            return True
        return (yield from self._wait())

    def _next_timer(self) -> int | None:
        states = (self._tables.node_state(self.state, number) for number in range(self._nodes))
        return min((state.timer for state in states if state.timer is not None), default=None)

    def _wait(self) -> Taking:
        next_timer, is_early = self._next_timer(), any(entry >= 0 for _, _, entry in self._queue)
        if next_timer is None and not is_early and self._random.random() < 0.7:
            return False
        milliseconds = self._pace.draw(next_timer, is_early=is_early)
        before = self.state.observation, len(self._queue)
        if not (yield from self._take(self._tables.wait(milliseconds))):
            return False
        self._pace.note(milliseconds, next_timer, is_silent=before == (self.state.observation, len(self._queue)))
        self._tally.milliseconds += milliseconds
        return True

    def _act(self) -> Taking:
        """Take an action other than an operation. Most are disabled, so try a few."""
        random, actions = self._random, self._workload.actions
        for kind in random.choices([*actions], self._weights, k=3) if actions else ():
            for events in random.sample([*actions[kind].values()], len(actions[kind])):
                if (yield from self._take(random.choice(events))):
                    return True
        return False

    def _start_clients(self, clients: int) -> None:
        if not (clients and self._workload.requests):
            return
        pause = self._climate.pause
        if self._tables.has_clocks and self._next_timer() is None and self._random.random() < 0.7:
            pause = min(pause, 1)  # there is little to wait for
        start = self._random.expovariate(1 / pause)
        for _ in range(clients):
            self._schedule(CLIENT, start)
            start += self._random.expovariate(1 / min(pause, BURST_GAP))

    def _invoke(self) -> Taking:
        if not self._clients.has_room:
            return False
        event = self._clients.draw_request([*self._leaders])
        if event is not None and (yield from self._take(event)):
            return True
        self._schedule_after_gap(CLIENT)
        return False

    def _inject_faults(self) -> Iterator[Question | Found]:
        random, climate, has_progressed = self._random, self._climate, self._has_progressed
        partitions = climate.partitions * (PARTITION_FACTOR if has_progressed else 1)
        if random.random() < partitions and not self._blocked and self._nodes > 1:
            self._blocked = draw_partition(random, self._nodes, self._draw_victim())
            self._turns_to_heal = random.choice((10, 30, 60, 120))
            self._tally.partitions += 1
        victims = set()
        if self._promiser is not None and random.random() < climate.crashes * CRASH_FACTOR / 2:
            victims.add(self._promiser)
        if random.random() < climate.crashes * (CRASH_FACTOR if has_progressed else 1):
            victims.add(self._draw_victim())
            if random.random() < 0.5:  # a power failure, which may spare some nodes
                victims.update(random.sample(range(self._nodes), random.randint(self._nodes // 2 + 1, self._nodes)))
        for victim in sorted(victims):
            yield from self._crash(victim)

    def _crash(self, victim: int) -> Iterator[Question | Found]:
        if crashes := self._tables.list_crashes(self.state, victim):
            yield from self._take(self._random.choice(crashes))

    def _draw_victim(self) -> int:
        """Return any node, but prefer a leader and the one that has just acted."""
        return self._random.choice([*range(self._nodes), self._actor, *self._leaders, *self._leaders])

    def _heal_if_due(self) -> None:
        self._turns_to_heal -= 1
        if self._turns_to_heal <= 0:
            held, self._held, self._blocked = self._held, [], frozenset()
            if not (self._climate.losses and self._tables.is_set):
                self._post(held)

    def _take(self, event: int) -> Taking:
        """Take a step if it is possible, with any fault that meets it."""
        if not self._tables.has_clocks:
            return (yield from self._take_alone(event))
        for disturbance in self._disturber.draw(self.state, event):
            yield from self._take_alone(disturbance)
        before = self.state
        if not (yield from self._take_alone(event)):
            return False
        for stopped in self._disturber.follow(before, event, self.state):
            yield from self._crash(stopped)
        return True

    def _take_alone(self, event: int) -> Taking:
        """Take one step if it is possible. One that fails or exceeds a bound ends the walk."""
        tables, before = self._tables, self.state
        if self.is_over or self.steps >= self._length or tables.receive(before.network, event) is None:
            return False
        if not tables.faults(before.faults).allows(tables.events[event]):
            return False
        for part in tables.parts_of(before, event):
            local = before.locals[tables.events[part].target]
            if part not in tables.moves[local] and (question := tables.fill(local, part)):
                yield question
                tables.fill(local, part)
            if (move := tables.moves[local][part]) is None:
                self.is_over = tables.has_failed(local, part)
                yield from take_alarms(tables, (self.path, event))
                return False
            if move.interruptions and self._climate.crashes and self._random.random() < INTERRUPTION_RATE:
                variant = self._random.choice(move.interruptions)
                if tables.faults(before.faults).allows(tables.events[variant]):
                    event = variant
        after, _ = tables.take(before, event)
        if tables.observations.alarms:
            yield from take_alarms(tables, (self.path, event))
        if after is None:
            self.is_over = True
            self._tally.pruned += 1
            return False
        self._advance(event, after)
        return True

    def _advance(self, event: int, after: Configuration) -> None:
        before, self.state, self.path = self.state, after, (self.path, event)
        given, sent = self._tables.events[event], self._tables.sent_by(before, event)
        self._post(sent)
        self.sent.update(sent)
        self.steps += 1
        self._taken.append(event)
        if given.step.is_crash:
            self._tally.crashes += 1
            self._crashed.add(given.target)
        if given.target >= 0:
            self._actor = given.target
        self._has_progressed, self._promiser = False, None
        if after.observation == before.observation:
            return
        earlier_leaders, self._leaders = self._leaders, self._workload.list_leaders(after)
        elections = len(self._leaders.items() - earlier_leaders.items())
        self._tally.elections += elections
        self._has_progressed = elections > 0
        observations = self._tables.observations.listed
        if self._workload.has_history and observations[after.observation][-1] != observations[before.observation][-1]:
            starting, answered = self._clients.follow(after, sorted(self._crashed))
            self._start_clients(starting)
            self._has_progressed |= any(kind not in self._workload.reads for kind in answered)
            if answered and given.envelope and not self._has_progressed:  # the sender may have granted a lease
                self._promiser = given.envelope.source
        elif sent and given.envelope:
            self._promiser = given.target
