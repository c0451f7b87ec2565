"""The recovery searches in machine code, against the reference engine."""

from collections import Counter
from contextlib import suppress
from itertools import islice
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.checker import check
from quorate.checker.core import SelfCheckFailed
from quorate.checker.core.stored_state import PlainReader, StoredState
from quorate.checker.engines.native.recovery import cells, machine, tables, workspace
from quorate.checker.engines.native.recovery.starts import StartStates
from quorate.checker.semantics import System
from quorate.checker.semantics.recovery import RecoveryChecker, Undecided
from quorate.checker.semantics.recovery.search import RecoverySearch
from quorate.checker.semantics.recovery.separate import rules_out_separately
from quorate.checker.semantics.recovery.system import FAILED_STEP, OVERFLOW, RecoverySystem
from quorate.checker.strategies.recovery import machine_code
from quorate.checker.strategies.recovery.machine_code import MachineSearches
from quorate.checker.strategies.vacuity.walks import list_initial_moments, take_walk
from quorate.models.language.recovery import recovery_goals

from ...codegen.lower.harness import load
from ...recovery import mirror
from ...recovery.generated import generate
from ...recovery.mirror import Mirroring
from ...support.sparse import all_sparse

BUDGET = 400


def compare_searches(seed, folder):
    """Compare every kind of search from some states of a generated model. Return the counts of the outcomes."""
    protocol, random, counts = load(folder, generate(seed)).Model(), Random(seed), Counter()
    system, (goal,) = System(protocol), recovery_goals(type(protocol))
    recovery, choices = RecoverySystem(protocol, goal), RecoveryChecker(system, goal).list_choices_of_down
    native = MachineSearches(protocol).start_machine(recovery)
    starts = StartStates(native, PlainReader(system), system, choices)
    initial = list_initial_moments(system, 10)
    for _ in range(4):
        state = random.choice(take_walk(system, random.choice(initial), random)[:12]).state
        points = list(recovery.starts(state, choices(state)).values())
        answers = [compare_from(native, point, counts) for point in islice(points, 2)]
        native.workspace.forget_points()
        dived = starts.check(StoredState(starts.reader, state))
        assert bool(dived.choices) == bool(points)
        assert not (dived.recovers and False in answers)
    return counts


def compare_from(native, point, counts):
    recovery, reference = native.system, RecoverySearch(native.system)
    recovers = None
    recovery.pruned.clear()
    with suppress(Undecided):
        recovers = reference._search(point, reference._interleaved, BUDGET)
    counts[recovers] += 1
    if recovers is None:
        return None
    pruned = {FAILED_STEP if name == OVERFLOW else name for name in recovery.pruned}
    results = {}
    for mode in (cells.INTERLEAVED, cells.POOLED, cells.SYNCHRONOUS):
        for is_symmetric in (False, True):
            native.workspace.forget_points()
            recovery.pruned.clear()
            results[mode, is_symmetric] = native.search(point, mode, 4 * BUDGET, is_symmetric=is_symmetric)
            if (mode, is_symmetric, recovers) == (cells.INTERLEAVED, False, False):
                assert (native.discovered, recovery.pruned) == (reference.closure, pruned)
            elif (mode, recovers) == (cells.INTERLEAVED, False):
                counts["merged"] += native.discovered < reference.closure
    for is_symmetric in (False, True):
        assert results[cells.SYNCHRONOUS, is_symmetric] != cells.FOUND or recovers
        assert results[cells.POOLED, is_symmetric] != cells.CLOSED or not recovers or recovery.is_ordered
        assert results[cells.INTERLEAVED, is_symmetric] != (cells.CLOSED if recovers else cells.FOUND)
    is_ruled_out = bool(rules_out_separately(recovery, point))
    assert not (is_ruled_out and recovers)
    counts["ruled out separately"] += is_ruled_out
    if not recovery.is_ordered and recovers:
        with suppress(Undecided):
            assert RecoverySearch(recovery)._may_recover(point, BUDGET)
    return recovers


@pytest.fixture
def machine_at_once(monkeypatch):
    monkeypatch.setattr(machine_code, "REFERENCE_WORK", 0)


@settings(max_examples=16)
@given(st.integers(0, 10**6))
def test_searches_agree_on_generated_models(tmp_path_factory, seed):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(machine, "FIRST_REPLAYS", 10**9)
        compare_searches(seed, tmp_path_factory.mktemp("model"))


def test_generated_models_have_every_outcome(tmp_path_factory):
    counts = sum((compare_searches(seed, tmp_path_factory.mktemp("model")) for seed in range(6)), Counter())
    assert all(counts[outcome] for outcome in (True, False, "merged", "ruled out separately")), counts


def recover(model):
    return check(model(), recovery=True, exactly=True)


def rewrite_kernels(monkeypatch, old, new):
    text, constants = workspace._kernel_source()
    assert old in text
    monkeypatch.setattr(workspace, "_kernel_source", lambda: (text.replace(old, new), constants))


@pytest.mark.parametrize(
    ("model", "old", "new", "complaint"),
    [
        (mirror.NeverResumes, "if c[HAS_TIMER_RULE] == 0 or", "if 1 or", "takes a step that is disabled"),
        (Mirroring.with_process(mirror.Pausing), "= c[NEEDS_PROBE]\n", "= 0\n", "does not reach the goal"),
        (mirror.Reliable, "if c[KEEPS_MESSAGES]:\n                post", "if 0:\n                post", None),
        (Mirroring, "= notes[DISCONNECTED]", "= 2", "disagree on writers."),
        (Mirroring, "return c[STOPPED] == 0", "return 0", "but the reference engine does"),
    ],
    ids=["timer", "probe", "start", "step", "stuck"],
)
def test_faulty_kernel_gives_no_wrong_verdict(model, old, new, complaint, machine_at_once, monkeypatch):
    expected = check(model(), recovery=True, exactly=True, engine="reference").verdict
    rewrite_kernels(monkeypatch, old, new)
    if complaint is None:  # the state becomes a suspect, which is converted in another way
        assert recover(model).verdict == expected
    else:
        with pytest.raises(SelfCheckFailed, match=complaint):
            recover(model)


def test_full_pools_change_no_verdict(machine_at_once, monkeypatch):
    monkeypatch.setattr(workspace, "SEEN_CELLS", cells.FIRST_ENTRY + 1100)
    monkeypatch.setattr(machine.Machine, "is_worn_out", property(lambda self: self._dives > 5))
    assert recover(Mirroring).verdict == "holds"
    assert recover(mirror.Lossy).violation.length == 1


def test_interrupt_in_a_goal_passes_through_machine_code(machine_at_once):
    class Interrupted(Mirroring):
        def catches_up(self):
            raise KeyboardInterrupt

    checker = RecoveryChecker(
        System(Interrupted()), *recovery_goals(Interrupted), make_search=MachineSearches(Mirroring()).make
    )
    with pytest.raises(KeyboardInterrupt):
        checker.find_stuck(next(checker.system.initial())[1].state)


def test_signal_during_machine_code_raises_afterwards(monkeypatch, capsys):
    def interrupted(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(workspace.Workspace, "_call_back", interrupted)
    recovery = RecoverySystem(Mirroring(), *recovery_goals(Mirroring))
    start = recovery.starts(next(recovery.system.initial())[1].state, [()])[()]
    with pytest.raises(KeyboardInterrupt):
        MachineSearches(Mirroring()).start_machine(recovery).finds_goal_quickly(start)
    assert capsys.readouterr().err == ""


@pytest.mark.parametrize("read", ["vars(m)['version']", "m.__dict__.get('version', 0)", "dict(vars(m))['version']"])
def test_goal_may_read_fields_through_a_dict(read, machine_at_once):
    class Reads(mirror.Lossy):
        def is_current(self, m):
            return all(eval(read, {"m": m}) == writer.version for writer in self.writers)

    assert recover(Reads).violation.length == 1


WIDE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Log = Annotated[tuple[Annotated[int, Range(0, 60000)], ...], AtMost("entries")]

@message
class Copy:
    log: Log

class Node(Process):
    log: Log = durable(())

    @action
    @from_client
    def append(self) -> None:
        self.log += (60000,)
        self.broadcast(Copy(self.log))

    @receive
    def on_copy(self, m: Copy) -> None:
        if len(self.log) < len(m.log):
            self.log = m.log

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    entries: int = 2
    network = Bag(copies=1)

    @recovery_goal()
    def agree(self) -> bool:
        return len({{repr(node.log) for node in self.nodes}}) == 1 and all(len(n.log) > 4 for n in self.nodes) {also}
"""


@pytest.mark.parametrize(("also", "verdict"), [("", "holds"), ("and not self.nodes", "violated")])
def test_messages_may_outgrow_a_word_and_goals_may_be_any_python(also, verdict, machine_at_once, tmp_path):
    model = load(tmp_path, WIDE.format(also=also)).Model
    (report,) = (result := recover(model)).recovery
    assert (result.verdict, report.fallback) == (verdict, "")


def test_steps_without_machine_code_run_on_the_reference_engine_and_say_so(machine_at_once, monkeypatch):
    monkeypatch.setattr(tables, "MAX_MOVES", 0)
    (report,) = recover(Mirroring).recovery
    assert report.exhaustive
    assert "on the reference engine because a process has too many fields or arguments" in str(report)


CROWDED = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Node(Process):
    seen: frozenset[Annotated[int, Range(0, 9)]] = durable(frozenset())

    @action
    def see(self) -> None:
        require(len(self.seen) < 10)
        self.seen |= {len(self.seen)}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)

    @recovery_goal()
    def sees_all(self) -> bool:
        return all(len(node.seen) == 10 for node in self.nodes)
"""


def test_a_collection_that_outgrows_its_slots_is_reported(machine_at_once, tmp_path):
    with all_sparse(estimates=False):
        (report,) = recover(load(tmp_path, CROWDED).Model).recovery
    assert (report.exhaustive, report.states) == (True, 11)
    assert "on the reference engine because some states" in str(report)
