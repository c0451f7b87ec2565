"""UDP in memory. A datagram is one message."""

from __future__ import annotations

import asyncio
import errno
from typing import Any

from .wire import FIRST_FREE_PORT, Address, Json, Socket, Wire, describe_data, read_data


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


class Datagrams(asyncio.DatagramTransport):
    """A UDP socket."""

    def __init__(self, udp: Udp, protocol: Any, local: Address | None, remote: Address | None) -> None:
        self._udp = udp
        self._protocol = protocol
        self._remote = remote
        self._loop = asyncio.get_running_loop()
        self._port = int(local[1]) if local else 0
        if not self._port:
            self._port = FIRST_FREE_PORT + udp.wire.next_serial()
        if self._port in udp.endpoints:
            raise OSError(errno.EADDRINUSE, "Address already in use")
        super().__init__(Socket((udp.wire.host, self._port), remote).describe())
        udp.endpoints[self._port] = self
        self._loop.call_soon(protocol.connection_made, self)

    def receive(self, data: bytes, source: Address) -> None:
        """Pass a datagram to the protocol. A connected socket accepts only those of its peer."""
        number_of = self._udp.wire.number_of
        if self._remote is None or (number_of(self._remote[0]), self._remote[1]) == (number_of(source[0]), source[1]):
            self._loop.call_soon(self._protocol.datagram_received, data, source)

    def sendto(self, data: Any, addr: Any = None) -> None:
        if self.is_closing():
            return
        address: Any = addr or self._remote
        host, port = address[:2]
        wire = self._udp.wire
        body = {**describe_data(bytes(data)), "udp": wire.next_serial(), "port": int(port)}
        if body["port"] != self._port:
            body["from_port"] = self._port
        wire.send(wire.number_of(host), body)

    def get_write_buffer_size(self) -> int:
        return 0

    def is_closing(self) -> bool:
        return self._udp.endpoints.get(self._port) is not self

    def close(self) -> None:
        if not self.is_closing():
            del self._udp.endpoints[self._port]
            self._loop.call_soon(self._protocol.connection_lost, None)

    abort = close
