"""Make the analysis sample every process, so that small models test the verification of its predictions."""

from contextlib import contextmanager
from unittest.mock import patch

from quorate.checker.core.reduction.local_moves import possible_liars
from quorate.checker.engines.native.tables import analysis, cells
from quorate.checker.engines.native.tables.group import Group


class _PoorAnalysis(analysis._Analysis):
    """An analysis to which no value is new, so that it has one local state for each projection, and the seeds."""

    def run(self):
        if self._tables.sampled:
            start, size = self._graphs.cells[cells.NOVELTY], 2**cells.NOVELTY_BITS // 8
            self._graphs.cells[start : start + size // 8] = memoryview(b"\xff" * size).cast("q")
        super().run()


@contextmanager
def poor_samples(values):
    """Sample by projections with at most that many values. Yield the list of the samplings that were used."""
    analyse, used = analysis.analyse_processes, []

    def sampled(system, symmetry, silent, linked, options, budget, heard, sampling):
        if sampling is not None and not heard and not possible_liars(system):
            senders = [first for first, _ in Group(system, symmetry).spans if system.refs[first] not in silent]
            sampling = sampling._replace(projections=dict.fromkeys(senders, values))
            used.append(sampling)
        return analyse(system, symmetry, silent, linked, options, budget, heard, sampling)

    with patch.object(analysis, "analyse_processes", sampled), patch.object(analysis, "_Analysis", _PoorAnalysis):
        yield used
