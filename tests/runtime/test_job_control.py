"""Ctrl-Z suspends the workers with their parent."""

import os
import select
import signal
import subprocess
import sys
from pathlib import Path

from quorate.checker.runtime.pool import run_forked

from ..budgets import wait_until

PARENT = """
import os, time
from quorate.checker.runtime.pool import run_forked

def tick():
    with open("workers", "w") as file:
        print(os.getpid(), os.getppid(), file=file)
    while True:
        os.write(1, b".")
        time.sleep(0.002)
        yield

for item in run_forked(lambda: run_forked(tick)):
    os.write(2, b".")
"""


def is_written_to(pipe, seconds):
    return bool(select.select([pipe], [], [], seconds)[0] and os.read(pipe.fileno(), 2**16))


def is_stopped(pid):
    if sys.platform == "linux":  # a container may lack ps
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("T")
    return subprocess.check_output(["ps", "-o", "stat=", "-p", pid], text=True).strip().startswith("T")


def test_workers_of_workers_stop_and_continue_with_the_program(tmp_path):
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", PARENT], cwd=tmp_path, process_group=0, **pipes) as parent:
        try:
            assert is_written_to(parent.stderr, 60)
            workers = (tmp_path / "workers").read_text().split()
            for _ in range(2):
                os.killpg(parent.pid, signal.SIGTSTP)
                assert os.WIFSTOPPED(os.waitpid(parent.pid, os.WUNTRACED)[1])
                wait_until(lambda: all(map(is_stopped, workers)))
                is_written_to(parent.stdout, 0)
                assert not is_written_to(parent.stdout, 0.05)
                os.killpg(parent.pid, signal.SIGCONT)
                assert is_written_to(parent.stdout, 60)
        finally:
            parent.kill()


def test_the_handler_is_removed_with_the_last_worker():
    before = signal.getsignal(signal.SIGTSTP)
    assert list(run_forked(lambda: [1])) == [1]
    assert signal.getsignal(signal.SIGTSTP) is before


def test_the_handler_of_the_program_is_kept():
    before = signal.signal(signal.SIGTSTP, print)
    try:
        assert [signal.getsignal(signal.SIGTSTP) for _ in run_forked(lambda: [1])] == [print]
    finally:
        signal.signal(signal.SIGTSTP, before)
