"""The work that a check with automatic bounds left out.

What the user can repair is a warning, which fails a strict check. A limit that is normal for a check is a line of its
summary.

Suppose that a literal `Range(0, 3)` overflows at `terms=4`. That search is skipped with a warning that has the run,
since the user can write `Range(0, "terms")`. If `terms=4` merely has too many states, the summary says so under
`left out`.

A search is `too large` if one at those or lower bounds ran out of work, and `not tried` if the growth of smaller
searches or the budget ruled it out. A higher bound is not listed if a finished search shows that it can add no state.
These are the other things that can be left out:

- a second round, if it has too many states or the bound on rounds is fixed;
- larger searches and a part of the walks, on the reference engine or with costly steps;
- runs at which a step would have too many arguments or forged messages, or a value be too wide for the native engine;
- the runs with five processes, if the user has set the size of the cluster;
- smaller clusters with `--never`, and other sizes and long walks with `--from`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....models.language.diagnostics import (
    ENGINE_FALLBACKS,
    Code,
    Diagnostic,
    checksum,
    distinct_causes,
    select_warnings,
)
from ....traces import Trace
from ....traces.display.encoded_values import format_encoded_step
from ....traces.display.model_values import format_bounds, format_changes
from ....traces.stored.steps import encode_step
from ..run_kinds import FallbackCause, Purpose, SearchKind, WalkEngine
from ..runs import MAX_MEMBERS, Log, Outcome, Scope, Search, Walks, covers, find_plateaus, is_within
from .coverage import ANY, Coverage, Parameters
from .search_result import SearchResult

MAX_LISTED = 4
"""The most searches that a summary names. `-v` lists every run."""

_WALKS_ABOVE = "most walks above "
_UNCOMPILED = ": the model cannot be compiled at higher bounds, and runs far slower there"


def list_fallbacks(log: Log) -> Iterator[Diagnostic]:
    """Yield a warning for each run that covered less because it was slower or lost a reduction."""
    for outcome in log.outcomes:
        if outcome.result is not None:
            yield from select_warnings(outcome.result.warnings, *ENGINE_FALLBACKS)
        if outcome.consumption and any(_is_next_level(outcome, later) for later in log.outcomes):
            continue
        if outcome.fallback and isinstance(outcome.run, Search) and not outcome.run.is_initial:
            reason = outcome.fallback.reason
            place = reason.place if isinstance(reason, Diagnostic) else None
            yield Diagnostic(reason, Code.NETWORK_FALLBACK, str(reason), place)


def _is_next_level(earlier: Outcome, later: Outcome) -> bool:
    """Return whether a search with at-most-once delivery has settled the bounds of an earlier one."""
    is_consuming = isinstance(later.run, Search) and later.run.consumption is not None
    return is_consuming and later.is_exhaustive and later.run.parameters == earlier.run.parameters


def _list_skipped(log: Log) -> Iterator[Diagnostic]:
    """Yield the reasons that the model does not support some bounds."""
    skipped: dict[str, list[Outcome]] = {}
    for outcome in log.outcomes:
        if not outcome.invalid or _is_settled(outcome, log):
            continue
        # Of the bounds that failed for one cause, those nearest to the declared ones say most.
        cause = outcome.invalid
        if isinstance(cause, Diagnostic) and cause.subject:
            cause = cause.subject
        skipped.setdefault(cause, []).append(outcome)
    for outcomes in skipped.values():
        failing = [outcome for outcome in outcomes if isinstance(outcome.invalid, Diagnostic) and outcome.invalid.run]
        invalid = _nearest(failing or outcomes, log).invalid
        if isinstance(invalid, Diagnostic):
            yield invalid
        else:
            yield Diagnostic(invalid, Code.SKIPPED_BOUNDS, detail=checksum(invalid))
    yield from (warning for outcome in log.outcomes for warning in outcome.also_invalid if warning.run)


def list_gaps(log: Log, scope: Scope) -> Iterator[Diagnostic]:
    """Yield a warning for each part of the required work that did not run."""
    yield from distinct_causes(_list_skipped(log))
    yield from _list_unrefuted(log, scope)
    if capped := [logged.capped for logged in log.outcomes if logged.capped and not logged.run.is_required]:
        text = f"{capped[0]} in {len(capped)} of the optional searches at higher bounds; they cover nothing"
        yield Diagnostic(text, Code.UNFINISHED_SEARCH, "optional")
    yield from (logged.run.shortfall for logged in log.outcomes if logged.run.shortfall and not logged.lacks_native)


def _list_unrefuted(log: Log, scope: Scope) -> Iterator[Diagnostic]:
    """Yield a warning for each property that fails at raised bounds, on a trace that no search has ruled out."""
    suspects: dict[str, list[Outcome]] = {}
    for number, outcome in enumerate(log.outcomes):
        is_declared = isinstance(outcome.run, Search) and outcome.run.is_initial  # that is a doubt
        if outcome.unconfirmed and not is_declared and is_unrefuted(outcome, log.outcomes[number:]):
            suspects.setdefault(outcome.unconfirmed.violated, []).append(outcome)
    for outcomes in suspects.values():
        nearest = _nearest(outcomes, log)
        assert nearest.unconfirmed is not None
        changed = format_changes(nearest.run.parameters, scope.declared)
        yield describe_unrefuted(nearest.unconfirmed, changed)


def describe_unrefuted(trace: Trace, changed: str) -> Diagnostic:
    """Return the warning for a trace of the unbounded network, if the protocol's own has too many states."""
    name = trace.violated or "a step"
    what = (
        f"{name} fails{changed} if the network can repeat messages; no resend takes the place of the repeat, and the "
        "protocol's own network has too many states"
    )
    advice = "let the handler ignore a repeat, or check those bounds with -p"
    text = f"skipped these bounds: {what}; {advice}. {describe_steps(trace)}"
    return Diagnostic(text, Code.SKIPPED_BOUNDS, f"repeats:{name}")


def describe_steps(trace: Trace) -> str:
    """Return the sentence that gives a trace within a warning."""
    system = trace.system
    texts = [format_encoded_step(encode_step(system, moment.step)) for moment in trace.moments]
    numbered = [f"({number}) {text}" for number, text in enumerate(texts) if number or system.shape.initials]
    return f"The trace: {' '.join(numbered)}" if numbered else "That is in the initial state."


def _nearest(outcomes: Sequence[Outcome], log: Log) -> Outcome:
    """Return the outcome whose bounds differ least from those of the first run."""
    first = log.outcomes[0].run.parameters

    def distance(outcome: Outcome) -> int:
        return sum(abs(value - first[name]) for name, value in outcome.run.parameters.items() if type(value) is int)

    return min(outcomes, key=distance)


def list_unraised(scope: Scope) -> Iterator[Diagnostic]:
    """Yield a warning for each bound that kept its value because it may be part of the design."""
    for name in scope.possible_durations:
        text = (
            f"{name} stays at {scope.declared[name]}, because it may limit the duration of a timer; if it only bounds "
            "the search, give it a higher value in one of the model's sizes"
        )
        yield Diagnostic(text, Code.UNRAISED_BOUND, name)


def list_simulated(coverage: Coverage) -> Iterator[Diagnostic]:
    """Yield a warning if random walks took the place of the search for a change of leader."""
    if not coverage.simulated_only:
        return
    bounds = format_changes(coverage.simulated_only, coverage.given)
    text = f"a larger case{bounds} was covered only by simulation; to explore it exhaustively, set those bounds with -p"
    yield Diagnostic(text, Code.SIMULATED_LEADER_CHANGE)


def is_unrefuted(suspect: Outcome, later: Sequence[Outcome]) -> bool:
    """Return whether a run had a trace that the protocol's own network forbids, and no search of that one finished."""
    if not suspect.unconfirmed:
        return False
    for outcome in later:
        run = outcome.run
        if _is_next_level(suspect, outcome):
            return False
        is_roomy = isinstance(run, Search) and not run.any_messages and run.capacity >= suspect.needs
        if is_roomy and outcome.is_exhaustive and covers(run.parameters, suspect.run.parameters, ()):
            return False
    return True


def _is_settled(shrunk: Outcome, log: Log) -> bool:
    """Return whether a search of the declared clusters has ruled out a violation that a shrunk one had."""
    if not shrunk.needs_declared:
        return False
    return any(outcome.is_exhaustive and outcome.run.parameters == shrunk.run.stands_for for outcome in log.outcomes)


def describe_uncompiled(reached: str) -> str:
    """Return the line for walks that stayed at the bounds `reached`, since higher ones cannot be compiled."""
    return f"{_WALKS_ABOVE}{reached}{_UNCOMPILED}"


def _merge_uncompiled(lines: list[str]) -> list[str]:
    """Give all lines of `describe_uncompiled` as one, which is first."""
    reached = [line.removeprefix(_WALKS_ABOVE).removesuffix(_UNCOMPILED) for line in lines if _UNCOMPILED in line]
    if not reached:
        return lines
    return [
        describe_uncompiled(" or ".join(reached[:MAX_LISTED])),
        *(line for line in lines if _UNCOMPILED not in line),
    ]


def list_left_out(log: Log, scope: Scope, *, is_final: bool) -> Iterator[str]:
    """Yield the lines of a summary. If the main search `is_final`, no higher bound could have added a state."""
    explored = [result.parameters for result in log.results if result.exhaustive]
    if not explored:
        return
    if scope.rounds is not None and all(parameters[scope.rounds] < 2 for parameters in explored):
        if scope.rounds in scope.fixed:
            yield f"a second round, because {scope.rounds} is fixed"
        elif not is_final:
            yield f"a second round: no exhaustive search had {scope.rounds}=2"
    yield from scope.unplanned
    reduced = [outcome.run.left_out for outcome in log.outcomes if outcome.run.left_out and not outcome.lacks_native]
    yield from _merge_uncompiled(list(dict.fromkeys(reduced)))[:MAX_LISTED]
    if is_final:
        return
    for name, reached in dict(find_plateaus(log.results, scope.interchangeable)).items():
        if reached[name] < MAX_MEMBERS and all(parameters[name] <= reached[name] for parameters in explored):
            yield f"searches with more {name}, because {name}={reached[name]} added no state"
    by_cause: dict[str, list[str]] = {}
    # A lean search lowers so much that it stands for a planned one only if it covers it.
    planned = (outcome for outcome in log.outcomes if outcome.run.purpose is not Purpose.LEAN_BOUNDS)
    finished = [
        outcome.result.parameters for outcome in planned if outcome.result is not None and outcome.is_exhaustive
    ]
    for text, searches in _unexplored(log, scope, finished).items():
        by_cause.setdefault(_explain_unexplored(log, searches), []).append(text)
    for cause, missing in by_cause.items():
        listed = "; ".join(missing[:MAX_LISTED])
        if len(missing) > MAX_LISTED:
            listed += f"; and {len(missing) - MAX_LISTED} more"
        yield f"exhaustive searches at {listed} ({cause})"
    yield from _list_reduced_runs(log)


def _explain_unexplored(log: Log, searches: Sequence[Parameters]) -> str:
    """Return the reason that none of some planned searches has finished.

    They are too large only if one of them, or a search at lower bounds, ran out of work. Others were skipped on a
    prediction, or the budget had ended before their turn.
    """
    if log.shortfall:
        return "the check stopped early"
    for outcome in log.outcomes:
        has_given_up = outcome.is_out_of_work or outcome.falls_back_for(FallbackCause.SLOW_ANALYSIS)
        if not (isinstance(outcome.run, Search) and has_given_up):
            continue
        # One network may give up on bounds that another finishes.
        is_finished = any(
            other.is_exhaustive and other.run.parameters == outcome.run.parameters for other in log.outcomes
        )
        if not is_finished and any(is_within(outcome.run.parameters, parameters) for parameters in searches):
            return "too large for this check"
    return "not tried in this check"


def _unexplored(log: Log, scope: Scope, explored: Sequence[Parameters]) -> dict[str, list[Parameters]]:
    """Return the lowest planned searches beyond every explored one, by the text of the bounds that they raise."""
    missing = dict(_list_uncovered_nearest(log, scope, explored))
    searches = {text: [parameters] for text, parameters in missing.items()}
    skipped = [outcome.run.parameters for outcome in log.outcomes if outcome.invalid]  # these have a warning
    for planned in scope.planned:
        raised = {
            name: value
            for name, value in planned.items()
            if type(value) is int and value > scope.declared[name] and name not in scope.on_messages
        }
        alike = (other for other in skipped if all(other[name] == planned[name] for name in scope.clusters))
        is_skipped = any(is_within(other, planned) for other in alike)
        if not raised or is_skipped or any(_reaches(parameters, raised) for parameters in explored):
            continue
        if not any(_adds_no_state(planned, result, scope) for result in log.results):
            text = format_bounds(raised)
            missing[text] = {**scope.declared, **raised}
            searches.setdefault(text, []).extend([planned, missing[text]])
    lowest = {}
    for text, bounds in missing.items():
        if not any(other is not bounds and is_within(other, bounds) for other in missing.values()):
            lowest[text] = searches[text]
    return lowest


def _adds_no_state(planned: Parameters, search: SearchResult, scope: Scope) -> bool:
    """Return whether a search at the `planned` bounds could find no state beyond those of a finished one.

    That takes the evidence of a `complete` result: each higher bound pruned no step of that search, and the model uses
    it for nothing but pruning. Equal state counts at two values are no evidence, since a guard may wait for a third.
    """
    if not search.exhaustive or search.violations:
        return False
    limiting = scope.limiting(search)
    reached = dict(search.parameters)
    for name, value in search.parameters.items():
        if type(value) is int and name in scope.only_pruning and name not in limiting:
            reached[name] = max(value, planned[name])
    return covers(reached, planned, scope.only_pruning)


def _list_uncovered_nearest(log: Log, scope: Scope, explored: Sequence[Parameters]) -> Iterator[tuple[str, Parameters]]:
    """Yield each step above the declared bounds that a search has tried and none covers, with its text.

    A search with that value does not cover it if another bound is lower than declared.
    """
    for outcome in log.outcomes:
        run = outcome.run
        if not isinstance(run, Search) or run.kind is not SearchKind.NEAREST:
            continue
        if outcome.invalid or run.raises in scope.on_messages:
            continue
        numbers = {name: value for name, value in run.parameters.items() if type(value) is int}
        wanted = {name: value for name, value in numbers.items() if name not in scope.on_messages}
        if any(_adds_no_state(run.parameters, result, scope) for result in log.results):
            continue
        if not any(_reaches(parameters, wanted) for parameters in explored):
            raised = {name: value for name, value in wanted.items() if value > scope.declared[name]}
            yield format_bounds(raised), {**scope.declared, **raised}


def _reaches(explored: Parameters, wanted: Parameters) -> bool:
    return all(explored[name] is ANY or explored[name] >= value for name, value in wanted.items())


def _list_reduced_runs(log: Log) -> Iterator[str]:
    """Yield the work that the reference engine, or the cost of a model's steps, removed from the required runs."""
    planned = 0.0
    taken = 0.0
    is_slow = False
    has_lower_limits = False
    for outcome in log.outcomes:
        run = outcome.run
        result = outcome.result
        if isinstance(run, Walks) and outcome.is_skipped and run.is_required:
            planned += run.count * run.steps
        if result is None or not run.is_required:
            continue
        if isinstance(run, Walks) and not result.violations and run.engine is not WalkEngine.REFERENCE:
            planned += run.count * run.steps
            taken += run.count * run.steps * outcome.share
            is_slow |= result.engine == "reference"
        elif isinstance(run, Search) and run.limit and result.engine == "reference":
            has_lower_limits = True
    if has_lower_limits:
        yield "larger searches: on the reference engine, each gives up far sooner"
    if taken < 0.9 * planned:
        cause = "the reference engine is slower" if is_slow else "the steps of this model are costly"
        yield f"{min(99.9, 100 - 100 * taken / planned):.1f}% of the random walks, because {cause}"
