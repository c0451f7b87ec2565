"""`quorate prove`: prove invariants by induction."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

import click

from ...models.language import Protocol
from ..core.proof import Obligation
from ..loading.model import ModelSpec
from ..reporting.proof_text import ProofReport
from . import options
from .command import Subcommand
from .driver import OutputOptions, run_and_report
from .progress import ProgressMeter, format_clock
from .prove_output import PROOF_RENDERER, make_proof_report


@click.command("prove", cls=Subcommand)
@options.model
@click.option(
    "--invariant",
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
@options.names("--unbounded", "Prove for all values of these bound parameters.")
@options.names("--any", "Prove for any size of these clusters or symbol classes.", "any_number")
@click.option("--k", type=click.IntRange(min=1), default=1, show_default=True, help="Depth of k-induction.")
@options.solver
@click.option("--jobs", type=click.IntRange(min=1), metavar="N", help="Solver processes. Default: one per core.")
@options.reporting
def command(
    spec: ModelSpec,
    invariants: tuple[str, ...],
    lemmas: tuple[str, ...],
    no_lemmas: bool,
    houdini: tuple[str, ...],
    infer: bool | None,
    unbounded: tuple[str, ...],
    any_number: tuple[str, ...],
    k: int,
    time_limit: float | None,
    seed: int,
    jobs: int | None,
    **report: Any,
) -> None:
    """Prove invariants of MODEL by induction.

    Bounds that you set stay in force; the proof lifts others and lists those that remain. Proved (exit status 0): the
    invariants hold at any depth, and no step fails. Violated (1): shows a trace from an initial state. Not proved (3,
    or 1 with --invariant): shows a counterexample to induction, whose first state may be unreachable. Unknown (3): the
    solver gave up.
    """
    if no_lemmas and lemmas:
        raise click.UsageError("--no-lemmas cannot be combined with --lemma")
    chosen = lemmas if lemmas or no_lemmas else None

    def search(protocol: Protocol, progress: ProgressMeter) -> ProofReport:
        from .. import prove
        from ..pipeline.proof_scope import without_presets

        started = time.monotonic()

        def show_stage(description: str) -> None:
            progress.show_line(lambda: f"{spec}  {description}  {format_clock(time.monotonic() - started)}")

        proof = prove(
            without_presets(protocol, spec),
            invariants or None,
            chosen,
            unbounded=unbounded,
            any=any_number,
            k=k,
            time_limit=time_limit,
            seed=seed,
            jobs=jobs,
            houdini=houdini,
            infer=infer,
            progress=make_proof_progress(spec, progress),
            stage=show_stage,
        )
        return make_proof_report(proof, protocol, is_default=not invariants)

    run_and_report(spec, search, OutputOptions(**report), PROOF_RENDERER)


def make_proof_progress(spec: ModelSpec, progress: ProgressMeter) -> Callable[[int, int, Obligation], None]:
    """Return a callback that displays the number of finished obligations and the current one."""
    started = time.monotonic()

    def show_line(done: int, total: int, obligation: Obligation) -> None:
        elapsed = time.monotonic() - started
        progress.show_line(lambda: f"{spec}  {done} of {total} obligations  {format_clock(elapsed)}  {obligation}")

    return show_line
