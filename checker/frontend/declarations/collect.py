"""Collect and validate a model's declarations: clusters, parameters, fields and handlers."""

from __future__ import annotations

import ast
import dataclasses
import sys
import typing
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise, product
from types import FunctionType
from typing import Any

from ....models.language import Cluster, ModelError, Process, Protocol, Symbol
from ....models.language.decorators import MethodRole, methods_with_role
from ....models.language.fields import FieldDeclaration, ParameterDescriptor
from ....models.language.hints import annotated_names, own_attributes, type_hints
from ....models.language.records import is_frozen_dataclass, is_named_tuple, record_fields
from ....models.language.temporal import is_fairness_setting
from ... import ir
from ...semantics.shape import message_classes
from ..errors import make_error, suggest_name
from .source import SourceIndex, place_of
from .symbols import FieldInfo, ParameterBinding, SymbolTable, defining_class, user_classes
from .types import Annotations, Hint, format_annotation, origin_of

_ORDER = ("__lt__", "__le__", "__gt__", "__ge__")
_EQUALITY = ("__eq__", "__ne__", "__hash__", "__bool__", "__len__", "__setattr__", *_ORDER)
_ARITHMETIC = ("add", "sub", "mul", "floordiv", "mod", "divmod")
_OTHER_OPERATORS = ("neg", "pos", "abs", "int", "index", "getitem", "iter", "reversed", "contains")
_OPERATORS = tuple(
    f"__{name}__"
    for name in (*(side + operator for side in ("", "r", "i") for operator in _ARITHMETIC), *_OTHER_OPERATORS)
)
_SENDING = ("send", "broadcast", "disconnect")
_CONSTRUCTION = ("__new__", "__init__", "__post_init__", "__getattribute__", "__getattr__")
_METACLASS = dict.fromkeys(
    ("__call__", "__instancecheck__", "__iter__", "__reversed__", "__len__", "__contains__", "__bool__"),
    "handwritten-sending",
)


class DeclarationCollector:
    """Collector of a protocol's declarations. Errors accumulate in `errors`, in no particular order."""

    def __init__(self, protocol: type[Protocol], annotations: Annotations, sources: SourceIndex) -> None:
        self.protocol = protocol
        self.annotations = annotations
        self.sources = sources
        self.errors: list[ModelError] = []

    def symbols(self) -> SymbolTable:
        """Build the symbol table."""
        hints = self._hints(self.protocol)
        clusters = dict(self._clusters(hints))
        self.annotations.processes = tuple(dict.fromkeys(clusters.values()))
        classes: list[type] = [self.protocol, *self.annotations.processes]
        fields = {cls: self._fields(cls) for cls in classes}
        for cls in classes:
            self._check_class(cls)
        settings = {name: self._setting(name, hints) for name in self.protocol._defaults}
        handled = {cls: frozenset(self._collect_handlers(cls)) for cls in clusters.values()}
        known = {**settings, **dict.fromkeys(clusters, ir.Int())}
        given = {cls: dict(self._bind_parameters(cls, known)) for cls in clusters.values()}
        return SymbolTable(self.protocol, settings, clusters, fields, handled, given)

    def _report(self, code: str, cls: type, attribute: str, /, **details: str) -> None:
        place = self.sources.attribute(cls, attribute)
        self.errors.append(make_error(code, place, **details))

    def _hints(self, cls: type) -> dict[str, Hint]:
        try:
            return type_hints(cls, include_extras=True)
        except NameError as error:
            raise self._not_defined(cls, str(error.name)) from error

    def _not_defined(self, cls: type, name: str) -> ModelError:
        """Return the error for an undefined name in an annotation, located at its attribute."""
        for base in cls.__mro__:
            if base.__module__.startswith(_LANGUAGE) or base is object:
                continue
            for node in self.sources.cls(base).body:
                named = ast.walk(node.annotation) if isinstance(node, ast.AnnAssign) else ()
                if any(isinstance(part, ast.Name) and part.id == name for part in named):
                    known = [defined for defined in vars(sys.modules[base.__module__]) if not defined.startswith("_")]
                    return make_error(
                        "unknown-name",
                        place_of(self.sources.file(base), node),
                        name=name,
                        near=suggest_name(name, known),
                    )
        return make_error("unknown-name", self.sources.class_place(cls), name=name, near="")

    def _clusters(self, hints: Mapping[str, Hint]) -> Iterator[tuple[str, type[Process]]]:
        for name in self.protocol._clusters:
            arguments = typing.get_args(hints.get(name))
            if typing.get_origin(hints.get(name)) is not Cluster or not isinstance(arguments[0], type):
                raise make_error("no-clusters", self.sources.attribute(self.protocol, name), name=name)
            yield name, arguments[0]

    def _setting(self, name: str, hints: Mapping[str, Hint]) -> ir.Type:
        return self.annotations.of(hints[name], self.sources.attribute(self.protocol, name))

    def _fields(self, cls: type) -> dict[str, FieldInfo]:
        hints = self._hints(cls)
        fields = {}
        for name, declared in declared_fields(cls).items():
            owner = defining_class(cls, name)
            if name not in hints:
                self._report("missing-annotation", owner, name, name=f"the field {name}", example=f"{name}: bool = ...")
                continue
            hint = self.annotations.excess.widen(hints[name], cls)
            try:
                type_ = self.annotations.finite(hint, self.sources.attribute(owner, name))
                fields[name] = FieldInfo(type_, declared.keeping, hint)
            except ModelError as error:
                self.errors.append(error)
        self._check_bare(cls, hints)
        self._check_redeclared(cls)
        return fields

    def _bind_parameters(self, cls: type, known: Mapping[str, ir.Type]) -> Iterator[tuple[str, ParameterBinding]]:
        """Yield a process's parameter attributes, validated against the protocol's `known` parameters."""
        hints = self._hints(cls)
        for name, parameter in declared_parameters(cls).items():
            details = {"field": name, "owner": defining_class(cls, name).__name__, "parameter": parameter.name}
            wanted = known.get(parameter.name)
            if wanted is None:
                near = suggest_name(parameter.name, list(known))
                self._report_parameter("unknown-parameter", cls, name, near=near, **details)
            elif name not in hints:
                example = f"{name}: {_format_type(wanted)} = ..."
                self._report_parameter("missing-annotation", cls, name, name=f"the parameter {name}", example=example)
            elif not isinstance(wanted, ir.Int | ir.Bool | ir.EnumT):
                self._report_parameter("parameter-kind", cls, name, actual=ir.describe(wanted), **details)
            elif (actual := self.annotations.find(hints[name])) not in (wanted, _drop_bounds(wanted)):
                details |= {"actual": str(actual or format_annotation(hints[name])), "wanted": str(wanted)}
                self._report_parameter("parameter-type", cls, name, type=_format_type(wanted), **details)
            else:
                yield name, ParameterBinding(wanted, parameter.name)

    def _report_parameter(self, code: str, cls: type, name: str, /, **details: str) -> None:
        self._report(code, defining_class(cls, name), name, protocol=self.protocol.__name__, **details)

    def _check_bare(self, cls: type, hints: Mapping[str, Hint]) -> None:
        """Report annotated attributes that are not declared with `durable`, `volatile` or `ghost`."""
        for base in cls.__mro__:
            if base.__module__ == Process.__module__:
                continue
            for name in annotated_names(base):
                declared = name in declared_fields(cls) or name in declared_parameters(cls)
                known = declared or name in self._reserved_names(cls) or name.startswith("_")
                if not known and origin_of(hints[name]) is not typing.ClassVar:
                    self._report_bare(cls, base, name, hints)
        for name in declared_fields(cls):
            if not isinstance(vars(defining_class(cls, name)).get(name), FieldDeclaration):
                self._report_bare(cls, defining_class(cls, name), name, hints)

    def _report_bare(self, cls: type, base: type, name: str, hints: Mapping[str, Hint]) -> None:
        value = "durable(...)" if issubclass(cls, Process) else "shared(...) for state, or a constant for a parameter"
        details = {"field": name, "owner": base.__name__, "type": format_annotation(hints.get(name)), "value": value}
        self._report("plain-default" if name in vars(base) else "no-default", base, name, **details)

    def _reserved_names(self, cls: type) -> tuple[str, ...]:
        own = ["network", "faults", "invariants", "step_invariants", "lemmas", "sizes", "parameters"]
        if is_fairness_setting("fairness", getattr(cls, "fairness", None)):
            own.append("fairness")
        if cls is not self.protocol:
            return ()
        return (*own, *self.protocol._defaults, *self.protocol._clusters)

    def _check_redeclared(self, cls: type) -> None:
        for name in (*declared_fields(cls), *declared_parameters(cls)):
            bases = [b for b in cls.__mro__ if name in annotated_names(b)]
            hints = [type_hints(b, include_extras=True)[name] for b in bases]
            types = [self.annotations.find(hint) for hint in hints]
            for base, new, old in zip(bases, types, types[1:], strict=False):
                if new is not None and old is not None and new != old:
                    below = bases[bases.index(base) + 1]
                    details = {
                        "new": format_annotation(hints[bases.index(base)]),
                        "old": format_annotation(hints[bases.index(below)]),
                    }
                    self._report("redeclared-type", base, name, field=name, base=below.__name__, **details)

    def _check_class(self, cls: type, construction: Sequence[str] = _CONSTRUCTION) -> None:
        kinds = {
            **dict.fromkeys(_EQUALITY, "handwritten-equality"),
            **dict.fromkeys(construction, "handwritten-making"),
        }
        kinds |= dict.fromkeys(_SENDING if issubclass(cls, Process) else (), "handwritten-sending")
        kinds |= dict.fromkeys(("id",) if issubclass(cls, Process) else (), "handwritten-sending")
        kinds |= dict.fromkeys(("nth",) if issubclass(cls, Symbol) else (), "handwritten-sending")
        kinds |= dict.fromkeys(_OPERATORS if issubclass(cls, int | tuple) else (), "handwritten-sending")
        written = user_classes(cls)
        for bases, codes in ((written, kinds), (user_classes(type(cls)), _METACLASS)):
            for base, name in product(bases, codes):
                if name in vars(base) and not _is_generated(base, name):
                    self._report(codes[name], base, name, owner=base.__name__, method=name)
        self._check_hidden(written)

    def _check_hidden(self, lineage: Sequence[type]) -> None:
        """Report methods shadowed by another kind of attribute, which the compiled model would ignore."""
        for name in dict.fromkeys(name for base in lineage for name in vars(base) if not name.startswith("__")):
            bases = [base for base in lineage if name in vars(base)]
            for above, below in pairwise(bases):
                kind, hidden = type(vars(above)[name]), type(vars(below)[name])
                if hidden in (FunctionType, property) and kind is not hidden:
                    details = {"owner": above.__name__, "name": name, "base": below.__name__, "actual": kind.__name__}
                    self._report("hidden-method", above, name, **details)

    def check_records(self) -> None:
        """Check the record, message, enum and symbol classes that the model uses."""
        for record in self.annotations.records:
            if is_named_tuple(record) and not _has_source(record, self.sources):
                continue  # made by a call, so it has no methods of its own
            self._check_class(record)
            self._check_record(record)
        for constants in self.annotations.constants:
            self._check_class(constants, ())

    def _check_record(self, record: type) -> None:
        hints = self._hints(record)
        if not is_named_tuple(record):
            self._check_dataclass(record)
        for name in record_fields(record):
            try:
                self.annotations.finite(hints.get(name, Any), self.sources.attribute(record, name))
            except ModelError as error:
                self.errors.append(error)

    def _check_dataclass(self, record: type) -> None:
        """Check that a record has the right decorator and that all its fields take part in equality."""
        if not is_frozen_dataclass(record):
            problem = "is not a frozen dataclass with generated equality"
            self._report("not-a-record", record, "", record=record.__name__, problem=problem)
        for name, hint in self._hints(record).items():
            if hint is dataclasses.InitVar or isinstance(hint, dataclasses.InitVar):
                self._report("not-a-record", record, name, record=record.__name__, problem=f"has the InitVar {name}")
        for field in dataclasses.fields(record):
            plain = field.compare and field.hash is None and field.init and not field.kw_only
            if not plain or field.default_factory not in (dataclasses.MISSING, list, set, dict, tuple, frozenset):
                problem = f"sets dataclass options on the field {field.name}"
                self._report("not-a-record", record, field.name, record=record.__name__, problem=problem)

    def _collect_handlers(self, cls: type) -> Iterator[type]:
        names = methods_with_role(cls, MethodRole.RECEIVE)
        seen: dict[type, str] = {}
        for name in names:
            messages = handled_messages(cls, name)
            if not messages:
                self._report("handler-signature", defining_class(cls, name), name, method=name)
            for message in messages:
                if seen.setdefault(message, name) != name:
                    details = {"message": message.__name__, "first": seen[message], "second": name}
                    self._report("two-handlers", defining_class(cls, name), name, owner=cls.__name__, **details)
        return iter(seen)


def _has_source(cls: type, sources: SourceIndex) -> bool:
    with suppress(ModelError):
        return bool(sources.cls(cls))
    return False


_LANGUAGE = Process.__module__.rpartition(".")[0]


def _is_generated(cls: type, name: str) -> bool:
    """Return whether a special method comes from the standard library instead of the user."""
    value = vars(cls)[name]
    value = getattr(value, "__func__", value)
    if value is None:
        return name == "__hash__" and "__eq__" in vars(cls)
    code = getattr(value, "__code__", None)
    home = getattr(value, "__globals__", {}).get("__name__", "")
    if home in ("enum", "typing") or home.startswith("namedtuple_"):
        return True
    return dataclasses.is_dataclass(cls) and code is not None and (code.co_filename, code.co_name) == ("<string>", name)


def declared_fields(cls: type) -> Mapping[str, FieldDeclaration]:
    """Return the declared fields of a process or protocol class, in order."""
    declared: Mapping[str, FieldDeclaration] = getattr(cls, "_declared", {})
    return declared


def declared_parameters(cls: type) -> Mapping[str, ParameterDescriptor]:
    """Return the parameter attributes of a process class, inherited ones first."""
    names = dict.fromkeys(name for base in reversed(cls.__mro__) for name in own_attributes(base))
    declared = {name: vars(defining_class(cls, name))[name] for name in names}
    return {name: value for name, value in declared.items() if isinstance(value, ParameterDescriptor)}


def _drop_bounds(type_: ir.Type) -> ir.Type:
    """Drop the bounds of an integer type. A process need not repeat those of the protocol's parameter."""
    return ir.Int() if isinstance(type_, ir.Int) else type_


def _format_type(type_: ir.Type) -> str:
    return type_.cls.__name__ if isinstance(type_, ir.EnumT) else str(_drop_bounds(type_))


def handled_messages(cls: type, name: str) -> tuple[type, ...]:
    """Return the message classes that a handler receives, or nothing if its signature is invalid."""
    below = [vars(base).get(name) for base in reversed(cls.__mro__)]
    methods = [f for f in below if isinstance(f, FunctionType)]
    code = methods[-1].__code__
    parameters = code.co_varnames[1 : code.co_argcount]
    hints: dict[str, Any] = {}
    for method in methods:
        hints |= type_hints(method)
    kind = hints.get(parameters[0]) if 1 <= len(parameters) <= 2 else None
    return message_classes(kind)
