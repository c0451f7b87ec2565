"""The short report of a proof that is undecided: the verdict, the next step, and the gap."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterator, Sequence

from ...traces import Trace
from ...traces.display.model_values import pluralise
from ...traces.export.text import annotate_steps, format_circumstances, format_headline
from ..core.results.proof import (
    ANY_STEP,
    Answer,
    BlindSpot,
    InductionGap,
    KeptBound,
    Obligation,
    Obstacle,
    Proof,
    ProofNews,
    ProofOutcome,
)
from .open_runs import format_open_runs, format_other_warnings
from .proof_text import (
    ProofReport,
    describe_other_sizes,
    format_refuting_run,
    has_stopped,
    headline,
    limit_rows,
    reason,
    report,
)
from .text import format_labelled_rows, format_titled_trace

WIDTH = 110

MAX_OPEN, MAX_CHANGES, MAX_WARNINGS = 3, 3, 2
"""Limits in lines, which keep a usual report within 25. The state has none, since the advice is about all of it."""

MAX_OPEN_STEPS = 3

BLIND_SPOT_ADVICE: dict[BlindSpot, tuple[str, ...]] = {
    "copies": (
        "no lemma can exclude the copies in the state below, because under_way is a set",
        "if equal messages are never in flight together, declare network = Bag(copies=1), which drops a second copy",
        "or else put a number in the message, and let its receiver ignore a number that it has seen",
    ),
    "order": (
        "no lemma over under_way(M) alone can exclude the queue in the state below, because that is a set",
        "add a @lemma over under_way(M, skip=1), which has the messages that wait behind another",
        "or else put a number in the message, and let its receiver accept only the next one",
    ),
    "budget": (
        "no lemma can exclude the state below, because a lemma cannot read how much of a fault's budget is left",
        "state that limit as a condition on the state, with Crash(when=...) or @assume",
    ),
}


def brief_report(account: ProofReport, explain: Callable[[Trace], InductionGap]) -> str:
    """Return the short report, or the full one if the proof is decided."""
    proof = account.proof
    if proof.outcome is not ProofOutcome.NOT_PROVED:
        return report(account)
    if proof.open_runs and not (proof.failures or proof.is_cut_short):
        blocks = [headline(proof), format_open_runs(proof), format_other_warnings(proof)]
        return "\n\n".join(filter(None, blocks))
    rows = [("proved", ", ".join(proof.proved))] if proof.proved else []
    if run := format_refuting_run(proof):  # a reachable state says more than a counterexample to induction
        rows += limit_rows(proof)
        rows += _open_rows(proof) if proof.is_cut_short else []
        rows.append(("next", "decide whether the run below is intended; if so, add lemmas of your own"))
        rows += _warning_rows(proof)
        return f"{headline(proof)}\n\n{format_labelled_rows(rows)}\n\n{run}"
    if proof.is_cut_short:
        cause = proof.out_of_time or "interrupted"
        rows += [("stopped", f"{cause} while {proof.stage or 'proving'}"), ("so far", _describe_progress(proof))]
    trace = proof.failure and proof.failure.trace
    if proof.failure or not proof.is_cut_short:
        rows.append(("reason", reason(proof)))
    if trace and trace.from_anywhere:
        assert proof.failure is not None
        rows += _gap_rows(trace, explain(trace), proof.failure.obligation.property)
    elif proof.failure or not proof.is_cut_short:
        rows.append(("next", _next_step(proof)))
    rows += _open_rows(proof)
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
    if isinstance(news, Obstacle):
        advice = f"\n  to avoid that, {news.advice}" if news.advice else ""
        return f"no verdict yet: the proof tries to keep some bounds; without them, {news.problem}{advice}"
    if isinstance(news, KeptBound):
        return _format_kept_bound(news)
    if not news.from_anywhere:
        return f"no verdict yet: inference goes on without a false lemma\n\n{_format_false_lemma(news)}\n"
    step = news.moments[-1].step.title
    rows = [("reason", f"{step} does not preserve {news.violated}{_describe_undeclared_sizes(news)}")]
    rows += _gap_rows(news, explain(news), news.violated)
    return f"no verdict yet: the proof goes on, and Ctrl-C ends it\n\n{format_labelled_rows(rows)}\n"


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
    counts = f"{pluralise(proved, 'obligation')} proved, and {len(proof.open_obligations)} open"
    return f"no violation, and no invariant is established; {counts}" if proof.outcomes else "nothing is established"


def _open_rows(proof: Proof) -> list[tuple[str, str]]:
    """Name the open obligations after a stop, with a line for each property."""
    if not has_stopped(proof):
        return []
    steps: dict[str, list[str]] = {}
    for obligation in proof.open_obligations:
        steps.setdefault(obligation.property or "no failure", []).append(_name_step(obligation))
    lines = [f"{name}: {', '.join(_at_most(titles, MAX_OPEN_STEPS + 1))}" for name, titles in steps.items()]
    return _rows("open", lines, MAX_OPEN)


def _name_step(obligation: Obligation) -> str:
    if obligation.action == ANY_STEP:
        return "every step"
    if obligation.part == "implication":
        return "from the lemmas"
    return obligation.action or "initially"


def _advise(gap: InductionGap, name: str) -> Sequence[str]:
    if gap.blind_spot is not None:
        return BLIND_SPOT_ADVICE[gap.blind_spot]
    otherwise = f"{name} is false" if name else "the step fails"
    return [f"if the state below cannot occur, add a @lemma that says why; if it can, {otherwise}"]


def _next_step(proof: Proof) -> str:
    if proof.failure is None:
        return "try a longer --time-limit or another --seed, or keep a bound with -p"
    obligation, trace = proof.failure.obligation, proof.failure.trace
    if trace is None:
        return "the solver found no counterexample in a small cluster; fix the bounds with -p to see one"
    return f"correct or remove {obligation.property or obligation.action}, which fails in a reachable state"


def _gap_rows(trace: Trace, gap: InductionGap, name: str) -> Iterator[tuple[str, str]]:
    yield from _rows("next", _advise(gap, name))
    yield from _rows("state", list(_format_state(gap)))
    if trace.length:
        *_, (step, notes) = annotate_steps(trace)
        yield "step", format_headline(trace, trace.length, has_phase=False)
        # The first notes say what the step has heard, which may be forged and so be missing from the state.
        yield from _rows("", [f"  {note}" for note in notes], len(format_circumstances(step)) + MAX_CHANGES)
    samples = pluralise(gap.sampled, "sampled state")
    if not gap.sampled:
        yield (
            "unseen",
            "no state could be sampled with these parameters; if no run starts with them, a lemma can say so",
        )
    elif gap.unreached:
        yield "unseen", f"none of {samples} has {' with '.join(gap.unreached)}"
    else:
        yield "unseen", f"no few facts set this state apart from {samples}"


def _warning_rows(proof: Proof) -> Iterator[tuple[str, str]]:
    for label in ("warning", "accepted", "note"):
        yield from _rows(label, [warning.named for warning in proof.warnings if warning.label == label], MAX_WARNINGS)


def _format_state(gap: InductionGap) -> Iterator[str]:
    """Yield the lines of each owner. They break between facts, and within one only if it is too long by itself."""
    width = max(map(len, gap.fields), default=0)
    for owner, facts in gap.fields.items():
        lead = f"{owner:{width}}  " if owner else ""
        room = WIDTH - len(lead)
        lines: list[str] = []
        for fact in facts:
            if lines and len(f"{lines[-1]}  {fact}") <= room:
                lines[-1] += f"  {fact}"
            else:
                lines += textwrap.wrap(fact, room, subsequent_indent="  ", break_long_words=False)
        yield lead + lines[0]
        yield from (" " * len(lead) + line for line in lines[1:])


def _at_most(items: Sequence[str], most: int) -> Sequence[str]:
    return items if len(items) <= most else [*items[: most - 1], f"and {len(items) - most + 1} more"]


def _rows(title: str, lines: Sequence[str], most: int | None = None) -> list[tuple[str, str]]:
    shown = lines if most is None else _at_most(lines, most)
    return [("" if number else title, line) for number, line in enumerate(shown)]
