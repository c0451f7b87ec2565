"""The schedule of a mutation analysis: a short search of every edit first, and then the full check of the rest."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum

from ....models.language import ModelError, Protocol
from ....models.language.protocol import explicit_parameters
from ...core import Limits, Options, Result, StopReason, Verdict
from ...core.runs import Outcome, Run
from ...frontend import compile_model
from ...pipeline.execute import run_check
from ...pipeline.planning.plan import choose_bounds, list_pinned
from ...pipeline.requests.request import BoundsMode, CheckRequest
from ...runtime.deadline import Deadline
from ...runtime.resources import divide_memory
from ...strategies.bounds import adjust
from ...strategies.bounds.facts import Bounds
from ...strategies.scheduler import Scheduler
from ...strategies.schedules import Schedule, Work, in_parallel, perform_run
from .behaviour import BehaviourSample
from .edits import list_edits
from .mistakes import EditKind
from .result import EditResult, Fate, Mutation
from .trial import Trial, judge, try_edit

SHORT_STATES = 100_000
"""The limit on states of the short search. An edit that reaches it gets the full check."""

GROWTH, LEAST_STATES = 50, 10_000
"""An edit may have this multiple of the original's states, or so many states, whichever is more."""


class _Stage(StrEnum):
    """The purpose of a check."""

    ORIGINAL = "original"
    SHORT = "short search"
    FULL = "full check"


@dataclass(frozen=True)
class _Check(Run):
    """A check of the edit with this number, or of the original."""

    number: int = -1
    state_limit: int | None = None


def mutate(
    protocol: Protocol,
    seconds: float | None = None,
    *,
    properties: Iterable[str] | None = None,
    waive: Iterable[str] = (),
    waive_rules: bool = False,
    recovery: bool = False,
    threads: int | None = None,
    exactly: bool = False,
) -> Mutation:
    """Break one line of a protocol at a time, and return which edits its check catches: `mutate(Election())`.

    Each edit gets the check of `quorate check`, which keeps the parameters that you set. If the protocol is a
    candidate change, only its own lines are edited. Edits are made in worker processes, and never in files. After
    `seconds`, the remaining edits are left unchecked. The other arguments are those of `check`.

    Raises: `ModelError` if the model is invalid, or has no line to edit.
    """
    request = CheckRequest(
        explicit=explicit_parameters(protocol),
        exactly=exactly,
        properties=None if properties is None else tuple(properties),
        waive=tuple(waive),
        waive_rules=waive_rules,
        recovery=recovery,
        threads=threads,
    )
    return Analysis(protocol, request).run(seconds)


class Analysis:
    """The checks of a protocol and of its edits. Raises: `ModelError` if it is invalid, or has no line to edit."""

    def __init__(self, protocol: Protocol, request: CheckRequest) -> None:
        self._started = request.since or time.monotonic()
        self._protocol, self._program = protocol, compile_model(protocol)
        is_exact = choose_bounds(request) is BoundsMode.FIXED
        pinned = frozenset(protocol.parameters) if is_exact else list_pinned(protocol, request)
        self._wider = adjust.widen(Bounds.of(self._program, protocol, pinned=pinned))
        self._edits = list_edits(self._program, self._wider if pinned else None)
        if not self._edits:
            what = f"{self._program.name} has no condition, assignment or durable field to edit"
            raise ModelError("no-edits", what, instead="name a model or a candidate change whose steps have some")
        self._workers = divide_memory(None, Options(Limits(), threads=request.threads).workers, at_least=1)
        # Each check has its own clock, and its share of the memory.
        self._full = replace(request, threads=1, since=None, memory_limit=self._workers.per_worker, is_brief=True)
        self._short = replace(
            self._full, bounds=BoundsMode.FIXED, recovery=False, keep_going=True, state_limit=SHORT_STATES
        )
        self._first: Result | None = None
        """The short search of the original. A model with nothing but recovery goals has none."""
        self._sample: BehaviourSample | None = None
        self._original: Result | None = None
        self._trials: dict[int, Trial] = {}
        self._invalid: set[int] = set()
        self._searched: dict[int, Trial] = {}
        """The short search of each edit that has passed it, or has reached its limit."""

    def run(self, seconds: float | None, progress: Callable[[Callable[[], str]], None] = lambda line: None) -> Mutation:
        """Check until all edits are decided, the time is over or the user interrupts. Raises: as `run_check`."""
        # This finds a broken model at once, and leaves the workers with the modules and kernels that they share.
        try:
            self._first = first = run_check(self._protocol, replace(self._short, keep_going=False))
        except ModelError as error:
            if error.code != "no-property":
                raise
        else:
            if first.violations or first.interrupted:
                self._original = first if first.violations else None
                return self._result(is_interrupted=first.interrupted)
        work = Work(self._schedule(), self._perform, self._note, Deadline.after(seconds or math.inf, self._started))
        with Scheduler(self._workers.workers) as scheduler:
            log = scheduler.finish(work, lambda _: progress(self._describe_progress))
        return self._result(is_interrupted=log.stop.reason is StopReason.INTERRUPTED)

    def _schedule(self) -> Schedule:
        yield from in_parallel([perform_run(_Check({}, _Stage.ORIGINAL)), self._check_edits()])

    def _check_edits(self) -> Schedule:
        if self._first is not None:
            yield from in_parallel([perform_run(_Check({}, _Stage.SHORT, number=number)) for number in self._open()])
        if numbers := self._open():
            self._sample = BehaviourSample(self._protocol, self._wider)
        # If the time runs out, the edits that are likeliest to matter have been checked.
        numbers.sort(key=lambda number: list(EditKind).index(self._edits[number].kind))
        yield from in_parallel([perform_run(self._plan_full_check(number)) for number in numbers])

    def _open(self) -> list[int]:
        needed = [number for number, edit in enumerate(self._edits) if not (edit.is_harmless or edit.lacks_fault)]
        return [number for number in needed if number not in self._trials and number not in self._invalid]

    def _perform(self, run: Run, end: float) -> Iterator[Outcome]:
        assert isinstance(run, _Check)
        if run.purpose is _Stage.ORIGINAL:
            yield Outcome(run, detail=run_check(self._protocol, self._full))
        elif run.purpose is _Stage.SHORT:
            request = replace(self._short, state_limit=min(SHORT_STATES, self._most_states() or SHORT_STATES))
            yield Outcome(run, detail=try_edit(self._protocol, self._edits[run.number], request, None))
        else:
            request = replace(self._full, state_limit=run.state_limit)
            yield Outcome(run, detail=try_edit(self._protocol, self._edits[run.number], request, self._sample))

    def _most_states(self) -> int | None:
        """Return the limit for an edit, or None if the size of the original is not known yet."""
        for known in (self._first, self._original):
            if known is not None and known.exhaustive:
                return max(LEAST_STATES, GROWTH * known.distinct_states)
        return None

    def _plan_full_check(self, number: int) -> _Check:
        # A check has its own budget for all but the declared bounds, so it needs a limit only if those did not end.
        short = self._searched.get(number)
        has_ended = short is not None and bool(short.states)
        return _Check({}, _Stage.FULL, number=number, state_limit=None if has_ended else self._most_states())

    def _note(self, outcome: Outcome) -> bool:
        """Record an outcome, and return whether the original has failed."""
        run = outcome.run
        found = outcome.detail
        assert isinstance(run, _Check)
        if outcome.stop.reason is StopReason.WORKER_LOST and run.purpose is _Stage.FULL:
            self._trials[run.number] = Trial(None, reason=str(outcome.stop))
        if outcome.stop:
            return False
        if run.purpose is _Stage.ORIGINAL:
            self._original = None if found.interrupted else found
            return self._original is not None and found.verdict is not Verdict.HOLDS
        if found is None:
            self._invalid.add(run.number)
        elif run.purpose is _Stage.FULL or found.verdict is Verdict.VIOLATED:
            self._trials[run.number] = found.after(self._searched.get(run.number))
        else:
            self._searched[run.number] = found
        return False

    def _describe_progress(self) -> str:
        verdicts = [trial.verdict for trial in self._trials.values()]
        waiting = self._open()
        passed = len(self._searched.keys() & waiting)
        counts = f"{verdicts.count(Verdict.VIOLATED)} caught, {verdicts.count(Verdict.HOLDS)} survived"
        return f"{counts}, {len(waiting)} to go, of which {passed} passed a short search"

    def _result(self, *, is_interrupted: bool) -> Mutation:
        seconds, original = time.monotonic() - self._started, self._original
        result = Mutation(self._program.name, original, interrupted=is_interrupted, elapsed_seconds=seconds)
        known = self._first if original is None else original
        if known is None or (original is not None and original.verdict is not Verdict.HOLDS):
            return result
        names = [*known.properties, *(checked.goal for checked in known.recovery)]
        edits = tuple(self._judge_all(Trial.of(known).after(None if self._first is None else Trial.of(self._first))))
        skipped = tuple(self._edits[number] for number in sorted(self._invalid))
        return replace(result, edits=edits, properties=tuple(dict.fromkeys(names)), skipped=skipped)

    def _judge_all(self, original: Trial) -> Iterator[EditResult]:
        for number, edit in enumerate(self._edits):
            if edit.is_harmless:
                yield EditResult(edit, Fate.HARMLESS)
            elif edit.lacks_fault:
                yield EditResult(edit, Fate.NEEDS_FAULT)
            elif number in self._trials:
                yield judge(edit, self._trials[number], original)
            elif number not in self._invalid:
                reason = "it passed a short search" if number in self._searched else ""
                yield EditResult(edit, Fate.UNCHECKED, reason=reason)
