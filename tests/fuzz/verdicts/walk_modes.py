"""The modes that take random walks in machine code."""

from dataclasses import replace
from functools import partial
from unittest.mock import patch

from quorate.checker.codegen.layout import network
from quorate.checker.core import Options, WalkOptions
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.engines.native import running
from quorate.checker.engines.native.views.search import ViewWalks
from quorate.checker.engines.native.walks.cells import GRADUAL_FAMILY
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.frontend import compile_model
from quorate.checker.pipeline.checks.real_time import without_impossible
from quorate.checker.strategies.exhaustive import run_on_engine
from quorate.checker.strategies.problem import build_problem

from ..differential import MismatchError

TINY_STATES = 50
"""The states up to which walks by views must visit them all."""


def walks(case, bounds):
    """Take each kind of walk that seeks values, in a small bag. They may miss a violation, but not invent one."""
    problem = build_problem(compile_model(case.model), case.model(**bounds), None)
    plain = Focus(style=WalkStyle.BY_VALUES, prunes_overflow=True, counters=tuple(case.numbers))
    by_rounds = replace(plain, style=WalkStyle.BY_ROUNDS)
    # Every other set of messages is kept in slots, behind a filter.
    names = "MAX_BIT_STORE_SIZE", "BITS_PER_BROADCAST", "MAX_WIDE_BIT_STORE_SIZE"
    limits = {name: getattr(network, name) if len(case.source) % 2 else 0 for name in names}
    # Only the second family of gradual walks imitates.
    for focus, count in ((replace(plain, style=WalkStyle.GRADUAL), 2 * GRADUAL_FAMILY), (by_rounds, 512), (plain, 512)):
        walker = partial(NativeWalker, walks=WalkOptions(count, 60))
        options = Options(threads=1, brief=True, focus=focus)
        with patch.object(running, "MAX_WALK_SLOTS", 3), patch.multiple(network, **limits):
            result = run_on_engine("native", problem, options, None, walker, kernels=WALK_KERNELS).result()
        for violation in without_impossible(result).violations:
            case.confirm_violation(violation, bounds)
    return "missed" if case.truth(bounds).findings and not result.violations else result.verdict.value


def views(case, bounds):
    """Walk by views. They may not invent a violation, and in a tiny state space they may not miss one."""
    problem = build_problem(compile_model(case.model), case.model(**bounds), None)
    walker = partial(NativeWalker, walks=WalkOptions(4096, 60), task=ViewWalks)
    result = run_on_engine("native", problem, Options(threads=1, brief=True), None, walker).result()
    for violation in without_impossible(result).violations:
        case.confirm_violation(violation, bounds)
    truth = case.truth(bounds)
    if result.violations or not truth.findings:
        return result.verdict.value
    if truth.exhaustive and len(truth.states) <= TINY_STATES:
        raise MismatchError("views miss a violation", f"the oracle finds {sorted(truth.findings)} at {bounds}")
    return "missed"
