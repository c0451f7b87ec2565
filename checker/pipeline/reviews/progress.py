"""Detect a model that is safe only because it never elects a leader or decides anything.

If a pull request makes Raft refuse every vote, "one leader in a term" holds, since no state has a leader. Such a pass
is withdrawn. With `-p entries=0` nothing is committed either, but the unchanged protocol is just as idle at those
bounds, so that is excused.

For a candidate change to a model without required witnesses, every witness counts. A model without a baseline is
excused if a bound is below its default and another required witness is reached. If `--property` leaves out the required
properties, a search of `MAX_STATES` looks for their witnesses, and the pass stands if it gives up.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ...core import LimitExceeded, Limits, Options, Stop, StopReason
from ...core.failures import ModelFailed
from ...core.results.search_result import Doubt, SearchResult, Verdict
from ...semantics import System
from ...semantics.lineage import baselines, is_bundled_protocol
from ...semantics.properties import properties
from ...strategies.problem import compile_problem
from ..planning.plan import Plan
from ..single_search import explore_fixed_bounds
from .evidence import Evidence, Remark

BoundedSearch = Callable[[Protocol, Sequence[str], int], SearchResult]
"""Check the named properties at the protocol's own parameters, visiting at most the given number of states."""

MAX_STATES = 300_000
"""State limit of an auxiliary search. The baseline gets more if the candidate change has many states."""


def find_missing_progress(evidence: Evidence) -> Iterator[Remark]:
    """Doubt a pass if a required property is vacuous and the bounds do not explain it."""
    result = evidence.result
    plan = evidence.plan
    if plan.request.never is not None:
        return
    protocol = plan.protocol
    search = partial(_search, plan, result.any_messages)
    model = type(protocol)
    has_failed = any(violation.name != plan.ignored for violation in result.violations)
    is_open = has_failed or not result.exhaustive or not all(doubt.is_vacuity for doubt in result.doubts)
    # A bundled protocol is its own baseline, which explains whatever it leaves vacuous.
    if is_open or result.beginning or result.without or is_bundled_protocol(model):
        return
    baseline = _baseline(protocol)
    required = _required(protocol, is_candidate=baseline is not None)
    vacuous = _vacuous(result, required)
    if not vacuous and (unselected := [name for name in required if name not in result.properties]):
        vacuous, unknown = _probe(_at_explored_bounds(protocol, result), unselected, search)
        if unknown:
            text = f"progress is not confirmed: the search for a state that exercises {', '.join(unknown)} gave up"
            yield Diagnostic(text, Code.UNCONFIRMED_PROGRESS, ",".join(unknown))
    if baseline is None:
        # Bounds below the model's defaults may be meant to isolate one phase, such as elections.
        if vacuous != required and _is_scaled_down(protocol):
            return
    elif shared := [declared.name for declared in properties(System(baseline).shape) if declared.name in vacuous]:
        with suppress(ModelError):  # A baseline that fails at run time explains nothing.
            excused = _vacuous(search(baseline, shared, max(MAX_STATES, 4 * result.distinct_states)), shared)
            vacuous = [name for name in vacuous if name not in excused]
    if not vacuous:
        return
    reason = (
        f"the protocol makes no progress: no reachable state exercises {', '.join(vacuous)}; "
        "look for a guard that is never true, or raise the bounds"
    )
    yield Doubt(reason, lacks_progress=True)


def _search(plan: Plan, unbounded: bool, protocol: Protocol, names: Sequence[str], max_states: int) -> SearchResult:
    """Run a small auxiliary search with the plan's resources. Raises: `LimitExceeded` if memory runs out."""
    limits = Limits(states=max_states, memory=plan.main.limits.memory)
    options = Options(limits, go_on=True, threads=plan.request.threads, cached=not plan.request.no_cache)
    search = replace(plan.main, unbounded_network=unbounded, scale=None)
    result = explore_fixed_bounds(search, compile_problem(protocol, names), options)
    if result.stop_reason is StopReason.MEMORY:  # with more, it might have withdrawn the pass
        raise LimitExceeded(Stop(result.reason, result.stop_reason))
    return result


def _probe(protocol: Protocol, names: Sequence[str], search: BoundedSearch) -> tuple[list[str], list[str]]:
    """Return the unselected properties that are vacuous, and those for which a search could not decide that."""
    try:
        probe = search(protocol, names, MAX_STATES)
    except ModelFailed:  # a property that the user left out must not fail the check
        return [], list(names)
    return _vacuous(probe, names), [name for name in names if name in probe.unexercised and not probe.exhaustive]


def _baseline(protocol: Protocol) -> Protocol | None:
    """Return the unchanged protocol at the same parameters, if there is one that accepts them."""
    for model in baselines(type(protocol)):
        known = {*model._clusters, *model._defaults}
        with suppress(ModelError):
            baseline = model(**{name: value for name, value in protocol.parameters.items() if name in known})
            if properties(System(baseline).shape):
                return baseline
    return None


def _required(protocol: Protocol, *, is_candidate: bool) -> list[str]:
    """Return the properties that must not be vacuous: the marked ones, else all for a candidate change."""
    witnessed = [declared for declared in properties(System(protocol).shape) if declared.witness and not declared.lemma]
    marked = [declared.name for declared in witnessed if declared.required]
    return marked or [declared.name for declared in witnessed if is_candidate]


def _vacuous(result: SearchResult, names: Sequence[str]) -> list[str]:
    if result.interrupted and result.verdict is not Verdict.HOLDS:
        raise KeyboardInterrupt
    if not result.exhaustive:
        return []
    # A waived rule may be violated, and still have a witness that nothing reaches.
    broken = {violation.name for violation in result.violations}.intersection(result.unexercised)
    if result.doubts:  # No property holds, whether or not its own witness was reached.
        return [name for name in names if name in result.unexercised]
    return [name for name in names if name in broken or result.properties.get(name) is Verdict.INCONCLUSIVE]


def _at_explored_bounds(protocol: Protocol, result: SearchResult) -> Protocol:
    raised = {name: value for name, value in result.parameters.items() if isinstance(value, int)}
    return protocol.with_parameters(**raised)


def _is_scaled_down(protocol: Protocol) -> bool:
    defaults = protocol._defaults.items()
    return any(type(default) is int and protocol.parameters[name] < default for name, default in defaults)
