"""A system of external nodes over small integers. Its entries are filled on demand."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Any, NamedTuple

from ....models.language import External, MessageSet, ModelError, Process
from ....models.language.external import Opaque, Packet
from ....models.semantics import Cut, Envelope, Kind, Step, StepFailed
from ....models.semantics.external import Intent
from ....models.semantics.faults import FaultEffect
from ....models.semantics.local_transitions import run_guarded
from ....models.semantics.network import NetworkFull, build_network_semantics
from ....models.semantics.node_protocol import BadReply
from ...core import Problem, failed_step
from .histories import History, list_inputs
from .node_table import PANICKED, NodeTable, Question
from .numbering import Numbering
from .observations import PRUNED, Observations
from .projections import Memoised, NodeView


class Event(NamedTuple):
    """A step that a state may offer. `target` is the node that acts, or -1 for a loss.

    `envelope` stands for a message in the network: its sender, its receiver and the event that delivers it. `line` is
    the input, if it does not depend on the state. `effect` is set for a fault. `label` is shared by similar events.
    """

    step: Step
    target: int
    label: str
    envelope: Any = None
    line: str | None = None
    effect: FaultEffect | None = None


class Move(NamedTuple):
    """A local transition: the next local state, its view or -1 if that is the same, and the deliveries it enables."""

    local: int
    view: int
    sent: tuple[int, ...]


class Configuration(NamedTuple):
    """A global state: the nodes' local states, the observation, and the numbered faults, with the network."""

    locals: tuple[int, ...]
    observation: int
    faults: int
    network: Any


class Faults(NamedTuple):
    """A state of the faults: the next state after each event that it allows, and the nodes that are down."""

    steps: dict[int, int]
    down: frozenset[int]


class Tables:
    """Numbered events and local states. A local state is a state of the real node with a view of its fields.

    `moves[local][event]` is a `Move`, or None for a step that is disabled, is pruned or fails. `actions` has each
    node's actions. `first` is the initial configuration, or None if there is none.

    Raises: `ModelError` for a bad node, here and wherever a table is filled.
    """

    def __init__(self, problem: Problem) -> None:
        self.problem = problem
        self.system = system = problem.system
        assert system.nodes is not None
        self._external, count = system.nodes, len(system.refs)
        self._shapes = [system.shape.shapes[ref.cluster] for ref in system.refs]
        self.nodes = NodeTable(system.nodes, count)
        self.cut: Counter[str] = Counter()
        self.events: list[Event] = []
        self.locals: Numbering[tuple[int, int]] = Numbering()
        self.moves: list[dict[int, Move | None]] = []
        self.is_set = isinstance(type(system.protocol).network, MessageSet)
        self.network = build_network_semantics(type(system.protocol).network, tuple, system.shape.resolver.count)
        self._failures: dict[tuple[int, int], str] = {}
        self._intents: dict[tuple[int, int], tuple[str | None, int] | str | None] = {}
        self._observed: dict[tuple[int, int], int] = {}
        self._deliveries: dict[tuple[int, int, str], int] = {}
        self._variants: dict[tuple[int, Kind], int] = {}
        self._fault_states: Numbering[tuple[Any, ...]] = Numbering()
        self._faults: dict[int, Faults] = {}
        self.actions = [
            [self._add(Event(step, number, step.title)) for step in steps if system.takes(step.title)]
            for number, steps in enumerate(map(system.moves.actions_of, range(count)))
        ]
        fresh = tuple(each.fresh() for each in system.fault_semantics)
        self.fault_events = {
            step: self._add(Event(step, system.number(step.process), step.title, effect=effect))
            for semantics, kept in zip(system.fault_semantics, fresh, strict=True)
            for step, effect in semantics.steps(kept)
            if step.process and system.takes(step.title)
        }
        self.observations = Observations(problem, self.cut)
        self._guards = {
            event: Memoised(self.observations.projections, partial(self._may_be_enabled, self.events[event].step))
            for own in self.actions
            for event in own
        }
        self.first = self._begin(self._fault_states[fresh])

    def _add(self, event: Event) -> int:
        self.events.append(event)
        return len(self.events) - 1

    def _begin(self, faults: int) -> Configuration | None:
        states, views, network = [], [], self.network.empty()
        for number, answer in enumerate(self.nodes.starts):
            view = self._observe(self.observations.views[NodeView(number, self._shapes[number].initial)], answer.state)
            network = self.send(network, [self._delivery(number, *each) for each in answer.sent])
            if view == PRUNED or network is None:
                return None
            views.append(view)
            states.append(self._local(answer.state, view))
        return Configuration(tuple(states), self.observations.begin(tuple(views)), faults, network)

    def _local(self, state: int, view: int) -> int:
        local = self.locals[state, view]
        if local == len(self.moves):
            self.moves.append({})
        return local

    def _delivery(self, source: int, target: int, body: str) -> int:
        event = self._deliveries.get((source, target, body))
        if event is None:
            refs = self.system.refs
            step = self._external.delivery_step(target, Envelope(refs[source], refs[target], Packet(Opaque(body))))
            is_plain = getattr(self._shapes[target].cls, step.name) is External.deliver and self.system.takes(
                step.title
            )
            line = f'{{"body":{body},"from":{source},"input":"receive"}}' if is_plain else None
            # The number of the delivery event stands in for the opaque message.
            envelope = Envelope(source, target, len(self.events))  # type: ignore[arg-type]
            event = self._add(Event(step, target, _label(json.loads(body)), envelope, line))
            self._deliveries[source, target, body] = event
        return event

    def variant(self, delivery: int, kind: Kind) -> int:
        """Return the event that duplicates or loses a message."""
        if (delivery, kind) not in self._variants:
            event = self.events[delivery]
            other = event._replace(step=event.step._replace(kind=kind))
            if kind is Kind.LOSE:
                other = Event(Step(kind, "lose", None, (), event.step.envelope), -1, "lose", event.envelope)
            self._variants[delivery, kind] = self._add(other)
        return self._variants[delivery, kind]

    def event_of(self, step: Step) -> int:
        """Return the event of a step that the system offers."""
        if step.envelope is None:
            return next(number for number, event in enumerate(self.events) if event.step == step)
        source, target, packet = step.envelope
        delivery = self._delivery(self.system.number(source), self.system.number(target), str(packet.body))
        return delivery if step.kind is Kind.RECEIVE else self.variant(delivery, step.kind)

    def faults(self, number: int) -> Faults:
        """Return a state of the faults."""
        if number not in self._faults:
            system, state = self.system, self._fault_states.listed[number]
            down = frozenset(system.number(ref) for _, refs in state for ref in refs)
            steps = {
                event: self._fault_states[(*state[:at], effect.kept, *state[at + 1 :])]
                for at, semantics in enumerate(system.fault_semantics)
                for step, effect in semantics.steps(state[at])
                if (event := self.fault_events.get(step)) is not None and self.events[event].target not in down
            }
            self._faults[number] = Faults(steps, down)
        return self._faults[number]

    def fill(self, local: int, event: int) -> Question | None:
        """Fill an entry of `moves`, or return the question that the node must answer first."""
        state, view = self.locals.listed[local]
        given, move = self.events[event], None
        intent = (given.line, view) if given.line else self._intent(view, event)
        if isinstance(intent, tuple):
            (line, after), sent = intent, list[int]()
            if given.effect and given.effect.loses_disk:
                state = self.nodes.starts[given.target].state
            if line is not None:
                answer = self.nodes.answers[state].get(line)
                if answer is None:
                    return Question(state, line)
                state, sent = answer.state, [self._delivery(given.target, to, body) for to, body in answer.sent]
                after = PRUNED if state == PANICKED else self._observe(after, state)
            if state == PANICKED:
                intent = "assertion"
            elif after != PRUNED:
                move = Move(self._local(state, after), -1 if after == view else after, tuple(sent))
        if isinstance(intent, str):
            self._failures[local, event] = intent
            self.observations.raise_alarm(intent)
        self.moves[local][event] = move
        return None

    def move(self, local: int, event: int) -> Move | None:
        """Return an entry of `moves`, and wait for the node if necessary."""
        if event not in self.moves[local] and (question := self.fill(local, event)):
            self.nodes.fetch([question])
            self.fill(local, event)
        return self.moves[local][event]

    def _intent(self, view: int, event: int) -> tuple[str | None, int] | str | None:
        """Return a step's input with the view in which it is given, the name of its failure, or None if disabled."""
        given = self.events[event]
        if given.step.kind is Kind.ACTION and self._guards[event].of_process(view) is False:
            return None
        if (view, event) not in self._intents:
            try:
                self._intents[view, event] = self._run_method(self.observations.views.listed[view], given)
            except StepFailed as failed:
                self._intents[view, event] = failed_step(failed, None).name
        return self._intents[view, event]

    def _run_method(self, view: NodeView, event: Event) -> tuple[str | None, int] | None:
        shape, effect, views = self._shapes[view.number], event.effect, self.observations.views
        fields = shape.crashed(view.fields, effect.loses_disk) if effect else view.fields
        if effect and not effect.restarts:
            return None, views[NodeView(view.number, fields, is_down=True)]
        if not self.system.takes(event.step.title):
            return None
        done = self._external.intent(event.step, view.number, fields, str(shape.restart) if effect else event.step.name)
        if isinstance(done, Cut):
            self.cut[done.bound] += 1
        return (done.line, views[NodeView(view.number, done.fields)]) if isinstance(done, Intent) else None

    def _may_be_enabled(self, step: Step, process: Process) -> bool:
        """Run an action's guards. Most are false, and read so few fields that their results are soon all known."""
        arguments = self.system.shape.thaw_arguments(step.process, step.name, step.arguments)
        try:
            return run_guarded(step, getattr(process, step.name), arguments)
        except StepFailed:
            return True

    def _observe(self, view: int, state: int) -> int:
        """Return a view with the fields that a state of the node reports, or `PRUNED`."""
        described = self.nodes.states[state]
        after = self._observed.get((view, described.report))
        if after is None:
            number, fields, _ = self.observations.views.listed[view]
            try:
                observed = self._external.observe(number, fields, self.nodes.reports[described.report])
            except BadReply as bad:
                raise bad.error(list_inputs(described.history)) from None
            if isinstance(observed, Cut):
                self.cut[observed.bound] += 1
            after = PRUNED if isinstance(observed, Cut) else self.observations.views[NodeView(number, observed)]
            self._observed[view, described.report] = after
        return after

    def change(self, observation: int, view: int, event: int) -> int:
        """Return the observation after an event that leads to this view, or `PRUNED`."""
        given = self.events[event]
        after = self.observations.changes.get(change := (observation, view, given.effect is not None))
        return self.observations.apply(change, given.step) if after is None else after

    def send(self, network: Any, sent: Sequence[int]) -> Any:
        """Return the network with more messages, or None if they exceed its capacity."""
        try:
            return self.network.send(network, [self.events[each].envelope for each in sent]) if sent else network
        except NetworkFull as full:
            self.cut[full.bound] += 1
            return None

    def receive(self, network: Any, event: int) -> Any:
        """Return the network after an event has taken its message, if any, or None if that is not possible."""
        given = self.events[event]
        if given.envelope is None:
            return network
        if given.step.kind is Kind.LOSE:
            return next((left for lost, left in self.network.losses(network) if lost == given.envelope), None)
        if given.envelope not in self.network.deliverable(network):
            return None
        is_copy = given.step.kind is Kind.DUPLICATE
        return self.network.kept(network) if is_copy else self.network.received(network, given.envelope)

    def network_events(self, network: Any) -> list[int]:
        """Return the deliveries, duplications and losses that a network offers."""
        events = [envelope.message for envelope in self.network.deliverable(network)]
        if self.network.kept(network) is not None:
            events += [self.variant(each, Kind.DUPLICATE) for each in events]
        if self.system.takes("lose"):
            lost = dict.fromkeys(envelope.message for envelope, _ in self.network.losses(network))
            events += [self.variant(each, Kind.LOSE) for each in lost]
        return [each for each in events if self.system.takes(self.events[each].step.title)]

    def take(self, before: Configuration, event: int) -> tuple[Configuration | None, tuple[str, ...]]:
        """Return the configuration after any event, or None if there is none, and the properties that it breaks."""
        given, faults = self.events[event], self.faults(before.faults)
        network = self.receive(before.network, event)
        if network is None or given.target in faults.down or (given.effect and event not in faults.steps):
            return None, ()
        states, view, left = before.locals, -1, faults.steps.get(event, before.faults)
        if given.target >= 0:
            if (move := self.move(states[given.target], event)) is None:
                failure = self._failures.get((states[given.target], event))
                return None, (failure,) if failure else ()
            if (network := self.send(network, move.sent)) is None:
                return None, ()
            states, view = (*states[: given.target], move.local, *states[given.target + 1 :]), move.view
        observation = self.change(before.observation, view, event)
        broken = self.observations.violations.get((before.observation, view, given.effect is not None), ())
        return None if observation == PRUNED else Configuration(states, observation, left, network), broken

    def claims(self, path: Sequence[int]) -> Iterator[tuple[History, int]]:
        """Yield, for each input along a path, the node's whole history and the state in which the table took it."""
        assert self.first is not None
        states, histories = list(self.first.locals), [each.history for each in self.nodes.starts]
        for event in path:
            given = self.events[event]
            if (number := given.target) < 0:
                continue
            state, view = self.locals.listed[states[number]]
            if given.effect and given.effect.loses_disk:
                state, histories[number] = self.nodes.starts[number].state, self.nodes.starts[number].history
            intent = (given.line, view) if given.line else self._intent(view, event)
            if isinstance(intent, tuple) and intent[0] is not None:
                histories[number] = histories[number], intent[0]
                yield histories[number], state
            if move := self.moves[states[number]][event]:
                states[number] = move.local

    def no_initial_state(self) -> ModelError:
        """Return the error for nodes that start outside the bounds."""
        bound = next(iter(self.cut), "a constraint or an assumption")
        advice = f"raise it with -p {bound}=N, or give no bounds" if bound in self.system.protocol.parameters else ""
        return ModelError("no-initial-state", f"the nodes start in a state that {bound} excludes", instead=advice)


def _label(body: Any) -> str:
    """Return a guess at the kind of a message. It only steers walks and shrinking."""
    if isinstance(body, dict):
        kind = body.get("type")
        return str(kind) if isinstance(kind, str | int) else ",".join(body)
    return body[0] if isinstance(body, list) and body and isinstance(body[0], str) else ""
