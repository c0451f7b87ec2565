"""The temporal properties that a request selects."""

from __future__ import annotations

from ....models.language import ModelError, Protocol
from ... import ir
from ...frontend import compile_model
from ...semantics import System
from ...semantics.temporal import TemporalSpecification, mentions_temporal
from ..requests.request import CheckRequest


def select_temporal(protocol: Protocol, request: CheckRequest) -> tuple[tuple[str, ...], ModelError | None]:
    """Return the temporal properties to check or, if an option rules out those of a default check, the reason.

    Raises: `ModelError` if a property is invalid, or if an option rules out one that the request names.
    """
    if not mentions_temporal(type(protocol)):
        return (), None
    program = compile_model(protocol)
    specification = TemporalSpecification(System(protocol))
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
