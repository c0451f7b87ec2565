"""Trace reconstruction without parent pointers.

A backward pass finds the states of each level that lead to the violation. A forward pass always takes the first step to
one of them. This yields the lexicographically first shortest path, as the reference engine does.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

import numpy as np

from ...core import SelfCheckFailed
from ..native.base.model import disagreement_error
from .group import ShardGroup
from .history import CompletedLevel
from .messages import UnconfirmedViolation
from .oracle import ReferenceOracle
from .rows import Rows
from .shard import Shard, smallest_fingerprints

_ANY_VIOLATION = np.empty(0, np.int64)


@dataclass(frozen=True)
class TraceBuilder:
    """Trace builder over completed levels. `poll` may raise to cancel.

    `shortest` is false if deeper states may have subsumed shallower ones.
    """

    group: ShardGroup
    oracle: ReferenceOracle
    levels: Sequence[CompletedLevel]
    shortest: bool
    poll: Callable[[], None]

    def explain(self, suspect: UnconfirmedViolation) -> None:
        """Report all violations one step past the last level.

        Raises: `StopSearch`, `NotReducible`, `SelfCheckFailed`.
        """
        while self.levels and len(culprits := self._leading_to(self.levels[-1], _ANY_VIOLATION)):
            cone = [culprits]
            for level in reversed(self.levels[:-1]):
                cone.append(self._leading_to(level, cone[-1]))
            self._report(list(self._first_path(cone[::-1])))
        if left := self.oracle.confirm(suspect):
            raise SelfCheckFailed(f"the machine code could not reproduce its violation of {left.name}")

    def _leading_to(self, level: CompletedLevel, targets: Rows) -> Rows:
        """Return the fingerprints of the predecessors of `targets` in `level`."""
        answers = self.group.each(Shard.find_predecessors, level.segments, self.oracle.goals(), targets)
        unsure = (words for _, some in answers for words in some)
        others = [self.oracle.fingerprint(words) for words in unsure if self._leads(words, targets)]
        return smallest_fingerprints([np.array(others, np.int64), *(predecessors for predecessors, _ in answers)])

    def _leads(self, words: list[int], targets: Rows) -> bool:
        self.poll()
        if len(targets):
            return self._step_to(words, targets) is not None
        return self.oracle.confirm(UnconfirmedViolation(words, with_steps=True)) is not None

    def _step_to(self, words: list[int] | None, targets: Rows) -> list[int] | None:
        """Return the first successor that is in `targets`."""
        states, fingerprints, _ = self.oracle.successors(words, self.poll)
        hits = states[targets.searchsorted(fingerprints) < targets.searchsorted(fingerprints, "right")]
        return hits[0].tolist() if len(hits) else None

    def _first_path(self, cone: Sequence[Rows]) -> Iterator[list[int]]:
        words = None
        for targets in cone:
            words = self._step_to(words, targets)
            if words is None:
                raise SelfCheckFailed("the reference engine cannot replay the path that the machine code found")
            yield words

    def _report(self, path: list[list[int]]) -> None:
        model = self.oracle.model
        if not self._leads(path[-1], _ANY_VIOLATION):
            raise disagreement_error("a violation", "none", model.code.decode(path[-1]))
        for finding in list(self.oracle.findings_after(path[-1])):
            self.oracle.findings.report(replace(finding, shortest=self.shortest), partial(map, model.canonical, path))
