"""Forged and heard messages, interrupted steps, restart arguments and backups in files, exports and replay."""

import json
import linecache
from dataclasses import replace
from importlib import resources
from xml.etree import ElementTree

import pytest
from jsonschema import Draft202012Validator

from quorate.checker.core import state_graph
from quorate.checker.semantics import Interruption, System
from quorate.models.language import (
    Byzantine,
    Crash,
    Partition,
    Ref,
    action,
    durable,
    heard,
    message,
    receive,
    require,
    restart,
    sync,
    volatile,
)
from quorate.traces import (
    ASSUMED,
    Moment,
    Replay,
    TraceError,
    name_of,
    open_recording,
    read,
    replay,
    retrace,
    verify,
    write,
)
from quorate.traces.export.viewer_data import build_viewer_data

from ..support.trace_files import replay_on
from .faulty_toys import (
    A,
    Ask,
    AtomicVoter,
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
    Size,
    Torn,
    Voter,
    Votes,
    Writer,
    equivocation,
    restored_vote,
    run,
    torn_tail,
    two_votes,
)
from .writers import assert_writers_accept


def cut_at_end():
    return run(Torn(), {"name": "append", "crash": Interruption(2, 0, (0,))})


EXAMPLES = [equivocation, two_votes, restored_vote, torn_tail, cut_at_end]


def lines(trace):
    return [" ".join(line.split()) for line in str(trace).splitlines()]


@pytest.mark.parametrize("example", EXAMPLES)
def test_a_file_of_version_2_reads_back_and_replays(example):
    trace = example()
    text = write(trace)
    assert json.loads(text)["schema"] == "quorate.trace/2"
    assert read(text, trace.system).moments == trace.moments
    assert replay(text, trace.system).trace.moments == trace.moments


@pytest.mark.parametrize("example", [equivocation, two_votes, restored_vote])
def test_version_1_cannot_hold_the_new_steps(example):
    with pytest.raises(TraceError):
        open_recording(write(example()).replace("quorate.trace/2", "quorate.trace/1"))


def test_a_trace_without_them_keeps_version_1():
    plain = run(Votes(), {"name": "ask"}, {"name": "on_ask"}, {"name": "crash"})
    assert json.loads(write(plain))["schema"] == "quorate.trace/1"
    assert json.loads(plain.export("script").partition("\n")[0])["schema"] == "quorate.script/1"


@pytest.mark.parametrize(
    ("number", "member", "value", "at"),
    [
        (0, "crash", {"sync": 1, "fault": 0, "stays_down": False, "arguments": {}}, "/steps/0/crash"),
        (1, "faulty", [], "/steps/1/faulty"),
        (2, "crash", {"sync": 1, "fault": 3, "stays_down": False, "arguments": {}}, "/steps/2/crash/fault"),
        (2, "crash", {"sync": 0, "fault": 0, "stays_down": False, "arguments": {}}, "/steps/2/crash/sync"),
    ],
)
def test_a_misplaced_member_is_an_error(number, member, value, at):
    trace = two_votes()
    data = json.loads(write(trace))
    data["steps"][number][member] = value
    with pytest.raises(TraceError) as error:
        read(json.dumps(data), trace.system)
    assert error.value.at == at


def test_file_names_tell_faulty_sets_and_sync_points_apart():
    traces = [run(Echoes(), faulty=faulty) for faulty in ([], [A], [B])]
    crashes = Interruption(1, 0, (0,)), Interruption(2, 0, (0,)), Interruption(2, 0, (1,))
    traces += [run(Torn(), {"crash": crash}) for crash in (None, *crashes)]
    assert len({name_of(open_recording(each)) for each in traces}) == len(traces)


def test_text_shows_an_equivocation():
    shown = lines(equivocation())
    assert shown[:2] == [
        "0 initial state; nodes[0] is faulty",
        "1 nodes[1] receives Offer(value=0) from nodes[0] (forged)",
    ]
    assert "heard Echo(value=1) from nodes[2], nodes[0] (forged)" in shown
    first = shown.index("forged by nodes[0]:")
    assert shown[first + 3 : first + 5] == [
        "Echo(value=0) to nodes[1] in step 3",
        "Echo(value=1) to nodes[2] in step 4",
    ]


def test_text_shows_the_line_of_a_cut_and_the_lost_writes():
    trace = two_votes()
    crash = trace.steps[2]["crash"]
    assert linecache.getline(Voter.vote.__code__.co_filename, crash["line"]).strip() == "sync(self)  # too late"
    assert lines(trace)[3:6] == [
        "2 nodes[0] receives Ask() from nodes[1], and crashes before sync 1 completes",
        f"cut at sync(self) ({crash['file']}:{crash['line']})",
        "lost write: voted_for None -> nodes[1]",
    ]


def test_only_the_writes_since_the_previous_sync_point_are_lost():
    crash = cut_at_end().steps[1]["crash"]
    assert (crash["at_end"], crash["arguments"]) == (True, {"kept": 0})
    assert crash["lost"] == [{"field": "committed", "kept": 0, "written": 1}]


def test_text_shows_restart_arguments_and_backups():
    assert "2 nodes[0] crashes and restarts with kept=0" in lines(torn_tail())
    assert {"2 nodes[0] has its disk backed up", "4 nodes[0] restarts from a backup of its disk"} <= {
        *lines(restored_vote())
    }


def test_graphs_have_an_edge_for_each_heard_and_forged_message():
    trace = equivocation()
    graph = trace.causality()
    assert (graph.nodes[-1]["kind"], graph.nodes[-1]["actor"]) == ("faulty", "nodes[0]")
    assert {(*ends, data["kind"], data["message"]) for *ends, data in graph.edges(data=True) if "message" in data} == {
        (-1, 1, "forged", "Offer(value=0)"),
        (-1, 2, "forged", "Offer(value=1)"),
        (-1, 3, "forged", "Echo(value=0)"),
        (-1, 4, "forged", "Echo(value=1)"),
        (1, 3, "heard", "Echo(value=0)"),
        (2, 4, "heard", "Echo(value=1)"),
    }
    path = trace.to_networkx()
    assert path.graph["faulty"] == ["nodes[0]"]
    assert [each["fields"] for each in path.edges[3, 4, 0]["forged"]] == [{"value": 1}]
    assert two_votes().to_networkx().edges[1, 2, 0]["crash"]["sync"] == 1
    assert_writers_accept(trace)
    assert_writers_accept(two_votes())


def test_the_state_graph_marks_forged_and_interrupted_steps():
    labels = {
        label
        for model in (Echoes(nodes=2), Torn())
        for *_, label in state_graph(model, (), 5000, ()).edges(data="step")
    }
    assert {"nodes[1].on_offer(Offer(value=0)) (forged)", "nodes[0].append (interrupted at sync 2)"} <= labels


@message(signed=True)
class Share:
    value: Bit


class Sharer(Echoer):
    @action
    def share(self, to: Ref[Echoer]) -> None:
        self.send(to, Share(0))

    @action
    def combine(self) -> None:
        require(len(heard(self, Share, where=lambda m: m.value == 0)) >= 2)


def test_a_signed_message_is_drawn_to_the_process_that_hears_it():
    steps = {"name": "share", "process": B, "arguments": (B,)}, {"name": "combine", "process": C}
    trace = run(Echoes.with_process(Sharer)(), *steps, {"name": "combine", "process": B}, faulty=[A])
    assert [step["causes"] for step in build_viewer_data(trace)["steps"]] == [[], [], [1], [1]]
    titles = [each.text for each in ElementTree.fromstring(trace.export("svg")).iterfind(".//{*}g/{*}title")]
    assert "Share(value=0) from nodes[1] to nodes[1], heard in step 2" in titles


def test_the_diagram_has_a_box_and_an_arrow_for_each_forged_message():
    svg = ElementTree.fromstring(equivocation().export("svg"))
    boxes = [" ".join(" ".join(each.itertext()).split()) for each in svg.iterfind(".//*[@class='forgery']")]
    assert boxes[2:] == ["forges Echo(value=0) to nodes[1]", "forges Echo(value=1) to nodes[2]"]
    assert [each.get("data-ended") for each in svg.iterfind(".//*[@class='message forged']")] == ["1", "2", "3", "4"]
    assert svg.find(".//*[@class='head faulty']").text == "nodes[0] (faulty)"


@pytest.mark.parametrize("form", ["svg", "html", "mermaid", "dot", "graphml", "graphml-events", "script"])
def test_no_export_hides_a_forgery_or_a_cut(form):
    assert all(word in equivocation().export(form) for word in ("faulty", "forged"))
    assert all(word in two_votes().export(form) for word in ("before sync 1", "lost"))


def test_itf_has_the_faulty_set_and_does_not_name_a_cut_step_as_a_whole_one():
    last = json.loads(equivocation().export("itf"))["states"][-1]
    assert last["faulty"] == {"#set": ["nodes[0]"]}
    assert len(last["mbt::nondetPicks"]["heard"]["#set"]) == 2
    cut = json.loads(cut_at_end().export("itf"))["states"][1]
    assert cut["mbt::actionTaken"] == "append_interrupted"
    assert cut["mbt::nondetPicks"]["restart"]["value"] == {"v": {"kept": {"#bigint": "0"}}}


@pytest.mark.parametrize("example", EXAMPLES)
def test_a_script_follows_its_schema(example):
    schema = json.loads(resources.files("quorate.traces.schema").joinpath("script-2.json").read_text())
    for line in example().export("script").splitlines():
        Draft202012Validator(schema).validate(json.loads(line))


def test_a_script_identifies_heard_messages_by_the_ids_of_their_sends():
    _, first, _, third, _ = map(json.loads, equivocation().export("script").splitlines())
    real, forged = third["heard"]
    assert real in first["sent"]
    assert third["forged"] == [forged]


def test_an_assumed_state_names_its_faulty_processes():
    whole = equivocation()
    trace = replace(whole, moments=(Moment(ASSUMED, (), whole.moments[2].state), *whole.moments[3:]))
    verify(trace)
    assert trace.faulty == ("nodes[0]",)
    assert replay_on(trace, Echoes()).outcome is Replay.REPRODUCED
    assert replay_on(trace, Echoes(f=0)).outcome is Replay.STALE
    assert "forgery" in trace.export("svg")


class WaitsForAll(Echoer):
    def quorum(self) -> int:
        return 3


def test_a_larger_quorum_fixes_a_trace():
    replayed = replay_on(equivocation(), Echoes.with_process(WaitsForAll)())
    assert (replayed.outcome, replayed.step) == (Replay.FIXED, 3)
    assert "heard(self, Echo(value)) is {nodes[0], nodes[1]}" in replayed.reason


class ChecksOffers(Echoer):
    @receive
    def on_offer(self, m: Offer) -> None:
        require(m.value == 0)
        self.broadcast(Echo(m.value), to=Echoer)


def test_a_guard_that_rejects_a_forged_message_fixes_a_trace():
    replayed = replay_on(equivocation(), Echoes.with_process(ChecksOffers)())
    assert (replayed.outcome, replayed.step) == (Replay.FIXED, 2)
    assert "m.value == 0" in replayed.reason


class Trusting(Echoes):
    faults = ()


class NoCrashes(Votes):
    faults = (Crash(times=0),)


class StaysDown(Votes):
    faults = (Crash(stays_down=True),)


@pytest.mark.parametrize(
    ("example", "protocol"),
    [
        (equivocation, Echoes(f=0)),
        (equivocation, Trusting()),
        (two_votes, NoCrashes()),
        (two_votes, StaysDown()),
        (restored_vote, Votes()),
    ],
)
def test_a_missing_fault_is_no_fix(example, protocol):
    assert replay_on(example(), protocol).outcome is Replay.STALE


def test_a_trace_without_faulty_processes_replays_on_a_byzantine_model():
    class Suspicious(Votes):
        faults = (Byzantine(), Partition(), Crash())

    assert replay_on(two_votes(), Suspicious()).outcome is Replay.REPRODUCED


class SyncsFirstToo(Voter):
    def vote(self, sender: Ref[Voter]) -> None:
        sync(self)
        super().vote(sender)


class SyncsFirstOnly(Voter):
    """The state after its cut differs from the recorded one too."""

    def vote(self, sender: Ref[Voter]) -> None:
        self.wins = False
        sync(self)
        self.voted_for = sender
        self.send(sender, Grant())
        self.send(self.id, Ask())


class Forgetful(AtomicVoter):
    voted_for: Ref[Voter] | None = volatile(None)


@pytest.mark.parametrize(("process", "sync_point"), [(SyncsFirstToo, 2), (SyncsFirstOnly, 2), (Forgetful, None)])
def test_a_crash_moves_to_wherever_the_bug_remains(process, sync_point):
    replayed = replay_on(two_votes(), Votes.with_process(process)())
    assert replayed.outcome is Replay.REPRODUCED
    verify(replayed.trace)
    crash = replayed.trace.moments[2].step.crash
    assert (crash and crash.sync) == sync_point


@pytest.mark.parametrize(("process", "step"), [(CarefulVoter, 3), (AtomicVoter, 2)])
def test_a_trace_is_fixed_if_no_place_for_its_crash_shows_the_bug(process, step):
    replayed = replay_on(two_votes(), Votes.with_process(process)())
    assert (replayed.outcome, replayed.step) == (Replay.FIXED, step)


class FailsIfTorn(Voter):
    is_torn: bool = durable(False)

    def vote(self, sender: Ref[Voter]) -> None:
        self.voted_for = sender
        sync(self)
        self.is_torn = True
        sync(self)
        self.is_torn = False
        self.send(sender, Grant())

    @restart
    def recover(self) -> None:
        self.is_busy = (True,)[int(self.is_torn)]


def test_a_trace_is_not_fixed_if_the_model_fails_after_a_crash_in_another_place():
    replayed = replay_on(two_votes(), Votes.with_process(FailsIfTorn)())
    assert replayed.outcome is Replay.STALE
    assert "raised an error" in replayed.reason


def test_a_plain_run_keeps_its_sync_point():
    prefix = open_recording(two_votes()).until(2)
    assert replay(prefix, System(Votes.with_process(Forgetful)())).outcome is Replay.FIXED


class KeepsCommitted(Writer):
    @restart
    def recover(self, kept: Size) -> None:
        require(self.committed <= kept <= self.size)
        self.size = kept


class KeepsAll(Writer):
    @restart
    def recover(self) -> None:
        pass


class Renamed(Writer):
    @restart
    def recover(self, left: Size) -> None:
        super().recover(left)


def test_restart_arguments_are_matched_like_those_of_an_action():
    fixed = replay_on(torn_tail(), Torn.with_process(KeepsCommitted)())
    assert (fixed.outcome, fixed.reason.startswith("on restart")) == (Replay.FIXED, True)
    assert replay_on(torn_tail(), Torn.with_process(KeepsAll)()).outcome is Replay.STALE
    assert replay_on(torn_tail(), Torn.with_process(Renamed)()).outcome is Replay.STALE


def test_a_false_condition_fixes_a_restore():
    class Guarded(RestoredVotes):
        def is_cold(self, node: Voter) -> bool:
            return node.voted_for is None

    replayed = replay_on(restored_vote(), Guarded())
    assert (replayed.outcome, replayed.step, "is_cold" in replayed.reason) == (Replay.FIXED, 4, True)


@pytest.mark.parametrize(
    ("example", "protocol"),
    [
        (torn_tail, Torn.with_process(Renamed)()),
        (two_votes, Votes()),
        (lambda: equivocation(Echoes(f=2)), Echoes(f=2)),
    ],
)
def test_migration_follows_the_recorded_faults(example, protocol):
    trace = example()
    found = retrace(open_recording(trace), System(protocol))
    assert [each.step for each in found.moments] == [each.step for each in trace.moments]


def test_migration_follows_an_interrupted_step_whose_message_was_renamed():
    trace = two_votes()
    assert any(moment.step.crash for moment in trace.moments)
    found = retrace(open_recording(write(trace).replace('"Ask"', '"Request"')), trace.system)
    assert [moment.step for moment in found.moments] == [moment.step for moment in trace.moments]
