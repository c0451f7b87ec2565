"""Memoisation of a description's methods by the fields that they read.

A method runs on objects that have only the fields it has read so far. If it needs another, it starts again with that
one too. Its result therefore holds for every state that agrees on those fields.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import cached_property, lru_cache
from typing import Any, Generic, NamedTuple, NoReturn, TypeVar

from ....models.language import Cluster, ModelError, Process, Protocol
from ....models.semantics import System
from ....models.semantics.state import Locals
from .numbering import Numbering

T = TypeVar("T")

Observation = tuple[int, ...]
"""The number of each node's view, then that of the ghost fields."""


class NodeView(NamedTuple):
    """What a property can see of the node with this number."""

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
def _without_fields(cls: type[Any]) -> type[Any]:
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


class _Parts(dict[int, int]):
    """The number of the projection of each view, or of each value of the ghost fields."""

    def __init__(self, project: Callable[[int], Any]) -> None:
        self._project = project
        self._numbers: Numbering[Any] = Numbering()

    def __missing__(self, whole: int) -> int:
        number = self[whole] = self._numbers[self._project(whole)]
        return number


class Projection(dict[Observation, int]):
    """A number for each observation, which is equal for those that agree on the fields in `names`."""

    def __init__(self, owner: Projections, names: frozenset[str]) -> None:
        self.names = names
        self._owner = owner
        shape = owner.shape
        fields = [*(shape.shapes[ref.cluster].fields for ref in shape.refs), shape.fields]
        self._kept = [[(at, each.name) for at, each in enumerate(own) if each.name in names] for own in fields]
        self.of_view = _Parts(self._project_view)
        self._of_ghosts = _Parts(lambda ghosts: tuple([owner.ghosts.listed[ghosts][at] for at, _ in self._kept[-1]]))
        self._numbers: Numbering[Observation] = Numbering()
        self._processes: dict[int, Process] = {}

    def _project_view(self, view: int) -> tuple[Any, ...]:
        number, fields, is_down = self._owner.views.listed[view]
        return number, is_down, *[fields[at] for at, _ in self._kept[number]]

    def __missing__(self, observation: Observation) -> int:
        parts = (*map(self.of_view.__getitem__, observation[:-1]), self._of_ghosts[observation[-1]])
        number = self[observation] = self._numbers[parts]
        return number

    def process(self, view: int) -> Process:
        """Return a process for methods that only read it."""
        process = self._processes.get(part := self.of_view[view])
        if process is None:
            process = self._processes[part] = self.new_process(view)
        return process

    def new_process(self, view: int) -> Process:
        """Return a process for a method that may change it."""
        shape, (number, fields, is_down) = self._owner.shape, self._owner.views.listed[view]
        cluster = shape.refs[number].cluster
        process: Process = object.__new__(_without_fields(shape.classes[cluster]))
        fields = shape.converters[cluster].thaw(fields)
        vars(process).update([(name, fields[at]) for at, name in self._kept[number]])
        process._seat = self._owner.seats[number][is_down]
        return process

    def protocol(self, processes: list[Process], ghosts: int) -> Protocol:
        """Return a protocol with these processes and ghost fields."""
        owner = self._owner
        protocol: Protocol = object.__new__(_without_fields(type(owner.shape.protocol)))
        members, fields = vars(protocol), owner.shape.converters[""].thaw(owner.ghosts.listed[ghosts])
        members.update(owner.settings)
        for name, numbers in owner.clusters.items():
            members[name] = Cluster(processes[numbers])
        for at, name in self._kept[-1]:
            members[name] = fields[at]
        return protocol


class ProjectedView:
    """An observation as objects. Like a `View`, it can be given to `Property.argument`."""

    def __init__(self, projection: Projection, observation: Observation) -> None:
        self._projection = projection
        self._ghosts = observation[-1]
        self.processes = [*map(projection.process, observation[:-1])]

    @cached_property
    def protocol(self) -> Protocol:
        """The protocol object."""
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
            result = self._run(lambda each: self._function(ProjectedView(each, observation)))
            self._results[self._projection[observation]] = result
        return result

    def of_step(self, before: Observation, after: Observation) -> T:
        """Return the result for the observations before and after a step."""
        projection = self._projection
        result = self._results.get((projection[before], projection[after]))
        if result is None:
            result = self._run(lambda each: self._function(ProjectedView(each, before), ProjectedView(each, after)))
            self._results[self._projection[before], self._projection[after]] = result
        return result

    def of_process(self, view: int) -> T:
        """Return the result for a function of one process, which it may change."""
        result = self._results.get(self._projection.of_view[view])
        if result is None:
            result = self._run(lambda each: self._function(each.new_process(view)))
            self._results[self._projection.of_view[view]] = result
        return result

    def _run(self, attempt: Callable[[Projection], T]) -> T:
        while True:
            try:
                return attempt(self._projection)
            except _Unread as unread:
                if unread.args[0] in self._projection.names:
                    raise ModelError("failed-model", f"a method has deleted the field {unread.args[0]}") from None
                self._projection = self._projections[self._projection.names | {unread.args[0]}]
                self._results.clear()
