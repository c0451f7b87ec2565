"""Judge what a search finds in the steps that exceed a possible limit of the design, for `prove` and `bmc`.

With `held: Annotated[int, Range(0, "permits")]`, no formula has the step that admits one client too many. The caller
searches a variant that has room for it. A failure there is a violation if the steps enforce `permits` and nothing
excuses the run. In doubt it is an open run, which is no pass either.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from typing import NamedTuple

from ....models.language import Protocol
from ....models.language.diagnostics import Diagnostic
from ....models.language.excess import excess_of
from ....models.language.protocol import Extension, as_instance_of, with_extension
from ...core import ModelFailed, Violation
from ...core.results.excess import describe_excess, warn_of_overrun
from ...ir import Program
from ...ir.type_bounds import bounds_of, names_in_bounds, state_types
from ...parameters import describe_parameters
from ...strategies.bounds.missing_keys import list_missing_keys
from ...strategies.bounds.overruns import excuse_overrun, rests_on_enforced
from .goal import ProofModel
from .search import Evidence


class Overruns(NamedTuple):
    """A violation beyond the types with its explanation, or else the warnings about those steps."""

    violation: Violation | None
    warnings: tuple[Diagnostic, ...]


def list_doubtful(program: Program) -> frozenset[str]:
    """Return the parameters that may be limits of the design, and have no room yet."""
    return describe_parameters(program).doubtful - dict(excess_of(program.cls).parameters).keys()


def search_pruned_steps(
    model: ProofModel,
    doubtful: frozenset[str],
    properties: tuple[str, ...],
    search: Callable[[Collection[str], tuple[str, ...]], Evidence],
    warn_of_gaps: Callable[[Collection[str]], Iterable[Diagnostic]],
) -> Overruns:
    """Call `search` with the parameters that need room and the properties, until a failure counts or none is left.

    `warn_of_gaps` gets the parameters beyond which nothing was found.
    """
    protocol = model.protocol
    enforced = describe_parameters(model.program).enforced
    warnings = list[Diagnostic]()
    blamed = frozenset[str]()
    observed = doubtful - enforced
    groups = [doubtful & enforced]
    if observed:  # one step may exceed a parameter of each kind, so the second search has room for both
        groups.append(doubtful)
    for group in filter(None, groups):
        names, remaining = group - blamed, properties
        found = search(names, remaining)
        while isinstance(found, Violation) and (excuse := excuse_overrun(protocol, names, found.found)):
            # The excused run may hide one that counts.
            warnings.append(excuse.warning)
            blamed |= excuse.blamed
            if names - excuse.blamed:
                names -= excuse.blamed
            elif found.name in remaining:
                remaining = tuple(name for name in remaining if name != found.name)
            else:  # no search can leave out an assertion
                remaining = ()
            found = search(names, remaining) if remaining else None
        if isinstance(found, Violation) and rests_on_enforced(protocol, names, found.found):
            return Overruns(found, (describe_excess(protocol, names),))
        if group & observed:  # the others have had their warning
            names &= observed
        if isinstance(found, Violation):
            warnings.append(warn_of_overrun(protocol, names or observed, f"{found.name} is violated", found.found))
        elif isinstance(found, ModelFailed):
            warnings.append(warn_of_overrun(protocol, names or observed, found.what, found.found))
        elif remaining == properties:
            warnings += warn_of_gaps(names)
    return Overruns(None, tuple(warnings))


def search_with_needed_keys(
    protocol: Protocol, names: Collection[str], search: Callable[[Collection[str]], Evidence]
) -> Evidence:
    """Call `search` without further keys in any map, and again with those whose lack alone has made a step fail."""
    found = search(())
    if isinstance(found, ModelFailed) and (keys := list_missing_keys(protocol, names, found)):
        return search(keys)
    return found


def list_capacities(program: Program) -> set[str]:
    """Return the parameters that bound the network. They prune steps even if they are declared as limits."""
    return names_in_bounds([getattr(program.network, "capacity", None)])


@dataclass(frozen=True)
class _Limits(Extension):
    """The declaration of some parameters as limits."""

    names: tuple[str, ...]

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"_quorate_is_limit": dict.fromkeys(self.names, True)}


def with_limits(model: ProofModel, names: Collection[str], excesses: Collection[str] = ()) -> ProofModel:
    """Return the model in which a step fails if it exceeds a type that these parameters bound.

    A type that has room of one of the `excesses` goes on pruning.
    """
    # A bound such as "permits * rounds" would go on pruning unless all its names were limits.
    bounds = [names_in_bounds([bound]) for type_ in state_types(model.program) for bound in bounds_of(type_)]
    limiting = (named for named in bounds if named.intersection(names) and named.isdisjoint(excesses))
    limits = set(names).union(*limiting)
    strict = with_extension(model.program.cls, _Limits(tuple(sorted(limits))))
    return ProofModel(as_instance_of(strict, model.protocol), model.program.replaced(cls=strict))
