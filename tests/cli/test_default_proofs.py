"""`quorate prove` and proofs in `quorate ci`, with the real solver on a small model."""

from __future__ import annotations

import json
import textwrap
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.checker.reporting.formats import REPORTS
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.models.language.proofs import proof_classes
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..pipeline import proof_models
from ..support.command_line import Quorate, mentions
from ..tiers import thin

FAST = ("--jobs", "1", "--no-infer", "--time-limit", "10m")


@pytest.fixture(autouse=True)
def _fencing(folder: Path) -> None:
    (folder / "fencing.py").write_text(Path(proof_models.__file__).read_text())


def test_a_violation_is_saved_before_the_counterexamples_to_induction(quorate: Quorate, folder: Path) -> None:
    model = ("fencing.py:Declared", "--with", "fencing.py:Forgetful")
    result = quorate("prove", *model, *FAST, "--format", "json", "--trace", "it.json")
    found = json.loads(result.stdout)
    assert (result.exit_code, found["outcome"], found["verdict"]) == (1, "violated", "not inductive")
    assert (found["unbounded"], found["bounds"], found["disabled"]) == (["leases", "crashes"], ["stores=1"], [])
    assert (found["violation"]["property"], found["violation"]["length"]) == ("had_a_lease", 4)
    assert json.loads((folder / "it.json").read_text()) == found["violation"]["trace"]
    assert found["meanings"]["sees_granted_tokens"]
    induction = sorted(folder.glob("it-*.json"))
    assert induction
    for file in (folder / "it.json", *induction):
        replayed = json.loads(quorate("replay", file.name, "--model", *model, "--format", "json").stdout)
        assert replayed["traces"][0]["outcome"] == "reproduced"
    exported = quorate("export", induction[0].name, "--model", *model, "--format", "text")
    assert (exported.exit_code, exported.stderr, "highest" in exported.stdout) == (0, "", True)


@pytest.mark.parametrize("named", [(), ("--invariant", "had_a_lease")])
def test_a_counterexample_to_induction_exits_with_3(quorate: Quorate, named: tuple[str, ...]) -> None:
    result = quorate("prove", "fencing.py:Fencing", *named, *FAST, "--allow-inconclusive")
    assert (result.exit_code, result.stdout[:10]) == (3, "NOT PROVED")


@thin("quiet0")
@pytest.mark.parametrize("quiet", [(), ("--quiet",)])
def test_remaining_bounds_and_disabled_faults_are_printed(quorate: Quorate, quiet: tuple[str, ...]) -> None:
    result = quorate("prove", "fencing.py:Declared", "-p", "crashes=0", *FAST, *quiet)
    assert result.exit_code == 0
    assert mentions(result.stdout, "PROVED", "stores=1", "leases=unbounded", "no crash (crashes=0)")


@pytest.mark.slow
def test_inferred_lemmas_can_be_pasted_into_a_proof_class(quorate: Quorate, folder: Path) -> None:
    result = quorate("prove", "fencing.py:Fencing", "--jobs", "1", "--time-limit", "10m", "--format", "json")
    found = json.loads(result.stdout)
    assert (result.exit_code, found["unbounded"]) == (0, ["leases", "crashes"])
    with (folder / "fencing.py").open("a") as file:
        body = textwrap.indent(textwrap.dedent(found["inferred"]), "    ")
        file.write(f'\n\n@proof_of("had_a_lease")\nclass Kept(Fencing):\n{body}\n')
    again = json.loads(quorate("prove", "fencing.py:Fencing", *FAST, "--format", "json").stdout)
    assert (again["outcome"], again["lemmas"], again["inferred"]) == ("proved", found["lemmas"], None)


def configure(folder: Path, *lines: str) -> None:
    (folder / "quorate.toml").write_text("\n".join(["[[check]]", 'name = "safe"', *lines]))


def test_config_shows_the_command_of_a_proof(quorate: Quorate, folder: Path) -> None:
    keys = 'prove = ["natural"]', 'unbounded = ["leases"]', "parameters = { stores = 2 }", 'time-limit = "2m"'
    configure(folder, 'model = "fencing.py:Declared"', *keys)
    command = "quorate prove fencing.py:Declared -p stores=2 --invariant natural --unbounded leases --time-limit 120"
    assert quorate("config").stdout.splitlines()[-1].strip() == command


@pytest.mark.parametrize(
    "keys",
    [
        ("prove = true", "symmetry = true"),
        ("prove = true", 'expect = "violated: natural"'),
        ("prove = false", 'unbounded = "leases"'),
        ("seed = 1", "prove = 3"),
    ],
)
def test_keys_of_the_other_kind_are_rejected_at_their_line(
    quorate: Quorate, folder: Path, keys: tuple[str, str]
) -> None:
    configure(folder, 'model = "fencing.py:Declared"', *keys)
    result = quorate("config")
    assert (result.exit_code, mentions(result.stderr, "quorate.toml:5", "bad-configuration")) == (2, True)


@pytest.mark.parametrize(
    ("keys", "status", "outcome"),
    [
        (('model = "fencing.py:Declared"', "prove = true"), 0, "passed"),
        (('model = "fencing.py:Declared"', 'with = "fencing.py:Forgetful"', "prove = true"), 1, "violated"),
        (('model = "fencing.py:Fencing"', 'prove = "had_a_lease"'), 3, "inconclusive"),
    ],
)
def test_ci_fails_unless_a_proof_succeeds(
    quorate: Quorate, folder: Path, keys: tuple[str, ...], status: int, outcome: str
) -> None:
    configure(folder, *keys, 'time-limit = "10m"')
    result = quorate("ci", *(word for form in REPORTS for word in ("--report", f"{form}=report.{form}")))
    assert result.exit_code == status
    case = json.loads((folder / "report.jsonl").read_text())
    assert (case["outcome"], [each["name"] for each in case["properties"]]) == (outcome, ["had_a_lease"])
    suites = ElementTree.parse(folder / "report.junit").getroot()
    assert int(suites.attrib["failures"]) + int(suites.attrib["errors"]) == (status != 0)
    assert all("stores=1" in (folder / f"report.{form}").read_text() for form in ("markdown", "html", "junit"))
    assert len(list(folder.glob("traces/safe/*.json"))) == (status == 1)
    assert quorate("ci", "--only-kept").exit_code == (status == 1)


def test_a_proof_class_reaches_only_the_check_that_imports_it(quorate: Quorate, folder: Path) -> None:
    (folder / "extra.py").write_text(
        "from quorate.models.language import lemma, proof_of\n"
        "from quorate.models.two_phase_commit import TwoPhaseCommit\n\n"
        '@proof_of("consistent")\n'
        "class Extra(TwoPhaseCommit):\n"
        "    @lemma\n"
        "    def marker(self) -> bool:\n"
        "        return True\n"
    )
    configure(folder, 'model = "extra.py"', "prove = true")
    (entry,) = load_configuration(folder).entries
    entry.protocol()
    assert proof_classes(TwoPhaseCommit) == ()
    with entry.imported.activate():
        assert [each.__name__ for each in proof_classes(TwoPhaseCommit)] == ["Extra"]
