"""A batch of native walks with a given focus."""

from __future__ import annotations

from functools import partial

from quorate.checker.core import Options, WalkOptions
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.strategies.exhaustive import run_on_engine
from quorate.checker.strategies.problem import compile_problem


def walk(protocol, names, focus, walks=64, steps=60):
    walker = partial(NativeWalker, walks=WalkOptions(walks, steps))
    options = Options(threads=1, brief=True, focus=focus)
    return run_on_engine(
        "native", compile_problem(protocol, names), options, None, walker, kernels=WALK_KERNELS
    ).result()
