"""Evaluation of a temporal property and of fairness on a lasso, independently of the search that found it.

A lasso is a trace whose last state equals the state after step `loop`. It stands for the behaviour that repeats the
steps after `loop` forever, or stutters forever if there are none.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ...checker.semantics import Kind, Outcome, State, Step, System
from ...checker.semantics.temporal import Atom, Condition, Formula, TemporalSpecification
from ...models.language import ModelError
from ...models.language.errors import place_of, suggest_names
from ...models.language.temporal import Operator
from ..data import TraceData
from ..display.encoded_values import format_encoded_step
from ..display.model_values import format_source_path, show
from ..explanation.why.explain import explain_call
from ..moments import Reason
from ..stored.steps import encode_step

_CAN_BE_FAIR = (Kind.ACTION, Kind.RECEIVE, Kind.HEAL)
_MAX_SHOWN = 3


class Lasso:
    """A trace of the kind `temporal`, ready to be evaluated. Its methods may raise `PropertyFailed`.

    Raises: `ModelError` if the model lacks the property.
    """

    def __init__(self, trace: TraceData) -> None:
        assert trace.loop is not None
        self._trace, self._loop = trace, trace.loop
        self._specification = TemporalSpecification(trace.system)
        self._states = [moment.state for moment in trace.moments if moment.state is not None]
        if trace.violated not in (known := self._specification.properties):
            what = f"{type(trace.system.protocol).__name__} has no temporal property {trace.violated}"
            raise ModelError("unknown-property", what, instead=suggest_names(trace.violated, list(known)))

    def find_defect(self) -> str:
        """Describe why the lasso is not a fair behaviour that violates its property, or return an empty string."""
        if self._states[self._loop] != self._states[-1]:
            return f"the last state differs from the state after step {self._loop}"
        if self.satisfies():
            return f"{self._trace.violated} holds when the loop repeats forever"
        unfair = self._find_unmet_condition()
        return f"repeating the loop forever breaks the {unfair.declaration}" if unfair else ""

    def satisfies(self) -> bool:
        """Return whether the property holds when the loop repeats forever."""
        return self._find_violation() is None

    def _find_violation(self) -> tuple[Formula, int, int] | None:
        """Return a violated formula, the step that raises its obligation, and a step of the loop that misses it."""
        for formula in self._specification.formulas(self._trace.violated):
            goal = [self._specification.holds(formula.goal, state) for state in self._states]
            misses = [number for number in range(self._loop, len(goal)) if not goal[number]]
            if formula.operator is Operator.EVENTUALLY_ALWAYS:
                candidates = range(len(goal) if misses else 0)
            elif any(goal[self._loop :]):
                continue
            else:
                since = max((number + 1 for number, is_true in enumerate(goal) if is_true), default=0)
                candidates = range(since, 1 if formula.operator is Operator.EVENTUALLY else len(goal))
            for number in candidates:
                if formula.premise is None or self._specification.holds(formula.premise, self._states[number]):
                    return formula, number, misses[0]
        return None

    def _enabled(self, state: State) -> list[Step]:
        """Return the steps that would change the state, including those that a bound prunes, unless optional."""
        attempts = self._specification.attempts(state)
        steps = (step for step, tried in attempts if not (isinstance(tried, Outcome) and tried.state == state))
        return [timed for step in steps if not (timed := self._specification.with_timer(state, step)).is_optional]

    def _taken(self) -> list[Step]:
        steps = zip(self._states[self._loop :], self._trace.moments[self._loop + 1 :], strict=False)
        return [moment.step for before, moment in steps if moment.state != before]

    def _find_unmet_condition(self) -> Condition | None:
        conditions = self._specification.conditions
        taken = {condition for step in self._taken() for condition in conditions(step)}
        enabled = [
            dict.fromkeys(condition for step in self._enabled(state) for condition in conditions(step))
            for state in self._states[self._loop :]
        ]
        waiting = (condition for in_state in enabled for condition in in_state if condition not in taken)
        return next(
            (
                condition
                for condition in waiting
                if condition.declaration.strong or all(condition in s for s in enabled)
            ),
            None,
        )

    def explain(self) -> tuple[Reason, ...]:
        """Return the reasons for the violation, followed by the steps that more fairness would force."""
        violation = self._find_violation()
        if violation is None:
            return ()
        formula, since, missed = violation
        goal = formula.goal
        protocol = self._trace.system.filled_view(self._states[missed]).protocol
        method = getattr(type(protocol), goal.method)
        place = place_of(method)
        where = (format_source_path(place.file), place.line) if place else ("", 0)
        summary = Reason(_describe_violation(formula, since, missed), *where)
        return (summary, *explain_call(method, protocol, *goal.arguments), *self._explain_fairness())

    def _explain_fairness(self) -> Iterator[Reason]:
        enabled = (step for state in self._states[self._loop :] for step in self._enabled(state))
        taken = self._taken()
        starved = list_starved(self._specification, enabled, taken)
        return explain_starved(self._trace.system, starved, select_weakly_fair(self._specification, starved, taken))


def list_starved(specification: TemporalSpecification, enabled: Iterable[Step], taken: Iterable[Step]) -> list[Step]:
    """Return the steps that a loop enables and does not take, if a fairness declaration could force them."""
    in_loop = set(taken)
    starved = [step for step in dict.fromkeys(enabled) if step not in in_loop and step.kind in _CAN_BE_FAIR]
    return [step for step in starved if step.title not in specification.expiries]


def select_weakly_fair(
    specification: TemporalSpecification, starved: Iterable[Step], taken: Iterable[Step]
) -> list[Step]:
    """Return the starved steps whose weak fairness a fair loop meets only by disabling them now and then."""
    met = {condition for step in taken for condition in specification.conditions(step)}
    weakly_fair = []
    for step in starved:
        unmet = [condition for condition in specification.conditions(step) if condition not in met]
        if unmet and not any(condition.declaration.strong for condition in unmet):
            weakly_fair.append(step)
    return weakly_fair


def explain_starved(system: System, starved: Sequence[Step], weakly_fair: Sequence[Step]) -> Iterator[Reason]:
    """Yield the reasons that name the first of the starved steps, some of which are `weakly_fair`."""
    groups = {
        "only strong fairness forces a step that the loop enables and disables again": weakly_fair,
        "no fairness forces a step that the loop enables": [step for step in starved if step not in weakly_fair],
    }
    for text, steps in groups.items():
        if steps:
            shown = "; ".join(format_encoded_step(encode_step(system, step)) for step in steps[:_MAX_SHOWN])
            more = f"; and {len(steps) - _MAX_SHOWN} more" if len(steps) > _MAX_SHOWN else ""
            yield Reason(f"{text}: {shown}{more}", "", 0)


def _describe_violation(formula: Formula, since: int, missed: int) -> str:
    goal = _format_atom(formula.goal)
    premise = f"{_format_atom(formula.premise)} is true after step {since}, and " if formula.premise else ""
    if formula.operator is Operator.EVENTUALLY_ALWAYS:
        return f"{premise}{goal} is false after step {missed}, in every repetition of the loop"
    if premise:
        return f"{premise}{goal} is false from then on"
    return f"{goal} is false from step {since} on" if since else f"{goal} is never true"


def _format_atom(atom: Atom) -> str:
    return f"{atom.method}({', '.join(map(show, atom.arguments))})"


def describe_loop(trace: TraceData) -> str:
    """Describe how a lasso continues: `steps 3 to 5 repeat forever`."""
    assert trace.loop is not None
    if trace.loop == trace.length:
        return f"the state after step {trace.length} stutters forever"
    return f"steps {trace.loop + 1} to {trace.length} repeat forever"
