"""The choice of the tests that cause a stall, among those whose removal lets recovery get further.

The user's own tests come before those of a bundled protocol, and a test of a role that `@initial` assigns comes last.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import product

from ....checker.semantics.recovery.stall import Stall
from ....checker.semantics.recovery.system import Point
from .experiments import Laboratory, Removal, Result, Run, follow_moves
from .probing import Evaluation, Form
from .slicing import UNRELATED, Slice

MAX_REMOVALS = 3
"""The most tests that one experiment removes."""


@dataclass(eq=False)
class Suspect:
    """A test that goes against its `removal` in the `runs` of some steps.

    Attributes:
        passing: The actors for which it has the other outcome in some state.
        is_lasting: Whether it stops some actor for ever, from the end of the attempt on.
        is_own: As in `Evaluation`. The other attributes are as in `Slice`.
    """

    removal: Removal
    runs: list[Run] = field(default_factory=list)
    passing: set[object] = field(default_factory=set)
    is_own: bool = False
    is_setting: bool = False
    prevents_repeat: bool = False
    is_lasting: bool = False
    distance: int = UNRELATED

    @cached_property
    def stopped(self) -> set[object]:
        """The processes of the actors that never pass it."""
        return {run.situation.step.process for run in self.runs if run.situation.actor not in self.passing}


@dataclass(eq=False)
class Finding:
    """A suspect, and the `result` of an experiment with these `removals`, of which its own is the first."""

    suspect: Suspect
    removals: tuple[Removal, ...]
    result: Result

    @property
    def overruled(self) -> list[object]:
        """The actors in whose steps the removal has had an effect, on the run of the experiment."""
        site, outcome = self.suspect.removal
        runs = (run for run in self.result.path if run.has(site, not outcome))
        return [run.situation.actor for run in runs]

    @property
    def is_detour(self) -> bool:
        """Whether the run takes a step out of turn, which its actor can also take in the model as it is."""
        return not self.suspect.passing.isdisjoint(self.overruled)

    def frees(self, other: Finding) -> bool:
        """Return whether its run passes the test of another finding, in a process that this test has stopped."""
        suspect = other.suspect
        if suspect.removal in self.removals:
            return False
        passed = (run.situation for run in self.result.path if run.has(*suspect.removal))
        return any(new.step.process in suspect.stopped and new.actor not in suspect.passing for new in passed)


class Inquiry:
    """The search for the causes of one stall. `runs` has the steps from the end of the attempt on."""

    def __init__(self, laboratory: Laboratory, start: Point, stall: Stall) -> None:
        self._laboratory = laboratory
        self._stall = stall
        self.slice = Slice(laboratory.recovery, stall.ends[0])
        self.runs = laboratory.survey(stall.ends)
        earlier = laboratory.survey(start, follow_moves(laboratory.recovery, start[0], stall.moves))
        self._known_sites = {test.site for run in (*self.runs, *earlier) for test in run.evaluations}
        # A test that has misled the attempt on its way may no longer run at its end, so it is removed from the start.
        lasting = [suspect for suspect in self._list_suspects(self.runs) if suspect.stopped]
        self._trials = [(replace(suspect, is_lasting=True), stall.ends) for suspect in lasting]
        self._trials += [(suspect, start) for suspect in self._list_suspects([*earlier, *self.runs])]

    def _list_suspects(self, runs: Sequence[Run]) -> list[Suspect]:
        """Return the tests that could go another way, nearest to the goal first."""
        suspects: dict[Removal, Suspect] = {}
        for run in runs:
            for test in filter(_can_be_removed, dict.fromkeys(run.evaluations)):
                removal, (_, _, step) = Removal(test.site, not test.outcome), run.situation
                if removal not in suspects:
                    suspects[removal] = Suspect(
                        removal,
                        is_setting=self.slice.is_setting(test.site, step),
                        prevents_repeat=self.slice.prevents_repeat(test.site, step),
                    )
                suspect = suspects[removal]
                suspect.runs.append(run)
                suspect.is_own |= test.is_own
                suspect.distance = min(suspect.distance, self.slice.distance(step))
        for run in runs:
            for test in run.evaluations:
                if passed := suspects.get(Removal(test.site, test.outcome)):
                    passed.passing.add(run.situation.actor)
        return sorted(suspects.values(), key=lambda suspect: suspect.distance)

    def find_causes(self) -> list[Finding]:
        """Return the tests whose removal helps.

        The bundled protocols recover, so their tests are tried only if none of the user's leads to the goal. The same
        holds for a setting: a witness that may lead can end many stalls, but it is meant not to.
        """
        findings: dict[Removal, Finding] = {}
        failed: list[tuple[Finding, Point]] = []
        for is_own, always_stops in product((True, False), repeat=2):
            for suspect, start in self._trials:
                is_due = suspect.is_own is is_own and bool(suspect.stopped) is always_stops
                if not is_due or suspect.removal in findings or self._laboratory.is_exhausted:
                    continue
                finding = Finding(suspect, (suspect.removal,), self._laboratory.try_without([suspect.removal], start))
                if finding.result.is_recovered:
                    findings[suspect.removal] = finding
                else:
                    failed.append((finding, start))
            if not all(finding.suspect.is_setting for finding in findings.values()):
                return list(findings.values())
        return [*findings.values(), *(self._remove_more(failed) or self._list_progress(failed))]

    def _remove_more(self, failed: Iterable[tuple[Finding, Point]]) -> list[Finding]:
        """Find a test that hides others, which no step gets to while it is there."""
        tried = deque((finding, start) for finding, start in failed if finding.result.reads >= self._stall.reads)
        while tried:
            earlier, start = tried.popleft()
            for hidden in self._list_hidden(earlier):
                if self._laboratory.is_exhausted:
                    return []
                removals = (*earlier.removals, hidden)
                finding = Finding(earlier.suspect, removals, self._laboratory.try_without(removals, start))
                if finding.result.is_recovered:
                    return [finding]
                if len(removals) < MAX_REMOVALS:
                    tried.append((finding, start))
        return []

    def _list_hidden(self, finding: Finding) -> Iterator[Removal]:
        """Yield the guards, and the other tests of the same function, that run only in an experiment and never pass."""
        outcomes = {(test.site, test.outcome) for test in finding.result.seen}
        for test in filter(_can_be_removed, finding.result.seen):
            hidden = Removal(test.site, not test.outcome)
            if test.site in self._known_sites or hidden in outcomes or hidden in finding.removals:
                continue
            if test.site.form is Form.GUARD or test.site.function is finding.removals[-1].site.function:
                yield hidden

    def _list_progress(self, failed: Sequence[tuple[Finding, Point]]) -> list[Finding]:
        """Return the tests without which most of the goal holds, if that is more than after the attempt."""
        most = max((finding.result.reads for finding, _ in failed), default=0)
        best = {finding.suspect.removal: finding for finding, _ in reversed(failed) if finding.result.reads == most}
        return list(reversed(best.values())) if most > self._stall.reads else []


def _can_be_removed(test: Evaluation) -> bool:
    if test.site.form in (Form.GUARD, Form.CASE):
        return test.outcome is not test.site.passes
    return test.site.form is not Form.PRESENCE


def trace_back(findings: Sequence[Finding]) -> list[Finding]:
    """Return the finding nearest to the goal, after the one that it waits for, and so on.

    Removing a quorum ends almost any stall. The cause is the test without which the quorum comes about by itself.
    """

    def is_awaited(finding: Finding) -> bool:
        return any(_waits_for(other, finding) for other in findings)

    chain = [min(findings, key=lambda finding: (*_rank(finding), is_awaited(finding), finding.suspect.prevents_repeat))]
    while earlier := [other for other in findings if other not in chain and _waits_for(chain[0], other)]:
        chain.insert(0, min(earlier, key=lambda finding: (finding.suspect.prevents_repeat, _rank(finding))))
    return chain


def _waits_for(finding: Finding, other: Finding) -> bool:
    return other.frees(finding) and not finding.frees(other) and not other.is_detour


def _rank(finding: Finding) -> tuple[int, ...]:
    suspect = finding.suspect
    return suspect.is_setting, not suspect.is_lasting, suspect.distance
