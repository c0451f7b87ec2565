"""The tests by which a step has decided what to do, with their values."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import fields
from functools import cached_property
from types import FrameType
from typing import Any, NamedTuple

from ...moments import Reason
from .blame import blame
from .scope import locate_node, make_frame_scope
from .sending import explain_field
from .statements import BoundStep, Executed, StepRecord, inspect_before, record_step, take_other_branch


class Decision(NamedTuple):
    """An `outcome` of a step, such as `changes nothing`, and the parts of a test that led to it, outermost first."""

    outcome: str
    reasons: tuple[Reason, ...] = ()

    @property
    def lead(self) -> str:
        """The words before the first reason. One that is no condition is a statement without effect."""
        if not self.outcome:
            return "tests"
        return f"{self.outcome} by" if self.reasons[0].value is None else f"{self.outcome}, because"


class StepAnalysis:
    """The questions about one action or delivery. Each answer runs it again, on the copy that `bind` returns."""

    def __init__(self, bind: Callable[[], BoundStep]) -> None:
        self._bind = bind

    @cached_property
    def record(self) -> StepRecord:
        """The statements that the step runs."""
        return record_step(self._bind())

    def explain(self, test: Executed) -> tuple[Reason, ...]:
        """Return the deciding parts of a test, with the values that they had."""

        def look(frame: FrameType) -> list[Reason]:
            assert test.condition is not None
            scope = make_frame_scope(frame)
            return blame(test.condition, scope, bool(scope.value(test.condition)))

        reasons = inspect_before(self._bind(), test, look) or ()
        return tuple(reason for reason in reasons if reason.value is not None)  # `return True` explains nothing

    def explain_arrival(self, statement: Executed) -> tuple[Reason, ...]:
        """Explain the last `if` that let the step get to a statement."""
        tests = [test for test in statement.tests if isinstance(test.node, ast.If)]
        return self.explain(tests[-1]) if tests else ()

    def explain_inaction(self) -> tuple[Reason, ...]:
        """Explain a step that changes no field by its last `if`, unless that only let it answer."""
        branches = self.list_branches()
        if not branches:
            return ()
        if answers := {type(message) for _, message, _ in self.record.sends}:
            other = take_other_branch(self._bind(), self.record, branches[-1])
            if not other.writes and all(type(message) in answers for _, message, _ in other.sends):
                return ()
        return self.explain(branches[-1])

    def quote_idle_assignment(self) -> tuple[Reason, ...]:
        """Quote the last statement that assigns a field, or calls its method, without changing it."""
        idle = [statement for name, statement in self.record.assignments.items() if name not in self.record.writes]
        if not idle:
            return ()
        statement = max(idle, key=lambda statement: statement.number)

        def quote(frame: FrameType) -> list[Reason]:
            scope = make_frame_scope(frame)
            return [Reason(scope.source.segment(statement.node), *locate_node(scope, statement.node))]

        return tuple(inspect_before(self._bind(), statement, quote) or ())

    def list_branches(self) -> list[Executed]:
        """Return the tests of the step's `if` statements."""
        return [test for test in self.record.tests if isinstance(test.node, ast.If)]

    def list_answers(self, sender: object) -> list[tuple[Any, str, Executed]]:
        """Return each Boolean field of a message to the `sender`, with that message and the statement that sends it."""
        replies = [(message, statement) for to, message, statement in self.record.sends if to is sender]
        return [
            (message, declared.name, statement)
            for message, statement in replies
            for declared in fields(message)
            if isinstance(getattr(message, declared.name), bool)
        ]

    def explain_refusal(self, sender: object) -> Decision | None:
        """Explain a field that is false in the answer to a message, as in `Vote(granted=False)`.

        A false field of the answer is no refusal if it only copies a field of the same name.
        """
        refusals = [answer for answer in self.list_answers(sender) if not getattr(answer[0], answer[1])]
        if not refusals:
            return None
        message, name, statement = refusals[0]
        reason = inspect_before(self._bind(), statement, lambda frame: explain_field(frame, message, name))
        if reason is not None and reason.expression.endswith(f".{name}"):  # it only passes on data
            return None
        if reason is not None and not reason.expression.isidentifier():  # which a constant or a parameter would be
            return Decision(f"answers {name}=False", (reason,))
        reasons = self.explain_arrival(statement)
        return Decision(f"answers {name}=False", reasons) if reasons else None

    def list_skipped_writes(self, test: Executed) -> dict[str, Any]:
        """Return the values that only the other branch of an `if` would have given to fields.

        A branch that resets several fields to constants, as when a leader steps down, is a change of role, and the
        constants are left out.
        """
        bound = self._bind()
        other = take_other_branch(bound, self.record, test)
        skipped = {name: write for name, write in other.writes.items() if name not in self.record.writes}
        values = bound.read_fields()
        return {name: values[name] for name, write in skipped.items() if write.inputs or len(skipped) == 1}
