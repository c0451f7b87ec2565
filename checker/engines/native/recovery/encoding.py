"""The translation of a recovery system's values to the entries of a workspace, and back."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from .....models.language import Ref
from .....models.language.fields import StorageClass
from .....models.language.records import is_signed
from ....codegen.interfaces import recovery_steps as note
from ....codegen.layout.reps import Rep
from ....codegen.layout.slots import SlotOverflow
from ....codegen.layout.state import RecordLayout, StateLayout
from ....semantics import Envelope
from ....semantics.domains import NamedDomain
from ....semantics.local_transitions import Effect
from ....semantics.recovery.hearing import Pending
from ....semantics.recovery.system import Local, Point, RecoverySystem, Status
from ....semantics.state import Locals
from . import cells
from .kernels import network
from .workspace import Workspace

_STATUSES = tuple(Status)

TOO_MANY_MESSAGES = "some states have too many messages"
_OUT_OF_RANGE = "some states have a value that does not fit the raised bounds"


class NotEncodable(Exception):
    """A value has no cells, so only the reference engine can search from its state. Its text is the reason."""


def _flatten(layout: RecordLayout | Rep, value: Any) -> list[int]:
    try:
        return layout.flatten(value)
    except SlotOverflow:
        raise NotEncodable("some states have a collection that outgrows its slots") from None


class Encoding:
    """Records, messages and points. An *owner* is a process by its number, or the protocol as the last."""

    def __init__(self, system: RecoverySystem, layout: StateLayout, workspace: Workspace) -> None:
        self._system, self._workspace, self._layout = system, workspace, layout
        self._refs, shape = system.system.refs, system.system.shape
        self.layouts = [*(layout.records[ref.cluster] for ref in self._refs), layout.records[""]]
        self.declarations: list[Sequence[NamedDomain]] = [shape.shapes[ref.cluster].fields for ref in self._refs]
        self.declarations.append(shape.fields)
        self._kinds = {payload.cls: kind for kind, payload in enumerate(layout.envelopes.messages)}
        self._fields: dict[int, Locals] = {}
        self._contents: dict[int, Any] = {}
        self._content_entries: dict[Any, int] = {}

    def list_ghost_cells(self, owner: int) -> list[int]:
        """Return a flag for each cell of an owner's record."""
        if owner == len(self._refs):
            is_ghost = [field.name in self._system.predicates.ghosts for field in self.declarations[owner]]
        else:
            shape = self._system.system.shape.shapes[self._refs[owner].cluster]
            is_ghost = [keeping is StorageClass.GHOST for keeping in shape.keeping]
        return self._flag_cells(owner, is_ghost)

    def list_kept_cells(self, owner: int) -> list[int]:
        """Return a flag for each cell that a process keeps while it is down, or nothing for the protocol."""
        if owner == len(self._refs):
            return []
        return self._flag_cells(owner, self._system.down_fields.kept[self._refs[owner].cluster])

    def _flag_cells(self, owner: int, of_fields: Sequence[bool]) -> list[int]:
        flags = []
        for flag, (_, rep) in zip(of_fields, self.layouts[owner].fields.values(), strict=True):
            flags += rep.cells * [int(flag)]
        return flags

    def lift(self, owner: int, fields: Locals) -> int:
        """Return the record of an owner's fields in a start state. Raises: `NotEncodable`."""
        system = self._system
        if owner == len(self._refs):
            local = system.lift_shared(fields, Status.FRESH)
        else:
            local = system.lift(owner, fields, Status.FRESH)
        return self.record(owner, system.locals.value[local].fields)

    def record(self, owner: int, fields: Locals) -> int:
        """Intern the fields of an owner. Raises: `NotEncodable`."""
        if not all(field.domain.contains(value) for field, value in zip(self.declarations[owner], fields, strict=True)):
            raise NotEncodable(_OUT_OF_RANGE)
        key = [owner << cells.TAG_BITS | cells.RECORD, *_flatten(self.layouts[owner], fields)]
        return self._workspace.intern(self._workspace.known, key)

    def owner(self, entry: int) -> int:
        """Return the owner of a record."""
        return self._workspace.c[entry] >> cells.TAG_BITS

    def fields(self, record: int) -> Locals:
        """Decode a record."""
        if record not in self._fields:
            values = self._workspace.key(self._workspace.known, record)[1:]
            self._fields[record] = self.layouts[self.owner(record)].unflatten(values)
        return self._fields[record]

    def content(self, message: Any) -> int:
        """Intern a message without its sender and receiver. Raises: `NotEncodable`."""
        if message not in self._content_entries:
            kind = self._kinds.get(type(message))
            if kind is None or not self._system.system.shape.messages[kind].contains(message):
                raise NotEncodable(_OUT_OF_RANGE)
            key = [
                kind << cells.TAG_BITS | cells.CONTENT,
                *_flatten(self._layout.envelopes.messages[kind].rep, message),
            ]
            self._content_entries[message] = self._workspace.intern(self._workspace.known, key)
        return self._content_entries[message]

    def decode_content(self, content: int) -> Any:
        """Decode a content."""
        if content not in self._contents:
            header, *values = self._workspace.key(self._workspace.known, content)
            self._contents[content] = self._layout.envelopes.messages[header >> cells.TAG_BITS].rep.unflatten(values)
        return self._contents[content]

    def has_class_of(self, message: Any) -> bool:
        """Return whether some process accepts or hears such a message."""
        return type(message) in self._kinds

    def message(self, envelope: Envelope, carries_request: bool = False) -> int:
        """Return the word of a message. Raises: `NotEncodable`."""
        source, target = map(self._system.system.number, envelope[:2])
        channel = source << cells.SOURCE_AT | target << cells.CHANNEL_AT
        return channel | self.content(envelope.message) << 1 | carries_request

    def pending(self, word: int) -> Pending:
        """Decode the word of a message."""
        source = self._refs[word >> cells.SOURCE_AT]
        target = self._refs[word >> cells.CHANNEL_AT & cells.PROCESS_MASK]
        content = self.decode_content(word >> 1 & cells.CONTENT_MASK)
        return Pending(Envelope(source, target, content), bool(word & note.RELAYS))

    def effect(self, record: int, effect: Effect) -> int:
        """Intern the effect of a process's step from a record. Raises: `NotEncodable`."""
        owner = self.owner(record)
        changes = self._system.changes(owner, self.fields(record), effect)
        receivers = self.mask({envelope.target for envelope in effect.sent})
        head = cells.EFFECT, self.record(owner, effect.fields), int(changes), receivers, self.mask(effect.cut)
        return self._workspace.intern(self._workspace.known, [*head, *map(self.message, effect.sent)])

    def list_of(self, items: Iterable[int]) -> int:
        """Intern a list."""
        return self._workspace.intern(self._workspace.known, [cells.LIST, *items])

    def mask(self, refs: Iterable[Ref[Any]]) -> int:
        """Return the mask of some processes."""
        return sum(1 << self._system.system.number(ref) for ref in refs)

    def members(self, mask: int) -> tuple[Ref[Any], ...]:
        """Return the processes in a mask."""
        return tuple([ref for number, ref in enumerate(self._refs) if mask >> number & 1])

    def write_point(self, point: Point, offset: int) -> None:
        """Write a point to a buffer. Raises: `NotEncodable`."""
        system, workspace = self._system, self._workspace
        entries = [system.locals.value[local] for local in point[0]]
        states = [
            self.record(entry.number, entry.fields) << cells.STATUS_BITS | _STATUSES.index(entry.status)
            for entry in entries
        ]
        queue = [self.message(*system.messages.value[message]) for message in point[1]]
        size = cells.LOCALS + len(states) + len(queue)
        if size > cells.MAX_POINT:
            raise NotEncodable(TOO_MANY_MESSAGES)
        heard = self._heard_set(system.heard_sets.messages(entries[-1].heard)) if system.system.shape.hears else 0
        workspace.write(offset, [size, heard, *states, *queue])
        workspace.call(network.normalise, workspace.address(offset), 0)

    def _heard_set(self, messages: Iterable[Pending]) -> int:
        number, senders = self._system.system.number, dict[int, int]()
        for (source, target, message), carries_request in messages:
            listener = 0 if is_signed(type(message)) else number(target) + 1
            key = self.content(message) << note.CONTENT_AT | self._kinds[type(message)] << note.KIND_AT
            key |= listener << note.LISTENER_AT | carries_request
            senders[key] = senders.get(key, 0) | 1 << number(source)
        items = [cell for key in sorted(senders) for cell in (key, senders[key])]
        if len(items) >= cells.MAX_POINT:
            raise NotEncodable(TOO_MANY_MESSAGES)
        return self._workspace.intern(self._workspace.seen, [1 + len(items), *items])

    def heard_messages(self, entry: int) -> list[Pending]:
        """Decode a heard set. A signed message is addressed to its sender."""
        if not self._system.system.shape.hears:
            return []
        items, messages = self._workspace.key(self._workspace.seen, entry), []
        for key, senders in zip(items[1::2], items[2::2], strict=True):
            listener, content = key >> note.LISTENER_AT & note.LISTENER, self.decode_content(key >> note.CONTENT_AT)
            for source in self.members(senders):
                target = self._refs[listener - 1] if listener else source
                messages.append(Pending(Envelope(source, target, content), bool(key & note.RELAYS)))
        return messages

    def read_point(self, address: int) -> Point:
        """Decode the point at an address."""
        system, workspace = self._system, self._workspace
        _, heard, *rest = workspace.read(address, workspace.read(address, 1)[0])
        entries = []
        for owner, local in enumerate(rest[: len(self.layouts)]):
            entries.append(Local(owner, self.fields(local >> cells.STATUS_BITS), _STATUSES[local & cells.STATUS]))
        entries[-1] = entries[-1]._replace(heard=system.heard_sets.mask(self.heard_messages(heard)))
        queue = tuple(system.messages[self.pending(word)] for word in rest[len(self.layouts) :])
        return tuple(system.locals[entry] for entry in entries), system.normalise(queue)
