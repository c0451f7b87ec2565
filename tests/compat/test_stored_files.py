"""Files written by earlier releases still open, and their readers still find every key."""

import json
import re
import shutil
import tomllib

import pytest
from packaging.version import Version

from quorate.checker.semantics import System
from quorate.models.mutants import MUTANTS
from quorate.traces import read, verify

from ..tiers import thin
from .record import HERE, OUTPUTS, output_of, run

RELEASES = HERE / "releases"
LOCK = RELEASES / "d453d56/trace-lock.json"


def stored(pattern):
    return pytest.mark.parametrize("file", sorted(RELEASES.glob(pattern)), ids=lambda f: f"{f.parent.name}-{f.stem}")


def option_for(recorded):
    models = {"Lock": "--model lock.py", "Door": "--model door.py", "Notaries": "--model notary.py"}
    models["Parcels"] = "--model parcels.py"
    return models.get(recorded["model"]["class"], "")


@stored("*/trace-*")
def test_a_stored_trace_replays_and_exports(file, work):
    shutil.copy(file, "old.json")
    recorded = json.loads(file.read_text())
    model = option_for(recorded)
    [replayed] = json.loads(run(f"replay old.json {model} --format json").stdout)["traces"]
    assert replayed["outcome"] == "reproduced"
    assert len(json.loads(run(f"export old.json {model} --format itf").stdout)["states"]) == recorded["length"] + 1


@thin("d453d56-trace-lock", "36ad632b-trace-lasso", "trace-2*")
@stored("*/trace-*")
def test_a_stored_trace_is_updated_after_a_rename(file, work):
    recorded = json.loads(file.read_text())
    actions = [step["action"] for step in recorded["steps"] if step["kind"] == "action"]
    text = file.read_text()
    for action in actions[:1]:
        text = re.sub(rf'(?<=[".:]){action}(?=[" ])', "former_name", text)
    (work / "old.json").write_text(text)
    done = run(f"traces update old.json {option_for(recorded)}")
    assert done.exit_code == 0, done.output
    updated = json.loads((work / "old.json").read_text())
    assert [step["action"] for step in updated["steps"]] == [step["action"] for step in recorded["steps"]]
    assert run(f"replay old.json {option_for(recorded)}").exit_code == 1


def test_a_trace_with_the_field_names_of_the_first_release_is_read():
    file = RELEASES / "626a677/trace-renamed-field.json"
    assert '"heard"' in file.read_text()
    trace = read(file, System(MUTANTS["raft-steps-down-with-free-vote"].instance()))
    verify(trace)
    assert (trace.violated, trace.length) == ("vote_once", 4)


@pytest.mark.parametrize("name", ["abd-only-reads", "chain-reads-anywhere"])
def test_a_trace_with_the_hand_written_history_of_a_register_is_read(name):
    file = RELEASES / f"register-history/{name}.json"
    assert "_recorded_" not in file.read_text()
    trace = read(file, System(MUTANTS[name].instance()))
    verify(trace)
    assert (trace.violated, trace.length) == ("linearizable_register", MUTANTS[name].length)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("    holding: bool", "    spare: bool = durable(False)\n    holding: bool"),
        ("waiting", "spare"),
        ("Range(0, 2)]", "Range(0, 2)]\n    spare: bool = False"),
    ],
    ids=["added-field", "renamed-field", "added-message-field"],
)
def test_a_trace_that_replays_on_a_changed_model_exports(old, new, edit):
    shutil.copy(LOCK, "old.json")
    edit("lock.py", old, new)
    text = run("export old.json --model lock.py --format json").stdout
    exported = json.loads(text)
    assert (exported["violated"], exported["length"], exported["model"]["name"]) == ("exclusive", 7, "lock.py")
    assert '"spare"' in text


def test_a_trace_that_neither_fits_nor_replays_is_not_exported(edit):
    shutil.copy(LOCK, "old.json")
    edit("lock.py", "waiting", "asked")
    edit("lock.py", "volatile(False)", "durable(False)")
    done = run("export old.json --model lock.py --format json")
    assert (done.exit_code, done.stdout) == (2, "")


@pytest.mark.parametrize("command", ["replay", "export --format itf"])
def test_a_huge_recorded_parameter_is_rejected(command, work):
    trace = json.loads((RELEASES / "d453d56/trace-renamed-field.json").read_text())
    trace["parameters"]["values"] = 10**9
    (work / "huge.json").write_text(json.dumps(trace))
    assert run(f"{command} huge.json").exit_code == 2


def typed_paths(value, path=""):
    """Yield the path of every key, and of every value other than null together with its type."""
    yield path
    if path.endswith(".schema"):
        yield f"{path} = {value}"
    if value is not None:
        yield f"{path}: {'int' if isinstance(value, float) else type(value).__name__}"
    if isinstance(value, dict):
        for key, item in value.items():
            yield from typed_paths(item, f"{path}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from typed_paths(item, f"{path}[]")


def documents(text):
    try:
        return [json.loads(text)]
    except ValueError:
        return [json.loads(line) for line in text.splitlines()]


@pytest.fixture(scope="module")
def outputs():
    """The current output of each command that has run, which is compared with that of every release."""
    return {}


@stored("*/output-*")
def test_json_output_keeps_its_keys_and_types(file, work, outputs):
    shutil.copy(LOCK, work)
    shutil.copy(RELEASES / "trace-2/trace-faults.json", work)
    command = OUTPUTS[file.stem.removeprefix("output-")]
    if command not in outputs:
        outputs[command] = output_of(command, run(command))
    current = documents(outputs[command])
    lost = set(typed_paths(documents(file.read_text()))) - set(typed_paths(current))
    # The key stays, but a comparison now tries those faults, so its list has no items.
    assert lost <= {"[].candidate.untried_faults[]", "[].candidate.untried_faults[]: str"}


def test_a_stored_configuration_and_log_are_accepted(work):
    assert run("config").exit_code == 0
    assert run("follow lock.jsonl --model lock.py").exit_code == 0


def test_the_version_is_later_than_every_recorded_release():
    """pip keeps the installed code if an upgrade has the same version. See "Releasing" in CONTRIBUTING.md."""
    # A folder that is named after a format, such as trace-2, holds samples of it and no release.
    files = (file for file in RELEASES.glob("*/trace-*.json") if "-" not in file.parent.name)
    tools = {json.loads(file.read_text())["tool"] for file in files}
    current = tomllib.loads((HERE.parents[1] / "pyproject.toml").read_text())["project"]["version"]
    assert Version(current) > max(Version(tool.removeprefix("quorate ")) for tool in tools)


def test_every_format_version_has_a_stored_file():
    def schemas(files):
        return {name for file in files for name in re.findall(r'"(quorate\.[a-z-]+/\d+)"', file.read_text())}

    sources = (file for top in ("checker", "traces", "logs") for file in (HERE.parents[1] / top).rglob("*.py"))
    assert schemas(sources) - schemas((*RELEASES.rglob("*.json"), *RELEASES.rglob("*.txt"))) == set()
