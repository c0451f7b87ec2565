"""The fingerprint of a model: a digest of all that the front end can read when it translates the model.

A record of what it did read could be incomplete, because it evaluates annotations, which are arbitrary Python. The
fingerprint therefore describes every object that the protocol class can reach, as it is in memory: bases, attributes,
code, defaults, closures, the globals that functions and strings name, and the source files of all of them. A model has
no fingerprint if it can reach hidden state or outside input, such as `open`, `os` or a C extension.
"""

from __future__ import annotations

import annotationlib
import ast
import builtins
import dis
import hashlib
import marshal
import os
import re
import sys
import types
import typing
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from operator import attrgetter
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

from ....models.language import Map, ModelError, Process, Protocol, Ref, Symbol
from ....models.language.excuses import ExcusingModel
from ....models.language.hints import is_alias, own_attributes
from ....models.language.origins import Origin, origin_of_module
from ....models.language.parsing import synthetic_tree
from ....models.language.records import MESSAGES, RECORDS, is_signed
from ....models.language.sources import nested_code
from ..declarations.source import SourceIndex
from ..declarations.symbols import subclasses

MAX_PARTS = 500_000
"""The size of a description beyond which translating is as fast."""

MAX_CODE_DIGESTS = 4096

_PURE_MODULES = frozenset(
    {"future", "abc", "bisect", "builtins", "collections", "collections_abc", "copy", "dataclasses", "enum"}
    | {"annotationlib", "functools", "heapq", "itertools", "math", "operator", "reprlib", "types", "typing"}
)
"""The standard modules whose functions depend only on their arguments. Underscores around a name are left out."""
_IMPURE_BUILTINS = frozenset(
    {"__import__", "breakpoint", "dir", "eval", "exec", "getattr", "globals", "hasattr", "input", "locals", "open"}
    | {"vars", "copyright", "credits", "exit", "help", "license", "quit"}
)
_REFLECTION = frozenset({"__builtins__", "__dict__", "__getattribute__", "__globals__", "__subclasses__"})
_IRRELEVANT = frozenset({"__init_subclass__", "__slotnames__", "_abc_impl", "_refinements", "_source_verified"})
"""Class attributes that have already had their effect, or that only remember something."""

_ATOMS = frozenset({type(None), bool, int, float, complex, bytes, type(...)})
_MAPPINGS: tuple[Any, ...] = (dict,)
if sys.version_info >= (3, 15):
    _MAPPINGS += (builtins.frozendict,)
_CONTAINERS = (tuple, list, set, frozenset, *_MAPPINGS)
_PLAIN_BASES = (object, typing.Generic, int, str, *_CONTAINERS)
_C_METHODS = (types.WrapperDescriptorType, types.MethodDescriptorType, types.ClassMethodDescriptorType)
_C_DESCRIPTORS = (*_C_METHODS, types.MemberDescriptorType, types.GetSetDescriptorType)
_PARTS: dict[type, tuple[str, ...]] = {
    property: ("fget", "fset", "fdel"),
    staticmethod: ("__func__",),
    classmethod: ("__func__",),
    partial: ("func", "args", "keywords", "__dict__"),
    types.NotImplementedType: (),
    type(typing.NoDefault): (),
    range: ("start", "stop", "step"),
    types.MethodType: ("__func__", "__self__"),
    types.UnionType: ("__args__",),
    typing.TypeVar: ("__name__", "__bound__", "__constraints__"),
    type(vars(NamedTuple("Named", [("item", int)]))["item"]): ("__doc__",),  # the text gives the item's position
    **dict.fromkeys(_C_DESCRIPTORS, ("__objclass__", "__name__")),
}
"""The attributes that make up the objects of some classes that are written in C."""

if sys.version_info >= (3, 15):
    _PARTS[builtins.sentinel] = ("__module__", "__name__")  # such as `dataclasses.MISSING`

_CODE_PARTS = attrgetter(
    *("co_code", "co_flags", "co_exceptiontable", "co_argcount", "co_posonlyargcount", "co_kwonlyargcount"),
    *("co_names", "co_varnames", "co_freevars", "co_cellvars"),
    *("co_name", "co_filename", "co_firstlineno", "co_linetable"),
)
_WORD = re.compile(r"(\w+)(\s*\()?")
_IMPORT = dis.opmap["IMPORT_NAME"]


class Fingerprint(NamedTuple):
    """The digest of a model. Models with the same digest have corresponding `objects` at each position."""

    digest: bytes
    objects: Sequence[object]
    files: Mapping[str, bytes]

    def has_current_files(self) -> bool:
        """Return whether the source files are still as they were."""
        return all(_file_digest(file) == digest for file, digest in self.files.items())


class Opaque(Exception):
    """A model reaches something that cannot be described."""


def fingerprint_of(cls: type[Protocol]) -> Fingerprint | None:
    """Return the fingerprint of a protocol class, or None if it has none."""
    # A lazy annotation or a `__repr__` may raise. The front end reports that if it matters.
    with ExcusingModel("computing the key of a model in the cache", Opaque):
        return _Description(cls).complete()
    return None


class _Description:
    """A flat description of an object graph, in which an object that occurs again is given by its position."""

    def __init__(self, root: object) -> None:
        self._parts: list[object] = []
        self._objects: list[object] = []
        self._positions: dict[int, int] = {}
        self._files: dict[str, bytes] = {}
        self._sources = SourceIndex()
        self._scopes: dict[int, tuple[Mapping[str, object], set[str]]] = {}
        """Each namespace in which a string may be evaluated as an annotation, with the names described so far."""
        self._modules: list[Mapping[str, object]] = []
        self._bundled: set[int] = set()
        self._strings: set[str] = set()
        self._attributes = {"__getattr__"}
        self._add(root)

    def complete(self) -> Fingerprint:
        """Describe all that is reachable. Raises: `Opaque`."""
        done, words = 0, set[str]()
        while done < len(self._objects) or self._strings:
            while done < len(self._objects):
                self._describe(self._objects[done])
                done += 1
                if len(self._parts) > MAX_PARTS:
                    raise Opaque("too many values")
            found = _WORD.findall("\0".join(self._strings))
            words |= {word for word, call in found if call or word not in _IMPURE_BUILTINS}
            self._strings.clear()
            self._look_up(vars(builtins), words)
            for scope, _ in list(self._scopes.values()):
                self._look_up(scope, words)
            for scope in self._modules:
                self._look_up(scope, words | self._attributes)
        self._parts += [self._files, _overlaps(self._objects)]
        return Fingerprint(hashlib.blake2b(marshal.dumps(self._parts, 2)).digest(), self._objects, self._files)

    def _add(self, value: Any) -> None:
        kind = type(value)
        if kind is str:
            self._strings.add(value)
            self._parts.append(value)
        elif kind in _ATOMS:
            self._parts.append(value)
        elif kind is tuple:
            self._add_all("tuple", value)
        else:
            position = self._positions.setdefault(id(value), len(self._objects))
            if position == len(self._objects):
                self._objects.append(value)
            self._parts.append([position])

    def _add_all(self, label: str, values: Sequence[object]) -> None:
        self._parts.append((label, len(values)))
        for value in values:
            self._add(value)

    def _add_attributes(self, attributes: Mapping[str, object]) -> None:
        self._parts.append(("attributes", *attributes))
        for name, value in attributes.items():
            if name == "__doc__" and type(value) is str:
                self._parts.append(value)
            else:
                self._add(value)
        for home in (attributes.get("__module__"), attributes.get("__forward_module__")):
            if type(home) is str and home in sys.modules:
                self._enter(vars(sys.modules[home]))

    def _enter(self, scope: Mapping[str, object]) -> None:
        """Register a namespace, and say which one it is."""
        self._scopes.setdefault(id(scope), (scope, set()))
        self._parts.append(("scope", list(self._scopes).index(id(scope)), "@pytest_ar" in scope))
        if id(scope) not in self._bundled and _origin(scope) == "bundled":
            self._bundled.add(id(scope))
            # Its local annotations leave no trace in its code, but they call no function and read nothing outside.
            named = (name for name, value in scope.items() if not isinstance(value, FunctionType | ModuleType))
            self._look_up(scope, {name for name in named if not name.startswith("__")})

    def _look_up(self, scope: Mapping[str, object], names: Iterable[str]) -> None:
        _, described = self._scopes.setdefault(id(scope), (scope, set()))
        if new := sorted((scope.keys() & names) - described):
            described.update(new)
            self._parts.append(("names", list(self._scopes).index(id(scope)), *new))
            for value in map(scope.__getitem__, new):
                module = value.__name__ if type(value) is ModuleType else None
                if module and _is_standard_module(module) and _origin(scope) in ("bundled", "language"):
                    self._parts.append(("import", module))  # the library's code reads no input through it
                else:
                    self._add(value)

    def _add_file(self, file: str) -> None:
        if file not in self._files:
            self._files[file] = _file_digest(file)

    def _describe(self, value: Any) -> None:
        kind = type(value)
        if kind is FunctionType:
            self._describe_function(value)
        elif issubclass(kind, type):
            self._describe_class(value)
        elif kind is ModuleType:
            self._parts.append(("module", value.__name__, _origin(vars(value))))
            self._modules.append(vars(value))
        elif kind is types.BuiltinFunctionType:
            self._describe_builtin(value)
        elif kind is types.CellType:
            self._add(_content(value))
        elif kind is CodeType:
            self._parts.append(_code_digest(value))
            self._strings.update(value.co_names)
        elif kind is types.MappingProxyType:
            self._add_all("mapping", tuple(value.items()))
        elif issubclass(kind, types.GenericAlias):
            self._add_all("generic", [kind, value.__origin__, value.__args__, value.__unpacked__])
        elif kind in _PARTS:
            self._add_all(kind.__name__, [getattr(value, name) for name in _PARTS[kind]])
        elif issubclass(kind, ast.AST):
            self._parts.append(ast.dump(value, include_attributes=True))
        elif kind is type(_layout) and _origin(value.__wrapped__.__globals__) != "user":
            self._add_all("memoised", [value.__wrapped__])  # a user's function could remember any earlier value
        elif is_alias(value):
            names = ("__module__", "__name__", "__type_params__", "__value__")
            self._add_attributes({name: getattr(value, name) for name in names})
        else:
            self._describe_instance(value)

    def _describe_builtin(self, function: types.BuiltinFunctionType) -> None:
        owner = function.__self__
        if isinstance(owner, ModuleType):
            if not _is_pure(owner.__name__) or (owner is builtins and function.__name__ in _IMPURE_BUILTINS):
                raise Opaque(function)
            self._parts.append(("builtin", owner.__name__, function.__name__))
        else:
            self._add_all(function.__qualname__, [owner])

    def _describe_instance(self, value: Any) -> None:
        kind: Any = type(value)
        container, slots = _layout(kind)
        self._add_all("instance", [kind])
        if container is int or container is str:
            self._add(int.__int__(value) if container is int else str.__str__(value))
        elif container in _MAPPINGS:
            self._add_all("items", tuple(container.items(value)))
        elif container is not None:
            items = list(container.__iter__(value))
            self._add_all("items", sorted(items, key=repr) if container in (set, frozenset) else items)
        attributes = dict(object.__getattribute__(value, "__dict__")) if kind.__dictoffset__ else {}
        for name, slot in slots:
            with suppress(AttributeError):  # not assigned
                attributes[name] = slot.__get__(value)
        if kind is Map:
            del attributes["_hash"]
        self._add_attributes(attributes)

    def _describe_class(self, cls: type) -> None:
        module = sys.modules.get(cls.__module__)
        self._parts.append(("class", cls.__module__, cls.__qualname__, cls.__name__, cls in RECORDS, cls in MESSAGES))
        self._parts.append(is_signed(cls))
        is_named = getattr(module, cls.__name__, None) is cls or cls.__flags__ & _IMMUTABLE
        origin = _origin(vars(module)) if module else "user"
        if origin == "standard" and is_named:
            return
        if _is_written_in_c(cls):
            raise Opaque(cls)
        if origin != "language" and (file := getattr(module, "__file__", None)):
            self._parts.append(file)
            self._add_file(file)
        skipped = _IRRELEVANT | {"_known"} if issubclass(cls, Ref | Symbol) else _IRRELEVANT
        self._add_all("bases", [type(cls), cls.__bases__, cls.__mro__])
        self._add_attributes({name: value for name, value in own_attributes(cls).items() if name not in skipped})
        self._add_annotations(cls)

    def _add_annotations(self, owner: type | FunctionType) -> None:
        self._add_attributes(annotationlib.get_annotations(owner, format=annotationlib.Format.FORWARDREF))

    def _describe_function(self, function: FunctionType) -> None:
        code, scope = function.__code__, function.__globals__
        self._parts += [("function", function.__module__, function.__qualname__, function.__name__), _code_digest(code)]
        origin = _origin(scope)
        is_fixed = origin in ("standard", "language")
        self._add_all("closure", [_content(cell) for cell in function.__closure__ or ()])
        self._add_attributes(vars(function))
        if is_fixed and not function.__closure__:
            return
        self._add_all("defaults", [function.__defaults__, tuple((function.__kwdefaults__ or {}).items())])
        self._add_annotations(function)
        if is_fixed:
            return
        self._enter(scope)
        self._add_file(code.co_filename)
        # With -O the code lacks its assertions, but the front end still translates them.
        if origin == "bundled" and not sys.flags.optimize:
            named = {name for inner in nested_code(code) for name in inner.co_names}
            self._attributes |= named
            self._look_up(scope, named)
            return
        mentions = self._mentions(function)
        if mentions.imports or not _REFLECTION.isdisjoint(mentions.attributes):
            raise Opaque(function)
        self._attributes |= mentions.attributes
        self._strings |= mentions.strings
        self._look_up(scope, mentions.names)
        self._look_up(vars(builtins), mentions.names.difference(scope, code.co_varnames))

    def _mentions(self, function: FunctionType) -> _Mentions:
        code = function.__code__
        nested = list(nested_code(code))
        names = frozenset(name for inner in nested for name in inner.co_names)
        with suppress(ModelError):
            if code.co_filename != "<string>":
                written = _mentions_in(self._sources.function(function))
                mangled = {name for name in names if name[0] == "_" and name[1:2] != "_"}
                return written._replace(names=written.names | mangled)
        # Without source it cannot be translated, only run.
        strings = frozenset(constant for inner in nested for constant in inner.co_consts if type(constant) is str)
        return _Mentions(names, names, strings, any(_IMPORT in inner.co_code[::2] for inner in nested))


class _Mentions(NamedTuple):
    """The names, attributes and strings in a function, and whether it imports something."""

    names: frozenset[str]
    attributes: frozenset[str]
    strings: frozenset[str]
    imports: bool


@lru_cache(maxsize=4096)
def _mentions_in(definition: ast.FunctionDef) -> _Mentions:
    nodes = list(ast.walk(definition))
    comments = {node.value for node in nodes if isinstance(node, ast.Expr)}
    constants = (node.value for node in nodes if isinstance(node, ast.Constant) and node not in comments)
    return _Mentions(
        frozenset(node.id for node in nodes if isinstance(node, ast.Name)),
        frozenset(node.attr for node in nodes if isinstance(node, ast.Attribute)),
        frozenset(constant for constant in constants if isinstance(constant, str)),
        any(isinstance(node, ast.Import | ast.ImportFrom) for node in nodes),
    )


def _origin(scope: Mapping[str, Any]) -> str:
    """Classify a module's namespace as `standard`, `language`, `bundled` or `user`. Raises: `Opaque`."""
    name = scope.get("__name__")
    if name == "__main__" or not isinstance(name, str) or getattr(sys.modules.get(name), "__dict__", None) is not scope:
        return "user"
    origin = origin_of_module(name)
    if origin is Origin.LANGUAGE:
        return "language"
    if origin in Origin.BUNDLED:
        return "bundled"
    if _is_pure(name):
        return "standard"
    if _is_standard_module(name) or origin is Origin.CHECKER:
        raise Opaque(name)
    return "user"


def _is_pure(module: str) -> bool:
    return module.partition(".")[0].strip("_") in _PURE_MODULES and _is_standard_module(module)


_IMMUTABLE = 1 << 8  # Py_TPFLAGS_IMMUTABLETYPE


def _is_written_in_c(cls: type) -> bool:
    own = (member.__objclass__ is cls for member in own_attributes(cls).values() if isinstance(member, _C_METHODS))
    return bool(cls.__flags__ & _IMMUTABLE) or any(own)


@lru_cache(maxsize=256)
def _layout(cls: type) -> tuple[Any, tuple[tuple[str, Any], ...]]:
    """Return the built-in base of a class that holds data, if any, and its slots. Raises: `Opaque`."""
    if any(base not in _PLAIN_BASES and _is_written_in_c(base) for base in cls.__mro__):
        raise Opaque(cls)
    members = (member for base in cls.__mro__ if base not in _PLAIN_BASES for member in own_attributes(base).items())
    slots = tuple((name, member) for name, member in members if isinstance(member, types.MemberDescriptorType))
    return next((base for base in cls.__mro__ if base in (int, str, *_CONTAINERS)), None), slots


_code_digests: dict[int, tuple[CodeType, bytes]] = {}
"""Recent code objects, which are immutable, by identity. Equality would ignore their files."""


def _code_digest(code: CodeType) -> bytes:
    known = _code_digests.get(id(code))
    if known is None:
        if len(_code_digests) >= MAX_CODE_DIGESTS:
            _code_digests.clear()
        parts: Any = _CODE_PARTS(code), [_flatten(constant) for constant in code.co_consts]
        known = _code_digests[id(code)] = code, hashlib.blake2b(marshal.dumps(parts, 2), digest_size=32).digest()
    return known[1]


def _flatten(constant: object) -> object:
    """Return a constant of a code object as plain data that is the same in every process."""
    if isinstance(constant, CodeType):
        return _code_digest(constant)
    return sorted(map(repr, constant)) if isinstance(constant, frozenset) else repr(constant)


def _content(cell: types.CellType) -> object:
    try:
        return (cell.cell_contents,)
    except ValueError:  # the variable has no value yet
        return ()


def _overlaps(objects: Iterable[object]) -> list[list[bool]]:
    """Return which process classes have a common subclass, so that their identities can be compared."""
    classes = [
        candidate
        for candidate in objects
        if isinstance(candidate, type) and candidate is not Process and Process in candidate.__mro__
    ]
    families = [set(subclasses(cls)) for cls in classes]
    return [[one.isdisjoint(other) for other in families] for one in families]


def _file_digest(file: str) -> bytes:
    if (tree := synthetic_tree(file)) is not None:
        return ast.dump(tree, include_attributes=True).encode()
    try:
        with open(file, "rb", buffering=0) as source:
            return hashlib.blake2b(source.read()).digest()
    except OSError, ValueError:
        return b""


def _is_standard_module(module: str) -> bool:
    """Return whether a module is in the standard library. A user's file may have the name of one, such as `queue`."""
    if module.partition(".")[0] not in sys.stdlib_module_names:
        return False
    file = getattr(sys.modules.get(module), "__file__", None)
    return file is None or file.startswith(_STANDARD_FOLDERS) or not file.endswith(".py")


_STANDARD_FOLDERS = tuple({os.path.dirname(module.__file__ or "") for module in (os, dis)})
