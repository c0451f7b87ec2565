"""The driver's record of completed levels. With the journals, it suffices to resume a search."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .journal import Segment
from .messages import LevelSummary, UnconfirmedViolation

_OPTIONAL = ("room", "layout", "shards_before")


class CompletedLevel(NamedTuple):
    """A level's journal segments, its counts, and the elapsed search time in seconds."""

    segments: tuple[Segment, ...]
    tally: LevelSummary
    elapsed: float

    @property
    def frontier(self) -> int:
        """Number of states to expand."""
        return sum(segment.frontier for segment in self.segments)


@dataclass
class SearchHistory:
    """The levels of a search with `slots` message slots. `code` hashes the state layout and initial states.

    `room` has the slots of its sparse collections. `layout` hashes the layout alone, and is empty before 0.9.0. If the
    levels were converted from fewer slots, `shards_before` is the smallest number of shards that computed any of them.
    """

    code: str
    slots: int
    levels: list[CompletedLevel] = field(default_factory=list)
    room: Mapping[str, int] = field(default_factory=dict)
    layout: str = ""
    shards_before: int = 0

    @property
    def depth(self) -> int:
        """Number of levels with a non-empty frontier."""
        return sum(level.frontier > 0 for level in self.levels)

    @property
    def segments(self) -> list[Segment]:
        """Journal segments of all levels."""
        return [segment for level in self.levels for segment in level.segments]

    @property
    def files(self) -> set[str]:
        """Names of the journals."""
        return {segment.file for segment in self.segments}

    @property
    def fewest_shards(self) -> int:
        """Smallest number of shards used for any level."""
        counts = {self.shards_before, *(segment.shards for segment in self.segments)}
        return min(counts - {0}, default=1)

    def as_data(self) -> dict[str, Any]:
        """Convert to JSON-compatible data. Field names are part of the checkpoint format."""
        levels = [level._asdict() | {"tally": vars(level.tally)} for level in self.levels]
        optional = {name: getattr(self, name) for name in _OPTIONAL if getattr(self, name)}
        return {"code": self.code, "slots": self.slots, "levels": levels, **optional}

    @classmethod
    def of_data(cls, data: dict[str, Any]) -> SearchHistory:
        """Parse the output of `as_data`."""
        optional = {name: data[name] for name in _OPTIONAL if name in data}
        return cls(data["code"], data["slots"], [_parse_level(**level) for level in data["levels"]], **optional)


def _parse_level(segments: list[list[Any]], tally: dict[str, Any], elapsed: float) -> CompletedLevel:
    suspect = tally["suspect"] and UnconfirmedViolation(*tally["suspect"])
    typed: dict[str, Any] = {"actions": Counter(tally["actions"]), "cut": Counter(tally["cut"]), "suspect": suspect}
    return CompletedLevel(tuple(Segment(*segment) for segment in segments), LevelSummary(**tally | typed), elapsed)
