"""Runs of a step in which some tests go the other way, to learn which test has decided an outcome."""

from __future__ import annotations

import ast
import warnings
from collections import Counter
from collections.abc import Callable, Sequence
from itertools import combinations
from types import FrameType
from typing import NamedTuple

from .assignments import list_bound_names
from .scope import Unexplained, make_frame_scope
from .statements import BoundStep, Executed, Finished, StepRecord, index_statements, record_step

MAX_TURNS = 4
"""The most tests that go the other way in one run."""

MAX_RUNS = 100
"""The most runs of one step. A cause that they do not confirm is left out."""


class Turn(NamedTuple):
    """An `if` or a `match`, after how many `earlier` executions of it, and for a `match` the `case` to take."""

    node: ast.stmt
    earlier: int
    case: ast.match_case | None = None


def list_turns(record: StepRecord, test: Executed) -> list[Turn]:
    """Return the other ways in which a test of a run could have gone. A `match` may also take no case."""
    node = test.node
    earlier = sum(statement.node is node for statement in record.executed[: test.number])
    if not isinstance(node, ast.Match):
        return [Turn(node, earlier)]
    taken = find_case(record, test)
    others: list[ast.match_case | None] = [*node.cases]
    last = node.cases[-1]
    if last.guard or not (isinstance(last.pattern, ast.MatchAs) and last.pattern.pattern is None):
        others.append(None)
    return [Turn(node, earlier, case) for case in others if case is not taken]


def find_case(record: StepRecord, test: Executed) -> ast.match_case | None:
    """Return the case that a `match` has taken. Its statements are the first that the `match` lets the step get to."""
    assert isinstance(test.node, ast.Match)
    later = (statement for statement in record.executed if test in statement.tests and not statement.decides_value)
    first = next((statement.node for statement in later), None)
    return next((case for case in test.node.cases if first in case.body), None)


def take_other_branch(bound: BoundStep, turns: Sequence[Turn]) -> StepRecord | None:
    """Run a step, but jump from some tests to a branch that they do not take. Return None if that is impossible."""
    executions, left = Counter[ast.stmt](), list(turns)

    def visit(current: Executed, frame: FrameType) -> None:
        earlier = executions[current.node]
        executions[current.node] += 1
        for turn in turns:
            if (turn.node, turn.earlier) == (current.node, earlier):
                target = _prepare_jump(turn, frame)
                if target is not None:
                    _jump(frame, target)
                left.remove(turn)
                if target is None:  # a tracer cannot make a function return, so the whole step ends
                    raise Finished

    record = record_step(bound, visit)
    return None if left else record


def _prepare_jump(turn: Turn, frame: FrameType) -> ast.stmt | None:
    """Evaluate a test, whose effects and `:=` are needed in either branch, and return the statement to go on with."""
    node, scope = turn.node, make_frame_scope(frame)
    if isinstance(node, ast.If):
        head = node.test
        branch = node.orelse if scope.evaluate_once(head) else node.body
    else:
        assert isinstance(node, ast.Match)
        head = node.subject
        scope.evaluate_once(head)
        branch = turn.case.body if turn.case else []
    names = {part.target.id for part in ast.walk(head) if isinstance(part, ast.NamedExpr)}
    if branch and branch[0].lineno == head.end_lineno:  # the body of `if a: b = c` has no line to jump to
        for statement in branch:
            scope.run(statement)
            names |= list_bound_names(ast.walk(statement))
        branch = []
    frame.f_locals.update({name: scope.names[name] for name in names & scope.names.keys()})
    return branch[0] if branch else _find_next_statement(node, frame)


def _find_next_statement(test: ast.stmt, frame: FrameType) -> ast.stmt | None:
    """Return the statement after a test. No jump leads to the next round of a loop, so its other rounds are skipped."""
    statements = sorted(set(index_statements(frame.f_code).values()), key=lambda statement: statement.lineno)
    # The branches beside the one that contains the test are no part of the way on.
    beside = set[ast.AST]()
    for outer in statements:
        if outer.lineno < test.lineno <= (outer.end_lineno or 0):
            for block in _list_blocks(outer):
                if not block[0].lineno <= test.lineno <= (block[-1].end_lineno or 0):
                    beside.update(part for statement in block for part in ast.walk(statement))
    later = (statement for statement in statements if statement.lineno > (test.end_lineno or 0))
    return next((statement for statement in later if statement not in beside), None)


def _list_blocks(node: ast.stmt) -> list[list[ast.stmt]]:
    """Return the blocks of a statement of which one does not lead to the next."""
    blocks = []
    match node:
        case ast.If(body=body, orelse=orelse):
            blocks = [body, orelse]
        case ast.Match(cases=parts) | ast.Try(handlers=parts):
            blocks = [part.body for part in parts]
    return [block for block in blocks if block]


def _jump(frame: FrameType, target: ast.stmt) -> None:
    with warnings.catch_warnings(action="ignore"):  # newer Pythons warn about unbound variables
        try:
            frame.f_lineno = target.lineno  # type: ignore[misc]  # a tracer may jump
        except ValueError as error:  # Python forbids some jumps, such as those into a loop
            raise Unexplained(str(error)) from error


class Experiments:
    """The other runs of the step of a `record`, each on the copy that `bind` returns."""

    def __init__(self, bind: Callable[[], BoundStep], record: StepRecord) -> None:
        self._bind, self._record = bind, record
        self._runs: dict[tuple[Turn, ...], StepRecord | None] = {}

    def find_cause(self, tests: Sequence[Executed], differs: Callable[[StepRecord], bool]) -> Executed | None:
        """Return the last of some tests by whose other branch the step gets to an outcome that `differs`.

        If there is none, several tests may each suffice for the outcome. Then it is one of the fewest that change it.
        """
        for test in reversed(tests):
            if any(self._changes((turn,), self._record, differs) for turn in list_turns(self._record, test)):
                return test
        for count in range(2, MAX_TURNS + 1):
            for some in combinations([test for test in tests if isinstance(test.node, ast.If)], count):
                if len(self._runs) >= MAX_RUNS:
                    return None
                other = self._run(tuple(turn for test in some for turn in list_turns(self._record, test)))
                if other is not None and differs(other):
                    return some[-1]
        return None

    def _changes(self, turns: tuple[Turn, ...], before: StepRecord, differs: Callable[[StepRecord], bool]) -> bool:
        """Return whether the last turn changes the outcome, perhaps with tests that only it lets the step get to.

        A handler that returns at its first test is stopped by that one, even if the second would stop it too.
        """
        other = self._run(turns)
        if other is None:
            return False
        if differs(other):
            return True
        if len(turns) == MAX_TURNS:
            return False
        known = {statement.node for statement in (*self._record.executed, *before.executed)}
        further = (
            turn for test in reversed(other.branches) if test.node not in known for turn in list_turns(other, test)
        )
        return any(self._changes((*turns, turn), other, differs) for turn in further)

    def _run(self, turns: tuple[Turn, ...]) -> StepRecord | None:
        if turns not in self._runs and len(self._runs) < MAX_RUNS:
            self._runs[turns] = take_other_branch(self._bind(), turns)
        return self._runs.get(turns)
