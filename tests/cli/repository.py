"""A Git repository in the working directory, whose branch `main` has a model and its check."""

from pathlib import Path

from ..compare.pairs import edited
from ..compare.sources import REPRINTS
from ..support.command_line import mentions
from ..support.commands import git

CHECK = """\
[[check]]
name = "office"
model = "model.py"
exactly = true
engine = "reference"
strict = true
"""

GATE = "ci", "--compare", "main"


def edit(*changes, file="model.py"):
    Path(file).write_text(edited(Path(file).read_text(), *changes))


def configure(*changes):
    edit(*changes, file="quorate.toml")


def commit():
    git(Path(), "add", "-A")
    git(Path(), "commit", "--allow-empty", "-m", "Change the model")


def expect(result, status, *parts):
    assert (result.exit_code, mentions(" ".join(result.output.split()), *parts)) == (status, True), result.output


def begin(source):
    git(Path(), "init", "-b", "main")
    Path("model.py").write_text(source)
    Path("quorate.toml").write_text(CHECK + ("recovery = true\n" if "@recovery_goal" in source else ""))
    commit()


def save_and_fix(quorate, source, bug):
    """Commit a bug with its trace, and then its fix, whose changed steps are accepted. Return the trace."""
    begin(edited(source, *bug))
    expect(quorate("ci"), 1, "the trace is saved")
    commit()
    Path("model.py").write_text(source)
    result = quorate(*GATE, "--only-kept", "--accept-steps")
    if bug == REPRINTS:  # only a ghost shows this fix, so no command accepts it
        expect(result, 1, "asserts or records")
        accept(result)
        result = quorate(*GATE, "--only-kept")
    expect(result, 0, "fixed")
    commit()
    (trace,) = Path("traces/office").glob("*.json")
    return trace


def accept(result):
    """Add the table that the gate has printed to the configuration."""
    table = result.stdout[result.stdout.index("[[") :].partition("\n\n")[0]
    with Path("quorate.toml").open("a") as file:
        file.write(f"\n{table}\n")
