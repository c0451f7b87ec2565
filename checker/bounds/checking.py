"""Check a protocol for a given time, within bounds that the search finds itself."""

from __future__ import annotations

import time
from collections.abc import Iterable
from dataclasses import replace

from ...models.language import Protocol
from ...traces import Source
from ..native.engine.memory import most_available
from ..problem import CompiledProblem, asking, compile_problem
from ..search import (
    INTERRUPTED,
    FinishedRun,
    Kept,
    Limits,
    NotSymmetric,
    Options,
    Progress,
    Result,
    Statistics,
    until_ended,
)
from .question import Question
from .search import Search
from .shrinking import shortened
from .swarm import require_possible
from .wider import Bounds

SECONDS = 10.0
"""For so long a protocol is checked unless told otherwise."""

PATIENCE = 50.0
"""Seconds more for the protocol's own bounds, for slow machines and large protocols; none if a time was given."""


def check_for(
    protocol: Protocol,
    seconds: float | None = None,
    *,
    properties: Iterable[str] | None = None,
    never: str | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    deadlock: bool = False,
    go_on: bool = False,
    any_messages: bool = True,
    limits: Limits | None = None,
    threads: int | None = None,
    cached: bool = True,
    seed: int = 0,
    cluster: str | None = None,
    progress: Progress = lambda statistics: None,
) -> Result:
    """Check a protocol for so many seconds, within wider and wider bounds: `check_for(Raft(), 60)`.

    Without a number these are ten, and up to a minute where it takes that to see every state within the given bounds.

    It explores every state within the given bounds, then raises one after the other; beside that it takes random walks
    within wide bounds. *Holds* means: in every state within the `parameters` of the result, which are at least those of
    the protocol; `coverage` tells what else was tried. A violation comes with the lowest parameters that were found to
    show it, which takes some seconds more. The search ends sooner if no higher bound could show more.

    Those on messages do not count in what is explored, if that can be; without `any_messages` they are bounds like any
    others. `limits` are those in memory and the start of the clock; `seed` draws other bounds and other walks; a
    `cluster`, named as in `Scale`, takes walks on all its cores; the rest is as in `check`, and so are the errors.
    """
    (protocol, names), without = asking(protocol, properties, never), tuple(without)
    kept, limits = Kept.of(begin), (limits or Limits()).begun()
    asked = compile_problem(protocol, names, deadlock=deadlock, without=without, begin=kept)
    options = _shared_out(Options(limits, deadlock, go_on, threads=threads, cached=cached))
    question = Question(asked.program, protocol, names, without, True, options, any_messages, kept, cluster)
    if cluster is not None:
        require_possible(cluster, protocol)
    found = _Check(asked, question, seed, seconds, progress).result()
    return shortened(found, protocol.parameters, replace(options, limits=Limits(), progress=progress), kept)


def _shared_out(options: Options) -> Options:
    """The options of each of those that work side by side: together they keep to the memory."""
    memory = (options.limits.memory or most_available()) // max(2, options.workers)
    return replace(options, limits=replace(options.limits, memory=memory))


class _Check:
    """A search from its beginning to its result."""

    def __init__(
        self, asked: CompiledProblem, question: Question, seed: int, seconds: float | None, progress: Progress
    ) -> None:
        self._asked = asked
        self._question = question
        self._seed = seed
        self._seconds = SECONDS if seconds is None else seconds
        self._patience = PATIENCE if seconds is None else 0.0
        self._since = question.options.limits.since or time.monotonic()
        self._progress = progress
        self._warnings: tuple[str, ...] = ()
        self._begin()

    def _begin(self) -> None:
        bounds = Bounds.of(self._asked.program, self._question.protocol, grows=self._question.begin is None)
        self._search = Search(self._question, bounds, self._seed, self._since + self._seconds, self._patience)

    def result(self) -> Result:
        """Search, and say what came of it."""
        ended = until_ended(self._run)
        best = self._search.found or self._search.best or self._nothing(ended)
        return replace(
            best,
            elapsed_seconds=time.monotonic() - self._since,
            coverage=self._search.coverage,
            warnings=(*best.warnings, *self._warnings, *self._search.warnings),
            interrupted=ended == INTERRUPTED,
            bounded=self._search.bounded,
        )

    def _run(self) -> None:
        try:
            self._search.run(self._look)
        except NotSymmetric as difference:
            # the user has not asked for symmetry, so that it is no fault of the model to have none
            self._warnings = (f"states were not merged under symmetry: {difference}",)
            self._question = replace(self._question, symmetry=False)
            self._begin()
            self._search.run(self._look)

    def _look(self) -> None:
        self._progress(Statistics(started=self._since, within=self._search.within))

    def _nothing(self, ended: str) -> Result:
        """The result of a search that was ended before anything was known."""
        why = ended or f"the time of {self._seconds + self._patience:g} s was over"
        return FinishedRun("native", self._asked.problem, Statistics(), (), why).result()
