"""The temporal properties and fairness conditions of a transition system."""

from __future__ import annotations

import inspect
from collections.abc import Hashable, Iterator
from contextlib import suppress
from functools import cached_property
from types import FunctionType
from typing import Any, NamedTuple

from ...models.language import Crash, ModelError, Protocol
from ...models.language.decorators import method_role
from ...models.language.errors import place_of, suggest_names
from ...models.language.faults import forging_faults
from ...models.language.protocol import cluster_classes
from ...models.language.sources import function_of
from ...models.language.temporal import (
    FairnessDeclaration,
    Operator,
    TemporalDeclaration,
    WeakFairness,
    fairness_settings,
    temporal_declarations,
)
from .domains import combinations
from .properties import evaluate_predicate, properties
from .shape import MethodShape, hints_of, parameters_of
from .state import State
from .steps import Kind, Step, StepFailed, Tried
from .system import System
from .timers.running import running_timers

_HANDLER_KEYS = ("sender", "message")
_EXPIRY = WeakFairness("the expiry of each timer")


class Atom(NamedTuple):
    """A state predicate: a method of the protocol, applied to arguments."""

    method: str
    arguments: tuple[Any, ...] = ()


class Formula(NamedTuple):
    """A temporal property for one combination of arguments."""

    operator: Operator
    goal: Atom
    premise: Atom | None


class Condition(NamedTuple):
    """A fairness declaration for one process, and for one value of each name in `per`."""

    declaration: FairnessDeclaration
    key: tuple[Hashable, ...]


def mentions_temporal(model: type[Protocol]) -> bool:
    """Return whether a protocol, or by mistake one of its processes, declares fairness or a temporal property."""
    classes: list[type] = [model]
    with suppress(Exception):  # The front end reports an invalid annotation, with its line.
        classes += cluster_classes(model).values()
    return any(temporal_declarations(cls) or any(fairness_settings(cls)) for cls in classes)


class TemporalSpecification:
    """The validated temporal properties and fairness of a system.

    Raises: `ModelError` for an invalid declaration.
    """

    def __init__(self, system: System) -> None:
        self.system = system
        self._model = type(system.protocol)
        self._view = system.new_view()
        self.properties = temporal_declarations(self._model)
        self._reject_process_declarations()
        for name, declared in self.properties.items():
            self._validate_property(name, declared)
        self.fairness = tuple(dict.fromkeys(self._declared_fairness()))
        self._by_title: dict[str, list[FairnessDeclaration]] = {}
        for declaration in self.fairness:
            for title in self._titles(declaration):
                self._by_title.setdefault(title, []).append(declaration)
        self.expiries = system.shape.timing.expiries if system.shape.timing else frozenset()
        if self.expiries:
            self.fairness += (_EXPIRY,)

    def formulas(self, name: str) -> Iterator[Formula]:
        """Yield a property's formula for each combination of arguments."""
        operator, premise = self.properties[name]
        method = self.shape_of(name)
        method.require_enumerable()
        shares_arguments = bool(premise and hints_of(self._model, premise))
        for arguments in combinations([parameter.domain for parameter in method.parameters]):
            condition = None
            if premise:
                condition = Atom(premise, arguments if shares_arguments else ())
            yield Formula(operator, Atom(name, arguments), condition)

    def shape_of(self, method: str) -> MethodShape:
        """Return the parameters of a predicate."""
        return MethodShape(method, parameters_of(self._model, method, self.system.shape.resolver))

    def holds(self, atom: Atom, state: State) -> bool:
        """Evaluate a predicate. Raises: `PropertyFailed`."""
        return evaluate_predicate(atom.method, getattr(self._view.load(state), atom.method), *atom.arguments)

    def evaluate_all(self, state: State) -> None:
        """Evaluate every predicate, to reproduce an error. Raises: `PropertyFailed`."""
        for formula in (formula for name in self.properties for formula in self.formulas(name)):
            for atom in filter(None, (formula.goal, formula.premise)):
                self.holds(atom, state)

    def is_fair(self, title: str) -> bool:
        """Return whether a fairness declaration covers the steps with this title."""
        return title in self._by_title and title not in self.expiries

    @cached_property
    def has_optional_steps(self) -> bool:
        """Whether the faults can make a fair step optional."""
        withholds = any(not isinstance(fault, Crash) or fault.stays_down for fault in self.system.faults)
        forges = bool(forging_faults(self._model.faults))
        return bool(self.fairness) and (forges or (withholds and self.system.shape.hears))

    def attempts(self, state: State | None) -> Iterator[tuple[Step, Tried | StepFailed]]:
        """Yield the steps of a state. A fair one is optional if it needs a forged or partitioned message."""
        if state is None or not self.has_optional_steps:
            yield from self.system.attempts(state)
            return
        for step, tried in self.system.attempts(state):
            is_optional = self.is_fair(step.title) and not self.system.is_dependable(state, step)
            yield step._replace(is_optional=True) if is_optional else step, tried

    def with_timer(self, state: State, step: Step) -> Step:
        """Return a step that, if it is an expiry, has the tag of its timer as its last argument.

        A timer that is started again changes its tag, so fairness does not make it expire. A failed clock may stand
        still, so its expiries are optional.
        """
        if step.title not in self.expiries:
            return step
        timer = next(running for running in running_timers(self.system, state) if running.expires_in(step))
        return step._replace(arguments=(*step.arguments, timer.tag), is_optional=not timer.keeps_time)

    def conditions(self, step: Step) -> list[Condition]:
        """Return the fairness conditions that taking a step meets. An optional step does not enable them."""
        if step.title in self.expiries:
            return [Condition(_EXPIRY, (step.process, step.name, *step.arguments))]
        declarations = self._by_title.get(step.title, ())
        return [
            Condition(declaration, (step.process, *(self._key(step, name) for name in declaration.per)))
            for declaration in declarations
        ]

    def _key(self, step: Step, name: str) -> Hashable:
        if step.kind is Kind.RECEIVE and step.envelope is not None:
            return step.envelope.source if name == "sender" else step.envelope
        key: Hashable = step.arguments[self._keys_of(step.title).index(name)]
        return key

    def _keys_of(self, title: str) -> tuple[str, ...]:
        """Return the names that `per` may use for a step."""
        cluster, _, name = title.rpartition(".")
        owner = self.system.shape.shapes[cluster] if cluster else self.system.shape
        action = next((method for method in owner.actions if method.name == name), None)
        if action is None:
            return _HANDLER_KEYS if cluster else ()
        return tuple(parameter.name for parameter in action.parameters)

    def _declared_fairness(self) -> Iterator[FairnessDeclaration]:
        for owner, setting in fairness_settings(self._model):
            if not isinstance(setting, tuple) or not all(
                isinstance(declaration, FairnessDeclaration) for declaration in setting
            ):
                raise ModelError(
                    "bad-fairness",
                    f"{owner.__name__}.fairness is not a tuple of WeakFairness and StrongFairness",
                    place=setting.place if isinstance(setting, FairnessDeclaration) else place_of(owner),
                    instead='write fairness: Fairness = (WeakFairness("servers.timeout"),)',
                )
            yield from setting

    def _titles(self, declaration: FairnessDeclaration) -> list[str]:
        """Resolve the names in a declaration to step titles."""
        titles = list(dict.fromkeys(title for name in declaration.steps for title in self._resolve(name, declaration)))
        if len({title.rpartition(".")[0] for title in titles}) > 1:
            raise ModelError(
                "bad-fairness",
                f"{declaration} mixes the steps of a cluster with others",
                place=declaration.place,
                because="fairness applies to each process separately",
                instead="write one declaration for each cluster",
            )
        for title in titles:
            known = self._keys_of(title)
            for name in declaration.per:
                if name not in known:
                    what = f"fairness cannot apply per {name}, because {title} has no such parameter"
                    raise ModelError(
                        "bad-fairness", what, place=declaration.place, instead=suggest_names(name, [*known])
                    )
        return titles

    def _resolve(self, name: str, declaration: FairnessDeclaration) -> list[str]:
        known, clusters = [*self.system.step_names(), "heal"], self.system.shape.classes
        if name in known or name in clusters:
            return [title for title in known if title == name or title.startswith(f"{name}.")]
        qualified = [title for title in known if title.endswith(f".{name}")]
        raise ModelError(
            "unknown-step",
            f"{self._model.__name__} has no action or handler {name}",
            place=declaration.place,
            instead=suggest_names(name, qualified or [*known, *clusters]),
        )

    def _reject_process_declarations(self) -> None:
        for process in self.system.shape.classes.values():
            for name in temporal_declarations(process):
                what = f"{process.__name__}.{name} is a temporal property of a process"
                advice = f"move it to {self._model.__name__}, with a parameter such as p: Ref[{process.__name__}]"
                raise ModelError("process-property", what, place=place_of(getattr(process, name)), instead=advice)
            for owner, setting in fairness_settings(process):
                declared = setting if isinstance(setting, tuple | list) else (setting,)
                for declaration in declared:
                    if isinstance(declaration, FairnessDeclaration):
                        what = f"the process {owner.__name__} declares fairness"
                        advice = f'move it to {self._model.__name__}, and name the cluster: "servers.timeout"'
                        raise ModelError("bad-fairness", what, place=declaration.place, instead=advice)

    def _validate_property(self, name: str, declared: TemporalDeclaration) -> None:
        method, premise = inspect.getattr_static(self._model, name), declared.premise
        if not isinstance(method, FunctionType):
            raise self._signature_error(name, f"the temporal property {name} is not a plain method", "")
        if method_role(method) or name in [other.name for other in properties(self.system.shape)]:
            what = f"{name} is both a temporal property and another property or step"
            raise self._signature_error(name, what, "write one method for each")
        if premise and not isinstance(inspect.getattr_static(self._model, premise, None), FunctionType):
            what = f"the premise of {name}, {premise}, is not a method of {self._model.__name__}"
            raise self._signature_error(name, what, f"define it in the class: def {premise}(self) -> bool")
        if premise and [*hints_of(self._model, premise).values()] not in ([], [*hints_of(self._model, name).values()]):
            what = f"{name} and its premise {premise} have different parameters"
            raise self._signature_error(name, what, "give both the same parameters, or the premise none")

    def _signature_error(self, name: str, what: str, advice: str) -> ModelError:
        method = getattr(self._model, name)
        place = place_of(function_of(method) or method) or place_of(self._model)
        return ModelError("temporal-signature", what, place=place, instead=advice)
