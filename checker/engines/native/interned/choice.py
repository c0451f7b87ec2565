"""The choice between packed and interned states, which is made during a search.

Every search starts on packed states. If its levels predict a long run, it starts again with the kernels for
interned states. It returns to packed states if the tables hit too rarely.

The final counts and the counterexample are the same. With symmetry, a step that exceeds two bounds may be counted under
either.

States always stay packed in these cases:

- shards, checkpoints, temporal properties and walks;
- a `MessageSet`, a model without messages, actions of the protocol itself, drawn arguments, or `sent`;
- a history, assumption or step invariant that reads messages in flight;
- `Byzantine`, `RestoredDisk`, a fault with `when`, a sync point in a loop, or a message wider than 62 bits;
- more than 240 permutations, or more than 62 processes, channels or steps of faults (31 with sync points).
"""

from __future__ import annotations

import math
from collections.abc import Callable
from contextlib import ExitStack
from functools import cached_property, partial
from typing import TYPE_CHECKING

from .....models.language import ModelError
from ....codegen.dialect import Build
from ....codegen.tiering import BackgroundOptimiser, code_cache, load_code
from ....core import Findings, Options, Statistics
from ....core.trend import SUMMED_LEVELS, remaining_states
from ..base.frontier import WorkItem
from ..base.memory import RegionAllocator
from ..base.model import NativeModel
from ..base.selfcheck import SelfCheck
from ..packed.levels import Order
from ..packed.search import BreadthFirstSearch, Restart
from . import tuning

if TYPE_CHECKING:
    from .linking import Shape

_MAX_FORESIGHT = 15
"""The cap on the estimated number of states, as a multiple of those seen. Early estimates are often far too high."""
_MAX_LANE_BITS = 32
_MAX_MESSAGES = 512
_WORDS_PER_WORK = 16
"""The words of a packed state that double the time which interning saves on it."""


class _PackedSearch(BreadthFirstSearch):
    """A search on packed states that calls `review` before each level."""

    review: Callable[[SelfCheck], None]

    def _check(self, level: list[WorkItem]) -> None:
        super()._check(level)
        self.review(self._selfcheck)


class EncodingChoice:
    """Factory of the searches of a bounded network. They raise `Restart` to be replaced by the next.

    Leaving the context ends a compilation that is still running.
    """

    def __init__(self, model: NativeModel, options: Options) -> None:
        self._model = model
        self._options = options
        self._tuning = tuning.TUNING
        self._widths = self._tuning.widths
        self._background = ExitStack()
        self._earlier: SelfCheck | None = None
        self._is_possible = bool(model.code.isolation and model.program.machine and not options.is_target)
        self._is_chosen = self._tuning.always
        self._has_passed_trial = self._tuning.always

    def __enter__(self) -> None:
        pass

    def __exit__(self, *_: object) -> None:
        self._background.close()

    def search(
        self,
        model: NativeModel,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        *,
        order: Order,
    ) -> BreadthFirstSearch:
        """Create the next search. Raises: `LimitExceeded`."""
        given = options, memory, statistics, findings
        self._background.close()
        # The order of the reference engine depends on its representatives, which are not those of interned states.
        if not self._is_possible or (order is Order.REQUIRED and model.symmetry.orbits):
            return BreadthFirstSearch(model, *given, order=order)
        if not self._is_chosen:
            packed = _PackedSearch(model, *given, order=order)
            packed.review = partial(self._review_packed, statistics)
            return packed
        from .search import InternedSearch
        from .transitions import Tables

        shape = self._shape()
        try:
            loaded = load_code(*shape.source(), options)
        except ModelError:  # LLVM has failed, but the packed code is there
            self._is_possible = False
            return BreadthFirstSearch(model, *given, order=order)
        tables = Tables(model, shape, loaded.machine, memory)
        self._background.enter_context(BackgroundOptimiser(loaded.upgrades(tables.use), self._options))
        if model.symmetry.orbits:
            order = Order.ANY
        review = partial(self._review_interned, statistics)
        return InternedSearch(tables, *given, order=order, earlier=self._earlier, review=review, overflow=self._widen)

    def _shape(self) -> Shape:
        from .linking import shape_of  # most searches are too short to need these modules

        return shape_of(self._model, self._widths)

    @cached_property
    def _has_kernels(self) -> bool:
        """Whether the kernels for the first widths are in the cache."""
        if self._options.is_metered:  # its count must not depend on the cache
            return False
        return Build(*self._shape().source(), code_cache(self._options)).is_cached()

    def _review_packed(self, statistics: Statistics, selfcheck: SelfCheck) -> None:
        """Restart on interned states if enough work seems to remain."""
        settings, limits = self._tuning, self._options.limits
        levels = [level.frontier for level in statistics.course]
        done = sum(levels[:-1])
        if sum(levels) < settings.min_states or (
            limits.depth is not None and limits.depth < len(levels) + SUMMED_LEVELS
        ):
            return
        remaining = min(remaining_states(levels), _MAX_FORESIGHT * sum(levels), (limits.states or math.inf) - done)
        work = remaining * (1 + self._model.code.words / _WORDS_PER_WORK)
        if remaining >= done and work >= settings.load_work and (work >= settings.compile_work or self._has_kernels):
            self._is_chosen, self._earlier = True, selfcheck
            raise Restart

    def _review_interned(self, statistics: Statistics, entries: int) -> None:
        """Return to packed states if, after the trial, the tables have too many entries per state."""
        done = sum(level.frontier for level in statistics.levels)
        if not self._tuning.always and done >= self._tuning.trial_states:
            self._is_possible = self._has_passed_trial = entries <= self._tuning.max_entries * done
            if not self._is_possible:
                raise Restart

    def _widen(self, lacks_ids: bool) -> None:
        """Make room for more ids or more messages, or else return to packed states."""
        bits, messages, _ = self._widths
        if lacks_ids:
            self._widths = self._widths._replace(lane_bits=2 * bits)
        else:
            self._widths = self._widths._replace(messages=2 * max(messages, 64 // bits))
        self._is_possible = self._widths.lane_bits <= _MAX_LANE_BITS and self._widths.messages <= _MAX_MESSAGES
        # Ids that run out within the trial show that the tables would fail it.
        self._is_possible &= self._has_passed_trial or not lacks_ids
