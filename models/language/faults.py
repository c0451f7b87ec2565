"""Fault declarations for `Protocol.faults`."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any, ClassVar, assert_never

from .arithmetic import names_in
from .domains import Bound
from .parameters import source_parameters
from .process import Process


@dataclass(frozen=True)
class Crash:
    """A fault in which a process loses its volatile fields and restarts, at most `times` per execution.

    The crash and the process's `@restart` method form one step. `of` restricts the fault to a process class. With
    `stays_down`, the process never takes another step. A crash can also interrupt a step at a `sync` point.

    `when` is a protocol method, or its name: `def may_fail(self, server: Server) -> bool`. The fault occurs only in
    states in which it is true. A subclass can override it.
    """

    times: Bound = 1
    of: type[Process] = Process
    stays_down: bool = False
    when: str | Callable[[Any, Any], bool] | None = field(default=None, kw_only=True, repr=False)

    title: ClassVar[str] = "crash"
    """The fault's name in reports and traces."""

    @property
    def promised(self) -> bool:
        """Whether the protocol claims to tolerate the fault. Only a disk fault can be unpromised."""
        return True

    @property
    def condition(self) -> str | None:
        """The name of the protocol method that `when` refers to, or None."""
        return None if self.when is None else str(getattr(self.when, "__name__", self.when))


@dataclass(frozen=True)
class LostDisk(Crash):
    """A crash that resets durable fields as well as volatile ones, and preserves only ghost fields.

    It models a replaced disk or lost acknowledged writes. It occurs at most `times` per execution, to processes of
    class `of`, and does not revive a process that stays down. Few protocols tolerate it: a Raft server "cannot safely
    rejoin the cluster with its prior identity" (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 3.8).
    Set `promised=True` if yours claims to, or limit it with `when`. Design rules do not apply to this step.
    """

    stays_down: bool = field(default=False, init=False, repr=False)
    promised: bool = False

    title: ClassVar[str] = "lost_disk"


@dataclass(frozen=True)
class RestoredDisk(Crash):
    """A crash after which a process has the durable fields of an earlier backup of itself.

    A `backup` step copies the durable fields of a process of class `of`, at most `times` per execution. A process has
    one backup at a time, and a `restored_disk` step uses it up. `when` applies to the restore. Set `promised=True` if
    the protocol claims to tolerate it. Design rules do not apply to the restore step.
    """

    stays_down: bool = field(default=False, init=False, repr=False)
    promised: bool = False

    title: ClassVar[str] = "restored_disk"


@dataclass(frozen=True)
class Byzantine:
    """A fault in which up to `at_most` processes of class `of` are arbitrarily faulty from the start.

    Each initial state chooses the faulty set. Its members take no steps and keep their initial fields. Instead, every
    well-typed message from them to any process counts as sent, which covers lies, equivocation and silence. They cannot
    send under another identity.
    """

    at_most: Bound = 1
    of: type[Process] = Process

    title: ClassVar[str] = "byzantine"

    @property
    def promised(self) -> bool:
        """Whether the protocol claims to tolerate the fault; always true."""
        return True


def byzantine_parameters(model: type[Any]) -> frozenset[str]:
    """Return the parameters, other than cluster sizes, that determine how many processes are Byzantine.

    Quorums depend on them. No phase may change one without its cluster, even if it also bounds a range or a budget.
    """
    named = (name for fault in model.faults if isinstance(fault, Byzantine) for name in names_in(fault.at_most))
    return source_parameters(model, named).difference(model._clusters)


def is_faulty(process: Any, /) -> bool:
    """Return whether a process is Byzantine: `not is_faulty(validator)`.

    Use it in properties, history methods and recovery goals. A process cannot observe it.
    """
    faulty: bool = process._seat.is_faulty()
    return faulty


@dataclass(frozen=True)
class Partition:
    """A fault that splits the processes into two groups, which cannot communicate until it heals.

    It occurs at most `times` per execution, one partition at a time. Forming and healing are separate steps. Messages
    between the groups are delayed.
    """

    times: Bound = 1

    title: ClassVar[str] = "partition"

    @property
    def promised(self) -> bool:
        """Whether the protocol claims to tolerate the fault; always true."""
        return True


@dataclass(frozen=True)
class Clocks:
    """The accuracy of the clocks behind each `Timer`.

    One clock may run up to `drift` percent faster than another, so `Timer(d)` lasts between `d` and
    `d * (1 + drift / 100)`. Up to `faulty` clocks may fail for good: they jump or stand still, and their timers expire
    at any time or never.
    """

    drift: Bound
    faulty: Bound = 0

    title: ClassVar[str] = "clocks"


Fault = Crash | Partition | Byzantine
"""A fault with a component in each state.

Code that treats the kinds differently ends in `assert_never`, so that mypy names it when a kind is added here.
"""


def stateful_faults(model: type[Any]) -> tuple[Fault, ...]:
    """Return the faults of a protocol in the order of `State.faults`. `Clocks` is lowered to generated code instead."""
    return tuple(fault for fault in model.faults if not isinstance(fault, Clocks))


def budget_of(fault: Fault) -> Bound:
    """Return the bound that limits a fault. At 0, the fault never occurs."""
    match fault:
        case Crash() | Partition():
            return fault.times
        case Byzantine():
            return fault.at_most
        case _:
            assert_never(fault)


def counted_faults(faults: Iterable[Fault]) -> list[Crash | Partition]:
    """Return the faults that occur as steps of their own, at most `times` per execution."""
    counted: list[Crash | Partition] = []
    for fault in faults:
        if isinstance(fault, Crash | Partition):
            counted.append(fault)
        elif not isinstance(fault, Byzantine):
            assert_never(fault)
    return counted


def forging_faults(faults: Iterable[Fault | Clocks]) -> list[Byzantine]:
    """Return the faults under which a process may receive a message that no code has sent."""
    forging = []
    for fault in faults:
        if isinstance(fault, Byzantine):
            forging.append(fault)
        elif not isinstance(fault, Crash | Partition | Clocks):
            assert_never(fault)
    return forging
