"""Commands in a locale without UTF-8, and under a limit on the address space."""

import os
import resource
import subprocess
import sys
from pathlib import Path

import pytest

from ..tools import require_package


def run(*words, **options):
    command = [sys.executable, "-m", "quorate.checker", *words]
    return subprocess.run(command, capture_output=True, text=True, errors="replace", **options)


@pytest.mark.skipif(sys.platform == "darwin", reason="file names are always UTF-8 there")
def test_a_name_that_the_locale_cannot_spell_is_a_usage_error(model):
    Path("quorate.toml").write_text('[[check]]\nname = "café"\nmodel = "relay.py"\n', "utf-8")
    done = run("ci", env=os.environ | {"LC_ALL": "C", "PYTHONCOERCECLOCALE": "0", "PYTHONUTF8": "0"})
    assert (done.returncode, "PYTHONUTF8=1" in done.stdout + done.stderr) == (2, True)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "darwin", reason="it does not enforce the limit")
def test_a_local_cluster_fits_a_limited_address_space(model):
    require_package("ray")
    words = "check", "two-phase-commit", "--exactly", "--cluster", "local"
    done = run(*words, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (6 * 10**9, 6 * 10**9)))
    assert done.returncode == 0, done.stderr
