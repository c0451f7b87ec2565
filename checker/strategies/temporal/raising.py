"""The check of temporal properties at increasing bounds.

Suppose that "a leader is eventually elected" fails at `terms=2` only because no third term is allowed. That is a
suspicion, and it stands until a search at higher bounds shows a pass. A real violation at any bounds ends the check.

A default check raises each bound once, and further while that is cheap. If the first crash does not fit, it tries that
crash at the declared bounds, with a higher limit on states.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic, distinct_causes, select_warnings
from ...core import LimitExceeded, Limits, Parameters, SearchResult, Stop, StopReason, Verdict, decide
from ...core.results.verdict import restate
from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Run, Search
from ...parameters import ParameterRole
from ...runtime.deadline import Deadline
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.failures import FailureJudge
from ..bounds.frontier import build_scope, find_frontier
from ..scheduler import Scheduler
from ..schedules import Schedule, Work, perform_run

FIRST_ROUND_STATES = 500_000
"""State limit while each bound is raised for the first time. It keeps the default check counted in work."""

FIRST_FAULT_STATES = 5_000_000
"""The limit of a second try with one fault, at the declared bounds. Few properties are meant only for runs without."""

LATER_STATES = 100_000
LEAST_CHARGE = 10_000
"""The budget of states for raising bounds further in a default check, and the charge for compiling each search."""

TemporalCheck = Callable[[Parameters, Sequence[str], Limits], SearchResult]
"""Check the named properties at the given bounds."""


class TemporalSearch:
    """A check at the given bounds, with each raised once, and then raised further, the longer with a `budget`."""

    def __init__(
        self,
        check: TemporalCheck,
        bounds: Bounds,
        names: Sequence[str],
        limits: Limits,
        budget: Deadline | None,
        keep_going: bool,
        state_limit: int | None = None,
    ) -> None:
        self._check = check
        self._bounds = bounds
        self._names = names
        self._limits = limits
        self._budget = budget
        self._keep_going = keep_going
        self._state_limit = state_limit
        self._best: SearchResult | None = None
        self._adopted: list[SearchResult] = []
        self._tried_faults: set[str] = set()
        self._too_large: set[str] = set()
        """The bounds whose first raise did not finish."""

    def run(self, overtime: Deadline) -> SearchResult:
        """Return the first violation, or else the result at the highest bounds that decided the properties.

        `overtime` is as in `Work`.
        """
        bounds = self._bounds
        log = Scheduler(0).finish(
            Work(self._schedule(), self._perform, lambda _: False, self._budget, overtime=overtime)
        )
        best = self._best if self._best is not None else next(iter(log.results), None)
        if best is None:
            stop = log.stop or log.outcomes[0].stop
            raise KeyboardInterrupt if stop.reason is StopReason.INTERRUPTED else LimitExceeded(stop)
        unchecked = self._list_untried_faults(best) if best.verdict is Verdict.HOLDS else []
        warnings = (
            Diagnostic(
                f"temporal properties were checked only with {name}=0; add -p {name}=1", Code.PARTIAL_TEMPORAL, name
            )
            for name in unchecked
        )
        seconds = sum(result.elapsed_seconds for result in log.results)
        # A larger graph may not be followed beyond its bounds, so a warning about a smaller one stands.
        loops = [warning for result in log.results for warning in self._list_loop_warnings(result)]
        loops = [warning for warning in loops if best.properties.get(warning.subject) is Verdict.HOLDS]
        own = [warning for warning in best.warnings if warning.code not in (Code.BOUNDED_LOOP, Code.UNTESTED_LOOP)]
        best = replace(best, warnings=distinct_causes((*own, *loops, *warnings)), elapsed_seconds=seconds)
        best = _with_first_trace(best, log.results)
        outcomes = [
            _as_main(outcome) if any(outcome.result is one for one in self._adopted) else outcome
            for outcome in log.outcomes
        ]
        # A higher bound allows more steps, which fairness can then force, so it covers no lower one.
        return decide(best, (), replace(log, outcomes=outcomes), replace(build_scope(bounds), only_pruning=()))

    def _list_loop_warnings(self, result: SearchResult) -> Iterator[Diagnostic]:
        yield from select_warnings(result.warnings, Code.BOUNDED_LOOP)
        for warning in select_warnings(result.warnings, Code.UNTESTED_LOOP):
            # A bound that this check raised to its highest value was tested at the values below.
            bound = warning.detail
            if result.parameters[bound] == self._bounds.declared[bound]:
                yield warning

    def _schedule(self) -> Schedule:
        given = self._bounds.declared
        first = yield from perform_run(Search(given, Purpose.INITIAL, kind=SearchKind.INITIAL))
        self._best = first.result
        if first.result is not None and first.is_exhaustive:
            highest = yield from self._raise(first.result, ())
            series = [(highest, list[str]())]
            for name in self._bounds.computed:
                if highest.parameters[name] != given[name]:
                    series.append(((yield from self._raise(first.result, [name])), [name]))
            for name in self._list_untried_faults(highest):
                yield from self._try_fault(name)
            # The user's time only adds to the default work, since it may end at any run.
            for last, kept in series if self._budget else ():
                yield from self._raise(last, kept, is_timed=True)

    def _list_untried_faults(self, result: SearchResult) -> list[str]:
        names = find_frontier(self._bounds, result).next
        faults = [name for name in names if self._bounds.roles[name] is ParameterRole.FAULTS]
        return [name for name in faults if not result.parameters[name] and name not in self._tried_faults]

    def _try_fault(self, name: str) -> Schedule:
        """Search the declared bounds with one fault, after that was too much beside other raised bounds."""
        if not self._open_names:
            return
        parameters = adjust.increase(self._bounds, self._bounds.declared, name)
        run = Search(parameters, Purpose.HIGHER_BOUNDS, limit=FIRST_FAULT_STATES, raises=name)
        outcome = yield from perform_run(run)
        if outcome.result is not None:
            self._consider(outcome.result, may_be_main=False)
            if outcome.result.exhaustive and outcome.result.verdict is Verdict.HOLDS:
                self._tried_faults.add(name)

    def _raise(self, last: SearchResult, kept: Collection[str], *, is_timed: bool = False) -> Schedule:
        """Raise each bound in turn except those `kept`, and return the highest exhaustive result."""
        bounds = self._bounds
        dropped = {*kept, *(self._too_large if is_timed else ())}
        raised = set[str]()
        states = math.inf if is_timed else LATER_STATES
        while names := [name for name in find_frontier(bounds, last).next if name not in dropped]:
            for name in names:
                if not self._open_names or (name in raised and states <= 0):
                    return last
                if is_timed:
                    limit = 0  # the user's time limits it
                elif name not in raised:
                    limit = FIRST_ROUND_STATES
                else:
                    limit = int(states)
                run = Search(
                    adjust.increase(bounds, last.parameters, name), Purpose.HIGHER_BOUNDS, limit=limit, raises=name
                )
                outcome = yield from perform_run(replace(run, is_required=bool(limit)))
                result = outcome.result
                if result is not None:
                    self._consider(result, may_be_main=not kept)
                    if name in raised:  # the first round has its own limit
                        states -= max(result.distinct_states, LEAST_CHARGE)
                if result is not None and result.exhaustive and result.parameters != last.parameters:
                    last = result
                else:
                    dropped.add(name)
                    if name not in raised:
                        self._too_large.add(name)
                raised.add(name)
        return last

    @property
    def _open_names(self) -> Sequence[str]:
        best = self._best
        if best is None or not best.violations:
            return self._names
        return [name for name in self._names if self._keep_going and best.properties[name] is not Verdict.VIOLATED]

    def _consider(self, result: SearchResult, *, may_be_main: bool) -> None:
        best = self._best
        assert best is not None
        is_suspect = result.temporal is not None and result.temporal.suspect
        if result.violations:
            self._best = best.with_violations(result.violations) if best.violations else result
        elif result.exhaustive and not best.violations and (is_suspect or (may_be_main and _replaces(result, best))):
            self._best = result
            self._adopted.append(result)

    def _perform(self, run: Run, end: float) -> Iterator[Outcome]:
        assert isinstance(run, Search)
        left = Deadline.until(end)
        limits = replace(self._limits, states=run.limit or self._limits.states, seconds=left.seconds, since=left.since)
        is_users = self._state_limit is not None and self._state_limit <= (limits.states or math.inf)
        if is_users:
            limits = replace(limits, states=self._state_limit)
        try:
            result = self._check(run.parameters, self._open_names, limits)
        except ModelError as error:
            dismissal = FailureJudge(self._bounds, properties=()).dismiss_or_raise(error, run)
            yield Outcome(run, invalid=dismissal.warning)
            return
        if is_users and result.stop_reason is StopReason.STATES:
            yield Outcome(run, result, capped=Stop.at_states(self._state_limit))
        else:
            yield Outcome(run, result)


def _with_first_trace(best: SearchResult, results: Sequence[SearchResult]) -> SearchResult:
    """Show a suspected loop at the lowest bounds that have it. At higher ones it only takes more turns."""
    if best.unconfirmed is None or not best.doubts:
        return best
    first = next(result for result in (*results, best) if result.unconfirmed and result.reason == best.reason)
    return restate(replace(best, unconfirmed=first.unconfirmed), first.doubts)


def _as_main(outcome: Outcome) -> Outcome:
    assert isinstance(outcome.run, Search)
    return replace(outcome, run=replace(outcome.run, kind=SearchKind.LEADING))


def _replaces(result: SearchResult, best: SearchResult) -> bool:
    """Return whether a result at higher bounds says more. A suspected violation stands until they show a pass."""
    is_suspect = best.temporal is not None and best.temporal.suspect
    if is_suspect:
        return result.verdict is Verdict.HOLDS
    return _count_decided(result) >= _count_decided(best)


def _count_decided(result: SearchResult) -> tuple[bool, int]:
    return result.verdict is Verdict.HOLDS, sum(verdict is Verdict.HOLDS for verdict in result.properties.values())
