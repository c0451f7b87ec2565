"""A view that records which fields a predicate reads.

A predicate has the same value in all states that agree on those fields, so one evaluation can stand for many states.
"""

from __future__ import annotations

from collections import Counter
from typing import Any, NamedTuple

from ....models.language import Protocol
from ....models.language.fields import FieldDeclaration
from ..hidden_fields import watch_fields
from ..state import Locals, State
from ..views import View


class Read(NamedTuple):
    """A field, by the number of its process and its position. The number after the last process is the protocol's."""

    owner: int
    field: int


class _Watcher:
    """The hidden fields of one object. Once its `vars` have been used as a whole, they stay visible."""

    def __init__(self, owner: object, reads: list[Read], unwatched: list[Read]) -> None:
        self.watched: dict[int, tuple[Read, str]] = {}
        """The fields by the identity of their declaration."""
        self._hidden: dict[str, object] = {}
        self._reads = reads
        self._unwatched = unwatched
        watch_fields(owner, vars(owner), self)
        self._attributes = vars(owner)

    def hide(self) -> None:
        """Take the fields that have just been loaded out of the object."""
        for _, name in self.watched.values():
            self._hidden[name] = dict.pop(self._attributes, name)

    def read_declared(self, declaration: FieldDeclaration) -> object:
        if id(declaration) not in self.watched:  # that of a base class
            return declaration
        read, name = self.watched[id(declaration)]
        self._reads.append(read)
        return self._hidden[name]

    def read_named(self, name: str) -> object:
        for read, field in self.watched.values():
            if field == name:
                self._reads.append(read)
                return self._hidden[name]
        raise KeyError(name)

    def read_all(self) -> None:
        if self.watched:
            self._attributes.update(self._hidden)
            self._unwatched += [read for read, _ in self.watched.values()]
            self.watched = {}


class WatchedView(View):
    """A view whose objects lack their fields, so that each read goes through the field's declaration."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._unwatched: list[Read] = []
        self._reads: list[Read] = []
        owners = zip([*self.processes, self.protocol], [*self._process_names, self._names], strict=True)
        self._watchers = [self._watch(number, owner, names) for number, (owner, names) in enumerate(owners)]

    def _watch(self, number: int, owner: object, names: tuple[str, ...]) -> _Watcher:
        watcher = _Watcher(owner, self._reads, self._unwatched)
        declarations = [getattr(type(owner), name, None) for name in names]
        uses = Counter(map(id, declarations))
        for position, (name, declaration) in enumerate(zip(names, declarations, strict=True)):
            # Timers read the attributes of their process directly.
            if isinstance(declaration, FieldDeclaration) and uses[id(declaration)] == 1 and not self._shape.timing:
                watcher.watched[id(declaration)] = Read(number, position), name
            else:
                self._unwatched.append(Read(number, position))
        return watcher

    def take_reads(self) -> list[Read]:
        """Return the reads since the last call in their order, and then the fields whose reads cannot be seen."""
        reads = self._reads + self._unwatched
        self._reads.clear()
        return reads

    def load_shared(self, state: State) -> Protocol:
        super().load_shared(state)
        self._watchers[-1].hide()
        return self.protocol

    def _fill(self, number: int, fields: Locals) -> None:
        super()._fill(number, fields)
        self._watchers[number].hide()
