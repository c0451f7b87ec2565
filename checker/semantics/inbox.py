"""The messages visible to `heard`, and a cache of the steps whose guards call it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, cast

from ...models.language import MessageSet, ModelError, Ref
from ...models.language.process import Hear, Where
from ...models.language.records import is_signed
from .domains import require_enumerable
from .shape import Shape
from .state import Envelope, snapshot_value
from .steps import StepFailed

Senders = frozenset[Ref[Any]]

NOBODY: Senders = frozenset()

MAX_LISTED = 4096
"""The number of messages of a class up to which they are built once for all questions, and not as each needs them."""


class Inbox:
    """The messages that one process can hear. The `faulty` processes count as senders of every well-typed message."""

    __slots__ = ("by_class", "faulty")

    def __init__(self, envelopes: Iterable[Envelope] = (), faulty: Senders = NOBODY) -> None:
        self.faulty = faulty
        self.by_class: dict[type, dict[Any, Senders]] = {}
        for source, _, message in envelopes:
            senders = self.by_class.setdefault(type(message), {})
            senders[message] = senders.get(message, NOBODY) | {source}

    def without(self, message: Any, sender: Ref[Any]) -> Inbox:
        """Return the inbox in which a message of a sender has yet to arrive. None stands for all that it forges."""
        if message is None:
            fewer = Inbox((), self.faulty - {sender})
            fewer.by_class = self.by_class
            return fewer
        fewer, kind = Inbox((), self.faulty), type(message)
        senders = {**self.by_class[kind], message: self.by_class[kind][message] - {sender}}
        fewer.by_class = {**self.by_class, kind: senders}
        return fewer

    def hear(self, shape: Shape) -> Hear:
        """Return the function that answers `heard` from this inbox, without a cache."""
        return lambda kind, message, where: Question(shape, kind, message).ask(self, where)


def audible(envelopes: Iterable[Envelope], process: Ref[Any]) -> Iterator[Envelope]:
    """Yield the envelopes that a process can hear: those addressed to it, and all signed ones."""
    return (envelope for envelope in envelopes if envelope.target is process or is_signed(type(envelope.message)))


class Question:
    """One call of `heard`, which looks for `message`, or for a pattern if that is None.

    A pattern is a closure over a process object that is reused, so only its `verdicts` outlive the call. `forgery` is a
    well-typed message that matches, once `is_forgeable` is known.
    """

    __slots__ = ("_shape", "branches", "forgery", "is_forgeable", "kind", "message", "verdicts")

    def __init__(self, shape: Shape, kind: type, message: Any) -> None:
        if not isinstance(type(shape.protocol).network, MessageSet):
            raise ModelError(
                "heard-network",
                f"heard(...) needs a MessageSet, which {type(shape.protocol).__name__} does not have",
                instead="write network = MessageSet(), or receive the messages with @receive",
            )
        self._shape = shape
        self.kind = kind
        self.message = self.forgery = snapshot_value(shape.message_converter.freeze(message))
        self.is_forgeable = None if message is None else shape.resolver.record(kind).contains(self.message)
        self.verdicts: dict[Any, bool] = {}
        self.branches: dict[Senders, Any] = {}

    def recall(self, inbox: Inbox) -> Senders | None:
        """Return the answer, or None if it takes a pattern's verdict on a new message."""
        if inbox.faulty and self.is_forgeable is None:
            return None
        answer = inbox.faulty if self.is_forgeable else NOBODY
        sent = inbox.by_class.get(self.kind)
        if sent is None:
            return answer
        if self.message is not None:
            return answer | sent.get(self.message, NOBODY)
        for message, senders in sent.items():
            matches = self.verdicts.get(message)
            if matches is None:
                return None
            if matches:
                answer |= senders
        return answer

    def list_matches(self, inbox: Inbox) -> Iterator[tuple[Any, Ref[Any]]]:
        """Yield the messages behind a known answer with their senders. A forged message is None."""
        for message, senders in inbox.by_class.get(self.kind, {}).items():
            if message == self.message or self.verdicts.get(message):
                yield from ((message, sender) for sender in senders)
        if self.is_forgeable:
            yield from ((None, sender) for sender in inbox.faulty)

    def ask(self, inbox: Inbox, where: Where | None) -> Senders:
        """Return the answer, applying the pattern wherever its verdict is not known."""

        def matches(message: Any) -> bool:
            return where is None or bool(where(self._shape.message_converter.thaw(message)))

        if self.message is None:
            for message in inbox.by_class.get(self.kind, ()):
                if message not in self.verdicts:
                    self.verdicts[message] = matches(message)
            if inbox.faulty and self.is_forgeable is None:
                domain = self._shape.resolver.record(self.kind)
                require_enumerable(domain, f"the forged messages of class {self.kind.__name__}")
                messages = domain.listed if domain.cardinality <= MAX_LISTED else domain.values()
                self.forgery = next(filter(matches, messages), None)
                self.is_forgeable = self.forgery is not None
        return cast(Senders, self.recall(inbox))


_UNKNOWN = object()


class Guarded[T]:
    """The results of a step that calls `heard` in one local state, as a decision tree over the answers.

    `run` takes the step. It must ask the same questions after the same answers, so it always gets the same objects:
    equal sets may iterate in different orders.

    A step that `is_doubtful` fails if it would fail with only some of the messages.
    """

    __slots__ = ("_is_doubtful", "_root", "_run", "_shape")

    def __init__(self, shape: Shape, run: Callable[[Hear], T], *, is_doubtful: bool = False) -> None:
        self._is_doubtful = is_doubtful
        self._shape = shape
        self._run = run
        self._root: dict[Senders, Any] = {}

    def given(self, inbox: Inbox | None) -> T:
        """Return the result of the step with this inbox. Raise `ModelError` if the caller has none."""
        if inbox is None:
            raise ModelError("heard-unsupported", "this command does not support models that call heard(...)")
        if self._is_doubtful:
            return self._try_subsets(inbox, frozenset(), set())
        return self._look_up(inbox)

    def _try_subsets(self, inbox: Inbox, removed: frozenset[object], tried: set[frozenset[object]]) -> T:
        """Return a failure with this inbox or a smaller one, or else the result with this one."""
        result = self._look_up(inbox)
        if isinstance(result, StepFailed):
            return result
        matches: set[tuple[Any, Ref[Any]]] = set()
        node = self._root.get(NOBODY)
        while type(node) is Question:  # no other message can change the run
            matches.update(node.list_matches(inbox))
            node = node.branches.get(cast(Senders, node.recall(inbox)))
        for match in sorted(matches, key=repr):
            if (fewer := removed | {match}) not in tried:
                tried.add(fewer)
                other = self._try_subsets(inbox.without(*match), fewer, tried)
                if isinstance(other, StepFailed):
                    return other
        return result

    def _look_up(self, inbox: Inbox) -> T:
        node = self._root.get(NOBODY, _UNKNOWN)
        while type(node) is Question:
            node = node.branches.get(cast(Senders, node.recall(inbox)), _UNKNOWN)
        return self._learn(inbox) if node is _UNKNOWN else cast(T, node)

    def _learn(self, inbox: Inbox) -> T:
        branches, answer = self._root, NOBODY

        def hear(kind: type, message: Any, where: Where | None) -> Senders:
            nonlocal branches, answer
            # If the pattern raises, the failure must not be stored as the result for every inbox.
            parent, branches = branches, {}
            if answer not in parent:
                parent[answer] = Question(self._shape, kind, message)
            question: Question = parent[answer]
            senders = question.ask(inbox, where)
            if branches:
                raise ModelError("heard-argument", "where=... calls heard", instead="ask in a require of its own")
            branches, answer = question.branches, next((k for k in question.branches if k == senders), senders)
            return answer

        result = self._run(hear)
        branches[answer] = result
        return result
