"""Evaluate today's properties in the states of a recording, which the model may no longer reach."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping, Sequence
from enum import Enum, auto
from typing import Any

from ....traces import Recording, TraceError
from ....traces.replaying.matching import StepDisabled, match_step
from ....traces.replaying.violations import ExpectedViolation
from ....traces.stored.states import decode_state, encode_state
from ...frontend.declarations.source import SourceIndex
from ...ir import Function, Parameter, Program, walk
from ...ir.callgraph import fields_read, reachable_functions
from ...parameters import describe_parameters
from ...semantics import Outcome, PropertyFailed, State, System
from ...semantics.timers.timing import is_generated_file


class LastStep(Enum):
    """The outcome of evaluating the current property on the last step of a saved trace."""

    FORBIDDEN = auto()
    """The property first fails there."""
    ALLOWED = auto()
    UNKNOWN = auto()
    """The recorded states do not suit the model, or the property is not one of states and steps."""


def judge_last_step(recording: Recording, program: Program, system: System, name: str) -> LastStep:
    """Evaluate an invariant or a step invariant in the last recorded step."""
    declared = next(recorded for recorded in program.properties if recorded.name == name)
    needed = fields_read(program, program.functions[declared.function])
    expected = ExpectedViolation(system, recording.header.kind, name)
    try:
        *earlier, after = (_decode(system, step["state"], needed) for step in recording.steps[-2:])
        before = earlier[0] if earlier else None
        # An invariant does not look at the step.
        is_on_step = recording.header.kind == "step invariant"
        step = match_step(system, before, recording.steps[-1]) if is_on_step else next(iter(system.initial()))[0]
        is_other_invariant = not is_on_step and name != recording.header.violated
        if is_other_invariant and before is not None and expected.occurs(None, step, before):
            return LastStep.ALLOWED
        return LastStep.FORBIDDEN if expected.occurs(before, step, after) else LastStep.ALLOWED
    except TraceError, StepDisabled, PropertyFailed:
        return LastStep.UNKNOWN


def is_fixed_through_shared_code(recording: Recording, program: Program) -> bool:
    """Return whether the property has its recorded text, and relies on a rule or constant that the steps use too.

    A fix of a quorum rule can make such a property true without changing a single state. This is the test for a trace
    that has no definition of its property.
    """
    declared = [
        recorded for recorded in (*program.properties, *program.temporal) if recorded.name == recording.header.violated
    ]
    own = list(reachable_functions(program, *(recorded.function for recorded in declared)))
    steps = list(reachable_functions(program, *program.steps))
    constants = describe_parameters(program).constants

    def list_parts(functions: Sequence[Function]) -> set[object]:
        read = {node.name for node in walk(*functions) if isinstance(node, Parameter)}
        written = [function.place for function in functions if not is_generated_file(function.place.file)]
        return {*written, *(read & constants)}

    expression = next((reason.expression for reason in recording.why if reason.line), "")
    if not expression or list_parts(own).isdisjoint(list_parts(steps)):
        return False
    sources = SourceIndex()
    lines = {(function.place.file, function.place.line) for function in own}
    for file in {file for file, _ in lines}:
        for node in ast.walk(sources.tree(file)):
            is_own = isinstance(node, ast.FunctionDef) and (file, node.lineno) in lines
            if is_own and _normalise(expression) in _list_required(node):
                return True
    return False


def _normalise(expression: str) -> str:
    try:
        return ast.unparse(ast.parse(f"({expression})", mode="eval"))
    except SyntaxError, ValueError, RecursionError, MemoryError:  # a trace may contain any text
        return expression


def _list_required(node: ast.AST) -> Iterator[str]:
    """Yield the expressions of a function, except the parts of an `or`, which may be a new way to satisfy it."""
    if isinstance(node, ast.expr):
        yield _normalise(ast.unparse(node))
    if not (isinstance(node, ast.BoolOp) and isinstance(node.op, ast.Or)):
        for child in ast.iter_child_nodes(node):
            yield from _list_required(child)


def _decode(system: System, recorded: Mapping[str, Any], needed: frozenset[str]) -> State:
    """Decode a state in which new fields have their initial values. Raises: `TraceError` if one is `needed`."""
    first = next((tried.state for _, tried in system.initial() if isinstance(tried, Outcome)), None)
    if first is None:
        raise TraceError("the model has no initial state")
    template: dict[str, Any] = encode_state(system, first)
    processes = {
        process: _fit(recorded["processes"].get(process, {}), fields, needed)
        for process, fields in template["processes"].items()
    }
    state = {**recorded, "shared": _fit(recorded["shared"], template["shared"], needed), "processes": processes}
    return decode_state(system, state, "")


def _fit(recorded: Mapping[str, Any], initial: Mapping[str, Any], needed: frozenset[str]) -> dict[str, Any]:
    gone = [value for name, value in recorded.items() if name not in initial]
    added = [name for name in initial if name not in recorded]
    if len(gone) == len(added):  # they were renamed
        return {name: gone[added.index(name)] if name in added else recorded[name] for name in initial}
    if needed.intersection(added):
        raise TraceError("the property reads a field that the trace lacks")
    return {name: recorded.get(name, value) for name, value in initial.items()}
