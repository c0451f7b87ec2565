"""The transition system during recovery: no faults, no ghost state, and raised bounds.

Local states and messages are interned as integers, and a process's steps are cached by local state. A step of the
cluster is then a few table lookups, and the model's code runs once for each distinct local step.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from enum import Enum, auto
from functools import cache, cached_property, partial, reduce
from itertools import chain, combinations, tee
from operator import or_
from typing import Any, NamedTuple, assert_never

from ....models.language import Bag, Fifo, ModelError, Protocol, Ref
from ....models.language.errors import place_of
from ....models.language.fields import StorageClass
from ....models.language.recovery import RecoveryGoal
from ..domains import Domain, IntDomain, OutOfDomainError, SequenceDomain
from ..faults import ByzantineSemantics, CrashSemantics, PartitionSemantics
from ..inbox import Guarded
from ..local_transitions import Attempt, Effect
from ..raised_states import RaisedStates
from ..state import Envelope, Locals, State, pad_maps
from ..steps import Cut, Outcome, Step, StepFailed
from ..system import System
from .down import DownFields
from .hearing import DEAF, HeardSets, Hearing, Pending
from .interned import Interned
from .predicates import Down, GoalPredicates, WatchedPredicates
from .scope import UNRESTRICTED, RecoveryScope
from .silenced import SilencedSenders
from .steps import RecoveryStep, RecoverySteps

Node = tuple[int, ...]
"""The local state of each process, followed by the shared fields."""

Queue = tuple[int, ...]
"""The messages in flight."""

Point = tuple[Node, Queue]
"""A state during recovery."""

FAILED_STEP = "a failing step"
"""The entry of `pruned` for a step that raises. Reporting it is left to the safety search."""

OVERFLOW = "a literal range"
"""The same for a step that takes a value out of one. Machine code does not tell the two apart."""


class Status(Enum):
    """The part of a local state that exists only during recovery."""

    FRESH = auto()
    RELAYED = auto()
    """It only sent messages for a request, and gets no other until it has stopped taking them."""
    PROBED = auto()
    """It accepted a request, and gets no other until it has stopped accepting them."""
    SERVED = auto()
    """It accepted a request earlier, and may get another."""
    DOWN = auto()
    FAULTY = auto()
    """It is Byzantine, and stays silent."""


class Local(NamedTuple):
    """The state of process `number`. The number after the last process stands for the shared fields.

    Their entry also has the messages that can be `heard`, as a mask of `HeardSets`.
    """

    number: int
    fields: Locals
    status: Status
    heard: int = 0


class Move(NamedTuple):
    """A step and its effect: the new local state of process `number`, the messages sent and the peers disconnected."""

    step: Step
    number: int
    local: int
    sent: Queue = ()
    disconnected: tuple[int, ...] = ()


_ACCEPTED = (Status.PROBED, Status.SERVED)
_ABSENT = (Status.DOWN, Status.FAULTY)
_BUSY = (Status.PROBED, Status.RELAYED)
_ACCEPTING = {Status.FRESH: Status.SERVED, Status.RELAYED: Status.PROBED}
_RELEASED = {Status.PROBED: Status.SERVED, Status.RELAYED: Status.FRESH}

Actions = list[tuple[RecoveryStep, Move | Cut]]


class RecoverySystem:
    """The steps of a protocol that may lead to a goal. `pruned` collects the bounds that removed a step.

    `failure` is the first step that raised an error, other than by exceeding a literal range.

    A request counts as accepted once it changes a field that is not a ghost, directly or through the messages that it
    causes. `has_idle_request` is set when one was enabled and changed none directly.

    `origin` is the system whose states it starts from, and `states` translates them. `wider` is as in
    `SilencedSenders`. Values may exceed their literal ranges by `slack`.
    """

    def __init__(
        self,
        protocol: Protocol,
        goal: RecoveryGoal,
        scope: RecoveryScope = UNRESTRICTED,
        origin: System | None = None,
        wider: Protocol | None = None,
        slack: int = 0,
    ) -> None:
        self.system = System(protocol, scope.without)
        self.system.moves.slack = slack
        self.system.moves.spares_ghosts = _has_ghost_with_literal_range(self.system)
        self.goal = goal
        self.scope, self.origin, self.wider = scope, origin, wider
        self.steps = RecoverySteps(self.system, goal)
        origin, stored = origin or self.system, scope.bounds.stored if scope.bounds else None
        self.states = RaisedStates(origin, self.system, stored)
        self.silenced = SilencedSenders(self.system, goal, wider, stored)
        self.down_fields = DownFields(self.system, origin, has_protocol_steps=bool(self.steps.listed[-1]))
        self.predicates = GoalPredicates(self.system, goal, self.down_fields)
        network = type(protocol).network
        self.is_ordered = isinstance(network, Fifo)
        self.keeps_messages = self.is_ordered or goal.reliable
        count = self.system.shape.resolver.count
        copies = network.copies if isinstance(network, Bag) else 1
        self.copies = None if self.is_ordered or copies is None else count(copies, 1)[0]
        self.pruned: set[str] = set()
        self.failure: StepFailed | None = None
        self.has_idle_request = False
        self.locals, self.messages = Interned[Local](), Interned[Pending]()
        self._shared = len(self.system.refs)
        self._initial = [self.system.shape.shapes[ref.cluster].initial for ref in self.system.refs]
        self._ends = cache(self._find_ends)
        self.lift = cache(self._lift_fields)
        self._take_down = cache(self._lift_down)
        self._hears = self.system.shape.hears
        self.heard_sets, self._deaf = HeardSets(self.system.refs), (DEAF,) * self._shared
        self._heard_bit = cache(lambda message: self.heard_sets.mask([self.messages.value[message]]))
        self._is_handled = cache(self._has_handler)
        self._attempts = cache(self._attempt_actions)
        self._own_actions = cache(self._run_actions)
        self._own_receipt = cache(self._run_handler)
        self._receivers = cache(self._find_receivers)
        self.silenced_receivers = cache(self._find_silenced_receivers)
        self._takes_requests = cache(self._try_requests)
        self.is_goal = cache(self._evaluate_goal)

    @cached_property
    def watched_predicates(self) -> WatchedPredicates:
        """The same as `predicates`, but slower, and with a record of the fields that they read."""
        return WatchedPredicates(self.system, self.goal, self.down_fields)

    def starts(self, state: State, choices: Iterable[Down]) -> dict[Down, Point]:
        """Return the point at which recovery starts, for each choice that meets the goal's precondition.

        The state must be one of this system, except that its maps may lack keys which have the default.
        """
        faulty = self.system.faulty(state)
        statuses = (Status.FAULTY if ref in faulty else Status.FRESH for ref in self.system.refs)
        lifted = map(self.lift, range(self._shared), state.processes, statuses, strict=False)
        node = (*lifted, self.lift_shared(state.shared, Status.FRESH))
        allowed = self.predicates.select_applicable(self.decode(node), choices)
        return {down: self._start(state, node, down) for down in allowed}

    def _start(self, state: State, node: Node, down: Down) -> Point:
        absent = {self.system.number(ref) for ref in down}
        node = tuple(self._take_down(local) if number in absent else local for number, local in enumerate(node))
        held = self.system.network_semantics.contents(state.network) if self.keeps_messages else ()
        point = self._post(node, (), tuple(self.messages[Pending(envelope)] for envelope in held))
        if self.goal.forwarded:
            signatures = tuple(
                self.messages[Pending(envelope)] for envelope in self._find_signatures(state, node, down)
            )
            point = (*point[0][:-1], self._add_heard(point[0][-1], signatures)), point[1]
        return point[0], self.normalise(point[1])

    def _lift_down(self, local: int) -> int:
        number, fields, _, _ = self.locals.value[local]
        return self.lift(number, self.down_fields.take_down(number, fields), Status.DOWN)

    def _find_signatures(self, state: State, node: Node, down: Down) -> Iterator[Envelope]:
        """Yield every signature, real or forged, of the messages that the goal says are forwarded."""
        forwarded = self.predicates.find_forwarded(self.decode(node), down)
        yield from (envelope for envelope in self.system.under_way(state) if envelope.message in forwarded)
        yield from (Envelope(ref, ref, message) for ref in self.system.faulty(state) for message in forwarded)

    def translate(self, point: Point, other: RecoverySystem) -> Point:
        """Return a state of a system with less headroom as a state of this one."""
        *processes, shared = (other.locals.value[local] for local in point[0])
        heard = self.heard_sets.mask(other.heard_sets.messages(shared.heard))
        lifted = (self.lift(local.number, local.fields, local.status) for local in processes)
        node = (*lifted, self.lift_shared(shared.fields, shared.status, heard))
        return node, self.normalise(tuple(self.messages[other.messages.value[number]] for number in point[1]))

    def _lift_fields(self, number: int, fields: Locals, status: Status) -> int:
        return self.locals[Local(number, tuple(map(pad_maps, fields, self._initial[number], strict=False)), status)]

    def lift_shared(self, fields: Locals, status: Status, heard: int = 0) -> int:
        """Intern the shared fields, without the values of ghosts."""
        shape, ghosts = self.system.shape, self.predicates.ghosts
        parts = zip(shape.fields, fields, shape.initial, strict=True)
        kept = tuple(blank if field.name in ghosts else pad_maps(value, blank) for field, value, blank in parts)
        return self.locals[Local(self._shared, kept, status, heard)]

    def decode(self, node: Node) -> State:
        """Return the state of a node, with no messages, and no faults other than its Byzantine processes."""
        fields = [self.locals.value[local].fields for local in node]
        return self.assemble(fields, frozenset(self._with_status(node, Status.FAULTY)))

    def assemble(self, fields: Sequence[Locals], faulty: frozenset[Ref[Any]]) -> State:
        """Return the state with these fields of each process and then of the protocol, as `decode` does."""
        faults = []
        for fault in self.system.fault_semantics:
            if isinstance(fault, ByzantineSemantics):
                faults.append((0, faulty.intersection(fault.targets)))
            elif isinstance(fault, CrashSemantics | PartitionSemantics):
                faults.append(fault.fresh())
            else:
                assert_never(fault)
        return State(fields[-1], tuple(fields[:-1]), self.system.network_semantics.empty(), tuple(faults), frozenset())

    def down(self, node: Node) -> list[Ref[Any]]:
        """Return the processes that stay down."""
        return self._with_status(node, Status.DOWN)

    def _with_status(self, node: Node, status: Status) -> list[Ref[Any]]:
        return [ref for ref, local in zip(self.system.refs, node, strict=False) if self._status(local) is status]

    def hearings(self, node: Node) -> tuple[Hearing, ...]:
        """Return what each process can hear."""
        if not self._hears:
            return self._deaf
        return self.heard_sets.hearings(self.locals.value[node[-1]].heard)

    def _status(self, local: int) -> Status:
        return self.locals.value[local].status

    def lacks_probe(self, node: Node) -> bool:
        """Return whether the goal needs a new request, and none was accepted."""
        return self.goal.probe and not any(self._status(local) in _ACCEPTED for local in node)

    def _evaluate_goal(self, node: Node) -> bool:
        return not self.lacks_probe(node) and self.predicates.is_reached(self.decode(node), self.down(node))

    def actions(self, node: Node, *, with_fewer_senders: bool = False) -> Iterator[Move]:
        """Yield the moves of the enabled actions, with timers last. `is_timer_reset` explains the option."""
        own = chain(map(self._own_actions, node, self.hearings(node), strict=False), [self._protocol_actions(node)])
        # Every message that is heard means new work for each process, and a search usually takes the first move.
        passes = tee(own) if self._hears else [[*own]] * 2
        for is_timer, lists in zip((False, True), passes, strict=True):
            for number, actions in enumerate(lists):
                moves = [move for step, move in actions if step.is_timer is is_timer]
                if moves and not (is_timer and self.is_timer_reset(node, number, with_fewer_senders)):
                    yield from filter(None, map(self._unless_pruned, moves))

    def action(self, node: Node, number: int, step: RecoveryStep) -> Move | None:
        """Return the move of one action, if `actions` has it."""
        status = self._status(node[number])
        if status in _ABSENT or (step.is_probe and status in _BUSY):
            return None
        if step.is_timer and self.is_timer_reset(node, number):
            return None
        if number == self._shared:
            return self._unless_pruned(self._run_protocol_action(node, step))
        attempt = self.system.moves.attempt(step.step, number, self.locals.value[node[number]].fields)
        return self._unless_pruned(self._run_action(node[number], self.hearings(node)[number], step, attempt))

    def is_timer_reset(self, node: Node, number: int, with_fewer_senders: bool = False) -> bool:
        """Return whether the goal's timer rule disables the timers of a process.

        With the option, it must also do so for each subset of the senders, which hearing less could leave. Reaching a
        bound must not let a timer fire, so the rule is also asked about the senders that a bound has silenced.
        """
        if self.goal.resets_timer is None or number == self._shared:
            return False
        hearings = self.hearings(node)
        senders = self._list_senders(node, number, map(self._receivers, node, hearings, strict=False))
        resets = partial(self.predicates.resets_timer, self.decode(node), self.down(node), number)
        if with_fewer_senders and self._hears:
            subsets = (some for count in range(len(senders) + 1) for some in combinations(senders, count))
            return all(resets(frozenset(some)) for some in subsets)
        if resets(frozenset(senders)):
            return True
        silenced = self._list_senders(node, number, map(self.silenced_receivers, node, hearings, strict=False))
        return not set(silenced) <= set(senders) and resets(frozenset([*senders, *silenced]))

    def _list_senders(self, node: Node, number: int, receivers: Iterable[set[int]]) -> list[Ref[Any]]:
        reached = zip(self.system.refs, node, receivers, strict=False)
        return [ref for ref, local, targets in reached if local != node[number] and number in targets]

    def _find_receivers(self, local: int, hearing: Hearing) -> set[int]:
        moves = (move for _, move in self._own_actions(local, hearing) if isinstance(move, Move))
        return {self._ends(message)[1] for move in moves for message in move.sent}

    def _find_silenced_receivers(self, local: int, hearing: Hearing) -> set[int]:
        number, fields, status, _ = self.locals.value[local]
        is_pruned = any(isinstance(move, Cut) for _, move in self._own_actions(local, hearing))
        if status in _ABSENT or not (is_pruned or self.silenced.has_silent_bounds):
            return set()
        return self.silenced.find_receivers(number, fields, hearing.inbox, takes_requests=status not in _BUSY)

    def _unless_pruned(self, move: Move | Cut | None) -> Move | None:
        if isinstance(move, Cut):
            self.pruned.add(move.bound)
            return None
        return move

    def _attempt_actions(self, local: int) -> list[tuple[RecoveryStep, Attempt]]:
        """Return the actions of a local state that some inbox may enable."""
        number, fields, status, _ = self.locals.value[local]
        steps = (step for step in self.steps.possible(number, fields) if not (step.is_probe and status in _BUSY))
        tried = ((step, self.system.moves.attempt(step.step, number, fields)) for step in steps)
        if status in _ABSENT:
            return []
        return [(step, attempt) for step, attempt in tried if attempt is not None]

    def _run_actions(self, local: int, hearing: Hearing) -> Actions:
        self.system.moves.lookups += len(self._attempts(local))
        moves = ((step, self._run_action(local, hearing, step, attempt)) for step, attempt in self._attempts(local))
        return [(step, move) for step, move in moves if move is not None]

    def _run_action(self, local: int, hearing: Hearing, action: RecoveryStep, attempt: Attempt) -> Move | Cut | None:
        effect = attempt.given(hearing.inbox) if isinstance(attempt, Guarded) else attempt
        if effect is None:
            return None
        number, fields, status, _ = self.locals.value[local]
        if action.is_retransmission and isinstance(effect, Effect) and effect.fields != fields:
            raise self._make_retransmission_error(action.step, number)
        if not action.is_probe:
            return self._continue(local, hearing, action.step, effect)
        if not isinstance(effect, Effect) or self.changes(number, fields, effect):
            return self._make_move(action.step, number, hearing, effect, Status.PROBED)
        self.has_idle_request = True
        if not effect.sent:
            return None
        relayed = Status.PROBED if status in _ACCEPTED else Status.RELAYED
        return self._make_move(action.step, number, hearing, effect, relayed, relays=True)

    def _continue(
        self, local: int, hearing: Hearing, step: Step, effect: Effect | Cut | StepFailed, relays: bool = False
    ) -> Move | Cut:
        """Return the move of a step that is no request. It `relays` one if it receives or must hear such a message."""
        number, fields, status, _ = self.locals.value[local]
        if hearing.plain and not relays:
            relays = self.system.moves.execute(step, number, fields, inbox=hearing.plain) is None
        if relays and isinstance(effect, Effect) and self.changes(number, fields, effect):
            status, relays = _ACCEPTING.get(status, status), False
        return self._make_move(step, number, hearing, effect, status, relays=relays)

    def changes(self, number: int, fields: Locals, effect: Effect) -> bool:
        """Return whether a step of a process changes a field that is not a ghost."""
        shape = self.system.shape.shapes[self.system.refs[number].cluster]
        parts = zip(shape.keeping, fields, effect.fields, strict=True)
        return any(keeping is not StorageClass.GHOST and old != new for keeping, old, new in parts)

    def _make_retransmission_error(self, step: Step, number: int) -> ModelError:
        method = getattr(self.system.shape.classes[self.system.refs[number].cluster], step.name)
        return ModelError(
            "retransmission-changes-state",
            f"the retransmission {step.name} changes a field",
            place=place_of(method),
            because="a retransmission only sends a message again",
            instead="declare it with @action",
        )

    def _make_move(
        self,
        step: Step,
        number: int,
        hearing: Hearing,
        effect: Effect | Cut | StepFailed,
        status: Status,
        *,
        relays: bool = False,
    ) -> Move | Cut:
        if not isinstance(effect, Effect):
            return effect if isinstance(effect, Cut) else self._prune(effect)
        if status in _BUSY and not self._takes_requests(number, effect.fields, hearing):
            status = _RELEASED[status]
        sent = tuple([self.messages[Pending(envelope, relays)] for envelope in effect.sent])
        local = self.locals[Local(number, effect.fields, status)]
        return Move(step, number, local, sent, tuple(map(self.system.number, effect.cut)))

    def _prune(self, failed: StepFailed) -> Cut:
        if isinstance(failed.cause, OutOfDomainError) and failed.cause.excess:
            return Cut(OVERFLOW)
        self.failure = self.failure or failed
        return Cut(FAILED_STEP)

    def _try_requests(self, number: int, fields: Locals, hearing: Hearing) -> bool:
        probes = (step.step for step in self.steps.possible(number, fields) if step.is_probe)
        effects = (self.system.moves.execute(step, number, fields, inbox=hearing.inbox) for step in probes)
        return any(
            effect.sent or self.changes(number, fields, effect) if isinstance(effect, Effect) else effect is not None
            for effect in effects
        )

    def _protocol_actions(self, node: Node) -> Actions:
        steps = self.steps.possible(self._shared, self.locals.value[node[-1]].fields)
        moves = ((step, self._run_protocol_action(node, step)) for step in steps)
        return [(step, move) for step, move in moves if move is not None]

    def _run_protocol_action(self, node: Node, action: RecoveryStep) -> Move | Cut | None:
        _, _, status, heard = self.locals.value[node[-1]]
        self.system.moves.runs += 1
        tried = self.system.run_protocol_step(self.decode(node), action.step)
        if isinstance(tried, StepFailed):
            return self._prune(tried)
        if not isinstance(tried, Outcome):
            return tried
        local = self.lift_shared(tried.state.shared, status, heard)
        if action.is_probe and local == node[-1]:
            self.has_idle_request = True
        elif action.is_probe:
            local = self.lift_shared(tried.state.shared, Status.SERVED, heard)
        return Move(action.step, self._shared, local)

    def receipt(self, node: Node, message: int) -> Move | None:
        """Return the move that delivers a message, or None if it cannot be delivered."""
        target = self._ends(message)[1]
        return self._unless_pruned(self._own_receipt(node[target], message, self.hearings(node)[target]))

    def _run_handler(self, local: int, message: int, hearing: Hearing) -> Move | Cut | None:
        number, fields, status, _ = self.locals.value[local]
        envelope, relays = self.messages.value[message]
        effect = None if status in _ABSENT else self.system.moves.receipt(number, fields, envelope, hearing.inbox)
        if effect is None or not self.system.takes(effect[0].title):
            return None
        return self._continue(local, hearing, *effect, relays)

    def _find_ends(self, message: int) -> tuple[int, int]:
        envelope = self.messages.value[message].envelope
        return self.system.number(envelope.source), self.system.number(envelope.target)

    def apply(self, node: Node, queue: Queue, move: Move) -> Point:
        """Take a move. Its messages are appended, except those to a process that is down or faulty."""
        _, number, local, sent, disconnected = move
        if disconnected:
            broken = {ends for peer in disconnected for ends in ((number, peer), (peer, number))}
            queue = tuple(message for message in queue if self._ends(message) not in broken)
        node = (*node[:number], local, *node[number + 1 :])
        return self._post(node, queue, sent) if sent else (node, queue)

    def _post(self, node: Node, queue: Queue, sent: Queue) -> Point:
        sent = tuple([m for m in sent if self._status(node[self._ends(m)[1]]) not in _ABSENT])
        if not self._hears:
            return node, queue + sent
        return (*node[:-1], self._add_heard(node[-1], sent)), (*queue, *filter(self._is_handled, sent))

    def _has_handler(self, message: int) -> bool:
        _, target, content = self.messages.value[message].envelope
        return type(content) in self.system.shape.shapes[target.cluster].handlers

    def _add_heard(self, shared: int, sent: Queue) -> int:
        local = self.locals.value[shared]
        return self.locals[local._replace(heard=reduce(or_, map(self._heard_bit, sent), local.heard))]

    def deliveries(self, node: Node, queue: Queue, *, repeats: bool = False) -> Iterator[tuple[Move, Point]]:
        """Yield each delivery and its result, oldest message first. With `repeats`, messages stay where they may."""
        blocked = set()
        for at, message in enumerate(queue):
            if self.is_ordered:
                if self._ends(message) in blocked:
                    continue
                blocked.add(self._ends(message))
            if move := self.receipt(node, message):
                stays = repeats and self.system.stays(self.messages.value[message].envelope)
                yield move, self.apply(node, queue if stays else queue[:at] + queue[at + 1 :], move)

    def normalise(self, queue: Queue) -> Queue:
        """Return the canonical form of the messages in flight."""
        if self.is_ordered:
            return tuple(sorted(queue, key=self._ends))
        ordered, copies = sorted(queue), self.copies
        return tuple(m for at, m in enumerate(ordered) if copies is None or at < copies or ordered[at - copies] != m)


def _has_ghost_with_literal_range(system: System) -> bool:
    for shape in system.shape.shapes.values():
        for field, keeping in zip(shape.fields, shape.keeping, strict=True):
            if keeping is StorageClass.GHOST and _has_literal_range(field.domain):
                return True
    return False


def _has_literal_range(domain: Domain) -> bool:
    if isinstance(domain, IntDomain | SequenceDomain) and domain.bound is None:
        return True
    return any(map(_has_literal_range, domain.parts))
