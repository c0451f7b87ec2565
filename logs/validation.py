"""The entry point of trace validation, and its result."""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, replace
from enum import Enum
from functools import partial
from types import FrameType
from typing import Any

from ..models.language import ModelError, Protocol, Ref
from ..models.language.diagnostics import Code, Diagnostic
from ..traces import Trace
from .coverage import Coverage, measure_coverage
from .events import Observation
from .hints import suggest_fixes
from .jsonl import JsonEventReader
from .limits import LOG_MORE, SearchLimitError
from .merge import LogMerger
from .readers import Reader, bundled_reader
from .refusal import Refusal, explain_rejection
from .runs import build_trace
from .steps import Position
from .stream import EventStream, describe_exception, locate
from .validator import LogValidator

POLL_SECONDS = 0.05


class Verdict(str, Enum):  # noqa: UP042  # StrEnum would change str().
    """Outcome of trace validation: accepted, refused or inconclusive."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    INCONCLUSIVE = "inconclusive"


@dataclass(frozen=True)
class Followed:
    """Result of trace validation, which is true only if the logs are accepted.

    Attributes:
        lines: Number of lines read.
        observations: Number of events that the model explains.
        refusal: The first line that the model does not explain.
        trace: The last steps of the execution that led to that line.
        reason: Cause of an inconclusive verdict.
        instead: Advice for getting a conclusive one.
    """

    verdict: Verdict
    logs: tuple[str, ...]
    lines: int
    observations: int
    refusal: Refusal | None = None
    trace: Trace | None = None
    reason: str = ""
    instead: str = ""
    coverage: Coverage | None = None
    warnings: tuple[Diagnostic, ...] = ()
    model: str = ""
    interrupted: bool = False

    def __bool__(self) -> bool:
        return self.verdict is Verdict.ACCEPTED


def follow(
    logs: Sequence[str],
    protocol: Protocol,
    reader: Reader | None = None,
    unlogged: Iterable[str] = (),
    grows: bool = False,
    ends: tuple[type[BaseException], ...] = (KeyboardInterrupt,),
    *,
    properties: bool = True,
    every_state: bool = False,
    faulty: Iterable[Ref[Any] | str] = (),
) -> Followed:
    """Check that some execution of a model explains the logs and satisfies the model's properties.

    `logs` are file names, or `-` for standard input; several logs need no common clock. The cluster sizes of `protocol`
    apply, but parameters that bound a model check do not. `reader` converts lines to events, and defaults to the
    model's bundled reader or else to JSON events. `unlogged` names actions and handlers that the logs omit.

    `ends` are exceptions that stop validation; the result is inconclusive if lines may be left unchecked. With `grows`,
    it waits for more lines until a signal handler raises one of them, then validates the backlog.

    `properties` evaluates invariants, step invariants and assumptions. One that has worked for some seconds is skipped
    in parts of a long log, which makes the result inconclusive, unless you pass `every_state`.

    `faulty` has the Byzantine processes. Their own events are ignored, and any well-typed message may come from them.

    Raises: `ModelError` if a log is unreadable or uses a name or value that the model does not have.
    """
    validator = LogValidator(protocol, frozenset(unlogged), properties, every_state, grows, faulty)
    with closing(validator), closing(_Validation(logs, validator, reader, grows)) as run:
        try:
            with _intercept_first(ends if grows else (), run.stop_waiting):
                return run.validate()
        except SearchLimitError as limit:
            return run.result(Verdict.INCONCLUSIVE, limit.reason, limit.advice)
        except ends as end:
            advice = "allow more time, or use --no-properties to speed up a long log" if properties else ""
            result = run.result(Verdict.INCONCLUSIVE, str(end) or "interrupted", advice)
            return replace(result, interrupted=isinstance(end, KeyboardInterrupt))


def _budget_warnings(coverage: Coverage) -> Iterable[Diagnostic]:
    advice = "use --every-state to evaluate them everywhere"
    if sampled := [name for name in coverage.skipped if name not in coverage.abandoned]:
        text = f"expensive properties were evaluated only in some states: {', '.join(sampled)}; {advice}"
        yield Diagnostic(text, Code.UNCHECKED_LOG, "sampled")
    if names := ", ".join(coverage.abandoned):
        text = f"properties were evaluated only until their history variables grew too large: {names}; {advice}"
        yield Diagnostic(text, Code.UNCHECKED_LOG, "history")


class _Validation:
    """Feeds logs to a validator and builds the result."""

    def __init__(self, logs: Sequence[str], validator: LogValidator, reader: Reader | None, live: bool) -> None:
        self._validator = validator
        self._reader = (
            reader or bundled_reader(validator.shape.protocol) or Reader(JsonEventReader(validator.signatures))
        )
        self._streams = [EventStream(name, self._reader, validator.checker.check, live) for name in logs]
        self._merger = LogMerger(self._streams, validator)
        self._event_count = 0

    def validate(self) -> Followed:
        """Read up to the end of the logs or the first rejected line."""
        for item in self._merger:
            if item is None:
                time.sleep(POLL_SECONDS)
            elif self._validate_event(item[1], item[0].position):
                self._event_count += 1
            else:
                return self._reject(item[0])
        if not self._event_count:
            return self.result(
                Verdict.INCONCLUSIVE, "the log has no events", "check that the reader recognises its lines"
            )
        if not self._validator.finish():
            return self._reject(())
        monitor = self._validator.monitor
        if monitor is not None and (names := ", ".join(monitor.unchecked())):
            reason = f"the model explains every line, but these were not evaluated in full: {names}"
            return self.result(Verdict.INCONCLUSIVE, reason, "use --every-state, or --no-properties to do without them")
        return self.result(Verdict.ACCEPTED)

    def stop_waiting(self) -> None:
        """End live logs after the data written so far."""
        for stream in self._streams:
            stream.live = False

    def close(self) -> None:
        """Close all logs."""
        for stream in self._streams:
            stream.close()

    def result(self, verdict: Verdict, reason: str = "", advice: str = "") -> Followed:
        """Return a result with the current statistics, coverage and warnings."""
        coverage = measure_coverage(self._validator)
        warnings = [
            Diagnostic(f"{stream.name}:{stream.position.line} is incomplete and was skipped", Code.INCOMPLETE_LOG)
            for stream in self._streams
            if stream.truncated
        ]
        if self._event_count and not any(coverage.compared.values()):
            text = "the log has no field values, so nothing was compared"
            warnings.append(Diagnostic(text, Code.UNCHECKED_LOG, "fields"))
        if self._validator.monitor is None:
            text = "properties and assumptions were not evaluated"
            warnings.append(Diagnostic(text, Code.UNCHECKED_LOG, "properties"))
        elif names := sorted(self._validator.monitor.saw_part_of_network):
            advice = "use --every-state, or validate the finished log"
            text = f"these saw only the latest undelivered messages: {', '.join(names)}; {advice}"
            warnings.append(Diagnostic(text, Code.UNCHECKED_LOG, "network"))
        warnings += _budget_warnings(coverage)
        lines = sum(stream.position.line for stream in self._streams)
        return Followed(
            verdict,
            tuple(stream.name for stream in self._streams),
            lines,
            self._event_count,
            reason=reason,
            instead=advice,
            coverage=coverage,
            warnings=tuple(warnings),
        )

    def _validate_event(self, event: Observation, position: Position) -> bool:
        try:
            return self._validator.validate(event, position)
        except SearchLimitError, MemoryError:
            raise
        except ModelError as error:
            raise locate(error, position) from error
        except Exception as error:
            self._check_values()
            advice = "fix the model; if a map lacks a key, raise the parameter that bounds its keys"
            failure = ModelError("failed-model", f"the model raised {describe_exception(error)}", instead=advice)
            raise locate(failure, position) from error

    def _check_values(self) -> None:
        """Raise `ModelError` if the current event failed because the reader produced an ill-typed value."""
        try:
            self._validator.checker.check(self._validator.event, all_values=True)
        except ModelError as error:
            raise locate(error, self._validator.position) from error

    def _reject(self, remaining: Iterable[Observation | None]) -> Followed:
        self._check_values()
        self.stop_waiting()
        validator = self._validator
        doubt = self._doubt()
        # Build the result first: hints read ahead and run the model, which changes line counts and coverage.
        result = self.result(Verdict.INCONCLUSIVE, *doubt) if doubt else self.result(Verdict.REFUSED)
        hints = (*suggest_fixes(validator, remaining), *getattr(self._reader.read, "naming_hints", ()))
        return replace(result, refusal=explain_rejection(validator, hints), trace=build_trace(validator))

    def _doubt(self) -> tuple[str, str] | None:
        """Return a reason and advice if the model might explain the rejected line after all."""
        validator = self._validator
        mismatch = validator.mismatch
        if validator.unlogged:
            return "the bounded search for unlogged steps found none that explain this line", "log those steps"
        if validator.hearing.doubt:
            return validator.hearing.doubt, "raise the bounds of its fields with -p"
        if mismatch and mismatch.doubt and validator.system.network.forgotten:
            return mismatch.doubt, "validate the finished log, without --live"
        if mismatch and validator.search.doubt:
            advice = (
                "log the run from its start, or use --no-properties"
                if mismatch.doubt and mismatch.violated
                else LOG_MORE
            )
            return validator.search.doubt, advice
        if len(self._streams) > 1 and self._depends_on_interleaving():
            return (
                "the logs have no common clock, and another interleaving may explain this line",
                "log all fields of received messages, or write one log in the order of events",
            )
        return None

    def _depends_on_interleaving(self) -> bool:
        validator, merger = self._validator, self._merger
        if merger.guessed or validator.mismatch is None:
            return merger.guessed
        if merger.relied_on_witness or (validator.search.backjumped and validator.shape.assumptions):
            return True
        # A property violation in any causal order is a counterexample to the model, so it stands.
        code = validator.mismatch.code
        return code == "assumption" or (code != "property" and validator.system.order_matters)


@contextmanager
def _intercept_first(interrupts: tuple[type[BaseException], ...], stop: Callable[[], None]) -> Iterator[None]:
    """Call `stop` instead of raising when a signal handler first raises one of `interrupts`. Later ones propagate.

    An asynchronous exception would abandon the current line and terminate the generators that hold the backlog.
    """
    stopping = False

    def intercept(handler: Callable[[int, FrameType | None], object], number: int, frame: FrameType | None) -> None:
        nonlocal stopping
        try:
            handler(number, frame)
        except interrupts:
            if stopping:
                raise
            stopping = True
            stop()

    with ExitStack() as cleanup:
        if interrupts and threading.current_thread() is threading.main_thread():
            for number in signal.valid_signals():
                if callable(handler := signal.getsignal(number)):
                    cleanup.callback(signal.signal, number, handler)
                    signal.signal(number, partial(intercept, handler))
        yield
