"""The last phase of a check: repeat it with the steps that a possible limit of the design has pruned.

A higher `permits` moves a semaphore's guard along with its range, so no value of it shows a permit too many. This phase
keeps every parameter, and gives only the types more room. It does the same for the literal capacity of a network.

Each bound that has pruned a step ends in one of three ways: with a violation, with a warning, or on the `beyond` line.
That line needs a finished search with enough room for every such step.

The excess is a bound that no search lowers. It rises from 1 until it suffices for every step from a state within the
declared types. A counter can go on past any excess, so several such steps get only a short search, with `FAR_EXCESS`.
The warning `undeclared-limit` means that the search did not finish, that a step stays pruned, or that a run fails which
may rest on the room alone. In the last two cases no more work would help, and the result is inconclusive.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from functools import cached_property
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.excess import NETWORK, excess_of, name_excess
from ....models.language.external import is_external
from ....traces import Trace
from ...core import INTERRUPTED, Doubt, ModelFailed, SearchResult, StopReason, Violation
from ...core.results.excess import describe_excess, warn_beyond, warn_of_overrun
from ...core.results.verdict import restate
from ...core.stages import stage
from ...ir import Program
from ...ir.type_bounds import names_in_bounds
from ...loading.excess import ROOMS, with_excess
from ...parameters import ParameterFacts, ParameterKind, ParameterTable, describe_parameters
from ...parameters.flow import ParameterFlow
from ...parameters.uses import ParameterUses
from ...semantics.shape import Shape
from ...strategies.bounds.missing_keys import list_missing_keys
from ...strategies.bounds.overruns import excuse_overrun, rests_on_enforced
from ...strategies.bounds.within_types import within_types
from ..planning.budget import seconds_beyond_limits
from ..planning.phases import CheckLog
from ..planning.plan import choose_bounds, in_memory
from ..requests.request import BoundsMode, CheckRequest

FAR_EXCESS = 4
"""The least room of the second search. One step may add as much as the limit itself, so it has that room too."""

FAR_STATES = 20_000
FAR_GROWTH = 3
"""The limit of that search: a least number of states or, with fixed bounds, a multiple of those of the first search.

A counter that nothing stops has many more, and the first search has covered its start.
"""

FARTHEST_STATES = 500
"""That least number for real code with fixed bounds and the most room, where a property may list hundreds of values."""

GROWTH = 20
LEAST_STATES = 500_000
"""The limit of the first search with fixed bounds: a multiple of the states within them, or a least number."""

_LOST_WORK = Code.SKIPPED_BOUNDS, Code.UNFINISHED_SEARCH, Code.ENGINE_FALLBACK
"""The warnings of the repetition that a pass takes over."""

_NO_COUNT = StopReason.TIME, StopReason.MEMORY, StopReason.DEPTH, StopReason.WORKER_LOST
"""The ends of a search that the user or the machine causes. With more of either, it might have found a violation."""

ASSERTION = "assertion"
"""The name of the assertions as a property. No search can leave them out."""

Check = Callable[[Protocol, CheckRequest], CheckLog]


def check_beyond_limits(protocol: Protocol, request: CheckRequest, log: CheckLog, check: Check) -> CheckLog:
    """Return the log of a check, with the outcome of the steps that its types have pruned."""
    if request.is_auxiliary:
        return log
    if is_external(protocol):
        return _NodeRepetition(protocol, request, log, check).run()
    if not log.result.pruned:
        return log
    return _Repetition(protocol, request, log, check).run()


class _Search(NamedTuple):
    """The deciding search with room, and the parameters for which that room may not suffice, with the reason."""

    log: CheckLog
    unfinished: frozenset[str] = frozenset()
    reason: str = ""
    violation: Violation | None = None
    """A violation that only a search with a constraint on the room has found."""
    lacks_room: bool = False
    """Whether a single step exceeds the most room."""


class _Repetition:
    def __init__(self, protocol: Protocol, request: CheckRequest, log: CheckLog, check: Check) -> None:
        self._protocol = protocol
        self._request = request
        self._log = log
        self._check = check
        self._is_automatic = choose_bounds(request) is BoundsMode.AUTOMATIC
        self._seconds = log.result.elapsed_seconds
        self._is_interrupted = log.result.interrupted
        self._capacities = {NETWORK, *names_in_bounds([getattr(type(protocol).network, "capacity", None)])}
        """The bounds on the messages in flight, which no constraint can count."""
        self._shortfall: Doubt | None = None
        self._blamed = set[str]()
        self._keys = frozenset[str]()
        """The parameters beyond which the keys of maps have room too."""
        self._pruning_beyond = set[str]()
        """The parameters that have pruned a step although others had room."""

    @cached_property
    def _program(self) -> Program:
        return self._log.find_program(type(self._protocol))

    @cached_property
    def _parameter_table(self) -> ParameterTable:
        return describe_parameters(self._program)

    def run(self) -> CheckLog:
        first = self._log.result
        pruning = self._list_pruning(first)
        decisive = {*self._parameter_table.enforced, NETWORK}
        if first.interrupted:
            is_due = bool(pruning) and self._is_finished(replace(first, interrupted=False))
        else:
            is_due = self._is_finished(first) or (
                _may_lack_room(first) and bool(pruning & self._parameter_table.limits)
            )
        if not is_due:
            return self._log
        # A property that only restates a type would fail first, and hide the failures that count.
        if pruning & decisive:
            self._repeat(pruning & decisive, decisive)
        # One step may exceed a parameter of each kind, so the last search has room for both.
        observed = (pruning | self._pruning_beyond) - decisive
        if observed and self._is_finished(self._log.result):
            passed = set(self._log.exceeded) - {NETWORK}
            if not observed.isdisjoint(self._pruning_beyond):
                self._log = replace(self._log, exceeded=tuple(set(self._log.exceeded) - passed))
            open_names = (pruning & decisive) - passed  # they have their warning
            self._repeat(observed | passed, self._parameter_table.doubtful - open_names - self._blamed)
        result = replace(self._log.result, elapsed_seconds=self._seconds)
        if self._is_interrupted:
            doubt = Doubt(f"{INTERRUPTED} before the pruned steps were checked", stop=StopReason.INTERRUPTED)
            result = restate(replace(result, interrupted=True), [doubt], self._request.expected)
        elif self._shortfall and not (result.doubts or self._list_news(result)):
            result = restate(result, [self._shortfall], self._request.expected)
        return replace(self._log, result=result)

    def _repeat(self, names: set[str], candidates: Collection[str]) -> None:
        """Check with room beyond these parameters, and beyond the `candidates` that then prune."""
        if self._is_interrupted:
            return
        try:
            search = self._search_with_room(names, candidates)
        except ModelError as error:
            if keys := list_missing_keys(self._protocol, names, error) - self._keys:
                self._repeat_with_keys(names, candidates, keys)
            else:
                self._report_error(names, error)
            return
        result = search.log.result
        self._pruning_beyond |= self._list_pruning(result)
        excuses = {}
        for violation in self._list_news(result):
            if not rests_on_enforced(self._protocol, names, violation.found):
                continue  # it is no violation anyway
            if excuse := excuse_overrun(self._protocol, names, violation.found):
                self._warn(excuse.warning)
                excuses[violation.name] = excuse
        if not excuses:
            self._conclude(names, search)
            return
        # The excused runs may hide one that counts.
        blamed = {name for excuse in excuses.values() for name in excuse.blamed}
        self._blamed |= blamed
        others = tuple(name for name in result.properties if name not in {*excuses, self._request.never})
        if names - blamed:
            self._repeat(names - blamed, {*candidates} - blamed)
        elif others and excuses.keys() <= result.properties.keys() - {ASSERTION}:
            self._request = replace(self._request, properties=others)
            self._repeat(names, candidates)

    def _repeat_with_keys(self, names: set[str], candidates: Collection[str], keys: frozenset[str]) -> None:
        """Check again, since the keys of a map need the room beyond some parameters too."""
        self._keys |= keys
        # Code that only lists those keys would see just a higher value of the parameter, which is no claim.
        listed = {name for name in keys if not ParameterFlow(self._program, name).is_read_as_number()}
        if names - listed:
            self._repeat(names - listed, {*candidates} - listed)

    def _report_error(self, names: set[str], error: ModelError) -> None:
        """Warn of an error, since the code need not work beyond its types. Raise it if the room is no excuse."""
        if not isinstance(error, ModelFailed):
            self._warn_of_run(names, error.what, None)
            return
        is_own_error = names == {NETWORK} and not error.is_overflow
        counts = (error.exceeds_limit or is_own_error) and rests_on_enforced(self._protocol, names, error.found)
        if counts and not excuse_overrun(self._protocol, names, error.found):
            raise error
        self._warn_of_run(names, error.what, error.found)

    def _search_with_room(self, names: set[str], candidates: Collection[str]) -> _Search:
        """Return the search that decides. Add to `names` the candidates that prune a step only beyond them."""
        while True:
            search = _Search(self._run(dict.fromkeys(names, 1), self._plan_request()))
            if self._is_finished(search.log.result) and not self._list_next(names, candidates, search):
                search = self._look_further(names, search.log)
            more = self._list_next(names, candidates, search)
            if not (more and self._is_finished(search.log.result)):
                return search
            names |= more

    def _list_next(self, names: set[str], candidates: Collection[str], search: _Search) -> set[str]:
        return self._list_pruning(search.log.result).intersection(candidates) - names

    def _look_further(self, names: Collection[str], near: CheckLog) -> _Search:
        """Return the search that decides, given a finished one with the least room."""
        tight = self._list_tight(names, near.result)
        if tight - {NETWORK}:
            far = self._search_far(names, tight - {NETWORK}, near.result)
            if self._list_news(far.result) or far.result.interrupted:
                return _Search(far)
            is_whole = self._is_finished(far.result) and not (self._is_automatic or self._request.walks)
            if is_whole and not self._list_tight(names, far.result):
                return _Search(far)
        capacities = tight & self._capacities
        search = self._take_every_step(names, tight - capacities, near) if tight - capacities else _Search(near)
        reason = search.reason or "the network fills up again, so some steps may stay unchecked"
        return search._replace(unfinished=search.unfinished | capacities, reason=reason)

    def _search_far(
        self,
        names: Collection[str],
        tight: Collection[str],
        near: SearchResult,
        room: int = FAR_EXCESS,
        least_states: int = FAR_STATES,
    ) -> CheckLog:
        """Return the log of a short search with much room. It can find a violation that needs several such steps."""
        values = self._protocol.parameters
        amounts = dict.fromkeys(names, 1) | {name: max(room, values[name]) for name in tight}
        request = replace(self._plan_request(), bounds=BoundsMode.FIXED, seconds=None, recovery=bool(near.recovery))
        if not request.walks:
            states = 0 if self._is_automatic else FAR_GROWTH * near.distinct_states
            request = replace(request, max_states=None, state_limit=max(least_states, states))
        return self._run(amounts, request)

    def _take_every_step(self, names: Collection[str], tight: frozenset[str], near: CheckLog) -> _Search:
        """Find the room that suffices for every step from a state within the types, and search with that room."""
        amounts = dict.fromkeys(names, 1)
        for room in ROOMS:
            amounts |= dict.fromkeys(tight, room)
            confined = self._run(amounts, self._plan_safety(near.result), is_confined=True).result
            if news := self._list_news(confined):
                # The trace must be one of the user's model, which has no such constraint.
                log = self._run(amounts, self._plan_request())
                if self._list_news(log.result):
                    return _Search(log)
                return _Search(near, tight, f"{news[0].name} is violated", news[0])
            if not self._is_finished(confined):
                return _Search(near, tight, f"the check did not finish: {confined.reason}")
            # The room beyond one bound may let a step reach the end of another.
            tight = self._list_tight(names, confined) - self._capacities
            if not tight:
                return _Search(near if room == ROOMS[0] else self._run(amounts, self._plan_request()))
        reason = f"a step exceeds it by more than {ROOMS[-1]}, and stays unchecked"
        return _Search(near, tight, reason, lacks_room=True)

    def _conclude(self, names: set[str], search: _Search) -> None:
        first = self._log.result
        log = search.log
        result = log.result
        if not self._is_finished(first):  # it stands, unless the missing room was its only cause
            if self._is_finished(result) or (self._list_news(result) and not self._list_news(first)):
                self._log = log
                self._warn_of_unfinished(search)
        elif news := self._list_news(result):
            if rests_on_enforced(self._protocol, names, news[0].found):
                self._log = log
                self._warn(describe_excess(self._protocol, names))
            else:
                self._warn_of_run(names, f"{news[0].name} is violated", news[0].found)
        elif self._is_interrupted:
            return
        elif not self._is_finished(result):
            self._warn_of_gap(names, f"the check did not finish: {result.reason}", result)
        elif unwidened := names & self._list_pruning(result):
            what = "some steps stay unchecked, because the search lists every value of their record or key"
            self._warn_of_run(unwidened, what, None)
        else:
            passed = names - search.unfinished - self._blamed
            self._log = replace(self._log, exceeded=tuple(dict.fromkeys((*self._log.exceeded, *sorted(passed)))))
            self._warn_of_unfinished(search)
            self._take_over([warning for warning in result.warnings if warning.code in _LOST_WORK])
        self._take_over([warning for warning in result.warnings if warning.run])

    def _take_over(self, warnings: Iterable[Diagnostic]) -> None:
        """Add the warnings of the repetition that say more than those of the first check."""
        for warning in warnings:
            alike = [known for known in self._log.result.warnings if known.name == warning.name]
            if not alike or (warning.run and not any(known.run for known in alike)):
                self._warn(warning)

    def _warn_of_unfinished(self, search: _Search) -> None:
        # The `literal` line already says that higher capacities are not checked.
        names = search.unfinished - {NETWORK}
        if search.violation is not None:
            self._warn_of_run(names or search.unfinished, search.reason, search.violation.found)
        elif search.lacks_room:
            self._warn_of_run(names, search.reason, None)
        elif names:
            self._warn_of_gap(names, search.reason)

    def _run(self, amounts: Mapping[str, int], request: CheckRequest, *, is_confined: bool = False) -> CheckLog:
        roomy = with_excess(self._protocol, amounts, self._keys)
        if is_confined:
            roomy = within_types(roomy, self._program, amounts.keys())
        with stage("checking the pruned steps"):
            log = self._check(roomy, request)
        self._seconds += log.result.elapsed_seconds
        self._is_interrupted = log.result.interrupted
        if log.result.doubts and log.result.stop_reason in _NO_COUNT:
            self._shortfall = Doubt(f"in the check of the pruned steps, {log.result.reason}", log.result.stop_reason)
        return log

    def _plan_safety(self, near: SearchResult) -> CheckRequest:
        """Return the request for the safety properties alone. A constraint would make the others fail."""
        request = self._plan_request()
        checked = near.properties.keys() - {request.expected}
        names = tuple(declared.name for declared in self._program.properties if declared.name in checked)
        return replace(
            request,
            properties=names,
            never=request.never if names or request.never else "False",  # a search needs some property
            expected=request.expected if request.expected == ASSERTION else "",
            deadlock=False,
            recovery=False,
            no_recovery=True,
            is_auxiliary=True,
            is_brief=True,
        )

    def _plan_request(self) -> CheckRequest:
        # A check that may replace the first one needs every review.
        request = replace(in_memory(self._request), is_auxiliary=self._is_finished(self._log.result))
        if request.walks:
            return request
        if not self._is_automatic:
            if request.max_states or request.state_limit:
                return request
            return replace(request, state_limit=max(LEAST_STATES, GROWTH * self._log.result.distinct_states))
        return replace(request, since=None, seconds=seconds_beyond_limits(request, self._seconds), time_limit=None)

    def _list_pruning(self, result: SearchResult) -> set[str]:
        """Return the doubtful parameters that have pruned a step, and `NETWORK` if a literal capacity has."""
        pruning = set[str]()
        if self._parameter_table.doubtful:
            pruned = result.pruned & self._protocol.parameters.keys()
            pruning |= self._parameter_table.doubtful & ParameterUses(self._program).behind(pruned)
        capacity = getattr(self._program.network, "capacity", None)
        is_literal = capacity is not None and not names_in(capacity)
        has_room = name_excess(type(self._protocol), NETWORK) in result.parameters
        if is_literal and not has_room and "capacity" in result.pruned and _rests_on_capacity(result):
            pruning.add(NETWORK)
        return pruning - dict(excess_of(type(self._protocol)).parameters).keys()

    def _list_tight(self, names: Collection[str], result: SearchResult) -> frozenset[str]:
        """Return the parameters whose room has pruned a step too."""
        return frozenset(name for name in names if name_excess(type(self._protocol), name) in result.pruned)

    def _list_news(self, result: SearchResult) -> list[Violation]:
        return [violation for violation in result.violations if violation.name != self._request.expected]

    def _is_finished(self, result: SearchResult) -> bool:
        """Return whether a check has done all its work, without an unexpected violation."""
        if result.interrupted or self._list_news(result):
            return False
        is_idle = any(doubt.is_vacuity or doubt.lacks_progress for doubt in result.doubts)
        return not result.doubts or is_idle or result.stop_reason is StopReason.WALKS

    def _name_suspects(self, names: Collection[str]) -> Collection[str]:
        """Return the subject of a warning. If a search had room for both kinds, the enforced ones have passed alone."""
        return set(names) - self._parameter_table.enforced - {NETWORK} or names

    def _warn_of_run(self, names: Collection[str], finding: str, trace: Trace | None) -> None:
        self._warn(warn_of_overrun(self._protocol, self._name_suspects(names), finding, trace))

    def _warn_of_gap(self, names: Collection[str], finding: str, undecided: SearchResult | None = None) -> None:
        """Warn of steps that stay unchecked. An `undecided` search of them may have a failing run of its own."""
        if undecided is not None and undecided.has_unrefuted_run:
            self._warn_of_run(names, finding, undecided.unconfirmed)
        else:
            self._warn(warn_beyond(self._protocol, self._name_suspects(names), finding))

    def _warn(self, warning: Diagnostic) -> None:
        result = self._log.result
        self._log = replace(self._log, result=replace(result, warnings=(*result.warnings, warning)))


class _NodeRepetition(_Repetition):
    """The repetition of a check of real code. Nothing shows that nodes enforce a bound, so each failure is open."""

    @cached_property
    def _parameter_table(self) -> ParameterTable:
        from ...strategies.external.limits import list_read_parameters  # other checks start sooner without it

        observed = list_read_parameters(type(self._protocol))
        return ParameterTable(ParameterFacts(name, kind=ParameterKind.OBSERVED) for name in observed)

    def _list_pruning(self, result: SearchResult) -> set[str]:
        from ...strategies.external.bounds import list_field_bounds

        model = type(self._protocol)
        pruning = set(result.pruned)
        if result.coverage is not None:  # walks raise all bounds together, so that they may never reach this one
            raised = list_field_bounds(Shape(self._protocol)) - model._clusters.keys()
            pruning |= {name for name in raised if name_excess(model, name) not in result.parameters}
        return (pruning & self._parameter_table.doubtful) - dict(excess_of(model).parameters).keys()

    def _take_every_step(self, names: Collection[str], tight: frozenset[str], near: CheckLog) -> _Search:
        """Search briefly with the most room. The properties have seen each pruned step, but not what follows it."""
        least_states = FAR_STATES if self._is_automatic else FARTHEST_STATES
        far = self._search_far(names, tight, near.result, ROOMS[-1], least_states)
        if self._list_news(far.result) or far.result.interrupted:
            return _Search(far)
        reason = f"a run exceeds it by more than {ROOMS[-1]}, and stays unchecked after that"
        return _Search(near, self._list_tight(tight, far.result), reason)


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
