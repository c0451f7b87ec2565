"""Compare what two versions of a step do to the network."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

import z3

from .....models.language import Bag, Fifo, MessageSet
from ....engines.symbolic.formulas.algebra import equal
from ....engines.symbolic.formulas.logic import Formula, any_of, as_term, conj, iff, neg
from ....engines.symbolic.formulas.values import Value, constant
from .outcomes import Outcome
from .transplant import Undecided

Network = MessageSet | Bag | Fifo


class _Send(NamedTuple):
    guard: Formula
    to: Value
    cls: type
    items: Mapping[str, Value]
    may_be_unsent: Formula


def is_harmless_to_add(network: Network) -> bool:
    """Return whether a further message leaves the others alone. In a queue or a limited network, it can block them."""
    return not isinstance(network, Fifo) and getattr(network, "capacity", None) is None


def check_messages(outcome: Outcome) -> None:
    """Prune or fail a step if a message is outside its type. Raises: `Undecided` if it sends unboundedly many."""
    for send in outcome.effects.sends:
        if send.variables:
            raise Undecided("it sends a message for each item of an unbounded collection")
        outcome.check(send.type.cls.__name__, send.guard, send.type, send.message)


def uses_network(outcome: Outcome, classes: Collection[type] | None) -> Formula:
    """Encode that a step resets a connection, or sends a message of these classes. None stands for all."""
    sends = (send.guard for send in _list_sends(outcome, classes))
    return any_of([*sends, *(path for path, _ in outcome.effects.cut_off)])


def list_network_differences(
    old: Outcome, new: Outcome, network: Network, classes: Collection[type] | None
) -> Iterator[tuple[str, Formula]]:
    """Yield words for each way in which the steps may differ, and its condition. Only some `classes` may count."""
    before, now = _list_sends(old, None), _list_sends(new, classes)
    now = [_without_new_fields(send, before) for send in now]
    for send in now:
        if all(send.cls is not other.cls for other in before):
            yield f"also sends {send.cls.__name__}", send.guard
    for verb, sends, others in (("no longer sends the same", before, now), ("sends another", now, before)):
        for position, send in enumerate(sends):
            yield f"{verb} {send.cls.__name__}", conj(send.guard, neg(_has_match(sends, position, others, network)))
    for ref in old.state.context.refs:
        resets = [
            any_of(conj(path, equal(peer, constant(ref))) for path, peer in each.effects.cut_off) for each in (old, new)
        ]
        yield "resets other connections", neg(iff(*resets))


def _list_sends(outcome: Outcome, classes: Collection[type] | None) -> list[_Send]:
    sends = []
    for number, send in enumerate(outcome.effects.sends):
        if classes is None or send.type.cls in classes:
            items = dict(zip(send.type.names, send.message.items, strict=True))
            sends.append(_Send(send.guard, send.to, send.type.cls, items, outcome.unsent.get(number, False)))
    return sends


def _without_new_fields(send: _Send, before: Sequence[_Send]) -> _Send:
    known = {name for other in before if other.cls is send.cls for name in other.items}
    return send._replace(items={name: item for name, item in send.items.items() if name in known})


def _has_match(sends: Sequence[_Send], position: int, others: Sequence[_Send], network: Network) -> Formula:
    """Encode that the other version sends the same: as often in a bag, and at the same place in a queue."""
    matches = []
    for other_position, other in enumerate(others):
        match = conj(other.guard, _is_same(sends[position], other))
        if match is not False and not isinstance(network, MessageSet):
            ranks = _count_earlier(sends, position, network), _count_earlier(others, other_position, network)
            match = conj(match, ranks[0] == ranks[1])
        matches.append(match)
    return any_of(matches)


def _count_earlier(sends: Sequence[_Send], position: int, network: Network) -> int | z3.ArithRef:
    """Count the earlier messages in the same queue or, without queues, the equal ones."""
    send, count = sends[position], 0
    for earlier in sends[:position]:
        is_alike = equal(earlier.to, send.to) if isinstance(network, Fifo) else _is_same(earlier, send)
        if (is_counted := conj(earlier.guard, is_alike)) is not False:
            count += z3.If(as_term(is_counted), 1, 0)
    return count


def _is_same(one: _Send, other: _Send) -> Formula:
    """Encode that two sends are equal, apart from the fields that only one message has."""
    if one.cls is not other.cls or (is_same_receiver := equal(one.to, other.to)) is False:
        return False
    items = (equal(item, other.items[name]) for name, item in one.items.items() if name in other.items)
    return conj(is_same_receiver, iff(one.may_be_unsent, other.may_be_unsent), *items)
