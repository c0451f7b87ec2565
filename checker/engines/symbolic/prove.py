"""Proof driver: plan the obligations, solve them in a subprocess and replay counterexamples."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import starmap

from ....models.language import ModelError, Place, Protocol
from ....models.language.errors import suggest_names
from ....models.language.parameters import dependent_parameters
from ....models.language.proofs import proof_ghosts
from ....traces import Trace
from ... import ir
from ...core import (
    ModelFailed,
    Problem,
    build_cti,
    confirm_violation,
    erase_loops,
    failed_step,
    no_initial_state,
    reconstruct_trace,
    symmetry_of,
)
from ...core.results.proof import Answer, Obligation, ObligationResult, Proof
from ...ir.callgraph import fields_written
from ...runtime.pool import run_forked
from ...semantics import Outcome as Taken
from ...semantics import PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System
from ...semantics.timers.timing import describe_assumption
from .code.frame import Omission
from .code.properties import encode_property
from .context import EncodingContext
from .crosschecks.bounded import CrossCheck
from .crosschecks.unbounded import Sample, UnboundedCheck
from .deadline import Deadline, LimitReached, Work, limited
from .formulas.quorums import require_quorums
from .options import Progress as Progress
from .options import ProofOptions as ProofOptions
from .solving.collector import ProofCollector
from .solving.induction import Induction
from .solving.instances import SmallInstance
from .solving.obligations import POSTPONED, ObligationSolver, SolverDecision
from .solving.workers import (
    Agenda,
    DecisionEvent,
    EncodingEvent,
    Event,
    HardSuspect,
    ProgressEvent,
    decide_all,
    failed_obligation,
)
from .system.unrolling import initial_transitions

ENCODING_TIMEOUT = "the time limit was reached while encoding the model"

LARGE_PROOF = 100
"""The number of obligations from which finishing a failed induction may cost more than searching for a violation."""

COSTLY_ENCODING = Work(3.0)
"""The work of encoding from which even the short try of each obligation adds up to many minutes.

Bundled protocols take up to 0.8, and ZooKeeper's specification takes 5.5.
"""


Known = Mapping[Obligation, SolverDecision]
"""The obligations that an earlier attempt has proved."""


@dataclass(frozen=True)
class Prover:
    """Inductive prover for one protocol."""

    protocol: Protocol
    program: ir.Program
    options: ProofOptions

    @property
    def properties(self) -> dict[str, ir.Property]:
        """All properties, by name."""
        program = self.program
        return {p.name: p for p in program.properties}

    def find_properties(self, names: Sequence[str]) -> tuple[ir.Property, ...]:
        """Look up properties by name. Raises: `ModelError`, with suggestions, for an unknown name."""
        return tuple(self._find_property(name) for name in dict.fromkeys(names))

    def find_lemmas(self, names: Sequence[str]) -> tuple[ir.Property, ...]:
        """Look up lemmas by name. Raises: `ModelError` for an unknown name or a step invariant."""
        lemmas = self.find_properties(names)
        for property_ in lemmas:
            if property_ in self.program.step_invariants:
                raise ModelError(
                    "no-lemma",
                    f"{property_.name} is a step invariant and cannot be used as a lemma",
                    place=property_.place,
                    because="a lemma is assumed in the state before a step",
                    instead="name an invariant or a lemma",
                )
        return lemmas

    def _find_property(self, name: str) -> ir.Property:
        if name not in self.properties:
            what = f"{self.program.name} has no property {name}"
            raise ModelError("unknown-property", what, instead=suggest_names(name, list(self.properties)))
        return self.properties[name]

    def context(self) -> EncodingContext:
        """Build the encoding context. Raises: `ModelError` for an unknown parameter."""
        bounds, clusters = (
            [parameter.name for parameter in self.program.parameters],
            [c.name for c in self.program.clusters],
        )
        for given, known in ((self.options.unbounded, bounds), (self.options.any, [*clusters, *bounds])):
            for name in given:
                if name not in known:
                    what = f"{self.program.name} has no parameter {name} that can be made unbounded"
                    advice = f"write --any {name}" if name in clusters else suggest_names(name, known)
                    raise ModelError("unknown-parameter", what, instead=advice)
        free = dependent_parameters(self.program.cls, (*self.options.unbounded, *self.options.any))
        parameters = dict(self.protocol.parameters)
        context = EncodingContext(self.program, parameters, free, omits=self.options.omits, lists=self.options.lists)
        if context.any_clusters and self.options.k > 1:
            what = "k-induction does not support a cluster of any size"
            raise ModelError("no-symbolic-meaning", what, instead="omit --k, or prove the property for a fixed size")
        return context

    def prove(
        self, invariants: Sequence[ir.Property], lemmas: Sequence[ir.Property], proved: Sequence[ObligationResult] = ()
    ) -> Proof:
        """Prove invariants using lemmas. The obligations in `proved` need only hypotheses among these.

        Raises: `ModelError` if there is no initial state.
        """
        self._require_initial_state()
        started, context = time.monotonic(), self.context()
        axioms = tuple(require_quorums(context, self.protocol))
        collector = ProofCollector(self.options, self.outcome)
        known = {old.obligation: SolverDecision(old.answer, old.seconds, needs=old.needs) for old in proved}
        work = partial(self._events, context, invariants, lemmas, known)
        interrupted = False
        try:
            with closing(run_forked(work, collector.heartbeat)) as events:
                for event in events:
                    collector.record(event)
                    if isinstance(event, Agenda):
                        self.options.on_encoded()
                    failed = failed_obligation(event) if len(collector.agenda.work) >= LARGE_PROOF else None
                    if failed is not None and self.options.gives_up(failed.property):
                        if isinstance(event, HardSuspect):
                            collector.record(event.postponed)
                        break
                    if failed is not None and isinstance(event, DecisionEvent):
                        collector.report_counterexample()
        except KeyboardInterrupt:
            interrupted = True
        return Proof(
            model=self.program.name,
            parameters=dict(self.protocol.parameters),
            invariants=tuple(p.name for p in invariants),
            lemmas=tuple(p.name for p in lemmas),
            outcomes=collector.in_order,
            elapsed_seconds=time.monotonic() - started,
            unbounded=self.options.unbounded,
            any=self.options.any,
            k=self.options.k,
            seed=self.options.seed,
            weakened=collector.agenda.weakened,
            omitted=collector.agenda.omitted,
            assumes=axioms,
            assumptions=tuple(
                describe_assumption(assumption.name, self.program.timing, self.protocol.parameters)
                for assumption in self.program.assumptions
            ),
            interrupted=interrupted,
            planned=collector.agenda.work,
            is_costly=collector.agenda.is_costly,
        )

    def list_omissions(self, properties: Sequence[ir.Property]) -> list[Omission]:
        """Encode the steps and some properties, and return what is left out. Raises: `ModelError`, `LimitReached`."""

        def work() -> Iterator[Omission]:
            yield from self._encode_all(self.context(), properties).values()

        return list(run_forked(work, partial(self.options.on_encoding, "the model without some statements")))

    def depends_on_lists(self, properties: Sequence[ir.Property]) -> bool:
        """Return whether the option `lists` may change the encoding of the steps or of some properties."""

        def work() -> Iterator[bool]:
            context = replace(self.context(), failures=True)
            try:
                self._encode_all(context, properties)
            except ModelError, LimitReached:  # the rest of the code has not been seen
                yield True
            yield bool(context.list_uses)

        return any(list(run_forked(work, partial(self.options.on_encoding, "the model's lists"))))

    def _encode_all(self, context: EncodingContext, properties: Sequence[ir.Property]) -> dict[Place, Omission]:
        on_steps = [p for p in properties if p in self.program.step_invariants]
        tasks = self._tasks(context, [p for p in properties if p not in on_steps], on_steps, k=1)
        with limited(self.options.limit):
            tasks.induction.prepare()
            start = tasks.induction.hypothesis().states[0]
            for property_ in on_steps:
                encode_property(property_, start, start)
            list(initial_transitions(context))
            return tasks.omitted

    def _require_initial_state(self) -> None:
        """Reject a model without an initial state, for which every proof would be vacuous."""
        system = System(self.protocol)
        with suppress(PropertyFailed):  # like a failing step, this is reported later, with a trace
            for _, tried in system.attempts(None):
                if isinstance(tried, StepFailed) or (isinstance(tried, Taken) and system.within(tried.state)):
                    return
            raise no_initial_state(system)

    def cross_check(
        self, proof: Proof, transitions: Sequence[tuple[State | None, Step, State]]
    ) -> tuple[int, list[Sample]]:
        """Compare the encoding at the given parameters with the reference engine. Raises: `SelfCheckFailed`.

        Return the number of transitions compared, and those that the solver supplied.
        """

        def work() -> Iterator[tuple[int, list[tuple[State, Step, State]]]]:
            general = self.context()
            context = replace(general, free=frozenset(), sparse=bool(general.free))
            try:
                comparison = CrossCheck(SmallInstance(self.protocol, Induction(context, self._established(proof))))
            except ModelError as error:
                if error.code != "too-many-values" or not general.free:
                    raise
                yield 0, []  # the unbounded formulas are compared on their own
                return
            checks: list[Callable[[], None]] = [partial(comparison.check_reference, *t) for t in transitions]
            for compare in (*checks, comparison.check_encoding):
                # The bounded instance of an unbounded proof can be too large to encode.
                with suppress(ModelError, LimitReached), limited(self.options.limit):
                    compare()
            yield comparison.count, comparison.repeated

        ((count, repeated),) = run_forked(work)
        system = System(self.protocol)
        return count, [Sample(system, *transition, reachable=False) for transition in repeated]

    def check_unbounded(self, proof: Proof, samples: Sequence[Sample], optional: int) -> Counter[str]:
        """Compare the unbounded encoding with the reference engine. Returns and raises: as `UnboundedCheck.run`."""
        on_steps = tuple(p for p in self.find_properties(proof.invariants) if p in self.program.step_invariants)
        induction = Induction(self.context(), self._established(proof), on_steps)
        comparison = UnboundedCheck(induction, proof.k, self.options.limit, optional)
        (counts,) = run_forked(lambda: [comparison.run(samples)])
        return counts

    def exclude_failures(self, proof: Proof) -> tuple[ObligationResult, ...]:
        """Decide for each kind of step whether it can fail in a state that satisfies what was proved."""
        assumed = self._established(proof)
        tasks = self._tasks(replace(self.context(), failures=True), assumed, (), k=1)

        def events() -> Iterator[Event]:
            try:
                with limited(self.options.limit):
                    initial = [] if tasks.induction.initial_failure().negated_goal is False else [""]
                    work = tuple(Obligation("execution", "", title) for title in (*initial, *tasks.moves))
                    if work:
                        tasks.induction.prepare()
            except ModelError as error:  # in a history method that the induction could leave out
                yield _undecided(Obligation("execution", "", "history"), f"{error.what}, at {error.place}")
                return
            except LimitReached:
                yield _undecided(Obligation("execution", "", "a step"), ENCODING_TIMEOUT)
                return
            agenda = Agenda(work, tuple(p.name for p in assumed))
            yield agenda
            context = tasks.induction.context
            yield from self._decide(lambda obligation, quick: tasks.decide(obligation, quick=quick), agenda, context)

        collector = ProofCollector(self.options, self.outcome)
        for event in run_forked(events, collector.heartbeat):
            collector.record(event)
        return collector.in_order

    def failing_ghosts(self, proof: Proof) -> list[str]:
        """Return the ghost fields of proof classes whose update may fail in a step that would otherwise succeed."""
        program, ghosts = self.program, proof_ghosts(type(self.protocol))
        tasks = self._tasks(replace(self.context(), failures=True), self._established(proof), (), k=1)
        unproved = (outcome.obligation for outcome in proof.outcomes if outcome.answer is not Answer.PROVED)
        titles = {obligation.action for obligation in unproved}

        def work() -> Iterator[str]:
            for number, history in enumerate(program.histories):
                written = ghosts & fields_written(program, program.functions[history])
                if written and tasks.history_may_fail(number, titles):
                    yield from sorted(written)

        return list(dict.fromkeys(run_forked(work))) if ghosts else []

    def _decide(
        self, decide: Callable[[Obligation, bool], SolverDecision], agenda: Agenda, context: EncodingContext
    ) -> Iterator[Event]:
        """Give every obligation a short try, and the hard ones more time only as long as none has failed.

        If lists are encoded, one that runs out of time has failed too. Claims that need an induction over a list
        would each use their whole limit, while an attempt without those encodings may be waiting. In a costly
        proof, every obligation counts as hard.
        """
        work = agenda.work
        is_impatient = context.lists and bool(context.list_uses)
        hard, is_refuted = list[DecisionEvent](), False
        ordered = sorted(work, key=lambda obligation: obligation.action not in self.options.suspects)
        if agenda.is_costly:
            hard, ordered = [_undecided(obligation, POSTPONED) for obligation in work], []
        for event in decide_all(lambda obligation: decide(obligation, True), ordered, self.options.jobs):
            if isinstance(event, DecisionEvent) and event.decision.reason == POSTPONED:
                hard.append(event)
                if event.obligation.action in self.options.suspects:
                    yield HardSuspect(event)
                continue
            is_refuted |= isinstance(event, DecisionEvent) and bool(event.decision.states)
            yield event
        waiting = {event.obligation: event for event in sorted(hard, key=lambda event: work.index(event.obligation))}
        events = decide_all(lambda obligation: decide(obligation, False), list(waiting), self.options.jobs)
        with closing(events):
            while not is_refuted and (later := next(events, None)):
                if isinstance(later, ProgressEvent):
                    yield later._replace(done=len(work) - len(waiting), total=len(work))
                    continue
                spent = waiting.pop(later.obligation).decision.seconds
                is_proved = later.decision.answer is Answer.PROVED
                is_refuted = bool(later.decision.states) or (is_impatient and not is_proved)
                yield later._replace(decision=replace(later.decision, seconds=later.decision.seconds + spent))
        yield from waiting.values()

    def _established(self, proof: Proof) -> tuple[ir.Property, ...]:
        proved = self.find_properties((*proof.lemmas, *proof.invariants))
        return tuple(p for p in proved if p not in self.program.step_invariants)

    def _failure_trace(self, system: System, title: str, state: State, assumed: tuple[str, ...]) -> Trace | None:
        """Return the failing step, or None if the reference engine prunes it by a bound before it fails."""
        for step, tried in system.attempts(state if title else None):
            if isinstance(tried, StepFailed) and not title:
                problem = Problem(system, PropertyEvaluator(system, []), symmetry_of(system, wanted=False))
                return reconstruct_trace(replace(failed_step(tried, None), path=()), problem)
            if isinstance(tried, StepFailed) and step.title == title:
                return build_cti(system, [state], failed_step(tried, state).name, assumed, fails=True)
        return None

    def _events(
        self, context: EncodingContext, invariants: Sequence[ir.Property], lemmas: Sequence[ir.Property], known: Known
    ) -> Iterator[Event]:
        """Solve the obligations and yield events. If encoding takes too long, the proof is undecided."""
        try:
            yield from self._solve(context, invariants, lemmas, known)
        except LimitReached:
            yield from (_undecided(Obligation("consecution", p.name, "a step"), ENCODING_TIMEOUT) for p in invariants)

    def _solve(
        self, context: EncodingContext, invariants: Sequence[ir.Property], lemmas: Sequence[ir.Property], known: Known
    ) -> Iterator[Event]:
        """Yield the events of a proof. Properties that follow from lemmas need no induction."""
        on_states = [p for p in invariants if p not in self.program.step_invariants and p not in lemmas]
        # Use k = 1, so that the implication also covers states without successors.
        alone = self._tasks(context, lemmas, invariants, k=1)
        with limited(self.options.limit):
            alone.induction.prepare()

        def derive(obligation: Obligation) -> SolverDecision:
            if obligation in known:
                return known[obligation]
            property_ = self.properties[obligation.property]
            if property_ in lemmas:
                return alone.derive(property_)
            return alone.decide(obligation, property_, quick=True)

        tried = [*(p for p in lemmas if p.premises), *(on_states if lemmas else ())]
        implied = set[str]()
        for event in decide_all(derive, [Obligation("implication", p.name) for p in tried], self.options.jobs):
            if isinstance(event, DecisionEvent) and event.decision.answer is Answer.PROVED:
                implied.add(event.obligation.property)
                yield event
        assumed = [*lemmas, *(p for p in on_states if p.name not in implied)]
        is_same = self.options.k == 1 and len(assumed) == len(lemmas)  # then the hypothesis is already encoded
        tasks = alone if is_same else self._tasks(context, assumed, invariants, self.options.k)
        steps = [p for p in invariants if p in self.program.step_invariants]
        induced = [p for p in assumed if p.name not in implied]
        yield from self._by_induction(tasks, induced, steps, known, has_lemmas=bool(lemmas))

    def _by_induction(
        self,
        tasks: ObligationSolver,
        induced: Sequence[ir.Property],
        steps: Sequence[ir.Property],
        known: Known,
        *,
        has_lemmas: bool,
    ) -> Iterator[Event]:
        # The inductive step does not cover the first k - 1 steps, so step invariants need a base case.
        first = [*induced, *steps] if self.options.k > 1 else induced
        cheap = Deadline.after(COSTLY_ENCODING)
        with limited(self.options.limit):
            yield from starmap(EncodingEvent, tasks.encode_moves())
            work = (*_initiations(first), *_consecutions(tasks, [*induced, *steps]))
            tasks.require_states()
            tasks.induction.prepare()
        is_costly = cheap.is_over and not has_lemmas  # the choice among lemmas needs all their failures
        assumed = tuple(p.name for p in tasks.induction.assumed)
        agenda = Agenda(work, assumed, _quote(tasks.weakened), _quote(tasks.omitted), is_costly)
        yield agenda

        def decide(obligation: Obligation, quick: bool) -> SolverDecision:
            if obligation in known:
                return known[obligation]
            property_ = self.properties[obligation.property]
            return tasks.decide(obligation, property_, property_ in steps, quick)

        yield from self._decide(decide, agenda, tasks.induction.context)

    def _tasks(
        self, context: EncodingContext, assumed: Sequence[ir.Property], others: Sequence[ir.Property], k: int
    ) -> ObligationSolver:
        induction = Induction(context, tuple(assumed), tuple(others), k)
        return ObligationSolver(self.protocol, induction, self.options.limit, self.options.seed)

    def outcome(self, decided: DecisionEvent, assumed: tuple[str, ...]) -> ObligationResult:
        """Convert a decision to a result, with a counterexample that lists `assumed`. Raises: as `_trace`."""
        obligation, decision = decided
        trace = self._trace(obligation, decision, assumed) if decision.states else None
        return ObligationResult(obligation, decision.answer, decision.seconds, decision.reason, trace, decision.needs)

    def _trace(self, obligation: Obligation, decision: SolverDecision, assumed: tuple[str, ...]) -> Trace | None:
        """Replay a counterexample on the reference engine and return its trace.

        Raises: `ModelFailed` if the property raises in a reachable state; `SelfCheckFailed` if the replay disagrees.
        """
        assert decision.protocol is not None
        system = System(decision.protocol)
        if obligation.part == "execution":
            return self._failure_trace(system, obligation.action, decision.states[-1], assumed)
        if obligation.part != "initiation":
            return build_cti(system, decision.states, obligation.property, assumed)
        problem = Problem(system, PropertyEvaluator(system, [obligation.property]), symmetry_of(system, wanted=False))
        *path, after = decision.states
        finding = confirm_violation(system, problem.evaluator, path[-1] if path else None, after)
        trace = reconstruct_trace(replace(finding, path=erase_loops(path)), problem)
        if finding.kind == "error":
            raise ModelFailed(trace, finding.cause, finding.name)
        return trace


def _quote(places: Iterable[Place]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(f"{place}: {place.source().strip()}" for place in places))


def _undecided(obligation: Obligation, reason: str) -> DecisionEvent:
    return DecisionEvent(obligation, SolverDecision(Answer.UNKNOWN, reason=reason))


def _initiations(properties: Sequence[ir.Property]) -> list[Obligation]:
    return [Obligation("initiation", p.name) for p in properties]


def _consecutions(tasks: ObligationSolver, properties: Sequence[ir.Property]) -> Iterator[Obligation]:
    titles = {p.name: tasks.titles(p) for p in properties}
    for title in tasks.moves:
        yield from (Obligation("consecution", p.name, title) for p in properties if title in titles[p.name])
