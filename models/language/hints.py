"""Annotations and type aliases, whether they are quoted, deferred or evaluated."""

from __future__ import annotations

import annotationlib
import inspect
import sys
import typing
from collections.abc import Callable, Mapping
from types import SimpleNamespace, UnionType
from typing import Any, get_origin

from .errors import ModelError
from .literals import expand_literal
from .memo import once_per_check

_ANNOTATION_STORAGE = "__annotate_func__", "__annotations_cache__", "__annotations__"


def own_attributes(cls: type) -> dict[str, Any]:
    """Return `vars(cls)` without the annotations. Python keeps those in a function, which is no method."""
    return {name: member for name, member in vars(cls).items() if name not in _ANNOTATION_STORAGE}


def annotated_names(cls: type) -> tuple[str, ...]:
    """Return the names that a class itself annotates, even if the annotations cannot be evaluated yet."""
    return tuple(_own_annotations(cls))


def _own_annotations(cls: type) -> Mapping[str, Any]:
    was_evaluated = "__annotations_cache__" in vars(cls)
    annotations = annotationlib.get_annotations(cls, format=annotationlib.Format.FORWARDREF)
    if not was_evaluated:
        defer_annotations(cls)
    return annotations


def defer_annotations(cls: type) -> None:
    """Make Python forget the values of deferred annotations that were read while the module ran.

    At that time, a name may still have had an earlier meaning, such as that of a star import.
    """
    if vars(cls).get("__annotate_func__") and "__annotations_cache__" in vars(cls):
        delattr(cls, "__annotations_cache__")


def signature_of(function: Callable[..., object], *, follow_wrapped: bool = True) -> inspect.Signature:
    """Return the signature of a user's function, even if a name in its annotations is not defined."""
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=annotationlib.Format.FORWARDREF)


def add_annotation(cls: type, name: str, hint: object) -> None:
    """Annotate an attribute that is added to a class after its statement."""
    cls.__annotations__ = {**_own_annotations(cls), name: hint}


def is_class_variable(cls: type, name: str) -> bool:
    """Return whether a class itself annotates a name with `ClassVar`, even if that cannot be evaluated yet."""
    hint = _own_annotations(cls).get(name)
    text = getattr(hint, "__forward_arg__", hint)
    if isinstance(text, str):
        return text.partition("[")[0].rpartition(".")[2] == "ClassVar"
    return typing.ClassVar in (hint, typing.get_origin(hint))


def type_hints(owner: Any, *, include_extras: bool = False) -> dict[str, Any]:
    """Return `typing.get_type_hints(owner)` with the aliases of `type` statements expanded."""
    return dict(_type_hints(owner, include_extras))


@once_per_check
def _type_hints(owner: Any, include_extras: bool) -> dict[str, Any]:
    hints = typing.get_type_hints(owner, localns=_find_shadowing(owner) or None, include_extras=include_extras)
    return {name: expand_aliases(hint, include_extras=include_extras) for name, hint in hints.items()}


def _find_shadowing(method: object) -> dict[str, Any]:
    """Return the types of a method's class that hide a global name. `typing` does not look there for quoted names."""
    scope = names = getattr(method, "__globals__", {})
    for name in getattr(method, "__qualname__", "").split(".")[:-1]:
        scope = getattr(scope.get(name), "__dict__", {})
    shadowing = {name: scope[name] for name in scope.keys() & names.keys() if scope[name] is not names[name]}
    return {
        name: hint for name, hint in shadowing.items() if is_alias(hint) or get_origin(hint) or isinstance(hint, type)
    }


def is_alias(hint: object) -> bool:
    """Return whether `hint` was defined by a `type` statement, or by its backport in typing_extensions."""
    return type(hint).__name__ == "TypeAliasType"


def expand_aliases(hint: Any, *, include_extras: bool = True) -> Any:
    """Replace each alias, `NewType` and `Literal` by its meaning. Raise `ModelError` for a recursive alias."""
    return _expand(hint, {}, (), include_extras)


def _expand(hint: Any, bound: Mapping[Any, Any], enclosing: tuple[Any, ...], extras: bool) -> Any:
    if isinstance(hint, typing.TypeVar):
        return bound.get(hint, hint)
    if isinstance(hint, typing.NewType):
        return _expand(_evaluate(hint.__supertype__, hint, extras), bound, enclosing, extras)
    origin: Any = typing.get_origin(hint)
    written = typing.get_args(hint)
    if origin is typing.Literal:
        return expand_literal(written, extras) or hint
    arguments = tuple(_expand(argument, bound, enclosing, extras) for argument in written)
    alias = origin or hint
    if is_alias(alias):
        if alias in enclosing:
            what = f"the type {alias.__name__} is recursive, so it is not a finite domain"
            raise ModelError("no-domain", what, instead="use a sequence bounded by AtMost")
        value = _evaluate(alias.__value__, alias, extras)
        return _expand(value, dict(zip(alias.__type_params__, arguments, strict=False)), (*enclosing, alias), extras)
    if arguments == written:
        return hint
    generic: Any = typing.Union if origin is UnionType else origin
    return generic[arguments if len(arguments) > 1 else arguments[0]]


def _evaluate(value: Any, definition: Any, extras: bool) -> Any:
    """Resolve the quoted names in the value of an alias or `NewType`. They belong to the module that defines it."""
    names = getattr(sys.modules.get(definition.__module__), "__dict__", {})
    holder = SimpleNamespace(__annotations__={"value": value})
    return typing.get_type_hints(holder, names, {}, include_extras=extras)["value"]


def is_admitted(cls: type, argument: Any) -> bool | None:
    """Return whether `Ref[argument]` has the processes of a class, or None if the argument selects no classes."""
    try:
        return argument is Any or issubclass(cls, argument)
    except TypeError:
        return None
