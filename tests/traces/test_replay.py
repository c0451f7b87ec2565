"""Replay of recorded traces on changed models."""

from __future__ import annotations

import inspect
import json
from typing import Annotated, Any

import pytest

from quorate.checker.semantics import System
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    LostDisk,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    receive,
    require,
    restart,
)
from quorate.traces import Replay, Replayed, TraceError, replay, verify, write

from ..support.changed_toys import Humble, Watched
from . import louder
from .toys import (
    Ask,
    Backwards,
    Election,
    Faulty,
    Generous,
    LongPings,
    MutePings,
    Pings,
    Queued,
    RaisingPings,
    Role,
    SoundPings,
    Ticks,
    TwoLeaders,
    Value,
    Voter,
    find,
    walk,
)


@pytest.fixture(scope="module")
def recorded() -> str:
    return write(find(TwoLeaders()))


def replay_on(recorded: str, candidate: Protocol) -> Replayed:
    return replay(recorded, System(candidate))


def line_of(function: Any, text: str) -> int:
    lines, first = inspect.getsourcelines(function)
    return first + next(i for i, line in enumerate(lines) if text in line)


def test_unchanged_model_reproduces_the_violation(recorded: str, snapshot) -> None:
    replayed = replay_on(recorded, TwoLeaders())
    assert replayed.outcome is Replay.REPRODUCED
    assert (replayed.step, replayed.differs_from) == (6, None)
    assert str(replayed) == snapshot
    assert "a = servers[0] (term=1)" in replayed.describe()
    assert replayed.trace
    verify(replayed.trace)


class WithCounter(TwoLeaders):
    servers: Cluster[Watched] = cluster(3)


def test_extra_fields_and_parameters_are_tolerated(recorded: str) -> None:
    for candidate in (WithCounter(), WithCounter(terms=2, values=2)):
        replayed = replay_on(recorded, candidate)
        assert (replayed.outcome, replayed.step) == (Replay.REPRODUCED, 6)


def test_an_earlier_violation_ends_the_replay(recorded: str) -> None:
    class Selfish(Generous):
        @action
        def stand(self, value: Value) -> None:
            super().stand(value)
            self.role = Role.LEADER

    class Candidate(TwoLeaders):
        servers: Cluster[Selfish] = cluster(3)

    Candidate.__annotations__["servers"] = Cluster[Selfish]
    replayed = replay_on(recorded, Candidate())
    assert (replayed.outcome, replayed.step, replayed.differs_from) == (Replay.REPRODUCED, 2, 1)
    assert replayed.action == "servers[1] stand(value=Value[0])"


class NoLeaders(TwoLeaders):
    servers: Cluster[Humble] = cluster(3)


def test_replay_continues_after_states_diverge(recorded: str, snapshot) -> None:
    replayed = replay_on(recorded, NoLeaders())
    assert replayed.outcome is Replay.FIXED
    assert (replayed.step, replayed.differs_from) == (6, 5)
    assert str(replayed) == snapshot
    assert replayed.describe().endswith(
        "\n  the states differ from the recorded ones from step 5 on: servers[1].role is CANDIDATE, not LEADER"
    )


def assert_fixed_at(replayed: Replayed, step: int) -> str:
    assert (replayed.outcome, replayed.step) == (Replay.FIXED, step)
    assert str(replayed) == f"fixed: step {step}, {replayed.action}, is no longer possible: {replayed.reason}"
    return replayed.reason


def assert_stale_at(replayed: Replayed, step: int) -> str:
    assert (replayed.outcome, replayed.step) == (Replay.STALE, step)
    assert str(replayed) == f"stale: step {step}, {replayed.action}: {replayed.reason}"
    return replayed.reason


def test_missing_message_is_reported(recorded: str) -> None:
    reason = assert_fixed_at(replay_on(recorded, Election()), 5)
    grant = "Grant(term=1, log=[{term: 1, value: Value[0]}])"
    assert reason == f"the message {grant} from servers[0] to servers[1] is not in the network"


class Careful(Generous):
    @action
    def stand(self, value: Value) -> None:
        require(self.role is not Role.LEADER and not any(asked for asked, _ in self.seen.values()))
        require(
            self.term + 1 == 1 and self.voted_for != self.id and rank_of(self.id) == 0  # only the first one stands
        )
        super().stand(value)


def rank_of(one: Ref[Any]) -> int:
    return one.index


class OnlyTheFirst(TwoLeaders):
    servers: Cluster[Careful] = cluster(3)


def test_a_guard_is_named_with_its_line_and_values(recorded: str) -> None:
    reason = assert_fixed_at(replay_on(recorded, OnlyTheFirst()), 2)
    line = line_of(Careful, "require(\n")
    assert f":{line} (rank_of(self.id) is 1)" in reason
    assert (
        "guard is not met: require(self.term + 1 == 1 and self.voted_for != self.id and (rank_of(self.id) == 0)) at "
        in reason
    )
    assert "tests/traces/test_replay.py" in reason


class Renamed(Process):
    term: Annotated[int, Range(0, "terms")] = durable(0)

    @action
    def campaign(self) -> None:
        self.term += 1

    def leads(self) -> bool:
        return False


class OtherNames(Protocol):
    servers: Cluster[Renamed] = cluster(3)
    terms: int = 1
    network = Bag()

    def one_leader(self) -> bool:
        return True

    invariants = (one_leader,)


def test_removed_action_is_stale(recorded: str, snapshot) -> None:
    assert assert_stale_at(replay_on(recorded, OtherNames()), 1) == snapshot


def test_removed_process_is_stale(recorded: str, snapshot) -> None:
    assert assert_stale_at(replay_on(recorded, TwoLeaders(servers=1)), 2) == snapshot


def test_pruned_step_is_stale(recorded: str, snapshot) -> None:
    assert assert_stale_at(replay_on(recorded, TwoLeaders(terms=0)), 1) == snapshot


def test_an_argument_outside_the_domain_is_named(snapshot) -> None:
    recorded = json.loads(write(find(TwoLeaders(values=2))))
    recorded["steps"][1]["arguments"]["value"] = "Value[1]"
    reason = assert_stale_at(replay(json.dumps(recorded), System(TwoLeaders(values=1))), 1)
    assert reason == snapshot


def test_closest_message_is_suggested(recorded: str, snapshot) -> None:
    data = json.loads(recorded)
    data["steps"][3]["message"]["fields"]["term"] = 0
    reason = assert_fixed_at(replay_on(json.dumps(data), TwoLeaders()), 3)
    assert reason == snapshot


def test_raising_step_is_a_model_error(recorded: str) -> None:
    with pytest.raises(ModelError, match=r"failed-step\].*step 3.*on_ask") as raised:
        replay_on(recorded, Failing())
    line = line_of(Fails, "self.log[5]")
    assert raised.value.because.startswith("it fails with IndexError: require(self.log[5].term == 0) at ")
    assert raised.value.because.endswith(f":{line}")


class Fails(Generous):
    @receive
    def on_ask(self, m: Ask, sender: Ref[Voter]) -> None:
        require(self.log[5].term == 0)


class Failing(TwoLeaders):
    servers: Cluster[Fails] = cluster(3)


def record_fault(kind: str, protocol: Protocol, seeds: int = 60) -> tuple[str, int]:
    """Return a recorded walk with a step of this kind, and that step's number."""
    for seed in range(seeds):
        text = write(walk(protocol, seed, 20))
        numbers = [step["number"] for step in json.loads(text)["steps"] if step["kind"] == kind]
        if numbers:
            return text, numbers[0]
    raise LookupError(kind)


class NoFaults(Faulty):
    faults = ()


class Replaced(Faulty):
    faults = (LostDisk(),)


class NoPartition(Faulty):
    faults = (Crash(times=2),)


class NoLoss(Faulty):
    network = Bag(duplicates=1, copies=2)


class NoDuplicates(Faulty):
    network = Bag(loses=True, copies=2)


class QueuesHold(Queued):
    network = Fifo()


@pytest.mark.parametrize(
    ("kind", "recorded_on", "candidate", "reason"),
    [
        ("crash", Faulty(), NoFaults(), "the crash budget for this process is exhausted"),
        ("crash", Replaced(), NoPartition(), "the disk loss budget for this process is exhausted"),
        ("partition", Faulty(), NoPartition(), "the partition budget is exhausted"),
        ("lose", Faulty(), NoLoss(), "this network cannot lose the message"),
        ("lose", Queued(), QueuesHold(), "this network cannot lose the message"),
        ("duplicate", Faulty(), NoDuplicates(), "the duplication budget is exhausted"),
    ],
)
def test_unavailable_fault_is_stale(kind: str, recorded_on: Protocol, candidate: Protocol, reason: str) -> None:
    text, number = record_fault(kind, recorded_on)
    assert assert_stale_at(replay_on(text, candidate), number) == reason


def test_a_process_that_is_down_takes_no_step() -> None:
    text, _ = record_fault("crash", OneCrash())
    reasons = [replay_on(write(walk(OneCrash(), seed, 12)), StaysDown()).reason for seed in range(30)]
    assert text
    assert any(reason.endswith("is down") for reason in reasons)


class Sound(Process):
    n: Annotated[int, Range(0, 1)] = durable(0)

    @restart
    def start(self) -> None:
        self.n = 1


class Damaged(Sound):
    def start(self) -> None:
        require(self.n > 0)
        super().start()


class Starts(Protocol):
    nodes: Cluster[Sound] = cluster(1)
    faults = (Crash(),)


class StartsNot(Starts):
    nodes: Cluster[Damaged] = cluster(1)


def test_failed_restart_guard_is_reported() -> None:
    text, number = record_fault("crash", Starts())
    reason = assert_fixed_at(replay_on(text, StartsNot()), number)
    assert reason.startswith("on restart, the guard is not met: require(self.n > 0) at ")


class OneCrash(TwoLeaders):
    faults = (Crash(times=1),)
    network = Bag()


class StaysDown(TwoLeaders):
    faults = (Crash(times=1, stays_down=True),)
    network = Bag()


def test_fifo_order_blocks_a_delivery() -> None:
    reasons = {replay_on(write(walk(Unordered(), seed, 6)), Ticks()).reason for seed in range(20)}
    assert "the message Tick(number=0) from clocks[0] to clocks[1] is behind another one in its queue" in reasons


class Unordered(Ticks):
    network = Bag()


def test_assertion_trace_replays(snapshot) -> None:
    trace = find(Pings())
    assert (trace.kind, trace.length) == ("assertion", 4)
    text = write(trace)
    assert replay_on(text, Pings()).outcome is Replay.REPRODUCED
    assert str(replay_on(text, Pings())) == snapshot
    assert replay_on(text, SoundPings()).outcome is Replay.FIXED
    assert str(replay_on(text, SoundPings())) == snapshot
    assert assert_fixed_at(replay_on(text, MutePings()), 1).startswith(
        "the guard is not met: require(self.heard < self.most())"
    )
    with pytest.raises(ModelError, match=r"failed-step\].*step 4.*on_ping"):
        replay_on(text, RaisingPings())


def test_messages_may_have_other_fields(snapshot) -> None:
    replayed = replay_on(write(find(Pings())), louder.Pings())
    assert replayed.outcome is Replay.REPRODUCED
    assert str(replayed) == snapshot
    assert replayed.trace
    assert repr(replayed.trace.moments[-1].step.envelope).endswith("message=Ping(loud=True))")


def test_error_trace_replays() -> None:
    trace = find(RaisingPings())
    assert trace.kind == "error"
    text = write(trace)
    assert str(replay_on(text, RaisingPings())) == f"reproduced: the model fails after {trace.length} steps"
    assert str(replay_on(text, SoundPings())).endswith("and nothing fails")


def test_deadlock_trace_replays() -> None:
    trace = find(SoundPings(limit=9), deadlock=True)
    text = write(trace)
    assert trace.kind == "deadlock"
    assert str(replay_on(text, SoundPings(limit=9))) == f"reproduced: a deadlock after {trace.length} steps"
    assert replay_on(text, MutePings(limit=9)).outcome is Replay.FIXED
    assert str(replay_on(text, LongPings(limit=9))).endswith("another step can be taken at the end")


def test_step_invariant_trace_replays() -> None:
    trace = find(Backwards())
    assert (trace.kind, trace.violated) == ("step invariant", "terms_grow")
    verify(trace)
    text = write(trace)
    assert replay_on(text, Backwards()).outcome is Replay.REPRODUCED
    assert str(replay_on(text, TwoLeaders())).endswith("terms_grow holds for every step")


def test_plain_run_replays(snapshot) -> None:
    text = write(walk(Faulty(), 2, 10))
    assert replay_on(text, Faulty()).outcome is Replay.REPRODUCED
    assert str(replay_on(text, Faulty())) == snapshot


def test_removed_property_is_stale(recorded: str, snapshot) -> None:
    assert replay_on(recorded, Pings()).outcome is Replay.STALE
    assert str(replay_on(recorded, Pings())) == snapshot


def one_leader(p: Election) -> bool:
    return bool(p.leaders[7])


class Broken(TwoLeaders):
    invariants = (one_leader,)


def test_raising_property_is_a_model_error(recorded: str) -> None:
    with pytest.raises(ModelError, match=r"failed-property\].*one_leader.*KeyError.*step 0"):
        replay_on(recorded, Broken())


def test_a_trace_is_checked_before_it_is_replayed(recorded: str) -> None:
    with pytest.raises(TraceError, match="/steps/1/kind"):
        replay_on(recorded.replace('"kind": "action"', '"kind": "dance"', 1), TwoLeaders())


def test_every_step_of_a_counterexample_matters(recorded: str) -> None:
    outcomes = set()
    for number in range(1, 6):
        data = json.loads(recorded)
        del data["steps"][number]
        data["length"] -= 1
        for i, step in enumerate(data["steps"]):
            step["number"] = i
        outcomes.add(replay_on(json.dumps(data), TwoLeaders()).outcome)
    assert Replay.REPRODUCED not in outcomes
    assert Replay.FIXED in outcomes
