"""The edits that plant bugs in etcd's raft library."""

import subprocess

import pytest

from .conftest import ETCD


def copy_library(folder, edit, environment):
    return subprocess.run([ETCD / "library", folder, edit], env=environment, check=False).returncode


@pytest.mark.parametrize("edit", sorted(ETCD.rglob("*.sed")), ids=lambda edit: edit.stem)
def test_edit_gives_the_recorded_checksum(edit, go, tmp_path):
    assert copy_library(tmp_path / "raft", edit, go) == 0


def test_edit_of_the_wrong_line_is_rejected(go, tmp_path):
    edit = tmp_path / "shifted.sed"
    edit.write_text((ETCD / "bugs" / "votes-twice.sed").read_text().replace("\n1216s", "\n1217s"))
    assert copy_library(tmp_path / "raft", edit, go) == 2
