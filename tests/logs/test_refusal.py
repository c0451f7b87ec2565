"""Diagnostics for a rejected line: objections, hints and the trace."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.logs import Crashes, Followed, Looks, Observation, Receives, Sent, Takes, Verdict
from quorate.models.language import (
    Cluster,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    message,
    receive,
)
from quorate.models.raft import Raft, RequestVote, Vote
from quorate.traces import verify

from .helpers import validate
from .toys import FIRST, SECOND, SPEAKER, Talk, Tell

DECIDES = Takes(SPEAKER, "decide", {"word": True})
TELLS = Takes(SPEAKER, "tell", {"to": FIRST})
HEARS = Receives(FIRST, SPEAKER, Tell, {"word": True})


def run(*events, protocol=None, unlogged=()):
    return validate(protocol or Talk(), events, unlogged=unlogged)


def objections(result: Followed) -> str:
    assert result.refusal is not None
    return " | ".join(objection.says for objection in result.refusal.objections)


def hint(result: Followed) -> str:
    assert result.refusal is not None
    return " | ".join(result.refusal.hints)


def test_reports_the_false_guard() -> None:
    other = [Takes(SPEAKER, "decide", {"word": False}), TELLS, Receives(FIRST, SPEAKER, Tell, {"word": False})]
    result = run(DECIDES, TELLS, HEARS, *other)
    stop = result.refusal.objections[0].stop
    assert (result.refusal.code, stop.statement) == ("step", "require(self.heard in (None, m.word))")
    assert dict(stop.because[0].bindings)["self.heard"] == "True"


def test_reports_the_field_that_leaves_its_range() -> None:
    result = run(*[Takes(SPEAKER, "doubt")] * 3)
    assert (result.refusal.code, result.refusal.line) == ("step", 3)
    assert "speakers[0].doubts" in objections(result)


def test_reports_the_closest_message() -> None:
    result = run(DECIDES, TELLS, Receives(FIRST, SPEAKER, Tell, {"word": True, "time": 5}))
    assert result.refusal.code == "delivery"
    assert "Tell(word=True, time=1)" in objections(result)


def test_reports_the_source_of_a_differing_message_field() -> None:
    one, two, three = (Ref[object]("servers", number) for number in range(3))
    asked = [Receives(one, each, RequestVote) for each in (two, three)]
    granted = Sent(one, three, Vote, {"granted": True})
    result = run(Takes(two, "timeout"), Takes(three, "timeout"), *asked, granted, protocol=Raft())
    assert result.refusal is not None
    stop = result.refusal.objections[0].stop
    assert stop is not None
    assert stop.statement == "self.voted_for in (None, candidate)"
    assert dict(stop.because[0].bindings)["self.voted_for"] == "servers[1]"


def test_hints_at_state_logged_before_the_step() -> None:
    assert "Looks before" in hint(run(DECIDES, Looks(SPEAKER, {"word": False})))


def test_hints_at_state_logged_after_the_step() -> None:
    result = run(Takes(SPEAKER, "doubt"), Looks(SPEAKER, {"word": True}), DECIDES)
    assert "Looks after" in hint(result)


def test_hints_at_an_unlogged_step() -> None:
    result = run(DECIDES, TELLS, Crashes(FIRST), Looks(FIRST, {"heard": True}))
    assert "on_tell(Tell(word=True, time=1))" in hint(result)
    assert "add --unlogged on_tell" in hint(result)


def test_hints_at_a_send_later_in_the_log() -> None:
    result = run(HEARS, DECIDES, TELLS, Sent(SPEAKER, FIRST, Tell, {"word": True}))
    assert "per process" in hint(result)


def test_later_invalid_lines_do_not_hide_a_rejection() -> None:
    for after in (Takes(FIRST, "nothing"), Looks(FIRST, {"herd": True}), "nonsense"):
        assert run(DECIDES, TELLS, HEARS, Looks(FIRST, {"heard": False}), after).verdict is Verdict.REFUSED


@pytest.mark.parametrize(
    ("event", "pattern"),
    [
        ("text", "no-observation.*log:1:"),
        (Receives(FIRST, Ref("listeners", 7), Tell), r"unknown-process.*log:1:.*listeners\[7\]"),
        (Sent(SPEAKER, Ref("listeners", 7), Tell), r"unknown-process.*log:1:.*listeners\[7\]"),
        (Receives(FIRST, SPEAKER, Tell, {"wrd": True}), "unknown-name.*log:1:.*wrd"),
        (Sent(SPEAKER, FIRST, Tell, {"wrd": True}), "unknown-name.*log:1:.*wrd"),
        (Sent(SPEAKER, FIRST, bool), "unknown-name.*log:1:.*bool"),
    ],
)
def test_unknown_names_are_errors(event: Observation, pattern: str) -> None:
    with pytest.raises(ModelError, match=pattern):
        run(event)
    with pytest.raises(ModelError, match=pattern):
        validate(Talk(), [event], [Crashes(SECOND)])


def test_trace_replays() -> None:
    result = run(DECIDES, TELLS, HEARS, Crashes(SPEAKER), Looks(SPEAKER, {"word": False}))
    assert result.trace is not None
    verify(result.trace)
    assert result.trace.length == 4


def test_trace_ends_before_a_forbidden_delivery() -> None:
    result = run(DECIDES, TELLS, HEARS, HEARS)
    assert result.trace is not None
    verify(result.trace)
    assert result.trace.length == 3


def test_unlogged_delivery_is_inferred() -> None:
    events = [DECIDES, TELLS, Looks(FIRST, {"heard": True}), Looks(SECOND, {"heard": None})]
    assert run(*events).verdict is Verdict.REFUSED
    assert run(*events, unlogged=("on_tell",)).verdict is Verdict.ACCEPTED


def test_unlogged_action_is_inferred() -> None:
    early = [DECIDES, Takes(SPEAKER, "doubt"), Takes(SPEAKER, "decide", {"word": False})]
    events = [*early, Looks(SPEAKER, {"word": False, "times": 1}), Looks(SPEAKER, {"doubts": 1})]
    assert run(*events, unlogged=("tell",)).verdict is Verdict.ACCEPTED


def test_failed_search_for_unlogged_steps_is_inconclusive() -> None:
    result = run(DECIDES, TELLS, Looks(FIRST, {"heard": False}), unlogged=("on_tell",))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "heard is None" in objections(result)


def test_unknown_unlogged_step_is_an_error() -> None:
    with pytest.raises(ModelError, match=r"unknown-name.*on_tel"):
        run(DECIDES, unlogged=("on_tel",))


@message
class Report:
    number: Annotated[int, Range(0, 3)]
    is_ready: bool


class Reporter(Process):
    has_begun: bool = durable(False)

    @action
    def report(self) -> None:
        self.send(self.id, Report(1, self.has_begun))
        self.has_begun = True
        self.send(self.id, Report(2, bool(self.has_begun)))

    @receive
    def on_report(self, m: Report) -> None:
        pass


class Reporting(Protocol):
    reporters: Cluster[Reporter] = cluster(1)
    network = MessageSet()


@pytest.mark.parametrize(
    ("fields", "source"),
    [
        ({"number": 1, "is_ready": True}, ("is_ready of Report(number=1, is_ready=False)", False)),
        ({"number": 2, "is_ready": False}, ("is_ready of Report(number=2, is_ready=True)", True)),
        ({"number": 3}, None),
    ],
)
def test_explains_the_closest_of_two_messages_to_one_receiver(fields, source) -> None:
    reporter = Ref("reporters", 0)
    result = run(Takes(reporter, "report"), Sent(reporter, reporter, Report, fields), protocol=Reporting())
    (objection,) = result.refusal.objections
    subject = objection.says.partition(", where ")[2].partition(" comes from")[0]
    assert (objection.stop and (subject, objection.stop.because[0].value)) == source
