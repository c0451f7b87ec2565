"""Enumerate the messages and stored records whose fields a lemma may give a meaning.

`Vote(term, granted)` has two carriers, one for each value of its flag, since a refusal means something else than a
vote. A field `reports: dict[Ref[Node], Report]` has one, whose parts are the key and the fields of the report.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ... import ir
from ..grammar import Grammar, is_comparable
from ..terms import Term
from .roles import item_parts

MAX_DEPTH = 3
"""The most collections and flags that one carrier opens."""


class Part(NamedTuple):
    """A value in a carrier: its source, its type, and its name in the model's words, such as `Vote.term`."""

    text: str
    type: ir.Type
    title: str


@dataclass(frozen=True)
class Carrier:
    """Some values that occur together. `loops` are the `for` and `if` clauses that range over them."""

    title: str
    loops: str
    parts: tuple[Part, ...]
    case: str = ""
    """The values of the flags in the model's words, such as ` with granted`."""

    def like(self, wanted: ir.Type) -> list[Part]:
        """Return the parts that hold the same kind of value as a type."""
        return [part for part in self.parts if is_like(part.type, wanted)]

    def always(self, claim: str) -> str:
        """Return the source that makes a claim about every such value."""
        return f"all({claim} {self.loops})" if self.loops else claim


@dataclass(frozen=True)
class Carriers:
    """The carriers of a program. A value of the type `item` is one part."""

    grammar: Grammar
    item: ir.Type

    def of_message(self, message: ir.RecordT, variable: str = "m") -> list[Carrier]:
        """Return a carrier for each case of the sent messages of a class."""
        loops = f"for {variable} in self.sent({self.grammar.names.name(message.cls)})"
        parts = [Part(f"{variable}.message{key}", type_, f"{message}{key}") for key, type_ in item_parts(message)]
        return list(self._cases(Carrier(str(message), loops, ()), parts, opens_collections=False, depth=0))

    def of_field(self, loops: str, field: Part) -> list[Carrier]:
        """Return the carriers in a field, whose owner `loops` binds."""
        return list(self._cases(Carrier(field.title, loops, ()), [field], opens_collections=True, depth=0))

    def _cases(self, outer: Carrier, values: Sequence[Part], opens_collections: bool, depth: int) -> Iterator[Carrier]:
        """Add the parts of some values to a carrier, and split it by each flag and collection among them."""
        parts = [part for value in values for part in self._flatten(value)]
        whole = replace(outer, parts=(*outer.parts, *parts))
        openings = [opening for part in parts for opening in self._openings(whole, part, opens_collections, depth)]
        if not openings or depth == MAX_DEPTH:
            yield whole
            return
        for carrier, contents in openings:
            yield from self._cases(carrier, contents, opens_collections, depth + 1)

    def _flatten(self, value: Part) -> Iterator[Part]:
        if value.type == self.item or not isinstance(value.type, ir.RecordT | ir.TupleT):
            yield value
            return
        for selector, type_ in item_parts(value.type):
            yield from self._flatten(Part(value.text + selector, type_, value.title + selector))

    def _openings(
        self, carrier: Carrier, part: Part, opens_collections: bool, depth: int
    ) -> Iterator[tuple[Carrier, list[Part]]]:
        """Yield each way to narrow a carrier by one part, with the values that this exposes."""

        def where(test: str) -> Carrier:
            words = test.replace(part.text, part.title.rpartition(".")[2])
            return replace(carrier, loops=f"{carrier.loops} if {test}", case=f"{carrier.case} with {words}")

        def over(loop: str) -> Carrier:
            return replace(carrier, loops=f"{carrier.loops} {loop}".strip())

        key, value = f"key{depth or ''}", f"value{depth or ''}"
        match part.type:
            case ir.Bool() | ir.EnumT() | ir.OptionalT() if not carrier.loops:
                return  # a condition needs a loop
            case ir.Bool():
                yield where(part.text), []
                yield where(f"not {part.text}"), []
            case ir.EnumT():
                for test in self.grammar.tests(Term(part.text, part.type)):
                    yield where(test.text), []
            case ir.OptionalT(item=payload):
                yield where(f"{part.text} is not None"), [part._replace(type=payload)]
                yield where(f"{part.text} is None"), []
            case ir.MapT() if opens_collections:
                stored = part.type.item if isinstance(part.type, ir.DictT) else part.type.value
                contents = [Part(key, part.type.key, f"{part.title} key"), Part(value, stored, part.title)]
                yield over(f"for {key}, {value} in {part.text}.items()"), contents
            case ir.SetT(item=member) if opens_collections:
                yield over(f"for {value} in {part.text}"), [Part(value, member, part.title)]
            case ir.SeqT(item=member) if opens_collections and member != self.item and len(item_parts(member)) > 1:
                yield over(f"for {value} in {part.text}"), [Part(value, member, part.title)]


def is_like(type_: ir.Type, wanted: ir.Type) -> bool:
    """Return whether two types hold the same kind of value. The lengths of lists do not matter."""
    if isinstance(wanted, ir.SeqT):
        return isinstance(type_, ir.SeqT) and is_comparable(type_.item, wanted.item)
    return is_comparable(type_, wanted)
