"""Follow a proof while it runs, for the progress display and for the report after an interrupt."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace

from ....traces import Trace
from ...core.results.proof import KeptBound, Obligation, Obstacle, Proof, ProofNews, ProofOutcome
from ...engines.symbolic.prove import Progress
from ...runtime.deadline import NEVER, Deadline
from .side_jobs import Job
from .stops import with_failures_first

QUIET_SECONDS = 3.0
"""An obstacle or a counterexample to induction is held back for this long, since a quick proof makes it pointless."""


class ProofStatus:
    """The current stage, and what the user has been told. Without a receiver of `news`, no work is spent on any.

    After the `deadline`, each report raises `KeyboardInterrupt`, since every stage can end early with what it has.
    """

    def __init__(
        self,
        progress: Progress,
        stage: Callable[[str], None],
        news: Callable[[ProofNews], None] | None,
        deadline: Deadline = NEVER,
    ) -> None:
        self._progress = progress
        self._show_stage = stage
        self._news = news
        self._deadline = deadline
        self._started = time.monotonic()
        self._stage = "encoding the model"
        self._obstacle: Obstacle | None = None
        self._has_obstacle = False
        self._told = set[KeptBound]()
        self._counterexample: Trace | None = None
        self._job: Job[Trace | None] | None = None
        self._due = 0.0

    def without_news(self) -> ProofStatus:
        """Return a status that only shows the progress."""
        return ProofStatus(self._progress, self._show_stage, None, self._deadline)

    def show_obligation(self, done: int, total: int, obligation: Obligation) -> None:
        """Report the progress of an induction."""
        self._stage = f"proving obligation {done + 1} of {total}"
        self._progress(done, total, obligation)
        self.poll()

    def show_stage(self, description: str) -> None:
        """Report other work."""
        self._stage = description
        self._show_stage(description)
        self.poll()

    def show_encoding(self, part: str) -> None:
        """Report the progress of an encoding."""
        self.show_stage(f"encoding {part}")

    def tell_obstacle(self, obstacle: Obstacle) -> None:
        """Pass on the first obstacle, unless the bounds that it keeps are known within `QUIET_SECONDS`."""
        if not self._has_obstacle:
            self._has_obstacle = True
            self._obstacle = obstacle
            self.poll()

    def tell_bound(self, bound: KeptBound) -> None:
        """Pass on a bound, unless that has been done."""
        self._obstacle = None
        if self._news is not None and bound not in self._told:
            self._told.add(bound)
            self._news(bound)

    def tell_counterexample(self, trace: Trace) -> None:
        """Pass on the counterexample that the user should work on."""
        self._counterexample = trace
        if self._news is not None:
            self._news(trace)

    def tell_first_counterexample(self, trace: Trace) -> None:
        """Pass on a counterexample, unless the user already has one to work on."""
        if self._counterexample is None:
            self.tell_counterexample(trace)

    @contextmanager
    def seeking_counterexample(self, find: Callable[[], Trace | None]) -> Iterator[None]:
        """Look for a counterexample beside the work within the block. It cannot change the verdict."""
        if self._news is None or self._counterexample is not None:
            yield
            return
        job = self._job = Job(lambda heartbeat: find())
        self._due = time.monotonic() + QUIET_SECONDS
        job.start()
        try:
            yield
        finally:
            self._job = None
            job.stop()

    def wait_for_counterexample(self) -> None:
        """Let that search finish first. Beside a compiled search, it would get only a part of the cores."""
        if self._job is not None:
            self.show_stage("looking for the next lemma")
        if (job := self._job) is not None:
            job.result(lambda: None)
            self.poll()

    def poll(self) -> None:
        """Pass on the news that is due. Raises: `KeyboardInterrupt` after the deadline."""
        if self._deadline.is_over:
            raise KeyboardInterrupt
        if self._news is not None and self._obstacle and time.monotonic() >= self._started + QUIET_SECONDS:
            obstacle, self._obstacle = self._obstacle, None
            self._news(obstacle)
        job = self._job
        if job is None or time.monotonic() < self._due or job.is_in_worker:
            return
        self._job = None
        if trace := job.result(lambda: None):
            self.tell_counterexample(trace)

    def interrupted(self, proof: Proof) -> Proof:
        """Mark a proof as interrupted, with the stage and the latest counterexample."""
        if self._counterexample is not None and proof.outcome is not ProofOutcome.PROVED:
            proof = with_failures_first(proof, [self._counterexample])
        return replace(proof, interrupted=True, stage=self._stage)
