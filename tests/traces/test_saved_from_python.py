"""A trace that Python exports guards against a weaker property, like one that the command saves."""

import json

import pytest

from quorate.checker import bmc, check, prove, replay, shrink, simulate
from quorate.checker.loading.model import load
from quorate.checker.reporting.trace_files import as_saved
from quorate.models.language import Protocol, action, invariant, shared
from quorate.traces import write

from ..compare.pairs import edited
from ..compare.sources import PRINTER, REPRINTS
from ..support.commands import quorate


class Late(Protocol):
    is_late: bool = shared(False)

    @action
    def wait(self) -> None:
        self.is_late = True

    @invariant
    def is_in_time(self) -> bool:
        return not self.is_late


def find(model):
    return check(model, exactly=True, engine="reference").violation


SEARCHES = {
    "check": find,
    "simulate": lambda model: simulate(model, walks=200, engine="reference").violation,
    "bmc": lambda model: bmc(model, 8).violation,
    "prove": lambda model: prove(model, infer=False).violation,
    "shrink": lambda model: shrink(find(model)),
    "replay": lambda model: replay(write(find(model).trace), type(model)),
}


@pytest.fixture
def model_file(tmp_path):
    file = tmp_path / "office.py"
    file.write_text(edited(PRINTER, *REPRINTS))
    return file


@pytest.mark.parametrize("search", SEARCHES)
def test_the_json_of_a_counterexample_is_that_of_a_saved_one(model_file, search):
    trace = SEARCHES[search](load(str(model_file)).model()).trace
    assert "definition" in json.loads(write(trace))
    assert trace.export("json") == write(trace) == as_saved(trace)


def test_the_base_case_of_a_proof_has_its_definition():
    (run,) = [failure.trace for failure in prove(Late(), infer=False, k=3).failures if not failure.trace.from_anywhere]
    assert "definition" in json.loads(write(run))


def test_a_deleted_ghost_write_does_not_fix_an_exported_trace(model_file, tmp_path):
    saved = tmp_path / "bug.json"
    trace = find(load(str(model_file)).model()).trace
    weaker = tmp_path / "weaker.py"
    weaker.write_text(edited(model_file.read_text(), "self.printed.add(ticket)", "pass"))
    model_file.write_text(f"# edited before the export\n{weaker.read_text()}")
    saved.write_text(trace.export("json"))
    replayed = quorate(f"replay {saved} --model {weaker}")
    assert replayed.exit_code == 2
    assert "prints_once holds only because" in " ".join(replayed.output.split())
