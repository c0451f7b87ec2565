"""Traversal of IR nodes."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from .frozen import Node


def children(node: Node) -> list[Node]:
    """Return the direct children of a node, in field order."""
    nodes: list[Node] = []
    for value in map(vars(node).__getitem__, _parts(node.__match_args__)):
        if isinstance(value, Node):
            nodes.append(value)
        elif isinstance(value, tuple):
            nodes += [each for each in value if isinstance(each, Node)]
    return nodes


@cache
def _parts(fields: tuple[str, ...]) -> tuple[str, ...]:
    """Return the fields that can hold nodes. Skipping the other half pays off over a dozen passes."""
    return tuple(name for name in fields if name not in ("place", "type"))


def walk(*nodes: Node) -> Iterator[Node]:
    """Yield these nodes and their descendants in pre-order."""
    todo = list(reversed(nodes))
    while todo:
        node = todo.pop()
        yield node
        todo += reversed(children(node))
