"""The base class of protocols that record the operations of their clients, for the properties in `consistency`.

After each step, a history method copies what a client has noted to `past`, where the operations of all clients have a
common order. Like `clients`, this module needs annotations which are evaluated at once.
"""

import ast
from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial
from types import FunctionType
from typing import TYPE_CHECKING, Annotated, Any

from ..models.language import AtMost, ModelError, Protocol, Range, Ref, ghost, history, only, record
from ..models.language.decorators import MethodRole, methods_with_role
from ..models.language.errors import place_of, place_of_attribute
from ..models.language.hints import own_attributes
from ..models.language.protocol import ProcessesOf, cluster_classes
from ..models.language.rewriting import rewrite
from ..models.language.sources import nested_code
from .clients import ClientOf, Count, Recorded, RecordedClient, declaration_error, optional

PRELOADED = -1
"""The time of the operations that `@initial` has completed."""

MAX_PRELOADS = 4

Moment = Annotated[int, Range(PRELOADED, "2 * operations")]

_FOR_OBJECTS: dict[object, Callable[..., bool]] = {}


def replace_for_objects(of_registers: Callable[..., bool], of_objects: Callable[..., bool]) -> None:
    """Make a protocol whose clients derive from `ClientOf` check the second property if it lists the first."""
    _FOR_OBJECTS[of_registers] = of_objects


class ClientHistory[Client: Recorded](Protocol):
    """A protocol that records the operations of its clients: `class Store(ClientHistory[Client])`.

    All clients together invoke at most `operations`. The ghost field `past` has them, in the order of invocation.
    """

    operations: int = 2

    # These two have positions in `past`.
    _recorded_failures: frozenset[Count] = ghost(frozenset())
    _recorded_timeouts: dict[Count, Moment] = ghost({})
    _recorded_clients = ProcessesOf[Any](Recorded)

    if TYPE_CHECKING:
        past: tuple[Any, ...]
        _recorded_preloads: tuple[Any, ...]
        _recorded_types: tuple[Any, ...]

        def _recorded_invocation(self, client: Any) -> Any: ...
        def _recorded_answered(self, pending: Any, client: Any) -> Any: ...
        def _recorded_failed(self, pending: Any) -> Any: ...
        def _recorded_preload(self, operation: Any) -> None: ...
        def _recorded_data(self) -> tuple[Any, ...]: ...

        # The sequential object, for the search in `orders`.
        def _recorded_start(self) -> Any: ...
        def _recorded_perform(self, state: Any, operation: Any) -> tuple[Any, Any] | None: ...
        def _recorded_outcomes(self, state: Any, operation: Any) -> frozenset[tuple[Any, Any]]: ...
        def _recorded_only_reads(self, operation: Any) -> bool: ...
        def _recorded_answer(self, operation: Any) -> Any: ...
    else:

        def __class_getitem__(cls, client: Any) -> type:
            if cls is not ClientHistory or not hasattr(client, "_recorded_types"):
                what = (
                    f"{cls.__name__}[...] needs a process class that derives from RecordedClient[...] or ClientOf[...]"
                )
                raise declaration_error(
                    what, "write class Client(RecordedClient[Value]), or Client(ClientOf[Register])"
                )
            if issubclass(client, ClientOf):
                return _object_history_class(*client._recorded_types)
            return _register_history_class(*client._recorded_types)

    def __init_subclass__(cls) -> None:
        if not hasattr(cls, "past"):
            what = f"{cls.__name__} does not say who its clients are"
            raise declaration_error(what, f"write class {cls.__name__}(ClientHistory[Client])")
        try:
            processes: list[type] = list(cluster_classes(cls).values())
        except ModelError:  # the front end reports it, unless the class is only defined later
            processes = []
        _require_one_object(cls, processes)
        _record_initial_calls(cls, processes)
        super().__init_subclass__()
        if sequential_object(cls):
            _list_properties_of_objects(cls)

    def past_operations(self) -> tuple[Any, ...]:
        """Return the operations so far. Each has `client`, `begun` and `ended`.

        Those on a register also have `writes`, `key` and `value`, and those on an object `request` and `answer`.
        """
        return self._recorded_data() + self.past

    @history
    def _record_operations(self, before: Protocol) -> None:
        calls = sum(client._recorded_invocations + client._recorded_responses for client in self._recorded_clients)
        ended = sum(old.ended is not None for old in self.past)
        if calls > len(self.past) + ended + len(self._recorded_failures) + len(self._recorded_timeouts):
            self._record_news(only(client for client in self._recorded_clients if self._has_news(client)))

    def _record_preloads(self) -> None:
        """Move a complete operation of `@initial` out of `past`, so that it does not count towards the bound."""
        self._record_operations(self)
        if len(self.past) == 1 and self.past[0].ended is not None:
            self._recorded_preload(replace(self.past[0], begun=PRELOADED, ended=PRELOADED))
            if len(self._recorded_preloads) > MAX_PRELOADS:
                raise ValueError("@initial can complete at most four operations")
            self.past = ()
            for client in self._recorded_clients:
                client._recorded_forget()

    def _new_invocations(self, client: Recorded) -> int:
        return client._recorded_invocations - sum(old.client == client.id for old in self.past)

    def _new_responses(self, client: Recorded) -> int:
        known = sum(old.client == client.id and self._recorded_is_over(old) for old in self.past)
        return client._recorded_responses - known

    def _recorded_is_over(self, operation: Any) -> bool:
        position = operation.begun // 2
        return operation.ended is not None or position in self._recorded_failures or position in self._recorded_timeouts

    def _has_news(self, client: Recorded) -> bool:
        return self._new_invocations(client) + self._new_responses(client) > 0

    def _record_news(self, client: Recorded) -> None:
        invocations, responses = self._new_invocations(client), self._new_responses(client)
        assert max(invocations, responses) == 1, "a step can call invoke once and respond once"
        if responses > 0 and client._recorded_is_pending:
            self._record_response(client)
        if invocations > 0:
            self.past += (self._recorded_invocation(client),)
        if responses > 0 and not client._recorded_is_pending:
            self._record_response(client)

    def _record_response(self, client: Recorded) -> None:
        latest = max(old.begun for old in self.past if old.client == client.id)
        operation = self.past[latest // 2]
        if client._recorded_ending == "answered":
            operation = self._recorded_answered(operation, client)
        elif client._recorded_ending == "failed":
            self._recorded_failures |= {latest // 2}
            operation = self._recorded_failed(operation)
        else:
            self._recorded_timeouts[latest // 2] = 2 * len(self.past) - 1
        self.past = tuple(operation if old.begun == latest else old for old in self.past)


def _list_properties_of_objects(cls: type) -> None:
    for kind in ("invariants", "lemmas"):
        listed = getattr(cls, kind)
        if isinstance(listed, tuple) and any(function in listed for function in _FOR_OBJECTS):
            setattr(cls, kind, tuple(_FOR_OBJECTS.get(function, function) for function in listed))


def _require_one_object(cls: Any, processes: list[type]) -> None:
    """Raise `ModelError` for a client of another object than the history's. Two registers may differ in their types."""
    for process in processes:
        types = getattr(process, "_recorded_types", cls._recorded_types)
        if types != cls._recorded_types and 1 in (len(types), len(cls._recorded_types)):
            what = f"{process.__name__} is a client of another object than the history of {cls.__name__} records"
            advice = "give one class the methods of both, and derive all clients from ClientOf[That]"
            raise ModelError("client-history", what, place=place_of(cls), instead=advice)


def _record_initial_calls(cls: Any, processes: list[type]) -> None:
    """Make the `@initial` methods record each operation that they run, since no history method follows them."""
    initials = [getattr(cls, name) for name in methods_with_role(cls, MethodRole.INITIAL)]
    if not initials:
        return
    members = [item for owner in (cls, *processes) for base in owner.__mro__ for item in own_attributes(base).items()]
    mentions = [(name, _list_names(member)) for name, member in members if isinstance(member, FunctionType)]
    recording = {"invoke", "respond", "_recorded_end"}
    while callers := {name for name, names in mentions if names & recording} - recording:
        recording |= callers
    for method in initials:
        if _list_names(method) & recording and "_record_preloads" not in _list_names(method):
            rewrite(method, partial(_insert_recording, recording))
        if "_record_preloads" in _list_names(method):
            cls._recorded_preloads = ghost(())  # a constant until now, so that the states of other models are smaller


def _list_names(function: FunctionType) -> set[str]:
    return {name for code in nested_code(function.__code__) for name in code.co_names}


def _insert_recording(recording: set[str], definition: ast.FunctionDef) -> bool:
    """Put a call of `_record_preloads` after each statement that calls one of the `recording` methods."""

    class Inserter(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> Any:
            if not isinstance(node, ast.Expr | ast.Assign | ast.AnnAssign | ast.AugAssign):
                return self.generic_visit(node)
            if not any(isinstance(part, ast.Attribute) and part.attr in recording for part in ast.walk(node)):
                return node
            (call,) = ast.parse(f"{definition.args.args[0].arg}._record_preloads()").body
            for part in ast.walk(call):
                ast.copy_location(part, node)
            return [node, call]

    Inserter().visit(definition)
    return True


# The classes below get their types at run time. mypy cannot read a variable as an annotation or as a type argument.
@cache
def _register_operation_class(value_type: Any, key_type: Any) -> Any:
    optional_value, optional_key = optional(value_type), optional(key_type)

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


@cache
def _register_history_class(value_type: Any, key_type: Any) -> type:
    operation_class = _register_operation_class(value_type, key_type)
    optional_value = optional(value_type)
    registers = dict[optional(key_type), optional_value]  # type: ignore[misc, valid-type]

    class TypedHistory(ClientHistory):  # type: ignore[type-arg]
        if not TYPE_CHECKING:
            past: Annotated[tuple[operation_class, ...], AtMost("operations")] = ghost(())
            _recorded_preloads: Annotated[tuple[operation_class, ...], AtMost(MAX_PRELOADS)] = ()
        _recorded_types = value_type, key_type

        def _recorded_data(self) -> tuple[operation_class, ...]:  # type: ignore[valid-type]
            return self._recorded_preloads

        def _recorded_preload(self, operation: Any) -> None:
            if operation.writes:
                others = tuple(old for old in self._recorded_preloads if old.key != operation.key)
                self._recorded_preloads = (*others, operation)

        def _recorded_invocation(self, client: Any) -> Any:
            is_write, key, value = client._recorded_is_write, client._recorded_key, client._recorded_value
            return operation_class(client.id, is_write, key, value, 2 * len(self.past), None)

        def _recorded_answered(self, pending: Any, client: Any) -> Any:
            value = pending.value if pending.writes else client._recorded_result
            return replace(pending, value=value, ended=2 * len(self.past) - 1)

        def _recorded_failed(self, pending: Any) -> Any:
            return replace(pending, writes=False)  # a pending read, which no property has to explain

        def _recorded_start(self) -> registers:  # type: ignore[valid-type]
            return {}

        def _recorded_perform(self, state: registers, operation: Any) -> tuple[registers, optional_value] | None:  # type: ignore[valid-type]
            if operation.writes:
                return state | {operation.key: operation.value}, operation.value
            return state, state.get(operation.key)  # type: ignore[attr-defined]

        def _recorded_only_reads(self, operation: Any) -> bool:
            return not operation.writes

        def _recorded_answer(self, operation: Any) -> Any:
            return operation.value

    return TypedHistory


@cache
def _object_operation_class(cls: type) -> Any:
    from ..models.language.specifications.objects import read_object  # other models start sooner without it

    target = read_object(cls)
    request_type, optional_answer = target.request_type, optional(target.answer_type)

    @record
    class Operation:
        """A request with its answer. `ended` is None unless it has been answered."""

        client: Ref[ClientOf]  # type: ignore[type-arg]
        request: request_type  # type: ignore[valid-type]
        answer: optional_answer  # type: ignore[valid-type]
        begun: Moment
        ended: Moment | None

        def __reduce__(self) -> tuple[Any, ...]:
            return _unpickle_object_operation, (cls, (self.client, self.request, self.answer, self.begun, self.ended))

    return Operation


def _unpickle_operation(value_type: Any, key_type: Any, fields: tuple[Any, ...]) -> Any:
    return _register_operation_class(value_type, key_type)(*fields)


def _unpickle_object_operation(cls: type, fields: tuple[Any, ...]) -> Any:
    return _object_operation_class(cls)(*fields)


@cache
def _object_history_class(cls: type) -> type:
    from ..models.language.specifications.performing import define_object_methods  # as above

    operation_class = _object_operation_class(cls)

    class TypedHistory(ClientHistory):  # type: ignore[type-arg]
        if not TYPE_CHECKING:
            past: Annotated[tuple[operation_class, ...], AtMost("operations")] = ghost(())
            _recorded_preloads: Annotated[tuple[operation_class, ...], AtMost(MAX_PRELOADS)] = ()
            vars().update(define_object_methods(cls, operation_class))
        _recorded_types = (cls,)

        def _recorded_data(self) -> tuple[operation_class, ...]:  # type: ignore[valid-type]
            return self._recorded_preloads

        def _recorded_preload(self, operation: Any) -> None:
            self._recorded_preloads += (operation,)

        def _recorded_invocation(self, client: Any) -> Any:
            return operation_class(client.id, client._recorded_request, None, 2 * len(self.past), None)

        def _recorded_answered(self, pending: Any, client: Any) -> Any:
            return replace(pending, answer=client._recorded_result, ended=2 * len(self.past) - 1)

        def _recorded_failed(self, pending: Any) -> Any:
            return pending

        def _recorded_answer(self, operation: Any) -> Any:
            return operation.answer

    return TypedHistory


def sequential_object(cls: type) -> type | None:
    """Return the object of a protocol whose clients derive from `ClientOf`, and otherwise None."""
    types: tuple[Any, ...] = getattr(cls, "_recorded_types", ()) if issubclass(cls, ClientHistory) else ()
    return types[0] if len(types) == 1 else None


def has_choices(cls: type) -> bool:
    """Return whether a protocol records the operations on an object that can choose its outcomes."""
    return hasattr(cls, "_recorded_outcomes")


def object_to_objects(cls: Any) -> ModelError | None:
    """Return the error for a property of reads and writes, if a protocol records the operations on an object."""
    target = sequential_object(cls)
    if target is None or cls.past_operations is not ClientHistory.past_operations:
        return None
    what = f"{cls.__name__} lists a property of reads and writes, but its clients use {target.__name__}"
    advice = "check linearizable, sequentially_consistent or serializable, or derive them from RecordedClient"
    return ModelError("client-history", what, place=place_of_attribute(cls, "invariants"), instead=advice)


def object_to_recording(cls: Any) -> ModelError | None:
    """Return the error for `linearizable_log`, if a protocol leaves its history to `ClientHistory`."""
    if getattr(cls, "past_operations", None) is not ClientHistory.past_operations:
        return None
    return ModelError(
        "client-history",
        f"linearizable_log cannot check the history that {cls.__name__} records",
        place=place_of_attribute(cls, "invariants"),
        because="it needs a past_operations method of your own, whose reads have the whole list",
        instead="write the list as a class Log with a method for each request, derive the clients from ClientOf[Log], "
        "and check linearizable",
    )
