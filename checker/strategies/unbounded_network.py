"""Checking on an unbounded network, with counterexamples and witnesses concretised for the protocol's own network."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ...models.language import Bag, Fifo, ModelError, Protocol
from ...models.language.domains import Bound
from ...models.language.memo import once_per_check
from ...traces import Trace
from ..codegen.interfaces.packed_steps import FallbackRequired
from ..core import (
    ANY,
    Doubt,
    FinishedRun,
    LimitExceeded,
    ModelFailed,
    NotReducible,
    NotSymmetric,
    Options,
    Problem,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
    Verdict,
    assertion_place,
    state_graph,
    symmetry_of,
)
from ..core.reduction.consumption import Consumption
from ..core.reduction.dead_messages import LocalAnalysis, LocalStateLimit, Mispredicted, Sampling, SecondCopy
from ..core.results.verdict import restate
from ..core.runs import NetworkFallback, Outcome, Run
from ..engines.native.running import FALLBACK_CODES
from ..ir import Program
from ..ir.features import hearing_functions
from ..parameters.subjects import message_only_bounds
from ..reduction.abstraction import abstract_network, count_in_flight, fit_trace, with_capacity, without_consumption
from ..reduction.builder import build_reduction
from ..reduction.crashes import uncounted_faults, with_crashes_of
from ..reduction.local_state_limit import explain_limit
from ..reduction.network_reads import find_closing_step, find_network_reads
from ..reduction.spurious import explain_spurious, propose_consumption
from ..semantics import PropertyEvaluator, System
from .exhaustive import aborted_run
from .problem import CompiledProblem, has_safety_properties
from .vacuity.confirmation import confirm_witnesses
from .vacuity.idle_handlers import count_idle_handlers

MAX_SAMPLES = 40
"""The number of times that a search may start again with a better sample of local states."""

Explore = Callable[[CompiledProblem, Options], SearchResult]


class UnconfirmedTrace(NotReducible):
    """The search stopped before building a violation's trace, so the violation may be spurious.

    `result` is the result of the search, marked inconclusive.
    """

    def __init__(self, result: SearchResult) -> None:
        super().__init__("the violation on the unbounded network has no trace")
        reason = f"on an unbounded network, which the protocol may not allow, {result.reason}"
        undecided = dict.fromkeys(result.properties, Verdict.INCONCLUSIVE)
        result = replace(result, properties=undecided, violations=(), exhaustive=False)
        self.result = restate(result, [Doubt(reason, result.stop_reason, has_failure=True)])


class SpuriousTrace(NotReducible):
    """A counterexample that the protocol's own network does not allow. It `needs` that many messages in flight.

    Another trace to the same violation may be allowed, so only another search settles it: one of that network, or one
    with the `consumption` that rules this trace out. `real` is the result with the violations of other properties that
    the network does allow, if there are any.
    """

    def __init__(self, trace: Trace, protocol: Protocol) -> None:
        super().__init__(explain_spurious(trace, protocol))
        self.trace = trace
        self.protocol = protocol
        self.needs = count_in_flight(trace, protocol)
        self.real: SearchResult | None = None
        self.consumption: Consumption | None = None

    @property
    def unconfirmed(self) -> Trace | None:
        """The trace, if it is a reason for doubt. It is none that a protocol on a `Fifo` relies on the order."""
        return None if has_queues(self.protocol) else without_consumption(self.trace, self.protocol)

    def outcome(self, run: Run) -> Outcome:
        """Return the outcome of the search that found it."""
        run = replace(run, parameters=self.protocol.parameters)  # it may have more crashes than the search counted
        outcome = Outcome(
            run, self.real, fallback=NetworkFallback(str(self)), unconfirmed=self.unconfirmed, needs=self.needs
        )
        return replace(outcome, consumption=self.consumption)


def has_queues(protocol: Protocol) -> bool:
    """Return whether a protocol's network is a `Fifo`."""
    return isinstance(type(protocol).network, Fifo)


def has_messages(program: Program) -> bool:
    """Return whether any process has a message handler or a quorum guard."""
    return any(process.handlers for process in program.processes) or bool(hearing_functions(program))


def with_room(compiled: CompiledProblem, messages: int) -> CompiledProblem:
    """Return the problem with a capacity of at least that many messages."""
    given = compiled.problem
    protocol = with_capacity(given.system.protocol, messages)
    if protocol is given.system.protocol:
        return compiled
    program = compiled.program
    if type(protocol) is not type(given.system.protocol):
        program = on_network(program, type(protocol))
    system = System(protocol, given.system.without)
    evaluator = PropertyEvaluator(system, [declared.name for declared in given.evaluator.properties])
    return CompiledProblem(program, replace(given, system=system, evaluator=evaluator), compiled.warnings)


def check_unbounded(
    compiled: CompiledProblem,
    run: Explore,
    options: Options,
    *,
    native: bool = True,
    moves: int | None = None,
    any_crashes: bool = False,
    consumption: Consumption | None = None,
) -> SearchResult:
    """Call `run` on a network that delivers each message any number of times, or never.

    Message bounds are `ANY` in a passing result, and have the required values in a counterexample. Steps and
    vacuity witnesses count as reached only if the protocol's own network allows that. Symmetry reduction is always on.

    `native` says whether `run` tries the native engine. `moves` lowers the budget of the per-process analysis. With
    `any_crashes`, crashes are not counted where that is sound, and their bounds are then treated like message bounds.
    With a `consumption`, a delivery removes its message, unless the search finds two equal ones of its class in flight.

    Raises: `NotReducible` if messages must be bounded or a counterexample is spurious; exceptions of `run`.
    """
    if options.deadlock:
        raise NotReducible("deadlock detection depends on the exact messages in flight")
    is_ordered = has_queues(compiled.problem.system.protocol)
    if is_ordered and options.tests_every_state:
        raise NotReducible("the states are needed with their queues")
    if is_ordered and (closing := find_closing_step(compiled.program)):
        raise NotReducible(closing[0])
    uncounted = uncounted_faults(compiled.program, compiled.problem.system) if any_crashes else {}

    def search(problem: CompiledProblem, given: Options) -> tuple[SearchResult, list[SpuriousTrace]]:
        nonlocal consumption
        while True:
            consumed = consumption.classes if consumption else frozenset()
            abstract = partial(_abstract_problem, problem, given, native, moves, uncounted, consumed)
            try:
                return _search_and_concretise(problem, lambda reduced: run(reduced, given), given, abstract, native)
            except SecondCopy as copy:
                assert consumption is not None
                reason = consumption.reason
                consumption = consumption.restricted_to(consumed - {copy.message})
                if consumption is None:
                    raise NotReducible(reason) from copy

    try:
        result, spurious = search(compiled, options)
    except SpuriousTrace as error:  # it ends in a model error
        error.consumption = None if consumption else _propose_consumption(compiled, error)
        raise
    if not spurious:
        return replace(result, must_not_repeat=tuple(sorted(consumption.needed))) if consumption else result
    if not (options.go_on or options.is_target or is_ordered or consumption):
        result = _search_other_properties(search, compiled, options, result, spurious)
    largest = max(spurious, key=lambda error: error.needs)
    largest.consumption = None if consumption else _propose_consumption(compiled, largest)
    if result.violations:
        undecided = {declared.name: Verdict.INCONCLUSIVE for declared in compiled.problem.evaluator.properties}
        largest.real = replace(result, properties=undecided | dict(result.properties), exhaustive=False)
    raise largest


def _propose_consumption(compiled: CompiledProblem, spurious: SpuriousTrace) -> Consumption | None:
    reads = find_network_reads(compiled.program, [declared.name for declared in compiled.problem.evaluator.properties])
    return propose_consumption(spurious.trace, spurious.protocol, reads)


def _search_other_properties(
    search: Callable[[CompiledProblem, Options], tuple[SearchResult, list[SpuriousTrace]]],
    compiled: CompiledProblem,
    options: Options,
    result: SearchResult,
    spurious: list[SpuriousTrace],
) -> SearchResult:
    """Search on past each spurious counterexample, and add further ones to the list. Return the last result.

    The protocol's own network has a capacity, so its search would miss what the other properties need more room for.
    """
    problem = compiled.problem
    names = [declared.name for declared in problem.evaluator.properties]
    found = list(spurious)
    while found and not (result.violations or options.go_on):
        trace = found[0].trace
        if trace.kind == "assertion":  # it cannot be left out, so the search tells it from the others
            options = replace(options, go_on=True, known_assertion=assertion_place(trace))
        else:
            names.remove(trace.violated)
        if not has_safety_properties(compiled.program, tuple(names)):
            break
        rest = replace(problem, evaluator=PropertyEvaluator(problem.system, names))
        try:
            result, found = search(compiled._replace(problem=rest), replace(options, is_auxiliary=True))
        except UnconfirmedTrace:
            raise
        except NotReducible:  # a spurious error ends any search, so the protocol's own network has to decide
            break
        if result.interrupted and not result.violations:
            raise UnconfirmedTrace(result)
        spurious += found
    if result.violation is None:
        return result
    violation = result.violation
    if violation.kind == "assertion":  # it is named by its line, which the caller did not ask for
        renamed = violation.found and replace(violation.found, violated="assertion")
        violation = replace(violation, name="assertion", found=renamed)
    properties = {violation.name: Verdict.VIOLATED}
    return replace(result, violations=(violation,), properties=properties, reason=f"{violation.name} is violated")


def _search_and_concretise(
    compiled: CompiledProblem,
    run: Callable[[CompiledProblem], SearchResult],
    options: Options,
    abstract: Callable[[Sampling | None], CompiledProblem],
    native: bool,
) -> tuple[SearchResult, list[SpuriousTrace]]:
    """Return the result with the counterexamples that the protocol's own network allows, and the others."""
    protocol = compiled.problem.system.protocol
    try:
        result = _run_until_predicted(compiled, run, options, abstract, native)
    except ModelFailed as error:
        if error.found is None and not _has_raisable_bounds(protocol):
            stop = Stop(error.what, StopReason.VIOLATION)
            raise UnconfirmedTrace(FinishedRun("native", compiled.problem, Statistics(), (), stop).result()) from error
        [trace] = _concretise_all(protocol, [error.found])
        raise ModelFailed(trace, _cause(error), trace.violated if trace else "") from error.__cause__
    if not all(violation.found for violation in result.violations) and not _has_raisable_bounds(protocol):
        raise UnconfirmedTrace(result)
    real = list(result.violations)
    spurious = []
    traces = None
    while traces is None:
        try:
            traces = _concretise_all(protocol, [violation.found for violation in real])
        except SpuriousTrace as error:
            real = [violation for violation in real if violation.found is not error.trace]
            spurious.append(error)
    if spurious:
        undecided = {violation.name: Verdict.INCONCLUSIVE for violation in result.violations if violation not in real}
        properties = {name: undecided.get(name, verdict) for name, verdict in result.properties.items()}
        reason = f"{real[0].name} is violated" if real else result.reason
        result = replace(result, properties=properties, reason=reason)
    concrete = next((trace.system.protocol for trace in traces if trace), None)
    parameters = concrete.parameters if concrete else with_any(result.parameters, message_only_bounds(compiled.program))
    result = replace(
        result,
        parameters=parameters,
        any_messages=True,
        violations=tuple(replace(violation, found=trace) for violation, trace in zip(real, traces, strict=True)),
        draw=partial(state_graph, concrete or protocol, compiled.problem.system.without),
    )
    if has_queues(protocol):  # a branch that only another order takes has not been exercised
        result = replace(result, has_queues=True, samples=(), reached=frozenset())
    return result, spurious


def with_any(parameters: Mapping[str, Any], names: Sequence[str]) -> dict[str, Any]:
    """Return the parameters with those in `names` set to `ANY`."""
    return {name: ANY if name in names else value for name, value in parameters.items()}


def _run_until_predicted(
    compiled: CompiledProblem,
    run: Callable[[CompiledProblem], SearchResult],
    options: Options,
    abstract: Callable[[Sampling | None], CompiledProblem],
    native: bool,
) -> SearchResult:
    """Repeat the search while it meets local states that a sample did not predict. Raises: `NotReducible`."""
    sampling = Sampling() if native and not options.sharded else None
    while True:
        try:
            return _run_unbounded(compiled, run, options, partial(abstract, sampling))
        except LocalStateLimit as limit:
            better = limit.sampling if isinstance(limit, Mispredicted) else None
            if better is None or not _is_worth_trying(better, sampling):
                raise explain_limit(compiled.program, compiled.problem.system, limit) from limit
            sampling = better


def _is_worth_trying(better: Sampling, last: Sampling | None) -> bool:
    if len(better.seeds) > MAX_SAMPLES:
        return False
    return last is None or better.projections != last.projections or better.seeds != last.seeds


def _run_unbounded(
    compiled: CompiledProblem,
    run: Callable[[CompiledProblem], SearchResult],
    options: Options,
    abstract: Callable[[], CompiledProblem],
) -> SearchResult:
    try:
        unbounded = abstract()
    except (LimitExceeded, KeyboardInterrupt) as end:
        return aborted_run("auto", compiled, end).result()
    try:
        result = run(unbounded)
        if options.is_target:  # the caller wants the states, and makes no claim about steps or properties
            return result
        return confirm_witnesses(count_idle_handlers(result, unbounded, options), compiled, options)
    except NotSymmetric as difference:
        # the reduction assumes that interchangeable processes behave alike
        raise NotReducible(str(difference)) from difference


def _abstract_problem(
    compiled: CompiledProblem,
    options: Options,
    native: bool,
    moves: int | None,
    uncounted: Mapping[int, int],
    consumed: frozenset[str],
    sampling: Sampling | None,
) -> CompiledProblem:
    """Return the same problem on an unbounded network. Raises: `NotReducible`; `LimitExceeded`."""
    given = compiled.problem
    if given.beginning:
        raise NotReducible("the start state has specific messages in flight")
    protocol = abstract_network(given.system.protocol, consumed)
    if protocol is None:
        raise NotReducible("a history variable or step invariant may observe message loss")
    for bound in set(_message_bounds(given.system.protocol)) & protocol._defaults.keys():
        if bound not in message_only_bounds(compiled.program):
            raise NotReducible(f"{bound} is not only a message bound")
    program = on_network(compiled.program, type(protocol))
    system = System(protocol, given.system.without)
    missing_steps = set(system.without) - set(system.titles())
    if missing_steps:
        raise NotReducible(f"{min(missing_steps)} is disabled, and it acts on individual messages")
    evaluator = PropertyEvaluator(system, [declared.name for declared in given.evaluator.properties])
    problem = Problem(system, evaluator, symmetry_of(system, program.asymmetric))
    poll = partial(replace(options.limits.time, work=options.limits.work).check, Statistics())
    accelerator = partial(_tabulate, program, problem, options, moves, sampling)
    reduction = build_reduction(program, system, evaluator, poll, accelerator, accelerates_first=native)
    if reduction.envelopes:  # without messages there are no tables, and other machine code counts crashes
        reduction = replace(reduction, uncounted=uncounted)
    return CompiledProblem(program, replace(problem, reduction=reduction), compiled.warnings)


def _tabulate(
    program: Program, problem: Problem, options: Options, moves: int | None, sampling: Sampling | None
) -> LocalAnalysis | None:
    """Analyse the processes in machine code, without the properties if those cannot be compiled."""
    from ..engines.native.tables.tabulation import tabulate  # other searches start sooner without it

    for attempt in (problem, replace(problem, evaluator=PropertyEvaluator(problem.system, ()))):
        try:
            return tabulate(program, attempt, options, moves, sampling)
        except FallbackRequired:
            break
        except ModelError as error:
            if error.code not in FALLBACK_CODES:
                raise
            if error.code != "not-native":
                break
    return None


@once_per_check
def on_network(program: Program, model: type[Protocol]) -> Program:
    """Return the program of a subclass that only replaces the network, without translating it again."""
    return program.replaced(cls=model, network=model.network)


def _concretise_all(protocol: Protocol, traces: Sequence[Trace | None]) -> list[Trace | None]:
    """Concretise the traces with one set of parameters that allows them all. Raises: `NotReducible`."""
    protocol = with_crashes_of(protocol, filter(None, traces))
    for trace in filter(None, traces):
        protocol = _concretise_one(protocol, trace).system.protocol
    return [trace and _concretise_one(protocol, trace) for trace in traces]


def _has_raisable_bounds(protocol: Protocol) -> bool:
    """Return whether all message bounds are parameters, so that every trace fits at some values of them."""
    if has_queues(protocol):
        return False
    return all(bound is None or bound in protocol._defaults for bound in _message_bounds(protocol))


def _message_bounds(protocol: Protocol) -> Sequence[Bound | None]:
    """Return the network's bounds on duplicated and in-flight messages."""
    network = type(protocol).network
    if isinstance(network, Fifo):
        return (network.capacity,)
    return (network.duplicates, network.capacity) if isinstance(network, Bag) else ()


def _concretise_one(protocol: Protocol, trace: Trace) -> Trace:
    result = fit_trace(trace, protocol)
    if result is None:
        raise SpuriousTrace(trace, protocol)
    return result


def _cause(error: ModelFailed) -> Exception | None:
    cause = error.__cause__
    return cause if isinstance(cause, Exception) else None
