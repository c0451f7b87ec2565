"""Integer encodings of envelopes (a message with its sender and receiver).

The *index* is a dense numbering of all envelopes, used by bit sets. The *code* is stored in network slots. Its *head*
numbers the sender, receiver and message class, and its *payload* has the fields, as a member of a set would:

    head | payload                       one word, if every message fits beside the head
    head,  payload,  payload, ...        otherwise

Either way, codes compare word by word as the reference engine orders envelopes.
"""

from __future__ import annotations

import itertools
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from operator import attrgetter

from ....models.language import MessageSet
from ....models.language.errors import place_of, place_of_attribute
from ....models.language.faults import forging_faults
from ...ir.instance import Instance
from ...ir.routes import find_routes
from ...semantics import Envelope, System
from ...semantics.domains import RecordDomain
from .broadcasts import broadcast_classes
from .domains import RepCache
from .limits import check_size_limits, declared_at
from .member_codes import MemberCode, code_of
from .packed import without_packing
from .reps import Rep

MAX_CODE_BITS = 62
"""Maximum width of a code of one word, chosen so that neither `code` nor `code + 1` overflows a signed cell."""


@dataclass(frozen=True)
class Payload:
    """Encoding of a message class's fields within an envelope code."""

    cls: type
    rep: Rep

    @cached_property
    def code(self) -> MemberCode:
        """The positions of the cells in the words."""
        return code_of(self.rep, None)

    @property
    def bits(self) -> int:
        """Total width of the fields."""
        return sum(self.code.widths)

    def pack(self, cells: Sequence[int]) -> int:
        """Pack the cells of a message that fits into one word."""
        (word,) = self.code.pack(cells)
        return word


@dataclass(frozen=True)
class EnvelopeBlock:
    """Index range of the envelopes that share a sender, receiver and message class, ordered by message index.

    The receivers of a block that `is_broadcast` always get the same messages, and share one range.
    """

    source: int
    target: int
    kind: int
    offset: int
    size: int
    is_broadcast: bool = False


class EnvelopeCodec:
    """Numbering and encoding of a system's envelopes.

    `messages` has the message classes that some process accepts. `processes` and `kinds` count the processes and those
    classes. If `listed` enumerates the envelopes that can be sent, only those have indices. Otherwise a model that
    calls `heard` `shares_bits`: the copies of a broadcast have one index.

    `forgers` numbers the processes that may be Byzantine, and `forged_routes` has the sender, receiver and class of the
    messages that they can deliver. Those have codes but no indices.
    """

    def __init__(
        self, system: System, instance: Instance, reps: RepCache, listed: tuple[Envelope, ...] | None = None
    ) -> None:
        self.listed = listed
        self._decoded: dict[int, tuple[Envelope, ...]] = {}
        self._refs = system.refs
        self._numbers = {ref: number for number, ref in enumerate(system.refs)}
        self._kinds = {message.cls: kind for kind, message in enumerate(system.shape.messages)}
        packed = tuple(_payload(message, reps) for message in system.shape.messages)
        # Packed items have spare bits, which must not cost a model the searches that need codes of one word.
        self.messages = tuple(replace(payload, rep=without_packing(payload.rep)) for payload in packed)
        self.processes = len(system.refs)
        self.kinds = len(self.messages)
        routes = (route for route in find_routes(instance) if route.message.cls in self._kinds)
        result = ((*map(self._numbers.__getitem__, r.ends), self._kinds[r.message.cls]) for r in routes)
        self._routes = sorted(route for route in result if self.messages[route[2]].rep.size != 0)
        self.shares_bits = system.shape.hears and listed is None and isinstance(instance.program.network, MessageSet)
        self._broadcasts = self._find_broadcasts(instance) if self.shares_bits else set()
        self.forgers = _forgers(system)
        self.forged_routes = tuple(self._find_forged_routes(system))
        self._kinds_in_use = {kind for _, _, kind in (*self._routes, *self.forged_routes)}
        self.is_wide = self.bits > MAX_CODE_BITS
        """Whether a code has several words."""
        if self.is_wide:
            self.messages = packed

    def _find_broadcasts(self, instance: Instance) -> set[tuple[int, int]]:
        """Return the pairs of a sender and a class whose receivers all get the same messages."""
        classes = {process.type: broadcast_classes(instance.program, process) for process in instance.program.processes}
        own = (classes[instance.class_of(ref).type] & self._kinds.keys() for ref in self._refs)
        return {(source, self._kinds[cls]) for source, found in enumerate(own) for cls in found}

    def _find_forged_routes(self, system: System) -> Iterator[tuple[int, int, int]]:
        for source, (target, ref) in itertools.product(self.forgers, enumerate(self._refs)):
            for kind, payload in enumerate(self.messages):
                handler = system.shape.shapes[ref.cluster].handlers.get(payload.cls)
                if handler and source != target and handler.accepts(self._refs[source]) and payload.rep.size != 0:
                    yield source, target, kind

    @cached_property
    def countable(self) -> bool:
        """Whether every message class is enumerable, so that envelopes have indices."""
        return all(self.messages[kind].rep.size is not None for _, _, kind in self._routes)

    @cached_property
    def blocks(self) -> tuple[EnvelopeBlock, ...]:
        """Index ranges sorted by sender, receiver and class. Sizes and offsets are 0 unless `countable`."""
        result: list[EnvelopeBlock] = []
        broadcasts: dict[tuple[int, int], EnvelopeBlock] = {}
        offset = 0
        for source, target, kind in self._routes:
            if first := broadcasts.get((source, kind)):
                result.append(replace(first, target=target))
                continue
            size = (self.messages[kind].rep.size or 0) if self.countable else 0
            result.append(EnvelopeBlock(source, target, kind, offset, size, (source, kind) in self._broadcasts))
            if result[-1].is_broadcast:
                broadcasts[source, kind] = result[-1]
            offset += size
        return tuple(result)

    @cached_property
    def _sharing(self) -> dict[EnvelopeBlock, list[EnvelopeBlock]]:
        """The blocks that share each index range, keyed by the first."""
        ranges: dict[object, list[EnvelopeBlock]] = defaultdict(list)
        for block in self.blocks:
            ranges[(block.source, block.kind) if block.is_broadcast else block].append(block)
        return {blocks[0]: blocks for blocks in ranges.values()}

    @cached_property
    def stored(self) -> tuple[EnvelopeBlock, ...]:
        """The first block of each index range, in index order."""
        return tuple(self._sharing)

    @cached_property
    def _by_ends(self) -> dict[tuple[int, int, int], EnvelopeBlock]:
        return {(block.source, block.target, block.kind): block for block in self.blocks}

    def block(self, source: int, target: int, kind: int) -> EnvelopeBlock | None:
        """Return the index range for a sender, receiver and class, or None if no such message can be sent."""
        return self._by_ends.get((source, target, kind))

    @cached_property
    def universe(self) -> int | None:
        """Number of possible envelopes, or None if there are too many to enumerate."""
        if self.listed is not None:
            return len(self.listed)
        return sum(block.size for block in self.stored) if self.countable else None

    @cached_property
    def channels(self) -> tuple[tuple[int, int], ...]:
        """Sorted (sender, receiver) pairs that can carry a message."""
        return tuple(dict.fromkeys((block.source, block.target) for block in self.blocks))

    def parts(self, envelope: Envelope) -> tuple[EnvelopeBlock, list[int]]:
        """Return an envelope's block and message cells. Raise `KeyError` if it cannot be sent."""
        ends = (self._numbers[envelope.source], self._numbers[envelope.target])
        block = self._by_ends[(*ends, self._kinds[type(envelope.message)])]
        return block, self.messages[block.kind].rep.flatten(envelope.message)

    def whole(self, source: int, target: int, kind: int, cells: Sequence[int]) -> Envelope:
        """Build an envelope from its endpoints, message class and cells."""
        return Envelope(self._refs[source], self._refs[target], self.messages[kind].rep.unflatten(cells))

    @cached_property
    def _places(self) -> dict[Envelope, int]:
        return {envelope: index for index, envelope in enumerate(self.listed or ())}

    def place(self, envelope: Envelope) -> int:
        """Return the dense index of an envelope."""
        if self.listed is not None:
            return self._places[envelope]
        block, cells = self.parts(envelope)
        return block.offset + self.messages[block.kind].rep.index(cells)

    def at(self, index: int) -> Envelope:
        """Return the first envelope with the given index."""
        return self.all_at(index)[0]

    def all_at(self, index: int) -> tuple[Envelope, ...]:
        """Return the envelopes with the given index: one, or the copies of a broadcast."""
        if self.listed is not None:
            return (self.listed[index],)
        if index not in self._decoded:
            block = self.stored[bisect_right(self.stored, index, key=attrgetter("offset")) - 1]
            cells = self.messages[block.kind].rep.from_index(index - block.offset)
            self._decoded[index] = tuple(self.whole(b.source, b.target, b.kind, cells) for b in self._sharing[block])
        return self._decoded[index]

    @property
    def bits(self) -> int:
        """Width of a code."""
        heads = max(self.processes * self.processes * self.kinds - 1, 0)
        return heads.bit_length() + max((self.messages[kind].bits for kind in self._kinds_in_use), default=0)

    @cached_property
    def payload_bits(self) -> int:
        """Width of the message fields within the first word of a code."""
        return 0 if self.is_wide else max((self.messages[kind].bits for kind in self._kinds_in_use), default=0)

    @cached_property
    def highest(self) -> tuple[int, ...]:
        """The largest value of each word of a code. The first is 0 if the model sends no messages."""
        first = (self.head(*self._routes[-1]) + 1 << self.payload_bits) - 1 if self._routes else 0
        if not self.is_wide:
            return (first,)
        widths = itertools.zip_longest(*(self.messages[kind].code.widths for kind in self._kinds_in_use), fillvalue=0)
        return (first, *((1 << max(column)) - 1 for column in widths))

    @property
    def words(self) -> int:
        """The number of words in a code."""
        return len(self.highest)

    def head(self, source: int, target: int, kind: int) -> int:
        """Return the header of a code: the bits above the payload."""
        return (source * self.processes + target) * self.kinds + kind

    def pack(self, envelope: Envelope) -> tuple[int, ...]:
        """Return the words of an envelope's code. Raise `KeyError` if it can be neither sent nor forged."""
        route = self._numbers[envelope.source], self._numbers[envelope.target], self._kinds[type(envelope.message)]
        if route not in self._by_ends and route not in self.forged_routes:
            raise KeyError(route)
        return self.with_head(self.head(*route), envelope.message)

    def with_head(self, head: int, message: object) -> tuple[int, ...]:
        """Return the words of the code of a message with this head."""
        payload = self.messages[self._kinds[type(message)]]
        words = payload.code.pack(payload.rep.flatten(message))
        if self.is_wide:
            return (head, *words, *[0] * (self.words - 1 - len(words)))
        return (head << self.payload_bits | words[0],)

    def envelope(self, *words: int) -> Envelope:
        """Decode an envelope."""
        ends, kind = divmod(words[0] >> self.payload_bits, self.kinds)
        cells = self.messages[kind].code.unpack(words[1:] if self.is_wide else words)
        return self.whole(*divmod(ends, self.processes), kind, cells)


def _forgers(system: System) -> tuple[int, ...]:
    possible = (fault for fault in forging_faults(system.faults) if system.shape.resolver.count(fault.at_most)[0])
    return tuple(sorted({system.number(ref) for fault in possible for ref in system.shape.members(fault.of)}))


def _payload(message: RecordDomain, reps: RepCache) -> Payload:
    name = f"the message {message.cls.__name__}"
    for field, domain in zip(message.field_names, message.items, strict=True):
        with declared_at(partial(place_of_attribute, message.cls, field)):
            check_size_limits(name, reps.of(domain))
    with declared_at(partial(place_of, message.cls)):
        rep = reps.of(message)
        check_size_limits(name, rep)
    return Payload(message.cls, rep)
