"""Memoisation of a description's methods by the fields that they read.

A method runs on objects that have only the fields it has read so far. If it needs another, it starts again with that
one too. Its result therefore holds for every state that agrees on those fields.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any, Generic, NamedTuple, NoReturn, TypeVar

from ....models.language import Cluster, ModelError, Process, Protocol
from ....models.semantics import System
from ....models.semantics.state import Locals
from .numbering import Lazy, Numbering
from .packing import Packing

T = TypeVar("T")

Observation = tuple[int, ...]
"""The number of each node's view, then that of the ghost fields."""


class NodeView(NamedTuple):
    """The view of one node that properties read. With `is_pruned`, the search does not continue from it."""

    number: int
    fields: Locals
    is_down: bool = False
    is_pruned: bool = False


class _Unread(BaseException):
    """A method reads a field that it was not given."""


class _Attributes(dict[str, Any]):
    """The `vars` of an object that lacks fields. Reading them as a dict counts as reading every field."""

    __slots__ = ()


def _read_everything(attributes: _Attributes, *arguments: object) -> None:
    dict.__getitem__(attributes, "_read_absent")(None)


for _name in ("get", "keys", "values", "items", "copy", "pop", "setdefault"):
    setattr(_Attributes, _name, _read_everything)
for _name in ("getitem", "contains", "iter", "reversed", "len", "eq", "ne", "or", "ror", "repr"):
    setattr(_Attributes, f"__{_name}__", _read_everything)


class _NoMessages:
    def __iter__(self) -> NoReturn:
        self()

    def __call__(self, skip: int = 0) -> NoReturn:
        advice = "let the node report what the property needs as a field"
        raise ModelError(
            "external-unsupported", "a property cannot read the messages of external nodes", instead=advice
        )


class Projections(dict[tuple[frozenset[str], int], "Projection"]):
    """The numbered `views` and `ghosts` of a system, their bits, and a projection for each set of names and side.

    `unread` has the fields that the running method has missed, since it may catch the exception.
    """

    def __init__(self, system: System) -> None:
        self.shape = shape = system.shape
        self.views: Numbering[NodeView] = Numbering()
        self.ghosts: Numbering[Locals] = Numbering()
        fields = [*(shape.shapes[ref.cluster].fields for ref in shape.refs), shape.fields]
        self.names = [[each.name for each in own] for own in fields]
        self.every_name = frozenset(name for own in self.names for name in own)
        self.packing = Packing(self.names, self._update_masks)
        self.view_bits = Lazy(self._pack_view)
        self.ghost_bits = Lazy(self._pack_ghosts)
        self.memos: list[Memoised[Any]] = []
        self.unread: list[tuple[int, frozenset[str]]] = []
        template = system.new_view()
        self.settings = {**vars(template.protocol), "_sent": _NoMessages(), "_held": _NoMessages()}
        self.seats = [(replace(each._seat, is_down=bool), each._seat) for each in template.processes]
        self.clusters = {
            name: slice(numbers[0], numbers[-1] + 1)
            for name in shape.classes
            if (numbers := [number for number, ref in enumerate(system.refs) if ref.cluster == name])
        }
        for _, seat in self.seats:
            seat.is_down = lambda: True

    def __missing__(self, key: tuple[frozenset[str], int]) -> Projection:
        projection = self[key] = Projection(self, *key)
        return projection

    def _pack_view(self, view: int) -> int:
        number, fields, is_down, _ = self.views.listed[view]
        return self.packing.pack(number, is_down, fields)

    def _pack_ghosts(self, ghosts: int) -> int:
        return self.packing.pack(-1, False, self.ghosts.listed[ghosts])

    def _update_masks(self) -> None:
        for projection in self.values():
            projection.mask = self.packing.mask(projection.names)
        for memo in self.memos:
            memo.update_mask()


class Projection:
    """Objects of the description's own classes with only the fields in `names`. `side` is 1 before a step, else 0."""

    def __init__(self, owner: Projections, names: frozenset[str], side: int) -> None:
        self.names = names
        self.mask = owner.packing.mask(names)
        self._owner = owner
        self._side = side
        self._kept = [[(at, name) for at, name in enumerate(own) if name in names] for own in owner.names]
        self._attributes = dict if names >= owner.every_name else _Attributes
        self._by_part: dict[tuple[int, int], Process] = {}
        self._settings = Lazy(self._settings_with)
        self.processes = Lazy(self._shared_process)
        """The process of each view, for methods that only read it."""

    def _read_absent(self, names: Iterable[str] | None) -> NoReturn:
        self._owner.unread.append((self._side, self._owner.every_name if names is None else frozenset(names)))
        raise _Unread

    def _shared_process(self, view: int) -> Process:
        part = self._owner.views.listed[view].number, self._owner.view_bits[view] & self.mask
        if part not in self._by_part:
            self._by_part[part] = self.new_process(view)
        return self._by_part[part]

    def _select(self, part: int, fields: Locals) -> dict[str, Any]:
        kept = {name: fields[at] for at, name in self._kept[part]}
        if self._attributes is _Attributes:
            kept["_read_absent"] = self._read_absent
        return kept

    def new_process(self, view: int) -> Process:
        """Return a process for a method that may change it."""
        shape, (number, fields, is_down, _) = self._owner.shape, self._owner.views.listed[view]
        cluster = shape.refs[number].cluster
        process = object.__new__(shape.classes[cluster])
        kept = self._select(number, shape.converters[cluster].thaw(fields))
        process.__dict__ = self._attributes(kept, _seat=self._owner.seats[number][is_down])
        return process

    def _settings_with(self, ghosts: int) -> dict[str, Any]:
        owner = self._owner
        return owner.settings | self._select(-1, owner.shape.converters[""].thaw(owner.ghosts.listed[ghosts]))

    def protocol(self, processes: list[Process], ghosts: int) -> Protocol:
        """Return a protocol with these processes and ghost fields."""
        shape = self._owner.shape
        protocol = object.__new__(type(shape.protocol))
        is_mutable = shape.converters[""].is_needed
        members = self._attributes(self._settings_with(ghosts) if is_mutable else self._settings[ghosts])
        for name, numbers in self._owner.clusters.items():
            members[name] = Cluster(processes[numbers])
        protocol.__dict__ = members
        return protocol


class ProjectedView:
    """An observation as objects. Like a `View`, it can be given to `Property.argument`."""

    __slots__ = ("_ghosts", "_projection", "processes")

    def __init__(self, projection: Projection, observation: Observation) -> None:
        self._projection = projection
        self._ghosts = observation[-1]
        self.processes = [*map(projection.processes.__getitem__, observation[:-1])]

    @property
    def protocol(self) -> Protocol:
        """A new protocol object."""
        return self._projection.protocol(self.processes, self._ghosts)


class Memoised(Generic[T]):
    """A function of one observation, of two or of a process. `results` has its values by `bits & mask`, never None.

    `argument` turns a `ProjectedView` into what the function takes. Each side of a step has its own set of fields.
    """

    __slots__ = ("_after", "_argument", "_before", "_function", "_owner", "mask", "name", "results")

    def __init__(
        self, owner: Projections, name: str, function: Callable[..., T], argument: Callable[[Any], Any] = lambda x: x
    ) -> None:
        self.name = name
        self._owner = owner
        self._function = function
        self._argument = argument
        self._project(frozenset(), frozenset())
        owner.memos.append(self)

    def _project(self, after: frozenset[str], before: frozenset[str]) -> None:
        self.results: dict[int, T] = {}
        self._after = self._owner[after, 0], dict[int, Any]()
        self._before = self._owner[before, 1], dict[int, Any]()
        self.update_mask()

    def update_mask(self) -> None:
        """Follow the masks of the projections."""
        self.mask = self._before[0].mask << 1 | self._after[0].mask

    def of_state(self, bits: int, observation: Observation) -> T:
        """Return the result for one observation."""
        result = self.results.get(bits & self.mask)
        while result is None:
            result = self._run(bits, self._argument(ProjectedView(self._after[0], observation)))
        return result

    def of_step(self, bits: int, before: Observation, after: Observation) -> T:
        """Compute the result for the observations before and after a step. Their objects serve other steps too."""
        while True:
            projection, known = self._before
            if (old := known.get(key := bits >> 1 & projection.mask)) is None:
                old = known[key] = self._argument(ProjectedView(projection, before))
            projection, known = self._after
            if (new := known.get(key := bits & projection.mask)) is None:
                new = known[key] = self._argument(ProjectedView(projection, after))
            if (result := self._run(bits, old, new)) is not None:
                return result

    def of_process(self, view: int) -> T:
        """Return the result for a function of always the same node, which it may change."""
        bits = self._owner.view_bits[view]
        result = self.results.get(bits & self.mask)
        while result is None:
            result = self._run(bits, self._after[0].new_process(view))
        return result

    def _run(self, bits: int, *arguments: Any) -> T | None:
        """Run the function and keep its result, or widen the projections and return None."""
        unread = self._owner.unread
        try:
            result = self._function(*arguments)
        except (_Unread, Exception):
            if not unread:
                raise
        if not unread:
            self.results[bits & self.mask] = result
            return result
        (side, missed), names = unread[0], [self._after[0].names, self._before[0].names]
        unread.clear()
        if missed <= names[side]:
            raise ModelError("failed-model", f"a method has deleted the field {', '.join(sorted(missed))}")
        names[side] |= missed
        self._project(*names)
        return None
