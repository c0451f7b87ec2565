"""Compare the symbolic execution of a function with the concrete IR evaluator."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import z3

from quorate.checker import ir
from quorate.checker.engines.symbolic.code.frame import Effects
from quorate.checker.engines.symbolic.code.statements import run
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas import values as v
from quorate.checker.engines.symbolic.formulas.algebra import equal
from quorate.checker.engines.symbolic.formulas.fresh import VariableFactory
from quorate.checker.engines.symbolic.formulas.lifting import lift
from quorate.checker.engines.symbolic.formulas.logic import Formula, all_of, as_term, conj, neg
from quorate.checker.engines.symbolic.system.symbolic_state import Fields, SymbolicState
from quorate.models.language import ModelError, Ref
from quorate.models.language.decorators import Disabled

from ..ir import evaluator
from .successors import solver_of

Owner = Ref[Any] | None
Plain = Mapping[str, Any]


@dataclass(frozen=True)
class ConcreteRun:
    """A function's result and its owner's fields, or the type of the exception that it raised."""

    raised: type[BaseException] | None
    result: Any = None
    fields: Plain | None = None


def run_concrete(context: EncodingContext, own: Plain, function: str, owner: Owner) -> ConcreteRun:
    """Evaluate a function concretely, in a state where all processes have the same fields."""
    all_members = {ref: dict(own) for ref in context.refs}
    world = evaluator.EvaluatorState(context.program, context.parameters, {} if owner else dict(own), all_members)
    try:
        effects = evaluator.run(world, function, owner, ())
    except (Disabled, AssertionError, ModelError) as error:
        return ConcreteRun(type(error))
    return ConcreteRun(None, effects.result, effects.fields)


@dataclass(frozen=True)
class SymbolicRun:
    """The symbolic execution of a function, with its owner's fields `before` and `after`."""

    context: EncodingContext
    function: ir.Function
    types: Mapping[str, ir.Type]
    before: Fields
    after: Fields
    result: Any
    effects: Effects
    known: list[Formula]

    @staticmethod
    def of(context: EncodingContext, function: str, owner: Owner, own: Plain | None = None) -> SymbolicRun:
        """Execute the function on the field values `own`, or on arbitrary ones if it is None."""
        source, types = VariableFactory(context), _types(context, owner)
        before = {n: source.value(t, n) if own is None else lift(context, t, own[n]) for n, t in types.items()}
        shared, all_members = ({}, dict.fromkeys(context.refs, before)) if owner else (before, {})
        world, effects = SymbolicState(context, shared, all_members).copy_for_write(owner), Effects()
        result = run(world, function, v.SymProcess(world, v.constant(owner)) if owner else world, (), effects)
        after = world.processes[owner] if owner else world.shared
        return SymbolicRun(
            context, context.program.functions[function], types, before, after, result, effects, source.known
        )

    def where(self, own: Plain) -> Formula:
        """Encode that the fields start with these values."""
        return all_of(equal(self.before[name], self._lifted(name, own)) for name in self.types)

    def _lifted(self, name: str, own: Plain) -> Any:
        return lift(self.context, self.types[name], own[name])

    def matches(self, found: ConcreteRun) -> Formula:
        """Encode that the outcome equals `found`."""
        if found.raised is Disabled:
            return conj(neg(self.effects.enabled), neg(self.effects.failed))
        if found.raised is not None:
            return self.effects.failed
        assert found.fields is not None
        returns = self.function.returns
        same = True if isinstance(returns, ir.NoneT) else equal(self.result, lift(self.context, returns, found.result))
        fields = (equal(self.after[name], self._lifted(name, found.fields)) for name in self.types)
        return conj(self.effects.enabled, neg(self.effects.failed), same, *fields)

    def require(self, own: Plain, found: ConcreteRun) -> None:
        """Assert that `found` is the only possible outcome for these field values."""
        assumed = solver_of(*self.known, *self.effects.defined, self.where(own))
        assert assumed.check() == z3.sat
        assumed.add(as_term(neg(self.matches(found))))
        assert assumed.check() == z3.unsat, (found, self.function.name)


def _types(context: EncodingContext, owner: Owner) -> dict[str, ir.Type]:
    fields = context.class_of(owner).fields if owner else context.program.shared
    return {field.name: field.type for field in fields}


def run_symbolic(context: EncodingContext, function: str, owner: Owner, own: Plain | None = None) -> SymbolicRun | None:
    """Execute a function symbolically, or return None if it cannot be encoded."""
    try:
        return SymbolicRun.of(context, function, owner, own)
    except ModelError as error:
        if error.code == "no-symbolic-meaning" and error.place:
            return None
        raise
