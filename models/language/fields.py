"""Field declarations and storage classes."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import Enum
from typing import TYPE_CHECKING, Any, cast

from .errors import ModelError
from .values import Map, MapDefault


class StorageClass(Enum):
    """The storage class of a field, which determines whether it survives a crash."""

    DURABLE = "durable"
    VOLATILE = "volatile"
    GHOST = "ghost"
    SHARED = "shared"


FIELD_WATCHER = "_field_watcher"
"""The attribute of an object whose fields are hidden, as `semantics/hidden_fields.py` describes."""


@dataclass(frozen=True)
class FieldDeclaration:
    """A field declaration: its initial value and storage class."""

    default: object
    keeping: StorageClass

    if not TYPE_CHECKING:  # mypy would take every attribute of this type for a descriptor

        def __get__(self, instance: object, owner: type) -> object:
            """Ask for a field that an instance lacks, if it was made to find out what a method reads."""
            if watcher := getattr(instance, FIELD_WATCHER, None):
                return watcher.read_declared(self)
            return self

    def __set_name__(self, owner: type, name: str) -> None:
        """Let a step assign `every(...)` to a map. Other fields stay plain attributes, which are faster to use."""
        if isinstance(self.default, Map | MapDefault | dict):
            setattr(owner, name, MapDeclaration(self.default, self.keeping, name))


@dataclass(frozen=True)
class MapDeclaration(FieldDeclaration):
    """The declaration of a map or dict, which gives an assigned `every(...)` the keys of the field."""

    name: str

    if not TYPE_CHECKING:

        def __get__(self, instance: object, owner: type) -> object:
            try:
                return instance.__dict__[self.name]
            except AttributeError, KeyError:
                if hasattr(instance, "_copy_field") and not getattr(instance, FIELD_WATCHER, None):
                    return instance._copy_field(self.name)  # see `semantics.lazy_copies`
                return super().__get__(instance, owner)

        def __set__(self, instance: object, value: object) -> None:
            if isinstance(value, MapDefault):
                value = instance._fill_map(self.name, value)
            instance.__dict__[self.name] = value


def durable[T](default: T) -> T:
    """Declare a process field that starts at `default` and survives a crash."""
    return cast(T, FieldDeclaration(default, StorageClass.DURABLE))


def volatile[T](default: T) -> T:
    """Declare a process field that a crash resets to `default`."""
    return cast(T, FieldDeclaration(default, StorageClass.VOLATILE))


def ghost[T](default: T) -> T:
    """Declare a history variable for properties. It survives crashes, and no guard or message may depend on it."""
    return cast(T, FieldDeclaration(default, StorageClass.GHOST))


def shared[T](default: T) -> T:
    """Declare a global field of the protocol, which belongs to no process."""
    return cast(T, FieldDeclaration(default, StorageClass.SHARED))


@dataclass(frozen=True)
class ParameterDescriptor:
    """The descriptor created by `parameter`, which reads the protocol parameter `name`."""

    name: str

    def __get__(self, process: Any, owner: type) -> Any:
        """Return the parameter's value, or the descriptor when accessed on a class."""
        return self if process is None else process._seat.parameters[self.name]

    def __set__(self, process: object, value: object) -> None:
        raise AttributeError(f"the parameter {self.name} is read-only")


def parameter(name: str) -> Any:
    """Declare a read-only process attribute with the value of the protocol parameter `name`.

    `quorum: int = parameter("quorum")` can be read in any expression and is not part of the state. The parameter may be
    an int, a bool, an enum member or a cluster size.
    """
    if type(name) is not str:
        raise ModelError(
            "parameter-name",
            f"parameter() expects the name of a protocol parameter, got {name!r}",
            instead='write the name in quotes: quorum: int = parameter("quorum")',
        )
    return ParameterDescriptor(name)


class Declarations[T]:
    """A class attribute that is computed on each access, so that a later assignment to the class takes effect."""

    def __init__(self, collect: Callable[[Any], T]) -> None:
        self._collect = collect

    def __get__(self, instance: object, owner: type) -> T:
        return self._collect(owner)


def declared_as[T](cls: type, kind: type[T]) -> dict[str, T]:
    """Return the attributes of one kind, base classes first. A redeclared one follows the method resolution order."""
    return {
        name: member
        for base in reversed(cls.__mro__)
        for name, member in vars(base).items()
        if isinstance(member, kind)
    }


def reject_reserved_names(cls: type, base: type, names: Iterable[str]) -> None:
    """Raise `ModelError` if a field would shadow an attribute of `base`."""
    for name in names:
        if hasattr(base, name) or name in base.__annotations__:
            raise ModelError(
                "reserved-name",
                f"{cls.__name__}.{name} uses a reserved name",
                because=f"{base.__name__} already defines {name}",
                instead="give the field another name",
            )
