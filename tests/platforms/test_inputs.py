"""Oversized and damaged input gives a usage error, never an internal one."""

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.semantics import domains
from quorate.checker.workflows.ci.values import KEYS
from quorate.traces.stored.document import load_validator
from quorate.traces.stored.inputs import MAX_NESTING, walk

CONFIG = '[[check]]\nname = "relay"\nmodel = "relay.py"\n'
SCALARS = st.one_of(
    st.sampled_from(
        [True, -1, 0, 1, 0.0, 1.0, 10**9, 10**400, "", "\0", "x" * 300, "x" * 300 + ".py", "/", ".:a", "nodes[9]"]
    ),
    st.text(max_size=4),
)
NAMES = st.sampled_from(["top", "nodes", "self", "fields", "type", ""])
VALUES = st.recursive(SCALARS, lambda x: st.lists(x, max_size=2) | st.dictionaries(NAMES, x, max_size=2), max_leaves=3)


@pytest.fixture
def trace(quorate, model):
    assert quorate("check", model, "--engine", "reference", "--trace", "trace.json").exit_code == 1
    return Path("trace.json").read_text()


def assert_limit(result):
    assert (result.exit_code, "error[input-limit]" in result.stderr) == (2, True), result.output


@pytest.mark.parametrize(("name", "parameter"), [("relay.py", "nodes"), ("relay.py", "top"), ("voting", "acceptors")])
def test_huge_parameters(quorate, name, parameter):
    assert_limit(quorate("check", name, "-p", f"{parameter}={10**9}"))


@pytest.mark.parametrize("bound", ["top" + "+0" * 5000, "top" + " " * 2**22], ids=["expression", "file"])
def test_huge_models(quorate, model, bound):
    model.write_text(model.read_text().replace('"top"', repr(bound)))
    assert_limit(quorate("check", model, "--engine", "reference"))


@pytest.mark.parametrize("words", ["x" * 300 + ".py", "x" * 300 + "/a.py", "relay.py -p self=1"], ids=len)
def test_impossible_names(quorate, words):
    assert quorate("check", *words.split()).exit_code == 2


def test_a_parameter_with_too_many_digits_is_told_the_limit(quorate):
    result = quorate("check", "relay.py", "-p", f"top={10**18}")
    assert (result.exit_code, "at most 18 digits" in result.stderr) == (2, True)


@pytest.mark.parametrize("terms", [400, 1500, 5000])
def test_deep_expressions(quorate, model, terms):
    total = "+".join(["self.top"] * terms)
    for expression in (f"{total} < 0", f"{total}\n< 0", "not " * terms * 2 + "True"):
        assert_limit(quorate("check", model, "--never", expression))
    model.write_text(model.read_text().replace("n > 1", f"n > {total}"))
    assert quorate("check", model).exit_code == 2


HUGE = {
    "array": "time = " + "[" * 5000 + "]" * 5000,
    "table": "time = " + "{a=" * 70 + "1" + "}" * 70,
    "key": "a." * 300_000 + "a = 1",
    "header": "[" + '"=".' * 200_000 + "a]",
    "decimal": "time = " + "9" * 5000,
    "hexadecimal": "time = 0x" + "f" * 5000,
}


@pytest.mark.parametrize("kind", HUGE)
def test_huge_configurations(quorate, kind):
    Path("quorate.toml").write_text(CONFIG + HUGE[kind])
    assert_limit(quorate("config"))


@pytest.mark.parametrize("depth", [MAX_NESTING - 5, MAX_NESTING, 900])
def test_deep_traces(quorate, model, trace, depth):
    data = json.loads(trace)
    data["steps"][-1]["message"]["fields"]["hops"] = "HERE"
    Path("trace.json").write_text(json.dumps(data).replace('"HERE"', "[" * depth + "]" * depth))
    result = quorate("export", "trace.json", "--model", model, "--format", "itf")
    assert (result.exit_code, f"{MAX_NESTING} levels" in result.stderr) == (2, depth >= MAX_NESTING)


def test_a_duplicate_key_in_a_large_object_is_named(quorate):
    Path("trace.json").write_text("{" + "".join(f'"k{n}":0,' for n in range(100_000)) + '"k99999":0}')
    result = quorate("replay", "trace.json")
    assert (result.exit_code, "k99999" in result.stderr) == (2, True)


def containers(inner):
    return st.one_of(
        st.builds(domains.OptionalDomain, inner),
        st.builds(domains.SetDomain, inner),
        st.builds(domains.MapDomain, inner, inner),
        st.builds(domains.TupleDomain, st.tuples(inner, inner)),
        st.builds(domains.SequenceDomain, inner, st.integers(0, 3), st.none()),
    ).filter(lambda domain: domain.cardinality < 500)


@given(st.recursive(st.integers(-1, 3).map(lambda hi: domains.IntDomain(1, hi, None)), containers, max_leaves=4))
def test_cardinality_agrees_with_enumeration(domain):
    assert domain.cardinality == len(list(domain.values()))


def damage(draw, text):
    """Return the encoded text, sometimes with a few bytes replaced."""
    content = text.encode()
    if draw(st.integers(0, 5)) < 5:
        return content
    at = draw(st.integers(0, len(content)))
    return content[:at] + draw(st.binary(max_size=3)) + content[at + draw(st.sampled_from([0, 1, len(content)])) :]


@given(data=st.data())
def test_fuzzed_traces(quorate, model, trace, data):
    document = json.loads(trace)
    values = list(walk(document))
    slots = [(each, key) for each in values if isinstance(each, dict) for key in each]
    slots += [(each, index) for each in values if isinstance(each, list) for index in range(len(each))]
    parent, key = slots[data.draw(st.sampled_from(range(len(slots))))]
    parent[key] = data.draw(st.sampled_from([..., None]) | VALUES | st.sampled_from(list(walk(json.loads(trace)))))
    if parent[key] is ...:
        del parent[key]
    content = damage(data.draw, json.dumps(document))
    Path("trace.json").write_bytes(content)
    command = data.draw(st.sampled_from([["replay"], ["export", "--format", "html"], ["export", "--format", "itf"]]))
    result = quorate(*command, "trace.json", "--model", model, "--traceback")
    assert result.exit_code in right_statuses(command[0], content, json.loads(trace)), result.output
    if result.exit_code == 2:
        assert "error[" in result.stderr or "stale" in result.stdout
    elif command == ["replay"]:
        assert ("fixed", "reproduced")[result.exit_code] in result.stdout


def right_statuses(command, content, original):
    """Return the exit statuses that a damaged copy of a violation's trace may give."""
    try:
        document = json.loads(content)
    except ValueError:
        return {2}
    if not load_validator().is_valid(document):
        return {2}
    undamaged = 1 if command == "replay" else 0
    if json.dumps(document, sort_keys=True) == json.dumps(original, sort_keys=True):
        return {undamaged}
    # The model still has its bug, so only other steps can count as fixed.
    return {undamaged, 2} if document["steps"] == original["steps"] else {0, undamaged, 2}


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{toml(key)} = {toml(item)}" for key, item in value.items()) + "}"
    return f"[{', '.join(map(toml, value))}]" if isinstance(value, list) else json.dumps(value, ensure_ascii=False)


@given(data=st.data())
def test_fuzzed_configurations(quorate, data):
    values = VALUES.map(toml) | st.sampled_from(["inf", "nan", "1979-05-27", "07:32:00"])
    changes = data.draw(st.dictionaries(st.sampled_from(sorted(KEYS)), values, min_size=1, max_size=2))
    table = {"name": '"relay"', "model": '"relay.py"', **changes}
    text = "[[check]]\n" + "".join(f"{key} = {value}\n" for key, value in table.items())
    Path("quorate.toml").write_bytes(damage(data.draw, text))
    result = quorate("config", "--traceback")
    assert result.exit_code in (0, 2), result.output
