"""The reference of `quorate follow`."""

import json

from ..manual import documented_keys, run, save


def test_all_json_keys_are_documented(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    save("election.jsonl")
    result = json.loads(run("follow", "election.jsonl", "--model", "raft", "--format", "json")[1])
    assert sorted(documented_keys("docs/formats.md#The validation of a log as JSON")) == sorted(result)
