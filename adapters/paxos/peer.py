"""Single-decree Paxos with its adapter: quorate check synod.py --node "python peer.py"."""

from __future__ import annotations

import json
import sys
from typing import Any

Json = dict[str, Any]


class Peer:
    """A proposer and acceptor. `disk` survives a crash, and `outbox` collects what it sends."""

    def __init__(self, number: int, size: int, disk: Json) -> None:
        self.number, self.size, self.disk = number, size, disk
        self.outbox: list[Json] = []
        self.ballot = 0
        self.promises: dict[int, list[int]] = {}
        self.value: int | None = None
        self.votes: list[int] = []

    def send(self, to: int, kind: str, ballot: int, **body: Any) -> None:
        """Send a message, or handle it at once if it is for this peer."""
        message = {"type": kind, "ballot": ballot, **body}
        if to == self.number:
            self.receive(to, message)
        else:
            self.outbox.append({"to": to, "body": message})

    def propose(self) -> None:
        """Start the next ballot that belongs to this peer."""
        self.ballot = self.disk["promised"] + (self.number - self.disk["promised"]) % self.size + 1
        self.promises, self.value, self.votes = {}, None, []
        for peer in range(self.size):
            self.send(peer, "Prepare", self.ballot)

    def receive(self, sender: int, message: Json) -> None:
        """Handle a message, unless its ballot is over."""
        ballot = message["ballot"]
        match message["type"]:
            case "Prepare" if ballot > self.disk["promised"]:
                self.disk["promised"] = ballot
                self.send(sender, "Promise", ballot, accepted=self.disk["accepted"])
            case "Accept" if ballot >= self.disk["promised"]:
                self.disk.update(promised=ballot, accepted=[ballot, message["value"]])
                self.send(sender, "Accepted", ballot)
            case "Promise" if ballot == self.ballot and self.value is None:
                self.promises[sender] = message["accepted"]
                if 2 * len(self.promises) > self.size:
                    latest = max(self.promises.values())
                    self.value = latest[1] if latest else self.number
                    for peer in range(self.size):
                        self.send(peer, "Accept", ballot, value=self.value)
            case "Accepted" if ballot == self.ballot:
                self.votes = sorted({*self.votes, sender})
                if 2 * len(self.votes) > self.size:
                    self.disk["decided"] = self.value


def reply(history: list[Json]) -> Json:
    """Run a new peer through its inputs, and describe it after the last."""
    start, *inputs = history
    peer = Peer(start["node"], start["nodes"], {"promised": 0, "accepted": [], "decided": None})
    for event in inputs:
        peer.outbox = []
        match event["input"]:
            case "receive":
                peer.receive(event["from"], event["body"])
            case "propose":
                peer.propose()
            case "crash":
                peer = Peer(peer.number, peer.size, peer.disk)
            case unknown:
                raise ValueError(f"unknown input {unknown}")
    return {
        "version": 2,
        "sent": peer.outbox,
        "fields": {"promised": peer.disk["promised"], "decided": peer.disk["decided"]},
        "hidden": [peer.disk["accepted"], peer.ballot, peer.promises, peer.value, peer.votes],
    }


if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(reply(json.loads(line))), flush=True)
