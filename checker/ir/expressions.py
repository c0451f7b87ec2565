"""IR expressions: variables, operators, tuples, records, collections, comprehensions and calls."""

from __future__ import annotations

from enum import Enum

from .frozen import Node
from .types import Type


class Expr(Node):
    """The base class of expressions."""

    type: Type


class Literal(Expr):
    """A constant: a bool, an int, None, a member of an enum, or a tuple, frozenset or record of those."""

    value: object


class Local(Expr):
    """A parameter or a local variable."""

    name: str


class Self(Expr):
    """The receiver of the current method: a process or the protocol."""


class ReadField(Expr):
    """A field of a process or of the protocol."""

    owner: Expr
    name: str


class Parameter(Expr):
    """A protocol parameter, or the size of the cluster with this name.

    `owner` is the receiver, kept only if evaluating it can fail.
    """

    name: str
    owner: Expr | None = None


class Identity(Expr):
    """`p.id`: the identity of a process."""

    owner: Expr


class Members(Expr):
    """`self.members(P)`: the set of identities of all processes of class `P`."""


class Peers(Expr):
    """`self.peers`: the set of the other identities in the owner's cluster."""

    owner: Expr


class Majority(Expr):
    """The quorum rule of `Process`: more than half of the members' cluster, the owner's own or a countable one."""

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
    """The sequence of all values of the item type, in domain order."""


class Sent(Expr):
    """`self.sent(M)`: the set of all messages of a class sent so far."""

    owner: Expr


class UnderWay(Expr):
    """`self.under_way(M)`: the set of in-flight messages of a class."""

    owner: Expr


class UnderWayAfter(UnderWay):
    """`self.under_way(M, skip=n)` with n > 0: those behind the first `skip` messages of their FIFO queue."""

    skip: int


class IsDown(Expr):
    """`is_down(process)`: whether a process has crashed and stays down."""

    process: Expr


class IsFaulty(Expr):
    """`is_faulty(process)`: whether a process is Byzantine."""

    process: Expr


class Heard(Expr):
    """`heard(self, m)`: the set of identities that have sent the message to `owner`, the process that takes the step.

    The message has a record type. Nobody has sent one with a field outside its domain. The item type of the result
    covers every process that can send or forge the class.
    """

    owner: Expr
    message: Expr


class HeardWhere(Expr):
    """`heard(self, M, where=...)`: the union of `Heard` over the messages of a class that satisfy a condition.

    `target` has the record type of the class. The condition has no effects, cannot fail and does not use `heard`.
    """

    owner: Expr
    target: Pattern
    condition: Expr


class Not(Expr):
    """Boolean negation."""

    value: Expr


class LogicOp(Enum):
    """Short-circuit connectives."""

    AND = "and"
    OR = "or"


class Logic(Expr):
    """A conjunction or disjunction, short-circuiting from left to right."""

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
    """A binary operation on integers."""

    op: ArithmeticOp
    left: Expr
    right: Expr


class Absolute(Expr):
    """`abs(x)`."""

    value: Expr


class Equal(Expr):
    """`a == b`, or an equivalent `a is b`."""

    left: Expr
    right: Expr


class OrderOp(Enum):
    """Ordering operators: numeric for integers and bools, lexicographic for tuples, inclusion for sets."""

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
    """The value of an optional. None is a model error."""

    value: Expr


class Widen(Expr):
    """A conversion to a wider type, such as a value to an optional or a tuple to a sequence."""

    value: Expr


class Recast(Expr):
    """A cast between record or union types, which may be optional. A class outside the target is a model error."""

    value: Expr


class IsInstance(Expr):
    """A test that a record's exact class is one of `classes`."""

    value: Expr
    classes: tuple[type, ...]


class Rank(Expr):
    """`rank(ref)`: the index of a process in its cluster."""

    ref: Expr


class Nth(Expr):
    """`Value.nth(i)`: the symbol with an index."""

    index: Expr


class MakeTuple(Expr):
    """A tuple of fixed length."""

    items: tuple[Expr, ...]


class TupleItem(Expr):
    """An item of a tuple of fixed length."""

    value: Expr
    index: int


class MakeRecord(Expr):
    """A record or message constructor, with `items` in field order."""

    items: tuple[Expr, ...]


class RecordItem(Expr):
    """A field of a record or union, or `sender`, `to` or `message` of a sent message."""

    value: Expr
    name: str


class Replace(Expr):
    """`dataclasses.replace`: a record with some fields changed."""

    value: Expr
    names: tuple[str, ...]
    items: tuple[Expr, ...]


class MakeSeq(Expr):
    """A sequence display."""

    items: tuple[Expr, ...]


class MakeSet(Expr):
    """A set display."""

    items: tuple[Expr, ...]


class MakeMap(Expr):
    """A map display. It may be partial when it updates another map."""

    keys: tuple[Expr, ...]
    values: tuple[Expr, ...]


class Every(Expr):
    """`every(value)`: a constant map, used as a field default."""

    value: Expr


class Length(Expr):
    """`len(value)`."""

    value: Expr


class Contains(Expr):
    """`item in collection`. For a map, this tests the keys."""

    item: Expr
    collection: Expr


class Count(Expr):
    """`s.count(x)`: the number of occurrences in a sequence."""

    value: Expr
    item: Expr


class SeqItem(Expr):
    """`s[i]`, from the end if negative; a model error when out of range."""

    value: Expr
    index: Expr


class Slice(Expr):
    """`s[lo:hi]`, with Python's semantics."""

    value: Expr
    lo: Expr | None
    hi: Expr | None


class Concat(Expr):
    """The concatenation of two sequences."""

    left: Expr
    right: Expr


class Repeat(Expr):
    """`s * n`: sequence repetition."""

    value: Expr
    times: Expr


class SetOp(Enum):
    """Operators on sets."""

    UNION = "|"
    INTERSECTION = "&"
    DIFFERENCE = "-"
    SYMMETRIC = "^"


class SetOperation(Expr):
    """A binary operation on sets."""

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
    """`m.values()`, including duplicates."""

    value: Expr


class MapPairs(Expr):
    """`m.items()`."""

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
    """`zip(a, b, ...)`. With `strict`, the lengths must be equal."""

    items: tuple[Expr, ...]
    strict: bool


class Reversed(Expr):
    """`reversed(value)`, as a sequence."""

    value: Expr


class Sorted(Expr):
    """`sorted(value)`, as a sequence."""

    value: Expr


class ToSet(Expr):
    """The items of a collection, as a set."""

    value: Expr


class ToSeq(Expr):
    """The items of a collection, as a sequence."""

    value: Expr


class Pattern(Node):
    """A binding target: a local variable or a tuple of patterns."""

    type: Type
    name: str = ""
    items: tuple[Pattern, ...] = ()


class Generator(Node):
    """`for target in iterable if conditions`."""

    target: Pattern
    iterable: Expr
    conditions: tuple[Expr, ...]


class Quantifier(Enum):
    """Universal or existential quantification."""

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
    """Minimum or maximum."""

    LEAST = "min"
    GREATEST = "max"


class ExtremeOf(Expr):
    """`max(body for ...)` or `min(body for ...)`. With a `key`, the first item wins a tie.

    The default is always evaluated. An empty input without a default is a model error.
    """

    extreme: Extreme
    body: Expr
    generators: tuple[Generator, ...]
    default: Expr | None
    key: Expr | None = None


class OnlyOf(Expr):
    """`only(body for ...)`.

    The default is always evaluated. Several items, or none without a default, are a model error.
    """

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
    """`{key: value for ...}`. It may be partial when it updates another map."""

    key: Expr
    value: Expr
    generators: tuple[Generator, ...]


class Call(Expr):
    """A call of a function of the program.

    `functions` has one name for each possible class of the receiver `owner`, in the order of its type's classes. A call
    of a plain function has one name and no owner.
    """

    functions: tuple[str, ...]
    owner: Expr | None
    arguments: tuple[Expr, ...]
