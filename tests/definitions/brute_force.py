"""Check a proved implication in CPython, for all values of the fields at small bounds. No solver takes part."""

from itertools import islice, product

from quorate.checker.semantics import Outcome, PropertyFailed, StepFailed, System
from quorate.traces.stored.states import decode_state, encode_state
from quorate.traces.stored.steps import encode_step

NETWORKS = 12


def list_states(system):
    """Yield every combination of the fields, with the networks of the first reachable states."""
    reached = [tried.state for _, tried in system.attempts(None) if isinstance(tried, Outcome)]
    for state in islice(reached, 200):  # grows while it is read
        reached += [tried.state for _, tried in system.attempts(state) if isinstance(tried, Outcome)]
    templates = list({state.network: state for state in reversed(reached)}.values())[-NETWORKS:]
    owners = [system.shape.fields, *(system.shape.shapes[ref.cluster].fields for ref in system.refs)]
    choices = [list(product(*(field.domain.values() for field in fields))) for fields in owners]
    for template, (shared, *processes) in product(templates, product(*choices)):
        yield template._replace(shared=shared, processes=tuple(processes))


def call(system, name, *states):
    """Return the result of a method of the protocol, or None if it raises."""
    views = [system.new_view().load(state) for state in states]
    try:
        return bool(getattr(views[0], name)(*views[1:]))
    except PropertyFailed, LookupError, ValueError:
        return None


def read_fields(system, state):
    encoded = encode_state(system, state)
    return {
        (owner, name): value
        for owner, own in {"": encoded["shared"], **encoded["processes"]}.items()
        for name, value in own.items()
    }


def find_weaker_predicate(base, candidate, name, *, is_premise=False):
    """Return a state in which only the candidate's predicate holds or, for a premise, only that of the base."""
    old, new = System(base), System(candidate)
    states = list({state[:2]: state for state in list_states(old)}.values())
    is_on_step = getattr(type(base), name).__code__.co_argcount == 2
    for given in product(states[::7], states[::3]) if is_on_step else zip(states):
        before = call(old, name, *given)
        now = call(new, name, *(decode_state(new, encode_state(old, state), "") for state in given))
        if (before and not now) if is_premise else (now and not before):
            return given
    return None


def find_weaker_step(base, candidate, ghosts, flags=()):
    """Return a state and a step that only the base takes or fails, or after which some `ghosts` say less."""
    old, new = System(base), System(candidate)
    for state in list_states(old):
        theirs = {
            repr(encode_step(new, step)): tried
            for step, tried in new.attempts(decode_state(new, encode_state(old, state), ""))
        }
        for step, before in old.attempts(state):
            now = theirs.get(repr(encode_step(old, step)))
            if isinstance(now, StepFailed) or not isinstance(before, Outcome | StepFailed):
                continue
            if isinstance(before, StepFailed) or not isinstance(now, Outcome):
                return state, step
            recorded = read_fields(new, now.state)
            for key, value in read_fields(old, before.state).items():
                is_stricter = key[1] in flags and recorded[key]
                if key[1] in ghosts and recorded[key] != value and not is_stricter:
                    return state, step
    return None


def refute(base, candidate, kind, name):
    """Return evidence that a definition of `PRINTER` says less in the candidate, or None."""
    base, candidate = (type(protocol)(jobs=1) for protocol in (base, candidate))
    if kind == "assertion":
        return find_weaker_step(base, candidate, ())
    if kind == "fault condition":
        return None if not _has_lost_crash(base, candidate) else name
    is_premise = kind in ("assumption", "constraint")
    found = find_weaker_predicate(base, candidate, name, is_premise=is_premise)
    if found is None and name in ("begins", "finishes"):  # these count in both directions
        found = find_weaker_predicate(candidate, base, name)
    ghosts = {"prints_once": ("printed", "has_reprinted"), "keeps_results": ("highest",)}.get(name)
    return found or (find_weaker_step(base, candidate, ghosts, ["has_reprinted"]) if ghosts else None)


def _has_lost_crash(base, candidate):
    found = find_weaker_step(base, candidate, ())
    return found is not None and found[1].is_crash
