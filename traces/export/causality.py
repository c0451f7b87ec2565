"""The direct causes of each step of a trace (Lamport, "Time, Clocks, and the Ordering of Events", 1978).

A cause passes information on. A message that is lost does not, even if its receiver drops it by a `disconnect`, so its
send is no cause of that step. Nor is one loss the cause of the next.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ...checker.semantics import Kind, State, Step, StepFailed, System
from ...checker.semantics.local_transitions import run_guarded
from ...checker.semantics.node_faults import fault_of
from ...checker.semantics.recovery.watched_view import Read, WatchedView
from ..data import TraceData

Edge = tuple[int, int]
"""The numbers of a cause and of its effect."""


def list_program_edges(trace: TraceData) -> Iterator[Edge]:
    """Yield the consecutive steps of each process, of the protocol, and of the partitions."""
    last: dict[object, int] = {}
    for number, moment in enumerate(trace.moments[1:], 1):
        owners = _list_owners(trace.system, moment.step)
        for earlier in sorted({last[owner] for owner in owners if owner in last}):
            yield earlier, number
        last |= dict.fromkeys(owners, number)


def _list_owners(system: System, step: Step) -> list[object]:
    if step.process is not None:
        return [step.process]
    if step.kind is Kind.LOSE:
        return []
    if step.kind is not Kind.ACTION:
        return [Kind.PARTITION]
    if system.nodes is None:
        return [Kind.ACTION]
    if fault_of(step):
        return [step.arguments[0]]
    return list(system.refs)  # time passes on all nodes in one step


def list_read_edges(trace: TraceData) -> Iterator[Edge]:
    """Yield each action of the protocol with the steps that last changed the fields of processes that it reads."""
    system = trace.system
    if system.nodes or system.shape.timing or not system.refs:  # with timers, the reads cannot be watched
        return
    writers: dict[Read, int] = {}
    for number, moment in enumerate(trace.moments[1:], 1):
        before, step = trace.moments[number - 1].state, moment.step
        assert before is not None
        if step.process is None and step.kind is Kind.ACTION:
            causes = {writers[read] for read in _list_reads(system, before, step) if read in writers}
            yield from ((cause, number) for cause in sorted(causes))
        elif step.process is not None and moment.state is not None:
            owner = system.number(step.process)
            for field, old in enumerate(before.processes[owner]):
                if moment.state.processes[owner][field] != old:
                    writers[Read(owner, field)] = number


def _list_reads(system: System, state: State, step: Step) -> list[Read]:
    view = WatchedView(system.shape, system.sent, system.under_way, system.is_down, system.faulty, system.inbox)
    method = getattr(view.load(state), step.name)
    with suppress(StepFailed):  # that may be the violation
        run_guarded(step, method, system.shape.thaw_arguments(None, step.name, step.arguments))
    return view.take_reads()
