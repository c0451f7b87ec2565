"""Follow a recording on today's model: choose its names, its bounds, and the steps that are added to it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import without_derived
from ....traces import Recording, recorded_parameters
from ....traces.replaying.updating.following import Followed, Guidance, follow
from ....traces.replaying.updating.translation import Translation, rename_title
from ....traces.stored.steps import title_of
from ...definitions.stored import list_recorded_steps, match_step_code
from ...frontend import compile_model
from ...parameters import ParameterRole, describe_parameters
from ...semantics import System
from ...semantics.properties import properties
from .name_search import Attempt, NameSearch, Suggested
from .recorded_violation import LastStep, judge_last_step
from .replay import MAX_BOUND_INCREASES

LOST_VIOLATION_COST = 3
"""The number of effects that it is worth if the recorded states no longer show a violation."""


class Evidence(NamedTuple):
    """The inputs of an update from the caller and from `.stops`.

    Attributes:
        renames: The user's renames.
        removed: The steps that the user says a fix has deleted.
        suggested: Likely renames, which the effects may overrule.
        possible_steps: The number of steps that the trace took when it was last fixed, if that is known.
        was_fixed: Whether `.stops` has a line for the trace, even one whose number does not count yet.
    """

    renames: Mapping[str, str]
    removed: Collection[str] = ()
    suggested: Suggested = ()
    possible_steps: int | None = None
    was_fixed: bool = False


def instantiate(recording: Recording, model: type[Protocol], parameters: Mapping[str, object]) -> Protocol:
    """Instantiate the model with the recorded parameters, or with its defaults if those are now invalid."""
    try:
        return model(**{**without_derived(model, recorded_parameters(recording.header, model)), **parameters})
    except ModelError:
        return model(**parameters)


@dataclass
class TraceFollower:
    """One update of a recording. `parameters` overrides the recorded ones."""

    recording: Recording
    model: type[Protocol]
    parameters: Mapping[str, object]
    evidence: Evidence

    def __post_init__(self) -> None:
        self.raised: dict[str, int] = {}
        self._kept_alone: dict[str, int] = {}
        self._confirmed: set[tuple[str, str]] = set()
        self._same_code = match_step_code(self.recording, instantiate(self.recording, self.model, self.parameters))
        self._systems: dict[str, System] = {}

    def run(self) -> Attempt:
        """Return the best way to follow the recording. Raises: `ModelError` if the model fails."""
        evidence = self.evidence
        search = NameSearch(self.recording, self.model, evidence.renames, evidence.suggested, self._build, self._follow)
        best = self._raise_bounds(search, search.run())
        if best.followed.problems:
            # An action may be recognised in one of its steps, while the fix changes another.
            stand_ins = best.followed.stand_ins.items()
            self._confirmed = {(title.rpartition(".")[2], names[0]) for title, names in stand_ins if len(names) == 1}
            best = search.attempt(best.answers)
        return self._leave_out_fix(search, best)

    def _raise_bounds(self, search: NameSearch, best: Attempt) -> Attempt:
        """Raise the bounds that keep steps from their effects, such as that of a new client's requests."""
        protocol = best.system.protocol
        program = compile_model(protocol)
        parameters = describe_parameters(program)
        raisable = set(parameters.with_role(ParameterRole.CAPACITY, ParameterRole.BOUND))
        raisable -= {*self.parameters, *parameters.limits}
        useless: set[str] = set()
        for _ in range(MAX_BOUND_INCREASES):
            bound = min((best.followed.cut_by & raisable) - useless, default=None)
            if bound is None:
                break
            current, before = best.system.protocol.parameters, self.raised
            self.raised = {**before, **add_tied_bounds(self.model, current, {bound: current[bound] + 1}, raisable)}
            with suppress(ModelError):  # the model need not support a higher value
                if (larger := search.attempt(best.answers)).cost < best.cost:
                    best = larger
                    continue
            self.raised = before
            useless.add(bound)
        return best

    def _leave_out_fix(self, search: NameSearch, best: Attempt) -> Attempt:
        """Take out added steps that are a part of the fix.

        A bug answers before it writes to disk, and its fix leaves the answer to a new action `flush`. Both steps
        together have the recorded effects, as after a harmless split. But with `flush` in the trace, a later crash
        loses nothing, even if the bug is back. So added steps stay only if no other step deviates because of them.
        """
        for title in sorted(best.followed.extended):
            kept_alone = self._kept_alone
            self._kept_alone = {**kept_alone, title: 0}
            without = search.attempt(best.answers)
            if best.followed.deviations <= without.followed.deviations:
                self._kept_alone = kept_alone
            else:
                best = without
        return best

    def _build(self, recording: Recording) -> System:
        key = repr((recording.header.parameters, self.raised))
        if key not in self._systems:
            self._systems[key] = System(instantiate(recording, self.model, {**self.raised, **self.parameters}))
        return self._systems[key]

    def _follow(
        self, recording: Recording, translation: Translation, system: System, clusters: Mapping[str, str]
    ) -> Followed:
        guidance = self._guide(recording, system, clusters)
        followed = follow(recording, translation, system, guidance)
        if not _has_violation(followed.as_recording(recording), system):
            followed.cost += LOST_VIOLATION_COST
        return followed

    def _guide(self, recording: Recording, system: System, clusters: Mapping[str, str]) -> Guidance:
        titles = {title_of(step) for step in recording.steps}
        before = list_recorded_steps(self.recording)
        old_steps = titles | {rename_title(title, clusters) for title in before or ()}
        names = {}
        for title in titles:
            cluster, dot, action = title.rpartition(".")
            for old, new in (*self._confirmed, *self._same_code, *sorted(self.evidence.suggested)):
                if old == action and f"{cluster}{dot}{new}" in system.titles():
                    names[title] = new
            if action in self.evidence.renames:
                names[title] = self.evidence.renames[action]
        kept_alone = dict(self._kept_alone)
        stop = self.evidence.possible_steps
        if stop is not None and 0 <= stop < recording.header.length:
            # The fix stops this step. Steps that get past it belong to the fix, and would go with it.
            kept_alone.setdefault(title_of(recording.steps[stop + 1]), stop + 1)
        return Guidance(
            old_steps, names, self.list_removed(recording, system, clusters), before is not None, kept_alone
        )

    def list_removed(self, recording: Recording, system: System, clusters: Mapping[str, str]) -> tuple[str, ...]:
        """Return the steps that the model has lost, if the user says so or no new step could be their new name."""
        before = list_recorded_steps(self.recording)
        has_new_steps = before is None or not {rename_title(title, clusters) for title in before}.issuperset(
            system.step_names()
        )
        # Without any action nothing can happen, which is hardly a fix.
        has_actions = bool(system.shape.actions) or any(process.actions for process in system.shape.shapes.values())
        given, removed = self.evidence.removed, list(recording.header.removed)
        for step in recording.steps:
            title, action = title_of(step), step["action"]
            if step["kind"] not in ("action", "receive", "duplicate") or title in system.titles():
                continue
            if action in self.evidence.renames:
                removed = [other for other in removed if other != title]
            elif title in given or action in given or (has_actions and not has_new_steps):
                removed.append(title)
        return tuple(dict.fromkeys(removed))


def _has_violation(recording: Recording, system: System) -> bool:
    """Return whether the last state may violate the recorded invariant or, if that is gone, any other."""
    header = recording.header
    if header.kind != "invariant":
        return True
    known = [declared.name for declared in properties(system.shape) if not declared.on_step]
    program = compile_model(system.protocol)
    names = [header.violated] if header.violated in known else known
    return any(judge_last_step(recording, program, system, name) is not LastStep.ALLOWED for name in names)
