"""A variant of a protocol that checks linearizability with a monitor, and so for any number of operations.

In place of `past`, it keeps the *guesses* that explain the answers so far. Each is a state of the object, with the
answers of the pending operations that have already taken effect in it. Registers are independent, so each key has
guesses of its own.

A guess has room for one operation of each client. So the variant fails an assertion if a client abandons one, and a
check must then claim nothing. Like `recording`, this module needs annotations which are evaluated at once.
"""

from typing import Any

from ..models.language import Map, Protocol, Ref, every, ghost, history, invariant, only, record
from ..models.language.hints import type_hints
from ..models.language.protocol import cluster_classes
from ..models.language.specifications.freezing import define_conversions
from .clients import Ending, Recorded, optional
from .orders import History
from .recording import has_choices, sequential_object

MONITOR = "monitor_has_a_guess"
"""The invariant of the variant, which is true if and only if the history is linearizable."""


def types_of_monitor(cls: Any) -> tuple[Any, Any, Any]:
    """Return the types of a key, of the state that one monitor follows, and of an answer."""
    if sequential_object(cls) is None:
        value_type, key_type = cls._recorded_types
        return optional(key_type) if key_type is None else key_type, optional(value_type), optional(value_type)
    perform = cls._recorded_outcomes if has_choices(cls) else cls._recorded_perform
    state_type, answer_type = type_hints(perform, include_extras=True)["return"].__args__[0].__args__
    return optional(None), state_type, answer_type


# The classes below get their bases and types at run time, which mypy cannot follow.
def with_monitor(model: Any) -> type[Protocol]:
    """Return the variant of a protocol that derives from `ClientHistory`."""
    key_type, plain_type, answer_type = types_of_monitor(model)
    state_type, freeze, thaw = define_conversions(plain_type, __name__)

    @record
    class Effect:
        answer: answer_type  # type: ignore[valid-type]

    @record
    class Guess:
        state: state_type  # type: ignore[valid-type]
        effects: Map[Ref[Recorded], Effect | None]

    kind: type = _OfRegisters
    if sequential_object(model):
        kind = _OfObjectWithChoices if has_choices(model) else _OfObject

    class Monitored(kind, model):  # type: ignore[misc]
        invariants = ()
        _recorded_freeze, _recorded_thaw = freeze, thaw
        _recorded_guesses: Map[key_type, frozenset[Guess] | None] = ghost(every(None))  # type: ignore[valid-type]

        @history
        def _record_operations(self, before: History) -> None:
            clients = zip(before._recorded_clients, self._recorded_clients, strict=True)
            moved = only(
                (new.id for old, new in clients if old._recorded_calls() != new._recorded_calls()), default=None
            )
            if moved is not None:
                earlier = only(old for old in before._recorded_clients if old.id == moved)
                later = only(new for new in self._recorded_clients if new.id == moved)
                is_new = earlier._recorded_invocations != later._recorded_invocations
                assert not (is_new and earlier._recorded_is_pending), "an operation begins while another is pending"
                assert later._recorded_ending != "timed out", "an operation times out"
                if not later._recorded_is_pending:
                    self._recorded_follow(later)

        def _recorded_follow(self, caller: Any) -> None:
            operation = self._recorded_invocation(caller)
            key = self._recorded_key_of(operation)
            guesses = self._recorded_guesses[key]
            if guesses is None:
                no_effects: Map[Ref[Recorded], Effect | None] = Map({other: None for other in self.domain(Recorded)})
                guesses = frozenset({Guess(self._recorded_first(), no_effects)})
            if caller._recorded_ending == "failed":
                self._recorded_guesses[key] = frozenset(old for old in guesses if old.effects[caller.id] is None)
                return
            for _ in range(len(self._recorded_clients)):
                guesses |= {
                    Guess(outcome[0], guess.effects | {other.id: Effect(outcome[1])})
                    for other in self._recorded_clients
                    if other._recorded_is_pending or other.id == caller.id
                    if self._recorded_key_of(self._recorded_invocation(other)) == key
                    for guess in guesses
                    if guess.effects[other.id] is None
                    for outcome in self._recorded_effects(guess.state, self._recorded_invocation(other))
                    if outcome is not None
                }
            seen = Effect(self._recorded_answer(self._recorded_answered(operation, caller)))
            right = (old for old in guesses if old.effects[caller.id] == seen)
            self._recorded_guesses[key] = frozenset(Guess(old.state, old.effects | {caller.id: None}) for old in right)

        @invariant
        def monitor_has_a_guess(self) -> bool:
            return all(guesses is None or len(guesses) > 0 for guesses in self._recorded_guesses.values())

    variant: type[Protocol] = Monitored
    for client in dict.fromkeys(cluster_classes(model).values()):
        if issubclass(client, Recorded):
            variant = variant.with_process(_without_counters(client))
    return variant


class _OfRegisters:
    def _recorded_key_of(self, operation: Any) -> Any:
        return operation.key

    def _recorded_first(self: Any) -> Any:
        return self._recorded_freeze(None)

    def _recorded_effects(self: Any, state: Any, operation: Any) -> Any:
        value = operation.value if operation.writes else self._recorded_thaw(state)
        return ((self._recorded_freeze(value), value),)


class _OfObject:
    def _recorded_key_of(self, operation: Any) -> None:
        return None

    def _recorded_first(self: Any) -> Any:
        return self._recorded_freeze(self._recorded_start())

    def _recorded_effects(self: Any, state: Any, operation: Any) -> Any:
        """Return the hashable states after an operation, each with its answer. None stands for no outcome."""
        outcome = self._recorded_perform(self._recorded_thaw(state), operation)
        return (None if outcome is None else (self._recorded_freeze(outcome[0]), outcome[1]),)


class _OfObjectWithChoices(_OfObject):
    def _recorded_first(self: Any) -> Any:
        return only(self._recorded_start())

    def _recorded_effects(self: Any, state: Any, operation: Any) -> Any:
        return self._recorded_outcomes(state, operation)


def _without_counters(client: Any) -> Any:
    """Return a client whose counters only flip, and that forgets an answer when it begins the next operation."""

    class Flipping(client):  # type: ignore[misc]
        def _recorded_calls(self) -> tuple[int, int]:
            return self._recorded_invocations, self._recorded_responses

        def _recorded_begin(self: Any) -> None:
            self._recorded_invocations = 1 - self._recorded_invocations
            self._recorded_is_pending = True
            self._recorded_ending, self._recorded_result = "answered", None

        def _recorded_end(self: Any, ending: Ending) -> None:
            assert self._recorded_is_pending, "a response needs an operation that is pending"
            self._recorded_responses = 1 - self._recorded_responses
            self._recorded_is_pending = False
            self._recorded_ending = ending

    return Flipping
