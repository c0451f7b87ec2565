"""Status codes of step and property kernels."""

from __future__ import annotations

from ..interfaces.packed_steps import LOCAL_DISABLED, LOCAL_DISABLED_LATE, LOCAL_DONE, LOCAL_FAILED, LOCAL_UNSURE

DONE = LOCAL_DONE
"""The step completed, or the property is false."""

TRUE = 1
"""The property is true."""

DISABLED = LOCAL_DISABLED
"""A guard failed before any side effect."""

DISABLED_LATE = LOCAL_DISABLED_LATE
"""A guard failed after a side effect, which must be rolled back."""

FAILED = LOCAL_FAILED
"""The model raised an error or failed an assertion."""

FALLBACK = LOCAL_UNSURE
"""An intermediate value overflowed its representation, so the reference engine must take over."""

CUT = 8
"""`CUT + n` means that bound number `n` pruned the step."""

CRASH = 1
DISK_FAULT = 2
"""The kinds of step that some step invariants do not apply to."""
