"""The symbol table of a model, and attribute lookup in its classes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from types import FunctionType

from ....models.language import Process, Protocol
from ....models.language.disks import disk_fields
from ....models.language.fields import StorageClass
from ....models.language.sources import function_of
from ... import ir


@dataclass(frozen=True)
class FieldInfo:
    """The type, storage class and annotation of a field."""

    type: ir.Type
    keeping: StorageClass
    hint: object


@dataclass(frozen=True)
class ParameterBinding:
    """A process attribute that is bound to a protocol parameter."""

    type: ir.Type
    parameter: str


@dataclass(frozen=True)
class SymbolTable:
    """A protocol's parameters, clusters, fields and handled messages.

    `bindings` maps each process class to its parameter attributes.
    """

    protocol: type[Protocol]
    settings: Mapping[str, ir.Type]
    clusters: Mapping[str, type[Process]]
    fields: Mapping[type, Mapping[str, FieldInfo]]
    handled: Mapping[type, frozenset[type]]
    bindings: Mapping[type, Mapping[str, ParameterBinding]]
    asks_lost_writes: bool = False

    @property
    def processes(self) -> tuple[type[Process], ...]:
        """The distinct process classes of all clusters."""
        return tuple(dict.fromkeys(self.clusters.values()))

    def disk_fields(self, cls: type) -> dict[str, FieldInfo]:
        """Return the ghost fields that disk faults add to a class. Lemmas read them to describe a backup."""
        if not issubclass(cls, Process):
            return {}
        disk, own = disk_fields(self.protocol, cls, self.asks_lost_writes), self.fields[cls]
        copies = {copy: own[name] for name, copy in disk.copies.items() if name in own}
        return copies | dict.fromkeys(disk.flags, FieldInfo(ir.Bool(), StorageClass.GHOST, bool))

    def clusters_of(self, classes: tuple[type[Process], ...]) -> tuple[str, ...]:
        """Return the clusters whose process class is one of these or a subclass."""
        return tuple(name for name, cls in self.clusters.items() if issubclass(cls, classes))

    def clusters_providing(self, names: tuple[str, ...]) -> tuple[str, ...]:
        """Return the clusters whose processes have all these fields and methods."""
        return tuple(c for c, cls in self.clusters.items() if all(hasattr(cls, name) for name in names))

    def class_of(self, owner: ir.ProcessT | ir.ProtocolT) -> tuple[type, ...]:
        """Return the possible concrete classes of a receiver."""
        return owner.classes if isinstance(owner, ir.ProcessT) else (self.protocol,)

    def names(self, cls: type) -> list[str]:
        """Return the public attribute names of a process or protocol class."""
        fields = list(self.fields.get(cls, {}))
        own = [n for c in cls.__mro__ for n, v in vars(c).items() if isinstance(v, FunctionType | property)]
        extra = (
            [*self.settings, *self.clusters] if cls is self.protocol else [*self.bindings.get(cls, {}), "id", "peers"]
        )
        return [n for n in dict.fromkeys(fields + own + extra) if not n.startswith("_")]


def find_method(cls: type, name: str, after: type | None = None) -> tuple[FunctionType, type] | None:
    """Return a method or property getter and its defining class. With `after`, search as `super()` does there."""
    order = cls.__mro__ if after is None else cls.__mro__[cls.__mro__.index(after) + 1 :]
    base = next((base for base in order if name in vars(base)), object)
    attribute = vars(base).get(name)
    if type(attribute) is property:
        attribute = function_of(attribute)
    return (attribute, base) if isinstance(attribute, FunctionType) else None


def defining_class(cls: type, name: str) -> type:
    """Return the class in which Python finds an attribute, or `cls` if there is none."""
    for base in cls.__mro__:
        if name in base.__dict__:
            return base
    return cls


def is_property(cls: type, name: str) -> bool:
    """Return whether an attribute of a class is a plain property."""
    return type(vars(defining_class(cls, name)).get(name)) is property


def is_builtin(classes: tuple[type, ...], name: str) -> bool:
    """Return whether all these classes inherit an attribute from `Process` without overriding it."""
    return all(defining_class(cls, name) is Process for cls in classes)


def user_classes(cls: type) -> list[type]:
    """Return a class and its bases, except those of Python and of the modelling language."""
    language = Process.__module__.rpartition(".")[0]
    python = ("builtins", "enum", "typing", "abc", "collections.abc")
    return [base for base in cls.__mro__ if base.__module__ not in python and not base.__module__.startswith(language)]


def subclasses(cls: type) -> list[type]:
    """Return a class and all that derive from it."""
    direct: list[type] = cls.__subclasses__()
    return [cls, *(below for child in direct for below in subclasses(child))]
