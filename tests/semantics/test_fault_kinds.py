"""The unions that let mypy name the code which must handle a new kind of fault."""

import inspect
from typing import get_args

import pytest

from quorate.checker.codegen.layout import faults as layouts
from quorate.checker.engines.symbolic.system import symbolic_state
from quorate.checker.semantics import faults as semantics
from quorate.models.language import Byzantine, Clocks, Crash, LostDisk, Partition, RestoredDisk
from quorate.models.language import faults as declarations
from quorate.models.language.faults import Fault, budget_of, counted_faults, forging_faults


@pytest.mark.parametrize(
    ("module", "union", "others"),
    [
        (declarations, Fault, {"Clocks"}),
        (semantics, semantics.AnyFaultSemantics, {"FaultEffect", "FaultSemantics"}),
        (layouts, layouts.FaultLayout, {"_FaultCells"}),
        (symbolic_state, symbolic_state.FaultState, {"SymbolicState"}),
    ],
)
def test_the_union_covers_every_class_of_its_module(module, union, others):
    classes = [cls for _, cls in inspect.getmembers(module, inspect.isclass) if cls.__module__ == module.__name__]
    assert {cls.__name__ for cls in classes if not issubclass(cls, union)} == others
    assert len(get_args(union)) == len(get_args(Fault))


def test_only_the_disk_faults_derive_from_another_kind():
    # mypy cannot name the code that would take a further subclass for a plain crash.
    classes = [cls for _, cls in inspect.getmembers(declarations, inspect.isclass) if issubclass(cls, Fault)]
    assert set(classes) - set(get_args(Fault)) == {LostDisk, RestoredDisk}


def test_a_subclass_of_the_user_counts_as_its_base():
    class Reboot(Crash): ...

    class Split(Partition): ...

    class Liar(Byzantine): ...

    reboot, split, liar = faults = Reboot(times=2), Split(times="splits"), Liar(at_most="f")
    assert [budget_of(fault) for fault in faults] == [2, "splits", "f"]
    assert counted_faults(faults) == [reboot, split]
    assert forging_faults((*faults, Clocks(drift=1))) == [liar]
