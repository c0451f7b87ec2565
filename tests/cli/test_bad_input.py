"""Bad input: one clear message, exit status 2, no traceback."""

from __future__ import annotations

import errno
import json
import os
import sys
from pathlib import Path

import pytest
from click.testing import Result

from ..support.command_line import Quorate, mentions


def usage_error(result: Result) -> str:
    """Assert that a command failed cleanly with status 2, and return its message."""
    assert (result.exit_code, result.stdout) == (2, "")
    assert "Traceback" not in result.stderr
    return result.stderr


@pytest.mark.parametrize(
    ("model", "code", "names"),
    [
        ("petersen", "unknown-model", "petersen peterson"),
        ("zzz", "unknown-model", "zzz"),
        ("toys:ToyPaxo", "unknown-model", "ToyPaxos ToyRaft"),
        ("toys", "several-models", "toys:ToyPaxos toys:ToyRaft"),
        ("several.py", "several-models", "several.py:Left several.py:Right"),
        ("several.py:Lift", "unknown-model", "Lift Left"),
        ("countre.py", "unknown-model", "countre.py counter.py"),
        ("./counter", "unknown-model", "counter.py"),
        ("nowhere/x.py", "unknown-model", "nowhere/x.py"),
        ("./", "unknown-model", "."),
        ("./notes.txt", "unknown-model", "notes.txt .py"),
        ("empty.py", "unknown-model", "empty.py Protocol"),
        ("json:Decoder", "unknown-model", "Decoder"),
        ("__main__:X", "unknown-model", "__main__:X"),
        ("", "unknown-model", ""),
        ("raft:", "unknown-model", "raft: raft"),
        ("no.such.module:X", "unknown-model", "no.such.module:X"),
    ],
)
def test_unknown_or_ambiguous_model_is_rejected(quorate, folder, model, code, names, snapshot):
    (folder / "empty.py").write_text("")
    (folder / "notes.txt").write_text("")
    message = usage_error(quorate("check", model))
    assert mentions(message, f"error[{code}]", *names.split())
    assert message == snapshot


def test_syntax_error_is_located(quorate: Quorate, folder: Path) -> None:
    (folder / "broken.py").write_text("import os\n\ndef step(\n")
    assert mentions(
        usage_error(quorate("check", "broken.py")), "broken.py:3:9: error[syntax]", "3 | def step(\n      |         ^\n"
    )


@pytest.mark.parametrize("content", [b"x = '\xff'\n", b"x = 1\0\n"])
def test_binary_file_is_a_syntax_error(quorate: Quorate, folder: Path, content: bytes) -> None:
    (folder / "binary.py").write_bytes(content)
    assert "error[syntax]: " in usage_error(quorate("check", "binary.py"))


def test_exception_during_import_is_located(quorate: Quorate, folder: Path) -> None:
    (folder / "raising.py").write_text("import os\n\n\n\ndef whole(number):\n    return {}[number]\n\n\nwhole(0)\n")
    message = usage_error(quorate("check", "raising.py"))
    assert mentions(message, "raising.py:6:12: error[failed-import]", "KeyError: 0", "|            ^^^^^^^^^^\n")
    assert "quorate_file_raising" not in sys.modules


def test_sys_exit_during_import_is_an_error(quorate: Quorate, folder: Path) -> None:
    (folder / "leaving.py").write_text("import sys\nsys.exit(0)\n")
    assert mentions(
        usage_error(quorate("check", "leaving.py")), "leaving.py:2:1: error[failed-import]", "SystemExit: 0"
    )


def test_missing_import_is_located(quorate: Quorate, folder: Path) -> None:
    (folder / "importing.py").write_text("from quorate.models import nothing_like_it\n")
    message = usage_error(quorate("check", "importing.py"))
    assert mentions(message, "importing.py:1:1: error[failed-import]", "ImportError")


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ("Range,", "Ragne,", "Range"),
        (" action,", "", "from quorate.models.language import action"),
        ("from __future__ import annotations\n", "later = Later\n", "annotation"),
        ("@action\n", "@acton\n", "action?"),
        ("@action\n", "@action()\n", "parentheses"),
        ("count:", "domain:", "field"),
        ("count:", "parameters:", "field"),
    ],
)
def test_load_errors_have_a_location_and_advice(
    quorate: Quorate, folder: Path, old: str, new: str, advice: str
) -> None:
    text = (folder / "counter.py").read_text()
    assert old in text
    (folder / "loading.py").write_text(text.replace(old, new, 1))
    message = usage_error(quorate("check", "loading.py"))
    assert message.startswith("loading.py:")
    assert mentions(message, "\n   instead ", advice)


def test_relative_import_suggests_an_absolute_one(quorate: Quorate, folder: Path) -> None:
    (folder / "relative.py").write_text("from .language import Protocol\n")
    assert "from quorate.models.language import Protocol" in usage_error(quorate("check", "relative.py"))


def test_misspelt_annotation_gets_a_suggestion(quorate: Quorate, folder: Path) -> None:
    text = (folder / "counter.py").read_text()
    (folder / "annotated.py").write_text(text.replace("count: Annotated", "count: Anotated"))
    message = usage_error(quorate("check", "annotated.py"))
    assert message.startswith("annotated.py:")
    assert mentions(message, "error[unknown-name]", "Anotated", "instead", "Annotated")


@pytest.mark.parametrize("annotation", ["Annotated[int]", "Annotated[int, Range(0)]"])
def test_malformed_annotation_is_a_model_error(quorate: Quorate, folder: Path, annotation: str) -> None:
    text = (folder / "counter.py").read_text()
    (folder / "annotated.py").write_text(text.replace('Annotated[int, Range(0, "limit")]', annotation))
    assert mentions(usage_error(quorate("check", "annotated.py")), "error[failed-model]", "TypeError")


def test_unsupported_construct_is_located(quorate: Quorate, folder: Path) -> None:
    text = (folder / "counter.py").read_text()
    (folder / "outside.py").write_text(text.replace("self.count += 1", "print(self.count)"))
    message = usage_error(quorate("check", "outside.py"))
    assert message.startswith("outside.py:19:9: error[")
    assert "\n   19 |         print(self.count)\n      |         ^" in message


def test_all_errors_are_listed(quorate: Quorate, folder: Path) -> None:
    text = (folder / "counter.py").read_text().replace("self.count = 0", "print(self.coutn)")
    (folder / "outside.py").write_text(text)
    headings = [
        line.partition("]")[0] for line in usage_error(quorate("check", "outside.py")).splitlines() if "error[" in line
    ]
    assert headings == ["outside.py:25:9: error[outside-subset", "outside.py:31:9: error[outside-subset"]


def test_bad_declaration_causes_no_follow_on_errors(quorate: Quorate, folder: Path) -> None:
    text = (folder / "counter.py").read_text().replace('Annotated[int, Range(0, "limit")]', "int")
    (folder / "outside.py").write_text(text)
    message = usage_error(quorate("check", "outside.py"))
    assert message.startswith("outside.py:14:5: error[no-domain]")
    assert message.count("error[") == 1


def test_failing_step_shows_its_location_and_trace(quorate: Quorate) -> None:
    result = quorate("check", "failing.py")
    assert (result.exit_code, result.stdout) == (2, "")
    assert result.stderr.startswith("failing.py:22:22: error[failed-step]: look raised IndexError: tuple index out of")
    assert (
        "\n   22 |         self.index = self.seen[self.index] + 1\n      |                      ^^^^^^^^^^^"
        in result.stderr
    )
    assert [line.split()[:2] for line in result.stderr.splitlines() if " look" in line][-1] == ["3", "look()"]


def test_traceback_option_prints_the_traceback(quorate: Quorate) -> None:
    result = quorate("check", "failing.py", "--traceback")
    assert result.exit_code == 2
    assert "Traceback (most recent call last)" in result.stderr
    assert "IndexError: tuple index out of range" in result.stderr


@pytest.mark.parametrize(
    ("model", "given", "code", "names"),
    [
        ("counter.py", "limt=2", "unknown-parameter", ["limt", "limit"]),
        ("counter.py", "limit=-1", "parameter-domain", ["limit=-1", 0]),
        ("counter.py", "limit=2.5", "parameter-domain", ["limit=2.5"]),
        ("counter.py", "limit=two", "parameter-domain", ["limit=two"]),
        ("options.py", "tries=5", "parameter-domain", ["tries=5", 4]),
        ("options.py", "allowed=1", "parameter-domain", ["allowed=1", "true", "false"]),
        ("options.py", "mode=HASTE", "parameter-domain", ["mode=HASTE", "CAREFUL", "instead", "HASTY"]),
        ("raft", "servers=0", "parameter-domain", ["servers=0", 1]),
    ],
)
def test_invalid_parameter_is_rejected(quorate, model, given, code, names):
    assert mentions(usage_error(quorate("check", model, "-p", given)), f"error[{code}]", *names)


@pytest.mark.parametrize(
    ("given", "message"),
    [
        (("limit",), "'limit' name=value"),
        (("=3",), "'=3' name=value"),
        (("limit=",), "'limit=' name=value"),
        (("limit=2", "limit=3"), "limit twice"),
    ],
)
def test_malformed_assignment_is_rejected(quorate: Quorate, given: tuple[str, ...], message: str) -> None:
    options = [part for text in given for part in ("-p", text)]
    assert mentions(usage_error(quorate("check", "counter.py", *options)), *message.split())


def test_unknown_step_gets_a_suggestion(quorate: Quorate) -> None:
    assert mentions(
        usage_error(quorate("check", "counter.py", "--without", "panik")), "[unknown-step]", "panik", "panic"
    )


def test_unknown_property_gets_a_suggestion(quorate: Quorate) -> None:
    for command in ("check", "simulate"):
        assert mentions(
            usage_error(quorate(command, "counter.py", "--property", "smal")), "[unknown-property]", "smal", "small"
        )


@pytest.mark.parametrize(
    ("option", "value"),
    [
        ("--memory-limit", "500"),
        ("--memory-limit", "0M"),
        ("--memory-limit", "lots"),
        ("--time-limit", "0"),
        ("--time-limit", "-1"),
        ("--time-limit", "nan"),
        ("--time-limit", "soon"),
        ("--max-depth", "0"),
        ("--max-states", "many"),
        ("--engine", "warp"),
        ("--format", "xml"),
    ],
)
def test_invalid_option_value_is_rejected(quorate: Quorate, option: str, value: str) -> None:
    assert f"Invalid value for '{option}'" in usage_error(quorate("check", "counter.py", option, value))


def test_missing_model_and_unknown_command_are_usage_errors(quorate: Quorate) -> None:
    assert "Missing argument 'MODEL'" in usage_error(quorate("check"))
    assert "No such command 'chekc'" in usage_error(quorate("chekc"))


@pytest.fixture
def trace(quorate: Quorate, folder: Path) -> Path:
    assert quorate("check", "die-hard", "--trace", "it.json").exit_code == 1
    return folder / "it.json"


def edit_trace(trace: Path, *path: str | int, value: object) -> None:
    data = json.loads(trace.read_text())
    inner = data
    for part in path[:-1]:
        inner = inner[part]
    inner[path[-1]] = value
    trace.write_text(json.dumps(data))


def trace_error(result: Result) -> str:
    assert result.exit_code == 2
    assert "Traceback" not in result.stderr
    return result.stderr


def test_truncated_trace_is_rejected(quorate: Quorate, trace: Path) -> None:
    text = trace.read_text()
    trace.write_text(text[: len(text) // 2])
    for command in (("replay",), ("export", "--format", "text")):
        assert mentions(trace_error(quorate(*command, "it.json")), "error[bad-trace]: it.json", "JSON", "line")


def test_invalid_trace_value_is_located(quorate: Quorate, trace: Path) -> None:
    edit_trace(trace, "steps", 3, "kind", value="leap")
    assert trace_error(quorate("replay", "it.json")).startswith("error[bad-trace]: it.json: at /steps/3/kind: ")


def test_missing_trace_is_rejected(quorate: Quorate) -> None:
    for command in (("replay",), ("export", "--format", "dot")):
        assert mentions(
            trace_error(quorate(*command, "none.json")), "[bad-trace]", "none.json", os.strerror(errno.ENOENT).lower()
        )


def test_folder_without_traces_is_rejected(quorate: Quorate) -> None:
    assert mentions(trace_error(quorate("replay", ".")), "error[bad-trace]", " .json")


@pytest.mark.parametrize("name", ["counter.py", "counter:Counter"])
def test_trace_never_triggers_an_import(quorate: Quorate, trace: Path, folder: Path, name: str) -> None:
    (folder / "counter.py").write_text("raise AssertionError('imported')\n")
    edit_trace(trace, "model", "name", value=name)
    assert mentions(trace_error(quorate("replay", "it.json")), "error[needs-model]", f"--model {name}\n")


@pytest.mark.parametrize(
    ("path", "because"),
    [
        ("nowhere/out", "{folder}/nowhere"),
        ("counter.py/out", "not a directory"),
        ("sub", "folder"),
    ],
)
@pytest.mark.parametrize("option", ["--output", "--trace"])
def test_unwritable_path_is_rejected_before_the_run(
    quorate: Quorate, folder: Path, option: str, path: str, because: str
) -> None:
    (folder / "sub").mkdir()
    message = usage_error(quorate("check", "counter.py", "--exactly", option, path))
    assert mentions(message, "error[unwritable]", folder / path, because.format(folder=folder))


def test_two_outputs_cannot_share_a_file(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "counter.py", "--exactly", "--output", "it.json", "--trace", "./it.json")
    assert mentions(usage_error(result), "error[unwritable]", folder / "it.json")


def test_read_only_folder_is_rejected(quorate: Quorate, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*arguments: object) -> int:
        raise PermissionError(errno.EACCES, "Permission denied")

    # Mock the error, because root can write anywhere.
    monkeypatch.setattr("quorate.checker.reporting.output._create", refuse)
    message = usage_error(quorate("check", "counter.py", "--exactly", "--output", "out"))
    assert mentions(message, "error[unwritable]", folder / "out", "permission denied")


def test_a_cluster_of_a_class_that_is_no_process_is_a_model_error(quorate, folder):
    (folder / "hidden.py").write_text(
        "from quorate.models.language import *\n\n"
        "class Guest(Member):\n    pass\n\n"
        "class Party(Protocol):\n    guests: Cluster[Guest] = cluster(2)\n"
    )
    result = quorate("check", "hidden.py")
    assert result.exit_code == 2
    assert mentions(result.stderr, "hidden.py:7", "cluster-type", "Guest", "Member here is the built-in")
