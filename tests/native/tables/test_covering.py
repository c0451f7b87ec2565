"""The native antichain search agrees with the reference engine."""

from __future__ import annotations

import random
import tempfile
from pathlib import Path
from typing import Annotated, Any

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from quorate.checker.codegen.dialect import interpret
from quorate.checker.codegen.dialect.intrinsics import Words, wrap
from quorate.checker.codegen.interfaces.packed_steps import FallbackRequired
from quorate.checker.codegen.lower.code import lower_model
from quorate.checker.codegen.lower.errors import NotNative
from quorate.checker.codegen.lower.unbounded import process_lookup_key
from quorate.checker.core import Limits, Options, Problem, Stop, StopReason, without_messages
from quorate.checker.core.symmetry.permutations import StatePermutation
from quorate.checker.engines.distributed.kernels.message_sets import rehash_ctrl
from quorate.checker.engines.native.base.memory import MemoryLimitExceeded, Region, RegionAllocator
from quorate.checker.engines.native.explorer import NativeExplorer
from quorate.checker.engines.reference.subsumption import SubsumptionExplorer
from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.checker.runtime.resources import memory_used
from quorate.models.language import (
    Cluster,
    Crash,
    LostDisk,
    MessageSet,
    ModelError,
    Partition,
    Protocol,
    Range,
    cluster,
    constraint,
    initial,
    invariant,
    shared,
    step_invariant,
)

from ...examples import examples
from ...reduction.searching import problem_of, run_search
from ...reduction.tables import tables
from ...support.covering import Alone, Archive, Crowd, Outside, Reader, Scribe, explorer_of, require_agreement
from ...support.reductions import SMALL as BUNDLED
from ...tiers import thin
from .links import compiled_model, interpreted_model


def kernels_of(problem: Problem) -> tuple[Any, dict[str, Any]]:
    """Return the generated code of a model's shards, and its interpreted kernels."""
    given = problem.system, problem.evaluator, problem.symmetry
    code = lower_model(compile_model(problem.system.protocol), *given, reduction=problem.reduction)
    return code, interpret(code.text, code.constants, code.tables)


@examples(30)
@given(st.integers(0, 10**6))
def test_engines_agree_on_generated_protocols(seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder:
        problem = problem_of(tables(seed).protocol(Path(folder)), symmetry=seed % 2 == 0)
        assume(run_search(problem, states=100).statistics.complete)
        require_agreement(problem, threads=1 + seed % 3)


@thin(sample=2)
@pytest.mark.parametrize("name", BUNDLED)
def test_engines_agree_on_bundled_protocols(name: str) -> None:
    problem = problem_of(load(name.partition("-")[0]).model(**BUNDLED[name]), symmetry=True)
    generated = {require_agreement(problem.fresh_copy(), compiled_model, threads=threads) for threads in (1, 3)}
    assert len(generated) == 1


class Barred(Outside):
    """A constraint that no initial state satisfies."""

    @constraint
    def begun(self) -> bool:
        return all(c.x > 0 for c in self.clerks)


class Busy(Archive):
    scribes: Cluster[Scribe] = cluster(6)


class Library(Protocol):
    """More messages than a word has bits, and two initial states."""

    readers: Cluster[Reader] = cluster(2)
    start: Annotated[int, Range(0, 1)] = shared(0)
    network = MessageSet()

    @initial
    def begin(self, start: Annotated[int, Range(0, 1)]) -> None:
        self.start = start

    @invariant
    def short(self) -> bool:
        return all(r.low == 0 or r.high != 2 for r in self.readers)

    @step_invariant
    def slow(self, after: Library) -> bool:
        return all(after.readers[r.id].high - r.high < 2 for r in self.readers)


class Restarted(Library):
    """A crash resets one of two words."""

    faults = (Crash(times=1),)


class Gone(Library):
    """Permanent crashes, disk loss and partitions."""

    faults = (Crash(times=1, stays_down=True), LostDisk(times=1), Partition(times=1))


@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@pytest.mark.parametrize("protocol", [Outside, Archive, Alone])
def test_engines_agree_on_edge_cases(protocol: type[Protocol], symmetry: bool) -> None:
    require_agreement(problem_of(protocol(), symmetry=symmetry))


@pytest.mark.parametrize("protocol", [Restarted, Gone])
def test_engines_agree_on_faults_with_multiword_fields(protocol: type[Protocol]) -> None:
    require_agreement(problem_of(protocol(), symmetry=True), compiled_model, threads=2)


def test_unsupported_step_requests_fallback() -> None:
    with pytest.raises(FallbackRequired, match="sends more than 64"):
        explorer_of(problem_of(Crowd())).run()


def test_too_many_permutations_for_a_shard_request_fallback(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.checker.codegen.lower.symmetry.MAX_RANK", 719)
    with pytest.raises(NotNative, match=r"6.*scribes|scribes.*6"):
        kernels_of(problem_of(Busy(), symmetry=True))


def test_excluding_all_initial_states_is_an_error() -> None:
    with pytest.raises(ModelError, match="no-initial-state"):
        explorer_of(problem_of(Barred())).run()


def test_limits_match_reference_engine() -> None:
    problem = problem_of(Archive())
    for depth in (2, 5):
        explorer, reference = explorer_of(problem, limits=Limits(depth=depth)), run_search(problem, depth=depth)
        assert (explorer.run().reason is StopReason.DEPTH) == (not reference.statistics.complete)
        assert explorer.statistics.distinct == reference.statistics.distinct
    explorer = explorer_of(problem, limits=Limits(states=5))
    assert explorer.run() == Stop.at_states(5)
    assert explorer.statistics.distinct == 5


def test_memory_limit_stops_search() -> None:
    model = interpreted_model(problem_of(Archive()))
    limit = memory_used() + len(model.tables.content) * 8 + 2**12
    explorer = NativeExplorer(model, Options(Limits(memory=limit), threads=1))
    assert explorer.run() == Stop.at_memory(limit)
    assert sum(explorer.usage.memory.values()) <= 2**20


def test_usage_stays_within_reservation_without_overcommit(monkeypatch: pytest.MonkeyPatch) -> None:
    class Poor(Region):
        def __init__(self, size: int, **options: bool) -> None:
            if size > 1000:
                raise OSError
            super().__init__(size, **options)

    monkeypatch.setattr("quorate.checker.engines.native.base.memory.Region", Poor)
    memory = RegionAllocator(None)
    size = memory.reserve("places").size
    assert 250 <= size <= 500  # half is left for other allocations
    memory.use(size, "places")
    with pytest.raises(MemoryLimitExceeded):
        memory.use(1, "places")
    memory.close()


@pytest.mark.parametrize("protocol", [Library, Archive])
def test_kernel_drops_dead_messages(protocol: type[Protocol]) -> None:
    problem, (code, kernels) = problem_of(protocol()), kernels_of(problem_of(protocol()))
    reduction, start = problem.reduction, next(iter(run_search(problem, states=1).parents))
    assert reduction is not None
    for number, dead in enumerate(reduction.dead):
        for fields in dead:
            processes = (*start.processes[:number], fields, *start.processes[number + 1 :])
            state = start._replace(processes=processes, network=reduction.envelopes)
            words = Words(list(map(wrap, code.encode(state))))
            kernels["spare"](words)
            assert code.decode(words.cells) == reduction.without_dead_messages(state)


def test_top_bit_differences_do_not_collide() -> None:
    differences = [(1 << 63, 1 << 63 | 1 << low) for low in range(63)] + [(1 << 63, 1 << low) for low in range(64)]
    for first, second in differences:
        assert process_lookup_key([5, 7]) != process_lookup_key([5 ^ first, 7 ^ second])


def test_messages_are_permuted_with_their_state() -> None:
    problem = problem_of(load("paxos").model(acceptors=2, ballots=1, values=2), symmetry=True)
    orbits = [orbit.members for orbit in problem.symmetry.orbits]
    assert len(orbits) == 2
    image = StatePermutation(
        problem.system, {old: new for members in orbits for old, new in zip(members, members[::-1], strict=True)}
    )
    code, kernels = kernels_of(problem)
    explorer = run_search(problem, states=40)
    assert isinstance(explorer, SubsumptionExplorer)
    numbers = set()
    for state in [image.of(explorer._decode(known)) for known in explorer.parents][::2]:
        words = list(map(wrap, code.encode(state)))
        message_set, renamed = Words(words[code.messages_at :]), Words([0] * (code.words - code.messages_at))
        alone = Words([*words[: code.messages_at], *renamed.cells])
        numbers.add(number := kernels["canon"](alone, Words([0] * code.scratch)))
        if number:
            kernels["rename_message_set"](message_set, renamed, number)
            found = code.decode([*alone.cells[: code.messages_at], *renamed.cells])
            assert problem.symmetry.canonical(found) == problem.symmetry.canonical(state)
            assert without_messages(found) == problem.symmetry.canonical(without_messages(state))
    assert 3 in numbers  # both orbits at once


def test_rehash_preserves_control_states() -> None:
    prints, mask = random.Random(1).sample(range(1, 2**62), 40), 63
    old, new = Words([cell for place, f in enumerate(prints, 1) for cell in (f, place)]), Words([0] * 128)
    for first, last in ((0, 15), (15, 40)):
        rehash_ctrl(old, first, last, new, mask)
    for place, f in enumerate(prints, 1):
        slot = f & mask
        while new[2 * slot] != f:
            assert new[2 * slot] != 0
            slot = slot + 1 & mask
        assert new[2 * slot + 1] == place


def test_messages_follow_every_permutation_of_a_large_cluster() -> None:
    problem = problem_of(load("raft").model(servers=5, terms=1, entries=0, requests=0), symmetry=True)
    (code, kernels), (orbit,) = kernels_of(problem), problem.symmetry.orbits
    assert problem.reduction is not None
    start = next(iter(problem.system.initial()))[1].state
    state = start._replace(network=problem.reduction.envelopes[::7])
    message_set, renamed = (
        Words(list(map(wrap, code.encode(state)))[code.messages_at :]),
        Words([0] * (code.words - code.messages_at)),
    )
    for order in map(orbit.nth, range(120)):
        image = StatePermutation(problem.system, {orbit.members[i]: orbit.members[j] for i, j in enumerate(order)})
        kernels["rename_message_set"](message_set, renamed, kernels["canon_rank"](Words(list(order)), 5))
        assert renamed.cells == list(map(wrap, code.encode(image.of(state))))[code.messages_at :]
