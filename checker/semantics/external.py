"""Local transitions of external processes. A node's state is its input history, and the real code gives the rest."""

from __future__ import annotations

import json
import marshal
from collections.abc import Iterable, Mapping, Sequence
from enum import Enum
from functools import cached_property
from itertools import combinations
from typing import Any, NamedTuple, cast

from ...models.language import Crash, External, Fifo, LostDisk, Map, MessageSet, ModelError, Ref, Symbol
from ...models.language.errors import place_of
from ...models.language.external import (
    MAX_WAIT,
    PENDING_CALL,
    RESET,
    WAIT,
    Connection,
    Distinct,
    NodePanicked,
    Opaque,
    Packet,
    canonical_json,
)
from ...models.language.fields import StorageClass
from ...models.language.records import is_record_like, record_fields
from .domains import IntDomain, NamedDomain, OutOfDomainError
from .envelopes import EnvelopeIndex
from .external_validation import implementation_of, validate_external
from .inbox import Inbox
from .interruptions import Interruptions, SyncPoint
from .local_transitions import Done, Effect, LocalTransitions, Posted, check_changed_fields, run_guarded
from .node_faults import describe_disturb_method, disturb_line, fault_of
from .node_protocol import (
    DISCONNECT,
    BadReply,
    Offer,
    Reply,
    describe_json,
    describe_request,
    excerpt,
    format_request,
    from_json,
    parse_offer,
    parse_reply,
    wait_line,
)
from .node_recovery import NodeRecovery
from .shape import MethodShape, Shape
from .state import Envelope, Locals, freeze_value
from .steps import Cut, Kind, Step, StepFailed
from .views import View

HISTORY = "input_history"


INVOKE = "invoke"
"""The action that begins an operation, with its request as the argument."""

RECOVERY_REQUESTS = 3
"""The number of requests of each class with which the test of recovery takes turns."""

LISTED_WAITS = (10, 100, 1000, 10_000)
"""The waits among the successors of a state. A step may have any other length."""


def wait_step(milliseconds: int) -> Step:
    """Return the step in which time passes on all nodes."""
    return Step(Kind.ACTION, WAIT, None, (milliseconds,))


class Intent(NamedTuple):
    """The result of running a step's method, before its input is sent to the node.

    Attributes:
        line: The input as JSON, or None if the method made no call.
        fields: The process's fields, with the ghost fields updated.
        name: The name of the input.
        distinct: Its `Distinct` argument, if any.
    """

    line: str | None
    fields: Locals
    name: str
    distinct: str = ""


class ExternalTransitions(LocalTransitions):
    """An executor that asks the real code. Equal histories are the only states that it merges.

    It has its own connection and cache, so a new `System` runs the code again.

    Raises: `ModelError` if the protocol uses something that external processes do not support.
    """

    def __init__(self, shape: Shape, view: View, envelopes: EnvelopeIndex) -> None:
        validate_external(shape)
        super().__init__(shape, view, envelopes)
        wait_method = MethodShape(WAIT, (NamedDomain("milliseconds", IntDomain(1, MAX_WAIT, None)),))
        self.built_in_steps = wait_method, describe_disturb_method(shape.refs)
        self.is_fifo = isinstance(type(shape.protocol).network, Fifo)
        self._classes = [cast("type[External]", process.cls) for process in self._shapes]
        self._history_at = [[field.name for field in process.fields].index(HISTORY) for process in self._shapes]
        self._replies: dict[tuple[str, ...], bytes | NodePanicked] = {}
        self._values: dict[tuple[str, int, bytes], tuple[Any, str | None]] = {}
        self._offers: dict[int, Offer] = {}
        self._reported: dict[int, list[tuple[int, NamedDomain]]] = {}

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name not in ("connection", "recovery")}

    @cached_property
    def connection(self) -> Connection:
        """The connection to the real code. Raises: `ModelError` if there is none."""
        return implementation_of(self._shape.protocol, self._classes).connect()

    def start_line(self, number: int) -> str:
        """Return the first input of a node."""
        cluster = {"cluster": self._shape.refs[number].cluster} if len(self._shape.classes) > 1 else {}
        return canonical_json({"input": "start", "node": number, "nodes": len(self._shape.refs), **cluster})

    def history_of(self, number: int, fields: Locals) -> tuple[str, ...] | None:
        """Return the inputs that led a node to these fields, or None if they were read from a trace."""
        return cast("tuple[str, ...] | None", fields[self._history_at[number]])

    def start_reply(self, number: int) -> bytes:
        """Return a node's reply to its first input. Raises: `ModelError`, also for a panic."""
        history = (self.start_line(number),)
        line = self._ask(history)
        if isinstance(line, NodePanicked):
            raise ModelError(
                "node-start",
                f"the node did not start: {line}",
                because=describe_request(format_request(history)),
                instead="run the command yourself and give it that line; it must reply, and wait for the next "
                "(an asyncio adapter ends with a call of serve)",
            )
        return line

    def offer(self, number: int) -> Offer:
        """Return what a node opts in to. Raises: `ModelError`."""
        if number not in self._offers:
            try:
                optional = dict.fromkeys([*self._classes[number].optional_inputs, DISCONNECT, WAIT])
                self._offers[number] = parse_offer(self.start_reply(number), [*optional])
            except BadReply as bad:
                raise bad.error([self.start_line(number)]) from None
        return self._offers[number]

    def declined(self, number: int) -> list[str]:
        """Return the optional inputs that a node does not accept, and the timers that it runs by itself."""
        cls = self._classes[number]
        declined = [name for name in cls.optional_inputs if name not in self.offer(number).inputs]
        return [*declined, *cls._timer_inputs] if self.has_clocks else declined

    def _do_all_accept(self, name: str) -> bool:
        """Return whether the nodes opt in to a built-in input. Raises: `ModelError` if only some of them do."""
        if any(name in cls.optional_inputs for cls in self._classes):  # the description's own input
            return False
        accepts = {name in self.offer(number).inputs for number in range(len(self._classes))}
        if len(accepts) > 1:
            what = f"only some nodes opt in to {name}"
            raise ModelError("bad-reply", what, instead="list it in the `inputs` of all nodes or of none")
        return all(accepts)

    @cached_property
    def has_clocks(self) -> bool:
        """Whether the nodes run their own timers, on clocks that move together. Raises: `ModelError`."""
        model = type(self._shape.protocol)
        if not self._do_all_accept(WAIT):
            return False
        if any(isinstance(fault, LostDisk) for fault in model.faults):  # it would start the clock again
            what = f"the nodes have clocks, so {model.__name__} cannot have a LostDisk fault"
            raise ModelError("external-unsupported", what, place=place_of(model), instead="remove it")
        return True

    def list_waits(self) -> list[Step]:
        """Return some steps in which time passes, if the nodes have clocks."""
        return [wait_step(milliseconds) for milliseconds in LISTED_WAITS] if self.has_clocks else []

    def wait(self, step: Step, number: int, fields: Locals) -> Effect | Cut:
        """Return the effect of a wait on one node. Raises: `StepFailed`."""
        return self._give(step, number, fields, Intent(wait_line(*step.arguments), fields, WAIT))

    @cached_property
    def faults(self) -> frozenset[str]:
        """The faults that all nodes can meet within an input. Only nodes with clocks have any."""
        if not self.has_clocks:
            return frozenset()
        return frozenset.intersection(*(self.offer(number).faults for number in range(len(self._classes))))

    @cached_property
    def unclaimed_faults(self) -> frozenset[str]:
        """Those of them of which some node does not say whether it survives them."""
        offers = [self.offer(number) for number in range(len(self._classes))]
        return self.faults & {fault for offer in offers for fault in offer.unclaimed}

    def disturb(self, step: Step, number: int, fields: Locals) -> Effect | Cut:
        """Return the effect on one node of the choice of a fault. Raises: `StepFailed`."""
        if step.arguments[0] != self._shape.refs[number]:
            return Effect(fields)
        return self._give(step, number, fields, Intent(disturb_line(step), fields, fault_of(step)))

    @property
    def has_clients(self) -> bool:
        """Whether some nodes take operations and report their answers."""
        return any(hasattr(cls, "_reports_answers") for cls in self._classes)

    @cached_property
    def recovery(self) -> NodeRecovery | None:
        """The test of whether the nodes answer again after their faults, or None if they cannot have it."""
        if not (self.has_clocks and self.has_clients and isinstance(type(self._shape.protocol).network, MessageSet)):
            return None
        for number, cls in enumerate(self._classes):
            offer = self.offer(number)
            if not offer.resumes or offer.recovery == 0 or cls.deliver is not External.deliver:
                return None
        starts = {str(ref): self.start_line(number) for number, ref in enumerate(self._shape.refs)}
        claims = [self.offer(number).recovery or 0 for number in range(len(starts))]
        return NodeRecovery(self.connection, starts, self._list_requests(), max(claims) if all(claims) else None)

    def _list_requests(self) -> dict[str, dict[int, list[str]]]:
        requests: dict[str, dict[int, list[str]]] = {}
        for number, cls in enumerate(self._classes):
            if not hasattr(cls, "_reports_answers"):
                continue
            for step in self.actions_of(number):
                if step.name != INVOKE:
                    continue
                kind = type(step.arguments[0]).__name__
                if len(requests.get(kind, {}).get(number, ())) == RECOVERY_REQUESTS:
                    continue
                intent = self.intent(step, number, self._shapes[number].initial, INVOKE)
                if isinstance(intent, Intent) and intent.line is not None:
                    requests.setdefault(kind, {}).setdefault(number, []).append(intent.line)
        return requests

    def assume_replies(self, replies: Mapping[tuple[str, ...], bytes | NodePanicked]) -> None:
        """Take the replies to some histories from another run of the same nodes."""
        self._replies.update(replies)

    def share_replies(self, other: ExternalTransitions) -> None:
        """Use the connection and the replies of the same nodes at other bounds."""
        self.connection, self._replies = other.connection, other._replies
        if self.recovery is not None and other.recovery is not None:
            self.recovery.known = other.recovery.known

    @cached_property
    def has_connections(self) -> bool:
        """Whether the nodes learn of every loss on a `Fifo`. Raises: `ModelError` if only some of them would."""
        return self.is_fifo and self._do_all_accept(DISCONNECT)

    @cached_property
    def breaks(self) -> list[tuple[Step, tuple[Envelope, ...]]]:
        """The steps that break a connection, with their notices. If there are any, they replace silent losses."""
        if not (getattr(type(self._shape.protocol).network, "loses", False) and self.has_connections):
            return []
        pairs = ((Envelope(a, b, RESET), Envelope(b, a, RESET)) for a, b in combinations(self._shape.refs, 2))
        return [(Step(Kind.LOSE, "lose", None, (), notices[0]), notices) for notices in pairs]

    def resets(self, number: int) -> tuple[tuple[int, str], ...]:
        """Return the notices by which the other nodes learn that this one has restarted."""
        peers = range(len(self._classes)) if self.has_connections else ()
        return tuple((peer, RESET.body) for peer in peers if peer != number)

    def start(self, number: int, fields: Locals) -> Effect | Cut:
        """Return the effect of starting a node. Raises: `ModelError`."""
        return self._effect(number, fields, (self.start_line(number),), self.start_reply(number))

    def _run(self, step: Step, number: int, fields: Locals, method: str) -> Effect | Cut | None:
        intent = self.intent(step, number, fields, method)
        if not isinstance(intent, Intent):
            return intent
        if intent.line is None:
            return Effect(intent.fields)
        return self._give(step, number, fields, intent)

    def _give(self, step: Step, number: int, fields: Locals, intent: Intent) -> Effect | Cut:
        assert intent.line is not None
        earlier = self.history_of(number, fields)
        if earlier is None:
            raise ModelError("cannot-begin", "a node cannot continue from a recorded state, only from its inputs")
        history = (*(earlier or [self.start_line(number)]), intent.line)  # a lost disk empties the history
        line = self._ask(history)
        if isinstance(line, NodePanicked):
            raise StepFailed(step, line)
        return self._effect(number, intent.fields, history, line, self.resets(number) if step.is_crash else ())

    def sync_point(self, step: Step, number: int, fields: Locals) -> SyncPoint | None:
        """Return the point at which a step has sent its unsynced messages and written nothing, if it has any."""
        earlier = self.history_of(number, fields)
        if earlier is None or not isinstance(self.execute(step, number, fields), Effect | Cut):
            return None
        intent, refs = self.intent(step, number, fields, step.name), self._shape.refs
        if not isinstance(intent, Intent) or intent.line is None:
            return None
        reply = parse_reply(cast("bytes", self._ask((*earlier, intent.line))), len(refs), is_fifo=self.is_fifo)
        if not reply.unsynced:
            return None
        written, bound = self.observe(number, intent.fields, reply)
        recent = tuple((refs[to], Packet(Opaque(body))) for to, body in reply.unsynced)
        return SyncPoint(None, intent.fields if bound else written, intent.fields, (), frozenset(), recent)

    def resume(
        self,
        step: Step,
        number: int,
        fields: Locals,
        left: Locals,
        arguments: tuple[Any, ...] | None,
        posted: Posted,
        cut: Iterable[Ref[Any]],
    ) -> Done:
        ref = self._shape.refs[number]
        done: Done = Effect(left)
        if arguments is not None:
            done = self.execute(Step(Kind.CRASH, Crash.title, ref), number, left, str(self._shapes[number].restart))
        if isinstance(done, Effect):
            return done._replace(sent=(*(Envelope(ref, *message) for message in posted), *done.sent))
        return done

    def _ask(self, history: tuple[str, ...]) -> bytes | NodePanicked:
        if history not in self._replies:
            (self._replies[history],) = self.connection.ask([format_request(history)])
        return self._replies[history]

    def _effect(
        self,
        number: int,
        fields: Locals,
        history: tuple[str, ...],
        line: bytes,
        notices: Sequence[tuple[int, str]] = (),
    ) -> Effect | Cut:
        refs, at = self._shape.refs, self._history_at[number]
        try:
            reply = parse_reply(line, len(refs), is_fifo=self.is_fifo)
            after, bound = self.observe(number, fields, reply)
        except BadReply as bad:
            raise bad.error(history) from None
        if bound:
            return Cut(bound)
        sent = tuple(Envelope(refs[number], refs[to], Packet(Opaque(body))) for to, body in (*notices, *reply.sent))
        return Effect(self.same(refs[number].cluster, (*after[:at], history, *after[at + 1 :])), sent)

    def intent(self, step: Step, number: int, fields: Locals, method: str) -> Intent | Cut | None:
        """Run a step's own method, but not the node. Return None if it is disabled. Raises: `StepFailed`."""
        if step.envelope and step.envelope.message == RESET:
            return Intent(
                canonical_json({"input": DISCONNECT, "peer": self._numbers[step.envelope.source]}), fields, DISCONNECT
            )
        process, cls = self._view.lend(number, fields), self._classes[number]
        outbox, attributes = process._seat.outbox, vars(process)
        outbox.clear()
        process._seat.cut.clear()
        arguments = self._shape.thaw_arguments(step.process, method, step.arguments)
        try:
            is_enabled = run_guarded(step, getattr(process, method), arguments)
        finally:
            object.__setattr__(process, "__class__", cls)
            name, given = attributes.pop(PENDING_CALL, (None, {}))
        if not is_enabled or name in self.declined(number):
            return None
        after, named = freeze_value(self._view.locals(number)), self._shapes[number].fields
        written = (field.name for field, old, new in zip(named, fields, after, strict=True) if old != new)
        if (
            outbox
            or process._seat.cut
            or any(cls._declared[field].keeping is not StorageClass.GHOST for field in written)
        ):
            raise ModelError(
                "external-step",
                f"{cls.__name__}.{method} sends a message, disconnects or assigns a reported field",
                place=place_of(getattr(cls, method)),
                because="only the node's replies do that",
                instead="end the step with self.call(...), and declare a field that it assigns with ghost(...)",
            )
        if bound := check_changed_fields(step, named, fields, after):
            return Cut(bound)
        members = {member: self._as_json(value) for member, value in given.items()}
        distinct = {member: value for member, value in given.items() if isinstance(value, Distinct)}
        if distinct and self.offer(number).version == 1:  # its parser may reject a member that it does not know
            members = {member: value for member, value in members.items() if member not in distinct}
        line = None if name is None else canonical_json({**members, "input": name})
        return Intent(line, after, name or "", " ".join(distinct.values()))

    def _as_json(self, value: Any) -> Any:
        """Convert an argument of `call` to the form in which a node reports such a value."""
        match value:
            case Opaque():
                return value.load()
            case Ref():
                return self._numbers[value]
            case Symbol():
                return value.index
            case Enum():
                return value.name
            case None | bool() | int() | str():
                return value
            case Map():
                return [self._as_json(item) for item in value.values()]
            case dict():
                return sorted(map(self._as_json, value.items()), key=canonical_json)
            case _ if is_record_like(type(value)):
                fields = {name: self._as_json(getattr(value, name)) for name in record_fields(type(value))}
                return {"type": type(value).__name__, **fields}
            case tuple() | list():
                return [self._as_json(item) for item in value]
            case set() | frozenset():
                return sorted(map(self._as_json, value), key=canonical_json)
        raise ModelError("external-step", f"call() cannot write {value!r} as JSON", instead="pass a value of the model")

    def observe(self, number: int, fields: Locals, reply: Reply) -> tuple[Locals, str | None]:
        """Return the fields with the values that a reply reports, and a bound that they exceed. Raises: `BadReply`."""
        after, cut, cluster = list(fields), None, self._shape.refs[number].cluster
        for at, field in self.reported(number):
            if field.name not in reply.fields:
                optional = self._classes[number]._optional_fields
                if field.name in optional:
                    after[at] = self._shapes[number].initial[at]
                    continue
                names = ", ".join(
                    reported.name for _, reported in self.reported(number) if reported.name not in optional
                )
                raise BadReply(f"the node's reply has no field {field.name}", f"report {names} in `fields`")
            key = cluster, at, marshal.dumps(reply.fields[field.name], 2)  # the last format without references
            if key not in self._values:
                self._values[key] = self._convert(field, reply.fields[field.name])
            after[at], bound = self._values[key]
            cut = cut or bound
        return tuple(after), cut

    def _convert(self, field: NamedDomain, data: Any) -> tuple[Any, str | None]:
        """Return a reported value and the bound that it exceeds, if any."""
        refs = self._shape.refs
        try:
            value = from_json(field.domain, data, refs)
            return value, field.domain.check(value)
        except OutOfDomainError as error:
            advice = f"in place of {excerpt(repr(error.value))}, report {describe_json(error.domain, refs)}"
            raise BadReply(f"the node reports an invalid {field.name}: {excerpt(json.dumps(data))}", advice) from None

    def reported(self, number: int) -> list[tuple[int, NamedDomain]]:
        """Return the fields that a node must report, with their positions."""
        if number not in self._reported:
            cls = self._classes[number]
            needed = {name for kind in self.offer(number).inputs for name in cls.optional_inputs.get(kind, ())}
            absent = {HISTORY, *(name for names in cls.optional_inputs.values() for name in names)} - needed
            self._reported[number] = [
                (at, field)
                for at, field in enumerate(self._shapes[number].fields)
                if field.name not in absent and cls._declared[field.name].keeping is not StorageClass.GHOST
            ]
        return self._reported[number]


class NodeInterruptions(Interruptions):
    """The interrupted variants of the steps of external nodes."""

    _moves: ExternalTransitions

    def points(self, step: Step, number: int, fields: Locals, inbox: Inbox | None) -> tuple[SyncPoint, ...]:
        point = self._moves.sync_point(step, number, fields)
        return (point,) if point else ()
