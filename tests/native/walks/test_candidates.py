"""The cache of the alternatives that a process's own fields allow changes no walk."""

from functools import partial

import pytest
from hypothesis import Phase, given, settings

from quorate.checker.codegen import reuse
from quorate.checker.codegen.lower.steps import moves
from quorate.checker.core import Options, WalkOptions
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.exhaustive import run_on_engine
from quorate.checker.strategies.problem import build_problem

from ...codegen.lower.harness import load
from ...codegen.lower.quorum_models import LyingQueues, Reporting, Voting
from ...codegen.lower.quorum_sources import sources


def walk(protocol, focus):
    problem = build_problem(compile_model(protocol), protocol, (), temporal=True)
    walker, options = partial(NativeWalker, walks=WalkOptions(300, 60)), Options(threads=1, brief=True, focus=focus)
    return run_on_engine("native", problem, options, None, walker, kernels=WALK_KERNELS).statistics


def compare_walks(protocol, focus):
    results = []
    for least in (2, 2**30):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(moves, "MIN_ALTERNATIVES", least)
            patch.setattr(reuse, "model_key", lambda program: None)  # or the second run would reuse the first's code
            result = walk(protocol, focus)
        results.append((result.generated, result.distinct, result.actions))
    assert results[0] == results[1]
    assert results[0][0]


@pytest.mark.parametrize("model", [Voting, Reporting, LyingQueues])
def test_walks_are_the_same_without_the_cache(model):
    compare_walks(model(), Focus(style=WalkStyle.PHASED))


@settings(max_examples=3, deadline=None, derandomize=True, phases=[Phase.generate])
@given(sources())
def test_so_are_those_of_generated_models(tmp_path_factory, source):
    compare_walks(load(tmp_path_factory.mktemp("drawn"), source.text).Drawn(), Focus())
