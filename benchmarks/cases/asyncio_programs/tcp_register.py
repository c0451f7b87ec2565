"""A register on majorities, after Attiya, Bar-Noy and Dolev, with a connection for each request and two planted bugs.

quorate check black_box.register --node "python tcp_register.py SavesLater"
"""

from __future__ import annotations

import asyncio
import json
import os
import random
import sys
from pathlib import Path
from typing import Any

from quorate.asyncio_node import Node, serve

PORT = 7400

Entry = list[Any]
"""A version, the host that chose it, and a value. The greater of two entries is the newer."""


class Register:
    """The correct replica."""

    def __init__(self, host: str, peers: list[str]) -> None:
        self.host, self.peers = host, peers
        self.file = Path("entry.json")
        self.entry: Entry = json.loads(self.file.read_text()) if self.file.exists() else [0, "", None]
        self.writing, self.saving = asyncio.Lock(), asyncio.Lock()

    async def serve(self) -> None:
        """Answer the other replicas."""
        server = await asyncio.start_server(self.handle, self.host, PORT)
        await server.serve_forever()

    async def handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Store the entry of a request, if it has one, and reply with the own."""
        request = json.loads(await reader.readline())
        if request["type"] == "put":
            await self.store(request["entry"])
        writer.write(json.dumps({"type": f"{request['type']}_ok", "entry": self.entry}).encode() + b"\n")
        writer.close()

    async def store(self, entry: Entry) -> None:
        """Make an entry durable, unless a newer one is."""
        async with self.saving:
            if entry > self.entry:
                await asyncio.to_thread(self.save, entry)
                self.entry = entry

    def save(self, entry: Entry) -> None:
        """Replace the file atomically."""
        with open("entry.new", "w") as file:
            json.dump(entry, file)
            file.flush()
            os.fsync(file.fileno())
        os.replace("entry.new", self.file)

    async def ask(self, peer: str, request: dict[str, Any]) -> Entry:
        """Repeat a request until the peer replies, and return its entry."""
        while True:
            try:
                async with asyncio.timeout(random.uniform(1, 2)):
                    reader, writer = await asyncio.open_connection(peer, PORT)
                    try:
                        writer.write(json.dumps(request).encode() + b"\n")
                        return list(json.loads(await reader.readline())["entry"])
                    finally:
                        writer.close()
            except OSError, ValueError:
                await asyncio.sleep(random.uniform(0.1, 0.2))

    async def ask_majority(self, request: dict[str, Any]) -> list[Entry]:
        """Return the entries of enough peers to make a majority with this replica."""
        entries: list[Entry] = []
        pending = {asyncio.create_task(self.ask(peer, request)) for peer in self.peers}
        while 2 * len(entries) < len(self.peers):
            done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
            entries += [task.result() for task in done]
        for task in pending:
            task.cancel()
        return entries

    async def find_latest(self) -> Entry:
        """Return the newest entry of a majority."""
        return max(*await self.ask_majority({"type": "get"}), self.entry)

    async def spread(self, entry: Entry) -> None:
        """Store an entry here, and then on a majority."""
        await self.store(entry)
        await self.ask_majority({"type": "put", "entry": entry})

    async def write(self, value: int) -> None:
        """Store a value."""
        async with self.writing:
            version, _, _ = await self.find_latest()
            await self.spread([version + 1, self.host, value])

    async def read(self) -> Any:
        """Return the value, once a majority has it."""
        entry = await self.find_latest()
        await self.spread(entry)
        return entry[2]


class SavesLater(Register):
    """A bug: it replies before the entry is on disk."""

    async def store(self, entry: Entry) -> None:
        if entry > self.entry:
            self.entry = entry
            self.background = asyncio.create_task(asyncio.to_thread(lambda: self.save(self.entry)))


class TestsEarly(Register):
    """A bug: it compares entries before it has the lock, and a newer one may be stored meanwhile."""

    async def store(self, entry: Entry) -> None:
        if entry > self.entry:
            async with self.saving:
                await asyncio.to_thread(self.save, entry)
                self.entry = entry


class RegisterNode(Node):
    """The adapter. Its argument names the class of the replicas."""

    async def main(self) -> None:
        self.register: Register = globals()[sys.argv[1]](self.host, self.peers)
        await self.register.serve()

    async def write(self, value: int) -> None:
        await self.register.write(value)

    async def read(self) -> Any:
        return await self.register.read()


if __name__ == "__main__":
    serve(RegisterNode)
