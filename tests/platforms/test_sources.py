"""Encodings, names and Python syntax do not change a result."""

import json
import os
import re
from pathlib import Path

import pytest

from quorate.checker.__main__ import main
from quorate.checker.frontend.caching.fingerprint import fingerprint_of
from quorate.checker.loading.importing import ModuleScope
from quorate.checker.loading.model import ModelSpec

ENGINES = ["reference", "native"]


def assert_violated(quorate, model, engine="reference"):
    result = quorate("check", model, "--engine", engine, "-p", "top=4", "--trace", "trace.json")
    assert result.exit_code == 1, result.output
    assert json.loads(Path("trace.json").read_text())["length"] == 3
    assert quorate("replay", "trace.json", "--model", model).exit_code == 1


@pytest.mark.parametrize(
    ("header", "encoding", "newline"),
    [("", "utf-8-sig", "\r\n"), ("# coding: latin-1\n# café\n", "latin-1", "\n"), ("# \f\u2028\n", "utf-8", "\r")],
)
def test_model_encodings(quorate, model, header, encoding, newline):
    model.write_text(header + model.read_text(), encoding, newline=newline)
    assert_violated(quorate, model)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_trace_and_configuration_encodings(quorate, model, encoding):
    assert_violated(quorate, model)
    Path("quorate.toml").write_text('[[check]]\nname = "relais-é"\nmodel = "relay.py"\n', "utf-8")
    for name, command in {
        "quorate.toml": ["config"],
        "trace.json": ["export", "trace.json", "--model", model, "--format", "json"],
    }.items():
        expected = quorate(*command).stdout
        Path(name).write_text(Path(name).read_text("utf-8"), encoding, newline="\r\n")
        result = quorate(*command)
        assert (result.exit_code, result.stdout) == (0, expected)


@pytest.mark.parametrize("name", ["relay.v2.py", ".relay.py", "my relay (1).py", "v1.2/relay.py", "pack/relay.v2.py"])
def test_file_names(quorate, model, name):
    if "/" in name:
        Path(name).parent.mkdir()
        Path(name).with_name("__init__.py").touch()
    assert_violated(quorate, model.rename(name))


@pytest.mark.parametrize("engine", ENGINES)
def test_non_ascii_identifiers(quorate, model, engine):
    names = r"\b(Node|nodes|node|seen|start|peer|on_token|Token|hops|following|Relay|small)\b"
    model.write_text(re.sub(names, r"ü\1_节点_नाम", model.read_text()), "utf-8")
    assert_violated(quorate, model, engine)
    assert quorate("bmc", model, "--depth", 3).exit_code == 1


@pytest.mark.parametrize("engine", ENGINES)
def test_deferred_annotations(quorate, model, engine):
    model.write_text(model.read_text().replace("from __future__ import annotations", ""))
    assert_violated(quorate, model, engine)
    model.write_text(model.read_text().replace("q.durable(False)", "False"))
    assert "error[plain-default]" in quorate("check", model).stderr


DEFERRED = """\
from typing import Annotated
from quorate.models.language import *

class Base(Protocol):
    count: Count = shared(0)

    def step(self) -> int:
        return 1

    def next_count(self) -> int:
        return self.count + self.step()

    @action
    def advance(self) -> None:
        self.count = self.next_count() % 4

    @invariant
    def is_small(self) -> bool:
        return self.count != 3

class Model(Base):
    width: int = 2

    def next_count(self) -> int:
        return self.count + self.width

Count = Annotated[int, Range(0, 3)]
"""


def test_deferred_annotations_are_no_method_that_a_subclass_overrides(quorate):
    Path("counter.py").write_text(DEFERRED)
    result = quorate("check", "counter.py:Model", "--exactly", "--strict")
    assert result.exit_code == 0, result.output
    assert "annotate" not in result.output
    Path("counter.py").write_text(DEFERRED.replace("Range(0, 3)", "Range(0, 1)"))
    assert "becomes 2" in quorate("check", "counter.py:Model", "--exactly").output


@pytest.mark.parametrize(
    ("header", "hint"),
    [
        ("from __future__ import annotations", "Annotated[int]"),
        ("", "Annotated[int]"),
        ("type Bad = Annotated[int]", "Bad"),
    ],
    ids=["quoted", "deferred", "alias"],
)
def test_a_malformed_annotation_is_a_model_error(quorate, header, hint):
    Path("counter.py").write_text(f"{header}\n{DEFERRED.replace('count: Count', f'count: {hint}')}")
    result = quorate("check", "counter.py:Model")
    assert result.exit_code == 2, result.output
    assert "Annotated[...] should be used with at least two arguments" in result.stderr


@pytest.mark.parametrize("header", ["", "from __future__ import annotations\n"], ids=["deferred", "quoted"])
def test_an_undefined_name_in_a_signature_is_a_model_error(quorate, header):
    Path("counter.py").write_text(header + DEFERRED.replace("def advance(self)", "def advance(self, by: Cont)"))
    result = quorate("check", "counter.py:Model")
    assert result.exit_code == 2, result.output
    assert "error[unknown-name]" in result.stderr


@pytest.mark.parametrize("header", ["", "from __future__ import annotations\n"], ids=["deferred", "quoted"])
def test_a_model_with_records_can_be_cached(model, header):
    model.write_text(f"{header}{DEFERRED}\n@record\nclass Entry:\n    count: Count\n\nModel.entry_class = Entry\n")
    with ModuleScope().activate():
        assert fingerprint_of(type(ModelSpec(f"{model}:Model", (), None, {}).protocol())) is not None


SHADOWED = """\
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range(0, 1)]

@record
class Request:
    level: Level

class Model(Protocol):
    {own}
    is_high: bool = shared(False)

    @action
    def put(self, given: {hint}) -> None:
        self.is_high = {level} == 2

    @invariant
    def is_low(self) -> bool:
        return not self.is_high

{later}
"""
WIDER = "Level = Annotated[int, Range(0, 2)]"


@pytest.mark.parametrize("header", ["", "from __future__ import annotations\n"], ids=["deferred", "quoted"])
@pytest.mark.parametrize(
    "parts",
    [
        {"own": "", "hint": "Request", "level": "given.level", "later": WIDER},
        {"own": f"type {WIDER}", "hint": "Level", "level": "given", "later": ""},
    ],
    ids=["bound again", "in the class"],
)
def test_an_annotation_has_the_last_and_innermost_meaning_of_a_name(quorate, header, parts):
    Path("shadowed.py").write_text(header + SHADOWED.format(**parts))
    result = quorate("check", "shadowed.py", "--exactly", "--engine", "reference")
    assert result.exit_code == 1, result.output


@pytest.mark.parametrize("engine", ENGINES)
def test_type_aliases(quorate, model, engine):
    text = model.read_text().replace("Count = Annotated[int", "type Count = Annotated[Same[int]")
    text = text.replace("q.Ref[Node]", "Peer").replace("seen: Count", "seen: Maybe[Count]")
    text = re.sub(r": (Token|int|q.Cluster\[Node\])", r": Same[\1]", text)
    model.write_text(f"{text}type Same[T] = T\ntype Maybe[T] = Same[T] | None\ntype Peer = q.Ref['Node']\n")
    assert_violated(quorate, model, engine)


def test_a_recursive_alias_is_a_model_error(quorate, model):
    model.write_text(model.read_text() + "type Count = tuple[Count, bool] | None\n")
    result = quorate("check", model)
    assert (result.exit_code, "error[no-domain]" in result.stderr) == (2, True)


def test_a_system_without_fork_is_a_usage_error(monkeypatch, capsys):
    monkeypatch.delattr(os, "fork")
    with pytest.raises(SystemExit) as raised:
        main()
    assert raised.value.code == 2
    assert "error[unsupported-system]" in capsys.readouterr().err
