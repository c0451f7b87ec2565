"""Straight walks, which start new nodes and never go back, so that no input is replayed.

A walk is a queue of what is due: the delivery of each message after a delay with a heavy tail, the next timer, and the
next operation of each client. It suits nodes whose states never repeat, on which a branch costs a whole history.
A partition is no step, since it only holds messages back.
"""

from __future__ import annotations

from collections import Counter, defaultdict, deque
from collections.abc import Generator, Iterator
from heapq import heappop, heappush
from itertools import count
from random import Random

from ....models.language import Fifo
from ....models.language.external import MAX_WAIT
from ....models.semantics import Kind
from ...core import Statistics
from .climate import Pace, draw_climate, draw_partition
from .events import UNTRACKED
from .node_table import Question
from .paths import Found, Path, list_events, take_alarms
from .sampler import Sampler
from .tables import Configuration, Tables
from .workload import Workload

TIMER, CLIENT = -1, -2
"""The entries of the queue other than deliveries."""

INVOKE = "invoke"
"""The action that begins an operation."""

BURST_GAP = 5
"""The longest mean time between the operations of a burst."""

IDLE_TURNS = 100
"""The entries in a row without a step, after which a walk ends."""

AFTER_PROGRESS = 40
"""The factor on the chance of a fault just after an answer or an election, when the nodes have most to lose."""

INTERRUPTION_RATE = 0.1
"""The chance that a crash interrupts a step with unsynced messages, in a walk with crashes."""

AUDIT_RATE, FIRST_AUDITS = 0.05, 20
"""The share of walks of which a reply is requested again in a new node, and the number of them in the first walk."""

Taking = Generator[Question | Found, None, bool]


class StraightWalker(Sampler):
    """The sampler of straight walks. `actions` has the events of the actions, by kind and node."""

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        super().__init__(tables, statistics, seed, length)
        self.workload = Workload(tables)
        self.periods: deque[int] = deque(maxlen=200)
        self.actions: defaultdict[str, defaultdict[int, list[int]]] = defaultdict(lambda: defaultdict(list))
        self.requests: defaultdict[str, defaultdict[int, list[int]]] = defaultdict(lambda: defaultdict(list))
        assert tables.system.nodes is not None
        if tables.system.nodes.has_clocks:  # each live node may be a process, and few stay in the processor's cache
            self.width = 1
        for number, events in enumerate(tables.actions):
            declined = tables.system.nodes.declined(number)
            for event in events:
                step = tables.events[event].step
                if step.name == INVOKE and self.workload.has_history and step.arguments:
                    self.requests[type(step.arguments[0]).__name__][number].append(event)
                elif step.name not in declined:
                    self.actions[step.title][number].append(event)

        self.reads = [
            kind for kind, events in self.requests.items() if self.workload.only_reads(min(events.values())[0])
        ]

    def _begin(self) -> Iterator[Question | Found]:
        return self._walk(is_first=not self.walks)

    def _walk(self, *, is_first: bool) -> Iterator[Question | Found]:
        tables, random = self._tables, Random(self._random.getrandbits(64))
        walk = _Walk(self, tables, random, self._taken)
        yield from walk.run(self._length)
        self._statistics.depth = max(self._statistics.depth, walk.steps + 1)
        tables.nodes.release(tables.locals.listed[local][0] for local in walk.state.locals)
        if is_first or random.random() < AUDIT_RATE:
            claims = list(tables.claims(list_events(walk.path)))
            # Most replies are empty, and would hide a difference.
            claims = [(history, state) for history, state in claims if tables.nodes.answers[state][history[1]].sent]
            chosen = claims[-1:] + random.sample(claims, min(len(claims), FIRST_AUDITS if is_first else 1))
            if wrong := next(tables.nodes.list_refuted(chosen), None):
                tables.nodes.explain(wrong)


class _Walk:
    """One walk. `path` has led to `state` in so many `steps`."""

    def __init__(self, walker: StraightWalker, tables: Tables, random: Random, taken: list[int]) -> None:
        assert tables.first is not None
        assert tables.system.nodes is not None
        self._walker = walker
        self._workload = walker.workload
        self._tables = tables
        self._tally = tables.activity.tally
        self._random = random
        self._taken = taken
        self._nodes = len(tables.actions)
        self._has_clocks = tables.system.nodes.has_clocks
        self._is_fifo = isinstance(type(tables.system.protocol).network, Fifo)
        self._climate = draw_climate(random, self._nodes, has_clients=bool(walker.requests))
        self._pace = Pace(random, self._climate.jumps, walker.periods)
        self._weights = {kind: random.choice((0.1, 1, 1, 3)) for kind in walker.actions}
        self._weights |= {kind: random.choice((1, 1, 2)) for kind in walker.requests}
        # With few different requests, a compare-and-set may succeed. With many, a stale value is seen for what it is.
        self._variety = random.choice((0.15, 1, 1, 1))
        self._used: Counter[tuple[object, ...]] = Counter()
        self.state = tables.first._replace(network=UNTRACKED) if tables.is_set else tables.first
        self.path: Path = None
        self.steps = 0
        self._is_over = False
        self._now = 0.0
        self._order = count()
        self._queue: list[tuple[float, int, int]] = []
        self._timers = 0
        self._operations = 0
        self._active_clients = 0
        self._is_probing = False
        self._awaited: dict[int, int] = {}
        """For each operation that a client waits for, the count of timers at which it goes on."""
        self._counted = Counter[str](), Counter[str]()
        self._leaders: list[tuple[int, object]] = []
        self._actor = random.randrange(self._nodes)
        self._has_progressed = False
        self._has_promised = False
        """Whether the last step has changed the fields of a node that replied, as when it votes."""
        self._blocked: frozenset[int] = frozenset()
        self._held: list[int] = []
        self._turns_to_heal = 0

    def run(self, length: int) -> Iterator[Question | Found]:
        """Take at most `length` steps."""
        random, climate = self._random, self._climate
        self._tally.walks += 1
        self._post(self._tables.first_messages)
        self._schedule(TIMER, random.expovariate(1 / climate.timer_gap))
        if self._walker.requests:
            self._schedule_clients(climate.clients)
        idle_turns = 0
        while self.steps < length and idle_turns < IDLE_TURNS and not self._is_over:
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
                yield from self._inject_faults(length)
            if self._walker.requests and self._operations >= self._workload.limit and not self._awaited:
                return

    def _schedule(self, entry: int, delay: float) -> None:
        heappush(self._queue, (self._now + delay, next(self._order), entry))

    def _schedule_clients(self, count: int) -> None:
        self._active_clients += count
        pause = self._climate.pause
        if self._has_clocks and self._next_timer() is None and self._random.random() < 0.7:
            pause = min(pause, 1)  # there is little to wait for
        start = self._random.expovariate(1 / pause)
        for _ in range(count):
            self._schedule(CLIENT, start)
            start += self._random.expovariate(1 / min(pause, BURST_GAP))

    def _next_timer(self) -> int | None:
        states = (self._tables.nodes.states[self._tables.locals.listed[local][0]] for local in self.state.locals)
        return min((state.timer for state in states if state.timer is not None), default=None)

    def _post(self, deliveries: list[int]) -> None:
        for event in deliveries:
            delay = self._random.lognormvariate(0, self._climate.spread)
            self._schedule(event, delay * self._climate.slowness[self._tables.channels[event]])

    def _deliver(self, event: int) -> Taking:
        tables, climate, chance = self._tables, self._climate, self._random.random()
        channel = tables.channels[event]
        if channel in self._blocked:
            self._held.append(event)
            return False
        is_local = channel % (self._nodes + 1) == 0
        if chance < climate.losses + climate.repeats and not is_local:
            if not tables.is_set:
                self._post([event])
                return (yield from self._disturb_network())
            if chance < climate.losses:
                return False
            self._post([event])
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
        random, tables = self._random, self._tables
        self._schedule(TIMER, random.expovariate(1 / self._climate.timer_gap))
        self._timers += 1
        self._free_clients([position for position, end in self._awaited.items() if end <= self._timers])
        if not self._has_clocks:
            return (yield from self._act())
        if self._walker.actions and random.random() < 0.3 and (yield from self._act()):
            return True
        next_timer = self._next_timer()
        is_early = any(entry >= 0 for _, _, entry in self._queue)
        if next_timer is None and not is_early and random.random() < 0.7:
            return False
        milliseconds = min(self._pace.draw(next_timer, is_early=is_early), MAX_WAIT)
        before = self.state.observation, len(self._queue)
        if not (yield from self._take(tables.wait(milliseconds))):
            return False
        self._pace.note(milliseconds, next_timer, is_silent=before == (self.state.observation, len(self._queue)))
        self._tally.milliseconds += milliseconds
        return True

    def _act(self) -> Taking:
        """Take an action other than an operation. Most are disabled, so try a few."""
        random, actions = self._random, self._walker.actions
        if not actions:
            return False
        for kind in random.choices([*actions], [self._weights[kind] for kind in actions], k=3):
            for events in random.sample([*actions[kind].values()], len(actions[kind])):
                if (yield from self._take(random.choice(events))):
                    return True
        return False

    def _invoke(self) -> Taking:
        random, requests = self._random, self._walker.requests
        if self._operations >= self._workload.limit:
            return False
        if self._workload.has_leaders and not self._leaders and random.random() < 0.9:
            self._schedule(CLIENT, random.expovariate(1 / self._climate.timer_gap))
            return False
        (kind,) = random.choices([*requests], [self._weights[kind] for kind in requests])
        if self._is_probing and self._walker.reads and random.random() < 0.85:
            kind = random.choice(self._walker.reads)
        number = random.choice([*requests[kind]])
        if self._leaders and random.random() < self._climate.to_leader:
            number, _ = random.choice(self._leaders)
        events = requests[kind].get(number, [])
        events = events[: max(2, round(self._variety * len(events)))]
        if events:
            event = min(random.choices(events, k=3), key=lambda drawn: self._used[self._arguments(drawn)])
            self._awaited[self._operations] = self._timers + self._climate.patience
            if (yield from self._take(event)):
                self._used[self._arguments(event)] += 1
                self._operations += 1
                return True
            del self._awaited[self._operations]
        self._schedule(CLIENT, random.expovariate(1 / self._climate.timer_gap))
        return False

    def _arguments(self, event: int) -> tuple[object, ...]:
        return self._tables.events[event].step.arguments

    def _free_clients(self, positions: list[int]) -> None:
        for position in positions:
            del self._awaited[position]
            self._active_clients -= 1
            if not self._climate.in_bursts:
                self._schedule_clients(1)
            elif not self._active_clients:
                self._is_probing = not self._is_probing or self._random.random() < 0.4
                self._schedule_clients(1 if self._is_probing else self._climate.clients)

    def _inject_faults(self, length: int) -> Iterator[Question | Found]:
        random = self._random
        factor = AFTER_PROGRESS if self._has_progressed else 1
        has_promised, self._has_progressed, self._has_promised = self._has_promised, False, False
        if has_promised and random.random() < self._climate.crashes * AFTER_PROGRESS:
            yield from self._crash({self._actor}, length)
        if random.random() < self._climate.partitions * min(factor, 3) and not self._blocked and self._nodes > 1:
            self._blocked = draw_partition(random, self._nodes, self._draw_victim())
            self._turns_to_heal = random.choice((10, 30, 60, 120))
            self._tally.partitions += 1
        if random.random() < self._climate.crashes * factor:
            victims = {self._draw_victim()}
            if random.random() < 0.5:  # a power failure, which may spare some nodes
                victims.update(random.sample(range(self._nodes), random.randint(self._nodes // 2 + 1, self._nodes)))
            yield from self._crash(victims, length)

    def _crash(self, victims: set[int], length: int) -> Iterator[Question | Found]:
        tables = self._tables
        for victim in sorted(victims):
            faults = [
                event for event in tables.faults(self.state.faults).steps if tables.events[event].target == victim
            ]
            if faults and self.steps < length:
                yield from self._take(self._random.choice(faults))

    def _draw_victim(self) -> int:
        """Return any node, but prefer a leader and the one that has just acted."""
        leaders = [number for number, _ in self._leaders]
        return self._random.choice([*range(self._nodes), self._actor, *leaders, *leaders])

    def _heal_if_due(self) -> None:
        self._turns_to_heal -= 1
        if self._turns_to_heal <= 0:
            held, self._held, self._blocked = self._held, [], frozenset()
            if not (self._climate.losses and self._tables.is_set):
                self._post(held)

    def _take(self, event: int) -> Taking:
        """Take a step, and return whether it was possible. One that fails or exceeds a bound ends the walk."""
        tables, before = self._tables, self.state
        if self._is_over or tables.receive(before.network, event) is None:
            return False
        for part in tables.parts_of(before, event):
            local = before.locals[tables.events[part].target]
            if part not in tables.moves[local] and (question := tables.fill(local, part)):
                yield question
                tables.fill(local, part)
            if (move := tables.moves[local][part]) is None:
                self._is_over = tables.has_failed(local, part)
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
            self._is_over = tables.faults(before.faults).allows(tables.events[event])
            self._tally.pruned += self._is_over
            return False
        sent = tables.sent_by(before, event)
        self._post(sent)
        self._has_promised = bool(sent and tables.events[event].envelope) and after.observation != before.observation
        self._advance(event, after)
        return True

    def _advance(self, event: int, after: Configuration) -> None:
        before, self.state, self.path = self.state, after, (self.path, event)
        given, observations = self._tables.events[event], self._tables.observations.listed
        self.steps += 1
        self._taken.append(event)
        self._tally.crashes += given.step.is_crash
        if given.target >= 0:
            self._actor = given.target
        if after.observation == before.observation:
            return
        earlier_leaders, self._leaders = self._leaders, self._workload.list_leaders(after)
        if elected := [leader for leader in self._leaders if leader not in earlier_leaders]:
            self._tally.elections += len(elected)
            self._has_progressed = True
        if self._workload.has_history and observations[after.observation][-1] != observations[before.observation][-1]:
            self._note_operations()

    def _note_operations(self) -> None:
        pending = self._workload.list_pending(self.state)
        self._free_clients([position for position in self._awaited if position not in pending])
        (old_invoked, old_answered), self._counted = self._counted, self._workload.count_operations(self.state)
        invoked, answered = self._counted
        self._tally.invoked.update(invoked - old_invoked)
        self._tally.answered.update(answered - old_answered)
        self._has_progressed |= answered.total() > old_answered.total()
