"""Mermaid sequence diagrams, which GitHub, GitLab and most Markdown editors render."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ..data import TraceData
from ..display.encoded_values import format_assumed, format_encoded_message, format_interruption, format_whole_step
from ..explanation.message_flow import TrackedMessage, track_messages
from ..replaying.lasso import describe_loop
from ..stored.states import encode_envelope
from .assumed_state import group_non_default_entries
from .fold import describe_gap, select_visible_steps
from .text import LOOP_STARTS, annotate_steps, format_circumstances

MAX_LABEL_LENGTH = 120


MAX_CHANGES_PER_STEP = 4


def export_mermaid(trace: TraceData) -> str:
    """Render a participant per process, a note per step and an arrow per message.

    Arrows are drawn at the sending step: solid if delivered or heard, crossed if lost, dashed if still in flight. A
    forged message is drawn just before each step that uses it. A counterexample to induction starts with its
    assumptions and the non-default values of its first state.
    """
    return "\n".join(["sequenceDiagram", *(f"    {line}" for line in _SequenceDiagram(trace).lines())]) + "\n"


def escape(text: str) -> str:
    """Escape text so that Mermaid cannot interpret any of it as syntax."""
    text = text if len(text) <= MAX_LABEL_LENGTH else text[: MAX_LABEL_LENGTH - 1] + "…"
    lines = re.split(r"\r\n|[\n\r\v\f\x1c-\x1e\x85\u2028\u2029]", text)
    return "<br/>".join("".join(map(_escape_character, line)) for line in lines)


def _escape_character(character: str) -> str:
    # `#` begins Mermaid's own entities, `;` ends a statement, `%%` begins a comment, `<` begins markup
    if character in '#;%<>&"\\`{}' or not character.isprintable():
        return f"#{ord(character)};"
    return character


class _SequenceDiagram:
    def __init__(self, trace: TraceData) -> None:
        self._trace = trace
        names = [repr(ref) for ref in trace.system.refs] or [type(trace.system.protocol).__name__]
        self._aliases = {name: f"p{i}" for i, name in enumerate(names)}
        self._flights = track_messages(trace)

    def lines(self) -> Iterator[str]:
        """Yield the participants, the steps and the violation."""
        for name, alias in self._aliases.items():
            yield f"participant {alias} as {escape(name)}{' (faulty)' if name in self._trace.faulty else ''}"
        yield from self._draw_assumed_state()
        entries, previous = list(annotate_steps(self._trace, sends=False)), 0
        for number in select_visible_steps(self._trace.length):
            if number != previous + 1:
                yield f"Note over {self._span_all()}: {escape(describe_gap(self._trace.length))}"
            if number - 1 == self._trace.loop:
                yield f"Note over {self._span_all()}: {LOOP_STARTS}"
            yield from self._draw_step(*entries[number - 1])
            previous = number
        if self._trace.kind != "run":
            yield f"Note over {self._span_all()}: {escape(self._format_verdict())}"

    def _draw_assumed_state(self) -> Iterator[str]:
        if self._trace.from_anywhere:
            entries = group_non_default_entries(self._trace)
            about = [f"0: {format_assumed(self._trace.assumes)}", *entries.pop("", [])]
            yield f"Note over {self._span_all()}: {'<br/>'.join(map(escape, about))}"
            for process, fields in entries.items():
                yield f"Note over {self._aliases[process]}: {'<br/>'.join(map(escape, fields))}"
            yield from self._draw_sends(0)

    def _span_all(self) -> str:
        aliases = list(self._aliases.values())
        return aliases[0] if len(aliases) == 1 else f"{aliases[0]},{aliases[-1]}"

    def _format_verdict(self) -> str:
        names = {"deadlock": "deadlock", "assertion": "assertion failed", "error": "model error"}
        violated = names.get(self._trace.kind, f"{self._trace.violated} is violated")
        violated += "" if self._trace.loop is None else f" when {describe_loop(self._trace)}"
        return "\n".join([violated, *(reason.summary for reason in self._trace.why[:3])])

    def _draw_step(self, step: dict[str, Any], changes: list[str]) -> Iterator[str]:
        over = self._aliases.get(step["process"] or "", self._span_all())
        most = MAX_CHANGES_PER_STEP + len(format_circumstances(step))
        more = [f"… and {len(changes) - most + 1} more"] if len(changes) > most else []
        shown = [" ".join(change.split()) for change in changes[: most - len(more)]]
        heading = [f"{step['number']}: {self._trace.format_time(step['number'])}{_format_without_process(step)}"]
        if "crash" in step:
            heading.append(format_interruption(step["crash"]))
        for message in step.get("forged", ()):
            yield self._draw_arrow(
                message | {"dst": step["process"]}, "->>", f"{format_encoded_message(message)} (forged)"
            )
        yield f"Note over {over}: {'<br/>'.join(map(escape, [*heading, *shown, *more]))}"
        yield from self._draw_sends(step["number"])

    def _draw_sends(self, number: int) -> Iterator[str]:
        return (self._draw_message(flight) for flight in self._flights if flight.sent == number and not flight.forged)

    def _draw_message(self, flight: TrackedMessage) -> str:
        message = encode_envelope(self._trace.system, flight.envelope)
        if flight.used or flight.merged:
            return self._draw_arrow(message, "->>", format_encoded_message(message))
        if flight.lost is not None:
            return self._draw_arrow(message, "-x", f"{format_encoded_message(message)} (lost in step {flight.lost})")
        return self._draw_arrow(message, "--)", f"{format_encoded_message(message)} (not received)")

    def _draw_arrow(self, message: dict[str, Any], arrow: str, label: str) -> str:
        return f"{self._aliases[message['src']]}{arrow}{self._aliases[message['dst']]}: {escape(label)}"


def _format_without_process(step: dict[str, Any]) -> str:
    return format_whole_step(step).removeprefix(f"{step['process']} ")
