"""The things that working nodes do, and the likely mistake in an adapter whose nodes do not.

An effect is a message or a changed field, also in reply to a later input. A check is inconclusive if:

- a required input, such as any input of `raft.external`, never had an effect on some class of nodes, or only in pruned
  steps;
- no message was delivered; with `--exactly`, that is a warning if the description requires neither an effect nor
  progress;
- no leader was elected, none committed two entries, or none was elected after a commit, although the bounds allow it;
- a field exceeded its bound more than a hundredfold, as after an overflow.

A node at which no operation completes, at all or after a crash, is a warning.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ....models.language import External
from ....models.language.diagnostics import Code, Diagnostic
from ...engines.external.activity import Activity, Input, Tally, descriptions_of, milestones_of
from ...semantics import System
from ...semantics.node_protocol import DISCONNECT, excerpt

RECEIVE = "receive"

MANY_OPERATIONS = 50
"""The number of operations of which some complete in any system that works."""


class Gap(NamedTuple):
    """Something that never happened. Unless it `is_fatal`, the user's own bounds may be the reason."""

    text: str
    is_fatal: bool
    subject: str = ""

    @property
    def warning(self) -> Diagnostic:
        """The same as a warning."""
        return Diagnostic(self.text, Code.UNEXERCISED_NODE, self.subject)


def blocks_progress(system: System) -> bool:
    """Return whether the steps that are left out include one that progress may need."""
    needless = {name for cls in descriptions_of(system.shape) for name in cls.optional_inputs}
    return any(title in system.step_names() and title.partition(".")[2] not in needless for title in system.without)


def list_idle_inputs(
    system: System, activity: Activity, free: Container[str], *, may_be_mute: bool = False
) -> Iterator[Gap]:
    """Yield the inputs without effect, for each class. `free` has the bounds that the walks have raised.

    If the nodes `may_be_mute`, it is only a warning that they send nothing.
    """
    for text in activity.outliers.values():
        yield Gap(f"{text}, so nothing after that step is checked; look for an overflow or a sentinel value", True)
    classes = list(dict.fromkeys(descriptions_of(system.shape)))
    is_strict = bool(free) or (not blocks_progress(system) and len(system.refs) > 1)
    has_received = any(node_input.name == RECEIVE for node_input in activity.effective)

    def describe(cls: type[External], name: str) -> Iterator[Gap]:
        given = Input(cls.__name__, name)
        required = dict(cls.required_effects)
        if name in cls.idle_inputs or given in activity.effective or given not in activity.given:
            return
        if not has_received:  # otherwise this class may only need to send
            required[RECEIVE] = "pass `body` to the node, and convert `from` to your own IDs"
        suffix = f" of {cls.__name__}" if len(classes) > 1 else ""
        if given in activity.pruned:
            bound, text = activity.pruned[given]
            text = f"every {name}{suffix} with an effect is pruned: {text}; check that field, or raise it"
            yield Gap(text, name in required and bound in free, name)
        elif given in activity.attempted:
            text = f"every {name}{suffix} with an effect is pruned by the network's capacity or another bound"
            yield Gap(f"{text}; raise that bound", name in required and bool(free), name)
        else:
            advice = f"the adapter should {required[name]}" if name in required else _advise(name)
            text = f'the input "{name}"{suffix} never changed a node or sent a message; {advice}'
            yield Gap(text, name in required and is_strict, name)

    # The first required input gets the others going, and then the messages do. Their failure explains that of the rest.
    leading = [(cls, name) for cls in classes for name in list(cls.required_effects)[:1]]
    for cls, name in leading:
        yield from describe(cls, name)
    needs_messages = len(system.refs) > 1 and not any(RECEIVE in cls.idle_inputs for cls in classes)
    if needs_messages and all(node_input.name != RECEIVE for node_input in activity.given):
        advice = 'report them in `sent`, or list "receive" in idle_inputs if the nodes have none'
        delivers = all(system.takes(f"{cluster}.deliver") for cluster in system.shape.classes)
        yield Gap(f"no message was delivered; {advice}", delivers and not may_be_mute, RECEIVE)
    for name in dict.fromkeys([RECEIVE, *sorted(node_input.name for node_input in activity.given)]):
        for cls in classes:
            if (cls, name) not in leading:
                yield from describe(cls, name)


def _advise(name: str) -> str:
    remedy = "remove it from `inputs`" if name == DISCONNECT else "list it in the idle_inputs of the process class"
    return f"check that the adapter handles that name, or {remedy} if it has nothing to do"


def list_missed_milestones(
    system: System, activity: Activity, bounds: Sequence[Mapping[str, Any]], used: Mapping[str, int]
) -> Iterator[Gap]:
    """Yield the progress that the nodes did not make, although one of the `bounds` has room for it."""
    for milestone in milestones_of(system.shape):
        needs = {name: room + used.get(name, 0) for name, room in milestone.room.items()}
        is_due = any(all(parameters[name] >= least for name, least in needs.items()) for parameters in bounds)
        if is_due and milestone.missing not in activity.reached:
            yield Gap(milestone.missing, not blocks_progress(system) and len(system.refs) > 1)


def list_unanswered(tally: Tally) -> Iterator[Gap]:
    """Yield the kinds of operation that the straight walks have begun, and that never got an answer."""
    if unanswered := sorted(kind for kind in tally.invoked if not tally.answered[kind]):
        count = sum(tally.invoked[kind] for kind in unanswered)
        subject = " or ".join(unanswered) if tally.answered.total() else "operation"
        yield Gap(f"the check is vacuous: no {subject} completed, of {count:,} that began", True)
        return
    for circumstance, count in sorted(tally.begun_in.items()):
        if count >= MANY_OPERATIONS and not tally.answered_in[circumstance]:
            advice = "check how it restarts"
            if circumstance.startswith("at "):
                advice = "if that node serves no clients, let it refuse them, so that they count as failed"
            yield Gap(
                f"none of the {count:,} operations {circumstance} completed; {advice}",
                False,
                circumstance.replace(" ", "-"),
            )


def list_equal_values(activity: Activity) -> Iterator[Gap]:
    """Yield a warning if different requests have all left the same value."""
    if len(activity.proposed) > 1 and len(activity.stored) == 1:
        problem = f"every request has the value {excerpt(min(activity.stored))}, which hides a misplaced entry"
        yield Gap(
            f'{problem}; reply to start with "version": 2, and propose the `value` of each request', False, "value"
        )
