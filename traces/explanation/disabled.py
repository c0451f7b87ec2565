"""Explanations of why a step is disabled."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ...checker.semantics import Envelope, Kind, State, Step, StepFailed, System
from ...checker.semantics.faults import FaultEffect
from ...checker.semantics.interruptions import unsent_choices
from ...checker.semantics.node_faults import fault_of
from ...checker.semantics.state import Locals
from ...checker.semantics.timers.timing import ASSUMPTION
from ...models.language import LostDisk, RestoredDisk
from ...models.language.decorators import Disabled
from ..display.encoded_values import format_envelope
from ..display.model_values import pluralise
from ..replaying.matching import StaleStep, StepDisabled
from ..stored.states import encode_envelope
from .why import explain_failure, explain_guard


def explain_disabled(system: System, state: State | None, step: Step) -> StepDisabled:
    """Return the reason that a step is disabled in `state`.

    An absent fault or exhausted fault budget gives `StaleStep`, since it is no evidence of a fix.
    """
    if system.shape.assumptions:
        for assumption in system.ruled_out(state, step):
            if assumption == ASSUMPTION:
                return StepDisabled("another timer must expire first")
            return StepDisabled(f"it breaks the assumption {assumption}")
    if state is None:
        return StepDisabled("there is no such initial state")
    if step.process is not None and system.is_down(state, step.process):
        return StepDisabled(f"{step.process!r} is down")
    if step.process in system.faulty(state):
        return StepDisabled(f"{step.process!r} is faulty")
    if system.nodes and step.kind is Kind.ACTION and step.process is None:
        fault = fault_of(step)
        return StaleStep(f"the adapter now leaves out the fault {fault}" if fault else "the nodes have no clocks")
    if step.crash is not None:
        return _explain_interruption(system, state, step)
    held = "" if step.envelope is None else _explain_undeliverable(system, state, step.kind, step.envelope)
    if held:
        return StepDisabled(held)
    has_copies = system.network_semantics.kept(state.network) is not None and not (
        step.envelope and system.stays(step.envelope)
    )
    if step.kind in (Kind.ACTION, Kind.RECEIVE) or (step.kind is Kind.DUPLICATE and has_copies):
        return _find_failed_guard(system, state, step)
    if step.process is not None and (change := _find_fault_effect(system, state, step)):
        return _explain_fault(system, state, change, step.arguments, state.processes[system.number(step.process)])
    return StaleStep(_describe_unavailable_fault(step))


def _describe_unavailable_fault(step: Step) -> str:
    crash = {LostDisk.title: "disk loss", RestoredDisk.title: "backup"}.get(step.name, step.name)
    return {
        Kind.DUPLICATE: "the duplication budget is exhausted",
        Kind.LOSE: "this network cannot lose the message",
        Kind.CRASH: f"the {crash} budget for this process is exhausted",
        Kind.BACKUP: "the backup budget for this process is exhausted",
        Kind.PARTITION: "the partition budget is exhausted",
    }.get(step.kind, "there is no partition to heal")


def _explain_undeliverable(system: System, state: State, kind: Kind, envelope: Envelope) -> str:
    message = f"the message {format_envelope(encode_envelope(system, envelope))}"
    is_available = system.is_forged(state, envelope) or envelope in system.network_semantics.deliverable(state.network)
    if kind is not Kind.LOSE and not is_available:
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


def _explain_interruption(system: System, state: State, step: Step) -> StepDisabled:
    assert step.crash is not None
    assert step.process is not None
    whole, (sync, fault, arguments, unsent) = step._replace(crash=None), step.crash
    with suppress(StepFailed):  # It may fail after the sync point.
        if system.take(state, whole) is None and not any(system.ruled_out(state, whole)):
            return explain_disabled(system, state, whole)
    points = system.sync_points(state, whole)
    if sync > len(points):
        has = f"only {pluralise(len(points), 'sync point')}" if points else "no sync point, so it is atomic"
        return StepDisabled(f"{step.name} reaches {has}")
    if unsent not in unsent_choices(system.shape, [to for to, _ in points[sync - 1].recent]):
        return StepDisabled(f"{step.name} sends other messages before sync {sync}")
    change = system.fault_semantics[fault].interruption(state.faults[fault], step.process)
    if change is None:
        return StaleStep("the crash budget for this process is exhausted")
    return _explain_fault(system, state, change, arguments, points[sync - 1].saved)


def _find_fault_effect(system: System, state: State, step: Step) -> FaultEffect | None:
    faults = zip(system.fault_semantics, state.faults, strict=True)
    return next((change for b, kept in faults for possible, change in b.steps(kept) if possible == step), None)


def _explain_fault(
    system: System, state: State, change: FaultEffect, arguments: tuple[Any, ...], fields: Locals
) -> StepDisabled:
    """Explain why a fault that has budget cannot strike a process with these fields."""
    process = change.crashed
    assert process is not None
    shape = system.shape.shapes[process.cluster]
    if change.backs_up:
        return StepDisabled(f"{process!r} has a backup already")
    left = shape.restored(fields) if change.restores else shape.crashed(fields, change.loses_disk)
    if left is None:
        return StepDisabled(f"{process!r} has no backup")
    if not system.allows(state, change):
        return StepDisabled(f"the fault's condition {change.condition} is false")
    restart = str(shape.restart)
    method = getattr(system.new_view().lend(system.number(process), left), restart)
    return _run_to_guard(method, system.shape.thaw_arguments(process, restart, arguments), "on restart, ")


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
