"""The steps with which a run of `ModelMachine` may begin: those of a saved trace, or of a guided walk."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from itertools import compress
from pathlib import Path

from ..checker.loading.model import LoadedModel
from ..checker.loading.naming import name_of
from ..checker.loading.trace_matching import trace_matches_model
from ..checker.semantics import Outcome, State, Step, StepFailed, System
from ..checker.semantics.steps import INTERRUPTED
from ..checker.strategies.traces.guided_walks import find_guided_walks
from ..checker.workflows.saved_traces import find_trace_files, read_saved_trace
from ..models.language import ModelError
from ..traces import Moment, Recording, Replay, Trace, open_recording, replay

SavedTraces = Trace | Path | str | Sequence[Trace | Path | str]
"""Traces, their files, or folders of those."""


@dataclass(frozen=True)
class Driver:
    """The steps of a system that a test can apply to an implementation."""

    system: System
    can_interrupt: bool

    def can_follow(self, step: Step) -> bool:
        """Return whether a step is one of them. A test has no hold on the send buffers of a process that it kills."""
        return step.crash is None or (self.can_interrupt and not step.crash.unsent)

    def list_moments(self, before: State | None) -> list[Moment]:
        """Return those that are enabled in a state, or the initial ones for None. Raises: `StepFailed`."""
        steps = self.system.initial() if before is None else self.system.successors(before)
        return [Moment.of(step, tried) for step, tried in steps if isinstance(tried, Outcome) and self.can_follow(step)]

    def select(self, moments: Sequence[Moment], flags: Sequence[int]) -> Sequence[Moment]:
        """Return the initial step of a run, and those of the others that have a flag and are still enabled."""
        if all(flags):
            return moments
        selected = [moments[0]]
        for moment in compress(moments[1:], flags):
            with suppress(StepFailed):
                if isinstance(tried := self.system.take(selected[-1].state, moment.step), Outcome):
                    selected.append(Moment.of(moment.step, tried))
        return selected


class SavedStart:
    """The steps of a trace that the model still takes."""

    def __init__(self, name: str, moments: Sequence[Moment]) -> None:
        self._name = name
        self.moments = moments

    def __repr__(self) -> str:
        return self._name


class GuidedStart:
    """A guided walk. Most are never drawn, so the steps between its states are found on demand."""

    def __init__(self, driver: Driver, states: Sequence[State]) -> None:
        self._driver = driver
        self._states = states

    def __repr__(self) -> str:
        return "a guided walk"

    @cached_property
    def moments(self) -> list[Moment]:
        """The steps up to the first that a test cannot apply."""
        moments: list[Moment] = []
        for before, state in zip((None, *self._states), self._states, strict=False):
            attempts = self._driver.system.attempts(before)
            steps = (Moment.of(step, tried) for step, tried in attempts if isinstance(tried, Outcome))
            moment = next((one for one in steps if one.state == state and self._driver.can_follow(one.step)), None)
            if moment is None:
                break
            moments.append(moment)
        return moments


Start = SavedStart | GuidedStart


def find_guided_starts(driver: Driver) -> tuple[list[Start], list[Start]]:
    """Return the main guided walks, and the others. Raises: `ModelError` if the model has no machine code."""
    system = driver.system
    if system.nodes:  # real code has no machine code
        return [], []
    without = [title for title in system.titles() if title.endswith(INTERRUPTED) and not driver.can_interrupt]
    walks = find_guided_walks(system.protocol, without)
    return [GuidedStart(driver, path) for path in walks.main], [GuidedStart(driver, path) for path in walks.others]


def read_saved_starts(driver: Driver, saved: SavedTraces) -> list[Start]:
    """Replay some traces as far as the model allows. Raises: `ModelError` for one that is invalid or stale."""
    sources = [saved] if isinstance(saved, Trace | Path | str) else saved
    return [_replay(driver, recording) for source in sources for recording in _open(driver.system, source)]


def _open(system: System, source: Trace | Path | str) -> Iterable[Recording]:
    if isinstance(source, Trace):
        return [open_recording(source)]
    recordings = list(_read_own_traces(system, Path(source)))
    if not recordings:
        raise ModelError("bad-trace", f"no trace in {source} belongs to {type(system.protocol).__name__}")
    return recordings


def _read_own_traces(system: System, path: Path) -> Iterator[Recording]:
    loaded = LoadedModel(name_of(type(system.protocol)), type(system.protocol))
    for file in find_trace_files((path,)):
        recording = read_saved_trace(file.path)
        if not file.among or trace_matches_model(recording.header, loaded):
            yield recording


def _replay(driver: Driver, recording: Recording) -> SavedStart:
    name = recording.file or f"the trace of {recording.header.violated or 'a run'}"
    refusal = f"a test cannot start from {name}"
    if recording.header.assumes is not None:
        raise ModelError("bad-trace", refusal, because="its first state is assumed, so no steps lead there")
    # As a plain run, it needs no property, and lacks only a last step that fails.
    last = recording.header.length - (recording.steps[-1]["state"] is None)
    replayed = replay(recording.until(last), driver.system)
    if replayed.outcome is Replay.STALE or replayed.trace is None:
        advice = f"raise {replayed.cut_by} in protocol" if replayed.cut_by else "run quorate traces update"
        raise ModelError("bad-trace", refusal, because=str(replayed), instead=advice)
    for number, moment in enumerate(replayed.trace.moments):
        if not driver.can_follow(moment.step):
            advice = "leave this trace out" if driver.can_interrupt else "override follow_interrupted"
            raise ModelError("bad-trace", refusal, because=f"a crash interrupts its step {number}", instead=advice)
    return SavedStart(name, replayed.trace.moments)
