"""Show a changed step in a state that both versions reach. No verdict depends on this search."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import Any

from .....traces.display.encoded_values import format_encoded_step
from .....traces.display.model_values import pluralise
from .....traces.stored.steps import encode_step
from ....core import Limits
from ....definitions.parts import rename
from ....runtime.stop import StopReason
from ....semantics import Outcome, State, Step
from ....semantics.timers.timing import declared_only
from ..difference import explain_rejection
from ..encoding import describe_fields
from ..lockstep import Divergence, Lockstep, start_lockstep
from ..narrowing import describe_difference, show_briefly
from ..pair import Pair
from .edits import Aspect, StepEdit, StepKind

MAX_STATES = 3_000

MAX_NAMED_STEPS = 8
"""A longer run is given by its length."""


class Examples:
    """The examples from a search in lockstep that has run, or else from a short one that runs on first use."""

    def __init__(self, pair: Pair, lockstep: Lockstep | None = None) -> None:
        self._pair, self._given = pair, lockstep

    @cached_property
    def _lockstep(self) -> Lockstep | None:
        if self._given:
            return self._given
        lockstep = start_lockstep(self._pair, Limits(states=MAX_STATES).begun(), lambda statistics: None)
        if lockstep and (stop := lockstep.run()) and stop.reason is StopReason.INTERRUPTED:
            raise KeyboardInterrupt
        return lockstep

    def find(self, edit: StepEdit, aspect: Aspect) -> tuple[str, ...] | None:
        """Return one line about what a step no longer does, then the run and the state. Raises: `KeyboardInterrupt`."""
        # The search matches steps by their arguments, so it would take a new argument for a guard.
        is_comparable = edit.new is not None and edit.new.arguments == edit.old.arguments
        if not is_comparable or edit.kind in (StepKind.INITIAL, StepKind.HISTORY) or self._lockstep is None:
            return None
        for divergence in self._lockstep.losses.values():
            old, new = divergence.attempts
            assert old is not None
            if not self._runs(old.step, edit):
                continue
            is_taken = new is not None and isinstance(new.outcome, Outcome)
            # The candidate is asked for its reason in the words of the base, which a rename would defeat.
            if aspect is Aspect.GUARD and not is_taken and not self._pair.renamed:
                return self._describe(
                    divergence, f"it no longer runs: {explain_rejection(self._lockstep, divergence, 1)}"
                )
            if aspect is Aspect.EFFECT and is_taken and (effects := list(self._list_effects(divergence))):
                return self._describe(divergence, f"it {', and '.join(effects)}")
        return None

    def _runs(self, step: Step, edit: StepEdit) -> bool:
        cluster = rename(self._pair.renames, "parameter", step.process.cluster) if step.process else ""
        if cluster != edit.cluster or step.crash:
            return False
        return step.is_crash if edit.kind is StepKind.RESTART else step.name == edit.old.name

    def _list_effects(self, divergence: Divergence) -> Iterator[str]:
        """Yield what a step does to the fields and messages of the base, where that differs."""
        assert self._lockstep is not None
        old, new = divergence.attempts
        assert old is not None
        assert new is not None
        assert isinstance(old.outcome, Outcome)
        assert isinstance(new.outcome, Outcome)
        old_encoder, new_encoder = self._lockstep.encoders
        cluster = old.step.process.cluster if old.step.process else ""
        fields = self._read_fields(1, new.step, new.outcome.state)
        for name, before in self._read_fields(0, old.step, old.outcome.state).items():
            own = rename(self._pair.renames, "field", cluster, name)
            if own in fields and old_encoder.value(before) != new_encoder.value(fields[own]):
                yield f"leaves {describe_difference(own, before, fields[own], old_encoder.value, new_encoder.value)}"
        old_sent = {old_encoder.value(tuple(envelope)): envelope for envelope in old.outcome.sent}
        new_sent = {new_encoder.value(tuple(envelope)): envelope for envelope in new.outcome.sent}
        known = {
            rename(self._pair.renames, "class", each.cls.__name__)
            for each in self._pair.base.instance.shape.resolver.records
        }
        lost = [envelope for key, envelope in old_sent.items() if key not in new_sent]
        added = [each for key, each in new_sent.items() if key not in old_sent and type(each.message).__name__ in known]
        for verb, envelopes in (("no longer sends", lost), ("now sends", added)):
            for _, to, message in envelopes[:1]:
                yield f"{verb} {show_briefly(message)} to {to!r}"

    def _read_fields(self, version: int, step: Step, state: State) -> dict[str, Any]:
        """Return the fields that a step can assign."""
        assert self._lockstep is not None
        system = self._lockstep.systems[version]
        fields, values = system.shape.fields, state.shared
        if step.process:
            fields, values = (
                system.shape.shapes[step.process.cluster].fields,
                state.processes[system.number(step.process)],
            )
        return dict(declared_only({field.name: value for field, value in zip(fields, values, strict=True)}))

    def _describe(self, divergence: Divergence, finding: str) -> tuple[str, ...]:
        assert self._lockstep is not None
        base, state, attempt = self._lockstep.systems[0], divergence.state[0], divergence.attempts[0]
        assert state is not None
        assert attempt is not None
        steps = [edge.moments[0].step for edge in self._lockstep.path_to(divergence.state)][1:]
        if not steps:
            where = "at the start"
        elif len(steps) > MAX_NAMED_STEPS:
            where = f"after {pluralise(len(steps), 'step')}"
        else:
            where = f"after {', '.join(step.name for step in steps)}"
        texts = [format_encoded_step(encode_step(base, step)) for step in (*steps, attempt.step)]
        run = [f"{number:>4}  {text}" for number, text in enumerate(texts, 1)]
        return f"{where}, {finding}", "a run of the base:", *run, "before its last step:", *describe_fields(base, state)
