"""The functions of cut steps, compared with the interrupted steps of the reference engine."""

from collections import Counter

import pytest

from quorate.checker import ir
from quorate.checker.ir.callgraph import walk_reachable
from quorate.checker.ir.cuts import with_cut_steps
from quorate.checker.ir.verify import verify
from quorate.checker.semantics import System
from quorate.models.language import LostDisk, RestoredDisk

from ..programs import compile_once
from ..support.cut_store import Store
from .cut_steps import compare_cut_steps


def test_cut_steps_are_ordinary_functions():
    program, cuts = with_cut_steps(compile_once(Store))
    verify(program)
    for cut in cuts:
        assert sum(isinstance(n, ir.Interrupt) for n in walk_reachable(program, program.functions[cut.function])) == 1
    assert Counter(cut.restarts for cut in cuts) == {True: 5, False: 5}
    points = {cut.step: cut.points for cut in cuts}
    assert (points["Node.write"], points["Node.operands"], points["Node.append"]) == (3, 5, None)


def test_a_disk_fault_cuts_no_step():
    program = compile_once(Store).replaced(faults=(LostDisk(), RestoredDisk()))
    assert with_cut_steps(program) == (program, ())


@pytest.mark.parametrize("limit", [2, 20])
def test_cut_steps_match_the_reference_engine(limit):
    system = System(Store())
    states = [next(system.initial())[1].state]
    for state in states:
        whole = (
            tried.state for step, tried in system.successors(state) if not step.is_crash and hasattr(tried, "state")
        )
        states += [each for each in dict.fromkeys(whole) if each not in states][: limit - len(states)]
    program, cuts = with_cut_steps(compile_once(Store))
    assert sum(compare_cut_steps(system, program, cuts, state) for state in states) > 50 * limit
