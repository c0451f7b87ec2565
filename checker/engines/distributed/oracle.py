"""Reference semantics for the driver of a sharded search."""

from __future__ import annotations

from array import array
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

import numpy as np

from ...core import (
    Finding,
    Findings,
    Options,
    check_transition,
    failed_step,
    is_send_only,
    require_stuttering,
    saturate_network,
)
from ...core.counterexamples.finding import name_by_place
from ...semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed
from ..native.base.linker import is_unbounded
from ..native.base.memory import RegionAllocator, signed
from ..native.base.model import NativeModel, mask_of
from ..native.base.worker import KernelWorker
from .messages import LevelSummary, SearchGoals, UnconfirmedViolation
from .rows import Rows, call


class PackedSuccessors(NamedTuple):
    """The successors of a state in step order, packed and normalised as in a shard."""

    states: Rows
    fingerprints: list[int]
    tally: LevelSummary


class ReferenceOracle:
    """Reference evaluator that expands the states that shards defer, and confirms their violations."""

    def __init__(self, model: NativeModel, options: Options, findings: Findings, memory: RegionAllocator) -> None:
        self.model = model
        self.findings = findings
        self._options = options
        self._is_reduced = is_unbounded(model.code)
        self._scratch = KernelWorker(model.program, model.code, memory, None, deadlocks=False).region

    def goals(self) -> SearchGoals:
        """Return the checks that shards still need to perform."""
        code, names = self.model.code, [finding.name for finding in self.findings.found]
        known, steps = (
            mask_of([n for n in names if n in all_], all_) for all_ in (code.properties, code.step_properties)
        )
        unseen = mask_of(list(self.model.evaluator.vacuous()), code.witnesses)
        return SearchGoals(
            known, steps, unseen, self._options.deadlock and "deadlock" not in names, self._options.go_on
        )

    def witness(self, states: Iterable[list[int]]) -> None:
        """Evaluate properties on witness states, which marks them as non-vacuous."""
        for words in states:
            with suppress(PropertyFailed):  # the search reports this error with a trace
                list(self.model.evaluator.of_state(self.model.code.decode(words)))

    def fingerprint(self, words: list[int]) -> int:
        """Return the fingerprint that a shard computes for a state."""
        return call(self.model.program.fingerprint, np.array(words, np.int64))

    def is_canonical(self, state: Rows) -> bool:
        """Return whether a state is its own representative, apart from the messages of an unbounded network."""
        image, end = state.copy(), self.model.code.messages_at
        call(self.model.program.normalise, self._scratch, image)
        return np.array_equal(image[:end], state[:end])

    def successors(self, words: list[int] | None, poll: Callable[[], None] = lambda: None) -> PackedSuccessors:
        """Return a state's successors, or the initial states for None. Raises: `SlotOverflow`, `FallbackRequired`."""
        before, cells, actions, cut = self._saturated(words), array("q"), Counter[str](), Counter[str]()
        for step, tried in self.model.system.attempts(before):
            poll()
            if isinstance(tried, Cut):
                cut[tried.bound] += 1
            elif isinstance(tried, Outcome):
                actions[step.title] += 1
                if not (self._is_reduced and before and is_send_only(before, tried.state)):
                    cells.extend(map(signed, self.model.code.encode(tried.state)))
        states = np.array(cells, np.int64).reshape(-1, self.model.code.words)
        fingerprints = [call(self.model.program.normalise, self._scratch, state) for state in states]
        return PackedSuccessors(
            states, fingerprints, LevelSummary(0, actions.total(), actions if before else Counter(), cut)
        )

    def _saturated(self, words: list[int] | None) -> State | None:
        """Decode a state and, on an unbounded network, apply all send-only steps."""
        state = None if words is None else self.model.code.decode(words)
        if state and self._is_reduced and self.model.reduction:
            return self.model.reduction.without_dead_messages(saturate_network(self.model.system, state))
        return state

    def confirm(self, suspect: UnconfirmedViolation) -> Finding | None:
        """Return the first unreported finding for `suspect`. Raises: `NotReducible`."""
        words, names = suspect.words, {finding.name for finding in self.findings.found}
        findings = (
            self.findings_after(words) if suspect.with_steps else self._at(None, None, self.model.code.decode(words))
        )
        return next((finding for finding in findings if finding.kind == "error" or finding.name not in names), None)

    def findings_after(self, words: list[int] | None) -> Iterator[Finding]:
        """Yield the findings in a state's steps and successors, or in the initial states for None."""
        before, is_stuck = self._saturated(words), self._options.deadlock
        if before and self._is_reduced:
            require_stuttering(self.model.system, self.model.evaluator, before)
            yield from self._at(before, None, before)
        for step, tried in self.model.system.attempts(before):
            is_stuck = False
            if isinstance(tried, StepFailed):
                yield name_by_place(failed_step(tried, before), self._options.known_assertion)
            elif isinstance(tried, Outcome):
                yield from self._at(before, step, tried.state)
        if before and is_stuck:
            yield Finding("deadlock", "deadlock", before)

    def _at(self, before: State | None, step: Step | None, state: State) -> Iterator[Finding]:
        model = self.model
        return check_transition(model.system, model.evaluator, before, step, state, model.representative(state))
