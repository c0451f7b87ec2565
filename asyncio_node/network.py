"""The transports of one node, and the choice among them for a message that arrives."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any

from .calls import Calls
from .tcp import Tcp
from .udp import Udp
from .wire import Json, Wire


class Network:
    """The endpoints of one run of a program."""

    def __init__(self, wire: Wire, datagram_copies: int, answer: Callable[..., Awaitable[Any]]) -> None:
        self.wire = wire
        self.tcp = Tcp(wire)
        self.udp = Udp(wire, datagram_copies)
        self.calls = Calls(wire, answer)
        self._jobs: dict[int, Callable[[], None]] = {}

    def delay_job(self, name: str, job: Callable[[], None]) -> None:
        """Run a job when a message to the node itself arrives, so that other inputs and a crash can come first."""
        serial = self.wire.next_serial()
        self._jobs[serial] = job
        self.wire.send(self.wire.number, {"type": "job", "function": name, "job": serial})

    def deliver(self, sender: int, body: Json) -> None:
        """Pass a message to its transport."""
        if "tcp" in body:
            self.tcp.deliver(sender, body)
        elif "udp" in body:
            self.udp.deliver(sender, body)
        elif "call" in body:
            self.calls.deliver(sender, body)
        elif "job" in body and (job := self._jobs.pop(body["job"], None)):
            job()

    def crash(self) -> None:
        """Send what the peers of a process learn when it dies."""
        self.tcp.crash()
        self.calls.crash()
