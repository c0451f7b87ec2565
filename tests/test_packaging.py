"""Check the package list, the wheel, the root module and the version."""

import ast
import shutil
import subprocess
import sys
import tomllib
import zipfile
from importlib.metadata import version
from pathlib import Path

import pytest
from click.testing import CliRunner
from packaging.version import Version

import quorate
from quorate.checker.cli import main

from .tools import give_up, require_package

ROOT = Path(__file__).parent.parent
IMPORTS = (ast.Import, ast.ImportFrom)
NOT_SHIPPED = {"tests", "build", "benchmarks", "docs"}


def settings() -> dict[str, object]:
    found: dict[str, object] = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["setuptools"]
    return found


def test_tests_and_their_subprocesses_import_this_clone(tmp_path):
    command = [sys.executable, "-c", "import quorate; print(quorate.__file__)"]
    in_subprocess = subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout.strip()
    assert Path(quorate.__file__).parent == Path(in_subprocess).parent == ROOT.resolve()


def test_every_package_is_shipped() -> None:
    folders = [p.parent.relative_to(ROOT) for p in ROOT.glob("[a-z]*/**/__init__.py")]
    found = {".".join(("quorate", *f.parts)) for f in folders if f.parts[0] not in NOT_SHIPPED}
    assert settings()["packages"] == sorted(found | {"quorate"})


def test_every_data_file_is_shipped():
    for package in settings()["packages"][1:]:
        folder = ROOT.joinpath(*package.split(".")[1:])
        files = {file for file in folder.glob("[!.]*.*") if file.suffix != ".py"}
        assert files == {
            file for pattern in settings()["package-data"].get(package, ()) for file in folder.glob(pattern)
        }


def test_a_wheel_has_nothing_from_an_earlier_build(tmp_path: Path) -> None:
    require_package("setuptools")
    if Version(version("setuptools")) < Version("77"):
        give_up("setuptools is older than 77: run pip install -e '.[dev]'")
    for name in ("pyproject.toml", "setup.cfg", "README.md", "LICENSE", "__init__.py"):
        shutil.copy(ROOT / name, tmp_path)
    for package in settings()["packages"]:
        tmp_path.joinpath(*package.split(".")[1:]).mkdir(exist_ok=True)
    (tmp_path / "build/lib/quorate").mkdir(parents=True)
    for name in ("removed.py", "__init__.py"):  # The second is newer than its source.
        (tmp_path / "build/lib/quorate" / name).write_text("old = True\n")
    build = "from setuptools.build_meta import build_wheel; build_wheel('dist')"
    subprocess.run([sys.executable, "-P", "-c", build], cwd=tmp_path, check=True, capture_output=True)
    with zipfile.ZipFile(next(tmp_path.glob("dist/*.whl"))) as wheel:
        files = {name: wheel.read(name) for name in wheel.namelist() if name.endswith(".py")}
    assert files == {"quorate/__init__.py": (ROOT / "__init__.py").read_bytes()}


def test_root_module_has_no_runtime_imports() -> None:
    imported = [node for node in ast.parse((ROOT / "__init__.py").read_text()).body if isinstance(node, IMPORTS)]
    assert [ast.unparse(node) for node in imported] == ["from typing import TYPE_CHECKING"]
    assert [p.name for p in ROOT.glob("*.py")] == ["__init__.py"]


def test_version_matches_installed_metadata() -> None:
    assert quorate.__version__ == version("quorate")
    assert CliRunner().invoke(main, ["--version"]).stdout == f"quorate {quorate.__version__}\n"
    with pytest.raises(AttributeError, match="module 'quorate' has no attribute 'version'"):
        getattr(quorate, "version")  # noqa: B009
