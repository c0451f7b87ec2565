"""Construction of a checking problem: the transition system, the properties and the symmetry."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ...models.language import ModelError, Protocol
from ...models.language.diagnostics import Code, Diagnostic
from ...models.language.errors import suggest_names
from ...models.language.memo import unchanging_models
from ...models.language.never import NeverInvariant
from ...models.language.protocol import as_instance_of, reject_assignments, with_never
from ...models.language.recovery import recovery_goals
from ...models.language.temporal import temporal_declarations
from ..core import Problem, Symmetry, TracePrefix, symmetry_of
from ..frontend import compile_model
from ..frontend.checks.caveats import model_caveats
from ..ir import Assert, Program, walk
from ..semantics import PropertyEvaluator, System
from ..semantics.properties import properties


class CompiledProblem(NamedTuple):
    """A compiled protocol, the problem to check, and compile-time warnings."""

    program: Program
    problem: Problem
    warnings: tuple[Diagnostic, ...]


@unchanging_models()
def compile_problem(
    protocol: Protocol,
    names: Iterable[str] | None,
    *,
    deadlock: bool = False,
    symmetry: bool = False,
    without: Iterable[str] = (),
    begin: TracePrefix | None = None,
    needs_no_property: bool = False,
) -> CompiledProblem:
    """Compile a protocol for checking the named properties, by default all except lemmas.

    Raises: `ModelError` if the model is invalid, or as `build_problem`.
    """
    program = compile_model(protocol)
    compiled = build_problem(
        program,
        protocol,
        names,
        deadlock=deadlock,
        symmetry=symmetry,
        without=without,
        begin=begin,
        temporal=needs_no_property,
    )
    if not symmetry:
        return compiled
    notices = _symmetry_warnings(compiled.program, compiled.problem.symmetry)
    return compiled._replace(warnings=(*compiled.warnings, *notices))


def add_never_property(
    protocol: Protocol, names: Iterable[str] | None, never: str | None
) -> tuple[Protocol, tuple[str, ...] | None]:
    """Add the `never` expression as a property, and return the new protocol and the names to check.

    It is checked alone if `names` is None. Raises: `ModelError` if the expression is invalid.
    """
    known = None if names is None else tuple(names)
    if never is None:
        return protocol, known
    reject_assignments(protocol)
    condition = NeverInvariant.parse(never)
    return as_instance_of(with_never(type(protocol), condition), protocol), (str(condition), *(known or ()))


@unchanging_models()
def build_problem(
    program: Program,
    protocol: Protocol,
    names: Iterable[str] | None,
    *,
    deadlock: bool = False,
    symmetry: bool = False,
    without: Iterable[str] = (),
    begin: TracePrefix | None = None,
    temporal: bool = False,
) -> CompiledProblem:
    """Build a problem from an existing program, which does not depend on parameter values.

    `without` names steps to disable. `begin` is a trace whose last state replaces the initial states. `temporal`
    states that the caller checks temporal properties, so that `names` may be empty.

    Raises: `ModelError` if a name is unknown; if there is no property, assertion or deadlock to check; if `deadlock` is
    combined with `without`; or if the protocol cannot replay `begin`.
    """
    warnings = tuple(model_caveats(program))
    beginning = None
    first = None
    if begin:
        beginning = begin.on(protocol)
        first = beginning.state
    system = disable_steps(System(protocol, first=first), tuple(dict.fromkeys(without)), deadlock)
    evaluator = PropertyEvaluator(system, None if names is None else validate_names(system, list(names)))
    if not (evaluator.properties or deadlock or temporal or has_safety_properties(program, ())):
        raise _no_property_error(program)
    group = symmetry_of(system, program.asymmetric, symmetry)
    if beginning and beginning.warning:
        warnings = (Diagnostic(beginning.warning, Code.CHANGED_START_STATE), *warnings)
    return CompiledProblem(program, Problem(system, evaluator, group, beginning=beginning), warnings)


def has_safety_properties(program: Program, names: tuple[str, ...] | None) -> bool:
    """Return whether there is a selected property, or an assertion, to check."""
    selected = (*program.invariants, *program.step_invariants) if names is None else names
    return bool(selected) or any(isinstance(node, Assert) for node in walk(*program.functions.values()))


def disable_steps(system: System, without: tuple[str, ...], deadlock: bool) -> System:
    """Return the system without these steps. Raises: `ModelError` for an unknown one, or with `deadlock`."""
    known = system.titles()
    for name in without:
        if name not in known:
            model = type(system.protocol).__name__
            raise ModelError("unknown-step", f"{model} has no step {name}", instead=suggest_names(name, list(known)))
    if without and deadlock:
        raise ModelError(
            "deadlock-without",
            f"cannot check for deadlocks without {' and '.join(without)}",
            because="a state in which only such a step is enabled would be reported as a deadlock",
            instead="remove either --without or --deadlock",
        )
    return System(system.protocol, without, system.first) if without else system


def validate_names(system: System, names: list[str]) -> list[str]:
    """Return the names of safety properties unchanged. Raises: `ModelError` for any other name."""
    known = [p.name for p in properties(system.shape)]
    temporal = temporal_declarations(type(system.protocol))
    for name in names:
        if name in temporal:
            what = f"{name} is a temporal property, which needs the whole state graph"
            raise ModelError("temporal-property", what, instead=f"run quorate check with --property {name}")
        if name not in known:
            what = f"{type(system.protocol).__name__} has no property {name}"
            raise ModelError("unknown-property", what, instead=suggest_names(name, [*known, *temporal]))
    return names


def _no_property_error(program: Program) -> ModelError:
    if goals := [goal.name for goal in recovery_goals(program.cls)]:
        return ModelError(
            "no-property",
            f"{program.name} has no property to check except the recovery goal {goals[0]}",
            place=program.place,
            because="this command leaves recovery goals out, so it would pass vacuously",
            instead="run quorate check with --recovery (in Python, recovery=True), or add an @invariant",
        )
    lemmas = [lemma.name for lemma in program.lemmas]
    named = f"name a lemma, --property {lemmas[0]}, or " if lemmas else ""
    return ModelError(
        "no-property",
        f"{program.name} has no property to check",
        place=program.place,
        because="the check would pass vacuously",
        instead=f"{named}write one: a method marked @invariant, def agreement(self) -> bool; or check --deadlock",
    )


def _symmetry_warnings(program: Program, group: Symmetry) -> list[Diagnostic]:
    """Return a warning for each type that symmetry reduction has to skip."""
    warnings = [
        Diagnostic(
            f"symmetry over {off.name} is off: {off.why}, at {off.place}{off.remedy}",
            Code.SYMMETRY_OFF,
            off.name,
            off.place,
        )
        for off in program.notices
    ]
    for name in group.dropped:
        text = f"symmetry over {name} is off: it has too many members to try every permutation"
        warnings.append(Diagnostic(text, Code.SYMMETRY_OFF, name))
    return warnings
