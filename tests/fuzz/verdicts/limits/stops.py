"""Stop the Python API on a broken model, by Ctrl-C at many moments and by a limit on states."""

import inspect
import math
import sys
from functools import partial
from pathlib import Path
from unittest.mock import patch

from quorate.checker import check, check_for, pipeline, prove, strategies
from quorate.checker.core import Limits, ModelFailed
from quorate.checker.pipeline import reviews
from quorate.checker.pipeline.reviews.vacuity import find_vacuous_properties

from ...differential import MismatchError
from .versions import SLIP

MOMENTS = 12
STATE_LIMITS = (2, 3, 4, 6)

_FOLDERS = tuple(str(Path(package.__file__).parent) for package in (pipeline, strategies))


class Interrupter:
    """A context that counts the calls in which a check directs its work, and raises Ctrl-C in one of them.

    Unlike a timer, a count does not depend on the machine. Generators are left out: one may be closed by the garbage
    collector, which would swallow the exception.
    """

    def __init__(self, moment=math.inf):
        self._moment = moment
        self.calls = 0

    @property
    def has_fired(self):
        return self.calls >= self._moment

    def __enter__(self):
        self._earlier = sys.getprofile()
        sys.setprofile(self._count)
        return self

    def __exit__(self, *_):
        sys.setprofile(self._earlier)

    def _count(self, frame, event, _):
        code = frame.f_code
        if event == "call" and code.co_filename.startswith(_FOLDERS) and not code.co_flags & inspect.CO_GENERATOR:
            self.calls += 1
            if self.calls == self._moment:
                raise KeyboardInterrupt


CALLS = {
    "check": partial(check, exactly=True, engine="reference"),
    "check_for": partial(check_for, threads=1),
    "prove": partial(prove, infer=False, jobs=1),
}


def _passes(call, protocol, interrupter):
    try:
        with interrupter:
            result = call(protocol)
    except KeyboardInterrupt:
        if not interrupter.has_fired:  # the user's own
            raise
        return False
    except ModelFailed:
        return False
    return bool(result)


def _interrupt(case, name):
    """Interrupt a call at evenly spaced moments, and return how many it reached."""
    whole = Interrupter()
    _passes(CALLS[name], case.model(), whole)
    reached = 0
    for number in range(1, MOMENTS + 1):
        moment = whole.calls * number // (MOMENTS + 1)
        interrupter = Interrupter(moment)
        if _passes(CALLS[name], case.model(), interrupter) and interrupter.has_fired:
            details = f"{name} is true after Ctrl-C in call {moment} of {whole.calls} for\n{case.source}"
            raise MismatchError("true after an interrupt", details)
        reached += interrupter.has_fired
    return reached


def stopped(case, _, name="check"):
    """Require that a call is never true for the slip after Ctrl-C, nor after it has run out of states."""
    slip = case.version(SLIP)
    if not slip.is_broken:
        return "no bug"
    # The other modes leave out this review, which is much of the time between the first search and the second.
    with patch.dict(reviews.REVIEWS, {find_vacuous_properties: reviews.Occasion.PASS}):
        reached = _interrupt(slip, name)
    if name == "check":
        for states in STATE_LIMITS:
            slip.judge(partial(CALLS[name], limits=Limits(states=states)))
    return "never true" if 2 * reached > MOMENTS else "hardly stopped"
