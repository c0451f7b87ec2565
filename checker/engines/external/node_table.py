"""The transitions of the real code, each run once. States with equal `fields` and `hidden` are one state."""

from __future__ import annotations

import marshal
from collections import OrderedDict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from hashlib import blake2b
from random import Random
from typing import NamedTuple

from ....models.language.external import NodePanicked, canonical_json
from ...semantics.external import ExternalTransitions
from ...semantics.node_protocol import BadReply, Reply, format_request, parse_reply
from .activity import Activity
from .histories import (
    History,
    describe_unrepeated,
    find_lasting_fault,
    find_shared_slots,
    list_inputs,
    not_deterministic,
    summarise,
)

BATCH = 32
"""The number of requests that are written together. A switch of process costs as much as a short request."""

REPEATS = (2, 3, 4, 5, 6, 8, 10, 11, 16, 21, 32)
"""The numbers of times in a row that an audit gives an input without effect. A hidden counter may act on any."""

MAX_UNREPEATED, USUAL_REPLIES = 5, 1000
"""The replies that may differ from their repetition before the node is an error: these, and one among so many."""

PANICKED = -1


class Question(NamedTuple):
    """An input for a node in a numbered state."""

    state: int
    line: str


class Answer(NamedTuple):
    """The next state, or `PANICKED`, the receiver and body of each message, and the history that the node was given."""

    state: int
    sent: tuple[tuple[int, str], ...]
    history: History
    unsynced: tuple[tuple[int, str], ...] = ()


class Refutation(NamedTuple):
    """A history whose last input, taken in `state`, got a `line` other than the answer in the table."""

    history: History
    state: int
    line: bytes | NodePanicked
    log: str


class NodeState(NamedTuple):
    """A state of the node `number`, with the hints of the first reply that described it."""

    number: int
    report: int
    hidden: bytes | None
    parent: int
    history: History
    timer: int | None
    chances: Mapping[str, int]


class NodeTable:
    """Numbered states of the real nodes, and the `answers` to each so far. `starts` has the answers to `start`.

    `reports` lists the first reply with each distinct value of `fields`. `has_keys` is whether all had `hidden`.
    `activity` gains the nodes' remarks, and a description of each rare reply that an audit finds.
    """

    def __init__(self, nodes: ExternalTransitions, count: int, activity: Activity) -> None:
        self._activity = activity
        self._unrepeated = activity.unrepeated
        self._earlier_unrepeated = len(activity.unrepeated)
        self._is_fifo = nodes.is_fifo
        self._connection = nodes.connection
        self._count = count
        self.states: list[NodeState] = []
        self.answers: list[dict[str, Answer]] = []
        self.reports: list[Reply] = []
        self.has_keys = True
        self.transitions = 0
        self.transcript: dict[tuple[str, ...], bytes | NodePanicked] | None = None
        """If it is set, it gains the reply to each history that is run."""
        self._by_key: dict[tuple[int, int, bytes], int] = {}
        self._by_fields: dict[str | bytes, int] = {}
        self._by_reply: list[dict[bytes, Answer]] = [{} for _ in range(count)]
        self._merges: list[Answer] = []
        self._resumes = all(nodes.offer(number).resumes for number in range(count))
        self._slots = min(nodes.offer(number).slots for number in range(count))
        self.forget_slots()
        self.starts = [
            self._enter(number, -1, (None, nodes.start_line(number)), nodes.start_reply(number))
            for number in range(count)
        ]

    def forget_slots(self) -> None:
        """Assume no more that any slot has a live node."""
        self._live: OrderedDict[int, tuple[int, History]] = OrderedDict()
        self._free = list(range(self._slots, 0, -1))

    def release(self, states: Iterable[int]) -> None:
        """Use the slots of these states next, since no walk goes on from them."""
        self._free += [self._live.pop(state)[0] for state in states if state in self._live]

    def fetch(self, questions: Iterable[Question]) -> None:
        """Run at most `BATCH` inputs that have no answer yet. Raises: `ModelError` for a bad node."""
        if self._resumes and not self._connection.claim_slots():
            self.forget_slots()
        asked = [(question, *self._request(question)) for question in dict.fromkeys(questions)]
        lines = self._connection.ask([request for _, request, _, _ in asked])
        has_panicked = isinstance(lines[-1], NodePanicked)
        if has_panicked:
            lines[-1:] = self._ask_singly([history for _, _, _, history in asked[len(lines) - 1 :]], str(lines[-1]))
        for ((state, line), _, slot, history), reply in zip(asked, lines, strict=True):
            if self.transcript is not None:
                self.transcript[tuple(list_inputs(history))] = reply
            if isinstance(reply, NodePanicked):
                self.answers[state][line] = Answer(PANICKED, (), history)
                continue
            answer = self.answers[state][line] = self._enter(self.states[state].number, state, history, reply)
            if answer.state in self._live:
                self._free.append(slot)
            elif slot:
                self._live[answer.state] = slot, history
        self.transitions += len(asked)
        if has_panicked:
            self.forget_slots()

    def _request(self, question: Question) -> tuple[str, int, History]:
        """Return a request, the slot that it uses or 0, and the whole history of the node that will answer it."""
        state, line = question
        if not self._resumes:
            history = self.states[state].history, line
            return format_request(list_inputs(history)), 0, history
        lines, live, states = [line], self._live, self.states
        while state not in live and states[state].parent >= 0:
            lines.append(states[state].history[1])
            state = states[state].parent
        if state in live:
            slot, history = live.pop(state)
            first = f'{{"input":"resume","slot":{slot}}}'
        else:
            slot, history = self._free.pop() if self._free else live.popitem(last=False)[1][0], states[state].history
            first = f'{history[1][:-1]},"slot":{slot}}}'
        lines.reverse()
        for earlier_line in lines:
            history = history, earlier_line
        return f"[{first},{','.join(lines)}]", slot, history

    def _ask_singly(self, histories: Sequence[History], panic: str) -> list[bytes | NodePanicked]:
        """Find the request that ended a program, which may have lost buffered replies to earlier ones."""
        requests = [format_request(list_inputs(history)) for history in histories]
        lines = [self._connection.ask([request])[0] for request in requests]
        if not any(isinstance(line, NodePanicked) for line in lines):
            raise not_deterministic(requests[0], f"a panic that it did not repeat: {panic}")
        return lines

    def _enter(self, number: int, parent: int, history: History, line: bytes) -> Answer:
        """Number the state that a reply describes."""
        digest = blake2b(line, digest_size=16).digest()
        if known := self._by_reply[number].get(digest):
            answer = Answer(known.state, known.sent, history, known.unsynced)
            self._merges.append(answer)
            return answer
        reply, report, hidden = self._parse(history, line)
        if reply.warnings or reply.notes or reply.suspicions or reply.cleared:
            self._activity.note_remarks(reply)
        state = len(self.states)
        if hidden is None:
            self.has_keys = False
        else:
            state = self._by_key.setdefault((number, report, hidden), state)
        answer = Answer(state, reply.sent, history, reply.unsynced)
        if state < len(self.states):
            self._merges.append(answer)
        else:
            # A slot's history has every input that changed nothing, so the parent's is shorter.
            shortest = (self.states[parent].history, history[1]) if parent >= 0 else history
            self.states.append(NodeState(number, report, hidden, parent, shortest, reply.timer, reply.chances))
            self.answers.append({})
        if hidden is not None:
            self._by_reply[number][digest] = answer
        return answer

    def _parse(self, history: History, line: bytes) -> tuple[Reply, int, bytes | None]:
        try:
            reply = parse_reply(line, self._count, is_fifo=self._is_fifo)
            report = self._by_fields.setdefault(written := marshal.dumps(reply.fields, 2), len(self.reports))
            if report == len(self.reports):  # the members may only be in another order
                report = self._by_fields.setdefault(canonical_json(reply.fields), report)
                self._by_fields[written] = report
        except ValueError:
            raise BadReply("the node's reply has a number that is too large").error(list_inputs(history)) from None
        except BadReply as bad:
            raise bad.error(list_inputs(history)) from None
        if report == len(self.reports):
            self.reports.append(reply)
        text = reply.hidden
        return reply, report, None if text is None else blake2b(text.encode(errors="surrogatepass")).digest()[:16]

    def audit(self, claims: Sequence[tuple[History, int]]) -> bool:
        """Return whether each history, whose last input is taken in the given state, gets the answer in the table.

        Raises: as `explain`.
        """
        is_confirmed = True
        for refuted in self.list_refuted(claims):
            if self._request_of(refuted) not in self._unrepeated:
                self.explain(refuted)
            is_confirmed = False
        return is_confirmed

    def explain(self, refuted: Refutation) -> None:
        """Note a difference that does not repeat. Raises: `ModelError` if it does, or if there are many."""
        refuted = next(self.list_refuted(self._claims_along(refuted)), refuted)  # the first difference shows the cause
        history, state, line, log = refuted
        answer = self.answers[state][history[1]]
        histories = (self.states[state].history, history[1]), history, answer.history
        error = find_lasting_fault(self._connection, self._count, histories, list(self._activity.warnings.values()))
        if error is None and self._resumes:
            other = self.starts[(self.states[state].number + 1) % self._count]
            error = find_shared_slots(self._connection, self._count, answer.history, other.history[1])
        self.forget_slots()  # the program has started again
        if error is not None:
            raise error
        now = None if isinstance(line, NodePanicked) else self._parse(history, line)
        if answer.state == PANICKED:
            known = None
        else:
            expected = self.states[answer.state]
            hidden = now[0].hidden if now and now[2] == expected.hidden else "(another key)"  # only a digest is kept
            known = Reply(answer.sent, self.reports[expected.report].fields, hidden, answer.unsynced)
        request = format_request(list_inputs(history))
        text = describe_unrepeated(request, summarise(known), summarise(now[0] if now else None), log)
        self._unrepeated.setdefault(self._request_of(refuted), text)
        if len(self._unrepeated) - self._earlier_unrepeated > MAX_UNREPEATED + self.transitions // USUAL_REPLIES:
            raise not_deterministic(request, f"many replies that it did not repeat; {text}")

    def _claims_along(self, refuted: Refutation) -> list[tuple[History, int]]:
        """Return the claims that the table makes about the earlier inputs of a history."""
        start = self.starts[self.states[refuted.state].number]
        history, state, claims = start.history, start.state, []
        for line in list_inputs(refuted.history)[1:-1]:
            if line not in self.answers[state] or self.answers[state][line].state == PANICKED:
                break
            history = history, line
            claims.append((history, state))
            state = self.answers[state][line].state
        return claims

    def _request_of(self, refuted: Refutation) -> str:
        """Return the request that gave the table its answer, by which repeated findings count as one."""
        return format_request(list_inputs(self.answers[refuted.state][refuted.history[1]].history))

    def list_refuted(self, claims: Sequence[tuple[History, int]]) -> Iterator[Refutation]:
        """Yield the claims that the node contradicts."""
        for batch in (claims[at : at + BATCH] for at in range(0, len(claims), BATCH)):
            lines = self._connection.ask([format_request(list_inputs(history)) for history, _ in batch])
            if isinstance(lines[-1], NodePanicked):
                self.forget_slots()
                lines[-1:] = self._ask_singly([history for history, _ in batch[len(lines) - 1 :]], str(lines[-1]))
            wrong = [
                (history, state, line)
                for (history, state), line in zip(batch, lines, strict=True)
                if not self._agrees(self.answers[state][history[1]], history, line)
            ]
            log = self._connection.read_log() if wrong else ""
            yield from (Refutation(*claim, log) for claim in wrong)

    def _agrees(self, answer: Answer, history: History, line: bytes | NodePanicked) -> bool:
        if isinstance(line, NodePanicked) or answer.state == PANICKED:
            return isinstance(line, NodePanicked) and answer.state == PANICKED
        reply, report, hidden = self._parse(history, line)
        expected = self.states[answer.state]
        is_same_state = (report, hidden) == (expected.report, expected.hidden)
        return is_same_state and (reply.sent, reply.unsynced) == (answer.sent, answer.unsynced)

    def audit_merges(self, random: Random, count: int) -> None:
        """Repeat `count` known transitions, or all if there are fewer, after another history of the same state."""
        merges = [merge for merge in self._merges if self.answers[merge.state]]
        if sum(len(self.answers[merge.state]) for merge in merges) <= count:
            claims = [((merge.history, line), merge.state) for merge in merges for line in self.answers[merge.state]]
        else:
            chosen = random.choices(merges, k=count)
            claims = [((merge.history, random.choice([*self.answers[merge.state]])), merge.state) for merge in chosen]
        self.audit([(history, state) for history, state in claims if self.answers[state][history[1]].state != PANICKED])

    def audit_idle(self, random: Random, idle: Sequence[tuple[int, str]], count: int) -> None:
        """Repeat inputs that seem to leave their state unchanged, alone and before another, in `count` requests."""
        claims = []
        for state, line in random.sample(idle, min(len(idle), max(1, count // (2 * len(REPEATS))))):
            others = [other for other, answer in self.answers[state].items() if answer.state != PANICKED]
            history = self.states[state].history
            for times in range(1, REPEATS[-1] + 1):
                history = history, line
                if times in REPEATS:
                    claims += [(history, state), ((history, random.choice(others)), state)]
        self.audit(claims)
