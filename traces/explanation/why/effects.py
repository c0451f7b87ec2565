"""Whether code that has already run may have changed the values that it read.

After `require(self.take_ticket())` has failed, the state is no longer the one that `take_ticket` saw. Evaluating the
helper again could take another branch, and blame a test that never ran.

Calling harmless code a write only costs detail. So every doubt means a write.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator, Mapping
from functools import cached_property
from types import FunctionType
from typing import Any

from ....models.language import Process, Protocol
from ....models.language.origins import Origin, origin_of
from .assignments import list_assignments, list_read_names
from .scope import find_function_node, load_source_text

_MUTATORS = frozenset(
    name
    for mutable, frozen in ((list, tuple), (set, frozenset), (dict, Mapping))
    for name in set(dir(mutable)) - set(dir(frozen)) - {"copy", "fromkeys"}
)


def may_write(node: ast.AST, names: Mapping[str, Any]) -> bool:
    """Return whether some code, or a helper that it calls, may change a field, a collection or a name that it reads."""
    rebound = {part.target.id for part in ast.walk(node) if isinstance(part, ast.NamedExpr)}
    if rebound & list_read_names(node) or _writes_directly(node, own=set()):
        return True
    owners = [value for name, value in names.items() if name == "self" or isinstance(value, Process | Protocol)]
    classes = {cls for owner in owners for cls in type(owner).__mro__}
    todo, seen = list(_list_helpers(node, names, classes)), set()
    while todo:
        helper = todo.pop()
        if helper in seen:
            continue
        seen.add(helper)
        body = find_function_node(helper.__code__, load_source_text(helper.__code__))
        if _writes_directly(body, _list_own_collections(body)):
            return True
        todo += _list_helpers(body, helper.__globals__, classes)
    return False


def _writes_directly(node: ast.AST, own: set[str]) -> bool:
    """Return whether code changes anything but the local collections that it has made for its `own` use."""
    for part in ast.walk(node):
        match part:
            case ast.Attribute(ctx=ast.Store() | ast.Del()):
                return True
            case ast.Subscript(value=changed, ctx=ast.Store() | ast.Del()) | ast.AugAssign(target=changed):
                pass
            case ast.Call(func=ast.Attribute(value=changed, attr=method)) if method in _MUTATORS:
                pass
            case _:
                continue
        if not (isinstance(changed, ast.Name) and changed.id in own):
            return True
    return False


def _list_own_collections(function: ast.AST) -> set[str]:
    """Return the local names that are never another name for a field, or for a part of one."""
    statements = (node for node in ast.walk(function) if isinstance(node, ast.stmt))
    assignments = [pair for statement in statements for pair in list_assignments(statement)]
    aliases = {name for name, value in assignments if isinstance(value, ast.Name | ast.Attribute | ast.Subscript)}
    return {name for name, _ in assignments} - aliases


def _list_helpers(node: ast.AST, names: Mapping[str, Any], classes: set[type]) -> Iterator[FunctionType]:
    """Yield the model's functions that some code names, with every version of a method that `super()` may reach."""
    for part in ast.walk(node):
        match part:
            case ast.Name(id=name):
                candidates = [names.get(name)]
            case ast.Attribute(attr=name):
                candidates = [vars(cls).get(name) for cls in classes]
            case _:
                continue
        for candidate in candidates:
            for function in _list_functions(candidate):
                if isinstance(function, FunctionType) and origin_of(function) in Origin.MODEL_CODE:
                    yield function


def _list_functions(member: object) -> list[object]:
    """Return what runs when a member of a class or of a module is read or called."""
    match member:
        case property(fget=function) | cached_property(func=function):
            return _list_functions(function)
        case staticmethod() | classmethod():
            return _list_functions(member.__func__)
        case FunctionType():
            return [member, inspect.unwrap(member)]
    return []
