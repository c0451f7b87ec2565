"""Whole checks of asyncio programs: the guide, planted bugs, and results that a job can rely on."""

import json
import os
import shlex
import signal
import sys
import time
from pathlib import Path

import pytest

from quorate.benchmarks import external as benchmark
from quorate.checker import Verdict, check_for, with_node
from quorate.checker.core import LimitExceeded, Stop
from quorate.checker.strategies.external import check, jobs, probe
from quorate.models.black_box.election import Election
from quorate.models.black_box.register import Register
from quorate.testing import assert_holds

from ..manual import FILES, assert_matches, blocks, commands, save
from ..support.external_nodes import is_running
from ..tiers import thin
from .conftest import write_adapter

PAGE = "docs/asyncio.md"

SERVER = """
    class Program(Node):
        async def main(self): pass
        async def answer(self, method, value):
            if method == "put":
                self.disk["value"] = value
            return self.disk.get("value")
        async def write(self, value):
            await self.call(self.hosts[0], "put", value=value)
        async def read(self):
            return await self.call(self.hosts[0], "get", value=None)
"""


@pytest.fixture(autouse=True)
def short_checks(folder, monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 300)
    monkeypatch.setattr(check, "CLOCK_SERIES", 1)
    monkeypatch.setattr(probe, "WALK_STEPS", 300)


def with_this_python(arguments):
    return [argument.replace("python ", f"{shlex.quote(sys.executable)} ") for argument in arguments]


@pytest.mark.slow
def test_the_guide_leads_from_the_bug_to_the_fix(run_quorate, monkeypatch):
    save("leased_store.py", "leased_node.py")
    (((_, *arguments), expected),) = commands(f"{PAGE}#Find a bug")
    with monkeypatch.context() as longer:
        longer.setattr(check, "BLACK_BOX_STEPS", 40_000)
        assert_matches(expected, run_quorate(*with_this_python(arguments)).stdout)
    assert run_quorate(*with_this_python(["replay", "stale.json", "--node", "python leased_node.py"])).exit_code == 1
    (fix,) = blocks(f"{PAGE}#Fix it", "python")
    bug = "            self.cached_until = time.monotonic() + LEASE\n"
    Path("leased_store.py").write_text(FILES["leased_store.py"].replace(bug, fix))
    for (_, *arguments), expected in commands(f"{PAGE}#Fix it"):
        assert_matches(expected, run_quorate(*with_this_python(arguments)).stdout)


@pytest.mark.slow
def test_the_guide_checks_an_object_of_the_user(run_quorate):
    save("counters.py")
    counts = "class Program(Node):\n    async def main(self): self.count = 0\n    async def add_one(self):\n"
    done = run_quorate(
        "check", "counters.py", "--node", write_adapter(counts + "        self.count += 1; return self.count")
    )
    assert done.exit_code == 1
    assert "got 1 for AddOne()" in done.stdout


def test_the_configuration_of_the_guide_passes_only_nodes_that_work(run_quorate):
    (table,) = blocks(PAGE, "toml")
    Path("quorate.toml").write_text(table.replace("python leased_node.py", write_adapter(SERVER).replace('"', "'")))
    done = run_quorate("ci")
    assert (done.exit_code, "; ran " in done.stdout) == (0, True)
    write_adapter(SERVER.replace('return await self.call(self.hosts[0], "get"', 'raise OSError("down"'))
    assert run_quorate("ci").exit_code == 3


@thin(sample=1)
@pytest.mark.parametrize(
    ("edit", "reason"),
    [
        (('"get", value=None', '"get"'), "no Read completed"),
        (("return self.disk.get", "await asyncio.Event().wait(); return self.disk.get"), "no operation completed"),
        (
            ('return self.disk.get("value")', 'return 1 // (method == "put" or not self.disk) and None'),
            "no answer showed",
        ),
    ],
)
def test_a_check_without_answers_is_vacuous(run_quorate, edit, reason):
    done = run_quorate(
        "check", "black_box.register", "--node", write_adapter(SERVER.replace(*edit)), "--allow-inconclusive"
    )
    assert done.exit_code == 3
    assert f"the check is vacuous: {reason}" in done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    ("statement", "circumstance"),
    [
        ("self.is_up = self.number or not self.disk; self.disk['used'] = True", "after a crash of nodes[0]"),
        ("self.is_up = True; self.call = self.call if self.number < 2 else None", "at nodes[2]"),
    ],
)
def test_a_part_of_the_system_that_never_answers_is_a_warning(monkeypatch, statement, circumstance):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 1500)
    source = SERVER.replace("main(self): pass", f"main(self): {statement}")
    source = source.replace("if method", "if not self.is_up: raise OSError\n            if method")
    result = check_for(with_node(Register, write_adapter(source))(), threads=1)
    assert [text for text in result.warnings if f"operations {circumstance} completed" in text]


@pytest.mark.slow
def test_a_write_may_return_something_and_a_wrong_number_is_a_violation(monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 1500)  # only a read before the first write of a walk shows it
    source = SERVER.replace('await self.call(self.hosts[0], "put"', 'return await self.call(self.hosts[0], "put"')
    assert not check_for(with_node(Register, write_adapter(source))(), threads=1).violations
    result = check_for(
        with_node(Register, write_adapter(source.replace('.get("value")', '.get("value", -1)')))(), threads=1
    )
    assert "got -1 for Read()" in str(result)


@pytest.mark.slow
def test_a_vacuous_check_shows_why_operations_end():
    node = write_adapter(
        SERVER.replace('await self.call(self.hosts[0], "put", value=value)', 'raise OSError("no leader")')
    )
    with pytest.raises(AssertionError, match=r"program.py:10: OSError ends the operation write \(no leader\)"):
        assert_holds(with_node(Register, node)(), allow_inconclusive=True)


def test_a_check_that_a_limit_ends_is_vacuous_too(run_quorate, monkeypatch):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 10**9)
    monkeypatch.setattr(jobs.Walks, "_is_enough", lambda walks, status: status.work > 300 and stop())
    node = write_adapter(SERVER.replace('self.disk.get("value")', '1 // (method == "put" or not self.disk) and None'))
    done = run_quorate("check", "black_box.register", "--node", node, "--allow-inconclusive", "--threads", "1")
    assert (done.exit_code, "no answer showed" in done.stdout) == (3, True)


def stop():
    raise LimitExceeded(Stop.at_time(1))


def test_nodes_that_elect_nobody_do_not_pass(run_quorate):
    node = write_adapter(SERVER + "        def fields(self): return {'term': 0, 'leader': False}")
    done = run_quorate("check", "black_box.election", "--node", node, "--allow-inconclusive")
    assert (done.exit_code, "no node became leader" in done.stdout) == (3, True)


@pytest.mark.slow
def test_a_result_says_what_ran(run_quorate):
    arguments = "check", "black_box.register", "--node", write_adapter(SERVER), "--format=json"
    done = run_quorate(*arguments, "--allow-inconclusive", "--strict")
    result = json.loads(done.stdout)
    assert (done.exit_code, result["verdict"], result["exhaustive"]) == (0, "inconclusive", False)
    assert result["workload"]["operations"] == result["actions"]["nodes.invoke"] >= result["workload"]["answered"] > 0
    assert result["workload"]["crashes"] == result["actions"]["crash"]
    again = run_quorate(*arguments, "--threads", "1")
    assert (again.exit_code, json.loads(again.stdout)["workload"]) == (3, result["workload"])


@pytest.mark.slow
def test_a_real_socket_late_in_a_run_is_a_usage_error(run_quorate):
    node = write_adapter(
        SERVER.replace('if method == "put":', 'if method == "put" and __import__("socket").socketpair():')
    )
    done = run_quorate("check", "black_box.register", "--node", node)
    assert done.exit_code == 2
    assert done.stderr.startswith("error[node-error]: program.py:6: the program uses a real socket")


def test_a_failed_assertion_in_a_timer_is_a_violation():
    node = write_adapter(
        SERVER.replace("main(self): pass", "main(self): await asyncio.sleep(1); assert self.number < 2")
    )
    result = check_for(with_node(Register, node)(), threads=1)
    assert (result.violation.name, result.violation.length) == ("assertion", 1)
    assert "wait(milliseconds=1000)" in str(result)
    assert "program.py" in str(result)


@pytest.mark.slow
def test_code_that_does_not_repeat_itself_is_named(run_quorate):
    node = write_adapter(SERVER.replace('"get", value=None', '"get", value=time.process_time_ns()'))
    done = run_quorate("check", "black_box.register", "--node", node)
    assert done.exit_code == 2
    assert "error[nondeterministic-node]" in done.stderr
    assert "the messages of program.py:12" in done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "program", "steps"),
    [(Register, "tcp_register.py SavesLater", 14), (Election, "calls_election.py ForgetsVote", 14)],
)
def test_a_planted_bug_is_found_and_shrunk(monkeypatch, model, program, steps):
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 40_000)
    result = check_for(with_node(model, benchmark.program_command(program))(), threads=1)
    assert result.verdict is Verdict.VIOLATED
    assert result.violation.length <= steps
    assert result.parameters["crashes"] == 1


def list_processes(folder):
    found = []
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            if os.readlink(f"/proc/{name}/cwd").startswith(str(folder)):
                found.append(int(name))
        except OSError:
            continue
    return found


@thin(sample=1)
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL])
def test_no_process_or_folder_is_left_after_a_signal(spawn, folder, monkeypatch, number):
    scratch = folder / "scratch"
    scratch.mkdir()
    monkeypatch.setenv("TMPDIR", str(scratch))
    process = spawn("check", "black_box.register", "--node", write_adapter(SERVER), "--time", "10m")
    deadline = time.monotonic() + 200
    while len(list(scratch.glob("quorate-node-*"))) < 2 or not (nodes := list_processes(scratch)):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    process.send_signal(number)
    process.communicate()
    assert process.returncode == (130 if number == signal.SIGINT else -number)
    while list(scratch.glob("quorate-node-*")) or any(map(is_running, [*nodes, *list_processes(scratch)])):
        assert time.monotonic() < deadline
        time.sleep(0.05)
