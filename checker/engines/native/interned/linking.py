"""The source, constants and constant tables of the kernels for one model."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from .....models.language import Ref
from ....codegen.dialect import ProgramSource, collect_globals, source_of
from ....codegen.dialect.intrinsics import KERNELS
from ....codegen.interfaces.interned_steps import Bits, Isolation
from ....codegen.interfaces.packed_steps import PortableCode, hash_keys
from ..base.linker import Kernel, program_source
from ..base.model import NativeModel
from ..packed.linking import PACKED_KERNELS
from .cells import HEADER, KEY, SCRATCH_HEAD
from .kernels import effects, lanes, outcomes, records, steps, symmetry, verdicts
from .tuning import Widths

_WORD_BITS = 64
_MAX_ID_BITS = 22
"""Ids are narrower than a wide lane: each has a cell in a directory, and a tag has room for the id of a rest."""


class Shape(NamedTuple):
    """Kernels that implement `packed_steps` on interned states, and the cells of the shared region before its arena."""

    code: PortableCode
    isolation: Isolation
    arena: int

    def source(self) -> ProgramSource:
        """Link the kernels with those of the breadth-first search."""
        source = program_source(self.code, PACKED_KERNELS)
        return source._replace(exports=(*source.exports, "inflate", "deflate"))


def shape_of(model: NativeModel, widths: Widths) -> Shape:
    """Specialise the kernels to a model."""
    packed, isolation = model.code, model.code.isolation
    assert isolation is not None
    text, constants = _kernels()
    tables = _part_tables(isolation) | _network_tables(isolation) | _event_tables(isolation) | _symmetry_tables(model)
    sizes = _sizes(isolation, widths, tables) | {"PACKED_WORDS": packed.words}

    own, scratch = _offsets(
        SCRATCH_HEAD,
        MOVES=2 * packed.out,  # a disabled duplicate is listed too
        BEFORE=packed.words,
        AFTER=packed.words + 3,
        IMAGE=packed.words,
        ORDERS=sizes["ORDER_CELLS"],
        SENT_IDS=1 + len(tables["QUEUE_SLOT"]),
        CELLS=sizes["PACKED_CELLS"],
        LOADED=sizes["PROCESSES"],
        LOADED_BEFORE=sizes["ID_WORDS"],
        STEP_STATES=2 * packed.words,
        STEP_SCRATCH=packed.scratch + 1,
        MODEL_SCRATCH=packed.scratch + 1,
        AUDIT_SCRATCH=packed.scratch + 1,
        AUDIT_TAGS=packed.out + 1,
        AUDIT_STATES=packed.out * packed.words,
        STEP_CACHE=sizes["ID_WORDS"] + 1 << widths.cache_bits,
        STATE_CACHE=sizes["ID_WORDS"] + 1 << widths.cache_bits,
        NETWORK_CACHE=(sizes["STATE_WORDS"] + 1) * sizes["OBSERVES"] << widths.cache_bits,
    )
    ids = sizes["MAX_ID"] + 1
    directories = dict.fromkeys(("LOCALS", "STATE_VIEWS", "VIEWS", "RESTS", "MESSAGES"), ids)
    shared, arena = _offsets(HEADER, BUCKETS=1 << sizes["BUCKET_BITS"], **directories)
    key = KEY + sizes["KEY_WORDS"]
    record, _ = _offsets(key, IMAGES=sizes["PERMUTATIONS"], UNPACKED=0, CRASHES=sizes["EVENT_COUNT"], DELIVERIES=0)
    keys = {name: packed.constants[name] for name in hash_keys(0)}
    code = replace(
        PortableCode.of(packed),
        words=sizes["STATE_WORDS"],
        messages_at=sizes["STATE_WORDS"],
        out=packed.out + 1,  # `step` writes an entry before it knows whether that is disabled
        scratch=scratch,
        text=text,
        constants=constants | sizes | own | shared | record | keys,
        tables={name: tuple(values) or (0,) for name, values in tables.items()},
        isolation=None,
    )
    return Shape(code, isolation, arena)


@cache
def _kernels() -> tuple[str, dict[str, int]]:
    modules = lanes, records, effects, outcomes, steps, verdicts, symmetry
    found: dict[Kernel, None] = {
        function: None
        for module in modules
        for function in vars(module).values()
        if callable(function) and function in KERNELS
    }
    return source_of(*found), collect_globals(*found).constants


def _offsets(first: int, **sizes: int) -> tuple[dict[str, int], int]:
    """Lay out arrays from cell `first`. Return their offsets and their end."""
    *starts, end = itertools.accumulate(sizes.values(), initial=first)
    return dict(zip(sizes, starts, strict=True)), end


def _sizes(isolation: Isolation, widths: Widths, tables: dict[str, Sequence[int]]) -> dict[str, int]:
    processes, channels, bits = len(isolation.processes), len(isolation.channels), widths.lane_bits
    per_word, id_bits = _WORD_BITS // bits, min(bits, _MAX_ID_BITS)
    ones = sum(1 << bits * lane for lane in range(per_word))
    messages_at_most = min(widths.messages, len(tables["QUEUE_SLOT"]))
    id_words, net_words = math.ceil((processes + 1) / per_word), max(1, math.ceil(messages_at_most / per_word))
    permutations = len(tables["NEW_NUMBER"]) // processes
    shared, messages, faults, end = isolation.starts
    return {
        "PACKED_CELLS": end,
        "VIEW_CELLS": len(tables["VIEW_CELL"]) // processes,
        "SHARED_AT": shared,
        "SHARED_CELLS": messages - shared,
        "FAULTS_AT": faults,
        "FAULT_CELLS": end - faults,
        "PROCESSES": processes,
        "MESSAGE_PART": 4 * processes + 1,
        "LANE_BITS": bits,
        "LANES": per_word,
        "LANE_MASK": (1 << bits) - 1,
        "ONES": ones,
        "TOPS": ones << bits - 1,
        "MAX_ID": (1 << id_bits) - 1,
        "INDEX_BITS": id_bits - 1 - channels.bit_length(),
        "ID_WORDS": id_words,
        "NET_WORDS": net_words,
        "STATE_WORDS": id_words + net_words,
        "KEY_WORDS": len(tables["PART_WORD"]) // (4 * processes + 1),
        "CHANNELS": channels,
        "IS_FIFO": int(isolation.is_fifo),
        "QUEUES": len(isolation.queues),
        "SLOTS": len(isolation.queues[0].slots),
        "PAYLOAD_BITS": isolation.payload_bits,
        "KINDS": isolation.kinds,
        "OBSERVES": int(isolation.observed != 0),
        "NETWORK_READS_REST": int(isolation.network_reads_rest),
        "NETWORK_WITNESSES": isolation.network_witnesses,
        "LOSES": int(isolation.loss >= 0),
        "EVENT_COUNT": len(isolation.events),
        "VARIANTS": len(isolation.points),
        "SIDE_COUNT": len(isolation.sides),
        "PERMUTATIONS": permutations,
        "ORDER_CELLS": len(tables["ORDER"]) // permutations,
        "CACHE_BITS": widths.cache_bits,
        "BUCKET_BITS": id_bits - 2,
    }


def _place(bits: Bits) -> int:
    return bits.word << 12 | bits.shift << 6 | bits.width


def _part_tables(isolation: Isolation) -> dict[str, Sequence[int]]:
    views = (*isolation.step_views, *isolation.state_views, *isolation.network_views)
    parts = (*isolation.processes, isolation.rest, *views)
    cells, most = isolation.step_cells, max(map(len, isolation.step_cells))
    width = max(1, *map(len, parts))
    pairs = [pair for part in parts for pair in (*part.items(), *[(0, 0)] * (width - len(part)))]
    return {
        "PART_WORD": [word for word, _ in pairs],
        "PART_MASK": [mask for _, mask in pairs],
        "VIEW_CELL": [cell for view in cells for cell in (*view, *[isolation.starts[1]] * (most - len(view)))],
        "ACTION_COUNT": isolation.actions,
    }


def _network_tables(isolation: Isolation) -> dict[str, Sequence[int]]:
    by_rank = [(0, 0), *reversed(isolation.channels)]
    ranks: dict[tuple[int, ...], int] = {ends: rank for rank, ends in enumerate(by_rank)}
    return {
        "QUEUE_LENGTH": [_place(queue.length) for queue in isolation.queues],
        "QUEUE_SLOT": [_place(slot) for queue in isolation.queues for slot in queue.slots],
        "RANK": [ranks.get(ends, 0) for ends in itertools.product(range(len(isolation.processes)), repeat=2)],
        "SENDER": [sender for sender, _ in by_rank],
        "RECEIVER": [receiver for _, receiver in by_rank],
        "IS_OBSERVED": [isolation.observed >> kind & 1 for kind in range(isolation.kinds)],
    }


def _event_tables(isolation: Isolation) -> dict[str, Sequence[int]]:
    events = isolation.events
    return {
        "EVENT_KIND": [event.kind for event in events],
        "EVENT_BUDGET": [event.budget for event in events],
        "EVENT_AFFECTED": [event.affected for event in events],
        "EVENT_VALUE": [event.value for event in events],
        "EVENT_PROCESS": [event.process for event in events],
        "EVENT_MOVE": [event.move for event in events],
        "VARIANT_EVENT": [event for own in isolation.variants for event in own],
        "VARIANT_POINT": isolation.points,
        "SIDES": isolation.sides,
    }


def _symmetry_tables(model: NativeModel) -> dict[str, Sequence[int]]:
    """Tabulate the permutations, with the identity first, and those that sort each pattern of signatures.

    A pattern has a digit for each process of an orbit: the number of members with a smaller signature.
    """
    system, orbits = model.system, model.symmetry.orbits
    count = len(system.refs)
    clusters = {
        number: [system.number(member) for member in orbit.members]
        for number, orbit in enumerate(orbits)
        if isinstance(orbit.members[0], Ref)
    }
    weights, digit, patterns = [0] * count * count, {}, 1
    for members in clusters.values():
        for process in members:
            digit[process], patterns = patterns, patterns * len(members)
            for other in members:
                weights[process * count + other] = digit[process]
    new_numbers: list[int] = []
    arguments: list[int] = []
    sorting: dict[int, list[int]] = {}
    for r, orders in enumerate(itertools.product(*(itertools.permutations(orbit.unchanged) for orbit in orbits))):
        for order in orders:
            arguments += (*map(order.index, range(len(order))), *order)
        sorted_members = [[members[old] for old in orders[number]] for number, members in clusters.items()]
        moved = dict(zip(itertools.chain(*sorted_members), itertools.chain(*clusters.values()), strict=True))
        new_numbers += (moved.get(process, process) for process in range(count))
        for parts in itertools.product(*(_patterns([digit[ordered] for ordered in order]) for order in sorted_members)):
            sorting.setdefault(sum(parts), []).append(r)
    firsts, listed = [0] * patterns, list[int]()
    for pattern, permutations in sorting.items():
        firsts[pattern] = len(listed)
        listed += (*permutations, -1)
    return {
        "NEW_NUMBER": new_numbers,
        "ORDER": arguments,
        "WEIGHT": weights,
        "IS_SORTED": [int(process in digit) for process in range(count)],
        "FIRST_SORTING": firsts,
        "SORTING": listed,
    }


def _patterns(digits: Sequence[int]) -> Iterator[int]:
    """Yield the patterns in which the processes with these digits have ascending signatures, with any ties."""
    for ties in itertools.product((False, True), repeat=len(digits) - 1):
        smaller = itertools.accumulate(enumerate(ties, 1), lambda last, tie: last if tie[1] else tie[0], initial=0)
        yield sum(digit * rank for digit, rank in zip(digits, smaller, strict=True))
