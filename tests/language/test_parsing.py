"""Thread safety of parsing."""

from __future__ import annotations

import ast
import gc
import inspect
from collections.abc import Iterator

import pytest

from quorate.models.language.parsing import parse_python


@pytest.fixture
def collections() -> Iterator[list[str]]:
    """Make garbage collections frequent and record them. Each one allows a thread switch."""
    seen: list[str] = []

    def note(phase: str, info: object) -> None:
        seen.append(phase)

    usual = gc.get_threshold()
    gc.callbacks.append(note)
    gc.set_threshold(100)
    yield seen
    gc.set_threshold(*usual)
    gc.callbacks.remove(note)


def test_garbage_is_not_collected_during_parsing(collections: list[str]) -> None:
    text = inspect.getsource(ast)
    ast.parse(text)
    assert collections, "plain ast.parse must trigger collections"
    collections.clear()
    tree = parse_python(text)
    assert len(collections) <= 2, "at most one collection, after parsing"
    assert gc.isenabled()
    assert ast.dump(tree) == ast.dump(ast.parse(text))


def test_syntax_error_restores_the_collector_and_releases_the_lock() -> None:
    with pytest.raises(SyntaxError):
        parse_python("a +")
    assert gc.isenabled()
    assert ast.dump(parse_python("a + 1", mode="eval")) == ast.dump(ast.parse("a + 1", mode="eval"))
