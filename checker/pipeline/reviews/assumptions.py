"""The effect on a verdict of an inherited assumption that may hide a bug.

Suppose that a lease protocol assumes that no server votes while a lease runs. A change that makes a server forget its
lease should break safety, but the assumption discards exactly the steps that would show it.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ...core import INTERRUPTED, Doubt, Verdict
from ...strategies.bounds.choices import Bounds
from ...strategies.vacuity.assumptions import find_masking, has_inherited_assumptions
from ..plan import is_exact
from ..request import BoundsMode
from .evidence import Evidence, Remark


def find_unfair_assumptions(evidence: Evidence) -> Iterator[Remark]:
    """Doubt a pass if an assumption disables more kinds of step than in the unchanged protocol.

    With fixed bounds it gets a warning instead, unless they are exact.
    """
    result = evidence.result
    plan = evidence.plan
    compiled = evidence.compiled
    protocol = plan.protocol
    request = plan.request
    if result.verdict is not Verdict.HOLDS or result.interrupted or is_exact(protocol, request):
        return
    if compiled is None or not has_inherited_assumptions(compiled.problem.system):
        return
    bounds = Bounds.of(compiled.program, protocol)
    is_automatic = plan.main.bounds is BoundsMode.AUTOMATIC
    parameters = bounds.widen() if is_automatic else bounds.add_capacity(bounds.given)
    try:
        found = [masking.warning for masking in find_masking(type(protocol)(**parameters), request.without)]
    except ModelError:  # an argument may have too many values at these bounds
        return
    except KeyboardInterrupt:
        yield INTERRUPTED
        return
    if found and is_automatic:
        yield Doubt(str(found[0]))
        yield from (Diagnostic(text, Code.DOUBT) for text in found[1:])
    else:
        yield from found
