"""`quorate watch`: check a model again whenever one of its files is saved."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from importlib import import_module
from multiprocessing.connection import Connection, Pipe
from pathlib import Path
from typing import Any

import click

from ...models.language import ModelError
from ...models.language.bytecode import reject_stale_modules
from ...traces import Replay, open_recording, write
from ..core import Result
from ..core.results.search_result import Verdict
from ..engines.native.tables.linking import kernel_source
from ..loading.changes import (
    POLL_SECONDS,
    Stamps,
    files_read,
    have_changed,
    list_searched_folders,
    stamps_of,
    wait_for_change,
)
from ..loading.model import ModelSpec
from ..pipeline.planning.budget import REPORT_SECONDS
from ..pipeline.planning.plan import validate
from ..pipeline.requests.request import CheckRequest
from ..reporting import trace_files
from ..reporting.console import is_interactive, print_stderr
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..runtime.supervisor import ForkedWorker, WorkerLost
from ..strategies.auto_bounds.preparation import load_native_engine
from ..workflows.saved_traces import ModelResolver
from .check import check_model, check_options
from .command import Subcommand, wants_traceback
from .failures import report_failure

_DEFERRED_MODULES = ("frontend.compile", "pipeline.checks.automatic", "pipeline.checks.goal_check")
"""The modules that every check imports on its way, and that each fork can inherit instead."""

_RESTORE_TERMINAL = "\r\x1b[2K\x1b[?25h"
"""Erases the progress line of a cancelled check, and shows the cursor again."""


@click.command("watch", cls=Subcommand)
@check_options
def command(spec: ModelSpec, request: CheckRequest, curves: Path | None, **report: Any) -> None:
    """Check MODEL, and again whenever it or a file that it imports is saved.

    A save cancels the running check. After a violation, the next check first replays it, and says at once whether it
    is still there. The options are those of check. Ctrl-C ends it, with the exit status 130.
    """
    validate(request)
    for name in _DEFERRED_MODULES:
        import_module(f"..{name}", __package__)
    load_native_engine()
    kernel_source(None, frozenset())  # It remembers the text of the kernels.
    reject_stale_modules()  # It remembers the modules that it has verified.
    _Watcher(spec, request, curves, report).run()


@dataclass
class _Watcher:
    """The resident process. It never loads the model, so each of its forks reads the files as a new command would."""

    spec: ModelSpec
    request: CheckRequest
    curves: Path | None
    report: dict[str, Any]
    stamps: Stamps = field(default_factory=dict)
    counterexample: str = ""

    def run(self) -> None:
        """Check until Ctrl-C. Raises: `click.exceptions.Exit` if there is no file to watch."""
        self._check_until_saved()
        if not any(map(os.path.isfile, self.stamps)):
            print_stderr(f"error[nothing-to-watch]: {self.spec} reads no file of yours")
            print_stderr("   instead name a model's file, or add one with --with")
            raise click.exceptions.Exit(ExitStatus.ERROR)
        while True:
            if not have_changed(self.stamps):
                print_stderr(click.style("\nwaiting for a save; Ctrl-C ends", dim=True))
            saved = wait_for_change(self.stamps)
            print_stderr(click.style(f"\n{time.strftime('%H:%M:%S')}  {os.path.relpath(saved)} changed", bold=True))
            # A file that the model no longer reads stays, since a failed import may have ended before it.
            self.stamps = stamps_of(path for path in self.stamps if not os.path.isdir(path))
            self._check_until_saved()

    def _check_until_saved(self) -> None:
        # The files come through a pipe of their own, so that a save also ends an import that hangs.
        reads, reporter = Pipe(duplex=False)
        try:
            with reads, reporter, ForkedWorker(lambda: self._check(reporter.send)) as worker:
                try:
                    self._follow(worker, reads)
                except KeyboardInterrupt:
                    worker.interrupt()  # it reports what it has found, as `check` does
                    with suppress(WorkerLost):
                        while worker.connection.poll(REPORT_SECONDS) and worker.receive():
                            pass
                    raise
        except WorkerLost as lost:
            report_failure(lost, show_traceback=False)
        finally:
            if is_interactive(sys.stderr, os.environ):
                sys.stderr.write(_RESTORE_TERMINAL)
                sys.stderr.flush()

    def _follow(self, worker: ForkedWorker[str], reads: Connection) -> None:
        """Note the files that a check reads and its counterexample, until it ends or one of the files is saved."""
        is_running = True
        while is_running and not have_changed(self.stamps):
            if worker.connection.poll(POLL_SECONDS):
                verdicts = worker.receive() or ()
                self.counterexample = next(iter(verdicts), self.counterexample)
                is_running = bool(verdicts)
            while reads.poll():
                self.stamps = reads.recv() | self.stamps  # the earlier stamp notices a save in between

    def _load(self, report: Callable[[Stamps], None]) -> None:
        """Load the model, and report the files that it reads. Raises: `ModelError`."""
        folders: set[str] = set()

        def report_file(stamps: Stamps) -> None:
            folders.update(map(os.path.dirname, stamps))
            report(stamps)

        try:
            with files_read(report_file):
                self.spec.protocol()
        except ModelError:
            report(stamps_of([*folders, *list_searched_folders()]))  # it may need a file that does not exist yet
            raise

    def _check(self, report: Callable[[Stamps], None]) -> Iterator[str]:
        """Check the model in a worker. Yield its counterexample as JSON, or "" if it holds."""
        request = replace(self.request, since=time.monotonic())
        results: list[Result] = []
        try:
            self._load(report)
            self._replay()
            check_model(self.spec, request, self.curves, self.report, results.append)
        except click.exceptions.Exit:
            pass
        except click.ClickException as error:
            error.show()
        except Exception as failure:
            report_failure(failure, wants_traceback())
        for result in results:
            if found := trace_files.traces(result.named(str(self.spec))):
                yield write(found[0][1])
            elif result.verdict is Verdict.HOLDS:
                yield ""

    def _replay(self) -> None:
        """Say what has become of the last counterexample. A fault of the model is left for the check to report."""
        if not self.counterexample:
            return
        spec, recording = self.spec, open_recording(self.counterexample)
        try:
            models = ModelResolver(spec.model, spec.candidates, spec.parameters, spec.node)
            replayed = models.replay(recording, models.model(recording), spec.protocol())
        except ModelError:  # the check that follows reports what is wrong with the model
            return
        news = fit_terminal(f"the last violation is {replayed}", stderr=True)
        if replayed.outcome is not Replay.REPRODUCED:
            print_stderr(f"{news}\nno verdict yet: looking for others")
            return
        print_stderr(click.style(news, fg="red"))
        if replayed.trace is not None and (path := self.report["trace"]):
            trace_files.save_counterexamples([(replayed.violated, replace(replayed.trace, model=str(spec)))], path)
