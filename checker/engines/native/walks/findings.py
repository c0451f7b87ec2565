"""The part of random walks that runs on the reference engine: their initial states, and what they find."""

from __future__ import annotations

from array import array
from collections.abc import Callable
from dataclasses import replace
from itertools import islice

from ....codegen.interfaces.packed_steps import FallbackRequired
from ....core import Finding, Options, erase_loops, failed_step, first_violation
from ....core.counterexamples.finding import is_known_failure, name_by_place
from ....semantics import Outcome, PropertyEvaluator, PropertyFailed, State, StepFailed, Tried
from ..base.memory import Region, RegionAllocator, signed
from ..base.model import NativeModel, disagreement_error


class WalkFindings:
    """The `starts` of some walks, and their findings.

    `found` holds a walk's index and finding, and `known` the same for the known assertion, which ends no walk.
    """

    def __init__(self, model: NativeModel, options: Options, memory: RegionAllocator) -> None:
        self._model = model
        self._memory = memory
        self._known_assertion = options.known_assertion
        self._guides = options.focus.guides
        self.starts: Region
        self.start_count = 0
        self.found: tuple[int, Finding] | None = None
        self.known: tuple[int, Finding] | None = None

    def collect_starts(self, poll: Callable[[], None]) -> None:
        """Collect the initial states within the constraints, recording any failure, and call `poll` for each.

        Raises: `MemoryLimitExceeded`; anything from `poll`.
        """
        starts = array("q")
        state: State | None = None
        try:
            for _, tried in self._model.system.attempts(None):
                poll()
                if isinstance(tried, StepFailed) and not self._note_known(0, tried, list):
                    self.record(0, failed_step(tried, None), [])
                    break
                state = tried.state if isinstance(tried, Outcome) else None
                if state is not None and self._model.system.within(state):
                    starts.extend(map(signed, self._model.code.encode(state)))
        except PropertyFailed as failed:
            self.record(0, Finding("error", failed.name, None, state, failed.cause), [])
        self.starts = self._memory.take(max(1, len(starts)), "desks")
        self.starts.cells[: len(starts)] = memoryview(starts)
        self.start_count = len(starts) // self._model.code.words

    def list_known_failures(self, walk: int, before: State, entries: int, path: Callable[[], list[State]]) -> list[int]:
        """Return the entries of a state that fail the known assertion. `path` gives the walk to that state."""
        attempts = enumerate(islice(self._model.system.attempts(before), entries))
        return [number for number, (_, tried) in attempts if self._note_known(walk, tried, path)]

    def _note_known(self, walk: int, tried: Tried | StepFailed, path: Callable[[], list[State]]) -> bool:
        """Return whether a step fails the known assertion, and record the lowest-numbered walk in which one does."""
        if not isinstance(tried, StepFailed) or not is_known_failure(tried, self._known_assertion):
            return False
        if self.known is None or walk < self.known[0]:
            states = path()
            self.known = walk, self._with_path(failed_step(tried, states[-1] if states else None), states)
        return True

    def confirm_failure(self, walk: int, path: list[State], entry: int) -> None:
        """Record the failure of a step from the last state of a path. Raises: `SelfCheckFailed`."""
        _, failed = self._model.step(path[-1], entry, StepFailed)
        self.record(walk, failed_step(failed, path[-1]), path)

    def confirm_violation(self, walk: int, path: list[State], entry: int) -> None:
        """Record the violation in a step from the last state of a path or, if that is empty, in that initial state.

        Raises: `SelfCheckFailed`; `FallbackRequired`.
        """
        model = self._model
        before = None
        step = None
        if path:
            before = path[-1]
            step, outcome = model.step(before, entry, Outcome)
            after = outcome.state
        else:
            after = model.code.decode(self.starts.read(entry * model.code.words, model.code.words))
        if self._guides:
            checked = [each.name for each in model.evaluator.properties if each.name not in self._guides]
            model = replace(model, evaluator=PropertyEvaluator(model.system, checked))
        finding = first_violation(model, before, step, after)
        if finding is None and self._guides:
            raise FallbackRequired("a design rule that guides the walks raised an error")
        if finding is None:
            raise disagreement_error("a violation", "none", after)
        self.record(walk, finding, path)

    def record(self, walk: int, finding: Finding, path: list[State]) -> None:
        """Record the finding at the end of a walk."""
        self.found = walk, self._with_path(finding, path)

    def _with_path(self, finding: Finding, path: list[State]) -> Finding:
        return replace(name_by_place(finding, self._known_assertion), path=erase_loops(path), shortest=False)
