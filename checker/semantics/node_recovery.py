"""The test of whether real nodes answer their clients again, once faults have stopped.

It goes on from a state with a *calm spell*: no fault, no lost message, and clients that try again. The spell gives the
nodes their inputs directly, since it needs more operations and terms than the bounds of a check allow.
"""

from __future__ import annotations

import json
from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any, NamedTuple

from ...models.language.external import Connection, NodePanicked, canonical_json
from .node_protocol import BadReply, excerpt, format_request, parse_reply, receive_line, wait_line

RECOVERY = "recovery"
"""The name of the violation."""

USUAL_PATIENCE, LEAST_PATIENCE = 60_000, 5_000
"""The milliseconds for which clients try if the nodes claim no time, and those for a node beside a working one."""

FIRST_RETRY, RETRY_FACTOR = 100, 1.5

LEAST_WAIT = 10
"""The milliseconds by which a message may be late. Without that, a node that polls would use up the inputs."""

USUAL_INPUTS, CLAIMED_INPUTS = 15_000, 50_000
"""The most inputs of a spell if the nodes claim no time, and if they do."""

Histories = tuple[tuple[str, ...], ...]
Message = tuple[int, int, str]
"""A sender, a receiver and a body."""
Requests = Mapping[str, Mapping[int, Sequence[str]]]
"""Some inputs that begin an operation, by the class of its request and by node."""


class Silence(NamedTuple):
    """A description of nodes that do not answer. It `is_violation` if they have missed the time that they claim."""

    text: str
    is_violation: bool


class _SpellEnded(Exception):
    """A node has panicked, or the inputs are used up. The arguments are a description and whether it is certain."""


class NodeRecovery:
    """The test for the nodes of one system. It uses the first slots of their connection. `known` has its results.

    `starts` has the first input of each node by its name, and `claimed` the milliseconds that they claim, if any.
    """

    def __init__(
        self, connection: Connection, starts: Mapping[str, str], requests: Requests, claimed: int | None
    ) -> None:
        self._connection = connection
        self._names = list(starts)
        self._start = tuple((line,) for line in starts.values())
        self._requests = requests
        self._claimed = claimed
        self.known: dict[Histories, Silence | None] = {}

    def find_silence(self, histories: Histories, sent: Iterable[Message]) -> Silence | None:
        """Test a state, given the inputs of each node and all messages so far. Raises: `ModelError` for a bad node."""
        if histories not in self.known:
            self.known[histories] = self._test(histories, sent)
        return self.known[histories]

    def _test(self, histories: Histories, sent: Iterable[Message]) -> Silence | None:
        wanted = self._usual_service
        had = [set(history) for history in histories]
        undelivered = sorted(
            {(source, to, body) for source, to, body in sent if receive_line(source, body) not in had[to]}
        )
        spell = _Spell(self._connection, self._requests, CLAIMED_INPUTS if self._claimed else USUAL_INPUTS)
        patience = self._claimed or USUAL_PATIENCE
        try:
            spell.begin(histories, undelivered)
            if spell.serve(wanted, patience):
                return None
        except _SpellEnded as ended:
            what, is_certain = ended.args
            if not is_certain:
                what = f"{self._describe_missing(spell, wanted)} {what}"
            return Silence(f"with no further fault, {what}", is_certain and bool(self._claimed))
        missing = self._describe_missing(spell, wanted)
        text = f"with no further fault, {missing} that begins within {patience / 1000:g} s"
        return Silence("; ".join([text, *spell.notes.values()]), bool(self._claimed))

    def _describe_missing(self, spell: _Spell, wanted: Mapping[str, int]) -> str:
        kinds_by_subject: dict[str, list[str]] = {}
        for kind, count in wanted.items():
            answered = spell.answered[kind]
            if len(answered) >= count:
                continue
            silent = [self._names[number] for number in self._requests[kind] if number not in answered]
            subject = f"{' and '.join(silent)} {'answers' if len(silent) == 1 else 'answer'} no"
            kinds_by_subject.setdefault(subject, []).append(kind)
        return ", and ".join(f"{subject} {' or '.join(kinds)}" for subject, kinds in kinds_by_subject.items())

    @cached_property
    def _usual_service(self) -> dict[str, int]:
        """The number of nodes that answer each kind of request without any fault. Others may serve after one."""
        spell = _Spell(self._connection, self._requests, USUAL_INPUTS)
        everyone = {kind: len(by_node) for kind, by_node in self._requests.items()}
        least = 0
        try:
            spell.begin(self._start, None)
            spell.serve(dict.fromkeys(everyone, 1), max(USUAL_PATIENCE, self._claimed or 0))
            served = {kind: count for kind, count in everyone.items() if spell.answered[kind]}
            spell.serve(served, max(LEAST_PATIENCE, spell.now))
        except _SpellEnded:  # if that has kept all nodes from answering, the test will end so too, and report it
            least = 1
        counts = {kind: max(least, len(answered)) for kind, answered in spell.answered.items()}
        for kind, count in counts.items():
            if spell.has_leaders and 0 < count < everyone[kind]:  # each may have answered as the only leader
                counts[kind] = 1
        return counts


class _Spell:
    """Live nodes without faults, on a budget of `inputs`. Its methods raise `_SpellEnded` or `ModelError`.

    Attributes:
        now: The milliseconds since it began.
        answered: The nodes that have answered, by kind of request.
        notes: The nodes' remarks on exceptions, by their first line.
    """

    def __init__(self, connection: Connection, requests: Requests, inputs: int) -> None:
        self.now = 0
        self.answered: dict[str, set[int]] = {kind: set() for kind in requests}
        self.has_leaders = False
        self.notes: dict[str, str] = {}
        self._connection = connection
        self._requests = requests
        self._inputs_left = inputs
        self._flight: deque[Message] = deque()
        self._timers: list[int | None] = []
        self._operations: list[int] = []
        self._pending: dict[tuple[int, int], str] = {}

    def begin(self, histories: Histories, undelivered: Sequence[Message] | None) -> None:
        """Bring nodes to a state. Without a list of `undelivered` messages, take those of the last inputs."""
        self._connection.claim_slots()
        self._timers = [None] * len(histories)
        self._operations = [sum('"input":"invoke"' in line for line in history) for history in histories]
        for number, (start, *later) in enumerate(histories):
            self._ask(number, [f'{start[:-1]},"slot":{number + 1}}}', *later])
        if undelivered is not None:
            self._flight = deque(undelivered)

    def serve(self, wanted: Mapping[str, int], patience: int) -> bool:
        """Try until so many nodes have answered each kind. The last operations get `patience` once more to end."""
        start, delay = self.now, float(FIRST_RETRY)
        while not self._try_operations(wanted) and self.now < start + patience:
            self._wait_until(min(start + round(delay), start + patience), wanted)
            delay = max(delay * RETRY_FACTOR, self.now - start + LEAST_WAIT)
        self._wait_until(start + 2 * patience, wanted)
        return self._is_served(wanted)

    def _is_served(self, wanted: Mapping[str, int]) -> bool:
        return all(len(self.answered[kind]) >= count for kind, count in wanted.items())

    def _try_operations(self, wanted: Mapping[str, int]) -> bool:
        """Begin an operation wherever an answer is missing, one after the other. Return whether none is left."""
        self._deliver_all()
        for kind, count in wanted.items():
            for number, lines in self._requests[kind].items():
                if len(self.answered[kind]) >= count or number in self.answered[kind]:
                    continue
                operation = self._operations[number] = self._operations[number] + 1
                self._pending[number, operation] = kind
                self._give(number, canonical_json(json.loads(lines[operation % len(lines)]) | {"operation": operation}))
                self._deliver_all()
        return self._is_served(wanted)

    def _wait_until(self, end: int, wanted: Mapping[str, int]) -> None:
        while self.now < end and not self._is_served(wanted):
            next_timer = min((timer for timer in self._timers if timer is not None), default=end)
            milliseconds = min(max(next_timer, LEAST_WAIT), end - self.now)
            self.now += milliseconds
            for number in range(len(self._timers)):
                self._give(number, wait_line(milliseconds))
            self._deliver_all()

    def _deliver_all(self) -> None:
        while self._flight:
            source, target, body = self._flight.popleft()
            self._give(target, receive_line(source, body))

    def _give(self, number: int, line: str) -> None:
        if self._inputs_left == 0:
            raise _SpellEnded(f"in {self.now / 1000:g} s, which is as far as the test's inputs last", False)
        self._inputs_left -= 1
        self._ask(number, [f'{{"input":"resume","slot":{number + 1}}}', line])

    def _ask(self, number: int, lines: Sequence[str]) -> None:
        (line,) = self._connection.ask([format_request(lines)])
        if isinstance(line, NodePanicked):
            raise _SpellEnded(f"node {number} panics after {self.now / 1000:g} s: {line}", True)
        try:
            reply = parse_reply(line, len(self._timers))
        except BadReply as bad:
            raise bad.error(lines) from None
        self._flight.extend((number, target, body) for target, body in reply.sent)
        self._timers[number] = reply.timer
        self.has_leaders |= reply.fields.get("leader") is True
        for text in (*reply.warnings, *reply.notes):
            headline = text.partition("\n")[0]
            self.notes.setdefault(headline, excerpt(headline))
        self._note_answers(number, reply.fields.get("answers") or ())

    def _note_answers(self, number: int, answers: Iterable[Any]) -> None:
        for answer in answers:
            kind = self._pending.pop((number, answer["operation"]), None)
            if kind is not None and answer["outcome"] == "answered":
                self.answered[kind].add(number)
