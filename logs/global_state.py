"""Global states of the execution that explains a log, and reasons why a move cannot extend it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, NamedTuple

from ..checker.semantics.state import Locals
from ..models.language import Crash, Ref
from .messages import Packet
from .network import NetworkState
from .steps import LocalMove


@dataclass(slots=True, eq=False, repr=False)
class GlobalState:
    """A state of the whole system, linked to the state and move that led to it.

    `shared` holds the protocol's own fields. `crashes` lists the crashes that count against a literal limit, and
    `down` the processes that stay down.
    """

    processes: tuple[Locals, ...]
    shared: Locals
    network: NetworkState
    crashes: tuple[Crash, ...] = ()
    previous: GlobalState | None = None
    move: LocalMove | None = None
    down: frozenset[Ref[Any]] = frozenset()


class Mismatch(NamedTuple):
    """A global reason to reject an explanation.

    Attributes:
        code: The value for `Refusal.code`.
        violated: Name of the violated property or assumption.
        packet: The undeliverable message.
        state: The state that violates the property.
        doubt: If not empty, the reason why the mismatch does not prove the log wrong.
    """

    code: str
    message: str
    violated: str = ""
    packet: Packet | None = None
    state: GlobalState | None = None
    doubt: str = ""
