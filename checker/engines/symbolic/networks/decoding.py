"""Decode a symbolic network into the reference engine's representation."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from .....models.language import Bag, Fifo
from .....models.language import Network as Declared
from ....ir import types as t
from ....semantics import System
from ....semantics.network import build_network_semantics
from ..context import EncodingContext
from ..formulas.logic import Formula
from ..formulas.values import Value
from .network import ModelDecoder, SymbolicNetwork
from .unordered import UnorderedEncoding

Evaluate = Callable[[Formula], bool]
ValueDecoder = Callable[[EncodingContext, t.Type, Value, Evaluate], Any]


def decode_network(system: System, network: SymbolicNetwork, evaluate: Evaluate, decode_value: ValueDecoder) -> Any:
    """Return the concrete `State.network` in a solver model."""
    decoder = ModelDecoder(evaluate, lambda type_, value: decode_value(network.context, type_, value, evaluate))
    declared = _remove_limits(network.context.program.network)
    running = build_network_semantics(declared, system.key, system.shape.resolver.count)
    held = running.empty()
    if isinstance(declared, Bag) and isinstance(network, UnorderedEncoding) and network.left is not None:
        held = (decoder.concrete(t.Int(0, declared.duplicates), network.left), held[1])
    return running.send(held, tuple(network.envelopes(decoder)))


def _remove_limits(declared: Declared) -> Declared:
    """Remove the network's limits, so that decoding does not hide messages that exceed them."""
    if isinstance(declared, Bag):
        return replace(declared, copies=None, capacity=None)
    return replace(declared, capacity=None) if isinstance(declared, Fifo) else declared
