"""Counterexamples: the trace format, graphs, exporters and replay.

Replay recomputes the evidence of a step: heard messages and lost writes are in a trace file only for its readers. An
edit renumbers sync points, so replay tries every place for a crash.
"""

from .decoding import read
from .errors import TraceError
from .export import EXPORTERS
from .format import Header, Recording, Source, open_recording, read_header, recorded_parameters, write
from .migration import retrace
from .moments import ASSUMED, Moment, Reason
from .naming import name_of
from .network_usage import needs
from .replay import replay
from .replayed import Replay, Replayed, stale
from .trace import Trace
from .verify import DoesNotReplay, verify
from .violations import explained
from .why import explain

__all__ = [
    "ASSUMED",
    "EXPORTERS",
    "DoesNotReplay",
    "Header",
    "Moment",
    "Reason",
    "Recording",
    "Replay",
    "Replayed",
    "Source",
    "Trace",
    "TraceError",
    "explain",
    "explained",
    "name_of",
    "needs",
    "open_recording",
    "read",
    "read_header",
    "recorded_parameters",
    "replay",
    "retrace",
    "stale",
    "verify",
    "write",
]
