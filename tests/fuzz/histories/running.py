"""Run one history in the working directory: save a trace, fix its bug, and then rewrite the model and update in turn.

The oracle puts the bug back, and replays without the short search, which would find the bug whatever the trace says.
"""

import re
from enum import Enum
from pathlib import Path
from random import Random
from typing import NamedTuple

from click.testing import CliRunner

from quorate.checker.cli import main
from quorate.checker.loading.importing import ModuleScope
from quorate.checker.loading.model import load
from quorate.checker.semantics import System
from quorate.traces import Replay, open_recording, recorded_parameters, replay

from ...support.commands import git
from .models import BUGS
from .rewrites import render, rewrite

CHECK = '[[check]]\nname = "safety"\nmodel = "model.py"\nexactly = true\nengine = "reference"\n'
FOLDER = Path("traces/safety")


class Outcome(Enum):
    FOLLOWED = "followed"
    """With the bug back, exactly the steps of the trace reproduce it."""
    DETOURS = "followed, and reproduced with detours"
    REFUSED = "refused"
    WRONG = "wrong"


class Update(NamedTuple):
    rewrites: list[str]
    outcome: Outcome
    output: str


def run(*arguments):
    with ModuleScope().activate():
        return CliRunner().invoke(main, arguments, catch_exceptions=False)


def commit():
    git(Path(), "add", "-A")
    git(Path(), "commit", "--allow-empty", "-m", "Change the model")


def read_folder():
    return {path.name: path.read_bytes() for path in FOLDER.iterdir()}


def run_history(seed, updates=4):
    """Yield the updates of a history, up to the first that does not follow. Every other one is in a repository."""
    random = Random(seed)
    bug = sorted(BUGS)[seed % len(BUGS)]
    has_git = seed // len(BUGS) % 2 == 0
    source = BUGS[bug]
    Path("quorate.toml").write_text(CHECK)
    Path("model.py").write_text(render(source, bug))
    assert run("ci").exit_code == 1
    Path("model.py").write_text(render(source, ""))
    assert run("ci", "--only-kept", "--strict").exit_code == 0
    if has_git:
        git(Path(), "init", "-b", "main")
    for _ in range(updates):
        names = []
        for _ in range(random.choice([1, 1, 2, 3])):
            if has_git:
                commit()
            name, source = rewrite(source, random)
            names.append(name)
            Path("model.py").write_text(render(source, ""))
        update = Update(names, *judge_update(source, bug))
        yield update
        if update.outcome in (Outcome.REFUSED, Outcome.WRONG):
            return


def judge_update(source, bug):
    before = read_folder()
    result = run("traces", "update", str(FOLDER), "--model", "model.py")
    # A rewrite may allow another run that violates the property. Its trace is saved beside the one that we follow.
    if added := re.search(r"perhaps by another bug; they are in (\S+)", " ".join(result.output.split())):
        if run("replay", added[1], "--model", "model.py").exit_code != 1:
            return Outcome.WRONG, result.output
        Path(added[1]).unlink()
    if result.exit_code:
        is_safe = result.exit_code == 2 and "migration failed" in result.output and read_folder() == before
        return Outcome.REFUSED if is_safe else Outcome.WRONG, result.output
    # No trace may be stale or have a warning.
    checked = run("ci", "--only-kept", "--strict")
    if checked.exit_code not in (0, 1):
        return Outcome.WRONG, result.output + checked.output
    (trace,) = FOLDER.glob("*.json")
    recording = open_recording(trace)
    Path("buggy.py").write_text(render(source, bug))
    with ModuleScope().activate():
        model = load("buggy.py").model
        replayed = replay(recording, System(model(**recorded_parameters(recording.header, model))), detours=True)
    if replayed.outcome is not Replay.REPRODUCED:
        return Outcome.WRONG, result.output + replayed.describe()
    return Outcome.DETOURS if replayed.has_detours else Outcome.FOLLOWED, result.output
