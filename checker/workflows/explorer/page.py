"""The explorer page: the trace viewer plus controls for choosing steps."""

from __future__ import annotations

from collections.abc import Sequence

from ....traces.export.canvas import Element, add
from ....traces.export.page import build_viewer, render_document
from ....traces.export.page.document import embed_json, read_asset
from ....traces.export.picture.diagram import read_diagram_css

_NAVIGATION = (
    ("back", "Back", "b"),
    ("random", "Random step", "r"),
    ("message", "Next message", "m"),
    ("again", "Restart", ""),
)
"""Id, caption and keyboard shortcut of each navigation button."""

_LISTS = (("starts", "Other initial states"), ("refusals", "Disabled steps"), ("verdicts", "Properties"))

_FORMATS = (("json", "Save as a trace"), ("svg", "as SVG"), ("html", "as HTML"))


def render_explorer_page(command: str, properties: Sequence[str], has_messages: bool) -> str:
    """Render the page. `command` is the command line that started the explorer."""
    main = add(None, "main")
    main.extend(build_viewer([]))
    header, state = main.find("header/div"), main.find(".//div[@class='state']")
    assert header is not None
    assert state is not None
    header[:] = _build_downloads()
    state[1:1] = [*_build_detail_lists(), _build_search_forms(properties), _build_step_list(has_messages)]
    parts = [main, embed_json("explorer", {"command": command})]
    return render_document(
        command,
        parts,
        ["viewer.js", "explore.js"],
        read_diagram_css() + read_asset("explore.css"),
        "connect-src 'self'",
    )


def _build_downloads() -> list[Element]:
    links = [add(None, "a", caption, class_="keep", data_format=form, download="") for form, caption in _FORMATS]
    return [*links, add(None, "code", id="command")]


def _build_step_list(has_messages: bool) -> Element:
    section = add(None, "section", aria_labelledby="further")
    add(section, "h3", "Enabled steps", id="further", tabindex=-1)
    buttons = add(section, "div", class_="buttons")
    for name, caption, key in _NAVIGATION:
        if has_messages or name != "message":
            add(buttons, "button", caption, id=name, type="button", **({"aria_keyshortcuts": key} if key else {}))
    add(section, "p", id="said", role="status")
    add(section, "p", id="remarks")
    add(section, "ol", id="choices")
    return section


def _build_detail_lists() -> list[Element]:
    lists = []
    for name, caption in _LISTS:
        lists.append(add(None, "details"))
        add(add(lists[-1], "summary", f"{caption}: "), "span", id=f"{name}-about")
        add(lists[-1], "ul", id=name)
    return lists


def _build_search_forms(properties: Sequence[str]) -> Element:
    section = add(None, "details")
    add(section, "summary", "Search from here")
    form = add(section, "form", id="violation")
    select = add(add(form, "label", "The nearest violation of "), "select", name="property")
    add(select, "option", "any property", value="")
    for name in properties:
        add(select, "option", name, value=name)
    add(form, "button", "Search")
    form = add(section, "form", id="reach")
    add(add(form, "label", "The nearest state in which "), "input", name="state", required="", spellcheck="false")
    add(form, "button", "Search")
    add(section, "button", "Stop", id="stop", type="button", hidden="")
    add(section, "pre", id="found", role="status")
    return section
