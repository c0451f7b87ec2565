"""Logs with interrupted steps, restart arguments, restored disks, `heard` guards and faulty processes."""

import json
import random
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker.semantics import Kind, Outcome, System
from quorate.logs import BacksUp, Crashes, Looks, Receives, Saves, Sent, Takes, follow
from quorate.logs.validator import LogValidator
from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    Fifo,
    LostDisk,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    RestoredDisk,
    action,
    cluster,
    design_rule,
    durable,
    has_lost_writes,
    heard,
    history,
    invariant,
    is_down,
    message,
    receive,
    require,
    restart,
    shared,
    step_invariant,
    sync,
)
from quorate.traces import verify

from ..tiers import thin
from ..traces.faulty_toys import (
    A,
    Ask,
    B,
    Bit,
    C,
    CarefulVoter,
    Echo,
    Echoer,
    Echoes,
    Grant,
    Offer,
    RestoredVotes,
    Torn,
    Voter,
    Votes,
)
from .generation import message_fields, process_fields, step_events
from .helpers import outcome, split, validate

ASKED = [Takes(B, "ask"), Receives(A, B, Ask)]
GRANTED = Sent(A, B, Grant)
FORGOT = [Crashes(A), Looks(A, {"voted_for": None})]
CAREFUL = Votes.with_process(CarefulVoter)


@pytest.mark.parametrize(
    ("model", "events", "expected"),
    [
        (Votes, [GRANTED, *FORGOT, Receives(B, A, Grant)], "accepted"),
        (Votes, [Receives(B, A, Grant), *FORGOT], "accepted"),
        (CAREFUL, FORGOT, "accepted"),
        (CAREFUL, [GRANTED, *FORGOT], ("state", 5)),
        (CAREFUL, [Receives(B, A, Grant), *FORGOT], ("lost-write", 5)),
        (CAREFUL, [*FORGOT, Receives(B, A, Grant)], ("delivery", 5)),
        (CAREFUL, [Saves(A), *FORGOT], ("state", 5)),
        (CAREFUL, [Looks(A, {"voted_for": B}), *FORGOT], ("state", 5)),
        (CAREFUL, [Crashes(A), *FORGOT], "accepted"),
        (CAREFUL, [Crashes(A), Looks(A, {"voted_for": B}), *FORGOT], ("state", 6)),
        (CAREFUL, [*FORGOT, Receives(A, B, Ask)], ("delivery", 5)),
    ],
)
def test_a_crash_cuts_the_latest_step_only_at_a_sync_point_that_fits_the_log(model, events, expected):
    assert outcome(model(), [*ASKED, *events]) == expected


@pytest.mark.parametrize("later", [GRANTED, Looks(A, {}), Receives(A, B, Grant)])
def test_a_completed_sync_point_saves_like_a_logged_save(later):
    class Generous(CarefulVoter):
        @action
        def grant(self) -> None:
            self.send(self.arbiter(), Grant())

    events = [Saves(A), Takes(B, "grant"), *ASKED, later, *FORGOT]
    assert outcome(Votes.with_process(Generous)(), events) == ("state", 7)


def test_a_refusal_after_a_cut_has_a_trace_with_that_cut():
    again = [Takes(C, "ask"), Receives(A, C, Ask), Receives(C, A, Grant)]
    result = validate(Votes(), [*ASKED, Receives(B, A, Grant), *FORGOT, *again])
    assert result.refusal.violated == "one_winner"
    verify(result.trace)
    assert result.trace.steps[2]["crash"]["lost"] == [{"field": "voted_for", "kept": None, "written": "nodes[1]"}]


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([Crashes(A, {"kept": 1}), Looks(A, {"size": 1, "committed": 0})], "accepted"),
        ([Crashes(A), Looks(A, {"size": 0, "committed": 0})], "accepted"),
        ([Crashes(A, {"kept": 2})], ("step", 2)),
        ([Saves(A), Crashes(A, {"kept": 0})], ("property", 3)),
    ],
)
def test_restart_arguments_are_logged_or_inferred(events, expected):
    assert outcome(Torn(), [Takes(A, "append"), *events]) == expected


class Cautious(RestoredVotes):
    def is_cold(self, node: Voter) -> bool:
        return not any(each.wins for each in self.nodes)


class RestoredOnce(RestoredVotes):
    faults = (RestoredDisk(times=1),)


@pytest.mark.parametrize(
    ("model", "events", "expected"),
    [
        (Cautious, [BacksUp(A), *ASKED, GRANTED, *FORGOT], "accepted"),
        (Cautious, [*ASKED, BacksUp(A), *FORGOT], ("state", 5)),
        (Cautious, [*ASKED, Crashes(A, disk="restored")], ("fault", 3)),
        (Cautious, [BacksUp(A), *ASKED, Receives(B, A, Grant), *FORGOT], ("fault", 5)),
        (Cautious, [BacksUp(A), Crashes(A, disk="kept")], ("fault", 2)),
        (Cautious, [BacksUp(A), BacksUp(A)], ("fault", 2)),
        (RestoredOnce, [BacksUp(A), Crashes(A)], "accepted"),
        (RestoredOnce, [BacksUp(A), Crashes(A), BacksUp(B)], ("fault", 3)),
        (Votes, [BacksUp(A)], ("fault", 1)),
    ],
)
def test_a_restore_needs_a_backup_and_its_condition(model, events, expected):
    assert outcome(model(), events) == expected


def test_a_condition_on_history_is_undecided_without_properties():
    class Recorded(RestoredVotes):
        voted: bool = shared(False)

        @history
        def note(self, before: Recorded) -> None:
            self.voted = self.voted or any(each.voted_for is not None for each in self.nodes)

        def is_cold(self, node: Voter) -> bool:
            return not self.voted

    events = [BacksUp(A), *ASKED, *FORGOT]
    assert outcome(Recorded(), events) == ("fault", 4)
    assert outcome(Recorded(), events, properties=False) == "inconclusive"


def test_properties_see_lost_writes_and_processes_that_are_down():
    class Ruled(Votes):
        faults = (LostDisk(), Crash(stays_down=True))

        @step_invariant
        @design_rule
        def keeps_votes(self, after: Ruled) -> bool:
            pairs = zip(self.nodes, after.nodes, strict=True)
            return all(old.voted_for in (None, new.voted_for) for old, new in pairs)

        @invariant
        def few_are_hit(self) -> bool:
            return sum(has_lost_writes(each) or is_down(each) for each in self.nodes) < 2

    events = [*ASKED, Crashes(A, disk="lost")]
    assert outcome(Ruled(), events) == "accepted"
    assert outcome(Ruled(), [*events, Crashes(B, disk="kept")]) == ("property", 4)


def echoes(*nodes, value=0):
    return [Receives(node, A, Offer, {"value": value}) for node in nodes]


OFFERED = Takes(A, "offer", {"value": 0})
DECIDES = Takes(B, "decide", {"value": 0})


@pytest.mark.parametrize(
    ("events", "faulty", "expected"),
    [
        ([OFFERED, *echoes(B, C), DECIDES], [], "accepted"),
        ([OFFERED, *echoes(B, C), Receives(B, C, Echo, {"value": 0}), DECIDES], [], "accepted"),
        ([OFFERED, *echoes(B), DECIDES, *echoes(C)], [], ("step", 3)),
        ([OFFERED, Receives(B, C, Echo)], [], ("delivery", 2)),
        ([*echoes(B), DECIDES], [], ("delivery", 1)),
        ([*echoes(B), Receives(B, A, Echo), Looks(A, {"decided": 1}), DECIDES], [A], "accepted"),
        ([DECIDES], [A], ("step", 1)),
        ([Receives(B, A, Offer), DECIDES], [A], "accepted"),
        ([*echoes(B), *echoes(C, value=1), DECIDES, Takes(C, "decide", {"value": 1})], [A], ("property", 4)),
    ],
)
def test_a_guard_hears_only_what_was_sent_or_can_be_forged(events, faulty, expected):
    assert outcome(Echoes(), events, faulty=faulty) == expected


def test_a_refusal_shows_who_was_heard_and_its_trace_shows_the_forgeries():
    refusal = validate(Echoes(), [OFFERED, *echoes(B), DECIDES]).refusal
    assert "heard(self, Echo(value)) is {nodes[1]}" in refusal.objections[0].says
    assert "--faulty" in refusal.hints[0]
    trace = validate(
        Echoes(), [*echoes(B), *echoes(C, value=1), DECIDES, Takes(C, "decide", {"value": 1})], faulty=[A]
    ).trace
    verify(trace)
    assert [len(each.forged) for each in trace.evidence] == [0, 1, 1, 1, 1]


def test_a_guard_waits_for_the_logs_of_the_senders():
    logs = split([*echoes(B), DECIDES, *echoes(C), OFFERED])
    assert outcome(Echoes(), *logs) == "accepted"
    assert outcome(Echoes(), logs[0], logs[2]) == ("step", 2)


@pytest.mark.parametrize(
    ("model", "faulty", "code"),
    [(Echoes, [A, B], "too-many-faulty"), (Votes, [A], "too-many-faulty"), (Echoes, ["node[0]"], "unknown-process")],
)
def test_the_model_must_allow_the_faulty_processes(model, faulty, code):
    with pytest.raises(ModelError) as error:
        validate(model(), [], faulty=faulty)
    assert error.value.code == code


def test_a_guard_that_more_messages_could_make_false_is_refused():
    class Impatient(Echoer):
        @action
        def give_up(self) -> None:
            require(not heard(self, Echo(0)))

    with pytest.raises(ModelError, match="heard"):
        validate(Echoes.with_process(Impatient)(), [Takes(A, "give_up")])


Round = Annotated[int, Range(0, "rounds")]


@message(signed=True)
class Wish:
    round: Round


class Jumper(Process):
    round: Round = durable(0)

    @action
    def wish(self, r: Round) -> None:
        self.send(self.id, Wish(r))

    @action
    def jump(self, r: Round) -> None:
        require(len(heard(self, Wish, where=lambda m: m.round > r)) >= 2)
        self.round = r

    @action
    def leap(self, r: Round) -> None:
        require(len(heard(self, Wish, where=lambda m: m.round > r + 5)) >= 2)


class Jumps(Protocol):
    nodes: Cluster[Jumper] = cluster(3)
    rounds: int = 1
    network = MessageSet()
    faults = (Byzantine(),)


def test_a_pattern_hears_signed_and_forged_messages_beyond_the_bounds():
    wish = Takes(C, "wish", {"r": 90})
    assert outcome(Jumps(), [wish, Takes(B, "jump", {"r": 50})], faulty=[A]) == "accepted"
    assert outcome(Jumps(), [wish, Takes(B, "jump", {"r": 90})], faulty=[A]) == ("step", 2)
    assert outcome(Jumps(), [wish, Takes(B, "leap", {"r": 50})], faulty=[A]) == "inconclusive"


def test_json_lines_have_restart_arguments_and_backups(tmp_path):
    class Restored(Torn):
        faults = (Crash(), RestoredDisk())

    lines = [{"backs_up": "nodes[0]"}, {"takes": "nodes[0]", "action": "append"}, {"saves": "nodes[0]"}]
    for disk, verdict in (("restored", "accepted"), ("kept", "refused"), ("lost", "refused")):
        crash = {"crashes": "nodes[0]", "restart": {"kept": 0}, "disk": disk}
        (tmp_path / "log").write_text("".join(f"{json.dumps(line)}\n" for line in [*lines, crash]))
        assert follow([str(tmp_path / "log")], Restored()).verdict == verdict


@message
class Note:
    value: Bit


class Clerk(Process):
    first: Bit = durable(0)
    second: Bit = durable(0)

    @action
    def write(self, value: Bit) -> None:
        self.first = value
        self.broadcast(Note(value))
        sync(self)
        self.second = value
        self.broadcast(Note(1 - value))

    @receive
    def on_note(self, m: Note, sender: Ref[Clerk]) -> None:
        require(m.value != self.second)
        self.second = m.value
        sync(self)
        self.send(sender, Note(self.first))

    @restart
    def recover(self, torn: bool) -> None:
        self.second = 0 if torn else self.second


class Witness(Clerk):
    @action
    def confirm(self) -> None:
        require(len(heard(self, Note(1 - self.first))) >= 1)
        self.first = 1 - self.first
        sync(self)


class Queued(Protocol):
    nodes: Cluster[Clerk] = cluster(2)
    network = Fifo()
    faults = (Crash(times=2), RestoredDisk(times=1))


class Hearsay(Protocol):
    nodes: Cluster[Witness] = cluster(3)
    network = MessageSet()
    faults = (Crash(times=2), Byzantine())


def is_possible(system, start, events):
    """Decide by brute force whether a run has these events. A cut step leaves its crash pending until its line."""
    runs = {(start, (), frozenset())}
    for event in events:
        runs = {after for run in runs for after in _advance(system, *run, event)}
    return any(not pending for _, _, pending in runs)


def _advance(system, state, sent, pending, event):
    who, own = event.who, [crash for process, crash in pending if process is event.who]
    if isinstance(event, Sent):
        latest = dict(sent).get(who, ())
        if any((each.target, message_fields(each.message)) == (event.target, event.fields) for each in latest):
            yield state, sent, pending
    elif own:
        if event == Crashes(who, {"torn": own[0].arguments[0]}, "kept"):
            yield state, tuple(each for each in sent if each[0] is not who), pending - {(who, own[0])}
    elif isinstance(event, Looks):
        if process_fields(system, who, state) == event.fields:
            yield state, sent, pending
    else:
        for step, tried in system.successors(state):
            if step.process is who and next(step_events(system, step, tried, state)) == event:
                cut = {(who, step.crash)} if step.crash else set()
                yield tried.state, tuple((dict(sent) | {who: tried.sent}).items()), pending | cut


def generate_log(system, start, rng):
    events, state = [], start
    for _ in range(6):
        steps = [each for each in system.successors(state) if isinstance(each[1], Outcome)]
        step, tried = rng.choices(steps, [3 if step.kind is Kind.RECEIVE else 1 for step, _ in steps])[0]
        events += [each for each in step_events(system, step, tried, state) if _is_logged(each, rng)]
        state = tried.state
    return events


def _is_logged(event, rng):
    return not isinstance(event, Looks | Sent) or rng.random() < 0.6


def mutate(events, rng):
    events, at = list(events), rng.randrange(len(events) - 1)
    if rng.random() < 0.5:
        events[at : at + 2] = events[at + 1], events[at]
    elif isinstance(event := events[at], Looks):
        name = rng.choice(["first", "second"])
        events[at] = replace(event, fields={**event.fields, name: 1 - event.fields[name]})
    else:
        del events[at]
    return events


@thin(sample=6)
@pytest.mark.parametrize(("model", "faulty"), [(Queued, ()), (Hearsay, ()), (Hearsay, (C,))])
@pytest.mark.parametrize("seed", range(6))
def test_validation_agrees_with_brute_force(model, faulty, seed):
    system, rng = System(model()), random.Random(seed)
    start = next(tried.state for step, tried in system.initial() if step.faulty == set(faulty))
    log = generate_log(system, start, rng)
    assert is_possible(system, start, log)
    for events in (log, *(mutate(log, rng) for _ in range(12))):
        validator = LogValidator(system.protocol, faulty=faulty)
        is_accepted = all(map(validator.validate, events)) and validator.finish()
        assert is_accepted == is_possible(system, start, events), events
