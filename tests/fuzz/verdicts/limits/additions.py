"""Add a property or an assertion to a red model. It only forbids more, so the model must stay red.

The danger is an addition that fails first, for a reason that the check puts down to the bounds. It could then hide the
bug behind it.
"""

import ast
from functools import partial
from random import Random

from quorate.checker import check, check_for, prove
from quorate.checker.core import ModelFailed
from quorate.models.language import ModelError

from ....codegen.lower.harness import load
from ...differential import MismatchError
from ..twins.syntax import classes, methods, parse

CHECKS = {
    "check": partial(check, exactly=True, engine="reference", threads=1),
    "check_for": partial(check_for, threads=1),
    "prove": partial(prove, infer=False, jobs=1),
}

PER_MODEL = 3
"""The number of additions that are tried on each model."""


def _list_claims(case, cls):
    """Return claims that a class can make: about the declared sizes, and about the bounds of its own counters."""
    claims = {}
    is_protocol = cls.name == "Model"
    for name, size in case.sizes.items():
        member = case.plain.Model.__annotations__[name].removeprefix("Cluster[").removesuffix("]")
        cluster = f"self.{name}" if is_protocol else f"self.members({member})"
        claims[f"size of {name}"] = f"len({cluster}) == {size}"
        claims[f"parity of {name}"] = f"len({cluster}) % 2 == {size % 2}"
    fields = {field.target.id: ast.unparse(field.annotation) for field in cls.body if isinstance(field, ast.AnnAssign)}
    for bound in ("limit", "size", "terms", "attempts"):
        if bound not in fields:
            continue
        if bound in case.numbers:
            claims[f"value of {bound}"] = f"self.{bound} == {case.numbers[bound]}"
        for name, annotation in fields.items():
            if annotation == "Count" and "Count = Annotated[list" in case.source:
                claims[f"type of {name}"] = f"len(self.{name}) <= self.{bound}"
            elif annotation in ("Count", "Number", "Term", "Attempt"):
                claims[f"type of {name}"] = f"self.{name} <= self.{bound}"
    return claims


def _list_owners(tree):
    """Return the classes that have steps, without a specification."""
    return [*classes(tree, "Process"), *(cls for cls in classes(tree, "Protocol") if cls.name == "Model")]


def list_additions(case):
    """Return the source of the model with each addition, by the name of that."""
    additions = {}
    for number, cls in enumerate(_list_owners(ast.parse(case.source))):
        for name, claim in _list_claims(case, cls).items():
            for place in ("invariant", "first assertion", "last assertion"):
                tree = ast.parse(case.source)
                if _add(_list_owners(tree)[number], claim, place):
                    additions[f"{place} on the {name} in {cls.name}"] = ast.unparse(tree) + "\n"
    return additions


def _add(cls, claim, place):
    """Add a claim to a class, and return whether that has such a place."""
    if place == "invariant":
        cls.body += parse(f"@invariant\ndef added_claim(self) -> bool:\n    return {claim}")
        return cls.name == "Model"
    steps = methods(cls, "action", "receive")
    for step in steps:
        position = 0 if place == "first assertion" else len(step.body)
        step.body[position:position] = parse(f"assert {claim}")
    return bool(steps)


def _is_green(call, protocol):
    try:
        return bool(call(protocol))
    except ModelFailed:
        return False
    except ModelError as error:  # a step that fails in a search is a `ModelFailed`, with its trace
        raise MismatchError(f"error without a trace ({error.code})", str(error)) from error


def with_additions(case, _):
    """Require that each version which is red stays so with some additions."""
    outcome = "not red"
    for twin in case.twins:
        if twin.broken_bounds is None and not twin.needs_author:
            continue
        random = Random(twin.source)
        name = "check_for"
        if twin.is_broken or twin.needs_author:  # so the declared bounds suffice
            name = random.choice(list(CHECKS) if twin.is_provable else ["check", "check_for"])
        if _is_green(CHECKS[name], twin.model()):
            continue  # another mode reports that
        additions = list_additions(twin)
        for addition in random.sample(list(additions), min(PER_MODEL, len(additions))):
            if _is_green(CHECKS[name], load(case.folder, additions[addition]).Model()):
                raise MismatchError("green with an addition", f"{name}, with the {addition}:\n{additions[addition]}")
            outcome = "stays red"
    return outcome
