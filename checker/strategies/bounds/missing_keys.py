"""Decide whether a key that a `Map` lacks is a fault of the model, or only of the room beyond a parameter.

    self.term += 1                     # the second check lets `term` exceed `terms`
    self.leaders[self.term].add(s)     # but the map has no key for that

The model is not to blame if nothing in it takes the keys for a capacity. It is safe to err towards blaming it: the run
stays open, and a declaration settles it.
"""

from __future__ import annotations

from collections.abc import Collection

from ....models.language import ModelError, Protocol
from ....models.language.excess import NETWORK, excess_of
from ....models.language.external import is_external
from ....models.language.parameters import source_parameters
from ....traces import Trace
from ...core import ModelFailed
from ...frontend import compile_model
from ...ir.type_bounds import own_nodes
from ...loading.excess import with_excess
from ...parameters import describe_parameters
from ...parameters.reads import ParameterReads
from ...semantics import Outcome, State, System
from .overrun_experiments import find_overrun, find_stop_at_lower_value


def list_missing_keys(protocol: Protocol, names: Collection[str], error: ModelError) -> frozenset[str]:
    """Return the parameters whose room alone has caused this error. The keys need the same room then."""
    if is_external(protocol) or not (isinstance(error, ModelFailed) and error.lacks_key and error.found):
        return frozenset()
    trace, program = error.found, compile_model(protocol)
    measured = ParameterReads(program).as_capacity(own_nodes(program.functions.values()))
    measured |= source_parameters(program.cls, measured)
    capacities = {NETWORK, *describe_parameters(program).enforced, *measured}
    missing = set()
    for name in set(names) - capacities:
        overrun = find_overrun(trace, name)
        if overrun is None or find_stop_at_lower_value(trace, name, overrun) is not None:
            continue
        if not _notices_more_keys(protocol, trace, name, overrun):
            missing.add(name)
    return frozenset(missing)


def _notices_more_keys(protocol: Protocol, trace: Trace, name: str, overrun: int) -> bool:
    """Return whether further keys enable or disable a step before the `overrun`, as in a search for a free slot."""
    roomy = trace.system.protocol
    amounts = {parameter: 1 for parameter, _ in excess_of(type(roomy)).parameters}
    wider = System(type(with_excess(protocol, amounts, [name]))(**roomy.parameters), trace.system.without)
    state: State | None = None
    for moment in trace.moments[:overrun]:
        tried = next(wider.results_of(state, moment.step), None)
        if not isinstance(tried, Outcome):
            return True
        state = tried.state
        own = dict(trace.system.attempts(moment.state))
        enabled = dict(wider.attempts(state)).keys()
        if enabled - own.keys() or any(isinstance(own[step], Outcome) for step in own.keys() - enabled):
            return True
    return False
