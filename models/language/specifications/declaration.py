"""Read the declaration of a refinement: the specification's fields, its parameters, and the types that are replaced."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from enum import Enum
from types import FunctionType, GenericAlias
from typing import Any

from ..arithmetic import names_in
from ..decorators import REFINEMENT_PREFIX, MethodRole, methods_with_role
from ..domains import AtMost, Range
from ..enums import enum_members
from ..errors import ModelError, place_of, suggest_names
from ..hints import expand_aliases, own_attributes
from ..parameters import Derived
from ..process import Process
from ..protocol import Protocol
from ..records import is_record_like, record_fields
from ..sources import function_of, nested_code
from ..values import Ref, Symbol
from .scope import GeneratedScope, evaluate_hints
from .state import Field, Specification, mutable_depth, walk_types


class RefinementReader:
    """The reader of `@refines(spec, **types)` on a `mapping` in the body of `model`. Raises: `ModelError`."""

    def __init__(self, model: type[Protocol], spec: Any, types: Mapping[str, Any], mapping: FunctionType) -> None:
        self._model, self._cls, self._mapping = model, spec, mapping
        if spec._clusters:
            what = f"{spec.__name__} has processes, which a specification cannot have"
            raise self.error(what, "keep their state in shared fields, such as a Map from a Symbol class")
        if not spec._declared:
            raise self.error(f"{spec.__name__} has no fields", "declare its state with shared(...)")
        self._replaced = dict(self._read_replacement(name, hint) for name, hint in types.items())
        hints = evaluate_hints(spec)
        for name in spec._declared.keys() - hints.keys():
            raise self.error(f"the field {spec.__name__}.{name} has no annotation", f"write {name}: bool = ...")
        own = {name: declared for name, declared in spec._declared.items() if not name.startswith(REFINEMENT_PREFIX)}
        fields = {name: Field(hints[name], declared.default) for name, declared in own.items()}
        parameters = {name: name for name in spec._parameter_names}
        scope = GeneratedScope(model.__module__, place_of(mapping))
        self.spec = Specification(spec, fields, parameters, self._read_parameter, self._replaced, scope)
        self._check_types()

    def error(self, what: str, advice: str, because: str = "") -> ModelError:
        """Return an error at the mapping."""
        return ModelError("refinement", what, place=place_of(self._mapping), because=because, instead=advice)

    def _read_replacement(self, name: str, hint: Any) -> tuple[type, Any]:
        modules = [sys.modules[base.__module__] for base in self._cls.__mro__ if base not in (Protocol, object)]
        known = {key: value for module in reversed(modules) for key, value in vars(module).items() if _is_type(value)}
        known |= {part.__name__: part for part in walk_types(*self._list_hints()) if _is_type(part)}
        if name not in known:
            what = f"{self._cls.__name__} has no Symbol class, Enum or record {name}"
            raise self.error(what, suggest_names(name, list(known)))
        own, hint = known[name], expand_aliases(hint)
        if isinstance(hint, type) and issubclass(hint, Process):
            hint = GenericAlias(Ref, hint)
        if issubclass(own, Enum):
            if not (isinstance(hint, type) and issubclass(hint, Enum)) or _list_members(hint) != _list_members(own):
                what = f"{name} can only be replaced by an Enum with the members {', '.join(_list_members(own))}"
                raise self.error(what, "leave the keyword out, and convert the values in the mapping")
        elif is_record_like(own):
            if not is_record_like(hint) or _describe_record(hint) != _describe_record(own):
                what = f"{name} can only be replaced by a record with {_describe_record(own)}"
                raise self.error(what, "leave the keyword out, and convert the values in the mapping")
        elif isinstance(hint, int | str) or hint in (int, str):
            raise self.error(f"{name}={hint!r} is not a finite type", f"write a type such as {name}=Ref[Server]")
        elif issubclass(own, Symbol) and mutable_depth(hint) is not None:
            what = f"{name} cannot stand for a type with a list, set, dict or Map in it"
            raise self.error(what, "use a record of tuples and frozensets")
        return own, hint

    def _list_hints(self) -> list[Any]:
        """Return the types of the fields, and of the arguments of steps."""
        cls = self._cls
        hints = [hint for name, hint in evaluate_hints(cls).items() if name in cls._declared]
        for name in (*methods_with_role(cls, MethodRole.ACTION), *methods_with_role(cls, MethodRole.INITIAL)):
            hints += evaluate_hints(getattr(cls, name)).values()
        return hints

    def _check_types(self) -> None:
        for own in [own for own, hint in self._replaced.items() if own is hint]:
            del self._replaced[own]
        for part in walk_types(*self._replaced.values()):
            if isinstance(part, type) and part in self._replaced:
                what = f"{part.__name__} is replaced, but is also a part of a replacement"
                raise self.error(what, "give the specification a type of its own")
        for part in walk_types(*self._list_hints(), *self._replaced):
            if _is_type(part):
                self._check_methods(part)
        for part in walk_types(*self._list_hints(), opaque=self._replaced):
            bounds: list[int | str] = []
            if isinstance(part, Range):
                bounds = [part.lo, part.hi]
            elif isinstance(part, AtMost):
                bounds = [part.length]
            elif isinstance(part, type) and issubclass(part, Symbol) and part not in self._replaced:
                bounds = [part.size]
            for name in (name for bound in bounds for name in names_in(bound)):
                if not self._is_shared(name):
                    raise self._missing_parameter(name, part)

    def _check_methods(self, cls: type) -> None:
        """Reject a method of a record or Enum that a replacement would change, or that would miss a replacement."""
        replaced = {own.__name__ for own in self._replaced}
        for name, method in _list_own_methods(cls):
            mentioned = {word for code in nested_code(method.__code__) for word in code.co_names}
            if cls in self._replaced or not replaced.isdisjoint(mentioned):
                what = f"the method {cls.__name__}.{name} uses a type that {self._mapping.__name__} replaces"
                raise ModelError("refinement", what, place=place_of(method), instead="make it a plain function")

    def _is_shared(self, name: str) -> bool:
        return name in self._model._clusters or name in self._model._parameter_names

    def _read_parameter(self, name: str, model: str) -> str:
        """Return the expression for a parameter of the specification, which never keeps a value of its own."""
        if name in self._model._clusters:
            return f"len({model}.{name})"
        if name in self._model._parameter_names:
            return f"{model}.{name}"
        for own, hint in self._replaced.items():
            if issubclass(own, Symbol) and own.size == name:
                return f"len({self.spec.list_values(hint, model)})"
        if isinstance(default := self._cls._defaults.get(name), Derived):
            return self.spec.write_bound(default.rule, model)
        raise self._missing_parameter(name, None)

    def _missing_parameter(self, name: str, user: object) -> ModelError:
        what = f"{self._model.__name__} lacks the parameter {name} of {self._cls.__name__}"
        default = self._cls._defaults.get(name, 2)
        declaration = f"{name}: {type(default).__name__} = {default}"
        if isinstance(default, int | Derived) and not isinstance(default, bool):
            declaration = f'{name}: int = derived("...") over its own parameters, or as {name}: int = {default}'
        advice = f"declare it in {self._model.__name__}, as {declaration}"
        if isinstance(user, type):
            advice = f"say what {user.__name__} stands for, as in {user.__name__}=Ref[Server]; or {advice}"
        return self.error(what, advice, "parameters are shared by name, so that a check raises them together")


def _list_members(cls: type[Enum]) -> list[str]:
    return [f"{member.name} = {member.value!r}" for member in enum_members(cls)]


def _describe_record(cls: type) -> str:
    """Return what the code of a specification can observe of a record, apart from its methods."""
    kind = " in a NamedTuple" if issubclass(cls, tuple) else ""
    return f"the fields {', '.join(record_fields(cls))}{kind}"


def _list_own_methods(cls: type) -> Iterator[tuple[str, FunctionType]]:
    """Yield the methods and properties that the user has written in a class or its bases."""
    for base in cls.__mro__:
        for name, member in own_attributes(base).items() if _is_type(base) else ():
            method = function_of(member)
            if method is not None and not name.startswith("__") and method.__module__ == base.__module__:
                yield name, method


def _is_type(value: object) -> bool:
    """Return whether a value is a class that a keyword of `@refines` can replace."""
    if not isinstance(value, type) or value.__module__.startswith((Protocol.__module__.rpartition(".")[0], "enum")):
        return False
    return issubclass(value, Symbol | Enum) or is_record_like(value)
