"""Sentences that describe a violation in the protocol's own terms."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from .characters import add_invisible
from .errors import ModelError, place_of

PLACEHOLDER = re.compile(r"\{([^{}]+)\}")
_EXPLANATIONS = "__quorate_explanations__"


class Phrase(str):
    """Words that an expression in an explanation has put together. They are shown without quotes."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str.__str__(self)


def explanation[F: Callable[..., Any]](*sentences: str) -> Callable[[F], F]:
    """Describe a violation of a property in one sentence: `@explanation("{a} and {b} both lead term {a.term}")`.

    Braces hold Python expressions. They see the function's variables, and those of the loops and of the `all(...)` or
    `any(...)` in which it fails. If it can fail in several places, give a sentence for each: the first that can be
    evaluated is shown. `zip_index` is the position in a `zip`. A helper that the property calls may have sentences too.
    They never affect a verdict.

    Raises: `ModelError` if an argument is not a string, or an expression is invalid.
    """
    if not sentences or not all(isinstance(sentence, str) for sentence in sentences):
        instead = 'write @explanation("{server} has term {server.term}")'
        raise ModelError("explanation", "@explanation takes a sentence", instead=instead)

    def mark(function: F) -> F:
        for expression in PLACEHOLDER.findall(" ".join(sentences)):
            try:
                compile(expression.strip(), "<explanation>", "eval")
            except SyntaxError as error:
                raise ModelError(
                    "explanation",
                    add_invisible(f"{{{expression}}} in @explanation is not an expression", expression, 1),
                    place=place_of(function),
                    instead="put one Python expression in each pair of braces, without a format specification",
                ) from error
        vars(function)[_EXPLANATIONS] = sentences
        return function

    return mark


def explanations_of(function: object) -> tuple[str, ...]:
    """Return the sentences of a function's `@explanation`, if it has one."""
    return tuple(getattr(function, _EXPLANATIONS, ()))
