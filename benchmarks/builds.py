"""The files of a commit, or of this checkout, and the way to run them without an installation."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]

QUORATE = (sys.executable, "-P", "-c", "from quorate.checker.__main__ import main; main()")
"""The command of whichever build the environment selects."""


def export(revision: str) -> Path:
    """Return a folder in `build` that has the files of a revision, and is named for its commit.

    Raises: `ValueError` if the revision does not exist, or is too old to run without an installation.
    """
    command = ["git", "rev-parse", "--verify", "--short=8", f"{revision}^{{commit}}"]
    parsed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if parsed.returncode != 0:
        raise ValueError(f"{revision} is no commit of this repository; name a tag or a commit, or fetch it first")
    tree = ROOT / "build/revisions" / parsed.stdout.strip()
    if not tree.exists():
        tree.parent.mkdir(parents=True, exist_ok=True)
        unfinished = Path(tempfile.mkdtemp(dir=tree.parent))
        archive = subprocess.check_output(["git", "archive", tree.name], cwd=ROOT)
        subprocess.run(["tar", "-x", "-C", unfinished], input=archive, check=True)
        unfinished.rename(tree)
    if not (tree / "tests/clone/quorate.py").exists():  # the installed package would run in its place
        raise ValueError(f"{revision} has no tests/clone, through which it would be imported; name a later commit")
    return tree


def environment_for(tree: Path, cache: Path) -> dict[str, str]:
    """Return the environment in which `QUORATE` runs the build in a folder."""
    return {**os.environ, "PYTHONPATH": str(tree / "tests/clone"), "QUORATE_CACHE_DIR": str(cache)}
