"""Checkpoints, disk storage and clusters, including recovery from killed processes."""

from __future__ import annotations

import json
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from quorate.checker.cli.progress import format_progress
from quorate.checker.core import ShardUsage, Statistics
from quorate.checker.engines.distributed.cluster import connection

from ..manual import FILES, assert_matches, blocks, commands
from ..support.command_line import Quorate, Spawn, mentions
from ..tools import require_package
from .machines import Machines, machines

PAGE = "docs/large-models.md"
GRID = ("check", "grid.py", "--exactly", "--format", "json")


def comparable(text: str) -> list[Any]:
    found = json.loads(text)
    levels = [(level["frontier"], level["found"]) for level in found["levels"]]
    for each in found["violations"]:
        del each["trace"]["model"]["module"]  # Each load of a file gets a new module name.
    return [levels, *(found[key] for key in ("verdict", "distinct_states", "generated_states", "cut", "violations"))]


def suspend_after_checkpoint(process: subprocess.Popen[str], checkpoint: Path) -> None:
    """Stop a run once it has a checkpoint and some states."""
    while not any(checkpoint.glob("*.json")) or sum(file.stat().st_size for file in checkpoint.glob("*.states")) < 2000:
        assert process.poll() is None, process.communicate()
        time.sleep(0.005)
    process.send_signal(signal.SIGSTOP)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGKILL"])
def test_killed_search_resumes_with_the_same_result(name: str, quorate: Quorate, spawn: Spawn, folder: Path) -> None:
    arguments = (*GRID, "-p", "side=300")
    process = spawn(*arguments, "--checkpoint", "run")
    suspend_after_checkpoint(process, folder / "run")
    assert mentions(quorate(*arguments, "--checkpoint", "run", "--resume").stderr, "error[", process.pid)
    process.send_signal(signal.Signals[name])
    process.send_signal(signal.SIGCONT)
    first, _ = process.communicate()
    again = quorate(*arguments, "--checkpoint", "run", "--resume").stdout
    assert comparable(again) == comparable(quorate(*arguments).stdout)
    if name != "SIGKILL":
        assert (process.returncode, json.loads(first)["checkpoint_depth"]) == (130, json.loads(again)["resumed_depth"])


@pytest.mark.slow
def test_documented_commands_print_the_documented_output(spawn: Spawn, tmp_path_factory, monkeypatch) -> None:
    require_package("ray")
    monkeypatch.setenv("HOME", str(tmp_path_factory.mktemp("home")))  # a user who has no token yet
    examples = [(words, shown) for words, shown in commands(PAGE) if "two-phase-commit" in words]
    assert len(examples) == 5
    for words, shown in examples:
        output, _ = spawn(*words[1:]).communicate()
        assert_matches(shown, output)


LISTENERS = """
import json, pathlib, ray, psutil
from quorate.checker.engines.distributed.cluster import ray_connection

with ray_connection("local"):
    ray.get(ray.remote(lambda: 0).remote())
    processes = [psutil.Process(), *psutil.Process().children(recursive=True)]
    pids = {each.pid for each in processes}
    sockets = [each for each in psutil.net_connections() if each.pid in pids and each.status == "LISTEN"]
    addresses = [ray.util.get_node_ip_address(), *(each.laddr.ip for each in sockets)]
    pathlib.Path("addresses.json").write_text(json.dumps(addresses))
"""
"""A program that has imported Ray already, and so has Ray's copy of psutil."""


def test_a_local_cluster_listens_only_on_the_loopback(folder, tmp_path_factory, monkeypatch):
    require_package("ray")
    monkeypatch.setenv("HOME", str(tmp_path_factory.mktemp("home")))
    monkeypatch.delenv(*connection.SINGLE_MACHINE, raising=False)
    subprocess.run([sys.executable, "-c", LISTENERS], check=True)
    addresses = json.loads(Path("addresses.json").read_text())
    assert len(addresses) > 3
    assert {each.removeprefix("::ffff:") for each in addresses} <= {"127.0.0.1", "::1"}


@pytest.mark.slow
def test_documented_python_runs(folder: Path) -> None:
    exec(compile(blocks(PAGE, "python")[0], PAGE, "exec"), {})


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("--resume", "[no-checkpoint]"),
        ("--checkpoint nowhere --resume", "nowhere"),
        ("--checkpoint grid.py", "grid.py: "),
        ("--disk grid.py/below", "grid.py/below"),
        ("--disk here --time 5", "conflicting-options"),
        ("--shards 2", "--cluster ADDRESS"),
    ],
)
def test_invalid_scale_options_are_rejected(quorate: Quorate, words: str, expected: str) -> None:
    result = quorate("check", "grid.py", *words.split())
    assert (result.exit_code, expected in result.stderr) == (2, True), result.stderr


def test_an_address_without_a_port_is_rejected(quorate):
    require_package("ray")
    result = quorate("check", "grid.py", "--cluster", "head")
    assert (result.exit_code, "HOST:PORT" in result.stderr) == (2, True), result.stderr


def test_refused_connection_is_a_usage_error(quorate):
    require_package("ray")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        result = quorate("check", "grid.py", "--exactly", "--cluster", f"127.0.0.1:{closed.getsockname()[1]}")
    assert (result.exit_code, "Connection refused" in result.stderr) == (2, True), result.stderr


def test_missing_ray_suggests_the_extra(quorate: Quorate, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connection, "find_spec", lambda name: None)
    assert "pip install '.[ray]'" in quorate(*GRID, "--cluster", "local").stderr


def test_a_plain_check_loads_neither_numpy_nor_ray() -> None:
    program = "import sys, quorate.checker.cli.check; assert not {'numpy', 'ray'} & {*sys.modules}"
    subprocess.run([sys.executable, "-c", program], check=True)


def test_progress_summarises_all_shards() -> None:
    shards = tuple(ShardUsage("a", 1, states, states * 2**20, 2**30, 0, 0) for states in (90, 110))
    assert format_progress("it", Statistics(shards=shards)).endswith(
        "2 shards, largest +10%  memory 110 MiB each  disk 2.0 GiB"
    )


@pytest.fixture(scope="module")
def cluster() -> Iterator[Machines]:
    require_package("ray")
    with machines() as started:
        yield started


@pytest.mark.slow
def test_result_is_independent_of_shard_count_and_address_kind(quorate: Quorate, cluster: Machines) -> None:
    arguments = ("check", "paxos", "-p", "ballots=2", "--format", "json")
    expected = comparable(quorate(*arguments, "--disk", "here").stdout)
    for address, shards in ((cluster.client, 1), (cluster.address, 3)):
        result = quorate(*arguments, "--cluster", address, "--shards", shards)
        assert result.exit_code == 0, result.output
        assert (comparable(result.stdout), len(json.loads(result.stdout)["shards"])) == (expected, shards)


@pytest.mark.slow
def test_search_survives_losing_the_driver_and_a_worker(
    quorate: Quorate, spawn: Spawn, folder: Path, cluster: Machines
) -> None:
    arguments = (*GRID, "--never", "self.x + self.y == 190")
    distributed = (*arguments, "--cluster", cluster.address, "--checkpoint", "run")
    first = spawn(*distributed)
    suspend_after_checkpoint(first, folder / "run")
    first.kill()
    first.communicate()
    before, second = {*(folder / "run").glob("*.json")}, spawn(*distributed, "--resume")
    while {*(folder / "run").glob("*.json")} <= before and second.poll() is None:
        time.sleep(0.005)
    second.send_signal(signal.SIGSTOP)
    cluster.do("kill")
    second.send_signal(signal.SIGCONT)
    output, _ = second.communicate()
    cluster.do("add")
    found = json.loads(output)
    assert comparable(output) == comparable(quorate(*arguments, "--disk", "here").stdout)
    assert (found["resumed_depth"] > 0, found["shards_lost"], len(found["shards"])) == (True, 1, 1)


WITHOUT_LOCAL_WORKERS = """
from quorate.checker import __main__
from quorate.checker.strategies.auto_bounds import driver
import signal
driver.perform = lambda *_: signal.pause()
__main__.main()
"""


@pytest.mark.slow
def test_cluster_walks_find_a_bug_in_a_local_file(folder: Path, cluster: Machines) -> None:
    (folder / "mine").mkdir()
    (folder / "mine/eager.py").write_text(FILES["eager.py"])
    words = [
        "check",
        "raft",
        "--with",
        "mine/eager.py",
        "--cluster",
        cluster.address,
        "--time",
        "4m",
        "--format",
        "json",
    ]
    done = subprocess.run(
        [sys.executable, "-c", WITHOUT_LOCAL_WORKERS, *words], capture_output=True, text=True, check=False
    )
    assert done.returncode == 1, done.stderr
    walked = json.loads(done.stdout)["coverage"]["walked"]
    assert walked["steps"] == walked["on_cluster"] > 0


@pytest.mark.slow
def test_model_error_on_a_cluster_points_to_the_user_file(folder: Path, cluster: Machines) -> None:
    words = ["check", "failing.py", "--cluster", cluster.address, "--time", "4m", "--progress", "off"]
    done = subprocess.run(
        [sys.executable, "-c", WITHOUT_LOCAL_WORKERS, *words], capture_output=True, text=True, check=False
    )
    assert (done.returncode, "\nfailing.py:" in f"\n{done.stderr}") == (2, True), done.stderr


@pytest.mark.slow
def test_wrong_token_is_rejected(quorate: Quorate, cluster: Machines, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("RAY_AUTH_TOKEN", "guessed")
    result = quorate(*GRID, "--cluster", cluster.address)
    assert (result.exit_code, "token" in result.stderr) == (2, True), result.output
