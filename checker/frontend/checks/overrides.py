"""Warn when a candidate change alters the properties that it is checked against."""

from __future__ import annotations

from collections.abc import Iterator
from types import FunctionType

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.errors import place_of
from ....models.language.hints import own_attributes
from ....models.language.memo import once_per_check
from ....models.language.protocol import cluster_classes
from ....models.language.recovery import goal_functions, recovery_goals
from ... import ir
from ...ir.callgraph import direct_callees, reachable_functions
from ...semantics.lineage import baselines, is_bundled_class


@once_per_check
def specification_warnings(program: ir.Program) -> tuple[Diagnostic, ...]:
    """Return a warning for dropped properties, and for each override of a property or of a helper of one."""
    bases = baselines(program.cls)
    warnings = (warning for warn in (_warn_dropped, _warn_overridden, _warn_goals) for warning in warn(program, bases))
    return tuple(dict.fromkeys(warnings)) if bases else ()


def _warn_goals(program: ir.Program, bases: list[type[Protocol]]) -> Iterator[Diagnostic]:
    original = {cls for base in bases for cls in base.__mro__}
    own = [cls for cls in program.cls.__mro__ if cls not in original and not is_bundled_class(cls)]
    for goal in (goal for base in bases for goal in recovery_goals(base)):
        for name in dict.fromkeys(function.__name__ for base in bases for function in goal_functions(goal, base)):
            for cls in own:
                if name in vars(cls) and any(hasattr(base, name) for base in bases):
                    place = place_of(vars(cls)[name])
                    method = f"{cls.__name__}.{name}"
                    text = f"{method} changes the meaning of the recovery goal {goal.name}, at {place}"
                    yield Diagnostic(text, Code.CHANGED_PROPERTY, method, place)


def _warn_dropped(program: ir.Program, bases: list[type[Protocol]]) -> Iterator[Diagnostic]:
    checked = {*program.cls.invariants, *program.cls.step_invariants}
    for base in bases:
        if names := [
            invariant.__name__ for invariant in (*base.invariants, *base.step_invariants) if invariant not in checked
        ]:
            text = f"{program.name} drops or replaces these properties of {base.__name__}: {', '.join(names)}"
            yield Diagnostic(text, Code.CHANGED_PROPERTY, ",".join(names), program.place)


def _warn_overridden(program: ir.Program, bases: list[type[Protocol]]) -> Iterator[Diagnostic]:
    original = {cls for base in bases for owner in (base, *cluster_classes(base).values()) for cls in owner.__mro__}
    own = dict(_own_methods(program, original))
    # A helper that inherited steps call, such as a quorum rule, is protocol logic and meant to be overridden.
    steps = [reached for reached in reachable_functions(program, *program.steps) if reached.name not in own]
    logic = {name for step in steps for name in direct_callees(*step.body)}
    overrides = {name: label for name, label in own.items() if label and name not in logic}
    if not overrides:
        return
    predicates = (*program.properties, *program.assumptions, *program.temporal)
    roots = {p.name: (p.function, p.witness or p.function) for p in predicates}
    roots |= {name.rpartition(".")[2]: (name, name) for name in (*program.constraints, *program.histories)}
    uses = {root: {reached.name for reached in reachable_functions(program, *names)} for root, names in roots.items()}
    for name, label in overrides.items():
        function = program.functions[name]
        affected = [root for root, used in uses.items() if name in used]
        extends_history = name in program.histories and any(
            f"{name}@" in callee for callee in direct_callees(*function.body)
        )
        if affected and not extends_history:
            text = f"{label}, which changes the meaning of {', '.join(affected)}, at {function.place}"
            yield Diagnostic(text, Code.CHANGED_PROPERTY, label.partition(" ")[0], function.place)


def _own_methods(program: ir.Program, original: set[type]) -> Iterator[tuple[str, str]]:
    """Yield the IR name of each method of the candidate change, and a description if it is an override."""
    for cls in (program.cls, *cluster_classes(program.cls).values()):
        for name in sorted({name for base in cls.__mro__ for name in own_attributes(base)}):
            owners = [base for base in cls.__mro__ if name in vars(base)]
            method = vars(owners[0])[name]
            if isinstance(method, FunctionType) and owners[0] not in original and not is_bundled_class(owners[0]):
                base = next((owner for owner in owners if owner in original), None)
                label = f"{owners[0].__name__}.{name} overrides {base.__name__}.{name}" if base else ""
                compiled = f"{cls.__name__}.{method.__name__}"
                yield from (
                    (function_name, label)
                    for function_name in program.functions
                    if function_name.partition("[")[0] == compiled
                )
