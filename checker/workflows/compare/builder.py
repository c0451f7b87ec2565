"""Compare the transitions and definitions of two versions that have each been checked."""

from __future__ import annotations

from ....models.semantics import System
from ... import ir
from ...core import Limits, Progress, Result
from ...frontend import compile_model
from .comparison import Comparison
from .definitions import Definitions
from .difference import differences
from .encoding import fields_of, only_in
from .lockstep import Lockstep
from .version import Version
from .weakening import list_lower_bounds, list_weaker_definitions


def build_comparison(
    base: Version,
    candidate: Version,
    before: Result,
    after: Result,
    limits: Limits,
    progress: Progress,
    verdicts: tuple[Result, Result] | None = None,
) -> Comparison:
    """Run both versions in lockstep and collect every difference.

    `before` and `after` are their results at the compared bounds, and `verdicts` their results at wider ones.
    """
    (old, old_program), (new, new_program) = _compile(base), _compile(candidate)
    old_definitions = Definitions(old_program, base.protocol.parameters)
    new_definitions = Definitions(new_program, candidate.protocol.parameters)
    definitions = tuple(new_definitions.changes_since(old_definitions))
    weakenings = (
        *list_weaker_definitions(old_definitions, new_definitions),
        *list_lower_bounds(old_program, new_program, (base.protocol.parameters, candidate.protocol.parameters)),
    )
    lockstep = Lockstep(old, new, old_program.asymmetric | new_program.asymmetric, limits, progress)
    ended = lockstep.run()
    titles = dict.fromkeys(title for system in lockstep.systems for title in system.step_names())
    return Comparison(
        base=before,
        candidate=after,
        differences=tuple(differences(lockstep, (base.name, candidate.name))),
        shared=lockstep.statistics.distinct,
        merged=lockstep.merged,
        length=lockstep.length,
        ended=ended,
        unmet=tuple(title for title in titles if title not in lockstep.compared),
        before=only_in(fields_of(old), fields_of(new)),
        now=only_in(fields_of(new), fields_of(old)),
        definitions=definitions,
        ignored_defaults=candidate.ignored_defaults,
        verdicts=verdicts,
        weakenings=weakenings,
    )


def _compile(version: Version) -> tuple[System, ir.Program]:
    with version.imported.activate():
        return System(version.protocol), compile_model(version.protocol)
