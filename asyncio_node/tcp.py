"""TCP in memory. Each write is one segment, which the receiver takes once and in order, whatever the network does.

A segment names its connection in `tcp`, and its position in `at`. Those of the client also have the `port`.
There is no handshake: a connection opens at once, and its first segment waits until somebody listens.
"""

from __future__ import annotations

import asyncio
import errno
from typing import Any

from .wire import FIRST_FREE_PORT, Json, Socket, Wire, describe_data, read_data

End = tuple[str, bool]
"""The name of a connection, and whether this end is its client."""


class Tcp:
    """The listeners and streams of one node."""

    def __init__(self, wire: Wire) -> None:
        self.wire = wire
        self.listeners: dict[int, Listener] = {}
        self.streams: dict[End, Stream] = {}
        self._unaccepted: dict[str, tuple[int, dict[int, Json]]] = {}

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
                stream = Stream(self, listener.factory(), (name, False), sender, segments[0]["port"])
                for segment in segments.values():
                    stream.receive(segment)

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


class Listener(asyncio.AbstractServer):
    """A listening socket."""

    def __init__(self, tcp: Tcp, factory: Any, port: int) -> None:
        if port in tcp.listeners:
            raise OSError(errno.EADDRINUSE, "Address already in use")
        self.factory = factory
        self._tcp = tcp
        self._port = port or FIRST_FREE_PORT + tcp.wire.next_serial()
        self._closed = asyncio.Event()
        self._loop = asyncio.get_running_loop()
        self.sockets = (Socket((tcp.wire.host, self._port)),)

    async def start_serving(self) -> None:
        self._tcp.listeners[self._port] = self
        self._loop.call_soon(self._tcp.accept)

    async def serve_forever(self) -> None:
        await self.start_serving()
        try:
            await self._closed.wait()
        finally:
            self.close()
        raise asyncio.CancelledError

    def is_serving(self) -> bool:
        return self._tcp.listeners.get(self._port) is self

    def get_loop(self) -> asyncio.AbstractEventLoop:
        return self._loop

    def close(self) -> None:
        if self.is_serving():
            del self._tcp.listeners[self._port]
        self._closed.set()

    async def wait_closed(self) -> None:
        await self._closed.wait()


class Stream(asyncio.Transport):
    """One end of a connection. A segment that `ends` it says "writing" for `write_eof`, and otherwise "all"."""

    def __init__(self, tcp: Tcp, protocol: Any, end: End, peer: int, port: int) -> None:
        name, is_client = end
        client_port = FIRST_FREE_PORT + int(name.partition(".")[2])
        own_port, peer_port = (client_port, port) if is_client else (port, client_port)
        super().__init__(Socket((tcp.wire.host, own_port), (tcp.wire.hosts[peer], peer_port)).describe())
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
        self._is_peer_gone = False
        tcp.streams[end] = self
        if is_client:
            self._send({"type": "connect"})
        protocol.connection_made(self)

    def receive(self, segment: Json) -> None:
        """Take a segment, or a reset."""
        if "at" not in segment:
            self._is_peer_gone = True
            self._close(ConnectionResetError(errno.ECONNRESET, "Connection reset by peer"))
        elif segment["at"] >= self._received:
            self._early[segment["at"]] = segment
            self._loop.call_soon(self._read)

    def _read(self) -> None:
        """Pass on the next segment. The one after it follows in another iteration, as it would from a socket."""
        if self._is_paused or self.is_closing() or self._received not in self._early:
            return
        segment = self._early.pop(self._received)
        self._received += 1
        self._is_peer_gone = segment.get("ends") == "all"
        try:
            self._feed(read_data(segment))
            if "ends" in segment:
                self._loop.call_soon(self._read_end)
        except Exception as error:
            self._close(error)
            raise
        if self._early:
            self._loop.call_soon(self._read)

    def _feed(self, data: bytes) -> None:
        if not isinstance(self._protocol, asyncio.BufferedProtocol):
            if data:
                self._protocol.data_received(data)
            return
        while data:
            buffer = memoryview(self._protocol.get_buffer(len(data)))
            size = min(len(buffer), len(data))
            buffer[:size], data = data[:size], data[size:]
            self._protocol.buffer_updated(size)

    def _read_end(self) -> None:
        if not self.is_closing() and not self._protocol.eof_received():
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
        if not isinstance(data, bytes | bytearray | memoryview):
            raise TypeError(f"data argument must be a bytes-like object, not {type(data).__name__!r}")
        if not data or self.is_closing():
            return
        if self._has_ended_writing:
            raise RuntimeError("Cannot call write() after write_eof()")
        if "data" not in self._last and self._is_last_unsent():
            self._last |= describe_data(bytes(data))
        else:
            self._send(describe_data(bytes(data)))

    def write_eof(self) -> None:
        if not self.is_closing():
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
        self._loop.call_soon(self._protocol.connection_lost, error)

    def close(self) -> None:
        self._close(None)

    abort = close

    def is_closing(self) -> bool:
        return self._end not in self._tcp.streams

    def pause_reading(self) -> None:
        self._is_paused = True

    def resume_reading(self) -> None:
        self._is_paused = False
        self._loop.call_soon(self._read)

    def is_reading(self) -> bool:
        return not self._is_paused and not self.is_closing()

    def get_protocol(self) -> Any:
        return self._protocol

    def set_protocol(self, protocol: Any) -> None:
        self._protocol = protocol

    def set_write_buffer_limits(self, high: int | None = None, low: int | None = None) -> None:
        pass

    def get_write_buffer_size(self) -> int:
        return 0
