"""Output and exit status of `check` and `simulate`."""

from __future__ import annotations

import json
import re
from importlib import import_module
from pathlib import Path
from typing import Any
from unittest.mock import ANY

import pytest
from jsonschema import Draft202012Validator

from quorate.checker import Verdict

from ..support.command_line import Quorate, mentions

VERDICT = {"enum": [v.value for v in Verdict]}
COUNTS = {"type": "object", "additionalProperties": {"type": "integer", "minimum": 0}}
LEVEL = {
    "type": "object",
    "properties": {name: {"type": "number", "minimum": 0} for name in ("frontier", "found", "seconds")},
    "required": ["frontier", "found", "seconds"],
    "additionalProperties": False,
}
VIOLATION: dict[str, Any] = {
    "type": "object",
    "properties": {
        "property": {"type": "string"},
        "kind": {"enum": ["invariant", "step invariant", "assertion", "deadlock", "stuck", "temporal"]},
        "length": {"type": ["integer", "null"], "minimum": 0},
        "shortest": {"type": "boolean"},
        "requires": {"type": "array", "items": {"type": "string"}},
        "explanation": {"type": ["string", "null"]},
        "trace": {
            "type": ["object", "null"],
            "properties": {"schema": {"const": "quorate.trace/1"}},
            "required": ["schema"],
        },
    },
    "required": ["property", "kind", "length", "shortest", "requires", "explanation", "trace"],
    "additionalProperties": False,
}
FIELDS: dict[str, Any] = {
    "schema": {"const": "quorate.result/1"},
    "model": {"type": "string"},
    "parameters": {"type": "object", "additionalProperties": {"type": ["integer", "boolean", "string"]}},
    "engine": {"enum": ["native", "reference"]},
    "symmetry": {"type": "array", "items": {"type": "string"}},
    "without": {"type": "array", "items": {"type": "string"}},
    "assumptions": {"type": "array", "items": {"type": "string"}},
    **{key: {"type": "array", "items": {"type": "string"}} for key in ("faults", "untried_faults")},
    **{key: {"type": "array", "items": {"type": "string"}} for key in ("literals", "design_limits", "exceeded")},
    "from": {"type": ["object", "null"]},
    "verdict": VERDICT,
    "stop_reason": {"type": "string"},
    "reason": {"type": "string", "minLength": 1},
    "exhaustive": {"type": "boolean"},
    "any_messages": {"type": "boolean"},
    "network_level": {"enum": ["repeating", "at-most-once", "declared"]},
    "consumed": {"type": "array", "items": {"type": "string"}},
    "bounded": {"type": ["string", "null"]},
    "fallbacks": {"type": "array", "items": {"required": ["name", "reason", "file", "line"]}},
    "interrupted": {"type": "boolean"},
    **{key: {"type": "array", "items": {"type": "string"}} for key in ("design_rules", "waived", "unchecked_goals")},
    "guarantees": {"type": ["object", "null"]},
    "unconfirmed": {"type": ["object", "null"]},
    "recovery": {"type": "array", "items": {"type": "object"}},
    "properties": {"type": "object", "additionalProperties": VERDICT},
    "violation": {"anyOf": [{"type": "null"}, VIOLATION]},
    "violations": {"type": "array", "items": VIOLATION},
    "temporal": {"type": ["object", "null"]},
    "warnings": {"type": "array", "items": {"type": "string"}},
    "diagnostics": {"type": "array", "items": {"type": "object", "required": ["code", "subject", "line", "text"]}},
    "distinct_states": {"type": "integer", "minimum": 0},
    "generated_states": {"type": "integer", "minimum": 0},
    "depth": {"type": "integer", "minimum": 0},
    "cut": COUNTS,
    "coverage": {"type": ["object", "null"]},
    "workload": {"type": ["object", "null"]},
    "elapsed_seconds": {"type": "number", "minimum": 0},
    "threads": {"type": "integer", "minimum": 1},
    "memory_bytes": COUNTS,
    "collision_probability": {"type": "number", "minimum": 0, "maximum": 1},
    "shards": {"type": "array"},
    "shards_lost": {"type": "integer", "minimum": 0},
    "resumed_depth": {"type": ["integer", "null"]},
    "checkpoint_depth": {"type": ["integer", "null"]},
    "diagnosis": {"type": ["object", "null"]},
    "actions": COUNTS,
    "levels": {"type": "array", "items": LEVEL},
}
SCHEMA = {"type": "object", "properties": FIELDS, "required": list(FIELDS), "additionalProperties": False}


def read(text: str) -> dict[str, Any]:
    """Parse a JSON result and validate it against the schema."""
    data: dict[str, Any] = json.loads(text)
    Draft202012Validator(SCHEMA).validate(data)
    return data


def mask_usage(text: str) -> str:
    time = r"\d+\.\d\d s, [\d,]+ states/s, native engine on \d+ threads?"
    return re.sub(rf"(?m)^time      {time}\nmemory    \d+ MiB$", "time      T", text)


@pytest.mark.parametrize("command", ["check", "simulate", "bmc", "prove"])
def test_help_lists_every_option_once_in_small_sections(quorate, command):
    sections = [
        ", ".join(re.findall(r"(?m)^  (?:-\w, )?(--[\w-]+(?:, --[\w-]+)*)", block)).replace(",", "").split()
        for block in quorate(command, "--help").stdout.split("\n\n")
        if not block.startswith(" ")
    ]
    params = import_module(f"quorate.checker.cli.{command}").command.params
    flags = [
        flag for param in params if not getattr(param, "hidden", False) for flag in param.opts if flag.startswith("--")
    ]
    assert sorted(flag for section in sections for flag in section) == sorted([*flags, "--help"])
    assert max(map(len, sections)) <= 10
    assert sections[-1] == ["--traceback", "--help"]


@pytest.mark.parametrize(
    ("name", "arguments", "expected"),
    [
        ("check", "all --jobs=3 --keep-going", {"model": "all", "threads": 3, "keep_going": True}),
        ("check", "jobs --plot plot", {"model": "jobs", "curves": Path("plot")}),
        ("prove", "raft --threads 3", {"jobs": 3}),
        ("ci", "--all", {"keep_going": True}),
        ("cost", "raft --curves a.svg", {"plot": Path("a.svg")}),
    ],
)
def test_options_have_synonyms(name, arguments, expected):
    command = import_module(f"quorate.checker.cli.{name}").command
    assert expected.items() <= command.make_context(name, arguments.split()).params.items()


def test_passing_report(quorate, snapshot):
    result = quorate("check", "counter.py", "--exactly", "--progress", "off", "-v")
    assert (result.exit_code, result.stderr) == (0, "")
    assert mask_usage(result.stdout) == snapshot


def test_violation_leads_with_the_property_its_meaning_and_the_trace(quorate, snapshot):
    result = quorate("check", "counter.py", "-p", "limit=6", "--progress", "off", "-v")
    assert (result.exit_code, result.stderr) == (1, "")
    assert mask_usage(result.stdout) == snapshot
    assert mentions(result.stdout, "VIOLATED", "small", "The count stays below six.", "go_up()", "\nstates ")
    assert "not_seven" not in result.stdout
    steps = re.findall(r"(?m)^ +(\d+) +go_up", result.stdout)
    assert steps == ["1", "2", "3", "4", "5", "6"]
    assert result.stdout.endswith("quorate replay FILE.json --model counter.py\n")


def test_quiet_is_one_line(quorate: Quorate) -> None:
    assert (
        quorate("check", "counter.py", "--exactly", "-q", "-p", "limit=6").stdout
        == "VIOLATED  counter.py: small is violated (limit=6)\n"
    )


def test_violation_on_an_unbounded_network_reports_the_messages_needed(quorate: Quorate) -> None:
    result = quorate("check", "votes.py", "-p", "terms=1", "--trace", "it.json", "-v")
    assert result.exit_code == 1
    assert re.search(r"(?m)^states +[\d,]+ distinct \(ignoring messages\), ", result.stdout)
    assert "\nneeds     1 message " in result.stdout
    assert quorate("replay", "it.json", "--model", "votes.py").exit_code == 1


def test_symmetry_is_named(quorate: Quorate) -> None:
    result = quorate("check", "two-phase-commit", "--exactly", "--symmetry", "-v")
    assert result.exit_code == 0
    assert "symmetry  Manager\n" in result.stdout


def test_json_of_a_model_that_holds(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "--exactly", "--format", "json")
    found = read(result.stdout)
    assert result.exit_code == 0
    assert [(level["frontier"], level["found"]) for level in found.pop("levels")] == [(1, 1), (1, 1), (1, 1), (1, 0)]
    for figure in ("elapsed_seconds", "threads", "memory_bytes", "collision_probability"):
        del found[figure]
    assert found.pop("workload") is None
    assert [found.pop(key) for key in ("shards", "shards_lost", "resumed_depth", "checkpoint_depth")] == [
        [],
        0,
        None,
        None,
    ]
    assert found == {
        "schema": "quorate.result/1",
        "model": "counter.py",
        "parameters": {"limit": 3},
        "engine": "native",
        "symmetry": [],
        "without": [],
        "assumptions": [],
        "from": None,
        "verdict": "holds",
        "stop_reason": "completed",
        "reason": ANY,
        "exhaustive": True,
        "any_messages": False,
        "network_level": "declared",
        "consumed": [],
        "bounded": None,
        "fallbacks": [],
        "faults": [],
        "literals": [],
        "untried_faults": [],
        "design_limits": [],
        "exceeded": [],
        "interrupted": False,
        **{key: [] for key in ("design_rules", "waived", "recovery", "unchecked_goals")},
        "guarantees": None,
        "properties": {"small": "holds", "not_seven": "holds"},
        "violation": None,
        "violations": [],
        "unconfirmed": None,
        "temporal": None,
        "warnings": ["panic was never taken"],
        "diagnostics": [
            {
                "code": "untaken-step",
                "subject": "panic",
                "name": "untaken-step:panic",
                "file": "counter.py",
                "line": 27,
                "text": "panic was never taken",
                "accepted": False,
            }
        ],
        "distinct_states": 4,
        "generated_states": 7,
        "depth": 4,
        "cut": {"limit": 1},
        "coverage": None,
        "diagnosis": None,
        "actions": {"go_up": 3, "go_home": 3, "panic": 0},
    }


def test_json_of_a_violation(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "-p", "limit=6", "--format", "json")
    found = read(result.stdout)
    assert result.exit_code == 1
    assert (found["verdict"], found["exhaustive"]) == ("violated", False)
    assert found["properties"] == {"small": "violated", "not_seven": "inconclusive"}
    assert (found["violation"]["property"], found["violation"]["length"]) == ("small", 6)
    assert len(found["violation"]["trace"]["steps"]) == 7
    assert found["violation"]["trace"]["model"]["name"] == "counter.py"


def test_all_reports_every_violated_property(quorate: Quorate) -> None:
    found = read(quorate("check", "counter.py", "-p", "limit=9", "--all", "--format", "json").stdout)
    assert [(v["property"], v["length"]) for v in found["violations"]] == [("small", 6), ("not_seven", 7)]
    assert found["violation"] == found["violations"][0]
    assert found["exhaustive"]
    assert found["properties"] == {"small": "violated", "not_seven": "violated"}


def test_property_option_selects_properties(quorate: Quorate) -> None:
    found = read(quorate("check", "counter.py", "-p", "limit=9", "--property", "not_seven", "--format", "json").stdout)
    assert found["properties"] == {"not_seven": "violated"}


def test_parameters_of_every_type(quorate: Quorate) -> None:
    given = ("-p", "mode=HASTY", "-p", "allowed=False", "-p", "tries=4")
    found = read(quorate("check", "options.py", "--exactly", *given, "--format", "json").stdout)
    assert found["parameters"] == {"mode": "HASTY", "allowed": False, "tries": 4}


def test_a_model_without_properties_is_refused(quorate: Quorate, folder: Path) -> None:
    source = (folder / "several.py").read_text().partition("    @invariant")[0]
    (folder / "bare.py").write_text(source)
    result = quorate("check", "bare.py", "--format", "json")
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, "bare.py:10:7: error[no-property]", "10 | class Left")
    assert quorate("check", "bare.py", "--deadlock", "-q").exit_code == 0


def test_allow_inconclusive_does_not_excuse_a_vacuous_check(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "-p", "limit=0", "--allow-inconclusive", "--progress", "off", "-v")
    assert (result.exit_code, result.stderr) == (3, "")
    assert re.search(r"(?m)^covered .*limit=0.*-p limit=1$", result.stdout)


def test_quiet_still_prints_warnings(quorate, snapshot):
    result = quorate("check", "counter.py", "--exactly", "-q")
    assert result.exit_code == 0
    assert mentions(result.stderr, "warning", "panic")
    assert result.stdout == snapshot


def test_strict_turns_a_warning_into_a_failure(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "--exactly", "--strict", "--format", "json", "--progress", "off")
    assert (result.exit_code, "--strict" in result.stderr) == (2, True)
    assert read(result.stdout)["verdict"] == "holds"
    assert quorate("check", "several.py:Left", "--strict").exit_code == 0
    assert quorate("check", "counter.py", "--exactly", "--strict", "-p", "limit=6").exit_code == 1


def test_deadlock_is_a_property(quorate: Quorate) -> None:
    assert quorate("check", "options.py").exit_code == 0
    result = quorate("check", "options.py", "--exactly", "--deadlock", "--format", "json")
    assert result.exit_code == 1
    assert read(result.stdout)["violation"]["kind"] == "deadlock"


@pytest.mark.usefixtures("no_watchdog")
@pytest.mark.parametrize(
    ("limit", "reason"),
    [
        (("--max-states", "3"), "states"),
        (("--max-depth", "2"), "depth"),
        (("--time-limit", "0.000001"), "time"),
        (("--memory-limit", "1M"), "memory"),
    ],
)
def test_reaching_a_limit_is_inconclusive(quorate: Quorate, limit: tuple[str, str], reason: str) -> None:
    result = quorate("check", "counter.py", "--exactly", *limit, "--format", "json")
    found = read(result.stdout)
    assert (result.exit_code, found["verdict"], found["stop_reason"]) == (3, "inconclusive", reason)
    assert found["properties"] == {"small": "inconclusive", "not_seven": "inconclusive"}


@pytest.mark.parametrize("command", ["check", "simulate"])
def test_huge_state_limit_is_accepted(quorate: Quorate, command: str) -> None:
    result = quorate(command, "counter.py", "-p", "limit=6", "--max-states", 10**23, "--format", "json")
    assert (result.exit_code, read(result.stdout)["verdict"]) == (1, "violated")


def test_walks_too_long_for_memory_are_inconclusive(quorate: Quorate) -> None:
    result = quorate("simulate", "counter.py", "--steps", 10**23, "--format", "json")
    assert (result.exit_code, read(result.stdout)["verdict"]) == (3, "inconclusive")


def test_an_inconclusive_run_can_be_allowed(quorate: Quorate) -> None:
    result = quorate(
        "check", "counter.py", "--exactly", "--max-states", "3", "--allow-inconclusive", "--progress", "off", "-v"
    )
    assert (result.exit_code, "--allow-inconclusive" in result.stderr) == (0, True)
    assert result.stdout.startswith("INCONCLUSIVE")


def test_allow_inconclusive_does_not_excuse_a_violation(quorate: Quorate) -> None:
    assert quorate("check", "counter.py", "-p", "limit=6", "--allow-inconclusive").exit_code == 1


def test_simulation_finds_a_violation(quorate: Quorate) -> None:
    result = quorate("simulate", "die-hard", "--seed", "7", "--format", "json")
    assert result.exit_code == 1
    assert read(result.stdout)["violation"]["property"] == "not_solved"


def test_walks_that_find_nothing_are_inconclusive(quorate: Quorate) -> None:
    result = quorate("simulate", "counter.py", "--walks", "3", "--steps", "5", "--format", "json")
    assert (result.exit_code, read(result.stdout)["verdict"]) == (3, "inconclusive")


def test_the_same_seed_gives_the_same_walks(quorate: Quorate) -> None:
    runs = [read(quorate("simulate", "die-hard", "--seed", "3", "--format", "json").stdout) for _ in range(2)]
    for run in runs:
        del run["elapsed_seconds"], run["memory_bytes"]
    assert runs[0] == runs[1]


@pytest.mark.parametrize(
    ("stage", "wanted"),
    [("kernels", "def act_proposers_prepare("), ("formulas", "  new acceptors[0].promised is 1: (")],
)
def test_ir_shows_a_later_stage(quorate: Quorate, stage: str, wanted: str) -> None:
    result = quorate("ir", "paxos", "--stage", stage)
    assert result.exit_code == 0
    assert wanted in result.stdout


def test_ir_shows_the_model(quorate: Quorate, folder: Path) -> None:
    result = quorate("ir", "counter.py", "-p", "limit=4")
    assert result.exit_code == 0
    assert "go_home" in result.stdout
    assert quorate("ir", "counter.py", "-p", "limit=4", "--output", "it.txt").stdout == ""
    assert (folder / "it.txt").read_text() == result.stdout


RANKED = """\
from __future__ import annotations

from quorate.models.language import *


class Node(Process):
    up: bool = durable(False)

    @action
    def rise(self) -> None:
        require(rank(self.id) == 0 and not self.up)
        self.up = True

    spare = lambda self: True


class Ranked(Protocol):
    nodes: Cluster[Node] = cluster(2)

    @invariant
    def some_down(self) -> bool:
        return not all(node.up for node in self.nodes)
"""


def test_warning_location_is_relative(quorate: Quorate, folder: Path) -> None:
    (folder / "ranked.py").write_text(RANKED)
    result = quorate("check", "ranked.py", "--exactly", "--symmetry")
    assert result.exit_code == 0
    assert re.search(r"(?m)^warning: .*nodes.*rank.* ranked.py:11:17", result.stdout)


@pytest.mark.usefixtures("until_decided")
def test_report_names_disabled_steps(quorate: Quorate) -> None:
    options = ["--without", "small_to_big", "--without", "big_to_small"]
    result = quorate("check", "die-hard", "-v", *options)
    assert result.exit_code == 0
    lines = result.stdout.splitlines()
    assert lines[0].split() == ["HOLDS", "die-hard", *options]
    assert re.search(r"(?m)^covered .*small_to_big.*big_to_small", result.stdout)
    quiet = quorate("check", "die-hard", "--quiet", *options).stdout
    assert mentions(quiet, "HOLDS", ": ", "small_to_big", "big_to_small")
    walked = json.loads(quorate("simulate", "die-hard", "--format", "json", *options).stdout)
    assert (walked["model"], walked["without"]) == ("die-hard", ["small_to_big", "big_to_small"])


@pytest.mark.usefixtures("until_decided")
def test_violation_beyond_the_default_bounds_reports_the_required_bounds(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "--without", "panic", "--property", "small", "-v")
    lines = result.stdout.splitlines()
    assert result.exit_code == 1
    assert "  VIOLATED      small  after 6 steps" in lines
    assert "requires  limit=6" in lines
    assert "rerun     quorate check counter.py -p limit=6 --property small --without panic" in lines


def test_time_conflicts_with_exactly(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "--time", "5", "--exactly")
    assert result.exit_code == 2
    assert "error[conflicting-options]" in result.stderr


@pytest.mark.parametrize("options", [[], ["--size", "small"]])
def test_sizes_of_the_wrong_type_are_a_model_error(quorate, tmp_path, options):
    source = "from quorate.models.language import *\n\n\nclass Idle(Protocol):\n    sizes = {'small': {}}\n"
    (tmp_path / "idle.py").write_text(source)
    result = quorate("check", str(tmp_path / "idle.py"), *options)
    assert result.exit_code == 2
    assert "idle.py:5:1: error[bad-setting]" in result.stderr
