"""The last phase of a check: repeat it with the steps that a possible limit of the design has pruned.

A higher `permits` moves a semaphore's guard along with its range, so no value of it shows a permit too many. This phase
keeps every parameter, and gives only the types more room. It does the same for the literal capacity of a network.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace

from ...models.language import ModelError, Protocol
from ...models.language.arithmetic import names_in
from ...models.language.diagnostics import Code, Diagnostic, select_warnings
from ...models.language.excess import NETWORK, excess_of, name_excess
from ...models.language.external import is_external
from ..core import INTERRUPTED, Doubt, ModelFailed, SearchResult, StopReason, Violation
from ..core.results.excess import describe_excess, warn_beyond, warn_if_outgrown
from ..core.results.verdict import restate
from ..core.stages import stage
from ..ir.parameter_kinds import find_parameter_kinds
from ..ir.parameter_uses import ParameterUses
from ..loading.excess import with_excess
from .budget import seconds_beyond_limits
from .phases import CheckLog
from .plan import choose_bounds, in_memory
from .request import BoundsMode, CheckRequest

FAR_EXCESS = 4
"""The least room of the second search. One step may add as much as the limit itself, so it has that room too."""

FAR_STATES = 20_000
"""The limit of that search. A counter that nothing stops has many more, and the first search has covered its start."""

GROWTH = 20
LEAST_STATES = 500_000
"""The limit of the first search with fixed bounds: a multiple of the states within them, or a least number."""

_LOST_WORK = Code.SKIPPED_BOUNDS, Code.UNFINISHED_SEARCH, Code.ENGINE_FALLBACK
"""The warnings of the repetition that a pass takes over."""

Check = Callable[[Protocol, CheckRequest], CheckLog]


def check_beyond_limits(protocol: Protocol, request: CheckRequest, log: CheckLog, check: Check) -> CheckLog:
    """Return the log of a check, with the outcome of the steps that its types have pruned."""
    if request.is_auxiliary or is_external(protocol) or log.result.interrupted or not log.result.pruned:
        return log
    return _Repetition(protocol, request, log, check).run()


class _Repetition:
    def __init__(self, protocol: Protocol, request: CheckRequest, log: CheckLog, check: Check) -> None:
        self._protocol = protocol
        self._request = request
        self._log = log
        self._check = check
        self._program = log.find_program(type(protocol))
        self._kinds = find_parameter_kinds(self._program)
        self._is_automatic = choose_bounds(request) is BoundsMode.AUTOMATIC
        self._seconds = log.result.elapsed_seconds
        self._is_interrupted = False

    def run(self) -> CheckLog:
        first = self._log.result
        pruning = self._list_pruning(first)
        decisive = {*self._kinds.enforced, NETWORK}
        if not (self._is_finished(first) or (_may_lack_room(first) and pruning & self._kinds.limits)):
            return self._log
        # A property that only restates a type would fail first, and hide the failures that count.
        if pruning & decisive:
            self._repeat(pruning & decisive, decisive, is_decisive=True)
        if pruning - decisive and self._is_finished(self._log.result):
            self._repeat(pruning - decisive, self._kinds.doubtful - decisive, is_decisive=False)
        result = replace(self._log.result, elapsed_seconds=self._seconds)
        if self._is_interrupted:
            doubt = Doubt(f"{INTERRUPTED} before the pruned steps were checked", stop=StopReason.INTERRUPTED)
            result = restate(replace(result, interrupted=True), [doubt], self._request.expected)
        return replace(self._log, result=result)

    def _repeat(self, names: set[str], candidates: Collection[str], *, is_decisive: bool) -> None:
        """Check with room beyond these parameters, and beyond the `candidates` that then prune."""
        if self._is_interrupted:
            return
        try:
            log = self._run(dict.fromkeys(names, 1), self._plan_request())
            while self._is_finished(log.result) and (more := self._list_pruning(log.result) & {*candidates} - names):
                names |= more
                log = self._run(dict.fromkeys(names, 1), self._plan_request())
            if self._is_finished(log.result):
                log = self._look_further(names, log)
        except ModelError as error:
            trace = error.found if isinstance(error, ModelFailed) else None
            is_limit = isinstance(error, ModelFailed) and error.exceeds_limit
            is_own_error = isinstance(error, ModelFailed) and names == {NETWORK} and not error.is_overflow
            if is_decisive and (is_limit or is_own_error):
                raise
            self._warn(warn_beyond(self._protocol, names, error.what, trace))  # the code need not work out there
            return
        outgrown = self._warn_of_outgrown_specifications(names, log.result)
        if not outgrown:
            self._conclude(names, log, is_decisive=is_decisive)
        elif others := tuple(name for name in log.result.properties if name not in {*outgrown, self._request.never}):
            self._request = replace(self._request, properties=others)
            self._repeat(names, candidates, is_decisive=is_decisive)

    def _warn_of_outgrown_specifications(self, names: set[str], result: SearchResult) -> list[str]:
        """Return the refinements that fail only because the specification prunes its own action there too."""
        outgrown = []
        for violation in self._list_news(result):
            if warning := warn_if_outgrown(self._protocol, names, violation):
                self._warn(warning)
                outgrown.append(violation.name)
        return outgrown

    def _look_further(self, names: Collection[str], near: CheckLog) -> CheckLog:
        """Return the log of a short search with more room if it finds a violation, and otherwise the `near` one."""
        model = type(self._protocol)
        values = self._protocol.parameters
        tight = [name for name in names if name_excess(model, name) in near.result.pruned and name != NETWORK]
        if not tight:
            return near
        amounts = dict.fromkeys(names, 1) | {name: max(FAR_EXCESS, values[name]) for name in tight}
        request = replace(
            self._plan_request(), bounds=BoundsMode.FIXED, seconds=None, recovery=bool(near.result.recovery)
        )
        if not request.walks:
            request = replace(request, max_states=None, state_limit=FAR_STATES)
        far = self._run(amounts, request)
        return far if self._list_news(far.result) or far.result.interrupted else near

    def _conclude(self, names: set[str], log: CheckLog, *, is_decisive: bool) -> None:
        first = self._log.result
        result = log.result
        if not self._is_finished(first):  # it stands, unless the missing room was its only cause
            if self._is_finished(result) or (self._list_news(result) and not self._list_news(first)):
                self._log = log
        elif news := self._list_news(result):
            if is_decisive:
                self._log = log
                self._warn(describe_excess(self._protocol, names))
            else:
                self._warn(warn_beyond(self._protocol, names, f"{news[0].name} is violated", news[0].found))
        elif result.interrupted:
            return
        elif not self._is_finished(result):
            self._warn(warn_beyond(self._protocol, names, f"the check did not finish: {result.reason}"))
        elif unwidened := names & self._list_pruning(result):
            what = "some steps stay unchecked, because the search lists every value of their record or key"
            self._warn(warn_beyond(self._protocol, unwidened, what))
        else:
            self._log = replace(self._log, exceeded=(*self._log.exceeded, *sorted(names)))
            known = {warning.name for warning in first.warnings}
            for warning in select_warnings(result.warnings, *_LOST_WORK):
                if warning.name not in known:
                    self._warn(warning)

    def _run(self, amounts: Mapping[str, int], request: CheckRequest) -> CheckLog:
        with stage("checking the pruned steps"):
            log = self._check(with_excess(self._protocol, amounts), request)
        self._seconds += log.result.elapsed_seconds
        self._is_interrupted = log.result.interrupted
        return log

    def _plan_request(self) -> CheckRequest:
        # A check that may replace the first one needs every review.
        request = replace(in_memory(self._request), is_auxiliary=self._is_finished(self._log.result))
        if request.walks:
            return request
        if not self._is_automatic:
            if request.max_states or request.state_limit:
                return request
            return replace(request, state_limit=max(LEAST_STATES, GROWTH * self._log.result.distinct_states))
        request = replace(request, since=None, seconds=seconds_beyond_limits(request, self._seconds), time_limit=None)
        if choose_bounds(request) is BoundsMode.FIXED:  # only the budget had made it raise the user's parameters
            return replace(request, bounds=BoundsMode.AUTOMATIC)
        return request

    def _list_pruning(self, result: SearchResult) -> set[str]:
        """Return the doubtful parameters that have pruned a step, and `NETWORK` if a literal capacity has."""
        pruning = set[str]()
        if self._kinds.doubtful:
            pruned = result.pruned & self._protocol.parameters.keys()
            pruning |= self._kinds.doubtful & ParameterUses(self._program).behind(pruned)
        capacity = getattr(self._program.network, "capacity", None)
        is_literal = capacity is not None and not names_in(capacity)
        has_room = name_excess(type(self._protocol), NETWORK) in result.parameters
        if is_literal and not has_room and "capacity" in result.pruned and _rests_on_capacity(result):
            pruning.add(NETWORK)
        return pruning - dict(excess_of(type(self._protocol)).parameters).keys()

    def _list_news(self, result: SearchResult) -> list[Violation]:
        return [violation for violation in result.violations if violation.name != self._request.expected]

    def _is_finished(self, result: SearchResult) -> bool:
        """Return whether a check has done all its work, without an unexpected violation."""
        if result.interrupted or self._list_news(result):
            return False
        is_idle = any(doubt.is_vacuity or doubt.lacks_progress for doubt in result.doubts)
        return not result.doubts or is_idle or result.stop_reason is StopReason.WALKS

    def _warn(self, warning: Diagnostic) -> None:
        result = self._log.result
        self._log = replace(self._log, result=replace(result, warnings=(*result.warnings, warning)))


def _may_lack_room(result: SearchResult) -> bool:
    """Return whether a check has failed only to show progress, which may need a step that a limit prunes."""
    if result.violations:
        return all(violation.kind == "stuck" for violation in result.violations)
    return result.temporal is not None and result.temporal.finished and bool(result.temporal.reason)


def _rests_on_capacity(result: SearchResult) -> bool:
    """Return whether automatic bounds have covered some values only on the protocol's own network."""
    coverage = result.coverage
    if coverage is None:
        return False
    return "declared" in (coverage.network_level, *(search.network_level for search in coverage.also_explored))
