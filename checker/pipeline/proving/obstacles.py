"""Find the code that keeps each bound of a proof, and say what can be done about it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from ....models.language import ModelError
from ....models.language.origins import Origin, origin_of_file
from ....models.language.parameters import dependent_parameters
from ... import ir
from ...core.results.proof import KeptBound, Obstacle
from ...engines.symbolic.code.frame import Omission
from ...engines.symbolic.deadline import LimitReached
from ...engines.symbolic.prove import ProofOptions, Prover
from ...ir.callgraph import fields_read
from ...ir.type_bounds import names_in_bounds, state_types
from .goal import ProofModel, describe_error
from .scope import Scope

ENCODING_ERRORS = ("no-symbolic-meaning", "too-many-values", "no-quorum-system")
"""The codes of errors that another scope may avoid."""

Obstacles = Mapping[Scope, ModelError]
"""The scopes that cannot be encoded, with the widest first."""


def list_omissions(model: ProofModel, invariants: Sequence[str], options: ProofOptions) -> list[Omission]:
    """Return the statements without which a scope can be encoded.

    Raises: `ModelError` for code that cannot be left out, or that assigns what an invariant reads; `LimitReached`.
    """
    prover = Prover(model.protocol, model.program, replace(options, omits=True))
    program = model.program
    properties = prover.find_properties(invariants)
    needed = fields_read(program, *(program.functions[declared.function] for declared in properties))
    omissions = prover.list_omissions(properties)
    for omission in omissions:
        if omission.fields & needed:
            raise omission.error
    return omissions


def describe_obstacle(error: ModelError) -> Obstacle:
    """Describe the error of a scope that cannot be encoded."""
    return Obstacle(describe_error(error), _advise(error))


def explain_kept_bound(
    name: str, model: ProofModel, invariants: Sequence[str], options: ProofOptions, obstacles: Obstacles
) -> KeptBound:
    """Describe a bound that the scope of `options` keeps, by lifting it too."""
    *_, error = (error for wider, error in obstacles.items() if name in wider)
    try:
        omissions = list_omissions(model, invariants, replace(options, unbounded=(*options.unbounded, name)))
    except LimitReached:
        omissions = []
    except ModelError as lasting:
        error = lasting
        omissions = []
    if omissions:
        error = omissions[0].error
    value = model.protocol.parameters[name]
    return KeptBound(name, value, describe_error(error), _advise(error), must_stay=not omissions)


def _advise(error: ModelError) -> str:
    """Return another spelling, unless the code is not the user's or the advice is about options."""
    is_ours = error.place is not None and origin_of_file(error.place.file) is Origin.INVARIANT
    return "" if is_ours or error.code != "no-symbolic-meaning" else error.instead


def refuse(model: ProofModel, invariants: Sequence[str], options: ProofOptions, obstacles: Obstacles) -> ModelError:
    """Return the error for a model that no scope can encode. The first obstacle has made all others matter."""
    widest = next(iter(obstacles))
    narrowest = list(obstacles)[-1]
    first = obstacles[widest]
    last = obstacles[narrowest]
    kept = ", ".join(name for name in widest if name not in narrowest)
    if not kept:
        return last
    try:
        list_omissions(model, invariants, replace(options, unbounded=widest))
    except LimitReached:
        pass
    except ModelError as lasting:
        first = lasting
    advice = [_advise(first)] if first.what != last.what else []
    advice.append("lower the parameters with -p" if last.code == "too-many-values" else _advise(last))
    because = f"with or without the bound on {kept}, the model cannot be encoded"
    if first.what != last.what:
        because = f"this keeps the bound on {kept}, and then {describe_error(last)}"
    instead = "; or ".join(filter(None, advice))
    return ModelError(last.code, first.what, place=first.place, because=because, instead=instead)


def bounds_a_list(program: ir.Program, names: Collection[str]) -> bool:
    """Return whether one of these parameters limits the length of a list in the state."""
    affected = dependent_parameters(program.cls, tuple(names))
    lengths = (type_.most for type_ in state_types(program) if isinstance(type_, ir.SeqT))
    return not affected.isdisjoint(names_in_bounds(lengths))
