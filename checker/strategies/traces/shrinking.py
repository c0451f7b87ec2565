"""Counterexample shrinking: fewer steps, fewer faults and lower parameters.

It deletes and moves steps, weakens faults and lowers parameters, and keeps each edit after which the trace still fails.
It then searches the next lower value of each raised parameter. If `crashes=0` has no counterexample, the trace
*requires* `crashes=1`. A last search looks for a shorter trace. Stuck states and real code get only the edits.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial

from ....models.language import ModelError
from ....models.language.external import is_external
from ....models.language.protocol import source_class
from ....traces import Source, Trace
from ...core import (
    Ceiling,
    LimitExceeded,
    Limits,
    Options,
    Parameters,
    Progress,
    SearchResult,
    Statistics,
    TracePrefix,
    Violation,
    state_graph,
    verify_and_explain,
)
from ...core.counterexamples.keeping import keep_violation
from ...core.counterexamples.reconstruction import without_explanation
from ...core.runs import covers
from ...core.stages import EXPLAINING, SHRINKING, reporting_stages, stage
from ...frontend import compile_model
from ...nodes.lifetime import asking_until, closing_nodes
from ...parameters import ParameterRole
from ...runtime.cache import caching_on_disk
from ...runtime.meter import allowing, check_allowance
from ...semantics import System
from ..bounds.facts import Bounds
from .edits import FEW_VALUES
from .local_search import LocalSearch
from .shortest_trace import ShortestTraceResult, find_any, find_shortest

SHRINKABLE_KINDS = ("invariant", "step invariant", "assertion", "stuck")
"""Deadlocks and model errors are not shrunk."""

ALLOWANCE_SECONDS = 10.0
SEARCH_SECONDS = 1.5
"""The nominal seconds for each counterexample of a check, and for each search. The result depends on no clock."""

STUCK_SHARES = 0.3, 0.2, 0.5
"""The parts of the former for the three passes over a trace to a stuck state."""

EXPLICIT_EFFORT = 8
"""The factor on all of this work if the user has asked for shrinking."""

SHRINK_SECONDS = 8.0
"""Time limit for shrinking each counterexample of real code, or of a check that has a time limit itself."""


def shrink(
    found: Trace | Violation,
    *,
    lowest: Parameters | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    limits: Limits | None = None,
    threads: int | None = None,
    cached: bool = True,
    progress: Progress = lambda statistics: None,
) -> Violation:
    """Find a shorter counterexample to the same property, at lower parameters: `shrink(result.violation)`.

    It does up to eight times the work that a check gives to shrinking. No parameter goes below `lowest`, which
    defaults to the model's defaults. On reaching a limit or an interrupt, return the best counterexample so far, which
    is never worse than `found`. `begin` is a prefix to preserve. `without`, `threads` and `cached` are as in `check`.

    Raises: `ValueError` if the trace violates nothing.
    """
    violation = found if isinstance(found, Violation) else _to_violation(found)
    with reporting_stages(progress) as stages:
        options = Options(limits or Limits(), progress=stages, threads=threads, cached=cached)
        shrinker = _Shrinker(violation, lowest, tuple(without), options, TracePrefix.of(begin), (), EXPLICIT_EFFORT)
        shrunk = shrinker.shrink()
    from ...definitions.stored import with_definition  # every check imports this module, and starts sooner without it

    with caching_on_disk(cached):
        return replace(shrunk, found=with_definition(shrunk.trace))


def shrink_result(
    result: SearchResult, lowest: Parameters, options: Options, begin: TracePrefix | None = None
) -> SearchResult:
    """Return the result with its counterexamples shrunk and its parameters lowered to match.

    With several counterexamples the parameters stay unchanged, so that one command reproduces them all.

    Raises: `KeyboardInterrupt`, once it has kept the best counterexample so far.
    """
    if not all(violation.found for violation in result.violations) or not result.violations:
        return result
    if options.known_assertion:  # a shorter trace might fail another assertion
        return result
    started = time.monotonic()
    first_trace = result.violations[0].trace
    if len(result.violations) > 1:
        lowest = result.parameters
    is_timed = options.limits.seconds is not None or first_trace.system.nodes is not None
    limits = Limits(seconds=SHRINK_SECONDS if is_timed else None)
    options = Options(limits, progress=options.progress, threads=options.threads, cached=options.cached)
    passed = _list_passed(result, first_trace)
    violations = [
        shrink_violation(found, lowest, options, result.without, begin, passed) for found in result.violations
    ]
    protocol = violations[0].trace.system.protocol
    first = begin.on(protocol).state if begin else None
    return replace(
        result,
        violations=tuple(violations),
        parameters=dict(protocol.parameters),
        elapsed_seconds=result.elapsed_seconds + time.monotonic() - started,
        draw=partial(state_graph, protocol, result.without, first=first),
    )


def shrink_violation(
    found: Violation,
    lowest: Parameters,
    options: Options,
    without: tuple[str, ...] = (),
    begin: TracePrefix | None = None,
    passed: Sequence[Parameters] = (),
) -> Violation:
    """Shrink one counterexample of a check, which has `passed` at some bounds. Raises: as `shrink_result`."""
    shrinker = _Shrinker(found, lowest, without, options, begin, passed)
    shrunk = shrinker.shrink()
    if shrinker.interrupt is not None:
        raise shrinker.interrupt
    return shrunk


def _list_passed(result: SearchResult, trace: Trace) -> list[Parameters]:
    """Return the bounds at which the check has ruled out a violation, on a network with all runs of the trace's."""
    model = type(trace.system.protocol)
    has_more_room = model.network != source_class(model).network  # the trace exceeds a literal capacity
    searches = result.coverage.passed if result.coverage else ()
    return [parameters for parameters, level in searches if level != "declared" or not has_more_room]


def _to_violation(trace: Trace) -> Violation:
    if trace.kind == "run":
        raise ValueError("the trace violates nothing")
    return Violation(trace.violated, trace.kind, trace, shortest=False)


class _Shrinker:
    """The order of the edits and searches, and the best counterexample so far.

    `passed` has bounds at which the violation is known to be absent, and `_shortest` a trace that is known to be
    shortest at its bounds. It does `effort` times the usual work.
    """

    def __init__(
        self,
        found: Violation,
        lowest: Parameters | None,
        without: tuple[str, ...],
        options: Options,
        begin: TracePrefix | None,
        passed: Sequence[Parameters],
        effort: int = 1,
    ) -> None:
        self._found = found
        self._original = found.trace
        self._effort = effort
        self.interrupt: KeyboardInterrupt | None = None
        self._lowest = type(self._original.system.protocol)().parameters if lowest is None else lowest
        self._without = without
        self._options = replace(options, limits=options.limits.begun())
        self._begin = begin
        self._passed = list(passed)
        self._undecided: list[Parameters] = []
        self._shortest = found.trace if found.shortest else None
        self._edits = LocalSearch(found.trace, {}, (), without, None, self._poll)

    @property
    def _best(self) -> Trace:
        return self._edits.best

    def shrink(self) -> Violation:
        """Return the best counterexample when nothing makes progress, or at a limit or an interrupt."""
        with caching_on_disk(self._options.cached), closing_nodes():
            try:
                with suppress(LimitExceeded), stage(SHRINKING), asking_until(self._options.limits.deadline):
                    self.run()
            except KeyboardInterrupt as interrupt:
                self.interrupt = interrupt
            finally:
                keep_violation(self._unexplained())
            violation = self._explain()
            keep_violation(violation)
            return violation

    def _explain(self) -> Violation:
        # After a stop, another search for a recovery or another run of real code would keep the user waiting.
        is_costly = self._best.kind == "stuck" or self._best.system.nodes is not None
        if self.interrupt is None:
            try:
                with suppress(LimitExceeded), stage(EXPLAINING):
                    return self.result()
            except KeyboardInterrupt as interrupt:
                self.interrupt = interrupt
        return self._unexplained() if is_costly else self.result()

    def _unexplained(self) -> Violation:
        """Return the best counterexample as the edits have replayed it."""
        best = self._best
        if best is self._original:
            return self._found
        system = best.system if best.system.nodes else System(best.system.protocol)  # the former has the nodes' replies
        return _to_violation(without_explanation(replace(best, system=system, model=self._original.model)))

    def result(self) -> Violation:
        """Verify and return the best counterexample. Raises: `SelfCheckFailed`."""
        trace = self._original if self._best is self._original else verify_and_explain(self._best)
        violation = _to_violation(replace(trace, model=self._original.model))
        requires = tuple(name for name in self._raised if self._is_required(name)) if self._passed else ()
        return replace(violation, shortest=self._is_shortest(), requires=requires)

    def run(self) -> None:
        """Shrink until nothing makes progress or the work is done. Raises: `LimitExceeded`, `KeyboardInterrupt`."""
        if self._best.kind not in SHRINKABLE_KINDS or self._best.from_anywhere:
            return
        if self._best.kind == "stuck" and self._best.system.nodes:  # the check has edited it on live nodes
            return
        self._edits = self._edit(self._best)
        if self._best.kind == "stuck":  # the check of a goal has a search of its own
            self._shrink_stuck()
            return
        with allowing(self._effort * ALLOWANCE_SECONDS):
            self._run_edits()
            if not self._best.system.nodes:  # a search of real code by histories merges no states
                while self._search_lower() or self._search_shorter():
                    pass
            self._edits.weaken_faults()

    def _run_edits(self) -> None:
        if self._is_shortest():
            self._edits.lower(self._raised)
        if not self._is_shortest():
            self._edits.run()

    def _shrink_stuck(self) -> None:
        """Edit a trace to a stuck state. If each new state takes long to confirm, first shorten the way to this one."""
        first, same_end, rest = (share * self._effort * ALLOWANCE_SECONDS for share in STUCK_SHARES)
        with allowing(first) as allowance:
            self._run_edits()
            self._edits.weaken_faults()
        if not allowance.is_spent:
            return
        confirming = self._edits
        self._edits = LocalSearch(self._best, {}, (), self._without, self._fixed_steps, self._poll, keeps_end=True)
        with allowing(same_end):
            self._edits.run()
        confirming.best = self._best
        self._edits = confirming
        with allowing(rest):
            self._run_edits()

    @property
    def _fixed_steps(self) -> int | None:
        return self._begin.length if self._begin else None

    def _edit(self, trace: Trace) -> LocalSearch:
        lowest = {name: self._lowest[name] for name in self._raised}
        capacities = self._bounds.names_with_role(ParameterRole.CAPACITY) if lowest and not trace.system.nodes else ()
        return LocalSearch(trace, lowest, capacities, self._without, self._fixed_steps, self._poll, self._effort)

    def _poll(self) -> None:
        statistics = Statistics()
        self._options.limits.check(statistics)
        self._options.progress(statistics)

    def _is_shortest(self) -> bool:
        """Return whether the best trace is as short as one that was shortest at bounds which cover its own."""
        if self._shortest is None or self._best.length != self._shortest.length:
            return False
        searched = self._shortest.system.protocol.parameters
        own = self._best.system.protocol.parameters
        return self._covers(searched, own)

    def _covers(self, higher: Parameters, lower: Parameters) -> bool:
        """Return whether a search at `higher` has every run of one at `lower`."""
        if higher == lower:
            return True
        if is_external(self._original.system.protocol):  # real code has no IR that says what a bound limits
            return False
        return covers(higher, lower, self._bounds.only_pruning)

    @cached_property
    def _bounds(self) -> Bounds:
        protocol = self._original.system.protocol
        return Bounds.of(compile_model(protocol), protocol)

    @cached_property
    def _raised(self) -> tuple[str, ...]:
        """The parameters that may be lowered."""
        given = self._original.system.protocol
        raised = [name for name, value in given.parameters.items() if value != self._lowest.get(name, value)]
        if not raised:
            return ()
        if is_external(given):
            from ..external.bounds import bound_names

            return tuple(name for name in bound_names(given) if name in raised)
        bounds = self._bounds
        # a smaller Byzantine cluster would have thresholds that are not meant for it
        own = (name for name in raised if name not in (*bounds.followers, *bounds.byzantine))
        return tuple(name for name in own if bounds.roles.get(name, ParameterRole.RULE) is not ParameterRole.RULE)

    def _find_next_lower(self, name: str) -> System | None:
        """Return the system with the next lower value of a parameter that the model supports, if there is one."""
        protocol = self._best.system.protocol
        for value in range(protocol.parameters[name] - 1, self._lowest[name] - 1, -1)[:FEW_VALUES]:
            with suppress(ModelError):
                return System(protocol.with_parameters(**{name: value}), self._without)
        return None

    def _has_passed(self, system: System) -> bool:
        return any(self._covers(passed, system.protocol.parameters) for passed in self._passed)

    def _is_required(self, name: str) -> bool:
        lower = self._find_next_lower(name)
        return lower is not None and self._has_passed(lower)

    def _search_lower(self) -> bool:
        """Search the next lower value of each parameter in full. Return whether that gave a better counterexample."""
        for name in self._raised:
            system = self._find_next_lower(name)
            if system is None or self._has_passed(system) or system.protocol.parameters in self._undecided:
                continue
            check_allowance()
            # With less room in the network, there is nearly always a longer trace, which is not worth a compilation.
            may_compile = self._bounds.roles[name] is not ParameterRole.CAPACITY
            outcome = find_any(system, self._best, self._search_options, self._begin, may_compile=may_compile)
            if outcome.certain and outcome.found is None:
                self._passed.append(system.protocol.parameters)
                continue
            self._undecided.append(system.protocol.parameters)
            if self._consider(outcome):
                return True
        return False

    @cached_property
    def _search_options(self) -> Options:
        """The limits of each search, and the bounds for which all of them share their machine code."""
        highest = self._best.system.protocol.parameters
        planned = [highest, {**highest, **{name: self._lowest[name] for name in self._raised}}]
        ceiling = Ceiling(self._bounds.program, planned, borrows=True)
        seconds = self._effort * SEARCH_SECONDS
        limits = replace(self._options.limits, work=seconds, tracing=2 * seconds, patience=seconds / 3)
        return replace(self._options, limits=limits, ceiling=ceiling)

    def _search_shorter(self) -> bool:
        """Search for a shorter counterexample at the same parameters, and return whether one was found."""
        if self._is_shortest():
            return False
        check_allowance()
        best = self._best
        system = System(self._best.system.protocol, self._without)
        outcome = find_shortest(system, best, best.length - 1, self._search_options, self._begin)
        if outcome.certain and not (outcome.found and outcome.found.is_impossible):
            self._shortest = outcome.found or best
        return self._consider(outcome)

    def _consider(self, outcome: ShortestTraceResult) -> bool:
        """Shrink the trace of a search, and adopt it unless it stays longer. Return whether it was adopted."""
        self._poll()
        found = outcome.found
        if found is None or not self._edits.is_valid(found):
            return False
        if type(found.system.protocol) is not type(self._best.system.protocol):  # it exceeds a literal capacity
            return False
        edits = self._edit(found)
        try:
            if found is self._shortest:
                edits.lower(self._raised)
            else:
                edits.run()
        finally:  # neither a stop nor the end of the allowance may lose a better trace
            if edits.best.length <= self._best.length:
                self._edits = edits
        return self._edits is edits
