"""Facts about the Python source of IR nodes that the nodes do not keep. The alias analysis needs them."""

from __future__ import annotations

from typing import NamedTuple

from ... import ir
from .objects import Path


class Operation(NamedTuple):
    """A Python operation that was translated to several nodes. `operations.derived` lists the names."""

    name: str
    operands: tuple[ir.Expr, ...]


class Change(NamedTuple):
    """An in-place change that was translated to an assignment of the whole variable or field.

    Attributes:
        path: The way from the variable to the collection that changes.
        kinds: The kinds of object that support the change.
        operands: The indices and arguments that are only read.
        stored: The values that become items.
        merged: The collections whose items become items.
        lazy: The arguments that Python reads while the change is under way.
        key: The key or index, if the change replaces one item.
        taken: The local variable that receives a removed item.
        example: The assignment to write instead if the collection is immutable.
    """

    path: Path
    kinds: tuple[str, ...]
    operands: tuple[ir.Expr, ...] = ()
    stored: tuple[ir.Expr, ...] = ()
    merged: tuple[ir.Expr, ...] = ()
    lazy: tuple[ir.Expr, ...] = ()
    key: ir.Expr | None = None
    taken: str = ""
    example: str = ""


class FieldCopy(NamedTuple):
    """The copy of a field that a generated function of a specification changes. `original` is an item of a tuple."""

    field: str
    original: ir.Expr
    copy: ir.Expr


Meaning = Operation | Change | FieldCopy


class Origins:
    """The marks on nodes.

    A mark is the kind of object that a display or conversion creates, "copy" for an immutable copy, "set method" for an
    operator written as a method, "in place" for the result of an augmented assignment, "arguments" for those of
    `max(a, b)`, "declaration" for an annotation without a value, or "twice" for a duplicate that Python does not
    evaluate. It is attached to the node's `Place` object, which conversions pass on.
    """

    def __init__(self) -> None:
        self._marks: dict[int, tuple[ir.Place, str]] = {}
        self._meanings: dict[tuple[int, type], tuple[ir.Place, Meaning]] = {}

    def mark[N: ir.Node](self, node: N, origin: str) -> N:
        """Record the origin of a node and return the node."""
        self._marks[id(node.place)] = node.place, origin
        return node

    def get(self, node: ir.Node) -> str:
        """Return the origin of a node, or an empty string."""
        return self._marks.get(id(node.place), (None, ""))[1]

    def explain[N: ir.Node](self, node: N, meaning: Meaning) -> N:
        """Return a copy of a node that is known to stand for a Python operation."""
        own = node.replaced(place=ir.Place(**vars(node.place)))
        self._meanings[id(own.place), type(own)] = own.place, meaning
        return own

    def meaning(self, node: ir.Node) -> Meaning | None:
        """Return the Python operation that a node stands for, if it is not evident."""
        return self._meanings.get((id(node.place), type(node)), (None, None))[1]
