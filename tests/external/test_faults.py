"""Crashes within a step, broken connections, and the deep bugs that rounds find."""

import pytest

from quorate.checker import Verdict, check, check_for, with_node
from quorate.checker.strategies.external import check as amounts
from quorate.models.language import Fifo
from quorate.models.raft.external import ExternalRaft
from quorate.models.raft.external_fifo import ExternalFifoRaft
from quorate.traces import EXPORTERS

from ..tiers import thin
from .nodes import RAFT, RAFT_BUGS, Election, command, function

ROUND_STEPS = amounts.ROUND_STEPS


def unsynced(kind):
    return '{"to": to,', f'{{"to": to, "unsynced": kind == "{kind}",'


def on_disconnect(statement):
    handler = f'case "disconnect":\n                {statement}\n            case unknown:'
    return ('"version": 2,', '"version": 2, "inputs": ["disconnect"],'), ("case unknown:", handler)


RECONNECTS = on_disconnect('server.role == "leader" and server.replicate(event["peer"])')


@thin(sample=1)
@pytest.mark.parametrize(
    ("model", "bug", "fix", "words"),
    [
        ("raft.external -p crashes=1", [unsynced("Vote")], [], "lost write: voted_for"),
        ("raft.external_fifo -p crashes=1", [unsynced("Vote"), *RECONNECTS], RECONNECTS, "crashes before sync 1"),
        ("raft.external_fifo", on_disconnect("server.voted_for = None"), RECONNECTS, "learns that its connection"),
    ],
)
def test_the_fault_breaks_a_guarantee_in_an_ordinary_trace(quorate, model, bug, fix, words):
    bad, good = command("bad.py", RAFT, *bug), command("good.py", RAFT, *fix)
    options = "--exactly --waive-rules --threads 1 --trace t.json --report sarif=r --report html=r.html"
    checked = quorate("check", *model.split(), "--node", bad, *options.split())
    assert checked.exit_code == 1
    assert words in checked.stdout
    assert [quorate("replay", "t.json", "--node", node).exit_code for node in (bad, good)] == [1, 0]
    for form in EXPORTERS.keys() - {"history-edn", "history-json"}:
        assert quorate("export", "t.json", "--format", form).exit_code == 0


def test_a_leader_may_send_entries_before_it_has_synced_them():
    plain, early = (
        check(with_node(ExternalRaft, function(RAFT, *edits))(nodes=2, crashes=1), threads=1, exactly=True)
        for edits in ([], [unsynced("Append")])
    )
    assert (plain.verdict, early.verdict) == (Verdict.HOLDS, Verdict.HOLDS)
    assert early.distinct_states > plain.distinct_states


def numbering(accepts, resets):
    """Return a node that numbers the messages of each connection, and panics at a gap."""

    def reply(history):
        sent, sending, expected = [], 0, 0
        for each in history[1:]:
            sent = []
            if each["input"] == "stand":
                sent, sending = [{"to": 1 - history[0]["node"], "body": sending}], sending + 1
            elif each["input"] == "receive":
                assert each["body"] == expected
                expected += 1
            elif each["input"] in resets:
                sending = expected = 0
        won = expected == 2 and history[0]["node"] == 0
        return {"sent": sent, "fields": {"won": won}, "hidden": [sending, expected], "inputs": accepts}

    return with_node(Election.with_network(Fifo(loses=True)), reply)(tries=3, crashes=1)


def test_both_ends_learn_of_every_loss_before_they_use_the_new_connection():
    assert check(numbering(["disconnect"], ["disconnect", "crash"]), threads=1, exactly=True).verdict is Verdict.HOLDS
    for node in (numbering([], ["crash"]), numbering(["disconnect"], ["crash"])):
        assert check(node, without=["crash"], threads=1, exactly=True).violation.kind == "assertion"


@pytest.mark.slow
@pytest.mark.parametrize("model", [ExternalRaft, ExternalFifoRaft])
def test_rounds_find_figure_8_through_a_guarantee(model, monkeypatch):
    monkeypatch.setattr(amounts, "ROUND_STEPS", ROUND_STEPS)
    result = check_for(with_node(model, function(RAFT, RAFT_BUGS["commits-old-terms"]))(), waive_rules=True, threads=1)
    assert result.violation.name == "leader_completeness"
