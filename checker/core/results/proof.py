"""Proof obligations and the result of an inductive proof."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import Enum, StrEnum
from typing import Any, Literal

from ....models.language.diagnostics import (
    Diagnostic,
    FailingRun,
    accept_warnings,
    add_unused,
    as_diagnostics,
    list_open_runs,
    list_unaccepted,
    name_traces,
    parse_acceptances,
)
from ....traces import Trace
from .search_result import Violation

ObligationKind = Literal["initiation", "consecution", "implication", "execution"]
"""The kind of an obligation.

Initiation: the property holds initially. Consecution: a step preserves it. Implication: it follows from the lemmas.
Execution: a step does not fail; this kind has no property.
"""


IS_FALSE = "is false in a reachable state"
DOES_NOT_COMPILE = "no longer compiles"
"""The reasons for a dropped lemma that do not depend on which invariants are being proved."""

ANY_STEP = "a step"
"""The action of an obligation that stands for those of all steps."""


class Answer(str, Enum):  # noqa: UP042  # StrEnum would change str()
    """Status of an obligation or proof, from best to worst."""

    PROVED = "proved"
    UNKNOWN = "unknown"
    NOT_INDUCTIVE = "not inductive"


class ProofOutcome(StrEnum):
    """The conclusion about the invariants. If they are *not proved*, they may be true or false."""

    PROVED = "proved"
    VIOLATED = "violated"
    NOT_PROVED = "not proved"


@dataclass(frozen=True)
class Obligation:
    """A proof obligation. `action` is a `Step.title`, or empty if no step is involved."""

    part: ObligationKind
    property: str
    action: str = ""

    def __str__(self) -> str:
        match self.part:
            case "initiation":
                return f"{self.property} is true initially"
            case "consecution":
                return f"{self.action} preserves {self.property}"
            case "execution":
                return f"{self.action or 'initialisation'} never fails"
        return f"{self.property} follows from the lemmas"

    def describe_failure(self) -> str:
        """Describe the failure of this obligation."""
        match self.part:
            case "initiation":
                return f"{self.property} is not true of the initial states"
            case "consecution":
                return f"{self.action} does not preserve {self.property}"
            case "execution":
                return f"{self.action or 'initialisation'} can fail"
        return f"{self.property} does not follow from the lemmas"


@dataclass(frozen=True)
class ObligationResult:
    """The solver's result for one obligation."""

    obligation: Obligation
    answer: Answer
    seconds: float
    reason: str = ""
    """The solver's explanation of an unknown result."""
    trace: Trace | None = None
    """A violating initial state or a counterexample to induction; None if none was found in a small cluster."""
    needs: frozenset[str] | None = field(default=None, repr=False, compare=False)
    """The hypotheses from which it was proved, if they are known."""


BlindSpot = Literal["copies", "order", "budget"]
"""A part of the state that no lemma can read: copies in a `Bag`, the order in a `Fifo`, or a fault's budget."""


@dataclass(frozen=True)
class InductionGap:
    """The part of a counterexample's assumed state that matters, as text."""

    fields: Mapping[str, list[str]]
    """The fields, faults and messages by owner."""
    unreached: tuple[str, ...]
    """A few of those that occur together in none of the `sampled` reachable states."""
    sampled: int
    blind_spot: BlindSpot | None = None
    """The part of the state that would have to be excluded, if an ordinary lemma cannot read it."""


@dataclass(frozen=True)
class KeptBound:
    """A bound without which some code cannot be encoded. Unless it `must_stay`, the proof may do without that code."""

    name: str
    value: object
    obstacle: str
    """The construct and its place."""
    advice: str
    """A spelling that can be encoded, if there is one."""
    must_stay: bool


@dataclass(frozen=True)
class Obstacle:
    """Code that cannot be encoded in the widest scope. The proof has yet to find out which bounds that keeps."""

    problem: str
    """The construct and its place."""
    advice: str


ProofNews = Obstacle | KeptBound | Trace
"""An intermediate result of a proof. A trace is a counterexample to induction, or a run that refutes a lemma."""


@dataclass(frozen=True)
class LeftOut:
    """A property that a proof does not cover. If it is `searched`, a violation of it refutes the model all the same."""

    name: str
    kind: Literal["invariant", "step invariant", "recovery goal", "temporal property"]
    searched: bool = False


@dataclass(frozen=True)
class FailedArgument:
    """An attempt at the argument for commit safety, in the model's words."""

    roles: str
    broken: str
    """The first lemma that is false or could not be proved."""
    doubts: tuple[str, ...] = ()
    """The fields of messages that have none of the usual meanings."""
    run: Trace | None = None
    """A run from an initial state that ends where that lemma is false."""


@dataclass(frozen=True)
class UnboundedChecks:
    """The extent of the checks of a proof above its given parameters."""

    instances: int
    """The sets of raised bounds that were searched for a violation."""
    searched_states: int
    states: int
    """The states that were confirmed to satisfy the unbounded formulas."""
    transitions: int
    undecided: int
    """The states and transitions that the solver neither confirmed nor refuted."""


@dataclass(frozen=True)
class Proof:
    """The result of an inductive proof. It is truthy only if it is proved and, if strict, all warnings are accepted."""

    model: str
    parameters: Mapping[str, Any]
    invariants: tuple[str, ...]
    lemmas: tuple[str, ...]
    outcomes: tuple[ObligationResult, ...]
    elapsed_seconds: float
    unbounded: tuple[str, ...] = ()
    """Bound parameters for which the proof covers all values."""
    any: tuple[str, ...] = ()
    """Clusters and symbol classes for which the proof covers all sizes."""
    k: int = 1
    seed: int = 0
    weakened: tuple[str, ...] = ()
    """Guards that were omitted because they have no symbolic encoding. The proof holds without them."""
    assumes: tuple[str, ...] = ()
    """Descriptions of facts that the proof relies on but does not establish."""
    assumptions: tuple[str, ...] = ()
    """The model's assumptions. Executions that violate one are not covered."""
    dropped: Mapping[str, str] = field(default_factory=dict)
    """Conjectures that Houdini excluded from `lemmas`, each with the reason."""
    interrupted: bool = False
    checked_states: int = 0
    """States cross-checked on the reference engine."""
    checked_transitions: int = 0
    """Transitions cross-checked on the reference engine."""
    violation: Violation | None = None
    """A violation that the explicit engine reached from an initial state."""
    limits: tuple[str, ...] = ()
    """The bounds that are not parameters, such as `Crash(times=1)` and state constraints."""
    disabled: tuple[str, ...] = ()
    """The declared faults that the bounds exclude, such as `no crash (crashes=0)`."""
    warnings: tuple[Diagnostic, ...] = ()
    """The ways in which the proof covers less than requested, each with its reason."""
    inferred: str = ""
    """The source of the inferred lemmas and their ghost fields, as the body of a proof class."""
    unbounded_check: UnboundedChecks | None = None
    """The checks outside the given parameters, if the proof lifts a bound and its obligations were proved."""
    left_out: tuple[LeftOut, ...] = ()
    """The properties of the model that the proof says nothing about."""
    unfinished_search: str = field(default="", kw_only=True)
    """The reason that the search for a violation of the `left_out` invariants ended early, which prevents a proof."""
    established: tuple[str, ...] = ()
    """The lemmas in `inferred`, if they are inductive although the invariants are not proved."""
    proved: tuple[str, ...] = ()
    """The invariants that have a complete proof with those lemmas, although the others have none."""
    inexpressible: tuple[str, ...] = ()
    """The features of the failed invariant and step that inferred lemmas cannot express, such as arithmetic."""
    argument: FailedArgument | None = None
    """The report of a failed commit safety argument, or None if it succeeded or was not tried."""
    omitted: tuple[str, ...] = ()
    """Statements that were replaced by any value of their fields. The proof does not show that they cannot fail."""
    stage: str = ""
    """The stage at which the proof was interrupted, or ran out of time."""
    out_of_time: str = field(default="", kw_only=True)
    """The reason, if the time for the whole proof has ended it."""
    planned: tuple[Obligation, ...] = field(default=(), compare=False)
    """The obligations of the induction. After a stop, some have no outcome."""
    is_costly: bool = field(default=False, compare=False, repr=False, kw_only=True)
    """Internal: whether it has no lemmas, and formulas so large that the induction ends at its first failure."""
    is_strict: bool = field(default=False, kw_only=True)
    """Whether a warning that is not accepted makes it falsy. The `outcome` stays."""
    is_final: bool = field(default=False, compare=False, repr=False, kw_only=True)
    """Internal: whether the attempts are over. Until then, an open run must not send them after other lemmas."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "warnings", as_diagnostics(self.warnings))

    def __bool__(self) -> bool:
        return self.answer is Answer.PROVED and not (self.is_strict and self.unaccepted)

    def __repr__(self) -> str:
        status = self.answer.value
        if self.answer is Answer.PROVED and self.is_strict and self.unaccepted:
            status += f", but strict and with warnings: {'; '.join(warning.named for warning in self.unaccepted)}"
        return f"<{', '.join(self.invariants)} of {self.model}: {status}>"

    @classmethod
    def stopped(cls, model: str, parameters: Mapping[str, Any], invariants: tuple[str, ...] = ()) -> Proof:
        """Return the result of a proof that was stopped before it had one."""
        return cls(model, dict(parameters), invariants, (), (), 0.0, interrupted=True)

    def accept(self, *names: str) -> Proof:
        """Return a copy in which some warnings are accepted, each by `CODE` or `CODE:SUBJECT`.

        An accepted failing run no longer prevents a proof. If it is proved, a name that matches no warning adds one.

        Raises: `ModelError` for an unknown code.
        """
        acceptances = parse_acceptances(names)
        proof = replace(self, warnings=accept_warnings(self.warnings, acceptances))
        if proof.outcome is not ProofOutcome.PROVED:
            return proof
        return replace(proof, warnings=add_unused(proof.warnings, acceptances))

    @property
    def is_cut_short(self) -> bool:
        """Whether an interrupt or the time for the whole proof has ended it."""
        return self.interrupted or bool(self.out_of_time)

    @property
    def open_runs(self) -> list[FailingRun]:
        """The failing runs that may rest on something undeclared, and that the user has not accepted."""
        return list_open_runs(self.warnings) if self.is_final and not self.violation else []

    @property
    def unaccepted(self) -> tuple[Diagnostic, ...]:
        """The warnings that fail a strict proof."""
        return tuple(list_unaccepted(self.warnings))

    def named(self, model: str) -> Proof:
        """Return the proof and its traces under the model's command-line name."""
        outcomes = (
            replace(outcome, trace=outcome.trace and replace(outcome.trace, model=model)) for outcome in self.outcomes
        )
        violation = self.violation
        if violation and violation.found:
            violation = replace(violation, found=replace(violation.found, model=model))
        warnings = name_traces(self.warnings, model)
        return replace(self, model=model, outcomes=tuple(outcomes), violation=violation, warnings=warnings)

    @property
    def answer(self) -> Answer:
        """The overall status. A proof that is unfinished, has an open run or has no obligations is never proved."""
        answers = {outcome.answer for outcome in self.outcomes}
        if Answer.NOT_INDUCTIVE in answers or self.violation:
            return Answer.NOT_INDUCTIVE
        if self.is_cut_short or self.open_runs or self.unfinished_search:
            return Answer.UNKNOWN
        return Answer.PROVED if answers == {Answer.PROVED} else Answer.UNKNOWN

    @property
    def outcome(self) -> ProofOutcome:
        """The conclusion. Unlike `answer`, it tells a false invariant from lemmas that are too weak."""
        if self.violation:
            return ProofOutcome.VIOLATED
        return ProofOutcome.PROVED if self.answer is Answer.PROVED else ProofOutcome.NOT_PROVED

    @property
    def bounds(self) -> tuple[str, ...]:
        """The integer parameters that keep their value, such as `servers=3`, followed by `limits`."""
        kept = ((name, value) for name, value in self.parameters.items() if name not in (*self.unbounded, *self.any))
        return (*(f"{name}={value}" for name, value in kept if type(value) is int), *self.limits)

    @property
    def open_obligations(self) -> tuple[Obligation, ...]:
        """The obligations that are not proved: the failed ones, the undecided ones, and those that were not reached."""
        if self.answer is Answer.PROVED:
            return ()
        answered = {outcome.obligation for outcome in self.outcomes}
        planned = self.planned
        if not planned and not self.violation:  # the steps had not been encoded yet
            begun = {obligation.property for obligation in answered}
            names = (name for name in (*self.invariants, *self.lemmas) if name not in begun)
            planned = tuple(Obligation("consecution", name, ANY_STEP) for name in names)
        unproved = [failure.obligation for failure in self.failures]
        unproved += [outcome.obligation for outcome in self.outcomes if outcome.answer is Answer.UNKNOWN]
        unproved += [later for later in planned if later not in answered and later.property not in self.proved]
        if self.interrupted and not unproved and all(obligation.part != "execution" for obligation in answered):
            unproved.append(Obligation("execution", "", ANY_STEP))  # these are planned only after the induction
        return tuple(dict.fromkeys(unproved))

    @property
    def failure(self) -> ObligationResult | None:
        """The first of `failures`, if any."""
        return next(iter(self.failures), None)

    @property
    def failures(self) -> tuple[ObligationResult, ...]:
        """The failed obligations, with initiation first."""
        failed = (o for o in self.outcomes if o.answer is Answer.NOT_INDUCTIVE)
        return tuple(sorted(failed, key=lambda outcome: outcome.obligation.part != "initiation"))
