"""A check at fixed bounds names each declared fault that it leaves at 0, and its advice gets that fault tried."""

import json
import re
import shlex
import subprocess
import sys

import pytest

from quorate.checker import check
from quorate.checker.loading.model import ModelSpec
from quorate.testing import assert_holds

from ..support.command_line import folder, quorate  # noqa: F401 (fixtures)

ELECTION = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Vote: ...

class Node(Process):
    has_voted: bool = volatile(False)
    votes: set[Ref[Node]] = durable(set())

    @action
    def vote(self, candidate: Ref[Node]) -> None:
        require(not self.has_voted)
        self.has_voted = True
        self.send(candidate, Vote())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        self.votes.add(sender)

class Election(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = MessageSet()
    sizes = (Size("trio", {{"nodes": 3}}),)
{body}

    @invariant
    def one_leader(self) -> bool:
        return sum(len(n.votes) > len(self.nodes) // 2 for n in self.nodes) <= 1
"""

CRASH = 'crashes: int = 0; faults = (Crash(times="crashes"),)'


def write(path, body=CRASH):
    file = path / "vote.py"
    file.write_text(ELECTION.format(body="\n".join(f"    {line}" for line in body.split("; "))))
    return file


def load(path, body=CRASH):
    return type(ModelSpec(str(write(path, body)), (), None, {}).protocol())


def not_raised(output):
    return re.findall(r"(?m)^not raised +(.*was tried.*)", output)


@pytest.mark.parametrize(
    ("options", "cause", "advice"),
    [
        ("-p nodes=3 --strict", "-p", ["--time 1m", "-p crashes=1"]),
        ("-p nodes=3 --time-limit 5m", "-p", ["-p crashes=1"]),
        ("--size trio", "the preset", ["--time 1m", "-p crashes=1"]),
        ("--engine reference", "--engine", ["-p crashes=1"]),
        ("--max-depth 99", "--max-depth", ["-p crashes=1"]),
        ("--max-states 9999", "--max-states", ["-p crashes=1"]),
        ("--disk spill", "--disk", ["-p crashes=1"]),
    ],
)
def test_each_advised_command_finds_the_bug(quorate, tmp_path, options, cause, advice):  # noqa: F811 (a fixture)
    command = ["check", str(write(tmp_path)), *shlex.split(options)]
    passed = quorate(*command)
    assert passed.exit_code == 0
    assert not_raised(passed.stdout) == [f"crashes=0 (fixed by {cause}): no crash was tried; add {' or '.join(advice)}"]
    for words in advice:
        assert quorate(*command, *words.split()).exit_code == 1


@pytest.mark.parametrize("options", ["-p crashes=0", "--exactly", "-p nodes=3 --exactly", "-p nodes=3 --without crash"])
def test_a_choice_of_the_user_gets_no_line(quorate, tmp_path, options):  # noqa: F811 (a fixture)
    result = quorate("check", str(write(tmp_path)), *options.split(), "--engine", "reference")
    assert result.exit_code == 0
    assert not_raised(result.stdout) == []


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ('k: int = 0; faults = (Partition(times="k"),)', [("k=0", "partition", "k=1")]),
        ('k: int = 0; faults = (LostDisk(times="k"),)', [("k=0", "lost disk", "k=1")]),
        ('k: int = 0; faults = (RestoredDisk(times="k"),)', [("k=0", "restored disk", "k=1")]),
        ('k: int = 0; faults = (Byzantine(at_most="k"),)', [("k=0", "Byzantine process", "k=1")]),
        ('k: int = 0; network = Bag(duplicates="k")', [("k=0", "duplicated message", "k=1")]),
        ('k: int = 0; faults = (Crash(times="k"), Partition(times="k"))', [("k=0", "crash or partition", "k=1")]),
        ('k: int = 1; faults = (Crash(times="k // 3"),)', [("k // 3 is 0", "crash", "k=3")]),
        (
            'faults = (Byzantine(at_most="(nodes - 1) // 3"),)',
            [("(nodes - 1) // 3 is 0", "Byzantine process", "nodes=4")],
        ),
        ('k: int = derived("(nodes - 1) // 2"); faults = (Crash(times="k"),)', [("k=0", "crash", "nodes=3")]),
        (
            'k: int = 0; faults = (Byzantine(at_most="k"),); @fits; '
            "def tolerates(self) -> bool: return len(self.nodes) > 3 * self.k",
            [("k=0", "Byzantine process", "k=1, nodes=4")],
        ),
        (
            'j: int = 0; k: int = 0; faults = (Crash(times="j"), Partition(times="k"))',
            [("j=0", "crash", "j=1"), ("k=0", "partition", "k=1")],
        ),
        (
            'k: int = 0; faults = (Crash(times=1, stays_down=True), Crash(times="k"))',
            [("k=0", "further crash", "k=1")],
        ),
        ('k: int = 1; faults = (Partition(times="k"),)', []),
        ("faults = (Crash(times=0),)", []),
    ],
)
def test_every_kind_of_budget_is_named(tmp_path, body, expected):
    result = check(load(tmp_path, body)(nodes=2), engine="reference", exactly=True)
    assert not result.violations
    assert list(result.untried_faults) == [
        f"{budget} (fixed by this call): no {noun} was tried; give the protocol {values}"
        for budget, noun, values in expected
    ]
    assert all(f"not raised: {line}" in str(result) for line in result.untried_faults)


def test_a_budget_that_the_model_keeps_at_zero_gets_no_false_advice(tmp_path):
    model = load(tmp_path, f"{CRASH}; @fits; def is_reliable(self) -> bool: return self.crashes == 0")
    (line,) = check(model(nodes=2), engine="reference", exactly=True).untried_faults
    assert line.endswith("the model accepts no nearby bounds that allow one")


def test_a_budget_of_faulty_clocks_is_named(tmp_path):
    file = write(tmp_path, 'k: int = 0; faults = (Clocks(drift=0, faulty="k"),)')
    timed = """\
    alarm: Timer | None = volatile(None)

    @action
    def wind(self) -> None:
        self.alarm = Timer(2)

    @receive"""
    file.write_text(file.read_text().replace("    @receive", timed))
    model = type(ModelSpec(str(file), (), None, {}).protocol())
    (line,) = check(model(nodes=2), engine="reference", exactly=True).untried_faults
    assert line == "k=0 (fixed by this call): no faulty clock was tried; give the protocol k=1"


def test_an_unbounded_network_has_tried_duplicates(tmp_path):
    model = load(tmp_path, 'k: int = 0; network = Bag(duplicates="k")')
    assert check(model(nodes=2), any_messages=True, engine="reference", exactly=True).untried_faults == ()
    assert assert_holds(model(nodes=2)).untried_faults == ()


def test_a_strict_configured_check_passes_with_the_line(quorate, tmp_path, monkeypatch):  # noqa: F811 (a fixture)
    monkeypatch.chdir(tmp_path)
    write(tmp_path)
    table = '[[check]]\nname = "trio"\nmodel = "vote.py"\nstrict = true\nparameters = { nodes = 3 }\n'
    (tmp_path / "quorate.toml").write_text(table)
    result = quorate("ci", "--report", "markdown=report.md")
    line = 'crashes=0 (fixed by parameters): no crash was tried; add time = "1m", or set crashes = 1 in parameters'
    assert result.exit_code == 0
    assert not_raised(result.stdout) == [f"trio: {line}"]
    assert line in (tmp_path / "report.md").read_text()
    (tmp_path / "quorate.toml").write_text(f'{table}time = "1m"\n')
    assert quorate("ci").exit_code == 1


def test_pytest_lists_the_line_and_stays_green(tmp_path):
    write(tmp_path)
    (tmp_path / "test_vote.py").write_text(
        "from quorate.testing import assert_holds\nfrom vote import Election\n"
        "def test_pair(): assert_holds(Election(nodes=2), strict=True)\n"
    )
    command = [sys.executable, "-m", "pytest", "-p", "quorate.testing.plugin", "-W", "error::UserWarning"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout
    assert re.search(r"test_pair: quorate: not raised: Election: crashes=0 .* give the protocol crashes=1", done.stdout)


@pytest.mark.parametrize(
    ("declaration", "advice"),
    [("crashes: int = design_limit(0)", "-p crashes=1"), ("crashes: bool = False", "-p crashes=true")],
)
def test_more_time_is_not_advised_for_a_budget_that_it_keeps(quorate, tmp_path, declaration, advice):  # noqa: F811 (a fixture)
    command = ["check", str(write(tmp_path, CRASH.replace("crashes: int = 0", declaration))), "-p", "nodes=3"]
    assert not_raised(quorate(*command).stdout) == [f"crashes=0 (fixed by -p): no crash was tried; add {advice}"]
    assert quorate(*command, *advice.split()).exit_code == 1


def test_automatic_bounds_name_a_boolean_budget(quorate, tmp_path):  # noqa: F811 (a fixture)
    result = quorate("check", str(write(tmp_path, CRASH.replace("int = 0", "bool = False"))))
    assert not_raised(result.stdout) == ["crashes=0 (a Boolean): no crash was tried; add -p crashes=true"]


def test_one_zero_of_a_sum_is_no_choice(quorate, tmp_path):  # noqa: F811 (a fixture)
    file = write(tmp_path, 'j: int = 0; k: int = 0; faults = (Crash(times="j + k"),)')
    assert not_raised(quorate("check", str(file), "-p", "j=0", "--engine", "reference").stdout)
    assert not not_raised(quorate("check", str(file), "-p", "j=0", "-p", "k=0", "--engine", "reference").stdout)


def test_a_simulation_blames_only_the_option_that_fixes_its_bounds(quorate, tmp_path):  # noqa: F811 (a fixture)
    result = quorate("simulate", str(write(tmp_path)), "-p", "nodes=2", "--engine", "reference", "--walks", "5")
    assert not_raised(result.stdout) == ["crashes=0 (fixed by -p): no crash was tried; add -p crashes=1"]


def test_json_and_junit_have_the_line(quorate, tmp_path):  # noqa: F811 (a fixture)
    report = tmp_path / "report.xml"
    result = quorate("check", str(write(tmp_path)), "-p", "nodes=2", "--format", "json", "--report", f"junit={report}")
    (line,) = json.loads(result.stdout)["untried_faults"]
    assert "no crash was tried" in line
    assert line in report.read_text()


@pytest.mark.parametrize("command", ["check", "compare"])
def test_a_quiet_command_has_the_line_on_standard_error(quorate, tmp_path, command):  # noqa: F811 (a fixture)
    file = str(write(tmp_path))
    models = [file, file] if command == "compare" else [file]
    result = quorate(command, *models, "-p", "nodes=2", "--quiet")
    assert result.exit_code == 0
    assert len(result.stdout.splitlines()) == 1
    assert "not raised: crashes=0 (fixed by -p): no crash was tried" in result.stderr


@pytest.mark.parametrize("body", [CRASH, f'{CRASH}; copies: int = 1; network = Bag(copies="copies")'])
def test_a_comparison_advises_bounds_that_show_the_new_bug(quorate, tmp_path, body):  # noqa: F811 (a fixture)
    candidate, base = write(tmp_path, body), tmp_path / "base.py"
    base.write_text(candidate.read_text().replace("volatile", "durable"))
    command = ["compare", str(base), str(candidate), "-p", "nodes=3"]
    passed = quorate(*command)
    assert passed.exit_code == 0
    assert "fixed     crashes=0 (fixed by -p): no crash was tried; add -p crashes=1\n" in passed.stdout
    assert quorate(*command, "-p", "crashes=1").exit_code == 1
    assert "was tried" not in quorate(*command, "--exactly").stdout
