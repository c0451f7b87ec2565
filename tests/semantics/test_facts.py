"""The semantics takes what a model's code does from its translation, however that code is reached or declared."""

from __future__ import annotations

import pickle
from typing import Annotated, Any, Self

import pytest

from quorate.checker import ModelFailed, Verdict, bmc, check
from quorate.checker.semantics import System
from quorate.checker.semantics.lineage import is_bundled_protocol
from quorate.models.language import (
    AtMost,
    Byzantine,
    Cluster,
    Crash,
    LostDisk,
    Map,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Ref,
    WeakFairness,
    action,
    cluster,
    durable,
    eventually,
    every,
    has_lost_writes,
    heard,
    invariant,
    is_faulty,
    message,
    receive,
    record,
    recovery_goal,
    require,
    retransmission,
    sync,
    volatile,
)
from quorate.models.language.forwarding import FORWARDED
from quorate.models.raft import Raft, Server


def verdict(protocol, **options):
    return check(protocol, engine="reference", exactly=True, **options).verdict


@message
class Note:
    flags: Annotated[list[bool], AtMost(1)]


class Writer(Process):
    @action
    def write(self) -> None:
        self.broadcast(Note([]), to=Reader)


class Bystander(Process):
    pass


class Reader(Process):
    misled: bool = durable(False)

    @receive
    def on_note(self, m: Note, sender: Ref[Any]) -> None:
        self.misled = len(m.flags) > 0


class Misinformed(Reader):
    @receive
    def on_note(self, m: Note, sender: Ref[Reader]) -> None:
        self.misled = len(m.flags) > 0


class Notes(Protocol):
    readers: Cluster[Reader] = cluster(1)
    writers: Cluster[Writer] = cluster(1)
    bystanders: Cluster[Bystander] = cluster(1)
    network = MessageSet()
    faults = (Byzantine(of=Writer), Byzantine(of=Bystander))

    @invariant
    def informed(self) -> bool:
        return not any(each.misled for each in self.readers)


@pytest.mark.parametrize(
    ("model", "forgers"), [(Notes, {"writers", "bystanders"}), (Notes.with_process(Misinformed), {"writers"})]
)
def test_the_annotation_of_a_sender_never_excludes_a_class_that_sends_the_message(model, forgers):
    system = System(model())
    forged = (step for _, start in system.initial() for step, _ in system.successors(start.state) if step.envelope)
    assert {step.envelope.source.cluster for step in forged} == forgers


def test_a_counterexample_with_a_list_in_a_message_can_leave_a_worker():
    trace = check(Notes(), engine="reference", exactly=True).violation.trace
    assert pickle.loads(pickle.dumps(trace)).moments == trace.moments


@message(signed=True)
class Seal:
    pass


@record
class Helper:
    """Only an annotation names this class."""

    def has_seal(self, clerk: Clerk) -> bool:
        return len(heard(clerk, Seal())) >= 1

    def flush(self, clerk: Clerk) -> None:
        sync(clerk)

    def is_wiped(self, clerk: Clerk) -> bool:
        return has_lost_writes(clerk)

    def marked(self, marks: Map[bool, bool]) -> Map[bool, bool]:
        copy = marks.copy()
        copy[True] = True
        return copy

    def spin(self, forever: bool) -> None:
        while forever:
            pass


class Clerk(Process):
    first: bool = durable(False)
    second: bool = durable(False)
    marks: Map[bool, bool] = durable(every(False))


class Office(Protocol):
    clerks: Cluster[Clerk] = cluster(1)
    network = MessageSet()
    faults = (Crash(),)

    @invariant
    def together(self) -> bool:
        return all(each.first == each.second for each in self.clerks)


class Listener(Clerk):
    @action
    def seal(self) -> None:
        self.send(self.id, Seal())

    @action
    def listen(self, helper: Helper) -> None:
        require(helper.has_seal(self))
        self.first = True


class Flusher(Clerk):
    @action
    def save(self, helper: Helper) -> None:
        self.first = True
        helper.flush(self)
        self.second = True


class Marker(Clerk):
    @action
    def mark(self, helper: Helper) -> None:
        self.marks = helper.marked(self.marks)


class Spinner(Clerk):
    @action
    def wait(self, helper: Helper) -> None:
        helper.spin(not self.first)


@pytest.mark.parametrize("process", [Listener, Flusher])
def test_a_call_in_the_method_of_a_record_counts(process):
    assert verdict(Office.with_process(process)()) is Verdict.VIOLATED


def test_an_item_assignment_in_the_method_of_a_record_counts():
    assert System(Office.with_process(Marker)()).shape.facts.assigns_items
    assert not System(Office.with_process(Flusher)()).shape.facts.assigns_items


def test_a_loop_in_the_method_of_a_record_ends():
    with pytest.raises(ModelFailed, match="does not end"):
        verdict(Office.with_process(Spinner)())


class Keeper(Clerk):
    helper: Helper = durable(Helper())

    @action
    def start(self) -> None:
        self.first = self.second = True


class Wiping(Office):
    clerks: Cluster[Keeper] = cluster(1)
    faults = (LostDisk(),)


class AsksInRecord(Wiping):
    @invariant
    def intact(self) -> bool:
        return not any(each.helper.is_wiped(each) for each in self.clerks)


def is_any_wiped(model: Wiping) -> bool:
    return any(each.helper.is_wiped(each) for each in model.clerks)


class AsksInGoal(Wiping):
    @recovery_goal(when=is_any_wiped)
    def forgets(self) -> bool:
        return not is_any_wiped(self)


QUESTIONS = {"wiped": has_lost_writes}


class AsksByTable(Wiping):
    @recovery_goal()
    def forgets(self) -> bool:
        return not any(QUESTIONS["wiped"](each) for each in self.clerks)


def test_states_record_lost_writes_wherever_the_model_asks():
    assert [each.name for each in System(Wiping()).shape.shapes["clerks"].fields][-1] == "helper"
    assert verdict(AsksInRecord()) is Verdict.VIOLATED
    assert verdict(AsksInGoal(), recovery=True) is Verdict.VIOLATED


def test_a_question_about_lost_writes_that_was_not_foreseen_is_an_error():
    with pytest.raises(ModelError, match="do not record which process lost its disk"):
        verdict(AsksByTable(), recovery=True)


class Resender(Listener):
    @retransmission
    def seal_again(self) -> None:
        require(eval("len(heard(self, Seal())) == 0"))
        self.send(self.id, Seal())


def test_a_guard_in_a_retransmission_that_is_not_compiled_is_an_error():
    with pytest.raises(ModelError, match="heard is called from code that is not compiled"):
        verdict(Office.with_process(Resender)())


class Notary(Process):
    sealed: bool = durable(False)
    has_copy: bool = durable(False)

    @action
    def seal(self) -> None:
        require(not self.sealed)
        self.sealed = True
        self.broadcast(Seal())

    @receive
    def on_seal(self, m: Seal, sender: Ref[Notary]) -> None:
        self.has_copy = True


class Branches(Protocol):
    east: Cluster[Notary] = cluster(2)
    west: Cluster[Notary] = cluster(1)
    couriers: Cluster[Bystander] = cluster(1)
    network = MessageSet()
    faults = (Byzantine(of=Bystander),)
    fairness = (WeakFairness("east"), WeakFairness("west"))

    @invariant
    def stays_in_its_branch(self) -> bool:
        return all(each.sealed or not each.has_copy for each in self.west)

    @eventually
    def is_copied(self) -> bool:
        return any(each.has_copy for each in self.west) or not any(is_faulty(each) for each in self.couriers)


def test_a_faulty_process_passes_a_signed_broadcast_to_another_cluster():
    trace = check(Branches(), engine="reference", exactly=True, properties=["stays_in_its_branch"]).violation.trace
    assert [each.step.name for each in trace.moments[1:]] == ["seal", FORWARDED]
    assert "west[0] receives Seal() from east[0], forwarded by couriers[0]" in str(trace)


def test_fairness_does_not_make_a_faulty_process_forward():
    assert verdict(Branches(), properties=["is_copied"]) is Verdict.VIOLATED


class Voter(Process):
    voted: bool = durable(False)
    has_ever_voted: bool = durable(False)

    @action
    def vote(self) -> None:
        self.voted = self.has_ever_voted = True


class Poll(Protocol):
    voters: Cluster[Voter] = cluster(1)
    seats: int = 1
    faults = (Crash(),)

    @invariant
    def votes_stay_and_fit(self) -> bool:
        kept = all(each.voted == each.has_ever_voted for each in self.voters)
        return kept and sum(each.voted for each in self.voters) <= self.seats


class Derived(Poll):
    pass


@pytest.mark.parametrize(
    ("owner", "name", "value"), [(Voter, "voted", volatile(False)), (Poll, "seats", 0), (Poll, "voters", cluster(2))]
)
def test_an_assignment_to_a_class_takes_effect_also_in_its_subclasses(monkeypatch, owner, name, value):
    assert verdict(Derived()) is Verdict.HOLDS
    monkeypatch.setattr(owner, name, value)
    assert verdict(Derived()) is Verdict.VIOLATED


@pytest.mark.parametrize(("name", "value"), [("seats", 0), ("voters", 2), ("faults", ()), ("network", MessageSet())])
def test_an_assignment_to_an_instance_is_refused(name, value):
    poll = Poll()
    setattr(poll, name, value)
    for options in ({}, {"never": "False"}, {"any_messages": True}):
        with pytest.raises(ModelError, match=f"{name} is assigned on an instance of Poll"):
            check(poll, engine="reference", exactly=True, **options)


def test_a_number_in_place_of_a_cluster_is_refused(monkeypatch):
    monkeypatch.setattr(Poll, "voters", 2)
    with pytest.raises(ModelError, match="voters"):
        verdict(Derived())


@pytest.mark.parametrize(("owner", "name", "value"), [(Server, "term", volatile(0)), (Raft, "terms", 1)])
def test_a_bundled_protocol_with_an_assigned_declaration_counts_as_changed(monkeypatch, owner, name, value):
    assert is_bundled_protocol(Raft)
    monkeypatch.setattr(owner, name, value)
    assert not is_bundled_protocol(Raft)


class Either(Reader):
    @receive
    def on_note(self, m: Note, sender: Ref[Reader | Writer]) -> None:
        self.misled = len(m.flags) > 0


class Choosing(Reader):
    @action
    def choose(self, other: Ref[Reader | Writer]) -> None:
        self.misled = other in self.members(Bystander)


class Reflexive(Reader):
    @action
    def choose(self, other: Ref[Self]) -> None:
        pass


def test_no_engine_reads_a_ref_to_several_classes_as_one_to_all():
    assert System(Notes.with_process(Either)()).shape.shapes["readers"].handlers[Note].forgers == {"readers", "writers"}
    with pytest.raises(ModelError, match="cannot encode a Ref"):
        bmc(Notes.with_process(Choosing)(), 1)
    with pytest.raises(ModelError, match=r"Ref\[Self\]"):
        verdict(Notes.with_process(Reflexive)())
