"""Traversal of IR nodes."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache
from operator import is_not
from typing import Any

from .frozen import Node


def children(node: Node) -> list[Node]:
    """Return the direct children of a node, in field order."""
    nodes: list[Node] = []
    for value in map(vars(node).__getitem__, _parts(node.__match_args__)):
        if isinstance(value, Node):
            nodes.append(value)
        elif isinstance(value, tuple):
            nodes += [item for item in value if isinstance(item, Node)]
    return nodes


@cache
def _parts(fields: tuple[str, ...]) -> tuple[str, ...]:
    """Return the fields that can hold nodes. Skipping the other half pays off over a dozen passes."""
    return tuple(name for name in fields if name not in ("place", "type"))


def walk(*nodes: Node) -> Iterator[Node]:
    """Return these nodes and their descendants in pre-order."""
    found: list[Node] = []
    for node in nodes:
        below = getattr(node, "_descendants", None)
        if below is None:
            below = _descendants(node)
            object.__setattr__(node, "_descendants", below)  # dozens of analyses walk the same statements
        found.append(node)
        found += below
    return iter(found)


def _descendants(root: Node) -> list[Node]:
    found, todo = [], [root]
    while todo:
        node = todo.pop()
        found.append(node)
        own = node.__dict__
        for name in _parts(node.__match_args__)[::-1]:  # `children`, inlined for speed
            value = own[name]
            if type(value) is str:
                continue
            if isinstance(value, Node):
                todo.append(value)
            elif isinstance(value, tuple):
                for item in reversed(value):
                    if isinstance(item, Node):
                        todo.append(item)
    return found[1:]


def map_children[N: Node](node: N, change: Callable[[Any], Node]) -> N:
    """Return a node with each direct child replaced, in field order. If none changes, the node itself is returned."""
    changed: dict[str, object] = {}
    for name in _parts(node.__match_args__):
        old = vars(node)[name]
        if isinstance(old, Node):
            if (new := change(old)) is not old:
                changed[name] = new
        elif type(old) is tuple:
            items = tuple(change(item) if isinstance(item, Node) else item for item in old)
            if any(map(is_not, items, old, strict=False)):
                changed[name] = items
    return node.replaced(**changed) if changed else node
