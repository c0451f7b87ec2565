from __future__ import annotations

import random
import threading
from collections import Counter
from types import SimpleNamespace

import pytest

from quorate.checker.codegen.dialect import Words, collect_globals, compile_module, source_of
from quorate.checker.engines.native.base import kernels as kernels
from quorate.checker.engines.native.base.cells import FIRST, SHARED
from quorate.checker.engines.native.base.fingerprint_table import FingerprintTable
from quorate.checker.engines.native.base.kernels import (
    contains,
    fingerprint,
    hash_word,
    insert,
    is_near_slot,
    mix,
    quick_fingerprint,
    rehash,
)
from quorate.checker.engines.native.base.memory import AllocationSizes, MemoryLimitExceeded, RegionAllocator, signed
from quorate.checker.engines.native.base.threads import ThreadPool

KERNELS = (mix, hash_word, fingerprint, insert, contains, rehash)
SLOTS = 64


def test_mix_flips_half_the_bits_per_input_bit() -> None:
    numbers = random.Random(1)
    for bit in range(64):
        changed = 0
        for _ in range(50):
            word = signed(numbers.getrandbits(64))
            changed += ((mix(word) ^ mix(signed((word ^ 1 << bit) % 2**64))) % 2**64).bit_count()
        assert 28 < changed / 50 < 36


def test_small_differences_change_fingerprints_unpredictably() -> None:
    # The next word could cancel a predictable change and cause a collision.
    numbers = random.Random(3)
    singles = [1 << i for i in range(64)]
    for difference in [*singles, *(a | b for a in singles for b in singles if a < b)]:
        words = [numbers.getrandbits(64) for _ in range(12)]
        changes = Counter(fingerprint(_state(w)) ^ fingerprint(_state(w ^ difference)) for w in words)
        assert changes.most_common(1)[0][1] <= 6, hex(difference)


def test_top_bit_differences_do_not_collide(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(kernels, "WORDS", 2)
    differences = [(1 << 63, 1 << 63 | 1 << low) for low in range(63)] + [(1 << 63, 1 << low) for low in range(64)]
    for first, second in differences:
        assert fingerprint(_state(5, 7)) != fingerprint(_state(5 ^ first, 7 ^ second))


def _state(*words: int) -> Words:
    return Words([signed(word) for word in words])


def test_wide_states_with_two_words_set_have_distinct_fingerprints(monkeypatch) -> None:
    monkeypatch.setattr(kernels, "WORDS", 19)
    pairs = [(one, other) for one in range(19) for other in range(19) if one != other]
    states = ([{one: 1, other: -(2**63)}.get(word, 0) for word in range(19)] for one, other in pairs)
    assert len({quick_fingerprint(Words(state)) for state in states}) == len(pairs)


def test_fingerprint_is_never_zero() -> None:
    assert fingerprint(Words([FIRST])) == 1
    assert fingerprint(Words([0])) != 0


def test_full_table_retains_all_entries() -> None:
    table, numbers = Words([0] * SLOTS), random.Random(2)
    prints = [signed(numbers.getrandbits(64)) | 1 for _ in range(SLOTS)]
    assert [insert(table, SLOTS - 1, f) for f in prints] == [1] * SLOTS
    assert [insert(table, SLOTS - 1, f) for f in prints] == [0] * SLOTS
    assert all(contains(table, SLOTS - 1, f) for f in prints)


@pytest.mark.parametrize("slots", [2, 4, 8, SLOTS])
def test_a_look_near_the_slot_finds_only_what_the_table_has(slots) -> None:
    table, numbers = Words([0] * slots), random.Random(slots)
    for _ in range(slots):
        new = signed(numbers.getrandbits(64))
        assert not is_near_slot(table, slots - 1, new)
        is_at_its_slot = table[new & (slots - 1)] == 0
        insert(table, slots - 1, new)
        assert is_near_slot(table, slots - 1, new) or not is_at_its_slot


def test_rehash_preserves_entries() -> None:
    old, new = Words([0] * SLOTS), Words([0] * 4 * SLOTS)
    for f in range(1, 40):
        insert(old, SLOTS - 1, f * f)
    for first in range(0, SLOTS, 8):
        rehash(old, first, first + 8, new, 4 * SLOTS - 1)
    assert all(contains(new, 4 * SLOTS - 1, f * f) for f in range(1, 40))
    assert not contains(new, 4 * SLOTS - 1, 2)
    assert sum(1 for x in new.cells if x) == 39


@pytest.mark.parametrize("other", [7, 8])
def test_insert_rechecks_slot_after_losing_a_race(other: int, monkeypatch: pytest.MonkeyPatch) -> None:
    def lose_first_race(p: Words, i: int, old: int, new: int) -> int:
        p[i] = new if attempts else other
        attempts.append(i)
        return other if len(attempts) == 1 else 0

    attempts: list[int] = []
    table = Words([0] * 8)
    monkeypatch.setattr(kernels, "cas", lose_first_race)
    assert insert(table, 7, 7) == (0 if other == 7 else 1)
    assert sorted(table.cells) == ([0] * 7 + [7] if other == 7 else [0] * 6 + [7, 8])


def test_concurrent_inserts_report_each_fingerprint_once() -> None:
    text = (
        source_of(insert)
        + """
def insert_all(table: Words, mask: Word, first: Word, last: Word) -> Word:
    new = 0
    for f in range(first, last):
        new += insert(table, mask, f * 257)
    return new
"""
    )
    machine = compile_module(text, collect_globals(*KERNELS).constants, {}, ["insert_all"])
    insert_all = machine.function("insert_all", 4)
    memory = RegionAllocator(None)
    table = memory.take(2**21, "table")
    news: list[int] = []
    jobs = [(1, 2**20), (1, 2**20), (2**16, 2**20 + 1000)]
    together = threading.Barrier(len(jobs))

    def work(first: int, last: int) -> None:
        together.wait()
        news.append(insert_all(table.address, 2**21 - 1, first, last))

    threads = [threading.Thread(target=work, args=job) for job in jobs]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert sum(news) == 2**20 + 1000 - 1
    memory.close()


def test_memory_is_counted_and_limited() -> None:
    memory = RegionAllocator(None)
    regions = [memory.take(2**10, "table"), memory.take(2**11, "frontier")]
    memory.free(regions[0], "table")
    memory.take(2**9, "table")
    assert dict(memory.peak) == {"table": 2**13, "frontier": 2**14}
    with pytest.raises(MemoryLimitExceeded, match=r"\d+ MiB"):
        memory.take(2**50, "table")
    memory.close()


def test_a_region_holds_signed_words() -> None:
    memory = RegionAllocator(None)
    region = memory.take(4, "table")
    region.write(1, [2**64 - 1, -2, 2**63])
    assert region.read(0, 4) == [0, -1, -2, -(2**63)]
    memory.close()


@pytest.mark.parametrize(("mebibytes", "slots"), [(40, 2**22), (24, 2**21)])
def test_the_table_doubles_if_it_cannot_grow_fourfold(mebibytes, slots) -> None:
    memory = RegionAllocator(mebibytes << 20, AllocationSizes(slots=2**20), whole=False)
    program = SimpleNamespace(rehash=lambda *_: 0)  # the table is empty
    table = FingerprintTable(program, memory, memory.take(SHARED, "desks"), slack=0)
    table.grow(ThreadPool(1))
    assert table.region.size == slots
    memory.close()
