"""Read a sequential object: a plain class with a method for each request."""

from __future__ import annotations

import ast
import inspect
import typing
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, reduce
from operator import or_
from types import FunctionType, NoneType, UnionType
from typing import Any, ClassVar

from ..decorators import MethodRole, methods_with_role
from ..errors import ModelError, Place, place_of
from ..fields import FieldDeclaration, ParameterDescriptor
from ..hints import expand_aliases, own_attributes
from ..process import Process
from ..protocol import Protocol
from ..records import is_frozen_dataclass
from ..sources import function_of, nested_code
from ..values import Map, MapDefault
from .scope import evaluate_hints, locate, read_definition, visible_names
from .state import Field, list_parts, without_bounds

_EXAMPLE = "def get(self, m: Get) -> Found, where Get and Found are records"


@dataclass(frozen=True)
class Method:
    """An operation of the object, with the classes of its requests and the types of its answer and its choices."""

    function: FunctionType
    requests: tuple[type, ...]
    answer: Any
    choices: tuple[Any, ...] = ()


class SequentialObject:
    """The operations of a class, and the types of all their requests and answers. Raises: `ModelError`."""

    def __init__(self, cls: type) -> None:
        self.cls = cls
        if issubclass(cls, Protocol | Process) or any(methods_with_role(cls, role) for role in MethodRole):
            what = f"{cls.__name__} is not a plain class"
            advice = "write a class without a base class or decorated methods; to start with data, give fields defaults"
            raise _error(what, place_of(cls), advice)
        self.methods = list(self._list_methods())
        if not self.methods:
            raise _error(f"{cls.__name__} has no operation", place_of(cls), f"write a method such as {_EXAMPLE}")
        self.request_type = reduce(or_, self._index_requests())
        self.answer_type = self._unite_answers()
        self.has_choices = any(method.choices for method in self.methods)

    def _list_methods(self) -> Iterator[Method]:
        members = {name: member for base in reversed(self.cls.__mro__) for name, member in own_attributes(base).items()}
        for name, function in members.items():
            if name.startswith("_") or not isinstance(function, FunctionType):
                continue
            hints, parameters = (
                self._inherited_hints(name),
                function.__code__.co_varnames[1 : function.__code__.co_argcount],
            )
            requests = _list_members(hints.get(parameters[0])) if parameters else ()
            takes_request = bool(requests) and all(map(is_frozen_dataclass, requests)) and "return" in hints
            if takes_request and len(parameters) == 1:
                yield Method(function, requests, hints["return"])
            elif _is_called_by_others(name, members):
                continue  # a helper
            elif takes_request:
                yield Method(function, requests, hints["return"], _read_choices(function, parameters[1:], hints))
            elif not _mentions(function, name):
                what = f"{function.__qualname__} does not take one request and declare its answer"
                raise _error(what, place_of(function), f"write {_EXAMPLE}; start the name of a helper with _")

    def _inherited_hints(self, name: str) -> dict[str, Any]:
        hints: dict[str, Any] = {}
        for base in reversed(self.cls.__mro__):
            if isinstance(vars(base).get(name), FunctionType):
                hints |= evaluate_hints(vars(base)[name])
        return hints

    def _index_requests(self) -> dict[type, Method]:
        index: dict[type, Method] = {}
        for method in self.methods:
            for request in method.requests:
                if (other := index.setdefault(request, method)) is not method:
                    what = f"{other.function.__name__} and {method.function.__name__} both take {request.__name__}"
                    raise _error(what, place_of(method.function), "start the name of a helper with _")
        return index

    def _unite_answers(self) -> Any:
        """Return the type of all answers other than None, or None if there are no others."""
        kinds: dict[Any, Method] = {}
        for method in self.methods:
            if _is_unbounded(method.answer):
                what = f"the answer of {method.function.__qualname__} is not a finite domain"
                advice = 'bound it: Annotated[int, Range(0, "operations")], Annotated[list[Job], AtMost("operations")]'
                raise _error(what, place_of(method.function), advice)
            for kind in _list_members(method.answer):
                if kind not in (None, NoneType):
                    kinds.setdefault(kind, method)
        plain = [method for kind, method in kinds.items() if not is_frozen_dataclass(kind)]
        if plain and len(kinds) > 1:
            other = next((method for method in kinds.values() if method is not plain[0]), plain[0])
            what = f"{plain[0].function.__name__} and {other.function.__name__} have answers of different types"
            advice = "put each answer in a record, such as Found(value) and Swapped(succeeded); None needs none"
            raise _error(what, place_of(plain[0].function), advice)
        return reduce(or_, kinds) if kinds else None


@cache
def read_object(cls: type) -> SequentialObject:
    """Return the operations of a class. Raises: `ModelError`."""
    return SequentialObject(cls)


def _error(what: str, place: Place | None, advice: str) -> ModelError:
    return ModelError("sequential-object", what, place=place, instead=advice)


def _mentions(member: object, name: str) -> bool:
    function = function_of(member)
    return function is not None and any(name in code.co_names for code in nested_code(function.__code__))


def _is_called_by_others(name: str, members: Mapping[str, object]) -> bool:
    return any(_mentions(member, name) for other, member in members.items() if other != name)


def _read_choices(function: FunctionType, names: Sequence[str], hints: Mapping[str, Any]) -> tuple[Any, ...]:
    """Return the types of the parameters that follow the request."""
    for name in names:
        if name not in hints or _is_unbounded(hints[name]):
            what = f"the choice {name} of {function.__qualname__} has no finite domain"
            advice = f'write {name}: Annotated[int, Range(0, "operations")], or start the name of a helper with _'
            raise _error(what, place_of(function), advice)
    return tuple(hints[name] for name in names)


def _list_members(hint: Any) -> tuple[Any, ...]:
    return typing.get_args(hint) if typing.get_origin(hint) in (typing.Union, UnionType) else (hint,)


def _is_unbounded(hint: Any) -> bool:
    """Return whether a type has a number or sequence without a bound. The front end checks the fields of records."""
    if is_frozen_dataclass(hint):
        return False
    plain = without_bounds(hint)
    is_sequence = typing.get_origin(plain) is list or Ellipsis in typing.get_args(plain)
    if plain is hint and (is_sequence or plain in (int, str, float, bytes)):
        return True
    return any(map(_is_unbounded, list_parts(plain)))


def read_fields(cls: type) -> tuple[dict[str, Field], dict[str, str]]:
    """Return the fields of an object with their first values, and the attributes that stand for parameters."""
    try:
        instance = cls()
    except Exception as error:
        what = f"{cls.__name__}() fails: {error}"
        raise _error(what, place_of(cls), "give every field a default, and __init__ no arguments") from error
    hints = {**dict(_list_hints_of_constructors(cls)), **evaluate_hints(cls)}
    fields, parameters = {}, {}
    for name, hint in hints.items():
        default = vars(instance).get(name, getattr(cls, name, Field)) if hasattr(instance, "__dict__") else None
        if isinstance(default, ParameterDescriptor):
            parameters[name] = default.name
        elif default is Field:
            raise _error(f"{cls.__name__}.{name} has no default", place_of(cls), f"write {name}: ... = its first value")
        elif ClassVar not in (hint, typing.get_origin(hint)) and typing.Final not in (hint, typing.get_origin(hint)):
            value = getattr(instance, name)
            fields[name] = Field(hint, value.default if isinstance(value, FieldDeclaration) else value)
    for name in getattr(instance, "__dict__", {}).keys() - hints.keys():
        place = place_of(inspect.getattr_static(cls, "__init__"))
        raise _error(f"{cls.__name__}.{name} has no annotation", place, f"write self.{name}: its type = ...")
    if not fields:
        raise _error(f"{cls.__name__} has no fields", place_of(cls), "annotate its state: value: Value | None = None")
    _check_defaults(cls, fields)
    return fields, parameters


def _check_defaults(cls: type, fields: dict[str, Field]) -> None:
    """Raise `ModelError` for a first value that generated code would not copy faithfully."""
    owners: dict[int, str] = {}
    for name, field in fields.items():
        expected = typing.get_origin(without_bounds(field.hint)) or without_bounds(field.hint)
        if expected in (bool, int, list, set, dict) and not isinstance(field.default, expected | MapDefault):
            what = f"{cls.__name__}.{name} starts as {field.default!r}, which is no {expected.__name__}"
            raise _error(what, place_of(cls), "correct its annotation or its first value")
        for value in _walk_values(field.default):
            is_derived = isinstance(value, list | set | dict) and type(value) not in (list, set, dict, Map)
            if is_derived or isinstance(value, float | bytes | deque):
                what = f"{cls.__name__}.{name} has a {type(value).__name__}, which a model does not support"
                raise _error(what, place_of(cls), "use an int, or a plain list, set or dict")
            if isinstance(value, list | set | dict):
                if id(value) in owners:
                    what = f"{cls.__name__}.{name} starts with an object that {owners[id(value)]} has already"
                    raise _error(what, place_of(cls), "create a list, set or dict for each place")
                owners[id(value)] = name


def _walk_values(value: Any) -> Iterator[Any]:
    yield value
    if isinstance(value, list | tuple | dict):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _walk_values(item)


def _list_hints_of_constructors(cls: type) -> Iterator[tuple[str, Any]]:
    """Yield the fields that an `__init__` annotates, as in `self.value: Value | None = None`."""
    for base in reversed(cls.__mro__):
        constructor = vars(base).get("__init__")
        if not isinstance(constructor, FunctionType) or constructor.__code__.co_filename == "<string>":
            continue
        for node in ast.walk(read_definition(constructor)):
            if isinstance(node, ast.AnnAssign) and isinstance(node.target, ast.Attribute):
                try:
                    yield (
                        node.target.attr,
                        expand_aliases(eval(ast.unparse(node.annotation), visible_names(constructor))),
                    )
                except NameError as error:
                    place = locate(constructor.__code__.co_filename, node.annotation)
                    raise _error(f"{error.name} is not defined yet", place, "define it above the protocol") from error
