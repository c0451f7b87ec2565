"""A write that fails after the run replaces neither the verdict's status nor the other outputs."""

import errno
import sys

import pytest

from quorate.checker.reporting import output

from ..support.command_line import mentions

VIOLATED = ("check", "votes.py", "--exactly", "--engine", "reference")
HOLDS = ("check", "peterson", "--exactly", "--engine", "reference")


@pytest.fixture
def full(monkeypatch):
    """Fill the disk for the paths that contain `lost`."""
    replace = output._replace

    def fail(path, content):
        if "lost" in (path.stem, path.parent.name):
            raise OSError(errno.ENOSPC, "No space left on device")
        replace(path, content)

    monkeypatch.setattr(output, "_replace", fail)


@pytest.mark.usefixtures("full")
@pytest.mark.parametrize("lost", ["--output", "--trace", "--keep", "--report"])
def test_a_violation_keeps_its_status_and_its_other_outputs(quorate, folder, lost):
    names = {"--output": "result", "--trace": "trace", "--keep": "kept", "--report": "report"} | {lost: "lost"}
    words = [f"{flag}={'junit=' * (flag == '--report')}{name}" for flag, name in names.items()]
    result = quorate(*VIOLATED, *words)
    assert result.exit_code == 1
    assert mentions(result.stderr, "error[unwritable]", "lost", "no space left")
    assert all((folder / name).exists() for name in names.values() if name != "lost")


@pytest.mark.usefixtures("full")
@pytest.mark.parametrize(("limit", "status"), [((), 2), (("--max-states", "2"), 3)])
def test_only_a_pass_becomes_an_error(quorate, limit, status):
    assert quorate(*HOLDS, *limit, "--output", "lost").exit_code == status


@pytest.mark.usefixtures("full")
def test_shrinking_keeps_its_status(quorate):
    assert quorate(*VIOLATED, "--trace", "found.json").exit_code == 1
    result = quorate("shrink", "found.json", "--model", "votes.py", "--output", "lost.json")
    assert (result.exit_code, "error[unwritable]" in result.stderr) == (1, True)


def test_full_standard_output_keeps_the_status_and_the_trace(quorate, folder, monkeypatch):
    def echo(text, err=False):
        if not err:
            raise OSError(errno.ENOSPC, "No space left on device")
        sys.stderr.write(text)

    monkeypatch.setattr("click.echo", echo)
    result = quorate(*VIOLATED, "--trace", "found.json")
    assert (result.exit_code, "standard output" in result.stderr) == (1, True)
    assert quorate("replay", "found.json", "--model", "votes.py").exit_code == 1
    assert quorate(*HOLDS).exit_code == 2
