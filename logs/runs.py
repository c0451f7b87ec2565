"""The latest steps of all processes as one run of the whole system, which can be drawn and replayed."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from ..models.language import Bag, Protocol, Ref
from ..models.language.arithmetic import names_in
from ..models.language.faults import Crash
from ..models.semantics import Cut, Envelope, Kind, Outcome, State, Step, StepFailed, System
from ..models.semantics.domains import Named
from ..models.semantics.network import Full
from ..models.semantics.state import Locals
from ..traces import ASSUMED, Moment, Trace
from ..traces.steps import parameters
from .account import Account, Record, Taken
from .ledger import Ledger
from .words import Receives

LONGEST = 40
"""How many steps a run has at most."""

LARGEST = 2000
"""How many members the collections of all processes may have: a run has all of them in each of its states."""


class Event(NamedTuple):
    """A step of a process, with the message that it received, if any."""

    number: int
    who: Ref[Any]
    taken: Taken
    envelope: Envelope | None


class Short(Exception):
    """A bound leaves a run no room."""

    def __init__(self, bound: str) -> None:
        super().__init__(bound)
        self.bound = bound


class Broken(Exception):
    """The system as a whole does not take the step with this number."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.number = number


def latest_run(ledger: Ledger) -> Trace | None:
    """The steps that led to where the logs are, as many as can be taken one after the other, with bounds that fit.

    It begins in a state that is assumed: what was under way, and is received later, is there. None if no step can be
    taken so, or if the state is too large to be written down again and again.
    """
    if sum(map(_members, ledger.accounts.values())) > LARGEST:
        return None
    events = _events(ledger)
    protocol = _with_budget(ledger.shape.protocol, len(events))
    now = [account.standings[0].fields for account in ledger.accounts.values()]
    while events:
        try:
            system = System(protocol)
            return Trace(system, tuple(_moments(system, now, events)))
        except Short as short:
            protocol = _roomier(protocol, short.bound)
        except Broken as broken:
            events = events[broken.number + 1 :]
    return None


def _members(account: Account) -> int:
    return sum(len(value) for value in account.standings[0].fields if isinstance(value, tuple | frozenset))


# -- which steps ---------------------------------------------------------------------------------------------------


def _events(ledger: Ledger) -> list[Event]:
    """The latest steps of all, in the order in which they were followed; of no process one is left out between."""
    accounts = ledger.accounts.values()
    since = max((a.steps[0].number for a in accounts if len(a.steps) == a.steps.maxlen), default=0)
    found = [event for account in accounts for event in _of(account) if event.number >= since]
    return sorted(found)[-LONGEST:]


def _of(account: Account) -> list[Event]:
    """The steps of one process that lead to the first way to explain it."""
    found: list[Event] = []
    fields = account.standings[0].fields
    for record in reversed(account.steps):
        taken = next((each for each in record.taken if each.after.fields == fields), None)
        if taken is None:
            break
        found.append(Event(record.number, account.who, taken, _envelope(account.who, record, taken)))
        fields = taken.before.fields
    return found


def _envelope(who: Ref[Any], record: Record, taken: Taken) -> Envelope | None:
    seen = record.seen
    return Envelope(seen.source, who, taken.attempt.given[0]) if isinstance(seen, Receives) else None


# -- bounds that fit -----------------------------------------------------------------------------------------------


def _with_budget(protocol: Protocol, steps: int) -> Protocol:
    """The protocol with as many crashes and copies of messages as so many steps may need, if parameters bound them."""
    network = type(protocol).network
    bounds = [fault.times for fault in type(protocol).faults if isinstance(fault, Crash)]
    bounds += [network.duplicates] if isinstance(network, Bag) else []
    return protocol.with_parameters(**{name: steps for bound in bounds for name in names_in(bound)})


def _roomier(protocol: Protocol, bound: str) -> Protocol:
    return protocol.with_parameters(**{bound: 2 * protocol.parameters[bound] + 1})


def _require_room(system: System, state: State) -> None:
    """Errors: `Short` if a field of a process is beyond a bound."""
    for ref, fields in zip(system.refs, state.processes, strict=True):
        _require_within(system.shape.shapes[ref.cluster].fields, fields)


def _require_within(named: Sequence[Named], values: Sequence[Any]) -> None:
    """Errors: `Short` if a value is beyond a bound."""
    for each, value in zip(named, values, strict=True):
        bound = each.domain.check(value)
        if bound is not None:
            raise Short(bound)


# -- the run -------------------------------------------------------------------------------------------------------


def _moments(system: System, now: Sequence[Locals], events: Sequence[Event]) -> list[Moment]:
    """The steps that lead to what all are now, taken on the whole system. Errors: `Short`, `Broken`."""
    state = _first(system, now, events)
    moments = [Moment(ASSUMED, (), state)]
    for number, event in enumerate(events):
        step = _step(system, event, events[number + 1 :])
        _require_within(parameters(system, step), step.arguments if step.envelope is None else ())
        try:
            tried = system.take(state, step)
        except StepFailed as failed:
            raise Broken(number) from failed
        if isinstance(tried, Cut):
            raise Short(tried.bound)
        if tried is None or tried.state.processes[system.number(event.who)] != event.taken.after.fields:
            raise Broken(number)
        state = tried.state
        moments.append(Moment(step, tried.sent, state))
    return moments


def _first(system: System, now: Sequence[Locals], events: Sequence[Event]) -> State:
    """What all were before these steps, with the messages under way that they receive without having sent them."""
    blank = next((tried.state for _, tried in system.attempts(None) if isinstance(tried, Outcome)), None)
    if blank is None:
        raise Broken(len(events))
    before = {event.who: event.taken.before.fields for event in reversed(events)}
    processes = tuple(before.get(ref, fields) for ref, fields in zip(system.refs, now, strict=True))
    try:
        network = system.carrier.send(blank.network, _from_before(events))
    except Full as full:
        raise Short(full.bound) from full
    state = blank._replace(processes=processes, network=network)
    _require_room(system, state)
    return state


def _from_before(events: Sequence[Event]) -> list[Envelope]:
    sent: set[Envelope] = set()
    found: dict[Envelope, None] = {}
    for event in events:
        if event.envelope is not None and event.envelope not in sent:
            found[event.envelope] = None
        sent |= _sent(event)
    return list(found)


def _sent(event: Event) -> set[Envelope]:
    return {Envelope(event.who, to, message) for to, message in event.taken.after.sent}


def _step(system: System, event: Event, later: Sequence[Event]) -> Step:
    """A step as the system takes it: a message that is received again before it is sent again stays under way."""
    attempt = event.taken.attempt
    if event.envelope is None:
        if attempt.fields is event.taken.before.fields:
            return Step(Kind.ACTION, attempt.method, event.who, attempt.given)
        return Step(Kind.CRASH, Crash.title, event.who)
    next_use = next((e for e in later if e.envelope == event.envelope or event.envelope in _sent(e)), None)
    again = next_use is not None and next_use.envelope == event.envelope
    keeps = again and isinstance(type(system.protocol).network, Bag) and event.envelope not in _sent(event)
    kind = Kind.DUPLICATE if keeps else Kind.RECEIVE
    return Step(kind, attempt.method, event.who, attempt.given, event.envelope)
