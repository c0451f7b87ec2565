"""What has a value in a model: names, operators, products, collections, comprehensions and calls."""

from __future__ import annotations

from enum import Enum

from .frozen import Node
from .types import Type


class Expr(Node):
    """Something with a value."""

    type: Type


class Literal(Expr):
    """A constant: a bool, an int, None, a member of an enum, or a tuple, frozenset or record of those."""

    value: object


class Local(Expr):
    """A parameter or a local variable."""

    name: str


class Self(Expr):
    """The process or the protocol whose method this is."""


class ReadField(Expr):
    """A field of a process or of the protocol."""

    owner: Expr
    name: str


class Parameter(Expr):
    """A parameter of the protocol, or the size of a cluster under the cluster's name.

    `owner` is the process that was asked for it, if that could fail.
    """

    name: str
    owner: Expr | None = None


class Identity(Expr):
    """`p.id`: who a process is."""

    owner: Expr


class Members(Expr):
    """`self.members(P)`: the identities of all processes of class `P`, a set."""


class Peers(Expr):
    """`self.peers`: the other processes of this one's cluster, a set."""

    owner: Expr


class Majority(Expr):
    """The quorum rule of `Process`: more than half of the owner's own cluster."""

    owner: Expr
    members: Expr


class Processes(Expr):
    """The processes of some clusters in a state, in order: `p.servers`, or `p.members` of a `Has[I]`."""

    owner: Expr
    clusters: tuple[str, ...]


class ProcessAt(Expr):
    """`p.servers[ref]`: a process by its identity."""

    processes: Expr
    ref: Expr


class Domain(Expr):
    """Every value of the item type, in the order of its domain: a sequence."""


class Sent(Expr):
    """`self.sent(M)`: every message of a class that was ever sent, a set."""

    owner: Expr


class UnderWay(Expr):
    """`self.under_way(M)`: the messages of a class that the network holds, a set."""

    owner: Expr


# -- operators ----------------------------------------------------------------------------------------------------


class Not(Expr):
    """`not x`, of a bool."""

    value: Expr


class LogicOp(Enum):
    """Short-circuit connectives."""

    AND = "and"
    OR = "or"


class Logic(Expr):
    """`a and b and c`, from left to right, no further than needed."""

    op: LogicOp
    items: tuple[Expr, ...]


class ArithmeticOp(Enum):
    """Operators on integers; division and remainder round down."""

    ADD = "+"
    SUBTRACT = "-"
    MULTIPLY = "*"
    DIVIDE = "//"
    REMAINDER = "%"


class Arithmetic(Expr):
    """Two integers to one."""

    op: ArithmeticOp
    left: Expr
    right: Expr


class Absolute(Expr):
    """`abs(x)`."""

    value: Expr


class Equal(Expr):
    """`a == b`, and `a is b` where the two mean the same."""

    left: Expr
    right: Expr


class OrderOp(Enum):
    """Orders: of integers, of bools, and of tuples of those from left to right; of sets by inclusion."""

    LESS = "<"
    LESS_EQUAL = "<="
    GREATER = ">"
    GREATER_EQUAL = ">="


class Order(Expr):
    """An ordered comparison of two values of one type."""

    op: OrderOp
    left: Expr
    right: Expr


class Conditional(Expr):
    """`then if test else other`."""

    test: Expr
    then: Expr
    other: Expr


class Unwrap(Expr):
    """The item of an optional; a model error when it is None."""

    value: Expr


class Widen(Expr):
    """The same value as one of a wider type: an item as an optional, a tuple as a sequence."""

    value: Expr


class Recast(Expr):
    """The same record, or None, as a value of a type with other classes; a model error if its own is not among them."""

    value: Expr


class IsInstance(Expr):
    """Whether a value is a record of one of these very classes."""

    value: Expr
    classes: tuple[type, ...]


class Rank(Expr):
    """`rank(ref)`: the number of a process in its cluster."""

    ref: Expr


class Nth(Expr):
    """`Value.nth(i)`: a symbol by its number."""

    index: Expr


# -- products -----------------------------------------------------------------------------------------------------


class MakeTuple(Expr):
    """A tuple of fixed length."""

    items: tuple[Expr, ...]


class TupleItem(Expr):
    """An item of a tuple of fixed length."""

    value: Expr
    index: int


class MakeRecord(Expr):
    """A record or message; the items in the order of the fields."""

    items: tuple[Expr, ...]


class RecordItem(Expr):
    """A field of a record, or of all in a union; `sender`, `to` or `message` of what was sent."""

    value: Expr
    name: str


class Replace(Expr):
    """`dataclasses.replace`: a record with some fields changed."""

    value: Expr
    names: tuple[str, ...]
    items: tuple[Expr, ...]


# -- collections --------------------------------------------------------------------------------------------------


class MakeSeq(Expr):
    """A sequence of these items."""

    items: tuple[Expr, ...]


class MakeSet(Expr):
    """A set of these items."""

    items: tuple[Expr, ...]


class MakeMap(Expr):
    """A map with these entries; partial where it updates another."""

    keys: tuple[Expr, ...]
    values: tuple[Expr, ...]


class Every(Expr):
    """The map that has this value for every key of its domain: a default."""

    value: Expr


class Length(Expr):
    """How many items a collection has."""

    value: Expr


class Contains(Expr):
    """`item in collection`; of a map, its keys."""

    item: Expr
    collection: Expr


class Count(Expr):
    """`s.count(x)`: how often an item occurs in a sequence."""

    value: Expr
    item: Expr


class SeqItem(Expr):
    """`s[i]`, from the end if negative; a model error when out of range."""

    value: Expr
    index: Expr


class Slice(Expr):
    """`s[lo:hi]`, as Python cuts it."""

    value: Expr
    lo: Expr | None
    hi: Expr | None


class Concat(Expr):
    """Two sequences, one after the other."""

    left: Expr
    right: Expr


class Repeat(Expr):
    """`s * n`: a sequence several times over."""

    value: Expr
    times: Expr


class SetOp(Enum):
    """Operators on sets."""

    UNION = "|"
    INTERSECTION = "&"
    DIFFERENCE = "-"
    SYMMETRIC = "^"


class SetOperation(Expr):
    """Two sets to one."""

    op: SetOp
    left: Expr
    right: Expr


class MapItem(Expr):
    """`m[k]`; a model error when there is no such key."""

    value: Expr
    key: Expr


class MapUpdate(Expr):
    """`m | entries`: a map with some values replaced."""

    value: Expr
    entries: Expr


class MapValues(Expr):
    """The values of a map, equal ones as often as there are."""

    value: Expr


class MapPairs(Expr):
    """The pairs of key and value of a map."""

    value: Expr


class Range(Expr):
    """`range(lo, hi, step)`."""

    lo: Expr
    hi: Expr
    step: Expr


class Enumerate(Expr):
    """`enumerate(s, start)`."""

    value: Expr
    start: Expr


class Zip(Expr):
    """`zip(a, b, ...)`; with `strict`, of equal lengths."""

    items: tuple[Expr, ...]
    strict: bool


class Reversed(Expr):
    """A sequence from its end to its beginning."""

    value: Expr


class Sorted(Expr):
    """The items of a collection in ascending order, a sequence."""

    value: Expr


class ToSet(Expr):
    """The items of a collection, as a set."""

    value: Expr


class ToSeq(Expr):
    """The items of a collection, as a sequence."""

    value: Expr


# -- comprehensions -----------------------------------------------------------------------------------------------


class Pattern(Node):
    """What a loop or an assignment gives names to: one local, or the items of a tuple."""

    type: Type
    name: str = ""
    items: tuple[Pattern, ...] = ()


class Generator(Node):
    """`for target in iterable if conditions`."""

    target: Pattern
    iterable: Expr
    conditions: tuple[Expr, ...]


class Quantifier(Enum):
    """Whether all, or any."""

    ALL = "all"
    ANY = "any"


class Quantified(Expr):
    """`all(body for ...)` or `any(body for ...)`."""

    quantifier: Quantifier
    body: Expr
    generators: tuple[Generator, ...]


class Sum(Expr):
    """`sum(body for ...)`."""

    body: Expr
    generators: tuple[Generator, ...]


class Extreme(Enum):
    """Which end of an order."""

    LEAST = "min"
    GREATEST = "max"


class ExtremeOf(Expr):
    """`max(body for ...)`, or the default, which is computed in any case; a model error when there is neither.

    With a `key` it is the body of the first round in which that is greatest.
    """

    extreme: Extreme
    body: Expr
    generators: tuple[Generator, ...]
    default: Expr | None
    key: Expr | None = None


class OnlyOf(Expr):
    """`only(body for ...)`, or the default, which is computed in any case; a model error for neither, or several."""

    body: Expr
    generators: tuple[Generator, ...]
    default: Expr | None


class SetOf(Expr):
    """`frozenset(body for ...)`."""

    body: Expr
    generators: tuple[Generator, ...]


class SeqOf(Expr):
    """`tuple(body for ...)`."""

    body: Expr
    generators: tuple[Generator, ...]


class MapOf(Expr):
    """`{key: value for ...}`; partial where it updates another."""

    key: Expr
    value: Expr
    generators: tuple[Generator, ...]


class Call(Expr):
    """A call of a helper: of a function of the program, by name.

    Where the owner can be of several classes there is one function for each, in the order of its type's classes;
    otherwise there is one. A plain function has no owner.
    """

    functions: tuple[str, ...]
    owner: Expr | None
    arguments: tuple[Expr, ...]
