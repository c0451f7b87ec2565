"""TCP in memory. Each write is one segment, which the receiver takes once and in order, whatever the network does.

A segment names its connection in `tcp`, and its position in `at`. Those of the client also have the `port`.
There is no handshake: a connection to another node opens at once, and its first segment waits until somebody listens.
"""

from __future__ import annotations

import asyncio
import errno
import socket
from contextvars import Context, copy_context
from typing import Any, NamedTuple

from .disturbances import JOINED_READ, REFUSAL, RESET, SPLIT_WRITE
from .sockets import Socket
from .transports import Unbuffered, require_bytes
from .wire import FIRST_FREE_PORT, Json, Wire, describe_data, read_data

End = tuple[str, bool]
"""The name of a connection, and whether this end is its client."""


class Listener(NamedTuple):
    """A server that accepts connections, and the context variables of the code that has started it."""

    server: asyncio.Server
    factory: Any
    context: Context


class Tcp:
    """The listeners and streams of one node. It `is_accepting` while a protocol is told of an incoming connection."""

    def __init__(self, wire: Wire) -> None:
        self.wire = wire
        self.listeners: dict[int, Listener] = {}
        self.streams: dict[End, Stream] = {}
        self.is_accepting = False
        self._unaccepted: dict[str, tuple[int, dict[int, Json]]] = {}

    def bind(self, port: int, *, is_shared: bool) -> Socket:
        """Return the socket of a server. Raises: `OSError` if its port is in use."""
        if port in self.listeners and not is_shared:
            raise OSError(errno.EADDRINUSE, "Address already in use")
        return Socket.between(socket.SOCK_STREAM, (self.wire.host, port), None)

    def listen(self, port: int, server: asyncio.Server, factory: Any, context: Context) -> None:
        """Accept the connections to a port, also those that are waiting."""
        self.listeners[port] = Listener(server, factory, context)
        asyncio.get_running_loop().call_soon(self.accept)

    def lacks_own_listener(self, host: str, port: int) -> bool:
        """Return whether an address is on this node, and nobody listens there."""
        return self.wire.number_of(host) == self.wire.number and port not in Socket.listening

    def refuse_if_due(self, host: str, port: int, *, may_disturb: bool) -> None:
        """Raise `ConnectionRefusedError` if this node has no such listener, or if a fault refuses the connection."""
        peer = self.wire.number_of(host)
        if peer == self.wire.number:
            is_refused = port not in Socket.listening
        else:
            is_refused = may_disturb and self.wire.strikes(REFUSAL, f"node {peer} refuses a connection")
        if is_refused:
            raise ConnectionRefusedError(errno.ECONNREFUSED, f"Connect call failed {(host, port)}")

    def connect(self, protocol: Any, host: str, port: int) -> Stream:
        """Open a connection."""
        name = f"{self.wire.number}.{self.wire.next_serial()}"
        return Stream(self, protocol, (name, True), self.wire.number_of(host), port)

    def deliver(self, sender: int, segment: Json) -> None:
        """Pass a segment to its stream."""
        name = segment["tcp"]
        end = name, "port" not in segment
        if stream := self.streams.get(end):
            stream.receive(segment)
        elif end in self.wire.closed:
            expected = self.wire.closed[end]
            if expected is not None and "data" in segment and segment["at"] >= expected and "ends" not in segment:
                self._reset(sender, end)
        elif "at" in segment:
            self._unaccepted.setdefault(name, (sender, {}))[1][segment["at"]] = segment
            self.accept()

    def accept(self) -> None:
        """Accept the connections whose first segment has arrived at a port with a listener."""
        for name, (sender, segments) in list(self._unaccepted.items()):
            if 0 in segments and (listener := self.listeners.get(segments[0]["port"])):
                del self._unaccepted[name]
                loop = listener.server.get_loop()
                asyncio.Handle(self._open, (listener, name, sender, segments), loop, listener.context.copy())._run()

    def _open(self, listener: Listener, name: str, sender: int, segments: dict[int, Json]) -> None:
        try:
            protocol = listener.factory()
        except Exception:
            self._reset(sender, (name, False))
            raise
        stream = Stream(self, protocol, (name, False), sender, segments[0]["port"], listener.server)
        for segment in segments.values():
            stream.receive(segment)

    def offer_resets(self) -> None:
        """Let a fault break a connection while it is idle."""
        for stream in list(self.streams.values()):
            stream.offer_reset("while it is idle")

    def _reset(self, peer: int, end: End) -> None:
        self.wire.closed[end] = None
        name, is_client = end
        self.wire.send(peer, {"type": "reset", "tcp": name, **({"port": 0} if is_client else {})})

    def crash(self) -> None:
        """Close every connection, as the kernel does for a process that dies."""
        for stream in list(self.streams.values()):
            stream.close()
        for name, (sender, _) in self._unaccepted.items():
            self._reset(sender, (name, False))


class Stream(Unbuffered, asyncio.Transport):
    """One end of a connection. A segment that `ends` it says "writing" for `write_eof`, "reset" or "all"."""

    def __init__(self, tcp: Tcp, protocol: Any, end: End, peer: int, port: int, server: Any = None) -> None:
        name, is_client = end
        client_port = FIRST_FREE_PORT + int(name.partition(".")[2])
        own_port, peer_port = (client_port, port) if is_client else (port, client_port)
        own_address, peer_address = (tcp.wire.host, own_port), (tcp.wire.hosts[peer], peer_port)
        super().__init__(Socket.between(socket.SOCK_STREAM, own_address, peer_address).describe())
        self._server = server
        self._context = copy_context()
        self._tcp = tcp
        self._protocol = protocol
        self._end = end
        self._peer = peer
        self._header: Json = {"tcp": name, "port": port} if is_client else {"tcp": name}
        self._loop = asyncio.get_running_loop()
        self._sent = 0
        self._received = 0
        self._early: dict[int, Json] = {}
        self._last: Json = {}
        self._is_paused = False
        self._has_ended_writing = False
        self._has_written_eof = False
        self._is_peer_gone = False
        tcp.streams[end] = self
        if is_client:
            self._send({"type": "connect"})
        if server is not None:
            server._attach(self)
        self._loop.call_soon(self._announce, context=self._context)

    def _announce(self) -> None:
        self._tcp.is_accepting = self._server is not None
        try:
            self._protocol.connection_made(self)
        finally:
            self._tcp.is_accepting = False

    def receive(self, segment: Json) -> None:
        """Take a segment, or a reset."""
        if "at" not in segment:
            self._is_peer_gone = True
            self._close(_make_reset_error())
        elif segment["at"] >= self._received:
            self._early[segment["at"]] = segment
            self._read_soon()

    def offer_reset(self, moment: str) -> bool:
        """Let a fault break the connection, and return whether it has. One within a node never breaks."""
        wire = self._tcp.wire
        if self._peer == wire.number or self._is_peer_gone:
            return False
        if not wire.strikes(RESET, f"resets connection {self._end[0]} {moment}"):
            return False
        wire.disturbances.has_met_reset = True
        self._send({"type": "reset", "ends": "reset"})
        self._is_peer_gone = True
        self._close(_make_reset_error())
        return True

    def _read_soon(self) -> None:
        self._loop.call_soon(self._read, context=self._context)

    def _read(self) -> None:
        """Pass on the next segment. Its end or the one after it follows in another iteration, as from a socket."""
        if self._is_paused or self.is_closing() or self._received not in self._early:
            return
        if self._early[self._received].get("data") and self.offer_reset("before its data are read"):
            return
        data, ends = self._take_segments()
        if data and ends:
            self._received -= 1
            self._early[self._received] = {"ends": ends}
        if ends in ("all", "reset"):
            self._is_peer_gone = True
        try:
            if data:
                self._feed(data)
            elif ends:
                self._read_end(ends)
        except Exception as error:
            self._close(error)
            if not isinstance(error, OSError):  # asyncio does not even log those
                raise
        if self._early:
            self._read_soon()

    def _take_segments(self) -> tuple[bytes, str | None]:
        """Remove the next segment, or all that are ready if a fault joins them. Return their data and their end."""
        segments = [self._early.pop(self._received)]
        self._received += 1
        may_join = segments[0].get("data") and self._early.get(self._received, {}).get("data")
        if may_join and self._tcp.wire.strikes(JOINED_READ, f"reads several writes to {self._end[0]} at once"):
            while self._early.get(self._received, {}).get("data"):
                segments.append(self._early.pop(self._received))
                self._received += 1
        return b"".join(map(read_data, segments)), segments[-1].get("ends")

    def _feed(self, data: bytes) -> None:
        if not isinstance(self._protocol, asyncio.BufferedProtocol):
            self._protocol.data_received(data)
            return
        while data:
            buffer = memoryview(self._protocol.get_buffer(len(data)))
            size = min(len(buffer), len(data))
            buffer[:size], data = data[:size], data[size:]
            self._protocol.buffer_updated(size)

    def _read_end(self, ends: str) -> None:
        if ends == "reset":
            self._tcp.wire.disturbances.has_met_reset = True
            self._close(_make_reset_error())
        elif not self._protocol.eof_received():
            self.close()

    def _is_last_unsent(self) -> bool:
        """Return whether the last segment is still in the outbox, where it can take on more."""
        return any(message["body"] is self._last for message in reversed(self._tcp.wire.outbox))

    def _send(self, content: Json) -> None:
        self._last = {**content, **self._header, "at": self._sent}
        self._sent += 1
        self._tcp.wire.send(self._peer, self._last)

    def _send_end(self, ends: str) -> None:
        if self._is_last_unsent():
            self._last["ends"] = ends
        elif not self._has_ended_writing:
            self._send({"type": "close", "ends": ends})
        self._has_ended_writing = True

    def write(self, data: Any) -> None:
        require_bytes(data)
        if self._has_written_eof:
            raise RuntimeError("Cannot call write() after write_eof()")
        if not data or self.is_closing():
            return
        for piece in self._split(bytes(data)):
            if "data" not in self._last and self._is_last_unsent():
                self._last |= describe_data(piece)
            else:
                self._send(describe_data(piece))
        self.offer_reset("after a write")

    def _split(self, data: bytes) -> list[bytes]:
        """Return the data whole, or in two pieces if a fault cuts them near an end or in the middle."""
        for size in sorted({1, len(data) // 2, len(data) - 1} - {0, len(data)}):
            if self._tcp.wire.strikes(SPLIT_WRITE, "sends a write in two pieces"):
                return [data[:size], data[size:]]
        return [data]

    def write_eof(self) -> None:
        if not self.is_closing():
            self._has_written_eof = True
            self._send_end("writing")

    def can_write_eof(self) -> bool:
        return True

    def _close(self, error: Exception | None) -> None:
        if self.is_closing():
            return
        if not self._is_peer_gone:
            self._send_end("all")
        del self._tcp.streams[self._end]
        self._tcp.wire.closed[self._end] = None if self._is_peer_gone else self._received
        self._loop.call_soon(self._announce_loss, error, context=self._context)

    def _announce_loss(self, error: Exception | None) -> None:
        try:
            self._protocol.connection_lost(error)
        finally:
            if self._server is not None:
                self._server._detach(self)

    def close(self) -> None:
        self._close(None)

    abort = close

    def is_closing(self) -> bool:
        return self._end not in self._tcp.streams

    def pause_reading(self) -> None:
        self._is_paused = True

    def resume_reading(self) -> None:
        self._is_paused = False
        self._read_soon()

    def is_reading(self) -> bool:
        return not self._is_paused and not self.is_closing()


def _make_reset_error() -> ConnectionResetError:
    return ConnectionResetError(errno.ECONNRESET, "Connection reset by peer")
