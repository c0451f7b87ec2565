"""Resolve names at compile time to the constants, classes and functions of the enclosing module."""

from __future__ import annotations

import ast
import builtins
import enum
import typing
from collections import Counter
from functools import lru_cache
from types import MappingProxyType, ModuleType, SimpleNamespace
from typing import Any, Final

from ....models.language import Map, Process, Protocol, every, only
from ....models.language.enums import enum_members
from ....models.language.parameters import parameter_type
from ....models.language.records import is_record_like
from ....models.language.values import MapDefault
from ... import ir
from .. import build
from ..aliasing.objects import PLAIN, declared, field_hints
from ..aliasing.operations import check_stored
from ..aliasing.origins import Operation
from ..build import BUILTIN_PREFIX
from ..errors import suggest_name, unknown_keys
from ..expressions.convert import literal
from ..scope import LocalScope
from ..statements.variables import ClassArgument
from .constants import constant_type
from .source import MAX_CACHED_FUNCTIONS
from .types import dict_type

MISSING: Final = object()
"""The result of `resolve_static` for an expression with no compile-time value."""

_MUTABLE = (list, dict, set, bytearray)


def resolve_static(scope: LocalScope, node: ast.expr) -> object:
    """Return the object that a plain or dotted name refers to, or `MISSING` if it depends on the state."""
    if isinstance(node, ast.Name):
        if isinstance(given := scope.locals.get(node.id), ClassArgument):
            return given.cls
        return MISSING if node.id in scope.locals else _global(scope, node.id)
    if isinstance(node, ast.Attribute):
        base = resolve_static(scope, node.value)
        if isinstance(base, type) and issubclass(base, Protocol) and node.attr in base._defaults:
            details = {"attribute": node.attr, "type": parameter_type(base._defaults[node.attr]).__name__}
            raise scope.error("class-parameter", node, name=ast.unparse(node), **details)
        if isinstance(base, ModuleType | type):
            return getattr(base, node.attr, MISSING)
    return MISSING


def mentions_every(scope: LocalScope, node: ast.expr) -> bool:
    """Return whether an expression has a call of `every`, and so cannot be translated without an expected type."""
    return any(isinstance(part, ast.Call) and resolve_static(scope, part.func) is every for part in ast.walk(node))


def evaluate_type(scope: LocalScope, node: ast.expr) -> ir.Type | None:
    """Evaluate a type expression such as `frozenset[Key]`. Return None if it is not a compile-time type."""
    if any(resolve_static(scope, name) is MISSING for name in ast.walk(node) if isinstance(name, ast.Name)):
        return None
    try:
        return scope.compiler.annotations.find(eval(ast.unparse(node), _namespace(scope)))
    except TypeError, AttributeError, LookupError:
        return None


def evaluate_annotation(scope: LocalScope, annotation: ast.expr) -> object:
    """Evaluate an annotation in the body of a function."""
    holder = SimpleNamespace(__annotations__={"local": ast.unparse(annotation)})
    names = _namespace(scope)
    try:
        return typing.get_type_hints(holder, globalns=names, localns=names, include_extras=True)["local"]
    except NameError as error:
        near = suggest_name(str(error.name), list(names))
        raise scope.error("unknown-name", annotation, name=str(error.name), near=near) from error


def _namespace(scope: LocalScope) -> dict[str, object]:
    classes = {name: type_.cls for name, type_ in scope.locals.items() if isinstance(type_, ClassArgument)}
    return {**scope.unit.names, **classes}


def _global(scope: LocalScope, name: str) -> object:
    if name.startswith(BUILTIN_PREFIX):
        return {**vars(builtins), "only": only, "Counter": Counter}.get(name.removeprefix(BUILTIN_PREFIX), MISSING)
    if name in bound_names(scope.unit.definition) and not _is_receiver(scope, name):
        return MISSING
    return scope.unit.names.get(name, getattr(builtins, name, MISSING))


def _is_receiver(scope: LocalScope, name: str) -> bool:
    """Return whether a name is the first parameter of a class method."""
    function = scope.unit.function
    return hasattr(function, "__self__") and name == function.__code__.co_varnames[0]


@lru_cache(MAX_CACHED_FUNCTIONS)
def bound_names(function: ast.FunctionDef | ast.Lambda) -> frozenset[str]:
    """Return the names that a function binds. They hide outer names throughout it, even before assignment."""
    bound = {node.arg for node in ast.walk(function.args) if isinstance(node, ast.arg)}
    todo: list[ast.AST] = [*function.body] if isinstance(function, ast.FunctionDef) else [function.body]
    while todo:
        match node := todo.pop():
            case ast.Name(id=name, ctx=ast.Store()):
                bound.add(name)
            case ast.FunctionDef(name=name) | ast.MatchAs(name=str(name)) | ast.MatchStar(name=str(name)):
                bound.add(name)
        if isinstance(node, ast.comprehension):
            todo += (node.iter, *node.ifs)
        elif not isinstance(node, ast.FunctionDef | ast.Lambda):
            todo += ast.iter_child_nodes(node)
    return frozenset(bound)


def bound_to_dict(scope: LocalScope, name: str) -> bool:
    """Return whether a function assigns a new dict, or a new list that may contain some, to a local variable."""
    for node in ast.walk(scope.unit.definition):
        if isinstance(node, ast.Assign) and any(
            isinstance(target, ast.Name) and target.id == name for target in node.targets
        ):
            called = resolve_static(scope, node.value.func) if isinstance(node.value, ast.Call) else None
            is_display = isinstance(node.value, ast.Dict | ast.DictComp | ast.List | ast.ListComp)
            if is_display or called in (dict, dict.fromkeys):
                return True
    return False


def lower_constant(scope: LocalScope, node: ast.expr, value: object) -> ir.Expr:
    """Translate a constant to a literal.

    Raises:
        ModelError: `mutable-global` or `unknown-name` or `outside-subset`.
    """
    type_ = constant_type(value, scope.compiler.annotations, scope.compiler.symbols.clusters)
    name = ast.unparse(node)
    if type_ is not None:
        _check_records(scope, node, value)
        return literal(scope.place(node), type_, value)
    if isinstance(value, type) and issubclass(value, enum.Enum):
        item = scope.compiler.annotations.of(value, scope.place(node))
        members: ir.Expr = ir.Domain(scope.place(node), ir.SeqT(item))
        if tuple(value) != enum_members(value):  # iteration omits some members of a Flag
            members = ir.Literal(members.place, members.type, tuple(value))
        return scope.mark(members, "an Enum class")
    if isinstance(value, str):
        raise unsupported_error(scope, node, "this string")
    if isinstance(value, MapDefault):
        raise unknown_keys(scope.place(node), "it is inside a constant collection")
    if isinstance(value, _MUTABLE):
        raise scope.error("mutable-global", node, name=name, type=type(value).__name__)
    if value is MISSING:
        raise scope.error("unknown-name", node, name=name, near=_advice(scope, name))
    if isinstance(value, type):
        details = {"construct": "a class as a value", "reason": "", "advice": _suggest_instance(name, value)}
        raise scope.error("outside-subset", node, **details)
    raise unsupported_error(scope, node, f"{_article(value)} as a value")


def lower_global(scope: LocalScope, node: ast.expr, value: object, hint: ir.Type | None) -> ir.Expr:
    """Translate a constant of a module or class. The alias analysis rejects every change of a list, set or dict."""
    if not _is_literal(value, set()):
        return lower_constant(scope, node, value)
    display = scope.expr(build.at(_display(node, value), node), hint)
    constant = scope.explain(display, Operation("constant", (display,)))
    if (
        isinstance(constant.type, ir.MapT)
        and value
        and not isinstance(hint, ir.MapT)
        and not ir.strings(constant.type.key)
    ):
        return scope.as_type(constant, dict_type(*ir.parts(constant.type)), "the dict")  # which the engines can store
    return constant


def _display(node: ast.expr, value: Any) -> ast.expr:
    """Return the source of a copy of a list, set or dict."""
    items: list[ast.expr] = [ast.Constant(item) for item in (sorted(value, key=repr) if type(value) is set else value)]
    if isinstance(value, dict):
        return ast.Dict([*items], list(map(ast.Constant, value.values())))
    if isinstance(value, list):
        return ast.List(items, ast.Load())
    return ast.Set(items) if items else build.call("set", node)


def _is_literal(value: Any, seen: set[int]) -> bool:
    """Return whether a value is a list, set or dict in which none of these occurs twice."""
    if type(value) not in (list, set, dict) or id(value) in seen:
        return False
    seen.add(id(value))
    items = value.values() if isinstance(value, dict) else value
    return all(_is_literal(item, seen) for item in items if isinstance(item, _MUTABLE))


def _suggest_instance(name: str, cls: type) -> str:
    if issubclass(cls, Process):
        return f"pass the identity of a process, or use broadcast(m, to={name})"
    return f"write {name}(...) for a value, or name the class directly as an argument, with one call for each class"


def _article(value: object) -> str:
    name = type(value).__name__
    return f"an {name}" if name[0] in "aeiou" else f"a {name}"


def _advice(scope: LocalScope, name: str) -> str:
    if name in bound_names(scope.unit.definition):
        return "assign it on every path that leads here"
    if hasattr(scope.unit.defined_in, name):
        return f"write self.{name}"
    return suggest_name(name, [*scope.locals, *(name for name in scope.unit.names if not name.startswith("_"))])


UNSUPPORTED: MappingProxyType[str, tuple[str, str]] = MappingProxyType(
    {
        "a lambda": ("", "write a helper method, or a generator"),
        "a class inside a method": ("", "define records and enums at the top of the file"),
        "a nested function with decorators, *args or computed defaults": ("", "make it a method, or remove them"),
        "an import inside a method": ("", "import at the top of the file"),
        "a global statement": ("the state consists only of declared fields", "declare a field"),
        "try": (
            "an exception in a step is a model error and cannot be handled",
            "test the condition with if",
        ),
        "this raise": (
            "a step can only fail with a new exception that nothing handles",
            "raise a class such as ValueError or AssertionError, without a cause; use require for a guard",
        ),
        "with": ("a model cannot perform I/O", "remove it"),
        "yield": ("a step is atomic", "split it into two actions"),
        "await": ("a step is atomic", "split it into two actions"),
        "an f-string": ("states cannot contain computed text", "use an Enum or a Literal"),
        "this string": ("a string must be able to name the member of an enum", 'use a word such as "leader"'),
        "a float": ("domains must be finite", "use an int with a Range"),
        "a complex number": ("domains must be finite", "use an int with a Range"),
        "del of a variable or field": ("only items and slices can be deleted", "assign None or an empty value"),
        "this := in a comprehension": (
            "",
            "make it the start of the item or of an if clause and use the name only there, or write a for loop",
        ),
        "* before this argument": (
            "the number of arguments must be the same in every state",
            "use a tuple of fixed length, or list the arguments; a.union(*sets) and a.intersection(*sets) also work",
        ),
        "a combination of this size": (
            "the size must be a constant from 1 to 8",
            "for a size that varies, filter self.domain(frozenset[...]) by len",
        ),
        "a permutation of this size": (
            "the size must be a constant from 1 to 8",
            "test each length, as in len(items) == 2 and any(... for order in permutations(items, 2)); "
            "to ask whether operations have a legal order, use a Specification with linearizable",
        ),
        "this use of a Counter": (
            "it is compiled as a dict, so it must stay in one local variable",
            "use only counts[key], in, len, iteration, keys, values, items, get and total; or use a dict",
        ),
        "a Counter of a dict or an optional": ("", "pass the items, as in Counter(d.values()) or Counter(items or [])"),
        "this use of a deque": (
            "it is compiled as a list, so it must stay in one local variable and have no maxlen",
            "use a list, with pop(0) for popleft()",
        ),
        "a stored generator whose items may fail": (
            "Python computes only the items that are used",
            "write a list comprehension, or pass it directly to a function such as any or sum",
        ),
        "a side effect at the end of a chained comparison": ("", "split the comparison with and"),
        "a generator before an operand with a side effect": ("", "write tuple(...) around the generator"),
        "an augmented assignment to a slice": ("", "write x[i:j] = x[i:j] + ..."),
        "changing this value in place": (
            "it may be a copy, or another name of a field",
            "change the field or local variable itself, as in self.acks[peer].add(x)",
        ),
        "a change of a collection inside an expression": (
            "it is unspecified which items of a comprehension are evaluated, and most such methods return None",
            "write the call on its own line, in a for loop if necessary",
        ),
        "dict.fromkeys with this value": (
            "Python evaluates it once, and all keys would share a list, set or dict",
            "write {key: value for key in keys}",
        ),
        "sending the result of a helper that has a side effect and several classes": (
            "",
            "assign the message to a local variable first",
        ),
        "hearing the result of a helper that has a side effect and several classes": (
            "",
            "assign the message to a local variable first",
        ),
        "a sort key that reads the list": ("Python empties the list while it sorts", "write x = sorted(x, key=...)"),
        "map or filter with a function that may fail": ("", "write a generator expression"),
        "next of a stored iterator": ("", "write next(x for x in ... if ...), or index a list"),
        "a side effect inside next": ("", "write a for loop"),
        "this pattern": ("", "use a literal, class, sequence or mapping pattern without **rest"),
        "nested alternatives that bind names": ("", "write one case for each alternative"),
        "a guard after alternatives that bind names": ("", "write one case for each alternative"),
        "a nonlocal statement": ("", "return the new value, and assign it in the outer function"),
        "a generator": (
            "here it would be used as a value, but it can only be iterated over",
            "write a list comprehension, or pass it directly to a function such as any or sum",
        ),
        "print": (
            "the compiled engines cannot print",
            "look at the trace, or use a debugger on the reference engine",
        ),
        "/": ("domains must be finite", "use // for integers"),
        "**": ("", "multiply"),
        "an unused expression": ("", "return it, assign it, or write require(...)"),
        "`is` on this type": ("equal values are not always the same object", "compare with =="),
    }
)
"""The reason and suggested fix for each unsupported construct."""


def unsupported_error(scope: LocalScope, node: ast.stmt | ast.expr, construct: str) -> Exception:
    """Return the error for an unsupported construct."""
    reason, advice = UNSUPPORTED.get(construct, ("", ""))
    return scope.error("outside-subset", node, construct=construct, reason=reason, advice=advice)


def _check_records(scope: LocalScope, node: ast.expr, value: object) -> None:
    """Raise `type-mismatch` if a constant record has a field value of an undeclared type, including a subclass."""
    if isinstance(value, tuple | frozenset | Map) and not is_record_like(type(value)):
        items = value.items() if isinstance(value, Map) else value
        for item in items:
            _check_records(scope, node, item)
    elif is_record_like(type(value)):
        record = scope.compiler.annotations.record(type(value))
        for name, wanted in zip(record.names, record.items, strict=True):
            field = scope.as_type(lower_constant(scope, node, getattr(value, name)), wanted, f"{name} of {record}")
            if getattr(value, name) is not None:
                check_stored(field, PLAIN, declared(field_hints(record.cls)[name], False), f"{name} of {record}")
