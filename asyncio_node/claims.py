"""The faults that an adapter says its program survives, as members of the reply to `start`."""

from __future__ import annotations

import math

from . import reports
from .disturbances import FAULTS, POWER_LOSS
from .node import Node
from .wire import Json


def describe_claims(cls: type[Node]) -> Json:
    """Return the claims of an adapter, or end with a usage error."""
    _validate(cls)
    excluded = set(cls.excluded_faults)
    if cls.survives_power_loss is False:
        excluded.add(POWER_LOSS)
    claims: Json = {"faults": [fault for fault in FAULTS if fault not in excluded]}
    if cls.survives_power_loss is None and POWER_LOSS not in excluded:
        claims["unclaimed"] = [POWER_LOSS]
    if cls.recovers_within == math.inf:
        claims["recovery"] = False
    elif cls.recovers_within is not None:
        claims["recovery"] = math.ceil(1000 * cls.recovers_within)
    return claims


def _validate(cls: type[Node]) -> None:
    excluded, seconds = cls.excluded_faults, cls.recovers_within
    if not isinstance(excluded, tuple | list | set | frozenset) or any(fault not in FAULTS for fault in excluded):
        advice = f"write a tuple with some of {', '.join(map(repr, FAULTS))}"
        reports.end_with_error(f"{cls.__name__}.excluded_faults is {excluded!r}", advice)
    if not isinstance(cls.survives_power_loss, bool | None):
        what = f"{cls.__name__}.survives_power_loss is {cls.survives_power_loss!r}"
        reports.end_with_error(what, "write True, or False if the program only has to survive a killed process")
    if cls.survives_power_loss and POWER_LOSS in excluded:
        what = f"{cls.__name__} sets survives_power_loss, and has {POWER_LOSS} among its excluded_faults"
        reports.end_with_error(what, "remove one of them")
    if seconds is not None and not (type(seconds) in (int, float) and seconds > 0):
        advice = "write a positive number of seconds, or math.inf if the nodes need not recover"
        reports.end_with_error(f"{cls.__name__}.recovers_within is {seconds!r}", advice)
