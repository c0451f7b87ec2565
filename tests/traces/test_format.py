"""Round trips of trace files and errors for invalid ones."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.semantics import System
from quorate.models.language import ModelError, Protocol
from quorate.traces import Trace, TraceError, explained, read, read_header, write
from quorate.traces.stored import document

from ..examples import examples
from .toys import Faulty, Noted, Odd, OneVote, Queued, Remembering, Ticks, TwoLeaders, find, walk

PROTOCOLS: list[type[Protocol]] = [Faulty, Queued, Noted, Remembering, Ticks, Odd]


@pytest.fixture(scope="module")
def violation() -> Trace:
    return explained(find(TwoLeaders()))


@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.parametrize("seed", range(5))
def test_steps_round_trip(protocol: type[Protocol], seed: int) -> None:
    trace = walk(protocol(), seed, 25)
    again = read(write(trace), trace.system)
    assert [(m.step, m.state) for m in again.moments] == [(m.step, m.state) for m in trace.moments]
    assert [sorted(map(repr, m.sent)) for m in again.moments] == [sorted(map(repr, m.sent)) for m in trace.moments]
    assert write(again) == write(trace)


def test_any_whole_number_may_be_written_as_a_float(violation: Trace) -> None:
    data = json.loads(write(violation))
    assert type(read_header(json.dumps(data | {"length": float(data["length"])})).length) is int


def test_a_definition_has_a_limit_on_its_parts(violation: Trace) -> None:
    data = json.loads(write(violation)) | {"definition": {"scheme": 2, "parts": 5001 * [["own", "", "", ""]]}}
    with pytest.raises(TraceError, match="more than 5,000 parts"):
        read_header(json.dumps(data))


def test_a_parameter_may_be_written_as_a_whole_float(violation: Trace) -> None:
    data = json.loads(write(violation))
    written = data | {"parameters": {name: float(value) for name, value in data["parameters"].items()}}
    assert data["parameters"]
    assert repr(read_header(json.dumps(written)).parameters) == repr(data["parameters"])


def test_violation_round_trips(violation: Trace) -> None:
    again = read(write(violation), violation.system)
    assert (again.kind, again.violated, again.why) == ("invariant", "one_leader", violation.why)
    assert again.why[0].bindings


def test_output_is_independent_of_the_hash_seed(violation: Trace, tmp_path: Path) -> None:
    script = "import sys; from tests_traces_toys import *; from quorate.traces import write\n"
    script += "sys.stdout.write(write(walk(Remembering(), 3, 20)))"
    (tmp_path / "tests_traces_toys.py").write_text((Path(__file__).parent / "toys.py").read_text())
    runs = {_output(script, tmp_path, hash_seed) for hash_seed in "123"}
    assert len(runs) == 1
    assert len(json.loads(runs.pop())["steps"][-1]["state"]["ever_sent"]) > 3


def _output(script: str, folder: Path, hash_seed: str) -> str:
    environment = {**os.environ, "PYTHONHASHSEED": hash_seed}
    done = subprocess.run(
        [sys.executable, "-c", script], cwd=folder, env=environment, capture_output=True, text=True, check=True
    )
    return done.stdout


def test_file_layout(violation: Trace) -> None:
    data = json.loads(write(violation))
    assert data["schema"] == "quorate.trace/1"
    assert data["parameters"] == {"servers": 3, "terms": 1, "values": 1, "crashes": 0}
    assert data["model"]["class"] == "TwoLeaders"
    first = data["steps"][1]
    assert (first["kind"], first["action"], first["process"]) == ("action", "stand", "servers[0]")
    assert first["arguments"] == {"value": "Value[0]"}
    assert first["sent"][0] == {"src": "servers[0]", "dst": "servers[1]", "type": "Ask", "fields": {"term": 1}}
    assert first["state"]["processes"]["servers[0]"]["voted_for"] == "servers[0]"
    assert first["state"]["network"]["messages"] == first["sent"]
    assert data["steps"][-1]["message"]["type"] == "Grant"


def test_the_header_is_read_without_a_model(violation: Trace, tmp_path: Path) -> None:
    path = tmp_path / "trace.json"
    path.write_text(write(violation))
    header = read_header(path)
    assert (header.name, header.kind, header.violated, header.length) == ("TwoLeaders", "invariant", "one_leader", 6)
    assert header.model == header.module + ":TwoLeaders"
    assert header.parameters["servers"] == 3


def test_bundled_schema_is_valid() -> None:
    document.load_validator().check_schema(document.load_validator().schema)


def test_importing_traces_is_cheap() -> None:
    script = "import sys, quorate.traces; print([m for m in ('networkx', 'jsonschema', 'numpy') if m in sys.modules])"
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


def read_invalid(text: str, system: System) -> TraceError:
    with pytest.raises(TraceError) as caught:
        read(text, system)
    assert isinstance(caught.value, ModelError)
    assert caught.value.code == "bad-trace"
    assert str(caught.value).count("\n") <= 2
    return caught.value


Path_ = tuple[str | int, ...]

EDITS = [
    (("schema",), "quorate.trace/3", "/schema"),
    (("schema",), 7, "/schema"),
    (("kind",), "weather", "/kind"),
    (("parameters", "servers"), 4, "/parameters/servers"),
    (("parameters", "colour"), 4, "/parameters/colour"),
    (("length",), 9, "/length"),
    (("steps", 2, "kind"), "dance", "/steps/2/kind"),
    (("steps", 2, "number"), 3, "/steps/2/number"),
    (("steps", 2, "extra"), 3, "/steps/2"),
    (("steps", 2, "action"), "sit", "/steps/2/action"),
    (("steps", 2, "process"), "servers[7]", "/steps/2/process"),
    (("steps", 2, "arguments"), {}, "/steps/2/arguments"),
    (("steps", 2, "message"), None, ""),
    (("steps", 3, "message"), None, "/steps/3/message"),
    (("steps", 3, "message", "type"), "Shout", "/steps/3/message/type"),
    (("steps", 3, "message", "fields", "term"), 5, "/steps/3/message/fields/term"),
    (("steps", 3, "process"), "servers[2]", "/steps/3/process"),
    (("steps", 3, "state", "processes", "servers[0]", "role"), "KING", "/steps/3/state/processes/servers[0]/role"),
    (("steps", 3, "state", "shared"), {}, "/steps/3/state/shared"),
    (("steps", 3, "state", "network", "kind"), "fifo", "/steps/3/state/network/kind"),
    (("steps", 3, "state", "faults"), [], "/steps/3/state/faults"),
    (("steps", 3, "state"), None, "/steps/3/state"),
    (("why", 0, "line"), -1, "/why/0/line"),
]


@pytest.mark.parametrize(("path", "value", "at"), EDITS)
def test_corrupt_value_is_located(violation: Trace, path: Path_, value: Any, at: str, snapshot) -> None:
    data = json.loads(write(violation))
    place = data
    for part in path[:-1]:
        place = place[part]
    if place.get(path[-1]) == value:
        read(json.dumps(data), violation.system)
        return
    place[path[-1]] = value
    error = read_invalid(json.dumps(data), violation.system)
    assert error.at == at
    assert error.problem == snapshot


def test_excess_message_copies_are_rejected(violation: Trace) -> None:
    data = json.loads(write(violation))
    messages = data["steps"][1]["state"]["network"]["messages"]
    messages.append(messages[0])
    assert read_invalid(json.dumps(data), violation.system).at == "/steps/1/state/network"


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("", "not JSON: line 1, column 1: Expecting value (the file is empty)"),
        ("[1, 2]", "expected an object with the member schema, found [1, 2]"),
        ("null", "expected an object with the member schema, found null"),
        ("{}", 'not a quorate trace: expected "quorate.trace/1", found null'),
        ('{"vars": [], "states": []}', "this is a trace in ITF, which cannot be read back"),
        ('{"schema": NaN}', "not JSON: NaN is not a JSON value"),
        ('{"schema": "a", "schema": "b"}', 'not JSON: an object has two members named "schema"'),
        ("[" * 100_000, "nested too deeply to be a trace"),
        ('{"schema": ' + "9" * 5000 + "}", "not JSON: Exceeds the limit"),
        ('{"schema": "\\ud800"}', "not JSON: 'utf-8' codec can't encode"),
        ("<xml/>", "not JSON: line 1, column 1: Expecting value"),
    ],
)
def test_non_trace_input_is_rejected(text: str, problem: str) -> None:
    error = read_invalid(text, System(TwoLeaders()))
    assert problem in error.problem


def test_error_names_the_file(tmp_path: Path) -> None:
    path = tmp_path / "broken.json"
    path.write_bytes(b"\xff{}")
    with pytest.raises(TraceError) as caught:
        read(path, System(TwoLeaders()))
    assert str(caught.value) == f"error[bad-trace]: {path}: invalid UTF-8: byte 0 is 0xff"


def test_error_names_the_file_and_pointer(violation: Trace, tmp_path: Path) -> None:
    path = tmp_path / "edited.json"
    path.write_text(write(violation).replace('"FOLLOWER"', '"KING"', 1))
    with pytest.raises(TraceError) as caught:
        read(path, violation.system)
    assert caught.value.what.startswith(
        f"{path}: at /steps/0/state/processes/servers[0]/role: expected one of FOLLOWER"
    )


def test_oversized_file_is_rejected(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(document, "MAX_FILE_BYTES", 2**20)
    path = tmp_path / "huge.json"
    path.write_text(" " * (2**20 + 1))
    with pytest.raises(TraceError, match=r"1 MiB"):
        read_header(path)


@pytest.fixture(scope="module")
def short() -> Trace:
    return explained(find(OneVote(servers=2)))


@given(st.data())
@examples(100)
def test_truncated_file_is_rejected(short: Trace, data: st.DataObject) -> None:
    text = write(short).rstrip()
    read_invalid(text[: data.draw(st.integers(0, len(text) - 1))], short.system)


@given(st.data())
@examples(200)
def test_flipped_bytes_are_read_or_rejected(short: Trace, data: st.DataObject) -> None:
    content = bytearray(write(short).encode())
    for _ in range(data.draw(st.integers(1, 3))):
        content[data.draw(st.integers(0, len(content) - 1))] ^= data.draw(st.integers(1, 255))
    text = content.decode(errors="surrogateescape")
    try:
        again = read(text, short.system)
    except TraceError:
        pass
    else:
        assert write(read(write(again), short.system)) == write(again)


LEAVES: st.SearchStrategy[Any] = (
    st.none()
    | st.booleans()
    | st.integers(-9, 9)
    | st.sampled_from(["", "x", "servers[0]", "\0"])
    | st.just([])
    | st.just({})
)


@given(st.data())
@examples(200)
def test_arbitrary_edit_is_read_or_rejected(short: Trace, data: st.DataObject) -> None:
    content = json.loads(write(short))
    place: Any = content
    while True:
        part = data.draw(st.sampled_from(list(place) if isinstance(place, dict) else list(range(len(place)))))
        inner = place[part]
        if not isinstance(inner, dict | list) or not inner or data.draw(st.integers(0, 5)) == 0:
            break
        place = inner
    if data.draw(st.booleans()):
        place[part] = data.draw(LEAVES)
    else:
        del place[part]
    with contextlib.suppress(TraceError):
        read(json.dumps(content), short.system)


def test_truth_values_are_restored_only_if_the_model_gives_the_same_reasons(violation):
    text = write(violation)
    files = text, text.replace("a.id == b.id", "a.id != b.id"), text.replace("one_leader", "removed")
    assert [read(file, violation.system).why[0].value for file in files] == [False, None, None]
