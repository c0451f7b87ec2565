"""`--curves FILE`: a progress plot that is updated during the search."""

from __future__ import annotations

import time
from pathlib import Path

from ...models.language import ModelError
from ..core import Progress, Result, Statistics
from ..core.results.progress_plot import plot_progress
from ..reporting.console import print_stderr
from ..reporting.output import write

REDRAW_SECONDS = 5.0


def require_svg(path: Path | None) -> None:
    """Raise `ModelError` if the path has a suffix other than `.svg`."""
    if path is not None and path.suffix.lower() not in ("", ".svg"):
        raise ModelError("unknown-format", f"{path} does not end in .svg", because="progress plots are SVG")


class ProgressPlotter:
    """Progress callback that redraws the plot every few seconds and when the search ends.

    Write failures are reported without stopping the search.
    """

    def __init__(self, path: Path, name: str, progress: Progress) -> None:
        self._path = path
        self._name = name
        self._progress = progress
        self._due = time.monotonic() + REDRAW_SECONDS

    def __call__(self, statistics: Statistics) -> None:
        """Forward the statistics and redraw if due. Called once per state, so it must be cheap."""
        self._progress(statistics)
        if time.monotonic() >= self._due:
            if levels := statistics.course:
                self._write(plot_progress(self._name, levels, statistics.distinct, complete=False))
            self._due = time.monotonic() + REDRAW_SECONDS

    def close(self, result: Result) -> None:
        """Draw the final plot."""
        if result.levels:
            self._write(result.named(self._name).curves())
        else:
            print_stderr(
                f"{self._path} was not updated: the result comes from random walks, which have no progress plot"
            )

    def _write(self, svg: str) -> None:
        try:
            write(self._path, svg)
        except ModelError as error:
            print_stderr(str(error))
