"""Lower a refinement mapping to members of the model: an invariant, two ghost fields and a history method.

The history method maps the states before and after each step. It sets `broken` unless they are equal, or an action
links them. A state cannot tell that it is initial, so it also keeps `moved`: the abstract state is not an initial one.
That is a function of the state, so it adds no states, and only a wrong initial state disagrees with it.

One invariant tests both flags. No choice of properties can therefore check the steps without the initial states.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from types import FunctionType
from typing import Any

from ..decorators import (
    MethodRole,
    between_crashes,
    history,
    invariant,
    methods_with_role,
    step_invariant,
    vacuous_unless,
)
from ..errors import JOINER, PLUMBING, suggest_names
from ..fields import ghost
from ..protocol import Protocol
from ..rewriting import is_detached
from .declaration import RefinementReader
from .functions import Draft, PureFunctions
from .links import Links, require_pure
from .scope import read_definition


class Refinement:
    """A mapping of `model` to a specification, under the name of its invariant. Raises: `ModelError`.

    Attributes:
        abstract_state: The generated mapping, which returns the fields of the specification as a tuple.
        invariants, step_invariants: The specification's own, by the names that they have in the model.
        from_ghosts, unused: The fields and actions that get no warning.
    """

    def __init__(
        self,
        model: type[Protocol],
        name: str,
        spec: type[Protocol],
        types: Mapping[str, Any],
        mapping: FunctionType,
        named_steps: FunctionType | None,
    ) -> None:
        self.name, self.mapping, self.named_steps = name, mapping, named_steps
        self._reader = RefinementReader(model, spec, types, mapping)
        self.spec = self._reader.spec
        self._functions = PureFunctions(self.spec)
        self.links = Links(self._functions)
        self.abstract_state = self._lower_mapping()
        self._map = self.spec.scope.name_of(self.abstract_state)
        self.invariants = self._name_properties(spec.invariants, MethodRole.INVARIANT)
        self.step_invariants = self._name_properties(spec.step_invariants, MethodRole.STEP_INVARIANT)
        self.from_ghosts: Collection[str] = ()
        self.unused: Collection[str] = ()

    def _name_properties(self, listed: Collection[object], role: MethodRole) -> dict[str, FunctionType]:
        functions = {function.__name__: function for function in listed if isinstance(function, FunctionType)}
        for method in methods_with_role(self.spec.cls, role):
            function = getattr(self.spec.cls, method)
            if not is_detached(function):  # a refinement of the specification is a claim of its own
                functions[method] = function
        return {f"{self.name}.{name}": function for name, function in functions.items()}

    def waive(self, from_ghosts: Collection[str], unused: Collection[str]) -> None:
        """Note the fields that may come from ghosts, and the actions and fields that no step needs."""
        for names, known in ((from_ghosts, [*self.spec.fields]), (unused, [*self.links.actions, *self.spec.fields])):
            for name in names:
                if name not in known:
                    raise self._reader.error(f"{self.spec.cls.__name__} has no {name}", suggest_names(name, known))
        self.from_ghosts, self.unused = from_ghosts, unused

    def _lower_mapping(self) -> FunctionType:
        mapping, cls = self.mapping, self.spec.cls
        model, receiver = mapping.__code__.co_varnames[:2]
        draft = Draft(self.spec, mapping, read_definition(mapping), (receiver,), self._functions.lower, model)
        if missing := [field for field in self.spec.fields if field not in draft.effects.written]:
            what = f"{self.name} does not assign {', '.join(missing)}"
            because = f"a field of {cls.__name__} that kept its default would hide every change of it"
            raise self._reader.error(what, f"write {receiver}.{missing[0]} = ...", because)
        if any(not callee.effects.is_pure for callee in draft.references.callees.values()) or draft.effects.has_guard:
            what = f"{self.name} has a guard, or calls a method that changes {receiver}"
            raise self._reader.error(
                what, "only assign its fields; name actions in a method with @" + f"{self.name}.steps"
            )
        return draft.finish(f"{self.name}{JOINER}0", {"return": None}, is_from_defaults=True).function

    def list_members(self, prefix: str) -> Iterator[tuple[str, object]]:
        """Yield the members for the body of the model. The names of the hidden ones start with `prefix`."""
        scope, cls = self.spec.scope, self.spec.cls
        moved, broken, follow = (f"{prefix}{self.name}_{part}" for part in ("moved", "broken", "follow"))
        is_initial = scope.name_of(self.links.define_is_initial())
        is_next = scope.name_of(self.links.define_is_next(self.named_steps))
        yield moved, ghost(False)
        yield broken, ghost(False)
        lines = [
            f"def {follow}(self, before):",
            f"old, new = {self._map}(before), {self._map}(self)",
            "if old != new:",
            f"    self.{broken} = not {is_next}(before, self, old, new)",
            f"    self.{moved} = not {is_initial}(self, new)",
        ]
        yield follow, history(scope.define("\n    ".join(lines), before=Protocol, returns=None))
        # With `@initial`, every abstract state may be an initial one, as the hours of a clock are.
        has_moved = "True" if self.links.initials else f"model.{moved}"
        witness = scope.define(f"def has_moved{PLUMBING}(model): return {has_moved}", model=Protocol, returns=bool)
        test = f"not self.{broken} and (self.{moved} or {is_initial}(self, {self._map}(self)))"
        holds = scope.define(f"def {self.name}(self): return {test}", returns=bool)
        summary = f"It starts as {cls.__name__} does, and each step is one of {cls.__name__} or changes nothing there."
        holds.__doc__ = self.mapping.__doc__ or summary
        yield self.name, invariant(vacuous_unless(witness, required=True)(holds))
        for name, original in self.invariants.items():
            predicate = scope.name_of(require_pure(self._functions, original))
            header = f"def {name.replace('.', JOINER)}(self):"
            holds = scope.define(f"{header} return {predicate}(self, {self._map}(self))", returns=bool)
            holds.__doc__ = original.__doc__
            yield name, invariant(vacuous_unless(witness)(holds))
        for name, original in self.step_invariants.items():
            predicate = scope.name_of(require_pure(self._functions, original, receivers=2))
            lines = [
                f"def {name.replace('.', JOINER)}(self, after):",
                f"old, new = {self._map}(self), {self._map}(after)",
                f"return old == new or {predicate}(self, old, new)",
            ]
            holds = scope.define("\n    ".join(lines), after=Protocol, returns=bool)
            holds.__doc__ = original.__doc__
            if getattr(original, "__quorate_between_crashes__", False):
                holds = between_crashes(holds)
            yield name, step_invariant(vacuous_unless(witness)(holds))

    def is_step_with_wider_types(self, before: Protocol, after: Protocol, exceeded: Collection[str]) -> bool:
        """Return whether the specification would allow a step without its literal upper ends and `exceeded` ones."""
        links = Links(PureFunctions(replace(self.spec, has_literal_ends=False, exceeded=frozenset(exceeded))))
        old, new = self.abstract_state(before), self.abstract_state(after)
        return old != new and bool(links.define_is_next(self.named_steps)(before, after, old, new))

    def define_avoids(self, actions: Collection[str], fields: Collection[str]) -> FunctionType:
        """Define the step invariant that no step matches one of these actions, or changes one of these fields."""
        scope = self.spec.scope
        if self.named_steps is None:
            links = [scope.name_of(self.links.define_link(name)) for name in actions]
            tests = [f"not {link}(self, old, new)" for link in links]
        else:
            tests = [f"{scope.name_of(self.links.define_is_next(self.named_steps, actions))}(self, after, old, new)"]
        tests += [f"old[{self.spec.position(field)}] == new[{self.spec.position(field)}]" for field in fields]
        lines = [
            "def avoids(self, after):",
            f"old, new = {self._map}(self), {self._map}(after)",
            f"return old == new or {' and '.join(tests)}",
        ]
        return step_invariant(scope.define("\n    ".join(lines), after=Protocol, returns=bool))
