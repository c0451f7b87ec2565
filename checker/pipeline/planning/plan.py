"""The choice of bounds, network mode, storage and fallbacks for the searches of a phase. It runs no search.

Plain `quorate check raft` raises the bounds, on the unbounded network. `--exactly` fixes the bounds and the network.
`-p terms=3` asks for a search at the given bounds first, which `continuation.py` follows with the default check. Both
are on the unbounded network, unless `-p messages=2` bounds it. `--deadlock` needs bounded messages, so such a plan has
two searches: `safety` on the unbounded network, and then `main`.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path

from ....models.language import ModelError, Place, Protocol
from ....models.language.external import is_external
from ....models.language.never import NEVER_PREFIX
from ....models.language.protocol import explicit_parameters
from ...core import Limits, Scale, Violation, assertion_place
from ...frontend import compile_model
from ...ir import Assert, walk
from ...parameters.subjects import network_bound_names
from ...reduction.network_reads import find_closing_step
from ...semantics.properties import declares_invariants
from ...semantics.retransmissions import declared_retransmissions
from ...strategies import scheduler
from ...strategies.exhaustive import Engine
from ...strategies.problem import add_never_property, has_safety_properties
from ...strategies.unbounded_network import has_messages
from ..requests.options import FirstSearch
from ..requests.request import OPTIONS, BoundsMode, CheckRequest, NetworkMode, Origin
from .budget import fits_default, share_seconds, watchdog_seconds
from .rules import select_unwaived

OPTIONAL_WORK = 120.0
"""The nominal seconds of the unbounded search that `NetworkMode.BOTH` adds to a check with fixed bounds."""


@dataclass(frozen=True)
class SearchSettings:
    """One search. An unbounded network falls back to the message bounds, and engine `auto` to the reference engine."""

    bounds: BoundsMode
    unbounded_network: bool
    deadlock: bool
    engine: Engine
    limits: Limits
    seconds: float | None
    """The budget for automatic bounds; None for the default."""
    scale: Scale | None
    shrink: bool
    optional: bool = False
    """Whether running into a limit gives a warning instead of an inconclusive result."""
    has_short_turn: bool = False
    """Whether a `Fifo` is searched briefly before the unbounded network, since the user did not ask for that one."""


@dataclass(frozen=True)
class Plan:
    """The searches that answer a request."""

    protocol: Protocol
    properties: tuple[str, ...] | None
    request: CheckRequest
    main: SearchSettings
    safety: SearchSettings | None
    """A search on the unbounded network, run first if `main` has to bound messages."""
    ignored: str = ""
    """A violation at which automatic bounds do not stop."""
    known_assertion: Place | None = None
    """The line of the expected assertion, if the model has others."""
    needs_no_property: bool = False
    """Whether its searches only review the steps, since another phase has the properties."""


def plan_searches(protocol: Protocol, request: CheckRequest, share: float = 1.0) -> Plan:
    """Plan the searches for a request, which get a `share` of its time budget.

    Raises: `ModelError` for conflicting options or an invalid model.
    """
    validate(request)
    protocol, properties = add_never_property(protocol, select_unwaived(protocol, request), request.never)
    bounds = choose_bounds(request)
    network = choose_network(protocol, request)
    if network is not NetworkMode.BOUNDED and _has_uncompiled_steps(protocol):
        network = NetworkMode.BOUNDED  # the reduction has to know who sends what
    main = SearchSettings(
        bounds=bounds,
        unbounded_network=network is NetworkMode.UNBOUNDED,
        deadlock=request.deadlock,
        engine=request.engine,
        limits=_limits(request),
        seconds=share_seconds(request, share),
        scale=_scale(request) if bounds is BoundsMode.FIXED else None,
        shrink=request.bounds is None,
        has_short_turn=network is NetworkMode.UNBOUNDED and request.network is not NetworkMode.UNBOUNDED,
    )
    safety = None
    needs_bounds = network is NetworkMode.BOTH or (main.unbounded_network and main.deadlock)
    if needs_bounds and request.begin is None and _gains_from_unbounded_network(protocol, properties, bounds):
        if request.time_limit and bounds is BoundsMode.AUTOMATIC:
            main = replace(main, seconds=request.time_limit / 2)
        safety = replace(_in_subfolder(main, "safety"), unbounded_network=True, deadlock=False)
        if network is NetworkMode.BOTH:
            safety = replace(safety, optional=True, limits=replace(main.limits, work=OPTIONAL_WORK))
    return Plan(protocol, properties, request, main, safety)


def has_safety_search(plan: Plan) -> bool:
    """Return whether a plan has a property, an assertion or deadlocks to check."""
    is_selected = declares_invariants(type(plan.protocol)) if plan.properties is None else bool(plan.properties)
    return is_selected or plan.request.deadlock or _has_assertions(plan.protocol)


def _has_assertions(protocol: Protocol) -> bool:
    """Return whether a step can fail an assertion. An external node can always panic."""
    return is_external(protocol) or has_safety_properties(compile_model(protocol), ())


def plan_remainder(
    protocol: Protocol, request: CheckRequest, checked: Iterable[str], found: Violation, share: float
) -> Plan | None:
    """Plan the check of the rest, after the search for the `checked` properties `found` the expected violation."""
    rest = replace(
        request,
        properties=tuple(name for name in checked if name != request.expected and not name.startswith(NEVER_PREFIX)),
        deadlock=request.deadlock and request.expected != "deadlock",
        keep_going=request.keep_going or request.expected == "assertion",  # assertions cannot be deselected
    )
    known = _known_assertion(protocol, found)
    has_assertions = known is not None if request.expected == "assertion" else _has_assertions(protocol)
    if not (rest.properties or rest.never or rest.deadlock or has_assertions):
        return None
    planned = plan_searches(protocol, rest, share)
    safety = planned.safety and _in_subfolder(planned.safety, "remainder")
    main = _in_subfolder(planned.main, "remainder")
    return replace(planned, main=main, safety=safety, ignored=request.expected, known_assertion=known)


def _known_assertion(protocol: Protocol, found: Violation) -> Place | None:
    """Return the line of an expected assertion if there are others. Telling them apart slows a search down."""
    if found.found is None or is_external(protocol):
        return None
    functions = compile_model(protocol).functions.values()
    lines = {(node.place.file, node.place.line) for node in walk(*functions) if isinstance(node, Assert)}
    return assertion_place(found.found) if len(lines) > 1 else None


def choose_bounds(request: CheckRequest) -> BoundsMode:
    """Raise bounds automatically unless the user said `exactly`."""
    if request.bounds is not None:
        return request.bounds
    return BoundsMode.FIXED if request.exactly or request.is_first else BoundsMode.AUTOMATIC


def has_first_search(request: CheckRequest) -> bool:
    """Return whether the user described a search at the given bounds, which has to end before any is raised."""
    if not _keeps_given_values(request) or request.walks:
        return False
    names_network = request.network in (NetworkMode.BOUNDED, NetworkMode.UNBOUNDED)
    return bool(request.preset or request.explicit or names_network or list_first_search_options(request, *FirstSearch))


def list_pinned(protocol: Protocol, request: CheckRequest) -> frozenset[str]:
    """Return the parameters that automatic bounds must leave at the user's values."""
    if not _keeps_given_values(request):
        return request.pinned
    return explicit_parameters(protocol) if request.preset else request.explicit


def _keeps_given_values(request: CheckRequest) -> bool:
    """Return whether this is a default check. With a time budget, the user's values are only where it starts."""
    return request.bounds is None and request.seconds is None and not request.exactly


def in_memory(request: CheckRequest) -> CheckRequest:
    """Return the same question without checkpoints, disk or a cluster."""
    return replace(request, checkpoint=None, resume=False, disk=None, cluster=None, shards=None)


def with_budget(request: CheckRequest, seconds: float | None) -> CheckRequest:
    """Return the request with another time budget, if one is given and the request leaves all bounds to quorate."""
    if seconds and _is_all_automatic(request):
        return replace(request, seconds=seconds, time_limit=None)
    return request


def with_deadline(request: CheckRequest, seconds: float | None) -> CheckRequest:
    """Return the request limited to `seconds`. Automatic bounds keep their default budget if it fits easily."""
    if seconds is None or (fits_default(seconds) and _is_all_automatic(request)):
        return request
    return replace(request, time_limit=seconds)


def _is_all_automatic(request: CheckRequest) -> bool:
    return choose_bounds(request) is BoundsMode.AUTOMATIC and not has_first_search(request)


def is_exact(protocol: Protocol, request: CheckRequest) -> bool:
    """Return whether the request covers no more than the protocol's parameters as they are."""
    is_bounded = choose_network(protocol, request) is NetworkMode.BOUNDED or not message_parameters(protocol)
    return is_bounded and choose_bounds(request) is BoundsMode.FIXED


def choose_network(protocol: Protocol, request: CheckRequest) -> NetworkMode:
    """Leave messages unbounded unless the user bounded them. External nodes keep the network that they declare."""
    if is_external(protocol):
        return NetworkMode.BOUNDED
    if request.network in (NetworkMode.BOUNDED, NetworkMode.UNBOUNDED):
        return request.network
    asks_own = not request.any_messages and list_first_search_options(request, FirstSearch.OWN_NETWORK)
    if names_message_bounds(protocol, request) or asks_own or request.walks:
        return NetworkMode.BOUNDED
    if request.network is NetworkMode.BOTH and choose_bounds(request) is BoundsMode.FIXED:
        return NetworkMode.BOTH
    return NetworkMode.UNBOUNDED


def message_parameters(protocol: Protocol) -> list[str]:
    """Return the parameters that bound in-flight or duplicated messages."""
    return [name for name in protocol._defaults if name in network_bound_names(type(protocol).network)]


def names_message_bounds(protocol: Protocol, request: CheckRequest) -> bool:
    """Return whether the user chose the message bounds."""
    if request.any_messages:
        return False
    return request.exactly or request.preset or not request.explicit.isdisjoint(message_parameters(protocol))


def list_first_search_options(request: CheckRequest, *kinds: FirstSearch) -> list[str]:
    """Return the options of these kinds that are in use."""
    flags = []
    for field, option in OPTIONS.items():
        value = getattr(request, field)
        if option.first_search in kinds and value and value != getattr(CheckRequest, field):
            flags.append(option.flag)
    return flags


def validate(request: CheckRequest) -> None:
    """Reject options that contradict each other. Raises: `ModelError`."""
    _scale(request)
    if request.state_limit is not None and (type(request.state_limit) is not int or request.state_limit < 1):
        what = f"state_limit is {request.state_limit!r}"
        raise ModelError("bad-limit", what, instead="give a positive integer, or None for no limit")
    if request.state_limit and request.max_states:
        raise ModelError(
            "conflicting-options",
            "--state-limit cannot be combined with --max-states",
            instead="keep --state-limit to limit every search, or --max-states to limit the one at the given bounds",
        )
    if request.bounds is not None:
        return
    if request.shards and not request.cluster and request.origin is not Origin.PYTHON:
        raise ModelError("conflicting-options", "--shards needs a cluster", instead="add --cluster ADDRESS")
    used = {"--exactly": request.exactly, "--time-limit": request.time_limit}
    conflicts = [*filter(used.get, used), *list_first_search_options(request, *FirstSearch)]
    if request.seconds is not None and conflicts:
        advice = "use --time-limit in place of --time to limit the check"
        raise ModelError(
            "conflicting-options",
            f"--time cannot be combined with {conflicts[0]}",
            because="--time runs many searches with increasing bounds",
            instead=f"{advice}, or --state-limit in place of --max-states" if request.max_states else advice,
        )


def hard_limits(request: CheckRequest) -> Limits:
    """Return the limits at which a watchdog should abort the whole check, model loading included."""
    if request.walks or choose_bounds(request) is BoundsMode.FIXED or has_first_search(request):
        return _limits(request)
    limits = replace(_limits(request), is_budget=request.time_limit is None)
    return replace(limits, seconds=watchdog_seconds(request), stillness=scheduler.RUN_SECONDS)


def _has_uncompiled_steps(protocol: Protocol) -> bool:
    model = type(protocol)
    try:
        may_have = declared_retransmissions(model)
    except ModelError:
        compile_model(protocol)  # the front end reports a wrong annotation at its line
        raise
    return bool(may_have and compile_model(protocol).uncompiled)


def _limits(request: CheckRequest) -> Limits:
    states = request.max_states or request.state_limit
    return Limits(request.max_depth, states, request.time_limit, request.memory_limit, request.since)


def _scale(request: CheckRequest) -> Scale | None:
    scale = Scale(request.checkpoint, request.resume, request.disk, request.cluster, request.shards)
    return None if scale == Scale() else scale


def _in_subfolder(search: SearchSettings, name: str) -> SearchSettings:
    """Give an additional search its own checkpoint folder, since a folder holds only one."""
    if search.scale is None or search.scale.checkpoint is None:
        return search
    return replace(search, scale=replace(search.scale, checkpoint=Path(search.scale.checkpoint, name)))


def _gains_from_unbounded_network(protocol: Protocol, properties: tuple[str, ...] | None, bounds: BoundsMode) -> bool:
    # without message bounds the behaviours are the same, but the reduction reaches higher bounds within a budget
    if not (message_parameters(protocol) or bounds is BoundsMode.AUTOMATIC):
        return False
    program = compile_model(protocol)
    return has_messages(program) and has_safety_properties(program, properties) and not find_closing_step(program)
