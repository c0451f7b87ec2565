"""The stand-ins that an update may write into a trace: the recorded step, and steps that are new in the model.

`write()` set a version and sent `Store`. Today `write(is_sent=True)` may do that, or a client's `put` and then the
handler `on_put`, or `write` and then `ship`. An action `resend` that sends `Store` but sets nothing does not.

Finding no stand-in leaves a trace stale, which the user sees. A wrong one can make it look fixed for good. So a step
with another name must run, set every recorded field and send every recorded message.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from itertools import islice

from ....checker.semantics import Kind, State, Step, StepFailed, System
from ....models.language import ModelError
from ....models.language.decorators import IGNORED_GUARDS
from ...stored.states import encode_envelope
from ..stand_ins import StandInSearch
from ..targets import Moments, StandIn, Target

MAX_STEPS = 5
"""The most steps that stand in for one."""

MAX_ENABLING_STEPS = 2
"""The most steps that are added to a stand-in only to make fewer of its guards false."""

MAX_WIDTH = 20
"""The sequences of each length that the search goes on from."""


@contextmanager
def ignoring_guards() -> Iterator[list[object]]:
    """Let steps go on after a false `require`, and collect those. A `System` remembers results, so use a new one."""
    ignored: list[object] = []
    token = IGNORED_GUARDS.set(ignored)
    try:
        yield ignored
    finally:
        IGNORED_GUARDS.reset(token)


class NewStepSearch(StandInSearch):
    """`old_steps` has the titles that the model had beside the recorded step. None of them is a new name for it."""

    def __init__(self, target: Target, old_steps: Collection[str]) -> None:
        super().__init__(target)
        self._old_steps = old_steps
        self._false_guards: dict[object, int] = {}
        self._unguarded: System | None = None

    def take_directly(self) -> StandIn | None:
        """Take the step as a replay would, which is much quicker than a search."""
        recorded = self.target.recorded
        # These have several results, or a side that new processes can join.
        if Kind(recorded["kind"]) in (Kind.LOSE, Kind.CRASH, Kind.PARTITION):
            return None
        direct = self.take_recorded(self.nothing)
        return direct if direct and direct.end else None

    def list_enabled(self, most: int) -> list[StandIn]:
        """Return the sequences of at `most` that many steps that could stand in, whatever their effects."""
        self._unguarded = None
        return self._collect(most, 0)

    def list_guarded(self, most: int) -> list[StandIn]:
        """Return the sequences in which one step has a false guard, which a fix may have added."""
        # The code after a guard may rely on it.
        with suppress(ModelError):
            self._unguarded = System(self.target.system.protocol)
            found = self._collect(most, MAX_ENABLING_STEPS)
            return [other for other in found if other.false_guards and self._is_chain(other)]
        return []

    def _is_chain(self, stand_in: StandIn) -> bool:
        """Return whether each step needs an earlier one. Without guards, unrelated steps can add up to any effects."""
        old = [None, *self.target.vocabulary.processes]
        steps = [moment.step for moment in stand_in.moments if _name_process(moment.step) in old]
        for step in steps[1:]:
            now = stand_in.false_guards if step == stand_in.blocked and step.envelope is None else 0
            if self._count_false_guards(self.target.start, step) <= now:
                return False
        return True

    def _collect(self, most: int, further: int) -> list[StandIn]:
        """Search until that many `further` levels after some steps with exactly the recorded effects."""
        found: list[StandIn] = []
        for level in islice(self._list_levels(), most):
            found += (other for other in level if self._could_stand_in(other.moments))
            if any(not stand_in.difference.size for stand_in in found):
                if not further:
                    break
                further -= 1
        return found

    def _select(self, longer: list[StandIn]) -> list[StandIn]:
        return list(islice(self._with_new_states(sorted(longer, key=self._estimate)), MAX_WIDTH))

    def _estimate(self, partial: StandIn) -> tuple[int, ...]:
        """Return a key by which the steps that concern the recorded process come first."""
        process = self.target.recorded["process"]
        unrelated = 0
        for moment in partial.moments:
            concerned = [moment.step.process, *(envelope.target for envelope in moment.sent)]
            unrelated += process not in [ref and repr(ref) for ref in concerned]
        return unrelated, partial.false_guards, partial.difference.size

    def _extend(self, before: StandIn) -> Iterator[StandIn]:
        target, state = self.target, before.end
        has_own = any(target.is_own(moment.step) for moment in before.moments)
        # A false guard after the recorded step, or a second one, is hardly the fix.
        unguarded = None if before.false_guards or has_own else self._unguarded
        if unguarded is None:
            attempts = list(target.system.attempts(state))
        else:
            with ignoring_guards():
                attempts = list(unguarded.attempts(state))
        for step, tried in attempts:
            if isinstance(tried, StepFailed) and target.recorded["state"] is not None:
                continue
            if not self._may_follow(before.moments, step) or (longer := self._append(before, step, tried)) is None:
                continue
            if not target.is_own(step):
                extra = max(0, longer.difference.extra - before.difference.extra)
                if extra and not self._may_have_extra(step):
                    continue
                longer = longer._replace(added_extra=before.added_extra + extra)
            if unguarded is not None and (false_guards := self._count_false_guards(state, step)):
                longer = longer._replace(false_guards=false_guards, blocked=step)
            yield longer

    def _may_have_extra(self, added: Step) -> bool:
        """Return whether an added step may be a part of the recorded one, to which a fix has given more effects."""
        target = self.target
        has_new_process = len(target.system.refs) > len(target.vocabulary.processes)
        return _name_process(added) == target.recorded["process"] and (has_new_process or not self._has_kept_name)

    def _count_false_guards(self, state: State | None, step: Step) -> int:
        system = self.target.system
        if next(system.results_of(state, step), None) is not None:
            return 0
        assert state is not None
        key = step, state.processes[system.number(step.process)] if step.process else state
        if key not in self._false_guards:
            unguarded = System(system.protocol)
            with ignoring_guards() as ignored:
                next(unguarded.results_of(state, step), None)
            self._false_guards[key] = max(1, len(ignored))
        return self._false_guards[key]

    def _may_follow(self, before: Moments, step: Step) -> bool:
        target = self.target
        if target.is_own(step):
            return not any(target.is_own(moment.step) for moment in before)
        if step.crash and ("crash" not in target.recorded or any(moment.step.crash for moment in before)):
            return False
        if self._is_new(step):
            return True
        # The other half of a split action may be older than the new name of this half.
        is_same_process = _name_process(step) == target.recorded["process"]
        return step.kind is Kind.ACTION and is_same_process and not self._has_kept_name

    @property
    def _has_kept_name(self) -> bool:
        return self.target.name == str(self.target.recorded["action"])

    def _is_new(self, step: Step) -> bool:
        recorded = self.target.recorded
        has_become_handler = step.envelope is not None and not recorded["message"] and step.name == recorded["action"]
        if step._replace(crash=None).title in self._old_steps and not has_become_handler:
            return False
        if step.kind is Kind.RECEIVE and step.envelope is not None:  # a handler may only have been renamed
            return not self.target.vocabulary.knows(encode_envelope(self.target.system, step.envelope))
        return step.kind is Kind.ACTION

    def _could_stand_in(self, moments: Moments) -> bool:
        target = self.target
        steps = [moment.step for moment in moments]
        if any(map(target.is_own, steps)):
            return True
        if self._has_kept_name or (len(steps) == 1 and not target.keeps_arguments(steps[0])):
            return False
        process = target.recorded["process"]
        return any(self._is_new(step) and _name_process(step) == process for step in steps)


def _name_process(step: Step) -> str | None:
    return None if step.process is None else repr(step.process)
