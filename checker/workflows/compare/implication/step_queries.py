"""The question whether the candidate can match each way in which the base takes a step.

The base's arguments are arbitrary. Those that only the candidate has are enumerated, since one choice must match.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from itertools import product
from typing import Any, NamedTuple

from .....models.language import Place, Ref
from .....models.language.fields import StorageClass
from .... import ir
from ....engines.symbolic.context import EncodingContext
from ....engines.symbolic.formulas import values as v
from ....engines.symbolic.formulas.algebra import int_less
from ....engines.symbolic.formulas.lifting import lift
from ....engines.symbolic.formulas.logic import Formula, all_of, any_of, conj, disj, implies, neg
from ....engines.symbolic.formulas.values import Value
from ....engines.symbolic.system.states import default
from ....engines.symbolic.system.symbolic_state import SymbolicState
from ..narrowing import describe_difference
from ..steps.edits import Aspect, StepKind
from .outcomes import Outcome, list_owners
from .queries import Decode, Difference, FieldKey, Flags, Inputs, Query, list_actors, list_differences
from .sends import Network, check_messages, list_network_differences, uses_network
from .transplant import Undecided

MAX_CHOICES = 256
"""The most combinations of new arguments."""

Cause = tuple[Place | Difference | str, Formula]
"""A guard, a field or words, with the condition that this is why the versions differ."""


class StepCode(NamedTuple):
    """The functions of one version. If they have sync points, `counter` returns their number."""

    functions: tuple[ir.Function, ...]
    counter: ir.Function | None = None

    @property
    def all(self) -> tuple[ir.Function, ...]:
        """The functions and the counter."""
        return (*self.functions, self.counter) if self.counter else self.functions


class StepQuestion(NamedTuple):
    """Two versions of a step whose functions have the same parameters, apart from a last one for the sync point.

    Attributes:
        drawn, chosen: The parameters that the base has, and those that follow them.
        fields: Those that both versions have.
        classes: The messages that count, or None for all.
        ghosts: The fields that only record.
        is_watched: Whether it has an assertion or a ghost write, so that it may not run more often either.
        may_skip_idle: Whether no property can tell if a step that does nothing is taken.
    """

    kind: StepKind
    cluster: str
    old: StepCode
    new: StepCode
    drawn: Sequence[ir.Variable]
    chosen: Sequence[ir.Variable]
    fields: Collection[FieldKey]
    network: Network
    classes: Collection[type] | None
    ghosts: Collection[FieldKey] = ()
    is_watched: bool = False
    is_interrupted: bool = False
    may_skip_idle: bool = False


def compare_behaviour(context: EncodingContext, step: StepQuestion, aspect: Aspect) -> Iterator[Query]:
    """Yield a query for each process that can take the step."""
    for ref in list_actors(context, step.cluster):
        yield _Comparison(context, step, ref).ask(aspect)


class _Comparison:
    """The outcomes of both versions, from one state and with the same arguments."""

    def __init__(self, context: EncodingContext, step: StepQuestion, ref: Ref[Any] | None) -> None:
        self._context, self._step, self._ref = context, step, ref
        self._inputs = Inputs(context, [*step.old.functions, *step.new.functions], Flags())
        self._before = self._draw_state()
        drawn = [self._draw_argument(parameter) for parameter in step.drawn]
        self._old_arguments = [*drawn, *(None for _ in step.chosen)]  # it reads none of the chosen ones
        self._new_arguments = [[*drawn, *chosen] for chosen in self._list_choices()]
        self._old = list(self._take(step.old, self._old_arguments))
        self._new = [outcome for arguments in self._new_arguments for outcome in self._take(step.new, arguments)]

    def ask(self, aspect: Aspect) -> Query:
        causes = list(self._list_other_monitors()) if aspect is Aspect.MONITORS else self._list_causes(aspect)

        def explain(decode: Decode) -> Iterator[str]:
            cause = next(cause for cause, condition in causes if decode(ir.Bool(), condition))
            where = "when a crash interrupts it" if self._step.is_interrupted else "in some state"
            yield f"{where}, it {_describe(cause, decode)}"
            yield "the solver's state, which need not be reachable:"

        return self._inputs.finish(any_of(condition for _, condition in causes), explain)

    def _list_causes(self, aspect: Aspect) -> list[Cause]:
        fields = self._step.fields
        differences = [[list(self._list_differences(old, new, fields)) for new in self._new] for old in self._old]
        causes: list[Cause] = []
        for old, row in zip(self._old, differences, strict=True):
            causes += [self._describe_lost_sync(row)] if aspect is Aspect.SYNC else self._list_losses(old, row, aspect)
        if self._step.is_watched and aspect not in (Aspect.GUARD, Aspect.SYNC):
            for number, new in enumerate(self._new):
                causes.append(self._describe_gain(new, [row[number] for row in differences]))
        return causes

    def _list_other_monitors(self) -> Iterator[Cause]:
        """Yield the cases in which the candidate has the effects of the base, but not its assertions or ghosts."""
        ghosts = {key for key in self._step.fields if key in self._step.ghosts}
        real = set(self._step.fields) - ghosts
        unasserted = self._take(self._step.old, self._old_arguments, skips_assertions=True)
        for old, quiet in zip(self._old, unasserted, strict=True):
            causes: list[Cause] = []
            is_kept: Formula = False
            for new in self._new:
                is_alike = conj(quiet.is_taken, _is_match(new, list(self._list_differences(quiet, new, real))))
                own: list[Cause] = [("does the same, but no longer fails an assertion", old.fails)]
                own += [(each, each.holds) for each in list_differences(quiet.state, new.state, ghosts, Flags())]
                causes += [(cause, conj(is_alike, holds)) for cause, holds in own]
                if self._step.is_interrupted:  # several sync points may leave the same effects
                    is_kept = disj(is_kept, conj(is_alike, _is_match(new, own)))
            yield from ((cause, conj(holds, neg(is_kept))) for cause, holds in causes)

    def _draw_state(self) -> SymbolicState:
        _, state = self._inputs.draw_state("")
        for ref, declared, fields in list_owners(state):
            reset = [field for field in declared if field.name in fields and self._starts_at_default(ref, field)]
            fields.update({field.name: default(self._context, field) for field in reset})
        return state

    def _starts_at_default(self, ref: Ref[Any] | None, field: ir.Field) -> bool:
        if self._step.kind is StepKind.RESTART:
            return ref == self._ref and field.keeping is StorageClass.VOLATILE
        return self._step.kind is StepKind.INITIAL

    def _draw_argument(self, parameter: ir.Variable) -> Value:
        if isinstance(parameter.type, ir.ProtocolT):
            return self._inputs.draw_state("before: ")[1]
        return self._inputs.draw_value(parameter.name, parameter.type)

    def _list_choices(self) -> list[tuple[Value, ...]]:
        context, types = self._context, [parameter.type for parameter in self._step.chosen]
        if any(map(context.is_unbounded, types)):
            raise Undecided("a new argument is unbounded")
        if math.prod(len(context.values(type_)) for type_ in types) > MAX_CHOICES:
            raise Undecided(f"its new arguments have more than {MAX_CHOICES} combinations")
        return list(product(*([lift(context, type_, value) for value in context.values(type_)] for type_ in types)))

    def _take(self, code: StepCode, arguments: Sequence[Value], *, skips_assertions: bool = False) -> Iterator[Outcome]:
        """Yield the outcome of a version, or one for each sync point at which it is interrupted."""
        points: list[list[Value]] = [[]]
        if self._step.is_interrupted:
            count = self._count_points(code, arguments)
            points = [[v.constant(point)] for point in range(1, max(count.of, default=0) + 1)]
        for point in points:
            is_initial = self._step.kind is StepKind.INITIAL
            outcome = Outcome(self._before, self._ref, is_initial=is_initial, skips_assertions=skips_assertions)
            check_messages(outcome.take(code.functions, [*arguments, *point]))
            self._inputs.facts += outcome.effects.defined
            yield outcome

    def _count_points(self, code: StepCode, arguments: Sequence[Value]) -> v.Cases:
        count = Outcome(self._before, self._ref).call(code.counter, arguments) if code.counter else v.constant(0)
        if not isinstance(count, v.Cases):
            raise Undecided("it has unboundedly many sync points")
        return count

    def _describe_lost_sync(self, row: Sequence[Sequence[Cause]]) -> Cause:
        (old,), matches = self._old, list(map(_is_match, self._new, row, strict=False))
        before = self._count_points(self._step.old, self._old_arguments)
        has_fewer = [int_less(self._count_points(self._step.new, own), before) for own in self._new_arguments]
        only_fewer = all_of(map(implies, matches, has_fewer, strict=False))
        return "does the same with fewer sync points", conj(old.is_taken, any_of(matches), only_fewer)

    def _list_differences(self, old: Outcome, new: Outcome, fields: Collection[FieldKey]) -> Iterator[Cause]:
        for difference in list_differences(old.state, new.state, fields, Flags()):
            yield difference, difference.holds
        yield from list_network_differences(old, new, self._step.network, self._step.classes)

    def _is_idle(self, outcome: Outcome) -> Formula:
        changes = list_differences(self._before, outcome.state, self._step.fields, Flags())
        return neg(disj(uses_network(outcome, self._step.classes), *(change.holds for change in changes)))

    def _list_losses(self, old: Outcome, row: Sequence[Sequence[Cause]], aspect: Aspect) -> Iterator[Cause]:
        """Yield the reasons that no outcome of the candidate matches. One that fails does, since a check reports it."""
        needs_match = conj(old.is_taken, neg(any_of(new.fails for new in self._new)))
        if self._step.may_skip_idle:
            needs_match = conj(needs_match, neg(self._is_idle(old)))
        runs = any_of(new.is_taken for new in self._new)
        if aspect is not Aspect.EFFECT:
            is_lost = conj(needs_match, neg(runs))
            for obstacle, stops in (obstacle for new in self._new[:1] for obstacle in new.obstacles):
                cause = obstacle if isinstance(obstacle, Place) else f"is now pruned at the bound of {obstacle}"
                yield cause, conj(is_lost, stops)
            yield "no longer runs", is_lost
        if aspect is not Aspect.GUARD:
            is_unmatched = conj(needs_match, neg(any_of(map(_is_match, self._new, row, strict=False))))
            for new, differences in zip(self._new, row, strict=True):
                yield from ((text, conj(is_unmatched, new.is_taken, holds)) for text, holds in differences)

    def _describe_gain(self, new: Outcome, column: Sequence[Sequence[Cause]]) -> Cause:
        """Return the case that only the candidate does something. Nothing shows that the monitors suffice there."""
        is_known = any_of(disj(old.fails, _is_match(old, own)) for old, own in zip(self._old, column, strict=True))
        acts = True if self._step.is_interrupted else neg(self._is_idle(new))
        return "does what it did not, and has an assertion or a ghost write", conj(new.is_taken, acts, neg(is_known))


def _is_match(outcome: Outcome, differences: Sequence[Cause]) -> Formula:
    return conj(outcome.is_taken, neg(any_of(holds for _, holds in differences)))


def _describe(cause: Place | Difference | str, decode: Decode) -> str:
    if isinstance(cause, Place):
        return f"no longer runs: `{cause.source().strip()}` in line {cause.line} stops it"
    if isinstance(cause, Difference):
        return (
            f"leaves {describe_difference(cause.label, decode(cause.type, cause.old), decode(cause.type, cause.new))}"
        )
    return cause
