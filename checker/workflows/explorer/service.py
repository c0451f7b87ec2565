"""The operations behind the explorer's HTTP routes."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from dataclasses import replace
from threading import RLock
from typing import Any

from ....models.language import ModelError, Protocol
from ....traces import (
    ASSUMED,
    EXPORTERS,
    Moment,
    Recording,
    Replay,
    Source,
    Trace,
    name_of,
    open_recording,
    replay,
    write,
)
from ....traces.display.encoded_values import format_encoded_step
from ....traces.explanation.disabled import describe_step_failure
from ....traces.export.page.document import to_html
from ....traces.export.page.layout import draw_figure
from ....traces.export.text import annotate_steps, format_reason_lines
from ....traces.export.viewer_data import build_viewer_data
from ....traces.stored.evidence import encode_step_in, find_evidence
from ...frontend import compile_model
from ...parameters import ParameterRole, describe_parameters
from ...semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed, System, Tried
from ...strategies.traces.replay import MAX_BOUND_INCREASES
from ...strategies.traces.replay import replay as replay_with_room
from .disabled import list_disabled_steps
from .verdicts import PropertyStatus, PropertyVerdict, WalkEvaluator
from .walks import MAX_LISTED_STEPS, StepIndices, WalkNavigator, format_walk, parse_walk


class ExplorerService:
    """Queries about walks through a protocol, serialised because `System` is not thread-safe.

    `model` is the command-line name and `watched` holds watch expressions. Network capacities are raised unless they
    are in `fixed`. Any method may raise `ModelError`.
    """

    def __init__(
        self, protocol: Protocol, model: str, fixed: Container[str] = (), watched: tuple[str, ...] = ()
    ) -> None:
        self.model = model
        self._watched = watched
        self._protocol = protocol
        self._lock = RLock()
        self._bounds = [name for name in _find_capacity_parameters(protocol) if name not in fixed]
        self._walks = WalkNavigator(System(_raise_capacities(protocol, self._bounds)))
        self._verdicts = WalkEvaluator(self._walks)

    @property
    def properties(self) -> list[str]:
        """The names of the evaluated properties."""
        return [prop.name for prop in self._verdicts.properties]

    @property
    def has_messages(self) -> bool:
        """Whether the protocol has any message types."""
        return bool(self._walks.system.shape.messages)

    @property
    def capacities(self) -> dict[str, int]:
        """The network capacities that were raised, with their values. A saved walk has lower ones."""
        return {name: self._walks.system.protocol.parameters[name] for name in self._bounds}

    def walk(self, text: str) -> dict[str, Any]:
        """Return a walk's viewer data, and its diagram as HTML."""
        with self._lock:
            run = self._build_trace(text)
            return {
                "walk": format_walk(self._parse(text)),
                "sheet": build_viewer_data(run),
                "drawing": to_html(draw_figure(run)),
            }

    def inspect(self, text: str) -> dict[str, Any]:
        """Return the enabled steps, disabled steps and property values at the end of a walk."""
        with self._lock:
            run = self._walks.run(self._parse(text))
            state = run.moments[-1].state
            starts = [] if run.length else list_enabled_steps(self._walks, None)
            return {
                "starts": starts if len(starts) > 1 else [],
                "choices": [] if state is None else list_enabled_steps(self._walks, state),
                "refusals": [] if state is None else list_disabled_steps(self._walks, state),
                "verdicts": [
                    _encode_verdict(verdict) for verdict in sorted(self._verdicts.evaluate(run), key=_rank_by_severity)
                ],
                "remarks": ["The last step fails."] if state is None else list(self._list_remarks(state)),
            }

    def advance_to_message(self, text: str) -> dict[str, Any]:
        """Extend a walk to the next message delivery. Raises: `ModelError` if none is found nearby."""
        with self._lock:
            numbers = self._parse(text)
            state = self._walks.run(numbers).moments[-1].state
            further = None if state is None else self._walks.find_delivery(state)
            if further is None:
                raise ModelError("no-message", "no message delivery was found near this state")
            return {"walk": format_walk((*numbers, *further))}

    def export(self, text: str, form: str) -> tuple[str, str]:
        """Return the file name and content of a walk in a trace format."""
        if form not in EXPORTERS:
            raise ModelError("unknown-format", f"there is no format {form}")
        with self._lock:
            run = self._minimise_capacity(self._build_trace(text))
            return name_of(open_recording(write(run))).replace(".json", f".{form}"), EXPORTERS[form](run)

    def import_trace(self, source: Source) -> tuple[str, str]:
        """Convert the replayable prefix of a trace to a walk. Also return the reason for stopping early, or ""."""
        with self._lock:
            replayed = replay(_strip_violation(source), self._walks.system)
            if replayed.trace is None:
                raise ModelError("no-such-walk", "cannot replay the trace's first state", because=replayed.reason)
            stopped = "" if replayed.outcome is Replay.REPRODUCED else str(replayed)
            return format_walk(self._walks.numbers(replayed.trace)), stopped

    def _build_trace(self, text: str) -> Trace:
        run = self._verdicts.attach_violation(self._walks.run(self._parse(text)))
        return replace(run, model=self.model, watched=self._watched)

    def _minimise_capacity(self, run: Trace) -> Trace:
        """Replay a run on the original protocol, raising its network capacity only as far as needed."""
        recorded = _strip_violation(replace(run, system=System(self._protocol)))
        trace = replay_with_room(recorded, type(self._protocol)).trace
        return replace(run, system=trace.system, moments=trace.moments) if trace else run

    def _parse(self, text: str) -> StepIndices:
        return self._walks.ensure_started(parse_walk(text))

    def _list_remarks(self, state: State) -> Iterator[str]:
        try:
            outside = self._walks.system.left_out(state)
            if outside:
                yield f"This state is outside the constraint {outside}: a search goes no further."
        except PropertyFailed as failed:
            yield f"The constraint {failed.name} fails in this state."
        steps = self._walks.attempts(state)
        if not steps:
            yield "No step can be taken: the run ends here."
        elif not self._walks.lists_all(state):
            yield f"Only the first {MAX_LISTED_STEPS} steps are listed; disabled steps are not shown."
        elif all(isinstance(tried, Cut) for _, tried in steps):
            yield "Every step is pruned by a bound."


def _rank_by_severity(verdict: PropertyVerdict) -> int:
    return list(PropertyStatus).index(verdict.truth)


def _encode_verdict(verdict: PropertyVerdict) -> dict[str, Any]:
    about = verdict.prop.documentation.partition("\n")[0]
    why = [line for reason in verdict.why for line in format_reason_lines(reason)]
    return {"name": verdict.prop.name, "says": verdict.truth.value, "about": about, "why": why}


def _raise_capacities(protocol: Protocol, names: Iterable[str]) -> Protocol:
    """Raise the named bounds by the largest amount that a replay may add."""
    return protocol.with_parameters(**{name: protocol.parameters[name] + MAX_BOUND_INCREASES for name in names})


def _find_capacity_parameters(protocol: Protocol) -> tuple[str, ...]:
    """Return the parameters that limit the number of messages in flight."""
    return tuple(describe_parameters(compile_model(protocol)).with_role(ParameterRole.CAPACITY))


def _strip_violation(source: Source) -> Recording:
    """Open a trace as a plain run, so that replay takes every step. One that ends in a failure is unchanged."""
    recording = open_recording(source)
    fails = recording.steps[-1]["state"] is None
    return recording if fails else recording.until(recording.header.length)


def list_enabled_steps(walks: WalkNavigator, state: State | None) -> list[dict[str, Any]]:
    """Return the steps of a state as JSON, or the initial steps if `state` is None.

    Each has a `number`, a `process` and a label (`said`). `notes` lists its effects, `cut` names a bound that prunes
    it, and `fails` describes an exception that it raises.
    """
    attempts = enumerate(walks.attempts(state))
    return [{"number": number, **_describe_step(walks.system, state, *attempt)} for number, attempt in attempts]


def _describe_step(system: System, state: State | None, step: Step, tried: Tried | StepFailed) -> dict[str, Any]:
    encoded = encode_step_in(system, state, step, find_evidence(system, state, step))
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
    ((_, notes),) = annotate_steps(Trace(system, (Moment(ASSUMED, (), state), moment)), budgets=False)
    return notes
