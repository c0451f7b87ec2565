"""Resolve what a method says through `self`: a field becomes a variable, and a method a generated function.

    self.used + self.free()     becomes     self·used + Pool·free(model, self)

A variable that holds the specification, such as `self`, is a *receiver*. In generated code it holds a state.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from types import FunctionType, MethodType, ModuleType
from typing import Any

from ..decorators import present, require
from ..errors import JOINER, ModelError, suggest_names
from ..hints import signature_of
from ..protocol import Protocol
from ..sources import function_of
from ..values import every
from .effects import Effects
from .scope import at, expression_at, locate, visible_names
from .state import Specification

_MISSING = object()

_LANGUAGE = Protocol.__module__.rpartition(".")[0]


@dataclass(frozen=True)
class Lowered:
    """A generated function. It takes the model, and then the arguments of the original.

    If it is pure, it returns the original's result. Otherwise it returns None if a guard fails, and else the next
    state, paired with the result if `has_result`.
    """

    function: FunctionType
    effects: Effects
    has_result: bool


Lower = Callable[[FunctionType, tuple[str, ...], ast.Call], Lowered]
"""Return the generated function for a call of a function, in which these parameters are receivers."""


class References(ast.NodeTransformer):
    """The rewriter of one function. `model` is the variable that has the model.

    Attributes:
        callees: The generated function of each call that has one.
        special: The calls of `require`, `present` and `every`, each with that function.
        helpers: The calls of other plain functions, which stay as they are.
        used: The receivers with the fields that the code mentions.
    """

    def __init__(
        self, spec: Specification, function: FunctionType, receivers: tuple[str, ...], model: str, lower: Lower
    ) -> None:
        self._spec, self._function, self._receivers, self._model, self._lower = spec, function, receivers, model, lower
        self._names = visible_names(function)
        for name in (*function.__code__.co_varnames, *function.__code__.co_cellvars):
            self._names.pop(name, None)
        self.callees: dict[ast.AST, Lowered] = {}
        self.special: dict[ast.AST, object] = {}
        self.helpers: dict[ast.Call, FunctionType] = {}
        self.used: dict[str, set[str]] = {receiver: set() for receiver in receivers}

    def error(self, node: ast.stmt | ast.expr, what: str, advice: str) -> ModelError:
        """Return an error at a node of the function."""
        place = locate(self._function.__code__.co_filename, node)
        return ModelError("specification", what, place=place, instead=advice)

    def _is_receiver(self, node: ast.expr) -> bool:
        return isinstance(node, ast.Name) and node.id in self._receivers

    def _resolve(self, node: ast.expr) -> Any:
        """Return the object that a plain or dotted global name refers to, or `_MISSING`."""
        if isinstance(node, ast.Name):
            return self._names.get(node.id, _MISSING)
        if isinstance(node, ast.Attribute) and isinstance(owner := self._resolve(node.value), ModuleType | type):
            return getattr(owner, node.attr, _MISSING)
        return _MISSING

    def visit_Name(self, node: ast.Name) -> ast.expr:
        if node.id in self._receivers:
            what = f"{node.id} is used as a value, which a specification cannot be"
            raise self.error(node, what, "use its fields and methods, or pass it to a function defined above")
        return self._replace_types(node) or node

    def _replace_types(self, node: ast.expr) -> ast.expr | None:
        """Return the model's version of a global class or constant, if it has one."""
        value, spec = self._resolve(node), self._spec
        if isinstance(value, type):
            replacement = spec.replaced.get(value)
            return expression_at(spec.scope.name_of(replacement), node) if isinstance(replacement, type) else None
        if isinstance(node, ast.Attribute) and isinstance(value, Enum):
            return None  # a pattern needs the dotted name, so only its class is replaced
        if _mentions_enum(value, spec.replaced):
            return expression_at(spec.write_value(value, None, self._model), node)
        return None

    def visit_Attribute(self, node: ast.Attribute) -> ast.AST:
        if _is_super(node.value):
            return self._read_member(node, at(ast.Name(self._receivers[0], ast.Load()), node.value))
        if not self._is_receiver(node.value):
            return self._replace_types(node) or self.generic_visit(node)
        receiver, spec = ast.unparse(node.value), self._spec
        if node.attr in spec.fields:
            self.used[receiver].add(node.attr)
            return at(ast.Name(variable_of(receiver, node.attr), node.ctx), node)
        if not isinstance(node.ctx, ast.Load):
            what = f"{node.attr} is not a field of {spec.cls.__name__}"
            raise self.error(node, what, suggest_names(node.attr, list(spec.fields)))
        if node.attr in spec.parameters:
            return expression_at(spec.read_parameter(spec.parameters[node.attr], self._model), node)
        return self._read_member(node, node.value)

    def _read_member(self, node: ast.Attribute, receiver: ast.expr) -> ast.expr:
        """Resolve a property, a static or class method, or a constant of the class."""
        member, spec = self._find_member(node), self._spec
        if isinstance(member, property) and (getter := function_of(member)):
            return self._call(at(ast.Call(node, [receiver], []), node), getter)
        if isinstance(member, FunctionType):
            raise self.error(node, f"the method {node.attr} is not called", f"write {ast.unparse(node)}(...)")
        if isinstance(member, staticmethod | classmethod):
            return expression_at(spec.scope.name_of(member.__get__(None, spec.cls)), node)
        return expression_at(spec.write_value(member, None, self._model), node)

    def _find_member(self, node: ast.Attribute) -> Any:
        classes = self._spec.cls.__mro__
        if isinstance(node.value, ast.Call):
            start = self._resolve(node.value.args[0]) if node.value.args else self._names.get("__class__")
            if start not in classes:
                what = f"{ast.unparse(node.value)} is not in a method of {self._spec.cls.__name__}"
                raise self.error(node, what, "move this call to a helper method")
            classes = classes[classes.index(start) + 1 :]
        for base in classes:
            if node.attr in vars(base):
                return vars(base)[node.attr]
        own = [base for base in classes if base not in (Protocol, object)]
        known = [*self._spec.fields, *(name for base in own for name in vars(base) if not name.startswith("_"))]
        what = f"{self._spec.cls.__name__} has no {node.attr}"
        raise self.error(node, what, suggest_names(node.attr, list(dict.fromkeys(known))))

    def visit_Call(self, node: ast.Call) -> ast.AST:
        callee = node.func
        if isinstance(callee, ast.Attribute) and (self._is_receiver(callee.value) or _is_super(callee.value)):
            return self._call_member(node, callee)
        target = self._resolve(callee)
        if target is require or target is present or target is every:
            self.special[node] = target
            node.args, node.keywords = [*node.args, *(keyword.value for keyword in node.keywords)], []
            if len(node.args) != 1:
                raise self.error(node, f"{target.__name__} takes one argument", f"write {target.__name__}(...)")
        elif isinstance(target, FunctionType) and _is_users(target):
            arguments = [*node.args, *(keyword.value for keyword in node.keywords)]
            if any(map(self._is_receiver, arguments)) or self._uses_replaced_class(target):
                return self._call(node, target)
            self.helpers[node] = target
        return self.generic_visit(node)

    def _uses_replaced_class(self, function: FunctionType) -> bool:
        """Return whether a plain function may name an enum or record that the model replaces."""
        classes = [cls for cls, replacement in self._spec.replaced.items() if isinstance(replacement, type)]
        return any(function.__module__ == cls.__module__ for cls in classes)

    def _call_member(self, node: ast.Call, callee: ast.Attribute) -> ast.AST:
        member = None if callee.attr in self._spec.fields else self._find_member(callee)
        if member is Protocol.domain:
            callee.value = expression_at(self._model, callee.value)
            node.args = [self.visit(argument) for argument in node.args]
            return node
        if not isinstance(member, FunctionType):
            return self.generic_visit(node)
        if not _is_users(member):
            what = f"{callee.attr} is about messages, which a specification does not have"
            raise self.error(node, what, "keep what it needs in a field")
        receiver = callee.value
        if _is_super(receiver):
            receiver = at(ast.Name(self._receivers[0], ast.Load()), receiver)
        node.args.insert(0, receiver)
        return self._call(node, member)

    def _call(self, node: ast.Call, function: FunctionType) -> ast.Call:
        """Turn a call into one of the generated function. Its receivers stay plain names."""
        named = {keyword.arg or "": keyword.value for keyword in node.keywords}
        signature = signature_of(function, follow_wrapped=False)
        try:
            bound = signature.bind(*node.args, **named).arguments
        except TypeError as error:
            what = f"the arguments do not fit {function.__qualname__}: {error}"
            raise self.error(node, what, f"it takes ({', '.join(signature.parameters)})") from error
        receivers = tuple(name for name, argument in bound.items() if self._is_receiver(argument))
        self.callees[node] = lowered = self._lower(function, receivers, node)
        if not lowered.effects.is_pure and not (receivers and ast.unparse(bound[receivers[0]]) == self._receivers[0]):
            what = f"{function.__name__} assigns a field or has a guard, so it needs the current state"
            raise self.error(node, what, f"call it on {self._receivers[0] if self._receivers else 'self'}")
        node.func = expression_at(self._spec.scope.name_of(lowered.function), node.func)
        node.args = [expression_at(self._model, node.func), *map(self._visit_argument, node.args)]
        for keyword in node.keywords:
            keyword.value = self._visit_argument(keyword.value)
        return node

    def _visit_argument(self, node: ast.expr) -> ast.expr:
        visited: ast.expr = node if self._is_receiver(node) else self.visit(node)
        return visited


def variable_of(receiver: str, field: str) -> str:
    """Return the name of the variable that holds a field."""
    return f"{receiver}{JOINER}{field}"


def _is_super(node: ast.expr) -> bool:
    return isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "super"


def _is_users(function: FunctionType | MethodType) -> bool:
    """Return whether a function belongs to a model, and not to the language or the standard library."""
    module = function.__module__ or ""
    is_standard = module.partition(".")[0] in sys.stdlib_module_names
    return not (is_standard or module.startswith(_LANGUAGE))


def _mentions_enum(value: Any, classes: Any) -> bool:
    """Return whether a constant has a member of one of these classes."""
    if isinstance(value, Enum):
        return type(value) in classes
    if isinstance(value, dict):
        return _mentions_enum(tuple(value.items()), classes)
    if isinstance(value, tuple | list | set | frozenset):
        return any(_mentions_enum(item, classes) for item in value)
    return False
