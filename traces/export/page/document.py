"""HTML documents with inline scripts and styles, and a content security policy that allows only those."""

from __future__ import annotations

import json
from base64 import b64encode
from collections.abc import Iterable, Sequence
from hashlib import sha256
from importlib import resources
from xml.etree import ElementTree

from ...errors import Json
from ..canvas import PALETTE, Element, add


def render_document(
    title: str, body: Iterable[Element], scripts: Sequence[str], styles: str = "", policy: str = ""
) -> str:
    """Render a page with escaped content.

    `scripts` names files in this package, `styles` is extra CSS, and `policy` holds extra CSP directives.
    """
    code = "\n".join(map(read_asset, ("dom.js", *scripts)))
    rules = PALETTE + read_asset("page.css") + styles
    page = add(None, "html", lang="en", class_="quorate")
    head = add(page, "head")
    add(head, "meta", charset="utf-8")
    allowed = f"default-src 'none'; script-src {_hash(code)}; style-src {_hash(rules)}; img-src data:; {policy}"
    # The policy applies only to the elements after it.
    add(head, "meta", http_equiv="Content-Security-Policy", content=allowed.strip("; "))
    add(head, "meta", name="viewport", content="width=device-width, initial-scale=1")
    add(head, "meta", name="color-scheme", content="light dark")
    add(head, "link", rel="icon", href="data:,")  # Suppress the favicon request.
    add(head, "title", title)
    add(head, "style").text = rules
    add(page, "body").extend(body)
    add(page[-1], "script").text = code
    return f"<!doctype html>\n{to_html(page)}\n"


def to_html(element: Element) -> str:
    """Serialise an element as HTML."""
    return ElementTree.tostring(element, "unicode", method="html")


def read_asset(name: str) -> str:
    """Read a file from this package."""
    return resources.files(__package__).joinpath(name).read_text(encoding="utf-8")


def embed_json(name: str, content: Json) -> Element:
    """Embed JSON in a script element, escaped so that it cannot close the element."""
    text = json.dumps(content, separators=(",", ":"))
    for character in "<>&":
        text = text.replace(character, f"\\u{ord(character):04x}")
    element = add(None, "script", type="application/json", id=name)
    element.text = text
    return element


def build_command(command: str = "", **attributes: object) -> Element:
    """Build a command with a button that copies it."""
    box = add(None, "div", class_="command")
    add(box, "code", command, **attributes)
    add(box, "button", "Copy", type="button", class_="copy", aria_live="polite")
    return box


def _hash(text: str) -> str:
    return f"'sha256-{b64encode(sha256(text.encode()).digest()).decode()}'"
