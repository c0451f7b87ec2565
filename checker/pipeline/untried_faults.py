"""The declared faults that fixed bounds leave at 0, each with the way to raise it.

`check vote.py` raises `crashes` and finds a bug. `check vote.py -p nodes=5` keeps `crashes=0` and holds, so its summary
says that no crash was tried. That is no warning, because the user may want just that check.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ...models.language import Bag, Byzantine, Clocks, Protocol, RestoredDisk
from ...models.language.arithmetic import evaluate_bound, names_in
from ...models.language.external import is_external
from ...models.language.faults import stateful_faults
from ...models.language.parameters import format_parameter_value, source_parameters, without_derived
from ...models.language.protocol import try_parameters
from ...models.semantics import Kind
from ..core import ANY
from ..frontend import compile_model
from ..ir.literal_bounds import fault_budget
from ..ir.roles import ParameterRole
from ..strategies.bounds.facts import Bounds
from .phases import CheckLog
from .plan import choose_bounds, list_time_conflicts, side_effect_options
from .request import BoundsMode, CheckRequest, Origin

MAX_RISE = 6
"""The largest rise of a parameter that the advice suggests. A Byzantine member can take five more processes."""

_DUPLICATE = "duplicated message"


class _Budget(NamedTuple):
    """The expression that limits a fault, and what users call one occurrence."""

    bound: str
    noun: str
    is_promised: bool = False


def list_untried_faults(protocol: Protocol, request: CheckRequest, log: CheckLog) -> tuple[str, ...]:
    """Return a line for each budget of faults that was 0 throughout a check, unless the user chose that."""
    if log.result.violations or request.is_brief or request.is_auxiliary or request.exactly:
        return ()
    budgets = [*_list_fault_budgets(protocol, request), *_list_network_budgets(protocol, log)]
    is_fixed = _fixes_in_passing(protocol, request)
    if not is_fixed:  # automatic bounds list the numbers that they keep, but a Boolean counts as a variant
        budgets = [budget for budget in budgets if type(protocol.parameters.get(budget.bound)) is bool]
    searched = {name: 1 for name, value in log.result.parameters.items() if value is ANY}
    empty: dict[str, list[_Budget]] = {}
    tried_nouns = set()
    for budget in budgets:
        # An unbounded network shows `any` for duplicates even if it delivers each message at most once.
        parameters = protocol.parameters if budget.noun == _DUPLICATE else {**protocol.parameters, **searched}
        if evaluate_bound(budget.bound, parameters) > 0:
            tried_nouns.add(budget.noun)
        elif names_in(budget.bound) and not _is_chosen(budget.bound, protocol, request):
            empty.setdefault(budget.bound, []).append(budget)
    lines = []
    for bound, sharing in empty.items():
        nouns = dict.fromkeys(budget.noun for budget in sharing)
        what = " or ".join(f"further {noun}" if noun in tried_nouns else noun for noun in nouns)
        value = f"{bound}=0" if bound.isidentifier() else f"{bound} is 0"
        advice = _advise(sharing, protocol, request)
        cause = f"fixed by {_name_cause(request)}" if is_fixed else "a Boolean"
        lines.append(f"{value} ({cause}): no {what} was tried; {advice}")
    return tuple(lines)


def _fixes_in_passing(protocol: Protocol, request: CheckRequest) -> bool:
    """Return whether the bounds are fixed, given that the user did not say `exactly`."""
    if choose_bounds(request) is BoundsMode.AUTOMATIC:
        return False
    if is_external(protocol) and not request.walks:  # its walks raise every parameter that `-p` does not name
        return request.preset or request.bounds is not None or bool(side_effect_options(request))
    return True


def _list_fault_budgets(protocol: Protocol, request: CheckRequest) -> Iterator[_Budget]:
    for fault in stateful_faults(type(protocol)):
        if fault.title in request.without or (isinstance(fault, RestoredDisk) and Kind.BACKUP.value in request.without):
            continue
        _, bound = fault_budget(fault)
        if isinstance(fault, Byzantine):
            yield _Budget(str(bound), "Byzantine process")
        else:
            yield _Budget(str(bound), fault.title.replace("_", " "), fault.promised)
    for clocks in type(protocol).faults:
        if isinstance(clocks, Clocks):
            yield _Budget(str(clocks.faulty), "faulty clock")


def _list_network_budgets(protocol: Protocol, log: CheckLog) -> Iterator[_Budget]:
    network = type(protocol).network
    results = [log.result, *(phase.result for phase in log.ran if phase.result.exhaustive)]
    if isinstance(network, Bag) and all(result.network_level != "repeating" for result in results):
        yield _Budget(str(network.duplicates), _DUPLICATE)


def _is_chosen(bound: str, protocol: Protocol, request: CheckRequest) -> bool:
    """Return whether the user set each parameter of a budget that is 0. The size of a cluster is no such choice."""
    sources = source_parameters(type(protocol), names_in(bound))
    zeros = {name for name in sources if not protocol.parameters[name]}
    is_overridden = bound in request.explicit
    return is_overridden or (bool(zeros & request.explicit) and zeros - _derived(protocol) <= request.explicit)


def _derived(protocol: Protocol) -> set[str]:
    return protocol.parameters.keys() - without_derived(type(protocol), protocol.parameters).keys()


def _name_cause(request: CheckRequest) -> str:
    if request.origin is Origin.PYTHON:
        return "this call"
    if request.walks is None and (options := side_effect_options(request)):
        return options[0] if request.origin is Origin.COMMAND_LINE else options[0].removeprefix("--")
    if request.preset:
        return "the preset"
    return "-p" if request.origin is Origin.COMMAND_LINE else "parameters"


def _advise(sharing: Sequence[_Budget], protocol: Protocol, request: CheckRequest) -> str:
    """Say how to try some faults that share a budget, in the syntax in which the user asked for the check."""
    values = _find_allowing_values(sharing[0].bound, protocol, request)
    if values is None:
        return "the model accepts no nearby bounds that allow one"
    if request.origin is Origin.PYTHON:
        return f"give the protocol {', '.join(f'{name}={value}' for name, value in values.items())}"
    texts = {name: format_parameter_value(value) for name, value in values.items()}
    may_add_time = not (request.walks or list_time_conflicts(request))
    offers_time = may_add_time and all(_rises_automatically(budget, protocol) for budget in sharing)
    if request.origin is Origin.CONFIGURATION:
        setting = f"set {', '.join(f'{name} = {text}' for name, text in texts.items())} in parameters"
        return f'add time = "1m", or {setting}' if offers_time else setting
    flags = " ".join(f"-p {name}={text}" for name, text in texts.items())
    if not request.explicit.isdisjoint(values):  # a parameter cannot be given twice
        return f"add --time 1m, or change to {flags}" if offers_time else f"change to {flags}"
    return f"add --time 1m or {flags}" if offers_time else f"add {flags}"


def _rises_automatically(budget: _Budget, protocol: Protocol) -> bool:
    """Return whether automatic bounds raise a budget. They keep a constant, a design limit and a Boolean."""
    if not budget.is_promised or is_external(protocol):
        return budget.is_promised
    roles = Bounds.of(compile_model(protocol), protocol).roles
    return any(roles.get(name) is ParameterRole.FAULTS for name in names_in(budget.bound))


def _find_allowing_values(bound: str, protocol: Protocol, request: CheckRequest) -> Mapping[str, Any] | None:
    """Return the smallest change that the model accepts and that makes a budget positive, if there is one nearby."""
    for values in _list_changes(bound, protocol, request):
        raised = try_parameters(protocol, values)
        if raised is not None and evaluate_bound(bound, raised.parameters) > 0:
            return values
    return None


def _list_changes(bound: str, protocol: Protocol, request: CheckRequest) -> Iterator[dict[str, Any]]:
    """Yield higher values for one parameter of a budget, and then for a second one too, which `@fits` may tie to it.

    A derived parameter keeps its rule: with `faulty = (nodes - 1) // 3`, the cluster has to grow.
    """
    model = type(protocol)
    settable = without_derived(model, protocol.parameters)
    names = [name for name, value in settable.items() if type(value) in (int, bool)]
    if request.begin is not None:  # a start state fixes the processes
        names = [name for name in names if name not in model._clusters]
    sources = source_parameters(model, names_in(bound))
    own = sorted((name for name in names if name in sources), key=lambda name: name in model._clusters)
    singles = [{name: value} for name in own for value in _list_higher(settable[name])]
    yield from singles
    for single in singles:
        for name in names:
            if name not in single and type(settable[name]) is int:
                yield from ({**single, name: value} for value in _list_higher(settable[name]))


def _list_higher(value: int) -> list[int]:
    if isinstance(value, bool):
        return [True]
    return list(range(value + 1, value + 1 + MAX_RISE))
