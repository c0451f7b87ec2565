"""Counterexamples: the trace format, graphs, exporters and replay.

Replay recomputes the evidence of a step: heard messages and lost writes are in a trace file only for its readers. An
edit renumbers sync points, so replay tries every place for a crash.
"""

from .errors import TraceError
from .explanation.why import explain
from .export import EXPORTERS
from .moments import ASSUMED, Moment, Reason
from .replaying.network_usage import needs
from .replaying.outcome import Replay, Replayed, stale
from .replaying.replay import replay, retrace
from .replaying.verify import DoesNotReplay, verify
from .replaying.violations import explained
from .stored.decoding import read
from .stored.files import Header, Recording, Source, open_recording, read_header, recorded_parameters, write
from .stored.naming import name_of
from .trace import Trace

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
