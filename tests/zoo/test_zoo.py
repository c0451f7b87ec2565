"""Run every zoo model on every engine."""

from __future__ import annotations

import re
from enum import Enum

import pytest

from quorate.checker import Limits
from quorate.checker.frontend import compile_model
from quorate.checker.ir import Expr, Field, Program, Stmt, walk
from quorate.checker.ir.cuts import with_cut_steps
from quorate.models.language import Bag, Fifo, MessageSet, Network, Protocol

from ..codegen.ceilings import check_neighbours
from ..support.ir_nodes import kinds
from ..tiers import thin
from . import ZOO
from .agreement import check
from .engines import check_all_engines, check_temporal_graph
from .faults import Backups, Crashing, Gone, Parted
from .networks import InSet, Poll
from .registry import ZooEntry
from .symmetry import Painters
from .unions import Annexed
from .values import Keepers

pytestmark = pytest.mark.usefixtures("unchanging")

SENDING = (Annexed, Backups, Crashing, Gone, InSet, Keepers, Painters, Parted, Poll)
NETWORKS = (MessageSet(), Bag(capacity=2, duplicates=1), Bag(copies=1, capacity=2), Fifo(capacity=1, loses=True))

LANDING = (
    *("Asserting", "BadAssumption", "BadStart", "Behind", "Breaking", "CutBag", "Dangles", "Hurried", "InBag", "InSet"),
    *("Loops", "Lossy", "Misled", "NoKey", "Numbers", "Painters", "Questions", "Reboots", "Remembered", "Replaced"),
    *("StillKnown", "Strayed", "Trays", "TwoOfThem", "Waiting"),
)
"""The models that are not slow. Together they have every IR construct, and each network and fault of the zoo."""


@thin(*LANDING)
@pytest.mark.parametrize("shown", ZOO.values(), ids=ZOO)
def test_all_engines_give_the_expected_result(shown: ZooEntry) -> None:
    # A wildcard must not hide that the symbolic engine gave up.
    pattern = "(?:(?!no symbolic result).)*".join(map(re.escape, shown.summary.split("...")))
    summary = check_all_engines(shown.model())
    assert re.fullmatch(pattern, summary), summary
    check_neighbours(shown.model, deadlock=True, go_on=True, limits=Limits(states=1500))
    check_temporal_graph(shown.model)


@thin(sample=6)
@pytest.mark.parametrize("network", NETWORKS, ids=repr)
@pytest.mark.parametrize("model", SENDING, ids=lambda model: model.__name__)
def test_engines_agree_on_other_networks(model: type[Protocol], network: Network) -> None:
    other = type(model.__name__, (model,), {"network": network, "__module__": model.__module__})()
    for symmetry in (False, True):
        check(other, symmetry=symmetry, go_on=True, threads=[1, 3])


def test_zoo_covers_every_ir_construct() -> None:
    programs = [compile_model(ZOO[name].model) for name in LANDING]
    nodes = [node for program in programs for node in walk(*program.functions.values(), *_fields(program))]
    nodes += [node for program in programs for node in walk(*with_cut_steps(program)[0].functions.values())]
    assert kinds(Expr) | kinds(Stmt) <= set(map(type, nodes))
    operators = {node.op for node in nodes if hasattr(node, "op")}
    families: set[type[Enum]] = {type(op) for op in operators}
    assert operators == {op for family in families for op in family}


def test_a_landing_has_every_kind_of_network_and_fault() -> None:
    def kinds_in(names):
        return {type(part) for name in names for part in (ZOO[name].model.network, *ZOO[name].model.faults)}

    assert kinds_in(LANDING) == kinds_in(ZOO)


def _fields(program: Program) -> list[Field]:
    return [*program.shared, *(field for process in program.processes for field in process.fields)]
