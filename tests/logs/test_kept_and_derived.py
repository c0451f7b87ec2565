"""Logs of models whose messages stay once they are received, derive from others, or hold a union."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from quorate.logs import Followed, Verdict, follow
from quorate.models.language import ModelError, Protocol
from quorate.models.semantics import Kind

from ..zoo.networks import HeardAgain, LeftThere
from ..zoo.unions import Annexed

Line = dict[str, Any]

SPEAKS = {"takes": "speakers[0]", "action": "speak", "arguments": {"twice": False}}
HEARS = {"receives": "listeners[0]", "from": "speakers[0]", "message": "Word", "fields": {"number": 1}}
ANNEXES = {"takes": "traders[0]", "action": "annex", "arguments": {"halts": False}}


def followed(folder: Path, protocol: Protocol, *lines: Line) -> Followed:
    log = folder / "log.ndjson"
    log.write_text("".join(f"{json.dumps(line)}\n" for line in lines))
    return follow([str(log)], protocol)


def annex(note: str, **fields: int) -> Line:
    told = {"note": {"type": note, "fields": fields}}
    return {"receives": "traders[1]", "from": "traders[0]", "message": "Annex", "fields": told}


@pytest.mark.parametrize(("model", "first"), [(LeftThere, Kind.RECEIVE), (HeardAgain, Kind.DUPLICATE)])
def test_a_kept_message_is_received_again_without_a_copy(tmp_path: Path, model: type[Protocol], first: Kind) -> None:
    found = followed(tmp_path, model(), SPEAKS, HEARS, HEARS, {**HEARS, "fields": {"number": 2}})
    assert (found.verdict, found.observations) == (Verdict.REFUSED, 3)
    assert found.trace is not None
    assert [moment.step.kind for moment in found.trace.moments[1:]] == [Kind.ACTION, first, Kind.RECEIVE]


@pytest.mark.parametrize(
    ("line", "verdict"),
    [
        pytest.param(annex("Call", round=1), Verdict.ACCEPTED, id="as sent"),
        pytest.param(annex("Halt"), Verdict.REFUSED, id="another class"),
        pytest.param(annex("Call", round=700), Verdict.REFUSED, id="beyond the bound"),
        pytest.param({**annex("Halt"), "message": "Offer", "fields": {}}, Verdict.REFUSED, id="as its base"),
    ],
)
def test_a_message_is_known_by_its_class_and_that_in_its_union(tmp_path: Path, line: Line, verdict: Verdict) -> None:
    assert followed(tmp_path, Annexed(), ANNEXES, line).verdict is verdict


def test_a_class_outside_the_union_cannot_be_read(tmp_path: Path) -> None:
    with pytest.raises(ModelError, match="a Call or a Halt"):
        followed(tmp_path, Annexed(), ANNEXES, annex("Vote"))
