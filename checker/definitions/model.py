"""The definitions of one version of a model.

A property is all that decides it: its code, helpers and constants, the settings of its declaration, and the writes of
the ghost fields that it reads. Digests tell whether any of that has changed, but not whether it says less.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import fields
from functools import cached_property, partial
from types import FunctionType

from ...models.language import Crash, Protocol
from ...models.language.decorators import CostRole, MethodRole, has_cost_role, methods_with_role
from ...models.language.external import is_external
from ...models.language.fields import StorageClass
from ...models.language.hints import own_attributes
from ...models.language.recovery import RecoveryGoal, RecoveryRole, recovery_goals, recovery_roles
from ...models.language.sources import nested_code
from ...models.language.temporal import FairnessDeclaration, fairness_settings, temporal_declarations
from ..frontend import compile_model
from ..semantics.properties import Property, properties
from ..semantics.shape import Shape
from ..semantics.timers.timing import ASSUMPTION
from .compiled import ValueEncoder
from .declarations import list_choices, list_declarations, list_fields, list_stored_classes
from .interpreted import STEP_ROLES, Members, SourceEncoder, function_name, has_assertion, is_in_language
from .meanings import list_meanings
from .monitors import CompiledCode, constant_part
from .parts import MARKS, Definition, Part, Role, make_form, make_name, most_names_first, split_name

_PREDICATES = (MethodRole.INVARIANT, MethodRole.STEP_INVARIANT, MethodRole.LEMMA)

Key = tuple[str, str]
"""The kind and the name of a definition."""


class Definitions:
    """The properties, assertions and premises of a protocol instance. Raises: `ModelError` if it is invalid.

    A witness decides only whether a pass has a warning, so a definition that `is_stored` in a trace leaves it out. It
    also lacks the declarations and callers of code that is not compiled, since `SCHEME` fixes its parts.
    """

    def __init__(self, protocol: Protocol, *, is_stored: bool = False) -> None:
        self._model, self._is_stored = type(protocol), is_stored
        self.program = None if is_external(protocol) else compile_model(protocol)
        self.shape = Shape(protocol)
        self._members = Members(self._model, list_stored_classes(self.shape))
        self.compiled = None if self.program is None else CompiledCode(self.program, protocol.parameters)
        self._encoded: dict[FunctionType, tuple[str, SourceEncoder]] = {}
        self._builders = dict(self._list_builders())
        self._built: dict[Key, Definition] = {}

    @property
    def keys(self) -> list[Key]:
        """The kind and the name of each definition."""
        return list(self._builders)

    def get(self, key: Key) -> Definition:
        """Return a definition. One that the model lacks has no parts."""
        if key not in self._built:
            self._built[key] = self.define(self._builders[key]() if key in self._builders else ())
        return self._built[key]

    def define(self, parts: Iterable[Part]) -> Definition:
        """Return the definition that consists of some parts of this model."""
        ordered = most_names_first(parts)
        return Definition(ordered, self.outline.known.union(*(part.names for part in ordered)))

    def list_assertions_of(self, step: str) -> tuple[Part, ...]:
        """Return the parts of the assertions that can fail in a step."""
        return most_names_first(self.compiled.define_assertions_of(step) if self.compiled else ())

    def list_steps(self) -> tuple[Part, ...]:
        """Return a part for each action and handler, with a digest of its code."""
        return tuple(self.compiled.list_steps() if self.compiled else ())

    @cached_property
    def outline(self) -> Definition:
        """The code and the declarations of the whole model, as evidence of renames."""
        code = most_names_first(self.compiled.list_outline() if self.compiled else ())
        parts = (*code, *list_declarations(self.shape))
        known = {name for part in parts for name in part.names} | self._members.list_names()
        if self.compiled:
            known.update(self.compiled.list_names())
        return Definition(parts, frozenset(known))

    @cached_property
    def storage(self) -> dict[str, StorageClass]:
        """The storage class of each field, by its name."""
        storage = {make_name("field", name): declared.keeping for name, declared in self._model._declared.items()}
        for cluster, process in self.shape.shapes.items():
            for field, keeping in zip(process.fields, process.keeping, strict=True):
                storage[make_name("field", cluster, field.name)] = keeping
        return storage

    def _list_builders(self) -> Iterator[tuple[Key, Callable[[], Iterable[Part]]]]:
        model = self._model
        for declared in properties(self.shape):
            yield ("lemma" if declared.lemma else "property", declared.name), partial(self._property, declared)
        for name in temporal_declarations(model):
            yield ("property", name), partial(self._temporal, name)
        for goal in recovery_goals(model):
            yield ("recovery goal", goal.name), partial(self._goal, goal)
        if self.compiled:
            for name in self.compiled.list_asserting():
                yield ("assertion", name), partial(self.compiled.define_assertions, name)
        else:
            asserting = [method for _, method in self._list_methods() if has_assertion(method)]
            asserting += [step for step in self._list_step_methods() if any(map(has_assertion, self._reach(step)))]
            asserting = list(dict.fromkeys(asserting))
            for name in dict.fromkeys(method.__name__ for method in asserting):
                own = [method for method in asserting if method.__name__ == name]
                yield ("assertion", name), partial(self.list_interpreted, own)
        if timing := self.shape.timing:
            yield ("assumption", timing.describe(self.shape.protocol.parameters)), tuple
        for _, conditions in fairness_settings(model):
            for condition in conditions if isinstance(conditions, tuple) else (conditions,):
                yield ("assumption", str(condition)), partial(self._fairness, condition)
        premises = {
            "assumption": [name for name in self.shape.assumptions if name != ASSUMPTION],
            "constraint": [*self.shape.constraints, *methods_with_role(model, MethodRole.FITS)],
        }
        for kind, names in premises.items():
            for name in names:
                yield (kind, name), partial(self._predicates, kind, [name])
        for fault in model.faults:
            if isinstance(fault, Crash) and fault.condition:
                key = "fault condition", f"{fault.condition} of {fault.title}"
                yield key, partial(self._predicates, fault.title, [fault.condition])

    def _property(self, declared: Property) -> Iterator[Part]:
        settings = declared.on_step, declared.between_crashes, declared.is_rule
        yield Part(Role.OWN, "", make_form(settings))
        functions = [declared.function]
        if declared.witness and not self._is_stored:
            yield Part(Role.OWN, "", make_form(["required", declared.required]))
            functions.append(declared.witness)
        if not self.compiled:
            yield from self.list_interpreted(functions)
            return
        compiled = next(item for item in self.compiled.program.properties if item.name == declared.name)
        witnesses = [compiled.witness] if compiled.witness and not self._is_stored else []
        yield from self.compiled.define([[compiled.function]], witnesses)

    def _temporal(self, name: str) -> Iterator[Part]:
        declared = temporal_declarations(self._model)[name]
        return self._predicates(declared.operator.value, [name, *filter(None, [declared.premise])])

    def _predicates(self, setting: str, methods: Sequence[str]) -> Iterator[Part]:
        """Yield the parts of a definition that consists of methods of the protocol."""
        yield Part(Role.OWN, "", make_form(setting))
        if self.compiled:
            yield from self.compiled.define(self.compiled.find_predicates(methods))
        else:
            yield from self.list_interpreted([getattr(self._model, name) for name in methods])

    def _goal(self, goal: RecoveryGoal) -> Iterator[Part]:
        functions = []
        for setting in fields(goal):
            value, encoder = getattr(goal, setting.name), ValueEncoder()
            if callable(value):
                functions.append(value)
                value = len(functions)
            elif setting.name == "headroom":
                value = [encoder.refer(make_name("parameter", bound)) for bound in value]
            if setting.name != "name" and value != setting.default:
                yield Part(Role.OWN, "", encoder.finish(setting.name, value))
        yield from self.list_interpreted(functions)
        for cluster, method in list_choices(self.shape):
            cls = self.shape.classes.get(cluster, self._model)
            role = recovery_roles(cls).get(method.name)
            marks = [role.name] if role and role is not RecoveryRole.RETRANSMISSION else []
            marks += [
                cost.name for cost in (CostRole.REQUEST, CostRole.FAILURE) if has_cost_role(cls, method.name, cost)
            ]
            yield Part(Role.SETTING, make_name("step", cluster, method.name), MARKS, "+".join(marks))

    def _fairness(self, condition: FairnessDeclaration) -> Iterator[Part]:
        steps = [
            make_name("parameter" if step in self.shape.classes else "step", *step.split("."))
            for step in condition.steps
        ]
        yield Part(Role.OWN, "", make_form([condition.strong, condition.per], *steps))

    def list_interpreted(self, roots: Sequence[object]) -> Iterator[Part]:
        """Yield the parts of Python functions and of all that they may use."""
        functions = [root for root in roots if isinstance(root, FunctionType)]
        count, parts, attributes = len(functions), [], set[str]()
        for number, function in enumerate(functions):  # grows while it is read
            form, encoder = self._encode(function)
            role = Role.OWN
            if number < count:
                parts.append(Part(Role.OWN, "", f"{number} {form}"))
            else:
                role = self.compiled.role_of_method(function.__name__) if self.compiled else Role.OWN
                parts.append(Part(role, "", make_form("function", function_name(function)), form))
            if not self._is_stored:
                parts += [Part(role, "", make_form("type"), listed) for listed in encoder.list_types()]
            attributes.update(encoder.attributes)
            callees = encoder.callees if self.compiled else [*encoder.callees, *self._list_writers(attributes)]
            functions += [callee for callee in dict.fromkeys(callees) if callee not in functions[count:]]
        yield from parts
        if not self._is_stored:
            classes = [cls for function in functions for cls in self._encode(function)[1].classes]
            yield from list_meanings(self.shape, attributes, classes)
        for name, value in self.shape.protocol.parameters.items():
            if name in attributes:
                role = self.compiled.role_of(make_name("parameter", name)) if self.compiled else Role.OWN
                yield constant_part(role, name, value)
        if self.compiled:
            read = [name for name in self.storage if split_name(name)[1][-1] in attributes]
            yield from self.compiled.list_monitors(read)
        elif not self._is_stored:
            yield from self._list_settings(functions, attributes)

    def _encode(self, function: FunctionType) -> tuple[str, SourceEncoder]:
        if function not in self._encoded:
            encoder = SourceEncoder(function, self._members)
            self._encoded[function] = encoder.form(), encoder
        return self._encoded[function]

    def _reach(self, root: FunctionType) -> list[FunctionType]:
        """Return a function and all that it may call."""
        functions = [root]
        for function in functions:  # grows while it is read
            functions += [each for each in dict.fromkeys(self._encode(function)[1].callees) if each not in functions]
        return functions

    def _list_settings(self, functions: Sequence[FunctionType], attributes: set[str]) -> Iterator[Part]:
        """Yield the decorators that make some functions run, and the defaults of the fields that they mention."""
        for cls, method in self._list_methods():
            if method in functions:
                roles = [role.name for role in STEP_ROLES if method.__name__ in methods_with_role(cls, role)]
                subject = make_form("roles", function_name(method))
                yield Part(Role.SETTING, "", subject, "+".join(roles))
        for cluster, field, default in list_fields(self.shape):
            if field.name in attributes:
                subject, encoder = make_form("default", make_name("field", cluster, field.name)), ValueEncoder()
                yield Part(Role.SETTING, "", subject, encoder.finish(encoder.value(default)))

    def _list_writers(self, attributes: set[str]) -> Iterator[FunctionType]:
        """Yield the methods that mention one of these ghost fields. Without an IR, each counts as a whole.

        So does a step that leaves the write to a helper, since it decides whether that runs.
        """
        ghosts = {split_name(name)[1][-1] for name, keeping in self.storage.items() if keeping is StorageClass.GHOST}
        for cls, method in self._list_methods():
            predicates = [name for role in _PREDICATES for name in methods_with_role(cls, role)]
            mentioned = {word for code in nested_code(method.__code__) for word in code.co_names}
            if method.__name__ not in predicates and mentioned & ghosts & attributes:
                yield method
        for step in () if self._is_stored else self._list_step_methods():
            mentioned = {name for function in self._reach(step) for name in self._encode(function)[1].attributes}
            if mentioned & ghosts & attributes:
                yield step

    def _list_step_methods(self) -> Iterator[FunctionType]:
        for cls, method in self._list_methods():
            if self._members.is_step(cls, method.__name__):
                yield method

    def _list_methods(self) -> Iterator[tuple[type, FunctionType]]:
        """Yield the methods of the protocol and its processes, except those of the language."""
        for cls in (self._model, *self.shape.classes.values()):
            for name in sorted({name for base in cls.__mro__ for name in own_attributes(base)}):
                method = getattr(cls, name, None)
                if isinstance(method, FunctionType) and not is_in_language(method):
                    yield cls, method
