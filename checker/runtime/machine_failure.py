"""Failures of the machine, such as a full disk, while an earlier version of a model is read.

A `ModelError` of that version is a finding: the gate offers to accept it, and the history of a trace skips the commit.
A failure of the machine says nothing about the model, so it must end the command instead.
"""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import contextmanager

from ...models.language import ModelError

_MACHINE_ERRORS = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG, errno.EIO, errno.EMFILE, errno.ENFILE, errno.ENOMEM)


class MachineFailure(BaseException):
    """Like `KeyboardInterrupt`, it passes through an import and a model's `except Exception`.

    The command line reports its `error`, with exit status 2.
    """

    def __init__(self, what: str, because: str, instead: str) -> None:
        super().__init__(what, because, instead)
        self.error = ModelError("machine-failure", what, because=because, instead=instead)

    def __str__(self) -> str:
        return str(self.error)


@contextmanager
def exposing_machine_failures(what: str) -> Iterator[None]:
    """Raise `MachineFailure` in place of an error whose cause is a lack of disk space, memory or file handles."""
    try:
        yield
    except (ModelError, OSError) as error:
        for cause in _list_causes(error):
            if isinstance(cause, MemoryError) or (isinstance(cause, OSError) and cause.errno in _MACHINE_ERRORS):
                advice = "check the disk, the memory and the limits of this machine, and run it again"
                raise MachineFailure(what, str(cause) or "memory ran out", advice) from error
        raise


def _list_causes(error: BaseException) -> list[BaseException]:
    causes = [error]
    while (cause := causes[-1].__cause__) is not None and cause not in causes:  # an error can be its own cause
        causes.append(cause)
    return causes
