"""`simulate --traces`: save generated test traces and report their coverage."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from ...traces.branches import Arm
from ...traces.show import pluralise
from ..loading.model import options_for
from ..reporting.trace_files import save_in_folder
from ..strategies.test_generation import CoverageTarget, Tour


def save_tour(tour: Tour, model: str, folder: Path) -> str:
    """Save the traces in a folder and return a summary. Raises: `ModelError` if it cannot be written."""
    for trace in tour.traces:
        save_in_folder(folder, replace(trace, model=model))
    return "\n".join(_summary_lines(tour, model, folder))


def _summary_lines(tour: Tour, model: str, folder: Path) -> Iterator[str]:
    command = shlex.join(["quorate", "replay", str(folder), *options_for(model)])
    if tour.traces:
        runs = pluralise(len(tour.traces), "run")
        yield f"saved     {runs} without a violation in {folder}; to replay them: {command}"
    (steps, branches), (all_steps, all_branches) = (
        _count_steps_and_branches(tour.met),
        _count_steps_and_branches(tour.met | tour.missed),
    )
    yield f"coverage  {steps} of {all_steps} actions, handlers and faults, {branches} of {all_branches} branches"
    if tour.ended:
        yield f"stopped   {tour.ended}"
    # Steps by name, then branches by source location.
    yield from (f"missed    {part}" for part in sorted(tour.missed, key=lambda part: (isinstance(part, Arm), part)))


def _count_steps_and_branches(parts: Iterable[CoverageTarget]) -> tuple[int, int]:
    kinds = [isinstance(part, Arm) for part in parts]
    return kinds.count(False), kinds.count(True)
