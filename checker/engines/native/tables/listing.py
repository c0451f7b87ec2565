"""The test of each control state of an unbounded network, for a target that reads no messages.

A breadth-first search meets a control state again with every new set of messages, and can have millions of states for
a few thousand control states. The sweep keeps only the largest sets. It reaches the same control states, which is all
that such a target can tell apart, and they are tested once it has finished.

An unfinished sweep is of no use here: it has the states of low rank, and may lack a crash in the first step.
So its work is not counted, and the tests or a breadth-first search in their place keep the whole allowance.

Recovery is such a target, since it loses the messages in flight. A goal that reads messages gets a search of the
protocol's own network, because the largest sets would be the wrong ones for it.
"""

from __future__ import annotations

from dataclasses import replace

from ....core import Findings, LimitExceeded, Limits, Options, Statistics, StopReason, StopSearch
from ....core.stored_state import StoredState
from ....runtime.meter import charge, uncounted, work_done
from ....semantics import State
from ..base.memory import RegionAllocator
from . import cells
from .arena import linked_list
from .model import TableModel
from .reader import ListingReader
from .search import SHORT_ROUND, Mode, TableSearch

SHARE = 0.5
"""The part of the remaining work and time after which the sweep gives up."""

MAX_GENERATED = 100_000_000
"""The generated states after which the sweep gives up in any case, so that a target near the start is still found."""

SECONDS_PER_ITEM = 1e-6
"""The nominal price of sorting a control state."""


class Unlisted(Exception):
    """The sweep has not finished, because it needs more than its share or because a step fails."""


class Listing(TableSearch):
    """A sweep, and then the test of its control states. Those with the shortest paths come first."""

    def __init__(
        self, model: TableModel, options: Options, memory: RegionAllocator, statistics: Statistics, *, keeps_heard: bool
    ) -> None:
        assert options.listing is not None
        self._share = _share_of(options.listing)
        self._is_listed = False
        self._found: list[State] | None = None
        findings = Findings(go_on=False)
        super().__init__(model, options, memory, statistics, findings, Mode.LISTING, keeps_heard=keeps_heard)

    def find_target(self) -> list[State] | None:
        """Return the control states on a path to a target, if there is one. Raises: `Unlisted`, or as `search`."""
        try:
            self.search()
        except StopSearch:  # The breadth-first search reports the failure, or a target before it.
            raise Unlisted from None
        except LimitExceeded as limit:
            # With a limit on its work, the breadth-first search would test fewer states than another machine does.
            if self._is_listed or limit.stop.reason is not StopReason.MEMORY or self._options.limits.work is not None:
                raise
            raise Unlisted from None
        return self._found

    def _traverse(self, root: int) -> None:
        with uncounted():
            self._sweep()
        self._is_listed = True
        self._test_states(root)

    def _sweep_round(self, number: int) -> None:
        try:
            self._share.check(self._statistics)
        except LimitExceeded:
            raise Unlisted from None
        self._call("sweep", self._workers[number].address, SHORT_ROUND)

    def _test_states(self, root: int) -> None:
        is_target, memory = self._options.is_target, self._arena.cells
        assert is_target is not None
        reader = ListingReader(self._model, memory)
        items = list(linked_list(memory, memory[root + cells.NEXT_ITEM], cells.NEXT_ITEM))
        items.sort(key=lambda item: memory[item + cells.PATH_LENGTH])
        charge(SECONDS_PER_ITEM * len(items))
        for item in items:
            self._caller.resume()
            is_outside = memory[memory[item + cells.CONTROL] + cells.FLAGS] & cells.OUTSIDE
            if not is_outside and is_target(StoredState(reader, item)):
                backwards = [reader.decode(earlier) for earlier in linked_list(memory, item, cells.PARENT_ITEM)]
                self._found = backwards[::-1]
                return


def _share_of(whole: Limits) -> Limits:
    share = Limits(generated=MAX_GENERATED)
    if whole.work is not None:
        share = replace(share, work=work_done() + SHARE * (whole.work - work_done()))
    if whole.deadline is not None:
        share = replace(share, seconds=SHARE * whole.deadline.remaining).begun()
    return share
