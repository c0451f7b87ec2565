"""Toolchains for the adapters. Without them a test is skipped, or fails in CI."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from ..tools import give_up

ROOT = Path(__file__).parent.parent.parent
ETCD = ROOT / "benchmarks" / "etcd"
PATH = os.pathsep.join([os.environ["PATH"], "/usr/local/go/bin", str(Path.home() / ".cargo" / "bin")])


@pytest.fixture(scope="session")
def go(tmp_path_factory):
    """An environment with Go and a cached etcd/raft, which downloads nothing."""
    found = {**os.environ, "GOPROXY": "off", "PATH": PATH, "TMPDIR": str(tmp_path_factory.mktemp("go"))}
    if not shutil.which("go", path=PATH):
        give_up("Go is not installed: run .ci/tools")
    if subprocess.run(["go", "mod", "download"], cwd=ETCD, env=found, capture_output=True, check=False).returncode:
        give_up("Go has no copy of go.etcd.io/raft/v3: run .ci/tools")
    return found


@pytest.fixture(scope="session")
def etcd_node(go, tmp_path_factory):
    """Return a function that builds the etcd adapter, with one of the planted bugs or none."""
    folder = tmp_path_factory.mktemp("etcd")

    def build(bug=None):
        program = folder / (bug or "unmodified")
        if not program.exists():
            edit = ETCD / "bugs" / f"{bug}.sed" if bug else ""
            subprocess.run([ETCD / "build", program, edit, ROOT / "adapters" / "etcd"], env=go, check=True)
        return program

    return build


@pytest.fixture(scope="session")
def rust_node(tmp_path_factory):
    """The adapter of the `raft` crate."""
    cargo = shutil.which("cargo", path=PATH) or give_up("Rust is not installed: install it with rustup")
    target = Path(os.environ.get("CARGO_TARGET_DIR") or tmp_path_factory.mktemp("target")).absolute()
    command = [cargo, "build", "--release", "--locked", "--target-dir", target]
    subprocess.run(command, cwd=ROOT / "adapters" / "raft-rs", env={**os.environ, "PATH": PATH}, check=True)
    return target / "release" / "raft-node"
