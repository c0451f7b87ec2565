"""Replay of a run of shrunk clusters on the sizes that the model declares."""

from __future__ import annotations

from ....models.language.protocol import try_parameters
from ....traces import Trace
from ....traces.replaying.network_usage import needed_capacity
from ....traces.replaying.partial_replay import PartialReplayer
from ...core import Parameters
from ...reduction.abstraction import with_capacity
from ...semantics import System


def replay_with_sizes(trace: Trace, sizes: Parameters) -> Trace | None:
    """Take the steps of a trace with other cluster sizes, on a network with enough room. The added processes idle."""
    protocol = try_parameters(trace.system.protocol, sizes)
    if protocol is None:
        return None

    def replay(capacity: int) -> Trace | None:
        system = System(with_capacity(protocol, capacity), trace.system.without)
        return PartialReplayer(system, trace).follow(trace)

    # They get broadcasts too, and nothing takes those messages out of the network.
    roomy = replay(sum(len(moment.sent) + 1 for moment in trace.moments) * len(System(protocol).refs))
    return roomy and replay(needed_capacity(roomy))
