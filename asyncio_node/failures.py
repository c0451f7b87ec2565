"""The exceptions that asyncio would only log, and those of tasks that nobody has awaited yet."""

from __future__ import annotations

import asyncio
import traceback
import weakref
from types import CodeType
from typing import Any, NamedTuple

from . import reports

PATIENT_INPUTS = 10
"""The inputs after which a failed task is suspected of never being awaited."""

MISTAKES = (AssertionError, AttributeError, ImportError, NameError, NotImplementedError, TypeError)
"""The exceptions that hardly any program raises on purpose."""

_UNHANDLED = "is not handled; asyncio would only log it"


class _FailedTask(NamedTuple):
    task: weakref.ref[Any]
    text: str
    age: int


class Failures:
    """The failures of one run. `handlers` has the code of the coroutines that serve one connection each."""

    def __init__(self) -> None:
        self.handlers: set[CodeType] = set()
        self._failed: list[_FailedTask] = []

    def report(self, context: dict[str, Any], *, has_met_reset: bool) -> None:
        """Report the context of a call of the loop's exception handler."""
        error = context.get("exception")
        if isinstance(error, AssertionError):
            reports.panic(error)
        if error is None:
            reports.remark("warnings", f"asyncio would only log this: {context['message']}")
        elif has_met_reset and self._ends_only_its_connection(error):
            reports.remark("notes", reports.describe_exception(error, "ends the handler of a broken connection"))
        else:
            reports.remark("warnings", reports.describe_exception(error, _UNHANDLED))

    def _ends_only_its_connection(self, error: BaseException) -> bool:
        frames = traceback.walk_tb(error.__traceback__)
        return isinstance(error, ConnectionError) and any(frame.f_code in self.handlers for frame, _ in frames)

    def note_end(self, task: Any) -> None:
        """Follow a task that has ended, if it has an exception that nobody has asked for."""
        if task._log_traceback:
            self._failed.append(
                _FailedTask(weakref.ref(task), reports.describe_exception(task._exception, _UNHANDLED), 0)
            )

    def review(self, loop: asyncio.AbstractEventLoop) -> None:
        """Report the tasks whose exception nobody asks for. asyncio would only when it collects them, or never.

        The program may keep a task to await it later. So its failure is a suspicion, which any run can clear.
        """
        waiting = []
        for failed in self._failed:
            task = failed.task()
            if task is None or not task._log_traceback:
                if failed.age:  # if it was collected instead, it has been reported as a warning
                    reports.remark("cleared", failed.text)
            elif isinstance(task._exception, MISTAKES) or self._ends_only_its_connection(task._exception):
                loop.default_exception_handler({"exception": task._exception, "future": task})
            else:
                if failed.age == PATIENT_INPUTS:
                    reports.remark("suspicions", failed.text)
                waiting.append(failed._replace(age=failed.age + 1))
        self._failed = waiting
