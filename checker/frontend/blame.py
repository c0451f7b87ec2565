"""Report errors in inherited code at the override that caused them.

An override with another signature is legal if its callers accept it, so this runs only after compilation has failed.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import pairwise
from types import FunctionType

from ...models.language import ModelError
from ...models.language.hints import signature_of
from ...models.language.origins import is_bundled_file
from ...models.language.sources import walk_ast_statements
from .. import ir
from ..semantics.lineage import is_bundled_class
from .declarations.symbols import find_method
from .declarations.types import format_annotation
from .statements.functions import FunctionCompiler

_NAMES_THE_BASE = ("hidden-method", "redeclared-type", "handwritten-sending")
_TYPE_ERRORS = ("no-handler", "type-mismatch", "never-equal", "no-operator", "not-a-collection", "unknown-attribute")


@dataclass(frozen=True)
class _Override:
    """An attribute of a user's class that hides one of `base`."""

    owner: type
    base: type
    name: str
    place: ir.Place
    compatible: bool


def blame_overrides(errors: list[ModelError], compiler: FunctionCompiler) -> list[ModelError]:
    """Replace the errors that an override causes by a single error at its definition. Error codes are kept."""
    overrides = list(_find_overrides(compiler))
    groups: dict[_Override | None, list[ModelError]] = {}
    for error in errors:
        groups.setdefault(_find_cause(error, overrides, compiler), []).append(error)
    return groups.get(None, []) + [_explain(cause, group, compiler) for cause, group in groups.items() if cause]


def _find_overrides(compiler: FunctionCompiler) -> Iterator[_Override]:
    for cls in (compiler.symbols.protocol, *compiler.symbols.processes):
        for name in dir(cls):
            if name.startswith("__"):
                continue
            for owner, base in pairwise(base_class for base_class in cls.__mro__ if name in vars(base_class)):
                is_member = find_method(owner, name) or find_method(base, name) or name in compiler.symbols.fields[cls]
                if is_member and not is_bundled_class(owner):
                    with suppress(ModelError):  # missing source and undefined annotations have their own errors
                        compatible = _is_compatible(owner, base, name, compiler)
                        yield _Override(owner, base, name, compiler.sources.attribute(owner, name), compatible)


def _is_compatible(owner: type, base: type, name: str, compiler: FunctionCompiler) -> bool:
    """Return whether an override supports every use of the attribute that it hides."""
    if type(vars(owner)[name]) is not type(vars(base)[name]):
        return False
    override, original = find_method(owner, name), find_method(base, name)
    if not override or not original:
        return True
    new, old = compiler.signature(override[0], False), compiler.signature(original[0], False)
    added = set(new.names[len(old.names) :])
    if new.names[: len(old.names)] != old.names or not added.union(old.defaults) <= new.defaults.keys():
        return False
    if new.keyword_only > old.keyword_only + len(added) or new.positional_only > old.positional_only:
        return False
    wanted, actual = (compiler.annotations.find(compiler.hints(f).get("return", ...)) for f, _ in (original, override))
    return all(ir.admits(a, b) for a, b in (*zip(new.types, old.types, strict=False), (wanted, actual)) if a and b)


def _find_cause(error: ModelError, overrides: list[_Override], compiler: FunctionCompiler) -> _Override | None:
    """Return the override that is most directly involved in an error, if any."""
    if error.place is None or not overrides:
        return None
    incompatible = [override for override in overrides if not override.compatible]
    suspects = [override for override in incompatible if _is_at(error, override)]
    inherited = [override for override in incompatible if _is_inherited(error.place, override, compiler)]
    if inherited:
        for name in _nearby_attributes(error.place, compiler):
            suspects += [override for override in inherited if override.name == name]
    if is_bundled_file(error.place.file):  # bundled code compiles by itself, so weaker evidence is enough
        named = set(re.findall(r"\w+", error.what)) & set(re.findall(r"\.(\w+)", error.place.source()))
        suspects += [override for override in overrides if override.name in named]
        if error.code in _TYPE_ERRORS:
            suspects += incompatible
    return next(iter(suspects), None)


def _is_at(error: ModelError, override: _Override) -> bool:
    place = override.place
    return error.place is not None and (error.place.file, error.place.line) == (place.file, place.line)


def _is_inherited(place: ir.Place, override: _Override, compiler: FunctionCompiler) -> bool:
    """Return whether code was written against the hidden attribute: it is in another file or in a base class."""
    if place.file != override.place.file:
        return True
    ancestors = {*override.owner.__mro__[1:], *override.base.__mro__}
    bases = (base for base in ancestors if base.__module__ == override.owner.__module__)
    return any(_contains(compiler.sources.cls(base), place) for base in bases)


def _contains(node: ast.stmt, place: ir.Place) -> bool:
    return node.lineno <= place.line <= (node.end_lineno or node.lineno)


def _nearby_attributes(place: ir.Place, compiler: FunctionCompiler) -> list[str]:
    """Return the attributes that the enclosing function uses up to a location, nearest first."""
    functions = (
        node for node in walk_ast_statements(compiler.sources.tree(place.file)) if isinstance(node, ast.FunctionDef)
    )
    nodes = (node for function in functions if _contains(function, place) for node in ast.walk(function))
    uses = [node for node in nodes if isinstance(node, ast.Attribute) and node.lineno <= place.line]
    return [node.attr for node in sorted(uses, key=lambda n: (-n.lineno, abs(n.col_offset + 1 - place.column)))]


def _explain(override: _Override, errors: list[ModelError], compiler: FunctionCompiler) -> ModelError:
    error = min(errors, key=lambda candidate: (candidate.code not in _NAMES_THE_BASE, not _is_at(candidate, override)))
    if error.code in _NAMES_THE_BASE:
        return error
    name, base = override.name, override.base.__name__
    original = vars(override.base)[name]
    advice = error.instead if override.compatible or _is_at(error, override) else f"declare it as {base} does"
    if isinstance(original, FunctionType) and not override.compatible:
        hints = {key: format_annotation(hint) for key, hint in compiler.hints(original).items()}
        parameters = ", ".join(f"{p}: {hints[p]}" if p in hints else p for p in signature_of(original).parameters)
        advice = f"write def {name}({parameters}) -> {hints.get('return')}"
    return ModelError(
        error.code,
        f"{override.owner.__name__}.{name} overrides {base}.{name} and is incompatible with it",
        place=override.place,
        because=error.what if _is_at(error, override) else f"the code at {error.place} then fails: {error.what}",
        instead="rename it if the override is accidental" + (f"; otherwise {advice}" if advice else ""),
    )
