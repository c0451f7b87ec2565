"""The jobs that run beside a long inference."""

import os
import time

import pytest

from quorate.benchmarks.cases.unproved.vote_once import VoteOnce
from quorate.checker import prove
from quorate.checker.pipeline.proving.side_jobs import Job, Refuted, SideJobs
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


@pytest.mark.slow
def test_lemmas_that_a_worker_has_inferred_prove_the_model(monkeypatch):
    def in_a_worker(job, heartbeat):
        job.start()
        return wait_for_result(job, heartbeat)

    wait_for_result = Job.result
    monkeypatch.setattr(Job, "result", in_a_worker)
    proof = prove(VoteOnce(), jobs=2, time_limit=600)
    assert proof
    assert "@lemma" in proof.inferred
