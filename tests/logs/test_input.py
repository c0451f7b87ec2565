"""Encodings, limits, live logs and fuzzing of the log readers."""

import gzip
import io
import json
import os
import signal
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.checker.cli.follow_json import as_json
from quorate.checker.cli.follow_text import report
from quorate.logs import Looks, Reader, Verdict, follow
from quorate.logs.lines import MAX_LINE, read_lines
from quorate.logs.stream import MAX_NESTING
from quorate.models.language import ModelError
from quorate.models.raft import Raft
from quorate.models.raft.etcd import EtcdRaft

from ..tiers import thin
from .toys import SPEAKER, Talk

GOOD, BAD = (json.dumps({"looks": "speakers[0]", "fields": {"times": times}}) for times in (0, 1))
TEXT = f"{GOOD}\n{GOOD}\n{BAD}\n"
PACKED = gzip.compress(TEXT.encode(), mtime=0)
ENCODINGS = {
    "bom": TEXT.encode("utf-8-sig"),
    "concatenated-boms": b"".join(line.encode("utf-8-sig") for line in TEXT.splitlines(keepends=True)),
    "utf-16": TEXT.encode("utf-16"),
    "crlf": TEXT.replace("\n", "\r\n").encode(),
    "cr": TEXT.replace("\n", "\r").encode(),
    "no-final-newline": TEXT.strip().encode(),
    "gzip": PACKED,
    "gzip-members": gzip.compress(TEXT[:9].encode("utf-8-sig")) + gzip.compress(TEXT[9:].encode()) + b"\0\0",
}


def nested(depth):
    return f'{GOOD[:-1]}, "extra": {"[" * (depth - 1)}{"]" * (depth - 1)}}}\n'.encode()


@pytest.fixture(scope="module")
def write(tmp_path_factory):
    path = tmp_path_factory.mktemp("input") / "test.log"

    def write(data):
        path.write_bytes(data)
        return [str(path)]

    return write


@pytest.mark.parametrize("name", ENCODINGS)
def test_encodings_give_the_same_result_from_file_and_stdin(write, monkeypatch, name):
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(ENCODINGS[name])))
    for logs in (write(ENCODINGS[name]), ["-"]):
        refusal = follow(logs, Talk()).refusal
        assert (refusal.line, refusal.text) == (3, BAD)


def test_lines_survive_chunk_boundaries(write):
    lines = [f"{'é' * length}\n" for length in range(0, 90_000, 7001)]
    assert list(read_lines(*write(gzip.compress("".join(lines).encode()) * 2))) == lines * 2


@pytest.mark.parametrize(
    ("data", "code"),
    [
        pytest.param(PACKED[:10] + b"\xff" * 30, "unreadable-log", id="corrupt-gzip"),
        pytest.param(gzip.compress(f"{GOOD}\n".encode())[:-4], "unreadable-log", id="truncated-gzip"),
        pytest.param(b"\xe9\n", "unreadable-log", id="latin-1"),
        pytest.param(gzip.compress(b" " * (MAX_LINE // 8)) * 9, "bad-log", id="long-line"),
        pytest.param(nested(MAX_NESTING + 1), "bad-log", id="deep"),
        pytest.param(nested(100_000), "bad-log", id="very-deep"),
        pytest.param(f"{GOOD}\n{GOOD}{BAD}".encode(), "bad-log", id="joined-last-lines"),
        pytest.param(f"{GOOD}\n{BAD.replace(',', '')}".encode(), "bad-log", id="malformed-last-line"),
    ],
)
def test_unreadable_input_is_an_error(write, data, code):
    with pytest.raises(ModelError) as error:
        follow(write(data), Talk())
    assert error.value.code == code


def test_nesting_up_to_the_limit_is_accepted(write):
    assert follow(write(nested(MAX_NESTING)), Talk()).verdict is Verdict.ACCEPTED


@pytest.mark.parametrize(
    ("data", "verdict"),
    [
        (b"0\nnull\n0\n", Verdict.ACCEPTED),
        (b"0\nnull\n0\n1\n", Verdict.REFUSED),
        (b"0\nnull\n0\n1", Verdict.REFUSED),
        (b"0\nnull\nnull\n0\n", Verdict.INCONCLUSIVE),
    ],
)
def test_interrupted_live_run_validates_its_backlog(write, data, verdict):
    def read(times):
        if times is None:
            signal.raise_signal(signal.SIGINT)
        yield Looks(SPEAKER, {"times": times or 0})

    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        result = follow(write(data), Talk(), Reader(read), grows=True)
    finally:
        restored = signal.signal(signal.SIGINT, previous)
    assert (result.verdict, result.interrupted) == (verdict, verdict is Verdict.INCONCLUSIVE)
    assert restored is signal.default_int_handler


def test_live_pipe_is_drained_without_blocking(monkeypatch):
    output, source = os.pipe()
    live = True
    with open(output) as stdin, open(source, "wb", buffering=0) as writer:
        monkeypatch.setattr("sys.stdin", stdin)
        lines = read_lines("-", lambda: live)
        assert next(lines) is None
        writer.write(b"one\ntwo")
        live = False
        assert list(lines) == ["one\n", "two"]


ELECTION = [
    {"begins": "servers[0]", "fields": {"term": 1, "commit": 0, "log": [{"term": 1, "value": "Value[0]"}]}},
    {"saves": "servers[1]"},
    {"takes": "servers[0]", "action": "timeout"},
    {"receives": "servers[1]", "from": "servers[0]", "message": "RequestVote", "fields": {"term": 2}},
    {"sent": "servers[1]", "to": "servers[0]", "message": "Vote", "fields": {"granted": True}},
    {"receives": "servers[0]", "from": "servers[1]", "message": "Vote", "fields": {}},
    {"takes": "servers[0]", "action": "client_request", "arguments": {"value": "Value[7]"}},
    {"crashes": "servers[1]"},
    {"looks": "servers[0]", "fields": {"role": "LEADER", "votes": [], "log": {"size": 2}}},
]
ETCD = gzip.decompress((Path(__file__).parent / "etcd/own/confchange_v1_add_single.ndjson.gz").read_bytes())
SAMPLES = {Raft: json.dumps(ELECTION), EtcdRaft: json.dumps(list(map(json.loads, ETCD.splitlines())))}
ATOMS = [None, True, -1, 0, 1, 3, 2**62, 10**30, 1.5, float("nan"), "", "0", "2", "\ud800", "servers[2]", "servers[9]"]
VALUES = st.sampled_from(ATOMS) | st.recursive(
    st.sampled_from(ATOMS),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.sampled_from(["size", "term", "\ud800"]), inner),
    max_leaves=3,
)


def slots(value):
    """Yield each container in a JSON value with each of its keys."""
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield value, key
        yield from slots(value[key])


def assert_result_or_input_error(logs, protocol):
    try:
        result = follow(logs, protocol)
        output = report(result) + as_json(result)
    except ModelError as error:
        output = str(error)
    assert logs[0].encode() in output.encode()


@thin(sample=1)
@pytest.mark.parametrize("model", SAMPLES)
@settings(max_examples=40, derandomize=True, deadline=None)
@given(edits=st.lists(st.tuples(st.integers(0, 10_000), VALUES), min_size=1, max_size=2))
def test_mutated_json_never_causes_an_internal_error(write, model, edits):
    lines = json.loads(SAMPLES[model])
    targets = list(slots(lines))
    for index, value in edits:
        container, key = targets[index % len(targets)]
        container[key] = value
    assert_result_or_input_error(write("\n".join(map(json.dumps, lines)).encode()), model())


@settings(max_examples=60, derandomize=True, deadline=None)
@given(name=st.sampled_from(list(ENCODINGS)), start=st.integers(0, 160), cut=st.integers(0, 9), noise=st.binary())
def test_mutated_bytes_never_cause_an_internal_error(write, name, start, cut, noise):
    assert_result_or_input_error(write(ENCODINGS[name][:start] + noise + ENCODINGS[name][start + cut :]), Talk())
