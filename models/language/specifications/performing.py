"""Lower a sequential object to the methods of a protocol that the search for an order calls.

The search needs an object in which a state and an operation determine the next state. For one with choices, its state
is therefore the set of all states that the answers so far allow: the subset construction.
"""

from __future__ import annotations

from collections.abc import Iterator
from types import FunctionType, GenericAlias
from typing import Any

from ..errors import place_of
from ..protocol import Protocol
from .freezing import convert
from .functions import PureFunctions
from .objects import Method, read_fields, read_object
from .scope import GeneratedScope, evaluate_hints
from .state import Specification, domain_argument


def define_object_methods(cls: type, operation_class: type) -> dict[str, FunctionType]:
    """Define the protocol's methods `_recorded_start`, `_recorded_perform` and `_recorded_only_reads`.

    The second returns the next state of the object with the answer, or None if the operation must wait. An object with
    choices also gets `_recorded_outcomes`, which returns all such pairs for one of its own states.
    """
    writer = _Writer(cls, operation_class)
    functions = writer.with_choices() if read_object(cls).has_choices else writer.without_choices()
    return {function.__name__: function for function in functions}


def _join(lines: list[str]) -> str:
    return "\n    ".join(lines)


class _Writer:
    """The generator of those methods."""

    def __init__(self, cls: type, operation_class: type) -> None:
        self._operation_class = operation_class
        self._scope = GeneratedScope(operation_class.__module__, place_of(cls))
        fields, parameters = read_fields(cls)
        self._spec = Specification(cls, fields, parameters, lambda name, model: f"{model}.{name}", {}, self._scope)
        self._functions = PureFunctions(self._spec)
        self._answer_type = evaluate_hints(operation_class)["answer"]
        requests = [(request, method) for method in read_object(cls).methods for request in method.requests]
        self._requests = sorted(requests, key=lambda pair: -len(pair[0].__mro__))  # a subclass before its base

    def without_choices(self) -> Iterator[FunctionType]:
        """Yield the methods of an object in which a request has one outcome."""
        scope, state = self._scope, self._spec.state_type
        lines = ["def _recorded_perform(self, state, operation):", "request = operation.request", *self._declare()]
        reads = ["def _recorded_only_reads(self, operation):"]
        for number, (request, method) in enumerate(self._requests):
            is_read = not self._functions.lower_method(method.function).effects.written
            lines.append(f"{'elif' if number else 'if'} isinstance(request, {scope.name_of(request)}):")
            lines += (f"    {line}" for line in self._call(method, f"outcome{number}"))
            reads.append(f"if isinstance(operation.request, {scope.name_of(request)}): return {is_read}")
        yield self._define([*lines, "return after, answer"], state, self._pair(state) | None)
        yield scope.define(_join([*reads, "return False"]), operation=self._operation_class, returns=bool)
        yield scope.define(f"def _recorded_start(self): return {self._spec.write_defaults('self')}", returns=state)

    def with_choices(self) -> Iterator[FunctionType]:
        """Yield the methods of an object whose state is a set."""
        scope, plain = self._scope, self._spec.state_type
        conversion = convert(plain, "value", scope)
        frozen = conversion.frozen_type
        freeze = scope.define(f"def _recorded_frozen(value): return {conversion.freeze}", value=plain, returns=frozen)
        thaw = scope.define(f"def _recorded_thawed(value): return {conversion.thaw}", value=frozen, returns=plain)
        states = GenericAlias(frozenset, frozen)
        yield self._define_outcomes(frozen, freeze, thaw)
        lines = [
            "def _recorded_perform(self, state, operation):",
            "after = frozenset(",
            "    outcome[0] for one in state for outcome in self._recorded_outcomes(one, operation)",
            "    if operation.ended is None or outcome[1] == operation.answer",
            ")",
            "if not after: return None",
            "return after, operation.answer",
        ]
        yield self._define(lines, states, self._pair(states) | None)
        # Even a read changes the set, since its answer rules out some states.
        only_reads = "def _recorded_only_reads(self, operation): return False"
        yield scope.define(only_reads, operation=self._operation_class, returns=bool)
        first = f"{scope.name_of(freeze)}({self._spec.write_defaults('self')})"
        yield scope.define(f"def _recorded_start(self): return frozenset({{{first}}})", returns=states)

    def _define_outcomes(self, frozen: Any, freeze: FunctionType, thaw: FunctionType) -> FunctionType:
        scope, outcomes = self._scope, GenericAlias(frozenset, self._pair(frozen))
        lines = ["def _recorded_outcomes(self, state, operation):", "request = operation.request"]
        lines.append(f"plain = {scope.name_of(thaw)}(state)")
        for number, (request, method) in enumerate(self._requests):
            choices = {f"choice{position}": hint for position, hint in enumerate(method.choices)}
            header = f"def _recorded_choose{number}({', '.join(['self', 'state', 'request', *choices])}):"
            body = [*self._declare(), *self._call(method, "outcome"), f"return {scope.name_of(freeze)}(after), answer"]
            hints = {"self": Protocol, "state": self._spec.state_type, "request": request, **choices}
            choose = scope.define(_join([header, *body]), **hints, returns=self._pair(frozen) | None)
            domains = (scope.name_of(domain_argument(hint)) for hint in method.choices)
            loops = [f"for {name} in self.domain({domain})" for name, domain in zip(choices, domains, strict=True)]
            arguments = ", ".join(["self", "plain", "request", *choices])
            loops.append(f"for outcome in ({scope.name_of(choose)}({arguments}),)")
            lines.append(f"if isinstance(request, {scope.name_of(request)}):")
            lines.append(f"    return frozenset(outcome {' '.join(loops)} if outcome is not None)")
        return self._define([*lines, "return frozenset()"], frozen, outcomes)

    def _pair(self, state_type: Any) -> GenericAlias:
        return GenericAlias(tuple, (state_type, self._answer_type))

    def _define(self, lines: list[str], state_type: Any, result: Any) -> FunctionType:
        return self._scope.define(_join(lines), state=state_type, operation=self._operation_class, returns=result)

    def _declare(self) -> list[str]:
        # With one result, the alias analysis does not take one method's None for a tuple beside another's list.
        state, answer = map(self._scope.name_of, (self._spec.state_type, self._answer_type))
        return [f"after: {state} = state", f"answer: {answer} = None"]

    def _call(self, method: Method, variable: str) -> list[str]:
        """Return the lines that set `after` and `answer`, or return None if a guard fails."""
        lowered = self._functions.lower_method(method.function)
        arguments = ["self", "state", "request", *(f"choice{position}" for position in range(len(method.choices)))]
        call = f"{self._scope.name_of(lowered.function)}({', '.join(arguments)})"
        if lowered.effects.is_pure:
            return [f"answer = {call}" if lowered.has_result else call]
        outcome = f"after, answer = {variable}[0], {variable}[1]" if lowered.has_result else f"after = {variable}"
        return [f"{variable} = {call}", f"if {variable} is None: return None", outcome]
