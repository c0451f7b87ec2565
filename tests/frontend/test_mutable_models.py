"""Whole searches of models with lists, sets and dicts: state counts, symmetry, traces and logs."""

import json
from importlib import import_module
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.cli.failures import report_failure
from quorate.checker.frontend import ModelErrors, compile_model
from quorate.checker.semantics import StepFailed, System
from quorate.models.language import ModelError
from quorate.models.raft import Raft
from quorate.traces.stored.values import decode, encode

from ..codegen.lower.harness import load
from ..support.everyday import source_of
from ..tiers import thin

GOSSIP = """\
require(len(log) < 2)
log.append(len(progress))
self.broadcast(Batch(log.copy()))
--- module
@message
class Batch:
    items: Annotated[list[Small], AtMost(2)]
--- process
@receive
def on_batch(self, m: Batch, sender: Ref[Node]) -> None:
    progress[sender] = m.items.pop()
    voters.add(sender)
    role = "leader"
"""


def counts(protocol, **options):
    result = check(protocol, exactly=True, **options)
    return result.verdict.value, result.distinct_states, result.generated_states, result.depth


@thin(sample=1)
@pytest.mark.parametrize(
    ("parameters", "options"),
    [
        ({"servers": 2, "terms": 1}, {"engine": "reference"}),
        ({"servers": 2, "entries": 2, "requests": 2, "batch": 2, "crashes": 1}, {"engine": "native", "symmetry": True}),
    ],
    ids=["reference", "native"],
)
def test_raft_has_the_same_states_in_both_styles(parameters, options, monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).parents[2])
    everyday = import_module("benchmarks.cases.counterparts.everyday_raft").EverydayRaft
    expected = counts(Raft(**parameters), **options)
    assert expected[0] == "holds"
    assert counts(everyday(**parameters), **options) == expected


@pytest.mark.parametrize("symmetry", [False, True])
def test_engines_count_the_same_states(symmetry, tmp_path):
    model = load(tmp_path, source_of(GOSSIP)).Model
    assert not compile_model(model).asymmetric
    options = {"symmetry": symmetry, "never": "any(len(n.voters) > 1 for n in self.nodes)"}
    assert counts(model(), engine="native", **options) == counts(model(), engine="reference", **options)


def test_steps_share_no_objects(tmp_path):
    system = System(load(tmp_path, source_of(GOSSIP)).Model())
    ((_, first),) = system.initial()
    before = repr(first.state)
    (_, sent), _ = system.successors(first.state)
    received = [outcome.state for step, outcome in system.successors(sent.state) if step.envelope]
    assert repr(first.state) == before
    assert [fields[0] for fields in sent.state.processes] == [(1, 0), (1,)]
    assert [envelope.message.items for envelope in sent.sent] == [(1, 0)]
    assert [dict(state.processes[1][2]) for state in received] == [{system.refs[0]: 0, system.refs[1]: None}]


@pytest.mark.parametrize(
    ("name", "data"),
    [("acks", {"1": 2}), ("hints", {"true": None}), ("nested", {"true": {"0": 1}}), ("role", "follower")],
)
def test_traces_show_only_the_keys_of_a_dict(name, data, tmp_path):
    shape = System(load(tmp_path, source_of(f"{name} = {name}\n")).Model()).shape.shapes["nodes"]
    (field,), (value,) = shape.fields, shape.initial
    assert json.loads(json.dumps(encode(field.domain, value))) == data
    assert decode(field.domain, data, "") == value


def test_endless_loop_is_a_model_error_at_its_line(tmp_path):
    system = System(load(tmp_path, source_of("while not flag:\n    pass\n")).Model())
    ((_, first),) = system.initial()
    with pytest.raises(StepFailed) as failed:
        list(system.successors(first.state))
    assert failed.value.cause.code == "unbounded-loop"
    assert failed.value.cause.place.source().strip().startswith("while")


def test_every_error_is_printed_with_its_fix(tmp_path, capsys):
    with pytest.raises(ModelErrors) as raised:
        compile_model(load(tmp_path, source_of("".join(f"print({n})\n" for n in range(9)))).Model)
    report_failure(raised.value, False)
    printed = capsys.readouterr().err
    assert printed.count("error[outside-subset]") == printed.count("   instead ") == 9


def test_string_parameter_is_rejected(tmp_path):
    model = load(tmp_path, source_of('pass\n--- protocol\nmode: Literal["a", "b"] = "a"\n')).Model
    with pytest.raises(ModelError) as raised:
        model()
    assert raised.value.code == "parameter-domain"
