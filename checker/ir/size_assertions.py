"""Assertions that state which cluster sizes a model supports, such as `assert len(self.peers) == 2`."""

from __future__ import annotations

from collections.abc import Iterator

from ...models.language import Place
from .callgraph import walk_reachable
from .expressions import (
    Expr,
    Heard,
    HeardWhere,
    IsDown,
    IsFaulty,
    Literal,
    Local,
    Majority,
    Members,
    Parameter,
    Pattern,
    Peers,
    Processes,
    ReadField,
    Sent,
    UnderWay,
)
from .program import Function, Program
from .statements import Assert, Assign, If, ToField
from .walk import walk

_SIZES = Majority, Members, Parameter, Peers, Processes
_STATE = Heard, HeardWhere, IsDown, IsFaulty, ReadField, Sent, UnderWay


def is_size_assertion(program: Program, place: Place) -> bool:
    """Return whether the assertion on a line reads sizes or parameters, and nothing that a run can change."""
    found = [
        (node.place.line, function, node)
        for function in program.functions.values()
        for node in walk(*function.body)
        if isinstance(node, Assert) and node.place.file == place.file and node.place.line <= place.line
    ]
    # A statement may span several lines, and a helper is compiled once for each class that uses it.
    first_line = max((line for line, _, _ in found), default=None)
    verdicts = [_is_about_sizes(program, function, node) for line, function, node in found if line == first_line]
    return bool(verdicts) and all(verdicts)


def _is_about_sizes(program: Program, function: Function, assertion: Assert) -> bool:
    inputs = [assertion.condition]
    if isinstance(assertion.condition, Literal):  # `assert False` fails because of the test in front of it
        branches = (each for each in walk(*function.body) if isinstance(each, If))
        inputs = [each.test for each in branches if any(one is assertion for one in (*each.then, *each.other))]
    has_size, followed = False, set[str]()
    while inputs:
        expr = inputs.pop()
        for node in walk_reachable(program, expr):
            if isinstance(node, _STATE):
                return False
            has_size |= isinstance(node, _SIZES)
        for name in _free_variables(expr) - followed:
            followed.add(name)
            values = list(_assigned_to(function, name))
            # An argument comes from the run, and so does the choice between several assignments.
            if len(values) != 1 or any(each.name == name for each in function.parameters):
                return False
            inputs += values
    return has_size


def _free_variables(expr: Expr) -> set[str]:
    nodes = list(walk(expr))
    bound = {each.name for each in nodes if isinstance(each, Pattern)}
    return {each.name for each in nodes if isinstance(each, Local)} - bound


def _assigned_to(function: Function, name: str) -> Iterator[Expr]:
    for node in walk(*function.body):
        if isinstance(node, Assign):
            for target, value in zip(node.targets, node.values, strict=True):
                if not isinstance(target, ToField) and target.name == name:
                    yield value
