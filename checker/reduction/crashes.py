"""Decide when a search may stop counting crashes, so that a state covers the same state after more of them."""

from __future__ import annotations

from collections.abc import Iterable

from ...models.language import Bag, Crash, Protocol, RestoredDisk
from ...models.language.memo import once_per_check
from ...models.language.protocol import try_parameters
from ...traces import Trace
from .. import ir
from ..parameters import describe_parameters
from ..parameters.subjects import message_only_bounds, network_bound_names
from ..semantics import Kind, Step, System

_MANY = 10**6


@once_per_check
def unlimited_crash_bounds(program: ir.Program) -> tuple[str, ...]:
    """Return the parameters that limit tolerated crashes with a restart, and that nothing else depends on."""
    excluded = describe_parameters(program).constrained | network_bound_names(program.network)
    return tuple(
        parameter.name
        for parameter in program.parameters
        if parameter.name not in excluded and _only_counts(program, parameter.name)
    )


def _only_counts(program: ir.Program, name: str) -> bool:
    others = tuple(fault for fault in program.faults if not _is_counted_by(fault, name))
    # With the parameter moved from its faults to the network, the question is the one for message bounds.
    moved = program.replaced(faults=others, network=Bag(capacity=name))
    return len(others) < len(program.faults) and name in message_only_bounds(moved)


def _is_counted_by(fault: object, name: str) -> bool:
    return isinstance(fault, Crash) and fault.promised and not fault.stays_down and fault.times == name


def uncounted_faults(program: ir.Program, system: System) -> dict[int, int]:
    """Return `Reduction.uncounted`: the faults that may occur at least once and whose bound can take any value."""
    protocol = system.protocol
    names = [name for name in unlimited_crash_bounds(program) if try_parameters(protocol, {name: _MANY})]
    return {
        number: protocol.parameters[name]
        for number, fault in enumerate(system.faults)
        for name in names
        if _is_counted_by(fault, name) and protocol.parameters[name]
    }


def with_crashes_of(protocol: Protocol, traces: Iterable[Trace]) -> Protocol:
    """Return the protocol with each crash bound raised to what the traces have used of it."""
    needed: dict[str, int] = {}
    for trace in traces:
        states, last = [moment.state for moment in trace.moments if moment.state], trace.moments[-1]
        searched = trace.system.protocol.parameters
        faults = trace.system.faults if states else ()
        for number, fault in enumerate(faults):
            name = str(fault.times) if isinstance(fault, Crash) else ""
            if name in searched and searched[name] != protocol.parameters[name]:
                # A restart that fails leaves no state that shows its crash.
                used = (
                    searched[name] - states[-1].faults[number][0] + (last.state is None and _spends(last.step, number))
                )
                needed[name] = max(needed.get(name, protocol.parameters[name]), used)
    return protocol.with_parameters(**needed) if needed else protocol


def _spends(step: Step, fault: int) -> bool:
    """Return whether a step may have used the budget of a fault."""
    return step.crash.fault == fault if step.crash else step.kind is Kind.CRASH and step.name != RestoredDisk.title
