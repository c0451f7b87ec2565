"""Output and exit status of `prove` and `bmc`, with stub engines."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from jsonschema import Draft202012Validator

from quorate import checker
from quorate.checker import Verdict, check
from quorate.checker.cli.bmc import format_bmc_progress
from quorate.checker.cli.progress import ProgressMeter
from quorate.checker.cli.prove import make_proof_progress
from quorate.checker.core import Statistics
from quorate.checker.core.results.proof import Answer, Obligation, ObligationResult, Proof
from quorate.checker.loading.model import ModelSpec
from quorate.checker.semantics import Outcome as Taken
from quorate.checker.semantics import System
from quorate.models.language import Protocol
from quorate.traces import ASSUMED, Moment, Trace, explained

from ..support.command_line import Quorate, mentions

Engine = Callable[..., Any]


INITIATION = Obligation("initiation", "small")
PRESERVED = Obligation("consecution", "small", "go_home")
BROKEN = Obligation("consecution", "small", "go_up")
IMPLIED = Obligation("implication", "not_seven")


def proof(*outcomes: ObligationResult, **more: Any) -> Proof:
    known: dict[str, Any] = {"invariants": ("not_seven",), "lemmas": ("small",), "parameters": {"limit": 9}}
    return Proof(model="Counter", outcomes=outcomes, elapsed_seconds=1.5, **{**known, **more})


def proved(*obligations: Obligation) -> tuple[ObligationResult, ...]:
    return tuple(ObligationResult(obligation, Answer.PROVED, 0.25) for obligation in obligations)


def from_five(protocol: Protocol) -> Trace:
    """A counterexample to induction: the counter goes up from five."""
    system = System(protocol)
    (_, first), *_ = system.initial()
    assert isinstance(first, Taken)
    five = first.state._replace(shared=(5,))
    step, up = next((step, tried) for step, tried in system.successors(five) if step.name == "go_up")
    assert isinstance(up, Taken)
    moments = (Moment(ASSUMED, (), five), Moment(step, up.sent, up.state))
    return explained(Trace(system, moments, "invariant", "small", assumes=("small", "not_seven")))


def failed(protocol: Protocol) -> Proof:
    broken = ObligationResult(BROKEN, Answer.NOT_INDUCTIVE, 0.5, trace=from_five(protocol))
    return proof(*proved(INITIATION, PRESERVED), broken, *proved(IMPLIED))


UNDECIDED = ObligationResult(BROKEN, Answer.UNKNOWN, 60.0, "timeout")
COMPLETE = proof(*proved(INITIATION, PRESERVED, BROKEN, IMPLIED))


@pytest.fixture
def engine(monkeypatch: pytest.MonkeyPatch) -> Callable[[str, Engine], list[dict[str, Any]]]:
    """Replace an engine with a stub, and return the list that records its calls."""

    def put(name: str, found: Engine) -> list[dict[str, Any]]:
        calls: list[dict[str, Any]] = []

        def run(protocol: Protocol, *arguments: Any, **options: Any) -> Any:
            calls.append({"arguments": arguments, **options})
            return found(protocol)

        monkeypatch.setattr(checker, name, run, raising=False)
        return calls

    return put


StubEngine = Callable[[str, Engine], list[dict[str, Any]]]
PROVE = ("prove", "counter.py", "-p", "limit=9", "--invariant", "not_seven")


def test_proof_report_shows_its_scope(quorate, folder, engine, snapshot):
    weakened = f"the guard of go_up at {folder}/counter.py:18"
    found = replace(COMPLETE, unbounded=("limit",), weakened=(weakened,), assumes=("numbers are whole",))
    engine("prove", lambda protocol: found)
    result = quorate(*PROVE, "--unbounded", "limit")
    assert (result.exit_code, result.stderr) == (0, "")
    assert result.stdout == snapshot


def test_failed_obligation_shows_its_counterexample(quorate, engine, snapshot):
    engine("prove", failed)
    result = quorate(*PROVE, "-v")
    assert (result.exit_code, result.stderr) == (3, "")
    assert result.stdout == snapshot
    assert mentions(result.stdout, "NOT PROVED", "count  5 -> 6\n", "small")
    assert result.stdout.endswith("quorate replay FILE.json --model counter.py\n")


def test_initiation_failure_is_reported_first(quorate: Quorate, engine: StubEngine) -> None:
    def find(protocol: Protocol) -> Proof:
        early = ObligationResult(
            INITIATION, Answer.NOT_INDUCTIVE, 0.1, trace=check(protocol, exactly=True).violations[0].trace
        )
        return proof(*failed(protocol).outcomes, early)

    engine("prove", find)
    assert mentions(
        quorate(*PROVE, "-v").stdout,
        "covered",
        INITIATION.describe_failure(),
        "1 more",
        f"counterexample: {INITIATION.describe_failure()}",
    )


def test_failure_without_a_trace_is_explained(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: proof(ObligationResult(BROKEN, Answer.NOT_INDUCTIVE, 0.5)))
    assert mentions(quorate(*PROVE).stdout, "next", "solver", "cluster")
    result = quorate(*PROVE, "-v")
    assert result.exit_code == 3
    assert mentions(result.stdout, "counterexample: go_up", "solver", "cluster")


def test_solver_timeout_is_unknown(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: proof(*proved(INITIATION, PRESERVED), UNDECIDED))
    assert mentions(quorate(*PROVE).stdout, "UNKNOWN  ", f"{BROKEN}: timeout", "--time-limit")
    result = quorate(*PROVE, "-v")
    assert result.exit_code == 3
    assert result.stdout.startswith("UNKNOWN  ")
    assert f"\n    unknown        {BROKEN}: timeout  (60.00 s)\n" in result.stdout
    assert mentions(quorate(*PROVE, "-q").stdout, "UNKNOWN  counter.py: ", BROKEN, "timeout (limit=9)\n")


def test_allow_inconclusive_accepts_unknown(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: proof(UNDECIDED))
    result = quorate(*PROVE, "--allow-inconclusive")
    assert (result.exit_code, "--allow-inconclusive" in result.stderr) == (0, True)


def test_a_proof_that_was_interrupted_is_unknown(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: proof(*proved(INITIATION, PRESERVED), interrupted=True))
    result = quorate(*PROVE, "--allow-inconclusive")
    assert (result.exit_code, result.stdout[:7]) == (130, "UNKNOWN")
    assert mentions(result.stdout, "interrupted", "2 obligations")


def test_proof_without_obligations_is_unknown(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: proof())
    assert mentions(quorate(*PROVE, "-q").stdout, "UNKNOWN  counter.py: ", "nothing", "(limit=9)\n")


def test_dropped_conjectures_are_listed_with_the_reason(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: replace(COMPLETE, dropped={"even": "is not kept"}))
    assert mentions(quorate(*PROVE).stdout, "\ndropped   even", "is not kept\n")


NAMES = {"type": "array", "items": {"type": "string"}}
ANSWER = {"enum": [answer.value for answer in Answer]}
OBLIGATION_FIELDS: dict[str, Any] = {
    "part": {"enum": ["initiation", "consecution", "implication", "execution"]},
    "property": {"type": "string"},
    "action": {"type": ["string", "null"]},
    "answer": ANSWER,
    "reason": {"type": "string"},
    "seconds": {"type": "number", "minimum": 0},
    "trace": {"type": ["object", "null"], "required": ["schema", "steps"]},
}


def closed(fields: dict[str, Any]) -> dict[str, Any]:
    return {"type": "object", "properties": fields, "required": list(fields), "additionalProperties": False}


OBLIGATION = closed(OBLIGATION_FIELDS)
FIELDS: dict[str, Any] = {
    "schema": {"const": "quorate.proof/1"},
    "model": {"type": "string"},
    "parameters": {"type": "object", "additionalProperties": {"type": ["integer", "boolean", "string"]}},
    "unbounded": NAMES,
    "any": NAMES,
    "bounds": NAMES,
    "disabled": NAMES,
    "warnings": NAMES,
    "diagnostics": {"type": "array", "items": {"type": "object", "required": ["code", "subject", "line", "text"]}},
    "inferred": {"type": ["string", "null"]},
    "outcome": {"enum": ["proved", "violated", "not proved"]},
    "violation": {"type": ["object", "null"], "required": ["property", "kind", "length", "trace"]},
    "unconfirmed": {"type": ["object", "null"]},
    "invariants": NAMES,
    "lemmas": NAMES,
    "dropped": NAMES,
    "established": NAMES,
    "proved": NAMES,
    "inexpressible": NAMES,
    "argument": {"type": ["object", "null"], "required": ["roles", "broken", "doubts", "run"]},
    "meanings": {"type": "object", "additionalProperties": {"type": "string"}},
    "verdict": ANSWER,
    "reason": {"type": "string", "minLength": 1},
    "interrupted": {"type": "boolean"},
    "failure": {"anyOf": [{"type": "null"}, OBLIGATION]},
    "obligations": {"type": "array", "items": OBLIGATION},
    "open": {"type": "array", "items": closed({key: OBLIGATION_FIELDS[key] for key in ("part", "property", "action")})},
    "k": {"type": "integer", "minimum": 1},
    "seed": {"type": "integer"},
    "checked_states": {"type": "integer"},
    "checked_transitions": {"type": "integer"},
    "unbounded_check": {"type": ["object", "null"], "additionalProperties": {"type": "integer"}},
    "left_out": {"type": "array", "items": {"type": "object", "required": ["name", "kind", "searched"]}},
    "weakened": NAMES,
    "omitted": NAMES,
    "assumptions": NAMES,
    "assumes": NAMES,
    "elapsed_seconds": {"type": "number", "minimum": 0},
}


def read(text: str) -> dict[str, Any]:
    """Parse a JSON proof and validate it against the schema."""
    data: dict[str, Any] = json.loads(text)
    Draft202012Validator(closed(FIELDS)).validate(data)
    return data


def test_json_of_a_proof(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", lambda protocol: replace(COMPLETE, unbounded=("limit",)))
    result = quorate(*PROVE, "--format", "json")
    found = read(result.stdout)
    assert (result.exit_code, found["verdict"], found["failure"]) == (0, "proved", None)
    assert (found["model"], found["parameters"], found["unbounded"]) == ("counter.py", {"limit": 9}, ["limit"])
    assert found["meanings"] == {"not_seven": "The count is never seven.", "small": "The count stays below six."}
    assert [(o["part"], o["action"], o["seconds"]) for o in found["obligations"]] == [
        ("initiation", None, 0.25),
        ("consecution", "go_home", 0.25),
        ("consecution", "go_up", 0.25),
        ("implication", None, 0.25),
    ]


def test_json_of_a_failure(quorate: Quorate, engine: StubEngine) -> None:
    engine("prove", failed)
    found = read(quorate(*PROVE, "--format", "json").stdout)
    assert (found["verdict"], found["reason"]) == ("not inductive", BROKEN.describe_failure())
    assert found["failure"] == found["obligations"][2]
    assert (found["failure"]["property"], found["failure"]["action"]) == ("small", "go_up")
    assert [step["kind"] for step in found["failure"]["trace"]["steps"]] == ["assumed", "action"]
    assert found["failure"]["trace"]["model"]["name"] == "counter.py"


def test_each_failure_gets_a_separate_file(quorate: Quorate, folder: Path, engine: StubEngine) -> None:
    def find(protocol: Protocol) -> Proof:
        trace = from_five(protocol)
        other = ObligationResult(IMPLIED, Answer.NOT_INDUCTIVE, 0.5, trace=replace(trace, moments=trace.moments[:1]))
        return proof(*failed(protocol).outcomes[:3], other)

    engine("prove", find)
    result = quorate(*PROVE, "--trace", "it.json")
    assert "quorate replay it.json --model counter.py\n" in result.stdout
    assert len(json.loads((folder / "it.json").read_text())["steps"]) == 2
    assert len(json.loads((folder / "it-implication-not_seven.json").read_text())["steps"]) == 1


def test_saved_counterexample_replays(quorate: Quorate, folder: Path, engine: StubEngine) -> None:
    engine("prove", failed)
    quorate(*PROVE, "--trace", "it.json")
    result = quorate("replay", "it.json", "--model", "counter.py")
    assert (result.exit_code, mentions(result.stdout, "reproduced", "small", 1)) == (1, True)


def test_the_options_reach_the_engine(quorate: Quorate, engine: StubEngine) -> None:
    calls = engine("prove", lambda protocol: COMPLETE)
    options = ("--lemma", "small", "--houdini", "a,b", "--houdini", "c", "--unbounded", "limit", "--any", "servers")
    quorate(
        *PROVE, *options, "--time", "1h", "--k", "2", "--time-limit", "1m", "--seed", "7", "--jobs", "3", "--no-infer"
    )
    del calls[0]["progress"], calls[0]["stage"], calls[0]["news"]
    assert calls[0] == {
        "arguments": (("not_seven",), ("small",)),
        "houdini": ("a", "b", "c"),
        "unbounded": ("limit",),
        "any": ("servers",),
        "k": 2,
        "time_limit": 60.0,
        "seconds": 3600.0,
        "seed": 7,
        "jobs": 3,
        "infer": False,
    }


@pytest.mark.parametrize(("options", "lemmas"), [((), None), (("--no-lemmas",), ()), (("--lemma", "a"), ("a",))])
def test_lemmas_default_to_all(
    quorate: Quorate, engine: StubEngine, options: tuple[str, ...], lemmas: tuple[str, ...] | None
) -> None:
    calls = engine("prove", lambda protocol: COMPLETE)
    quorate(*PROVE, *options)
    assert calls[0]["arguments"] == (("not_seven",), lemmas)


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        ((*PROVE, "--no-lemmas", "--lemma", "small"), "--no-lemmas"),
        ((*PROVE, "--unbounded", "a,,b"), "'--unbounded'"),
        ((*PROVE, "--houdini", "a,b", "--houdini", "a"), "'--houdini'"),
        ((*PROVE, "--k", "0"), "'--k'"),
        (("bmc", "counter.py"), "Missing option '--depth'"),
    ],
)
def test_invalid_options_are_usage_errors(
    quorate: Quorate, engine: StubEngine, wrong: tuple[str, ...], expected: str
) -> None:
    result = quorate(*wrong)
    assert (result.exit_code, expected in result.stderr) == (2, True)


RAFT = ModelSpec("raft", (), None, {})


class RecordingMeter(ProgressMeter):
    def show_line(self, text: Callable[[], str]) -> None:
        self.text = text()


def test_progress_names_the_current_obligation() -> None:
    meter = RecordingMeter("it")
    make_proof_progress(RAFT, meter)(3, 120, BROKEN)
    assert meter.text == f"raft  3 of 120 obligations  00:00  {BROKEN}"


def test_progress_of_a_search_is_in_steps() -> None:
    assert format_bmc_progress(RAFT, Statistics(depth=4), 12).startswith("raft  3 of 12 steps  00:00")
    assert format_bmc_progress(RAFT, Statistics(), 12).startswith("raft  0 of 12 steps")


def bmc_result(protocol: Protocol, depth: int, **more: Any) -> checker.Result:
    """Return a result as `bmc` would: with a depth but no state counts."""
    found = check(protocol, exactly=True)
    none = {"distinct_states": 0, "generated_states": 0, "cut": {}, "warnings": (), "exhaustive": False}
    return replace(found, engine="symbolic", depth=depth, elapsed_seconds=0.5, **{**none, **more})


def test_bmc_without_a_violation_is_inconclusive(quorate, engine, snapshot):
    undecided = dict.fromkeys(("small", "not_seven"), Verdict.INCONCLUSIVE)
    entry = {"verdict": Verdict.INCONCLUSIVE, "reason": "no violation in 2 steps", "properties": undecided}
    calls = engine("bmc", lambda protocol: bmc_result(protocol, 3, **entry))
    result = quorate("bmc", "counter.py", "--depth", "2", "--property", "small", "-v")
    assert result.exit_code == 3
    assert result.stdout == snapshot
    assert (calls[0]["arguments"], calls[0]["properties"]) == ((2,), ("small",))
    assert quorate("bmc", "counter.py", "--depth", "2", "--allow-inconclusive").exit_code == 0


def test_a_violation_within_a_depth_has_its_counterexample(quorate: Quorate, folder: Path, engine: StubEngine) -> None:
    engine("bmc", lambda protocol: bmc_result(protocol, 6))
    result = quorate("bmc", "counter.py", "-p", "limit=6", "--depth", "9", "--trace", "it.json", "-v")
    assert result.exit_code == 1
    assert mentions(result.stdout, "small  after 6 steps", "6  go_up()", "\nsearched ", "5 steps")
    assert json.loads((folder / "it.json").read_text())["length"] == 6


def test_bmc_that_completed_no_depth_claims_no_coverage(quorate: Quorate, engine: StubEngine) -> None:
    engine("bmc", lambda protocol: bmc_result(protocol, 0))
    assert "\nsearched  no runs " in quorate("bmc", "counter.py", "--depth", "2", "-v").stdout
