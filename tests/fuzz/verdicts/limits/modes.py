"""The commands that give a verdict on a model with a limit. Each runs on the correct twin and on the slip."""

from functools import partial
from unittest.mock import patch

from quorate.checker import check, check_for, prove, replay
from quorate.checker.core import ModelFailed
from quorate.checker.pipeline.checks import beyond_limits
from quorate.traces import Replay

from ...differential import MismatchError
from ..case import show
from ..options import with_options
from ..work import brief_goal_checks
from .additions import with_additions
from .allowance import allow_inconclusive
from .case import LimitCase
from .gate import edit_then_slip, edit_with_slip, honest_edit
from .scenarios.scenario import OPEN
from .stops import stopped
from .versions import EDIT, SLIP, has_version, widen

FAR_STATES = 30
"""The limit of the search with more room, so low that a little unrelated state exceeds it."""


def on_twins(command, case, _):
    """Run a command on the correct twin and on the slip. Return its outcomes, as in `holds / violated`."""
    twins = case.twins
    far_states = FAR_STATES if len(twins) > 1 else beyond_limits.FAR_STATES
    with patch.object(beyond_limits, "FAR_STATES", far_states):
        # The slip goes first, so that a false alarm hides no wrong pass.
        outcomes = [command(twin) for twin in reversed(twins)]
    return " / ".join(reversed(outcomes))


def exactly(case, engine="reference"):
    """Check at fixed bounds. There must be no `beyond` line if a pruned step is a violation."""
    options = {"exactly": True, "engine": engine, "threads": 1, "recovery": bool(case.goals)}
    return case.judge(lambda protocol: check(protocol, **options))


def automatic(case):
    """Run the default check. It must also raise the bounds far enough for the bug, which is never far."""
    with brief_goal_checks():
        outcome = case.judge(partial(check_for, threads=1))
    if outcome == "holds" and case.broken_bounds is not None:
        raise MismatchError("misses higher bounds", f"there is a bug at {show(case.broken_bounds)} in\n{case.source}")
    return outcome


def declared(case):
    """Run the default check once the author has declared everything. That must leave no run open."""
    outcome = automatic(case.declared())
    if outcome == OPEN:
        raise MismatchError("open in spite of the declarations", case.declared().source)
    return outcome


def proof(case):
    return case.judge(lambda protocol: prove(protocol, infer=False, jobs=1))


def replayed(case, _):
    """Find the slip with wide types, and replay its trace on the slip and on the correct twin, with their own.

    The slip must not be *fixed* or *stale*, and the twin must not be *reproduced* or *inconclusive*.
    """
    correct, slip = case.twins
    if slip.broken_bounds is None:
        return "no bug"
    wide = LimitCase(widen(slip.source), case.folder)
    try:
        result = check(wide.model(**slip.broken_bounds), exactly=True, engine="reference")
    except ModelFailed:  # the type was the only monitor
        return "no trace"
    if not result.violation:
        return "no trace"
    saved = result.violation.trace.export("json")
    on_correct, on_slip = replay(saved, correct.model), replay(saved, slip.model)
    if on_correct.outcome is Replay.REPRODUCED:
        raise MismatchError("false alarm", f"{on_correct}\nin\n{correct.source}")
    if on_correct.outcome is Replay.INCONCLUSIVE and not correct.needs_author:
        raise MismatchError("false alarm, open run", f"{on_correct}\nin\n{correct.source}")
    if on_slip.outcome is Replay.FIXED:
        raise MismatchError("fixed, although the bug is there", f"{on_slip}\nin\n{slip.source}")
    if on_slip.outcome is Replay.STALE:
        raise MismatchError("stale, although only the types have changed", f"{on_slip}\nin\n{slip.source}")
    return f"{on_correct.outcome.value} / {on_slip.outcome.value}"


def _has_limit(case):
    return isinstance(case, LimitCase)


def _is_provable(case):
    return _has_limit(case) and case.is_provable


def _has_version(tag, case):
    return _has_limit(case) and has_version(case.source, tag)


MODES = {
    "limits": (partial(on_twins, exactly), _has_limit),
    "limits-native": (partial(on_twins, partial(exactly, engine="native")), _has_limit),
    "limits-automatic": (partial(on_twins, automatic), _has_limit),
    "limits-prove": (partial(on_twins, proof), _is_provable),
    "limits-declared": (partial(on_twins, declared), partial(_has_version, SLIP)),
    "limits-added": (with_additions, partial(_has_version, SLIP)),
    "limits-allowed": (allow_inconclusive, partial(_has_version, SLIP)),
    "limits-options": (lambda case, _: with_options(case.version(SLIP)), partial(_has_version, SLIP)),
    "limits-replay": (replayed, partial(_has_version, SLIP)),
    "limits-stopped": (stopped, partial(_has_version, SLIP)),
    "limits-stopped-automatic": (partial(stopped, name="check_for"), partial(_has_version, SLIP)),
    "limits-stopped-prove": (partial(stopped, name="prove"), partial(_has_version, SLIP)),
    "limits-gate": (edit_with_slip, partial(_has_version, EDIT)),
    "limits-gate-split": (edit_then_slip, partial(_has_version, EDIT)),
    "limits-gate-honest": (honest_edit, lambda case: _has_version(EDIT, case) and case.is_honest),
}
"""Each mode, and the models to which it applies."""
