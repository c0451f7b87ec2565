"""A proof for any size infers lemmas, and finds counterexamples, at other sizes than the declared one."""

from __future__ import annotations

import pytest

from quorate.checker import Answer, prove
from quorate.checker.pipeline.proving.explanation import explain_gap
from quorate.checker.pipeline.proving.inference import instances_to_sample
from quorate.checker.reporting.proof_brief import brief_report, format_news
from quorate.checker.reporting.proof_text import ProofReport, format_proof_counterexample, reason

from ..manual import blocks
from ..support.expression_models import load
from ..tiers import thin

SOURCE = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *


class Node(Process):
    votes: frozenset[Ref[Node]] = durable(frozenset())
    leads: bool = durable(False)

    @action
    def hear(self, voter: Ref[Node]) -> None:
        self.votes |= {{voter}}

    @action
    def win(self) -> None:
        require(self.is_quorum(self.votes))
        self.leads = True

    {rule}


class Voting(Protocol):
    nodes: Cluster[Node] = cluster({size})
    {members}

    @invariant
    def claim(self) -> bool:
        return all({claim} for node in self.nodes)
"""

HAS_SUPPORT = "not node.leads or any(voter != node.id for voter in node.votes) or all(False for peer in node.peers)"
"""True of majorities, but not of every rule whose quorums intersect."""

PAIR_IS_QUORUM = "len(node.votes) < 2 or node.is_quorum(node.votes)"
"""False from four nodes on."""


def voting(folder, claim="True", *, size=3, fits="", rule="", members=""):
    if fits:
        members += f"\n    @fits\n    def suits(self) -> bool:\n        return {fits}"
    return load(folder, SOURCE.format(claim=claim, size=size, rule=rule, members=members)).Voting()


def attempt(protocol, **options):
    return prove(protocol, **{"any": ["nodes"], "jobs": 1, "infer": False, **options})


def size_of(trace):
    return trace.system.protocol.parameters["nodes"]


def test_no_node_is_a_majority_by_itself(tmp_path):
    assert attempt(voting(tmp_path, HAS_SUPPORT)).answer is Answer.PROVED


def test_node_may_be_a_quorum_by_itself_under_another_rule(tmp_path):
    rule = "def is_quorum(self, members: frozenset[Ref[Node]]) -> bool:\n        return self.id in members"
    assert attempt(voting(tmp_path, HAS_SUPPORT, rule=rule)).violation.name == "claim"


def test_only_node_is_a_majority_by_itself(tmp_path):
    found = attempt(voting(tmp_path, "not node.leads or any(voter != node.id for voter in node.votes)"))
    assert found.answer is Answer.NOT_INDUCTIVE
    assert size_of(found.failure.trace) == 1
    assert "with nodes=1" in reason(found)


@thin("1--4")
@pytest.mark.parametrize(("size", "fits", "expected"), [(3, "", 4), (1, "", 4), (3, "len(self.nodes) % 2 == 1", 5)])
def test_counterexample_to_induction_names_its_size(size, fits, expected, tmp_path):
    """The claim is true, since no node leads, but it is inductive only in a small cluster."""
    rule = "@action\n    def win(self) -> None:\n        require(False)"
    found = attempt(voting(tmp_path, f"not node.leads or {PAIR_IS_QUORUM}", size=size, fits=fits, rule=rule))
    trace = found.failure.trace
    assert (found.violation, trace.from_anywhere, size_of(trace)) == (None, True, expected)
    assert found.parameters["nodes"] == size
    sentence = f"nodes.hear does not preserve claim with nodes={expected}"
    assert sentence in brief_report(ProofReport(found), explain_gap)
    assert sentence in format_proof_counterexample(found)
    assert sentence in format_news(trace, explain_gap)


def test_size_that_the_model_rejects_gives_no_counterexample(tmp_path):
    found = attempt(voting(tmp_path, PAIR_IS_QUORUM, fits="len(self.nodes) <= 3"))
    assert (found.answer, found.violation, found.failure.trace) == (Answer.NOT_INDUCTIVE, None, None)


def test_size_at_which_a_field_has_no_value_is_skipped(tmp_path):
    members = 'spare: Annotated[int, Range(1, "nodes - 2")] = shared(1)'
    found = attempt(voting(tmp_path, PAIR_IS_QUORUM, members=members))
    assert size_of(found.failure.trace) == 4


def test_violation_in_a_larger_cluster_names_its_size(tmp_path):
    assert reason(attempt(voting(tmp_path, PAIR_IS_QUORUM))) == "claim is violated after 2 steps with nodes=4"


@pytest.mark.parametrize(
    ("size", "fits", "lifted", "expected"),
    [
        (3, "", (), [4, 3]),
        (1, "", (), [4, 1]),
        (5, "", (), [5]),
        (3, "len(self.nodes) % 2 == 1", (), [5, 3]),
        (3, "len(self.nodes) <= self.ids", (), [3]),
        (3, "len(self.nodes) <= self.ids", ("ids",), [4, 3]),
    ],
)
def test_inference_samples_the_first_larger_size_that_fits(size, fits, lifted, expected, tmp_path):
    protocol = voting(tmp_path, size=size, fits=fits, members="ids: int = 3")
    assert [sampled.parameters["nodes"] for sampled in instances_to_sample(protocol, ["nodes"], lifted)] == expected
    assert instances_to_sample(protocol, [], lifted) == [protocol]


@thin("*<= 3*")
@pytest.mark.parametrize(
    ("fits", "ending"),
    [
        ("len(self.nodes) != 4", "it sampled runs with nodes=5 or nodes=3"),
        ("len(self.nodes) <= 3", "it sampled runs with nodes=3, because the model rejects 4 to 7 nodes"),
    ],
)
def test_failed_inference_names_the_sampled_sizes(fits, ending, tmp_path):
    """The claim holds at each size that is sampled, so its lemmas must not be trusted at the others."""
    claim = "len(node.votes) < 3 or node.is_quorum(node.votes)"
    found = attempt(voting(tmp_path, claim, fits=f"{fits} and len(self.nodes) <= 5"), infer=True)
    assert found.answer is Answer.NOT_INDUCTIVE
    assert f"lemma inference found no proof; {ending}" in found.warnings


@pytest.mark.slow
def test_election_is_proved_with_lemmas_from_four_nodes(tmp_path):
    stages = []
    protocol = load(tmp_path, blocks("docs/quick-reference.md", "python")[0]).Election()
    found = prove(protocol, any=["nodes"], jobs=1, stage=stages.append)
    assert (found.answer, found.any, found.parameters["nodes"]) == (Answer.PROVED, ("nodes",), 3)
    assert [stage for stage in stages if stage.startswith("inferring")] == ["inferring lemmas with nodes=4"]
