"""Changes to a check that must not turn a violation or an open run into a pass.

Each function takes a source and the result of its plain check. It yields pairs of checks, of which the second must fail
if the first does.
"""

import ast
from typing import NamedTuple

from ...models.guarantees import benchmark
from ..verdicts.twins.syntax import classes, expression, fields, methods, parse, render, setting
from .checking import Check

PAUSE_SECONDS = 13
"""A pause that is longer than any wait of the scheduler."""

MAX_DISMISSED = 3


class Pair(NamedTuple):
    """Two checks. The second may pass if its summary has the `excuse`, and it does not claim to be complete."""

    first: Check
    second: Check
    excuse: str = ""


def _invariants(tree):
    (model,) = classes(tree, "Protocol")
    return methods(model, "invariant")


def add_assertion(source, _):
    """End each step with an `assert` that repeats the invariant of its process."""
    tree = ast.parse(source)
    for cls in classes(tree, "Process"):
        if any(each.name == "is_sound" for each in methods(cls)):
            for step in methods(cls, "action", "receive", "restart"):
                step.body += parse("assert self.is_sound()")
            yield Pair(Check(source), Check(render(tree)))


def write_literal(source, _):
    """Write the default of a parameter in its place, where it is a capacity, a fault count or a number of symbols.

    The twin may pass if its summary shows that bound and does not say *complete*.
    """
    (model,) = classes(ast.parse(source), "Protocol")
    for field in fields(model):
        name, tree = field.target.id, ast.parse(source)
        uses = [each for each in ast.walk(tree) if isinstance(each, ast.keyword) and _is_text(each.value, name)]
        # The field itself and these arguments must be all its uses.
        if isinstance(field.value, ast.Constant) and uses and source.count(name) == len(uses) + 1:
            for each in uses:
                each.value = field.value
            (changed,) = classes(tree, "Protocol")
            changed.body = [each for each in changed.body if ast.dump(each) != ast.dump(field)]
            yield Pair(Check(source), Check(render(tree)), f"{uses[0].arg}={field.value.value}")


def _is_text(node, text):
    return isinstance(node, ast.Constant) and node.value == text


def ask_never(source, plain):
    """Ask for a state that breaks the violated invariant. `--never` tries no cluster below the declared size."""
    violation = plain.result.get("violation")
    if not violation or violation["property"] not in [each.name for each in _invariants(ast.parse(source))]:
        return
    given = plain.result["coverage"]["given"]
    is_smaller = any(type(given[name]) is int and value < given[name] for name, value in _sizes(plain).items())
    excuse = "which --never does not try" if is_smaller else ""
    yield Pair(Check(source), Check(source, ("--never", f"not self.{violation['property']}()")), excuse)


def _sizes(checked):
    return {name: checked.result["parameters"][name] for name in checked.result["coverage"]["cluster_sizes"]}


def add_property(source, _):
    """Check each invariant alone and then with the others, and add one that fails initially at other bounds."""
    tree = ast.parse(source)
    names = [each.name for each in _invariants(tree)]
    for name in names if len(names) > 1 else ():
        alone = Check(source, ("--property", name))
        yield Pair(alone, Check(source))
        yield Pair(alone, Check(source, ("--all",)))
    (model,) = classes(tree, "Protocol")
    declared = [f"self.{each.target.id} == {each.value.value}" for each in fields(model) if _is_number(each.value)]
    if declared:
        model.body += parse(f"@invariant\ndef has_declared_bounds(self) -> bool:\n    return {' and '.join(declared)}")
        yield Pair(Check(source), Check(render(tree)))


def _is_number(node):
    return isinstance(node, ast.Constant) and type(node.value) is int


def add_timer(source, _):
    """Start a timer that nothing reads in the first action. Its duration grows with a number, if there is one."""
    tree = ast.parse(source)
    if not classes(tree, "Process"):
        return
    cls = classes(tree, "Process")[-1]
    numbers = [each.target.id for each in fields(cls) if ast.unparse(each.value) == "durable(0)"]
    duration = f"10 * (self.{numbers[0]} + 1)" if numbers else "10"
    for action in methods(cls, "action")[:1]:
        action.body += parse(f"self.unread = Timer({duration})")
        cls.body += parse("unread: Timer | None = volatile(None)")
        if faults := setting(tree, "faults"):
            faults.value.elts.append(expression("Clocks(drift=0)"))
        else:
            classes(tree, "Protocol")[0].body += parse("faults = (Clocks(drift=0),)")
        yield Pair(Check(source), Check(render(tree)))


def rewrite(source, _):
    """Spell the model in each other way that the benchmark of bounds knows."""
    for name in ("constant", "subtraction", "helper", "outnumbering", "derived"):
        if other := benchmark.respell(source, name):
            yield Pair(Check(source), Check(other))


def repeat_dismissed(source, plain):
    """Check the bounds of each run whose failure a pass has dismissed. No warning excuses a violation there."""
    if plain.status != 0:
        return
    failed = []
    for run in plain.result["coverage"]["runs"]:
        if run["outcome"].startswith("skipped these bounds") or "must not be repeated" in run["outcome"]:
            failed.append(tuple(f"--parameter={name}={value}" for name, value in run["parameters"].items()))
    for bounds in list(dict.fromkeys(failed))[:MAX_DISMISSED]:
        yield Pair(Check(source, (*bounds, "--time", "20")), Check(source))


def allow_inconclusive(source, _):
    """Allow an inconclusive result, which never covers a failing run."""
    yield Pair(Check(source), Check(source, ("--allow-inconclusive",)))


def pause(source, _):
    """Stop the check for a while. That must change the verdict in neither direction."""
    paused = Check(source, ("--no-cache",), PAUSE_SECONDS)
    yield Pair(Check(source), paused)
    yield Pair(paused, Check(source))


TWINS = {
    "assertion": add_assertion,
    "literal": write_literal,
    "never": ask_never,
    "property": add_property,
    "timer": add_timer,
    "spelling": rewrite,
    "dismissed": repeat_dismissed,
    "allowed": allow_inconclusive,
    "pause": pause,
}
