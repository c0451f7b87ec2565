"""The comparison of the IR evaluator with Python along random walks."""

import itertools
import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Cut, Kind, Outcome, OutOfDomainError, State, Step, StepFailed, System
from quorate.checker.semantics.domains import NamedDomain
from quorate.checker.semantics.properties import properties
from quorate.models.language import Fifo, MessageSet, ModelError, Protocol, Ref
from quorate.models.language.decorators import Disabled

from ..ir.evaluator import EvaluatorState, run

WALKS, LENGTH, ACTIONS = 4, 25, 60
RUN_CODE = (Kind.ACTION, Kind.RECEIVE, Kind.DUPLICATE)


class DifferentialHarness:
    """A model's reference semantics paired with its compiled program."""

    def __init__(self, protocol: Protocol) -> None:
        self.program = compile_model(protocol)
        self.system = System(protocol)
        self.shape = self.system.shape
        self.properties = properties(self.shape)
        program = self.program
        self.functions = {p.name: p.function for p in program.properties}

    def world(self, state: State) -> EvaluatorState:
        """Convert a state to the evaluator's representation."""
        fields = {ref: self.shape.shapes[ref.cluster].fields for ref in self.shape.refs}
        pairs = zip(self.shape.refs, state.processes, strict=True)
        processes = {ref: named(fields[ref], values) for ref, values in pairs}
        has_history = self.system.keeps_sent or isinstance(self.program.network, MessageSet)
        sent = frozenset(map(tuple, self.system.sent(state))) if has_history else frozenset()
        under_way = frozenset(map(tuple, self.system.under_way(state)))
        shared = named(self.shape.fields, state.shared)
        queues = state.network if isinstance(self.program.network, Fifo) else ()
        parameters = self.system.protocol.parameters
        faulty = self.system.faulty(state)
        down = frozenset(ref for ref in self.shape.refs if self.system.is_down(state, ref))
        return EvaluatorState(self.program, parameters, shared, processes, sent, under_way, queues, faulty, down)

    def choices(self, ref: Ref[Any] | None) -> Iterator[Step]:
        """Yield every action of a process or the protocol with all arguments, enabled or not."""
        for method in self.shape.actions if ref is None else self.shape.shapes[ref.cluster].actions:
            for arguments in itertools.product(*(tuple(p.domain.values()) for p in method.parameters)):
                yield Step(Kind.ACTION, method.name, ref, arguments)

    def evaluated(self, state: State, step: Step) -> tuple[EvaluatorState, list[Any]] | None:
        """Evaluate a step and the history methods. Return None if the step is disabled."""
        before = self.world(state)
        cls = type(self.system.protocol) if step.process is None else self.shape.classes[step.process.cluster]
        function = f"{cls.__name__}.{step.name}"
        if f"timed${function}" in self.program.functions:
            function = f"timed${function}"
        try:
            effects = run(before, function, step.process, step.arguments)
        except Disabled:
            return None
        sent = frozenset((step.process, to, m) for to, m in effects.sends)
        after = replace(with_fields(before, step.process, effects.fields), sent=before.sent | sent)
        for name in self.program.histories:
            after = with_fields(after, None, run(after, name, None, [before]).fields)
        if not all(run(after, each.function, None, []).result for each in self.program.assumptions):
            return None
        return after, sorted(effects.sends, key=repr)

    def compare(self, state: State, step: Step, tried: Outcome | Cut | None) -> None:
        """Assert that the evaluator agrees with Python's outcome."""
        found = self.evaluated(state, step)
        assert (found is None) == (tried is None), f"{step}: one of the two guards is not met"
        if found is not None and isinstance(tried, Outcome):
            expected = self.world(tried.state)
            assert (found[0].shared, found[0].processes) == (expected.shared, expected.processes), step
            assert found[1] == sorted(((e.target, e.message) for e in tried.sent), key=repr), step

    def compare_failure(self, state: State, failed: StepFailed) -> None:
        """Assert that the evaluator fails too. It does not check domain bounds."""
        if isinstance(failed.cause, AssertionError):
            with pytest.raises(AssertionError):
                self.evaluated(state, failed.step)
        elif not isinstance(failed.cause, OutOfDomainError | ModelError):
            with pytest.raises(ModelError):
                self.evaluated(state, failed.step)

    def compare_properties(self, before: State, after: State) -> None:
        """Compare every property on a transition and its target state."""
        old, new = self.system.filled_view(before), self.system.filled_view(after)
        for prop in self.properties:
            states = [before, after] if prop.on_step else [after]
            worlds = list(map(self.world, states))
            function = self.functions[prop.name]
            owned = self.program.functions[function].owner is not None
            given = run(worlds[0], function, None, worlds[owned:]).result
            views = [old, new] if prop.on_step else [new]
            assert given == prop.function(*map(prop.argument, views)), prop.name

    def compare_state(self, state: State, chooser: random.Random) -> list[Outcome]:
        """Compare a sample of actions and every delivery, and return the successors."""
        correct = [ref for ref in self.shape.refs if ref not in self.system.faulty(state)]
        steps = [step for ref in (None, *correct) for step in self.choices(ref)]
        for step in chooser.sample(steps, min(ACTIONS, len(steps))):
            try:
                tried = self.system.take(state, step)
            except StepFailed as failed:
                self.compare_failure(state, failed)
            else:
                self.compare(state, step, tried)
        return list(self._successors(state))

    def _successors(self, state: State) -> Iterator[Outcome]:
        try:
            for step, tried in self.system.successors(state):
                # An interrupted step runs a derived function, which test_cuts.py compares.
                if step.kind in RUN_CODE and step.crash is None:
                    self.compare(state, step, tried)
                if isinstance(tried, Outcome):
                    yield tried
        except StepFailed as failed:
            self.compare_failure(state, failed)


def named(fields: Sequence[NamedDomain], values: Sequence[Any]) -> dict[str, Any]:
    return dict(zip([f.name for f in fields], values, strict=True))


def with_fields(world: EvaluatorState, owner: Ref[Any] | None, fields: dict[str, Any]) -> EvaluatorState:
    changed = world.changing(owner)
    (changed.shared if owner is None else changed.processes[owner]).update(fields)
    return changed
