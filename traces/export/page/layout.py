"""The elements of the viewer, which a trace and the explorer share. `viewer.css` gives each its place."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ...data import TraceData
from ...stored.steps import is_fault
from ..canvas import Element, add
from ..picture.boxes import name_changed_fields
from ..picture.diagram import draw_trace, read_diagram_css
from ..picture.intervals import INTERVAL_STYLE, draw_intervals
from ..text import LOOP_STARTS, format_headline
from .document import read_asset

DIAGRAM_WIDTH = 860
"""The pixels that viewer.css leaves for the diagram in a window of 1,366."""

VIEWER_SCRIPTS = ("tabs.js", "values.js", "state.js", "following.js", "step.js", "diagram.js", "viewer.js")

_ICONS = {
    "start": "M4 3v10M12 3 7 8l5 5",
    "left": "M10 3 5 8l5 5",
    "right": "m6 3 5 5-5 5",
    "end": "M12 3v10M4 3l5 5-5 5",
}


class Tab(NamedTuple):
    """A pane below the diagram, which a tab opens."""

    name: str
    caption: str
    content: Sequence[Element]


def read_viewer_css() -> str:
    """Return the styles of the viewer and of its diagrams."""
    return read_asset("viewer.css") + read_asset("panes.css") + read_diagram_css() + INTERVAL_STYLE


def build_viewer(
    before: Sequence[Tab], after: Sequence[Tab], actions: Sequence[Element] = (), controls: Sequence[Element] = ()
) -> Element:
    """Build the viewer, with a page's own tabs around that of the source, and its own buttons.

    `actions` stand beside the verdict, and `controls` below the buttons that select a step.
    """
    viewer = add(None, "section", id="viewer", aria_labelledby="title")
    viewer.append(_build_verdict(actions))
    run, side = add(viewer, "div", id="run"), add(viewer, "div", id="side")
    side.append(_build_controls(controls))
    add(side, "h2", id="step", aria_live="polite", tabindex=0)
    tabs = add(run, "nav", id="tabs", aria_label="Panes")
    # A wide window shows the fixed panes at all times, so their tabs appear only in a narrow one.
    _add_tab(tabs, run, Tab("stage", "Diagram", []), "fixed")
    _add_tab(tabs, run, Tab("explanation", "Why", _build_explanation()), "fixed")
    _add_tab(tabs, side, Tab("effects", "Step", []), "fixed")
    for tab in (*before, Tab("source", "Source", []), *after):
        _add_tab(tabs, run, tab, "docked")
    side.append(_build_state())
    add(viewer, "pre", id="printed")
    return viewer


def _add_tab(tabs: Element, parent: Element, tab: Tab, kind: str) -> None:
    add(tabs, "button", tab.caption, type="button", id=f"tab-{tab.name}", class_=kind, aria_controls=tab.name)
    add(parent, "section", id=tab.name, class_=f"pane {kind}", tabindex=0, aria_label=tab.caption).extend(tab.content)


def _build_verdict(actions: Sequence[Element]) -> Element:
    verdict = add(None, "div", id="verdict")
    words = add(verdict, "div")
    add(words, "h1", id="title")
    add(words, "p", id="model")
    add(words, "p", id="reason")
    verdict.extend(actions)
    return verdict


def _build_explanation() -> list[Element]:
    whole = add(None, "details", id="whole")
    add(whole, "summary", "Full explanation")
    add(whole, "pre", id="violated")
    link = add(None, "a", id="link", href="#", hidden="")
    return [link, add(None, "div", id="why"), add(None, "nav", id="notable", aria_label="Notable steps"), whole]


def _build_controls(others: Sequence[Element]) -> Element:
    controls = add(None, "div", id="controls")
    row = add(controls, "div", class_="row")
    _add_arrow(row, "first", "First step", "Home", "start")
    _add_arrow(row, "previous", "Previous step", "ArrowLeft", "left")
    _add_arrow(row, "next", "Next step", "ArrowRight", "right")
    _add_arrow(row, "last", "Last step", "End", "end")
    add(row, "input", id="slider", type="range", min=0, aria_label="Step")
    label_of_past = add(row, "label", title="Fade the steps that did not happen before this one")
    add(label_of_past, "input", id="past", type="checkbox").tail = " Causal past"
    controls.extend(others)
    return controls


def _build_state() -> Element:
    pane = add(None, "section", id="values", aria_label="State")
    row = add(pane, "div", class_="row")
    add(row, "h2", "State")
    add(
        row,
        "input",
        id="filter",
        type="search",
        placeholder="Find a field",
        aria_label="Find a field",
        aria_keyshortcuts="/",
    )
    add(add(row, "label"), "input", id="changed", type="checkbox").tail = " Only changed"
    add(pane, "div", id="watched", tabindex=0, role="group", aria_label="Watched expressions")
    add(pane, "div", id="state", tabindex=0, role="group", aria_label="Fields")
    bar = add(pane, "div", id="following", class_="row")
    _add_arrow(bar, "earlier", "Previous change", "p", "left")
    _add_arrow(bar, "later", "Next change", "n", "right")
    add(bar, "span", id="followed", role="status")
    add(bar, "span", id="matches")
    return pane


def _add_arrow(parent: Element, name: str, label: str, key: str, icon: str) -> None:
    button = add(parent, "button", id=name, type="button", aria_label=label, title=label, aria_keyshortcuts=key)
    add(add(button, "svg", class_="icon", viewBox="0 0 16 16", aria_hidden="true"), "path", d=_ICONS[icon])


def draw_figure(trace: TraceData) -> Element:
    """Draw all steps, without the styles that the page provides. A model without processes gets a narrow list."""
    figure = add(None, "figure")
    if not trace.system.refs:
        figure.append(_list_steps(trace))
        return figure
    if trace.intervals:
        figure.append(draw_intervals(trace.intervals, trace.conflict.positions if trace.conflict else ()))
    figure.append(draw_trace(trace, range(1, trace.length + 1), DIAGRAM_WIDTH, is_outline=True))
    for drawing in figure:
        drawing.remove(next(child for child in drawing if child.tag == "style"))
    return figure


def _list_steps(trace: TraceData) -> Element:
    steps = add(None, "ol", class_="steps")
    add(add(steps, "li", class_="step", data_step=0), "b", f"0  {format_headline(trace, 0)}")
    for step in trace.steps[1:]:
        number = step["number"]
        if number - 1 == trace.loop:
            add(steps, "li", LOOP_STARTS, class_="note")
        classes = ["step"]
        if is_fault(step):
            classes.append("fault")
        if trace.kind != "run" and (number == trace.length or (trace.loop is not None and number > trace.loop)):
            classes.append("wrong")
        item = add(steps, "li", class_=" ".join(classes), data_step=number)
        add(item, "b", f"{number}  {format_headline(trace, number)}")
        add(item, "span", name_changed_fields(trace, number))
    return steps
