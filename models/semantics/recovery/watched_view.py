"""A view that records which fields a predicate reads.

A predicate has the same value in all states that agree on those fields, so one evaluation can stand for many states.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple

from ...language import Protocol
from ...language.fields import FieldDeclaration
from ..state import Locals, State
from ..views import View


class Read(NamedTuple):
    """A field, by the number of its process and its position. The number after the last process is the protocol's."""

    owner: int
    field: int


class _Attributes(dict[str, Any]):
    """The `vars` of an object whose fields are hidden. To use them as a whole shows the fields again, for good."""

    def __missing__(self, name: str) -> object:
        return self["_read_by_name"](name)


def _reveal_first(method: str) -> Callable[..., Any]:
    def call(attributes: _Attributes, *arguments: object) -> object:
        for argument in (attributes, *arguments):
            if isinstance(argument, _Attributes):
                argument["_reveal"]()
        return getattr(dict, method)(attributes, *arguments)

    return call


for _method in ("get", "keys", "values", "items", "copy", "__contains__", "__iter__", "__len__", "__eq__", "__ne__"):
    setattr(_Attributes, _method, _reveal_first(_method))


class WatchedView(View):
    """A view whose objects lack their fields, so that each read goes through the field's declaration."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._owners: list[object] = [*self.processes, self.protocol]
        self._watched: list[dict[int, tuple[Read, str]]] = []
        self._hidden: list[dict[str, object]] = [{} for _ in self._owners]
        self._unwatched: list[Read] = []
        self._reads: list[Read] = []
        for number, names in enumerate([*self._process_names, self._names]):
            self._watch(number, names)

    def _watch(self, number: int, names: tuple[str, ...]) -> None:
        owner = self._owners[number]
        declarations = [getattr(type(owner), name, None) for name in names]
        uses = Counter(map(id, declarations))
        self._watched.append({})
        for position, (name, declaration) in enumerate(zip(names, declarations, strict=True)):
            # Timers read the attributes of their process directly.
            if isinstance(declaration, FieldDeclaration) and uses[id(declaration)] == 1 and not self._shape.timing:
                self._watched[number][id(declaration)] = Read(number, position), name
            else:
                self._unwatched.append(Read(number, position))
        owner.__dict__ = _Attributes(
            vars(owner),
            _read_absent=partial(self._read, number),
            _read_by_name=partial(self._read_by_name, number),
            _reveal=partial(self._reveal, number),
        )

    def take_reads(self) -> list[Read]:
        """Return the reads since the last call in their order, and then the fields whose reads cannot be seen."""
        reads, self._reads = self._reads, []
        return reads + self._unwatched

    def load_shared(self, state: State) -> Protocol:
        super().load_shared(state)
        self._hide(len(self.processes))
        return self.protocol

    def _fill(self, number: int, fields: Locals) -> None:
        super()._fill(number, fields)
        self._hide(number)

    def _hide(self, number: int) -> None:
        attributes, hidden = vars(self._owners[number]), self._hidden[number]
        for _, name in self._watched[number].values():
            hidden[name] = attributes.pop(name)

    def _read(self, number: int, declaration: FieldDeclaration) -> object:
        if id(declaration) not in self._watched[number]:  # that of a base class
            return declaration
        read, name = self._watched[number][id(declaration)]
        self._reads.append(read)
        return self._hidden[number][name]

    def _read_by_name(self, number: int, wanted: str) -> object:
        for read, name in self._watched[number].values():
            if name == wanted:
                self._reads.append(read)
                return self._hidden[number][name]
        raise KeyError(wanted)

    def _reveal(self, number: int) -> None:
        if self._watched[number]:
            vars(self._owners[number]).update(self._hidden[number])
            self._unwatched += [read for read, _ in self._watched[number].values()]
            self._watched[number] = {}
