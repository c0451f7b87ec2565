"""Take one version of a step from a symbolic state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from .....models.language import Place, Ref
from .... import ir
from ....engines.symbolic.code.domain_checks import check_domain
from ....engines.symbolic.code.frame import Effects, SymbolicFrame
from ....engines.symbolic.code.statements import EXPRESSIONS, STATEMENTS
from ....engines.symbolic.formulas import values as v
from ....engines.symbolic.formulas.logic import Formula, any_of, conj, disj, neg
from ....engines.symbolic.formulas.values import Value
from ....engines.symbolic.system.symbolic_state import Fields, SymbolicState
from .transplant import Undecided


class Outcome:
    """The result of some functions that run in turn. An `is_initial` step may assign the fields of every process.

    If it `skips_assertions`, it shows what the step would do after one that fails.

    Attributes:
        obstacles: Each guard and bound with the condition that it is the first to stop the step.
        unsent: For each send, the condition that a crash within the step may hold it back.
    """

    def __init__(
        self, before: SymbolicState, ref: Ref[Any] | None, *, is_initial: bool = False, skips_assertions: bool = False
    ) -> None:
        self._before, self._ref, self._skips_assertions = before, ref, skips_assertions
        self.state, initialised = before.copy_for_initial() if is_initial else (before.copy_for_write(ref), ())
        self.effects = Effects(initialised=initialised)
        self.obstacles: list[tuple[Place | str, Formula]] = []
        self.unsent: dict[int, Formula] = {}

    @property
    def is_taken(self) -> Formula:
        """The condition that the step is enabled, stays within the bounds and does not fail."""
        return conj(self.effects.enabled, neg(self.effects.failed))

    @property
    def fails(self) -> Formula:
        """The condition that it raises an error or fails an assertion."""
        return self.effects.failed

    def take(self, functions: Sequence[ir.Function], arguments: Sequence[Value]) -> Outcome:
        """Run the functions, and check the fields that they have assigned. Raises: `Undecided`."""
        for function in functions:
            self.call(function, arguments)
        for (ref, declared, fields), (_, _, old) in zip(
            list_owners(self.state), list_owners(self._before), strict=True
        ):
            for field in declared if ref == self._ref or self.effects.initialised else ():
                if field.name in fields and fields[field.name] is not old[field.name]:
                    self.check(field.name, True, field.type, fields[field.name])
        return self

    def call(self, function: ir.Function, arguments: Sequence[Value]) -> Value:
        """Run one function with as many arguments as it takes, and return its result."""
        state, ref = self.state, self._ref
        owner = state if ref is None else v.SymProcess(state, v.constant(ref))
        fields = state.shared if ref is None else state.processes[ref]
        statements = {**STATEMENTS, ir.Require: self._require, ir.Interrupt: self._interrupt}
        if self._skips_assertions:
            statements[ir.Assert] = lambda frame, statement: None
        frame = SymbolicFrame(EXPRESSIONS, statements, state, owner, self.effects, fields)
        result = frame.call(function.name, owner, arguments[: len(function.parameters)])
        if self.effects.weakened:
            raise Undecided("a guard has no encoding without bounds")
        return result

    def check(self, label: str, is_stored: Formula, type_: ir.Type, value: Value) -> None:
        """Prune or fail the step if a value that it stores is outside its type."""
        checks, effects = check_domain(self.state.context, type_, value), self.effects
        effects.failed = disj(effects.failed, conj(effects.enabled, is_stored, checks.failed))
        self.obstacles.append((label, conj(effects.enabled, is_stored, checks.cut)))
        effects.enabled = conj(effects.enabled, neg(conj(is_stored, checks.cut)))

    def _require(self, f: SymbolicFrame, statement: ir.Require) -> None:
        was_enabled = f.effects.enabled
        STATEMENTS[ir.Require](f, statement)
        self.obstacles.append((statement.place, conj(was_enabled, neg(f.effects.enabled))))

    def _interrupt(self, f: SymbolicFrame, statement: ir.Interrupt) -> None:
        """Note which sends may be lost. The engine would choose among them, differently for each version."""
        for number in range(len(f.effects.sends)):
            self.unsent[number] = neg(any_of(path for path, count in f.effects.synced if number < count))


class Owner(NamedTuple):
    """A process, or None for the protocol, with its declarations and those of its fields that a state has."""

    ref: Ref[Any] | None
    declared: Sequence[ir.Field]
    fields: Fields


def list_owners(state: SymbolicState) -> Iterator[Owner]:
    """Yield the protocol and each process."""
    yield Owner(None, state.context.program.shared, state.shared)
    for ref, fields in state.processes.items():
        yield Owner(ref, state.context.class_of(ref).fields, fields)
