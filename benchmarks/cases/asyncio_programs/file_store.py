"""A register in a file on the first node, with everyday bugs of sockets, files and threads.

quorate check black_box.register --node "python file_store.py RewritesInPlace"
"""

from __future__ import annotations

import asyncio
import os
import sys
from contextlib import suppress
from pathlib import Path

from quorate.asyncio_node import Node, Refused, serve

PORT = 7600
TIMEOUT = 5.0

DATA, DRAFT, MARKER = Path("data"), Path("draft"), Path("saving")


class Store:
    """The correct node. A request is a line with a new value, or an empty one, and the reply has the stored value."""

    def __init__(self, server: str) -> None:
        self.server = server
        self.lock = asyncio.Lock()
        self.cached: str | None = None
        self.clear_marker()

    def clear_marker(self) -> None:
        """Remove the marker of a save that a crash has interrupted."""
        MARKER.unlink(missing_ok=True)

    def save(self, text: str) -> None:
        """Replace the file atomically."""
        with DRAFT.open("w") as file:
            print(text, end="", file=file, flush=True)
            os.fsync(file.fileno())
        DRAFT.replace(DATA)

    def load(self) -> str:
        """Read the file."""
        return DATA.read_text() if DATA.exists() else ""

    async def put(self, text: str) -> None:
        """Store a value, unless another process seems to do so."""
        async with self.lock:
            MARKER.touch(exist_ok=False)
            await asyncio.to_thread(self.save, text)
            MARKER.unlink()
            self.cached = None

    async def get(self) -> str:
        """Return the stored value."""
        async with self.lock:
            if self.cached is None:
                self.cached = await asyncio.to_thread(self.load)
            return self.cached

    async def handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Answer one request."""
        with suppress(OSError, EOFError):
            text = (await reader.readuntil()).decode().strip()
            if text:
                await self.put(text)
            writer.write(f"has {text or await self.get()}\n".encode())
        writer.close()

    async def receive(self, reader: asyncio.StreamReader) -> bytes:
        """Read a reply."""
        return await reader.readuntil()

    async def ask(self, text: str) -> int | None:
        """Send a request to the server, and return its value."""
        reader, writer = await asyncio.open_connection(self.server, PORT)
        try:
            writer.write(f"{text}\n".encode())
            _, *value = (await asyncio.wait_for(self.receive(reader), TIMEOUT)).split()
        finally:
            writer.close()
        return int(value[0]) if value else None


class SkipsSync(Store):
    """A bug if the power fails: the new file gets its name before its data are on the disk."""

    def save(self, text: str) -> None:
        DRAFT.write_text(text)
        DRAFT.replace(DATA)


class RewritesInPlace(Store):
    """A bug: the file is empty for a moment."""

    def save(self, text: str) -> None:
        with DATA.open("w") as file:
            print(text, end="", file=file, flush=True)
            os.fsync(file.fileno())


class ReadsOnce(Store):
    """A bug: it takes the first bytes that arrive for the whole reply."""

    async def receive(self, reader: asyncio.StreamReader) -> bytes:
        return await reader.read(64)


class TrustsReset(Store):
    """A bug: it tells the client that a request has failed if its connection breaks."""

    async def ask(self, text: str) -> int | None:
        try:
            return await super().ask(text)
        except ConnectionResetError:
            raise Refused from None


class TrustsRefusal(Store):
    """A bug: it concludes from a refused connection that there is no server, and so no value."""

    async def ask(self, text: str) -> int | None:
        try:
            return await super().ask(text)
        except ConnectionRefusedError:
            return None


class KeepsMarker(Store):
    """A bug: after a crash during a save, no write succeeds again."""

    def clear_marker(self) -> None:
        pass


class FillsLate(Store):
    """A bug: a read fills the cache without the lock, and a whole write may come before its thread has ended."""

    async def get(self) -> str:
        if self.cached is None:
            self.cached = await asyncio.to_thread(self.load)
        return self.cached


class StoreNode(Node):
    """The adapter. Its argument names the class of the nodes."""

    survives_power_loss = True
    recovers_within = 10

    async def main(self) -> None:
        self.store: Store = globals()[sys.argv[1]](self.hosts[0])
        await asyncio.start_server(self.store.handle, self.host, PORT)

    async def write(self, value: int) -> None:
        await self.store.ask(str(value))

    async def read(self) -> int | None:
        return await self.store.ask("")


if __name__ == "__main__":
    serve(StoreNode)
