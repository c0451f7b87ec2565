"""Searches from the end of a walk, run as `quorate check` in a cancellable subprocess."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ....models.language.never import NEVER_PREFIX
from ....traces.display.model_values import format_bounds
from ...runtime.supervisor import SpawnedWorker, describe_exit
from .service import ExplorerService

POLL_SECONDS = 0.1

GRACE_SECONDS = 5.0

TIME_LIMIT = "1m"


class SearchLauncher:
    """Manager of `quorate check` subprocesses.

    `model` holds the arguments that select the model, and `command` is the command line of the explorer.
    """

    def __init__(self, service: ExplorerService, model: Sequence[str], command: str) -> None:
        self._command = command
        self._service = service
        self._model = tuple(model)
        self._running: set[SpawnedWorker] = set()

    def search(self, query: Mapping[str, str], is_connected: Callable[[], bool]) -> dict[str, str]:
        """Search for the nearest violation, optionally of one `property`, or for a state that satisfies `state`.

        Return a summary (`said`), the equivalent `command`, and the resulting `walk`, empty if nothing was found.
        The search has the bounds of the page, since with lower ones it could miss the nearest state.
        """
        name, text = self._service.export(query["walk"], "json")
        bounds = [
            argument for bound, value in self._service.capacities.items() for argument in ("-p", f"{bound}={value}")
        ]
        limits = ["--exactly", "--time-limit", TIME_LIMIT]
        arguments = ["check", *self._model, "--from", name, *bounds, *limits, *_build_goal_options(query)]
        with TemporaryDirectory() as folder:
            file = Path(folder, name)
            file.write_text(text, encoding="utf-8")
            resolved = [str(file) if argument == name else argument for argument in arguments]
            output, errors = self._run_command([*resolved, "--format", "json"], Path(folder), is_connected)
        summary = self._summarise(json.loads(output)) if output else {"said": errors, "walk": ""}
        saving = f"{self._command} {shlex.join(['--walk', query['walk'], '--output', name])}"
        return {"command": f"{saving} && {shlex.join(['quorate', *arguments])}", **summary}

    def stop_all(self) -> None:
        """Stop all running searches."""
        for process in tuple(self._running):
            _stop(process)

    def _run_command(self, arguments: list[str], folder: Path, is_connected: Callable[[], bool]) -> tuple[str, str]:
        """Run quorate and return its stdout and stderr."""
        files = folder / "output", folder / "complaints"
        with files[0].open("wb") as output, files[1].open("wb") as errors:
            worker = SpawnedWorker("quorate.checker.__main__:main", *arguments, stdout=output, stderr=errors)
        self._running.add(worker)
        try:
            while is_connected() and worker.wait(POLL_SECONDS) is None:
                pass
        finally:
            _stop(worker)
            self._running.discard(worker)
        if (status := worker.wait() or 0) < 0:
            return "", f"inconclusive: the search process died ({describe_exit(status)})"
        return files[0].read_text(encoding="utf-8"), files[1].read_text(encoding="utf-8")

    def _summarise(self, result: Mapping[str, Any]) -> dict[str, str]:
        violation = result["violation"]
        if violation and violation["trace"]:
            walk, stopped = self._service.import_trace(json.dumps(violation["trace"]))
            return {
                "said": stopped
                or f"found at step {violation['length']}: {violation['property'].removeprefix(NEVER_PREFIX)}",
                "walk": walk,
            }
        bounds = format_bounds(result["parameters"], str)
        cut = f"; steps were pruned by {', '.join(result['cut'])}" if result["cut"] else ""
        return {"said": f"nothing found: {result['reason']}\n{bounds}{cut}", "walk": ""}


def _build_goal_options(query: Mapping[str, str]) -> list[str]:
    named = {"--property": query["property"], "--never": query["state"]}
    return [f"{option}={value}" for option, value in named.items() if value]


def _stop(worker: SpawnedWorker) -> None:
    worker.interrupt()
    worker.stop(GRACE_SECONDS)
