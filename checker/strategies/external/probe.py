"""A short search of changed nodes, for the evidence that they work and that a saved bug is gone."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ....models.language import Crash, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.diagnostics import Code, Diagnostic
from ....traces import Recording
from ...core import Statistics
from ...engines.external.activity import Activity, milestones_of
from ...engines.external.observations import PRUNED
from ...engines.external.rounds import Rounds
from ...engines.external.sampler import Sampler
from ...engines.external.straight import StraightWalker
from ...engines.external.walker import Walker
from ...semantics import System
from ...semantics.node_faults import DISTURB
from ...semantics.node_recovery import RECOVERY
from ...semantics.properties import properties
from .bounds import bound_names, raise_bounds, used_at_start, widen_for_straight_walks
from .check import STRAIGHT_LENGTH, WALK_LENGTH
from .jobs import Selection
from .progress import list_idle_inputs, list_missed_milestones, list_unanswered

ROUND_STEPS = 20_000
WALK_STEPS = 4000

PATIENCE = 5
"""The factor by which the search goes on while the nodes have not shown that they work."""


def doubt_fix(system: System, recording: Recording) -> tuple[str, list[Diagnostic]]:
    """Return a reason not to call a trace fixed, or "", and any warnings. Raises: `ModelError` for a bad node."""
    probe = _Probe(system, recording)
    return probe.run(), probe.list_constant_fields()


def _list_recorded_faults(recording: Recording) -> set[str]:
    """Return the faults of sockets, files and jobs in a trace."""
    steps = [step for step in recording.steps if step["action"] == DISTURB and step["process"] is None]
    return {str(step["arguments"].get("fault")) for step in steps}


def _list_changed_fields(system: System, recording: Recording) -> list[str]:
    """Return the reported fields that a trace changes before its last step, which may record only the failure."""
    assert system.nodes is not None
    states = [step["state"]["processes"] for step in recording.steps[:-1]]
    changed = []
    for number, ref in enumerate(system.refs):
        for _, field in system.nodes.reported(number):
            values = [state.get(repr(ref), {}).get(field.name) for state in states]
            if any(value != values[0] for value in values):
                changed.append(field.name)
    return changed


class _Probe:
    def __init__(self, system: System, recording: Recording) -> None:
        self._system = system
        self._violated = recording.header.violated
        self._changing = _list_changed_fields(system, recording)
        self._used = used_at_start(system)
        assert system.nodes is not None
        self._has_clocks = system.nodes.has_clocks
        self._protocol = self._with_room()
        self._required = [declared.name for declared in properties(system.shape) if declared.required]
        self._activity = Activity(set_aside=set(system.nodes.unclaimed_faults) - _list_recorded_faults(recording))
        if recording.header.kind != "stuck":
            self._activity.set_aside.add(RECOVERY)

    def _with_room(self) -> Protocol:
        """Return the protocol with room for progress. Its faults stay as they are: it need not tolerate more."""
        protocol = self._system.protocol
        if self._has_clocks:
            faults = [str(fault.times) for fault in self._system.faults if isinstance(fault, Crash)]
            free = [name for name in bound_names(protocol) if not any(name in names_in(times) for times in faults)]
            protocol = widen_for_straight_walks(protocol, free, has_clocks=True)
        for milestone in milestones_of(self._system.shape):
            # One more, for an entry that a new leader adds by itself.
            least = {name: self._used.get(name, 0) + room + 1 for name, room in milestone.room.items()}
            protocol = raise_bounds(protocol, {name: least[name] - protocol.parameters[name] for name in least})
        return protocol

    def _list_series(self) -> list[tuple[type[Sampler], int, int]]:
        series: list[tuple[type[Sampler], int, int]] = []
        if self._has_clocks or getattr(self._protocol, "_is_black_box", False):
            series.append((StraightWalker, WALK_STEPS, STRAIGHT_LENGTH))
        if not self._has_clocks:
            series.append((Rounds, ROUND_STEPS, WALK_LENGTH))
            series.append((Walker, WALK_STEPS, WALK_LENGTH))
        return series

    def run(self) -> str:
        names = (
            declared.name
            for declared in properties(self._system.shape)
            if declared.required or declared.name == self._violated
        )
        with Selection(tuple(names), ()).tables(self._protocol, self._activity) as tables:
            if tables.first is None or tables.first.observation == PRUNED:
                return tables.no_initial_state().what
            for sampler, steps, length in self._list_series():
                statistics = Statistics()
                walker = sampler(tables, statistics, 0, length)
                for found in walker.run(math.inf):
                    if found and found.name == self._violated and not found.is_pruned:
                        if not tables.nodes.audit(list(tables.claims(found.events))):
                            return next(iter(self._activity.unrepeated.values()))
                        failure = "a node still panics" if found.name == "assertion" else f"{found.name} still fails"
                        return f"{failure}, after other steps; run the check and save the trace again"
                    work = statistics.generated + walker.walks
                    if work >= steps:
                        tables.effects.settle()
                        if work >= PATIENCE * steps or not (any(self._gaps()) or self.list_constant_fields()):
                            break
            tables.effects.settle()
        return next((f"the nodes do not work: {text}" for text in self._gaps()), "")

    def list_constant_fields(self) -> list[Diagnostic]:
        """Describe the fields that the trace changes and the nodes do not."""
        names = dict.fromkeys(name for name in self._changing if name not in self._activity.changed)
        return [Diagnostic(f"the field {name} never changes", Code.CONSTANT_FIELD, name) for name in names]

    def _gaps(self) -> Iterator[str]:
        system = self._system
        activity = self._activity
        missed = list_missed_milestones(system, activity, [self._protocol.parameters], self._used)
        idle = [] if self._has_clocks else list_idle_inputs(system, activity, ())
        yield from (gap.text for gap in (*list_unanswered(activity.tally), *idle, *missed) if gap.is_fatal)
        yield from (f"no state exercises {name}" for name in self._required if name not in activity.reached)
        if activity.changed.isdisjoint(self._changing):  # some may record only the bug, but not all
            yield from self.list_constant_fields()
        yield from activity.unrepeated.values()
        if not activity.effective:
            yield "no input changes a node"
