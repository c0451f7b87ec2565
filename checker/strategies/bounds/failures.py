"""Decide whether a failure at changed bounds is a violation, or may only say that the model is not meant for them.

    only(self.peers)     # fails with three nodes, and succeeds with the declared two: the size is to blame
    votes[len(votes)]    # fails in a tie, which the declared three voters never have: it counts

Only the author knows which bounds are meant, so a dismissed failure is no pass. Its warning has the run, which makes
the check inconclusive and asks for `@fits`. The search goes on without those bounds. A failure is dismissed if it:

- depends only on sizes, ranks and literals, or is an operation other than `raise` and `assert` in a smaller cluster,
  unless the same operation fails at the declared sizes too, or never runs there;
- occurs in every initial state, but not at the declared bounds;
- exceeds a literal range, and no property fails in the next `WIDENED_STATES` states once the range is `SLACK` wider;
- maps to a state beyond a literal range of the specification, which allows the step without that range;
- is a stuck state from which a step exceeds a literal range, and which recovers once all those are `SLACK` wider.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

from ....models.language import Fifo, ModelError, Place, Protocol, rank
from ....models.language.diagnostics import Code, Diagnostic, FailingRun, name_line
from ....models.language.never import NeverInvariant
from ....models.language.protocol import as_instance_of, with_never
from ....models.language.recovery import RecoveryGoal
from ....traces import Trace
from ....traces.display.model_values import format_changes
from ....traces.replaying.recovery import recovery_checker
from ...core import ModelFailed, Parameters, Violation, assertion_place
from ...core.failures import amend
from ...core.results.excess import find_outgrown_specification
from ...core.runs import Run
from ...core.source_files import locate_exception
from ...frontend import compile_model
from ...ir import Program
from ...parameters.size_failures import (
    find_deciding_line,
    has_line,
    is_explicit_failure,
    sizes_behind_assertion,
    sizes_behind_assignment,
    sizes_behind_exception,
)
from ...reduction.abstraction import abstract_network
from ...semantics import Outcome, PropertyEvaluator, PropertyFailed, System
from ...semantics.evaluator import violated_properties
from ...semantics.properties import properties
from ...semantics.recovery import Undecided
from ..traces.declared_clusters import replay_with_sizes
from . import adjust
from .experiments import OperationSearch, find_violation_with_wider_ranges
from .facts import Bounds

FITS_HINT = "correct the model if it has to work with these bounds, and otherwise say so with @fits"

_OVERFLOW_HINT = (
    "if the protocol must keep to that bound it has a bug; otherwise give the bound a parameter, "
    "or declare the valid bounds with @fits"
)

_SKIPPED = "skipped these bounds"

STEPS_AT_DECLARED_BOUNDS = 40_000
STEPS_AT_OTHER_BOUNDS = 4_000
"""The limits of the search for an operation. With other bounds raised, it would seldom reach all states."""

Failure = ModelError | Violation


class Dismissal(NamedTuple):
    """The warning for bounds at which a failure does not count."""

    warning: Diagnostic
    traces: tuple[Trace, ...] = ()
    """The runs in which a step or property fails."""
    others: tuple[Diagnostic, ...] = ()
    """The warnings of further failures of the same search."""


class _Site(NamedTuple):
    """An operation that fails in a run at `parameters`, and the `sizes` that may be to blame."""

    what: str
    place: Place
    operation: Place
    """The code that must run at the declared sizes. For a `raise`, that is the test before it."""
    sizes: Collection[str]
    parameters: Parameters
    trace: Trace | None


@dataclass(frozen=True)
class FailureJudge:
    """The judge of the runs of one check. That has these `properties`, or a `goal`, and expects the `ignored` one."""

    bounds: Bounds
    properties: Collection[str] | None = None
    ignored: str = ""
    goal: RecoveryGoal | None = None

    def dismiss(self, violation: Violation, run: Run) -> Dismissal | None:
        """Return the reason that a violation in a run does not count, or None if it does."""
        changed = format_changes(run.parameters, self.bounds.declared)
        if not changed:
            return None
        if dismissal := self._dismiss_unclaimed_size(violation, run.parameters, changed):
            return dismissal
        return self._dismiss_violation(violation, changed)

    def rule_on[E: ModelError](self, error: E, run: Run) -> Dismissal | E:
        """Return the reason that an error in a run does not count, or else the error to report, with its bounds."""
        changed = format_changes(run.parameters, self.bounds.declared)
        if not changed:
            return error
        if dismissal := self._dismiss_unclaimed_size(error, run.parameters, changed):
            return dismissal
        counted = amend(error, suffix=changed)
        if not isinstance(counted, ModelFailed):  # the model cannot even be built
            return Dismissal(Diagnostic(f"{_SKIPPED}: {counted.what}", Code.SKIPPED_BOUNDS, counted.code))
        trace = counted.found
        if run.stands_for is not None:
            if trace and not counted.is_overflow and replay_on_declared_clusters(run, trace):
                return counted
            return _doubt_failure(counted.what, FITS_HINT, counted.place, trace)
        if counted.exceeds_limit:
            return counted
        if not counted.is_overflow:
            return self._run_at_declared_sizes(self._locate_error(counted, trace, run.parameters)) or counted
        if trace and (violated := find_violation_with_wider_ranges(trace, self.properties, self.ignored)):
            because = f"the overflow hides a bug: if the range is widened, {violated} is then violated"
            advice = "widen the range to get that counterexample, and correct the protocol"
            return amend(counted, because=because, instead=advice)
        return _doubt_failure(counted.what, _OVERFLOW_HINT, counted.place, trace)

    def dismiss_or_raise(self, error: ModelError, run: Run) -> Dismissal:
        """Return the reason that an error in a run does not count. Raises: the error, if it does."""
        ruling = self.rule_on(error, run)
        if isinstance(ruling, Dismissal):
            return ruling
        raise ruling from ruling.__cause__

    def dismiss_all(self, violations: Collection[Violation], run: Run) -> Dismissal | None:
        """Return one dismissal for those violations of a run that do not count. Its remainder finds any others."""
        dismissals = []
        has_counting = False
        for violation in violations:
            if dismissal := self.dismiss(violation, run):
                dismissals.append(dismissal)
            elif violation.name != self.ignored:
                has_counting = True
        # The remainder of a run leaves out the step of an assertion, which another violation may need.
        has_assertion = any(trace.kind == "assertion" for dismissal in dismissals for trace in dismissal.traces)
        if not dismissals or (has_counting and has_assertion):
            return None
        first, *others = (dismissal.warning for dismissal in dismissals)
        return Dismissal(first, tuple(trace for dismissal in dismissals for trace in dismissal.traces), tuple(others))

    def _dismiss_unclaimed_size(self, failure: Failure, parameters: Parameters, changed: str) -> Dismissal | None:
        """Make a warning of a failure with, say, five validators, since only the user knows if that size is meant."""
        clusters = self.bounds.byzantine.values()
        unclaimed = [growth for growth in clusters if growth.is_unclaimed(self.bounds.declared, parameters)]
        if not unclaimed or not isinstance(failure, Violation | ModelFailed):
            return None
        cluster = unclaimed[0].cluster
        if isinstance(failure, ModelFailed):
            what = f"{failure.what}{changed}"
            subject = f"{cluster}:error"
        elif failure.name == self.ignored:
            return None
        else:
            what = f"{failure.name} fails{changed}"
            subject = f"{cluster}:{failure.name}"
        advice = f"if it has to work with {parameters[cluster]} {cluster} it has a bug, and otherwise say so with @fits"
        return _doubt_failure(what, advice, subject, failure.found)._replace(traces=())

    def _dismiss_violation(self, violation: Violation, changed: str) -> Dismissal | None:
        trace = violation.found
        if trace is None:
            return None
        if trace.kind == "stuck":
            return self._recover_with_wider_ranges(trace, changed)
        if trace.kind == "assertion":
            place = assertion_place(trace)
            if place is None or violation.name == self.ignored:
                return None
            what = f"an assertion about the sizes fails{changed}"
            parameters = trace.system.protocol.parameters
            program = self.bounds.program
            sizes = self._changed(parameters, self._sizes_behind_assertion(program, place, trace))
            if not sizes and _fails_in_every_initial_state(trace):
                sizes = self._changed(parameters, parameters)
            site = _Site(what, place, find_deciding_line(program, place), sizes, parameters, trace)
            return self._run_at_declared_sizes(site)
        if spec := find_outgrown_specification(trace):
            what = f"a step exceeds a literal range of {spec}{changed}, so {violation.name} is not checked there"
            advice = "if the protocol must keep to that range it has a bug, and otherwise give the range a parameter"
            return _doubt_failure(what, advice, f"ranges:{violation.name}", trace)
        # The check has evaluated it in the initial states of the declared bounds, where it holds.
        if _fails_in_every_initial_state(trace):
            cause = f"{violation.name} fails in every initial state"
            return _doubt_failure(f"{cause}{changed}", FITS_HINT, cause, trace)
        return None

    def _recover_with_wider_ranges(self, trace: Trace, changed: str) -> Dismissal | None:
        """Dismiss a stuck state if a step fails on the way to the goal, and only because of the bounds."""
        name = trace.violated
        state = trace.moments[-1].state
        assert state is not None
        checker = recovery_checker(trace.system, name, trace.recovery)
        stuck = checker.find_stuck(state)
        if stuck is None or not stuck.meets_failure:
            return None
        advice = "if the protocol itself has that limit it is stuck, and otherwise give the range a parameter"
        try:
            stuck = checker.with_wider_ranges.find_stuck(state)
        except Undecided, PropertyFailed:
            what = f"{name} is unreachable{changed}, and the search with wider literal ranges did not finish"
            return _doubt_failure(what, advice, f"ranges:{name}", trace)._replace(traces=())
        if stuck is None:
            what = f"{name} is unreachable because a step would exceed a literal range{changed}"
            return _doubt_failure(what, advice, name, trace)._replace(traces=())
        if (failed := stuck.search.system.failure) is None:
            return None
        error = amend(ModelFailed(None, failed.cause, failed.step.name), suffix=changed)
        return self._run_at_declared_sizes(self._locate_error(error, trace, trace.system.protocol.parameters))

    def _locate_error(self, error: ModelFailed, trace: Trace | None, parameters: Parameters) -> _Site | None:
        place = error.place
        given = self.bounds.declared
        if place is None:
            return None
        program = self.bounds.program
        site = _Site(error.what, place, place, (), parameters, trace)
        if trace is not None and trace.kind == "run":  # it ends in a state in which the goal raises the error
            if (with_goal := self._compile_goal(place)) is None:
                return site._replace(sizes=self._changed(parameters, self.bounds.clusters))
            program = with_goal
        is_explicit = is_explicit_failure(program, place)
        if is_explicit:
            sizes = self._sizes_behind_assertion(program, place, trace)
            site = site._replace(operation=find_deciding_line(program, place))
        elif error.is_underflow:
            sizes = sizes_behind_assignment(program, place)
            site = site._replace(operation=Place(place.file, place.line, 0))
        else:
            sizes = sizes_behind_exception(program, place)
            if place != locate_exception(error.__cause__):  # no single instruction has raised it
                site = site._replace(operation=Place(place.file, place.line, 0))
        if not is_explicit:
            # Code that takes the first of its peers is not written for a single node, whatever else it reads.
            sizes |= {name for name in self.bounds.clusters if parameters[name] < given[name]}
        if trace is not None and trace.kind == "error" and _fails_in_every_initial_state(trace):
            sizes = set(parameters)
        return site._replace(sizes=self._changed(parameters, sizes))

    def _compile_goal(self, place: Place) -> Program | None:
        """Return the program with the part of the goal that has a place as an invariant, if that is possible."""
        protocol = self.bounds.protocol
        assert self.goal is not None
        for name in (self.goal.name, getattr(self.goal.when, "__name__", "")):
            with suppress(ModelError):
                extended = with_never(type(protocol), NeverInvariant(f"self.{name}()"))
                program = compile_model(as_instance_of(extended, protocol))
                if has_line(program, place):
                    return program
        return None

    def _sizes_behind_assertion(self, program: Program, place: Place, trace: Trace | None) -> set[str]:
        process = trace.moments[-1].step.process if trace else None
        is_added = process is not None and rank(process) >= self.bounds.declared[process.cluster]
        return sizes_behind_assertion(program, place, excuses_rank=is_added)

    def _changed(self, parameters: Parameters, names: Collection[str]) -> list[str]:
        return [name for name, value in self.bounds.declared.items() if name in names and parameters[name] != value]

    def _run_at_declared_sizes(self, site: _Site | None) -> Dismissal | None:
        """Dismiss a failure if the same operation may succeed once the sizes that it reads are as declared."""
        if site is None or not site.sizes:
            return None
        declared = {name: self.bounds.declared[name] for name in site.sizes}
        protocol = self._with_sizes(site.parameters, declared)
        is_ordered = isinstance(type(protocol).network, Fifo)  # a run in another order would be no evidence
        system = System(protocol if is_ordered else abstract_network(protocol) or protocol)
        is_declared = not self._changed(protocol.parameters, set(protocol.parameters) - set(self.bounds.on_messages))
        search = OperationSearch(system, site.operation, site.place, self.goal)
        if search.never_succeeds(site.trace, STEPS_AT_DECLARED_BOUNDS if is_declared else STEPS_AT_OTHER_BOUNDS):
            return None  # the failure counts
        return _doubt_failure(site.what, FITS_HINT, site.place, site.trace)

    def _with_sizes(self, parameters: Parameters, sizes: Parameters) -> Protocol:
        """Return the protocol with some bounds set, or with all as declared if it does not allow that."""
        lowered = adjust.update(self.bounds, parameters, sizes)
        if any(lowered[name] != size for name, size in sizes.items()):
            return self.bounds.protocol
        return type(self.bounds.protocol)(**lowered)


def _doubt_failure(finding: str, remedy: str, subject: Place | str | None, trace: Trace | None) -> Dismissal:
    """Return the dismissal of a failing run. It leaves the check inconclusive until the user settles it."""
    place = subject if isinstance(subject, Place) else None
    name = name_line(place) if place else str(subject or "")
    run = FailingRun(finding, remedy, trace.violated if trace else "", trace)
    warning = Diagnostic(f"{_SKIPPED}: {finding}; {remedy}", Code.SKIPPED_BOUNDS, name, place, run=run)
    return Dismissal(warning, (trace,) if trace else ())


def replay_on_declared_clusters(run: Run, trace: Trace) -> Trace | None:
    """Return a counterexample on the clusters that a run `stands_for`, if the same steps give one."""
    assert run.stands_for is not None
    sizes = {name: value for name, value in run.stands_for.items() if value != run.parameters[name]}
    return replay_with_sizes(trace, sizes)


def _fails_in_every_initial_state(trace: Trace) -> bool:
    """Return whether a failure is in an initial state, and no choice of `@initial` avoids it."""
    if trace.length:
        return False
    system = trace.system
    failing = [checked.name for checked in properties(system.shape) if checked.name == trace.violated]
    evaluator = PropertyEvaluator(system, failing)
    for step, tried in system.attempts(None):
        with suppress(PropertyFailed):
            if not isinstance(tried, Outcome) or not system.within(tried.state):
                continue
            if not list(violated_properties(system, evaluator, None, step, tried.state)):
                return False
    return True
