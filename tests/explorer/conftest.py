"""Explorer server fixtures."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate.checker.workflows.explorer import ExplorerServer

from ..support.explorer import serve
from . import toys


@pytest.fixture
def server(tmp_path: Path) -> Iterator[ExplorerServer]:
    """Serve `Game` from a copy of its file, since search subprocesses cannot import the tests."""
    model = tmp_path / "game.py"
    model.write_text(Path(toys.__file__).read_text())
    with serve(toys.Game(crashes=1), f"{model}:Game") as server:
        yield server
