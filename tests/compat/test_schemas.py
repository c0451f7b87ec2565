"""The output of each command fits its schema, which describes every key."""

import json
import shutil

import pytest
from jsonschema import Draft202012Validator

from ..manual import read
from .record import HERE, OUTPUTS, run
from .schemas import FILES, SCHEMAS, json_api, list_objects, list_undescribed

RECORDED = ("result-holds", "result-violated", "proof", "replay", "layout", "comparison", "mutation")
COMMANDS = [
    *(OUTPUTS[name] for name in (*RECORDED, "follow-accepted", "follow-rejected")),
    "check door.py --exactly --engine reference --format json",
    "check mutant:two-phase-commit-blocks --exactly --engine reference --format json",
    "check lock.py --exactly --engine reference --from trace-lock.json --format json",
    "check lock.py --exactly --checkpoint kept --format json",
    "check raft --exactly --engine reference --max-states 50 --format json",
    "simulate lock.py -p crashes=1 --engine reference --format json",
    "bmc lock.py --depth 8 -p crashes=1 --format json",
    "prove lock.py --invariant exclusive -p crashes=1 --jobs 1 --format json",
    "compare lock.py changed.py -p clients=2 --exactly --format json",
    "replay trace-lock.json --model changed.py --format json",
]


@pytest.mark.parametrize("command", COMMANDS)
def test_output_fits_its_schema(command, work):
    shutil.copy(HERE / "releases/d453d56/trace-lock.json", work)
    (work / "changed.py").write_text((work / "lock.py").read_text().replace("volatile(", "durable("))
    output = json.loads(run(command).stdout)
    Draft202012Validator(SCHEMAS[output["schema"]]).validate(output)
    assert list(list_undescribed(output, json_api(), output["schema"])) == []


def test_a_key_that_the_schema_lacks_is_noticed():
    output = {"coverage": {"runs": [{"kind": "search", "colour": "red"}]}, "cut": {"terms": 1}}
    assert list(list_undescribed(output, json_api(), "quorate.result/1")) == ["quorate.result/1.coverage.runs[].colour"]


@pytest.mark.parametrize("name", SCHEMAS)
def test_every_key_has_a_description(name):
    Draft202012Validator.check_schema(SCHEMAS[name])
    for _, keys in list_objects(SCHEMAS[name]):
        assert [key for key, value in keys.items() if not value.get("description")] == []


def test_the_manual_links_every_schema():
    assert [file.name for file in FILES if f"/schema/{file.name})" not in read("docs/formats.md")] == []
