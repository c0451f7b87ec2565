"""Proofs of protocols that come without lemmas, the report of a failure, and saved lemmas."""

import json
import re

import pytest

from quorate.benchmarks.cases import CASES_FOLDER
from quorate.checker.pipeline.proving import repairs

from ..fuzz.verdicts.logs.generator import write_model
from ..support.command_line import mentions
from ..tiers import thin

MODELS = CASES_FOLDER / "unproved"
UNHURRIED = ("--time-limit", "1h", "--jobs", "1")

BUGS = {
    "vote_once": ("voted: bool = durable", "voted: bool = volatile"),
    "commit": ("self.ready == self.members(Participant)", "len(self.ready) > 1"),
    "echo": (">= 3", ">= 2"),
    "register": ("m.epoch > self.promised", "m.epoch >= self.promised"),
}

RELAY = """\
from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, shared

Count = Annotated[int, Range(0, "most")]


class Relay(Protocol):  # caf\xe9
    most: int = 2
    made: Count = shared(0)
    shipped: Count = shared(0)
    received: Count = shared(0)
    colour: bool = shared(False)

    @action
    def make(self) -> None:
        self.made += 1

    @action
    def ship(self) -> None:
        self.shipped = self.made

    @action
    def take(self) -> None:
        self.received = self.shipped

    @invariant
    def safe(self) -> bool:
        return self.received <= self.made
"""


@pytest.fixture
def run(quorate):
    """Return a function that gives the JSON report of a command on `own.py`."""
    return lambda command, *options: json.loads(quorate(command, "own.py", *options, "--format", "json").stdout)


@thin("vote_once")
@pytest.mark.parametrize("name", BUGS)
def test_saved_lemmas_prove_a_protocol_but_not_its_broken_twin(name, folder, run):
    file = folder / "own.py"
    file.write_text((MODELS / f"{name}.py").read_text())
    found = run("prove", "--save-lemmas", *UNHURRIED)
    assert (found["outcome"], found["warnings"]) == ("proved", [])
    assert "self.sent(" in file.read_text()
    file.write_text(file.read_text().replace(*BUGS[name], 1))
    broken = run("prove", *UNHURRIED)
    assert (broken["outcome"], broken["lemmas"], broken["warnings"]) == ("violated", found["lemmas"], [])


@pytest.mark.slow
def test_ci_uses_saved_lemmas_and_check_keeps_its_counts(folder, run, quorate, monkeypatch):
    (folder / "own.py").write_text((MODELS / "vote_once.py").read_text())
    before = run("check", "--exactly")["distinct_states"]
    assert "vote_is_sent_once" in run("prove", "--save-lemmas", *UNHURRIED)["lemmas"]
    assert run("check", "--exactly")["distinct_states"] == before
    monkeypatch.delattr(repairs, "infer_lemmas")
    (folder / "quorate.toml").write_text('[[check]]\nname = "proof"\nmodel = "own.py"\nprove = true\n')
    assert quorate("ci").exit_code == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    "content",
    [
        RELAY.rstrip().encode(),
        RELAY.replace("\n", "\r\n").encode("utf-8-sig"),
        f"# coding: latin-1\n{RELAY}".replace("    ", "\t").encode("latin-1"),
    ],
    ids=["no-last-newline", "windows", "latin-1"],
)
def test_saving_keeps_every_line_of_the_file(content, folder, run):
    (folder / "own.py").write_bytes(content)
    run("prove", "--save-lemmas", *UNHURRIED)
    saved = (folder / "own.py").read_bytes()
    assert all(line in saved for line in content.splitlines(keepends=True))
    again = run("prove", "--save-lemmas", *UNHURRIED)
    assert (again["outcome"], again["inferred"], (folder / "own.py").read_bytes()) == ("proved", None, saved)


@pytest.mark.slow
def test_a_name_that_the_encoding_lacks_is_reported(folder, quorate):
    # Python reads the micro sign as a Greek letter, which Latin-1 does not have.
    content = f"# coding: latin-1\n{RELAY}".replace("shipped", "\xb5_shipped").encode("latin-1")
    (folder / "own.py").write_bytes(content)
    result = quorate("prove", "own.py", "--save-lemmas", *UNHURRIED)
    assert all(part in result.stderr for part in ("iso-8859-1", "U+03BC", "UTF-8")), result.output
    assert (folder / "own.py").read_bytes() == content


@pytest.mark.slow
def test_saving_again_comments_out_a_lemma_that_has_become_false(folder, run):
    file = folder / "own.py"
    file.write_text(RELAY)
    (old,) = run("prove", "--save-lemmas", *UNHURRIED)["lemmas"]
    changed = file.read_text().replace("shipped = self.made", "shipped = self.made + 1")
    file.write_text(changed.replace("received = self.shipped", "received = self.made"))
    run("prove", "--save-lemmas", *UNHURRIED)
    assert f"# def {old}(" in file.read_text()
    assert run("prove", "--no-infer")["outcome"] == "proved"


@pytest.mark.parametrize("arguments", [("raft",), ("counter.py", "--no-infer")])
def test_lemmas_that_cannot_be_saved_are_refused_before_the_proof(arguments, quorate):
    result = quorate("prove", *arguments, "--save-lemmas")
    assert (result.exit_code, result.stdout) == (2, "")
    assert "--save-lemmas" in result.stderr


@pytest.mark.slow
def test_a_failure_shows_the_fields_that_matter_and_what_was_never_reached(folder, quorate):
    (folder / "own.py").write_text(RELAY)
    short = quorate("prove", "own.py", "--no-infer").stdout
    assert mentions(short, "NOT PROVED", "next")
    assert re.search(r"has made=(0 with shipped=[12]|1 with shipped=2)\n", short)  # the solver may pick any of these
    assert "colour" not in short
    assert "colour" in quorate("prove", "own.py", "--no-infer", "-v").stdout


@pytest.mark.slow
def test_a_failure_leaves_lemmas_to_continue_from(folder, quorate, run):
    """The grammar cannot say that a number is even."""
    even = RELAY.replace("+= 1", "+= 2").replace("<= self.made", "<= self.made and self.received % 2 == 0")
    (folder / "own.py").write_text(even)
    result = quorate("prove", "own.py", "--save-lemmas", *UNHURRIED)
    assert (result.exit_code, "established" in result.stdout) == (3, True)
    assert len(result.stdout.splitlines()) <= 25
    with (folder / "own.py").open("a") as file:
        file.write("    @lemma\n    def even(self) -> bool:\n        return self.made % 2 == self.shipped % 2 == 0\n")
    assert run("prove", "--no-infer")["outcome"] == "proved"


EVEN = """
    @invariant
    def is_even(self) -> bool:
        return self.received % 2 == 0
"""


@pytest.mark.slow
def test_a_failure_lists_the_proved_invariants_and_shows_where_inference_stopped(folder, quorate, run):
    (folder / "own.py").write_text(RELAY.replace("+= 1", "+= 2") + EVEN)
    found = run("prove", *UNHURRIED)
    assert (found["outcome"], found["proved"], found["inexpressible"]) == ("not proved", ["safe"], ["arithmetic"])
    assert found["failure"]["property"] == "is_even"
    assert {each["answer"] for each in found["obligations"] if each["property"] == "safe"} == {"proved"}
    result = quorate("prove", "own.py", *UNHURRIED, "-v")
    made, shipped = (int(re.search(rf"{name} *=? *(\d+)", result.stdout)[1]) for name in ("made", "shipped"))
    assert shipped <= made  # the established lemma holds in the state that is shown
    result = quorate("prove", "own.py", *UNHURRIED)
    assert result.exit_code == 3
    assert re.search(r"proved +safe\n.*limit +inference cannot express arithmetic", result.stdout, re.DOTALL)


@pytest.mark.slow
def test_a_failure_shows_a_dict_as_traces_do(folder, quorate):
    changed = RELAY.replace("colour: bool = shared(False)", "log: dict[Count, bool] = shared({})")
    (folder / "own.py").write_text(changed.replace("<= self.made", "<= self.made or 0 in self.log"))
    assert "log={}" in quorate("prove", "own.py", "--no-infer").stdout


@pytest.fixture
def saved(folder, run):
    """Return a function that saves the lemmas of a model, and then edits the model but not the saved class."""

    def save(text=RELAY, *edits):
        file = folder / "own.py"
        file.write_text(text)
        run("prove", "--save-lemmas", *UNHURRIED)
        model, decorator, lemmas = file.read_text().partition("@proof_of")
        for old, new in edits:
            model = model.replace(old, new)
        file.write_text(model + decorator + lemmas)
        return file

    return save


NESTED = RELAY.replace("    most: int", "    class Phase(Enum):\n        OFF, ON = 0, 1\n\n    most: int")
NESTED = NESTED.replace("from typing", "from enum import Enum\nfrom typing")
NESTED = NESTED.replace("colour: bool = shared(False)", "phase: Phase = shared(Phase.OFF)")
NESTED = NESTED.replace("self.received = self.shipped", "self.received = 1 if self.phase is Relay.Phase.ON else 0")


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        NESTED.replace("self.shipped = self.made", "self.phase = Relay.Phase.ON if self.made else self.phase"),
        RELAY.replace("class Relay", "def proof_of(n: int) -> int:\n    return n\n\n\nclass Relay"),
    ],
    ids=["nested-class", "own-proof-of"],
)
def test_saved_lemmas_name_what_they_mean(text, saved, run):
    saved(text)
    found = run("prove", "--no-infer")
    assert (found["outcome"], found["warnings"]) == ("proved", [])


@pytest.mark.slow
def test_lemmas_are_saved_before_the_code_that_runs_and_other_line_ends_stay(folder, run):
    main = b'\n\nif __name__ == "__main__":\n    print(Relay())\n'
    (folder / "own.py").write_bytes(RELAY.replace("\n", "\r\n", 1).encode() + main)
    run("prove", "--save-lemmas", *UNHURRIED)
    content = (folder / "own.py").read_bytes()
    assert (content.count(b"\r"), content.endswith(main), b"class RelayLemmas" in content) == (1, True, True)


@pytest.mark.slow
def test_lemmas_that_would_not_load_leave_the_file_alone(folder, quorate):
    text = f"{RELAY}\n\nassert 'RelayLemmas' not in globals() or 1 / 0\n"
    (folder / "own.py").write_text(text)
    before = sorted(folder.glob("*.py"))
    result = quorate("prove", "own.py", "--save-lemmas", *UNHURRIED)
    assert ((folder / "own.py").read_text(), sorted(folder.glob("*.py"))) == (text, before)
    assert (result.exit_code, "not saved" in result.stderr, "@lemma" in result.stdout) == (2, True, True)


@pytest.mark.slow
def test_saving_for_another_invariant_keeps_the_proof_of_the_first(folder, run):
    other = "\n    @invariant\n    def is_behind(self) -> bool:\n        return self.received <= self.made + 1\n"
    (folder / "own.py").write_text(RELAY + other)
    for name in ("safe", "is_behind"):
        run("prove", "--invariant", name, "--save-lemmas", *UNHURRIED)
    for name in ("safe", "is_behind"):
        assert run("prove", "--invariant", name, "--no-infer")["outcome"] == "proved"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "warning"),
    [
        (("shipped", "posted"), "no longer compiles"),
        (("def safe", "def sound"), None),
        (("def ship(", "def relates_made_shipped("), "no longer compiles"),
    ],
    ids=["field", "invariant", "name-of-a-lemma"],
)
def test_saved_lemmas_survive_a_renaming(edit, warning, saved, run):
    saved(RELAY, edit)
    assert run("check", "--exactly")["verdict"] == "holds"
    found = run("prove", "--save-lemmas", *UNHURRIED)
    assert found["outcome"] == "proved"
    assert [warning in each for each in found["warnings"]] == ([True] if warning else [])
    again = run("prove", "--no-infer")
    assert (again["outcome"], again["warnings"]) == ("proved", [])


@pytest.mark.slow
def test_a_false_saved_lemma_is_dropped_with_a_warning(saved, run):
    saved(RELAY, ("shipped = self.made", "shipped = self.made + 1"), ("= self.shipped", "= self.made"))
    found = run("prove", "--no-infer")
    assert found["outcome"] == "proved"
    assert ["is false in a reachable state" in each for each in found["warnings"]] == [True]


@pytest.mark.slow
@pytest.mark.parametrize("divisor", ["self.made", "(2 - self.made)"], ids=["at-once", "later"])
def test_a_saved_lemma_that_raises_is_dropped(divisor, saved, run):
    with saved().open("a") as file:
        file.write(f"\n    @lemma\n    def divides(self) -> bool:\n        return 1 // {divisor} >= -1\n")
    found = run("prove", "--no-infer")
    assert (found["outcome"], found["dropped"]) == ("proved", ["divides"])


def test_dropping_a_saved_lemma_hides_no_bug(saved, run):
    saved(RELAY, ("shipped = self.made", "shipped = self.made + (1 if self.made > 3 else 0)"))
    assert run("prove", *UNHURRIED)["outcome"] == "violated"


@pytest.mark.slow
def test_a_saved_argument_for_commit_safety_is_replaced_after_a_rename(quorate, tmp_path):
    path = tmp_path / "replicated.py"
    path.write_text(write_model(seed=0))
    options = ["-q", "--jobs", "1", "--time-limit", "600"]
    assert quorate("prove", str(path), "--save-lemmas", *options).stdout.startswith("PROVED")
    model, decorator, saved = path.read_text().partition("@proof_of")
    path.write_text(model.replace("leads", "is_leader") + decorator + saved)
    assert quorate("prove", str(path), "--save-lemmas", *options).stdout.startswith("PROVED")
    assert "\n    round_author:" not in path.read_text()
    again = quorate("prove", str(path), "--no-infer", *options)
    assert again.stdout.startswith("PROVED")
    assert "warning" not in again.stderr
