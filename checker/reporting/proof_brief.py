"""The short report of a proof that is undecided: the verdict, the next step, and the gap."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterator, Sequence

from ...traces import Trace
from ...traces.display.model_values import pluralise
from ...traces.export.text import annotate_steps, format_headline
from ..core.results.proof import Answer, InductionGap, KeptBound, Proof, ProofNews, ProofOutcome
from .proof_text import ProofReport, describe_other_sizes, format_refuting_run, headline, limit_rows, reason, report
from .text import format_labelled_rows, format_titled_trace

WIDTH = 110

MAX_OWNERS, MAX_CHANGES, MAX_WARNINGS = 6, 3, 2
"""Limits in lines, which keep the report and the notes on its trace files within 25."""


def brief_report(account: ProofReport, explain: Callable[[Trace], InductionGap]) -> str:
    """Return the short report, or the full one if the proof is decided."""
    proof = account.proof
    if proof.outcome is not ProofOutcome.NOT_PROVED:
        return report(account)
    rows = [("proved", ", ".join(proof.proved))] if proof.proved else []
    if run := format_refuting_run(proof):  # a reachable state says more than a counterexample to induction
        rows += limit_rows(proof)
        rows.append(("next", "decide whether the run below is intended; if so, add lemmas of your own"))
        rows += _warning_rows(proof)
        return f"{headline(proof)}\n\n{format_labelled_rows(rows)}\n\n{run}"
    if proof.interrupted:
        rows += [("stopped", f"interrupted while {proof.stage or 'proving'}"), ("so far", _describe_progress(proof))]
    if proof.failure or not proof.interrupted:
        rows += [("reason", reason(proof)), ("next", _next_step(proof))]
    trace = proof.failure and proof.failure.trace
    if trace and trace.from_anywhere:
        rows += _gap_rows(trace, explain(trace))
    rows += limit_rows(proof)
    if proof.established:
        count = pluralise(len(proof.established), "lemma")
        rows.append(("lemmas", f"{count} established, which --save-lemmas adds to the model's file:"))
        rows += _rows("", textwrap.wrap(", ".join(proof.established), WIDTH, max_lines=2, placeholder=" ..."), 2)
    rows += _warning_rows(proof)
    rows.append(("more", "-v prints the obligations, the lemmas and the whole counterexample"))
    blocks = [headline(proof), format_labelled_rows(rows)]
    if trace and trace.length and not trace.from_anywhere:
        blocks.append(_format_false_lemma(trace))
    return "\n\n".join(blocks)


def format_news(news: ProofNews, explain: Callable[[Trace], InductionGap]) -> str:
    """Format what a user can act on while the proof goes on."""
    if isinstance(news, KeptBound):
        return _format_kept_bound(news)
    if not news.from_anywhere:
        return f"no verdict yet: inference goes on without a false lemma\n\n{_format_false_lemma(news)}\n"
    step = news.moments[-1].step.title
    sizes = _describe_undeclared_sizes(news)
    rows = [("reason", f"{step} does not preserve {news.violated}{sizes}"), ("next", _ask_for_lemma(news.violated))]
    rows += _gap_rows(news, explain(news))
    return f"no verdict yet: inference goes on, and Ctrl-C ends it\n\n{format_labelled_rows(rows)}\n"


def _format_kept_bound(bound: KeptBound) -> str:
    condition = "must stay" if bound.must_stay else "stays, unless the proof can do without this code"
    lines = [f"{bound.name}={bound.value} {condition}: {bound.obstacle}"]
    if bound.advice:
        lines.append(f"  to lift it, {bound.advice}")
    return "\n".join(lines)


def _format_false_lemma(trace: Trace) -> str:
    return format_titled_trace(f"{trace.violated} is false after this run{_describe_undeclared_sizes(trace)}", trace)


def _describe_undeclared_sizes(trace: Trace) -> str:
    return describe_other_sizes(trace, type(trace.system.protocol)._clusters)


def _describe_progress(proof: Proof) -> str:
    proved = sum(outcome.answer is Answer.PROVED for outcome in proof.outcomes)
    counts = f"{pluralise(proved, 'obligation')} proved, and {len(proof.outcomes) - proved} open"
    return f"no violation, and no invariant is established; {counts}" if proof.outcomes else "nothing is established"


def _ask_for_lemma(name: str) -> str:
    otherwise = f"{name} is false" if name else "the step fails"
    return f"if the state below cannot occur, add a @lemma that says why; if it can, {otherwise}"


def _next_step(proof: Proof) -> str:
    if proof.failure is None:
        return "try a longer --time-limit or another --seed, or keep a bound with -p"
    obligation, trace = proof.failure.obligation, proof.failure.trace
    if trace is None:
        return "the solver found no counterexample in a small cluster; fix the bounds with -p to see one"
    if not trace.from_anywhere:
        return f"correct or remove {obligation.property or obligation.action}, which fails in a reachable state"
    return _ask_for_lemma(obligation.property)


def _gap_rows(trace: Trace, gap: InductionGap) -> Iterator[tuple[str, str]]:
    width = max(map(len, gap.fields), default=0)
    lines = [f"{owner:{width}}  {'  '.join(fields)}".strip() for owner, fields in gap.fields.items()]
    yield from _rows("state", [line if len(line) <= WIDTH else f"{line[: WIDTH - 3]}..." for line in lines], MAX_OWNERS)
    if trace.length:
        *_, (_, notes) = annotate_steps(trace)
        yield "step", format_headline(trace, trace.length)
        yield from _rows("", [f"  {note}" for note in notes], MAX_CHANGES)
    samples = pluralise(gap.sampled, "sampled state")
    if gap.unreached:
        yield "unseen", f"none of {samples} has {' with '.join(gap.unreached)}"
    else:
        yield "unseen", f"no few facts set this state apart from {samples}"


def _warning_rows(proof: Proof) -> Iterator[tuple[str, str]]:
    for label in ("warning", "accepted"):
        yield from _rows(label, [warning.named for warning in proof.warnings if warning.label == label], MAX_WARNINGS)


def _rows(title: str, lines: Sequence[str], most: int) -> list[tuple[str, str]]:
    if len(lines) > most:
        lines = [*lines[: most - 1], f"and {len(lines) - most + 1} more"]
    return [("" if number else title, line) for number, line in enumerate(lines)]
