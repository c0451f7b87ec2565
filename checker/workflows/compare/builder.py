"""Compare the transitions and definitions of two versions that have each been checked."""

from __future__ import annotations

from ...core import Limits, Progress, Result
from .comparison import Comparison
from .definitions import list_definition_changes
from .difference import differences
from .encoding import fields_of, only_in
from .lockstep import start_lockstep
from .pair import Pair
from .review import review_change
from .side import Side
from .version import Version


def build_comparison(
    base: Version,
    candidate: Version,
    before: Result,
    after: Result,
    limits: Limits,
    progress: Progress,
    verdicts: tuple[Result, Result] | None = None,
    *,
    is_exact: bool = False,
) -> Comparison:
    """Run both versions in lockstep and collect every difference.

    `before` and `after` are their results at the compared bounds, and `verdicts` their results at wider ones.
    """
    pair = Pair(*(Side.of(version, version.defaults) for version in (base, candidate)), is_exact=is_exact)
    lockstep = start_lockstep(pair, limits, progress)
    assert lockstep is not None
    ended = lockstep.run()
    review = review_change(pair, lockstep)
    old, new = fields_of(lockstep.systems[0], pair.renames), fields_of(lockstep.systems[1], {})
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
        before=only_in(old, new),
        now=only_in(new, old),
        definitions=tuple(list_definition_changes(pair)),
        ignored_defaults=candidate.ignored_defaults,
        verdicts=verdicts,
        review=review,
        renamed=pair.renamed,
    )
