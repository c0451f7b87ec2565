"""Every entry point gives the same verdict, and a narrower search warns."""

import json
import os
import re
import shutil
import subprocess
import sys
import warnings
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker import Limits, check, check_for, simulate
from quorate.checker.loading.model import load
from quorate.checker.pipeline import single_search
from quorate.checker.pipeline.checks import safety_check
from quorate.checker.strategies.auto_bounds import driver
from quorate.testing import assert_holds

from ..support.commands import failing, quorate
from ..tiers import thin
from .ballot import Election

BUGS = {
    "crash": ("ballot.py:Election", "bugs.py:Forgets", {}),
    "duplicate": ("ballot.py:Election", "bugs.py:CountsDuplicates", {"voters": 1}),
    "assert": ("ballot.py:Election", "bugs.py:Asserts", {}),
    "raft_crash": ("raft", "bugs.py:VolatileVote", {}),
    "raft_old_votes": ("raft", "bugs.py:CountsOldVotes", {"terms": 2}),
}


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    for name in ("ballot.py", "bugs.py"):
        shutil.copy(Path(__file__).with_name(name), tmp_path)
    monkeypatch.chdir(tmp_path)


def arguments(model, change, parameters):
    return f"{model} --with {change}" + "".join(f" -p {name}={value}" for name, value in parameters.items())


def configure(model, change, parameters, extra=""):
    table = ", ".join(f"{name} = {value}" for name, value in parameters.items())
    text = f'[[check]]\nname = "it"\nmodel = "{model}"\nwith = "{change}"\nparameters = {{ {table} }}\n{extra}'
    Path("quorate.toml").write_text(text)


def cli(*bug):
    return failing(f"check {arguments(*bug)}")


def deadlock(*bug):
    output = failing(f"check {arguments(*bug)} --deadlock")
    assert not re.search(r"VIOLATED +deadlock", output)
    return output


def compare(*bug):
    return failing(f"compare {arguments(*bug)} --time 1h")


def ci(*bug):
    configure(*bug)
    return failing("ci")


def plugin(*bug):
    configure(*bug)
    command = [sys.executable, "-m", "pytest", "-p", "quorate.testing.plugin", "--quorate-budget=10m", "quorate.toml"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    saved = 2 if bug[1] == "bugs.py:VolatileVote" else 1  # a broken rule, and then the guarantee that it breaks
    assert (done.returncode, len(list(Path("traces/it").iterdir()))) == (1, saved), done.stdout
    return done.stdout


def assertion(model, change, parameters):
    with pytest.raises(AssertionError) as raised:
        assert_holds(load(model, [change]).model(**parameters))
    return str(raised.value)


def python(model, change, parameters):
    return str(check_for(load(model, [change]).model(**parameters)))


@thin("crash-c*", "crash-assertion", "duplicate-cli", "assert-cli")
@pytest.mark.parametrize("entry_point", [cli, deadlock, compare, ci, plugin, assertion, python])
@pytest.mark.parametrize("bug", BUGS)
def test_every_entry_point_finds_the_bug_and_its_command_reproduces_it(bug, entry_point):
    output = entry_point(*BUGS[bug])
    assert "violated" in output.lower()
    commands = set(re.findall(r"^\w+:? +quorate (check .*)", output, re.MULTILINE))
    assert commands or entry_point in (assertion, python) or (BUGS[bug][2] and entry_point in (cli, deadlock))
    for command in commands:
        assert json.loads(failing(f"{command} --format json"))["violation"]["property"] in output


def test_reproduction_keeps_the_parameters_and_property_that_the_user_gave():
    output = failing("check ballot.py:Election --with bugs.py:BothBugs -p crashes=1 --time 10m --property cast_once")
    again = json.loads(failing(re.search(r"quorate (check .*)", output)[1] + " --format json"))
    assert (again["violation"]["property"], again["parameters"]["crashes"]) == ("cast_once", 1)


@pytest.mark.parametrize(("change", "status"), [("CountsDuplicates", 0), ("BothBugs", 1)])
def test_expected_violation_hides_no_other_at_higher_bounds(change, status):
    configure("ballot.py:Election", f"bugs.py:{change}", {}, 'expect = "violated: counted_once"')
    assert quorate("ci").exit_code == status


def test_fallback_to_a_bounded_network_warns():
    start = check(Election(), never="any(voter.voted for voter in self.voters)", exactly=True).violation.trace
    result = check(Election(voters=1), begin=start, any_messages=True, exactly=True)
    (warning,) = result.warnings
    assert "at most 2 messages in flight" in warning


def test_result_is_true_only_if_it_holds():
    results = (
        check(Election(), exactly=True),
        check(Election(), never="self.crashes == 0", exactly=True),
        simulate(Election(), walks=1),
    )
    assert [(bool(result), result.verdict, result.stop_reason) for result in results] == [
        (True, "holds", "completed"),
        (False, "violated", "violation"),
        (False, "inconclusive", "walks"),
    ]


@pytest.mark.parametrize("engine", ["native", "reference"])
@pytest.mark.parametrize(
    ("limits", "reason"), [(Limits(depth=1), "depth"), (Limits(states=1), "states"), (Limits(seconds=0), "time")]
)
def test_each_limit_has_its_stop_reason(engine, limits, reason):
    assert check(Election(), limits=limits, engine=engine, exactly=True).stop_reason == reason


@pytest.mark.parametrize(("probability", "warnings"), [(9e-4, 0), (2e-3, 1)])
def test_likely_fingerprint_collision_warns(monkeypatch, probability, warnings):
    real = check(Election(crashes=0), exactly=True)
    monkeypatch.setattr(
        safety_check,
        "explore_fixed_bounds",
        lambda *_: replace(real, usage=replace(real.usage, collisions=probability)),
    )
    assert ["--hash-seed 1" in text for text in check(Election(crashes=0), exactly=True).warnings] == [True] * warnings


@pytest.mark.parametrize(
    ("change", "keys", "status"),
    [
        ("Asserts", 'expect = "violated: assertion"', 0),
        ("AssertsAndForgets", 'expect = "violated: assertion"', 1),
        ("Halts", 'expect = "violated: deadlock"\ndeadlock = true', 0),
    ],
)
def test_assertions_and_deadlocks_can_be_expected(change, keys, status):
    configure("ballot.py:Election", f"bugs.py:{change}", {"crashes": 1}, keys)
    assert quorate("ci").exit_code == status


def test_expected_assertion_does_not_excuse_an_unfinished_deadlock_search(monkeypatch):
    def explore(engine, compiled, options, real=single_search.explore):
        return real(engine, compiled, replace(options, limits=Limits(depth=1)) if options.deadlock else options)

    monkeypatch.setattr(single_search, "explore", explore)
    configure("ballot.py:Election", "bugs.py:Asserts", {"voters": 1}, 'expect = "violated: assertion"\ndeadlock = true')
    assert quorate("ci").exit_code == 3


def test_configured_check_resumes_from_nothing_despite_an_expected_violation():
    keys = 'exactly = true\nany-messages = true\ncheckpoint = "run"\nresume = true\nexpect = "violated: counted_once"'
    configure("ballot.py:Election", "bugs.py:BothBugs", {}, keys)
    for _ in range(2):
        outcome = quorate("ci")
        assert (outcome.exit_code, "warning" in outcome.stderr) == (0, False), outcome.output


@pytest.mark.parametrize("command", ["check", "compare"])
def test_allow_inconclusive_does_not_excuse_a_dead_worker(monkeypatch, command):
    monkeypatch.setattr(driver, "perform", lambda *_: os._exit(9))
    assert quorate(f"{command} {arguments(*BUGS['crash'])} --allow-inconclusive").exit_code == 3


def write_version(name, *replacements):
    text = Path("ballot.py").read_text()
    for old, new in replacements:
        text = text.replace(old, new)
    Path(name).write_text(text)


def test_compare_does_not_call_a_shared_violation_fixed():
    write_version("base.py", ("return 1", "return min(2, self.counted + 1)"))
    report = json.loads(quorate("compare base.py base.py -p voters=1 --time 1h --format json").stdout)
    assert (report["answer"], report["wider"]["candidate"]["verdict"]) == ("same", "violated")


def test_compare_checks_assertions_if_the_base_violates_every_property():
    broken = ("< 2 for", "< 1 for")
    write_version("base.py", broken)
    write_version("new.py", broken, ("return 1", "assert self.counted == 0\n        return 1"))
    command = re.search(r"quorate (check .*)", failing("compare base.py new.py -p voters=1 --time 1h"))[1]
    assert "assertion" in failing(command)


def test_compare_and_assert_holds_show_a_network_fallback():
    write_version("narrow.py", ("voter.cast < 2", "voter.cast < self.messages"))
    with warnings.catch_warnings(record=True, action="error") as shown:
        (warning,) = assert_holds(load("narrow.py").model(voters=1)).warnings
    assert [(warning in str(each.message), each.filename) for each in shown] == [(True, __file__)]
    for option in ("", "-q"):
        assert warning in " ".join(quorate(f"compare narrow.py narrow.py -p voters=1 {option}").output.split())


def test_both_searches_of_a_deadlock_check_resume():
    command = "check ballot.py -p voters=1 --deadlock --checkpoint run"
    assert quorate(f"{command} --resume").exit_code == 2
    assert quorate(command).exit_code == quorate(f"{command} --resume").exit_code == 0
    shutil.rmtree("run/safety")  # as in a checkpoint of an earlier release
    assert json.loads(quorate(f"{command} --resume --format json").stdout)["resumed_depth"] > 0
    assert any(Path("run/safety").glob("*.json"))


def test_candidate_change_extends_the_model_in_its_own_folder(monkeypatch):
    load("raft", ["bugs.py:VolatileVote"])  # imports the `ballot` of this folder
    shutil.copytree(".", "../elsewhere", dirs_exist_ok=True)
    monkeypatch.chdir("../elsewhere")
    assert load("ballot.py:Election", ["bugs.py:Forgets"]).model.__name__ == "ElectionWithForgets"
