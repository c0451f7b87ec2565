"""Start state and shutdown of `quorate explore`."""

from __future__ import annotations

import json
import re
import signal
import socket
from collections.abc import Iterator
from http.server import ThreadingHTTPServer
from pathlib import Path
from urllib.request import urlopen

import pytest

from ..support.command_line import Quorate, Spawn, mentions
from ..tiers import thin


@pytest.fixture
def interrupted_server(monkeypatch: pytest.MonkeyPatch) -> None:
    """Interrupt the server as soon as it starts."""

    def interrupted(server: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(ThreadingHTTPServer, "serve_forever", interrupted)


@pytest.fixture
def default_sighup() -> Iterator[None]:
    """Restore SIGHUP, which subprocesses would ignore under nohup."""
    before = signal.signal(signal.SIGHUP, signal.SIG_DFL)
    yield
    signal.signal(signal.SIGHUP, before)


@thin(sample=1)
@pytest.mark.usefixtures("default_sighup")
@pytest.mark.parametrize("end", [signal.SIGINT, signal.SIGHUP])
def test_signal_stops_the_server_with_status_0(spawn: Spawn, end: signal.Signals) -> None:
    process = spawn("explore", "die-hard")
    assert process.stdout is not None
    address = process.stdout.readline().strip()
    with urlopen(address.partition("#")[0]) as page:
        assert b"quorate explore die-hard" in page.read()
    process.send_signal(end)
    _, stderr = process.communicate()
    assert (process.returncode, stderr) == (0, "")


@pytest.mark.usefixtures("interrupted_server")
def test_from_and_walk_set_the_start_state(quorate: Quorate, folder: Path) -> None:
    assert quorate("check", "die-hard", "--exactly", "--engine", "reference", "--trace", "solved.json").exit_code == 1
    kept = quorate("explore", "die-hard", "--from", "solved.json")
    assert (kept.exit_code, kept.stderr) == (0, "")
    assert kept.stdout.splitlines()[0].endswith("#walk=0.1.5.2.5.1.5")
    assert quorate("explore", "die-hard", "--from", "solved.json:2").stdout.splitlines()[0].endswith("#walk=0.1.5")
    assert quorate("explore", "die-hard", "--walk", "0.1").stdout.splitlines()[0].endswith("#walk=0.1")


@pytest.mark.usefixtures("interrupted_server")
def test_stale_trace_opens_at_its_last_valid_step(quorate: Quorate, folder: Path) -> None:
    trace = folder / "solved.json"
    assert quorate("check", "die-hard", "--exactly", "--engine", "reference", "--trace", trace).exit_code == 1
    trace.write_text(trace.read_text().replace('"big_to_small"', '"pour"'))
    found = quorate("explore", "die-hard", "--from", trace)
    assert "solved.json" in found.stderr
    assert found.stdout.splitlines()[0].endswith("#walk=0.1")


def test_busy_port_and_invalid_walk_are_usage_errors(quorate: Quorate) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        found = quorate("explore", "die-hard", "--port", port)
    assert found.exit_code == 2
    assert mentions(found.stderr, "error[port]", port)
    assert quorate("explore", "die-hard", "--walk", "0.77").exit_code == 2
    assert quorate("explore", "die-hard", "--walk", "0", "--from", "x.json").exit_code == 2


def test_the_command_of_a_page_has_the_parameters_of_its_trace(quorate, folder, monkeypatch):
    commands = []

    def note_command(server):
        commands.append(json.loads(re.search(r'{"command":.*?}', server.routes[""]({}, bool).content)[0])["command"])

    monkeypatch.setattr(ThreadingHTTPServer, "serve_forever", note_command)
    assert quorate("explore", "counter.py", "-p", "limit=9", "--walk", "0.0", "--output", "walk.json").exit_code == 0
    assert quorate("explore", "counter.py", "--from", "walk.json").exit_code == 0
    assert commands == ["quorate explore counter.py -p limit=9"]
