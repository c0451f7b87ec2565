"""Find the premises that a change narrows: initial states, faults and limits."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import fields
from typing import Any

from ....models.language.faults import Fault
from ....models.semantics import Outcome, State, Step, System
from ....models.semantics.instance import Instance
from ....models.semantics.timers.timing import declared_only
from ....traces.display.encoded_values import format_encoded, format_encoded_step
from ....traces.display.model_values import format_bounds, pluralise
from ....traces.stored.states import encode_state
from ....traces.stored.steps import encode_step
from ...definitions.parts import Renames, make_name
from .encoding import Encoder
from .faults import list_lost_faults
from .limits import list_changed_kinds, list_lower_bounds, list_narrower_limits, list_narrower_network
from .lockstep import Divergence, Lockstep
from .pair import Pair
from .weakening import Weakening

Finder = Callable[[Instance, Instance, Renames], dict[object, str]]


def list_narrower_premises(pair: Pair, lockstep: Lockstep | None) -> Iterator[Weakening]:
    """Yield all that the base checks and the candidate does not, other than through its guards and handlers.

    If the check is exact, a search that shows no difference at all clears the limits within its bounds.
    """
    yield from list_lower_bounds(pair)
    yield from list_changed_kinds(pair)
    yield from list_narrower_network(pair)
    if pair.base.system and pair.candidate.system:
        yield from _list_lost_initial_states(pair.base.system, pair.candidate.system, pair.renames)
    declared = [_describe_fault(fault) for fault in pair.candidate.instance.faults]
    faults, raised_faults = _find_at_both_bounds(pair, list_lost_faults)
    yield from (Weakening(text, declared) for text in (*faults, *raised_faults))
    limits, raised_limits = _find_at_both_bounds(pair, list_narrower_limits)
    is_same = lockstep is not None and lockstep.statistics.complete and not lockstep.divergences
    pruned = list(_list_pruned_steps(pair, lockstep)) if lockstep else []
    if not limits:
        yield from pruned
    elif not (pair.is_exact and is_same):
        yield from map(Weakening, limits[:-1])
        yield Weakening(limits[-1], details=pruned[0].details if pruned else ())
    yield from map(Weakening, raised_limits)
    if lockstep and not faults:
        for title, divergence in lockstep.lost_faults.items():
            details = _describe_run(lockstep, divergence, "only the base can take the last step")
            is_action = divergence.attempts[0] is not None and not divergence.attempts[0].step.is_crash
            text = f"only the base has the fault {title} in some state"
            yield _from_search(pair, text, title, details)._replace(may_be_fix=is_action)


def _list_pruned_steps(pair: Pair, lockstep: Lockstep) -> Iterator[Weakening]:
    """Yield the steps that only the candidate prunes, although the protocol does the same in them.

    A step that has changed may well need a higher bound, as when a fix sends one more message.

    A lower range shows as such a step, if the search reaches one.
    """
    old, new = pair.base.definitions, pair.candidate.definitions
    for title, divergence in lockstep.pruned.items():
        steps = [attempt.step for attempt in divergence.attempts if attempt]
        names = [make_name("step", step.process.cluster if step.process else "", step.name) for step in steps]
        if not steps[0].is_crash and old.digest_protocol(names[0]) == new.digest_protocol(names[1]):
            details = _describe_run(lockstep, divergence, "only the candidate change prunes the last step")
            yield _from_search(pair, f"only the candidate change prunes {title} in some state", title, details)


def _from_search(pair: Pair, text: str, title: str, run: tuple[str, ...]) -> Weakening:
    """Return a weakening that consists of a run and the code of its last step. Edits elsewhere leave it the same."""
    definitions = pair.candidate.definitions
    step = make_name("step", *title.partition(" ")[0].split("."))
    code = [part.test for part in definitions.list_steps() if part.step == step]
    return Weakening(text, [run, code], run, former_content=[part.content for part in definitions.outline.parts])


def _describe_fault(fault: Fault) -> list[object]:
    """Return the settings of a fault, without the names of modules."""
    settings = [getattr(fault, field.name) for field in fields(fault)]
    return [fault.title, *(getattr(setting, "__name__", setting) for setting in settings)]


def _find_at_both_bounds(pair: Pair, find: Finder) -> tuple[list[str], list[str]]:
    """Return what is narrower at the compared bounds, and what only at higher ones, as when a literal replaces one."""
    found = find(pair.base.instance, pair.candidate.instance, pair.renames)
    compared = pair.base.instance.protocol.parameters
    higher = {name: value for name, value in pair.raised[0].protocol.parameters.items() if value != compared[name]}
    later = find(*pair.raised, pair.renames)
    return list(found.values()), [f"{later[key]}, with {format_bounds(higher)}" for key in later if key not in found]


def _list_lost_initial_states(base: System, candidate: System, renames: Renames) -> Iterator[Weakening]:
    old = _encode_initial_states(base, Encoder(base, candidate, renames, {}))
    new = _encode_initial_states(candidate, Encoder(candidate, base, {}, renames))
    lost = [start for values, starts in old.items() for start in starts[len(new.get(values, ())) :]]
    if not lost:
        return
    old_count, new_count = (sum(map(len, states.values())) for states in (old, new))
    steps = [format_encoded_step(encode_step(base, step)) for step, _ in lost]
    details = steps[0], *_describe_fields(base, lost[0][1])
    text = f"only the base has {pluralise(len(lost), 'initial state')} of its {old_count:,}"
    content = steps, [encode_state(candidate, state)["processes"] for starts in new.values() for _, state in starts]
    # With as many states as before, it is their values that have changed, as they do in the fix of a default.
    yield Weakening(text, content, details, may_be_fix=new_count >= old_count)


def _encode_initial_states(system: System, encoder: Encoder) -> dict[Any, list[tuple[Step, State]]]:
    """Group the initial states by the fields that both versions have. Byzantine processes are compared as faults."""
    states: dict[Any, dict[Any, tuple[Step, State]]] = {}
    for step, tried in system.attempts(None):
        if isinstance(tried, Outcome):
            own = tried.state.shared, tried.state.processes
            states.setdefault(encoder.fields(tried.state), {}).setdefault(own, (step, tried.state))
    return {values: list(starts.values()) for values, starts in states.items()}


def _describe_fields(system: System, state: State) -> Iterator[str]:
    """Yield the fields of each process in a state."""
    encoded: dict[str, Any] = encode_state(system, state)
    for owner, own in {"shared": encoded["shared"], **encoded["processes"]}.items():
        if values := [f"{name} = {format_encoded(value)}" for name, value in declared_only(own).items()]:
            yield f"  {owner}: {', '.join(values)}"


def _describe_run(lockstep: Lockstep, divergence: Divergence, title: str) -> tuple[str, ...]:
    """Return the steps of the base that lead to a divergence, and its step there."""
    assert divergence.attempts[0] is not None
    steps = [*(edge.moments[0].step for edge in lockstep.path_to(divergence.state)), divergence.attempts[0].step]
    texts = [format_encoded_step(encode_step(lockstep.systems[0], step)) for step in steps]
    return f"{title}:", *(f"{number:>4}  {text}" for number, text in enumerate(texts))
