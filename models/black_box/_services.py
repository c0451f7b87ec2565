"""The base class of checks whose clients sit on the real nodes, which report each answer in a field.

Each subscript makes a subclass whose fields have the types of the user's object. That needs annotations which are
evaluated at once, so this module does not import `annotations` from `__future__`.
"""

from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from types import NoneType
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal

from ...invariants import ClientHistory, ClientOf, linearizable
from ...invariants.clients import declaration_error, optional
from ...invariants.recording import has_choices
from ..language import (
    AtMost,
    Cluster,
    Crash,
    Faults,
    Invariants,
    MessageSet,
    ModelError,
    Network,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    history,
    record,
)
from ..language.external import Milestone
from ..language.specifications.objects import read_object
from .election import Peer

EXAMPLE = "write class Counters(Service[Counter]), where Counter is a plain class with a method for each request"


class Service[Object](Protocol):
    """Real nodes whose operations behave like those of a sequential object: `class Counters(Service[Counter])`.

    Attributes:
        operations: The maximum number of operations. Several may be pending at one node.
        terms: The highest term, if the nodes report one.
        crashes: The maximum total number of crashes.
        Node: The class of the nodes, from which to derive one with more fields or inputs.
    """

    Node: ClassVar[Any]
    _is_black_box: ClassVar[bool] = True

    if not TYPE_CHECKING:

        def __class_getitem__(cls, target: Any) -> type:
            if cls is not Service or not isinstance(target, type):
                raise declaration_error(f"{cls.__name__}[...] needs one class", EXAMPLE)
            return _service_class(target)

    def __init_subclass__(cls) -> None:
        if not hasattr(cls, "Node"):
            raise declaration_error(f"{cls.__name__} does not say what its object is", EXAMPLE)
        super().__init_subclass__()


def _sees_a_change(service: Any) -> bool:
    if has_choices(type(service)):  # each answer may be possible at the start, but they need not fit together
        return sum(operation.ended is not None for operation in service.past) > 1
    start = service._recorded_start()
    for operation in service.past:
        if operation.ended is not None:
            outcome = service._recorded_perform(start, operation)
            if outcome is None or outcome[1] != operation.answer:
                return True
    return False


_SEES_A_CHANGE = Milestone(
    _sees_a_change,
    "the check is vacuous: no answer showed the effect of another operation, as a read after a write does",
    {"operations": 2},
)


def _record_answers(service: Any, node: Any) -> None:
    """End the operations that a node reports for the first time. It may repeat or forget the others."""
    own = [operation for operation in service.past if operation.client == node.id]
    for answer in node.answers:
        if answer.operation > len(own):
            what = f"{node.id} answers operation {answer.operation}, but has got only {len(own)}"
            raise ModelError("bad-reply", what, instead="copy the number from the input invoke")
        position, now = own[answer.operation - 1].begun // 2, 2 * len(service.past) - 1
        operation = service.past[position]
        if service._recorded_is_over(operation):
            continue
        if answer.outcome == "answered":
            answered = replace(operation, answer=answer.value, ended=now)
            service.past = (*service.past[:position], answered, *service.past[position + 1 :])
        elif answer.outcome == "failed":
            service._recorded_failures |= {position}
        else:
            service._recorded_timeouts[position] = now


# The classes below get their types at run time. mypy cannot read a variable as an annotation or as a type argument.
@cache
def _answer_class(cls: type) -> Any:
    optional_answer = optional(read_object(cls).answer_type)

    @record
    class Answer:
        """The end of an operation. One that has `failed` has no effect, and an `unknown` one may still take effect."""

        operation: Annotated[int, Range(1, "operations")]
        outcome: Literal["answered", "failed", "unknown"]
        value: optional_answer  # type: ignore[valid-type]

        def __reduce__(self) -> tuple[Any, ...]:
            return _unpickle_answer, (cls, (self.operation, self.outcome, self.value))

    return Answer


def _unpickle_answer(cls: type, fields: tuple[Any, ...]) -> Any:
    return _answer_class(cls)(*fields)


@cache
def _service_class(cls: type) -> type:
    request_type, answer_class = read_object(cls).request_type, _answer_class(cls)
    methods = read_object(cls).methods
    without_answer = tuple(kind for method in methods if method.answer in (None, NoneType) for kind in method.requests)

    class Replica(Peer, ClientOf[cls]):  # type: ignore[valid-type]
        """A real node with its clients. It need not report `term` and `leader`."""

        idle_inputs: ClassVar[tuple[str, ...]] = ("timeout", "heartbeat")
        required_effects: ClassVar[Mapping[str, str]] = {
            "invoke": "begin the operation",
            "crash": "discard the node and create it again from its disk",
        }
        _optional_fields: ClassVar[tuple[str, ...]] = ("term", "leader")
        _reports_answers: ClassVar[bool] = True

        answers: Annotated[tuple[answer_class, ...], AtMost("operations")] = durable(())  # type: ignore[valid-type]

        @action
        def invoke(self, request: request_type) -> None:  # type: ignore[valid-type]
            """Begin an operation. Each node numbers its own from 1."""
            super().invoke(request)
            returns = not isinstance(request, without_answer)
            self.call("invoke", operation=self._recorded_invocations, request=request, returns=returns)

    class TypedService(Service, ClientHistory[Replica]):  # type: ignore[type-arg]
        Node = Replica
        nodes: Cluster[Replica] = cluster(3)
        terms: int = 1
        crashes: int = 0

        network: Network = MessageSet()
        faults: Faults = (Crash(times="crashes"),)
        invariants: Invariants = (linearizable,)

        _milestones: ClassVar[tuple[Milestone, ...]] = (_SEES_A_CHANGE,) if read_object(cls).answer_type else ()

        @history
        def _record_operations(self, before: Protocol) -> None:
            for node in self.nodes:
                if self._new_invocations(node):
                    self.past += (self._recorded_invocation(node),)
                _record_answers(self, node)

    return TypedService
