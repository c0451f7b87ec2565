"""Base classes that record the history of client operations, for the properties in `consistency`.

A client notes its latest invocation and response in ghost fields, since it can see no other state. After each step, a
history method of the protocol copies them to `past`, where the operations of all clients have a common order.

Each subscript makes a subclass whose fields have the user's types. That needs annotations which are evaluated at once,
so this module does not import `annotations` from `__future__`.
"""

import sys
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Generic, Literal

from ..models.language import AtMost, ModelError, Place, Process, Protocol, Range, Ref, ghost, history, only, record
from ..models.language.protocol import ProcessesOf

if TYPE_CHECKING:
    from typing_extensions import TypeVar

    Key = TypeVar("Key", default=None)
else:
    from typing import TypeVar

    Key = TypeVar("Key")

Value = TypeVar("Value")
Client = TypeVar("Client", bound="RecordedClient[Any, Any]")

Kind = Literal["read", "write"]
Count = Annotated[int, Range(0, "operations")]
Moment = Annotated[int, Range(0, "2 * operations")]


class RecordedClient(Process, Generic[Value, Key]):
    """A process whose reads and writes are recorded: `class Client(RecordedClient[Value, Key])`.

    `Value` is the type of the written values. Leave out `Key` if there is only one register. The protocol must derive
    from `ClientHistory`.
    """

    _recorded_types: ClassVar[tuple[Any, Any]]

    _recorded_invocations: Count = ghost(0)
    _recorded_responses: Count = ghost(0)
    _recorded_is_pending: bool = ghost(False)
    _recorded_is_write: bool = ghost(False)
    if TYPE_CHECKING:
        _recorded_key: Key | None
        _recorded_value: Value | None
        _recorded_result: Value | None
    else:

        def __class_getitem__(cls, types: Any) -> type:
            types = types if isinstance(types, tuple) else (types, None)
            if cls is not RecordedClient or len(types) != 2:
                raise _declaration_error(f"{cls.__name__}[...] has the wrong types", _CLIENT_EXAMPLE)
            if unbounded := {int, str, bytes, float}.intersection(types):
                what, example = (
                    f"{unbounded.pop().__name__} is not a finite domain",
                    'Annotated[int, Range(1, "values")]',
                )
                raise _declaration_error(what, f"use a Symbol class, a Literal, or {example}")
            return _client_class(*types)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if not hasattr(cls, "_recorded_types"):
            what = f"{cls.__name__} does not say what its values are"
            raise _declaration_error(what, _CLIENT_EXAMPLE)

    def invoke(self, kind: Kind, value: Value | None = None, key: Key | None = None) -> None:
        """Record that an operation begins: `self.invoke("write", value, key)` or `self.invoke("read", key=key)`.

        If the previous one has had no response, it stays pending: it may take effect at any time, or never.
        """
        assert (kind == "write") == (value is not None), "a write needs a value other than None, and a read has none"
        self._recorded_invocations += 1
        self._recorded_is_pending = True
        self._recorded_is_write = kind == "write"
        self._recorded_value = value
        self._recorded_key = key

    def respond(self, value: Value | None = None) -> None:
        """Record that the latest operation has succeeded. A read passes its result: None if nothing was written."""
        assert self._recorded_is_pending, "a response needs an operation that is pending"
        self._recorded_responses += 1
        self._recorded_is_pending = False
        self._recorded_result = value


_CLIENT_EXAMPLE = "write class Client(RecordedClient[Value]), or RecordedClient[Value, Key] for several registers"


class ClientHistory(Protocol, Generic[Client]):
    """A protocol that records the operations of its clients: `class Store(ClientHistory[Client])`.

    All clients together invoke at most `operations`. The ghost field `past` has them, in the order of invocation.
    """

    operations: int = 2

    if TYPE_CHECKING:
        past: tuple[Any, ...]
    else:

        def __class_getitem__(cls, client: Any) -> type:
            if cls is not ClientHistory or not hasattr(client, "_recorded_types"):
                what = f"{cls.__name__}[...] needs a process class that derives from RecordedClient[...]"
                raise _declaration_error(what, _CLIENT_EXAMPLE)
            return _protocol_class(*client._recorded_types)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if not hasattr(cls, "past"):
            what = f"{cls.__name__} does not say who its clients are"
            raise _declaration_error(what, f"write class {cls.__name__}(ClientHistory[Client])")

    def past_operations(self) -> tuple[Any, ...]:
        """Return the operations so far. Each has `client`, `writes`, `key`, `value`, `begun` and `ended`."""
        return self.past


def _declaration_error(what: str, instead: str) -> ModelError:
    """Return an error at the user's class statement, which has called the function that raises it."""
    statement = sys._getframe(2)
    place = Place(statement.f_code.co_filename, statement.f_lineno)
    return ModelError("client-history", what, place=place, instead=instead)


def _optional(hint: Any) -> Any:
    """Return the type of a field that may be unset. One that is always None would have no domain."""
    return (Literal["no key"] if hint is None else hint) | None


# The classes below get their types at run time. mypy cannot read a variable as an annotation or as a type argument.
@cache
def _client_class(value_type: Any, key_type: Any) -> type:
    optional_value, optional_key = _optional(value_type), _optional(key_type)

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
def _operation_class(value_type: Any, key_type: Any) -> Any:
    optional_value, optional_key = _optional(value_type), _optional(key_type)

    @record
    class Operation:
        """A read or write. Only the order of an invocation and a response matters, so responses can share a time."""

        client: Ref[RecordedClient]  # type: ignore[type-arg]
        writes: bool
        key: optional_key  # type: ignore[valid-type]
        value: optional_value  # type: ignore[valid-type]
        begun: Moment
        ended: Moment | None

        def __reduce__(self) -> tuple[Any, ...]:
            fields = self.client, self.writes, self.key, self.value, self.begun, self.ended
            return _unpickle_operation, (value_type, key_type, fields)

    return Operation


def _unpickle_operation(value_type: Any, key_type: Any, fields: tuple[Any, ...]) -> Any:
    return _operation_class(value_type, key_type)(*fields)


@cache
def _protocol_class(value_type: Any, key_type: Any) -> type:
    operation_class = _operation_class(value_type, key_type)

    class TypedHistory(ClientHistory):  # type: ignore[type-arg]
        if not TYPE_CHECKING:
            past: Annotated[tuple[operation_class, ...], AtMost("operations")] = ghost(())
        _recorded_clients = ProcessesOf(RecordedClient)

        @history
        def _record_operations(self, before: Protocol) -> None:
            if any(self._has_news(client) for client in self._recorded_clients):
                self._record_news(only(client for client in self._recorded_clients if self._has_news(client)))

        def _new_invocations(self, client: RecordedClient) -> int:  # type: ignore[type-arg]
            return client._recorded_invocations - sum(old.client == client.id for old in self.past)

        def _new_responses(self, client: RecordedClient) -> int:  # type: ignore[type-arg]
            known = sum(old.client == client.id and old.ended is not None for old in self.past)
            return client._recorded_responses - known

        def _has_news(self, client: RecordedClient) -> bool:  # type: ignore[type-arg]
            return self._new_invocations(client) + self._new_responses(client) > 0

        def _record_news(self, client: RecordedClient) -> None:  # type: ignore[type-arg]
            invocations, responses = self._new_invocations(client), self._new_responses(client)
            assert max(invocations, responses) == 1, "a step can call invoke once and respond once"
            if responses > 0 and client._recorded_is_pending:
                self._record_response(client)
            if invocations > 0:
                is_write, key, value = client._recorded_is_write, client._recorded_key, client._recorded_value
                self.past += (operation_class(client.id, is_write, key, value, 2 * len(self.past), None),)
            if responses > 0 and not client._recorded_is_pending:
                self._record_response(client)

        def _record_response(self, client: RecordedClient) -> None:  # type: ignore[type-arg]
            latest = max(old.begun for old in self.past if old.client == client.id)
            pending = self.past[latest // 2]
            value = pending.value if pending.writes else client._recorded_result
            answered = replace(pending, value=value, ended=2 * len(self.past) - 1)
            self.past = tuple(answered if old.begun == latest else old for old in self.past)

    return TypedHistory
