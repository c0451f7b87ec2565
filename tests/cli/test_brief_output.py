"""The default text is short, ends with what the user needs, and fits the terminal."""

import re
import shlex

import click
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.reporting.wrapping import wrap

FAST = ("--engine", "reference")


def labels(text):
    return [line.split()[0] for line in text.splitlines() if line[:1].strip()]


def test_a_pass_ends_with_its_verdict_after_the_warnings(quorate):
    assert labels(quorate("check", "counter.py", "--exactly", *FAST).stdout) == ["warning:", "exhaustive", "HOLDS"]


def test_an_unfinished_search_is_not_called_exhaustive(quorate):
    result = quorate("check", "counter.py", "--exactly", "--max-states", 2, *FAST)
    assert labels(result.stdout)[-2:] == ["partial", "INCONCLUSIVE"]


def test_a_violation_ends_with_a_command_that_repeats_it(quorate):
    _, steps, facts, _ = quorate("check", "counter.py", "-p", "limit=6", *FAST).stdout.split("\n\n")
    assert steps.count("go_up()") == 6
    assert labels(facts) == ["VIOLATED", "expected", "because", "model", "rerun"]
    assert quorate(*shlex.split(facts.splitlines()[-1])[2:]).exit_code == 1


def test_verbose_lists_every_property_and_action(quorate):
    brief, full = (quorate("check", "counter.py", "--exactly", *FAST, *flag).stdout for flag in ((), ("-v",)))
    assert [(name in brief, name in full) for name in ("not_seven", "go_home")] == [(False, True)] * 2


@pytest.mark.parametrize("flag", [(), ("-v",)])
def test_no_line_exceeds_the_terminal(quorate, monkeypatch, flag):
    monkeypatch.setenv("COLUMNS", "40")
    lines = quorate("check", "votes.py", *FAST, "--exactly", *flag).stdout.splitlines()
    assert 30 < max(map(len, lines)) <= 40


def test_a_simulation_is_not_called_a_search(quorate):
    result = quorate("simulate", "counter.py", "--walks", 4, "--steps", 3, *FAST)
    assert labels(result.stdout) == ["simulated", "INCONCLUSIVE"]


@pytest.mark.parametrize(
    "command", [("replay", "it.json", "--model", "counter.py"), ("shrink", "it.json"), ("ci",), ("check", "nowhere.py")]
)
def test_other_commands_and_errors_fit_the_terminal(quorate, folder, monkeypatch, command):
    quorate("check", "counter.py", "-p", "limit=6", "--trace", "it.json", *FAST)
    (folder / "quorate.toml").write_text('[[check]]\nname = "it"\nmodel = "counter.py"\nparameters = { limit = 6 }\n')
    assert max(map(len, quorate(*command).output.splitlines())) > 40
    monkeypatch.setenv("COLUMNS", "40")
    overlong = [line for line in quorate(*command).output.splitlines() if len(line) > 40]
    assert all(re.fullmatch(r" +\S+\.json( \\)?", line) for line in overlong)  # a command's words are never split


@pytest.mark.parametrize("column", [0, 20, 60, 95])
def test_carets_stay_under_a_long_source_line(column):
    source = "x" * column + "here" + "x" * (95 - column)
    shown, carets = wrap(f"   12 | {source}\n      | {' ' * column}^^^^", 40).splitlines()
    assert len(shown) <= 40
    assert (shown.index("here"), carets.count("^")) == (carets.index("^"), 4)


def test_mutants_are_listed_one_to_a_line(quorate):
    assert all(line.startswith("mutant:") for line in quorate("list", "--mutants").stdout.splitlines())


def test_help_has_whole_sentences(quorate):
    assert "..." not in quorate("--help").stdout.partition("Commands:")[2]


def test_a_wrapped_command_can_be_pasted():
    command = shlex.join(["quorate", "check", "my models/raft.py", "--never", "a > 1 and b < 2", "-p", "terms=3"])
    lines = wrap(f"rerun     {command}", 40).splitlines()
    assert max(map(len, lines)) <= 40
    assert shlex.split("\n".join(lines).replace("\\\n", ""))[1:] == shlex.split(command)


@given(st.lists(st.tuples(st.text("ab ", max_size=90), st.booleans()), max_size=6))
def test_wrapping_loses_nothing_and_ignores_colours(parts):
    text = "".join(click.style(part, fg="red") if is_red else part for part, is_red in parts)
    lines = click.unstyle(wrap(text, 40)).split("\n")
    assert max(map(len, lines)) <= 40
    assert "".join("".join(lines).split()) == "".join(click.unstyle(text).split())
