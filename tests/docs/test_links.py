"""Check that relative links resolve and that the documentation lists every page and public name."""

from __future__ import annotations

import re
import runpy
from collections import Counter
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path
from urllib.parse import unquote

import pytest
from markdown_it import MarkdownIt
from markdown_it.token import Token

ROOT = Path(__file__).parents[2]
FOLDERS = ("docs", "tests", "benchmarks", "checker")
PAGES = sorted([*ROOT.glob("*.md"), *(page for folder in FOLDERS for page in (ROOT / folder).rglob("*.md"))])
REFERENCE = sorted((ROOT / "docs/reference").glob("*.md"))
ENTRIES = runpy.run_path(str(ROOT / "docs/extensions/entries.py"))


@cache
def tokens(page: Path) -> list[Token]:
    return MarkdownIt("commonmark").enable("table").parse(page.read_text())


def links(page: Path) -> Iterator[str]:
    """Yield the relative link and image targets of a page."""
    for token in (child for each in tokens(page) for child in each.children or ()):
        target = token.attrGet("href") or token.attrGet("src")
        if target and "://" not in str(target):
            yield unquote(str(target))


@cache
def headings(page: Path) -> set[str]:
    """Return the heading anchors that GitHub and GitLab generate for a page."""
    texts = (
        following.children
        for one, following in zip(tokens(page), tokens(page)[1:], strict=False)
        if one.type == "heading_open"
    )
    names, seen = set(), Counter[str]()
    for text in texts:
        words = "".join(child.content for child in text or ()).lower()
        name = re.sub(r"[^\w\- ]", "", words).replace(" ", "-")
        names.add(f"{name}-{seen[name]}" if seen[name] else name)
        seen[name] += 1
    return names


def resolves(page: Path, target: str) -> bool:
    path, _, heading = target.partition("#")
    found = (page.parent / path).resolve() if path else page
    return found.is_relative_to(ROOT) and found.exists() and (not heading or heading in headings(found))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_links_resolve(page: Path) -> None:
    assert [target for target in links(page) if not resolves(page, target)] == []


def test_broken_links_are_detected() -> None:
    readme = ROOT / "README.md"
    assert resolves(readme, "docs/language.md#domains")
    assert not resolves(readme, "docs/language.md#a-last-model")
    assert not resolves(readme, "docs/nothing.md")
    assert not resolves(readme, "../elsewhere.md")


def test_indexes_link_to_every_page() -> None:
    indexes = [ROOT / "docs/index.md", ROOT / "docs/protocols/README.md"]
    linked = {(index.parent / target).resolve() for index in indexes for target in links(index)}
    assert {page for page in PAGES if page.is_relative_to(ROOT / "docs")} - linked == {indexes[0]}


@pytest.mark.parametrize("page", REFERENCE, ids=lambda page: page.stem)
def test_reference_tables_match_docstrings(page: Path) -> None:
    text = page.read_text()
    assert text == ENTRIES["written"](text), "regenerate with python docs/extensions/entries.py"


PUBLIC = ("quorate.models.language", "quorate.checker", "quorate.traces", "quorate.testing", "quorate.logs")


@pytest.mark.parametrize("module", PUBLIC)
def test_reference_lists_every_public_name(module: str) -> None:
    marks = [mark for page in REFERENCE for mark in ENTRIES["MARK"].finditer(page.read_text())]
    documented = [name for mark in marks if mark[1] == module for name in mark[2].split()]
    assert sorted(documented) == sorted(import_module(module).__all__)


def test_reference_lists_every_invariant() -> None:
    marks = ENTRIES["MARK"].finditer((ROOT / "docs/reference/invariants.md").read_text())
    documented = {name for mark in marks for name in ENTRIES["properties"](mark[1])}
    assert documented == {name for name in import_module("quorate.invariants").__all__ if name.islower()}
