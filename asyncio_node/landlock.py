"""The kernel's own guard of real files, for the code that has no audit events.

A C library such as LMDB opens its files itself, and so does a subprocess that a library starts while it is imported.
With Landlock, which Linux has in this form since 5.19, such a call fails with `EACCES`. It does not guard the mode, the
owner or the times of a file. See landlock(7).
"""

from __future__ import annotations

import os
import struct
import sys
from collections.abc import Callable, Iterable
from contextlib import suppress

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_ASK_VERSION = 1
_RULE_PATH_BENEATH = 1
_PR_SET_NO_NEW_PRIVS = 38

_WRITE_FILE = 1 << 1
_REMOVE_DIR = 1 << 4
_CHANGE_ENTRIES = sum(1 << bit for bit in range(4, 14))  # from REMOVE_DIR to REFER
_TRUNCATE = 1 << 14

_SEMAPHORES = "/dev/shm"
"""The folder in which the C library keeps a `multiprocessing.Lock`."""


def restrict_changes(scratch: str, streams: Iterable[str]) -> None:
    """Let this process and its descendants change only a folder and some streams, if the system can enforce that."""
    if sys.platform == "linux":
        with suppress(ImportError, OSError):
            _restrict(scratch, streams)


def _restrict(scratch: str, streams: Iterable[str]) -> None:
    call = _load("syscall")
    version = call(_CREATE_RULESET, 0, 0, _ASK_VERSION)
    if version < 2:  # the first forbids every move between folders
        return
    writing = _WRITE_FILE | _TRUNCATE if version > 2 else _WRITE_FILE
    changing = writing | _CHANGE_ENTRIES
    ruleset = call(_CREATE_RULESET, struct.pack("=Q", changing), 8, 0)

    def allow(path: str, rights: int) -> None:
        descriptor = os.open(path, os.O_PATH)
        try:
            call(_ADD_RULE, ruleset, _RULE_PATH_BENEATH, struct.pack("=Qi", rights, descriptor), 0)
        finally:
            os.close(descriptor)

    try:
        allow(scratch, changing)
        allow(os.path.dirname(scratch), _REMOVE_DIR)  # to remove `scratch` itself at the end
        for path, rights in {_SEMAPHORES: changing, **dict.fromkeys(streams, writing)}.items():
            with suppress(OSError):  # it is missing, or is a pipe, which needs no rule
                allow(path, rights)
        _load("prctl")(_PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
        call(_RESTRICT_SELF, ruleset, 0)
    finally:
        os.close(ruleset)


def _load(name: str) -> Callable[..., int]:
    """Return a function of the C library that takes integers and bytes, and raises `OSError` if it fails."""
    import ctypes

    function = getattr(ctypes.CDLL(None, use_errno=True), name)

    def call(*arguments: int | bytes) -> int:
        words = [ctypes.c_long(argument) if isinstance(argument, int) else argument for argument in arguments]
        result = int(function(*words))
        if result < 0:
            raise OSError(ctypes.get_errno(), name)
        return result

    return call
