"""Whole numbers and truncation mean the same in traces, logs and the replies of nodes."""

import json

import pytest

from quorate.checker.semantics.json_input import parse_number
from quorate.checker.semantics.node_faults import FAULTS
from quorate.checker.semantics.node_protocol import parse_offer, parse_reply
from quorate.logs import Verdict, follow
from quorate.models.language import ModelError
from quorate.traces.stored.document import load

from ..logs.toys import Talk

LOOKS = '{"looks": "speakers[0]", "fields": {"times": %s}}'
VALUE = json.dumps({"a": [-1.5e-30, True, False, None, {}], "é\n😀": {"b": 'x"\\'}}, indent=1)


@pytest.fixture
def follow_text(tmp_path):
    def run(text):
        (tmp_path / "it.log").write_text(text)
        return follow([str(tmp_path / "it.log")], Talk())

    return run


@pytest.mark.parametrize(
    ("text", "value"), [("1.0", 1), ("-2e1", -20), ("9007199254740993.0", 2**53 + 1), ("1.5", 1.5)]
)
def test_a_whole_number_is_an_exact_integer(text, value):
    assert repr(parse_number(text)) == repr(value)


@pytest.mark.parametrize("ending", ["", "\n", " \n"])
@pytest.mark.parametrize(("number", "verdict"), [("0.0", Verdict.ACCEPTED), ("1e0", Verdict.REFUSED)])
def test_a_log_may_have_whole_floats(follow_text, ending, number, verdict):
    assert follow_text(LOOKS % number + ending).verdict is verdict


@pytest.mark.parametrize("number", ["0.5", "1e999", "false"])
def test_a_log_may_have_nothing_else_for_an_integer(follow_text, number):
    with pytest.raises(ModelError, match="found"):
        follow_text(LOOKS % number)


def test_a_reply_may_have_whole_floats_and_its_messages_keep_them():
    fault = next(iter(FAULTS))
    members = {"slots": 100.0, "recovery": 5.0, "chances": {fault: 2.0}, "fields": {}}
    line = json.dumps({**members, "sent": [{"to": 1.0, "body": 1.0}]}).encode()
    offer, reply = parse_offer(line, []), parse_reply(line, 2)
    assert repr((offer.slots, offer.recovery, reply.chances, reply.sent)) == repr((100, 5, {fault: 2}, ((1, "1.0"),)))


@pytest.mark.parametrize("ending", ["", "\n", "\0\0"])
def test_every_start_of_a_value_is_truncated(ending):
    for length in range(1, len(VALUE)):
        with pytest.raises(ModelError, match="truncated"):
            load(VALUE[:length] + ending)


@pytest.mark.parametrize(
    "text", ["```json\n{}\n```", "{} and more", "oops", '{"a": 1 x', '{"a": nope', '["\\q', "[1,]"]
)
def test_no_other_error_is_called_truncation(follow_text, text):
    with pytest.raises(ModelError) as raised:
        load(text)
    assert "truncated" not in str(raised.value)
    with pytest.raises(ModelError, match="invalid JSON"):
        follow_text(f"{LOOKS % 0}\n{text}")
