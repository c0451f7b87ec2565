"""Render a proof as text: its status, scope, obligations and counterexample."""

from __future__ import annotations

import json
import re
import textwrap
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import groupby

import click

from ...models.language.diagnostics import Code
from ...models.language.parameters import format_parameter_value
from ...traces import Trace
from ...traces.display.model_values import pluralise
from ...traces.export.text import export_text
from ..core.results.proof import Answer, Obligation, ObligationResult, Proof, ProofOutcome
from ..core.results.search_result import Violation, describe_assumptions
from ..runtime.exit_status import ExitStatus
from .open_runs import format_open_runs, format_other_warnings
from .text import assumption_rows, format_counterexample, format_labelled_rows, format_titled_trace
from .verdicts import colour_of, format_label

_SEVERITIES = {
    Answer.PROVED: ExitStatus.HOLDS,
    Answer.NOT_INDUCTIVE: ExitStatus.VIOLATED,
    Answer.UNKNOWN: ExitStatus.INCONCLUSIVE,
}
PROOF_STATUSES = {
    ProofOutcome.PROVED: ExitStatus.HOLDS,
    ProofOutcome.VIOLATED: ExitStatus.VIOLATED,
    ProofOutcome.NOT_PROVED: ExitStatus.INCONCLUSIVE,
}
MAX_DOUBTS = 3
_LABEL_WIDTH = max(len(answer.value) for answer in Answer)


@dataclass(frozen=True)
class ProofReport:
    """A proof, with the first sentence of each property's docstring."""

    proof: Proof
    meanings: Mapping[str, str] = field(default_factory=dict)


def report(proof_report: ProofReport) -> str:
    """Return the full report."""
    proof = proof_report.proof
    blocks = [
        headline(proof),
        format_labelled_rows(_summary_rows(proof)),
        _steps(proof),
        _open_obligations(proof),
        _properties("invariants", proof.invariants, proof_report),
        _properties("lemmas", tuple(n for n in proof.lemmas if f"def {n}(" not in proof.inferred), proof_report),
        _inferred(proof),
        format_other_warnings(proof),
        format_open_runs(proof, export_text),
        format_proof_counterexample(proof),
        format_refuting_run(proof),
    ]
    return "\n\n".join(block for block in blocks if block)


def summary(proof_report: ProofReport) -> str:
    """Return the status on one line."""
    proof = proof_report.proof
    scope = "; ".join(filter(None, (_bounds(proof), ", ".join(proof.limits), ", ".join(proof.disabled))))
    return f"{_status_label(proof)}  {proof.model}: {reason(proof)}{f' ({scope})' if scope else ''}"


def _status_label(proof: Proof) -> str:
    """Return the coloured, upper-case outcome. An attempt without any counterexample is *unknown*."""
    label = proof.answer if proof.answer is Answer.UNKNOWN else proof.outcome
    return format_label(label.value, PROOF_STATUSES[proof.outcome])


def describe_scope(proof: Proof) -> str:
    """Describe the bounds that remain and the faults that they disable."""
    return "; ".join(filter(None, (" ".join(proof.bounds) or "no bounds", ", ".join(proof.disabled))))


def reason(proof: Proof) -> str:
    """Explain the status in one sentence."""
    undecided = [outcome for outcome in proof.outcomes if outcome.answer is Answer.UNKNOWN]
    if proof.violation:
        return _describe_violation(proof, proof.violation)
    if proof.failures:
        return _with_others(_describe_counterexample(proof, proof.failures[0]), proof.failures)
    if proof.open_runs:
        return proof.open_runs[0].finding
    if proof.is_cut_short:
        cause = proof.out_of_time or "interrupted"
        return f"{cause} after {pluralise(len(proof.outcomes) - len(undecided), 'obligation')}"
    if proof.unfinished_search:
        return proof.unfinished_search
    if undecided:
        return _with_others(f"whether {_describe_outcome(undecided[0])}", undecided)
    proved = f"every obligation is proved{describe_assumptions(proof.assumptions)}"
    return proved if proof.outcomes else "there was nothing to prove"


def _describe_violation(proof: Proof, violation: Violation) -> str:
    what = "an assertion fails" if violation.kind == "assertion" else f"{violation.name} is violated"
    if violation.found is None:
        return what
    used = violation.found.system.protocol.parameters
    changed = (f"{name}={value}" for name, value in used.items() if value != proof.parameters.get(name))
    raised = " ".join(changed)
    return f"{what} after {pluralise(violation.length, 'step')}{f' with {raised}' if raised else ''}"


def _describe_counterexample(proof: Proof, failure: ObligationResult) -> str:
    given = {name: size for name, size in proof.parameters.items() if name in proof.any}
    return failure.obligation.describe_failure() + describe_other_sizes(failure.trace, given)


def describe_other_sizes(trace: Trace | None, given: Mapping[str, object]) -> str:
    """Return a phrase such as ` with nodes=4` if a trace does not have the `given` sizes, or else an empty one."""
    if trace is None:
        return ""
    used = trace.system.protocol.parameters
    changed = [f"{name}={used[name]}" for name, size in given.items() if used[name] != size]
    return f" with {' '.join(changed)}" if changed else ""


def _with_others(first: str, outcomes: Iterable[ObligationResult]) -> str:
    others = len(list(outcomes)) - 1
    return first + (f", and {others} more" if others else "")


def _describe_outcome(outcome: ObligationResult) -> str:
    """Describe an obligation or its failure, with the solver's reason if there is one."""
    fails = outcome.answer is Answer.NOT_INDUCTIVE
    words = outcome.obligation.describe_failure() if fails else str(outcome.obligation)
    return words + (f": {outcome.reason}" if outcome.reason else "")


def _bounds(proof: Proof) -> str:
    return " ".join(f"{name}={_value(proof, name, value)}" for name, value in proof.parameters.items())


def headline(proof: Proof) -> str:
    """Return the outcome, the model and its parameters."""
    label = _status_label(proof)
    padding = " " * (_LABEL_WIDTH - len(click.unstyle(label)))
    return f"{label}{padding}  {click.style(proof.model, bold=True)}  {_bounds(proof)}".rstrip()


def _value(proof: Proof, name: str, value: object) -> str:
    """Format a parameter's value, or mark it as unrestricted."""
    if name in proof.any:
        return "any"
    return "unbounded" if name in proof.unbounded else format_parameter_value(value)


def _summary_rows(proof: Proof) -> Iterator[tuple[str, str]]:
    yield ("found", reason(proof)) if proof.violation else ("covered", _covered(proof))
    if proof.outcome is ProofOutcome.PROVED and not (proof.unbounded or proof.any):
        yield "", "no bound is lifted, so this covers no more than quorate check --exactly"
    if proof.left_out:
        yield "left out", _left_out(proof)
    if proof.bounds:
        yield "bounds", ", ".join(proof.bounds)
    if proof.disabled:
        yield "faults", click.style(", ".join(proof.disabled), fg="yellow")
    yield from assumption_rows(proof.assumptions)
    if proof.unbounded:
        yield "no bound", ", ".join(proof.unbounded)
    if proof.any:
        yield "any", f"number of {', '.join(proof.any)}"
    yield "method", _method(proof)
    yield from limit_rows(proof)
    yield "answers", _count_statuses(proof.outcomes)
    if proof.checked_states:
        counts = f"{pluralise(proof.checked_transitions, 'transition')} and {pluralise(proof.checked_states, 'state')}"
        yield "checked", f"{counts} on the reference engine{_unbounded_checks(proof)}"
    yield "time", f"{proof.elapsed_seconds:.2f} s, {_seconds(proof.outcomes):.2f} s in the solver, seed {proof.seed}"
    yield from (("dropped", f"{name}, a conjecture that {why}") for name, why in proof.dropped.items())
    yield from (("weakened", text) for text in proof.weakened)
    yield from (("omitted", text) for text in proof.omitted)
    yield from (("assumes", text) for text in proof.assumes)


def limit_rows(proof: Proof) -> Iterator[tuple[str, str]]:
    """Yield the rows that say what inference lacked, if it gave up."""
    if argument := proof.argument:
        yield "roles", argument.roles
        yield "argument", argument.broken
        yield from (("", doubt) for doubt in argument.doubts[:MAX_DOUBTS])
    elif proof.inexpressible:
        yield "limit", f"inference cannot express {'; nor '.join(proof.inexpressible)}"


def _left_out(proof: Proof) -> str:
    """List the properties by kind, such as `invariant: a, b; recovery goal: c`."""
    names: dict[str, list[str]] = {}
    for omitted in proof.left_out:
        names.setdefault(omitted.kind, []).append(f"{omitted.name} (searched)" if omitted.searched else omitted.name)
    return "; ".join(f"{kind}: {', '.join(omitted)}" for kind, omitted in names.items())


def _unbounded_checks(proof: Proof) -> str:
    if (checks := proof.unbounded_check) is None:
        return ""
    searched = f"{pluralise(checks.searched_states, 'state')} at raised bounds"
    compared = f"{pluralise(checks.transitions, 'transition')} and {pluralise(checks.states, 'state')}"
    undecided = f", {checks.undecided} undecided" if checks.undecided else ""
    return f"; {searched}; {compared} in the unbounded formulas{undecided}"


def _covered(proof: Proof) -> str:
    if proof.answer is Answer.PROVED:
        return f"every reachable state{' within the bounds below' if proof.bounds else ''}, at any depth"
    what = f"only {', '.join(proof.proved)}" if proof.proved else "nothing is proved"
    return f"{what}: {reason(proof)}"


def _method(proof: Proof) -> str:
    induction = "induction" if proof.k == 1 else f"{proof.k}-induction"
    return (
        f"{induction} with {pluralise(len(proof.lemmas), 'lemma')}" if proof.lemmas else f"{induction} without lemmas"
    )


def _count_statuses(outcomes: Iterable[ObligationResult]) -> str:
    counted = Counter(outcome.answer for outcome in outcomes)
    return ", ".join(f"{counted[answer]} {answer.value}" for answer in Answer if counted[answer]) or "none"


def _group_status(outcomes: list[ObligationResult]) -> str:
    """Return the common status of several obligations, or a count per status."""
    answers = {outcome.answer for outcome in outcomes}
    return answers.pop().value if len(answers) == 1 else _count_statuses(outcomes)


def _seconds(outcomes: Iterable[ObligationResult]) -> float:
    return sum(outcome.seconds for outcome in outcomes)


def _steps(proof: Proof) -> str:
    """Format one line per step, followed by its unproved obligations."""
    ordered = sorted(proof.outcomes, key=lambda outcome: _PARTS.index(outcome.obligation.part))
    groups = [(title, list(outcomes)) for title, outcomes in groupby(_by_step(ordered), lambda o: _title(o.obligation))]
    width = max((len(title) for title, _ in groups), default=0)
    lines = [line for title, outcomes in groups for line in _group(f"{title:{width}}", outcomes)]
    return "\n".join(["obligations", *lines]) if lines else ""


def has_stopped(proof: Proof) -> bool:
    """Return whether an interrupt or a limit, of the solver or of inference, has left a proof unfinished."""
    if proof.outcome is not ProofOutcome.NOT_PROVED:
        return False
    is_undecided = any(outcome.answer is Answer.UNKNOWN for outcome in proof.outcomes)
    has_given_up = any(warning.code is Code.INFERENCE_FAILED for warning in proof.warnings)
    return proof.is_cut_short or is_undecided or has_given_up


def _open_obligations(proof: Proof) -> str:
    lines = [f"  {obligation}" for obligation in proof.open_obligations]
    return "\n".join(["open obligations", *lines]) if lines and has_stopped(proof) else ""


_PARTS = ("initiation", "consecution", "implication", "execution")


def _by_step(outcomes: Iterable[ObligationResult]) -> list[ObligationResult]:
    """Group outcomes by step, in order of first appearance."""
    listed = list(outcomes)
    first = list(dict.fromkeys(_title(outcome.obligation) for outcome in listed))
    return sorted(listed, key=lambda outcome: first.index(_title(outcome.obligation)))


def _title(obligation: Obligation) -> str:
    titles = {"initiation": "initially", "implication": "implied", "execution": "no failure"}
    return titles.get(obligation.part, obligation.action)


def _group(title: str, outcomes: list[ObligationResult]) -> Iterator[str]:
    unproved = [outcome for outcome in outcomes if outcome.answer is not Answer.PROVED]
    count = pluralise(len(outcomes), "obligation")
    yield f"  {title}  {count:>15}  {_seconds(outcomes):8.2f} s  {_group_status(outcomes)}"
    for outcome in unproved:
        marked = click.style(f"{outcome.answer.value:{_LABEL_WIDTH}}", fg=colour_of(_SEVERITIES[outcome.answer]))
        yield f"    {marked}  {_describe_outcome(outcome)}  ({outcome.seconds:.2f} s)"


def _properties(title: str, names: tuple[str, ...], proof_report: ProofReport) -> str:
    width = max(map(len, names), default=0)
    lines = [f"  {name:{width}}  {_describe_property(name, proof_report)}".rstrip() for name in names]
    return "\n".join([title, *lines]) if lines else ""


def _describe_property(name: str, proof_report: ProofReport) -> str:
    """Return a property's summary and its failed obligations."""
    broken = [outcome.obligation for outcome in proof_report.proof.failures if outcome.obligation.property == name]
    failures = ", ".join(_describe_failure(obligation) for obligation in broken)
    return "  ".join(filter(None, (proof_report.meanings.get(name, ""), failures and click.style(failures, fg="red"))))


def _describe_failure(obligation: Obligation) -> str:
    match obligation.part:
        case "initiation":
            return "not true initially"
        case "consecution":
            return f"not preserved by {obligation.action}"
    return "not implied"


def _inferred(proof: Proof) -> str:
    """Format the inferred lemmas as the body of a proof class."""
    if not proof.inferred:
        return ""
    decorator = f"@proof_of({', '.join(map(json.dumps, proof.invariants))})"
    body = textwrap.indent(textwrap.dedent(proof.inferred).strip("\n"), "    ")
    title = "established lemmas" if proof.established else "inferred lemmas"
    return f"{title}; to keep them, use --save-lemmas or paste them into a subclass marked {decorator}\n\n{body}"


def format_proof_counterexample(proof: Proof) -> str:
    """Format the violation, or else the first failure that has a trace. Return "" if there is neither."""
    if proof.violation:
        return format_counterexample(proof.violation)
    if not (failures := proof.failures):
        return ""
    failure = next((failure for failure in failures if failure.trace is not None), failures[0])
    title = f"counterexample: {_describe_counterexample(proof, failure)}"
    if failure.trace is None:
        return f"{title}\n\n  the solver found none in a cluster that is small enough to show"
    if failure.obligation.part == "execution" and failure.trace.from_anywhere:
        title += "; if the first state is unreachable, add a lemma that excludes it"
    return format_titled_trace(title, failure.trace, export_text)


def format_refuting_run(proof: Proof) -> str:
    """Format the run that refutes a lemma of the argument for commit safety. Return "" if there is none."""
    if proof.violation or proof.argument is None or proof.argument.run is None:
        return ""
    return format_titled_trace(f"possible bug: after this run, {proof.argument.broken}", proof.argument.run)


def counterexamples(proof: Proof) -> list[tuple[str, Trace]]:
    """Return the trace of the violation, then those of failed obligations, each with a name for its file."""
    real = [(proof.violation.name, proof.violation.found)] if proof.violation and proof.violation.found else []
    shown = [(failure.obligation, failure.trace) for failure in proof.failures if failure.trace is not None]
    return real + [(re.sub(r"\W+", "-", f"{o.action or o.part} {o.property or 'fails'}"), trace) for o, trace in shown]
