"""Run-time errors in a model, and failed internal consistency checks."""

from __future__ import annotations

import copy

from ...models.language import ModelError, Place, Ref
from ...traces import Trace
from ..semantics import OutOfDomainError
from ..semantics.domains import IntDomain, MapDomain
from ..semantics.locate import locate_assignment, locate_method
from ..semantics.mutable import MISPLACED_NONE
from .source_files import locate_exception


class ModelFailed(ModelError):
    """A step or property raised an exception, or a value left a domain with literal bounds.

    `trace` ends with the failing step. `found` is the same trace, or None if the search stopped before reconstructing
    it.
    """

    def __init__(self, trace: Trace | None, cause: Exception | None, name: str) -> None:
        error = cause if isinstance(cause, ModelError) else None
        super().__init__(
            error.code if error else _code(cause),
            error.what if error else _what(cause, name),
            place=(error.place if error else None) or locate_exception(cause) or _assignment(trace, cause),
            because=error.because if error else _because(cause),
            instead=error.instead if error else _instead(cause),
        )
        self.found = trace
        is_wrong_map = isinstance(cause, OutOfDomainError) and isinstance(cause.domain, MapDomain)
        self.lacks_key = isinstance(cause, KeyError) or is_wrong_map
        self.is_underflow = _is_below_range(cause)
        self.exceeds_limit = isinstance(cause, OutOfDomainError) and bool(cause.limit)
        is_bug = _is_none(cause) or self.is_underflow or self.exceeds_limit
        self.is_overflow = isinstance(cause, OutOfDomainError) and not is_bug
        """Whether a value exceeds its range, which at raised bounds may only mean that the range is too small."""
        self.__cause__ = cause

    @property
    def trace(self) -> Trace:
        """The trace to the error. Raises: `ValueError` if the search stopped before reconstructing it."""
        if self.found is None:
            raise ValueError("the search stopped before the trace to the error was reconstructed")
        return self.found


def amend[E: ModelError](error: E, *, suffix: str = "", because: str = "", instead: str = "") -> E:
    """Return a copy of an error with a `suffix` to its text, or with another cause and advice."""
    amended = copy.copy(error)
    amended.what += suffix
    amended.because = because or error.because
    amended.instead = instead or error.instead
    amended.__cause__ = error.__cause__
    return amended.with_traceback(error.__traceback__)


class SelfCheckFailed(Exception):
    """Internal error: two components of the checker disagree."""


class NotSymmetric(SelfCheckFailed):
    """Symmetry reduction is unsound for this model. A search without it is still valid."""


def _is_none(cause: Exception | None) -> bool:
    return isinstance(cause, OutOfDomainError) and (cause.value is None or cause.value is MISPLACED_NONE)


def _is_below_range(cause: Exception | None) -> bool:
    if not isinstance(cause, OutOfDomainError) or not isinstance(cause.domain, IntDomain):
        return False
    return isinstance(cause.value, int) and cause.value < cause.domain.lo


def _takes_identity_for_process(cause: Exception | None) -> bool:
    # The attribute `obj` would be lost on the way from a worker.
    return isinstance(cause, AttributeError) and str(cause).startswith(f"'{Ref.__name__}' object has no attribute")


def _code(cause: Exception | None) -> str:
    return "outside-domain" if isinstance(cause, OutOfDomainError) else "failed-step"


def _what(cause: Exception | None, name: str) -> str:
    if isinstance(cause, OutOfDomainError):
        return f"{cause.where} becomes {cause.value!r}, which is not {cause.domain}"
    kind = type(cause).__name__
    if str(cause):
        return f"{name} raised {kind}: {cause}"
    return f"{name} raised {kind}"


def _because(cause: Exception | None) -> str:
    if _is_none(cause):
        return "its declared type does not include None"
    if isinstance(cause, OutOfDomainError) and cause.limit:
        return f"{cause.limit} is a limit of the design, which no step may exceed"
    if isinstance(cause, OutOfDomainError):
        return "a literal bound is an assertion; only a bound that names a parameter prunes the search"
    if _takes_identity_for_process(cause):
        return (
            "senders are identities, as is every Ref; an identity has neither the fields nor the methods of a process"
        )
    return "every step is tried in every reachable state; the trace shows how to reach this one"


def _instead(cause: Exception | None) -> str:
    match cause:
        case OutOfDomainError() if _is_none(cause):
            return "test for None first, or add `| None` to the type"
        case OutOfDomainError() if cause.limit:
            return "correct the protocol; if only the search has this limit, declare it with search_bound(...)"
        case OutOfDomainError():
            return "bound it with a parameter, or guard the step so that it does not happen"
        case IndexError():
            return "test the length first: require(index < len(self.log))"
        case KeyError():
            return "test with `in` first, or use get or discard; a Map has only the keys of its domain"
        case AttributeError() if _takes_identity_for_process(cause):
            return "get the process from its cluster, as in self.servers[sender], or test `server.id in senders`"
        case AttributeError() if "NoneType" in str(cause):
            return "test for None first: require(self.x is not None)"
    return ""


def _assignment(trace: Trace | None, cause: Exception | None) -> Place | None:
    """Locate the assignment of the out-of-domain value."""
    if trace is None or not isinstance(cause, OutOfDomainError):
        return None
    before, step = trace.moments[-2].state if trace.length else None, trace.moments[-1].step
    place = before and locate_assignment(trace.system, before, step, cause.field)
    return place or locate_method(trace.system, step, cause.field)
