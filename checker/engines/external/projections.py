"""Memoisation of a description's methods by the fields that they read.

A method runs on objects that have only the fields it has read so far. If it needs another, it starts again with that
one too. Its result therefore holds for every state that agrees on those fields.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from functools import cache
from typing import Any, NamedTuple, NoReturn

from ....models.language import Cluster, ModelError, Process, Protocol
from ....models.language.fields import FieldDeclaration
from ...semantics import System
from ...semantics.hidden_fields import watch_fields
from ...semantics.state import Locals
from .numbering import Lazy, Numbering
from .packing import Packing

Observation = tuple[int, ...]
"""The number of each node's view, then that of the ghost fields."""

MISS_SHARE, REVIEW_RUNS = 0.7, 100
"""The share of runs that may need further fields before all get them, and the runs between two tests of it."""


class NodeView(NamedTuple):
    """The view of one node that properties read. With `is_pruned`, the search does not continue from it."""

    number: int
    fields: Locals
    is_down: bool = False
    is_pruned: bool = False


class _Unread(BaseException):
    """A method reads a field that it was not given."""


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
        self.names = [[field.name for field in own] for own in fields]
        self.every_name = frozenset(name for own in self.names for name in own)
        self.declaring: dict[int, frozenset[str]] = {}
        """The names of the fields that each declaration stands for, by its identity."""
        self.always_given: frozenset[str] = frozenset()
        """The fields whose class has a plain value in place of the declaration, so that no read would be noticed."""
        classes = *(shape.classes[ref.cluster] for ref in shape.refs), type(system.protocol)
        for cls, names in zip(classes, self.names, strict=True):
            for name in names:
                declaration = getattr(cls, name, None)
                if isinstance(declaration, FieldDeclaration):
                    self.declaring[id(declaration)] = self.declaring.get(id(declaration), frozenset()) | {name}
                else:
                    self.always_given |= {name}
        self.packing = Packing(self.names, self._update_masks)
        self.view_bits = Lazy(self._pack_view)
        self.ghost_bits = Lazy(self._pack_ghosts)
        self.memos: list[Memoised[Any]] = []
        self.unread: list[tuple[int, frozenset[str]]] = []
        template = system.new_view()
        self.settings = {**vars(template.protocol), "_sent": _NoMessages(), "_held": _NoMessages()}
        self.seats = [(replace(process._seat, is_down=bool), process._seat) for process in template.processes]
        self.clusters = [
            (name, slice(numbers[0], numbers[-1] + 1))
            for name in shape.classes
            if (numbers := [number for number, ref in enumerate(system.refs) if ref.cluster == name])
        ]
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
    """Objects of the description's own classes with only the fields in `names`. `side` is 1 before a step, else 0.

    It is the `FieldWatcher` of those objects, and answers each read of another field by raising `_Unread`.
    """

    def __init__(self, owner: Projections, names: frozenset[str], side: int) -> None:
        self.names = names
        self.mask = owner.packing.mask(names)
        self._owner = owner
        self._side = side
        self._kept = [[(at, name) for at, name in enumerate(own) if name in names] for own in owner.names]
        self._is_whole = names >= owner.every_name
        self._by_part: dict[tuple[int, int], Process] = {}
        self._by_view = Lazy(self._shared_process)
        self._model = type(owner.shape.protocol)
        is_mutable = owner.shape.converters[""].is_needed
        self._settings: Callable[[int], dict[str, Any]] = (
            self._settings_with if is_mutable else cache(self._settings_with)
        )

    def read_declared(self, declaration: FieldDeclaration) -> NoReturn:
        self._miss(self._owner.declaring.get(id(declaration), self._owner.every_name))

    def read_named(self, name: str) -> NoReturn:
        if name in self.names or name not in self._owner.every_name:
            raise KeyError(name)
        self._miss(frozenset([name]))

    def read_all(self) -> NoReturn:
        self._miss(self._owner.every_name)

    def _miss(self, names: frozenset[str]) -> NoReturn:
        self._owner.unread.append((self._side, names))
        raise _Unread

    def _fill(self, owner: object, attributes: dict[str, Any]) -> None:
        if self._is_whole:
            owner.__dict__ = dict(attributes)
        else:
            watch_fields(owner, attributes, self)

    def _shared_process(self, view: int) -> Process:
        part = self._owner.views.listed[view].number, self._owner.view_bits[view] & self.mask
        if part not in self._by_part:
            self._by_part[part] = self.new_process(view)
        return self._by_part[part]

    def _select(self, part: int, fields: Locals) -> dict[str, Any]:
        return {name: fields[at] for at, name in self._kept[part]}

    def new_process(self, view: int) -> Process:
        """Return a process for a method that may change it."""
        shape, (number, fields, is_down, _) = self._owner.shape, self._owner.views.listed[view]
        cluster = shape.refs[number].cluster
        process = object.__new__(shape.classes[cluster])
        kept = self._select(number, shape.converters[cluster].thaw(fields))
        kept["_seat"] = self._owner.seats[number][is_down]
        self._fill(process, kept)
        return process

    def _settings_with(self, ghosts: int) -> dict[str, Any]:
        owner = self._owner
        return owner.settings | self._select(-1, owner.shape.converters[""].thaw(owner.ghosts.listed[ghosts]))

    def show(self, observation: Observation) -> Projection:
        """Load an observation. Like a `View`, the projection can then be given to `Property.argument`."""
        *views, self._ghosts = observation
        self.processes = (*map(self._by_view.__getitem__, views),)
        return self

    @property
    def protocol(self) -> Protocol:
        """A new protocol object for the loaded observation."""
        protocol = object.__new__(self._model)
        self._fill(protocol, self._settings(self._ghosts))
        members = vars(protocol)
        for name, numbers in self._owner.clusters:
            members[name] = Cluster(self.processes[numbers])
        return protocol


class Memoised[T]:
    """A function of one observation, of two or of a process. `results` has its values by `bits & mask`.

    `argument` turns a loaded `Projection` into what the function takes. Each side of a step has its own set of fields.
    Those are the ones that most runs read. A run that needs more has the result None, and goes to a second memo.
    """

    def __init__(
        self,
        owner: Projections,
        name: str,
        function: Callable[..., T],
        argument: Callable[[Any], Any] = lambda view: view,
        is_last: bool = False,
    ) -> None:
        self.name = name
        self._owner = owner
        self._function = function
        self._argument = argument
        self._rest: Memoised[T] | None = None if is_last else Memoised(owner, name, function, argument, is_last=True)
        self._project(owner.always_given, owner.always_given)
        owner.memos.append(self)

    def _project(self, after: frozenset[str], before: frozenset[str]) -> None:
        self.results: dict[int, T | None] = {}
        self._after, self._before = self._owner[after, 0], self._owner[before, 1]
        self._misses: Counter[tuple[int, frozenset[str]]] = Counter()
        self._passed = 0
        self.update_mask()

    def update_mask(self) -> None:
        """Follow the masks of the projections."""
        self.mask = self._before.mask << 1 | self._after.mask

    def of(self, bits: int, after: Observation | int, before: Observation | None = None) -> T:
        """Return the result for the observation `after`, for a step, or for the view of always the same node."""
        unread, argument = self._owner.unread, self._argument
        while (key := bits & self.mask) not in self.results:
            try:
                if isinstance(after, int):
                    result = self._function(self._after.new_process(after))
                elif before is None:
                    result = self._function(argument(self._after.show(after)))
                else:
                    result = self._function(argument(self._before.show(before)), argument(self._after.show(after)))
            except _Unread, Exception:
                if not unread:
                    raise
            if not unread:
                self.results[key] = result
                return result
            self._misses[unread[0]] += 1
            unread.clear()
            if self._rest:
                self.results[key] = None
            else:
                self._widen()
        if (known := self.results[key]) is not None:
            return known
        assert self._rest is not None
        self._passed += 1
        if not self._passed % REVIEW_RUNS and self._misses.total() > MISS_SHARE * len(self.results):
            self._widen()
        return self._rest.of(bits, after, before)

    def on_whole_objects(self, after: Observation, before: Observation | None = None) -> T:
        """Return the result for objects that have every field, without the memo."""
        every = self._owner.every_name
        sides = [self._owner[every, 0].show(after)]
        if before is not None:
            sides.insert(0, self._owner[every, 1].show(before))
        return self._function(*map(self._argument, sides))

    def _widen(self) -> None:
        (side, missed), names = self._misses.most_common(1)[0][0], [self._after.names, self._before.names]
        if missed <= names[side]:
            raise ModelError("failed-model", f"a method has deleted the field {', '.join(sorted(missed))}")
        names[side] |= missed
        self._project(*names)
