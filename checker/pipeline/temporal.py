"""The temporal phase of a check: the selection of its properties, and their check."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...models.language import ModelError, Protocol
from ...models.language.diagnostics import Code, drop_warnings
from ...models.semantics import System
from ...models.semantics.temporal import TemporalSpecification, mentions_temporal
from .. import ir
from ..core import Doubt, Limits, Options, Parameters, Progress, Result, TracePrefix, Verdict, decide
from ..frontend import compile_model
from ..strategies.bounds.choices import Bounds
from ..strategies.problem import build_problem
from ..strategies.vacuity.idle_faults import warn_about_idle_faults
from .budget import temporal_budget
from .caveats import list_caveats, list_literals
from .commands import follow_up_arguments
from .plan import Plan
from .request import BoundsMode, CheckRequest


def select_temporal(protocol: Protocol, request: CheckRequest) -> tuple[tuple[str, ...], ModelError | None]:
    """Return the temporal properties to check or, if an option rules out those of a default check, the reason.

    Raises: `ModelError` if a property is invalid, or if an option rules out one that the request names.
    """
    if not mentions_temporal(type(protocol)):
        return (), None
    program, specification = compile_model(protocol), TemporalSpecification(System(protocol))
    for formula in program.temporal:
        if not isinstance(returns := program.functions[formula.function].returns, ir.Bool):
            what = f"{formula.name} returns {ir.describe(returns)}, but a temporal property needs bool"
            raise ModelError("temporal-signature", what, place=formula.place, instead="return a condition")
    is_default = request.properties is None and request.never is None
    names = tuple(name for name in specification.properties if is_default or name in (request.properties or ()))
    fair = [title for title in request.without if specification.is_fair(title)]
    if not (names and (request.walks or fair)):
        return names, None
    why = "by a simulation" if request.walks else f"without {fair[0]}, which is declared fair"
    advice = "run quorate check" if request.walks else f"remove --without {fair[0]}"
    obstacle = ModelError("temporal-property", f"{', '.join(names)} cannot be checked {why}", instead=advice)
    if request.properties is not None or request.expected in names:
        raise obstacle
    return (), obstacle


def check_temporal_properties(
    planned: Plan, names: Sequence[str], share: float, progress: Progress, *, is_alone: bool
) -> Result:
    """Check temporal properties. If no other phase ran, also report vacuity and what the check did not cover."""
    program = compile_model(planned.protocol)
    result = _check(planned, program, names, share, progress)
    if not is_alone:  # the safety search reports unused actions for its own, wider bounds
        return replace(result, warnings=drop_warnings(result.warnings, Code.UNTAKEN_STEP, result.actions))
    if result.verdict is Verdict.HOLDS and Verdict.HOLDS not in result.properties.values():
        result = decide(result, [Doubt("every property is vacuous", lacks_progress=True)])
    result = warn_about_idle_faults(result, program, planned.protocol)
    caveats = list_caveats(replace(planned, safety=None), program, result, result)
    return replace(result, warnings=(*result.warnings, *caveats), literals=list_literals(program, result))


def _check(planned: Plan, program: ir.Program, names: Sequence[str], share: float, progress: Progress) -> Result:
    """Check temporal properties in memory, on a bounded network and without symmetry, whatever the plan uses."""
    from ..strategies.temporal.raising import FOLLOWED_STATES, TemporalSearch
    from ..strategies.temporal.search import check_temporal

    request, limits, begin = planned.request, planned.main.limits, TracePrefix.of(planned.request.begin)
    model, keep_going = type(planned.protocol), request.keep_going or bool(request.expected)

    def check(parameters: Parameters, selected: Sequence[str], within: Limits) -> Result:
        protocol = planned.protocol if parameters == planned.protocol.parameters else model(**parameters)
        compiled = build_problem(program, protocol, (), without=request.without, begin=begin, temporal=True)
        options = Options(within, go_on=keep_going, progress=progress, cached=not request.no_cache)
        follows_up_to = None if protocol is planned.protocol else FOLLOWED_STATES
        return check_temporal(request.engine, compiled, selected, options, follows_up_to)

    if planned.main.bounds is BoundsMode.FIXED:
        result = check(planned.protocol.parameters, names, limits)
    else:
        bounds = Bounds.of(program, planned.protocol, grows=begin is None)
        budget = temporal_budget(request, share)
        result = TemporalSearch(check, bounds, names, limits, budget, keep_going, request.state_limit).run()
    return replace(result, follow_up=follow_up_arguments(planned, result))
