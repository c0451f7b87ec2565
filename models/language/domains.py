"""Annotations that bound a domain, such as `Annotated[int, Range(0, "terms")]`."""

from __future__ import annotations

from dataclasses import dataclass

Bound = int | str
"""A literal, or an expression over the protocol's parameters such as `"entries + 1"`."""


@dataclass(frozen=True)
class Range:
    """The integers from `lo` to `hi` inclusive.

    A step that crosses a parameter bound is pruned, and counted in `Result.cut` under that parameter. Crossing a
    literal bound, such as the 0 in `Range(0, "terms")`, or a `design_limit` is a model error.
    """

    lo: Bound
    hi: Bound


@dataclass(frozen=True)
class AtMost:
    """A bound on the length of a list or tuple: `Annotated[list[Entry], AtMost("entries")]`.

    As with `Range`, a step that exceeds a parameter bound is pruned, and exceeding a literal bound or a
    `design_limit` is a model error.
    """

    length: Bound
