"""The result of a replay, and its text."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import Enum

from ...models.language.diagnostics import Diagnostic, accept_warnings, list_open_runs, parse_acceptances
from ..display.model_values import pluralise
from ..export.stall import is_story
from ..export.text import format_reason_lines, format_story_lines
from ..moments import Reason
from ..stored.files import Recording
from ..trace import Trace


class Replay(str, Enum):  # noqa: UP042 (StrEnum would change str())
    """Status of a replay.

    `FIXED`: neither the recorded steps nor detours around them lead to the violation. `STALE`: the trace uses
    names that the model lacks, exceeds its bounds, or has the same states under a changed property, so it is no
    evidence either way. `INCONCLUSIVE`: it would be fixed, but a weaker property or an undeclared limit may be the
    cause.
    """

    REPRODUCED = "reproduced"
    FIXED = "fixed"
    STALE = "stale"
    INCONCLUSIVE = "inconclusive"


@dataclass(frozen=True)
class Replayed:
    """Result of a replay.

    Attributes:
        step: Number of the violating step, the disabled step, or else the last step.
        action: That step as text; empty if the trace is stale before any step.
        reason: The failed guard, missing message or unknown name that disables the step.
        differs_from: First step whose state differs from the recording, if any.
        difference: Description of that difference.
        why: Reasons for the violation, if reproduced.
        trace: The steps that were replayed.
        cut_by: The bound that pruned a step, if any.
        raised: Bounds that were raised to fit the trace.
        loop_defect: The reason that a lasso, whose steps are all possible, is no longer a counterexample.
        has_detours: Whether other steps stand in for some of the recorded ones.
        warnings: Caveats. Only one with a `run` changes the outcome, until it is accepted.
        remarks: The parameters in which the trace and the model differ, and the value that was used.
        detours_reach: The step that no detour gets past, if that is later than `step`.
        lacks_message: Whether the `reason` is a message that is not in the network.
        is_as_recorded: Whether the property now holds although every state is the recorded one.
        has_recorded_behaviour: The same, apart from ghost fields, and also for a goal or an assertion.
        tight_bound: A bound that pruned a detour, although the recorded steps fit.
        own_steps: The number of recorded steps that are still possible, if only other steps show the violation.
    """

    outcome: Replay
    kind: str
    violated: str
    recorded_length: int
    step: int = 0
    action: str = ""
    reason: str = ""
    differs_from: int | None = None
    difference: str = ""
    why: tuple[Reason, ...] = ()
    trace: Trace | None = None
    cut_by: str = ""
    raised: Mapping[str, int] = field(default_factory=dict)
    loop_defect: str = ""
    has_detours: bool = False
    warnings: tuple[Diagnostic, ...] = ()
    remarks: tuple[str, ...] = ()
    detours_reach: int = 0
    lacks_message: bool = field(default=False, compare=False, repr=False)
    is_as_recorded: bool = field(default=False, compare=False, repr=False)
    has_recorded_behaviour: bool = field(default=False, compare=False, repr=False)
    tight_bound: str = field(default="", compare=False, repr=False)
    own_steps: int | None = field(default=None, compare=False, repr=False)

    def __str__(self) -> str:
        match self.outcome:
            case Replay.REPRODUCED if self.shows_open_run:
                return f"reproduced: {_all_possible(self.step)}, and only a check can judge {self.violated} after them"
            case Replay.REPRODUCED if self.kind == "run":
                return f"reproduced: {_all_possible(self.step)}"
            case Replay.REPRODUCED:
                return f"reproduced: {self._violation_text} after {pluralise(self.step, 'step')}{self._origin_text}"
            case Replay.STALE:
                return f"stale: {f'step {self.step}, {self.action}: ' if self.action else ''}{self.reason}"
            case Replay.INCONCLUSIVE:
                return f"inconclusive: {list_open_runs(self.warnings)[0].finding}"
        if self.reason:
            return f"fixed: step {self.step}, {self.action}, is no longer possible: {self.reason}"
        return f"fixed: {_all_possible(self.recorded_length)}, and {self.loop_defect or self._fixed_text}"

    def settled(self) -> Replayed:
        """Return the final result, which is not fixed as long as a warning has an open run."""
        if not self.is_gone:
            return self
        return replace(self, outcome=Replay.INCONCLUSIVE if list_open_runs(self.warnings) else Replay.FIXED)

    def accept(self, *names: str) -> Replayed:
        """Return a copy in which some warnings are accepted. Raises: `ModelError` for an unknown code."""
        return replace(self, warnings=accept_warnings(self.warnings, parse_acceptances(names))).settled()

    @property
    def is_gone(self) -> bool:
        """Whether the steps no longer lead to the violation, even if that may be no fix."""
        return self.outcome in (Replay.FIXED, Replay.INCONCLUSIVE)

    @property
    def shows_violation(self) -> bool:
        """Whether a violation, as opposed to a plain run, was reproduced."""
        return self.outcome is Replay.REPRODUCED and self.kind != "run"

    @property
    def shows_open_run(self) -> bool:
        """Whether the steps towards a suspected stall or loop were reproduced, which does not refute it."""
        return self.outcome is Replay.REPRODUCED and self.kind == "run" and self.violated not in ("", "run")

    @property
    def possible_steps(self) -> int:
        """The number of recorded steps that a fixed trace still takes, if necessary by detours."""
        return max(self.step, self.detours_reach, 1) - 1 if self.reason else self.recorded_length

    @property
    def _origin_text(self) -> str:
        return " from the assumed state" if self.trace and self.trace.from_anywhere else ""

    @property
    def _violation_text(self) -> str:
        match self.kind:
            case "invariant" | "step invariant" | "stuck":
                return f"{self.violated} is violated"
            case "assertion":
                return "an assertion fails"
            case "temporal":
                return f"{self.violated} is violated by a fair loop"
        return "a deadlock" if self.kind == "deadlock" else "the model fails"

    @property
    def _fixed_text(self) -> str:
        match self.kind:
            case "invariant":
                return f"{self.violated} holds in {'the last' if self._origin_text else 'every'} state"
            case "step invariant":
                return f"{self.violated} holds for every step"
            case "assertion":
                return "no assertion fails"
            case "stuck":
                return f"{self.violated} stays reachable"
        return "another step can be taken at the end" if self.kind == "deadlock" else "nothing fails"

    def describe(self) -> str:
        """Describe the outcome, the first divergence from the recorded states, and the reasons for a violation."""
        lines = [str(self), *(f"  {remark}" for remark in self.remarks)]
        if self.detours_reach > self.recorded_length:
            lines.append("  detours get past that step, but not to the violation")
        elif self.detours_reach:
            lines.append(f"  detours get past that step, and stop at step {self.detours_reach}")
        if self.raised:
            lines.append(
                f"  with {', '.join(f'{name}={value}' for name, value in self.raised.items())} (raised to fit)"
            )
        if self.has_detours:
            lines.append("  with other steps in place of some recorded ones; save the trace again")
        lines += (f"  {warning.label}: {warning.named}" for warning in self.warnings)
        if self.differs_from is not None:
            at = f"from step {self.differs_from} on"
            lines.append(f"  the states differ from the recorded ones {at}: {self.difference}")
        if is_story(self.why):
            lines += format_story_lines(self.why)
        else:
            lines += (line for reason in self.why for line in format_reason_lines(reason))
        return "\n".join(lines)


def stale(recording: Recording, reason: str) -> Replayed:
    """Return the result for a trace that is stale before its first step."""
    header = recording.header
    return Replayed(Replay.STALE, header.kind, header.violated, header.length, reason=reason)


def _all_possible(steps: int) -> str:
    return "the only step is possible" if steps == 1 else f"all {steps} steps are possible"
