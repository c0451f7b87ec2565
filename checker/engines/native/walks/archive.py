"""Python access to the archive of a worker that takes random walks."""

from __future__ import annotations

from collections import Counter

from .....models.language import MessageSet
from ....codegen.interfaces.packed_steps import (
    CHAINED_TITLES,
    LARGEST_GROUP,
    NAME_BITS,
    STATES_AT,
    STEPS_AT,
    CodeText,
    names_in,
)
from ....core.focus import Focus, WalkStyle
from ....semantics import System
from ....semantics.faults import ByzantineSemantics
from ..base.memory import RegionAllocator
from . import cells as layout

MAX_NODES = 2**15
MAX_NODE_CELLS = 2**20

PHASED_WALKS = 8
PHASED_NODES = 4
"""The factors on an archive's walks and on its size if the walks are phased, since those aim at deep states."""


def family_size(focus: Focus) -> int:
    """Return the number of consecutive walks that share an archive."""
    if focus.style is WalkStyle.GRADUAL:
        return layout.GRADUAL_FAMILY
    if focus.style is WalkStyle.PLAIN:
        return layout.FAMILY
    return layout.FAMILY * PHASED_WALKS


class WalkArchive:
    """A region in the format of `cells`, for walks of at most `steps` steps."""

    def __init__(self, code: CodeText, system: System, memory: RegionAllocator, steps: int, focus: Focus) -> None:
        self._code = code
        is_phased = focus.style >= WalkStyle.PHASED
        seeks_values = focus.style >= WalkStyle.BY_VALUES
        is_by_rounds = focus.style >= WalkStyle.BY_ROUNDS
        node = layout.NODE_HEAD + code.words
        nodes = min(MAX_NODES, MAX_NODE_CELLS // node) * (PHASED_NODES if is_phased else 1)
        stages = min(layout.STAGES, len(focus.guides) + 1 + is_phased)
        if seeks_values:
            stages = layout.STAGES
        features = layout.VALUE_FEATURES if seeks_values else layout.FEATURES
        goals = layout.HITS + stages * features
        first_node = goals + layout.GOAL_CELLS * stages * nodes
        marks = first_node + nodes * node
        favoured = marks + layout.MARK_CELLS * (steps + 1)
        held = favoured + len(code.titles)
        self.region = memory.take(held + (2**NAME_BITS if is_by_rounds else 0), "paths")
        self.region.write(favoured, [title in focus.titles for title in code.titles])
        cells = self.region.cells
        cells[layout.NODE_LIMIT], cells[layout.GOALS_AT], cells[layout.NODES_AT] = nodes, goals, first_node
        cells[layout.MARKS_AT], cells[layout.FAVOURED_AT] = marks, favoured
        cells[layout.FAMILY_SIZE], cells[layout.STAGES_USED] = family_size(focus), stages
        cells[layout.STATE_GUIDES] = _mask(code.properties, focus) << STATES_AT
        cells[layout.STEP_GUIDES] = _mask(code.step_properties, focus) << STEPS_AT
        cells[layout.SKIPS_ERRORS], cells[layout.PHASED] = focus.skips_errors, is_phased
        cells[layout.SEEKS_VALUES], cells[layout.TABLE_SIZE] = seeks_values, features
        # A mailbox in a shared field may keep its messages too.
        has_members = LARGEST_GROUP in code.constants
        cells[layout.KEEPS_MESSAGES] = has_members or isinstance(type(system.protocol).network, MessageSet)
        if focus.style is WalkStyle.GRADUAL:
            cells[layout.GRADUAL], cells[layout.MOST_LEFT_OUT] = 1, _count_spare_actors(code, system)
        cells[layout.CHAINED] = code.constants.get(CHAINED_TITLES, 0)
        cells[layout.HELD_AT] = held if is_by_rounds else 0

    def pruning_bounds(self) -> list[str]:
        """Return the bounds that have pruned a step of some walk."""
        return names_in(self.region.cells[layout.PRUNING], self._code.bounds)

    def broken_guides(self) -> list[str]:
        """Return the guides that some walk has broken."""
        cells, code = self.region.cells, self._code
        on_states = names_in(cells[layout.STATE_GUIDES_BROKEN] >> STATES_AT, code.properties)
        return on_states + names_in(cells[layout.STEP_GUIDES_BROKEN] >> STEPS_AT, code.step_properties)


def _count_spare_actors(code: CodeText, system: System) -> int:
    """Return the number of actors that a quorum can do without: as many as may be Byzantine, or else a minority."""
    faulty = sum(fault.at_most for fault in system.fault_semantics if isinstance(fault, ByzantineSemantics))
    largest = max([*Counter(ref.cluster for ref in system.refs).values(), code.constants.get(LARGEST_GROUP, 0)])
    return max(1, faulty or (largest - 1) // 2)


def _mask(names: tuple[str, ...], focus: Focus) -> int:
    return sum(1 << number for number, name in enumerate(names) if name in focus.guides)
