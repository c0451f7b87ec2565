"""Breadth-first traversal of a small graph that is computed on demand."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator


class BreadthFirst[T]:
    """An iterable of the starts, then of each other reachable node once, nearest first.

    A node is expanded only when the next one is requested, so the caller can stop at a goal or a limit. Nodes with
    equal keys count as one; by default a node is its own key.
    """

    def __init__(
        self,
        starts: Iterable[T],
        successors: Callable[[T], Iterable[T]],
        key: Callable[[T], Hashable] | None = None,
    ) -> None:
        self._successors, self._key = successors, key
        self._queue = list(starts)
        self._parents: dict[Hashable, T | None] = dict.fromkeys(map(key, self._queue) if key else self._queue)

    @property
    def discovered(self) -> int:
        """The number of nodes found so far, including those that are not yet yielded."""
        return len(self._parents)

    def __iter__(self) -> Iterator[T]:
        parents, key = self._parents, self._key
        for node in self._queue:  # grows while it is read
            yield node
            for after in self._successors(node):
                if (identity := key(after) if key else after) not in parents:
                    parents[identity] = node
                    self._queue.append(after)

    def path_to(self, node: T) -> list[T]:
        """Return a shortest path from a start to a discovered node."""
        path = [node]
        while (parent := self._parents[self._key(path[-1]) if self._key else path[-1]]) is not None:
            path.append(parent)
        return path[::-1]
