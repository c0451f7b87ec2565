"""Worker supervision: results, timeouts, killed workers and killed parents."""

import errno
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest

from quorate.checker.core import Limits
from quorate.checker.core.watchdog import enforce_limits
from quorate.checker.runtime.pool import WorkerPool, map_unordered, run_forked
from quorate.checker.runtime.supervisor import WorkerLost

FOREVER = 600


def test_map_returns_every_result_once():
    assert sorted(map_unordered(lambda n: n * n, range(20), 3)) == [n * n for n in range(20)]


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM])
def test_map_raises_if_one_worker_is_killed(number):
    def work(item):
        if item:
            os.kill(os.getpid(), number)
        time.sleep(FOREVER)

    with pytest.raises(WorkerLost):
        list(map_unordered(work, [0, 1], 2))


@pytest.mark.filterwarnings("ignore:.*is multi-threaded")  # the test's own fork, beside the watchdog of pytest
def test_a_daemonic_process_can_start_workers():
    def work():
        sys.exit(sum(map_unordered(abs, [-3, 4], 2)))

    process = multiprocessing.get_context("fork").Process(target=work, daemon=True)  # as in a multiprocessing.Pool
    process.start()
    process.join()
    assert process.exitcode == 7


def test_workers_start_beside_another_thread_without_a_warning(recwarn):
    done = threading.Event()
    thread = threading.Thread(target=done.wait)
    thread.start()
    try:
        assert sorted(map_unordered(abs, [-1, -2], 2)) == [1, 2]
    finally:
        done.set()
        thread.join()
    assert not recwarn.list


def test_map_needs_no_shared_memory(monkeypatch):
    monkeypatch.setattr("_multiprocessing.SemLock", None)
    assert sorted(map_unordered(abs, [-1, -2, -3], 2)) == [1, 2, 3]


def test_a_worker_that_cannot_start_counts_as_lost(monkeypatch):
    def fork():
        raise BlockingIOError(errno.EAGAIN, "too many processes")

    monkeypatch.setattr(os, "fork", fork)
    with pytest.raises(WorkerLost, match=r"could not start \(too many processes\)"):
        list(run_forked(lambda: [1]))


def test_a_worker_that_exits_does_not_return_to_the_caller():
    with pytest.raises(WorkerLost, match="exit status 1"):
        list(run_forked(lambda: [sys.exit()]))


class Finalised:
    def __del__(self):
        signal.raise_signal(signal.SIGTERM)


def wait_after_a_signal_in_a_finaliser():
    try:
        Finalised()
        time.sleep(FOREVER)
    except KeyboardInterrupt:
        yield "interrupted"


def test_a_signal_in_a_finaliser_interrupts_a_worker(capfd):
    assert list(run_forked(wait_after_a_signal_in_a_finaliser)) == ["interrupted"]
    assert capfd.readouterr().err == ""


def test_a_signal_in_a_finaliser_interrupts_a_command(capfd):
    with enforce_limits(Limits()):
        assert list(wait_after_a_signal_in_a_finaliser()) == ["interrupted"]
    assert capfd.readouterr().err == ""


def test_worker_exception_reaches_the_caller():
    with pytest.raises(ZeroDivisionError):
        list(run_forked(lambda: [1 // 0]))


def test_timeout_stops_a_busy_worker():
    with pytest.raises(TimeoutError):
        list(run_forked(lambda: [time.sleep(FOREVER)], seconds=0.01))


def test_pool_reports_a_killed_job_and_frees_its_slot():
    with WorkerPool(1) as pool:
        pool.submit(0, lambda: os.kill(os.getpid(), signal.SIGKILL), lost="lost")
        assert pool.idle == []
        assert pool.collect(time.monotonic() + FOREVER, lambda: None) == ["lost"]
        assert pool.idle == [0]


PARENT = """
import sys, time
from quorate.checker.runtime.supervisor import ForkedWorker, SpawnedWorker

def work():
    SpawnedWorker(sys.argv[1])
    time.sleep(600)

worker = ForkedWorker(work)
time.sleep(600)
"""


def test_killed_parent_leaves_no_orphans(tmp_path):
    script = tmp_path / "sleeper.py"
    script.write_text("import time\nprint('ready', flush=True)\ntime.sleep(600)\n")
    with subprocess.Popen([sys.executable, "-c", PARENT, script], stdout=subprocess.PIPE, cwd=tmp_path) as parent:
        assert parent.stdout.readline() == b"ready\n"
        parent.kill()
        # both descendants hold the pipe, so it closes only when they are gone
        assert parent.communicate(timeout=FOREVER / 2)[0] == b""


def test_only_the_supervisor_starts_workers():
    checker = Path(__file__).parents[2] / "checker"
    calls = ("subprocess.Popen(", "os.fork(", ".Process(", ".Pool(", "ProcessPoolExecutor")
    # `psutil.Process()` describes the running process, and starts none.
    sources = {file: file.read_text().replace("psutil.Process()", "") for file in checker.rglob("*.py")}
    starting = [file.name for file, source in sources.items() if any(call in source for call in calls)]
    assert sorted(starting) == ["launcher.py", "supervisor.py"]  # the launcher runs within a worker
