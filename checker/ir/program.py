"""A whole model: its functions, and what they are for."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ...models.language import Bag, Fifo, MessageSet, Protocol
from ...models.language.faults import Fault
from ...models.language.fields import Keeping
from .expressions import Expr
from .frozen import Node
from .statements import Stmt
from .types import ProcessT, RecordT, Type


class Variable(Node):
    """A parameter of a function."""

    name: str
    type: Type


class Function(Node):
    """A method of one concrete class, or a plain function, with its own types.

    `quorum` is the model's own method if it says which sets are quorums: those share a member two by two, and a set
    that contains one is one.
    """

    name: str
    owner: Type | None
    parameters: tuple[Variable, ...]
    returns: Type
    body: tuple[Stmt, ...]
    quorum: Callable[..., bool] | None = None


class Field(Node):
    """A declared field."""

    name: str
    type: Type
    keeping: Keeping
    default: Expr


class Handler(Node):
    """What a process does with a message; the function takes the message and, if it wants, the sender."""

    message: RecordT
    function: str
    takes_sender: bool


class ProcessClass(Node):
    """A class of processes: `actions` are names of functions, `restart` that of what ends a crash, if anything does."""

    name: str
    type: ProcessT
    fields: tuple[Field, ...]
    actions: tuple[str, ...]
    handlers: tuple[Handler, ...]
    restart: str | None

    @property
    def steps(self) -> tuple[str, ...]:
        """The functions that a step of such a process runs first: actions, handlers, the restart."""
        handlers = tuple(handler.function for handler in self.handlers)
        return (*self.actions, *handlers, *((self.restart,) if self.restart else ()))


class ClusterOf(Node):
    """A cluster: `size` is the default."""

    name: str
    process: ProcessT
    size: int


class ParameterOf(Node):
    """A parameter of the protocol."""

    name: str
    type: Type
    default: object


class Property(Node):
    """An invariant, step invariant, lemma or assumption: its function, and the one that says it is not vacuous.

    An invariant that `helps` is there for proofs, too.
    """

    name: str
    function: str
    witness: str | None
    between_crashes: bool
    helps: bool = False


class Asymmetry(Node):
    """A use that tells the members of a cluster or of a symbol class apart, so that they are not interchangeable."""

    name: str
    why: str


class Program(Node):
    """A whole model."""

    name: str
    cls: type[Protocol]
    parameters: tuple[ParameterOf, ...]
    clusters: tuple[ClusterOf, ...]
    processes: tuple[ProcessClass, ...]
    shared: tuple[Field, ...]
    network: MessageSet | Bag | Fifo
    faults: tuple[Fault, ...]
    initial: tuple[str, ...]
    actions: tuple[str, ...]
    histories: tuple[str, ...]
    constraints: tuple[str, ...]
    assumptions: tuple[Property, ...]
    rules: tuple[str, ...]
    invariants: tuple[Property, ...]
    step_invariants: tuple[Property, ...]
    lemmas: tuple[Property, ...]
    functions: Mapping[str, Function]
    notices: tuple[Asymmetry, ...]

    @property
    def steps(self) -> tuple[str, ...]:
        """The functions that take a step or choose an initial state, by name."""
        return (*self.initial, *self.actions, *(name for process in self.processes for name in process.steps))

    @property
    def properties(self) -> tuple[Property, ...]:
        """The invariants, step invariants and lemmas."""
        return (*self.invariants, *self.step_invariants, *self.lemmas)

    @property
    def asymmetric(self) -> frozenset[str]:
        """The clusters and symbol classes, by name, that are not interchangeable."""
        return frozenset(notice.name for notice in self.notices)
