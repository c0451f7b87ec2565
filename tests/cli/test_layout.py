"""Output of `quorate layout`."""

from __future__ import annotations

import json
from typing import Any

import pytest
from jsonschema import Draft202012Validator

from ..support.command_line import Quorate, mentions

NATURAL = {"type": "integer", "minimum": 0}
FIELD: dict[str, Any] = {"name": {"type": "string"}, "bits": NATURAL, "cells": NATURAL, "kept": {"type": "string"}}
LINE = {"type": "object", "properties": FIELD, "required": list(FIELD), "additionalProperties": False}
PART: dict[str, Any] = {**FIELD, "count": NATURAL, "lines": {"type": "array", "items": LINE}}
SECTION = {"type": "object", "properties": PART, "required": list(PART), "additionalProperties": False}
KEYS: dict[str, Any] = {
    "schema": {"const": "quorate.layout/1"},
    "model": {"type": "string"},
    "parameters": {"type": "object", "additionalProperties": {"type": ["integer", "boolean", "string"]}},
    "words": {"type": "integer", "minimum": 1},
    "bits": NATURAL,
    "cells": NATURAL,
    "sections": {"type": "array", "items": SECTION, "minItems": 1},
}
SCHEMA = {"type": "object", "properties": KEYS, "required": list(KEYS), "additionalProperties": False}


def read(quorate: Quorate, *words: str) -> dict[str, Any]:
    result = quorate("layout", *words, "--format", "json")
    assert result.exit_code == 0
    data: dict[str, Any] = json.loads(result.stdout)
    Draft202012Validator(SCHEMA).validate(data)
    return data


def test_text_output(quorate, snapshot):
    result = quorate("layout", "counter.py")
    assert result.exit_code == 0
    assert result.stdout == snapshot


def test_each_field_has_a_row(quorate: Quorate) -> None:
    lines = [line.split() for line in quorate("layout", "raft").stdout.splitlines()]
    assert any(line[:2] == ["servers", "20"] and "3" in line[3:] for line in lines)
    assert ["term", "2", "1", "0..2"] in lines
    rows = {line[0]: " ".join(line[1:]) for line in lines if line}
    assert mentions(rows["votes"], "3 1 ", "set", 3)
    assert mentions(rows["network"], "32 4 ", 2, 15)
    assert mentions(rows["crash"], "0 2 ", 0, "Process")


@pytest.mark.parametrize("model", ["raft", "paxos", "paxos-sets", "peterson", "mutant:raft-forgets-log"])
def test_section_sizes_sum_to_the_total(quorate: Quorate, model: str) -> None:
    data = read(quorate, model)
    for unit in ("bits", "cells"):
        assert data[unit] == sum(section["count"] * section[unit] for section in data["sections"])
        for section in data["sections"]:
            assert not section["lines"] or section[unit] == sum(line[unit] for line in section["lines"])
    assert data["bits"] <= 64 * data["words"]


def test_layout_depends_on_parameters(quorate: Quorate) -> None:
    narrow, wide = read(quorate, "raft"), read(quorate, "raft", "-p", "terms=3", "-p", "servers=5")
    assert (wide["parameters"]["terms"], wide["parameters"]["servers"]) == (3, 5)
    assert [data["sections"][0]["count"] for data in (narrow, wide)] == [3, 5]
    assert wide["bits"] > narrow["bits"]


WIDE_MAP = """\
from typing import Annotated

from quorate.models.language import *


class Wide(Protocol):
    marks: Map[Annotated[int, Range(0, 4097)], Annotated[int, Range(0, 3)]] = shared(every(0))

    @action
    def mark(self) -> None:
        self.marks[0] = 1
"""


@pytest.mark.slow
def test_oversized_field_suggests_the_reference_engine(quorate: Quorate, tmp_path) -> None:
    (tmp_path / "wide.py").write_text(WIDE_MAP)
    result = quorate("layout", str(tmp_path / "wide.py"))
    assert result.exit_code == 2
    assert mentions(result.stderr, "wide.py:", "error[no-layout]", 4097, "marks", 4096, "--engine reference")


@pytest.mark.slow
def test_a_set_with_too_many_values_for_a_bit_set_has_a_layout(quorate: Quorate) -> None:
    assert quorate("layout", "voting", "-p", "ballots=2049").exit_code == 0


def test_layout_describes_the_queues_of_a_fifo(quorate: Quorate) -> None:
    [network] = [section for section in read(quorate, "zab")["sections"] if section["name"] == "network"]
    assert network["kept"].startswith("9 queues of 16 slots")
