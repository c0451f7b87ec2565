"""Validate protocol settings, bounds and the placement of decorators, which Python itself does not check."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from types import FunctionType
from typing import get_args

from ....models.language import (
    Bag,
    Clocks,
    Fifo,
    MessageSet,
    ModelError,
    Process,
    Protocol,
)
from ....models.language.arithmetic import names_in
from ....models.language.decorators import MethodRole, method_role, methods_with_role
from ....models.language.domains import Bound
from ....models.language.faults import Fault
from ....models.language.limits import is_limit
from ....models.language.protocol import source_class
from ....models.language.sizes import sizes_by_name
from ....models.language.sources import function_of
from ... import ir
from ..errors import make_error, suggest_name, unsupported
from .source import SourceIndex
from .symbols import SymbolTable, defining_class
from .types import Annotations

_NETWORKS = (MessageSet, Bag, Fifo)
_MINIMUMS = {"copies": 1, "capacity": 1, "duplicates": 0, "times": 0, "at_most": 0, "drift": 0, "faulty": 0}
_TUPLE_SETTINGS: dict[str, tuple[tuple[type, ...], str]] = {
    "faults": ((*get_args(Fault), Clocks), "faults such as (Crash(times=1),)"),
    "invariants": ((FunctionType,), "functions such as (agreement,)"),
    "step_invariants": ((FunctionType,), "functions such as (epoch_monotonic,)"),
    "lemmas": ((FunctionType,), "functions such as (votes_are_safe,)"),
}


def check_settings(cls: type[Protocol], sources: SourceIndex) -> None:
    """Raise `bad-setting` if `network`, `faults`, `sizes` or a property list is invalid."""
    check_setting_types(cls, sources, is_compiled=True)
    sizes_by_name(cls)
    for setting, class_name, name, bound in _bounds(cls):
        if class_name == Clocks.__name__ and type(bound) not in (int, str):
            details = {"setting": f"{name} of Clocks", "actual": repr(bound), "wanted": "an int (round up) or a name"}
            raise make_error("bad-setting", sources.attribute(defining_class(cls, setting), setting), **details)
        if name == "capacity" and isinstance(bound, str) and is_limit(bound, cls):
            raise ModelError(
                "parameter-kind",
                f"the capacity of the network is the design limit {bound}",
                place=sources.attribute(defining_class(cls, setting), setting),
                because="a full network prunes a step, which would hide one that exceeds the limit",
                instead="give the capacity a parameter of its own, or leave it out",
            )
        if isinstance(bound, int) and bound < _MINIMUMS[name]:
            details = {
                "setting": f"{name} of {class_name}",
                "actual": str(bound),
                "wanted": f"at least {_MINIMUMS[name]}",
            }
            raise make_error("bad-setting", sources.attribute(defining_class(cls, setting), setting), **details)


def check_setting_types(cls: type[Protocol], sources: SourceIndex, *, is_compiled: bool) -> None:
    """Raise `bad-setting` if `network`, `faults` or a property list has a value of the wrong type.

    A model that is only run, as one with external processes is, may use any collection and any callable.
    """
    if not isinstance(cls.network, _NETWORKS):
        raise _setting_error(cls, sources, "network", cls.network, "a network such as Bag()")
    for name, (kinds, wanted) in _TUPLE_SETTINGS.items():
        given = getattr(cls, name)
        if not isinstance(given, tuple if is_compiled else Collection):
            raise _setting_error(cls, sources, name, given, f"a tuple of {wanted}")
        takes_callables = FunctionType in kinds and not is_compiled
        for item in given:
            if not isinstance(item, kinds) and not (takes_callables and callable(item)):
                raise _setting_error(cls, sources, name, item, f"a tuple of {wanted}")


def _setting_error(cls: type[Protocol], sources: SourceIndex, name: str, given: object, wanted: str) -> ModelError:
    actual = f"the class {given.__name__}" if isinstance(given, type) else f"a {type(given).__name__}"
    return make_error(
        "bad-setting", sources.attribute(defining_class(cls, name), name), setting=name, actual=actual, wanted=wanted
    )


def _bounds(cls: type[Protocol]) -> Iterator[tuple[str, str, str, Bound]]:
    """Yield the setting, class name, argument name and value of each network and fault bound."""
    for setting, part in [("network", cls.network), *(("faults", fault) for fault in cls.faults)]:
        for name in _MINIMUMS:
            bound = getattr(part, name, None)
            if bound is not None:
                yield setting, type(part).__name__, name, bound


_COMMON_DECORATORS = (MethodRole.ACTION,)
_PROCESS_DECORATORS = (MethodRole.RECEIVE, MethodRole.RESTART)


def check_decorators(symbols: SymbolTable, sources: SourceIndex) -> Iterator[ModelError]:
    """Report decorated methods that the checker would never call."""
    for cls in (symbols.protocol, *symbols.processes):
        misplaced = _MISPLACED[issubclass(cls, Process)]
        for name in dict.fromkeys(name for base in cls.__mro__ for name in vars(base)):
            mark = method_role(getattr(cls, name, None))
            raw = vars(defining_class(cls, name))[name]
            wrapped = function_of(raw), getattr(raw, "func", None), getattr(raw, "__wrapped__", None)
            if not isinstance(raw, FunctionType) and any(map(method_role, (raw, *wrapped))):
                reason, advice = "only a plain method can be compiled", "remove its other decorators"
                construct = f"a step or property of type {type(raw).__name__}"
                if not any(isinstance(vars(base).get(name), FunctionType) for base in cls.__mro__):  # hidden-method
                    yield unsupported(sources.attribute(defining_class(cls, name), name), construct, reason, advice)
            elif mark in misplaced:
                owner = defining_class(cls, name)
                details = {"owner": owner.__name__, "method": name, "mark": mark.name.lower()}
                if not issubclass(cls, Process):
                    kind = _PROTOCOL_ERROR_CODES[mark]
                elif mark is MethodRole.INITIAL:
                    kind = "process-initial"
                else:
                    kind = "process-property"
                yield make_error(kind, sources.attribute(owner, name), protocol=symbols.protocol.__name__, **details)


_PROTOCOL_ERROR_CODES = {MethodRole.RECEIVE: "protocol-handler", MethodRole.RESTART: "protocol-restart"}
_MISPLACED: dict[bool, frozenset[MethodRole]] = {
    True: frozenset(MethodRole) - {*_COMMON_DECORATORS, *_PROCESS_DECORATORS},
    False: frozenset(_PROCESS_DECORATORS),
}


def check_restarts(symbols: SymbolTable, sources: SourceIndex) -> Iterator[ModelError]:
    """Report classes with several `@restart` methods."""
    for cls in symbols.processes:
        names = methods_with_role(cls, MethodRole.RESTART)
        for name in names[1:]:
            details = {"owner": cls.__name__, "first": names[0], "second": name}
            yield make_error("two-restarts", sources.attribute(defining_class(cls, name), name), **details)


def check_results(program: ir.Program) -> Iterator[ModelError]:
    """Report steps that return a value."""
    own = [*program.actions, *program.initial, *program.histories]
    for name in (*own, *(step for process in program.processes for step in process.steps)):
        function = program.functions[name]
        if not isinstance(function.returns, ir.NoneT):
            details = {"method": name, "actual": ir.describe(function.returns)}
            yield make_error("step-result", function.place, **details)


def check_network(program: ir.Program) -> Iterator[ModelError]:
    """Report a protocol that sends messages without declaring a network."""
    sends = any(isinstance(node, ir.Send | ir.Broadcast) for node in ir.walk(*program.functions.values()))
    # Check the class as the user wrote it, since a run may substitute another network.
    if sends and defining_class(source_class(program.cls), "network") is Protocol:
        yield make_error("no-network", program.place, protocol=program.name)


def check_members(program: ir.Program) -> Iterator[ModelError]:
    """Report a protocol without `members` that is passed to a helper which expects a `Has[...]`."""
    for call in ir.walk(*program.functions.values()):
        if not isinstance(call, ir.Call):
            continue
        for argument, parameter in zip(call.arguments, program.functions[call.functions[0]].parameters, strict=False):
            if getattr(parameter.type, "members", ()) and parameter.type != argument.type:
                advice = "list the function in invariants, or define a property named members"
                yield make_error("unknown-attribute", argument.place, owner=program.name, name="members", near=advice)


def check_fifo_handlers(program: ir.Program) -> Iterator[ModelError]:
    """Report handlers with `keeps=True` on a FIFO network."""
    for handler in (handler for process in program.processes for handler in process.handlers):
        if handler.keeps and isinstance(program.network, Fifo):
            yield make_error("kept-in-queue", handler.place, message=str(handler.message), protocol=program.name)


def check_names(program: ir.Program) -> Iterator[ModelError]:
    """Report duplicate property names."""
    seen: dict[str, ir.Property] = {}
    for prop in program.properties:
        first = seen.setdefault(prop.name, prop)
        if first is not prop:
            details = {"property": prop.name, "other": str(first.place)}
            yield make_error("two-properties", prop.place, protocol=program.name, **details)


def check_bounds(symbols: SymbolTable, annotations: Annotations, sources: SourceIndex) -> Iterator[ModelError]:
    """Report bounds that refer to an unknown parameter."""
    known = [*symbols.clusters, *symbols.settings]
    for place, bound in _all_bounds(symbols, annotations, sources):
        for name in names_in(bound):
            if name not in known:
                plain = type(vars(symbols.protocol).get(name)) is int
                near = f"annotate it: {name}: int = ..." if plain else suggest_name(name, known)
                details = {"bound": repr(bound), "name": name, "protocol": symbols.protocol.__name__}
                yield make_error("unknown-bound", place, near=near, **details)


def _all_bounds(
    symbols: SymbolTable, annotations: Annotations, sources: SourceIndex
) -> Iterator[tuple[ir.Place, Bound]]:
    for cls, fields in symbols.fields.items():
        for name, declared in fields.items():
            place = sources.attribute(defining_class(cls, name), name)
            yield from ((place, bound) for bound in _type_bounds(declared.type))
    for record in map(annotations.record, annotations.records):
        for name, type_ in zip(record.names, record.items, strict=True):
            named = (bound for bound in _type_bounds(type_) if isinstance(bound, str))
            yield from ((sources.attribute(record.cls, name), bound) for bound in named)
    for setting, _, _, bound in _bounds(symbols.protocol):
        yield sources.attribute(defining_class(symbols.protocol, setting), setting), bound


def _type_bounds(type_: ir.Type) -> Iterator[Bound]:
    """Yield the bounds in a type. Record fields are checked at the record's declaration instead."""
    match type_:
        case ir.Int(lo=lo, hi=hi):
            yield from (bound for bound in (lo, hi) if bound is not None)
        case ir.SeqT(most=most) if most is not None:
            yield most
    if not isinstance(type_, ir.RecordT):
        for part in ir.parts(type_):
            yield from _type_bounds(part)
