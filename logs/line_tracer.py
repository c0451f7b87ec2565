"""Line coverage of the model's code during trace validation."""

from __future__ import annotations

from collections.abc import Iterator
from types import CodeType, FrameType
from typing import Any

from ..models.language.origins import Origin, origin_of
from ..models.language.tracing import TraceFunction


class LineTracer:
    """Records executed lines, and stops tracing a method once it is fully covered."""

    def __init__(self) -> None:
        self._missed: dict[CodeType, set[int]] = {}
        self._tracers: dict[int, TraceFunction | None] = {}
        self._code_objects: list[CodeType] = []
        self.trace = self._call_tracer()

    def _call_tracer(self) -> TraceFunction:
        """Return the global trace function. It looks up code objects by id, because hashing them is slow."""
        tracers = self._tracers

        def trace(frame: FrameType, event: str, value: Any) -> TraceFunction | None:
            try:
                return tracers[id(frame.f_code)]
            except KeyError:
                return self._register(frame.f_code, origin_of(frame))

        return trace

    def _register(self, code: CodeType, origin: Origin) -> TraceFunction | None:
        """Start tracing a function, if it is a named one of the model."""
        self._code_objects.append(code)  # Keep it alive so that its id is not reused.
        self._tracers[id(code)] = None
        if origin in Origin.MODEL_CODE and not code.co_name.startswith("<"):
            self._missed[code] = {line for _, _, line in code.co_lines() if line} - {code.co_firstlineno}
            self._tracers[id(code)] = self._line_tracer(code)
        return self._tracers[id(code)]

    def _line_tracer(self, code: CodeType) -> TraceFunction:
        missed = self._missed[code]

        def record(frame: FrameType, event: str, value: Any) -> TraceFunction | None:
            missed.discard(frame.f_lineno)
            if missed:
                return record
            self._tracers[id(code)] = None
            return None

        return record

    def missed(self) -> Iterator[tuple[CodeType, frozenset[int]]]:
        """Yield the unexecuted lines of each method that was called."""
        for code, lines in self._missed.items():
            if lines:
                yield code, frozenset(lines)
