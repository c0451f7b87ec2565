"""Processes whose steps run real code instead of a model of it."""

from __future__ import annotations

import json
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any, ClassVar, NamedTuple, NoReturn, Self

from .decorators import receive, restart
from .errors import ModelError
from .fields import durable
from .process import Process
from .protocol import Extension, Protocol, cluster_classes
from .records import message
from .values import Ref

WAIT = "wait"
"""The step in which time passes on all nodes, and the input by which a node opts in to it."""

MAX_WAIT = 10**9
"""The most milliseconds that pass in one step."""

canonical_json = json.JSONEncoder(sort_keys=True, separators=(",", ":"), allow_nan=False).encode


class Opaque(str):
    """The type of a field of an `External` process that holds any JSON value. Equal values have equal text."""

    __slots__ = ()

    @classmethod
    def of(cls, value: object) -> Self:
        """Return the opaque form of a JSON value."""
        return cls(canonical_json(value))

    def load(self) -> Any:
        """Return the JSON value."""
        return json.loads(self)

    def __repr__(self) -> str:
        return str(self)


class Distinct(str):
    """An argument of `call` that tells one request from the others. Nodes of version 1 do not get it."""

    __slots__ = ()


class Milestone(NamedTuple):
    """Progress that working nodes make. `missing` says what never happened, and the likely mistake.

    It is due only if each bound in `room` is at least that much higher than what the nodes start with.
    """

    is_reached: Callable[[Any], bool]
    missing: str
    room: Mapping[str, int]


class InputHistory(tuple[str, ...]):
    """The type of the inputs that a node has had, each as JSON text."""


@message
class Packet:
    """A message between external nodes."""

    body: Opaque


RESET = Packet(Opaque.of({"type": "(reset)"}))
"""The notice that a connection has broken. Its delivery is the input `disconnect`."""


class NodePanicked(AssertionError):
    """A node exited or raised an exception instead of replying. That is a violation, like a failed assertion."""


class Connection(ABC):
    """A running node program. It starts with the first request, and again after a panic or `close`."""

    @abstractmethod
    def ask(self, requests: Sequence[str]) -> list[bytes | NodePanicked]:
        """Send request lines and return the reply to each, or only those up to the first panic.

        Raises: `ModelError` if the program cannot start, or does not answer each line with one line.
        """

    @abstractmethod
    def close(self) -> None:
        """Stop the program."""

    def claim_slots(self) -> bool:
        """Take over the slots of a node that resumes, and return whether they still hold what was stored here."""
        return True

    def read_log(self) -> str:
        """Return the end of what the program has written to its standard error."""
        return ""


class Implementation(ABC):
    """The real code behind an `External` process: an `Executable` or a `Function` of `quorate.checker`."""

    @abstractmethod
    def connect(self) -> Connection:
        """Return a new connection. It shares no state with any other, except as `Connection.claim_slots` says."""

    @property
    def arguments(self) -> tuple[str, ...]:
        """The command-line options that select this implementation, if there are any."""
        return ()


class External(Process):
    """A process that passes its steps to real code, which reports the process's fields and messages.

    Declare the fields that properties read with `durable`, and an `@action` that ends in `self.call(...)` for each
    input. Deliveries and crashes are built in. A `ghost` field is not reported: an action may update it before its
    call, for example to count inputs against a bound.

    `implementation` is the real code, unless `--node` or `with_node` supplies it. `optional_inputs` maps each input
    that a node must opt in to, to the fields that only such a node has to report.

    A pass and a fixed trace need the `required_effects`, which say what the adapter should do for an input. Any other
    input without an effect gives a warning, unless it is among the `idle_inputs`.
    """

    implementation: ClassVar[Implementation | None] = None
    optional_inputs: ClassVar[Mapping[str, tuple[str, ...]]] = MappingProxyType({})
    idle_inputs: ClassVar[tuple[str, ...]] = ()
    required_effects: ClassVar[Mapping[str, str]] = MappingProxyType({})
    _bookkeeping: ClassVar[tuple[str, ...]] = ()
    """The ghost fields that only name the arguments of inputs. They make no state worth another visit."""
    _timer_inputs: ClassVar[tuple[str, ...]] = ()
    """The actions that stand for timers. A node with a clock runs its own, and does not get them."""
    _optional_fields: ClassVar[tuple[str, ...]] = ()
    """The fields that have their defaults if a node does not report them."""

    input_history: InputHistory = durable(InputHistory())

    def call(self, name: str, /, **arguments: object) -> None:
        """Give the node the input `{"input": name, **arguments}`. It must be the last thing that the step does."""
        vars(self)[PENDING_CALL] = name, arguments
        self.__class__ = _AfterCall  # type: ignore[assignment]  # an unrelated class, on purpose

    @receive
    def deliver(self, m: Packet, sender: Ref[External]) -> None:
        """Pass a message to the node."""
        self.call("receive", body=m.body, **{"from": sender})

    @restart
    def recover(self) -> None:
        """Restart the node from its own disk."""
        self.call("crash")


PENDING_CALL = "_pending_call"


class _AfterCall:
    """The class of a process between `call` and the end of its step, when its new fields are not known yet."""

    def __getattribute__(self, name: str) -> NoReturn:
        raise _use_after_call(name)

    def __setattr__(self, name: str, value: object) -> NoReturn:
        raise _use_after_call(name)


def _use_after_call(name: str) -> ModelError:
    return ModelError(
        "after-call",
        f"self.{name} is used after self.call(...)",
        because="a step gives the node one input, when the method has returned",
        instead="make the call the last statement, and check its effect in a property",
    )


@dataclass(frozen=True)
class NodeOverride(Extension):
    """The implementation of every external process of a protocol."""

    implementation: Implementation

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"_node": self.implementation}


def is_external(model: Protocol | type[Protocol]) -> bool:
    """Return whether a protocol has a cluster of external processes."""
    if not External.__subclasses__():  # spares ordinary models the evaluation of their annotations
        return False
    try:
        classes = cluster_classes(model if isinstance(model, type) else type(model))
    except Exception:  # reported, with its line, when the model is compiled
        return False
    return any(isinstance(process, type) and issubclass(process, External) for process in classes.values())


def node_arguments(model: Protocol | type[Protocol]) -> tuple[str, ...]:
    """Return the `--node` option that a printed command needs in order to run the same code, if any."""
    node: Implementation | None = getattr(model, "_node", None)
    return node.arguments if isinstance(node, Implementation) else ()


def reject_external(model: Protocol | type[Protocol]) -> None:
    """Raise `ModelError` for a protocol with external processes, on behalf of a feature that reads a model's source."""
    if is_external(model):
        name = (model if isinstance(model, type) else type(model)).__name__
        raise ModelError(
            "external-model",
            f"{name} runs real code, which cannot be translated",
            because="this command or option analyses the steps of a model, and an external node only answers inputs",
            instead="use check, simulate, replay, shrink, export or ci; for anything else, write a model",
        )
