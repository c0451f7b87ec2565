"""The content of a trace, as exporters read it."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple, Self

from ..checker.semantics import State, System
from ..checker.semantics.properties import properties
from ..checker.semantics.recovery import UNRESTRICTED, RecoveryScope
from ..models.language.phases import Phase
from ..models.language.protocol import source_class, substituted_processes
from .errors import Json
from .explanation.abstract_steps import describe_abstract_steps
from .explanation.operations import Interval, list_intervals
from .explanation.phases import assign_phases
from .explanation.watching import WatchList
from .moments import ASSUMED, NO_EVIDENCE, Evidence, Kind, Moment, Reason
from .stored.evidence import encode_step_in, find_evidence
from .stored.states import encode_sent, encode_state
from .stored.steps import encode_faulty
from .timing.real_clocks import find_objection
from .timing.times import NO_TIMES, find_times

if TYPE_CHECKING:
    from .explanation.why.orders import Conflict


class StoredDefinition(NamedTuple):
    """The parts of a property when its trace was saved. Only the checker reads them, and only if it knows `scheme`."""

    scheme: int
    parts: tuple[tuple[str, str, str, str], ...]


@dataclass(frozen=True)
class TraceData:
    """The fields of `Trace`, which adds the export methods."""

    system: System
    moments: tuple[Moment, ...]
    kind: Kind = "run"
    violated: str = ""
    why: tuple[Reason, ...] = ()
    model: str = ""
    assumes: tuple[str, ...] = ()
    watched: tuple[str, ...] = ()
    loop: int | None = None
    recovery: RecoveryScope = UNRESTRICTED
    definition: StoredDefinition | None = field(default=None, compare=False, repr=False)

    @property
    def from_anywhere(self) -> bool:
        """Whether the first state is assumed, and so possibly unreachable."""
        return self.moments[0].step == ASSUMED

    @property
    def length(self) -> int:
        """The number of steps after the first state."""
        return len(self.moments) - 1

    @cached_property
    def attempt(self) -> Self | None:
        """For a stuck state, the run that gets furthest towards the goal, or None if no step makes progress.

        It has the raised bounds of recovery. It starts in the last state, without the messages that are lost.
        """
        run = next((reason.attempt for reason in self.why if reason.attempt), None)
        return run and type(self)(run.system, run.moments, model=self.model, watched=self.watched)

    @property
    def module(self) -> str:
        """The module that the protocol is defined in."""
        return type(self.system.protocol).__module__

    @property
    def name(self) -> str:
        """The model's command-line name, or `module:Class` if it has none."""
        protocol = type(self.system.protocol)
        classes = (source_class(protocol), *substituted_processes(protocol))
        return self.model or " --with ".join(map(_name_class, classes))

    @cached_property
    def steps(self) -> list[dict[str, Any]]:
        """The steps as JSON, in the layout of a trace file."""
        parts = enumerate(zip(self.moments, self._states_before, self.evidence, strict=True))
        return [encode_moment(self.system, number, *part) for number, part in parts]

    @property
    def _states_before(self) -> list[State | None]:
        return [None, *(moment.state for moment in self.moments)][:-1]

    @cached_property
    def evidence(self) -> tuple[Evidence, ...]:
        """The heard and forged messages that each step relies on."""
        parts = zip(self._states_before, self.moments, strict=True)
        return tuple(find_evidence(self.system, before, moment.step) for before, moment in parts)

    @property
    def faulty(self) -> tuple[str, ...]:
        """The names of the Byzantine processes."""
        return tuple(self.steps[0].get("faulty", ()))

    @property
    def _is_timed(self) -> bool:
        return self.system.shape.timing is not None and not self.from_anywhere

    @cached_property
    def _schedule(self) -> tuple[Decimal, ...]:
        return find_times(self.system, self.moments)

    @cached_property
    def objection(self) -> str:
        """The reason that real clocks rule out this run or its violation, or an empty string."""
        if not self._is_timed:
            return ""
        if not self._schedule:
            return NO_TIMES
        return find_objection(self.system, self.moments, self.violated, self.loop)

    @property
    def times(self) -> tuple[Decimal, ...]:
        """A possible time for each step, in the unit of the model's timers. It is empty if the steps have none."""
        return self._schedule if self._is_timed and not self.objection else ()

    @property
    def is_impossible(self) -> bool:
        """Whether real clocks rule it out, so that it is no counterexample."""
        return bool(self.objection)

    def format_time(self, number: int) -> str:
        """Return a prefix for a step, such as `t=9.5  `, or an empty string."""
        return f"t={self.times[number].normalize():f}  " if self.times else ""

    @cached_property
    def phases(self) -> tuple[Phase | None, ...]:
        """The phase of each step according to `@in_phase`, or None if it has none."""
        return assign_phases(self)

    @cached_property
    def intervals(self) -> list[Interval]:
        """The operations of the clients, if the protocol derives from `ClientHistory`."""
        return list_intervals(self.system, self.moments)

    @cached_property
    def conflict(self) -> Conflict | None:
        """The operations that violate a property of the client history, if the trace ends with that."""
        last = self.moments[-1].state
        if self.kind != "invariant" or last is None or not self.intervals:
            return None
        from .explanation.why.orders import find_conflict  # it imports the properties, which few checks need

        checked = [declared.function for declared in properties(self.system.shape) if declared.name == self.violated]
        return find_conflict(self.system.new_view().load(last), checked[0]) if checked else None

    @cached_property
    def abstract_steps(self) -> Mapping[int, list[str]]:
        """The actions and changes of the refined specifications, as lines for each step that has any."""
        return describe_abstract_steps(self.system, self.moments)

    @cached_property
    def values(self) -> list[dict[str, str]]:
        """The formatted `watched` values after each step. Raises: `ModelError` for an invalid expression."""
        if not self.watched:
            return [{} for _ in self.moments]
        watch = WatchList(self.system, self.watched)
        return [watch.evaluate(moment.state) for moment in self.moments]


def _name_class(cls: type) -> str:
    where = cls.__module__
    if where == "__main__" and (script := getattr(sys.modules[where], "__file__", None)):
        where = os.path.relpath(script)  # no other process can import it by that name
    return f"{where}:{cls.__qualname__}"


def encode_moment(
    system: System, number: int, moment: Moment, before: State | None = None, evidence: Evidence = NO_EVIDENCE
) -> dict[str, Json]:
    """Encode a step with its sent messages and resulting state. The place of an interruption needs `before`."""
    step = encode_step_in(system, before, moment.step, evidence)
    if moment.step == ASSUMED and moment.state is not None:
        step |= encode_faulty(system, system.faulty(moment.state))
    state = None if moment.state is None else encode_state(system, moment.state)
    sent = encode_sent(system, moment.sent)
    return {"number": number, **step, "sent": sent, "state": state}
