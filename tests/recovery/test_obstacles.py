"""The guards and handlers that a stall names, and the errors in the options of a goal."""

from __future__ import annotations

import json
from typing import Literal

import pytest

from quorate.checker import check
from quorate.checker.reporting import brief
from quorate.models.language import (
    Cluster,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    heard,
    message,
    receive,
    recovery_goal,
    require,
    timer,
)
from quorate.traces.export.text import format_story
from quorate.traces.moments import StallPart
from quorate.traces.stored.decoding import read

Door = Literal["front", "back"]


@message
class Knock:
    door: Door


@message
class Answer:
    pass


class Guest(Process):
    is_inside: bool = durable(False)

    def has_entered(self) -> bool:
        return self.is_inside

    @action
    @timer
    def knock(self) -> None:
        self.broadcast(Knock("back"), to=Host)

    @action
    def sit(self) -> None:
        require(self.is_inside)

    @action
    def eat(self) -> None:
        require(self.has_entered())

    @receive
    def on_answer(self, m: Answer) -> None:
        pass


class Host(Process):
    door: Door = durable("front")
    is_open: bool = durable(False)

    @receive
    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        if m.door != self.door:
            return
        self.is_open = True


class Visit(Protocol):
    guests: Cluster[Guest] = cluster(1)
    hosts: Cluster[Host] = cluster(1)
    network = MessageSet()

    @recovery_goal()
    def opens(self) -> bool:
        return all(host.is_open for host in self.hosts)


class Refusing(Host):
    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        require(m.door == self.door)
        self.is_open = True


class Answering(Host):
    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        is_right = m.door == self.door
        if is_right:
            self.is_open = True
        self.send(sender, Answer())


class Counting(Host):
    @action
    def open(self, door: Door) -> None:
        require(len(heard(self, Knock(door))) > 1)
        self.is_open = True

    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        pass


def recover(model):
    return check(model(), recovery=True, exactly=True, engine="reference")


def list_causes(model):
    return [reason for reason in recover(model).violation.trace.why if reason.part is StallPart.OBSTACLE]


def bindings_with(label, model):
    return [dict(reason.bindings) for reason in recover(model).violation.trace.why if label in dict(reason.bindings)]


@pytest.mark.parametrize(("host", "label"), [(Host, "ignores"), (Refusing, "refuses"), (Answering, "only answers")])
def test_a_stall_shows_the_test_that_turns_a_message_down(host, label):
    (shown,) = bindings_with(label, Visit if host is Host else Visit.with_process(host))
    assert shown.pop(label).startswith("hosts[0] on_knock(")
    assert shown == {"m.door": "back", "self.door": "front"}


def test_the_report_says_what_cannot_happen_how_far_it_gets_and_what_stops_it():
    report = brief.report(recover(Visit), lambda _: "")
    rows = [line.partition("  (")[0] if "py:" in line else line for line in report.splitlines()]
    first = next(number for number, row in enumerate(rows) if row.startswith("because"))
    assert rows[first:-2] == [
        "because     no recovery is possible after the last step",
        "            (certain: no bound limited the search)",
        "furthest    no further step makes progress",
        "goal unmet  host.is_open is false",
        "              host = hosts[0] (is_open=False)",
        "stopped by  m.door != self.door is true",
        "              ignores = hosts[0] on_knock(Knock(door=back), guests[0])",
        "              m.door = back",
        "              self.door = front",
        "experiment  without that test, recovery reaches the goal",
        "more        -v shows the state in which it stalls",
    ]


def test_a_saved_trace_tells_the_same_story():
    trace = recover(Visit).violation.trace
    saved = read(trace.export("json"), trace.system)
    assert list(format_story(saved.why)) == list(format_story(trace.why))
    reasons = json.loads(trace.export("json"))["why"]
    assert {tuple(reason) for reason in reasons} == {("expression", "file", "line", "bindings")}


class Deaf(Host):
    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        pass


def test_each_blocked_action_is_under_its_own_guard():
    why = recover(Visit.with_process(Deaf)).violation.trace.why
    guards = [(reason.expression, dict(reason.bindings).get("blocks")) for reason in why]
    blocked = [(expression, action) for expression, action in guards if action]
    assert blocked == [("self.is_inside", "guests[0] sit()"), ("self.has_entered()", "guests[0] eat()")]


def test_guards_that_fail_from_the_start_give_way_to_a_test_that_drops_a_message():
    assert bindings_with("blocks", Visit) == []


class Party(Visit):
    guests: Cluster[Guest] = cluster(3)


class Tallying(Host):
    callers: set[Ref[Guest]] = durable(set())

    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        if len(self.callers) < 2:
            self.callers.add(sender)
        self.is_open = len(self.callers) == 3


class Waiting(Deaf):
    @action
    def open(self) -> None:
        require(len(heard(self, Knock("back"))) > 3)
        self.is_open = True


def test_a_stall_shows_the_test_that_drops_the_last_vote():
    first = list_causes(Party.with_process(Tallying))[0]
    assert (first.summary, dict(first.bindings)["len(self.callers)"]) == ("len(self.callers) < 2 is false", "2")


def test_a_stall_has_the_attempt_with_most_votes():
    (shown,) = bindings_with("blocks", Party.with_process(Waiting))
    assert shown['len(heard(self, Knock("back")))'] == "3"


def test_a_stall_names_the_argument_that_is_nearest_to_a_quorum():
    assert "hosts[0] open(back)" in [shown["blocks"] for shown in bindings_with("blocks", Visit.with_process(Counting))]


def test_a_model_with_only_a_goal_is_told_to_check_it():
    with pytest.raises(ModelError) as raised:
        check(Visit(), exactly=True, engine="reference")
    assert (raised.value.code, "--recovery" in raised.value.instead) == ("no-property", True)


@pytest.mark.parametrize("option", ["when", "resets_timer", "forwarded"])
def test_an_error_in_an_option_has_the_name_of_its_function(option):
    def mistaken(self):
        return any(host.id.is_open for host in self.hosts)

    def mistaken_rule(self, process, senders):
        return mistaken(self)

    function = mistaken_rule if option == "resets_timer" else mistaken

    class Mistaken(Visit):
        @recovery_goal(**{option: function})
        def opens(self) -> bool:
            return False

    with pytest.raises(ModelError) as raised:
        recover(Mistaken)
    assert raised.value.what.startswith(f"{function.__name__} raised AttributeError")
    assert "senders are identities" in raised.value.because


class Tidying(Host):
    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        if m.door == self.door:
            self.is_open = True
        if self.is_open:
            self.door = "front"


class Forgetting(Host):
    is_asleep: bool = durable(True)

    def on_knock(self, m: Knock, sender: Ref[Guest]) -> None:
        if not self.is_asleep:
            self.is_open = m.door == "back"
        if m.door == "front":
            self.is_asleep = False


class Shy(Guest):
    is_shy: bool = durable(True)

    def knock(self) -> None:
        if not self.is_shy:
            self.broadcast(Knock("front"), to=Host)


class Choosy(Shy):
    def knock(self) -> None:
        match self.is_shy:
            case False:
                self.broadcast(Knock("front"), to=Host)


class Recounting(Shy):
    def knock(self) -> None:
        is_shy = self.is_shy
        require(is_shy and (is_shy := self.is_inside))


@pytest.mark.parametrize(
    ("process", "summaries", "label"),
    [
        (Tidying, ["m.door == self.door is false"], "ignores"),
        (Forgetting, ['m.door == "front" is false', "self.is_asleep is true"], "ignores"),
        (Shy, ["self.is_shy is true"], "blocks"),
        (Choosy, ["match self.is_shy"], "blocks"),
    ],
)
def test_a_stall_is_stopped_by_the_branch_that_decides(process, summaries, label):
    causes = [(reason.summary, reason.bindings[0][0]) for reason in list_causes(Visit.with_process(process))]
    assert causes == [(summary, label) for summary in summaries]


def test_a_guard_that_rebinds_a_name_is_not_evaluated_again():
    why = recover(Visit.with_process(Recounting)).violation.trace.why
    (guard,) = [reason for reason in why if ("blocks", "guests[0] knock()") in reason.bindings]
    assert (guard.expression, guard.value, len(guard.bindings)) == ("is_shy := self.is_inside", False, 1)
