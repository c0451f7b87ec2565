"""A search at fixed bounds that descends from the unbounded network to the protocol's own, as far as it has to.

A server that counts votes in an integer fails on the unbounded network, which repeats a vote. If its own network never
repeats one, that trace is spurious, and the next level delivers votes at most once. If that level fails too, the
protocol's own network is searched, with room for as many messages as the trace had.

A `Fifo` first gets a short turn on its own network, which is often far cheaper than the analysis for an unbounded one.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import replace

from ...models.language import Fifo
from ..core import FinishedRun, NotReducible, Options, SearchResult, Statistics, Stop, StopReason, Verdict, decide
from ..core.reduction.consumption import Consumption
from ..core.results.verdict import doubt_unconfirmed
from ..core.runs import TOO_MANY_STATES, Search
from ..runtime.meter import work_done
from .bounds.retransmission_bound import can_flood
from .problem import CompiledProblem
from .unbounded_network import SpuriousTrace, UnconfirmedTrace, check_unbounded, has_messages, has_queues, with_room

CAPACITY_FACTOR = 3
"""The most by which the search that follows a spurious trace multiplies the capacity that the trace needs."""

CHEAP_SEARCH = 100_000
"""The generated states up to which that search is repeated with a higher capacity, at fixed bounds."""

FIRST_ATTEMPT_SECONDS = 15.0
SECOND_ATTEMPT_SECONDS = 120.0
"""The nominal seconds for a level that may cost more than the protocol's own network, before and after trying that."""

SHORT_TURN_SECONDS = 1.0
SHORT_TURN_STATES = 400_000
"""The nominal seconds for a `Fifo` before the first attempt and, for code without a meter, the generated states."""

OPTIONAL_ATTEMPT_SECONDS = 2.0
"""The nominal seconds for a level after that turn has covered every execution of queues without a capacity.

The attempt can then only show that the protocol does not rely on its queues. That is enough for a small model.
"""

OWN_IS_COMPLETE = (
    "every execution of the queues was searched; the search for any order took far longer than that and was given up, "
    "so the protocol may rely on the Fifo"
)

TRACING_FACTOR = 4
"""The multiple of its allowance that such a level may take, once it has a violation and looks for the trace."""

ATTEMPT_TIME_SHARE = 0.25
"""The part of a time limit that it may take."""

OWN_STATES = 10_000_000
"""The generated states after which the protocol's own network gives way to the second unbounded attempt."""

SHARDED_ATTEMPT_STATES = 20_000_000
"""The generated states for the only attempt of a sharded search, which has no meter and only one checkpoint."""

Run = Callable[[CompiledProblem, Options, str], SearchResult]
"""A search, which also receives the reason for using the protocol's own network."""


def check_unbounded_with_fallback(
    compiled: CompiledProblem,
    run: Run,
    options: Options,
    known_reason: str = "",
    *,
    native: bool = True,
    has_short_turn: bool = False,
) -> SearchResult:
    """Run `check_unbounded` on each level that applies, and then search the protocol's own network if need be.

    A `known_reason` for that skips the unbounded network. With `has_short_turn`, a `Fifo` is tried briefly first.

    Raises: `SpuriousTrace` if the options test every state, since only the caller can pass over it.
    """
    if known_reason or not has_messages(compiled.program):
        return replace(run(compiled, options, known_reason), bounded=known_reason)
    descent = _Descent(compiled, run, options, native)
    started = time.monotonic()
    result = _descend(descent, options, has_short_turn)
    if descent.searches == 1:
        return result
    return replace(result, elapsed_seconds=max(result.elapsed_seconds, time.monotonic() - started))


def _descend(descent: _Descent, options: Options, has_short_turn: bool) -> SearchResult:
    if has_short_turn and (result := descent.take_short_turn()) is not None:
        return result
    if (result := descent.search_unbounded(FIRST_ATTEMPT_SECONDS)) is not None:
        return result
    if descent.is_unfinished and not options.sharded:
        own = descent.search_own(OWN_STATES)
        if own.exhaustive or own.violations or own.interrupted or own.generated_states <= OWN_STATES:
            return own
        if (result := descent.search_unbounded(SECOND_ATTEMPT_SECONDS)) is not None:
            return result
    return descent.search_own(options.limits.generated)


class _Descent:
    """The level that a search has got to. It `is_unfinished` if the last attempt ran out of work."""

    def __init__(self, compiled: CompiledProblem, run: Run, options: Options, native: bool) -> None:
        self._compiled = compiled
        self._run = run
        self._options = options
        self._native = native
        self._consumption: Consumption | None = None
        self._spurious: SpuriousTrace | None = None
        self._reason = ""
        self.is_unfinished = False
        self.searches = 0

    def take_short_turn(self) -> SearchResult | None:
        """Search a `Fifo` briefly, and return the result if that settles the bounds."""
        options = self._options
        network = self._compiled.program.network
        if not isinstance(network, Fifo) or options.deadlock or options.go_on or options.is_target:
            return None
        # The machine code has no meter, so that a longer search of the queues can use it again.
        limits = replace(options.limits, generated=SHORT_TURN_STATES, work=work_done() + SHORT_TURN_SECONDS)
        self.searches += 1
        own = self._run(self._compiled, replace(options, limits=limits, threads=1), "")
        if own.violations or own.interrupted:
            return own
        # Only the unbounded network covers longer queues. Those that retransmissions can fill got a capacity too.
        if not own.exhaustive or network.capacity is not None or can_flood(self._compiled.problem.system):
            return None
        unbounded = self.search_unbounded(OPTIONAL_ATTEMPT_SECONDS)
        if unbounded is not None and (unbounded.exhaustive or unbounded.violations or unbounded.interrupted):
            return unbounded
        if not self.is_unfinished and unbounded is None:
            return replace(own, bounded=self._reason)
        return replace(own, bounded=f"{self._reason}; {OWN_IS_COMPLETE}" if self._spurious else OWN_IS_COMPLETE)

    def search_unbounded(self, seconds: float) -> SearchResult | None:
        """Return the result of the first level that decides, or None. An attempt takes up to these nominal seconds."""
        options = self._options
        self.is_unfinished = False
        self.searches += 1
        is_unbounded_attempt = self._consumption is not None or has_queues(self._compiled.problem.system.protocol)
        try:
            result = check_unbounded(
                self._compiled,
                lambda problem, given: self._run(problem, given, ""),
                _limit_attempt(options, seconds) if is_unbounded_attempt else options,
                native=self._native,
                consumption=self._consumption,
            )
        except UnconfirmedTrace as stopped:
            result = stopped.result  # respect the limit or interrupt: a bounded search might even pass
        except SpuriousTrace as spurious:
            if options.tests_every_state:
                raise
            if spurious.real is not None and not options.go_on:
                return spurious.real
            self._spurious = spurious
            self._reason = str(spurious)
            if spurious.consumption is None or options.sharded:
                return None
            self._consumption = spurious.consumption
            return self.search_unbounded(seconds)
        except NotReducible as cause:
            self._reason = str(cause)
            return None
        if is_unbounded_attempt and self._has_given_up(result):
            self._reason = self._reason or TOO_MANY_STATES.reason
            self.is_unfinished = True
            return None
        return result

    def _has_given_up(self, result: SearchResult) -> bool:
        """Return whether an unbounded attempt ended at a limit that the protocol's own network may stay within.

        A lack of memory does not count, since a pass must cover the same on every machine.
        """
        if self._options.sharded:  # the user's own limits leave a checkpoint to resume
            return result.stop_reason is StopReason.STATES and result.generated_states > SHARDED_ATTEMPT_STATES
        if result.violations and not self._options.go_on:
            return False
        return not result.exhaustive and result.stop_reason is StopReason.STATES

    def search_own(self, generated: int | None) -> SearchResult:
        """Search the protocol's own network, and give up after so many states."""
        options = replace(self._options, limits=replace(self._options.limits, generated=generated))
        self.searches += 1
        spurious = self._spurious
        if spurious is None or spurious.unconfirmed is None:
            result = self._run(self._compiled, options, self._reason)
        else:
            result = self._search_with_room(options, spurious)
        return _with_real(replace(result, bounded=self._reason), spurious.real if spurious else None)

    def _search_with_room(self, options: Options, spurious: SpuriousTrace) -> SearchResult:
        """Search the same bounds with room for as many messages as a spurious trace has."""
        compiled = self._compiled
        roomy = with_room(self._compiled, spurious.needs)
        if options.sharded and roomy is not compiled:  # a checkpoint could not be resumed with another capacity
            stop = Stop(f"a sharded search keeps its capacity, but needs {spurious.needs}", StopReason.STATES)
            result = FinishedRun("native", compiled.problem, Statistics(), (), stop).result()
        else:
            result = self._run(roomy, options, self._reason)
        if not result.exhaustive:
            return decide(result, [doubt_unconfirmed(spurious.outcome(Search({}, "fixed bounds")))])
        # A longer counterexample may have more messages in flight. This search may have no limit, so it grows slowly.
        last = result
        for capacity in range(spurious.needs + 1, CAPACITY_FACTOR * spurious.needs + 1):
            if options.sharded or result.violations or not last.exhaustive or last.generated_states > CHEAP_SEARCH:
                break
            if (larger := with_room(compiled, capacity)) is not compiled:
                last = self._run(larger, options, self._reason)
            is_capped = options.state_limit is not None and last.stop_reason is StopReason.STATES
            if last.violations or last.interrupted or is_capped:
                return last
        return result


def _limit_attempt(options: Options, seconds: float) -> Options:
    """Return the options for a level that must leave the protocol's own network its time."""
    limits = options.limits
    if options.sharded:
        return replace(options, limits=replace(limits, generated=SHARDED_ATTEMPT_STATES))
    if limits.deadline is not None:
        seconds = min(seconds, ATTEMPT_TIME_SHARE * limits.deadline.remaining)
    if limits.work is not None and not options.is_target:
        seconds = min(seconds, limits.work - work_done())
    limits = replace(limits, work=work_done() + seconds, tracing=work_done() + TRACING_FACTOR * seconds)
    return replace(options, limits=limits, is_metered=True, threads=1)


def _with_real(own: SearchResult, real: SearchResult | None) -> SearchResult:
    """Add to a search of the protocol's own network the violations that need more room than it had."""
    known = {violation.name for violation in own.violations}
    if real is None or all(violation.name in known for violation in real.violations):
        return own
    properties = dict(own.properties) | {violation.name: Verdict.VIOLATED for violation in real.violations}
    result = replace(real, properties=properties, exhaustive=own.exhaustive, interrupted=own.interrupted)
    return result.with_violations(own.violations)
