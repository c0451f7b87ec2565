"""A running explorer server, and requests to it."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPConnection, HTTPResponse
from typing import Any
from urllib.parse import urlencode

from quorate.checker.workflows.explorer import ExplorerServer, ExplorerService, SearchLauncher
from quorate.models.language import Protocol


@contextmanager
def serve(protocol: Protocol, model: str) -> Iterator[ExplorerServer]:
    """Run an explorer server in a thread. `model` is the command-line name."""
    desk, command = ExplorerService(protocol, model), f"quorate explore {model}"
    with ExplorerServer(desk, SearchLauncher(desk, model.split(), command), command) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def get(server: ExplorerServer, path: str, **headers: str) -> tuple[HTTPResponse, str]:
    """Send a GET request and return the response and its body."""
    connection = HTTPConnection("127.0.0.1", server.server_port, timeout=60)
    connection.request("GET", path, headers=headers)
    response = connection.getresponse()
    return response, response.read().decode()


def ask(server: ExplorerServer, what: str, **asked: str) -> dict[str, Any]:
    """Call a route and return its JSON."""
    response, text = get(server, f"/{server.token}/{what}?{urlencode(asked)}")
    assert response.status == 200
    found: dict[str, Any] = json.loads(text)
    return found
