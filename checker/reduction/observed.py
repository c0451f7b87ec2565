"""What the judged functions of a program see of the network: whether a search may leave messages out."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .. import ir
from ..ir.reach import reached
from .trends import Scope, Trend, asking


class Observed(NamedTuple):
    """The classes of the messages that judged properties look at, and why no message may be added; empty if one may.

    A message of any other class may also be left out. More messages can make a property false, never true.
    """

    classes: frozenset[type]
    why_not: str


def observed(program: ir.Program, judged: Iterable[str]) -> Observed:
    """What can be seen of the network in a run that judges the properties of these names."""
    names = frozenset(judged)
    scope = Scope(program, asking(program))
    properties = [prop for prop in program.properties if prop.name in names]
    objections = (*_effects(scope), *_answers(scope, properties))
    return Observed(_classes(scope, properties), next(iter(objections), ""))


def _classes(scope: Scope, properties: Sequence[ir.Property]) -> frozenset[type]:
    """The classes of messages that these ask for, or what says whether they are vacuous."""
    functions = {name for prop in properties for name in (prop.function, prop.witness) if name in scope.asking}
    found = reached(scope.program, *(scope.program.functions[name] for name in functions if name))
    return frozenset(cls for node in found for cls in _asked_for(node))


def _asked_for(node: ir.Node) -> Iterator[type]:
    match node:
        case ir.UnderWay(type=asked) | ir.Sent(type=asked) if isinstance(asked, ir.SetT):
            yield from (message.cls for message in ir.parts(asked.item) if isinstance(message, ir.RecordT))


def _effects(scope: Scope) -> Iterator[str]:
    """Who asks for messages and decides what there is: such a state is another one if a message is missing."""
    program = scope.program
    roles = {"step": program.steps, "history variable": program.histories, "constraint": program.constraints}
    roles["assumption"] = tuple(each.function for each in program.assumptions)
    for role, functions in roles.items():
        yield from (
            f"the {role} {function.rpartition('.')[2]} asks which messages there are"
            for function in functions
            if function in scope.asking
        )


def _answers(scope: Scope, properties: Sequence[ir.Property]) -> Iterator[str]:
    """Which properties may be false with few messages and true with more, or be vacuous only with more."""
    on_steps = {prop.name for prop in scope.program.step_invariants}
    for prop in properties:
        if prop.name in on_steps and prop.function in scope.asking:
            yield f"the step invariant {prop.name} asks which messages there are"
        elif Trend.UP in scope.result(prop.function):
            yield f"{prop.name} may be false with some messages and true with more"
        if prop.witness and Trend.DOWN in scope.result(prop.witness):
            yield f"{prop.name} may have something to say with some messages and nothing with more"
