"""The loss of the native engine is reported."""

import os
import signal

import pytest

from quorate.checker import check, check_for
from quorate.checker.codegen.dialect.compiler import CompilerProcess
from quorate.checker.runtime.supervisor import WorkerLost
from quorate.checker.strategies import exhaustive
from quorate.models.language import ModelError

from .ballot import Election


@pytest.mark.slow
def test_killed_compiler_is_not_a_model_error(monkeypatch):
    monkeypatch.setattr(CompilerProcess, "_send", lambda self, data: os.kill(self._worker.pid, signal.SIGKILL))
    assert check(Election(), cached=False, exactly=True).engine == "reference"
    with pytest.raises(WorkerLost):
        check(Election(), cached=False, engine="native", exactly=True)


@pytest.mark.slow
@pytest.mark.usefixtures("no_walks")
def test_automatic_bounds_report_the_fallback_of_an_earlier_job(monkeypatch):
    def run(program, problem, *others, real=exhaustive.run_natively):
        if problem.system.protocol.crashes == 0:
            raise ModelError("not-compiled", "refused")
        return real(program, problem, *others)

    monkeypatch.setattr(exhaustive, "run_natively", run)
    result = check_for(Election(), 600)
    assert (result.engine, sum("refused" in text for text in result.warnings)) == ("native", 1)
