"""Explanation of a history that has no order: the answer that the sequential object would have given."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from ....checker.semantics.client_history import HistoryReader
from ....invariants import consistency, orders
from ....invariants.orders import Order
from ....invariants.recording import has_choices, sequential_object
from ....models.language import Place
from ....models.language.errors import place_of
from ...display.model_values import show
from ..operations import format_request

MAX_ANSWERS = 4
"""The most answers that a sentence lists."""


class Conflict(NamedTuple):
    """A sentence on a history, the line that it is about, and the positions of the operations that it blames."""

    sentence: str
    place: Place | None
    positions: frozenset[int]


class _Prefix(NamedTuple):
    """The positions of some operations in an order that explains their answers, and the object after them."""

    placed: tuple[int, ...]
    state: Any


def find_conflict(protocol: Any, checked: Callable[..., bool]) -> Conflict | None:
    """Return the conflict in a history that violates a property, or None if that is not one of this library's."""
    if checked in orders.ORDER_OF:
        return _Search(protocol, orders.ORDER_OF[checked]).describe()
    if checked in consistency.TEST_OF:
        needed = consistency.find_conflict(protocol.past_operations(), consistency.TEST_OF[checked])
        return Conflict("", None, frozenset(operation.begun // 2 for operation in needed))
    return None


class _Search:
    """All the orders that explain some of the answers. The `revived` failure counts as a pending operation."""

    def __init__(self, protocol: Any, order: Order, revived: int | None = None) -> None:
        self._protocol = protocol
        self._order = order
        self._history = HistoryReader(protocol)
        self._past = list(self._history.past)
        self._failures = self._history.failures - {revived}
        if revived is not None:
            self._past[revived] = consistency.before_failure(self._past[revived])
        self._answered = [position for position, old in enumerate(self._past) if old.ended is not None]

    def _list_next(self, prefix: _Prefix) -> Iterator[int]:
        """Yield the operations that the order allows next, whatever their answers."""
        protocol, order = self._protocol, self._order
        for position, operation in enumerate(self._past):
            if position in prefix.placed or position in self._failures:
                continue
            placed = [self._past[other] for other in prefix.placed]
            waiting = [other for at, other in enumerate(self._past) if at not in prefix.placed]
            is_late = any(orders.expires_before(protocol, order, operation, other) for other in placed)
            if not is_late and not any(orders.must_precede(order, other, operation) for other in waiting):
                yield position

    def _list_prefixes(self) -> list[_Prefix]:
        """Return one order for each set of operations and state of the object, shortest first."""
        prefixes = [_Prefix((), orders.first_state(self._protocol))]
        seen = set()
        for prefix in prefixes:  # grows while it is read
            for position in self._list_next(prefix):
                operation = self._past[position]
                outcome = self._history.perform(prefix.state, operation)
                if outcome is None:
                    continue
                if operation.ended is not None and outcome[1] != self._history.answer_of(operation):
                    continue
                key = frozenset((*prefix.placed, position)), show(outcome[0])
                if key not in seen:
                    seen.add(key)
                    prefixes.append(_Prefix((*prefix.placed, position), outcome[0]))
        return prefixes

    def _count_explained(self, prefix: _Prefix) -> int:
        return sum(position in prefix.placed for position in self._answered)

    def has_order(self) -> bool:
        """Return whether an order explains every answer."""
        return any(self._count_explained(prefix) == len(self._answered) for prefix in self._list_prefixes())

    def describe(self) -> Conflict:
        """Name the order that explains the most answers, and the latest answer that it does not explain."""
        stuck = [
            (prefix, position)
            for prefix in self._list_prefixes()
            for position in self._list_next(prefix)
            if position in self._answered
        ]
        prefix, position = max(stuck, key=self._rank)
        wrong, target = self._past[position], sequential_object(type(self._protocol))
        start = "after " + ", then ".join(map(self._name, prefix.placed)) if prefix.placed else "at the start"
        answer, request = self._history.answer_of(wrong), format_request(wrong)
        seen, right = f"got {show(answer)} for {request}", "does not allow it"
        if allowed := self._list_answers(prefix.state, wrong):
            right = f"answers {_join_alternatives(allowed)}"
        elif answer is None:
            seen = f"completed {request}"
        sentence = f"{wrong.client} {seen}; {start}, {target.__name__ if target else 'a register'} {right}"
        remark, excused = self._find_excuse(prefix, position)
        writes = [at for at in prefix.placed if not self._history.only_reads(self._past[at])]
        return Conflict(
            f"{sentence}{remark}", _locate_method(target, wrong), frozenset((position, *writes[-1:], *excused))
        )

    def _list_answers(self, state: Any, operation: Any) -> list[str]:
        """Return the answers that the object can give in a state."""
        if has_choices(type(self._protocol)):
            outcomes = [outcome for one in state for outcome in self._history.list_outcomes(one, operation)]
        elif outcome := self._history.perform(state, operation):
            outcomes = [outcome]
        else:
            outcomes = []
        return sorted({show(answer) for _, answer in outcomes})

    def _rank(self, stuck: tuple[_Prefix, int]) -> tuple[int, int, bool, int]:
        prefix, position = stuck
        has_answer = bool(self._list_answers(prefix.state, self._past[position]))  # which says more than a refusal
        return self._count_explained(prefix), self._past[position].ended, has_answer, -len(prefix.placed)

    def _find_excuse(self, prefix: _Prefix, wrong: int) -> tuple[str, list[int]]:
        """Return the end of the sentence, with the failed or abandoned operations that would explain the history."""
        for position in sorted(self._failures):
            if _Search(self._protocol, self._order, position).has_order():
                return f". It is as if {self._name(position)} had taken effect, but that failed", [position]
        if self._order is Order.STRICT and _Search(self._protocol, Order.REAL_TIME).has_order():
            timeouts = self._history.timeouts
            late = [at for at in sorted(timeouts) if not self._history.only_reads(self._past[at])]
            return f". It is as if {' or '.join(map(self._name, late))} had taken effect after its time-out", late
        return self._describe_precedence(prefix, wrong), []

    def _describe_precedence(self, prefix: _Prefix, position: int) -> str:
        """Name the latest write that must come before the wrong answer, which rules out the other order."""
        wrong = self._past[position]
        for earlier in reversed(prefix.placed):
            is_read = self._history.only_reads(self._past[earlier])
            if not is_read and orders.must_precede(self._order, self._past[earlier], wrong):
                name = "That" if prefix.placed == (earlier,) else self._name(earlier)
                return f". {name} ended before this one began, and no other order explains more"
        return ", and no other order explains more"

    def _name(self, position: int) -> str:
        return f"{self._past[position].client}'s {format_request(self._past[position])}"


def _join_alternatives(answers: list[str]) -> str:
    if len(answers) > MAX_ANSWERS:
        answers = [*answers[: MAX_ANSWERS - 1], f"one of {len(answers) - MAX_ANSWERS + 1} others"]
    return " or ".join(answers)


def _locate_method(target: type | None, operation: Any) -> Place | None:
    if target is None:
        return None
    from ....models.language.specifications.objects import read_object  # only a model with an object has imported it

    methods = read_object(target).methods
    return place_of(next(method.function for method in methods if type(operation.request) in method.requests))
