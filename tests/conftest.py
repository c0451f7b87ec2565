"""Hypothesis profiles, the cache of compiled models and the environment of subprocesses. See README.md."""

import gc
import os
import sys
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from quorate.checker.codegen import tiering
from quorate.checker.codegen.dialect import reusing_compiler
from quorate.checker.core.counterexamples import reconstruction
from quorate.checker.core.results.proof import Proof
from quorate.checker.core.results.search_result import SearchResult
from quorate.checker.pipeline.results import early_end
from quorate.models.language.excuses import describe_internal_error
from quorate.models.language.origins import Origin, origin_of

from .budgets import (  # noqa: F401
    AMPLE,
    a_few_bounds,
    ample_time,
    given_bounds,
    no_earlier_stops,
    no_second_level,
    no_walks,
    no_watchdog,
    stop_after,
    until_decided,
    with_recovery,
)
from .caching import monkeypatch, unchanging  # noqa: F401
from .cpu_times import CpuTimes
from .tiers import pytest_pycollect_makeitem  # noqa: F401

pytest.register_assert_rewrite(f"{__package__}.support")

settings.register_profile("thorough", derandomize=True, deadline=None, suppress_health_check=list(HealthCheck))
settings.register_profile("usual", settings.get_profile("thorough"), max_examples=30)
settings.register_profile("landing", settings.get_profile("thorough"), max_examples=15)
settings.load_profile("usual")

CLONE = Path(__file__).resolve().with_name("clone")


def pytest_configure(config):
    if config.option.markexpr == "not slow" and not config.getoption("hypothesis_profile"):
        settings.load_profile("landing")
    os.environ["QUORATE_CACHE_DIR"] = os.environ.get(
        "QUORATE_TEST_CACHE", str(config.rootpath / ".pytest_cache/compiled")
    )
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(CLONE), os.environ.get("PYTHONPATH")]))
    # As in the command: syntax trees and states are many small objects, and hardly any are cyclic garbage.
    gc.set_threshold(100_000)
    if os.environ.get("CI"):
        config.pluginmanager.register(CpuTimes())


@pytest.fixture(autouse=True, scope="session")
def _one_compiler():
    with reusing_compiler():
        yield


@pytest.fixture(autouse=True, scope="session")
def _no_early_optimisation():
    """Tests repeat short searches, each of which would ask the next for optimised code and end before it is ready."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(tiering, "WANTED_SECONDS", AMPLE)
        yield


@pytest.fixture(autouse=True, scope="session")
def _raising_internal_errors():
    """Fail on an error of ours that a check would only report beside its violation."""

    def raise_error(error, where):
        raise error

    with pytest.MonkeyPatch.context() as patch:
        for module in (early_end, reconstruction):
            patch.setattr(module, "describe_internal_error", raise_error)
        yield


@pytest.fixture(autouse=True, scope="session")
def _naming_verdicts():
    """Fail if the checker tests a result for truth. That is for users; in our code it reads as a test for None."""

    def guard(original):
        def is_true(result):
            assert origin_of(sys._getframe(1)) is not Origin.CHECKER, "compare the verdict or the outcome by its name"
            return original(result)

        return is_true

    with pytest.MonkeyPatch.context() as patch:
        for cls in (SearchResult, Proof):
            patch.setattr(cls, "__bool__", guard(cls.__bool__))
        yield


@pytest.fixture
def reporting_internal_errors():
    """Report those errors, as for users."""
    with pytest.MonkeyPatch.context() as patch:
        for module in (early_end, reconstruction):
            patch.setattr(module, "describe_internal_error", describe_internal_error)
        yield


def pytest_collection_finish():
    # Tests rewrite modules and load them again. With the same second and size, stale bytecode would pass as current.
    sys.dont_write_bytecode = True
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    os.environ.pop("COLUMNS", None)  # reports would be wrapped to it
    os.unsetenv("COLUMNS")  # readline sets it behind Python's back
    # Spare later collections, and forked workers, from visiting everything that was imported.
    gc.freeze()


def pytest_sessionfinish():
    gc.freeze()  # pytest and Python would collect several times before they exit, which takes seconds
