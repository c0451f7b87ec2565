"""Follow a recording on today's model, step by step, each in its recorded state.

A step that the model still has stays in the trace, whatever it does now: that is where the fix is. Any other step needs
a stand-in with its effects, or a new name for which there is evidence. The new recording keeps the recorded effects.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from ....checker.semantics import Kind, Outcome, State, System
from ...data import encode_moment
from ...display.encoded_values import format_encoded_step
from ...moments import Moment
from ...stored.evidence import find_evidence
from ...stored.files import Recording
from ...stored.states import cluster_of, encode_envelope, encode_state, fields_by_owner
from ...stored.steps import RecordedStep, encode_step, list_step_methods, title_of
from ...stored.values import encode
from ..detours import is_expiry
from ..similarity import has_value, pair_names
from ..targets import StandIn, Target, Vocabulary
from .forcing import Forcer, restore_fields, restore_sent
from .new_steps import MAX_STEPS, NewStepSearch
from .translation import Translation


class Guidance(NamedTuple):
    """The known renames and removals of the recorded steps, by title.

    Attributes:
        old_steps: The steps that the model had when the trace was saved or last updated.
        names: The new name of an action, if there is evidence other than its effects.
        removed: The steps that a fix has deleted.
        has_all_old_steps: Whether all old steps are known. Traces of early releases show only the ones that they take.
        kept_alone: For a step to which no others may be added, the number from which that holds.
    """

    old_steps: Collection[str]
    names: Mapping[str, str]
    removed: Collection[str]
    has_all_old_steps: bool
    kept_alone: Mapping[str, int]


@dataclass
class Followed:
    """The new steps for a recording.

    Attributes:
        ends: For each recorded step, the number of the last new one that stands in for it.
        cost: The number of effects in which the model differs from the recording.
        deviations: The recorded steps that are disabled or have other effects.
        problems: Why recorded steps could not be followed, by their numbers.
        guesses: The likeliest new name of each action that could not be followed.
        stand_ins: The names of the steps that have the effects of a recorded one, by its title, if they differ.
        arguments: The new name of each renamed argument.
        extended: The titles of steps that the model still has, but which need others now.
        confirmed: The classes of messages that a step has sent, or received with the recorded effects.
        cut_by: The bounds that may be the cause of a deviation.
    """

    steps: list[RecordedStep] = field(default_factory=list)
    ends: list[int] = field(default_factory=list)
    cost: int = 0
    deviations: set[int] = field(default_factory=set)
    problems: dict[int, str] = field(default_factory=dict)
    guesses: dict[str, str] = field(default_factory=dict)
    stand_ins: dict[str, tuple[str, ...]] = field(default_factory=dict)
    arguments: dict[str, str] = field(default_factory=dict)
    extended: set[str] = field(default_factory=set)
    confirmed: set[str] = field(default_factory=set)
    cut_by: set[str] = field(default_factory=set)

    def as_recording(self, recording: Recording) -> Recording:
        """Return the recording with the new steps."""
        header = recording.header
        loop = None if header.loop is None else self.ends[header.loop]
        steps = [{**step, "number": number} for number, step in enumerate(self.steps)]
        return replace(recording, header=replace(header, length=len(steps) - 1, loop=loop), steps=steps)


def follow(recording: Recording, translation: Translation, system: System, guidance: Guidance) -> Followed:
    """Follow all steps. A problem with one does not stop that. Raises: `ModelError` if the model itself fails."""
    follower = _Follower(recording, translation, system, guidance)
    for number in range(len(recording.steps)):
        follower.advance(number)
    follower.drop_uncertain_fields()
    follower.keep_lost_fields()
    return follower.result


class _Follower:
    def __init__(self, recording: Recording, translation: Translation, system: System, guidance: Guidance) -> None:
        self._recording, self._translation, self._system, self._guidance = recording, translation, system, guidance
        self._vocabulary = Vocabulary(translation.steps)
        self._forcer = Forcer(system)
        self._state: State | None = None
        self._uncertain: set[tuple[str, str]] = set()
        self.result = Followed()

    def advance(self, number: int) -> None:
        """Add the steps that stand in for a recorded one."""
        steps, result = self._translation.steps, self.result
        recorded = steps[number]
        earlier = steps[number - 1] if number else None
        target = Target(self._system, self._vocabulary, self._state, earlier, recorded, self._find_name(recorded))
        search = NewStepSearch(target, self._guidance.old_steps)
        stand_in = self._choose(number, target, search)
        if stand_in is None:
            result.cost += 1
        elif stand_in.difference.size:
            result.cost += stand_in.difference.size
        if stand_in is None or stand_in.difference.size or stand_in.false_guards:
            result.deviations.add(number)
            result.cut_by.add(search.cut_by)
        result.cost += len(self._list_lost_changes(number))
        if stand_in is None:
            self._keep(target)
        else:
            if number not in result.problems:
                self._note_names(target, stand_in)
            if stand_in.difference.missing:
                changes = target.list_other_changes(stand_in)
                self._uncertain.update((cluster_of(owner), name) for owner, name in changes)
            self._take(target, stand_in)
        result.ends.append(len(result.steps) - 1)

    def _find_name(self, recorded: RecordedStep) -> str:
        """Return today's name of a recorded step if it is known, and otherwise an empty string."""
        if recorded["kind"] != Kind.ACTION.value:
            return str(recorded["action"])
        known = self._list_actions(recorded)
        # Another action may have taken over the old name.
        names = self._guidance.names.get(title_of(recorded), ""), recorded["action"]
        return next((name for name in names if name in known), "")

    def _list_actions(self, recorded: RecordedStep) -> dict[str, Any]:
        process = next((ref for ref in self._system.refs if repr(ref) == recorded["process"]), None)
        if process is None and recorded["process"]:
            return {}
        return {method.name: method for method in list_step_methods(self._system, Kind.ACTION, process)}

    def _choose(self, number: int, target: Target, search: NewStepSearch) -> StandIn | None:
        """Return the stand-in of a step, or None to keep it as recorded."""
        recorded = target.recorded
        if recorded["kind"] == Kind.ASSUMED.value or (number and self._state is None):
            return None
        if self._is_removed(recorded):
            self.result.cost += target.compare(()).missing
            return None
        direct = search.take_directly()
        if direct and not direct.difference.size:
            return direct
        may_add = number > 0 and number < self._guidance.kept_alone.get(title_of(recorded), number + 1)
        may_add = may_add and self._guidance.has_all_old_steps  # otherwise any step would pass for a new one
        is_complete = direct is not None and not direct.difference.missing
        most = MAX_STEPS if (may_add and not is_complete) or not target.name else 1
        enabled = [*search.list_enabled(most), *([direct] if direct else [])]
        exact = [stand_in for stand_in in enabled if not stand_in.difference.size]
        guarded = [] if exact or not number else search.list_guarded(most)
        if target.name:
            return self._choose_for_known(number, target, [*enabled, *guarded])
        chosen = self._choose_for_unknown(number, target, [*enabled, *guarded])
        single = [other for other in (*enabled, *guarded) if len(other.moments) == 1]
        if number in self.result.problems and single:
            self.result.guesses.setdefault(recorded["action"], min(single, key=target.rank).moments[0].step.name)
        return chosen

    def _is_removed(self, recorded: RecordedStep) -> bool:
        return title_of(recorded) in self._guidance.removed and title_of(recorded) not in self._system.titles()

    def _choose_for_known(self, number: int, target: Target, candidates: list[StandIn]) -> StandIn | None:
        """Return the steps that are closest to the recorded effects, whether or not they have them all."""
        suitable = _without_needless_guards([other for other in candidates if _is_suitable(target, other)])
        best = min(suitable, key=target.rank, default=None)
        if best is None:
            self.result.cost += target.compare(()).missing
            if target.recorded["message"] and not self._accepts(target.recorded["message"]):
                self._report(number, "no message of the model has its effects")
        elif self._is_refuted(number, target, best):
            self._report(number, f"{best.moments[0].step.name} has other effects, and none of the recorded ones")
        return best

    def _accepts(self, message: Mapping[str, Any]) -> bool:
        receiver = self._system.shape.shapes.get(cluster_of(message["dst"]))
        return receiver is not None and any(cls.__name__ == message["type"] for cls in receiver.accepts)

    def _is_refuted(self, number: int, target: Target, best: StandIn) -> bool:
        """Return whether a step under a new name does something else entirely. To do nothing may be the fix."""
        original, last = self._recording.steps[number], best.moments[-1]
        if not number or last.step.name == original["action"] or original["state"] is None:
            return False
        if original["message"] and original["message"]["type"] == target.recorded["message"]["type"]:
            return False
        assert self._state is not None
        does_nothing = last.state is not None and last.state.processes == self._state.processes and not last.sent
        return best.difference.missing > 0 and not best.difference.found and not does_nothing

    def _choose_for_unknown(self, number: int, target: Target, candidates: list[StandIn]) -> StandIn | None:
        """Return the steps that have all the recorded effects, unless that leaves a doubt."""
        complete = _without_needless_guards([other for other in candidates if _is_recognised(other)])
        complete.sort(key=target.rank)
        # A change that cannot be compared is still an effect. A step that merely sends the messages lacks it.
        if self._list_lost_changes(number):
            complete = [other for other in complete if target.list_other_changes(other)]
        if not complete:
            nothing = target.compare(()).missing
            self.result.cost += min([nothing, *(other.difference.size for other in candidates)])
            if not is_expiry(self._recording, number):  # a replay does without a timer that is gone
                self._report(number, _describe_closest(candidates))
            return None
        best = complete[0]
        rivals = [other for other in complete if target.rank(other)[:4] == target.rank(best)[:4]]
        names = sorted({" and ".join(_list_names(other)) for other in rivals})
        is_certain = best.difference.found and not best.difference.size and not best.false_guards
        if not best.difference.found and (best.difference.size or best.false_guards or len(best.moments) > 1):
            self._report(number, "it has no effect by which to recognise it")
        elif best.difference.size and not self._guidance.has_all_old_steps:
            # A fix may have deleted a faulty variant of an action that was always there.
            self._report(number, f"{names[0]} has similar effects, but may be an old step")
        elif len(names) > 1 and not is_certain:
            self._report(number, f"it could be {' or '.join(names)}")
        return best

    def _report(self, number: int, problem: str) -> None:
        # What only a removed step led to is gone too, and must keep its name for that step's return.
        if not any(map(self._is_removed, self._recording.steps[:number])):
            step = format_encoded_step(self._recording.steps[number])
            self.result.problems[number] = f"step {number}, {step}, cannot be followed: {problem}"

    def _note_names(self, target: Target, stand_in: StandIn) -> None:
        recorded, result, steps = target.recorded, self.result, [moment.step for moment in stand_in.moments]
        sent = [encode_envelope(self._system, envelope) for moment in stand_in.moments for envelope in moment.sent]
        for message in recorded["sent"]:
            if any(has_value(message, other) for other in sent):
                result.confirmed.add(message["type"])
        has_effects = stand_in.difference.found > 0 and not stand_in.difference.missing
        if recorded["message"] and (has_effects or steps[0].name == recorded["action"] != Kind.LOSE.value):
            result.confirmed.add(recorded["message"]["type"])
        if len(steps) > 1 or (steps[0].name != recorded["action"] and not recorded["message"]):
            result.stand_ins.setdefault(title_of(recorded), _list_names(stand_in))
        if len(steps) > 1 and target.name:
            result.extended.add(title_of(recorded))
        if len(steps) == 1:
            arguments: Any = encode_step(self._system, steps[0])["arguments"]
            result.arguments |= pair_names(recorded["arguments"], arguments)

    def _take(self, target: Target, stand_in: StandIn) -> None:
        """Add the steps of a stand-in, and give the last one the recorded result."""
        system, start, recorded = self._system, self._state, target.recorded
        added = [self._encode(moment, is_enabled=not stand_in.false_guards) for moment in stand_in.moments]
        has_network = not target.compare_messages(stand_in.moments).size
        if not has_network:
            restore_sent(target, added)
        for step in added:
            if step["message"] in self._forcer.invented and recorded["message"]:
                step["message"] = recorded["message"]  # a replay accepts any values of the fields that this lacks
        if recorded["state"] is None:
            added[-1] |= {"sent": recorded["sent"], "state": None}
        elif self._state is not None:
            has_deviated = bool(stand_in.difference.size)
            before = start or self._state
            self._state = self._forcer.force(
                target, before, self._state, has_deviated=has_deviated, has_network=has_network
            )
            restore_fields(encode_state(system, before), added, encode_state(system, self._state))
        if stand_in.difference.size and "crash" in recorded and "crash" in added[-1]:
            added[-1]["crash"] = recorded["crash"]  # its sync point may have moved with the fix
        self.result.steps += added

    def _encode(self, moment: Moment, *, is_enabled: bool) -> RecordedStep:
        """Encode a step, and enter its state."""
        before, self._state = self._state, moment.state
        if not is_enabled:
            return encode_moment(self._system, 0, moment)
        return encode_moment(self._system, 0, moment, before, find_evidence(self._system, before, moment.step))

    def _keep(self, target: Target) -> None:
        """Add a step that the model cannot take, with its recorded result."""
        step = dict(target.recorded)
        if step["kind"] == Kind.ACTION.value and target.name:
            step |= {"action": target.name, "arguments": self._complete_arguments(target)}
        initial = (tried.state for _, tried in self._system.attempts(None) if isinstance(tried, Outcome))
        start = self._state or next(initial, None)
        if step["state"] is not None and start is not None:
            self._state = self._forcer.force(target, start, start, has_deviated=True, has_network=False)
            faults = step["state"]["faults"]
            step["state"] = encode_state(self._system, self._state)
            if step["kind"] == Kind.ASSUMED.value:
                step["state"]["faults"] = faults
        self.result.steps.append(step)

    def _complete_arguments(self, target: Target) -> dict[str, Any]:
        """Give new arguments their first values. If those lack the recorded effects, a replay tries the others."""
        recorded = target.recorded["arguments"]
        parameters = self._list_actions(target.recorded)[target.name].parameters
        arguments = {named.name: encode(named.domain, next(named.domain.values())) for named in parameters}
        renamed = pair_names(recorded, arguments)
        self.result.arguments |= renamed
        kept = {renamed.get(name, name): value for name, value in recorded.items()}
        return {name: kept.get(name, value) for name, value in arguments.items()}

    def _list_lost_changes(self, number: int) -> list[tuple[str, str]]:
        """Return the fields without a counterpart that a recorded step changes, each with its cluster."""
        steps = self._recording.steps
        if not number or steps[number]["state"] is None:
            return []
        old, new = fields_by_owner(steps[number - 1]["state"]), fields_by_owner(steps[number]["state"])
        return [
            (cluster_of(owner), name)
            for owner, fields in new.items()
            for name, value in fields.items()
            if (cluster_of(owner), name) in self._translation.lost and old.get(owner, {}).get(name) != value
        ]

    def drop_uncertain_fields(self) -> None:
        """Leave out a new field that a step sets in place of its recorded effects. A detour would try to match it."""
        for step in self.result.steps:
            for owner, fields in fields_by_owner(step["state"]).items() if step["state"] else ():
                for name in [name for name in fields if (cluster_of(owner), name) in self._uncertain]:
                    del fields[name]

    def keep_lost_fields(self) -> None:
        """Keep the recorded values of a field without a counterpart, if its change may be a part of the bug."""
        result = self.result
        kept = {key for number in result.deviations for key in self._list_lost_changes(number)}
        for position, step in enumerate(result.steps):
            original = self._recording.steps[sum(end <= position for end in result.ends[1:])]
            if step["state"] is None or original["state"] is None:
                continue
            for owner, fields in fields_by_owner(step["state"]).items():
                for name, value in fields_by_owner(original["state"]).get(owner, {}).items():
                    if (cluster_of(owner), name) in kept:
                        fields[name] = value


def _is_recognised(candidate: StandIn) -> bool:
    """Return whether some steps have all the recorded effects, or differ only in some values, as after a fix.

    If the bug comes back in another action after all, a detour finds it, since the recorded values are still missing.
    """
    difference = candidate.difference
    has_other_values = difference.found > 0 and not (difference.untouched or difference.extra or candidate.false_guards)
    return not difference.missing or has_other_values


def _is_suitable(target: Target, candidate: StandIn) -> bool:
    """Return whether some steps may replace one that the model still has."""
    difference, steps = candidate.difference, [moment.step for moment in candidate.moments]
    if not any(map(target.is_own, steps)):
        return not difference.size and difference.found > 0
    if len(steps) == 1:
        return True
    # A new step with other effects may be the fix, as a write to disk before an answer is. It stays out of the trace
    # if a replay can find it as a detour, or if the recorded step does without it.
    is_needed = not candidate.is_local and not target.is_own(steps[0])
    return not difference.untouched and (not candidate.added_extra or is_needed)


def _without_needless_guards(candidates: list[StandIn]) -> list[StandIn]:
    """Drop the steps with a false guard that a new process can make true. That guard is no fix."""
    enabled = {
        moment.step for other in candidates if not other.false_guards and not other.is_local for moment in other.moments
    }
    return [other for other in candidates if other.blocked not in enabled]


def _list_names(stand_in: StandIn) -> tuple[str, ...]:
    return tuple(moment.step.name for moment in stand_in.moments)


def _describe_closest(candidates: list[StandIn]) -> str:
    problem = "no new step has its effects"
    closest = max(candidates, key=lambda other: (other.difference.found, -len(other.moments)), default=None)
    if closest is None or not (closest.difference.found and closest.difference.missing):
        return problem
    found, total = closest.difference.found, closest.difference.found + closest.difference.missing
    return f"{problem}; {' and then '.join(_list_names(closest))} has only {found} of the {total}"
