"""The input of every report format: one check or replay, and its outcome."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import NamedTuple

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Acceptance, Diagnostic, list_unaccepted
from ....traces import Replayed, Trace
from ....traces.display.model_values import format_bounds, pluralise, show
from ...core import Result, Verdict
from ...core.results.proof import Proof, ProofOutcome
from ...runtime.exit_status import ExitStatus
from ..proof_text import PROOF_STATUSES, describe_scope
from ..verdicts import STATUSES, has_begun, is_unfinished, replay_status
from .review import ChangeReview


@dataclass(frozen=True)
class NotChecked:
    """The result of a configured check that did not run. If it `is_intended`, an option left it out."""

    message: str
    is_intended: bool = False

    def __str__(self) -> str:
        return self.message


CaseResult = Result | Proof | Replayed | ChangeReview | NotChecked | ModelError
"""The result of a check, proof, replay or comparison, or the error that prevented it. A stale trace is an error."""


class CaseOutcome(Enum):
    """The outcome of a case, taking expected violations into account."""

    PASSED = "passed"
    VIOLATED = "violated"
    INCONCLUSIVE = "inconclusive"
    ERROR = "mistake"
    NOT_CHECKED = "not checked"

    @property
    def label(self) -> str:
        """The display name. Machine-readable formats use `value`."""
        return "error" if self is CaseOutcome.ERROR else self.value

    @property
    def status(self) -> ExitStatus:
        """The exit status that the outcome stands for."""
        return _CASE_STATUSES[self]

    @classmethod
    def of(cls, verdict: Verdict | ProofOutcome) -> CaseOutcome:
        """Return the outcome of a verdict if no violation is expected."""
        return cls.with_status(STATUSES[verdict] if isinstance(verdict, Verdict) else PROOF_STATUSES[verdict])

    @classmethod
    def with_status(cls, status: ExitStatus) -> CaseOutcome:
        """Return the outcome that an exit status stands for."""
        return next(outcome for outcome in cls if outcome.status is status)


_CASE_STATUSES = {
    CaseOutcome.PASSED: ExitStatus.HOLDS,
    CaseOutcome.VIOLATED: ExitStatus.VIOLATED,
    CaseOutcome.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
    CaseOutcome.ERROR: ExitStatus.ERROR,
    CaseOutcome.NOT_CHECKED: ExitStatus.INCONCLUSIVE,
}

WORST_FIRST = (
    CaseOutcome.VIOLATED,
    CaseOutcome.ERROR,
    CaseOutcome.INCONCLUSIVE,
    CaseOutcome.NOT_CHECKED,
    CaseOutcome.PASSED,
)


class NextStep(NamedTuple):
    """A command that is ready to paste, and the words that lead to it, such as `to update it`."""

    purpose: str
    command: str

    def __str__(self) -> str:
        return f"{self.purpose}: {self.command}"


@dataclass(frozen=True)
class ReportCase:
    """A checked model or a replayed trace."""

    name: str
    """The configured check, the model on the command line, or the trace file."""
    command: str
    """The reproduction command."""
    found: CaseResult
    seconds: float
    known: str = ""
    """A property that is expected to be violated.

    The case passes if only that property is violated. A check that misses the violation is an error, but a fixed trace
    always passes.
    """
    is_strict: bool = False
    """Whether a warning turns a pass into an error."""
    allows_inconclusive: bool = False
    """Whether a check passes that a limit or its budget has ended without a failing run."""
    remedy: NextStep | None = None
    """The next step, if there is a better one than `command`."""
    place: Place | None = None
    """The line for a finding that has none in the repository: that of its check in the configuration."""
    variables: str = ""
    """The assignments that a command needs to import the model, such as `PYTHONPATH=specs `."""

    @property
    def label(self) -> str:
        """The word for the outcome, as people read it."""
        if isinstance(self.found, ChangeReview) and self.found.is_weakened:
            return self.found.label
        return self.outcome.label

    @property
    def heading(self) -> str:
        """The label for a table, in capitals unless the case has passed."""
        return self.label if self.outcome is CaseOutcome.PASSED else self.label.upper()

    @property
    def next_step(self) -> NextStep:
        """The command to run if the case has not passed."""
        purpose = "to run it" if isinstance(self.found, NotChecked) else "to reproduce"
        return self.remedy or NextStep(purpose, self.command)

    @property
    def is_left_out(self) -> bool:
        """Whether it did not run because the user asked for that, so that the job may still pass."""
        return isinstance(self.found, NotChecked) and self.found.is_intended

    @property
    def passes_unfinished(self) -> bool:
        """Whether it passes only because it `allows_inconclusive`."""
        found = self.found
        if not (self.allows_inconclusive and isinstance(found, Result)) or self.known or found.interrupted:
            return False
        return found.verdict is Verdict.INCONCLUSIVE and is_unfinished(found) and has_begun(found)

    @property
    def bounds(self) -> str:
        """The parameters of a check, or the bounds that remain in a proof."""
        if isinstance(self.found, Proof):
            is_unknown = self.found.interrupted and not self.found.parameters  # stopped before it had a scope
            return "" if is_unknown else describe_scope(self.found)
        parameters = self.found.parameters if isinstance(self.found, Result) else {}
        return format_bounds(parameters, show)

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings of a check, proof or replay."""
        return self.found.warnings if isinstance(self.found, Result | Proof | Replayed) else ()

    @property
    def other_warnings(self) -> list[Diagnostic]:
        """The warnings besides those of open runs, which a report shows as failures."""
        has_open_runs = isinstance(self.found, Result | Proof) and bool(self.found.open_runs)
        return [warning for warning in self.warnings if warning.is_accepted or not (has_open_runs and warning.run)]

    def accept(self, acceptances: Sequence[Acceptance]) -> ReportCase:
        """Return the case with some warnings accepted. Only a check or proof that holds can have a needless one."""
        found = self.found
        if not (isinstance(found, Result | Proof | Replayed) and acceptances):
            return self
        return replace(self, found=found.accept(*map(str, acceptances)))

    @property
    def fails_on_warnings(self) -> bool:
        """Whether it would pass if it were not strict."""
        return self.is_strict and bool(list_unaccepted(self.warnings)) and self.lenient_outcome is CaseOutcome.PASSED

    @property
    def strict_failure(self) -> str:
        """The reason for a case that `fails_on_warnings`."""
        return f"{pluralise(len(list_unaccepted(self.warnings)), 'warning')}, and the check is strict"

    @property
    def new_traces(self) -> list[tuple[str, Trace]]:
        """The counterexamples to save for replay, by property. A counterexample to induction shows no bug."""
        violations = self.found.violations if isinstance(self.found, Result) else ()
        if isinstance(self.found, Proof) and self.found.violation:
            violations = (self.found.violation,)
        return [(violation.name, violation.found) for violation in violations if violation.found]

    @property
    def outcome(self) -> CaseOutcome:
        """The outcome, relative to the expected violation if there is one."""
        return CaseOutcome.ERROR if self.fails_on_warnings else self.lenient_outcome

    @property
    def lenient_outcome(self) -> CaseOutcome:
        """The outcome if warnings do not count."""
        if self.passes_unfinished:
            return CaseOutcome.PASSED
        outcome = _outcome(self.found)
        if not self.known or outcome in (CaseOutcome.INCONCLUSIVE, CaseOutcome.ERROR):
            return outcome
        violated = _violated(self.found)
        if violated == {self.known}:
            return CaseOutcome.PASSED
        # A fixed trace rules out one path, so the expected violation may still be reachable.
        if not isinstance(self.found, Result):
            return outcome
        # So does a search that stopped at another violation first.
        is_missing = not violated or self.found.properties.get(self.known) is Verdict.HOLDS
        return CaseOutcome.ERROR if is_missing else outcome


def count_outcomes(cases: Sequence[ReportCase]) -> str:
    """Return the title of a report: `quorate: 1 violated, 2 passed`."""
    counts = Counter(case.label for case in sorted(cases, key=lambda case: WORST_FIRST.index(case.outcome)))
    return f"quorate: {', '.join(f'{count} {label}' for label, count in counts.items()) or 'nothing was checked'}"


def _outcome(found: CaseResult) -> CaseOutcome:
    match found:
        case ModelError():
            return CaseOutcome.ERROR
        case NotChecked():
            return CaseOutcome.NOT_CHECKED
        case Replayed():
            return CaseOutcome.with_status(replay_status(found))
        case ChangeReview():
            return CaseOutcome.VIOLATED if found.is_weakened else CaseOutcome.PASSED
        case Proof():
            return CaseOutcome.of(found.outcome)
        case Result(verdict=Verdict.HOLDS, interrupted=True):  # it skipped searches that could have failed it
            return CaseOutcome.INCONCLUSIVE
    return CaseOutcome.of(found.verdict)


def _violated(found: CaseResult) -> set[str]:
    if isinstance(found, Result):
        return {violation.name for violation in found.violations}
    return {found.violated} if isinstance(found, Replayed) and found.shows_violation else set()
