"""The faults that a search allows, and descriptions of those whose extent a result's parameters do not show."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ....models.language import Byzantine, Crash, Fifo, RestoredDisk
from ....models.language.arithmetic import evaluate_bound
from ....models.language.decorators import MethodRole, methods_with_role
from ....models.language.faults import Fault, budget_of, counted_faults
from ....models.language.recovery import with_callees
from ....models.language.sources import nested_code
from ...semantics import Kind, System
from ...semantics.shape import ProcessShape
from .coverage import ANY, Parameters


def is_allowed(fault: Fault, parameters: Parameters, without: Collection[str] = ()) -> bool:
    """Return whether a fault has a budget at these bounds, and needs none of the steps in `without`."""
    if fault.title in without or (isinstance(fault, RestoredDisk) and Kind.BACKUP.value in without):
        return False
    counted = {name: 1 if value is ANY else value for name, value in parameters.items()}
    return evaluate_bound(str(budget_of(fault)), counted) > 0


def allowed_faults(system: System, searched: Sequence[Parameters] = ()) -> list[Fault]:
    """Return the faults that are allowed at any of the `searched` bounds, by default at those of the system."""
    faults = system.faults
    bounds = searched or [system.protocol.parameters]
    return [fault for fault in faults if any(is_allowed(fault, parameters, system.without) for parameters in bounds)]


def fault_titles(system: System) -> Iterator[str]:
    """Yield the titles of the fault steps that a search should take."""
    for fault in counted_faults(allowed_faults(system)):
        if isinstance(fault, RestoredDisk):
            yield Kind.BACKUP.value
        yield fault.title


def describe_faults(system: System, searched: Sequence[Parameters] = (), *, needs_queues: bool = True) -> Iterator[str]:
    """Yield what the searches cover of Byzantine processes, sync points, backups, queues and conditions on faults.

    Bounds appear by name, because a result's parameters may change after its search. The unbounded network
    covers the loss of any message, so only a pass that `needs_queues` has to mention them.
    """
    faults = allowed_faults(system, searched)
    for fault in faults:
        if isinstance(fault, Byzantine):
            clusters = " and ".join(dict.fromkeys(ref.cluster for ref in system.shape.members(fault.of)))
            placement = "in every placement" if system.first is None else "as in the start state"
            yield f"Byzantine {clusters}: at most {fault.at_most}, {placement}"
        if isinstance(fault, RestoredDisk):
            yield f"{fault.title}: from a backup taken at any time (budget: {fault.times})"
        if isinstance(fault, Crash) and fault.condition:
            yield f"{fault.title}: only where {fault.condition} is true"
    yield from _describe_syncs(system, faults)
    if needs_queues:
        yield from _describe_queues(system, faults)


def _describe_queues(system: System, faults: Sequence[Fault]) -> Iterator[str]:
    """Yield that a crash leaves the queues as they are, unless the model resets them as TCP would."""
    network = type(system.protocol).network
    if not isinstance(network, Fifo) or network.loses or system.nodes:
        return
    restarting = [fault for fault in faults if isinstance(fault, Crash) and not fault.stays_down]
    clusters = dict.fromkeys(ref.cluster for fault in restarting for ref in system.shape.members(fault.of))
    if kept := [cluster for cluster in clusters if not _resets_queues(system.shape.shapes[cluster])]:
        only = "" if len(kept) == len(system.shape.classes) else f" of {' and '.join(kept)}"
        yield f"queues: a crash{only} loses no queued message; call disconnect in @restart to model a reset"


def _resets_queues(process: ProcessShape) -> bool:
    # With timers, `process.restart` names a generated method.
    restarts = [getattr(process.cls, name) for name in methods_with_role(process.cls, MethodRole.RESTART)]
    functions = with_callees(restarts, [process.cls])
    return any("disconnect" in code.co_names for function in functions for code in nested_code(function.__code__))


def _describe_syncs(system: System, faults: Sequence[Fault]) -> Iterator[str]:
    syncing = system.shape.facts.syncing
    crashes = (fault for fault in faults if isinstance(fault, Crash) and fault.title == Crash.title)
    checked = syncing & {ref.cluster for fault in crashes for ref in system.shape.members(fault.of)}
    if checked:
        only = "" if checked == set(system.shape.classes) else f" of {' and '.join(sorted(checked))}"
        yield f"sync points: a crash{only} may cut a step short at each"
    if unchecked := syncing - checked:
        only = f" of {' and '.join(sorted(unchecked))}" if checked else ""
        yield f"sync points{only}: not checked, because no Crash fault applies"
