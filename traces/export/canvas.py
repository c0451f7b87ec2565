"""SVG helpers: escaped elements, a palette for light and dark themes, and text metrics."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Iterator
from textwrap import wrap
from xml.etree import ElementTree

from ..display.model_values import printable

Element = ElementTree.Element

CHAR_WIDTH = 6.65
"""Character width in pixels. A monospace font allows layout without a browser."""

LINE_HEIGHT = 15

PALETTE = """
.quorate { --paper: #ffffff; --ink: #1b1f24; --faint: #59636e; --rule: #c5ccd3; --box: #f6f8fa;
  --message: #0550ae; --lost: #8a5300; --fault: #fff4d6; --wrong: #b3141d; --wrong-box: #ffebe9; --good: #116329; }
@media (prefers-color-scheme: dark) {
  .quorate { --paper: #0d1117; --ink: #e6edf3; --faint: #9da7b1; --rule: #444c56; --box: #1b222b;
    --message: #79b8ff; --lost: #e3b341; --fault: #3a2d0c; --wrong: #ff8f87; --wrong-box: #3d1418; --good: #7ee787; } }
@media print {
  .quorate { --paper: #ffffff; --ink: #000000; --faint: #444444; --rule: #999999; --box: #ffffff;
    --message: #0550ae; --lost: #8a5300; --fault: #ffffff; --wrong: #b3141d; --wrong-box: #ffffff; --good: #116329; } }
svg.quorate { background: var(--paper); color: var(--ink); }
svg.quorate text { font: 11px ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; fill: var(--ink); }
"""
"""Colours by purpose. Pairs used together have a contrast ratio of at least 4.5 (WCAG 2 AA)."""


def add(parent: Element | None, tag: str, text: str = "", **attributes: object) -> Element:
    """Create an element under `parent`: `add(svg, "text", "term 0 -> 1", x=4, class_="change")`."""
    named = {name.rstrip("_").replace("_", "-"): _format_attribute(value) for name, value in attributes.items()}
    element = Element(tag, named) if parent is None else ElementTree.SubElement(parent, tag, named)
    if text:
        element.text = printable(text)
    return element


def create_svg(width: float, height: float, title: str, style: str = "") -> Element:
    """Create an empty SVG of the given pixel size, with `title` as its accessible label."""
    svg = add(None, "svg", xmlns="http://www.w3.org/2000/svg", class_="quorate", role="img", aria_label=title)
    for name, value in (
        ("width", width),
        ("height", height),
        ("viewBox", f"0 0 {_format_attribute(width)} {_format_attribute(height)}"),
    ):
        svg.set(name, _format_attribute(value))
    add(svg, "title", title)
    svg[-1].tail = "\n"
    add(svg, "style").text = PALETTE + style
    return svg


def to_markup(element: Element) -> str:
    """Serialise an element as ASCII, so that the file's encoding does not matter."""
    text: bytes = ElementTree.tostring(element, "us-ascii", xml_declaration=False)
    return text.decode() + "\n"


def embed_image(svg: str, alt: str) -> Element:
    """Wrap an SVG in an `img` element. Untrusted notebooks strip scripts and inline SVG but keep images."""
    data = b64encode(svg.encode()).decode()
    return add(None, "img", src=f"data:image/svg+xml;base64,{data}", alt=alt, style="max-width:100%")


def wrap_lines(text: str, characters: int, limit: int) -> Iterator[str]:
    """Wrap text with a hanging indent, truncating it with `…` after `limit` lines."""
    margin = " " * (len(text) - len(text.lstrip()))
    words = (_split_call(word, characters - len(margin) - 2) for word in printable(text).split(" "))
    wrapped = wrap(" ".join(words), characters, subsequent_indent=f"{margin}  ", break_on_hyphens=False) or [""]
    yield from (
        wrapped[:limit]
        if len(wrapped) <= limit
        else [*wrapped[: limit - 1], f"{wrapped[limit - 1][: characters - 1]}…"]
    )


def _split_call(word: str, characters: int) -> str:
    """Put a space into a word that is too long for a line, after `(` or `=`, so that no name is cut in two."""
    end = max(word.rfind("(", 0, characters), word.rfind("=", 0, characters)) + 1
    if len(word) <= characters or not end:
        return word
    return f"{word[:end]} {_split_call(word[end:], characters)}"


def _format_attribute(value: object) -> str:
    return f"{value:.1f}".removesuffix(".0") if isinstance(value, float) else printable(str(value))
