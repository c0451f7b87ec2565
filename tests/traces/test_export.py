"""Trace exporters, checked with a real parser where one is available."""

from __future__ import annotations

import io
import json
import keyword
import re
from base64 import b64decode
from dataclasses import replace
from typing import Any
from xml.etree import ElementTree

import networkx as nx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.semantics import Outcome
from quorate.models.language import (
    Bag,
    Cluster,
    ModelError,
    Process,
    Protocol,
    action,
    cluster,
    durable,
    message,
    receive,
)
from quorate.traces import EXPORTERS, Trace, explained
from quorate.traces.explanation.message_flow import TrackedMessage
from quorate.traces.export.dot import quote
from quorate.traces.export.fold import MAX_DRAWN_STEPS
from quorate.traces.export.itf import sanitise_names
from quorate.traces.export.mermaid import escape
from quorate.traces.moments import Moment

from ..support.trace_files import ITF
from ..tiers import thin
from .toys import Callers, Faulty, Noted, Odd, Pings, Queued, Ticks, TwoLeaders, find, walk

PROTOCOLS: list[type[Protocol]] = [Faulty, Queued, Noted, Ticks, Odd]


@pytest.fixture(scope="module")
def violation() -> Trace:
    return explained(find(TwoLeaders()))


@thin(sample=28)
@pytest.mark.parametrize("form", [form for form in EXPORTERS if not form.startswith("history")])
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_export_is_deterministic(form: str, protocol: type[Protocol]) -> None:
    one, other = (EXPORTERS[form](walk(protocol(), 4, 12)) for _ in range(2))
    assert one == other
    assert one.endswith("\n")


@pytest.mark.parametrize("form", [form for form in EXPORTERS if not form.startswith("history")])
def test_a_step_that_failed_can_be_exported(form: str) -> None:
    trace = explained(find(Pings()))
    assert EXPORTERS[form](trace)
    assert EXPORTERS[form](replace(trace, moments=trace.moments[:1]))


def test_notebook_embeds_the_diagram_as_an_image(violation: Trace) -> None:
    image = ElementTree.fromstring(violation._repr_html_())
    assert image.get("alt") == f"{violation.name}: violated after 6 steps: one_leader"
    assert b64decode(image.get("src", "").partition("base64,")[2]).decode() == violation.export("svg")


def test_notebook_bundle_has_html_and_text(violation: Trace) -> None:
    shown = violation._repr_mimebundle_(include=None, exclude=None)
    assert shown == {"text/html": violation._repr_html_(), "text/plain": str(violation)}


def test_unknown_format_gets_a_suggestion(violation: Trace) -> None:
    with pytest.raises(ModelError, match=r"(?s)unknown-format.*mermiad.*mermaid"):
        violation.export("mermiad")


def test_text_shows_only_what_changed(violation: Trace) -> None:
    lines = EXPORTERS["text"](violation).splitlines()
    assert lines[:8] == [
        "   0  initial state",
        "   1  servers[0] stand(value=Value[0])",
        "        term       0 -> 1",
        "        voted_for  None -> servers[0]",
        "        log        [] -> [Entry(term=1, value=Value[0])]",
        "        role       FOLLOWER -> CANDIDATE",
        "        votes      gains servers[0]",
        "        sends Ask(term=1) to servers[1], servers[2]",
    ]
    assert "   3  servers[1] receives Ask(term=1) from servers[0]" in lines
    assert "        seen[servers[0]]  (False, 0) -> (True, 1)" in lines
    end = lines.index("violated after 6 steps: one_leader")
    assert lines[end + 1].startswith("  because (a.id == b.id or a.term != b.term) is false  (")
    assert lines[end + 2 :] == ["    a = servers[0] (term=1)", "    b = servers[1] (term=1)"]


def test_text_escapes_control_characters() -> None:
    text = EXPORTERS["text"](walk(Odd(), 1, 3))
    assert all(line.isprintable() for line in text.splitlines())
    assert "\\x07\\nend" in text


@pytest.mark.parametrize("name", ["text", "tests"])
def test_text_escapes_the_name_of_a_file(violation: Trace, name: str) -> None:
    why = tuple(replace(reason, file="red\x1b[31m\n.py") for reason in violation.why)
    text = EXPORTERS[name](replace(violation, why=why))
    assert "(red\\x1b[31m\\n.py:" in text


def test_text_describes_faults() -> None:
    text = "".join(EXPORTERS["text"](walk(Faulty(), seed, 20)) for seed in range(20))
    assert re.search(r"servers\[\d\] crashes", text)
    assert "the network partitions, isolating {servers[0]}" in text
    assert "the network heals" in text
    assert "the network loses Ask(term=1) from" in text
    assert "and a copy stays in flight" in text


@thin(sample=5)
@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.parametrize("seed", range(3))
def test_itf_matches_its_schema(protocol: type[Protocol], seed: int) -> None:
    data = json.loads(EXPORTERS["itf"](walk(protocol(), seed, 12)))
    ITF.validate(data)
    for state in data["states"]:
        assert set(state) == {*data["vars"], "#meta"}
        _check_itf({name: value for name, value in state.items() if name != "#meta" and "::" not in name})


def _check_itf(data: Any) -> None:
    """Reject constructs that the schema allows but ITF readers do not."""
    if isinstance(data, list):
        for item in data:
            _check_itf(item)
    elif isinstance(data, dict):
        assert not any(keyword.iskeyword(name) for name in data)
        if "tag" in data:
            assert set(data) == {"tag", "value"}
            assert isinstance(data["value"], dict)
            assert not keyword.iskeyword(data["tag"])
        for name in ("#set", "#map"):
            if name in data:
                assert data[name] == sorted(data[name], key=lambda item: json.dumps(item, sort_keys=True))
        for value in data.values():
            _check_itf(value)


def test_itf_records_the_action_taken(violation: Trace) -> None:
    states = json.loads(EXPORTERS["itf"](violation))["states"]
    assert [state["mbt::actionTaken"] for state in states][:4] == ["initial", "stand", "stand", "on_ask"]
    picks = states[1]["mbt::nondetPicks"]
    assert picks["value"] == {"tag": "Some", "value": {"v": "Value[0]"}}
    assert picks["process"] == {"tag": "Some", "value": {"v": "servers[0]"}}
    assert picks["message"] == {"tag": "Nothing", "value": {}}


def test_itf_values(violation: Trace) -> None:
    last = json.loads(EXPORTERS["itf"](violation))["states"][-1]
    servers = dict(last["servers"]["#map"])
    assert servers["servers[0]"]["term"] == {"#bigint": "1"}
    assert servers["servers[0]"]["voted_for"] == {"tag": "Some", "value": {"v": "servers[1]"}}
    assert servers["servers[2]"]["voted_for"] == {"tag": "Nothing", "value": {}}
    assert servers["servers[0]"]["votes"] == {"#set": ["servers[0]", "servers[1]"]}
    (message, copies), *_ = last["network"]["#map"]
    assert (message["src"], message["dst"], copies) == ("servers[0]", "servers[2]", {"#bigint": "1"})
    assert message["message"] == {"tag": "Ask", "value": {"term": {"#bigint": "1"}}}


@given(
    st.lists(st.sampled_from(["from", "class", "_x", "x", "f_x", "f__x", "é", "None", "tag", "#a", "a b"]), unique=True)
)
def test_itf_names_are_legal_and_distinct(names: list[str]) -> None:
    made = sanitise_names({name: i for i, name in enumerate(names)})
    assert list(made.values()) == list(range(len(names)))
    assert all(re.fullmatch("[A-Za-z][A-Za-z0-9_]*", name) and not keyword.iskeyword(name) for name in made)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_graphml_is_read_by_networkx(protocol: type[Protocol]) -> None:
    trace = walk(protocol(), 2, 12)
    for form, graph in (("graphml", trace.to_networkx(flat=True)), ("graphml-events", trace.causality())):
        text = io.BytesIO(EXPORTERS[form](trace).encode())
        again = nx.read_graphml(text, node_type=int, force_multigraph=True)
        assert list(again.nodes(data=True)) == list(graph.nodes(data=True))
        assert sorted(map(repr, again.edges(data=True))) == sorted(map(repr, graph.edges(data=True)))


STATEMENT = re.compile(
    r"    (participant p\d+ as [^;\n]+|(p\d+)(->>|-x|--\))(p\d+): [^;\n]+|Note over p\d+(,p\d+)?: [^;\n]+)"
)


def unescape(text: str) -> str:
    """Return the text that Mermaid would display."""
    return re.sub(r"#(\d+);", lambda found: chr(int(found[1])), text.replace("<br/>", "\n"))


@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.parametrize("seed", range(4))
def test_mermaid_has_one_statement_to_a_line(protocol: type[Protocol], seed: int) -> None:
    first, *lines = EXPORTERS["mermaid"](walk(protocol(), seed, 20)).splitlines()
    assert first == "sequenceDiagram"
    for line in lines:
        assert STATEMENT.fullmatch(re.sub(r"#\d+;", "", line)), line


@given(st.text(max_size=50))
def test_mermaid_escaping_round_trips(text: str) -> None:
    escaped = escape(text)
    rest = re.sub(r"#\d+;|<br/>", "", escaped)
    assert not set(rest) & set('#;%<>&"\\`{}\r\n')
    assert rest.isprintable()
    assert len(escaped.splitlines()) <= 1
    assert unescape(escaped) == re.sub("\r\n|[\n\r\v\f\x1c-\x1e\x85\u2028\u2029]", "\n", text)


def test_mermaid_draws_steps_messages_and_violation(violation: Trace) -> None:
    lines = [line.strip() for line in EXPORTERS["mermaid"](violation).splitlines()]
    assert lines[1:4] == [f"participant p{i} as servers[{i}]" for i in range(3)]
    sent = lines.index("p0->>p1: Ask(term=1)")
    assert lines[sent - 1].startswith("Note over p0: 1: stand(value=Value[0])<br/>term 0 -#62; 1<br/>")
    assert lines[sent + 1] == "p0--)p2: Ask(term=1) (not received)"
    assert any(line.startswith("Note over p1: 3: receives Ask(term=1) from servers[0]<br/>") for line in lines[sent:])
    assert lines[-1] == "Note over p0,p2: one_leader is violated<br/>(a.id == b.id or a.term != b.term) is false"


def test_disconnection_lists_lost_messages() -> None:
    trace = walk(Callers(), 0, 1)
    steps = [("call", 0), ("call", 0), ("start", 0), ("crash", 1)]
    moments = [trace.moments[0]]
    for name, number in steps:
        state = moments[-1].state
        possible = trace.system.successors(state) if state is not None else ()
        step, tried = next((s, t) for s, t in possible if s.name == name and s.process == trace.system.refs[number])
        assert isinstance(tried, Outcome)
        moments.append(Moment(step, tried.sent, tried.state))
    trace = replace(trace, moments=tuple(moments))
    assert EXPORTERS["text"](trace).splitlines()[-8:] == [
        "   3  callers[0] start()",
        "        disconnects, and loses Ring(loud=False) from callers[0] to callers[1]",
        "        disconnects, and loses Ring(loud=False) from callers[0] to callers[1]",
        "        sends Ring(loud=False) to callers[1]",
        "   4  callers[1] crashes",
        "        crash left  1 -> 0",
        "        disconnects, and loses Ring(loud=False) from callers[0] to callers[1]",
        "        sends Ring(loud=True) to callers[0]",
    ]
    drawn = EXPORTERS["mermaid"](trace)
    assert drawn.count("p0-xp1: Ring(loud=False) (lost in step 3)") == 2
    assert drawn.count("p0-xp1: Ring(loud=False) (lost in step 4)") == 1
    assert drawn.count("p1--)p0: Ring(loud=True) (not received)") == 1


def test_mermaid_draws_faults() -> None:
    drawn = "".join(EXPORTERS["mermaid"](walk(Faulty(), seed, 20)) for seed in range(20))
    assert re.search(r"p\d-xp\d: Ask\(term=1\) \(lost in step \d+\)", drawn)
    assert re.search(r"Note over p\d: \d+: crashes", drawn)
    assert re.search(r"Note over p0,p2: \d+: the network heals", drawn)


def test_disk_loss_is_distinguished_from_a_crash() -> None:
    traces = [walk(Queued(), seed, 20) for seed in range(10)]
    text, drawn = ("".join(map(EXPORTERS[form], traces)) for form in ("text", "mermaid"))
    assert re.search(r"servers\[\d\] restarts without its disk\n +lost_disk left +1 -> 0\n", text)
    assert re.search(r"Note over p\d: \d+: restarts without its disk", drawn)
    state = json.loads(EXPORTERS["itf"](traces[0]))["states"][0]
    assert [name for name in state if name.endswith(("left", "down", "sides"))] == [
        *("crashes_left", "down", "lost_disks_left", "partitions_left", "sides"),
    ]


def test_long_mermaid_diagram_is_elided() -> None:
    trace = walk(Noted(), 0, 3 * MAX_DRAWN_STEPS)
    lines = EXPORTERS["mermaid"](trace).splitlines()
    assert trace.length == 3 * MAX_DRAWN_STEPS
    assert sum("steps are left out" in line for line in lines) == 1
    assert f"… {2 * MAX_DRAWN_STEPS} steps are left out …" in "\n".join(lines)
    assert len(lines) < 3 * MAX_DRAWN_STEPS
    assert re.search(rf": {3 * MAX_DRAWN_STEPS}: ", "\n".join(lines))


@given(st.text(max_size=40))
def test_dot_strings_are_closed(text: str) -> None:
    quoted = quote(text)
    assert re.fullmatch(r'"([^"\\\n]|\\["\\n])*"', quoted)


def test_dot_draws_the_happens_before_graph(violation: Trace) -> None:
    lines = [line.strip() for line in EXPORTERS["dot"](violation).splitlines()]
    edges = {(int(a), int(b)) for line in lines for a, b in re.findall(r"^e(\d+) -> e(\d+) \[.*label", line)}
    sent = violation.causality().edges(data=True)
    assert edges == {(start, end) for start, end, about in sent if about["kind"] == "message"}
    assert any(line.startswith("e6 [") and "one_leader is violated" in line and "#c00000" in line for line in lines)
    assert lines[-1] == "}"
    assert sum(line.count("{") for line in lines) == sum(line.count("}") for line in lines)


def test_dot_rows_have_a_node_in_every_column(violation: Trace) -> None:
    rows = re.findall(r"rank=same; (.* -> .*) \[", EXPORTERS["dot"](violation))
    columns = {f"h{i}": i for i in range(3)}
    for name, group in re.findall(r"(\w+) \[group=g(\d)", EXPORTERS["dot"](violation)):
        columns[name] = int(group)
    assert len(rows) == violation.length
    assert all([columns[name] for name in row.split(" -> ")] == [0, 1, 2] for row in rows)


def test_long_dot_diagram_is_elided() -> None:
    text = EXPORTERS["dot"](walk(Noted(), 0, 3 * MAX_DRAWN_STEPS))
    events = set(map(int, re.findall(r"^  e(\d+) \[", text, re.MULTILINE)))
    assert events == {
        *range(1, MAX_DRAWN_STEPS // 2 + 1),
        *range(5 * MAX_DRAWN_STEPS // 2 + 1, 3 * MAX_DRAWN_STEPS + 1),
    }
    assert {int(n) for n in re.findall(r"e(\d+)\b", text)} == events
    assert f"… {2 * MAX_DRAWN_STEPS} steps are left out …" in text


@message
class Beat:
    pass


class Drummer(Process):
    is_up: bool = durable(False)

    @action
    def beat(self) -> None:
        self.broadcast(Beat())

    @receive
    def on_beat(self, m: Beat) -> None:
        self.is_up = not self.is_up


class Endless(Protocol):
    drummers: Cluster[Drummer] = cluster(2)
    network = Bag(copies=1, loses=True)


@pytest.mark.parametrize("form", ["script", "text", "html", "svg", "mermaid", "dot", "graphml-events"])
def test_no_export_scans_all_messages_at_each_step(form: str, monkeypatch: pytest.MonkeyPatch) -> None:
    reads = []

    def count_read(flight: TrackedMessage, name: str) -> object:
        reads.append(name)
        return object.__getattribute__(flight, name)

    def count_reads(steps: int) -> int:
        trace = walk(Endless(), 0, steps)
        assert trace.length == steps
        reads.clear()
        trace.export(form)
        return len(reads)

    monkeypatch.setattr(TrackedMessage, "__getattribute__", count_read, raising=False)
    assert count_reads(400) < 5 * count_reads(100)
