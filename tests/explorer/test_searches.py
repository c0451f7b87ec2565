"""Searches from the end of a walk, and their cancellation."""

from __future__ import annotations

import signal
import socket
import struct
import threading
from http.client import HTTPConnection

import pytest

from quorate.checker.runtime.supervisor import SpawnedWorker
from quorate.checker.workflows.explorer import ExplorerServer, ExplorerService, searches
from quorate.checker.workflows.explorer.server import HttpReply
from quorate.models.classic.die_hard import DieHard

from ..support.explorer import ask, serve
from .toys import Crowd


def test_search_returns_a_walk_to_the_goal() -> None:
    with serve(DieHard(), "die-hard") as server:
        found = ask(server, "search", walk="0.1", state="self.big == 4")
        assert found == {
            "said": "found at step 6: self.big == 4",
            "walk": "0.1.5.2.5.1.5",
            "command": found["command"],
        }
        assert "--exactly --time-limit 1m '--never=self.big == 4'" in found["command"]


def test_search_has_the_capacity_of_the_page() -> None:
    desk = ExplorerService(Crowd(), "crowd")
    assert desk.walk("")["sheet"]["model"].endswith(f"room={desk.capacities['room']}")
    assert "receive" in desk.inspect("0.0")["choices"][-1]["said"]


def test_unsuccessful_search_reports_pruning(server: ExplorerServer, snapshot) -> None:
    result = {"violation": None, "reason": "all was seen", "parameters": {"most": 3}, "cut": {"most": 2}}
    assert server.searches._summarise(result)["said"] == snapshot


def test_search_reports_command_errors(server: ExplorerServer) -> None:
    found = ask(server, "search", walk="0", property="high")
    assert "unknown-property" in found["said"]
    assert "high" in found["said"]
    assert found["walk"] == ""


@pytest.fixture
def worker():
    worker = SpawnedWorker("signal:pause", isolated=True)
    yield worker
    worker.stop(0)


def test_search_stops_when_the_client_disconnects(server, worker, monkeypatch):
    monkeypatch.setattr(searches, "SpawnedWorker", lambda *args, **kwargs: worker)
    server.routes["search"]({"walk": "0", "property": "", "state": ""}, lambda: False)
    assert worker.process.returncode == -signal.SIGTERM


@pytest.mark.parametrize("resets", [False, True])
def test_server_detects_client_disconnection(
    server: ExplorerServer, resets: bool, capfd: pytest.CaptureFixture[str]
) -> None:
    started, gone = threading.Event(), threading.Event()

    def waiting(asked: dict[str, str], waits: object) -> HttpReply:
        assert callable(waits)
        assert waits()
        started.set()
        while waits():
            gone.wait(0.01)
        gone.set()
        return HttpReply("")

    server.routes["search"] = waiting
    connection = HTTPConnection("127.0.0.1", server.server_port)
    connection.request("GET", f"/{server.token}/search")
    assert started.wait(60)
    # A linger time of zero makes close() reset the connection.
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", resets, 0))
    connection.close()
    assert gone.wait(60)
    assert ask(server, "here", walk="0")["choices"]
    assert capfd.readouterr().err == ""


def test_closing_the_server_stops_its_searches(server, worker):
    server.searches._running.add(worker)
    server.server_close()
    assert worker.process.returncode == -signal.SIGTERM
