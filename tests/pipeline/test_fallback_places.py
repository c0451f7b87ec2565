"""A fallback from the native engine names the declaration that causes it, once."""

import pytest

from quorate.checker import check
from quorate.checker.codegen.layout import pack
from quorate.checker.pipeline.results.fallbacks import _keep_first_of_each_cause
from quorate.models.language import Place
from quorate.models.language.diagnostics import Code, Diagnostic, select_warnings

from ..codegen.lower.harness import load

MODEL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@message
class Reading:
    is_new: bool
    amount: Annotated[int, Range(0, {most})]

class Meter(Process):
    is_on: bool = durable(False)
    total: Annotated[int, Range(0, 1000000)] = durable(0)

    @action
    def start(self) -> None:
        self.is_on = True
        self.send(self.id, Reading(True, 1))

    @receive
    def on_reading(self, m: Reading) -> None:
        self.total = 1

class Model(Protocol):
    meters: Cluster[Meter] = cluster(1)
    network = MessageSet()

    @invariant
    def starts_first(self) -> bool:
        return all(meter.is_on or meter.total == 0 for meter in self.meters)
"""


@pytest.mark.parametrize(
    ("most", "state_bits", "declaration", "name"),
    [(2**63, pack.MAX_STATE_BITS, "amount:", "Reading"), (1, 10, "total:", "meters.total")],
    ids=["message", "state"],
)
def test_a_size_limit_names_the_widest_field(most, state_bits, declaration, name, monkeypatch, tmp_path):
    monkeypatch.setattr(pack, "MAX_STATE_BITS", state_bits)
    result = check(load(tmp_path, MODEL.format(most=most)).Model(), exactly=True)
    (warning,) = select_warnings(result.warnings, Code.ENGINE_FALLBACK)
    assert warning.place.source().strip().startswith(declaration)
    assert name in warning


def test_sizes_at_other_bounds_are_the_same_cause():
    causes = [("a state has 70000 bits", 3), ("a state has 90000 bits", 3), ("a state has 90000 bits", 4)]
    warnings = [Diagnostic(what, Code.ENGINE_FALLBACK, what, Place("model.py", line)) for what, line in causes]
    assert [kept.place.line for kept in _keep_first_of_each_cause(warnings, Code.ENGINE_FALLBACK)] == [3, 4]
