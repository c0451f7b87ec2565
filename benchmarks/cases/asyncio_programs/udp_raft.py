"""A register replicated by Raft over UDP. Reads go through the log, and only the leader serves clients."""

import asyncio
import json
import os
import random
import sys
from typing import Any, cast

from quorate.asyncio_node import Node, serve

PORT = 7400
HEARTBEAT = 0.1
ELECTION_TIMEOUT = (0.3, 0.6)
CLIENT_TIMEOUT = 3.0

Message = dict[str, Any]
Entry = tuple[int, int | None]  # a term, and the value written or None for a no-op


class Unavailable(Exception):
    """An operation that this server could not complete."""


class Raft(asyncio.DatagramProtocol):
    """A Raft server."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.host = host
        self.peers = [other for other in hosts if other != host]
        self.majority = len(hosts) // 2 + 1
        self.path = f"raft-{host}.json"
        self.term = 0
        self.vote: str | None = None
        self.log: list[Entry] = [(0, None)]  # the sentinel gives every real entry a predecessor
        self.role = "follower"
        self.commit = 0
        self.deadline = 0.0
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.progress = asyncio.Event()
        if os.path.exists(self.path):
            with open(self.path) as file:
                self.term, self.vote, log = json.load(file)
            self.log = [(term, value) for term, value in log]

    def save(self) -> None:
        with open(self.path + ".tmp", "w") as file:
            json.dump([self.term, self.vote, self.log], file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(self.path + ".tmp", self.path)

    async def serve(self) -> None:
        loop = asyncio.get_running_loop()
        self.postpone_election()
        transport, _ = await loop.create_datagram_endpoint(lambda: self, local_addr=(self.host, PORT))
        try:
            while True:
                if self.role == "leader":
                    self.replicate()
                elif loop.time() >= self.deadline:
                    self.campaign()
                await asyncio.sleep(HEARTBEAT)
        finally:
            transport.close()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.DatagramTransport, transport)

    def send(self, peer: str, kind: str, **body: object) -> None:
        message = {"kind": kind, "sender": self.host, "term": self.term, **body}
        self.transport.sendto(json.dumps(message).encode(), (peer, PORT))

    def datagram_received(self, data: bytes, addr: tuple[str | Any, int]) -> None:
        message = json.loads(data)
        if message["term"] > self.term:
            if self.role == "leader":
                self.postpone_election()
            self.term, self.vote, self.role = message["term"], None, "follower"
            self.save()
        if message["term"] == self.term:
            getattr(self, "on_" + message["kind"])(message["sender"], message)
        elif message["kind"] != "newer_term":
            self.send(message["sender"], "newer_term")

    def on_newer_term(self, peer: str, message: Message) -> None:
        """Do nothing, since the term was all that the message carried."""

    def postpone_election(self) -> None:
        self.deadline = asyncio.get_running_loop().time() + random.uniform(*ELECTION_TIMEOUT)

    def campaign(self) -> None:
        self.term, self.vote, self.role = self.term + 1, self.host, "candidate"
        self.votes = {self.host}
        self.save()
        self.postpone_election()
        for peer in self.peers:
            self.send(peer, "request_vote", last_term=self.log[-1][0], length=len(self.log))

    def on_request_vote(self, peer: str, message: Message) -> None:
        up_to_date = (message["last_term"], message["length"]) >= (self.log[-1][0], len(self.log))
        if up_to_date and self.vote in (None, peer):
            self.vote = peer
            self.save()
            self.postpone_election()
            self.send(peer, "vote")

    def on_vote(self, peer: str, message: Message) -> None:
        if self.role != "candidate":
            return
        self.votes.add(peer)
        if len(self.votes) >= self.majority:
            self.role = "leader"
            self.next = dict.fromkeys(self.peers, len(self.log))
            self.match = dict.fromkeys(self.peers, 0)
            self.append(None)  # entries of earlier terms commit only behind one of this term

    def append(self, value: int | None) -> int:
        self.log.append((self.term, value))
        self.save()
        self.replicate()
        return len(self.log) - 1

    def replicate(self) -> None:
        for peer in self.peers:
            start = self.next[peer]
            entries = self.log[start : start + 50]  # a batch must fit in one datagram
            self.send(peer, "append", start=start, after=self.log[start - 1][0], entries=entries, commit=self.commit)

    def on_append(self, peer: str, message: Message) -> None:
        self.role = "follower"
        self.postpone_election()
        start, entries = message["start"], message["entries"]
        if start > len(self.log) or self.log[start - 1][0] != message["after"]:
            self.send(peer, "mismatch", retry=self.commit + 1)
            return
        for index, (term, value) in enumerate(entries, start):
            # A late message must not cut off entries that a newer one brought.
            if index == len(self.log) or self.log[index][0] != term:
                self.log[index:] = [(term, value)]
        if entries:
            self.save()
        last = start + len(entries) - 1
        self.advance(min(message["commit"], last))
        self.send(peer, "appended", last=last)

    def on_mismatch(self, peer: str, message: Message) -> None:
        if self.role == "leader":
            self.next[peer] = max(self.match[peer] + 1, min(self.next[peer], message["retry"]))

    def on_appended(self, peer: str, message: Message) -> None:
        if self.role != "leader":
            return
        self.match[peer] = max(self.match[peer], message["last"])
        self.next[peer] = self.match[peer] + 1
        index = sorted([len(self.log) - 1, *self.match.values()])[-self.majority]
        if self.log[index][0] == self.term:
            self.advance(index)

    def advance(self, index: int) -> None:
        if index > self.commit:
            self.commit = index
            self.progress.set()
            self.progress.clear()

    async def committed(self, index: int) -> None:
        async with asyncio.timeout(CLIENT_TIMEOUT):
            while self.commit < index:
                await self.progress.wait()

    async def submit(self, value: int | None) -> int:
        """Commit a new entry and return its index."""
        if self.role != "leader":
            raise Unavailable("not the leader")
        term, index = self.term, self.append(value)
        await self.committed(index)
        if self.log[index][0] != term:
            raise Unavailable("another leader replaced the entry")
        return index

    async def write(self, value: int) -> None:
        await self.submit(value)

    async def read(self) -> int | None:
        index = await self.submit(None)
        return next((value for _, value in reversed(self.log[:index]) if value is not None), None)


class BuggyRaft(Raft):
    """A server that takes the entry committed at an index for the one that it put there before the await.

    Schedule: leader A is cut off and appends write(1) at index 2. B is elected and commits its no-op at index 2.
    The partition heals before the write times out, so A replaces its entry, learns that index 2 is committed and
    acknowledges the write. A later read at B returns None.
    """

    async def submit(self, value: int | None) -> int:
        if self.role != "leader":
            raise Unavailable("not the leader")
        index = self.append(value)
        await self.committed(index)
        return index


class RaftNode(Node):
    """The adapter for quorate."""

    async def main(self) -> None:
        self.server = (BuggyRaft if "--bug" in sys.argv else Raft)(self.host, self.hosts)
        await self.server.serve()

    def fields(self) -> dict[str, object]:
        return {"term": self.server.term, "leader": self.server.role == "leader"}

    async def write(self, value: int) -> None:
        await self.server.write(value)

    async def read(self) -> int | None:
        return await self.server.read()


if __name__ == "__main__":
    serve(RaftNode)
