"""The election of Raft over remote calls, with polled timers and two planted bugs.

quorate check black_box.election --node "python calls_election.py ForgetsVote"
"""

from __future__ import annotations

import asyncio
import random
import sys
import time
from collections.abc import Awaitable, Callable
from typing import Any

from quorate.asyncio_node import Node, serve

HEARTBEAT_SECONDS, POLL_SECONDS = 0.5, 0.02


class Voter:
    """The correct server. `call` is its transport, and `disk` its storage."""

    def __init__(self, host: str, peers: list[str], call: Callable[..., Awaitable[Any]], disk: dict[str, Any]) -> None:
        self.host, self.peers, self.call, self.disk = host, peers, call, disk
        self.term: int = disk.get("term", 0)
        self.vote: str | None = disk.get("vote")
        self.leads = False
        self.votes = 0
        self.requests: set[asyncio.Task[None]] = set()
        self.wait_for_leader()

    def wait_for_leader(self) -> None:
        """Start the election timer again."""
        self.deadline = time.time() + random.uniform(1.5, 3)

    def save(self, term: int, vote: str | None) -> None:
        """Enter a term, or vote in it."""
        self.term, self.vote, self.leads = term, vote, False
        self.disk.update(term=term, vote=vote)

    async def run(self) -> None:
        """Send heartbeats or stand for election, whenever the deadline has passed."""
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if time.time() < self.deadline:
                continue
            if self.leads:
                self.deadline = time.time() + HEARTBEAT_SECONDS
            else:
                self.save(self.term + 1, self.host)
                self.votes = 1
                self.wait_for_leader()
            for peer in self.peers:
                request = asyncio.create_task(self.ask(peer, "heartbeat" if self.leads else "vote", self.term))
                self.requests.add(request)
                request.add_done_callback(self.requests.discard)

    async def ask(self, peer: str, method: str, term: int) -> None:
        """Send one request, and count a vote."""
        try:
            reply = await asyncio.wait_for(self.call(peer, method, term=term, sender=self.host), 5)
        except TimeoutError, ConnectionError:
            return
        if reply["term"] > self.term:
            self.save(reply["term"], None)
            self.wait_for_leader()
        elif reply["granted"] and self.is_candidate(term):
            self.votes += 1
            if 2 * self.votes > len(self.peers) + 1:
                self.leads, self.deadline = True, 0

    def is_candidate(self, term: int) -> bool:
        """Return whether a vote of this term still counts."""
        return term == self.term and self.vote == self.host

    def handle(self, method: str, term: int, sender: str) -> dict[str, Any]:
        """Answer a request."""
        if term > self.term:
            self.save(term, None)
        is_granted = method == "vote" and term == self.term and self.vote in (None, sender)
        if is_granted:
            self.save(term, sender)
        if term == self.term and (is_granted or method == "heartbeat"):
            self.wait_for_leader()
        return {"term": self.term, "granted": is_granted}


class ForgetsVote(Voter):
    """A bug: only the term is on disk."""

    def save(self, term: int, vote: str | None) -> None:
        super().save(term, vote)
        del self.disk["vote"]


class CountsOldVotes(Voter):
    """A bug: it does not test the term again after the await."""

    def is_candidate(self, term: int) -> bool:
        return self.vote == self.host


class VoterNode(Node):
    """The adapter. Its argument names the class of the servers."""

    async def main(self) -> None:
        self.voter: Voter = globals()[sys.argv[1]](self.host, self.peers, self.call, self.disk)
        await self.voter.run()

    async def answer(self, method: str, /, **arguments: Any) -> Any:
        return self.voter.handle(method, **arguments)

    def fields(self) -> dict[str, Any]:
        return {"term": self.voter.term, "leader": self.voter.leads}


if __name__ == "__main__":
    serve(VoterNode)
