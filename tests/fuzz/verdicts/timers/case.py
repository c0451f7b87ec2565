"""A pass must agree with the integer clock, and a counterexample must be a run at the times that it states.

The integer clock has three ticks to the unit. That misses some real runs, so it only refutes passes.
"""

from fractions import Fraction
from itertools import pairwise

from ...differential import MismatchError
from ..disks.system import SplitCase
from ..oracle.language import Timer
from ..oracle.system import State
from .system import FreeSystem, TickSystem


def agrees(system, state, encoded):
    """Return whether a state of the oracle has the fields of a state in a trace."""
    for ref, names, values in zip(system.refs, system.storage, state.fields, strict=False):
        fields = encoded["processes"][repr(ref)]
        for name, value in zip(names, values, strict=True):
            if name in fields and fields[name] != (f"Timer({value.duration})" if type(value) is Timer else value):
                return False
    return True


class TimedCase(SplitCase):
    system_class = TickSystem
    keeps_states = False

    def confirm_trace(self, name, trace, bounds):
        if not trace.times:
            raise MismatchError("false alarm, without times", str(trace))
        system = FreeSystem(self.plain, dict(trace.system.protocol.parameters))
        states = {system.initial}
        for (before, now), recorded in zip(pairwise(trace.times), trace.steps[1:], strict=True):
            waited = [system.aged(each, Fraction(now - before)) for each in states if now >= before]
            in_time = [each for each in waited if system.time_left(each) >= 0]
            ends = (step.result for each in in_time for step in system.steps(each) if not system.is_early(each, step))
            states = {each for each in ends if isinstance(each, State) and agrees(system, each, recorded["state"])}
        if all(getattr(system.view(each), name)() for each in states):
            raise MismatchError("false alarm, at its times", str(trace))
