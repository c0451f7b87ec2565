"""Validation of a sequence of events: first against each process, then against the whole system."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import Any

from ..checker.semantics import View
from ..checker.semantics.facts import facts_of
from ..checker.semantics.faults import validate_faults
from ..checker.semantics.shape import Shape
from ..models.language import Byzantine, ModelError, Protocol, Ref
from ..models.language.errors import place_of_attribute, suggest_names
from .event_checks import EventChecker
from .events import BacksUp, Begins, Crashes, Looks, Observation, Receives, Sent, Takes
from .execution import ProcessExecutor
from .global_state import Mismatch
from .hearing import Hearing
from .limits import LOG_MORE, SearchLimitError
from .line_tracer import LineTracer
from .messages import MessageIndex
from .monitor import PropertyMonitor
from .network import create_network
from .process import ProcessValidator, empty_prefixes
from .propagation import Propagator
from .signature import ProcessSignature
from .steps import LogStep, Position
from .system import LogSystem
from .unlogged import UnloggedSearch
from .witness import WitnessSearch

MAX_CANDIDATES = 256
"""Maximum number of states that one process may be in."""

RELEASE_STEPS = 32
"""Number of steps between two attempts to free memory."""

_STATE_EVENTS = (Looks, Sent)
_MOVE_EVENTS = (Takes, Receives, Crashes, BacksUp)
_NO_POSITION = Position()
_INCONSISTENT = Mismatch("delivery", "this line contradicts the messages that other lines send or receive")


class LogValidator:
    """Decides whether some execution of a model explains a sequence of well-formed events.

    Call `validate` for each event and then `finish`. Once either returns False, `event` and `position` identify the
    rejected line. `mismatch` gives the global reason, or is None if the process itself cannot explain the event.
    Call `close` at the end. With `is_live`, the network keeps only the latest undelivered messages. The events
    of the `faulty` processes are ignored.

    Raises:
        ModelError: The protocol has no processes, `unlogged` names an unknown step, or `faulty` is not allowed.
    """

    event: Observation

    def __init__(
        self,
        protocol: Protocol,
        unlogged: frozenset[str] = frozenset(),
        properties: bool = True,
        every_state: bool = False,
        is_live: bool = False,
        faulty: Iterable[Ref[Any] | str] = (),
    ) -> None:
        self.shape = shape = Shape(protocol)
        _check_model(shape, unlogged)
        self.unlogged = unlogged
        self.signatures = {who: ProcessSignature(who, shape) for who in shape.refs}
        self.checker = EventChecker(self.signatures)
        self.faulty = _find_faulty(shape, faulty)
        self.messages = messages = MessageIndex(self.signatures, self.faulty)
        self.tracer = LineTracer()
        self.hearing = Hearing(shape, messages)
        executors = {
            p.id: ProcessExecutor(p, shape, messages, self.tracer, self.hearing)
            for p in View(shape, lambda state: frozenset(), lambda state: frozenset()).processes
        }
        network = create_network(shape, is_live and not every_state)
        self.monitor = PropertyMonitor(shape, network, messages, every_state) if properties else None
        self.system = LogSystem(shape, network, self.monitor, messages, executors)
        starts = self.system.initial_states()
        self.processes = {}
        for number, who in enumerate(shape.refs):
            fields = (start.processes[number] for start in starts)
            self.processes[who] = ProcessValidator(self.signatures[who], executors[who], messages, fields)
        self.search = WitnessSearch(self.system, self.processes, starts)
        self.compared: defaultdict[str, set[str]] = defaultdict(set)
        self.was_ambiguous = False
        self.position = _NO_POSITION
        self.mismatch: Mismatch | None = None
        self._propagator = Propagator(self.processes, self.search.invalidate)
        self._may_begin: set[Ref[Any]] = set(shape.refs) - self.faulty
        self._last_begins: tuple[Observation, Position] | None = None

    def validate(self, event: Observation, position: Position = _NO_POSITION) -> bool:
        """Add an event, and return whether the model still explains the log.

        Raises:
            SearchLimitError: The log is too ambiguous.
            Exception: Any error in the model's code.
        """
        self.event, self.position, self.mismatch = event, position, None
        if self.faulty and self.ignores(event):
            return True
        process = self.processes[event.who]
        if isinstance(event, _STATE_EVENTS):
            owner = event.who.cluster if isinstance(event, Looks) else event.message.__name__
            self.compared[owner].update(event.fields)
            for state in process.candidates:
                if self.unlogged or state.points or not process.satisfies(state, event):
                    break
            else:
                return True
        elif isinstance(event, Receives):
            self.compared[event.message.__name__].update(event.fields)
        elif isinstance(event, Begins):
            process.begin(event)
            self.search.note_beginning(event.who)
            self._may_begin.discard(event.who)
            self._last_begins = event, position
            return True
        step = LogStep(self.search.step_count, event, position, process.last_step, process.candidates)
        if process.last_step is None and len(process.initial) > 1:
            process.first_step = step
        if not (self._add_with_unlogged(process, step) if self.unlogged else self._add(process, step)):
            return False
        if isinstance(event, _MOVE_EVENTS):
            if not (move := step.transitions[0].moves[-1]).is_idle:
                process.step_counts[move.call.method or ("backup" if move.call.backs_up else "crash")] += 1
            self._may_begin.discard(event.who)
        if step.number % RELEASE_STEPS == 0:
            self._release_memory()
        is_deferred = self.system.monitor is not self.monitor
        return self._run_deferred() if is_deferred and (self.search.is_full or not self._may_begin) else True

    def ignores(self, event: Observation) -> bool:
        """Return whether an event is that of a faulty process, or the arrival of a message that one can always send."""
        if isinstance(event, Receives) and event.source in self.faulty and event.who not in self.faulty:
            return not self.signatures[event.who].handler(event.message).name
        return event.who in self.faulty

    def finish(self) -> bool:
        """Run any deferred checks, and return whether the log is accepted."""
        if not self._run_deferred():
            return False
        if self.monitor is None or not self.monitor.skipped():
            return True
        self.monitor.budget.unlimited = True
        self.search.rewind_last_move()
        return self._run_deferred()

    def close(self) -> None:
        """Delete the temporary files."""
        self.messages.close()

    def _release_memory(self) -> None:
        """Commit the steps that no later event can revise, and archive old messages."""
        search = self.search
        search.resize_window()
        # Unlogged moves are inserted into earlier steps, and a late `Begins` or a deferred check repeats them.
        if not (self.unlogged or (self._may_begin and search.has_start)) and self.system.monitor is self.monitor:
            states = (state for process in self.processes.values() for state in process.candidates)
            search.commit_forced(time[0] for state in states for time in state.at_risk)
        if self.messages.weight >= 0 and (settled := search.settled_state):
            self.system.network.first_serial = self.messages.settle(settled.network.was_sent, search.revisable_sends())
            self.messages.sweep()

    def _run_deferred(self) -> bool:
        self._may_begin.clear()
        if self.system.monitor is not self.monitor:
            self.system.monitor = self.monitor
            self.search.restart()
        if self._solve():
            return True
        if self.search.failure and (step := self.search.failure[1]):
            self.event, self.position = step.event, step.position
        return False

    def _add(self, process: ProcessValidator, step: LogStep) -> bool:
        step.transitions = process.explain(empty_prefixes(step.sources), step.event, step.number)
        if not step.transitions:
            return False
        step.viable = dict.fromkeys(step.transitions)
        self.was_ambiguous |= len(step.viable) > 1 or self.system.network.has_branched
        process.last_step = step
        self.search.add(step)
        if not self._propagator.add(step):
            self.mismatch = _INCONSISTENT
            return False
        if len(process.candidates) > MAX_CANDIDATES:
            raise SearchLimitError(f"{process.who!r} may be in more than {MAX_CANDIDATES} states", LOG_MORE)
        return self._solve()

    def _add_with_unlogged(self, process: ProcessValidator, step: LogStep) -> bool:
        process.last_step = step
        self.search.add(step)
        for first_changed in UnloggedSearch(process, self.unlogged, self.system.network.consumes).attempts():
            self.search.rewind(first_changed)
            if self._solve():
                return True
        return False

    def _solve(self) -> bool:
        if self.search.solve():
            if self.monitor:
                self.monitor.budget.suspended = False
            return True
        mismatch, step = self.search.failure or (_INCONSISTENT, None)
        if mismatch.violated and self._last_begins:
            if self._may_begin:
                # The start state is incomplete until every process has had the chance to log its `Begins`.
                self.system.monitor = None
                self.search.restart()
                return self._solve()
            if step is None:
                self.event, self.position = self._last_begins
        self.mismatch = mismatch
        return False


def _find_faulty(shape: Shape, given: Iterable[Ref[Any] | str]) -> frozenset[Ref[Any]]:
    """Return the processes with these names. Raise `ModelError` unless the model's faults let all of them be faulty."""
    known, model = {repr(who): who for who in shape.refs}, type(shape.protocol)
    names = sorted(map(str, given))
    for name in names:
        if name not in known:
            raise ModelError("unknown-process", f"unknown process {name}", instead=suggest_names(name, list(known)))
    left = faulty = frozenset(known[name] for name in names)
    for fault in model.faults:
        if not isinstance(fault, Byzantine):
            continue
        members, at_most = faulty.intersection(shape.members(fault.of)), shape.resolver.count(fault.at_most)[0]
        if len(members) > at_most:
            raise ModelError(
                "too-many-faulty",
                f"{model.__name__} allows at most {at_most} faulty processes, not {len(members)}",
                instead="set the cluster size and the bound of the Byzantine fault with -p",
            )
        left -= members
    if left:
        what = f"no Byzantine fault of {model.__name__} applies to {min(map(repr, left))}"
        raise ModelError("too-many-faulty", what, instead="add Byzantine(at_most=...) to its faults")
    return faulty


def _check_model(shape: Shape, unlogged: frozenset[str]) -> None:
    if not __debug__:
        raise ModelError(
            "no-assertions",
            "Python's -O option disables the model's assertions",
            instead="run without -O and without PYTHONOPTIMIZE",
        )
    if not shape.refs:
        raise ModelError(
            "no-processes",
            f"{type(shape.protocol).__name__} has no processes, and trace validation needs them",
            instead="model each component that writes a log as a subclass of Process",
        )
    if shape.timing:
        first = shape.timing.fields[0]
        raise ModelError(
            "timed-model",
            f"{first.cluster}.{first.name} is a timer, and logs cannot be validated against timers",
            place=place_of_attribute(shape.classes[first.cluster], first.name),
            because="a log does not show how the clocks of its processes relate",
            instead="validate against a model with a bool in its place, and an action that clears it",
        )
    validate_faults(type(shape.protocol), shape.members)
    if shape.hears or shape.syncs:  # Validation relies on their rules as much as a search does.
        facts_of(type(shape.protocol)).check(shape.protocol.parameters)
    known = [name for process in shape.shapes.values() for name in process.step_names()]
    for name in sorted(unlogged.difference(known)):
        raise ModelError("unknown-name", f"the model has no step {name}", instead=suggest_names(name, known))
