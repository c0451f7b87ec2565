"""The searches and walks that every model gets, after the search at its declared bounds.

Deep bugs need many rounds, a long log or a fifth voter, but rarely all at once: figure 8 of the Raft paper needs four
terms and only one entry. So most rows raise few bounds. They were tuned on the bundled bugs, with `benchmarks.bounds`.
`raising` then goes on from the searches that were cheap, and `long_walks` pursues what the walks have left open.

`templates` explains the cells.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ...core.focus import Focus, WalkStyle
from ...core.run_kinds import Purpose
from .templates import FIT, HIGH, BoundTemplate


class SearchRow(NamedTuple):
    """A search, with the thousands of generated states at which it gives up on an unbounded and a bounded network.

    If it does not finish, this many `walks` take its bounds.
    """

    template: BoundTemplate
    unbounded: int
    bounded: int
    walks: int = 0


class SearchSeries(NamedTuple):
    """Searches that run one after another, from the cheapest to the best."""

    purpose: Purpose
    rows: Sequence[SearchRow]


class WalkRow(NamedTuple):
    """A batch of walks. Its purpose selects one of the `STYLES`.

    A batch stays on one core: each walk continues from earlier ones, so a split would make the verdict depend on the
    machine.
    """

    purpose: Purpose
    template: BoundTemplate
    walks: int


# fmt: off
SEARCHES = (
    #                          voters others rounds items events ranges faults symbols
    SearchSeries(Purpose.LEADER_CHANGE, [
        SearchRow(BoundTemplate("3+", ".",  "2+",  "2-",  "1+",  "1+",  ".",  "."),  1200,  9600, 8192),
        SearchRow(BoundTemplate("3+", ".",  "2+",  "1-",  "1+",  "1+",  0,    "."),  2400,  9600),
    ]),
    SearchSeries(Purpose.TOGETHER, [
        SearchRow(BoundTemplate("3+", ".",  "1+",  "1-",  ".",   ".",   "+1", "."),  600,   300),
        SearchRow(BoundTemplate("3+", ".",  "2+",  2,     FIT,   "1+",  "1+", "."),  600,   1500),
        SearchRow(BoundTemplate("3+", ".",  "3+",  2,     FIT,   "1+",  "1+", "."),  10000, 300,  12288),
        SearchRow(BoundTemplate("3+", ".",  2,     1,     FIT,   "1+",  "1+", "."),  600,   300),
        SearchRow(BoundTemplate("3+", ".",  2,     2,     FIT,   "1+",  0,    "."),  1800,  600),
        SearchRow(BoundTemplate("3+", ".",  3,     2,     FIT,   "1+",  0,    "."),  1800,  1500),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("3+", ".",  3,     1,     FIT,   "1+",  0,    "."),  1200,  750),
        SearchRow(BoundTemplate("3+", ".",  4,     1,     FIT,   "1+",  0,    "."),  3000,  300,  8192),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("3+", ".",  1,     3,     FIT,   "1+",  "1+", "."),  3600,  300,  8192),
        SearchRow(BoundTemplate("3+", ".",  1,     3,     1,     "1+",  "1+", "."),  600,   300),
        SearchRow(BoundTemplate("3+", ".",  2,     3,     FIT,   "2+",  0,    "."),  600,   300),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("4+", ".",  2,     1,     FIT,   "1+",  0,    "."),  600,   300),
        SearchRow(BoundTemplate("4+", ".",  3,     1,     FIT,   "1+",  0,    "."),  600,   300,  8192),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("3+", ".",  2,     2,     FIT,   "+1*", 0,    "."),  1800,  300),
        SearchRow(BoundTemplate("3+", ".",  2,     1,     FIT,   "+2*", 0,    "."),  600,   300),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("3+", ".",  3,     1,     FIT,   "1+",  0,    "2+"), 600,   300,  8192),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate("3+", ".",  "2+",  2,     FIT,   "1+",  "1+", "."),  5000,  1500),
    ]),
    SearchSeries(Purpose.ALONE, [
        SearchRow(BoundTemplate(".",  ".",  "2+",  ".",   ".",   ".",   ".",  "."),  1200,  300),
        SearchRow(BoundTemplate(".",  ".",  "3+",  ".",   ".",   ".",   ".",  "."),  1200,  300),
        SearchRow(BoundTemplate(".",  ".",  "4+",  ".",   ".",   ".",   ".",  "."),  1200,  300),
    ]),
    SearchSeries(Purpose.NEXT_SIZES, [
        SearchRow(BoundTemplate(".",  ".",  "+1",  "+1",  "+1",  "+1",  ".",  "."),  50,    400),
        SearchRow(BoundTemplate(".",  ".",  "+2",  "+2",  "+2",  "+2",  ".",  "."),  50,    400),
    ]),
    SearchSeries(Purpose.ROUNDS_AND_ITEMS, [
        SearchRow(BoundTemplate("3+", 1,    3,     3,     FIT,   "1+",  0,    "."),  3000,  750),
        SearchRow(BoundTemplate("3+", ".",  3,     3,     FIT,   "1+",  0,    "."),  3000,  750),
        SearchRow(BoundTemplate("3+", ".",  3,     3,     FIT,   "1+",  "1+", "."),  3000,  750),
    ]),
    SearchSeries(Purpose.FIVE_VOTERS, [
        SearchRow(BoundTemplate("5+", ".",  2,     1,     FIT,   "1+",  0,    "."),  3000,  750),
        SearchRow(BoundTemplate("5+", ".",  2,     1,     FIT,   "1+",  "1+", "."),  3000,  750),
        SearchRow(BoundTemplate("5+", ".",  3,     1,     FIT,   "1+",  0,    "."),  3000,  750),
    ]),
)
WALKS = (
    #                                                  voters others rounds items events ranges faults symbols
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate("3+", "3+", "+1",  "+1",  "+1",  "+1",  "1+", "2+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate(4,    ".",  "2+",  "2+",  "2+",  "2+",  "1+", "."),  8192),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate("3+", "3+", "+2",  "+2",  "+2",  "+2",  "2+", "2+"), 16384),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate(1,    "3+", "+1",  "+1",  "+1",  "+1",  "1+", "2+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate(2,    "3+", "+1",  "+1",  "+1",  "+1",  "1+", "2+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate(3,    "3+", "+1",  "+1",  "+1",  "+1",  "1+", "2+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate("+1", "+1", "2+",  "2+",  "2+",  "2+",  "1+", "."),  4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate("4+", "4+", "2+",  "2+",  "2+",  "2+",  "1+", "."),  4096),
    WalkRow(Purpose.WIDER_BOUNDS,        BoundTemplate("5+", "5+", "2+",  "2+",  "2+",  "2+",  "3+", "5+"), 4096),
    # With timers, each further process makes every step far more costly, so this row keeps the declared clusters.
    WalkRow(Purpose.BY_ROUNDS,           BoundTemplate(".",  ".",  "4+",  "3+",  "4+",  "+1",  "1+", "2+"), 16384),
    WalkRow(Purpose.HIGH_BOUNDS,         BoundTemplate(".",  ".",  HIGH,  HIGH,  HIGH,  HIGH,  HIGH, "5+"), 512),
    WalkRow(Purpose.HIGH_BOUNDS,         BoundTemplate(".",  ".",  HIGH,  HIGH,  HIGH,  HIGH,  "3+", "5+"), 2048),
    WalkRow(Purpose.HIGH_BOUNDS,         BoundTemplate(".",  ".",  "hi*", "hi*", HIGH,  "hi*", "1+", "5+"), 512),
    WalkRow(Purpose.NEW_VALUES,          BoundTemplate("3+", ".",  "4+",  "3+",  "4+",  "+1",  "1+", "2+"), 32768),
    WalkRow(Purpose.NEW_VALUES,          BoundTemplate("5+", ".",  "4+",  "2+",  "4+",  "1+",  ".",  "."),  32768),
    WalkRow(Purpose.LONG_WALKS,          BoundTemplate("5+", ".",  "15+", "5+",  "15+", ".",   ".",  "."),  32768),
    WalkRow(Purpose.LONG_WALKS,          BoundTemplate("3+", ".",  "15+", "5+",  "15+", "+1",  "2+", "2+"), 8192),
    WalkRow(Purpose.BY_ROUNDS,           BoundTemplate("3+", ".",  "4+",  "3+",  "4+",  "+1",  "1+", "2+"), 16384),
    WalkRow(Purpose.BY_ROUNDS,           BoundTemplate("5+", ".",  "4+",  "3+",  "4+",  "1+",  ".",  "."),  32768),
)
FORKS = WalkRow(Purpose.GRADUAL_ROUNDS,  BoundTemplate("3+", ".",  "9+",  "4+",  "9+",  "+1",  "1+", "2+"), 4096)
"""The walks of a model with rounds. A fork in a protocol that commits a chain of three blocks takes eight rounds.

If no parameter bounds a counter, the round numbers are the fields whose range ends at a literal 4 or more, and the
walks stay within that range.
"""
# fmt: on


class Style(NamedTuple):
    """A way to walk, and the room for messages that it needs for each process. Those to a sleeping one pile up."""

    focus: Focus | None
    steps: int
    messages: int


STYLES = {
    Purpose.WIDER_BOUNDS: Style(None, 60, 0),
    Purpose.HIGH_BOUNDS: Style(Focus(style=WalkStyle.PHASED), 250, 3),
    Purpose.NEW_VALUES: Style(Focus(style=WalkStyle.BY_VALUES), 250, 3),
    Purpose.LONG_WALKS: Style(Focus(style=WalkStyle.PHASED), 250, 5),
    Purpose.BY_ROUNDS: Style(Focus(style=WalkStyle.BY_ROUNDS), 250, 3),
    Purpose.GRADUAL_ROUNDS: Style(Focus(style=WalkStyle.GRADUAL), 250, 3),
}
"""A long walk has enough steps for several elections on five servers."""
