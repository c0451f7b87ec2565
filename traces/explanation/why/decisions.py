"""The tests by which a step has decided what to do, with their values."""

from __future__ import annotations

import ast
from collections.abc import Callable, Sequence
from dataclasses import fields
from functools import cached_property, partial
from typing import Any, NamedTuple

from ...moments import Reason
from .assignments import list_bound_names
from .blame import blame
from .experiments import Experiments, find_case, list_turns, take_other_branch
from .inaction import find_cause_of_inaction
from .scope import Unexplained, if_explicable, locate_node
from .sending import find_field_argument
from .statements import Assigned, BoundStep, Executed, StepRecord, find_scope_before, record_step


class Decision(NamedTuple):
    """An `outcome` of a step, such as `changes no field`, and the parts of a test that led to it, outermost first."""

    outcome: str
    reasons: tuple[Reason, ...] = ()
    is_refusal: bool = False

    @property
    def lead(self) -> str:
        """The words before the first reason. One that is no condition is a `match`, or a statement without effect."""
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

    @cached_property
    def _experiments(self) -> Experiments:
        return Experiments(self._bind, self.record)

    def explain(self, test: Executed) -> tuple[Reason, ...]:
        """Return the deciding parts of a test, with the values that they had."""
        if isinstance(test.node, ast.Match):
            return self._explain_match(test, test.node.subject)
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

    def _explain_match(self, test: Executed, subject: ast.expr) -> tuple[Reason, ...]:
        with if_explicable():
            scope = find_scope_before(self._bind, test)
            text, case = scope.source.segment(subject), find_case(self.record, test)
            values = [(text, scope.show(subject))]
            if case is not None:
                guard = f" if {scope.source.segment(case.guard)}" if case.guard else ""
                values.append(("case", scope.source.segment(case.pattern) + guard))
            return (Reason(f"match {text}", *locate_node(scope, test.node), tuple(values)),)
        return ()

    def _explain_cause(self, tests: Sequence[Executed], differs: Callable[[StepRecord], bool]) -> tuple[Reason, ...]:
        """Explain the last `if` or `match` among some tests without which the outcome `differs`."""
        cause = self._experiments.find_cause([test for test in tests if test.is_branch], differs)
        return self.explain(cause) if cause else ()

    def explain_write(self, name: str, write: Executed) -> tuple[Reason, ...]:
        """Explain the test on the way to a write without which the field would have another value."""
        return self._explain_cause(write.tests, lambda other: other.values[name] != self.record.values[name])

    def explain_inaction(self) -> tuple[Reason, ...]:
        """Explain a step that changes no field by a test without which it would do more than answer."""
        cause = self.find_cause_of_inaction()
        return self.explain(cause) if cause else ()

    def find_cause_of_inaction(self) -> Executed | None:
        """Return the test without which the step would change a field, or send another kind of message."""
        return find_cause_of_inaction(self.record, self._experiments)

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
        return [test for test in self.record.branches if isinstance(test.node, ast.If)]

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

        A false field of the answer is no refusal if it only copies a field of the same name. Neither is a constant
        that no branch makes true, as in the request `Update(release=False)`: then a test only decides whether to send.
        """
        refusals = [answer for answer in self.list_answers(sender) if not getattr(answer[0], answer[1])]
        if not refusals:
            return None
        message, name, statement = refusals[0]
        with if_explicable():
            decision = self._explain_false_field(statement, sender, message, name)
            if decision and decision.reasons:
                return decision
        return None

    def explain_sent_field(self, receiver: object, kind: type, name: str, position: int = 0) -> Reason | None:
        """Return the smallest expression that determines a field of one of the messages of a `kind` to a receiver."""
        similar = [(sent, sending) for to, sent, sending in self.record.sends if to is receiver and type(sent) is kind]
        if position < len(similar):
            sent, sending = similar[position]
            with if_explicable():
                value, statement = self._find_argument(sending, sent, name)
                return blame(value, find_scope_before(self._bind, statement), bool(getattr(sent, name)))[-1]
        return None

    def _explain_false_field(self, sending: Executed, sender: object, message: Any, name: str) -> Decision | None:
        refusal = partial(Decision, f"answers {name}=False", is_refusal=True)
        value, statement = self._find_argument(sending, message, name)
        reason = blame(value, find_scope_before(self._bind, statement), False)[-1]
        if reason.expression.endswith(f".{name}"):  # it only passes on data
            return None
        variables = set[str]()
        while isinstance(value, ast.Name) and value.id in statement.assigned:
            variables.add(value.id)
            value, statement = statement.assigned[value.id]
        if not isinstance(value, ast.Constant):
            return None if reason.expression.isidentifier() or reason.value is None else refusal((reason,))

        def count_answers(record: StepRecord, answer: bool) -> int:
            replies = [sent for to, sent, _ in record.sends if to is sender and type(sent) is type(message)]
            return sum(getattr(reply, name) is answer for reply in replies)

        def grants(other: StepRecord) -> bool:
            return count_answers(other, True) > count_answers(self.record, True)

        def refuses_less(other: StepRecord) -> bool:
            return count_answers(other, False) < count_answers(self.record, False)

        # A constant is explained by a test that chose it among other values, or else by one that led to it.
        earlier = [test for test in self.record.branches if test.number < sending.number]
        choices = [test for test in earlier if variables & list_bound_names(ast.walk(test.node))]
        if choice := self._experiments.find_cause(choices, grants):
            return refusal(self.explain(choice))
        reasons = self._explain_cause(statement.tests, refuses_less)
        if self._experiments.find_cause(earlier, grants):
            return refusal(reasons)
        return Decision(f"sends {type(message).__name__}", reasons)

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
        other = take_other_branch(self._bind(), list_turns(self.record, test))
        if other is None:
            return {}
        skipped = {name: write for name, write in other.writes.items() if name not in self.record.writes}
        return {name: other.values[name] for name, write in skipped.items() if write.inputs or len(skipped) == 1}
