"""Work that every job would repeat, done once before the workers are forked."""

from __future__ import annotations

from contextlib import suppress

from ....models.language import ModelError
from ....models.semantics import PropertyEvaluator, System
from ...engines.native.engine.tables.linking import kernel_source
from ...engines.native.reuse import preload
from ...ir.instance import Instance
from ...ir.roles import message_only_bounds
from ...ir.routes import find_routes
from ...reduction.abstraction import abstract_network
from ...reduction.crashes import unlimited_crash_bounds
from ...reduction.monotonicity import network_readers
from ..query import SearchQuery
from ..unbounded_network import has_messages


def prepare_for_jobs(query: SearchQuery) -> None:
    """Load the native engine, and run the analyses that are remembered for the check and hold for all bounds."""
    preload()
    with suppress(ModelError):  # The first job reports it.
        next(find_routes(Instance(query.program, query.protocol.parameters)), None)
        if query.any_messages and has_messages(query.program) and (protocol := abstract_network(query.protocol)):
            kernel_source()
            message_only_bounds(query.program)
            unlimited_crash_bounds(query.program)
            network_readers(query.program)
            PropertyEvaluator(System(protocol))
