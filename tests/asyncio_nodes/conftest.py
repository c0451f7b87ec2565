"""Adapters that run from a copy of the package, in an interpreter that has no quorate."""

import json
import os
import shlex
import shutil
import subprocess
import sys
import textwrap
from contextlib import suppress
from pathlib import Path

import pytest

import quorate.asyncio_node

from ..support.command_line import folder, spawn  # noqa: F401  # fixtures
from ..support.command_line import quorate as run_quorate  # noqa: F401  # fixtures
from ..support.external_nodes import few_walks, no_program_is_left  # noqa: F401  # fixtures

PYTHON = os.environ.get("QUORATE_NODE_PYTHON", sys.executable)

HEADER = "import asyncio, json, os, random, time\nfrom asyncio_node import Node, Refused, serve\n"


def write_adapter(source):
    """Save a program whose class is `Program`, and return its command. The source begins on line 3."""
    shutil.copytree(quorate.asyncio_node.__path__[0], "asyncio_node", dirs_exist_ok=True)
    Path("program.py").write_text(f"{HEADER}{textwrap.dedent(source).strip()}\nserve(Program)\n")
    return shlex.join([PYTHON, "program.py"])


class Nodes:
    """Two live nodes. `flight` has the messages that have not been delivered, and `last` each node's reply."""

    def __init__(self, process):
        self._process = process
        self.restart()

    def restart(self):
        self.flight, self.last, self.warnings, self.notes = [], {}, [], []
        for number in range(2):
            if "error" in self._ask(number, [{"input": "start", "node": number, "nodes": 2, "slot": number + 1}]):
                break

    def _ask(self, number, request):
        with suppress(BrokenPipeError):  # an error of the import comes before any request
            os.write(self._process.stdin.fileno(), json.dumps(request, separators=(",", ":")).encode() + b"\n")
        reply = self.last[number] = json.loads(self._process.stdout.readline() or '{"error": "exit"}')
        self.flight += [(number, message) for message in reply.get("sent", ())]
        self.warnings += reply.get("warnings", ())
        self.notes += reply.get("notes", ())
        return reply

    def give(self, number, name, **members):
        return self._ask(number, [{"input": "resume", "slot": number + 1}, {"input": name, **members}])

    def disturb(self, number, fault, at=1):
        self.give(number, "disturb-next", fault=fault, at=at)

    def wait(self, milliseconds):
        for number in range(2):
            self.give(number, "wait", milliseconds=milliseconds)

    def deliver(self, sender, message):
        return self.give(message["to"], "receive", **{"from": sender, "body": message["body"]})

    def settle(self):
        while self.flight:
            self.deliver(*self.flight.pop(0))

    def seen(self, number):
        return self.last[number]["fields"]["seen"]


@pytest.fixture
def start(tmp_path, tmp_path_factory, monkeypatch):
    """Run a program, whose nodes get a list `seen` and report it."""
    monkeypatch.chdir(tmp_path)
    environment = {"QUORATE_SCRATCH": str(tmp_path_factory.mktemp("scratch"))}
    processes = []

    def run(source):
        command = write_adapter(source)
        text = Path("program.py").read_text().replace("serve(Program)", SEEING + "serve(Program)")
        Path("program.py").write_text(text)
        pipe = subprocess.PIPE
        process = subprocess.Popen(
            shlex.split(command), stdin=pipe, stdout=pipe, text=True, env=os.environ | environment
        )
        processes.append(process)
        return Nodes(processes[-1])

    yield run
    for process in processes:
        process.communicate(timeout=60)


SEEING = """
Program.__init__ = lambda self: setattr(self, "seen", [])
if "fields" not in vars(Program):
    Program.fields = lambda self: {"seen": self.seen}
"""
