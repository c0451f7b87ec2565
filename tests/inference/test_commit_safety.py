"""The argument for commit safety: its roles, its lemmas, its report, and small whole proofs."""

import inspect

import pytest

from quorate.benchmarks.cases.unproved import textbook
from quorate.benchmarks.cases.unproved.commits import (
    adopted_logs,
    flags,
    granted,
    isr,
    keepers,
    reports,
    rotating,
    textbook_commit,
)
from quorate.checker import prove
from quorate.checker.core.results.proof import ProofOutcome
from quorate.checker.pipeline.proving import repairs
from quorate.checker.pipeline.proving.commit_safety import CommitArgument
from quorate.checker.pipeline.proving.goal import ProofModel
from quorate.checker.pipeline.proving.search import ViolationSearch
from quorate.checker.reporting.proof_brief import brief_report
from quorate.checker.reporting.proof_json import as_data
from quorate.checker.reporting.proof_text import ProofReport
from quorate.models.kafka import Kafka
from quorate.models.language import only
from quorate.models.language.proofs import with_lemmas

from ..fuzz.verdicts.logs.generator import write_model
from ..support.expression_models import load
from ..tiers import thin

AMPLE = 600


@pytest.fixture
def argument_alone(monkeypatch):
    """Leave out the searches for lemmas and for violations, so that only the argument decides."""
    monkeypatch.setattr(repairs, "infer_lemmas", lambda *arguments, **options: None)
    monkeypatch.setattr(ViolationSearch, "thorough", None)
    monkeypatch.setattr(ViolationSearch, "as_default_check", lambda search: None)


def derive(protocol):
    model = ProofModel.compile(protocol)
    invariants = [invariant.name for invariant in model.program.invariants]
    return CommitArgument.derive(model, invariants, [bound.name for bound in model.program.parameters], seed=0)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "role", "meaning"),
    [
        (
            flags.Flags,
            "round of the log Server.log[-1].term",
            "each leader has had VoteReply with granted from a quorum",
        ),
        (reports.Reports, "round of the log Replica.normal", "a candidate's reports.log is a prefix of an earlier"),
        (rotating.Rotating, "Replica.view % 3 == rank(Replica.id)", "the first round has no leader but its initial"),
        (keepers.Keepers, 'leader if Writer.phase == "writing"', "Keeper.commit counts only items that a write quorum"),
        (adopted_logs.AdoptedLogs, "candidate if Member.id in Member.supporters", "a candidate's best ranks no lower"),
        (isr.Isr, "leader if Broker.leads", "each leader is in Lead.in_sync of every round up to its own"),
    ],
)
def test_each_style_gets_its_roles_and_lemmas_that_compile(model, role, meaning):
    commits = derive(model())
    argument = commits.argument
    assert role in argument.roles.describe()
    assert (argument.gaps, argument.doubts) == ([], [])
    assert any(lemma.meaning.startswith(meaning) for lemma in argument.lemmas)
    assert len(ProofModel.compile(commits.inferred().protocol).lemmas) == len(argument.lemmas)


def test_log_matching_is_left_to_the_search():
    assert derive(textbook.Textbook()) is None


@pytest.mark.slow
def test_a_proof_takes_no_name_of_the_model_and_its_source_proves_again(argument_alone, tmp_path):
    source = write_model(seed=0) + "\n    def round_log(self) -> int:\n        return 0\n\n    logs_follow: int = 0\n"
    source = source.replace("\nRound = ", "\nlog = []\nonly = 3\nRound = ")
    model = load(tmp_path, source).Model
    proof = prove(model(), jobs=1, time_limit=AMPLE)
    assert proof
    assert set(proof.unbounded) == {"rounds", "writes"}
    assert "round_log_2: Map[Round," in proof.inferred
    assert "only as only_" in proof.inferred
    assert prove(with_lemmas(model, proof.inferred, {"only_": only})(), infer=False, jobs=1, time_limit=AMPLE)


@thin(sample=1)
@pytest.mark.parametrize(
    ("seed", "fault", "broken"),
    [(0, "commits_alone", "after nodes.advance, Node.commit counts only"), (1, "grants_twice", "after masters.grant")],
)
def test_a_bug_beyond_every_sample_is_not_proved(seed, fault, broken, argument_alone, tmp_path):
    proof = prove(load(tmp_path, write_model(seed, fault)).Model(), jobs=1, time_limit=AMPLE)
    assert proof.outcome is ProofOutcome.NOT_PROVED
    assert proof.argument.roles == "log Node.log; round Node.round; leader if Node.leads"
    assert broken in proof.argument.broken


@pytest.mark.slow
def test_samples_that_refute_a_lemma_are_shown_as_a_run(argument_alone, tmp_path):
    source = write_model(0, "commits_alone", first_round=0)
    source = source[: source.index("        return all(node.commit")]
    source += "        return all(node.commit <= len(node.log) + 40 for node in self.nodes)\n"
    proof = prove(load(tmp_path, source).Model(), jobs=1, time_limit=AMPLE)
    assert proof.outcome is ProofOutcome.NOT_PROVED
    steps = [moment.step.name for moment in proof.argument.run.moments[1:]]
    assert steps == ["grant", "on_grant", "write", "advance"]
    report = brief_report(ProofReport(proof), explain=None)
    assert "possible bug: after this run, it is false that Node.commit counts only items" in report
    assert "warning   lemma inference found no proof" in report
    assert as_data(ProofReport(proof))["argument"]["run"]["schema"].startswith("quorate.trace/")


def test_a_sample_that_violates_the_invariant_is_a_counterexample(tmp_path):
    model = load(tmp_path, write_model(0, "commits_alone", first_round=0)).Model
    violation = derive(model()).violation()
    assert violation.name == "commits_agree"
    assert type(violation.trace.system.protocol) is model


class Boastful(textbook_commit.Node):
    def term_before(self, index: textbook_commit.Index) -> textbook_commit.Term:
        return self.term if index > 0 else 0


@pytest.mark.slow
def test_a_field_without_its_usual_meaning_is_named():
    argument = derive(textbook_commit.TextbookCommit.with_process(Boastful)()).argument
    assert "Stored.length is not a length that its sender holds" in argument.doubts
    assert argument.gaps


def announcing(tmp_path, announcement):
    """Return the model `granted`, changed so that every server is told who the primary is."""
    source = inspect.getsource(granted)
    for old, new in [
        ("class Promote:\n", "class Promote:\n    primary: Ref[Server]\n"),
        ("self.send(server, Promote(self.epoch))", announcement),
        ("self.is_primary = True", "self.is_primary = m.primary == self.id"),
        ("if m.epoch > self.epoch:", "if m.epoch > self.epoch and m.primary == self.id:"),
    ]:
        assert source.count(old) == 1
        source = source.replace(old, new)
    return load(tmp_path, source).Granted()


@pytest.mark.slow
def test_a_grant_may_go_to_all_and_name_its_leader(argument_alone, tmp_path):
    model = announcing(tmp_path, "self.broadcast(Promote(server, self.epoch), to=Server)")
    assert prove(model, jobs=1, time_limit=AMPLE).outcome is ProofOutcome.PROVED


@pytest.mark.slow
def test_a_grant_that_names_two_leaders_is_a_gap(tmp_path):
    announcement = """self.broadcast(Promote(server, self.epoch), to=Server)
        for other in self.members(Server):
            self.send(server, Promote(other, self.epoch))"""
    model = announcing(tmp_path, announcement)
    assert derive(model).argument.gaps[0].what == "Promote names one leader for a round"


@pytest.mark.slow
def test_the_announcement_of_kafka_is_no_possible_bug_and_each_doubt_is_told_once():
    commits = derive(Kafka())
    assert not any("names one leader" in gap.what for gap in commits.argument.gaps)
    doubts = commits.describe_gap().doubts
    assert len(doubts) == len(set(doubts)) > 0
