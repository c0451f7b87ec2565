"""Descriptions of the steps enabled in a state."""

from __future__ import annotations

from typing import Any

from ....models.semantics import Cut, Outcome, State, Step, StepFailed, System, Tried
from ....traces import ASSUMED, Moment, Trace
from ....traces.disabled import describe_step_failure
from ....traces.export.text import annotate_steps
from ....traces.formatting import format_encoded_step
from ....traces.steps import encode_step
from .walks import WalkNavigator


def list_enabled_steps(walks: WalkNavigator, state: State | None) -> list[dict[str, Any]]:
    """Return the steps of a state as JSON, or the initial steps if `state` is None.

    Each has a `number`, a `process` and a label (`said`). `notes` lists its effects, `cut` names a bound that prunes
    it, and `fails` describes an exception that it raises.
    """
    attempts = enumerate(walks.attempts(state))
    return [{"number": number, **_describe_step(walks.system, state, *each)} for number, each in attempts]


def _describe_step(system: System, state: State | None, step: Step, tried: Tried | StepFailed) -> dict[str, Any]:
    encoded = encode_step(system, step)
    about = {"process": encoded["process"], "said": format_encoded_step(encoded), "notes": []}
    match tried:
        case Cut(bound):
            return {**about, "cut": f"{bound}={system.protocol.parameters.get(bound)}"}
        case StepFailed():
            return {**about, "fails": describe_step_failure(tried)}
        case Outcome() if state is not None:
            return {**about, "notes": _describe_effects(system, state, Moment.of(step, tried))}
    return about


def _describe_effects(system: System, state: State, moment: Moment) -> list[str]:
    ((_, notes),) = annotate_steps(Trace(system, (Moment(ASSUMED, (), state), moment)))
    return notes
