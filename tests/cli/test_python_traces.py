"""A trace from Python replays in the command, and a saved one loads in Python."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.checker import load_trace
from quorate.checker.loading.model import load_recorded
from quorate.models.language import ModelError
from quorate.traces import read

from ..models.counterexamples import BUGS, stored_trace
from ..traces.toys import Election, TwoLeaders, find

EAGER = """\
from quorate.models.raft import RequestVote, Server

class Eager(Server):
    def is_up_to_date(self, m: RequestVote) -> bool:
        return True
"""

SCRIPT = """
if __name__ == "__main__":
    from pathlib import Path
    from quorate.checker import check
    from quorate.models.raft import Raft
    found = check(Raft.with_process(Eager)(servers=2), exactly=True, engine="reference").violation
    Path("bug.json").write_text(found.trace.export("json"))
"""


def test_a_trace_of_a_script_replays_with_the_options_that_the_command_asks_for(quorate, folder):
    (folder / "eager.py").write_text(EAGER + SCRIPT)
    subprocess.run([sys.executable, "eager.py"], check=True, cwd=folder)
    assert "--with eager.py:Eager" in quorate("replay", "bug.json").output
    assert quorate("replay", "bug.json", "--with", "eager.py:Eager").exit_code == 1
    assert quorate("replay", "bug.json", "--model", "raft").exit_code == 0


def test_a_trace_of_a_bundled_class_needs_no_model(quorate, folder):
    trace = stored_trace(min((name for name in BUGS if name.startswith("raft-")), key=lambda name: BUGS[name].length))
    (folder / "bug.json").write_text(trace.export("json"))
    assert quorate("replay", "bug.json").exit_code == 1
    assert load_trace("bug.json").steps == trace.steps


@pytest.mark.parametrize(
    "name",
    [
        "quorate.models.py:Model",
        "quorate.models./../model.py:Model",
        "quorate.models_of_mine:Model",
        "quorate.models.raft.raft:Raft --with quorate.models.py:Server",
        "raft --with mutant:server",
    ],
)
def test_no_other_name_is_imported(name):
    with pytest.raises(ModelError) as error:
        load_recorded(name)
    assert error.value.code == "needs-model"


def test_the_recorded_run_is_loaded_even_after_its_fix(tmp_path):
    trace = find(TwoLeaders(terms=2))
    text, file = trace.export("json"), tmp_path / "bug.json"
    file.write_text(text)
    for source in (text, file, str(file)):
        for model in (TwoLeaders, TwoLeaders(), Election):
            loaded = load_trace(source, model)
            assert (loaded.steps, loaded.violated) == (json.loads(text)["steps"], trace.violated)
    assert read(text, TwoLeaders(terms=2)).moments[-1].state == trace.moments[-1].state


def test_a_missing_file_or_model_is_explained():
    text = find(TwoLeaders()).export("json")
    with pytest.raises(ModelError, match=r"load_trace\(trace, TwoLeaders\)"):
        load_trace(text)
    with pytest.raises(ModelError, match=r"load_trace\(source, TwoLeaders\)"):
        read(text, TwoLeaders)
    with pytest.raises(ModelError, match="cannot read"):
        load_trace(Path("missing.json"), TwoLeaders)
