"""The explorer page: the trace viewer plus controls for choosing steps."""

from __future__ import annotations

from collections.abc import Sequence

from ....traces.export.canvas import Element, add
from ....traces.export.page.document import build_command, embed_json, read_asset, render_document
from ....traces.export.page.layout import VIEWER_SCRIPTS, Tab, build_viewer, read_viewer_css

_NAVIGATION = (
    ("back", "Undo", "b"),
    ("random", "Random step", "r"),
    ("message", "Next message", "m"),
    ("again", "Restart", ""),
)
"""Id, caption and keyboard shortcut of each navigation button."""

_FORMATS = (("json", "Save as a trace"), ("svg", "as SVG"), ("html", "as HTML"))


def render_explorer_page(command: str, properties: Sequence[str], has_messages: bool) -> str:
    """Render the page. `command` is the command line that started the explorer."""
    tabs = [
        Tab("enabled", "Enabled steps", _build_enabled_steps()),
        Tab("disabled", "Disabled steps", [add(None, "ul", id="refusals", class_="entries")]),
        Tab(
            "properties",
            "Properties",
            [add(None, "p", id="verdicts-about"), add(None, "ul", id="verdicts", class_="entries")],
        ),
        Tab("search", "Search", _build_search(properties)),
    ]
    main = add(None, "main")
    main.append(build_viewer(tabs, [Tab("share", "Share", _build_sharing())], controls=[_build_buttons(has_messages)]))
    main.append(_build_problem())
    return render_document(
        command,
        [main, embed_json("explorer", {"command": command})],
        [*VIEWER_SCRIPTS, "requests.js", "walk.js", "search.js", "moves.js"],
        read_viewer_css() + read_asset("explore.css"),
        "connect-src 'self'",
    )


def _build_buttons(has_messages: bool) -> Element:
    row = add(None, "div", id="walking", class_="row")
    for name, caption, key in _NAVIGATION:
        if has_messages or name != "message":
            add(row, "button", caption, id=name, type="button", **({"aria_keyshortcuts": key} if key else {}))
    return row


def _build_enabled_steps() -> list[Element]:
    starts = add(None, "details", id="other-starts", hidden="")
    add(starts, "summary", "Other initial states")
    add(starts, "ol", id="starts", class_="moves")
    return [add(None, "p", id="remarks"), add(None, "ol", id="choices", class_="moves"), starts]


def _build_search(properties: Sequence[str]) -> list[Element]:
    select = add(None, "select", name="property")
    add(select, "option", "any property", value="")
    for name in properties:
        add(select, "option", name, value=name)
    expression = add(None, "input", type="text", name="state", required="", spellcheck="false")
    outcome = add(None, "div", id="outcome")
    add(outcome, "pre", id="found", role="status")
    rerun = build_command(id="rerun")
    rerun.set("hidden", "")
    return [
        _build_form("violation", "The nearest violation of", select),
        _build_form("reach", "The nearest state in which", expression),
        outcome,
        rerun,
    ]


def _build_form(name: str, caption: str, field: Element) -> Element:
    form = add(None, "form", id=name)
    label = add(form, "label")
    add(label, "span", caption)
    label.append(field)
    add(form, "button", "Search")
    return form


def _build_sharing() -> list[Element]:
    links = [add(None, "a", caption, class_="keep button", data_format=form, download="") for form, caption in _FORMATS]
    return [add(None, "p", "To open this walk on another machine:"), build_command(id="command"), *links]


def _build_problem() -> Element:
    banner = add(None, "div", id="problem", role="alert", hidden="")
    add(banner, "pre", id="said")
    add(banner, "button", "Restart the walk", id="start-over", type="button")
    add(banner, "button", "Dismiss", id="dismiss", type="button")
    banner.append(build_command(id="resume"))
    return banner
