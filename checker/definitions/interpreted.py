"""Forms of code that is not compiled: recovery goals, and the models of external processes.

Such code has no types, so an attribute stands for every member of the model that has its name.
"""

from __future__ import annotations

import ast
import importlib
import inspect
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import astuple
from enum import Enum
from functools import cached_property, partial
from types import FunctionType, ModuleType
from typing import Any, NewType, get_args, get_origin

from ...models.language import AtMost, ModelError, Process, Protocol, Range
from ...models.language.decorators import MethodRole, methods_with_role
from ...models.language.enums import enum_members
from ...models.language.fields import ParameterDescriptor
from ...models.language.hints import expand_aliases, is_alias, own_attributes, type_hints
from ...models.language.protocol import cluster_classes
from ...models.language.records import is_record_like
from ...models.language.sources import find_nodes, function_of, nested_code, read_tree, rewritten_definition
from .compiled import ValueEncoder
from .parts import Renames, make_name, split_name

_LANGUAGE = Protocol.__module__.rpartition(".")[0]
STEP_ROLES = (MethodRole.ACTION, MethodRole.RECEIVE, MethodRole.RESTART, MethodRole.INITIAL, MethodRole.HISTORY)
_PLAIN = (bool, int, float, str, bytes, tuple, list, set, frozenset, Mapping, Enum, range, type(None))
_IGNORED = ("annotation", "returns", "decorator_list", "type_comment", "type_params", "ctx", "kind")


def is_in_language(member: FunctionType | type) -> bool:
    """Return whether a function or class is a part of Python or of the modelling language, and so of no model."""
    module = str(member.__module__)
    return module.startswith(_LANGUAGE) or module.partition(".")[0] in sys.stdlib_module_names


def with_attributes(renames: Renames) -> Renames:
    """Add to some renames those of the attributes by which Python code reaches a field or a method."""
    attributes = {}
    for before, now in renames.items():
        (kind, old_path), (_, new_path) = split_name(before), split_name(now)
        if kind in ("field", "item", "function") and old_path[-1] != new_path[-1]:
            attributes[attribute_name(old_path[-1])] = attribute_name(new_path[-1])
    return {**attributes, **renames}


def function_name(function: FunctionType) -> str:
    """Return the name of a function that is not compiled."""
    return attribute_name(function.__name__)


def attribute_name(attribute: str) -> str:
    """Return the name that stands for all members and functions that are called so."""
    return make_name("attribute", attribute)


class Members:
    """The methods, class constants and aliases of parameters of a model's classes, by their name."""

    def __init__(self, model: type[Protocol], stored: Sequence[type]) -> None:
        self._classes = [model, *cluster_classes(model).values(), *stored]
        self._declared = {*model._clusters, *model._defaults}
        self._steps = {
            cls: {name for role in STEP_ROLES for name in methods_with_role(cls, role)} for cls in self._classes
        }

    def __contains__(self, cls: type) -> bool:
        return cls in self._classes

    def is_step(self, cls: type, name: str) -> bool:
        """Return whether the checker calls a method of one of these classes, as a step or as a part of one."""
        return name in self._steps[cls]

    def named(self, name: str) -> Iterator[object]:
        """Yield the members that an attribute may be, with those that they override. A step is never called."""
        for cls in self._classes:
            if name in self._declared or name in self._steps[cls]:
                continue
            for base in cls.__mro__:
                if name in vars(base) and not is_in_language(base):
                    yield vars(base)[name]

    def list_names(self) -> set[str]:
        """Return the names of all members."""
        names = [name for cls in self._classes for name in (*dir(cls), *getattr(cls, "__dataclass_fields__", ()))]
        return set(map(attribute_name, names))


def has_assertion(function: FunctionType) -> bool:
    """Return whether the source of a function has an `assert` statement."""
    return any(isinstance(node, ast.Assert) for source in _find_definitions(function) for node in ast.walk(source))


class SourceEncoder(ValueEncoder):
    """Builder of the form of one Python function. It collects the `callees`, `attributes` and `classes` it may use."""

    def __init__(self, function: FunctionType, members: Members) -> None:
        super().__init__()
        self._function, self._members = function, members
        self._numbers: dict[str, int] = {}
        self._locals = {
            name for code in nested_code(function.__code__) for name in (*code.co_varnames, *code.co_cellvars)
        }
        self._modules: dict[str, ModuleType | None] = {}
        self._types: list[object] = []
        self.callees: list[FunctionType] = []
        self.attributes: list[str] = []
        self.classes: list[type] = []

    def form(self) -> str:
        """Return the form of the function's parameters and body."""
        defaults = [*(self._function.__defaults__ or ()), *(self._function.__kwdefaults__ or {}).values()]
        definitions = [self._node((node.args, node.body)) for node in _find_definitions(self._function)]
        if not definitions:  # there is no source, as after `exec`
            for code in nested_code(self._function.__code__):
                constants = [self.value(constant) for constant in code.co_consts if isinstance(constant, _PLAIN)]
                names = [(self._global(name), self._attribute(name)) for name in code.co_names]
                definitions.append([code.co_code.hex(), constants, names])
        return self.finish(definitions, [self._object(default) for default in defaults])

    def value(self, value: object) -> object:
        """Return the data for a constant, and note its class."""
        self.classes.append(type(value))
        return super().value(value)

    def list_types(self) -> Iterator[str]:
        """Yield the form of each type whose values the function may list. Its own form has only their names."""
        for hint in self._types:
            if "domain" in self.attributes or not is_record_like(hint):
                encoder = _TypeEncoder()
                yield encoder.finish(encoder.hint(hint))

    def _note_type(self, value: object) -> None:
        is_class = is_record_like(value) or (isinstance(value, type) and issubclass(value, Enum))
        if is_class or get_origin(value) or is_alias(value) or isinstance(value, NewType):
            self._types.append(value)
            self._note_classes(value)

    def _note_classes(self, hint: Any) -> None:
        with suppress(ModelError, NameError, TypeError):  # code may mention a type that is no domain
            hint = expand_aliases(hint)
        if isinstance(hint, type):
            self.classes.append(hint)
        for argument in get_args(hint):
            self._note_classes(argument)

    def _node(self, node: object) -> object:
        match node:
            case list() | tuple():
                return [self._node(item) for item in node if not _is_docstring(item)]
            case ast.Name(id=name) | ast.arg(arg=name) if name in self._locals:
                return "local", self._numbers.setdefault(name, len(self._numbers))
            case ast.Name():
                return self._global(node.id)
            case ast.Attribute():
                owner = self._resolve(node.value)
                if isinstance(owner, ModuleType | type) and hasattr(owner, node.attr):
                    return self._object(getattr(owner, node.attr))
                return self._attribute(node.attr), self._node(node.value)
            case ast.ImportFrom(module=str(module), level=0) if (imported := _import(module)) is not None:
                return [self._object(getattr(imported, alias.name, None)) for alias in node.names]
            case ast.Import():
                for alias in node.names:
                    name = alias.name if alias.asname else alias.name.partition(".")[0]
                    self._modules[alias.asname or name] = _import(alias.name) and _import(name)
                return "import", [alias.name for alias in node.names]
            case ast.Constant():
                return self.value(node.value)
            case ast.AST():
                # Later versions of Python add fields, which older code leaves empty.
                given = [(name, value) for name, value in ast.iter_fields(node) if value not in (None, [])]
                return type(node).__name__, [(name, self._node(value)) for name, value in given if name not in _IGNORED]
        return repr(node)

    def _resolve(self, node: ast.expr) -> object:
        """Return the value of a global name, of a module that the function imports, or of a member of a module."""
        if isinstance(node, ast.Name):
            return self._modules.get(node.id) if node.id in self._locals else self._look_up(node.id)
        if isinstance(node, ast.Attribute) and isinstance(owner := self._resolve(node.value), ModuleType):
            return getattr(owner, node.attr, None)
        return None

    def _look_up(self, name: str) -> object:
        """Return the value of a name that is no local, or the name itself for a built-in."""
        cells = dict(zip(self._function.__code__.co_freevars, self._function.__closure__ or (), strict=True))
        with suppress(KeyError, ValueError):  # a cell may be empty
            return cells[name].cell_contents
        return self._function.__globals__.get(name, name)

    def _global(self, name: str) -> object:
        return self._object(self._look_up(name))

    def _attribute(self, name: str) -> object:
        self.attributes.append(name)
        constants = []
        for member in self._members.named(name):
            self._note_type(member)
            if isinstance(member, ParameterDescriptor):
                self.attributes.append(member.name)
                constants.append(self.refer(attribute_name(member.name)))
            elif isinstance(member, _PLAIN):
                constants.append(self.value(member))
            elif isinstance(function := _unwrap(member), FunctionType):
                self.callees.append(function)
        return self.refer(attribute_name(name)), constants

    def _object(self, value: object) -> object:
        self._note_type(value)
        function = _unwrap(value)
        if isinstance(function, FunctionType) and not is_in_language(function):
            self.callees.append(function)
            return self.refer(function_name(function))
        if isinstance(value, partial):
            return [self._object(item) for item in (value.func, *value.args, *value.keywords.items())]
        if isinstance(value, tuple | list):
            return [self._object(item) for item in value]
        self._add_methods(value if isinstance(value, type) else type(value))
        if isinstance(value, type) and not is_in_language(value):
            return self.refer(make_name("class", value.__name__))
        if isinstance(value, _PLAIN) or is_record_like(type(value)):
            return self.value(value)
        if hasattr(value, "__name__"):
            return str(value.__name__)
        settings = sorted(getattr(value, "__dict__", {}).items())
        return type(value).__name__, [(name, self.value(item)) for name, item in settings if isinstance(item, _PLAIN)]

    def _add_methods(self, cls: type) -> None:
        """Count every method of a helper class. Those of the model's own classes are found by their names."""
        if cls in self._members or issubclass(cls, Process | Protocol):
            return
        for base in cls.__mro__:
            members = [] if is_in_language(base) else map(_unwrap, own_attributes(base).values())
            self.callees += [member for member in members if isinstance(member, FunctionType) and _has_source(member)]


class _TypeEncoder(ValueEncoder):
    """Builder of the form of an annotation, with its bounds and the values of its classes."""

    def hint(self, hint: Any, enclosing: tuple[object, ...] = ()) -> object:
        """Return the data for an annotation, or for one of its parts."""
        if isinstance(hint, Range | AtMost):
            words = re.findall(r"\w+|\S", ", ".join(map(str, astuple(hint))))
            return [self.refer(make_name("parameter", word)) if word.isidentifier() else word for word in words]
        with suppress(ModelError, NameError, TypeError):  # code may mention a type that is no domain
            hint = expand_aliases(hint)
            if is_record_like(hint) and hint not in enclosing:
                return [self.hint(item, (*enclosing, hint)) for item in type_hints(hint, include_extras=True).values()]
        if isinstance(hint, type) and issubclass(hint, Enum):
            return self.value(tuple(enum_members(hint)))
        if origin := get_origin(hint):
            return origin.__name__, [self.hint(argument, enclosing) for argument in get_args(hint)]
        if isinstance(hint, type) and not is_in_language(hint):
            return self.refer(make_name("class", hint.__name__))
        return self.value(hint) if isinstance(hint, _PLAIN) else getattr(hint, "__name__", type(hint).__name__)


def _has_source(function: FunctionType) -> bool:
    """Return whether a person wrote a method. `dataclass` and `Enum` add some that differ between versions."""
    return not is_in_language(function) and bool(_find_definitions(function))


def _unwrap(member: object) -> object:
    """Return the function behind a property, a static or bound method, or a cache."""
    if isinstance(member, cached_property):
        return member.func
    if function := function_of(member):
        return function
    member = getattr(member, "fget", getattr(member, "__func__", member))  # a cache inside a property or a method
    return member if isinstance(member, FunctionType | type) or not callable(member) else inspect.unwrap(member)


def _import(module: str) -> ModuleType | None:
    """Return a module that a function imports when it runs, as the check will make it do."""
    try:
        return importlib.import_module(module)
    except Exception:  # the check reports it
        return None


def _is_docstring(node: object) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def _find_definitions(function: FunctionType) -> list[ast.FunctionDef | ast.Lambda]:
    """Return the source of a function. The lambdas on one line cannot be told apart, so each stands for all."""
    if (rewritten := rewritten_definition(function)) is not None:
        return [rewritten]
    code = function.__code__
    try:
        return find_nodes(code, read_tree(code.co_filename))
    except OSError, SyntaxError, ValueError:
        return []
