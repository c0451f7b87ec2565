"""The effect on a verdict of an inherited assumption that may hide a bug."""

from __future__ import annotations

from dataclasses import replace

from ...models.language import ModelError
from ...models.language.diagnostics import Code, Diagnostic
from ..core import Doubt, Result, Verdict, decide
from ..strategies.bounds.choices import Bounds
from ..strategies.problem import CompiledProblem
from ..strategies.vacuity.assumptions import find_masking, has_inherited_assumptions
from .plan import Plan, is_exact
from .request import BoundsMode


def require_fair_assumptions(plan: Plan, compiled: CompiledProblem, result: Result) -> Result:
    """Make a pass inconclusive if an assumption disables more kinds of step than in the unchanged protocol.

    With fixed bounds it gets a warning instead, unless they are exact.
    """
    protocol, request = plan.protocol, plan.request
    if result.verdict is not Verdict.HOLDS or result.interrupted or is_exact(protocol, request):
        return result
    if not has_inherited_assumptions(compiled.problem.system):
        return result
    bounds, is_automatic = Bounds.of(compiled.program, protocol), plan.main.bounds is BoundsMode.AUTOMATIC
    parameters = bounds.widen() if is_automatic else bounds.add_capacity(bounds.given)
    try:
        found = [masking.warning for masking in find_masking(type(protocol)(**parameters), request.without)]
    except ModelError:  # an argument may have too many values at these bounds
        return result
    except KeyboardInterrupt:
        return replace(result, interrupted=True)
    if found and is_automatic:
        others = (Diagnostic(text, Code.DOUBT) for text in found[1:])
        return decide(replace(result, warnings=(*result.warnings, *others)), [Doubt(str(found[0]))])
    return replace(result, warnings=(*result.warnings, *found))
