"""A system of external nodes over small integers. Its entries are filled on demand."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import Any, NamedTuple, cast

from ....models.language import Crash, ModelError, Process
from ...core import Problem, failed_step
from ...semantics import Cut, Step, StepFailed
from ...semantics.external import Intent
from ...semantics.interruptions import unsent_choices
from ...semantics.local_transitions import run_guarded
from ...semantics.node_protocol import BadReply
from ...semantics.node_recovery import Silence
from ...semantics.state import Locals
from .activity import Activity, Input
from .effects import Effect, Effects
from .events import Event, Events
from .histories import History, list_inputs
from .node_table import PANICKED, Answer, NodeState, NodeTable, Question
from .numbering import Lazy, Numbering
from .observations import PRUNED, Alarm, Observations
from .projections import Memoised, NodeView


class _Input(NamedTuple):
    """The input of a step, if it has one, with its name, the view in which it is given, and its `Distinct` argument."""

    line: str | None
    name: str
    view: int
    distinct: str = ""


class Move(NamedTuple):
    """A local transition: the next local state, its view or -1 if that is the same, and the deliveries it enables."""

    local: int
    view: int
    sent: tuple[int, ...]
    interruptions: tuple[int, ...] = ()
    """The events in which a crash interrupts it."""
    effect: Effect | None = None
    """The evidence that its input matters, for `Effects.note` once a search takes it."""


class Configuration(NamedTuple):
    """A global state: the nodes' local states, the observation, and the numbered faults, with the network."""

    locals: tuple[int, ...]
    observation: int
    faults: int
    network: Any


def _name_fixed_input(event: Event) -> str:
    if event.effect:
        return Crash.title
    return "receive" if event.envelope else event.step.name


Control = tuple[tuple[int, ...], int, int]
"""A configuration without its network."""


class Tables(Events):
    """Numbered local states. A local state is a state of the real node with a view of its fields.

    `moves[local][event]` is a `Move`, or None for a step that is disabled or fails. `first` is the initial
    configuration, or None if there is none. `idle` has the inputs that kept a state, by label.

    Raises: `ModelError` for a bad node, here and wherever a table is filled.
    """

    def __init__(self, problem: Problem, activity: Activity | None = None) -> None:
        super().__init__(problem.system)
        self.problem = problem
        self.activity = activity or Activity()
        self.idle: defaultdict[str, list[tuple[int, str]]] = defaultdict(list)
        self.nodes = NodeTable(self._external, len(self._shapes), self.activity)
        self.effects = Effects(self.nodes, self.activity)
        self.locals: Numbering[tuple[int, int]] = Numbering()
        self.moves: list[dict[int, Move | None]] = []
        self._failures: dict[tuple[int, int], str] = {}
        self._intents: dict[tuple[int, ...], _Input | str | None] = {}
        self._unreported = Lazy(self._without_reports)
        self._started: dict[int, Locals] = {}
        self._excesses: set[tuple[Input, int]] = set()
        self._observed: dict[tuple[int, int], int] = {}
        self.observations = Observations(problem, self.cut, self.activity)
        self._guards = {
            event: Memoised(
                self.observations.projections, "", partial(self._may_be_enabled, self.events[event].step), is_last=True
            )
            for own in self.actions
            for event in own
        }
        self.first_messages = [
            self._delivery(number, *message) for number, start in enumerate(self.nodes.starts) for message in start.sent
        ]
        self.first = self._begin(self._first_faults)

    @property
    def can_leave_start(self) -> bool:
        """Whether there is an initial state within the bounds."""
        return self.first is not None and self.first.observation != PRUNED

    def _begin(self, faults: int) -> Configuration | None:
        states, views, network = [], [], self.network.empty()
        for number, answer in enumerate(self.nodes.starts):
            view = self._observe(self.observations.views[NodeView(number, self._shapes[number].initial)], answer.state)
            network = self.send(network, [self._delivery(number, *message) for message in answer.sent])
            if self.observations.views.listed[view].is_pruned or network is None:
                return None
            views.append(view)
            states.append(self._local(answer.state, view))
        return Configuration(tuple(states), self.observations.begin(tuple(views)), faults, network)

    def _local(self, state: int, view: int) -> int:
        local = self.locals[state, view]
        if local == len(self.moves):
            self.moves.append({})
        return local

    def _list_interruptions(self, event: int, answer: Answer) -> tuple[int, ...]:
        if self.events[event].effect or self._crash_of(event) is None:
            return ()
        self.activity.has_unsynced = True
        receivers = [self.system.refs[to] for to, _ in answer.unsynced]
        # In a set, more messages allow every behaviour that fewer do.
        choices = [()] if self.is_set else unsent_choices(self.system.shape, receivers)
        return tuple(self._interrupted(event, unsent) for unsent in choices)

    def fill(self, local: int, event: int) -> Question | None:
        """Fill an entry of `moves`, or return the question that the node must answer first."""
        state, view = self.locals.listed[local]
        given = self.events[event]
        done = self._run(state, view, event) if given.whole < 0 else self._interrupt(local, event)
        if isinstance(done, Question):
            return done
        if isinstance(done, str):
            self._failures[local, event] = done
            self.observations.raise_alarm(Alarm(done))
            done = None
        self.moves[local][event] = done
        return None

    def _run(self, state: int, view: int, event: int) -> Move | Question | str | None:
        """Return a move, the question that it needs, the name of its failure, or None if it is disabled."""
        given = self.events[event]
        line, name, after, distinct = given.line, _name_fixed_input(given), view, ""
        if line is None:
            if not isinstance(intent := self._intent(view, event), _Input):
                return intent
            line, name, after, distinct = intent
        asked = self.nodes.starts[given.target].state if given.effect and given.effect.loses_disk else state
        if line is None:
            return Move(self._local(asked, after), -1 if after == view else after, ())
        answer = self.nodes.answers[asked].get(line)
        if answer is None:
            return Question(asked, line)
        if answer.state == PANICKED:
            return "assertion"
        after = self._observe(after, answer.state)
        activity, views = self.activity, self.observations.views.listed
        named_input, effect = Input(self._shapes[given.target].cls.__name__, name), None
        activity.given.add(named_input)
        if not views[after].is_pruned:
            effect = self.effects.describe(named_input, state, answer.state, sends=bool(answer.sent))
        elif (named_input, after) not in self._excesses:
            self._excesses.add((named_input, after))
            named = self._shapes[given.target].fields
            activity.note_excess(named_input, named, views[after].fields, self.system.protocol.parameters)
        if answer.state == asked:
            self.idle[given.label].append((asked, line))
        if distinct:
            activity.note_value(distinct, views[view].fields, views[after].fields)
        messages = self._external.resets(given.target) + answer.sent if given.effect else answer.sent
        sent = tuple([self._delivery(given.target, to, body) for to, body in messages])
        interruptions = self._list_interruptions(event, answer) if answer.unsynced else ()
        return Move(self._local(answer.state, after), -1 if after == view else after, sent, interruptions, effect)

    def _interrupt(self, local: int, event: int) -> Move | Question | str | None:
        """Run a crash in the state before a step, of which only the ghost fields and unsynced messages remain."""
        given, (state, view) = self.events[event], self.locals.listed[local]
        whole = self.move(local, given.whole)
        if whole is None or event not in whole.interruptions:
            return None
        intent = cast("_Input", self._intent(view, given.whole))
        crash = self._run(state, self._before_crash(view, intent), given.fault)
        if not isinstance(crash, Move):
            return crash
        assert given.step.crash is not None
        unsynced = enumerate(self.nodes.answers[state][str(intent.line)].unsynced, 1)
        sent = [self._delivery(given.target, *message) for at, message in unsynced if at not in given.step.crash.unsent]
        after = self.locals.listed[crash.local][1]
        return Move(crash.local, -1 if after == view else after, (*sent, *crash.sent))

    def move(self, local: int, event: int) -> Move | None:
        """Return an entry of `moves`, and wait for the node if necessary."""
        if event not in self.moves[local] and (question := self.fill(local, event)):
            self.nodes.fetch([question])
            self.fill(local, event)
        return self.moves[local][event]

    def _intent(self, view: int, event: int) -> _Input | str | None:
        """Return a step's input, the name of its failure, or None if disabled."""
        given = self.events[event]
        if given.line:
            return _Input(given.line, "", view)
        key: tuple[int, ...] = event, view
        if guard := self._guards.get(event):
            if not guard.of(bits := self.observations.projections.view_bits[view], view):
                return None
            key = event, self._unreported[view], guard.mask, bits & guard.mask
        if key in self._intents:
            return self._intents[key]
        intent: _Input | str | None
        try:
            intent = self._run_method(self.observations.views.listed[view], given)
        except StepFailed as failed:
            intent = failed_step(failed, None).name
        # The view of an input serves only for its unreported fields, so it suits all views with this key.
        if not isinstance(intent, _Input) or intent.line is not None:
            self._intents[key] = intent
        return intent

    def _run_method(self, view: NodeView, event: Event) -> _Input | None:
        shape, effect, views = self._shapes[view.number], event.effect, self.observations.views
        fields = shape.crashed(view.fields, effect.loses_disk) if effect else view.fields
        if effect and not effect.restarts:
            return _Input(None, "", views[NodeView(view.number, fields, is_down=True)])
        if not self.system.takes(event.step.title):
            return None
        done = self._external.intent(event.step, view.number, fields, str(shape.restart) if effect else event.step.name)
        if isinstance(done, Cut):
            self.cut[done.bound] += 1
        if not isinstance(done, Intent):
            return None
        return _Input(done.line, done.name, views[NodeView(view.number, done.fields)], done.distinct)

    def _may_be_enabled(self, step: Step, process: Process) -> bool:
        """Run an action's guards. Most are false, and read so few fields that their results are soon all known."""
        arguments = self.system.shape.thaw_arguments(step.process, step.name, step.arguments)
        try:
            return run_guarded(step, getattr(process, step.name), arguments)
        except StepFailed:
            return True

    def _without_reports(self, view: int) -> int:
        """Return a view in which the reported fields have their initial values."""
        number = self.observations.views.listed[view].number
        return self._with_reports(view, self._shapes[number].initial)

    def _with_reports(self, view: int, reported: Locals) -> int:
        number, fields, _, _ = self.observations.views.listed[view]
        merged = list(fields)
        for at, _ in self._external.reported(number):
            merged[at] = reported[at]
        return self.observations.views[NodeView(number, tuple(merged))]

    def _before_crash(self, view: int, intent: _Input) -> int:
        """Return what an interrupted step leaves of a view: the old reports and the new ghost fields."""
        return self._with_reports(intent.view, self.observations.views.listed[view].fields)

    def _observe(self, view: int, state: int) -> int:
        """Return a view with the fields that a state of the node reports."""
        described, view = self.nodes.states[state], self._unreported[view]
        after = self._observed.get((view, described.report))
        if after is None:
            number, fields, _, _ = self.observations.views.listed[view]
            try:
                observed, bound = self._external.observe(number, fields, self.nodes.reports[described.report])
            except BadReply as bad:
                raise bad.error(list_inputs(described.history)) from None
            self.activity.note_change(self._shapes[number].fields, self._started.setdefault(number, observed), observed)
            if bound:
                self.cut[bound] += 1
            after = self.observations.views[NodeView(number, observed, False, bool(bound))]
            self._observed[view, described.report] = after
        return after

    def notable_fields(self, view: int) -> Locals:
        """Return the fields by which the samplers tell a new situation from a known one."""
        number, fields, _, _ = self.observations.views.listed[view]
        shape = self._shapes[number]
        ignored = getattr(shape.cls, "_bookkeeping", ())
        return tuple([value for field, value in zip(shape.fields, fields, strict=True) if field.name not in ignored])

    def change(self, observation: int, view: int | tuple[int, ...], event: int) -> int:
        """Return the observation after an event that leads to this view, or `PRUNED`."""
        given = self.events[event]
        after = self.observations.changes.get(change := (observation, view, given.severity))
        return self.observations.apply(change, given.step) if after is None else after

    def overflow(self, observation: int, move: Move, event: int) -> None:
        """Let the properties see a step for whose messages the network has no room."""
        if move.view >= 0:
            self.change(observation, self.observations.pruned[move.view], event)

    def move_in(self, control: Control, event: int) -> Move | None:
        """Return the move of any event, or None if the faults or the node rule it out."""
        if not self.faults(control[2]).allows(given := self.events[event]):
            return None
        local = control[0][given.target]
        return self.move(local, event) if given.target >= 0 else Move(local, -1, ())

    def advance(self, control: Control, move: Move, event: int) -> Control | None:
        """Return the control state after a move, or None if it is pruned."""
        given, states = self.events[event], list(control[0])
        if (observation := self.change(control[1], move.view, event)) == PRUNED:
            return None
        states[given.target] = move.local
        if move.effect:
            self.effects.note(move.effect)
        return tuple(states), observation, self.faults(control[2]).steps.get(given.fault, control[2])

    def parts_of(self, before: Configuration, event: int) -> Sequence[int]:
        """Return the entries of `moves` that an event needs. A wait has one for each node that is up."""
        given, faults = self.events[event], self.faults(before.faults)
        if given.parts:
            return [part for part in given.parts if faults.allows(self.events[part])]
        return (event,) if given.target >= 0 and faults.allows(given) else ()

    def sent_by(self, before: Configuration, event: int) -> list[int]:
        """Return the deliveries that an event has enabled, once it has been taken."""
        sent = list(self.breaks.get(event, ()))
        for part in self.parts_of(before, event):
            if move := self.moves[before.locals[self.events[part].target]][part]:
                sent += move.sent
        return sent

    def node_state(self, state: Configuration, number: int) -> NodeState:
        """Return the state of one real node."""
        return self.nodes.states[self.locals.listed[state.locals[number]][0]]

    def list_crashes(self, state: Configuration, number: int) -> list[int]:
        """Return the faults of a node that have budget left."""
        return [event for event in self.faults(state.faults).steps if self.events[event].target == number]

    def find_silence(self, state: Configuration, deliveries: Iterable[int]) -> Silence | None:
        """Test whether the nodes answer again after a state, given the deliveries of all messages so far."""
        if self._external.recovery is None or self.faults(state.faults).down:
            return None
        histories = [list_inputs(self.node_state(state, number).history) for number in range(len(state.locals))]
        sent = []
        for delivery in deliveries:
            given = self.events[delivery]
            assert given.step.envelope is not None
            sent.append((given.envelope.source, given.envelope.target, str(given.step.envelope.message.body)))
        self.nodes.forget_slots()  # the test takes some
        return self._external.recovery.find_silence(tuple(map(tuple, histories)), sent)

    def has_failed(self, local: int, event: int) -> bool:
        """Return whether an entry of `moves` is None because of a panic or a model error."""
        return (local, event) in self._failures

    def _take_wait(self, before: Configuration, event: int) -> tuple[Configuration | None, tuple[str, ...]]:
        states, views, network = list(before.locals), [], before.network
        for part in self.parts_of(before, event):
            number = self.events[part].target
            if (move := self.move(states[number], part)) is None:
                return None, (self._failures[states[number], part],)
            if (network := self.send(network, move.sent)) is None:
                return None, ()
            if move.effect:
                self.effects.note(move.effect)
            states[number] = move.local
            views.append(move.view)
        observation = self.change(before.observation, tuple(views), event)
        broken = self.observations.violations.get((before.observation, tuple(views), 0), ())
        if observation == PRUNED:
            return None, broken
        return Configuration(tuple(states), observation, before.faults, network), broken

    def take(self, before: Configuration, event: int) -> tuple[Configuration | None, tuple[str, ...]]:
        """Return the configuration after any event, or None if there is none, and the properties that it breaks."""
        given, network = self.events[event], self.receive(before.network, event)
        if given.parts:
            return self._take_wait(before, event)
        if network is None or not self.faults(before.faults).allows(given):
            return None, ()
        if (move := self.move_in(before[:3], event)) is None:
            failure = self._failures.get((before.locals[given.target], event))
            return None, (failure,) if failure else ()
        if (network := self.send(network, move.sent)) is None:
            return None, ()
        after = self.advance(before[:3], move, event)
        broken = self.observations.violations.get((before.observation, move.view, given.severity), ())
        return None if after is None else Configuration(*after, network), broken

    def claims(self, path: Sequence[int]) -> Iterator[tuple[History, int]]:
        """Yield, for each input along a path, the node's whole history and the state in which the table took it."""
        assert self.first is not None
        states, histories = list(self.first.locals), [start.history for start in self.nodes.starts]
        for event in (part for whole in path for part in self.events[whole].parts or (whole,)):
            given = self.events[event]
            if (number := given.target) < 0:
                continue
            if event not in self.moves[states[number]]:  # a wait omits the nodes that are down, or after a panic
                continue
            state, view = self.locals.listed[states[number]]
            if given.effect and given.effect.loses_disk:
                state, histories[number] = self.nodes.starts[number].state, self.nodes.starts[number].history
            intent = self._intent(view, event if given.whole < 0 else given.whole)
            if given.whole >= 0 and isinstance(intent, _Input):
                yield (histories[number], str(intent.line)), state
                intent = self._intent(self._before_crash(view, intent), given.fault)
            if isinstance(intent, _Input) and intent.line is not None:
                histories[number] = histories[number], intent.line
                yield histories[number], state
            if move := self.moves[states[number]][event]:
                states[number] = move.local

    def no_initial_state(self) -> ModelError:
        """Return the error for nodes that start outside the bounds."""
        bound = next(iter(self.cut), "a constraint or an assumption")
        advice = f"raise it with -p {bound}=N, or give no bounds" if bound in self.system.protocol.parameters else ""
        return ModelError("no-initial-state", f"the nodes start in a state that {bound} excludes", instead=advice)
