"""Try the actions of a specification without stopping at their guards, to say which one a step is closest to.

Only reports use this, so it is never compiled and decides no verdict.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from itertools import islice, product
from typing import Any, NamedTuple

from ..errors import Place
from ..excuses import ExcusingModel
from ..protocol import Protocol
from .functions import PureFunctions
from .links import Links, immutable_type, mutable_version
from .mapping import Refinement
from .state import domain_argument

MAX_CHOICES = 100_000
"""The arguments that are tried for one action."""

AbstractState = tuple[Any, ...]


class Call(NamedTuple):
    """An action with its arguments, the state that it leaves, and the guards that were false on the way."""

    action: str
    arguments: dict[str, Any]
    result: AbstractState | None
    refusals: tuple[Place, ...]


class Attempts:
    """The unguarded version of a refinement's specification."""

    def __init__(self, refinement: Refinement) -> None:
        self._refinement, self._spec = refinement, refinement.spec
        self._refusals: list[Place] = []
        self._calls: list[Call] = []
        self._links = Links(PureFunctions(self._spec, self._refusals.append), self._note_call)
        method = refinement.named_steps
        self._named_steps = self._links.lower_named_steps(method) if method else None
        self._fits: dict[Any, Callable[..., bool]] = {}

    def _note_call(self, action: str, arguments: tuple[Any, ...], result: AbstractState | None) -> None:
        named = dict(zip(self._links.arguments_of(action), arguments, strict=True))
        self._calls.append(Call(action, named, result, tuple(self._refusals)))
        self._refusals.clear()

    def list_named(self, before: Protocol, after: Protocol, old: AbstractState) -> tuple[list[Call], list[Place]]:
        """Return the calls of the `steps` method, and those of its own guards that were false at the end."""
        assert self._named_steps is not None
        self._calls, self._refusals[:] = [], []
        with ExcusingModel("running a specification without its guards"):  # a guard protected this code
            self._named_steps(before, after, old)
        return self._calls, list(self._refusals)

    def list_calls(self, model: Protocol, old: AbstractState) -> Iterator[Call]:
        """Yield all actions in a state, with the results that they have if their guards are ignored."""
        return self._try_all(model, old, self._links.actions)

    def list_starts(self, model: Protocol) -> Iterator[Call]:
        """Yield the initial states, and those that an `@initial` method would give without its guards."""
        scope = self._spec.scope
        defaults = scope.define(f"def defaults(model): return {self._spec.write_defaults('model')}", returns=Any)(model)
        if not self._links.initials:
            yield Call("", {}, defaults, ())
        yield from self._try_all(model, defaults, self._links.initials)

    def _try_all(self, model: Protocol, old: AbstractState, actions: tuple[str, ...]) -> Iterator[Call]:
        for action in actions:
            hints = self._links.arguments_of(action)
            domains = [model.domain(domain_argument(immutable_type(hint))) for hint in hints.values()]
            for choice in islice(product(*domains), MAX_CHOICES):
                self._refusals.clear()
                arguments = [mutable_version(hint, value) for hint, value in zip(hints.values(), choice, strict=True)]
                try:
                    result = self._links.steps[action].function(model, old, *arguments)
                except Exception:  # a guard protected this code
                    continue
                yield Call(action, dict(zip(hints, choice, strict=True)), result, tuple(self._refusals))

    def find_misfit(self, model: Protocol, hints: dict[str, Any], values: tuple[Any, ...]) -> str | None:
        """Return the name of the first value that is outside the bounds of its type."""
        for (name, hint), value in zip(hints.items(), values, strict=True):
            if hint not in self._fits:
                test = self._spec.write_fits(hint, "value", "model") or "True"
                self._fits[hint] = self._spec.scope.define(f"def fits(model, value): return {test}", returns=bool)
            if not self._fits[hint](model, value):
                return name
        return None

    def find_broken_assumption(self, model: Protocol, state: AbstractState) -> str | None:
        """Return the name of the first assumption that a state breaks."""
        return next((name for name, holds in self._links.assumptions.items() if not holds(model, state)), None)

    def as_instance(self, model: Protocol, state: AbstractState) -> Protocol:
        """Return an object of the specification's own class in a state, with the parameters of the model."""
        spec: Protocol = object.__new__(self._spec.cls)
        vars(spec).update(zip(self._spec.fields, copy.deepcopy(state), strict=True))
        for name in self._spec.parameters:
            with ExcusingModel("running a specification without its guards"):  # the specification does not read it
                vars(spec)[name] = eval(self._spec.read_parameter(name, "model"), self._spec.scope.names(model=model))
        spec._domain = model._domain
        return spec
