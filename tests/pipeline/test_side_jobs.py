"""The jobs that run beside a long inference."""

import os
import time

import pytest

from quorate.checker.pipeline.proving.side_jobs import Refuted, SideJobs
from quorate.checker.runtime.pool import run_forked


def endless(heartbeat):
    list(run_forked(lambda: [time.sleep(600)], heartbeat))


def test_a_short_inference_starts_no_other_job():
    with SideJobs(lambda: pytest.fail("checked"), cores=2) as jobs:
        first, second = jobs.add(lambda heartbeat: heartbeat()), jobs.add(endless)
        first.result(jobs.heartbeat)
        jobs.finish_check()
        assert not second.is_started


@pytest.mark.parametrize("cores", [1, 2])
def test_a_counterexample_ends_a_long_inference(cores):
    with SideJobs(lambda: "counterexample", cores) as jobs:
        jobs.hurry()
        with pytest.raises(Refuted) as refuted:
            jobs.add(endless).result(jobs.heartbeat)
    assert refuted.value.evidence == "counterexample"


def test_a_later_job_takes_the_spare_core_and_keeps_its_error_until_it_is_needed():
    with SideJobs(lambda: None, cores=2) as jobs:
        failing, later = jobs.add(lambda heartbeat: 1 // 0), jobs.add(lambda heartbeat: os.getpid())
        jobs.hurry()
        while not later.is_started:
            jobs.heartbeat()
        assert later.result(jobs.heartbeat) != os.getpid()
        with pytest.raises(ZeroDivisionError):
            failing.result(jobs.heartbeat)
