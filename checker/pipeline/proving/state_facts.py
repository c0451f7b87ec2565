"""Split a state into facts that can be compared with those of other states, and put them into words."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto
from itertools import combinations, permutations, product
from typing import Any, NamedTuple

from ....models.language import Bag, Byzantine, Crash, Fifo, Partition, Ref
from ....models.language.arithmetic import evaluate_bound
from ....traces.display.encoded_values import format_encoded, format_encoded_message
from ....traces.stored.states import encode_envelope
from ....traces.stored.values import encode
from ...semantics import Envelope, State, System
from ...semantics.domains import present_entries
from ...semantics.timers.running import Running, running_timers
from ...semantics.timers.timing import FAILED, HIDDEN, WHOLE, Timing

IN_FLIGHT, EVER_SENT, FAULTS, TIMERS = "in flight", "ever sent", "faults", "timers"
"""The owners of the facts that belong to no process."""

DUPLICATE_BUDGET = "duplicate"


class Part(Enum):
    """The part of a state that a fact is about. The comments say what its `value` is."""

    FIELD = auto()
    TIMER = auto()  # the peer and the duration of each timer in a field
    SAME_TIMER = auto()  # an earlier field that holds the same timer
    MARGIN = auto()  # two timers, and the code of the margin by which the first outlasts the second, or None
    MESSAGE = auto()  # an envelope
    ABSENT = auto()  # a class of which there is no message
    COPIES = auto()  # an envelope, and a number of copies that it has at least
    QUEUE = auto()  # the envelopes of a queue, oldest first
    STATUS = auto()  # the processes that are Byzantine, are down or have a faulty clock
    PARTITION = auto()  # its sides
    BUDGET = auto()  # the number of a fault that can still occur, or None for a duplicate


class Fact(NamedTuple):
    """A statement about a state. The owner of a field is its process, or empty for the protocol."""

    part: Part
    owner: str
    name: str
    value: Any


def list_facts(system: System, state: State) -> Iterator[Fact]:
    """Yield the facts about every part of a state."""
    yield from _field_facts(system, state)
    yield from _fault_facts(system, state)
    yield from _message_facts(system, state)


def _field_facts(system: System, state: State) -> Iterator[Fact]:
    timing = system.shape.timing
    timer_fields = timing.fields if timing else ()
    running = list(running_timers(system, state))
    # The facts about timers have the content of these generated fields.
    bookkeeping = {name for timer in timer_fields for name in (timer.tag, timer.code)}
    if timing:
        bookkeeping |= {timing.margins(*pair) for pair in product(timer_fields, repeat=2)}
    shared = {field.name: value for field, value in zip(system.shape.fields, state.shared, strict=True)}
    for name, value in shared.items():
        if name == FAILED:
            yield Fact(Part.STATUS, FAULTS, "has a faulty clock", value)
        elif name not in bookkeeping:
            yield Fact(Part.FIELD, "", name, value)
    for ref, values in zip(system.refs, state.processes, strict=True):
        for field, value in zip(system.shape.shapes[ref.cluster].fields, values, strict=True):
            timers = [timer for timer in running if (timer.process, timer.field.name) == (ref, field.name)]
            if timers:
                yield Fact(Part.TIMER, repr(ref), field.name, tuple((timer.peer, timer.duration) for timer in timers))
            elif field.name not in bookkeeping:
                yield Fact(Part.FIELD, repr(ref), field.name, value)
    if timing:
        yield from _timer_relations(timing, running, shared, system.protocol.parameters)


def _timer_relations(
    timing: Timing, running: Sequence[Running], shared: Mapping[str, Any], parameters: Mapping[str, Any]
) -> Iterator[Fact]:
    """Yield which timers are the same, and which outlast others. A timer may expire early because it does not."""
    drift = evaluate_bound(str(timing.clocks.drift), parameters)
    for earlier, later in combinations(running, 2):
        if earlier.identity == later.identity:
            yield Fact(Part.SAME_TIMER, repr(later.process), later.field.name, earlier.field.name)
    for one, other in permutations(running, 2):
        name = timing.margins(one.field, other.field)
        owners = tuple(ref for ref in (one.process, one.peer, other.process, other.peer) if ref is not None)
        code = present_entries(shared[name]).get(owners)
        could_outlast = one.duration > other.duration or (one.duration == other.duration and not drift)
        if code is not None or (could_outlast and one.identity != other.identity):
            yield Fact(Part.MARGIN, TIMERS, name, (_name_timer(one), _name_timer(other), code))


def _name_timer(timer: Running) -> str:
    name = f"{timer.process!r}.{timer.field.name}"
    return name if timer.peer is None else f"{name}[{timer.peer!r}]"


def _fault_facts(system: System, state: State) -> Iterator[Fact]:
    if any(isinstance(fault, Byzantine) for fault in system.faults):
        yield Fact(Part.STATUS, FAULTS, "is faulty (Byzantine)", frozenset(system.faulty(state)))
    if any(isinstance(fault, Crash) and fault.stays_down for fault in system.faults):
        yield Fact(Part.STATUS, FAULTS, "is down", frozenset(ref for ref in system.refs if system.is_down(state, ref)))
    for number, (fault, (left, affected)) in enumerate(zip(system.faults, state.faults, strict=True)):
        if isinstance(fault, Partition) and affected:
            yield Fact(Part.PARTITION, FAULTS, "", affected)
        if left:
            yield Fact(Part.BUDGET, FAULTS, fault.title, number)
    if system.network_semantics.kept(state.network) is not None:
        yield Fact(Part.BUDGET, FAULTS, DUPLICATE_BUDGET, None)


def _message_facts(system: System, state: State) -> Iterator[Fact]:
    network = type(system.protocol).network
    copies = Counter(system.network_semantics.contents(state.network))
    places = {IN_FLIGHT: list(copies)}
    if system.keeps_sent:
        places[EVER_SENT] = sorted(state.sent, key=system.key)
    for place, envelopes in places.items():
        yield from (Fact(Part.MESSAGE, place, "", envelope) for envelope in envelopes)
        present = {type(envelope.message) for envelope in envelopes}
        yield from (Fact(Part.ABSENT, place, "", m.cls) for m in system.shape.messages if m.cls not in present)
    if isinstance(network, Fifo):
        yield from (Fact(Part.QUEUE, IN_FLIGHT, "", queue) for queue in state.network if len(queue) > 1)
    elif isinstance(network, Bag):
        for envelope, count in copies.items():
            yield from (Fact(Part.COPIES, IN_FLIGHT, "", (envelope, least)) for least in range(2, count + 1))


def list_envelopes(fact: Fact) -> tuple[Envelope, ...]:
    """Return the messages that a fact is about."""
    match fact.part:
        case Part.MESSAGE:
            return (fact.value,)
        case Part.COPIES:
            return (fact.value[0],)
        case Part.QUEUE:
            return tuple(fact.value)
    return ()


def describe_alone(system: System, fact: Fact) -> str:
    """Format a fact with its owner, for use in a sentence."""
    text = _describe(system, fact)
    if fact.owner in (IN_FLIGHT, EVER_SENT):
        return f"{text} {fact.owner}"
    if fact.owner not in ("", FAULTS, TIMERS):
        text = f"{fact.owner}.{text}"
    is_clause = fact.part in (Part.SAME_TIMER, Part.MARGIN, Part.STATUS, Part.PARTITION)
    return f"({text})" if is_clause else text


def describe_by_owner(system: System, facts: Sequence[Fact]) -> dict[str, list[str]]:
    """Format facts in their order. Only what the rest implies is left out."""
    texts: dict[str, list[str]] = {}
    for fact in facts:
        if fact.owner not in (IN_FLIGHT, EVER_SENT) and not _is_unused(system, fact):
            texts.setdefault(fact.owner, []).append(_describe(system, fact))
    flying = [fact for fact in facts if fact.owner == IN_FLIGHT]
    history = [fact for fact in facts if fact.owner == EVER_SENT]
    texts[IN_FLIGHT] = _describe_messages(system, flying)
    # What is in flight has been sent, so a second mention would only lengthen the report.
    texts[EVER_SENT] = _describe_messages(system, [f for f in history if f._replace(owner=IN_FLIGHT) not in flying])
    if history:
        sent = {fact.value for fact in history}
        unsent = [fact for fact in flying if fact.part is Part.MESSAGE and fact.value not in sent]
        texts[EVER_SENT] += [f"not {text}" for text in _describe_messages(system, unsent)]
    return {owner: items for owner, items in texts.items() if items}


def _is_unused(system: System, fact: Fact) -> bool:
    """Return whether a fact is about a generated field that has its default."""
    if fact.part is not Part.FIELD or not fact.name.startswith(HIDDEN):
        return False
    shape = _shape_of(system, fact.owner)
    return (fact.name, fact.value) in zip((field.name for field in shape.fields), shape.initial, strict=True)


def _shape_of(system: System, owner: str) -> Any:
    """Return the shape of a process, or else of the protocol."""
    return next((system.shape.shapes[ref.cluster] for ref in system.refs if repr(ref) == owner), system.shape)


def _describe_messages(system: System, facts: Sequence[Fact]) -> list[str]:
    """Format messages, with one entry for each queue, and one for equal messages from or to several processes."""
    copies = dict(sorted((fact.value for fact in facts if fact.part is Part.COPIES), key=lambda pair: pair[1]))
    queues = {envelope: fact for fact in facts if fact.part is Part.QUEUE for envelope in fact.value}
    envelopes = [fact.value for fact in facts if fact.part is Part.MESSAGE]
    receivers: dict[tuple[Any, int, Ref[Any]], set[Ref[Any]]] = {}
    for envelope in envelopes:
        if envelope not in queues:
            key = envelope.message, copies.get(envelope, 1), envelope.source
            receivers.setdefault(key, set()).add(envelope.target)
    texts = []
    for envelope in envelopes:
        if envelope in queues:
            texts.append(_describe(system, queues[envelope]))
            continue
        count = copies.get(envelope, 1)
        targets = receivers[envelope.message, count, envelope.source]
        sources = [ref for ref in system.refs if receivers.get((envelope.message, count, ref)) == targets]
        broadcasters = [
            ref for ref in system.refs if receivers.get((envelope.message, count, ref)) == _peers(system, ref)
        ]
        if len(targets) > 1 and len(broadcasters) > 1 and envelope.source in broadcasters:
            texts.append(_format_group(system, envelope, count, _join(system, broadcasters), "all their peers"))
        else:
            texts.append(_format_group(system, envelope, count, _join(system, sources), _join(system, targets)))
    texts += [_describe(system, fact) for fact in facts if fact.part is Part.ABSENT]
    return list(dict.fromkeys(texts))


def _peers(system: System, process: Ref[Any]) -> set[Ref[Any]]:
    return {ref for ref in system.refs if ref.cluster == process.cluster and ref != process}


def _format_group(system: System, envelope: Envelope, copies: int, sources: str, targets: str) -> str:
    text = f"{_format_message(system, envelope)} from {sources} to {targets}"
    return text if copies == 1 else f"{copies} copies of {text}"


def _format_message(system: System, envelope: Envelope) -> str:
    return format_encoded_message(encode_envelope(system, envelope))


def _join(system: System, refs: Iterable[Ref[Any]]) -> str:
    return ", ".join(map(repr, sorted(refs, key=system.number)))


def _describe(system: System, fact: Fact) -> str:
    """Format a fact without its owner, and with the values as traces show them."""
    value = fact.value
    match fact.part:
        case Part.FIELD:
            domain = next(field.domain for field in _shape_of(system, fact.owner).fields if field.name == fact.name)
            return f"{fact.name}={format_encoded(encode(domain, value))}"
        case Part.TIMER:
            entries = (("" if peer is None else f"[{peer!r}]", duration) for peer, duration in value)
            return "  ".join(f"{fact.name}{key}=Timer({duration})" for key, duration in entries)
        case Part.SAME_TIMER:
            return f"{fact.name} is the same timer as {value}"
        case Part.MARGIN:
            return _describe_margin(*value)
        case Part.MESSAGE:
            return _format_group(system, value, 1, repr(value.source), repr(value.target))
        case Part.ABSENT:
            return f"no {value.__name__}"
        case Part.COPIES:
            envelope, count = value
            return _format_group(system, envelope, count, repr(envelope.source), repr(envelope.target))
        case Part.QUEUE:
            messages = " then ".join(_format_message(system, envelope) for envelope in value)
            return f"{messages} from {value[0].source!r} to {value[0].target!r}"
        case Part.STATUS:
            each = "each of " if len(value) > 1 else ""
            return f"{each}{_join(system, value) or 'no process'} {fact.name}"
        case Part.PARTITION:
            one, other = sorted(_join(system, side) for side in value)
            return f"a partition separates {one} from {other}"
        case Part.BUDGET:
            has_namesake = sum(fault.title == fact.name for fault in system.faults) > 1
            which = f" (faults[{value}])" if has_namesake else ""
            return f"a {fact.name.replace('_', ' ')}{which} left in the budget"


def _describe_margin(longer: str, shorter: str, code: int | None) -> str:
    if code is None:
        return f"{longer} is not known to outlast {shorter}"
    text = f"{longer} outlasts {shorter}"
    if code == WHOLE:
        return f"{text} by the difference of their durations"
    return f"{text} by {code} times the shorter duration" if code else text
