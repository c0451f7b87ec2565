"""The warnings about a model itself, which every check and proof of it shows."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.memo import once_per_check
from ...ir import Program
from ...ir.callgraph import direct_callees, fields_read, fields_written
from ...ir.cuts import with_cut_steps
from .overrides import specification_warnings
from .unused import check_unused


@once_per_check
def model_caveats(program: Program) -> tuple[Diagnostic, ...]:
    """Return the warnings. Raises: `ModelError` if a candidate change has no effect."""
    return *check_unused(program), *specification_warnings(program), *_instant_restarts(program), *_doubts(program)


def _doubts(program: Program) -> Iterator[Diagnostic]:
    for step, place in program.doubtful_guards:
        text = (
            f"a lookup in {step}, at line {place.line}, might fail if heard(...) had fewer messages; only the "
            "reference engine tries that, so test its index or key first"
        )
        yield Diagnostic(text, Code.LOOKUP_IN_GUARD, step, place)


def _instant_restarts(program: Program) -> Iterator[Diagnostic]:
    """Warn if a restart uses timers after an interrupted step. Any other crash can be put off until its restart."""
    if program.timing is None:
        return
    timers = {field.name for field in program.timing.fields}
    interrupted = {step.process for step in with_cut_steps(program)[1] if step.restarts}
    for process in program.processes:
        if process.type in interrupted and process.restart and process.epilogue:
            (own,) = set(direct_callees(*program.functions[process.restart].body)) - {process.epilogue}
            restart = program.functions[own]
            if timers & (fields_read(program, restart) | fields_written(program, restart)):
                text = f"{own} uses timers, and runs at once after a crash at a sync point; downtime is not checked"
                yield Diagnostic(text, Code.INSTANT_RESTART, own, restart.place)
