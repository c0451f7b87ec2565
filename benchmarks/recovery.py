"""Measure how many start states the recovery check tests in a second, in machine code and on the reference engine.

    python -m benchmarks.recovery [MODEL ...] [--states N] [--reference-seconds S]

The states are the first of a breadth-first search at the declared bounds, for a model's first goal. The time is that
of one thread. It includes the conversion of each state, the goal's predicates and the cross-checks, but neither the
search that lists the states nor compilation.

The ratio compares both engines on the states that the reference engine finished. Both start with empty tables, which
lowers the ratio on few states.
"""

from __future__ import annotations

import argparse
import math
import time
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from quorate.checker.core import LimitExceeded, Limits, Options, Stop
from quorate.checker.core.stored_state import StoredState
from quorate.checker.frontend import compile_model
from quorate.checker.loading.bundled import everything
from quorate.checker.pipeline.planning.recovery import plan_enumeration
from quorate.checker.pipeline.requests.request import BoundsMode, CheckRequest
from quorate.checker.semantics import System
from quorate.checker.semantics.recovery import RecoveryChecker, RecoveryScope
from quorate.checker.semantics.recovery.search import RecoverySearch
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.network_levels import check_unbounded_with_fallback
from quorate.checker.strategies.problem import build_problem
from quorate.checker.strategies.recovery.bounds import recovery_bounds
from quorate.checker.strategies.recovery.detector import StuckDetector
from quorate.checker.strategies.recovery.machine_code import MachineSearches, SwitchingSearch
from quorate.checker.strategies.recovery.undecided import Patience
from quorate.models.language import Protocol
from quorate.models.language.recovery import recovery_goals

MODELS = ("pbft", "hotstuff", "tendermint", "epaxos", "raft.etcd", "viewstamped_stable_view")


class Rate(NamedTuple):
    """The start states that were tested, and the CPU seconds of that."""

    states: int
    seconds: float

    def __str__(self) -> str:
        return f"{self.states:,} | {self.states / self.seconds:,.0f}"


def measure(protocol: Protocol, is_done: Callable[[Rate], bool], *, is_native: bool) -> Rate:
    """Test start states until there are no more, or that `is_done`. Raises: `SystemExit` if one is stuck."""
    goal, program = recovery_goals(type(protocol))[0], compile_model(protocol)
    make_search = MachineSearches(protocol, is_running=True).make if is_native else RecoverySearch
    checker = RecoveryChecker(
        System(protocol), goal, RecoveryScope((), recovery_bounds(program, protocol)), make_search
    )
    (search,) = checker.list_first_searches()
    if isinstance(search, SwitchingSearch) and search.machine is None:  # asking for it compiles it
        raise SystemExit(f"the recovery of {program.name} has no machine code")
    detector, seconds = StuckDetector(checker, lambda _, offered: False, Patience(math.inf)), 0.0

    def is_stuck(state: StoredState) -> bool:
        nonlocal seconds
        if is_done(Rate(detector.states, seconds)):
            raise LimitExceeded(Stop.at_states(detector.states))
        started = time.thread_time()
        answer = detector.is_stuck(state)
        seconds += time.thread_time() - started
        return answer

    compiled = build_problem(program, protocol, (), symmetry=True, temporal=True)
    options = Options(Limits(states=2**62), threads=1, brief=True, is_target=is_stuck)
    if plan_enumeration(protocol, CheckRequest(bounds=BoundsMode.AUTOMATIC), goal).main.unbounded_network:
        result = check_unbounded_with_fallback(
            compiled, lambda reduced, given, _: explore("auto", reduced, given), options
        )
    else:
        result = explore("auto", compiled, options)
    if result.violations:
        raise SystemExit(f"{program.name} is stuck")
    return Rate(detector.states, seconds)


def describe(name: str, states: int, reference_seconds: float) -> str:
    """Return the table row of a bundled model. Raises: `SystemExit` if it has no goal."""
    model = next((bundled.model for bundled in everything() if bundled.name == name), None)
    if model is None or not recovery_goals(model):
        raise SystemExit(f"{name} is no bundled protocol with a recovery goal")
    run = partial(measure, model())
    native = run(lambda rate: rate.states >= states, is_native=True)
    reference = run(lambda rate: rate.states >= states or rate.seconds > reference_seconds, is_native=False)
    same = run(lambda rate: rate.states >= reference.states, is_native=True)
    return f"| `{name}` | {native} | {reference} | {reference.seconds / same.seconds:.1f} |"


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("models", nargs="*", default=MODELS, metavar="MODEL", help="a bundled protocol with a goal")
    parser.add_argument("--states", type=int, default=200_000, help="the most start states (default: 200,000)")
    parser.add_argument("--reference-seconds", type=float, default=10.0, help="for the reference engine (default: 10)")
    arguments = parser.parse_args()
    print("| model | states | a second | states on the reference engine | a second | ratio on those |")
    print(f"|---|{'--:|' * 5}")
    for name in arguments.models:
        print(describe(name, arguments.states, arguments.reference_seconds), flush=True)


if __name__ == "__main__":
    main()
