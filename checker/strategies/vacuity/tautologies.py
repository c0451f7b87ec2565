"""Warn about a property that is true in every state, reachable or not, such as one that compares `a.id` with itself.

A few random states make nearly any other property fail. Only the rest go to the solver, whose answer decides.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ....models.language import ModelError, Protocol
from ....models.semantics import System
from ....traces.show import format_source_path
from ... import ir
from ...core.results.vacuity import describe_vacuous
from ...frontend.declarations.source import is_bundled_file
from .derivation import derive_witnesses
from .lines import is_excused
from .relevance import Relevance
from .walks import list_initial_moments, widen

ENCODING_SECONDS, SOLVER_UNITS = 5.0, 1_000_000
"""The limits for one property. Without an answer there is no warning."""


def list_tautologies(program: ir.Program, given: System, names: Collection[str]) -> Iterator[str]:
    """Yield a warning for each of the model's own properties that cannot fail, even at higher bounds."""
    own = [
        declared
        for declared in (*program.invariants, *program.step_invariants)
        if declared.name in names and not is_bundled_file(program.functions[declared.function].place.file)
    ]
    if not own:
        return
    system = widen(program, given) or given
    initial = [(moment.step, moment.state) for moment in list_initial_moments(system) if moment.state is not None]
    for declared in own if initial else ():
        place = program.functions[declared.function].place
        relevance = Relevance(program, system, declared, derive_witnesses(program, system, declared))
        if relevance.fails_in_a_sample(initial) or is_excused(place.file, [place.line]):
            continue
        if _cannot_fail(program, system.protocol, declared):
            where = f"{format_source_path(place.file)}:{place.line}"
            yield describe_vacuous(
                declared.name,
                f"is vacuous: it cannot fail in any state that the types allow; look for a slip in it ({where})",
            )


def _cannot_fail(program: ir.Program, protocol: Protocol, declared: ir.Property) -> bool:
    # These load z3.
    from ...engines.symbolic.code.properties import encode_property
    from ...engines.symbolic.context import EncodingContext
    from ...engines.symbolic.deadline import EncodingTimeout, encoding_limit
    from ...engines.symbolic.formulas.fresh import VariableFactory
    from ...engines.symbolic.formulas.logic import neg
    from ...engines.symbolic.solving.queries import Sat, solve_once
    from ...engines.symbolic.system.states import arbitrary_state

    try:
        with encoding_limit(ENCODING_SECONDS):
            context = EncodingContext(program, dict(protocol.parameters))
            variables = VariableFactory(context)
            prefixes = ("before.", "after.") if declared in program.step_invariants else ("",)
            encoded = encode_property(declared, *(arbitrary_state(context, variables, each) for each in prefixes))
    except (ModelError, EncodingTimeout):  # the solver does not support every model
        return False
    formulas = [*variables.known, *encoded.facts, neg(encoded.holds)]
    return solve_once(formulas, SOLVER_UNITS, ENCODING_SECONDS).sat is Sat.UNSAT
