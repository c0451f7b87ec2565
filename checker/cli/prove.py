"""`quorate prove`: prove invariants by induction."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import click

from ...models.language import ModelError, Protocol
from ...models.language.proofs import with_proofs_defining
from ...models.language.protocol import as_instance_of
from ...traces import Trace
from ...traces.display.summaries import property_summaries
from ..core import LimitExceeded
from ..core.results.proof import InductionGap, Obligation, Proof, ProofNews, ProofOutcome
from ..loading.model import ModelSpec
from ..reporting.console import keep_verdict, print_stderr
from ..reporting.proof_brief import brief_report, format_news
from ..reporting.proof_json import as_json
from ..reporting.proof_text import ProofReport, counterexamples, report, summary
from ..runtime.exit_status import ExitStatus
from ..semantics import System
from . import options
from .command import Subcommand
from .driver import OutputOptions, ResultRenderer, relativise_paths, relativise_warnings, run_and_report
from .progress import ProgressMeter, format_clock
from .reporting import report_result

if TYPE_CHECKING:
    from ..workflows.saved_lemmas import LemmaFile


@click.command("prove", cls=Subcommand)
@options.model
@click.option(
    "--invariant",
    "--property",
    "invariants",
    metavar="NAME",
    multiple=True,
    help="Invariant to prove; may be repeated. Default: the model's default proof, or else all.",
)
@click.option(
    "--lemma",
    "lemmas",
    metavar="NAME",
    multiple=True,
    help="Use and prove this lemma; may be repeated. Default: all lemmas of the model.",
)
@click.option("--no-lemmas", is_flag=True, help="Use no lemmas.")
@options.names("--houdini", "Conjectured lemmas; only their largest inductive subset is used.")
@click.option(
    "--infer/--no-infer", default=None, help="Force or disable the inference of lemmas after a failed induction."
)
@click.option("--save-lemmas", is_flag=True, help="Add the inferred lemmas to the model's file, as a proof class.")
@options.names("--unbounded", "Prove for all values of these bound parameters.")
@options.names("--any", "Prove for any size of these clusters or symbol classes.", "any_number")
@click.option("--k", type=click.IntRange(min=1), default=1, show_default=True, help="Depth of k-induction.")
@options.solver
@click.option(
    "--time",
    "seconds",
    callback=options.as_seconds,
    metavar="TIME",
    help="Stop the whole command after this time, and report the open obligations: 90 (s), 5m, 2h.",
)
@click.option("--jobs", type=click.IntRange(min=1), metavar="N", help="Solver processes. Default: one per core.")
@click.option("-v", "--verbose", is_flag=True, help="Print every obligation and the whole counterexample of a failure.")
@options.reporting
@options.reports
@options.strict
@options.accept
def command(
    spec: ModelSpec,
    invariants: tuple[str, ...],
    lemmas: tuple[str, ...],
    no_lemmas: bool,
    houdini: tuple[str, ...],
    infer: bool | None,
    save_lemmas: bool,
    unbounded: tuple[str, ...],
    any_number: tuple[str, ...],
    k: int,
    time_limit: float | None,
    seconds: float | None,
    seed: int,
    jobs: int | None,
    **report: Any,
) -> None:
    """Prove invariants of MODEL by induction.

    Bounds that you set stay in force; the proof lifts others and lists those that remain. Proved (exit status 0): the
    invariants hold at any depth, and no step fails. Violated (1): shows a trace from an initial state. Not proved (3):
    shows a counterexample to induction, whose first state may be unreachable. Unknown (3): the solver gave up. With
    --strict, a proof that has a warning exits with 2.
    """
    if no_lemmas and lemmas:
        raise click.UsageError("--no-lemmas cannot be combined with --lemma")
    chosen = lemmas if lemmas or no_lemmas else None
    if save_lemmas and (chosen is not None or infer is False):
        raise click.UsageError("--save-lemmas cannot be combined with --no-infer, --lemma or --no-lemmas")
    files: list[LemmaFile] = []
    output = OutputOptions(**report)

    def search(protocol: Protocol, progress: ProgressMeter) -> ProofReport:
        from .. import prove
        from ..pipeline.proving.scope import without_presets
        from ..workflows.saved_lemmas import LemmaFile

        if save_lemmas:
            files.append(LemmaFile(protocol))
        started = time.monotonic()

        def show_stage(description: str) -> None:
            progress.show_line(lambda: f"{spec}  {description}  {format_clock(time.monotonic() - started)}")

        def show_news(news: ProofNews) -> None:
            progress.keep_line(f"{spec}  {relativise_paths(format_news(news, _explain_gap))}")

        proof = prove(
            without_presets(protocol, spec),
            invariants or None,
            chosen,
            unbounded=unbounded,
            any=any_number,
            k=k,
            time_limit=time_limit,
            seconds=seconds,
            seed=seed,
            jobs=jobs,
            houdini=houdini,
            infer=save_lemmas or infer,
            progress=make_proof_progress(spec, progress),
            stage=show_stage,
            news=None if progress.is_silent else show_news,
        )
        return _make_proof_report(proof, protocol)

    def search_or_report_stop(protocol: Protocol, progress: ProgressMeter) -> ProofReport:
        try:
            return search(protocol, progress)
        except KeyboardInterrupt, MemoryError, LimitExceeded:
            # Unlike a check, a proof may stop without a result. The reports of an earlier pass must not outlive it.
            progress.close()
            report_result(Proof.stopped(str(spec), protocol.parameters, invariants), output.reports)
            raise

    def deliver(account: ProofReport, report: OutputOptions) -> None:
        report_result(account.proof, report.reports, is_strict=report.strict)
        for file in files:
            with keep_verdict():
                if file.save(account.proof):
                    print_stderr(relativise_paths(f"saved the lemmas as {file.name} in {file.path}"))
                else:
                    print_stderr("no lemmas were inferred, so none were saved")

    run_and_report(spec, search_or_report_stop, output, replace(PROOF_RENDERER, deliver=deliver))


def make_proof_progress(spec: ModelSpec, progress: ProgressMeter) -> Callable[[int, int, Obligation], None]:
    """Return a callback that displays the number of finished obligations and the current one."""
    started = time.monotonic()

    def show_line(done: int, total: int, obligation: Obligation) -> None:
        elapsed = time.monotonic() - started
        progress.show_line(lambda: f"{spec}  {done} of {total} obligations  {format_clock(elapsed)}  {obligation}")

    return show_line


def _make_proof_report(proof: Proof, protocol: Protocol) -> ProofReport:
    """Attach the summary of each property to a proof."""
    from ..pipeline.proving.goal import RECORDER_SUMMARIES  # it imports z3

    names = (*proof.invariants, *proof.lemmas)
    named = property_summaries(System(protocol))
    with suppress(ModelError):  # an inferred lemma may have the name of one in a proof class that does not fit
        named = property_summaries(System(as_instance_of(with_proofs_defining(type(protocol), names), protocol)))
    named |= RECORDER_SUMMARIES
    return ProofReport(proof, {name: named.get(name, "") for name in names})


def _status(account: ProofReport) -> ExitStatus:
    """Return the exit status. A violation takes precedence over a later interrupt."""
    proof = account.proof
    if proof.violation:
        return ExitStatus.VIOLATED
    if proof.interrupted:
        return ExitStatus.INTERRUPTED
    return ExitStatus.HOLDS if proof.outcome is ProofOutcome.PROVED else ExitStatus.INCONCLUSIVE


def _with_model_name(account: ProofReport, model: str) -> ProofReport:
    """Use the model's command-line name, and paths relative to the current folder."""
    proof = account.proof.named(model)
    return replace(
        account,
        proof=replace(
            proof,
            weakened=tuple(map(relativise_paths, proof.weakened)),
            omitted=tuple(map(relativise_paths, proof.omitted)),
            assumes=tuple(map(relativise_paths, proof.assumes)),
            warnings=relativise_warnings(proof.warnings),
        ),
    )


def _has_begun(account: ProofReport) -> bool:
    """Return whether a state was searched or an obligation reached the solver."""
    proof = account.proof
    return proof.checked_states > 0 or any(outcome.seconds > 0 for outcome in proof.outcomes)


def _explain_gap(trace: Trace) -> InductionGap:
    from ..pipeline.proving.explanation import explain_gap  # it imports z3, which `--help` does not need

    return explain_gap(trace)


PROOF_RENDERER = ResultRenderer[ProofReport](
    _with_model_name,
    report,
    summary,
    as_json,
    lambda account: counterexamples(account.proof),
    _status,
    "unknown",
    warnings=lambda account: account.proof.warnings,
    unfinished=lambda account: not (account.proof.failures or account.proof.open_runs),
    has_begun=_has_begun,
    accept=lambda account, names: replace(account, proof=account.proof.accept(*names)),
    open_runs=lambda account: account.proof.open_runs,
    brief=lambda account: brief_report(account, _explain_gap),
)
