"""Public API of the model checker.

Names are imported lazily, so that the command can install its signal handlers before the slow imports.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .core import Limits, ModelFailed, Result, Scale, SelfCheckFailed, Verdict, Violation
    from .core.results.proof import Answer, Proof, ProofOutcome
    from .nodes.implementations import Executable, Function, with_node
    from .pipeline.api import check, check_for, simulate
    from .pipeline.proving.api import bmc, prove
    from .runtime.stop import StopReason
    from .strategies.traces.replay import replay
    from .strategies.traces.shrinking import shrink
    from .strategies.traces.test_generation import Tour, tour
    from .strategies.traces.trace_migration import Refound, refind
    from .workflows.mutation.analysis import mutate
    from .workflows.mutation.result import Fate, Mutation
    from .workflows.saved_traces import load_trace
else:
    _EXPORTS = {
        "strategies.traces.trace_migration": ("Refound", "refind"),
        "strategies.traces.replay": ("replay",),
        "strategies.traces.shrinking": ("shrink",),
        "strategies.traces.test_generation": ("Tour", "tour"),
        "pipeline.api": ("check", "check_for", "simulate"),
        "nodes.implementations": ("Executable", "Function", "with_node"),
        "runtime.stop": ("StopReason",),
        "pipeline.proving.api": ("bmc", "prove"),
        "core": ("Limits", "ModelFailed", "Result", "Scale", "SelfCheckFailed", "Verdict", "Violation"),
        "core.results.proof": ("Answer", "Proof", "ProofOutcome"),
        "workflows.mutation.analysis": ("mutate",),
        "workflows.mutation.result": ("Fate", "Mutation"),
        "workflows.saved_traces": ("load_trace",),
    }

    def __getattr__(name):
        for file, names in _EXPORTS.items():
            if name in names:
                found = globals()[name] = getattr(import_module(f".{file}", __name__), name)
                return found
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


__all__ = [
    "Answer",
    "Executable",
    "Fate",
    "Function",
    "Limits",
    "ModelFailed",
    "Mutation",
    "Proof",
    "ProofOutcome",
    "Refound",
    "Result",
    "Scale",
    "SelfCheckFailed",
    "StopReason",
    "Tour",
    "Verdict",
    "Violation",
    "bmc",
    "check",
    "check_for",
    "load_trace",
    "mutate",
    "prove",
    "refind",
    "replay",
    "shrink",
    "simulate",
    "tour",
    "with_node",
]
