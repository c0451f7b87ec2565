"""Describe the packed states of a model to the kernels, in the rows, stores and routes of `cells`.

Each class of messages is a field of its own, whether the messages are in the network or in a shared mailbox. Their ends
are the actors that have them. An error here only makes some runs rarer.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from .... import ir
from ....codegen.layout.bitsets import BitSet
from ....codegen.layout.member_codes import MemberCode, code_of
from ....codegen.layout.network import BagLayout, BitStore, FifoLayout, SetLayout, SlotStore
from ....codegen.layout.pack import BitField, Packing
from ....codegen.layout.packed import PackedRep
from ....codegen.layout.reps import CELL_BITS, ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep
from ....codegen.layout.slots import SlotRep
from ....codegen.lower.actors import ActorLayout, process_actor
from ....ir.callgraph import fields_read
from ..base.kernels import mix
from . import cells

MAX_FINE_VALUES = 8
"""A number with more values gives a second field, which only tells 0 from the others, as a countdown needs."""

_NO_PLACE = (0, 0, 0)


class _Row(NamedTuple):
    cell: int
    salt: int
    kind: int = cells.PLAIN
    target: int = 0
    guard: int | None = None


class _Routes(NamedTuple):
    """The way to tell the classes of a store's messages apart: the place of a tag, and the position of its routes."""

    width: int
    shift: int
    mask: int
    position: int


class ViewTables:
    """The `words` of the tables for a packing, and the values of the `header` cells that locate them.

    `names` has the fields by their number. Those of the `checked` properties are preferred.
    """

    def __init__(self, packing: Packing, checked: Iterable[str]) -> None:
        self._packing = packing
        layout = packing.layout
        program = layout.reps.program
        self._actors = ActorLayout(program, layout)
        self.words = [0]
        self.names: dict[Hashable, int] = {}
        self._rows: dict[int, list[int]] = defaultdict(list)
        self._stores: list[int] = []
        self._changes: list[dict[int, int]] = [defaultdict(int) for _ in range(packing.words)]
        self._mail_cells: list[int] = []
        self._mail_bits = [0] * packing.words
        self._mail_fields = 0

        read = _list_read_fields(program, set(checked))
        read_fields = 0
        for field in self._actors.fields:
            for actor, first in zip(field.actors, field.starts, strict=True):
                guard = None if field.flag is None else first - field.flag
                self._add_value((field.owner, field.first), field.rep, first, actor, guard)
            if field.name in read and (field.owner, field.first) in self.names:
                read_fields |= 1 << self.names[field.owner, field.first]
        for name in sorted(self._actors.found.mailboxes):
            offset, rep = layout.field("", name)
            self._add_mailbox(name, rep, layout.shared + offset, ())
        self._add_network()
        for fault in layout.faults:
            rows = _Row(fault.base, 1), _Row(fault.base + 1, 2, cells.NAMES_SET, process_actor(0))
            self._add_rows(fault.base, rows[: fault.cells], 0)
        self._note_bits(self._mail_cells, self._mail_fields)

        count = min(len(self.names), cells.MAX_FIELDS)
        changes = ([cell for fields, bits in word.items() for cell in (bits, fields)] for word in self._changes)
        self.header = {
            cells.FIELD_COUNT: count,
            cells.ACTOR_COUNT: min(self._actors.count + 1, cells.MAX_ACTORS),
            cells.STORE_COUNT: len(self._stores) // cells.STORE_CELLS,
            cells.ROW_STARTS: self._append_lists(self._rows[field] for field in range(count)),
            cells.CHANGE_STARTS: self._append_lists(changes),
            cells.MAIL_BITS: self._append(self._mail_bits),
            cells.STORES: self._append(self._stores),
            cells.MAIL_FIELDS: self._mail_fields,
            cells.READ_FIELDS: read_fields,
        }

    def _append(self, words: Iterable[int]) -> int:
        """Add some words to the tables, and return their position."""
        position = len(self.words)
        self.words += words
        return position

    def _append_lists(self, lists: Iterable[list[int]]) -> int:
        """Add some lists, and return the position of their positions, which end with that of the end."""
        starts = [self._append(words) for words in lists]
        return self._append([*starts, len(self.words)])

    def _number_field(self, name: Hashable) -> int:
        return self.names.setdefault(name, len(self.names) % cells.MAX_FIELDS)

    def _locate(self, cell: int) -> tuple[int, int, int]:
        place: BitField = self._packing.places[cell]
        return (place.word, place.shift, place.mask) if place.bits else _NO_PLACE

    def _note_bits(self, addresses: Iterable[int], fields: int) -> None:
        for word, shift, mask in map(self._locate, addresses):
            self._changes[word][fields] |= mask << shift

    def _find_first_actor(self, rep: Rep) -> int | None:
        """Return the actor for a cell of 0, if the values of a representation are actors."""
        if not isinstance(rep, Scalar):
            return None
        if rep.kind == "identity" and isinstance(rep.of, tuple):
            return process_actor(0)
        for group, members in self._actors.members.items():
            if isinstance(group, ir.SymbolT):
                is_member = group.cls is rep.of
            else:
                is_member = (rep.kind != "enum" and rep.of is None) and (rep.lo, rep.hi) == (members[0], members[-1])
            if is_member:
                return self._actors.number(group, members.start) - members.start
        return None

    # Fields

    def _add_value(self, name: Hashable, rep: Rep, first: int, owner: int, guard: int | None) -> None:
        """Add what one actor has in a field. It is absent if the cell `guard` is 0."""
        if isinstance(rep, SlotRep):  # Its members move between slots, as messages do.
            self._add_mailbox(name, rep, first, (owner,))
        else:
            self._add_rows(name, list(self._list_rows(rep, first, 1, guard)), owner)
        if isinstance(rep, Scalar) and rep.kind == "int" and (rep.size or math.inf) > MAX_FINE_VALUES:
            self._add_rows((name, cells.COARSE), [_Row(first, 1, cells.COARSE)], owner)

    def _add_rows(self, name: Hashable, rows: Sequence[_Row], owner: int) -> None:
        for row in rows:
            place = self._packing.places[row.cell]
            if not place.bits:
                continue
            field = self._number_field(name)
            target = row.target + place.lo if row.kind == cells.NAMES_ONE else row.target
            guard = _NO_PLACE if row.guard is None else self._locate(row.guard)
            self._rows[field] += *self._locate(row.cell), mix(row.salt), owner, row.kind, target, *guard
            self._note_bits([row.cell], 1 << field)

    def _list_rows(self, rep: Rep, first: int, salt: int, guard: int | None) -> Iterator[_Row]:
        """Yield a row for each cell. Cells that trade places when the actors are renamed have the same salt."""
        match rep:
            case Scalar(kind="identity") if (actor := self._find_first_actor(rep)) is not None:
                yield _Row(first, salt, cells.NAMES_ONE, actor, guard)
            case BitSet(item=Scalar(kind="identity") as item) if (actor := self._find_first_actor(item)) is not None:
                yield _Row(first, salt, cells.NAMES_SET, actor + item.from_index(0)[0])
            case OptionalRep(item=item):
                yield _Row(first, salt)
                yield from self._list_rows(item, first + 1, salt + 1, first)
            case ProductRep(items=items):
                for number, item in enumerate(items):
                    yield from self._list_rows(item, first + rep.offset(number), salt + rep.offset(number), guard)
            case MapRep(key=Scalar(kind="identity") as key) if (actor := self._find_first_actor(key)) is not None:
                for number in range(rep.count):
                    for row in self._list_rows(rep.value, first + number * rep.value.cells, salt, guard):
                        if row.kind == cells.PLAIN:
                            row = row._replace(kind=cells.KEYED, target=actor + key.from_index(number)[0])
                        yield row
            case _:
                yield from (_Row(first + offset, salt + offset) for offset in range(rep.cells))

    # Messages

    def _add_mailbox(self, name: Hashable, rep: Rep, first: int, ends: tuple[int, ...]) -> None:
        """Add the stores in a field. `ends` are the actors whose part of the field this is."""
        match rep:
            case MapRep(value=value) if rep.count and not isinstance(value, Scalar):
                for number, key in enumerate(rep.stored.keys):
                    named = self._list_actors_in(rep.key, rep.key.flatten(key))
                    self._add_mailbox(name, value, first + number * value.cells, (*ends, *named))
            case OptionalRep(item=SlotRep() | ArrayRep() | BitSet() as item):
                self._add_mailbox(name, item, first + 1, ends)
            case SlotRep() if rep.code.words <= cells.MAX_MESSAGE_WORDS:
                self._add_slots(first, rep.slots, self._route_records(name, rep.key, rep.code, ends))
            case ArrayRep(item=PackedRep() as item) if item.cells <= cells.MAX_MESSAGE_WORDS:
                self._add_slots(first, rep.most, self._route_records(name, item.item, item.code, ends))
            case BitSet(item=item):
                code = code_of(item, None)
                members = [code.pack(item.from_index(index)) for index in range(item.size or 0)]
                self._add_bits(first, members, self._route_records(name, item, code, ends))
            case _:
                rows = self._list_rows(rep, first, 1, None)
                self._add_rows(name, list(rows), ends[-1] if ends else 0)

    def _list_actors_in(self, rep: Rep, values: Sequence[int]) -> list[int]:
        items = rep.items if type(rep) is ProductRep and len(rep.items) == len(values) else (rep,)
        firsts = map(self._find_first_actor, items)
        return [actor + value for actor, value in zip(firsts, values, strict=False) if actor is not None]

    def _route_records(self, name: Hashable, rep: Rep, code: MemberCode, ends: tuple[int, ...]) -> _Routes:
        """Add the routes for the members of a collection. Those that name actors have them as further ends."""
        if not isinstance(rep, UnionRep):
            route = self._make_route(name, rep, 0, code, ends)
            return _Routes(code.words, 0, 0, self._append(route))
        tag = code.pieces[0]
        routes = {}
        for number, flag in enumerate(tag.flags, 1):
            record = rep.records[-number]
            routes[number] = self._make_route((name, record.cls), record, flag + 1, code, ends)
        inverted = code.complement[0] >> tag.shift & tag.mask
        words = (word for stored in range(tag.mask + 1) for word in routes.get(stored ^ inverted, routes[1]))
        return _Routes(code.words, tag.shift, tag.mask, self._append(words))

    def _make_route(self, name: Hashable, rep: Rep, first: int, code: MemberCode, known: Sequence[int]) -> list[int]:
        """Return the route for a record whose cells begin at `first` within a code, given the ends that are `known`."""
        field = self._number_field(name)
        self._mail_fields |= 1 << field
        ends = [(*_NO_PLACE, 0, actor) for actor in known]
        masks = [-1] * code.words
        actors = dict(self._find_actor_cells(rep, first))
        for piece in code.pieces:
            if piece.cell in actors and not piece.flags:
                masks[piece.word] &= ~(piece.mask << piece.shift)
                ends.append(
                    (piece.word, piece.shift, piece.mask, code.complement[piece.word], actors[piece.cell] + piece.lo)
                )
        ends += 2 * [(*_NO_PLACE, 0, 0)]
        return [field, *ends[0], *ends[1], *masks]

    def _find_actor_cells(self, rep: Rep, first: int) -> Iterator[tuple[int, int]]:
        """Yield each cell of a record that names an actor, with the actor for 0."""
        if (actor := self._find_first_actor(rep)) is not None:
            yield first, actor
        elif isinstance(rep, OptionalRep):
            yield from self._find_actor_cells(rep.item, first + 1)
        elif type(rep) is ProductRep:
            for number, item in enumerate(rep.items):
                yield from self._find_actor_cells(item, first + rep.offset(number))

    def _add_network(self) -> None:
        network = self._packing.layout.network
        codec = network.envelopes
        if not codec.blocks or codec.words > cells.MAX_MESSAGE_WORDS:
            return
        routes = self._route_envelopes()
        match network:
            case FifoLayout():
                for channel in network.channels:
                    self._add_slots(channel.count, network.slots, routes)
            case SetLayout(posted=SlotStore() as store) | BagLayout(posted=store):
                self._add_slots(store.count, store.slots, routes)
            case SetLayout(posted=BitStore() as bits):
                self._add_bits(bits.base, [codec.pack(codec.at(index)) for index in range(bits.universe)], routes)

    def _route_envelopes(self) -> _Routes:
        """Add a route for each head of an envelope's code."""
        codec = self._packing.layout.envelopes
        masks = [(1 << codec.payload_bits) - 1, *[-1] * (codec.words - 1)]
        sent = {block.kind for block in codec.blocks}
        words: list[int] = []
        for source in range(codec.processes):
            for target in range(codec.processes):
                for kind in range(codec.kinds):
                    field = self._number_field(codec.messages[kind if kind in sent else min(sent)].cls)
                    self._mail_fields |= 1 << field
                    words += field, *_NO_PLACE, 0, process_actor(source), *_NO_PLACE, 0, process_actor(target), *masks
        return _Routes(codec.words, codec.payload_bits, -1, self._append(words))

    def _add_slots(self, count: int, slots: int, routes: _Routes) -> None:
        """Add a store whose slots follow the cell with their `count`."""
        addresses = range(count, count + 1 + slots * routes.width)
        places = self._append(part for cell in addresses[1:] for part in self._locate(cell))
        self._stores += *self._locate(count), places, 0, *routes
        self._mail_cells += addresses
        for word, shift, mask in map(self._locate, addresses):
            self._mail_bits[word] |= mask << shift

    def _add_bits(self, first: int, members: Sequence[Sequence[int]], routes: _Routes) -> None:
        """Add a store for each cell of a bit set, given the words of all its possible members."""
        for cell, start in enumerate(range(0, len(members), CELL_BITS), first):
            codes = self._append(word for member in members[start : start + CELL_BITS] for word in member)
            self._stores += *self._locate(cell), 0, codes, *routes
            self._mail_cells.append(cell)


def _list_read_fields(program: ir.Program, checked: set[str]) -> frozenset[str]:
    declared = (*program.invariants, *program.step_invariants)
    return fields_read(program, *(program.functions[each.function] for each in declared if each.name in checked))
