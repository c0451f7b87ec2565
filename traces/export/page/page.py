"""The pages that contain their traces: that of one trace, and a report that has a summary before its traces."""

from __future__ import annotations

import gzip
import shlex
from base64 import b64encode
from collections.abc import Sequence
from typing import Any, NamedTuple

from ....models.language.external import node_arguments
from ...data import TraceData
from ...display.model_values import pluralise
from ...stored.files import open_recording, write
from ...stored.naming import name_of
from ..canvas import Element, add
from ..text import format_trace_title
from ..viewer_data import build_viewer_data
from .document import build_command, embed_json, read_asset, render_document
from .layout import VIEWER_SCRIPTS, Tab, build_viewer, draw_figure, read_viewer_css


class ShownTrace(NamedTuple):
    """A trace with the `command` that replays its download. In a report, it has the name of its `check`."""

    trace: TraceData
    command: str
    check: str = ""
    is_expected: bool = False


def export_html(trace: TraceData) -> str:
    """Export a self-contained page with the diagram and each step's state changes. Model text is escaped."""
    return render_trace_page(format_trace_title(trace), [ShownTrace(trace, format_replay_command(trace))])


def format_replay_command(trace: TraceData) -> str:
    """Return the command that replays the file which a page downloads."""
    model, *candidates = trace.name.split(" --with ")
    words = ["quorate", "replay", name_of(open_recording(trace)), "--model", model]
    for candidate in candidates:
        words += ["--with", candidate]
    return shlex.join([*words, *node_arguments(trace.system.protocol)])


def render_trace_page(title: str, traces: Sequence[ShownTrace], summary: Element | None = None) -> str:
    """Render a page that opens on its `summary`, if it has one, and shows one trace at a time.

    The fragment `#trace=1&step=7` selects step 7 of the second trace. Without a step, a counterexample opens at its
    last one. The attempts to recover from stalls are numbered after all `traces`.
    """
    main, styles = add(None, "main"), ""
    if summary is not None:
        main.append(summary)
        styles = read_asset("summary.css")
    if not traces:
        return render_document(title, [main], [], styles)
    actions = [] if summary is None else [add(None, "a", "All checks", href="#", id="all", class_="button")]
    main.append(build_viewer([], [Tab("replay", "Replay", _build_replay())], actions))
    main[-1].set("hidden", "")
    figures = add(main, "template", id="figures")
    figures.extend(draw_figure(shown.trace) for shown in traces)
    payloads = [_build_payload(shown) for shown in traces]
    for number, shown in enumerate(traces):
        if attempt := shown.trace.attempt:
            figures.append(draw_figure(attempt))
            payloads[number]["link"] = "Step through the attempt to recover", len(payloads)
            payloads.append(_build_attempt_payload(attempt, payloads[number], number))
    body = [main, embed_json("traces", payloads)]
    return render_document(title, body, [*VIEWER_SCRIPTS, "traces.js"], styles + read_viewer_css())


def _build_replay() -> list[Element]:
    steps = add(None, "ol", class_="instructions")
    download = add(add(steps, "li"), "button", "Download the trace", id="download", type="button")
    download.tail = " into the folder in which quorate ran."
    add(steps, "li", "Replay it on your version of the model:").append(build_command(id="command"))
    return [steps]


def _build_payload(shown: ShownTrace) -> dict[str, Any]:
    return {
        **build_viewer_data(shown.trace),
        "check": shown.check,
        "expected": shown.is_expected,
        "file": name_of(open_recording(shown.trace)),
        "packed": b64encode(gzip.compress(write(shown.trace).encode(), mtime=0)).decode(),
        "command": shown.command,
    }


def _build_attempt_payload(attempt: TraceData, stall: dict[str, Any], number: int) -> dict[str, Any]:
    """Return the data of an attempt to recover. It has the file of its stall, which is the trace `number`."""
    data = build_viewer_data(attempt)
    data["steps"][0]["said"] = "the stuck state"
    return {
        **data,
        **{name: stall[name] for name in ("check", "file", "packed", "command")},
        "title": f"the best attempt to recover: {pluralise(attempt.length, 'more step')}",
        "link": ("Back to the run that gets stuck", number),
    }
