"""Explanations of why a step is disabled."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..models.language import LostDisk, Ref
from ..models.language.decorators import Disabled
from ..models.semantics import Envelope, Kind, State, Step, StepFailed, System
from .formatting import format_envelope
from .matching import StaleStep, StepDisabled
from .states import encode_envelope
from .why import explain_failure, explain_guard


def explain_disabled(system: System, state: State | None, step: Step) -> StepDisabled:
    """Return the reason that a step is disabled in `state`.

    An absent fault or exhausted fault budget gives `StaleStep`, since it is no evidence of a fix.
    """
    for assumption in system.ruled_out(state, step) if system.shape.assumptions else ():
        return StepDisabled(f"it breaks the assumption {assumption}")
    if state is None:
        return StepDisabled("there is no such initial state")
    if step.process is not None and system.is_down(state, step.process):
        return StepDisabled(f"{step.process!r} is down")
    held = "" if step.envelope is None else _explain_undeliverable(system, state, step.kind, step.envelope)
    if held:
        return StepDisabled(held)
    has_copies = system.network_semantics.kept(state.network) is not None and not (
        step.envelope and system.stays(step.envelope)
    )
    if step.kind in (Kind.ACTION, Kind.RECEIVE) or (step.kind is Kind.DUPLICATE and has_copies):
        return _find_failed_guard(system, state, step)
    if step.process is not None and _may_crash(system, state, step):
        return _find_failed_restart_guard(system, state, step.process, step.name == LostDisk.title)
    return StaleStep(_describe_unavailable_fault(step))


def _describe_unavailable_fault(step: Step) -> str:
    crash = "disk loss" if step.name == LostDisk.title else "crash"
    return {
        Kind.DUPLICATE: "the duplication budget is exhausted",
        Kind.LOSE: "this network cannot lose the message",
        Kind.CRASH: f"the {crash} budget for this process is exhausted",
        Kind.PARTITION: "the partition budget is exhausted",
    }.get(step.kind, "there is no partition to heal")


def _explain_undeliverable(system: System, state: State, kind: Kind, envelope: Envelope) -> str:
    message = f"the message {format_envelope(encode_envelope(system, envelope))}"
    if kind is not Kind.LOSE and envelope not in system.network_semantics.deliverable(state.network):
        return f"{message} is behind another one in its queue"
    faults = zip(system.fault_semantics, state.faults, strict=True)
    if kind is not Kind.LOSE and any(b.blocks(fault_state, envelope) for b, fault_state in faults):
        return f"{message} waits for the partition to heal"
    return ""


def _find_failed_guard(system: System, state: State, step: Step) -> StepDisabled:
    view = system.new_view()
    protocol = view.load(state)
    owner = protocol if step.process is None else view.processes[system.number(step.process)]
    return _run_to_guard(
        getattr(owner, step.name), system.shape.thaw_arguments(step.process, step.name, step.arguments)
    )


def _may_crash(system: System, state: State, step: Step) -> bool:
    faults = zip(system.fault_semantics, state.faults, strict=True)
    return any(step == possible for b, fault_state in faults for possible, _ in b.steps(fault_state))


def _find_failed_restart_guard(system: System, state: State, process: Ref[Any], loses_disk: bool) -> StepDisabled:
    number, shape = system.number(process), system.shape.shapes[process.cluster]
    crashed = system.new_view().lend(number, shape.crashed(state.processes[number], loses_disk))
    return _run_to_guard(getattr(crashed, str(shape.restart)), (), "on restart, ")


def _run_to_guard(method: Callable[..., None], arguments: tuple[Any, ...], prefix: str = "") -> StepDisabled:
    try:
        method(*arguments)
    except Disabled as disabled:
        stop = explain_guard(disabled)
        return StepDisabled(f"{prefix}the guard is not met: {stop}" if stop else f"{prefix}its guard is not met", stop)
    return StepDisabled(f"{prefix}it cannot be taken")


def describe_step_failure(failed: StepFailed) -> str:
    """Describe the exception that a step raised, with its source location."""
    reason = explain_failure(failed.cause)[0]
    where = f" at {reason.file}:{reason.line}" if reason.line else ""
    return f"it fails with {type(failed.cause).__name__}: {reason.expression}{where}"
