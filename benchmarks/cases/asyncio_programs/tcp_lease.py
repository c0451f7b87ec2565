"""A register on one server, which the other nodes cache under leases, with two planted bugs.

quorate check black_box.register --node "python tcp_lease.py CountsFromReply"
"""

from __future__ import annotations

import asyncio
import json
import os
import sys
from pathlib import Path
from time import monotonic
from typing import Any

from quorate.asyncio_node import Node, serve

PORT = 7400
LEASE_SECONDS = 2.0


class Lease:
    """The correct node. The server changes its value only when every lease has ended."""

    def __init__(self, host: str, server: str) -> None:
        self.host, self.server = host, server
        self.file = Path("value.json")
        self.value = json.loads(self.file.read_text()) if self.file.exists() else None
        self.lent_until = monotonic() + LEASE_SECONDS  # a crash may have erased a promise
        self.lock = asyncio.Lock()
        self.cached: Any = None
        self.cached_until = 0.0

    async def handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Lend or change the value."""
        request = json.loads(await reader.readline())
        async with self.lock:
            if request["type"] == "put":
                await asyncio.sleep(self.lent_until - monotonic())
                self.save(request["value"])
                self.value = request["value"]
            else:
                self.lent_until = monotonic() + LEASE_SECONDS
        writer.write(json.dumps({"type": "ok", "value": self.value}).encode() + b"\n")
        writer.close()

    def save(self, value: int) -> None:
        """Replace the file atomically."""
        with open("value.new", "w") as file:
            json.dump(value, file)
            file.flush()
            os.fsync(file.fileno())
        os.replace("value.new", self.file)

    async def ask(self, **request: Any) -> Any:
        """Send a request to the server, and return its value."""
        reader, writer = await asyncio.open_connection(self.server, PORT)
        try:
            writer.write(json.dumps(request).encode() + b"\n")
            return json.loads(await asyncio.wait_for(reader.readline(), 10))["value"]
        finally:
            writer.close()

    async def read(self) -> Any:
        """Return the cached value, or else borrow it."""
        if monotonic() >= self.cached_until:
            asked = monotonic()
            self.cached = await self.ask(type="get")
            self.cached_until = self.lease_start(asked) + LEASE_SECONDS
        return self.cached

    def lease_start(self, asked: float) -> float:
        """Return a time at which the server had not yet granted the lease."""
        return asked


class CountsFromReply(Lease):
    """A bug: the lease begins when the reply arrives, which may be late."""

    def lease_start(self, asked: float) -> float:
        return monotonic()


class ForgetsPromises(Lease):
    """A bug: a restarted server does not wait for the leases that it has granted."""

    def __init__(self, host: str, server: str) -> None:
        super().__init__(host, server)
        self.lent_until = 0.0


class LeaseNode(Node):
    """The adapter. Its argument names the class of the nodes."""

    async def main(self) -> None:
        self.store: Lease = globals()[sys.argv[1]](self.host, self.hosts[0])
        await asyncio.start_server(self.store.handle, self.host, PORT)

    async def write(self, value: int) -> None:
        await self.store.ask(type="put", value=value)

    async def read(self) -> Any:
        return await self.store.read()


if __name__ == "__main__":
    serve(LeaseNode)
