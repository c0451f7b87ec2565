"""Confirm what the kernels report on the reference engine."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NoReturn

from ....codegen.interfaces.packed_steps import (
    LOCAL_FAILED,
    LOCAL_UNSURE,
    ON_MESSAGES,
    STATES_AT,
    WITHIN,
    names_in,
    undecided_error,
)
from ....core import (
    Finding,
    Findings,
    StopSearch,
    check_transition,
    failed_step,
    require_stuttering,
    saturate_network,
    without_messages,
)
from ....semantics import Outcome, PropertyFailed, State, Step, StepFailed, Tried
from ....semantics.inbox import Inbox
from ..base.memory import Region
from ..base.model import disagreement_error
from . import cells
from .arena import Cells, Handler
from .model import TableModel


class Imprecise(Exception):
    """A property fails for messages that may not occur together, so a more precise pass must decide."""


class Events:
    """The handlers of a search's events. `path` returns the states up to a worker's, if the search keeps them.

    `unsure` has the witnesses that held only for messages that may not occur together. With `goals`, only those
    witnesses are looked for, and the search stops when none is left.
    """

    def __init__(
        self,
        model: TableModel,
        memory: Cells,
        findings: Findings,
        path: Callable[[Region], list[State]],
        goals: frozenset[str] | None,
    ) -> None:
        self._model = model
        self._code = model.linked.code
        self._memory = memory
        self._findings = findings
        self._path = path
        self._has_goals = goals is not None
        self._failed_moves: set[tuple[int, int]] = set()
        self.unsure: set[str] = set()
        wanted = model.evaluator.vacuous() if goals is None else goals
        memory[cells.UNSEEN] = sum(1 << n for n, name in enumerate(self._code.witnesses) if name in wanted)
        self.handlers: dict[int, Handler] = {
            cells.DECIDE: self._decide,
            cells.DECIDE_GUARD: self._decide_guard,
            cells.BAD_STATE: self._bad_state,
            cells.BAD_STEP: self._bad_step,
            cells.FAILED_MOVE: self._failed_move,
            cells.WITNESS: self._witness,
            cells.STUTTERS: self._stutters,
            cells.UNDECIDED: self._undecided,
        }

    def _is_imprecise(self, verdict: int, which: int) -> bool:
        """Return whether a verdict may rest on messages that no execution has in this control state."""
        if not which & ON_MESSAGES or not self._memory[cells.OBSERVED_COUNT] or self._memory[cells.IS_ORDERED]:
            return False
        return bool(self._memory[cells.IS_APART]) or not verdict & WITHIN

    def _judged_state(self, worker: Region, verdict: int, number: int) -> State:
        """Return a worker's state, without its messages if those that properties read may be wrong."""
        state = self._model.worker_state(self._memory, worker.cells, number)
        return without_messages(state) if self._is_imprecise(verdict, ON_MESSAGES) else state

    def _bad_state(self, worker: Region, verdict: int, which: int, number: int) -> None:
        if self._is_imprecise(verdict, which):
            raise Imprecise
        model, state, path = self._model, self._judged_state(worker, verdict, number), self._path(worker)
        # The state differs from its item once it has taken its send-only steps.
        if path and path[-1] == state:
            path = path[:-1]
        findings = check_transition(model.system, model.evaluator, path[-1] if path else None, None, state)
        self._report([replace(finding, after=model.representative(state)) for finding in findings], path, state)
        self._memory[cells.KNOWN] |= verdict >> STATES_AT

    def _bad_step(self, worker: Region, broken: int, _: int, number: int) -> None:
        model, path = self._model, self._path(worker)
        before = path[-1] if path else model.worker_state(self._memory, worker.cells, number)
        steps = model.worker_steps(self._memory, worker.cells, number)
        if path:  # The item has not taken its send-only steps.
            saturated = saturate_network(model.system, before)
            steps = ((saturated, step, tried) for step, tried in model.system.attempts(saturated))
        self._report(list(self._on_steps(before, steps)), path, before)
        self._memory[cells.KNOWN_STEPS] |= broken

    def _failed_move(self, worker: Region, local: int, origin: int, number: int) -> None:
        """Report a failing action or delivery once per local state, which alone decides how it fails."""
        if (local, origin) not in self._failed_moves:
            self._failed_moves.add((local, origin))
            self._bad_step(worker, 0, 0, number)

    def _on_steps(self, before: State, steps: Iterable[tuple[State, Step, Tried | StepFailed]]) -> Iterator[Finding]:
        """Yield the findings in the steps from `before`."""
        model = self._model
        for state, step, tried in steps:
            if isinstance(tried, StepFailed):
                yield failed_step(tried, before)
            elif isinstance(tried, Outcome):
                try:
                    for p in model.evaluator.of_step(state, step, tried.state):
                        yield Finding("step invariant", p.name, before, model.representative(tried.state))
                except PropertyFailed as failed:
                    yield Finding("error", failed.name, before, model.representative(tried.state), failed.cause)

    def _report(self, findings: list[Finding], path: list[State], state: State) -> None:
        for finding in findings:
            self._findings.report(finding, lambda: map(self._model.representative, path))
        if not findings:
            raise disagreement_error("a violation", "none", state)

    def _witness(self, worker: Region, verdict: int, which: int, number: int) -> None:
        """Show a state to the reference evaluator, which alone decides vacuity."""
        memory = self._memory
        seen = worker.cells[memory[cells.SCRATCH_AT] + memory[cells.NETWORK] - 1]
        with suppress(PropertyFailed):  # The kernels report that, if it happens with the right messages.
            list(self._model.evaluator.of_state(self._judged_state(worker, verdict, number)))
        if self._is_imprecise(verdict, ON_MESSAGES):
            self.unsure.update(names_in(seen, self._code.witnesses))
        memory[cells.UNSEEN] &= ~seen
        if self._has_goals and not memory[cells.UNSEEN]:
            raise StopSearch

    def _stutters(self, worker: Region, status: int, *_: int) -> NoReturn:
        state = self._model.worker_state(self._memory, worker.cells, 0)
        require_stuttering(self._model.system, self._model.evaluator, state)
        if status == LOCAL_UNSURE:
            self._undecided(worker, 0)
        raise disagreement_error("a visible stuttering step", "none", state)

    def _site(self, worker: Region, scratch: int) -> int:
        return worker.cells[self._memory[scratch] + self._code.addresses["site"]]

    def _decide(self, worker: Region, local: int, move: int, code: int) -> int:
        status = self._model.tables.decide(self._memory, worker, local, move, code)
        self._model.on_fallback(self._site(worker, cells.LOCAL_SCRATCH_AT), status == LOCAL_FAILED)
        return status

    def _decide_guard(self, worker: Region, guard: int, faulty: int, _: int) -> int:
        """Test a guard that overflows in machine code on the inbox at LISTED_AT."""
        model, memory, tables = self._model, self._memory, self._model.tables
        local, move, code = memory[guard + cells.GUARD_LOCAL : guard + cells.GUARD_CODE + 1]
        process, fields = tables.local(memory, local)
        words = [0] * process * memory[cells.INBOX_WORDS] + worker.read(
            memory[cells.LISTED_AT], memory[cells.INBOX_WORDS]
        )
        liars = frozenset(ref for number, ref in enumerate(model.system.refs) if faulty >> number & 1)
        inbox = Inbox((model.envelope(*column) for column in model.columns(memory, words)), liars)
        done = model.system.moves.execute(tables.move(process, move, code).step, process, fields, inbox=inbox)
        return cells.SHUT if done is None else cells.PASSED

    def _undecided(self, worker: Region, verdict: int, *_: int) -> NoReturn:
        self._model.on_fallback(self._site(worker, cells.SCRATCH_AT), False)
        raise undecided_error(self._code, verdict)
