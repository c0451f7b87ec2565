"""User text stays text in generated output, and secrets stay off command lines."""

import json
import re
import shlex
import webbrowser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import click
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.reporting.console import escape_commands, escape_controls
from quorate.checker.workflows.explorer import ExplorerServer

INJECTED = "x\n  ::notice::hello\r::notice::again ##[group]"


def commands(log):
    return [line for line in re.split("[\r\n]", log) if line.lstrip().startswith("::") or "##[" in line]


@given(st.lists(st.sampled_from(["::", ":", "#", "##[", "\n", "\r", " ", "\xa0", "\\", "x"])).map("".join))
def test_escaped_text_has_no_commands_and_json_keeps_its_value(text):
    assert commands(click.unstyle(escape_commands(click.style(text, bold=True)))) == []
    assert json.loads(escape_commands(json.dumps([text], indent=1))) == [text]


@pytest.mark.parametrize(
    ("old", "new", "status"),
    [
        ("LIMIT = 2", f"raise ValueError({INJECTED!r})", 2),
        ("self.started = True", f"assert self.started, {INJECTED!r}", 1),
    ],
)
def test_the_only_workflow_command_is_the_annotation(quorate, model, monkeypatch, old, new, status):
    monkeypatch.delenv("GITHUB_STEP_SUMMARY", raising=False)
    model.write_text(model.read_text().replace(old, new))
    result = quorate("check", model, "--engine", "reference", "--report", "github")
    assert result.exit_code == status
    assert [line.split()[0] for line in commands(result.stdout + result.stderr)] == ["::error"]


def test_usage_errors_are_escaped(quorate, model):
    result = quorate("check", model, INJECTED)
    assert (result.exit_code, commands(result.stdout + result.stderr)) == (2, [])


def test_sarif_messages_have_no_placeholders_or_links(quorate, model):
    model.write_text("raise ValueError('{0} [a](1)')")
    quorate("check", model, "--report", "sarif=out.sarif")
    [result] = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]
    assert r"{{0}} \[a\](1)" in result["message"]["text"]


def test_the_command_in_a_page_quotes_file_names(quorate, model):
    name = "it's $(a);b.py"
    quorate("check", model.rename(name), "--engine", "reference", "--trace", "page.html")
    command = json.loads(re.search(r'"command": ?("[^"\\]*(\\.[^"\\]*)*")', Path("page.html").read_text("utf-8"))[1])
    assert shlex.split(command)[3:] == ["--model", name]


def test_the_browser_gets_the_token_through_a_private_file(quorate, model, monkeypatch):
    opened = []

    def browse(url):
        path = Path(unquote(urlsplit(url).path))
        opened.append((url, path, path.stat().st_mode & 0o777, path.read_text()))

    monkeypatch.setattr(webbrowser, "open", browse)
    monkeypatch.setattr(ExplorerServer, "serve_forever", lambda self: None)
    address = quorate("explore", model, "--open").stdout.split()[0]
    [(url, path, mode, page)] = opened
    assert urlsplit(address).path.strip("/") not in url
    assert (mode, address in page, path.exists()) == (0o600, True, False)


def test_control_characters_are_escaped_but_colours_and_the_value_of_json_stay():
    coloured = click.style("HOLDS", fg="green", bold=True)
    assert (
        escape_controls(f"{coloured}\ta\n\x1b]0;title\x07\x1b[8m\r")
        == f"{coloured}\ta\n\\u001b]0;title\\u0007\\u001b[8m\\u000d"
    )
    text = json.dumps("\x9b\u202e", ensure_ascii=False)
    assert (escape_controls(text).isascii(), json.loads(escape_controls(text))) == (True, "\x9b\u202e")
