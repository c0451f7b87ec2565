"""The messages that leave a node, and what its transports share."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any

from . import reports
from .disturbances import Disturbances

Json = dict[str, Any]

FIRST_FREE_PORT = 50_000

_LOOPBACK = ("localhost", "127.0.0.1", "::1", "0.0.0.0")
_LABEL = re.compile(r"(?:type|kind|op|method|cmd|command|rpc)\W{1,4}([A-Za-z]\w*)|^([A-Za-z]\w+)", re.ASCII)


@dataclass
class Wire:
    """The part of a node's network that outlives a crash, so that no message is mistaken for an earlier one.

    Attributes:
        outbox: The messages that have yet to be reported.
        serial: The last number that a connection, datagram, call or job has got.
        arrivals: The number of times that each datagram or call has arrived, by sender and number.
        closed: For each end of a connection that is gone, its next segment, or None once the peer has been told.
    """

    number: int
    size: int
    outbox: list[Json] = field(default_factory=list)
    serial: int = 0
    arrivals: dict[tuple[int, int], int] = field(default_factory=dict)
    closed: dict[tuple[str, bool], int | None] = field(default_factory=dict)
    disturbances: Disturbances = field(default_factory=Disturbances)

    def __post_init__(self) -> None:
        # These addresses are reserved for documentation, so a real socket that went unnoticed would reach nobody.
        self.hosts = [f"192.0.2.{peer + 1}" for peer in range(self.size)]
        self.host = self.hosts[self.number]

    def number_of(self, host: str) -> int:
        """Return the node that has an address, or end with a usage error."""
        if host in self.hosts:
            return self.hosts.index(host)
        if host not in _LOOPBACK:
            reports.refuse(f"the program sends to {host!r}, which is no node", "give it the addresses in self.hosts")
        return self.number

    def next_serial(self) -> int:
        """Return a number that this node has never used."""
        self.serial += 1
        return self.serial

    def draw_port(self) -> int:
        """Return a port that this node has never used."""
        return FIRST_FREE_PORT + self.next_serial()

    def strikes(self, fault: str, effect: str) -> bool:
        """Return whether a fault strikes here. If so, a message to the node itself shows its effect in the trace."""
        if not self.disturbances.take_chance(fault):
            return False
        body = {"type": "fault", "effect": effect}
        if line := reports.current_own_line():
            body["in"] = line
        self.send(self.number, body)
        return True

    def send(self, to: int, body: Json) -> None:
        """Send a message, with the line that sends it."""
        self.outbox.append({"to": to, "body": body, "line": reports.current_line()})

    def admit(self, sender: int, serial: int, copies: int) -> bool:
        """Count an arrival, and return whether it is among the first `copies` of its message."""
        count = self.arrivals[sender, serial] = self.arrivals.get((sender, serial), 0) + 1
        return count <= copies


def describe_data(data: bytes) -> Json:
    """Return bytes as a body, with a guess at their `type` by which a trace names them."""
    text = data.decode("latin-1")
    label = _LABEL.search(text)
    return {"type": (label[1] or label[2]) if label else "data", "data": text}


def read_data(body: Json) -> bytes:
    """Return the bytes of a body."""
    return str(body.get("data", "")).encode("latin-1")
