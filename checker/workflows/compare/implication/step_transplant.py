"""Copy whole steps of the base into the candidate's program: with their sends, and with the fields that are gone."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from .....models.language import Fifo
from .....models.language.enums import enum_members
from .... import ir
from ....definitions.compiled import owners_of
from ....definitions.parts import Renames, rename
from ....ir.type_bounds import walk_types
from .queries import FieldKey
from .transplant import Constants, Transplant, Undecided, list_owned_fields

_COMPARISONS = ir.Equal, ir.Order, ir.Contains, ir.Count, ir.Sorted, ir.ExtremeOf, ir.Heard


class StepTransplant(Transplant):
    """The copies of the base's steps. `fields` are those that both versions have, and `messages` those of the base.

    A field that is gone is declared again. It is arbitrary, so a proof shows that it did not matter to the others.
    """

    def __init__(self, old: ir.Program, new: ir.Program, renames: Renames, constants: Constants) -> None:
        super().__init__(old, new, renames, constants)
        known = {self._key(cluster, field) for cluster, field in list_owned_fields(old)}
        self.fields = known & {(cluster, field.name) for cluster, field in list_owned_fields(new)}
        sends = (node for node in ir.walk(*old.functions.values()) if isinstance(node, ir.Send | ir.Broadcast))
        messages = [send.message.type for send in sends]
        messages += [handler.message for process in old.processes for handler in process.handlers]
        self.messages = {self._class(record.cls) for message in messages for record in ir.variants(message)}
        processes = [
            process.replaced(fields=(*process.fields, *self._list_gone(owners_of(new, process.type))))
            for process in new.processes
        ]
        self.new = new.replaced(shared=(*new.shared, *self._list_gone([""])), processes=tuple(processes))

    def require_all_values(self, type_: ir.Type) -> None:
        """Raise `Undecided` if an enum within a type of the base has lost a member."""
        if isinstance(type_, ir.EnumT):
            self.value(tuple(enum_members(type_.cls)))
        for part in ir.parts(type_):
            self.require_all_values(part)

    def _key(self, cluster: str, field: ir.Field) -> FieldKey:
        return self._parameter(cluster), rename(self._renames, "field", cluster, field.name)

    def _list_gone(self, clusters: list[str]) -> list[ir.Field]:
        gone = {}
        for cluster, field in list_owned_fields(self.old):
            key = self._key(cluster, field)
            if key[0] in clusters and key not in self.fields:
                with suppress(Undecided):  # a step that uses it then has no proof
                    gone[key[1]] = self._node(field).replaced(name=key[1])
        return list(gone.values())

    def _operand(self, operand: Any) -> Any:
        if isinstance(operand, ir.Send | ir.Broadcast):
            return operand.replaced(to=self._operand(operand.to), message=self._copy_message(operand.message))
        copy = super()._operand(operand)
        is_listing = isinstance(operand, ir.Domain | ir.Members)
        if is_listing and self._spell(operand.type, self.old) != self._spell(copy.type, self.new):
            raise Undecided(f"it ranges over {ir.describe(operand.type)}, which has other values")
        return copy

    def _copy_message(self, message: ir.Expr) -> Any:
        """Copy what a step sends. A message that has gained fields is made with the old ones."""
        if not isinstance(message, ir.MakeRecord):
            return self._operand(message)
        assert isinstance(message.type, ir.RecordT)
        (record,) = ir.variants(self.convert(message.type))
        names = tuple(self._record_item(message.type, name) for name in message.type.names)
        if len(names) < len(record.names) and _is_compared_whole(self.old, message.type.cls):
            raise Undecided(f"{record} has a new field, which tells apart messages that were equal")
        type_ = record.replaced(names=names, items=tuple(map(record.item, names)))
        return message.replaced(type=type_, items=self._operand(message.items))


def _is_compared_whole(program: ir.Program, message: type) -> bool:
    """Return whether it can matter if two messages of a class are equal: to code, or to the room in the network."""

    def has_message(*types: ir.Type) -> bool:
        return any(isinstance(part, ir.RecordT) and part.cls is message for part in walk_types(types))

    network = program.network
    merges = not isinstance(network, Fifo) and getattr(network, "copies", 1) is not None
    if merges and getattr(network, "capacity", None) is not None:
        return True
    nodes = list(ir.walk(*program.functions.values()))
    # `any` and `all` over the messages that were sent do not count them.
    uncounted = {id(each.iterable) for node in nodes if isinstance(node, ir.Quantified) for each in node.generators}
    for node in nodes:
        if isinstance(node, _COMPARISONS):
            compared = [child.type for child in ir.children(node) if isinstance(child, ir.Expr)]
        elif isinstance(node, ir.Expr) and not (isinstance(node, ir.Sent | ir.UnderWay) and id(node) in uncounted):
            compared = [ir.parts(part)[0] for part in walk_types([node.type]) if isinstance(part, ir.SetT | ir.MapT)]
        else:
            continue
        if has_message(*compared):
            return True
    return False
