"""Each red row of `quorate ci` names a command that runs as pasted, and each finding is on a file of the repository.

The configuration is in a subfolder, every path has a space, and `quorate ci` runs in yet another folder.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

import pytest

from quorate.checker.reporting.wrapping import wrap

from ..support.commands import git
from ..tiers import thin
from .repository import commit, edit

MODEL = """\
from typing import Annotated

from quorate.models.language import *


class Room(Protocol):
    inside: Annotated[int, Range(0, 3)] = shared(0)

    @action
    def enter(self) -> None:
        require(self.inside < 2)
        self.inside += 1

    @action
    def leave(self) -> None:
        require(self.inside > 0)
        self.inside -= 1

    @invariant
    def is_not_crowded(self) -> bool:
        return self.inside <= 2
"""

CHECK = """\
# The name is on line 3.
[[check]]
name = "Bob's room"
model = "the models/room.py"
exactly = true
engine = "reference"
strict = true
"""

ROOM, CONFIGURATION, TRACES = "../the models/room.py", "../quorate.toml", Path("../traces/Bob's room")
BUG = "self.inside < 2", "self.inside < 3"
COMPARE = "--only-kept", "--compare", "main"
UNTAKEN = (
    "    @invariant",
    "    @action\n    def fly(self) -> None:\n        require(self.inside > 2)\n\n    @invariant",
)


def change(*changes):
    edit(*changes, file=ROOM)


def configure(*changes):
    edit(*changes, file=CONFIGURATION)


@pytest.fixture
def root(quorate, folder, monkeypatch):
    """Commit a correct model with the trace of a fixed bug, and return the root of the repository."""
    root = folder / "our repository"
    for name in ("the models", "my notes"):
        (root / "the specs" / name).mkdir(parents=True)
    monkeypatch.chdir(root / "the specs/my notes")
    monkeypatch.delenv("GITHUB_STEP_SUMMARY", raising=False)
    git(root, "init", "-b", "main")
    Path(CONFIGURATION).write_text(CHECK)
    Path(ROOM).write_text(MODEL.replace(*BUG))
    assert quorate("ci").exit_code == 1
    Path(ROOM).write_text(MODEL)
    assert quorate("ci").exit_code == 0
    commit()
    return root


def paste(command, folder):
    """Run a command in a shell. Like an installed `quorate`, this one does not import from the working directory."""
    script = f'quorate() {{ {shlex.quote(sys.executable)} -P -m quorate.checker "$@"; }}\n{command}'
    return subprocess.run(["bash", "-c", script], cwd=folder, capture_output=True, text=True, check=False)


def find_in_table(output):
    """Return the label of each red row, and the command below it."""
    lines = output.rpartition("\n\n")[2].splitlines()
    rows = [number for number, line in enumerate(lines) if re.match(r"(?!PASSED)[A-Z]+ ", line)]
    return [(lines[number].split()[0], lines[number + 1].partition(": ")[2]) for number in rows]


def find_in_annotations(output):
    """Return the commands of the errors or, without any, of the warnings."""
    lines = re.findall(r"^::error .*", output, re.MULTILINE) or re.findall(r"^::warning .*", output, re.MULTILINE)
    return {unquote(line.rpartition("%0A")[2]).partition(": ")[2] for line in lines}


def list_locations(data):
    """Return each file and line of a SARIF or Code Quality report."""
    if isinstance(data, list):
        return [location for item in data for location in list_locations(item)]
    if not isinstance(data, dict):
        return []
    if "artifactLocation" in data:
        return [(unquote(data["artifactLocation"]["uri"]), data["region"]["startLine"])]
    if "lines" in data:
        return [(data["path"], data["lines"]["begin"])]
    return list_locations(list(data.values()))


def add_bug_without_trace():
    shutil.rmtree(TRACES)
    change(*BUG)


def import_from_configuration_folder():
    Path("../sizes.py").write_text("SEATS = 3\n")
    change("from typing", "from sizes import SEATS\nfrom typing")
    change("self.inside < 2", "self.inside < SEATS")


def name_model_as_module():
    shutil.move(ROOM, "../room.py")
    edit("def enter", "def come_in", file="../room.py")
    configure("the models/room.py", "room:Room")


def check_bundled_model():
    shutil.rmtree(TRACES)
    configure("the models/room.py", "die-hard")


def ignore_model():
    Path("../.gitignore").write_text("room.py\n")
    git(Path(), "rm", "--cached", ROOM)
    change(*BUG)


def add_orphan():
    shutil.copytree(TRACES, "../traces/old ones")


class Red(NamedTuple):
    """A way to fail: the edit, the row's label, a part of its command, and the status and output of that."""

    edit: object
    label: str
    command: str
    status: int
    output: str = ""
    options: tuple = ()
    ends_it: bool = False


REDS = {
    "violation": Red(add_bug_without_trace, "VIOLATED", "quorate check", 1, "is_not_crowded"),
    "violation in the library": Red(check_bundled_model, "VIOLATED", "quorate check die-hard", 1, "not_solved"),
    "reproduced trace": Red(lambda: change(*BUG), "VIOLATED", "quorate replay", 1, "reproduced"),
    "ignored model": Red(ignore_model, "VIOLATED", "quorate replay", 1, "reproduced"),
    "import": Red(import_from_configuration_folder, "VIOLATED", "PYTHONPATH=..", 1, "reproduced"),
    "stale trace": Red(lambda: change("def enter", "def come_in"), "ERROR", "traces update", 0, ends_it=True),
    "stale trace of a module": Red(name_model_as_module, "ERROR", "--model room:Room", 0, ends_it=True),
    "early stop": Red(
        lambda: change("self.inside < 2", "self.inside < 1"), "ERROR", "traces update", 2, "step 2", ("--only-kept",)
    ),
    "unrecorded stop": Red(
        lambda: ((TRACES / ".stops").unlink(), commit()), "ERROR", "quorate ci --only-kept", 0, "1 trace replayed"
    ),
    "broken trace": Red(lambda: (TRACES / "cut.json").write_text("{"), "ERROR", "quorate replay", 2, "bad-trace"),
    "renamed check": Red(lambda: configure("Bob's room", "big room"), "ERROR", "mv ", 0, ends_it=True),
    "orphan": Red(add_orphan, "ERROR", "quorate config", 0, "traces/Bob's room"),
    "strict warning": Red(lambda: change(*UNTAKEN), "ERROR", "--strict", 2, "untaken-step"),
    "weakening": Red(lambda: configure("strict = true", ""), "WEAKENED", "--compare main", 1, "[[weakening]]", COMPARE),
    "lost trace": Red(lambda: shutil.rmtree(TRACES), "WEAKENED", "restore", 0, options=COMPARE, ends_it=True),
    "inconclusive": Red(lambda: configure("strict", "max-states = 2\nstrict"), "INCONCLUSIVE", "check", 0, "HOLDS"),
    "missing violation": Red(
        lambda: configure("strict", 'expect = "violated: is_not_crowded"\nstrict'), "ERROR", "check", 0, "HOLDS"
    ),
    "model error": Red(lambda: change("import *", "import Nothing"), "ERROR", "quorate check", 2, "Nothing"),
    "missing model": Red(lambda: Path(ROOM).unlink(), "ERROR", "quorate check", 2, "there is no file"),
}


@thin("stale trace", "lost trace", "import", "strict warning", "inconclusive", "renamed check")
@pytest.mark.parametrize("name", REDS)
def test_the_command_of_a_red_row_runs_as_pasted(quorate, root, monkeypatch, name):
    red = REDS[name]
    red.edit()
    reports = "--report=github", f"--report=sarif={root.parent}/sarif", f"--report=gitlab={root.parent}/gitlab"
    with monkeypatch.context() as patch:
        patch.setenv("CI", "true")
        result = quorate("ci", *red.options, *reports)
    ((label, command),) = find_in_table(result.stdout)
    assert (label, red.command in command) == (red.label, True), result.output
    assert find_in_annotations(result.stdout) == {f"(cd './the specs/my notes' && {command})"}

    tracked = subprocess.check_output(["git", "ls-files", "-zco", "--exclude-standard"], cwd=root, text=True)
    for report in ("sarif", "gitlab"):
        files = {file for file, _ in list_locations(json.loads((root.parent / report).read_text()))}
        assert files <= {file for file in tracked.split("\0") if (root / file).is_file()}
        assert files or label == "INCONCLUSIVE"

    done = paste(wrap(f"  next: {command}", 40).partition("next:")[2], Path())
    assert (done.returncode, red.output in done.stdout + done.stderr) == (red.status, True), done
    if red.ends_it:
        assert quorate("ci", *red.options).exit_code == 0


@pytest.mark.parametrize("name", ["stale trace", "lost trace"])
def test_the_command_of_an_annotation_runs_from_the_root(quorate, root, name):
    red = REDS[name]
    red.edit()
    (command,) = find_in_annotations(quorate("ci", *red.options, "--report=github").stdout)
    assert paste(command, root).returncode == 0
    assert quorate("ci", *red.options).exit_code == 0


@pytest.mark.parametrize("name", ["stale trace", "violation in the library", "ignored model", "missing violation"])
def test_a_finding_without_a_line_in_the_repository_has_that_of_its_check(quorate, root, name):
    REDS[name].edit()
    result = quorate("ci", "--report=github", "--report=sarif=sarif", "--report=gitlab=gitlab")
    assert "::error file=the specs/quorate.toml,line=3," in result.stdout
    for report in ("sarif", "gitlab"):
        assert set(list_locations(json.loads(Path(report).read_text()))) == {("the specs/quorate.toml", 3)}


def test_a_finding_of_a_single_check_is_on_its_file_or_the_one_that_runs_it(quorate, root):
    (root / ".gitlab-ci.yml").write_text("check:\n")
    quorate("check", "die-hard", "--exactly", "--engine=reference", "--report=sarif=sarif")
    assert set(list_locations(json.loads(Path("sarif").read_text()))) == {(".gitlab-ci.yml", 1)}
    quorate("check", f"{ROOM}:Hall", "--report=gitlab=gitlab")
    assert list_locations(json.loads(Path("gitlab").read_text())) == [("the specs/the models/room.py", 1)]


def test_a_changed_property_names_the_comparison(quorate, root):
    change("return self.inside <= 2", "return self.inside <= 3")
    rows = find_in_table(quorate("ci", *COMPARE, "--keep-going").stdout)
    assert rows[-1] == ("WEAKENED", "quorate ci --only-kept --compare main")


@pytest.mark.slow
def test_an_unproved_property_names_its_proof(quorate, root):
    shutil.rmtree(TRACES)
    configure('exactly = true\nengine = "reference"', 'prove = ["is_not_crowded"]\ntime-limit = 0.001')
    ((label, command),) = find_in_table(quorate("ci").stdout)
    assert (label, command.startswith("quorate prove")) == ("INCONCLUSIVE", True)
    assert paste(command, Path()).returncode == 3


def test_a_check_that_ran_out_of_time_names_a_longer_one(quorate, folder):
    Path("quorate.toml").write_text('[[check]]\nname = "long"\nmodel = "endless.py"\ntime = 1\n')
    assert find_in_table(quorate("ci").stdout) == [("INCONCLUSIVE", "quorate check endless.py --time 60")]
