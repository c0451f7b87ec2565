"""The tests by which a step has decided what to do, with their values."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import fields
from functools import cached_property
from typing import Any, NamedTuple

from ...moments import Reason
from .assignments import list_bound_names
from .blame import blame
from .scope import Unexplained, if_explicable, locate_node
from .sending import find_field_argument
from .statements import Assigned, BoundStep, Executed, StepRecord, find_scope_before, record_step, take_other_branch


class Decision(NamedTuple):
    """An `outcome` of a step, such as `changes no field`, and the parts of a test that led to it, outermost first."""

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
        condition = test.condition
        assert condition is not None
        with if_explicable():
            scope = find_scope_before(self._bind, test)
            reasons = blame(condition, scope, bool(scope.value(condition)))
            return tuple(reason for reason in reasons if reason.value is not None)  # `return True` explains nothing
        with if_explicable():  # a test with an effect can be evaluated only once, and so only as a whole
            scope = find_scope_before(self._bind, test)
            truth = bool(scope.evaluate_once(condition))
            return (Reason(scope.source.segment(condition), *locate_node(scope, condition), value=truth),)
        return ()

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
        with if_explicable():
            scope = find_scope_before(self._bind, statement)
            return (Reason(scope.source.segment(statement.node), *locate_node(scope, statement.node)),)
        return ()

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
        with if_explicable():
            if reasons := self._explain_false_field(statement, message, name):
                return Decision(f"answers {name}=False", reasons)
        return None

    def explain_sent_field(self, receiver: object, kind: type, name: str) -> Reason | None:
        """Return the smallest expression that determines a field of the first message of a `kind` to a receiver."""
        for to, sent, sending in self.record.sends:
            if to is receiver and type(sent) is kind:
                with if_explicable():
                    value, statement = self._find_argument(sending, sent, name)
                    return blame(value, find_scope_before(self._bind, statement), bool(getattr(sent, name)))[-1]
                break
        return None

    def _explain_false_field(self, sending: Executed, message: Any, name: str) -> tuple[Reason, ...]:
        value, statement = self._find_argument(sending, message, name)
        reason = blame(value, find_scope_before(self._bind, statement), False)[-1]
        if reason.expression.endswith(f".{name}"):  # it only passes on data
            return ()
        # A constant is explained by the test that chose it.
        while isinstance(value, ast.Name) and value.id in statement.assigned:
            variable, reader = value.id, statement
            value, statement = statement.assigned[variable]
            if isinstance(value, ast.Constant) and (test := self._find_choice(variable, statement, reader)):
                return self.explain(test)
        if isinstance(value, ast.Constant):
            return self.explain_arrival(statement)
        return () if reason.expression.isidentifier() or reason.value is None else (reason,)

    def _find_argument(self, sending: Executed, message: Any, name: str) -> Assigned:
        """Return the expression for a field of a message, which is constructed in the send or in a local name."""
        sources = [(sending.parts, sending)]
        for part in sending.parts:
            statement = sending
            while isinstance(part, ast.Name) and part.id in statement.assigned:
                part, statement = statement.assigned[part.id]
                sources.append((list(ast.walk(part)), statement))
        for parts, statement in sources:
            if argument := find_field_argument(parts, find_scope_before(self._bind, statement), message, name):
                return Assigned(argument, statement)
        raise Unexplained("the message is constructed elsewhere")

    def _find_choice(self, variable: str, assignment: Executed, reader: Executed) -> Executed | None:
        """Return the last `if` between an assignment and a statement that could have assigned the variable again."""
        between = [test for test in self.list_branches() if assignment.number < test.number < reader.number]
        for test in reversed(between):
            is_same_variable = variable in test.assigned and test.assigned[variable].statement is assignment
            if is_same_variable and variable in list_bound_names(ast.walk(test.node)):
                return test
        return None

    def uses_as_key(self, name: str) -> bool:
        """Return whether a field of the message names an item of a collection, and the own one plays no part.

        Then the two only share their name, as `m.start` and `self.start` do in `self.commits[m.start] = m.commit`.
        """
        is_key = False
        for part in (part for statement in self.record.executed for part in statement.parts):
            match part:
                case ast.Attribute(value=ast.Name(id="self"), attr=own) if own == name:
                    return False
                case (
                    ast.Subscript(slice=ast.Attribute(attr=key))
                    | ast.Call(func=ast.Attribute(attr="add" | "discard" | "remove"), args=[ast.Attribute(attr=key)])
                ) if key == name:
                    is_key = True
        return is_key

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
