"""Plain-text rendering of traces."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ..data import TraceData
from ..display.changes import FieldChange, list_changed_parts
from ..display.encoded_values import format_encoded_message, format_encoded_step, format_envelope, format_sender
from ..display.model_values import pluralise, printable
from ..explanation.causes import Causes, find_causes
from ..explanation.message_flow import track_messages
from ..explanation.operations import describe_calls, describe_preloads
from ..explanation.phases import PHASE_MEANINGS
from ..moments import Reason
from ..replaying.lasso import describe_loop
from ..stored.states import encode_envelope
from .assumed_state import list_assumed_entries, list_initialised_entries
from .stall import is_story, tell_story

LOOP_STARTS = "the loop starts here"


def export_text(trace: TraceData, *, all_tests: bool = False) -> str:
    """Render the numbered steps with their changes and messages, the violation, and a legend of the phases.

    A counterexample to induction also shows its whole first state.
    """
    reasons = format_violation_lines(trace, in_full=True)
    steps = _list_step_lines(trace, all_tests=all_tests, is_brief=False)
    return _join_lines([*steps, *reasons, *_format_legend(trace)]) + "\n"


def export_brief(trace: TraceData) -> str:
    """Render `format_steps`, and then the violation."""
    steps = _list_step_lines(trace, all_tests=False, is_brief=True)
    return _join_lines([*steps, *format_violation_lines(trace, in_full=True)]) + "\n"


def export_tests(trace: TraceData) -> str:
    """Render the same as `export_text`, with every test that each step has passed or failed."""
    return export_text(trace, all_tests=True)


def format_steps(trace: TraceData, *, all_tests: bool = False) -> str:
    """Render the numbered steps with their changes, messages and tests, then the forged messages that they use.

    Phases and the budgets of faults are left out. Beside a step, they look like parts of the model.
    """
    return _join_lines(_list_step_lines(trace, all_tests=all_tests, is_brief=True))


def _join_lines(lines: Iterable[str]) -> str:
    """Join the lines with their control characters escaped. Any part can have text of the user, even a file name."""
    return "\n".join(map(printable, lines))


def _list_step_lines(trace: TraceData, *, all_tests: bool, is_brief: bool) -> list[str]:
    lines, causes = [*format_first_state(trace)], find_causes(trace)
    for step, notes in annotate_steps(trace, budgets=not is_brief):
        number = step["number"]
        if number - 1 == trace.loop:
            lines.append(f"      {LOOP_STARTS}")
        notes += format_decisions(causes, number, all_tests=all_tests)
        headline = format_headline(trace, number, has_phase=not is_brief)
        lines += [f"{number:>4}  {headline}", *(f"        {note}" for note in notes)]
    return [*lines, *_format_forgeries(trace)]


def format_decisions(causes: Causes, number: int, *, all_tests: bool = False, has_lines: bool = True) -> list[str]:
    """Return the lines for the tests that mattered in a step, each with its innermost part and the values there."""
    lines = []
    for decision in causes.list_tests(number) if all_tests else causes.decisions.get(number, ()):
        if not decision.reasons:
            lines.append(decision.outcome)
        for position, reason in enumerate(decision.reasons if all_tests else decision.reasons[-1:]):
            lead = "  where" if position else decision.lead
            lines.append(f"{lead} {reason.summary}{_format_location(reason) if has_lines else ''}")
            if reason.bindings:
                values = ", ".join(f"{name} = {value}" for name, value in reason.bindings)
                lines.append(f"    {values}" if position else f"  {values}")
    return lines


def _format_forgeries(trace: TraceData) -> Iterator[str]:
    """List the messages of each faulty process, with similar ones adjacent, which shows an equivocation."""
    forged = [flight for flight in track_messages(trace) if flight.forged]
    classes = [type(flight.envelope.message) for flight in forged]
    for name in trace.faulty:
        uses: dict[tuple[int, str], list[str]] = {}
        for flight in forged:
            if repr(flight.envelope.source) != name:
                continue
            message = encode_envelope(trace.system, flight.envelope)
            steps = f"{'steps' if len(flight.used) > 1 else 'step'} {' and '.join(map(str, flight.used))}"
            key = classes.index(type(flight.envelope.message)), format_encoded_message(message)
            uses.setdefault(key, []).append(f"{message['dst']} in {steps}")
        width = max((len(text) for _, text in uses), default=0)
        if uses:
            yield ""
            yield f"      forged by {name}:"
        yield from (f"        {text:<{width}}  to {', '.join(users)}" for (_, text), users in sorted(uses.items()))


def _format_legend(trace: TraceData) -> list[str]:
    lines = [f"  {f'[{phase}]':<14}{meaning}" for phase, meaning in PHASE_MEANINGS.items() if phase in trace.phases[1:]]
    return ["protocol phases:", *lines] if lines else []


def format_headline(trace: TraceData, number: int, *, has_phase: bool = True) -> str:
    """Format a step with its time and phase, if any: `servers[0] timeout() [initialise]`."""
    heading = trace.format_time(number) + format_encoded_step(trace.steps[number])
    phase = trace.phases[number] if has_phase else None
    return f"{heading}  [{phase}]" if phase else heading


def format_trace_title(trace: TraceData) -> str:
    """Summarise a trace: `raft: violated after 10 steps: leader_completeness`."""
    return f"{trace.name}: {next(format_violation_lines(trace), f'a run of {pluralise(trace.length, "step")}')}"


def format_first_state(trace: TraceData) -> Iterator[str]:
    """Yield the lines for step 0, with the whole state if it is assumed, and else what `@initial` gave processes."""
    if trace.from_anywhere and (trace.kind != "run" or trace.assumes):
        satisfied = f"satisfies {', '.join(trace.assumes)}" if trace.assumes else "is any"
        yield f"counterexample to induction: the first state {satisfied}; it need not be reachable"
    yield f"   0  {format_encoded_step(trace.steps[0])}"
    entries = list_assumed_entries(trace) or list_initialised_entries(trace)
    parts = [(f"{part.owner}.{part.name}".removeprefix("."), part.value) for part in entries]
    width = max((len(name) for name, _ in parts), default=0)
    yield from (f"        {name:<{width}}  {value}" for name, value in parts)
    yield from (f"        {line}" for line in describe_preloads(trace.system, trace.moments[0]))
    yield from (f"        {text}  {value}" for text, value in trace.values[0].items())


def annotate_steps(
    trace: TraceData, sends: bool = True, *, budgets: bool = True
) -> Iterator[tuple[dict[str, Any], list[str]]]:
    """Yield each step after the first state with notes: its circumstances, changes, losses and, if `sends`, sends.

    With `budgets`, the changes include how many faults are left.
    """
    losses: dict[int, list[dict[str, Any]]] = {}
    for flight in track_messages(trace):
        if flight.lost is not None:
            losses.setdefault(flight.lost, []).append(encode_envelope(trace.system, flight.envelope))
    for before, step in itertools.pairwise(trace.steps):
        lost = losses.get(step["number"], [])
        notes = [
            *format_circumstances(step),
            *describe_calls(trace.intervals, step["number"]),
            *_format_changes(trace, before, step, lost if step["kind"] != "lose" or step["sent"] else [], budgets),
            *(format_sends(step) if sends else ()),
            *trace.abstract_steps.get(step["number"], ()),
        ]
        yield step, [*notes, *_format_watched(trace, step["number"])]


def format_circumstances(step: dict[str, Any]) -> list[str]:
    """Return the notes on what a step has heard, where a crash cuts it, and which writes are lost."""
    senders: dict[str, list[str]] = {}
    for message in step.get("heard", ()):
        senders.setdefault(format_encoded_message(message), []).append(format_sender(step, message))
    return [*(f"heard {message} from {', '.join(names)}" for message, names in senders.items()), *format_cut(step)]


def format_cut(step: dict[str, Any]) -> Iterator[str]:
    """Yield the place at which a crash cuts a step, and what is lost. Yield nothing for a whole step."""
    crash = step.get("crash", {})
    if "lost" not in crash:
        return
    if "file" in crash:  # real code has no known source
        yield f"cut at {'its end, after ' if crash['at_end'] else ''}sync(self)  ({crash['file']}:{crash['line']})"
    for write in crash["lost"]:
        yield f"lost write: {write['field']}  {FieldChange('', '', write['kept'], write['written']).describe()}"
    if "file" in crash and not crash["lost"]:
        yield "no write is lost"
    for message in crash.get("unsent_messages", ()):
        yield f"not sent: {message}"


def _format_changes(
    trace: TraceData, before: dict[str, Any], step: dict[str, Any], lost: list[dict[str, Any]], budgets: bool
) -> Iterator[str]:
    changes = [
        change for change in list_changed_parts(before["state"], step["state"]) if budgets or not change.is_budget
    ]
    if trace.intervals:  # they have lines of their own
        changes = [change for change in changes if change.path.partition("[")[0] != "past"]
    if trace.intervals and trace.system.nodes:
        changes = [change for change in changes if not change.path.startswith(f"{change.owner}.answers")]
    width = max((len(_format_path(change, step)) for change in changes), default=0)
    for change in changes:
        yield f"{_format_path(change, step):<{width}}  {change.describe()}"
    for envelope in lost:
        yield f"disconnects, and loses {format_envelope(envelope)}"


def _format_watched(trace: TraceData, number: int) -> Iterator[str]:
    old, new = trace.values[number - 1 : number + 1]
    yield from (f"{text}  {old[text]} -> {new[text]}" for text in new if new[text] != old.get(text))


def _format_path(change: FieldChange, step: dict[str, Any]) -> str:
    own = change.owner and change.owner == step["process"]
    return change.path.removeprefix(f"{change.owner}.") if own else change.path


def format_sends(step: dict[str, Any]) -> Iterator[str]:
    """Yield a line for each message that a step sends, with all its receivers."""
    sent: dict[str, list[str]] = {}
    for message in step["sent"]:
        is_of_many = step["process"] is None and step["kind"] == "action"  # time passes on all real nodes
        verb = f"{message['src']} sends" if is_of_many else "sends"
        sent.setdefault(f"{verb} {format_encoded_message(message)}", []).append(message["dst"])
    yield from (f"{sending} to {', '.join(receivers)}" for sending, receivers in sent.items())


def format_violation_lines(trace: TraceData, *, in_full: bool = False) -> Iterator[str]:
    """Yield the violation and its causes, or nothing for a run without a violation."""
    if trace.kind == "run":
        return
    after = f"after {pluralise(trace.length, 'step')}"
    after = after if trace.loop is None else f"when {describe_loop(trace)}"
    yield {
        "deadlock": f"deadlock {after}: no step can be taken",
        "stuck": f"stuck {after}: {trace.violated} is unreachable",
        "assertion": f"assertion failed in step {trace.length}",
        "error": f"model error in step {trace.length}",
        "step invariant": f"violated by step {trace.length}: {trace.violated}",
    }.get(trace.kind, f"violated {after}: {trace.violated}")
    if is_story(trace.why):
        yield from format_story_lines(trace.why, in_full=in_full)
        return
    for cause, *bindings in format_causes(trace, in_full=in_full):
        yield f"  because {cause}"
        yield from (f"    {binding}" for binding in bindings)


def format_causes(trace: TraceData, *, in_full: bool = False) -> Iterator[list[str]]:
    """Yield each cause of the violation, followed by its bindings.

    The sentence of an `@explanation` stands for all the expressions. With `in_full`, they follow it.
    """
    explained = next((reason for reason in trace.why if reason.sentence), None)
    if explained and explained.sentence == explained.expression:  # one about a specification has no other form
        explained = None
    if explained:
        yield [explained.sentence + ("" if in_full else _format_location(explained))]
    if in_full or not explained:
        yield from map(_format_cause, trace.why)


def format_story(reasons: Sequence[Reason], *, in_full: bool = False) -> Iterator[tuple[str, str]]:
    """Yield the rows of the story of a stall, each with its label."""
    for label, reason in tell_story(reasons, in_full=in_full):
        cause, *details = _format_cause(reason)
        if reason.attempt and reason.part:
            details = list(_format_attempt(TraceData(*reason.attempt)))
        yield label, cause
        yield from (("", f"  {detail}") for detail in details)


def _format_attempt(attempt: TraceData) -> Iterator[str]:
    for step, notes in annotate_steps(attempt, budgets=False):
        yield f"+{step['number']:<3}{format_encoded_step(step)}"
        yield from (f"      {note}" for note in notes)


def format_story_lines(reasons: Sequence[Reason], *, in_full: bool = False) -> Iterator[str]:
    """Yield the story of a stall as indented lines."""
    yield from (f"  {label:<12}{row}" for label, row in format_story(reasons, in_full=in_full))


def _format_cause(reason: Reason) -> list[str]:
    return [reason.summary + _format_location(reason), *(f"{name} = {value}" for name, value in reason.bindings)]


def _format_location(reason: Reason) -> str:
    return f"  ({reason.file}:{reason.line})" if reason.line else ""


def format_reason_lines(reason: Reason) -> Iterator[str]:
    """Yield an expression with its truth value and location, followed by its bindings."""
    cause, *bindings = _format_cause(reason)
    yield f"  because {cause}"
    yield from (f"    {binding}" for binding in bindings)
