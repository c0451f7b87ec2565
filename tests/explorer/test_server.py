"""Routes and access control of the explorer server."""

from __future__ import annotations

import pytest

from quorate.checker.workflows.explorer import ExplorerServer
from quorate.checker.workflows.explorer.server import REFUSAL
from quorate.traces import read_header

from ..support.explorer import ask, get


@pytest.mark.parametrize(
    ("path", "host"),
    [
        ("/", None),
        ("/wrong/", None),
        ("/wrong/walk?walk=0", None),
        ("/%00/", None),
        ("http://[/TOKEN/", "example.com"),
        ("/TOKEN/", "example.com"),
        ("/TOKEN/walk?walk=0", "example.com:80"),
        ("/TOKEN/", ""),
    ],
)
def test_wrong_token_or_host_is_forbidden(server: ExplorerServer, path: str, host: str | None) -> None:
    headers = {} if host is None else {"Host": host}
    response, text = get(server, path.replace("TOKEN", server.token), **headers)
    assert (response.status, text) == (403, REFUSAL)


@pytest.mark.parametrize(
    ("origin", "status"), [("http://127.0.0.1:PORT", 200), ("http://127.0.0.1:1", 403), ("null", 403)]
)
def test_a_request_from_another_origin_is_forbidden(server, origin, status):
    response, _ = get(server, f"/{server.token}/walk", Origin=origin.replace("PORT", str(server.server_port)))
    assert response.status == status


def test_server_uses_loopback_and_isolation_headers(server: ExplorerServer) -> None:
    assert server.server_address[0] == "127.0.0.1"
    response, text = get(server, f"/{server.token}/")
    assert response.headers["Cache-Control"] == "no-store"
    assert response.headers["Referrer-Policy"] == "no-referrer"
    assert response.headers["Access-Control-Allow-Origin"] is None
    assert "frame-ancestors 'none'" in response.headers["Content-Security-Policy"]
    assert "default-src 'none'" in text
    assert get(server, f"/{server.token}/secrets")[0].status == 404


def test_walk_and_message_routes_return_steps(server: ExplorerServer) -> None:
    walk = ask(server, "walk", walk="0.0")
    assert walk["walk"] == "0.0"
    assert [step["said"] for step in walk["sheet"]["steps"]][1:] == ["players[0] serve(to=players[1])"]
    assert walk["drawing"].startswith("<figure><svg")
    further = ask(server, "message", walk="0")["walk"]
    assert ask(server, "walk", walk=further)["sheet"]["steps"][-1]["said"].startswith("players[1] receives Hit()")
    assert ask(server, "walk", walk="")["walk"] == "0"


def test_server_survives_invalid_requests(server: ExplorerServer) -> None:
    for walk in ("0.77", "<script>", "0." * 50):
        assert "walk" in ask(server, "here", walk=walk)["error"]
    assert ask(server, "keep", walk="0", format="exe")["error"].startswith("error[unknown-format]")
    assert ask(server, "here", walk="0")["choices"]


def test_failing_step_ends_the_walk(server: ExplorerServer) -> None:
    walk = ask(server, "walk", walk="0.1")
    assert walk["sheet"]["violated"][0] == "assertion failed in step 1"
    assert ask(server, "here", walk="0.1")["choices"] == []


def test_saved_walk_has_minimal_capacity(server: ExplorerServer) -> None:
    response, text = get(server, f"/{server.token}/keep?walk=0.0.0&format=json")
    assert response.headers["Content-Disposition"].startswith("attachment; filename*=utf-8''game-run-")
    header = read_header(text)
    assert (header.length, header.kind, header.parameters["balls"]) == (2, "run", 2)
