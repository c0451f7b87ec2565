"""Swarm simulation: each core of a cluster gets its own bounds and seeds (Holzmann, Joshi and Groce, 2011)."""

from __future__ import annotations

import math
import sys
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import cached_property

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ...core import Limits, ModelFailed, Options, verify_and_explain
from ...core.run_kinds import WalkKind
from ...core.runs import Outcome, Walks
from ...frontend import compile_model
from ...runtime.cache import caching_on_disk
from ..perform import perform
from ..query import SearchQuery

LOST_WALKER = Diagnostic(
    "a worker of the cluster died and was replaced; its batch of walks is missing", Code.UNFINISHED_SEARCH, "cluster"
)


def validate_swarm(address: str, protocol: Protocol) -> None:
    """Raise `ModelError` if the protocol cannot be simulated on the cluster."""
    from ...engines.distributed.cluster import require_reachable  # deferred: it loads numpy

    require_reachable(address)
    processes = (cls for cluster in compile_model(protocol).clusters for cls in cluster.process.classes)
    if any(cls.__module__ == "__main__" for cls in (type(protocol), *processes)):
        what = "a model defined in the main script cannot be sent to a cluster"
        raise ModelError("not-importable", what, instead="move it to a separate module and import it")
    if "ray" in sys.modules and sys.modules["ray"].is_initialized():
        why = "the search starts subprocesses, which cannot inherit the connection"
        raise ModelError("connected", "Ray is already initialised", because=why, instead="call ray.shutdown() first")


def run_swarm(query: SearchQuery, walks: Iterable[Walks], end: float) -> Iterator[Outcome]:
    """Take walks on the query's cluster until `end`, and yield their outcomes. Raises: as `SearchQuery.evaluate`."""
    from ...engines.distributed.cluster import package_sources, ray_connection

    assert query.cluster is not None
    runs = (replace(walk, kind=WalkKind.ON_CLUSTER) for walk in walks)
    with package_sources() as sources, ray_connection(query.cluster, sources):
        from ...engines.distributed.cluster.workers import map_on_cluster

        for run, outcome in map_on_cluster(_RemoteQuery(query), runs, end):
            if outcome is None:
                yield Outcome(replace(run, shortfall=LOST_WALKER))
            elif outcome.detail:  # repeat the run here, so that its error points to the user's files
                _perform_walks(query, run, math.inf)
                raise outcome.detail
            else:
                yield _verify_locally(outcome)


def _perform_walks(query: SearchQuery, run: Walks, end: float) -> Outcome:
    options = replace(query.options, threads=1, focus=run.focus or query.options.focus)
    return perform(replace(query, options=options), run, end)


class _RemoteQuery:
    """A picklable query. The worker recompiles the IR."""

    def __init__(self, query: SearchQuery) -> None:
        self._protocol = query.protocol
        self._selection = query.properties, query.without, query.symmetry
        self._switches = query.options.deadlock, query.options.go_on
        self._cached = query.options.cached
        self._begin = query.begin
        self._known = query.options.known_assertion

    @cached_property
    def _query(self) -> SearchQuery:
        options = Options(Limits(), *self._switches, cached=self._cached, known_assertion=self._known)
        return SearchQuery(compile_model(self._protocol), self._protocol, *self._selection, options, begin=self._begin)

    def __call__(self, run: Walks, end: float, memory: int) -> Outcome:
        query = replace(self._query, options=replace(self._query.options, limits=Limits(memory=memory)))
        try:
            with caching_on_disk(self._cached):
                return _perform_walks(query, run, end)
        except ModelFailed as error:
            return Outcome(run, detail=error)


def _verify_locally(outcome: Outcome) -> Outcome:
    if outcome.result is None:
        return outcome
    violations = tuple(
        replace(violation, found=violation.found and verify_and_explain(violation.found))
        for violation in outcome.result.violations
    )
    return replace(outcome, result=replace(outcome.result, violations=violations))
