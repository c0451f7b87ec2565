"""Sharded search, with checkpoints, disk storage or a cluster."""

from __future__ import annotations

import tempfile
from contextlib import AbstractContextManager, closing, nullcontext
from dataclasses import replace
from functools import partial
from pathlib import Path

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ...core import FinishedRun, Options, Scale, SearchResult, Stop
from ...engines.distributed import (
    SHARD_KERNELS,
    Checkpoints,
    LevelStore,
    LocalShardGroup,
    ShardedExplorer,
    ShardGroupFactory,
)
from ...engines.distributed.checkpoints import unusable_folder_error
from ...engines.distributed.cluster.connection import Placement, require_reachable
from ...engines.distributed.cluster.proxy import RayProxy
from ...engines.native.base.model import NativeModel
from ..exhaustive import Engine, make_reference_explorer, run_on_engine
from ..network_levels import check_unbounded_with_fallback
from ..problem import CompiledProblem
from ..unbounded_network import has_messages
from .identity import installed_release, layout_identity, search_identity
from .upgrade import LAYOUT_WARNING, UPGRADE_WARNING, judge_stored


def explore_sharded(
    scale: Scale, engine: Engine, original: CompiledProblem, options: Options, *, any_messages: bool
) -> SearchResult:
    """Explore a state space in shards. Raises: as `check`."""
    if engine == "reference":
        what = "the reference engine does not support checkpoints, disk storage or clusters"
        raise ModelError("not-scalable", what, instead="remove --engine")
    factory = _shard_factory(scale, options)
    disk = _prepare_disk(scale)
    options = replace(options, sharded=True, brief=bool(scale.cluster))
    with _open_checkpoints(scale, original, options, any_messages) as checkpoints:

        def run(compiled: CompiledProblem, options: Options, bounded: str = "") -> SearchResult:
            own = None if options.is_auxiliary else checkpoints
            if own:
                own.bounded = bounded
            with closing(LevelStore(factory, own, disk)) as store:
                finished = _search(compiled, options, store)
            result = finished.result()
            return replace(result, warnings=(*result.warnings, *_migration_warnings(checkpoints)))

        fallback_reason = checkpoints.bounded if checkpoints else ""
        if any_messages:
            return check_unbounded_with_fallback(original, run, options, fallback_reason)
        return run(original, options)


def _search(compiled: CompiledProblem, options: Options, store: LevelStore) -> FinishedRun:
    """Run one search, with new code and a new explorer each time that it outgrows its slots."""
    latest: ShardedExplorer | None = None

    def native(model: NativeModel, options: Options) -> ShardedExplorer:
        nonlocal latest
        if store.checkpoints:
            store.checkpoints.layout = layout_identity(compiled.program, model)
        latest = ShardedExplorer(model, options, store, latest.findings if latest else ())
        return latest

    finished = run_on_engine("native", compiled, options, make_reference_explorer, native, kernels=SHARD_KERNELS)
    if latest is None or finished.statistics is store.statistics or not store.ledger.levels:
        return finished
    # It was stopped while the new code was compiled, and still has its levels.
    stop = Stop(finished.ended.removesuffix(" before the first state"), finished.ended.reason)
    return replace(finished, statistics=store.statistics, findings=latest.findings, ended=stop, usage=latest.usage)


def _prepare_disk(scale: Scale) -> Path | None:
    """Create and test the spill folder, except on a cluster, where only the workers need it."""
    folder = Path(scale.disk) if scale.disk else None
    if folder is None or scale.cluster:
        return folder
    try:
        folder.mkdir(parents=True, exist_ok=True)
        tempfile.TemporaryFile(dir=folder).close()
    except OSError as error:
        raise unusable_folder_error(folder, error) from error
    return folder


def _open_checkpoints(
    scale: Scale, original: CompiledProblem, options: Options, any_messages: bool
) -> AbstractContextManager[Checkpoints | None]:
    if not scale.checkpoint:
        return nullcontext()
    identity = search_identity(
        original.program, original.problem, options, any_messages and has_messages(original.program)
    )
    upgrade = partial(judge_stored, original.program, identity)
    folder = Path(scale.checkpoint)
    return Checkpoints.opened(folder, identity, resume=scale.resume, upgrade=upgrade, release=installed_release())


def _migration_warnings(checkpoints: Checkpoints | None) -> tuple[Diagnostic, ...]:
    if checkpoints is None or checkpoints.recomputed is None:
        return ()
    if checkpoints.archive:
        text = UPGRADE_WARNING.format(folder=checkpoints.archive)
    else:
        text = LAYOUT_WARNING
    return (Diagnostic(text, Code.RECOMPUTED_CHECKPOINT),)


def _shard_factory(scale: Scale, options: Options) -> ShardGroupFactory:
    if scale.cluster is None:
        return partial(LocalShardGroup, scale.shards or 1)
    require_reachable(scale.cluster)
    return partial(RayProxy, Placement(scale.cluster, scale.shards, options.threads, options.cached))
