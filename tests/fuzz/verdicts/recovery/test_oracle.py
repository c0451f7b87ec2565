"""The oracle's definition of recovery, and the rules for a verdict, on models whose answers are plain."""

from textwrap import dedent
from types import SimpleNamespace

import pytest

from quorate.checker.core import ANY, Verdict
from quorate.models.language.diagnostics import Code, Diagnostic, FailingRun

from ...differential import MismatchError
from ..case import Case
from .claims import confirm_goals

HEADER = dedent("""\
    from __future__ import annotations
    from typing import Annotated
    Number = Annotated[int, Range(0, "top")]
    """)

FAILOVER = """\
    @message
    class Beat:
        pass

    class Primary(Process):
        top: int = parameter("top")
        serial: Number = durable(0)

        @action
        def beat(self) -> None:
            {guard}
            self.serial += 1
            self.broadcast(Beat(), to=Standby)

    class Standby(Process):
        is_active: bool = durable(False)

        @action
        @timer
        def take_over(self) -> None:
            self.is_active = True

    class Model(Protocol):
        primaries: Cluster[Primary] = cluster(1)
        standbys: Cluster[Standby] = cluster(1)
        top: int = 1
        network = MessageSet()

        def hears(self, process, senders) -> bool:
            return len(senders) > 0

        @recovery_goal(resets_timer=hears, headroom={headroom})
        def goal(self) -> bool:
            return all(standby.is_active for standby in self.standbys)
    """

NODE = """\
    class Node(Process):
        given: bool = {storage}(False)
        taken: bool = {storage}(False)

        @action
        def take(self) -> None:
            self.taken = True

        @action
        def drop(self) -> None:
            self.given = self.taken = False

    class Model(Protocol):
        nodes: Cluster[Node] = cluster(1)
        is_done: bool = shared(False)

        @initial
        def start(self) -> None:
            for node in self.nodes:
                node.given = True

        @action
        def finish(self) -> None:
            require(not any(node.taken for node in self.nodes))
            self.is_done = True

        def is_due(self) -> bool:
            return all({when} for node in self.nodes)

        @recovery_goal(down=1, when=is_due)
        def goal(self) -> bool:
            return all({goal} for node in self.nodes)
    """

LOG = """\
    class Model(Protocol):
        top: int = 1
        is_free: Map[Number, bool] = shared(every({default}))
        is_filled: bool = shared(False)
        has_entry: bool = shared(False)

        @action
        def fill(self) -> None:
            require(not self.is_filled)
            self.is_filled = True
            self.is_free = every(not {default})

        @action
        def append(self, slot: Number) -> None:
            require(self.is_free[slot] and slot > 1)
            self.has_entry = True

        @recovery_goal(headroom=("top",))
        def goal(self) -> bool:
            return self.has_entry
    """

TERMS = """\
    class Node(Process):
        term: Number = durable(0)
        waits: Annotated[int, Range(0, {waits})] = {storage}(0)

        @action
        def time_out(self) -> None:
            self.term += 1
            self.waits += 1

    class Model(Protocol):
        nodes: Cluster[Node] = cluster(1)
        top: int = 1

        @recovery_goal()
        def goal(self) -> bool:
            return all(node.term {test} for node in self.nodes)
    """

BURST = """\
    @message
    class Job:
        pass

    class Node(Process):
        has_sent: bool = durable(False)

        @action
        def submit(self) -> None:
            require(not self.has_sent)
            self.has_sent = True
            self.send(self.id, Job())
            self.send(self.id, Job())

    class Model(Protocol):
        nodes: Cluster[Node] = cluster(1)
        messages: int = 1
        network = Bag(capacity={capacity})

        @recovery_goal(reliable={reliable})
        def goal(self) -> bool:
            return not any(node.has_sent for node in self.nodes)
    """

PRUNED, GUARDED = "pass", "require(self.serial < self.top)"


def case_of(template, **holes):
    return Case(HEADER + dedent(template).format(**holes), None)


def recovers(case, **options):
    """Return whether all states recover, after asserting that both ways of asking agree."""
    oracle = case.recovery("goal", {}, is_generous=True, **options)
    answer = oracle.all_recover(oracle.raisable)
    assert answer == (oracle.find_stuck([oracle.raisable]) is None)
    return answer


def open_run(text):
    return Diagnostic(text, Code.OTHER, run=FailingRun(text, ""))


def objection_to_pass(case, warnings=(), any_messages=False, capacity=None, **bounds):
    """Return the oracle's objection to a pass of the goal, or None. Open runs among the `warnings` are accepted."""
    parameters = case.numbers | bounds
    report = SimpleNamespace(goal="goal", parameters=parameters, certain=None, exhaustive=True, capacity=capacity)
    passed = SimpleNamespace(verdict=Verdict.HOLDS, properties={"goal": Verdict.HOLDS}, recovery=[report])
    passed.warnings = warnings
    passed.any_messages = any_messages
    result = passed
    if runs := [warning.run for warning in warnings if warning.run]:
        result = SimpleNamespace(verdict=Verdict.INCONCLUSIVE, warnings=warnings, open_runs=runs)
        result.accept = lambda *_: passed
    try:
        confirm_goals(case, result)
    except MismatchError as error:
        return error.args[0]
    return None


@pytest.mark.parametrize(
    ("guard", "expected"), [(PRUNED, False), (GUARDED, False), ("require(self.serial < 2)", True), ("return", True)]
)
def test_timer_fires_only_if_the_sender_stops_at_any_bound(guard, expected):
    assert recovers(case_of(FAILOVER, guard=guard, headroom=())) is expected


@pytest.mark.parametrize(
    ("guard", "headroom", "warning", "is_allowed"),
    [
        (GUARDED, (), open_run("a sender has used up top"), True),
        (GUARDED, (), open_run("a sender has used up something"), False),
        (GUARDED, ("top",), open_run("a sender has used up top"), False),
        (GUARDED, (), Diagnostic("a sender has used up top", Code.OTHER), False),
        (PRUNED, (), open_run("a sender has used up top"), False),
    ],
)
def test_silenced_sender_is_excused_only_by_an_open_run_about_its_guard(guard, headroom, warning, is_allowed):
    objection = objection_to_pass(case_of(FAILOVER, guard=guard, headroom=headroom), [warning])
    assert objection == (None if is_allowed else "wrong pass, misses a stuck state")


@pytest.mark.parametrize(
    ("storage", "when", "goal", "expected"),
    [
        ("durable", "True", "not node.taken", True),
        ("durable", "True", "not node.given", False),
        ("volatile", "True", "not node.given", True),
        ("durable", "True", "self.is_done", False),
        ("volatile", "True", "self.is_done", True),
        ("durable", "not (is_down(node) and node.taken)", "self.is_done", True),
        ("volatile", "is_down(node) and node.taken", "False", False),
    ],
    ids=[
        "goal sees the default",
        "goal sees a role",
        "crash ends a volatile role",
        "action sees a durable field",
        "action sees no volatile field",
        "precondition sees a durable field",
        "precondition sees a volatile field",
    ],
)
def test_fields_of_a_process_that_is_down(storage, when, goal, expected):
    assert recovers(case_of(NODE, storage=storage, when=when, goal=goal)) is expected


@pytest.mark.parametrize(("default", "expected"), [(True, False), (False, True)])
def test_new_keys_of_a_map_have_the_value_that_the_trace_gave_them(default, expected):
    assert recovers(case_of(LOG, default=default)) is expected


def test_trace_that_does_not_replay_says_nothing():
    source = LOG.replace("require(not self.is_filled)", "require(not self.is_filled and self.top == 1)")
    oracle = case_of(source, default=True).recovery("goal", {}, is_generous=True)
    assert [oracle.recovers(*situation, ()) for situation in oracle.situations()] == [True, None]


@pytest.mark.parametrize(
    ("storage", "is_widened", "expected"), [("ghost", False, True), ("durable", False, False), ("durable", True, True)]
)
def test_literal_range_blocks_recovery_unless_it_is_a_ghost_or_widened(storage, is_widened, expected):
    case = case_of(TERMS, waits=1, storage=storage, test="> 2")
    assert recovers(case, is_widened=is_widened) is expected


def test_pass_may_use_twice_the_headroom():
    assert objection_to_pass(case_of(TERMS, waits=1, storage="ghost", test="> 6")) is None
    assert objection_to_pass(case_of(TERMS, waits=1, storage="ghost", test="> 7")) == "wrong pass, misses a stuck state"


@pytest.mark.parametrize(
    ("storage", "test", "objection"),
    [
        ("durable", "% 3 == 1", None),
        ("ghost", "% 3 == 1", "skips bounds at which all states recover"),
        ("durable", "< 2", "wrong pass, skips a stuck state"),
    ],
)
def test_bounds_may_be_skipped_only_if_a_literal_range_is_the_cause(storage, test, objection):
    warning = "skipped these bounds: goal is unreachable because a step would exceed a literal range (with top=2)"
    assert objection_to_pass(case_of(TERMS, waits=2, storage=storage, test=test), [open_run(warning)]) == objection


@pytest.mark.parametrize(
    ("declared", "reliable", "claim", "is_true"),
    [
        (1, False, {}, True),
        (1, False, {"any_messages": True}, False),
        (1, True, {"any_messages": True}, True),
        (1, False, {"any_messages": True, "capacity": 1}, True),
        (1, False, {"any_messages": True, "capacity": 2}, False),
        ('"messages"', False, {"any_messages": True}, True),
        ('"messages"', False, {"any_messages": True, "messages": ANY}, False),
        ('"messages"', False, {"capacity": 2}, False),
    ],
)
def test_pass_is_held_to_the_messages_that_it_claims(declared, reliable, claim, is_true):
    objection = objection_to_pass(case_of(BURST, capacity=declared, reliable=reliable), **claim)
    assert objection == (None if is_true else "wrong pass, misses a stuck state with more messages")
