"""Map exceptions to error messages and exit statuses."""

from __future__ import annotations

import traceback

from ...models.language import ModelError
from ...traces.export.text import export_brief
from ..core import LimitExceeded, ModelFailed, SelfCheckFailed
from ..frontend import ModelErrors
from ..loading.model_errors import as_model_error, relativize_error
from ..reporting.console import print_stderr
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..runtime.machine_failure import MachineFailure
from ..runtime.supervisor import WorkerLost


def report_failure(failure: BaseException, show_traceback: bool) -> ExitStatus:
    """Print an exception to standard error and return its exit status."""
    if show_traceback:
        print_stderr("".join(traceback.format_exception(failure)))
    error = classify_failure(failure)
    print_stderr(fit_terminal(_message(error), stderr=True))
    return _status(error)


def classify_failure(failure: BaseException) -> BaseException:
    """Convert an exception caused by the model or the machine to a `ModelError`; return any other unchanged."""
    if isinstance(failure, ModelError):
        return relativize_error(failure)
    if isinstance(failure, MachineFailure):
        return failure.error
    known = isinstance(failure, KeyboardInterrupt | MemoryError | SelfCheckFailed)
    return failure if known or not isinstance(failure, Exception) else as_model_error(failure) or failure


def _status(failure: BaseException) -> ExitStatus:
    match failure:
        case KeyboardInterrupt():
            return ExitStatus.INTERRUPTED
        case ModelError():
            return ExitStatus.ERROR
        case MemoryError() | LimitExceeded():
            return ExitStatus.INCONCLUSIVE
    return ExitStatus.INTERNAL_ERROR


def _message(failure: BaseException) -> str:
    match failure:
        case KeyboardInterrupt():
            return "interrupted"
        case ModelFailed():
            return f"{failure}\n\n{_format_trace(failure)}"
        case ModelErrors():
            return _format_errors(failure)
        case ModelError():
            return str(failure)
        case LimitExceeded():
            return f"inconclusive: {failure}"
        case WorkerLost():
            return (
                f"inconclusive: {failure}\n   instead run it again; if memory ran out, use fewer --jobs or lower bounds"
            )
        case MemoryError():
            return "inconclusive: out of memory\n   instead set --memory-limit to get a partial result"
    return _format_internal_error(failure)


def _format_errors(failure: ModelErrors) -> str:
    errors = [failure, *map(relativize_error, failure.others)]
    return "\n\n".join([*map(str, errors), *([f"{len(errors)} errors"] if failure.others else [])])


def _format_trace(failure: ModelFailed) -> str:
    if failure.found is None:
        return "the search stopped before the trace was reconstructed"
    return export_brief(failure.found).rstrip()


def _format_internal_error(failure: BaseException) -> str:
    what = str(failure) if isinstance(failure, SelfCheckFailed) else f"{type(failure).__name__}: {failure}"
    return (
        f"error[our-fault]: {what}\n"
        "   because this is an internal error in quorate; do not rely on the output of this run\n"
        "   instead report it with the model, the command line and the output of --traceback"
    )
