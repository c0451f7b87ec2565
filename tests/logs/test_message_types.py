"""Retained messages, message subclasses and union fields."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from quorate.checker.semantics import Kind
from quorate.logs import Followed, Verdict, follow
from quorate.models.language import ModelError, Protocol

from ..zoo.networks import HeardAgain, LeftThere
from ..zoo.unions import Annexed

Line = dict[str, Any]

SPEAKS = {"takes": "speakers[0]", "action": "speak", "arguments": {"twice": False}}
HEARS = {"receives": "listeners[0]", "from": "speakers[0]", "message": "Word", "fields": {"number": 1}}
ANNEXES = {"takes": "traders[0]", "action": "annex", "arguments": {"halts": False}}


def validate(folder: Path, protocol: Protocol, *lines: Line) -> Followed:
    log = folder / "log.ndjson"
    log.write_text("".join(f"{json.dumps(line)}\n" for line in lines))
    return follow([str(log)], protocol, properties=False)  # Zoo models violate their invariants on purpose.


def annex(note: str, **fields: int) -> Line:
    values = {"note": {"type": note, "fields": fields}}
    return {"receives": "traders[1]", "from": "traders[0]", "message": "Annex", "fields": values}


@pytest.mark.parametrize(("model", "first"), [(LeftThere, Kind.RECEIVE), (HeardAgain, Kind.DUPLICATE)])
def test_trace_marks_duplicates_unless_the_handler_keeps_the_message(
    tmp_path: Path, model: type[Protocol], first: Kind
) -> None:
    result = validate(tmp_path, model(), SPEAKS, HEARS, HEARS, {**HEARS, "fields": {"number": 2}})
    assert (result.verdict, result.observations) == (Verdict.REFUSED, 3)
    assert result.trace is not None
    assert [moment.step.kind for moment in result.trace.moments[1:]] == [Kind.ACTION, first, Kind.RECEIVE]


@pytest.mark.parametrize(
    ("line", "verdict"),
    [
        pytest.param(annex("Call", round=1), Verdict.ACCEPTED, id="as sent"),
        pytest.param(annex("Halt"), Verdict.REFUSED, id="another class"),
        pytest.param(annex("Call", round=700), Verdict.REFUSED, id="beyond the bound"),
        pytest.param({**annex("Halt"), "message": "Offer", "fields": {}}, Verdict.REFUSED, id="as its base"),
    ],
)
def test_message_and_union_classes_must_match_exactly(tmp_path: Path, line: Line, verdict: Verdict) -> None:
    assert validate(tmp_path, Annexed(), ANNEXES, line).verdict is verdict


def test_class_outside_the_union_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(ModelError, match=r"bad-log.*/fields/note/type"):
        validate(tmp_path, Annexed(), ANNEXES, annex("Vote"))
