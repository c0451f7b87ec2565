"""Your own Raft implementation on ordered connections, like TCP's: add --node "COMMAND"."""

from __future__ import annotations

from ..language import Fifo, Network
from .external import ExternalRaft


class ExternalFifoRaft(ExternalRaft):
    """Real Raft nodes on connections that may break and lose messages, but never reorder or repeat them.

    Attributes:
        messages: The maximum number of messages in flight from one node to another.
    """

    messages: int = 1

    network: Network = Fifo(loses=True, capacity="messages")
