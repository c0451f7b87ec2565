"""The base classes of clients whose operations `ClientHistory` records.

A client notes its latest invocation and how that ended in ghost fields, since it can see no other state.

Each subscript makes a subclass whose fields have the user's types. That needs annotations which are evaluated at once,
so this module does not import `annotations` from `__future__`.
"""

import inspect
from functools import cache
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal

from ..models.language import ModelError, Place, Process, Range, ghost

Kind = Literal["read", "write"]
Ending = Literal["answered", "failed", "timed out"]
Count = Annotated[int, Range(0, "operations")]

REGISTER_EXAMPLE = "write class Client(RecordedClient[Value]), or RecordedClient[Value, Key] for several registers"
OBJECT_EXAMPLE = (
    "write class Client(ClientOf[Register]), where Register is a plain class with a method for each request"
)


class Recorded(Process):
    """The part that both kinds of client share: the ways in which an operation ends."""

    _recorded_types: ClassVar[tuple[Any, ...]]

    _recorded_invocations: Count = ghost(0)
    _recorded_responses: Count = ghost(0)
    _recorded_is_pending: bool = ghost(False)
    _recorded_ending: Ending = ghost("answered")

    def fail(self) -> None:
        """Record that the latest operation has had no effect, and never will: it was refused or aborted."""
        self._recorded_end("failed")

    def time_out(self) -> None:
        """Record that the client has given up on its latest operation, and does not know whether it took effect.

        For `strictly_linearizable` it can no longer do so. For the other properties it stays pending.
        """
        self._recorded_end("timed out")

    def _recorded_begin(self) -> None:
        self._recorded_invocations += 1
        self._recorded_is_pending = True

    def _recorded_forget(self) -> None:
        self._recorded_invocations, self._recorded_responses = 0, 0

    def _recorded_end(self, ending: Ending) -> None:
        assert self._recorded_is_pending, "a response needs an operation that is pending"
        self._recorded_responses += 1
        self._recorded_is_pending = False
        self._recorded_ending = ending


class RecordedClient[Value, Key = None](Recorded):
    """A process whose reads and writes are recorded: `class Client(RecordedClient[Value, Key])`.

    `Value` is the type of the written values. Leave out `Key` if there is only one register. The protocol must derive
    from `ClientHistory`.
    """

    _recorded_is_write: bool = ghost(False)
    if TYPE_CHECKING:
        _recorded_key: Key | None
        _recorded_value: Value | None
        _recorded_result: Value | None
    else:

        def __class_getitem__(cls, types: Any) -> type:
            types = types if isinstance(types, tuple) else (types, None)
            if cls is not RecordedClient or len(types) != 2:
                raise declaration_error(f"{cls.__name__}[...] has the wrong types", REGISTER_EXAMPLE)
            if unbounded := {int, str, bytes, float}.intersection(types):
                what, example = (
                    f"{unbounded.pop().__name__} is not a finite domain",
                    'Annotated[int, Range(1, "values")]',
                )
                raise declaration_error(what, f"use a Symbol class, a Literal, or {example}")
            return _register_client_class(*types)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if not hasattr(cls, "_recorded_types"):
            raise declaration_error(f"{cls.__name__} does not say what its values are", REGISTER_EXAMPLE)

    def invoke(self, kind: Kind, value: Value | None = None, key: Key | None = None) -> None:
        """Record that an operation begins: `self.invoke("write", value, key)` or `self.invoke("read", key=key)`.

        If the previous one has not ended, it stays pending: it may take effect at any time, or never.
        """
        assert (kind == "write") == (value is not None), "a write needs a value other than None, and a read has none"
        self._recorded_begin()
        self._recorded_is_write = kind == "write"
        self._recorded_value = value
        self._recorded_key = key

    def respond(self, value: Value | None = None) -> None:
        """Record that the latest operation has succeeded. A read passes its result: None if nothing was written."""
        self._recorded_end("answered")
        self._recorded_result = value


class ClientOf[Object](Recorded):
    """A process whose operations on a sequential object are recorded: `class Client(ClientOf[Register])`.

    The object is a plain class. Each of its public methods takes one request record, and returns the answer.
    The protocol must derive from `ClientHistory`.
    """

    if TYPE_CHECKING:
        _recorded_request: object
        _recorded_result: object
    else:

        def __class_getitem__(cls, target: Any) -> type:
            if cls is not ClientOf or not isinstance(target, type):
                raise declaration_error(f"{cls.__name__}[...] needs one class", OBJECT_EXAMPLE)
            return _object_client_class(target)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if not hasattr(cls, "_recorded_types"):
            raise declaration_error(f"{cls.__name__} does not say what its object is", OBJECT_EXAMPLE)

    def invoke(self, request: Any) -> None:
        """Record that an operation begins. The class of the request selects the method of the object.

        If the previous one has not ended, it stays pending: it may take effect at any time, or never.
        """
        self._recorded_begin()
        self._recorded_request = request

    def respond(self, answer: Any = None) -> None:
        """Record the answer to the latest operation."""
        self._recorded_end("answered")
        self._recorded_result = answer


def declaration_error(what: str, instead: str) -> ModelError:
    """Return an error at the user's class statement, which has called the function that raises it."""
    statement = inspect.stack(0)[2]  # a model that can reach `sys` has no fingerprint, and is translated in every run
    place = Place(statement.filename, statement.lineno)
    return ModelError("client-history", what, place=place, instead=instead)


def optional(hint: Any) -> Any:
    """Return the type of a field that may be unset. One that is always None would have no domain."""
    return (Literal["no key"] if hint is None else hint) | None


# The classes below get their types at run time. mypy cannot read a variable as an annotation or as a type argument.
@cache
def _register_client_class(value_type: Any, key_type: Any) -> type:
    optional_value, optional_key = optional(value_type), optional(key_type)

    class TypedClient(RecordedClient):  # type: ignore[type-arg]
        _recorded_types = value_type, key_type
        _recorded_key: optional_key = ghost(None)  # type: ignore[valid-type]
        _recorded_value: optional_value = ghost(None)  # type: ignore[valid-type]
        _recorded_result: optional_value = ghost(None)  # type: ignore[valid-type]

        # With these annotations, the error for an argument of another type is at the user's call.
        def invoke(self, kind: Kind, value: optional_value = None, key: optional_key = None) -> None:  # type: ignore[valid-type]
            super().invoke(kind, value, key)

        def respond(self, value: optional_value = None) -> None:  # type: ignore[valid-type]
            super().respond(value)

    return TypedClient


@cache
def _object_client_class(cls: type) -> type:
    from ..models.language.specifications.objects import read_object  # other models start sooner without it

    target = read_object(cls)
    request_type, optional_answer = target.request_type, optional(target.answer_type)

    class TypedClient(ClientOf):  # type: ignore[type-arg]
        _recorded_types = (cls,)
        _recorded_request: request_type | None = ghost(None)  # type: ignore[valid-type]
        _recorded_result: optional_answer = ghost(None)  # type: ignore[valid-type]

        def invoke(self, request: request_type) -> None:  # type: ignore[valid-type]
            super().invoke(request)

        def respond(self, answer: optional_answer = None) -> None:  # type: ignore[valid-type]
            super().respond(answer)

    return TypedClient
