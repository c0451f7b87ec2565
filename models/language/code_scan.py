"""Find the functions that a model may run, without its source."""

from __future__ import annotations

import dis
import os
import sys
from collections.abc import Iterable, Iterator
from types import CellType, CodeType, FunctionType, ModuleType

from .aliases import is_bundled, nested_code
from .memo import once_per_check

_STORE_ITEM = dis.opmap["STORE_SUBSCR"]


def model_functions(classes: Iterable[type]) -> list[FunctionType]:
    """Return the methods of these classes and the functions that they may reach by name."""
    return [each for each in _own_reachable(*classes) if isinstance(each, FunctionType) and _is_own(each)]


def named_classes(classes: Iterable[type]) -> list[type]:
    """Return these classes and those that their methods may reach by name, also through bundled code."""
    return [each for each in _all_reachable(*classes) if isinstance(each, type)]


def callers_of(builtin: object, classes: Iterable[type]) -> list[FunctionType]:
    """Return the functions of a model that refer to a function of the language, under any name."""
    reached = _all_reachable(*classes)
    if not any(each is builtin for each in reached):
        return []
    functions = (each for each in reached if isinstance(each, FunctionType) and _is_own(each))
    return [each for each in functions if any(value is builtin for value in _named_by(each)) and _loads(each, builtin)]


def _loads(function: FunctionType, target: object) -> bool:
    """Return whether a function reads a variable or module attribute with this value. `self.name` is neither."""
    cells = dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))
    for code in nested_code(function.__code__):
        value: object = None
        for each in dis.get_instructions(code):
            if each.opname == "LOAD_GLOBAL":
                value = function.__globals__.get(each.argval)
            elif each.opname == "LOAD_DEREF" and each.argval in cells:
                value = next(_contents([cells[each.argval]]), None)
            elif each.opname in ("LOAD_ATTR", "LOAD_METHOD") and isinstance(value, ModuleType):
                value = vars(value).get(each.argval)
            elif each.opname != "EXTENDED_ARG":
                value = None
            if value is target:
                return True
    return False


@once_per_check
def _all_reachable(*classes: type) -> list[object]:
    return _reachable(classes, True)


@once_per_check
def _own_reachable(*classes: type) -> list[object]:
    return _reachable(classes, False)


def _reachable(classes: Iterable[type], through_bundled: bool) -> list[object]:
    todo: list[object] = list(classes)
    seen: dict[int, object] = {}
    while todo:
        each = todo.pop()
        if id(each) not in seen:
            seen[id(each)] = each
            todo += _referents(each, through_bundled)
    return list(seen.values())


def _is_own(definition: type | FunctionType) -> bool:
    module = definition.__module__ or ""
    return not module.startswith(_LANGUAGE) and not is_standard_module(module)


def is_standard_module(module: str) -> bool:
    """Return whether a module is in the standard library. A user's file may have the name of one, such as `queue`."""
    if module.partition(".")[0] not in sys.stdlib_module_names:
        return False
    file = getattr(sys.modules.get(module), "__file__", None)
    return file is None or file.startswith(_STANDARD_FOLDERS) or not file.endswith(".py")


_STANDARD_FOLDERS = tuple({os.path.dirname(each.__file__ or "") for each in (os, dis)})

_LANGUAGE = __name__.rpartition(".")[0]


def _referents(value: object, through_bundled: bool) -> Iterator[object]:
    match value:
        case type() if _is_own(value):
            yield from (*value.__bases__, *vars(value).values())
        case FunctionType() if _is_own(value):
            yield from vars(value).values()
            yield from _named_by(value) if through_bundled or not is_bundled(value) else ()
        case staticmethod() | classmethod():
            yield value.__func__
        case property():
            yield value.fget
        case tuple():
            yield from (each for each in value if isinstance(each, FunctionType))


def _named_by(function: FunctionType) -> Iterator[object]:
    names = {name for code in nested_code(function.__code__) for name in code.co_names}
    scopes = [function.__globals__]
    for scope in scopes:  # grows while it is read
        for value in (scope[name] for name in names & scope.keys()):
            if not isinstance(value, ModuleType):
                yield value
            elif all(vars(value) is not known for known in scopes):
                scopes.append(vars(value))
    yield from _contents(function.__closure__ or ())


def _contents(cells: Iterable[CellType]) -> Iterator[object]:
    for cell in cells:
        try:
            yield cell.cell_contents
        except ValueError:  # the variable has no value yet
            continue


def assigns_items(functions: Iterable[FunctionType]) -> bool:
    """Return whether some function contains `x[key] = value`. The front end rejects one that this misses."""
    return any(_STORE_ITEM in _opcodes(code) for each in functions for code in nested_code(each.__code__))


def _opcodes(code: CodeType) -> bytes:
    return code.co_code[::2]
