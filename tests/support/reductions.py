"""Small protocols and their reductions for an unbounded network."""

from __future__ import annotations

from functools import partial

from quorate.checker.core import Options, Problem, Reduction, symmetry_of
from quorate.checker.engines.native.tables.tabulation import tabulate
from quorate.checker.reduction.builder import build_reduction
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.models.language import MessageSet, Protocol

from ..programs import compile_once


def reduction_of(protocol: Protocol, *, natively: bool) -> Reduction:
    protocol = type(protocol).with_network(MessageSet())(**protocol.parameters)
    program, system = compile_once(protocol), System(protocol)
    problem = Problem(system, PropertyEvaluator(system), symmetry_of(system, program.asymmetric))
    accelerator = partial(tabulate, program, problem, Options()) if natively else lambda: None
    return build_reduction(program, system, problem.evaluator, accelerator=accelerator, accelerates_first=True)


SMALL = {
    "paxos": {"ballots": 1, "values": 1},
    "paxos-crash": {"acceptors": 2, "ballots": 1, "values": 1, "acceptor_crashes": 1},
    "paxos-ballots": {"acceptors": 2, "ballots": 2, "values": 1},
    "flexible_paxos": {"ballots": 1},
    "fast_paxos": {"ballots": 1},
    "multi_paxos": {"ballots": 1},
    "raft": {"servers": 2, "terms": 1, "entries": 1, "requests": 1},
    "raft-crash": {"servers": 2, "terms": 1, "entries": 1, "requests": 1, "crashes": 1},
    "raft.disk": {"terms": 1},
    "raft.lease": {"terms": 1},
    "raft.pre_vote": {"terms": 1},
    "two_phase_commit": {},
    "viewstamped": {"views": 0, "crashes": 0},
    "abd": {"clients": 2, "servers": 2, "operations": 1},
    "abd-twice": {"clients": 1, "servers": 2, "operations": 2},
}
