"""Decide without a model whether one recording is an update of another.

It is if it has the same effects in the same order: each old step has some new ones that receive and send its messages,
and after which the fields have its values. Names may have changed, and fields, processes and messages may be new.
Nothing that a file says about itself counts, so another trace cannot pass for this one by its name or header.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import islice, product
from typing import Any

from ....checker.semantics.timers.timing import declared_only
from ...stored.files import Recording
from ...stored.states import cluster_of, fields_by_owner
from ...stored.steps import RecordedStep, is_fault, list_messages
from ..similarity import has_value
from ..targets import Vocabulary
from .translation import rename_parameters

MAX_GROUP = 16
"""The most steps that several updates may have made of one."""

MAX_CLUSTER_RENAMES = 100

_is_like = partial(has_value, under_any_names=True)


def align(old: Recording, new: Recording) -> list[int] | None:
    """Return the number of the last new step for each old one, or None if `new` is no update of `old`."""
    if old.header.kind != new.header.kind or new.header.length < old.header.length:
        return None
    for clusters in islice(_list_cluster_renames(old, new), MAX_CLUSTER_RENAMES):
        if ends := _Alignment(rename_parameters(old, clusters).steps, new.steps).find():
            return ends
    return None


def _list_cluster_renames(old: Recording, new: Recording) -> Iterator[dict[str, str]]:
    before, now = (Counter(map(cluster_of, Vocabulary(recording.steps).processes)) for recording in (old, new))
    gone = sorted(name for name in before if name not in now)
    added = sorted(name for name in now if name not in before)
    options = [[other for other in added if now[other] == before[name]] or [name] for name in gone]
    for chosen in product(*options):
        yield dict(zip(gone, chosen, strict=True))


class _Alignment:
    def __init__(self, old: Sequence[RecordedStep], new: Sequence[RecordedStep]) -> None:
        self._old, self._new = old, new
        self._vocabulary = Vocabulary(old)
        old_types, new_types = (
            {sent["type"] for step in steps for sent in list_messages(step)} for steps in (old, new)
        )
        self._common_types = old_types & new_types
        first, now = _flatten(old[0]), _flatten(new[0])
        # A field that starts with another value may have another meaning.
        self._common_fields = [key for key, value in first.items() if key in now and _is_like(value, now[key])]

    def find(self) -> list[int] | None:
        paths = {0: [0]}
        for step in self._old[1:]:
            longer: dict[int, list[int]] = {}
            for start, path in paths.items():
                for end in range(start + 1, min(start + 1 + MAX_GROUP, len(self._new))):
                    if end not in longer and self._stands_in(step, self._new[start + 1 : end + 1]):
                        longer[end] = [*path, end]
            paths = longer
        return paths.get(len(self._new) - 1)

    def _stands_in(self, old: RecordedStep, group: Sequence[RecordedStep]) -> bool:
        if not any(step["process"] == old["process"] for step in group):
            return False
        if [step["kind"] for step in group if is_fault(step)] != ([old["kind"]] if is_fault(old) else []):
            return False
        received = [step["message"] for step in group if step["message"]]
        if not self._has_messages([old["message"]] if old["message"] else [], received):
            return False
        if not self._has_messages(old["sent"], [message for step in group for message in step["sent"]]):
            return False
        if old["state"] is None or group[-1]["state"] is None:
            return old["state"] is None and group[-1]["state"] is None
        before, now = _flatten(old), _flatten(group[-1])
        return all(_is_like(before.get(key), now.get(key)) for key in self._common_fields)

    def _has_messages(self, old: Sequence[Any], new: Sequence[Any]) -> bool:
        """Return whether the new messages are the old ones, and others of which the old recording knows nothing."""
        left = list(new)
        for wanted in old:
            equal = next((message for message in left if self._is_same_message(wanted, message)), None)
            if equal is None:
                return False
            left.remove(equal)
        return not any(map(self._vocabulary.knows, left))

    def _is_same_message(self, old: Any, new: Any) -> bool:
        is_renamed = self._common_types.isdisjoint((old["type"], new["type"]))
        has_same_ends = (old["src"], old["dst"]) == (new["src"], new["dst"])
        return has_same_ends and (is_renamed or old["type"] == new["type"]) and _is_like(old["fields"], new["fields"])


def _flatten(step: RecordedStep) -> dict[tuple[str, str], Any]:
    owners = fields_by_owner(step["state"]) if step["state"] else {}
    return {(owner, name): value for owner, fields in owners.items() for name, value in declared_only(fields).items()}
