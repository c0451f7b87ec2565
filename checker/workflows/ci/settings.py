"""Find the edits of a `[[check]]` table after which its pass says less.

Every edit counts, unless its key is known here and the edit can only make the check stronger.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from ....models.language import ModelError
from ....models.language.diagnostics import parse_acceptances
from ....models.language.proofs import declared_proof
from ....models.language.protocol import explicit_parameters
from ...pipeline.requests.options import Stronger
from ...pipeline.requests.request import OPTIONS
from ..compare.weakening import Weakening
from .entry import ConfiguredCheck
from .values import KEYS

_COMPARED_BY_MEANING = ("model", "with", "size", "parameters", "traces")

_STRONGER = {
    "name": Stronger.ALWAYS,
    "strict": Stronger.IF_TRUE,
    "allow-inconclusive": Stronger.IF_FALSE,
    "expect": Stronger.IF_FALSE,
    "unbounded": Stronger.IF_MORE,
    "any": Stronger.IF_MORE,
    **{option.key: option.stronger for option in OPTIONS.values()},
}


def list_set_parameters(entry: ConfiguredCheck) -> frozenset[str]:
    """Return the parameters that a check sets, by name or through a size."""
    with suppress(ModelError):  # the comparison of the models reports it
        if entry.request.preset:
            return explicit_parameters(entry.protocol())
    return entry.request.explicit


def list_weaker_settings(
    old: ConfiguredCheck, new: ConfiguredCheck, renamed: Mapping[str, str], now_set: frozenset[str]
) -> Iterator[Weakening]:
    """Yield the weaker keys, within the base's tree. `now_set` is `list_set_parameters` of the new check.

    `renamed` has the new names of properties, steps and parameters.
    """
    found, old_settings, new_settings = False, _with_default_proof(old), _with_default_proof(new)
    for key in KEYS:
        before, now = _rename(old_settings.get(key), renamed), new_settings.get(key)
        if key == "accept" and before:
            before = tuple(
                str(old._replace(subject="/".join(_rename(tuple(old.subject.split("/")), renamed))))
                for old in parse_acceptances(before)
            )
        if key in _COMPARED_BY_MEANING or _is_as_strong(key, before, now):
            continue
        found = found or key == "exactly"
        if now is None:
            yield Weakening(f"removed the key {key} = {_show(key, before)}")
        elif before is None:
            yield Weakening(f"added the key {key} = {_show(key, now)}")
        else:
            yield Weakening(f"changed the key {key} from {_show(key, before)} to {_show(key, now)}")
    if found:
        return
    fixed = now_set - {renamed.get(name, name) for name in list_set_parameters(old)}
    if new.proof:  # it would otherwise try to cover every value
        if pinned := sorted(fixed - {*new.proof.unbounded, *new.proof.any, *new.protocol()._clusters}):
            yield Weakening(f"its proof now has only one value of {', '.join(pinned)}")
    elif new.is_exact and not old.is_exact:
        yield Weakening("its bounds are now fixed, and no longer raised automatically")
    elif fixed and not (old.is_exact or new.is_exact):
        yield Weakening(f"no longer raises {', '.join(sorted(fixed))}")


def _with_default_proof(entry: ConfiguredCheck) -> Mapping[str, Any]:
    """Return the keys of a check, with those for which `prove = true` leaves the choice to the model."""
    with suppress(ModelError):  # the comparison of the models reports it
        if entry.settings.get("prove") is True and (declared := declared_proof(type(entry.protocol()))):
            lifted = [name for name in declared.unbounded if name not in entry.asked.parameters]
            unbounded = (*entry.settings.get("unbounded", ()), *lifted)
            return {**entry.settings, "prove": declared.invariants, "unbounded": unbounded}
    return entry.settings


def _is_as_strong(key: str, before: Any, now: Any) -> bool:
    if (before or None) == (now or None):  # false, 0 and "holds" are the defaults
        return True
    match _STRONGER.get(key):
        case Stronger.ALWAYS:
            return True
        case Stronger.IF_TRUE:
            return bool(now)
        case Stronger.IF_FALSE:
            return not now
        case Stronger.IF_HIGHER:
            return bool((now or math.inf) >= (before or math.inf))
        case Stronger.IF_MORE:
            return set(now or ()) >= set(before or ())
        case Stronger.IF_FEWER:
            return set(now or ()) <= set(before or ())
    if key == "accept":
        old, new = parse_acceptances(before or ()), parse_acceptances(now or ())
        return all(any(earlier.covers(acceptance) for earlier in old) for acceptance in new)
    if key == "properties" and not now:
        return True
    if key in ("properties", "prove"):
        return isinstance(before, tuple) and isinstance(now, tuple) and set(now) >= set(before)
    return key == "time" and bool(before and now and now >= before)


def _rename(value: Any, renamed: Mapping[str, str]) -> Any:
    if isinstance(value, tuple):
        return tuple(renamed.get(item, item) for item in value)
    return renamed.get(value, value) if isinstance(value, str) else value


def _show(key: str, value: object) -> str:
    if key == "expect":
        value = f"violated: {value}" if value else "holds"
    return json.dumps(int(value) if isinstance(value, float) and value.is_integer() else value, ensure_ascii=False)
