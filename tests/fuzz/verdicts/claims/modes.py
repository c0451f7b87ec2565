"""Modes that compare the whole claim of a pass with the oracle."""

import ast
import importlib.util
import sys
from itertools import count, product
from random import Random

from quorate.checker import check
from quorate.checker.core import ANY, Limits, Verdict
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest

from ...differential import MismatchError
from ..oracle.language import marks
from ..oracle.search import MAX_STATES
from ..oracle.system import ASSERTION, ERROR, marked

POINTS = 12
"""The number of points that are tried within the bounds of each search."""

ANY_VALUES = (0, 1, 2, 5)

_NUMBERS = count()


def confirm_claim(case, result):
    """Confirm that the oracle finds nothing within the printed bounds, and that no intolerable fault was added."""
    coverage = result.coverage
    for fault in case.plain.Model.faults:
        is_added = result.violations and fault.times in coverage.given and not getattr(fault, "promised", True)
        if is_added and result.parameters[fault.times] > coverage.given[fault.times]:
            raise MismatchError("false alarm, adds a fault", f"{fault.times}={result.parameters[fault.times]}")
    for run in coverage.runs:
        case.confirm_resilience(run.parameters)
    if result.verdict is not Verdict.HOLDS:
        return
    for bounds in (coverage.seen, *({**coverage.seen, **each.changed} for each in coverage.also_explored)):
        for point in _points_within(case, bounds, coverage):
            case.confirm_pass(point, "untrue bounds")
    for run in coverage.runs:
        if run.outcome.startswith("needs a bounded network") and case.truth(run.parameters).exhaustive:
            case.confirm_pass(run.parameters, "dropped search")


def _points_within(case, bounds, coverage):
    values = {}
    for name in (*case.numbers, *case.sizes):
        if bounds[name] is ANY:
            values[name] = [coverage.given[name] + more for more in ANY_VALUES]
        elif name in coverage.up_to:
            values[name] = range(min(coverage.given[name], bounds[name]), bounds[name] + 1)
        else:
            values[name] = [bounds[name]]
    points = [dict(zip(values, each, strict=True)) for each in product(*values.values())]
    # A bound that overtakes another is the likeliest to fail, so corners come first.
    Random(case.source).shuffle(points)
    points.sort(key=lambda point: sum(point[name] not in (each[0], each[-1]) for name, each in values.items()))
    return [point for point in points[:POINTS] if case.fits(point)]


def _exactly(case, bounds, **options):
    request = CheckRequest(exactly=True, engine="reference", max_states=2 * MAX_STATES, no_recovery=True, **options)
    return run_check(case.model(**bounds), request)


def _confirm_progress(case, bounds, kind):
    truth = case.truth(bounds)
    if truth.exhaustive and (dead := [name for name, is_required in truth.vacuous.items() if is_required]):
        raise MismatchError(f"{kind}, vacuous", f"no state exercises {dead[0]}")


def rules_of(case):
    return [each.__name__ for each in marked(case.plain.Model, "invariant") if "design_rule" in marks(each)]


def waive(case, bounds):
    """Waive every design rule. That excuses neither another violation nor a lack of progress."""
    rules = rules_of(case)
    result = _exactly(case, bounds, waive=tuple(rules))
    if result.verdict is Verdict.HOLDS:
        if others := case.truth(bounds).findings - set(rules):
            raise MismatchError("wrong pass with a waiver", f"the oracle finds {sorted(others)}")
        _confirm_progress(case, bounds, "wrong pass with a waiver")
    return result.verdict.value


def expect(case, bounds):
    """Expect one of the violations. The check passes only if the model has no other fault."""
    truth = case.truth(bounds)
    if not truth.findings - {ERROR}:
        return "nothing to expect"
    known = min(truth.findings - {ERROR})
    name = "assertion" if known == ASSERTION else known
    result = _exactly(case, bounds, expected=name)
    if result.verdict is not Verdict.VIOLATED or [each.name for each in result.violations] != [name]:
        return result.verdict.value
    if truth.findings != {known} or len(truth.assertions) > 1:
        details = f"the oracle finds {sorted(truth.findings)}, and assertions on lines {sorted(truth.assertions)}"
        raise MismatchError("wrong pass with an expected violation", details)
    _confirm_progress(case, bounds, "wrong pass with an expected violation")
    return "holds"


def subclass(case, bounds):
    """Disable a step in the model, and restore it in a subclass."""
    owner, base, method = _without_a_step(case, "drawn_base")
    derived = f"class Changed({owner}):\n    {method.replace(chr(10), chr(10) + '    ')}\n"
    module = _load(case, "drawn_change", f"{base}{derived}")
    return _confirm(case, bounds, module.Changed if owner == "Model" else module.Model.with_process(module.Changed))


def patched(case, bounds):
    """Disable a step in a model that counts as bundled, and restore it by assignment."""
    owner, base, method = _without_a_step(case, "quorate.models.drawn")
    function = ast.parse(method).body[0]
    function.args.args[0].annotation = ast.Name(owner)
    module = _load(case, "drawn_patch", f"{base}{ast.unparse(function)}\n{owner}.{function.name} = {function.name}\n")
    return _confirm(case, bounds, module.Model)


def _confirm(case, bounds, model):
    result = check(model(**bounds), exactly=True, engine="reference", threads=1, limits=Limits(states=2 * MAX_STATES))
    for violation in result.violations:
        case.confirm_violation(violation, result.parameters)
    if result.verdict is Verdict.HOLDS:
        case.confirm_pass(result.parameters)
    return result.verdict.value


def _without_a_step(case, prefix):
    """Load the model with its last retransmission or action disabled. Return its class, an import and its source."""
    tree = ast.parse(case.source)
    steps = [
        (each.id == "retransmission", number, cls, method)
        for number, cls in enumerate(tree.body)
        if isinstance(cls, ast.ClassDef)
        for method in cls.body
        for each in getattr(method, "decorator_list", ())
        if isinstance(each, ast.Name) and each.id in ("action", "retransmission")
    ]
    *_, cls, method = max(steps, key=lambda each: each[:2])
    source, method.body = ast.unparse(method), ast.parse("pass").body
    module = _load(case, prefix, ast.unparse(tree) + "\n")
    return cls.name, f"from __future__ import annotations\nfrom {module.__name__} import *\n", source


def _load(case, prefix, source):
    name = f"{prefix}_{next(_NUMBERS)}"
    path = case.folder / f"{name.rpartition('.')[2]}.py"
    path.write_text(source)
    spec = importlib.util.spec_from_file_location(name, path)
    module = sys.modules[name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
