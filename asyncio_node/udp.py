"""UDP in memory. A datagram is one message."""

from __future__ import annotations

import asyncio
import errno
import socket
from contextvars import copy_context
from typing import Any

from .sockets import Address, Socket
from .transports import Unbuffered, require_bytes
from .wire import Json, Wire, describe_data, read_data

MAX_BYTES = 65_507
"""The most that one datagram of IPv4 carries."""


class Udp:
    """The datagram endpoints of one node, by port. Each datagram arrives at most `copies` times."""

    def __init__(self, wire: Wire, copies: int) -> None:
        self.wire = wire
        self.endpoints: dict[int, Datagrams] = {}
        self._copies = copies

    def deliver(self, sender: int, body: Json) -> None:
        """Pass a datagram to its endpoint, if there is one."""
        endpoint = self.endpoints.get(body["port"])
        if endpoint is not None and self.wire.admit(sender, body["udp"], self._copies):
            endpoint.receive(read_data(body), (self.wire.hosts[sender], int(body.get("from_port") or body["port"])))


class Datagrams(Unbuffered, asyncio.DatagramTransport):
    """A UDP socket."""

    def __init__(self, udp: Udp, protocol: Any, local: Address | None, remote: Address | None) -> None:
        self._udp = udp
        self._protocol = protocol
        self._remote = remote
        self._loop = asyncio.get_running_loop()
        self._context = copy_context()
        bound = Socket.between(socket.SOCK_DGRAM, (udp.wire.host, local[1] if local else 0), remote)
        self._port = bound.own[1]
        if self._port in udp.endpoints:
            raise OSError(errno.EADDRINUSE, "Address already in use")
        super().__init__(bound.describe())
        udp.endpoints[self._port] = self
        self._loop.call_soon(protocol.connection_made, self)

    def receive(self, data: bytes, source: Address) -> None:
        """Pass a datagram to the protocol. A connected socket accepts only those of its peer."""
        number_of = self._udp.wire.number_of
        if self._remote is None or (number_of(self._remote[0]), self._remote[1]) == (number_of(source[0]), source[1]):
            self._loop.call_soon(self._pass_on, data, source, context=self._context)

    def _pass_on(self, data: bytes, source: Address) -> None:
        if not self.is_closing():
            self._protocol.datagram_received(data, source)

    def sendto(self, data: Any, addr: Any = None) -> None:
        require_bytes(data)
        if self._remote and addr not in (None, self._remote):
            raise ValueError(f"Invalid address: must be None or {self._remote}")
        if self.is_closing():
            return
        address: Any = addr or self._remote
        host, port = address[:2]
        wire = self._udp.wire
        if len(data) > MAX_BYTES:
            self._protocol.error_received(OSError(errno.EMSGSIZE, "Message too long"))
            return
        if self._remote and wire.number_of(host) == wire.number and int(port) not in self._udp.endpoints:
            refused = ConnectionRefusedError(errno.ECONNREFUSED, "Connection refused")
            self._loop.call_soon(self._protocol.error_received, refused)
            return
        body = {**describe_data(bytes(data)), "udp": wire.next_serial(), "port": int(port)}
        if body["port"] != self._port:
            body["from_port"] = self._port
        wire.send(wire.number_of(host), body)

    def is_closing(self) -> bool:
        return self._udp.endpoints.get(self._port) is not self

    def close(self) -> None:
        if not self.is_closing():
            del self._udp.endpoints[self._port]
            self._loop.call_soon(self._protocol.connection_lost, None)

    abort = close
