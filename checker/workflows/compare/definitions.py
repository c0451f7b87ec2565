"""Find the changes that transitions do not show: properties, assumptions, constraints, assertions and storage classes.

Definitions are compared in the IR, where constants are already evaluated. Comments, source positions and the names of
locals and helpers do not count. The comparison is syntactic, so an equivalent rewrite is reported as a change.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from types import CodeType
from typing import Literal, NamedTuple

from ....models.language import Process, Protocol
from ....models.language.enums import enum_members
from ....models.language.recovery import goal_functions, recovery_goals
from ....models.language.temporal import fairness_settings, temporal_declarations
from ....models.semantics.timers.timing import ASSUMPTION
from ... import ir
from ...ir.callgraph import reachable_functions
from ...ir.frozen import Frozen
from .encoding import encode_value

_DEFINED_BY_TYPE = (ir.Members, ir.Sent, ir.UnderWay, ir.MakeRecord, ir.Nth)
"""Expressions whose operand is a class. Other types are inferred, and change when a record gains a field."""


class DefinitionChange(NamedTuple):
    """A definition that was added, removed or changed, with the changed helpers that it calls."""

    kind: str
    name: str
    change: Literal["added", "removed", "changed"]
    helpers: tuple[str, ...] = ()


class _Definition(NamedTuple):
    content: Hashable
    functions: tuple[str, ...] = ()


class Definitions:
    """The definitions of one version, in a normal form that is comparable across versions."""

    def __init__(self, program: ir.Program, parameters: Mapping[str, object]) -> None:
        self._program = program
        self._parameters = parameters
        self._functions: dict[str, Hashable] = {}
        self._definitions = dict(self._collect())

    def changes_since(self, base: Definitions) -> Iterator[DefinitionChange]:
        """Yield the differences from the base version."""
        for key in {**base._definitions, **self._definitions}:
            old, new = base._definitions.get(key), self._definitions.get(key)
            if old and new and old.content != new.content:
                known = base._helpers(old)
                helpers = {name for name, body in self._helpers(new) if (name, body) not in known}
                yield DefinitionChange(*key, "changed", tuple(sorted(helpers - {key[1]})))
            elif not (old and new) and key[0] != "storage":  # The state comparison reports one-sided fields.
                yield DefinitionChange(*key, "removed" if old else "added")

    def has_equal_in(self, other: Definitions, kind: str, name: str) -> bool:
        """Return whether another version has one of these definitions, under a name that this version lacks."""
        own = self._definitions[kind, name]
        for key, definition in other._definitions.items():
            if key[0] == kind and key not in self._definitions and own.content and definition.content == own.content:
                return True
        return False

    def _collect(self) -> Iterator[tuple[tuple[str, str], _Definition]]:
        program = self._program
        kinds = {
            "property": (*program.invariants, *program.step_invariants),
            "lemma": program.lemmas,
            "assumption": tuple(assumption for assumption in program.assumptions if assumption.name != ASSUMPTION),
        }
        if program.timing:
            yield ("assumption", program.timing.describe(self._parameters)), _Definition(())
        for kind, properties in kinds.items():
            for compiled in properties:
                names = (compiled.function, compiled.witness) if compiled.witness else (compiled.function,)
                yield (kind, compiled.name), _Definition((compiled.between_crashes, *map(self._function, names)), names)
        predicates = {formula.name: formula.function for formula in program.temporal}
        for name, declared in temporal_declarations(program.cls).items():
            parts = tuple(predicates[part] for part in (name, declared.premise) if part in predicates)
            yield ("property", name), _Definition((declared.operator, *map(self._function, parts)), parts)
        for _, conditions in fairness_settings(program.cls):
            listed = conditions if isinstance(conditions, tuple) else (conditions,)
            for condition in listed:
                yield ("assumption", str(condition)), _Definition(())
        for name in (*program.constraints, *program.rules):
            yield ("constraint", _source_name(name)), _Definition(self._function(name), (name,))
        for goal in recovery_goals(program.cls):
            settings = goal.headroom, goal.probe, goal.down, goal.reliable
            code = tuple(
                _normalise_code(predicate.__code__, predicate.__doc__)
                for predicate in goal_functions(goal, program.cls)
            )
            yield ("recovery goal", goal.name), _Definition((settings, code))
        assertions: dict[str, set[Hashable]] = {}
        for function in reachable_functions(program, *program.steps, *program.histories):
            if any(isinstance(node, ir.Assert) for node in ir.walk(function)):
                # The whole function counts: locals, branches and early returns all decide what is asserted.
                assertions.setdefault(_source_name(function.name), set()).add(self._function(function.name))
        yield from (
            (("assertion", name), _Definition(frozenset(definitions))) for name, definitions in assertions.items()
        )
        fields = {process.type: process.fields for process in program.processes}
        for cluster in program.clusters:
            for field in fields[cluster.process]:
                yield ("storage", f"{cluster.name}.{field.name}"), _Definition(field.keeping)

    def _helpers(self, definition: _Definition) -> set[tuple[str, Hashable]]:
        functions = reachable_functions(self._program, *definition.functions)
        return {(_source_name(function.name), self._function(function.name)) for function in functions}

    def _function(self, name: str) -> Hashable:
        if name not in self._functions:
            function = self._program.functions[name]
            self._functions[name] = self._normalise((function.parameters, function.body), {})
        return self._functions[name]

    def _normalise(self, value: object, locals_: dict[str, int]) -> Hashable:
        match value:
            case tuple():
                return tuple(self._normalise(item, locals_) for item in value)
            case ir.Local() | ir.ToLocal() | ir.Variable() | ir.Pattern(items=()):
                return "local", locals_.setdefault(value.name, len(locals_))
            case ir.Literal():
                return "constant", encode_value(value.value)
            case ir.Parameter():
                return "parameter", value.name, encode_value(self._parameters[value.name])
            case ir.Assert():
                return "assert", self._normalise(value.condition, locals_)
            case ir.Call():
                operands = self._normalise((value.owner, value.arguments), locals_)
                # The result of a procedure cannot be read, and its effects are compared as transitions.
                return operands, *(() if isinstance(value.type, ir.NoneT) else map(self._function, value.functions))
            case ir.Domain():
                return "domain", self._normalise(value.type, locals_)
            case ir.EnumT():
                return tuple(member.name for member in enum_members(value.cls))
            case Frozen():
                parts = [vars(value)[name] for name in value.__match_args__ if name not in ("place", "type")]
                if isinstance(value, _DEFINED_BY_TYPE):
                    parts.append(value.type if isinstance(value, ir.Members) else str(value.type))
                return type(value).__name__, self._normalise(tuple(parts), locals_)
            case type() if issubclass(value, Process | Protocol):
                return tuple(
                    cluster.name for cluster in self._program.clusters if issubclass(cluster.process.classes[0], value)
                )
            case type():
                return value.__name__
        return repr(value)


def _normalise_code(code: CodeType, docstring: str | None = None) -> Hashable:
    """Return the bytecode of a function that has no IR, without its positions, docstring and local names."""
    constants = (
        _normalise_code(constant) if isinstance(constant, CodeType) else constant for constant in code.co_consts
    )
    return code.co_code, code.co_names, tuple(None if constant == docstring else constant for constant in constants)


def _source_name(function: str) -> str:
    """Strip the class and the specialisation from the name of an IR function."""
    return function.partition("[")[0].partition("@")[0].rpartition(".")[2]
