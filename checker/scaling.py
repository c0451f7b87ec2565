"""Where a check keeps its states if one process and its memory are not enough: checkpoints, a disk, a cluster."""

from __future__ import annotations

import hashlib
import tempfile
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace
from functools import partial
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path

from ..models.language import ModelError
from .cluster.connection import Placement, require_reachable
from .cluster.envoy import Envoy
from .engines import Engine, explorer, run_by
from .ir.printer import show
from .native.shards import Checkpoints, Hire, LocalCrew, ShardedExplorer
from .native.shards.checkpoints import unusable
from .problem import CompiledProblem
from .search import Options, Result, Scale
from .unbounded import freely_if_possible, has_messages


def check_at(scale: Scale, engine: Engine, asked: CompiledProblem, options: Options, *, any_messages: bool) -> Result:
    """Explore by shards. Errors: as `check`."""
    if engine == "reference":
        what = "the reference engine has neither checkpoints nor a disk nor a cluster"
        raise ModelError("not-scalable", what, instead="leave out --engine")
    hire, disk = _hire(scale, options), _disk(scale)
    options = replace(options, sharded=True, brief=bool(scale.cluster))
    with _checkpoints(scale, _question(asked, options, any_messages)) as checkpoints:

        def run(compiled: CompiledProblem, bounded: str = "") -> Result:
            if checkpoints:
                checkpoints.bounded = bounded
            native = partial(ShardedExplorer, hire=hire, checkpoints=checkpoints, disk=disk)
            return run_by("native", compiled, options, explorer, native).result()

        known = checkpoints.bounded if checkpoints else ""
        return freely_if_possible(asked, run, options, known) if any_messages else run(asked)


def _disk(scale: Scale) -> Path | None:
    """The folder for what outgrows the memory; on a cluster it need not be there for the driver."""
    folder = Path(scale.disk) if scale.disk else None
    if folder is None or scale.cluster:
        return folder
    try:
        folder.mkdir(parents=True, exist_ok=True)
        tempfile.TemporaryFile(dir=folder).close()
    except OSError as error:
        raise unusable(folder, error) from error
    return folder


def _checkpoints(scale: Scale, question: dict[str, str]) -> AbstractContextManager[Checkpoints | None]:
    return (
        Checkpoints.opened(Path(scale.checkpoint), question, resume=scale.resume) if scale.checkpoint else nullcontext()
    )


def _hire(scale: Scale, options: Options) -> Hire:
    if scale.cluster is None:
        return partial(LocalCrew, scale.shards or 1)
    require_reachable(scale.cluster)
    return partial(Envoy, Placement(scale.cluster, scale.shards, options.threads, options.cached))


def _question(asked: CompiledProblem, options: Options, any_messages: bool) -> dict[str, str]:
    """All that a result depends on, in the words in which a difference is told."""
    problem, text = asked.problem, show(asked.program)
    switches = {"--deadlock": options.deadlock, "--all": options.go_on}
    return {
        "the version of quorate": _version(),
        "the model": f"{asked.program.name} (digest {hashlib.sha256(text.encode()).hexdigest()[:16]})",
        **{f"the parameter {name}": str(value) for name, value in problem.system.protocol.parameters.items()},
        "what is checked": ", ".join(p.name for p in problem.judge.properties) or "no property",
        "what is left out": ", ".join(sorted(problem.system.without)) or "no step",
        "symmetry": ", ".join(problem.symmetry.names) or "off",
        "the number of messages": "any" if any_messages and has_messages(asked.program) else "bounded (--exactly)",
        **{name: "given" if given else "not given" for name, given in switches.items()},
    }


def _version() -> str:
    try:
        return version("quorate")
    except PackageNotFoundError:
        return "one that is not installed"
