"""The parent of a node program. It runs as a script in a supervised worker, so it imports nothing from quorate.

It kills the program and its descendants when the program ends, when it is asked to, or when quorate dies. Outside
Linux, that reaches only those which have stayed in its process group. It then removes the program's scratch folder.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress

PR_SET_CHILD_SUBREAPER = 36

POLL_SECONDS = 0.1

SCRATCH = "QUORATE_SCRATCH"
"""The variable that names a folder for the program's files."""


def main(parent: int, report: int, folder: str, command: list[str]) -> None:
    """Run a command, then write its status, or the reason that it cannot run, to the descriptor `report`."""
    _adopt_orphans()
    for number in (signal.SIGTERM, signal.SIGHUP):  # a suspended group gets the latter when its parent dies
        signal.signal(number, _kill_all)
    threading.Thread(target=_watch, args=(parent, threading.get_ident()), daemon=True).start()
    try:
        os.write(report, _run(folder, command).encode())
    finally:
        _kill_all()


def _run(folder: str, command: list[str]) -> str:
    with suppress(OSError):  # few programs need it
        os.mkdir(os.environ[SCRATCH], 0o700)
    try:
        program = subprocess.Popen(command, cwd=folder or None)
    except OSError as error:
        return str(error.strerror).lower()
    os.close(0)
    os.close(1)
    while True:  # adopted processes must be reaped too
        pid, status = os.wait()
        if pid == program.pid:
            return str(os.waitstatus_to_exitcode(status))


def _adopt_orphans() -> None:
    """Become the parent of every descendant whose own parent ends, whatever its group or session."""
    with suppress(ImportError, AttributeError):
        import ctypes

        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def _watch(parent: int, main_thread: int) -> None:
    while os.getppid() == parent:
        time.sleep(POLL_SECONDS)
    signal.pthread_kill(main_thread, signal.SIGTERM)


def _kill_all(*_: object) -> None:
    try:
        while killed := list(filter(_kill, _list_children())):
            for pid in killed:
                os.waitpid(pid, 0)
    finally:
        shutil.rmtree(os.environ[SCRATCH], ignore_errors=True)
        os.killpg(0, signal.SIGKILL)


def _kill(pid: int) -> bool:
    try:
        os.kill(pid, signal.SIGKILL)
    except PermissionError, ProcessLookupError:  # it runs as another user, or has been reaped
        return False
    return True


def _has_own_proc() -> bool:
    """Return whether /proc shows this PID namespace. The numbers of another would name unrelated processes."""
    try:
        return os.readlink("/proc/self") == str(os.getpid())
    except OSError:
        return False


def _list_children() -> list[int]:
    if not _has_own_proc():
        return []
    children = []
    for name in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError, IndexError), open(f"/proc/{name}/stat", "rb") as status:
            if int(status.read().rpartition(b")")[2].split()[1]) == os.getpid():
                children.append(int(name))
    return children


if __name__ == "__main__":
    os.environ[SCRATCH] = sys.argv[3]
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[4], sys.argv[5:])
