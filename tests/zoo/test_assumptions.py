"""Assumptions on an unbounded network and in simulation, proofs, replay, trace validation and reports."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest

from quorate.checker import Answer, Verdict, bmc, check, prove, simulate
from quorate.checker.reporting import proof_text, result_json, text
from quorate.checker.semantics import System
from quorate.checker.strategies.exhaustive import Engine
from quorate.logs import follow
from quorate.models.language import Protocol, assume, ghost, history, invariant
from quorate.traces import Replay, replay, write

from ..language.errors import mentions, raises_code
from .assumptions import Hushed, Shifts, Sleepers, Watchful
from .properties import Node, Walk

ENGINES = pytest.mark.parametrize("engine", ["reference", "native"])


@ENGINES
def test_message_blocked_by_an_assumption_is_not_dead(engine: Engine) -> None:
    result = check(Shifts(), any_messages=True, go_on=True, engine=engine, exactly=True)
    assert result.any_messages
    assert result.properties == {"one_is_awake_at_most": Verdict.HOLDS, "one_is_never_woken": Verdict.VIOLATED}


def test_assumption_that_reads_the_network_forces_a_bounded_network() -> None:
    result = check(Hushed(), any_messages=True, engine="reference", exactly=True)
    assert "assumption one_call_at_a_time" in result.bounded


@ENGINES
def test_simulation_respects_assumptions(engine: Engine) -> None:
    assert simulate(Sleepers(), walks=50, engine=engine).violations
    assert not simulate(Watchful(), walks=50, engine=engine).violations


def test_results_name_their_assumptions() -> None:
    result, proof = (
        check(Watchful(), engine="reference", exactly=True),
        prove(Watchful(), ["one_is_never_woken"], jobs=1),
    )
    for summary in (result.reason, result.covered, proof_text.reason(proof)):
        assert mentions(summary, "in_turn", "stay_awake")
    for report in (
        text.report(result),
        text.report(bmc(Watchful(), 1)),
        proof_text.report(proof_text.ProofReport(proof)),
    ):
        assert re.search(r"(?m)^assum\w+ +stay_awake\b", report)
    assert result_json.as_data(result)["assumptions"] == ["in_turn", "stay_awake"]


class Nowhere(Walk):
    @assume
    def away(self) -> bool:
        return self.at != 0


@pytest.mark.parametrize("run", [check, lambda model: prove(model, ["known"], jobs=1)], ids=["check", "prove"])
def test_assumption_that_excludes_all_initial_states_is_a_model_error(run: Callable[[Protocol], object]) -> None:
    with raises_code("no-initial-state", "Nowhere", "away"):
        run(Nowhere())


class Home(Walk):
    @assume
    def stays(self) -> bool:
        return self.at == 0


def test_assumption_that_excludes_all_steps_is_inconclusive() -> None:
    result = check(Home(), engine="reference", exactly=True)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert mentions(result.reason, "assumption", "stays")


class Tracked(Walk):
    """The assumption holds after every step, but only if the history method runs."""

    seen: Node = ghost(0)

    @history
    def look(self, before: Tracked) -> None:
        self.seen = self.at

    @assume
    def is_seen(self) -> bool:
        return self.seen == self.at

    @invariant
    def off_five(self) -> bool:
        return self.at != 5


def test_a_proof_keeps_the_history_that_only_an_assumption_reads() -> None:
    assert prove(Tracked(), ["off_five"], unbounded=["last"], jobs=1).answer is Answer.NOT_INDUCTIVE


def test_replay_names_the_violated_assumption() -> None:
    (violation, *_) = check(Sleepers(), engine="reference", exactly=True).violations
    replayed = replay(write(violation.trace), System(Shifts()))
    assert (replayed.outcome, replayed.step) == (Replay.FIXED, 4)
    assert mentions(replayed.reason, "assumption", "in_turn")


class Short(Tracked):
    @assume
    def off_four(self) -> bool:
        return self.at != 4


def test_counterexample_to_induction_starts_within_the_assumptions() -> None:
    (failure,) = prove(Tracked(), ["off_five"], jobs=1).failures
    assert failure.trace is not None
    replayed = replay(write(failure.trace), System(Short()))
    assert replayed.step == 0
    assert mentions(replayed.reason, "assumption", "off_four")
    assert prove(Short(), ["off_five"], jobs=1).answer is Answer.PROVED


def test_log_that_violates_an_assumption_is_rejected(tmp_path: Path) -> None:
    lines = []
    for one, other in (("sleepers[0]", "sleepers[1]"), ("sleepers[1]", "sleepers[0]")):
        lines += [{"takes": one, "action": "call"}, {"receives": other, "from": one, "message": "Wake", "fields": {}}]
    log = tmp_path / "log.ndjson"
    log.write_text("\n".join(map(json.dumps, lines)))
    refusal = follow([str(log)], Shifts()).refusal
    assert (refusal.line, refusal.code, refusal.violated) == (4, "assumption", "in_turn")
