"""Start a search from the last state of a saved trace instead of the initial states."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ...models.language import ModelError, Protocol
from ...models.language.faults import byzantine_parameters
from ...traces import Recording, Replay, Replayed, Source, Trace, open_recording
from ...traces import replay as follow
from ...traces.replaying.violations import InductionHypothesis
from ..semantics import PropertyFailed, State, System


@dataclass(frozen=True)
class StartState:
    """The start state of a search, with the trace that leads to it."""

    run: Trace
    source: str
    """The display name of the trace: its file, if it has one."""
    warning: str = ""
    """A description of the differences from the recorded states, if the model has changed."""

    def __str__(self) -> str:
        return f"step {self.run.length} of {self.source}"

    @property
    def state(self) -> State:
        """The state in which the search begins."""
        state = self.run.moments[-1].state
        assert state is not None, "no search begins after a step that failed"
        return state

    def whole(self, found: Trace) -> Trace:
        """Prepend the prefix to a trace that was found from the start state.

        If the prefix begins in an assumed state, keep only the assumptions that hold until the last step.
        """
        whole = replace(found, moments=(*self.run.moments, *found.moments[1:]))
        assumes = (name for name in self.run.assumes if _holds_along(InductionHypothesis(whole.system, [name]), whole))
        return replace(whole, assumes=tuple(assumes))


def _holds_along(assumption: InductionHypothesis, trace: Trace) -> bool:
    before: State | None = None
    for moment in trace.moments[:-1]:
        try:
            if moment.state is None or assumption.find_violated(before, moment.step, moment.state):
                return False
        except PropertyFailed:
            return False
        before = moment.state
    return True


@dataclass(frozen=True)
class TracePrefix:
    """A saved trace prefix, which is replayed at each set of bounds to obtain the start state."""

    recording: Recording

    @classmethod
    def of(cls, source: Source | None) -> TracePrefix | None:
        """Open a trace, if given, and drop its last step if that failed. Raises: `TraceError`, `OSError`."""
        if source is None:
            return None
        recording = open_recording(source)
        return cls(recording.until(recording.header.length - (recording.steps[-1]["state"] is None)))

    @property
    def length(self) -> int:
        """The number of steps."""
        return self.recording.header.length

    @property
    def _name(self) -> str:
        return self.recording.file or "the given run"

    def on(self, protocol: Protocol) -> StartState:
        """Replay the prefix on a protocol. Raises: `ModelError` if a search cannot start from its end."""
        replayed = follow(self.recording, System(protocol))
        if replayed.outcome is not Replay.REPRODUCED or replayed.trace is None:
            raise self._replay_error(replayed, protocol)
        start = StartState(replayed.trace, self._name, self._difference(replayed, protocol))
        first = replayed.trace.moments[0].state
        if replayed.trace.from_anywhere and replayed.trace.system.keeps_sent and first and not first.sent:
            # Assuming an empty message history could make properties hold wrongly.
            because = "a property reads the history of sent messages, which is unknown in that state"
            raise ModelError("cannot-begin", f"cannot start from the assumed state of {self._name}", because=because)
        outside = replayed.trace.system.left_out(start.state)
        if outside:
            raise ModelError("cannot-begin", f"cannot start from {start}: the constraint {outside} excludes it")
        return start

    def _difference(self, replayed: Replayed, protocol: Protocol) -> str:
        """Describe how the replayed states differ from the recorded ones, unless the parameters differ too."""
        recorded = self.recording.header.parameters.items()
        if replayed.differs_from is None or any(protocol.parameters.get(name) != value for name, value in recorded):
            return ""
        since = f"from step {replayed.differs_from} on"
        return f"the steps of {self._name} now reach different states, {since}: {replayed.difference}"

    def _replay_error(self, replayed: Replayed, protocol: Protocol) -> ModelError:
        what = f"cannot start from the end of {self._name}"
        if replayed.action:
            what += f": step {replayed.step}, {replayed.action}, cannot be taken"
        raised = f"raise it: -p {replayed.cut_by}=..."
        known = f"start before that step, or use the trace's model: {self.recording.header.model}"
        advice = raised if replayed.cut_by and replayed.cut_by not in byzantine_parameters(type(protocol)) else known
        return ModelError("cannot-begin", what, because=replayed.reason, instead=advice)
