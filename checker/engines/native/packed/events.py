"""Confirm kernel events on the reference engine and report them as findings."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....codegen.interfaces.packed_steps import ERROR, STATES_AT, STEP_ERROR, STEPS_AT, names_in
from ....core import Finding, Findings, failed_step
from ....core.counterexamples.finding import FindingKind, FindPath
from ....semantics import Outcome, Property, PropertyFailed, State, StepFailed
from ..base.cells import BAD_STATE, BAD_STEP, DEADLOCK, DEADLOCKS, ENTRY, FAILED, KNOWN, KNOWN_STEPS, PARENT, VERDICT
from ..base.model import NativeModel, disagreement_error
from ..base.worker import KernelWorker


def confirm(
    model: NativeModel, worker: KernelWorker, source: list[int], path: FindPath | None, code: int, findings: Findings
) -> None:
    """Report an event in the steps from the packed state `source`, and advance the worker past it.

    Raises: `StopSearch` if the finding ends the search; `SelfCheckFailed`.
    """
    _HANDLERS[code](_Event(model, worker, source, path, findings))


class _Event:
    """The source state and step of a kernel event."""

    def __init__(
        self, model: NativeModel, worker: KernelWorker, source: list[int], path: FindPath | None, findings: Findings
    ) -> None:
        self.model = model
        self.worker = worker
        self.cells = worker.cells
        self.before = model.code.decode(source)
        self.number = self.cells[ENTRY] - worker.end_of(self.cells[PARENT] - 1)
        self.parent = model.symmetry.canonical(self.before)
        self._path = path
        self._findings = findings

    def report(self, finding: Finding) -> None:
        """Report a finding with the path to the source state. Raises: `StopSearch`."""
        self._findings.report(finding, self._path)

    def confirm(self, sort: FindingKind, broken: Iterable[Property], after: State, claimed: list[str] | None) -> None:
        """Report the properties that the reference engine finds violated.

        `claimed` lists those that the machine code found, or is None if it found an evaluation error. Raises:
        `StopSearch`; `SelfCheckFailed` on a mismatch.
        """
        names = []
        try:
            for p in broken:
                names.append(p.name)
                if claimed is None or p.name in claimed:
                    self.report(Finding(sort, p.name, self.parent, after))
        except PropertyFailed as error:
            self.report(Finding("error", error.name, self.parent, after, error.cause))
        if claimed is None or set(names) != set(claimed):
            raise disagreement_error(", ".join(claimed or ["an error"]), ", ".join(names) or "nothing", self.before)


def _failed(event: _Event) -> None:
    _, failed = event.model.step(event.before, event.number, StepFailed)
    event.report(failed_step(failed, event.parent))
    event.cells[ENTRY] += 1


def _bad_step(event: _Event) -> None:
    step, outcome = event.model.step(event.before, event.number, Outcome)
    tag = event.worker.tag(event.cells[ENTRY])
    mask = tag >> STEPS_AT
    broken = event.model.evaluator.of_step(event.before, step, outcome.state)
    after = event.model.symmetry.canonical(outcome.state)
    claimed = None if tag & STEP_ERROR else names_in(mask, event.model.code.step_properties)
    event.confirm("step invariant", broken, after, claimed)
    event.cells[KNOWN_STEPS] |= mask


def _bad_state(event: _Event) -> None:
    _, outcome = event.model.step(event.before, event.number, Outcome)
    mask = event.cells[VERDICT] >> STATES_AT
    after = event.model.symmetry.canonical(outcome.state)
    # If no invariant is violated, a witness raised an error.
    claimed = None if event.cells[VERDICT] & ERROR or not mask else names_in(mask, event.model.code.properties)
    event.confirm("invariant", _broken(event, after), after, claimed)
    event.cells[KNOWN] |= mask
    event.cells[ENTRY] += 1


def _broken(event: _Event, after: State) -> Iterator[Property]:
    left_out = event.model.system.left_out(after)
    if event.cells[VERDICT] & ERROR:
        event.worker.enter(left_out)  # the kernel does not count a state whose evaluation raised
    yield from event.model.evaluator.of_state(after)


def _deadlock(event: _Event) -> None:
    if any(True for _ in event.model.system.attempts(event.before)):
        raise disagreement_error("no step", "one", event.before)
    event.report(Finding("deadlock", "deadlock", event.parent))
    event.cells[DEADLOCKS] = 0


_HANDLERS = {FAILED: _failed, BAD_STEP: _bad_step, BAD_STATE: _bad_state, DEADLOCK: _deadlock}
