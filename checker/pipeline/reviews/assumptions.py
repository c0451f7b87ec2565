"""The effect on a verdict of an inherited assumption that may hide a bug.

Suppose that a lease protocol assumes that no server votes while a lease runs. A change that makes a server forget its
lease should break safety, but the assumption discards exactly the steps that would show it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from functools import partial

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ...core import INTERRUPTED, Doubt, Parameters, Verdict
from ...parameters import ParameterRole
from ...strategies.bounds import adjust
from ...strategies.bounds.facts import Bounds
from ...strategies.vacuity.assumptions import find_masking, list_baselines, list_own_ancestors
from ..planning.plan import is_exact
from ..requests.request import BoundsMode
from .evidence import Evidence, Remark


def find_unfair_assumptions(evidence: Evidence) -> Iterator[Remark]:
    """Doubt a pass if an assumption disables more kinds of step than in the unchanged protocol.

    With fixed bounds it gets a warning instead, unless they are exact. So does a subclass of the user's own protocol,
    which may be another design rather than a change.
    """
    result = evidence.result
    plan = evidence.plan
    compiled = evidence.compiled
    protocol = plan.protocol
    request = plan.request
    if result.verdict is not Verdict.HOLDS or result.interrupted or is_exact(protocol, request):
        return
    baselines = list_baselines(type(protocol))
    ancestors = list_own_ancestors(type(protocol))
    if compiled is None or not (baselines or ancestors):
        return
    bounds = Bounds.of(compiled.program, protocol)
    is_automatic = plan.main.bounds is BoundsMode.AUTOMATIC
    attempts = _list_attempts(bounds, is_automatic)
    compare = partial(_compare, type(protocol), attempts, request.without)
    try:
        in_change = [finding for baseline in baselines for finding in compare(baseline)]
        in_subclass = [finding for ancestor in ancestors for finding in compare(ancestor)]
    except KeyboardInterrupt:
        yield INTERRUPTED
        return
    masking = [finding for finding in in_change if finding.code is Code.MASKING_ASSUMPTION]
    if masking and is_automatic:
        yield Doubt(str(masking[0]))
        yield from (Diagnostic(text, Code.DOUBT) for text in masking[1:])
        return
    yield from in_change
    reported = {finding.name for finding in in_change}
    for finding in in_subclass:
        # An ancestor that cannot run is only shared code, on which no assumption was ever checked.
        if finding.code is Code.MASKING_ASSUMPTION and finding.name not in reported:
            reported.add(finding.name)
            yield finding


def _list_attempts(bounds: Bounds, is_automatic: bool) -> list[Parameters]:
    """Return the bounds to compare at, the widest first.

    An argument may have too many values at higher ranges. The faults then rise alone, since most declared bounds have
    none, and a crash is what an assumption most often hides.
    """
    declared = [adjust.add_capacity(bounds, bounds.declared), bounds.declared]
    if not is_automatic:
        return declared
    one_fault = dict.fromkeys(bounds.names_with_role(ParameterRole.FAULTS), 1)
    return [
        adjust.widen(bounds),
        adjust.add_capacity(bounds, adjust.raise_to(bounds, bounds.declared, one_fault)),
        *declared,
    ]


def _compare(
    model: type[Protocol], attempts: Sequence[Parameters], without: Collection[str], baseline: type[Protocol]
) -> list[Diagnostic]:
    """Return the findings at the first bounds that both protocols can run, or a warning that there are none."""
    for parameters in attempts:
        try:
            return [masking.warning for masking in find_masking(model(**parameters), baseline, without)]
        except ModelError as error:
            obstacle = error.what
    text = (
        f"the assumptions that {model.__name__} inherits may hide a bug, and cannot be compared with those of "
        f"{baseline.__name__}: {obstacle}; override them to state what the change assumes"
    )
    return [Diagnostic(text, Code.UNCOMPARED_ASSUMPTION, baseline.__name__)]
