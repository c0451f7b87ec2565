"""The things that working nodes do, and the likely mistake in an adapter whose nodes do not."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ....models.semantics import System
from ....models.semantics.node_protocol import DISCONNECT, excerpt
from ...engines.external.activity import Activity, descriptions_of, milestones_of


class Gap(NamedTuple):
    """Something that never happened. Unless it `is_fatal`, the user's own bounds may be the reason."""

    text: str
    is_fatal: bool


def blocks_progress(system: System) -> bool:
    """Return whether the steps that are left out include one that progress may need."""
    needless = {name for cls in descriptions_of(system.shape) for name in cls.optional_inputs}
    return any(title in system.step_names() and title.partition(".")[2] not in needless for title in system.without)


def list_idle_inputs(system: System, activity: Activity, free: Container[str]) -> Iterator[Gap]:
    """Yield the inputs without effect. `free` has the bounds that the walks have raised."""
    classes = descriptions_of(system.shape)
    excused = {name for cls in classes for name in cls.idle_inputs}
    required = {name: effect for cls in classes for name, effect in cls.required_effects.items()}
    required["receive"] = "pass `body` to the node, and convert `from` to your own IDs"
    may_progress = not blocks_progress(system) and len(system.refs) > 1
    for text in activity.outliers.values():
        yield Gap(f"{text}, so nothing after that step is checked; look for an overflow or a sentinel value", True)
    # The first required input gets the others going, so its failure explains theirs.
    for name in dict.fromkeys([*list(required)[:1], "receive", *sorted(activity.given)]):
        if name in excused or name in activity.effective:
            continue
        if name in activity.pruned:
            bound, text = activity.pruned[name]
            yield Gap(f"every {name} with an effect is pruned: {text}; check that field, or raise it", bound in free)
        elif name in activity.given:
            advice = f"the adapter should {required[name]}" if name in required else _advise(name)
            text = f'the input "{name}" never changed a node or sent a message; {advice}'
            yield Gap(text, bool(free) or (name in required and may_progress))
        elif name == "receive" and len(system.refs) > 1:
            advice = 'report them in `sent`, or list "receive" in idle_inputs if the nodes have none'
            delivers = all(system.takes(f"{cluster}.deliver") for cluster in system.shape.classes)
            yield Gap(f"no message was delivered; {advice}", delivers)


def _advise(name: str) -> str:
    remedy = "remove it from `inputs`" if name == DISCONNECT else "list it in the idle_inputs of the process class"
    return f"check that the adapter handles that name, or {remedy} if it has nothing to do"


def list_missed_milestones(
    system: System, activity: Activity, bounds: Sequence[Mapping[str, Any]], used: Mapping[str, int]
) -> Iterator[Gap]:
    """Yield the progress that the nodes did not make, although one of the `bounds` has room for it."""
    for milestone in milestones_of(system.shape):
        needs = {name: room + used.get(name, 0) for name, room in milestone.room.items()}
        is_due = any(all(each[name] >= least for name, least in needs.items()) for each in bounds)
        if is_due and milestone.missing not in activity.reached:
            yield Gap(milestone.missing, not blocks_progress(system) and len(system.refs) > 1)


def list_equal_values(activity: Activity) -> Iterator[Gap]:
    """Yield a warning if different requests have all left the same value."""
    if len(activity.proposed) > 1 and len(activity.stored) == 1:
        problem = f"every request has the value {excerpt(min(activity.stored))}, which hides a misplaced entry"
        yield Gap(f'{problem}; reply to start with "version": 2, and propose the `value` of each request', False)
