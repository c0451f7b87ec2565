"""Work that every run would repeat, done once before the workers are forked."""

from __future__ import annotations

from contextlib import suppress
from importlib import import_module

from ....models.language import ModelError
from ...codegen.tiering import preload
from ...engines.native.tables.linking import features_of, kernel_source
from ...ir.instance import Instance
from ...ir.routes import find_routes
from ...parameters.subjects import message_only_bounds
from ...reduction.abstraction import abstract_network
from ...reduction.crashes import unlimited_crash_bounds
from ...reduction.network_reads import find_network_reads
from ...semantics import PropertyEvaluator, System
from ..query import SearchQuery
from ..unbounded_network import has_messages, on_network

_LAZY_MODULES = (
    "codegen.lower.code",
    "codegen.lower.symmetry",
    "codegen.lower.tabulated",
    "engines.native.tables.tabulation",
    "engines.native.tables.analysis",
    "engines.native.tables.passes",
)
"""The parts of the native engine that a single search imports only if it needs them."""


def load_native_engine() -> None:
    """Import the whole native engine and load LLVM, so that forked workers need not."""
    preload()
    for name in _LAZY_MODULES:
        import_module(f"...{name}", __package__)


def prepare_for_runs(query: SearchQuery) -> None:
    """Load the native engine, and run the analyses that are remembered for the check and hold for all bounds."""
    load_native_engine()
    with suppress(ModelError):  # The first run reports it.
        next(find_routes(Instance(query.program, query.protocol.parameters)), None)
        if query.any_messages and has_messages(query.program) and (protocol := abstract_network(query.protocol)):
            system = System(protocol)
            names = [declared.name for declared in PropertyEvaluator(system, query.properties).properties]
            kernel_source(None, features_of(system))
            message_only_bounds(query.program)
            unlimited_crash_bounds(query.program)
            find_network_reads(on_network(query.program, type(protocol)), names)
