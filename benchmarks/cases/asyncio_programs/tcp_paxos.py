"""A register replicated by CASPaxos over persistent TCP connections. Every node proposes and accepts."""

import asyncio
import json
import os
import random
import sys
from typing import Any, NamedTuple

from quorate.asyncio_node import Node, serve

PORT = 7500
CALL_TIMEOUT = 1.0
ATTEMPTS = 4

Message = dict[str, Any]


class Unavailable(Exception):
    """An operation that found no majority, and may still take effect."""


class State(NamedTuple):
    """The durable state of an acceptor."""

    promised: int = 0
    accepted: int = 0
    value: int | None = None


def encode(message: Message) -> bytes:
    """Frame a message as one line."""
    return json.dumps(message).encode() + b"\n"


async def receive(reader: asyncio.StreamReader) -> Message:
    """Read one message, or raise ConnectionError if the stream ends first."""
    line = await reader.readline()
    if not line.endswith(b"\n"):
        raise ConnectionError("the peer closed the connection")
    message: Message = json.loads(line)
    return message


class Link:
    """A connection to one acceptor, opened on demand, that carries one call at a time."""

    def __init__(self, host: str) -> None:
        self.host = host
        self.lock = asyncio.Lock()
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def call(self, request: Message) -> Message | None:
        """Return the reply, or None if none came in time."""
        try:
            async with asyncio.timeout(CALL_TIMEOUT), self.lock:
                return await self.exchange(request)
        except OSError:
            return None

    async def exchange(self, request: Message) -> Message:
        if self.streams is None:
            self.streams = await asyncio.open_connection(self.host, PORT)
        reader, writer = self.streams
        try:
            writer.write(encode(request))
            await writer.drain()
            return await receive(reader)
        except BaseException:
            # The next call would take a late reply for its own.
            self.streams = None
            writer.close()
            raise


class Paxos:
    """A proposer and an acceptor."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.host = host
        self.rank = sorted(hosts).index(host)
        self.links = [Link(other) for other in hosts]
        self.majority = len(hosts) // 2 + 1
        self.path = f"paxos-{host}.json"
        self.lock = asyncio.Lock()
        self.calls: set[asyncio.Task[Message | None]] = set()
        self.state = State()
        if os.path.exists(self.path):
            with open(self.path) as file:
                self.state = State(*json.load(file))
        # A ballot may recur after a restart, but a majority promises it at most once.
        self.highest = self.state.promised

    def save(self, state: State) -> None:
        with open(self.path + ".tmp", "w") as file:
            json.dump(state, file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(self.path + ".tmp", self.path)

    async def serve(self) -> None:
        async with await asyncio.start_server(self.handle, self.host, PORT) as server:
            await server.serve_forever()

    async def handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                writer.write(encode(await self.answer(await receive(reader))))
                await writer.drain()
        except OSError:
            pass  # the proposer reconnects when it needs to
        finally:
            writer.close()

    async def answer(self, request: Message) -> Message:
        async with self.lock:
            if self.outdated(request):
                return {"ok": False, "promised": self.state.promised}
            return await self.grant(request)

    def outdated(self, request: Message) -> bool:
        ballot: int = request["ballot"]
        return ballot <= self.state.promised if request["kind"] == "prepare" else ballot < self.state.promised

    async def grant(self, request: Message) -> Message:
        state = self.state._replace(promised=max(self.state.promised, request["ballot"]))
        if request["kind"] == "accept":
            state = state._replace(accepted=request["ballot"], value=request["value"])
        await asyncio.to_thread(self.save, state)
        self.state = state
        return {"ok": True, **state._asdict()}

    async def ask(self, request: Message) -> list[Message] | None:
        """Return the grants of a majority, or None if there is no such majority."""
        # Slower calls run on, because cancelling one would cost its connection.
        calls = [asyncio.create_task(link.call(request)) for link in self.links]
        for call in calls:
            self.calls.add(call)
            call.add_done_callback(self.calls.discard)
        grants = []
        for arrival in asyncio.as_completed(calls):
            if reply := await arrival:
                self.highest = max(self.highest, reply["promised"])
                if reply["ok"]:
                    grants.append(reply)
                if len(grants) == self.majority:
                    return grants
        return None

    def new_ballot(self) -> int:
        size = len(self.links)
        self.highest = (max(self.highest, self.state.promised) // size + 1) * size + self.rank
        return self.highest

    async def propose(self, new: int | None) -> int | None:
        """Have a majority accept `new`, or the current value if `new` is None, and return that value."""
        for attempt in range(ATTEMPTS):
            ballot = self.new_ballot()
            if promises := await self.ask({"kind": "prepare", "ballot": ballot}):
                current: int | None = max(promises, key=lambda promise: promise["accepted"])["value"]
                value = current if new is None else new
                if await self.ask({"kind": "accept", "ballot": ballot, "value": value}):
                    return value
                if new is not None:
                    break  # a reader may have adopted the value, so a retry could write it twice
            await asyncio.sleep(random.uniform(0, 0.05 * 2**attempt))
        raise Unavailable("no majority")

    async def write(self, value: int) -> None:
        await self.propose(value)

    async def read(self) -> int | None:
        return await self.propose(None)


class BuggyPaxos(Paxos):
    """An acceptor that checks the ballot before it waits for the lock, so that refusals need not wait for the disk.

    Schedule: write(1) at A has promises for ballot 3. A read at C prepares ballot 5 at B and C. While B saves that
    promise, the accept for ballot 3 passes the check there and waits for the lock. B promises 5 with no value, then
    accepts 3, and the write succeeds at A and B. The read has None accepted at ballot 5, so a later read returns None.
    """

    async def answer(self, request: Message) -> Message:
        if self.outdated(request):
            return {"ok": False, "promised": self.state.promised}
        async with self.lock:
            return await self.grant(request)


class PaxosNode(Node):
    """The adapter for quorate."""

    async def main(self) -> None:
        self.server = (BuggyPaxos if "--bug" in sys.argv else Paxos)(self.host, self.hosts)
        await self.server.serve()

    async def write(self, value: int) -> None:
        await self.server.write(value)

    async def read(self) -> int | None:
        return await self.server.read()


if __name__ == "__main__":
    serve(PaxosNode)
