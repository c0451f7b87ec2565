"""The transition system of a protocol instance, as used by the engines, replay and export."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property, partial
from operator import is_
from typing import TYPE_CHECKING, Any

from ...models.language import Crash, ModelError, Protocol
from ...models.language.external import is_external
from ...models.language.memo import unchanging_models
from ...models.language.orders import in_every_order
from .choices import choices, draw_steps, list_all_steps
from .faults import FaultEffect, initial_fault_states
from .forgery import Forgeries, minimal_witness
from .inbox import Inbox, audible
from .instance import Instance
from .interruptions import Interruptions, SyncPoint
from .local_transitions import Effect, LocalTransition, LocalTransitions, check_changed_fields, run_guarded
from .network import NetworkFull
from .node_faults import fault_of
from .properties import PropertyFailed, evaluate_predicate
from .shape import MethodShape
from .state import Envelope, Locals, State, freeze_value, share_unchanged
from .steps import DUPLICATE, INTERRUPTED, Cut, Kind, Outcome, Step, StepFailed, Tried

if TYPE_CHECKING:
    from .external import ExternalTransitions


class System(Instance):
    """The transition system of a protocol instance, over plain Python values.

    Steps come in a fixed order: protocol actions, then process actions, with arguments in domain order; then
    deliveries, by sender, receiver, message class and fields; then forged deliveries in the same order; then faults.
    The interrupted variants of a step follow it. Disabled steps and steps that violate an assumption are omitted. A
    step that exceeds a bound gives `Cut`.

    Steps whose titles are in `without` are never taken, which leaves a subset of the state space. If `first` is given,
    it is the only initial state. `nodes` runs the real code of external processes, and is None without them.
    """

    @unchanging_models()
    def __init__(self, protocol: Protocol, without: Iterable[str] = (), first: State | None = None) -> None:
        _require_assertions()
        super().__init__(protocol)
        self.without = tuple(without)
        self.first = first
        self._running, self._before, self._after = self.new_view(), self.new_view(), self.new_view()
        self.listed_steps = {m.name: list(self._choices(Kind.ACTION, m)) for m in self.shape.actions if not m.draws}
        """The steps of each action of the protocol that draws no argument."""
        self.nodes: ExternalTransitions | None = None
        interruptions = Interruptions
        if is_external(protocol):
            from .external import ExternalTransitions, NodeInterruptions  # ordinary models start sooner without them

            interruptions = NodeInterruptions
            self.nodes = ExternalTransitions(self.shape, self._running, self._envelopes)
        self.moves = self.nodes or LocalTransitions(self.shape, self._running, self._envelopes)
        self.same = self.moves.same
        self._syncs = self.shape.syncs or self.nodes is not None
        self.forgeries = Forgeries(self.shape, self.moves, self._envelopes)
        self._interruptions = interruptions(self.shape, self._running, self.moves, self._envelopes)

    @cached_property
    def protocol_steps(self) -> list[Step]:
        """The steps of the protocol's actions in any state. Raises: `ModelError` if drawn arguments are too many."""
        steps: list[Step] = []
        for method in self.shape.actions:
            steps += list_all_steps(method) if method.draws else self.listed_steps[method.name]
        return steps

    def protocol_steps_in(self, shared: Locals) -> list[Step]:
        """Return the steps of the protocol's actions that these values of its fields may enable, in order."""
        if len(self.listed_steps) == len(self.shape.actions):
            return self.protocol_steps
        steps: list[Step] = []
        for method in self.shape.actions:
            steps += draw_steps(method, self.shape.fields, shared) if method.draws else self.listed_steps[method.name]
        return steps

    def initial(self) -> Iterator[tuple[Step, Tried]]:
        """Yield the initial states with the steps that produce them. Raise `StepFailed` if one fails."""
        return _raise_failures(self.attempts(None))

    def _chosen(self) -> Iterator[tuple[Step, Tried | StepFailed]]:
        if self.first is not None:
            yield Step(Kind.INITIAL, "initial", faulty=self.faulty(self.first)), Outcome(self.first)
            return
        choices = [initial_fault_states(semantics) for semantics in self.fault_semantics]
        for faults in itertools.product(*choices):
            yield from self._chosen_with(faults)

    @cached_property
    def initial_fields(self) -> tuple[tuple[Locals, ...], ...]:
        """The fields with which each process can start, whatever `first` and the assumptions are."""
        blank = self._blank(tuple(fault.fresh() for fault in self.fault_semantics))
        steps = (step for method in self.shape.initials for step in self._choices(Kind.INITIAL, method))
        results = (self.run_protocol_step(blank, step) for step in steps)
        starts = [tried.state.processes for tried in results if isinstance(tried, Outcome)] or [blank.processes]
        return tuple(tuple(dict.fromkeys(of_process)) for of_process in zip(*starts, strict=True))

    def _blank(self, faults: tuple[Any, ...]) -> State:
        """Return the state in which every field has its default."""
        processes = tuple(self.same(ref.cluster, self.shape.shapes[ref.cluster].initial) for ref in self.refs)
        return State(self.shape.initial, processes, self.network_semantics.empty(), faults, frozenset())

    def _chosen_with(self, faults: tuple[Any, ...]) -> Iterator[tuple[Step, Tried | StepFailed]]:
        blank = self._blank(faults)
        faulty = self.faulty(blank)
        if not self.shape.initials:
            step = Step(Kind.INITIAL, "initial", faulty=faulty)
            yield step, self._started(self.nodes, blank) if self.nodes else Outcome(blank)
        for method in self.shape.initials:
            for step in (choice._replace(faulty=faulty) for choice in self._choices(Kind.INITIAL, method)):
                tried = self.run_protocol_step(blank, step)
                if tried is not None:
                    yield step, tried

    def _run_on_nodes(self, nodes: ExternalTransitions, state: State, step: Step) -> Tried | None:
        """Choose a fault, or let time pass. It does so on all nodes at once, so that no state mixes two times."""
        if fault := fault_of(step):
            if fault not in nodes.faults:
                return None
            return self._on_every_node(state, partial(nodes.disturb, step))
        if not nodes.has_clocks:
            return None
        return self._on_every_node(state, partial(nodes.wait, step))

    def _started(self, nodes: ExternalTransitions, blank: State) -> Tried:
        """Return the state in which every node has answered `start`."""
        return self._on_every_node(blank, nodes.start)

    def _on_every_node(self, state: State, give: Callable[[int, Locals], Effect | Cut]) -> Tried:
        processes, sent = [], list[Envelope]()
        for number, fields in enumerate(state.processes):
            done = Effect(fields) if self.is_down(state, self.refs[number]) else give(number, fields)
            if isinstance(done, Cut):
                return done
            processes.append(done.fields)
            sent += done.sent
        try:
            network = self.network_semantics.send(state.network, sent)
        except NetworkFull as full:
            return Cut(full.bound)
        return Outcome(state._replace(processes=tuple(processes), network=network), tuple(sent))

    def successors(self, state: State) -> Iterator[tuple[Step, Tried]]:
        """Yield the enabled steps and their results in order. Raise `StepFailed` if one fails."""
        return _raise_failures(self.attempts(state))

    def attempts(self, state: State | None) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield the same as `successors`, or as `initial` for None, but yield failures instead of raising them."""
        if state is None:
            return self._assumed(self._chosen())
        taken = self._assumed(self._taken(state))
        return (attempt for attempt in taken if self.takes(attempt[0].title)) if self.without else taken

    def takes(self, title: str) -> bool:
        """Return whether steps with this title are included.

        Excluding a step also excludes its duplicates and interruptions, and excluding crashes excludes the latter.
        """
        if title.endswith(INTERRUPTED) and not (
            self.takes(Crash.title) and self.takes(title.removesuffix(INTERRUPTED))
        ):
            return False
        return title not in self.without and title.removesuffix(DUPLICATE) not in self.without

    def _taken(self, state: State) -> Iterator[tuple[Step, Tried | StepFailed]]:
        for step in self.nodes.list_waits() if self.nodes else self.protocol_steps_in(state.shared):
            yield from self._acted(state, step)
        for number, ref in enumerate(self.refs):
            if self.takes_steps(state, ref):
                for move in self.moves.actions(number, state.processes[number], self.inbox(state, ref)):
                    if not self.without or self.takes(move[0].title):  # filter early: successors are costly
                        yield from self._variants(state, number, move, state.network)
        for envelope in self.deliverable(state):
            yield from self._delivered(state, envelope)
        if self._byzantine:
            for number, move in self.forged_deliveries(state):
                yield from self._variants(state, number, move, state.network)
        yield from self._failures(state)

    def forged_deliveries(self, state: State) -> Iterator[tuple[int, LocalTransition]]:
        """Yield the enabled deliveries of forged messages in order, each with the number of its receiver."""
        for source in sorted(self.faulty(state), key=self.number):
            for number, ref in enumerate(self.refs):
                if not self._is_blocked(state, Envelope(source, ref, None)):
                    moves = self.forgeries.deliveries(source, number, state.processes[number], self.inbox(state, ref))
                    yield from ((number, move) for move in moves)

    def take(self, state: State | None, step: Step) -> Tried | None:
        """Take one step, or return None if it is disabled. Pass None as `state` for an initial step.

        Raises: `StepFailed` if the step fails.
        """
        tried = next(self.results_of(state, step), None)
        if isinstance(tried, StepFailed):
            raise tried
        return tried

    def results_of(self, state: State | None, step: Step) -> Iterator[Tried | StepFailed]:
        """Yield every result of a step. Equal crashes of two faults have several, of which `take` returns the first."""
        return (tried for _, tried in self._assumed(self._same(state, step)))

    def _same(self, state: State | None, step: Step) -> Iterator[tuple[Step, Tried | StepFailed]]:
        return ((candidate, tried) for candidate, tried in self._like(state, step) if candidate == step)

    def _like(self, state: State | None, step: Step) -> Iterable[tuple[Step, Tried | StepFailed]]:
        """Return the steps that might equal `step`, without running unrelated model code."""
        if state is None:
            return self._chosen()
        if step.kind is Kind.ACTION and step.process is None:
            return self._acted(state, step)
        if step.kind is Kind.ACTION and step.process is not None and self.takes_steps(state, step.process):
            number, whole = self._number[step.process], step._replace(crash=None) if step.crash else step
            move = self.moves.action(whole, number, state.processes[number], self.inbox(state, step.process))
            return [] if move is None else self._variants(state, number, move, state.network)
        if step.kind in (Kind.RECEIVE, Kind.DUPLICATE) and step.envelope is not None:
            there = step.envelope in self.network_semantics.deliverable(state.network) or (
                self.is_forged(state, step.envelope) and self.forgeries.is_well_typed(step.envelope)
            )
            return self._delivered(state, step.envelope) if there else []
        return self._failures(state, step)

    def _choices(self, kind: Kind, method: MethodShape) -> Iterator[Step]:
        return choices(kind, method, self._running.protocol, self.shape)

    def _acted(self, state: State, step: Step) -> Iterator[tuple[Step, Tried | StepFailed]]:
        tried = self.run_protocol_step(state, step)
        if tried is not None:
            yield step, self.remembered(step, state, tried) if isinstance(tried, Outcome) else tried

    def run_protocol_step(self, state: State, step: Step) -> Tried | StepFailed | None:
        """Run a method of the protocol, without the history methods. Return None if it is disabled."""
        try:
            return self._run(state, step)
        except StepFailed as failed:
            return failed

    def _run(self, state: State, step: Step) -> Tried | None:
        if self.nodes:
            return self._run_on_nodes(self.nodes, state, step)
        view = self._running
        if not in_every_order(self._call, state, step):
            return None
        shared = freeze_value(left := view.shared())
        numbers = range(len(self.refs)) if step.kind is Kind.INITIAL else ()
        processes = [freeze_value(view.locals(number)) for number in numbers]
        if shared is not left:
            view.load(state)  # a leftover set would compare equal to its frozenset and escape reloading
        shared = share_unchanged(state.shared, shared)
        bound = check_changed_fields(step, self.shape.fields, state.shared, shared, self.moves.slack)
        if bound:
            return Cut(bound)
        after = state.with_shared(shared)
        return self._with_initial_fields(after, step, processes) if processes else Outcome(after)

    def _with_initial_fields(self, blank: State, step: Step, assigned: Sequence[Locals]) -> Tried:
        """Return the state in which the processes have the fields that an `@initial` method has left."""
        processes = []
        for ref, defaults, fields in zip(self.refs, blank.processes, assigned, strict=True):
            try:
                bound = check_changed_fields(
                    step._replace(process=ref), self.shape.shapes[ref.cluster].fields, defaults, fields
                )
            except StepFailed as failed:
                raise StepFailed(step, failed.cause) from None
            if bound:
                return Cut(bound)
            processes.append(self.same(ref.cluster, fields))
        return Outcome(blank._replace(processes=tuple(processes)))

    def _call(self, state: State, step: Step) -> bool:
        lend = self._running.lend_all if step.kind is Kind.INITIAL else self._running.lend_protocol
        method = self.moves.substitute(step, getattr(lend(state), step.name))
        return run_guarded(step, method, self.shape.thaw_arguments(None, step.name, step.arguments))

    def _variants(
        self, state: State, number: int, move: LocalTransition, network: Any
    ) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield a step of a process, followed by the variants that a crash interrupts."""
        yield self._moved(state, number, move, network)
        if self._syncs:
            for fault, change, variant in self.interruptions(state, move[0]):
                yield from self._crashed(state, fault, change, variant, network)

    def interruptions(self, state: State, step: Step) -> Iterator[tuple[int, FaultEffect, LocalTransition]]:
        """Yield the interrupted variants of a process's step, each with the index and the effect of its fault."""
        assert step.process is not None
        number, inbox = self._number[step.process], self.inbox(state, step.process)
        for i, (fault, kept) in enumerate(zip(self.fault_semantics, state.faults, strict=True)):
            if change := fault.interruption(kept, step.process):
                variants = self._interruptions.of(step, number, state.processes[number], inbox, i, change.restarts)
                yield from ((i, change, variant) for variant in variants)

    def _moved(
        self, state: State, number: int, move: LocalTransition, network: Any, faults: tuple[Any, ...] | None = None
    ) -> tuple[Step, Tried | StepFailed]:
        """Apply a local transition to a state, given the network after a delivery and the faults after a crash."""
        step, done = move
        if not isinstance(done, Effect):
            return step, done
        if done.cut:
            network = self.network_semantics.disconnected(network, self.refs[number], done.cut)
        processes, sent = state.processes, state.sent
        if done.sent:
            try:
                network = self.network_semantics.send(network, done.sent)
            except NetworkFull as full:
                return step, Cut(full.bound)
            if self.keeps_sent:
                sent = sent.union(done.sent)
        if done.fields is not processes[number]:  # a view need not load the same tuple again
            processes = (*processes[:number], done.fields, *processes[number + 1 :])
        after = State(state.shared, processes, network, faults or state.faults, sent)
        return step, self.remembered(step, state, Outcome(after, done.sent))

    def remembered(self, step: Step, before: State, outcome: Outcome) -> Tried | StepFailed:
        """Run the history methods after a step and return the outcome with updated ghost fields."""
        try:
            return self._looked_back(step, before, outcome) if self.shape.histories else outcome
        except StepFailed as failed:
            return failed

    def _run_histories(self, step: Step, before: State, after: State) -> None:
        old, new = self._before.load(before), self._after.load(after)
        for name in self.shape.histories:
            run_guarded(step, getattr(new, name), (old,))

    def _looked_back(self, step: Step, before: State, outcome: Outcome) -> Tried:
        in_every_order(self._run_histories, step, before, outcome.state)
        left = self._after.shared()
        if all(map(is_, left, outcome.state.shared, strict=False)):  # most steps are not worth recording
            return outcome
        shared = self.same("", freeze_value(left))
        bound = check_changed_fields(step, self.shape.fields, outcome.state.shared, shared, self.moves.slack)
        return Cut(bound) if bound else Outcome(outcome.state.with_shared(shared), outcome.sent)

    def broken_assumption(self, state: State) -> str | None:
        """Return the first assumption that a state violates, or None. Raise `PropertyFailed` if one raises."""
        return self._first_false(self.shape.assumptions, state)

    def ruled_out(self, state: State | None, step: Step | None = None) -> Iterator[str]:
        """Yield the violated assumption for each discarded step from `state`, or only for `step` if given."""
        every = self._chosen() if state is None else self._taken(state)
        attempts = every if step is None else self._same(state, step)
        for _, tried in attempts:
            with suppress(PropertyFailed):  # such a step fails instead of being discarded
                if isinstance(tried, Outcome) and (name := self.broken_assumption(tried.state)):
                    yield name

    def _assumed(
        self, attempts: Iterator[tuple[Step, Tried | StepFailed]]
    ) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Drop the steps that violate an assumption. Failed and pruned steps have no successor, so they remain."""
        if not self.shape.assumptions:
            return attempts
        return ((step, end) for step, tried in attempts if (end := self._granted(step, tried)) is not None)

    def _granted(self, step: Step, tried: Tried | StepFailed) -> Tried | StepFailed | None:
        try:
            return None if isinstance(tried, Outcome) and self.broken_assumption(tried.state) else tried
        except PropertyFailed as failed:
            return StepFailed(step, failed.cause)

    def _delivered(self, state: State, envelope: Envelope) -> Iterator[tuple[Step, Tried | StepFailed]]:
        if self._is_blocked(state, envelope):
            return
        number = self._number[envelope.target]
        move = self.moves.receipt(number, state.processes[number], envelope, self.inbox(state, envelope.target))
        if move is None:
            return
        if self.stays(envelope) or self.is_forged(state, envelope):
            yield from self._variants(state, number, move, state.network)
            return
        yield from self._variants(state, number, move, self.network_semantics.received(state.network, envelope))
        kept = self.network_semantics.kept(state.network)
        if kept is not None:
            again = (move[0]._replace(kind=Kind.DUPLICATE), move[1])
            yield from self._variants(state, number, again, kept)

    def heard_by(self, state: State, step: Step) -> tuple[Envelope, ...]:
        """Return a minimal set of envelopes with which an enabled step passes its `heard` guards.

        Real envelopes come first, as the network holds them. Forged ones are used only where the real ones fall short.
        """
        if not self.shape.hears or step.process is None or step.kind not in (Kind.ACTION, Kind.RECEIVE):
            return ()
        real = list(audible(self.network_semantics.contents(state.network), step.process))
        fields = state.processes[self._number[step.process]]
        return minimal_witness(self.shape, self.moves, step._replace(crash=None), fields, real, self.faulty(state))

    def is_dependable(self, state: State, step: Step) -> bool:
        """Return whether an enabled step needs no forged message, and none from beyond a partition.

        Only such steps are fair: Byzantine processes may stay silent, and `heard` ignores partitions.
        """
        if step.envelope is not None and self.is_forged(state, step.envelope):
            return False
        ref = step.process
        if not self.shape.hears or ref is None or step.kind not in (Kind.ACTION, Kind.RECEIVE):
            return True
        held = audible(self.network_semantics.contents(state.network), ref)
        held = (envelope for envelope in held if self.takes_steps(state, envelope.target))  # the others forward nothing
        inbox = Inbox(envelope for envelope in held if not self._is_blocked(state, envelope._replace(target=ref)))
        number = self._number[ref]
        return self.moves.execute(step._replace(crash=None), number, state.processes[number], inbox=inbox) is not None

    def sync_points(self, state: State, step: Step) -> tuple[SyncPoint, ...]:
        """Return the sync points of a whole step. An interrupted one ends at index `step.crash.sync - 1`."""
        if not self._syncs or step.process is None or step.kind not in (Kind.ACTION, Kind.RECEIVE, Kind.DUPLICATE):
            return ()
        number = self._number[step.process]
        return self._interruptions.points(step, number, state.processes[number], self.inbox(state, step.process))

    def _failures(self, state: State, only: Step | None = None) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield the loss and fault steps. Faults may run model code, so `only` can restrict them to one step."""
        breaks = self.nodes.breaks if self.nodes else ()
        for step, notices in breaks:
            left = self.network_semantics.send(state.network, notices)
            yield step, self.remembered(step, state, Outcome(state.with_network(left), notices))
        if not breaks:
            for envelope, left in self.network_semantics.losses(state.network):
                step = Step(Kind.LOSE, "lose", None, (), envelope)
                yield step, self.remembered(step, state, Outcome(state.with_network(left)))
        for i, (b, kept) in enumerate(zip(self.fault_semantics, state.faults, strict=True)):
            for step, change in b.steps(kept):
                if only in (None, step):
                    yield from self._broken(state, step, i, change)

    def _broken(
        self, state: State, step: Step, fault: int, change: FaultEffect
    ) -> Iterator[tuple[Step, Tried | StepFailed]]:
        if change.crashed is None:
            faults = (*state.faults[:fault], change.kept, *state.faults[fault + 1 :])
            yield step, self.remembered(step, state, Outcome(state._replace(faults=faults)))
            return
        if not self.takes_steps(state, change.crashed):
            return
        number = self._number[change.crashed]
        move = self.moves.crash(step, number, state.processes[number], change)
        if move is not None:
            yield from self._crashed(state, fault, change, move, state.network)

    def _crashed(
        self, state: State, fault: int, change: FaultEffect, move: LocalTransition, network: Any
    ) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield a step in which a fault strikes a process, if the fault's condition allows it."""
        assert change.crashed is not None
        number, faults = self._number[change.crashed], (*state.faults[:fault], change.kept, *state.faults[fault + 1 :])
        try:
            is_allowed = self.allows(state, change)
        except PropertyFailed as failed:
            yield move[0], StepFailed(move[0], failed.cause)
            return
        if is_allowed:
            yield self._moved(state, number, move, network, faults)

    def allows(self, state: State, change: FaultEffect) -> bool:
        """Return whether the condition of a fault holds for its process. Raise `PropertyFailed` if it raises."""
        if change.condition is None or change.crashed is None:
            return True
        method = getattr(self._before.load(state), change.condition)
        return evaluate_predicate(change.condition, method, self._before.processes[self._number[change.crashed]])

    def within(self, state: State) -> bool:
        """Return whether a state satisfies every constraint. Raise `PropertyFailed` if one raises."""
        return self.left_out(state) is None

    def left_out(self, state: State) -> str | None:
        """Return the first constraint that prunes a state, or None. Raise `PropertyFailed` if one raises."""
        return self._first_false(self.shape.constraints, state)

    def _first_false(self, names: tuple[str, ...], state: State) -> str | None:
        if not names:
            return None
        protocol = self._after.load(state)
        for name in names:
            if not evaluate_predicate(name, getattr(protocol, name)):
                return name
        return None


def _require_assertions() -> None:
    if not __debug__:
        raise ModelError(
            "no-assertions",
            "Python runs with -O, which disables the model's assertions",
            because="a failed assertion would go undetected",
            instead="run it without -O, and without PYTHONOPTIMIZE in the environment",
        )


def _raise_failures(attempts: Iterable[tuple[Step, Tried | StepFailed]]) -> Iterator[tuple[Step, Tried]]:
    """Yield the steps in order, raising the first failure."""
    for step, tried in attempts:
        if isinstance(tried, StepFailed):
            raise tried
        yield step, tried
