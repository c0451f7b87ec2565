"""Top-level IR nodes: the program, its declarations and its functions."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from types import FunctionType

from ...models.language import Bag, Fifo, MessageSet, Place, Process, Protocol
from ...models.language.decorators import REFINEMENT_PREFIX
from ...models.language.faults import Fault
from ...models.language.fields import StorageClass
from ...models.language.filling import Filling
from ...models.language.orders import Reordering
from ..semantics.facts import Limit
from ..semantics.timers.timing import Timing
from .expressions import Expr
from .frozen import Node
from .statements import Stmt
from .types import ProcessT, RecordT, Type


class Variable(Node):
    """A parameter of a function."""

    name: str
    type: Type


class Function(Node):
    """A plain function or a method of one concrete class, specialised for its argument types.

    `quorum` is the Python method if this is a quorum rule: any two quorums intersect, and a superset of a quorum is a
    quorum.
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
    keeping: StorageClass
    default: Expr


class Handler(Node):
    """A message handler. Its function takes the message and, optionally, the sender.

    With `keeps`, the message stays in the network after delivery. In a model with a Byzantine fault, `forgers` has the
    clusters whose faulty members can reach it.
    """

    message: RecordT
    function: str
    takes_sender: bool
    keeps: bool
    forgers: frozenset[str] = frozenset()


class ProcessClass(Node):
    """A process class. `actions` and the optional crash recovery method `restart` are function names.

    The parameters of `restart` are chosen like those of an action.
    """

    name: str
    type: ProcessT
    fields: tuple[Field, ...]
    actions: tuple[str, ...]
    handlers: tuple[Handler, ...]
    restart: str | None
    epilogue: str | None = None
    """The function that the steps call last to settle timers. If a crash cuts a step short, it runs after that."""

    @property
    def steps(self) -> tuple[str, ...]:
        """The function names of the actions, the handlers and the restart method."""
        handlers = tuple(handler.function for handler in self.handlers)
        return (*self.actions, *handlers, *((self.restart,) if self.restart else ()))


class ClusterOf(Node):
    """A cluster declaration with its default size."""

    name: str
    process: ProcessT
    size: int


class ParameterOf(Node):
    """A parameter of the protocol."""

    name: str
    type: Type
    default: object


class Property(Node):
    """An invariant, step invariant, lemma or assumption.

    `witness` names the predicate that shows that it is not vacuous. With `helps`, an invariant also serves as a lemma
    in proofs.
    """

    name: str
    function: str
    witness: str | None
    between_crashes: bool
    helps: bool = False
    premises: tuple[str, ...] = ()
    """The lemmas named by `@follows_from`. They never form a cycle."""


class Asymmetry(Node):
    """A use that breaks the symmetry of a cluster or symbol class."""

    name: str
    why: str
    hides_failure: bool = False
    """Whether the order decides only if a step fails, and never what it computes."""

    @property
    def remedy(self) -> str:
        """The clause that tells how to keep the symmetry, or "" if the model does tell the members apart."""
        if not self.hides_failure:
            return ""
        return "; to keep it, test the index, key or divisor first, or evaluate every item, as in all([...])"


class Uncompiled(Node):
    """The first error in a model's retransmissions, which only the reference engine can then run."""

    what: str
    instead: str


class FaultCondition(Node):
    """The `when` of the fault with index `fault` for one process class: a protocol method that takes the process."""

    fault: int
    process: ProcessT
    function: str


class Program(Node):
    """A compiled model."""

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
    temporal: tuple[Property, ...] = ()
    """The predicates of the temporal properties, by method name. Unlike other properties, they may have parameters."""
    uncompiled: Uncompiled | None = None
    """Set if the model has steps that this program lacks."""
    fault_conditions: tuple[FaultCondition, ...] = ()
    hears: bool = False
    """Whether a process calls `heard`, or overrides a method that does. A send then needs no handler."""
    asks_lost_writes: bool = False
    """Whether the user's own code calls `has_lost_writes`."""
    assigns_items: bool = False
    """Whether the source contains `x[key] = value`."""
    loops: frozenset[FunctionType] = frozenset()
    """The Python functions that contain a `while` loop, or one of the `reorderings` or `fillings`."""
    reorderings: tuple[Reordering, ...] = ()
    """The source of the iterations that evaluate every item, although they can end early."""
    doubtful_guards: tuple[tuple[str, Place], ...] = ()
    """The steps with a lookup that may fail and that more messages can skip or repair, each with its place."""
    widened_ref: Place | None = None
    """The first domain such as `Ref[A | B]`, for which the IR only has the type of all identities."""
    limits: tuple[Limit, ...] = ()
    """The values of parameters for which the uses of `heard` have been checked."""
    timing: Timing | None = None
    """The timers, which the other parts of the program already implement."""
    fillings: tuple[Filling, ...] = ()
    """The expressions in which `every(...)` takes its keys from the expected type."""

    def fault_condition(self, fault: int, process: type[Process]) -> str | None:
        """Return the function that says whether the fault with this index can strike a process of this exact class."""
        found = (
            condition
            for condition in self.fault_conditions
            if condition.fault == fault and process in condition.process.classes
        )
        return next((condition.function for condition in found), None)

    @property
    def steps(self) -> tuple[str, ...]:
        """The names of the functions that take a step or choose an initial state."""
        return (*self.initial, *self.actions, *(name for process in self.processes for name in process.steps))

    @property
    def mappings(self) -> tuple[str, ...]:
        """The history methods of refinements. Each decides only its own property, and ignores a stuttering step."""
        return tuple(name for name in self.histories if name.rpartition(".")[2].startswith(REFINEMENT_PREFIX))

    @property
    def properties(self) -> tuple[Property, ...]:
        """The invariants, step invariants and lemmas."""
        return (*self.invariants, *self.step_invariants, *self.lemmas)

    @property
    def asymmetric(self) -> frozenset[str]:
        """The names of the clusters and symbol classes that are not symmetric."""
        return frozenset(notice.name for notice in self.notices)
