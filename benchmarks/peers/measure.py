"""Interleaved runs of the tools, so that changes in machine load affect them all."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

from .cases import PeerCase, ProblemSize
from .process import MeasuredProcess, last_line, run
from .tool import PeerReport, PeerTool


@dataclass(frozen=True)
class PeerRun:
    """One completed run."""

    process: MeasuredProcess
    report: PeerReport


@dataclass
class PeerRow:
    """The runs of one tool, case and thread count, or the reason that the tool is missing or failed."""

    case: PeerCase
    size: ProblemSize
    tool: PeerTool
    threads: int
    runs: list[PeerRun] = field(default_factory=list)
    missing: str | None = None
    failed: str | None = None

    @property
    def differs(self) -> str | None:
        """A description of any wrong verdict or state count, or None."""
        if any(not run.report.holds for run in self.runs):
            return "a property is violated"
        counts = {run.report.distinct for run in self.runs}
        expected = {count for count in [self.size.expected(self.tool.name)] if count is not None}
        return f"distinct states {sorted(counts | expected)}" if self.runs and len(counts | expected) > 1 else None


@dataclass(frozen=True)
class SizePolicy:
    """The choice of sizes: `quick` for a smoke test, `whole` to include the runs that take many minutes."""

    quick: bool = False
    whole: bool = False

    def of(self, case: PeerCase, tool: PeerTool) -> ProblemSize | None:
        """Return the size to run, or None to skip the case. It is the same for every tool."""
        if self.quick:
            return case.quick
        return None if tool.name in case.slow and not self.whole else case.full


def plan_rows(
    cases: Sequence[PeerCase], tools: Sequence[PeerTool], threads: Sequence[int], sizes: SizePolicy
) -> Iterator[PeerRow]:
    """Yield the rows to measure, ordered by case, thread count and tool."""
    for case in cases:
        for count in threads:
            for tool in tools:
                size = sizes.of(case, tool)
                if size is not None and tool.name in case.tools:
                    yield PeerRow(case, size, tool, count)


def run_rows(table: Sequence[PeerRow], runs: int, log: Callable[[str], None]) -> None:
    """Run each row `runs` times, in round-robin order."""
    for _ in range(runs):
        for row in table:
            if row.missing is None and row.failed is None:
                log(f"{row.case.name}: {row.tool.name}, threads {row.threads}")
                _run(row)


def _run(row: PeerRow) -> None:
    row.missing = row.tool.prepare(row.case, row.size, row.threads)
    if row.missing is None:
        try:
            process = run(row.tool.command(row.case, row.size, row.threads), row.tool.folder)
            row.runs.append(PeerRun(process, _parse_output(row.tool, process)))
        except (OSError, ValueError) as error:
            row.failed = str(error)


def _parse_output(tool: PeerTool, process: MeasuredProcess) -> PeerReport:
    """Parse a run's output. Raises: `ValueError` with the last line of a run that gave no result."""
    try:
        return tool.read(process.output)
    except (ValueError, KeyError) as error:
        detail = last_line(process.errors or process.output)
        raise ValueError(f"ended with status {process.status}: {detail}") from error
