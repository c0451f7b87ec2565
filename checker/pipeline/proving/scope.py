"""Decide which bounds a proof lifts, and describe those that remain."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import chain, combinations, islice

from ....models.language import Bag, Byzantine, Protocol
from ....models.language.arithmetic import evaluate_bound, names_in
from ....models.language.errors import ModelError, place_of_attribute
from ....models.language.faults import byzantine_parameters
from ....models.language.parameters import Derived, dependent_parameters
from ....models.language.proofs import declared_proof
from ....models.language.protocol import explicit_parameters, with_explicit
from ...frontend import compile_model
from ...ir import Program
from ...loading.model import ModelSpec
from ...parameters import ParameterRole, describe_parameters
from ...parameters.literal_bounds import fault_budget, literal_bounds
from ...strategies.bounds.facts import Bounds
from .goal import ProofModel
from .request import ProofRequest

Scope = tuple[str, ...]
"""The parameters whose bounds are lifted."""

MAX_SUBSETS = 16
"""The number of subsets of the bounds to try if not all of them can be lifted."""

_SEARCH_BOUNDS = (ParameterRole.BOUND, ParameterRole.CAPACITY, ParameterRole.SYMBOLS)


class Scopes:
    """The scopes in which to attempt a proof, from the widest to the one that the user wrote."""

    def __init__(self, model: ProofModel, request: ProofRequest) -> None:
        cls = type(model.protocol)
        self._written = tuple(dict.fromkeys(request.unbounded))
        _require_bounded_timers(model, request)
        # No protocol tolerates any number of Byzantine processes.
        kept = explicit_parameters(model.protocol).union(byzantine_parameters(cls)).difference(self._written)

        def liftable(names: Collection[str]) -> Scope:
            new = (name for name in cls._defaults if name in names and name not in (*self._written, *request.any))
            return tuple(name for name in new if kept.isdisjoint(dependent_parameters(cls, [name])))

        others: Collection[str] = ()
        if declared := declared_proof(cls):
            others = declared.unbounded
        elif request.invariants is None:
            others = _search_bounds(model)
        self._faults = liftable(_fault_budgets(model))
        self._others = liftable(set(others).difference(self._faults))
        self._tries_subsets = request.invariants is None

    @property
    def widest(self) -> Scope:
        """The scope that lifts every bound which the user did not set and the model allows to lift."""
        return (*self._written, *self._others, *self._faults)

    @property
    def fallbacks(self) -> list[Scope]:
        """The scope that lifts the fault budgets, then the one that the user wrote."""
        return [(*self._written, *self._faults), self._written]

    def descending(self) -> list[Scope]:
        """Return the distinct scopes, with the widest first."""
        if not self._tries_subsets:
            return list(dict.fromkeys([self.widest, *self.fallbacks]))
        sizes = range(len(self._others) - 1, 0, -1)
        subsets = islice(chain.from_iterable(combinations(self._others, size) for size in sizes), MAX_SUBSETS)
        partial = [(*self._written, *subset, *self._faults) for subset in subsets]
        return list(dict.fromkeys([self.widest, *partial, *self.fallbacks]))


def _require_bounded_timers(model: ProofModel, request: ProofRequest) -> None:
    """Reject a request for all values of a duration, or for any number of processes with timers."""
    timing = model.program.timing
    cls = type(model.protocol)
    if timing is None:
        return
    fixed = {*timing.bindings().values(), *(field.cluster for field in timing.fields)}
    lifted = fixed.intersection((*request.unbounded, *request.any))
    if lifted:
        name = min(lifted)
        raise ModelError(
            "no-symbolic-meaning",
            f"a proof cannot cover all values of {name}",
            place=place_of_attribute(cls, name),
            because="it compares the deadlines of each pair of timers",
            instead=f"prove each value that you need, with -p {name}=N",
        )


def _fault_budgets(model: ProofModel) -> list[str]:
    """Return the budgets of promised faults, except those that state how many the protocol tolerates."""
    parameters, values = describe_parameters(model.program), model.protocol.parameters
    budgets = parameters.with_role(ParameterRole.FAULTS)
    return [name for name in budgets if not parameters[name].is_constrained or values[name] == 0]


def _search_bounds(model: ProofModel) -> list[str]:
    roles = Bounds.of(model.program, model.protocol).roles
    defaults = type(model.protocol)._defaults
    return [name for name in defaults if roles.get(name) in _SEARCH_BOUNDS and not isinstance(defaults[name], Derived)]


def without_presets(protocol: Protocol, spec: ModelSpec) -> Protocol:
    """Return the protocol with a mutant's bounds no longer counted as the user's. Its sizes and constants stay."""
    sized = protocol.size_named(spec.size).parameters if spec.size else {}
    presets = explicit_parameters(protocol).difference(spec.parameters, sized)
    roles = Bounds.of(compile_model(protocol), protocol).roles if presets else {}
    bounds = {name for name in presets if roles.get(name) in (*_SEARCH_BOUNDS, ParameterRole.FAULTS)}
    return with_explicit(protocol, explicit_parameters(protocol) - bounds)


def fixed_limits(program: Program, free: Collection[str]) -> Iterator[str]:
    """Describe the bounds that are not parameters: literal ones, and state constraints."""
    network = program.network
    # Unlimited duplicates can take the place of every dropped copy.
    has_any_copies = isinstance(network, Bag) and not set(free).isdisjoint(names_in(network.duplicates))
    for bound in literal_bounds(program):
        if not (bound.keyword == "copies" and has_any_copies):
            yield str(bound)
    yield from (f"@constraint {name.rpartition('.')[2]}" for name in program.constraints)


def disabled_faults(model: ProofModel, free: Collection[str]) -> Iterator[str]:
    """Describe each declared fault whose budget is zero, such as `no crash (crashes=0)`."""
    network = model.program.network
    budgets = [
        ("Byzantine process" if isinstance(fault, Byzantine) else fault.title.replace("_", " "), *fault_budget(fault))
        for fault in model.program.faults
    ]
    if isinstance(network, Bag) and names_in(network.duplicates):
        budgets.append(("duplicate", "duplicates", network.duplicates))
    for title, keyword, bound in budgets:
        is_bounded = set(free).isdisjoint(names_in(bound))
        if is_bounded and (bound if isinstance(bound, int) else evaluate_bound(bound, model.protocol.parameters)) <= 0:
            yield f"no {title} ({keyword if isinstance(bound, int) else bound}=0)"
