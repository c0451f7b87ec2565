"""The moves of the protocol's actions in which members act, as `ir.actors` finds them.

A move fixes who takes part, and the message if there is one. It stands for all values of the other arguments:

    commit(w: Writer, some: frozenset[Keeper])     a fixed move for each writer
    on_vote(m: Vote)                               an open move for each vote in the mailbox

A walk tries those values in a random order, so quorums and round numbers as arguments do not crowd out other steps.
Without luck, the first move of an action stands for all its arguments, and the others for none. `step` thus keeps the
order of the reference engine.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from .... import ir
from ....ir.actors import Contact, Participants, Party
from ....semantics.domains import NamedDomain
from ....semantics.shape import MethodShape
from ...interfaces import packed_steps
from ...interfaces.packed_steps import ACTOR_AT, MAX_SECTION, NAME_AT, NAME_BITS, SENDER_AT
from ...layout.bitsets import BitSet
from ...layout.reps import ProductRep, Rep
from ..actors import ActorLayout
from ..kernel.cells import Cell, add, bit_or_all, call, multiply, shift_left, sub
from ..kernel.context import Context
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat, LazySequence
from ..operations.access import split
from ..operations.coerce import materialise
from ..operations.loops import constant_sequence
from .draws import Draw, identify_arguments, list_records

CONTACTS = {
    Contact.DELIVERY: packed_steps.DELIVERY,
    Contact.SEND: packed_steps.SEND,
    Contact.MEETING: packed_steps.MEETING,
}
"""The contacts whose moves have a peer."""

NOBODY = Participants((), Contact.EVENT)
"""Those of an action such as the passing of time."""

MAX_OPEN_MOVES = 2**16
"""The most open moves of one action. With more, a single move stands for all its arguments, and has no actor."""


def group_choices(
    actors: ActorLayout, participants: Participants, method: MethodShape, choices: Sequence[tuple[Any, ...]]
) -> dict[int, list[int]]:
    """Return the indices of the listed `choices` by the bits that their actor and peer have in a move."""
    positions = {parameter.name: position for position, parameter in enumerate(method.parameters)}
    groups: dict[int, list[int]] = {}
    for index, choice in enumerate(choices):
        numbers = []
        for party in participants.parties:
            value = choice[positions[party.parameter]]
            if party.item is not None:
                value = getattr(value, party.item, None)
            cell = value if isinstance(value, int) else getattr(value, "index", None)
            if isinstance(cell, int) and cell in actors.members[party.group]:
                numbers.append(actors.number(party.group, cell))
        actor, peer, *_ = *numbers, 0, 0
        if participants.contact not in CONTACTS or peer == actor:
            peer = 0
        groups.setdefault(actor << ACTOR_AT | peer << SENDER_AT, []).append(index)
    return groups


def mask_quorums(
    actors: ActorLayout, parameters: Sequence[ir.Variable], arguments: Sequence[Cell], reps: Sequence[Rep]
) -> Cell:
    """Build the mask of the actors in those arguments that are sets of members."""
    masks: list[Cell] = []
    first = 0
    for parameter, rep in zip(parameters, reps, strict=True):
        group = parameter.type.item if isinstance(parameter.type, ir.SetT) else None
        if group in actors.members and isinstance(rep, BitSet) and actors.count < MAX_SECTION:
            assert isinstance(group, ir.SymbolT | ir.Int)
            lowest = rep.item.cell_ranges()[0][0]
            if lowest in actors.members[group] and rep.cells == 1:
                masks.append(shift_left(arguments[first], actors.number(group, lowest)))
        first += rep.cells
    return bit_or_all(masks)


def list_varying(method: MethodShape, choices: Sequence[tuple[Any, ...]], groups: Iterable[Sequence[int]]) -> set[str]:
    """Return the parameters that have several values within some group of choices."""
    varying = set[str]()
    for group in groups:
        columns = zip(method.parameters, zip(*(choices[index] for index in group), strict=True), strict=True)
        varying.update(parameter.name for parameter, values in columns if any(value != values[0] for value in values))
    return varying


class _Argument(NamedTuple):
    """A parameter, the `draw` of its values unless they are listed, and whether a move `is_fixed` to one value."""

    parameter: NamedDomain
    draw: Draw | None
    is_fixed: bool


class DrawingAction:
    """An action that draws arguments, and has an open move for each value of those that a move fixes."""

    def __init__(self, context: Context, actors: ActorLayout, function: str, method: MethodShape) -> None:
        participants = actors.found.actions[function]
        self.function = function
        self.method = method
        self._context = context
        self._actors = actors
        self._participants = participants
        self.takes_message = False
        fixed = {party.parameter for party in participants.parties[:2]}
        self._arguments = []
        for parameter in method.parameters:
            sources = method.draws.get(parameter.name, ())
            is_message = any(source.field in actors.found.mailboxes for source in sources)
            is_message = is_message and isinstance(context.reps.of(parameter.domain), ProductRep)
            is_fixed = parameter.name in fixed or (is_message and not self.takes_message)
            self.takes_message |= is_message
            draw = Draw("", sources, id(parameter.domain), parameter.domain) if sources else None
            self._arguments.append(_Argument(parameter, draw, is_fixed))
        self.varying = [argument.parameter.name for argument in self._arguments if not argument.is_fixed]
        self.draws = [argument.draw for argument in self._arguments if argument.draw]
        self.moves = math.prod(self._count_values(argument) for argument in self._arguments if argument.is_fixed)
        """The most moves in any state."""
        self.entries = math.prod(map(self._count_values, self._arguments))
        """The most choices of all arguments."""

    def _count_values(self, argument: _Argument) -> int:
        if argument.draw:
            return argument.draw.count_values(self._context)
        return argument.parameter.domain.cardinality

    def _read(self, f: InlineFrame, lists: DrawnLists) -> list[LazySequence]:
        values = []
        for parameter, draw, _ in self._arguments:
            if draw:
                values.append(draw.read(f, "m", lists.addresses[draw]))
            else:
                values.append(constant_sequence(f, self._context.reps.of(parameter.domain), parameter.domain.listed))
        return values

    def _decode(self, f: InlineFrame, values: Sequence[LazySequence], move: Cell) -> list[Cell]:
        """Return the position of each argument that a move fixes, and 0 for the others."""
        radices = [
            own.length if argument.is_fixed else 1 for argument, own in zip(self._arguments, values, strict=True)
        ]
        return _split_number(f, move, radices)

    def each_move(self, f: InlineFrame, lists: DrawnLists, title: int, offer: Callable[[Cell, Cell], None]) -> None:
        """Emit `offer` for each move in the current state, with its title, actors and message, and its index."""
        values = self._read(f, lists)
        count: Cell = 1
        for argument, own in zip(self._arguments, values, strict=True):
            if argument.is_fixed:
                count = multiply(count, own.length)
        index = f.writer.fresh("i")
        with f.writer.nest(f"for {index} in range({count}):"):
            fixed = {}
            for argument, own, position in zip(self._arguments, values, self._decode(f, values, index), strict=True):
                if argument.is_fixed:
                    fixed[argument.parameter.name] = materialise(f, own.get(position))
            offer(add(self._describe(f, title, fixed), title), index)

    def _describe(self, f: InlineFrame, title: int, fixed: dict[str, Flat]) -> Cell:
        writer = f.writer
        actor, peer = writer.variable(0), writer.variable(0)
        # Going backwards, the first two parties that the message has are left, whatever its class.
        for party in reversed([party for party in self._participants.parties if party.parameter in fixed]):
            members = self._actors.members[party.group]
            numbers = [self._actors.number(party.group, cell) for cell in members]
            for is_present, cell in _find_party(party, fixed[party.parameter]):
                with writer.nest(f"if {is_present} and {members.start} <= {cell} and {cell} < {members.stop}:"):
                    writer.set(peer, actor)
                    writer.set(actor, self._context.lookup(numbers, writer.let(sub(cell, members.start))))
        if self.takes_message:
            digest = identify_arguments(f, [title, *(cell for value in fixed.values() for cell in value.cells)])
            name = f"(lshr({digest}, {64 - NAME_BITS}) or 1) << {NAME_AT}"
            return writer.variable(f"{actor} << {ACTOR_AT} | ({peer} or {actor}) << {SENDER_AT} | {name}")
        if self._participants.contact not in CONTACTS:
            return writer.variable(f"{actor} << {ACTOR_AT}")
        return writer.variable(f"{actor} << {ACTOR_AT} | ({peer} if {peer} != {actor} else 0) << {SENDER_AT}")

    def choose(self, f: InlineFrame, lists: DrawnLists, move: Cell) -> tuple[Cell, Callable[[Cell], list[Cell]]]:
        """Return the number of choices for which a move stands, and a builder of the cells of one."""
        values = self._read(f, lists)
        firsts = self._decode(f, values, move)
        radices: list[Cell] = []
        count: Cell = 1
        for argument, own in zip(self._arguments, values, strict=True):
            radices.append(f.writer.variable(f"1 if luck else {own.length}") if argument.is_fixed else own.length)
            count = multiply(count, radices[-1])

        def at(index: Cell) -> list[Cell]:
            positions = map(add, firsts, _split_number(f, index, radices), strict=False)
            chosen = (own.get(f.writer.let(position)) for own, position in zip(values, positions, strict=True))
            return [cell for value in chosen for cell in materialise(f, value).cells]

        return f.writer.let(count), at


class DrawnLists:
    """The values that some actions draw, which `open_moves` writes to scratch memory once for each state.

    The cell at `failed` is set if the reference engine is needed. No step may have been lowered yet.
    """

    def __init__(self, context: Context, draws: Sequence[Draw]) -> None:
        self._context = context
        self.failed = context.reserve(1)
        self.addresses = {draw: context.reserve(draw.count_cells(context)) for draw in dict.fromkeys(draws)}

    def write(self, f: InlineFrame) -> None:
        """Emit the code that fills the lists."""
        context = self._context
        record = context.layout.shared
        succeeded = [draw.write(context, record, f"at(m, {address})") for draw, address in self.addresses.items()]
        f.writer.emit(f"m[{self.failed}] = not ({' and '.join(map(str, succeeded))})")


def _split_number(f: InlineFrame, number: Cell, radices: Sequence[Cell]) -> list[Cell]:
    """Return the digits of a number, the most significant first."""
    digits: list[Cell] = [0] * len(radices)
    varying = [position for position, radix in enumerate(radices) if radix != 1]
    for position in reversed(varying[1:]):
        digits[position] = f.writer.let(call("urem", number, radices[position]))
        number = f.writer.let(call("udiv", number, radices[position]))
    if varying:
        digits[varying[0]] = number
    return digits


def _find_party(party: Party, argument: Flat) -> Iterator[tuple[Cell, Cell]]:
    """Yield each cell of an argument that may name a party, with a test that it does."""
    if party.item is None:
        yield 1, argument.cells[0]
        return
    for is_present, record in list_records(argument):
        assert isinstance(record.rep, ProductRep)
        if party.item in record.rep.names:
            item = split(record)[record.rep.names.index(party.item)]
            if len(item.cells) == 1:
                yield is_present, item.cells[0]
