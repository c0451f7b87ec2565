import shutil

import pytest

from .record import HERE


@pytest.fixture
def work(tmp_path, monkeypatch):
    """A working directory with a copy of the input files."""
    shutil.copytree(HERE / "inputs", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def edit(work):
    def replace(name, old, new):
        text = (work / name).read_text()
        assert old in text
        (work / name).write_text(text.replace(old, new))

    return replace
