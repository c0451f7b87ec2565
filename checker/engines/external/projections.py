"""Memoisation of a description's methods by the fields that they read.

A method runs on objects that have only the fields it has read so far. If it needs another, it starts again with that
one too. Its result therefore holds for every state that agrees on those fields.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import lru_cache
from typing import Any, Generic, NamedTuple, NoReturn, TypeVar

from ....models.language import Cluster, ModelError, Process, Protocol
from ....models.semantics import System
from ....models.semantics.state import Locals
from .numbering import Numbering

T = TypeVar("T")

Observation = tuple[int, ...]
"""The number of each node's view, then that of the ghost fields."""


class NodeView(NamedTuple):
    """The view of one node that properties read."""

    number: int
    fields: Locals
    is_down: bool = False


class _Unread(BaseException):
    """A method reads a field that it was not given."""


class _Absent(NamedTuple):
    name: str

    def __get__(self, instance: object, owner: type) -> _Absent:
        if instance is None:
            return self
        raise _Unread(self.name)


@lru_cache(64)
def _without_fields(cls: Any) -> type[Any]:
    absent = {name: _Absent(name) for name in cls._declared}
    return type(cls.__name__, (cls,), {**absent, "__module__": cls.__module__})


class _NoMessages:
    def __iter__(self) -> NoReturn:
        self()

    def __call__(self, skip: int = 0) -> NoReturn:
        advice = "let the node report what the property needs as a field"
        raise ModelError(
            "external-unsupported", "a property cannot read the messages of external nodes", instead=advice
        )


class Projections(dict[frozenset[str], "Projection"]):
    """The numbered `views` and `ghosts` of a system, and their projection on each set of field names."""

    def __init__(self, system: System) -> None:
        self.shape = system.shape
        self.views: Numbering[NodeView] = Numbering()
        self.ghosts: Numbering[Locals] = Numbering()
        declared: dict[str, Any] = {"": type(system.protocol), **self.shape.classes}
        self.classes = {name: _without_fields(cls) for name, cls in declared.items()}
        template = system.new_view()
        self.settings = {**vars(template.protocol), "_sent": _NoMessages(), "_held": _NoMessages()}
        self.seats = [(replace(each._seat, is_down=bool), each._seat) for each in template.processes]
        self.clusters = {
            name: slice(numbers[0], numbers[-1] + 1)
            for name in self.shape.classes
            if (numbers := [number for number, ref in enumerate(system.refs) if ref.cluster == name])
        }
        for _, seat in self.seats:
            seat.is_down = lambda: True

    def __missing__(self, names: frozenset[str]) -> Projection:
        projection = self[names] = Projection(self, names)
        return projection


class _Lazy(dict[int, T]):
    def __init__(self, compute: Callable[[int], T]) -> None:
        self._compute = compute

    def __missing__(self, key: int) -> T:
        value = self[key] = self._compute(key)
        return value


class Projection(dict[Observation, int]):
    """A number for each observation, which is equal for those that agree on the fields in `names`."""

    def __init__(self, owner: Projections, names: frozenset[str]) -> None:
        self.names = names
        self._owner = owner
        shape = owner.shape
        fields = [*(shape.shapes[ref.cluster].fields for ref in shape.refs), shape.fields]
        self._kept = [[(at, each.name) for at, each in enumerate(own) if each.name in names] for own in fields]
        self._parts: Numbering[tuple[Any, ...]] = Numbering()
        self.of_view = _Lazy(self._project_view)
        self._of_ghosts = _Lazy(self._project_ghosts)
        self._numbers: Numbering[Observation] = Numbering()
        self._by_part: dict[int, Process] = {}
        self.processes = _Lazy(self._shared_process)
        """The process of each view, for methods that only read it."""

    def _shared_process(self, view: int) -> Process:
        part = self.of_view[view]
        return self._by_part.get(part) or self._by_part.setdefault(part, self.new_process(view))

    def _project_view(self, view: int) -> int:
        number, fields, is_down = self._owner.views.listed[view]
        return self._parts[number, is_down, *[fields[at] for at, _ in self._kept[number]]]

    def _project_ghosts(self, ghosts: int) -> int:
        return self._parts[-1, *[self._owner.ghosts.listed[ghosts][at] for at, _ in self._kept[-1]]]

    def __missing__(self, observation: Observation) -> int:
        parts = (*map(self.of_view.__getitem__, observation[:-1]), self._of_ghosts[observation[-1]])
        number = self[observation] = self._numbers[parts]
        return number

    def new_process(self, view: int) -> Process:
        """Return a process for a method that may change it."""
        shape, (number, fields, is_down) = self._owner.shape, self._owner.views.listed[view]
        cluster = shape.refs[number].cluster
        process: Process = object.__new__(self._owner.classes[cluster])
        fields = shape.converters[cluster].thaw(fields)
        vars(process).update([(name, fields[at]) for at, name in self._kept[number]])
        process._seat = self._owner.seats[number][is_down]
        return process

    def protocol(self, processes: list[Process], ghosts: int) -> Protocol:
        """Return a protocol with these processes and ghost fields."""
        owner = self._owner
        protocol: Protocol = object.__new__(owner.classes[""])
        fields = owner.shape.converters[""].thaw(owner.ghosts.listed[ghosts])
        members = protocol.__dict__ = owner.settings.copy()
        for name, numbers in owner.clusters.items():
            members[name] = Cluster(processes[numbers])
        for at, name in self._kept[-1]:
            members[name] = fields[at]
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
    """A function of the views of one observation, or of two. Its result is never None."""

    def __init__(self, projections: Projections, function: Callable[..., T], names: frozenset[str] = frozenset()):
        self._projections = projections
        self._function = function
        self._projection = projections[names]
        self._results: dict[Any, T] = {}

    def of_state(self, observation: Observation) -> T:
        """Return the result for one observation."""
        result = self._results.get(self._projection[observation])
        if result is None:
            try:
                result = self._function(ProjectedView(self._projection, observation))
            except _Unread as unread:
                return self._widened(unread).of_state(observation)
            self._results[self._projection[observation]] = result
        return result

    def of_step(self, before: Observation, after: Observation) -> T:
        """Return the result for the observations before and after a step."""
        projection = self._projection
        result = self._results.get(key := (projection[before], projection[after]))
        if result is None:
            try:
                result = self._function(ProjectedView(projection, before), ProjectedView(projection, after))
            except _Unread as unread:
                return self._widened(unread).of_step(before, after)
            self._results[key] = result
        return result

    def of_process(self, view: int) -> T:
        """Return the result for a function of one process, which it may change."""
        result = self._results.get(self._projection.of_view[view])
        if result is None:
            try:
                result = self._function(self._projection.new_process(view))
            except _Unread as unread:
                return self._widened(unread).of_process(view)
            self._results[self._projection.of_view[view]] = result
        return result

    def _widened(self, unread: _Unread) -> Memoised[T]:
        if unread.args[0] in self._projection.names:
            raise ModelError("failed-model", f"a method has deleted the field {unread.args[0]}") from None
        self._projection = self._projections[self._projection.names | {unread.args[0]}]
        self._results.clear()
        return self
