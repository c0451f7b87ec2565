"""The bugs that are recorded only with a design rule still break their stored guarantee."""

import pytest

from quorate.checker.runtime.pool import run_forked
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.models.zab import Zab

from .counterexamples import replay
from .guarantees import benchmark, read

STORED = read()
CASES = {case.name: case for case in benchmark.cases()}


@pytest.mark.parametrize("name", STORED)
def test_the_last_step_breaks_a_guarantee_that_the_original_keeps(name):
    case, (guarantee, parameters, labels) = CASES[name], STORED[name]
    protocol = benchmark.load_arguments(case.arguments)(**parameters)
    assert not next(each for each in properties(System(protocol).shape) if each.name == guarantee).is_rule
    assert replay(protocol, labels, guarantee) == len(labels) - 1
    assert case.original is None or replay(case.original(**parameters), labels, guarantee) is None


def test_only_bugs_with_a_broken_guarantee_are_run_without_rules():
    names = "paxos-sets-proposes-anything", "paxos-sets-ignores-promise", "paxos-sets-tells-promise"
    assert [case.name for case in benchmark.without_rules(CASES[name] for name in names)] == list(names[:2])


def test_deleting_the_rules_leaves_exactly_the_guarantees():
    def names_after_deletion():
        benchmark.delete_rules(Zab)
        yield [each.name for each in properties(System(Zab()).shape)]

    after = list(run_forked(names_after_deletion))  # first, or the worker would inherit this test's analysis of Zab
    before = properties(System(Zab()).shape)
    assert {"committed_is_durable", "epoch_monotonic"} <= {each.name for each in before if each.is_rule}
    assert after == [[each.name for each in before if not each.is_rule]]
