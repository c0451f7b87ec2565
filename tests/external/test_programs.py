"""Node programs that break the line protocol, and the processes that they leave."""

import json
import signal
import subprocess
import sys
import time
from contextlib import closing
from importlib import resources

import pytest
from jsonschema import Draft202012Validator

from quorate.checker import Executable, Limits, StopReason, Verdict, check, check_for, with_node
from quorate.checker.nodes import program
from quorate.checker.semantics.node_protocol import BadReply, parse_offer, parse_reply
from quorate.models.language import ModelError
from quorate.models.raft.external import ExternalRaft

from ..support.external_nodes import is_running
from ..tiers import thin
from .nodes import ALWAYS_YES, ELECTION, RAFT, RETURN, VERSION_1, Election, command, election, function

START = '[{"input":"start","node":0,"nodes":2}]'
PRINT = "print(json.dumps(reply(json.loads(line))), flush=True)"
ON_ASK = 'elif kind == "Ask":'


def on_ask(statement):
    return ON_ASK, f"{ON_ASK}\n            {statement}"


def error_of(protocol):
    with pytest.raises(ModelError) as raised:
        check(protocol, threads=1, exactly=True)
    return raised.value


def program_of(tmp_path, *edits):
    return with_node(Election, command(tmp_path / "node.py", ELECTION, *edits))()


@pytest.mark.parametrize(
    ("statement", "code"),
    [
        ("answer = []", "stray-output"),
        ('del answer["sent"]', "bad-reply"),
        ('answer["fields"] = {"Won": won}', "bad-reply"),
        ('answer["fields"]["won"] = 1', "bad-reply"),
        ('answer["hidden"] = float("nan")', "bad-reply"),
        ('answer["hidden"] = {1, 2}', "bad-reply"),
        ('answer["sent"] = [{"to": 0}]', "bad-reply"),
        ('answer["sent"] = [{"to": 0, "body": json.loads("[" * 40 + "]" * 40)}]', "bad-reply"),
        ('answer["sent"] = [{"to": 0, "body": chr(0xD800)}]', "bad-reply"),
        ('answer["sent"] = [{"to": 0, "body": 0, "unsynced": 1}]', "bad-reply"),
        ('answer["sent"] = [{"to": 0, "body": {"type": "(reset)"}}]', "bad-reply"),
        ('answer["sent"] = [{"to": 0, "body": 0}] * 1001', "oversized-reply"),
        ('answer["sent"] = [{"to": 2, "body": 0}]', "unknown-receiver"),
        ('answer["sent"] = [{"to": -1, "body": 0}]', "unknown-receiver"),
        ('answer["sent"] = [{"to": True, "body": 0}]', "unknown-receiver"),
    ],
)
@pytest.mark.parametrize("inputs", [1, 3])
def test_a_bad_reply_is_an_error_with_its_request_and_a_fix(statement, code, inputs):
    error = error_of(election((RETURN, f"    if len(history) >= {inputs}: {statement}\n{RETURN}")))
    assert error.code == code
    assert len(json.loads(error.because.splitlines()[-1])) >= inputs
    assert error.instead


@pytest.mark.parametrize(
    ("member", "code"),
    [('"version": 3', "node-version"), ('"inputs": ["typo"]', "bad-reply"), ('"resume": 1', "bad-reply")],
)
def test_a_bad_opt_in_is_an_error(member, code):
    assert error_of(election((RETURN, f"    return {{**answer, {member}}}"))).code == code


@thin(sample=3)
@pytest.mark.parametrize(
    ("edit", "code"),
    [
        pytest.param(on_ask('print("got a request")'), "stray-output", id="log-line"),
        pytest.param(on_ask('print(json.dumps({"level": "info"}))'), "stray-output", id="json-log"),
        pytest.param((PRINT, f"{PRINT}; {PRINT}"), None, id="two-replies"),
        pytest.param((PRINT, 'print("{", flush=True)'), "bad-reply", id="malformed"),
        pytest.param((PRINT, 'sys.stdout.buffer.write(b"{\\xff\\n"); sys.stdout.flush()'), "bad-reply", id="not-utf8"),
        pytest.param(on_ask('while True: sys.stdout.write("x" * 65536)'), "oversized-reply", id="endless-line"),
        pytest.param(("import json, sys", "import no_such_library"), "node-start", id="does-not-start"),
    ],
)
def test_a_program_that_breaks_the_protocol_is_an_error(tmp_path, edit, code):
    error = error_of(program_of(tmp_path, edit))
    assert error.code in ([code] if code else ["stray-output", "nondeterministic-node", "incomplete-key"])
    assert '"input":"start"' in error.because


def test_silence_is_an_error(tmp_path, monkeypatch):
    monkeypatch.setattr(program, "REPLY_SECONDS", 0.2)
    with closing(Executable(command(tmp_path / "n.py", ELECTION, on_ask("sys.stdin.read()"))).connect()) as node:
        node.ask([START])
        request = START[:-1] + ',{"input":"receive","from":1,"body":{"type":"Ask"}}]'
        with pytest.raises(ModelError) as raised:
            node.ask([request])
    assert raised.value.code == "node-silent"
    assert request in raised.value.because


@pytest.mark.parametrize("name", ["no-such-program-anywhere", "./missing", "./text.txt"])
def test_a_command_that_cannot_run_is_an_error(tmp_path, name):
    (tmp_path / "text.txt").write_text("not a program")
    assert error_of(with_node(Election, Executable(name, tmp_path))()).code == "node-command"


@pytest.mark.parametrize("text", ["", "  ", "python 'node.py", "a\0b"])
def test_a_command_must_have_words(text):
    with pytest.raises(ModelError) as raised:
        Executable(text)
    assert raised.value.code == "node-command"


def test_a_command_does_not_pass_through_a_shell(tmp_path):
    echo = (RETURN, f'    answer["hidden"] = sys.argv[1:]\n{RETURN}')
    node = Executable(f"{command(tmp_path / 'n.py', ELECTION, echo)} $HOME '*' > out ; `id`", tmp_path)
    with closing(node.connect()) as connection:
        assert json.loads(connection.ask([START])[0])["hidden"] == ["$HOME", "*", ">", "out", ";", "`id`"]
    assert not (tmp_path / "out").exists()


def test_full_pipes_block_neither_side(tmp_path):
    chatty = (RETURN, f'    print("log" * 30_000, file=sys.stderr); answer["hidden"] = "x" * 100_000\n{RETURN}')
    with closing(Executable(command(tmp_path / "n.py", ELECTION, chatty)).connect()) as node:
        assert len(node.ask([START + " " * 100_000] * 5)) == 5


@thin(sample=1)
@pytest.mark.parametrize("ending", ['sys.exit("out of votes")', 'print("out of votes", file=sys.stderr); sys.exit(0)'])
def test_an_exit_is_a_violation_with_the_standard_error(tmp_path, ending):
    violation = check(program_of(tmp_path, on_ask(ending)), threads=1, exactly=True).violation
    assert (violation.kind, violation.length) == ("assertion", 2)
    assert "out of votes" in violation.trace.export("json")


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def with_child(pids, then=""):
    """Return an edit that makes the node start a child and a daemon, and append all IDs to a file."""
    start = f"""import json, os, signal, sys
if not (child := os.fork()):
    signal.pause()
if sys.platform == "linux":
    if not (middle := os.fork()):
        os.setsid()
        if not (daemon := os.fork()):
            signal.pause()
        with open({str(pids)!r}, "a") as file:
            file.write(f"{{daemon}} ")
        os._exit(0)
    os.waitpid(middle, 0)
with open({str(pids)!r}, "a") as file:
    file.write(f"{{os.getpid()}} {{child}} ")
{then}"""
    return "import json, sys", start


@thin(sample=1)
@pytest.mark.parametrize("threads", [1, 2])
def test_no_process_outlives_a_check(tmp_path, threads):
    result = check(program_of(tmp_path, with_child(tmp_path / "pids")), threads=threads, exactly=True)
    assert result.verdict is Verdict.HOLDS
    wait_until(lambda: not any(is_running(int(pid)) for pid in (tmp_path / "pids").read_text().split()))


@thin(sample=1)
@pytest.mark.parametrize(("stop", "status"), [(signal.SIGINT, 130), (signal.SIGKILL, -signal.SIGKILL)])
def test_a_hanging_node_ends_with_the_command(tmp_path, stop, status, request):
    before = signal.signal(signal.SIGINT, signal.default_int_handler)  # background jobs inherit SIG_IGN
    request.addfinalizer(lambda: signal.signal(signal.SIGINT, before))
    pids = tmp_path / "pids"
    node = command(tmp_path / "node.py", ELECTION, with_child(pids, "signal.pause()"))
    arguments = [sys.executable, "-m", "quorate.checker", "check", "raft.external", "--node", node]
    with subprocess.Popen(arguments, cwd=tmp_path, stdout=subprocess.DEVNULL) as process:
        wait_until(lambda: pids.exists() and pids.read_text())
        process.send_signal(stop)
    assert process.returncode == status
    wait_until(lambda: not any(is_running(int(pid)) for pid in pids.read_text().split()))


@pytest.mark.parametrize("version", [1, 2])
def test_requests_and_replies_match_the_schema(version):
    schema = json.loads(resources.files("quorate.checker.nodes").joinpath(f"node-{version}.json").read_text())
    Draft202012Validator.check_schema(schema)
    request, reply, fields = (
        Draft202012Validator({"$defs": schema["$defs"], "$ref": f"#/$defs/{name}"})
        for name in ("request", "reply", "raft_fields")
    )
    plain, slots, seen = function(RAFT, *VERSION_1[: 2 * (version == 1)]), {}, []

    def node(inputs):
        history = [*(slots[inputs[0]["slot"]] if inputs[0]["input"] == "resume" else inputs[:1]), *inputs[1:]]
        slots[inputs[0].get("slot", 0)] = history
        seen.append((inputs, {**plain(history), "resume": True, "version": version}))
        return seen[-1][1]

    check(with_node(ExternalRaft, node)(), never="any(node.commit for node in self.nodes)", threads=1, exactly=True)
    for inputs, answer in {
        (inputs[0]["input"], inputs[-1]["input"]): (inputs, answer) for inputs, answer in seen
    }.values():
        request.validate(inputs)
        reply.validate(answer)
        fields.validate(answer["fields"])
    assert {inputs[0]["input"] for inputs, _ in seen} == {"start", "resume"}
    assert not request.is_valid([{"input": "timeout"}])


def message(**members):
    return {"to": 0, "body": 1, **members}


@pytest.mark.parametrize(
    "members",
    [
        *({"sent": [message(unsynced=True)] * count} for count in (12, 13)),
        *({"sent": [message()] * count} for count in (1000, 1001)),
        {"sent": [message(body={"type": "(reset)"})]},
        {"sent": [message(unsynced=1)]},
        *({"inputs": each} for each in (False, None, True, "disconnect", ["disconnect"])),
    ],
)
def test_the_schema_accepts_the_replies_that_the_code_does(members):
    line = json.dumps(answer := {"sent": [], "fields": {}, **members}).encode()
    try:
        parse_reply(line, 1), parse_offer(line, ["disconnect"])
    except BadReply:
        assert not validator("reply").is_valid(answer)
    else:
        validator("reply").validate(answer)


@pytest.mark.parametrize("name", ["request", "disconnect"])
def test_the_schema_requires_the_members_of_an_input_only_for_raft(name):
    assert not validator("raft_input").is_valid({"input": name})
    validator("request").validate([*json.loads(START), {"input": name}])


def validator(name):
    schema = json.loads(resources.files("quorate.checker.nodes").joinpath("node-2.json").read_text())
    return Draft202012Validator({"$defs": schema["$defs"], "$ref": f"#/$defs/{name}"})


@pytest.mark.parametrize(
    ("name", "valid", "invalid"),
    [
        ("error", {"error": "no such input", "instead": "upgrade"}, {"error": 3}),
        ("wait", {"input": "wait", "milliseconds": 50}, {"input": "wait"}),
        ("disturb", {"input": "disturb-next", "fault": "reset", "at": 2}, {"input": "disturb-next", "fault": "fire"}),
        ("invoke", {"input": "invoke", "operation": 1, "request": {"type": "Read"}}, {"input": "invoke"}),
        ("answers", [{"operation": 1, "outcome": "answered", "value": 2}], [{"operation": 1, "outcome": "lost"}]),
    ],
)
def test_the_schema_has_the_documented_additions(name, valid, invalid):
    assert (validator(name).is_valid(valid), validator(name).is_valid(invalid)) == (True, False)


def test_an_unsynced_mark_keeps_the_order_of_a_connection():
    sent = [message(body=1), message(body=2, unsynced=True), message(body=3), message(to=1, body=4)]
    line = json.dumps({"sent": sent, "fields": {}}).encode()
    ordered = parse_reply(line, 2, is_fifo=True)
    assert (ordered.sent, ordered.unsynced) == (((0, "1"), (0, "2"), (0, "3"), (1, "4")), ((0, "1"), (0, "2")))
    assert parse_reply(line, 2).unsynced == ((0, "2"),)


def test_blank_lines_a_byte_order_mark_and_whole_floats_are_accepted(tmp_path):
    odd = 'sys.stdout.buffer.write(b"\\xef\\xbb\\xbf" + json.dumps(reply(json.loads(line))).encode() + b"\\r\\n\\r\\n")'
    floats = ('"to": 1 - me', '"to": 1.0 - me'), ('"hidden"', '"version": 1.0, "hidden"')
    assert check(program_of(tmp_path, (PRINT, f"{odd}; sys.stdout.flush()"), *floats), threads=1, exactly=True)


@thin(sample=1)
@pytest.mark.parametrize("threads", [1, 2])
@pytest.mark.parametrize("delay", ["sys.stdin.read()", "while True: print(flush=True)"])
def test_the_time_limit_holds_while_a_reply_is_awaited(tmp_path, threads, delay):
    result = check(program_of(tmp_path, on_ask(delay)), limits=Limits(seconds=1), threads=threads, exactly=True)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)


def test_endless_messages_end_the_search_but_not_the_walks():
    pings = 'elif type(kind) is int:\n            sent = [{"to": 1 - me, "body": {"type": kind + 1}}]\n        '
    result = check_for(election(('{"type": "Ask"}', '{"type": 0}'), (ON_ASK, pings + ON_ASK)), threads=1)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.STATES)
    assert "ever new messages" in result.reason
    assert "all the walks and rounds found no violation" in result.reason


@pytest.mark.parametrize("member", ["TEXT: 1", '"a": {TEXT: 1}', '"a": {"type": "A", "fields": {TEXT: 1}}'])
def test_the_names_in_a_message_stay_text(member):
    body = '{"type": "Ask", ' + member.replace("TEXT", r'"\x1b[31m\n"') + "}"
    text = check(election(ALWAYS_YES, ('{"type": "Ask"}', body)), threads=1, exactly=True).violation.trace.export(
        "text"
    )
    assert r"\x1b[31m\n" in text
    assert "\x1b" not in text
