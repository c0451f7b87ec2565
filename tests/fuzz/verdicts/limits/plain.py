"""The oracle's systems for a model with a limit: the same code on plain Python values, which no limit prunes.

A model lists the parameters that only bound the search in `SEARCH_BOUNDS`. Those still prune. To exceed a
`design_limit` is an error.
"""

import re

from ..oracle.language import run_module
from ..oracle.system import System
from ..oracle.values import Domains, Overflow, Pruned
from ..quorums.system import InboxSystem
from .versions import ORACLE, select


def run_plain_module(source):
    """Run the oracle's lines of a model."""
    declared = re.findall(r"(\w+): int = design_limit\(", source)
    module = run_module(re.sub(r"\b(design_limit|search_bound)\(", "(", select(source, ORACLE)))
    module.names.setdefault("SEARCH_BOUNDS", ())
    module.names["DESIGN_LIMITS"] = declared
    return module


class PlainDomains(Domains):
    """Types that a stored value may exceed. Arguments, `domain` and the keys of a map keep their values."""

    def _check_range(self, number, lo, hi):
        try:
            super()._check_range(number, lo, hi)
        except Pruned:
            names = set(re.findall(r"\w+", f"{lo} {hi}"))
            if names.intersection(self.names["DESIGN_LIMITS"]):
                raise Overflow(f"{number} exceeds {hi}") from None
            if names.intersection(self.names["SEARCH_BOUNDS"]):
                raise
            self.exceeded.difference_update([lo, hi])  # or a recovery would raise the limit, and so refill a pool


class PlainSystem(System):
    effort = 4
    stops_at_finding = True  # a slip may let a counter grow for ever
    domains_class = PlainDomains


class PlainInboxSystem(InboxSystem):
    """A Byzantine model, whose types name no limit."""

    stops_at_finding = True


class OneStepBeyond(PlainSystem):
    """The states within the types, and the results of the steps that the types prune there."""

    def __init__(self, module, changes):
        super().__init__(module, changes)
        self._typed = System(module, changes)
        self._within = set(self._typed.initials)

    def steps(self, state):
        if state not in self._within:
            return ()
        self._within.update(step.result for step in self._typed.steps(state))
        return super().steps(state)
