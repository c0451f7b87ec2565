"""`-h` has the everyday options, and `--help` lists together those that fix the bounds."""

import re

import click
import pytest

from quorate.checker.cli import main
from quorate.checker.pipeline.planning.plan import choose_bounds
from quorate.checker.pipeline.requests.options import Choice, Folder, Integer, Switch, Text, Texts
from quorate.checker.pipeline.requests.request import OPTIONS, BoundsMode, CheckRequest

COMMANDS = [(), ("traces", "update"), *((name,) for name in main.list_commands(click.Context(main)))]


def list_flags(text):
    return re.findall(r"(?m)^  (?:-\w, )?(--[\w-]+)", text)


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
def test_every_command_has_a_short_help(quorate, command):
    short = quorate(*command, "-h")
    assert short.exit_code == 0
    assert short.stdout.startswith("Usage:")
    assert 1 <= len(list_flags(short.stdout)) <= 12
    whole = quorate(*command, "--help").stdout
    assert set(list_flags(short.stdout)) <= set(list_flags(whole))
    assert short.stdout.count("required]") == whole.count("required]")
    assert short.stdout == whole or short.stdout.endswith("--help.\n")


def test_only_exactly_fixes_the_bounds():
    examples = {Switch: True, Integer: 2, Folder: "folder", Text: "text", Texts: ("text",), Choice: "native"}
    fixing = []
    for field, option in OPTIONS.items():
        if choose_bounds(CheckRequest(**{field: examples.get(type(option.value), 5)})) is BoundsMode.FIXED:
            fixing.append(option.flag)
    assert fixing == ["--exactly"]
