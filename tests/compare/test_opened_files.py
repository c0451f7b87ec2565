"""The record of the files that a model reads while it is loaded."""

import sys

from quorate.checker.workflows.compare.opened_files import record_opened_files


def test_recordings_share_one_audit_hook(tmp_path, monkeypatch):
    """Hooks stay for the life of a process, and each one slows all later checks."""
    first, second, added = tmp_path / "first", tmp_path / "second", []
    with record_opened_files() as outer:
        monkeypatch.setattr(sys, "addaudithook", added.append)
        first.write_text("")
        with record_opened_files() as inner:
            second.write_text("")
    first.read_text()
    assert (outer, inner, added) == ([first, second], [second], [])
