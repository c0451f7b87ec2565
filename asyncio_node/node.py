"""The class from which an adapter derives."""

from __future__ import annotations

from typing import Any, ClassVar

from .network import Network


class Refused(Exception):
    """An operation has had no effect, and never will. After any other exception it may still take effect."""


class Node:
    """One run of a program, from its start to a crash. Files in the current directory outlive it.

    Add an `async` method for each operation of a client. `Write(value=1)` calls `write(value=1)`, and
    `CompareAndSet` calls `compare_and_set`. Its result is the answer.

    Attributes:
        number: The position of this node, from 0.
        host: Its IP address.
        hosts: The addresses of all nodes, by number.
        peers: Those of the other nodes.
        disk: A dict that outlives a crash, for a program whose storage you replace. Its values must pickle.
    """

    datagram_copies: ClassVar[int] = 2
    """The number of times that one datagram may arrive."""

    inputs: ClassVar[tuple[str, ...]] = ()
    """The optional inputs of the model for which this class has a method."""

    excluded_faults: ClassVar[tuple[str, ...]] = ()
    """The faults of sockets, files and jobs that the program need not survive, such as `"refusal"`."""

    survives_power_loss: ClassVar[bool | None] = None
    """Whether a crash may lose the writes that were not synced. With None, a failure that needs it is a warning."""

    recovers_within: ClassVar[float | None] = None
    """The seconds after the last fault from which the nodes must answer. With None, silence is only a warning."""

    number: int
    host: str
    hosts: list[str]
    peers: list[str]
    disk: dict[str, Any]
    _quorate_network: Network

    async def main(self) -> None:
        """Start the program, at first and after each crash. It may return or run for ever."""
        raise NotImplementedError

    def fields(self) -> dict[str, Any]:
        """Return what the properties read, such as `term` and `leader`."""
        return {}

    async def call(self, host: str, method: str, /, **arguments: Any) -> Any:
        """Run `answer` on a node, at most once, and return its result. This replaces a transport such as gRPC.

        It has no timeout of its own. Raises: `ConnectionError` if that node crashes first, or `answer` raises.
        """
        return await self._quorate_network.calls.send(host, method, arguments)

    async def answer(self, method: str, /, **arguments: Any) -> Any:
        """Handle a `call`. The arguments and the result travel as JSON."""
        raise NotImplementedError
