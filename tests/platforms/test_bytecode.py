"""An edit that keeps a file's size and modification second never gets the old verdict."""

import base64
import hashlib
import importlib
import os
import py_compile
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.loading.importing import ModuleScope
from quorate.models.language import ModelError

MODES = [py_compile.PycInvalidationMode.TIMESTAMP, py_compile.PycInvalidationMode.UNCHECKED_HASH]


def edit(path, old, new):
    before = path.stat()
    path.write_text(path.read_text().replace(old, new))
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


@pytest.fixture(params=["constant", "method", "imported", "package"])
def stale(request, model, mode):
    """Return a violated model whose cached bytecode holds."""
    changed, wrong, right = model, "LIMIT = 2", "LIMIT = 1"
    if request.param == "method":
        wrong, right = "n > 1", "n > 2"
    elif request.param == "imported":
        edit(model, wrong, "from relay_settings import LIMIT")
        changed = Path("relay_settings.py")
        changed.write_text(wrong)
    elif request.param == "package":
        Path("relays").mkdir()
        Path("relays/__init__.py").touch()
        changed = model = model.rename("relays/relay.py")
    edit(changed, wrong, right)
    py_compile.compile(str(changed), invalidation_mode=mode)
    edit(changed, right, wrong)
    return model


def module_name(path):
    return ".".join(path.with_suffix("").parts)


@pytest.mark.parametrize("mode", MODES)
def test_the_command_line_runs_the_source(quorate, stale):
    for name in (stale, f"{module_name(stale)}:Relay"):
        assert quorate("check", name, "--engine", "reference").exit_code == 1


@pytest.mark.parametrize("mode", MODES)
def test_a_stale_python_import_is_rejected_until_the_user_deletes_the_bytecode(stale, monkeypatch):
    monkeypatch.syspath_prepend(Path.cwd())
    with ModuleScope().activate():
        for _ in range(2):
            with pytest.raises(ModelError) as raised:
                check(importlib.import_module(module_name(stale)).Relay(), exactly=True)
            assert raised.value.code == "stale-bytecode"
    (cache,) = (each for each in Path.cwd().rglob("*.pyc") if str(each) in raised.value.instead)
    cache.unlink()
    with ModuleScope().activate():
        assert check(importlib.import_module(module_name(stale)).Relay(), engine="reference", exactly=True).violation


@pytest.mark.parametrize("mode", MODES)
def test_current_bytecode_is_accepted(model, mode, monkeypatch):
    monkeypatch.syspath_prepend(Path.cwd())
    cache = py_compile.compile(str(model), invalidation_mode=mode)
    with ModuleScope().activate():
        assert importlib.import_module("relay").Relay().top == 3
    assert Path(cache).exists()


@pytest.mark.parametrize("is_edited", [False, True])
def test_an_installed_dependency_may_have_other_bytecode_unless_it_was_edited(model, monkeypatch, is_edited):
    monkeypatch.syspath_prepend(Path.cwd())
    dependency = Path("relay_tools.py")
    dependency.write_text("SIZE = 1\n")
    cache = Path(py_compile.compile(str(dependency)))
    edit(dependency, "1", "2")  # the bytecode now differs, as if another compiler had produced it
    digest = base64.urlsafe_b64encode(hashlib.sha256(dependency.read_bytes()).digest()).decode().rstrip("=")
    Path("relay_tools-1.dist-info").mkdir()
    Path("relay_tools-1.dist-info/RECORD").write_text(f"relay_tools.py,sha256={digest},9\n")
    if is_edited:
        edit(dependency, "2", "3")
    with ModuleScope().activate():
        importlib.import_module("relay_tools")
        if is_edited:
            with pytest.raises(ModelError, match="stale-bytecode"):
                importlib.import_module("relay").Relay()
        else:
            assert importlib.import_module("relay").Relay().top == 3
    assert cache.exists()


def test_a_model_that_pytest_rewrote_is_verified(model):
    test = Path("test_relay.py")
    assertion = "assert not check(Relay(), engine='reference', exactly=True).violation"
    body = f"from quorate.checker import check\ndef test_it():\n    {assertion}"
    test.write_text(model.read_text().replace("LIMIT = 2", "LIMIT = 1") + body)

    def run():
        env = {**os.environ, "PYTHONDONTWRITEBYTECODE": "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        done = subprocess.run([sys.executable, "-m", "pytest", test], env=env, capture_output=True, text=True)
        return done.returncode, "error[stale-bytecode]" in done.stdout

    assert run() == (0, False)
    edit(test, "LIMIT = 1", "LIMIT = 2")
    assert run()[0] == 1  # rejected as stale, or violated if this pytest validates its cache by hash
    shutil.rmtree("__pycache__")
    assert run() == (1, False)
