"""Look for the derived witnesses of a passing check, and warn about each property that lacks one.

Nearly all show up within a few walks in CPython, or in the steps that the native engine has sampled. Only for the rest,
and only if a property depends on them, are the searches of the check repeated.

A witness counts if a run at higher bounds shows it, but not if only a smaller cluster does.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import cycle, islice
from random import Random

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Diagnostic
from ....models.language.literals import StringLiteral
from ....models.language.never import NeverInvariant
from ....traces.display.model_values import format_source_path, show
from ...core import ModelFailed, SearchResult
from ...core.results.vacuity import describe_vacuous
from ...ir import Program
from ...semantics import Outcome, PropertyFailed, State, Step, System
from .derivation import Assignments, DerivedWitness, Slot, derive_witnesses
from .expressions import never_any
from .relevance import Relevance
from .walks import REVIEW_STEPS, WalkAllowance, list_initial_moments, take_walk, widen

FIRST_WALKS = 4
"""The walks at the given bounds, and then at wider ones, before the properties are sampled."""

MORE_WALKS = 60
"""The further walks for witnesses that a property needs. They usually spare a second search."""

WITNESS_STEPS = 10 * REVIEW_STEPS
"""The allowance of all those walks, which costs about as much as that search."""

Seek = Callable[[NeverInvariant], SearchResult]
"""Repeat the searches of the check with this invariant alone."""


class OtherViolation(Exception):
    """The search for a witness made an assertion fail."""

    def __init__(self, result: SearchResult) -> None:
        super().__init__(result.reason)
        self.result = result


def seek_witness(seek: Seek, never: NeverInvariant) -> SearchResult | None:
    """Return the result of a search for the witness that `never` denies, or None if that cannot be compiled.

    Raises: `OtherViolation`, `ModelFailed`, `KeyboardInterrupt`.
    """
    try:
        result = seek(never)
    except ModelFailed:
        raise
    except ModelError:
        return None
    if result.interrupted:
        raise KeyboardInterrupt
    if any(violation.name != str(never) for violation in result.violations):
        raise OtherViolation(result)
    return result


def is_decisive(result: SearchResult) -> bool:
    """Return whether a search that found no witness has covered as much as a pass does."""
    return result.exhaustive and (result.coverage is None or result.coverage.minimum_met)


class WitnessSearch:
    """The derived witnesses of the named properties, except those that declare their own.

    `idle` has the titles of the steps that the check never took.
    """

    def __init__(self, program: Program, system: System, names: Sequence[str], idle: Collection[str] = ()) -> None:
        self._idle = idle
        self._program = program
        self._given = system
        self._random = Random(0)
        self._allowance = WalkAllowance(WITNESS_STEPS)
        self._properties = {declared.name: declared for declared in program.properties}
        self._witnesses: dict[str, list[DerivedWitness]] = {}
        for declared in (*program.invariants, *program.step_invariants):
            if declared.name in names and declared.witness is None:
                self._witnesses[declared.name] = derive_witnesses(program, system, declared)
        self._unseen = {witness for own in self._witnesses.values() for witness in own}
        self._slots: dict[tuple[System, DerivedWitness], list[Slot]] = {}
        self._reached: dict[System, list[tuple[Step, State]]] = {}
        self._relevance: dict[str, Relevance] = {}

    def warnings(self, seek: Seek | None, samples: Sequence[tuple[State, str]]) -> list[Diagnostic]:
        """Return a warning for each vacuous property. `samples` is as in `Problem`.

        Raises: `OtherViolation`, `ModelFailed`, `KeyboardInterrupt`.
        """
        for _ in range(FIRST_WALKS):
            self._walk(self._given)
        if not self._unseen:
            return []
        systems = [self._given, widen(self._program, self._given) or self._given]
        for _ in range(FIRST_WALKS):
            self._walk(systems[-1])
        self._sample()
        self._retake(samples)  # They depend on the threads, so they must not affect the sampling of the properties.
        for system in islice(cycle(systems), MORE_WALKS):
            if not self._open() or self._allowance.is_used_up:
                break
            self._walk(system)
        is_decided = seek is not None and self._search(seek)
        needs = dict(self._needs())
        warnings = [self._describe(name, needed, is_decided=is_decided) for name, needed in needs.items()]
        return [*warnings, *self._list_unfed_flags(needs)]

    def _walk(self, system: System) -> None:
        if not self._unseen:
            return
        with suppress(ModelError, PropertyFailed):
            initial = list_initial_moments(system)
            if not initial:
                return
            for moment in take_walk(system, self._random.choice(initial), self._random, self._allowance):
                assert moment.state is not None
                self._observe(system, moment.state)
                if not moment.step.is_crash:  # some step invariants do not apply to a crash
                    self._reached.setdefault(system, []).append((moment.step, moment.state))

    def _retake(self, samples: Sequence[tuple[State, str]]) -> None:
        """Observe the steps with which a search first took each branch. Walks seldom get to those deep in a model."""
        for state, title in reversed(samples):  # the deepest first
            if not self._open():
                return
            for step, tried in self._given.attempts(state):
                if step.title == title and isinstance(tried, Outcome):
                    self._observe(self._given, tried.state)

    def _observe(self, system: System, state: State) -> None:
        for witness in list(self._unseen):
            if (system, witness) not in self._slots:
                self._slots[system, witness] = witness.slots(system)
            if any(witness.is_shown_by(slot, slot.read(state)) for slot in self._slots[system, witness]):
                self._unseen.remove(witness)

    def _sample(self) -> None:
        if not self._reached:
            return
        system, reached = list(self._reached.items())[-1]
        for name, witnesses in self._witnesses.items():
            if not self._unseen.isdisjoint(witnesses):
                self._relevance[name] = Relevance(self._program, system, self._properties[name], witnesses)
                self._relevance[name].sample(reached, self._unseen)

    def _needs(self) -> Iterator[tuple[str, list[DerivedWitness]]]:
        """Yield each property that is vacuous so far, with the witnesses of which it needs one."""
        for name, relevance in self._relevance.items():
            impossible = [
                witness
                for witness in self._witnesses[name]
                if witness in self._unseen and not self._assignments.setters(witness)
            ]
            if needed := relevance.needed(self._unseen, impossible):
                yield name, needed

    def _list_unfed_flags(self, vacuous: Collection[str]) -> Iterator[Diagnostic]:
        """Yield a warning for each property whose error flag depends on a ghost field that nothing assigns."""
        for name, witnesses in self._witnesses.items():
            flags = [witness for witness in witnesses if witness in self._unseen and name not in vacuous]
            unfed = [(flag, ghost) for flag in flags for ghost in self._assignments.list_constant_ghosts(flag)]
            for flag, ghost in unfed[:1]:
                declared = _describe_place(self._assignments.declaration(ghost))
                cause = f"no step assigns {ghost.field} (it is declared at {declared})"
                yield describe_vacuous(name, f"may be vacuous: {flag.field} depends on {ghost.field}, but {cause}")

    @cached_property
    def _assignments(self) -> Assignments:
        return Assignments(self._program, self._idle)

    def _open(self) -> list[DerivedWitness]:
        """Return the needed witnesses that some line may still satisfy."""
        needed = dict.fromkeys(witness for _, own in self._needs() for witness in own)
        return [witness for witness in needed if self._assignments.may_have_run(witness)]

    def _search(self, seek: Seek) -> bool:
        """Search for the open witnesses until none is found. Return whether that search finished."""
        while sought := self._open():
            result = seek_witness(seek, never_any(self._given, sought))
            if result is None:
                return False
            if not result.violations:
                return is_decisive(result)
            trace = result.violations[0].found
            if trace is not None and (state := trace.moments[-1].state) is not None:
                self._observe(trace.system, state)
            if self._unseen.issuperset(sought):  # a limit ended the search before it had the trace
                self._unseen.difference_update(sought)
        return True

    def _describe(self, name: str, needed: Sequence[DerivedWitness], *, is_decided: bool) -> Diagnostic:
        events = " or ".join(map(_describe_event, needed))
        setters = [value.expr.place for witness in needed for value in self._assignments.setters(witness)]
        if not setters:
            declared = _describe_place(self._assignments.declaration(needed[0]))
            cause = f"no step makes that assignment ({needed[0].field} is declared at {declared})"
            return describe_vacuous(name, f"is vacuous: it can fail only after {events}, but {cause}")
        line = f"it is set at {_describe_place(setters[0])}"
        advice = "declare a witness with @vacuous_unless"
        if not is_decided and any(map(self._assignments.may_have_run, needed)):
            cause = f"none of the runs that were tried got there (to decide it, {advice})"
            return describe_vacuous(name, f"may be vacuous: it can fail only after {events}, but {cause}; {line}")
        cause = "no run got there"
        if self._relevance[name].may_be_forbidden.intersection(needed):
            cause += f" (this may be a false alarm: if that is an error which must never occur, {advice})"
        return describe_vacuous(name, f"is vacuous: it can fail only after {events}, but {cause}; {line}")


def _describe_event(witness: DerivedWitness) -> str:
    if witness.case is None:
        return f"{witness.field} changes"
    case = f'"{witness.case}"' if isinstance(witness.case, StringLiteral) else show(witness.case)
    return f"{witness.field} takes the value {case}"


def _describe_place(place: Place) -> str:
    return f"{format_source_path(place.file)}:{place.line}"
