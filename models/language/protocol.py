"""A protocol: clusters of processes, shared state, a network, faults, parameters and properties."""

from __future__ import annotations

import sys
import typing
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from types import GenericAlias
from typing import Any, ClassVar, Self, cast

from .bytecode import reject_stale_modules
from .errors import ModelError, place_of, place_of_attribute, suggest_names
from .faults import Clocks, Crash, Fault
from .fields import (
    Declarations,
    FieldDeclaration,
    ParameterDescriptor,
    StorageClass,
    declared_as,
    reject_reserved_names,
)
from .hints import annotated_names, is_class_variable, type_hints
from .inheritance import expand_members, merge_property_lists, reject_unsuited_properties
from .limits import take_kind_declarations
from .memo import remember
from .networks import Bag, Fifo, Network
from .never import NeverInvariant
from .parameter_constraints import add_tied_bounds, validate_parameters
from .parameters import without_derived
from .process import Process
from .sizes import Size, Sizes, sizes_by_name
from .temporal import is_fairness_setting
from .values import Ref

Faults = tuple[Fault | Clocks, ...]
"""The type of `Protocol.faults`. Use this annotation to let subclasses declare other faults."""

Invariants = tuple[Callable[[Any], bool], ...]
"""The type of `Protocol.invariants` and `Protocol.lemmas`: predicates over one state."""

StepInvariants = tuple[Callable[[Any, Any], bool], ...]
"""The type of `Protocol.step_invariants`: predicates over the states before and after a step."""


@dataclass(frozen=True)
class ClusterSize:
    """The default size of a cluster, as created by `cluster`."""

    default: int


def cluster(size: int) -> Cluster[Any]:
    """Declare a group of `size` interchangeable processes: `servers: Cluster[Server] = cluster(3)`."""
    if type(size) is not int:
        raise ModelError(
            "cluster-size",
            f"cluster() expects a number of processes, got {size!r}",
            instead="write the default size, such as cluster(3); -p can override it",
        )
    return cast("Cluster[Any]", ClusterSize(size))


class Cluster[P: Process]:
    """The processes of a cluster in one state. It supports iteration, `len` and indexing by identity.

    Indexing with an identity from another cluster is a model error.
    """

    def __init__(self, processes: Sequence[P]) -> None:
        self._processes = tuple(processes)

    def __iter__(self) -> Iterator[P]:
        return iter(self._processes)

    def __len__(self) -> int:
        return len(self._processes)

    def __getitem__(self, process: Ref[Any]) -> P:
        member = self._processes[process.index] if process.index < len(self._processes) else None
        if member is None or member.id is not process:
            raise LookupError(f"{process} is not in this cluster")
        return member


class _JoinedClusters[P: Process](Cluster[P]):
    """The processes of several clusters."""

    def __getitem__(self, process: Ref[Any]) -> P:
        for member in self._processes:
            if member.id is process:
                return member
        raise LookupError(f"{process} is not in these clusters")


class ProcessesOf[P: Process]:
    """A class attribute of a protocol that gives the processes of a class, whatever their clusters are called."""

    def __init__(self, cls: type[P]) -> None:
        self.cls: type[Process] = cls

    def __get__(self, protocol: Protocol | None, owner: type[Protocol]) -> Cluster[P]:
        if protocol is None:
            return cast("Cluster[P]", self)
        # Annotations cannot be read here: while two versions are compared, the module of neither is installed.
        clusters = remember((ProcessesOf, owner), lambda: owner._clusters)
        processes = [process for name in clusters for process in getattr(protocol, name)]
        return _JoinedClusters([cast("P", process) for process in processes if isinstance(process, self.cls)])


class Has[Interface](typing.Protocol):
    """The argument type of a reusable property: a state in which some processes implement the interface `I`."""

    @property
    def members(self) -> tuple[Interface, ...]:
        """The processes that implement the interface."""
        ...


class Member(typing.Protocol):
    """The interface that every process implements, which consists of its identity."""

    @property
    def id(self) -> Ref[Any]:
        """The identity of this process."""
        ...


class Sent[M](typing.NamedTuple):
    """A sent message with its sender and receiver."""

    sender: Ref[Any]
    to: Ref[Any]
    message: M


class Protocol:
    """The base class of models. An instance, such as `Raft(servers=3, terms=2)`, fixes the parameters.

    Annotated class attributes declare parameters (`terms: int = 2`), clusters (`servers: Cluster[Server] = cluster(3)`)
    and global fields (`shared(...)`, `ghost(...)`). The constructor takes parameters and cluster sizes as keywords.

    `network` and `faults` describe the environment, and `invariants`, `step_invariants` and `lemmas` list properties.
    Annotate them as `Network`, `Faults`, `Invariants` or `StepInvariants` so that a subclass can replace them. `sizes`
    lists named parameter presets, and `fairness`, annotated as `Fairness`, the assumptions of temporal properties.

    Raises: `ModelError` for an unknown parameter, a value outside its domain, or a violated `@fits` constraint (code
    `does-not-fit`).
    """

    network: Network = Bag()
    faults: Faults = ()
    invariants: Invariants = ()
    step_invariants: StepInvariants = ()
    lemmas: Invariants = ()
    sizes: Sizes = ()

    _declared = Declarations(lambda cls: declared_as(cls, FieldDeclaration))
    _clusters = Declarations(lambda cls: {name: size.default for name, size in declared_as(cls, ClusterSize).items()})
    _defaults = Declarations(lambda cls: {name: getattr(cls, name) for name in cls._parameter_names})
    _parameter_names: ClassVar[tuple[str, ...]] = ()
    _as_written: ClassVar[object] = None
    _source_verified: ClassVar[bool] = False
    _explicit: frozenset[str] = frozenset()
    _sent: frozenset[tuple[Ref[Any], Ref[Any], object]]
    _held: Callable[[int], frozenset[tuple[Ref[Any], Ref[Any], object]]]
    _domain: Callable[[type], tuple[Any, ...]]

    parameters: Mapping[str, Any]

    def __init_subclass__(cls) -> None:
        reject_reserved_names(
            cls, Protocol, [k for k, v in vars(cls).items() if isinstance(v, FieldDeclaration | ClusterSize)]
        )
        _reject_parameter_descriptors(cls)
        merge_property_lists(cls)
        cls._source_verified = False
        lineage = [base for base in reversed(cls.__mro__) if issubclass(base, Protocol) and base is not Protocol]
        cls._parameter_names = tuple(dict.fromkeys(name for base in lineage for name in _own_parameters(base)))
        take_kind_declarations(cls)
        expand_members(cls)
        cls._as_written = _declarations(cls)
        _reject_volatile_fields(cls)

    def __init__(self, /, **parameters: object) -> None:
        if not self._source_verified:
            reject_stale_modules()
            reject_unsuited_properties(type(self))
            type(self)._source_verified = True
        known = {**self._clusters, **self._defaults}
        for name in parameters:
            if name not in known:
                raise _unknown_parameter_error(type(self), name, list(known))
        self.parameters = validate_parameters(type(self), {**known, **parameters})
        self._explicit = frozenset(parameters)
        for name in self._defaults:
            setattr(self, name, self.parameters[name])

    @classmethod
    def sized(cls, name: str, **parameters: object) -> Self:
        """Instantiate a named size, overridden by `parameters`. Raise `ModelError` if either is invalid."""
        return cls(**{**cls.size_named(name).parameters, **parameters})

    @classmethod
    def size_named(cls, name: str) -> Size:
        """Return the size with this name. Raise `ModelError` if there is none."""
        by_name = sizes_by_name(cls)
        if name not in by_name:
            raise ModelError(
                "unknown-size", f"{cls.__name__} has no size {name}", instead=suggest_names(name, list(by_name))
            )
        return by_name[name]

    def with_parameters(self, /, **parameters: object) -> Self:
        """Return a copy with some parameters changed. Derived parameters are recomputed unless overridden.

        Raises: `ModelError` for invalid parameters.
        """
        other = type(self)(**{**without_derived(type(self), self.parameters), **parameters})
        other._explicit = self._explicit.union(parameters)
        return other

    @classmethod
    def with_process(cls, process: type[Process]) -> type[Self]:
        """Return a subclass with a candidate change to one process class: `Raft.with_process(EagerServer)`.

        `process` replaces its base class in every cluster of that class.

        Raises: `ModelError` unless it extends exactly one of the protocol's process classes.
        """
        return cast("type[Self]", _cached_subclass(cls, process))

    @classmethod
    def with_network(cls, network: Network) -> type[Self]:
        """Return a subclass of the same name with another network: `Raft.with_network(MessageSet())`."""
        return cast("type[Self]", _cached_subclass(cls, network))

    def __reduce__(self) -> tuple[Any, ...]:
        # Pickle cannot look up a generated class by name.
        cls = type(self)
        return _unpickle_protocol, (source_class(cls), _changes(cls)), vars(self)

    def domain[T](self, of: type[T]) -> tuple[T, ...]:
        """Return all values of a field type, or all identities of a `Process` class, in a fixed order.

        For example, `self.domain(frozenset[Acceptor])` returns all subsets, smallest first.

        Raises: `ModelError` (code `input-limit`) if there are too many values to enumerate.
        """
        return self._domain(of)

    def sent[M](self, kind: type[M], *, correct_only: bool = False) -> frozenset[Sent[M]]:
        """Return all messages of this class sent so far. Use it in properties and history methods, not in guards.

        The messages of Byzantine processes are not recorded. A protocol with that fault must acknowledge this with
        `correct_only=True`.
        """
        return frozenset(Sent(s, to, m) for s, to, m in self._sent if isinstance(m, kind))

    def under_way[M](self, kind: type[M], *, skip: int = 0, correct_only: bool = False) -> frozenset[Sent[M]]:
        """Return the distinct in-flight messages of this class, for use in properties and history methods.

        Unlike `sent`, this adds nothing to the state. On a `Fifo` it covers all queues, and on a `MessageSet` it equals
        `sent`. `skip`, a literal, leaves out the first messages of each `Fifo` queue, whatever their class: with
        `skip=1`, the result has the messages that wait behind another. `correct_only` is as for `sent`.
        """
        if skip and not isinstance(self.network, Fifo):
            raise ModelError("no-queues", "under_way(..., skip=...) needs a Fifo network", instead="remove skip")
        return frozenset(Sent(s, to, m) for s, to, m in self._held(skip) if isinstance(m, kind))


# `type_hints` evaluates the annotations of every base on each call, and these would be most of that work.
Protocol.__annotations__.update({name: object for name in Protocol.__annotations__ if name.startswith("_")})


def _declarations(cls: type[Protocol]) -> object:
    return cls._declared, cls._clusters, cls._defaults, cls.network, cls.faults


def is_reassigned(cls: type[Protocol]) -> bool:
    """Return whether a declaration of a protocol or of its processes was assigned after its class statement."""
    processes = cluster_classes(cls).values()
    return cls._as_written != _declarations(cls) or any(
        process._as_written != process._declared for process in processes
    )


def reject_assignments(protocol: Protocol) -> None:
    """Raise `ModelError` for an assignment to a declaration that no engine, or only one, would see."""
    cls = type(protocol)
    _reject_volatile_fields(cls)
    for name in cls._clusters:
        if not isinstance(getattr(cls, name), ClusterSize):
            what = f"{cls.__name__}.{name} is a cluster, but is set to {getattr(cls, name)!r}"
            place = place_of_attribute(cls, name)
            raise ModelError("assigned-declaration", what, place=place, instead="write the size as cluster(...)")
    for name, value in vars(protocol).items():
        if name in cls._parameter_names and value == protocol.parameters[name]:
            continue
        if name != "parameters" and not name.startswith("_") and hasattr(cls, name):
            raise ModelError(
                "assigned-declaration",
                f"{name} is assigned on an instance of {cls.__name__}",
                place=place_of_attribute(cls, name),
                because="a model is checked as its class and the arguments of its constructor define it",
                instead="pass it to the constructor if it is a parameter, and otherwise declare it in a subclass",
            )


def explicit_parameters(protocol: Protocol) -> frozenset[str]:
    """Return the parameter names passed to the constructor, set by `sized`, or changed by `with_parameters`."""
    return protocol._explicit


def with_explicit(protocol: Protocol, names: Iterable[str]) -> Protocol:
    """Return a copy in which exactly these parameters count as set by the user."""
    other = as_instance_of(type(protocol), protocol)
    other._explicit = frozenset(names)
    return other


def try_parameters(protocol: Protocol, values: Mapping[str, object], raisable: Collection[str] = ()) -> Protocol | None:
    """Return a copy with these values, or None if a parameter's domain or a `@fits` method forbids them.

    The `raisable` bounds rise too, as far as a `@fits` method needs.
    """
    if raisable:
        values = add_tied_bounds(type(protocol), protocol.parameters, values, raisable)
    try:
        return protocol.with_parameters(**values)
    except ModelError:
        return None


def with_never(cls: type[Protocol], never: NeverInvariant) -> type[Protocol]:
    """Return a subclass with an extra invariant named `str(never)`. Raise `ModelError` on a syntax error."""
    return _cached_subclass(cls, never)


class Extension(ABC):
    """A hashable and picklable source of new members for a protocol."""

    @abstractmethod
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        """Return the body of a subclass of `cls`."""


def with_extension(cls: type[Protocol], extension: Extension) -> type[Protocol]:
    """Return a subclass of the same name with the members of an extension."""
    return _cached_subclass(cls, extension)


def as_instance_of(cls: type[Protocol], protocol: Protocol) -> Protocol:
    """Return an instance of a generated subclass with the same parameters, of which the same ones are explicit."""
    other = cls.__new__(cls)
    vars(other).update(vars(protocol))
    return other


def cluster_classes(cls: type[Protocol]) -> dict[str, type[Process]]:
    """Map each cluster name to its process class. Raise `ModelError` for a missing or unresolved annotation."""
    try:
        hints = type_hints(cls)
    except NameError as error:
        raise ModelError(
            "unknown-name",
            f"an annotation of {cls.__name__} names {error.name}, which is not defined",
            place=place_of(cls),
            instead="define it or import it, at the top of the file",
        ) from error
    by_cluster = {}
    for name in cls._clusters:
        if typing.get_origin(hints.get(name)) is not Cluster:
            raise ModelError(
                "cluster-type",
                f"{cls.__name__}.{name} does not declare its process class",
                place=place_of(cls),
                instead=f"declare it as {name}: Cluster[Server] = cluster(3)",
            )
        process = typing.get_args(hints[name])[0]
        if not (isinstance(process, type) and issubclass(process, Process)):
            raise _no_process_error(cls, name, process)
        by_cluster[name] = process
    return by_cluster


def _no_process_error(cls: type[Protocol], name: str, member: object) -> ModelError:
    advice = "name a subclass of Process"
    if isinstance(member, type):
        for base in member.__mro__:
            if base.__module__.startswith(f"{__package__}."):
                advice = f"{base.__name__} here is the built-in one; if you mean your own, import it after `import *`"
                break
    what = f"{cls.__name__}.{name} is a cluster of {getattr(member, '__name__', member)}, which is no process"
    return ModelError("cluster-type", what, place=place_of_attribute(cls, name), instead=advice)


_Change = type[Process] | Network | NeverInvariant | Extension
"""A modification of a protocol: a replacement process or network, an ad hoc invariant, or members for a proof."""

_SUBCLASSES: dict[tuple[type[Protocol], _Change], type[Protocol]] = {}
"""The generated subclasses, cached so that the same change always gives the same class."""


def _cached_subclass(cls: type[Protocol], change: _Change) -> type[Protocol]:
    key = cls, change
    if key not in _SUBCLASSES:
        _SUBCLASSES[key] = _create_subclass(cls, change)
    return _SUBCLASSES[key]


def _create_subclass(cls: type[Protocol], change: _Change) -> type[Protocol]:
    match change:
        case type():
            return _with_process(cls, change)
        case Extension():
            return type(cls.__name__, (cls,), {**change.members(cls), **_source_of(cls), "_change": change})
        case NeverInvariant():
            asked = change.invariant(model_globals(cls))
            return type(cls.__name__, (cls,), {**_source_of(cls), str(change): asked, "_change": change})
    return type(cls.__name__, (cls,), {**_source_of(cls), "network": change, "_change": change})


def model_globals(cls: type[Protocol]) -> dict[str, Any]:
    """Merge the module globals of a protocol and its processes. The most derived class wins a conflict."""
    classes = (*cls.__mro__, *(base for process in cluster_classes(cls).values() for base in process.__mro__))
    models = [owner.__module__ for owner in classes if issubclass(owner, Protocol | Process)]
    modules = [name for name in dict.fromkeys(models) if name not in (__name__, Process.__module__)]
    return {name: value for module in reversed(modules) for name, value in vars(sys.modules[module]).items()}


def _with_process(cls: type[Protocol], process: type[Process]) -> type[Protocol]:
    clusters = _clusters_of_bases(cls, process)
    made = {
        # Source lookups for the generated class resolve to the replacement process.
        **_source_of(process),
        "__annotations__": {name: GenericAlias(Cluster, process) for name in clusters},
        "_change": process,
    }
    return type(f"{cls.__name__}With{process.__name__}", (cls,), made)


def _source_of(cls: type) -> dict[str, object]:
    """Return the attributes that give a generated class the source location and docstring of `cls`."""
    return {"__doc__": cls.__doc__, "__module__": cls.__module__, "__qualname__": cls.__qualname__}


def _changes(cls: type[Protocol]) -> tuple[_Change, ...]:
    """Return the changes applied to a protocol, oldest first."""
    change: _Change | None = vars(cls).get("_change")
    return () if change is None else (*_changes(cls.__bases__[0]), change)


def substituted_processes(cls: type[Protocol]) -> tuple[type[Process], ...]:
    """Return the process classes substituted by `with_process`, oldest first."""
    return tuple(change for change in _changes(cls) if isinstance(change, type))


def source_class(cls: type[Protocol]) -> type[Protocol]:
    """Return the class as defined in source, before any generated subclasses."""
    return cls.__mro__[len(_changes(cls))]


def _unpickle_protocol(cls: type[Protocol], changes: Iterable[_Change]) -> Protocol:
    """Recreate a pickled protocol. Pickle restores its attributes afterwards."""
    for change in changes:
        cls = _cached_subclass(cls, change)
    return cls.__new__(cls)


def _clusters_of_bases(cls: type[Protocol], process: type[Process]) -> list[str]:
    """Return the clusters whose class `process` extends. Raise `ModelError` unless that class is unique."""
    classes = cluster_classes(cls)
    bases = {known for known in classes.values() if known in process.__mro__[1:]}
    # Only the most derived base is replaced.
    nearest = {base for base in bases if not any(other is not base and issubclass(other, base) for other in bases)}
    clusters = {name: known for name, known in classes.items() if known in nearest}
    if len(nearest) == 1:
        return list(clusters)
    if clusters:
        what = f"{process.__name__} extends processes of several clusters of {cls.__name__}: {', '.join(clusters)}"
        advice = (
            f"say which: class Candidate({cls.__name__}): {next(iter(clusters))}: Cluster[{process.__name__}] = ..."
        )
    else:
        what = f"{process.__name__} extends no process of {cls.__name__}"
        # Suggest the most closely related class first.
        known = sorted(set(classes.values()), key=lambda known: -len({*known.__mro__} & {*process.__mro__}))
        written_out = " or ".join(f"class Candidate({process_class.__name__})" for process_class in known)
        advice = f"extend an existing class: {written_out or f'class Candidate({cls.__name__})'}"
    because = "a candidate change replaces the process class that it extends"
    raise ModelError("no-place-for-process", what, place=place_of(process), because=because, instead=advice)


def _reject_parameter_descriptors(cls: type[Protocol]) -> None:
    for name, value in vars(cls).items():
        if isinstance(value, ParameterDescriptor):
            raise ModelError(
                "parameter-in-protocol",
                f"{cls.__name__}.{name} is declared with parameter(...), which is only for processes",
                instead=f"declare it with a default value: {name}: int = 2",
            )


def _reject_volatile_fields(cls: type[Protocol]) -> None:
    """Reject a field of the protocol that promises to be reset by a crash, since no crash would reset it."""
    if not (isinstance(cls.faults, tuple | list) and any(isinstance(fault, Crash) for fault in cls.faults)):
        return
    for name, declared in cls._declared.items():
        if declared.keeping is StorageClass.VOLATILE:
            raise ModelError(
                "storage-class",
                f"{cls.__name__}.{name} is declared with volatile(...) in a protocol",
                place=place_of_attribute(cls, name),
                because="a crash resets only the fields of the process that crashes",
                instead="move it to a process, or declare it with shared(...) if it survives crashes",
            )


_SETTINGS = {"network", "faults", "invariants", "step_invariants", "lemmas", "sizes", "parameters"}


def _own_parameters(cls: type[Protocol]) -> list[str]:
    return [
        name
        for name in annotated_names(cls)
        if name in vars(cls)
        and not name.startswith("_")
        and not is_class_variable(cls, name)
        and not isinstance(vars(cls)[name], FieldDeclaration | ClusterSize)
        and name not in _SETTINGS
        and not is_fairness_setting(name, vars(cls)[name])
    ]


def _unknown_parameter_error(model: type[Protocol], name: str, known: list[str]) -> ModelError:
    return ModelError(
        "unknown-parameter",
        f"{model.__name__} has no parameter {name}",
        instead=suggest_names(name, known),
    )
