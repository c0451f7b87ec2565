"""Tools that the `test` extra does not install. A test that lacks one is skipped, or fails in CI."""

import os
from importlib.util import find_spec

import pytest

IN_CI = os.environ.get("CI", "").lower() not in ("", "0", "false")
"""Read once, because tests of the command line remove the variable."""


def give_up(reason):
    """Skip the test or the module that is being collected, or fail it in CI."""
    if IN_CI:
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason, allow_module_level=True)


def require_package(name):
    """Give up unless a package of the `dev` extra is installed."""
    if find_spec(name) is None:
        give_up(f"{name} is not installed: run pip install -e '.[dev]'")
