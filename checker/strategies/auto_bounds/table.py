"""The searches and walks that every model gets, after the search at its declared bounds.

Deep bugs need many rounds, a long log or a fifth voter, but rarely all at once: figure 8 of the Raft paper needs four
terms and only one entry. So most rows raise few bounds. They were tuned on the bundled bugs, with `benchmarks.bounds`.
`raising` then goes on from the searches that were cheap, and `long_walks` pursues what the walks have left open.

`corners` explains the cells.
"""

from __future__ import annotations

from typing import NamedTuple

from ...core.focus import Focus, WalkStyle
from ...core.results.leading_search import LEADER_CHANGE
from .corners import FIT, HIGH, Corner

TOGETHER = "bounds together"
ALONE = "one bound at a time"
NEXT = "next sizes"
DEEP = "rounds and items"
FIVE = "five voters"
WIDER = "wider bounds"
VALUES = "new values"
PHASES = "long walks"
ROUNDS = "by rounds"
CORNER = "high bounds"
GRADUAL = "gradual rounds"
NEAREST = "nearest bounds"
BETWEEN = "sizes between"


class SearchRow(NamedTuple):
    """A search, with the thousands of generated states at which it gives up on an unbounded and a bounded network.

    If it does not finish, this many `walks` take its bounds.
    """

    purpose: str
    corner: Corner
    unbounded: int
    bounded: int
    walks: int = 0


class WalkRow(NamedTuple):
    """A batch of walks. Its purpose selects one of the `STYLES`.

    A batch stays on one core: each walk continues from earlier ones, so a split would make the verdict depend on the
    machine.
    """

    purpose: str
    corner: Corner
    walks: int


# Each list is a series, from the cheapest search to the best.
# fmt: off
SEARCHES = (
    #                                voters others rounds items  events ranges faults symbols
    [SearchRow(LEADER_CHANGE, Corner("3+",  ".",   "2+",  "2-",  "1+",  "1+",  ".",   "."),   1200, 9600, 8192),
     SearchRow(LEADER_CHANGE, Corner("3+",  ".",   "2+",  "1-",  "1+",  "1+",  0,     "."),   2400, 9600)],
    [SearchRow(TOGETHER,      Corner("3+",  ".",   "1+",  "1-",  ".",   ".",   "+1",  "."),   600,  300),
     SearchRow(TOGETHER,      Corner("3+",  ".",   "2+",  2,     FIT,   "1+",  "1+",  "."),   600,  1500),
     SearchRow(TOGETHER,      Corner("3+",  ".",   "3+",  2,     FIT,   "1+",  "1+",  "."),   10000, 300, 12288),
     SearchRow(TOGETHER,      Corner("3+",  ".",   2,     1,     FIT,   "1+",  "1+",  "."),   600,  300),
     SearchRow(TOGETHER,      Corner("3+",  ".",   2,     2,     FIT,   "1+",  0,     "."),   1800, 600),
     SearchRow(TOGETHER,      Corner("3+",  ".",   3,     2,     FIT,   "1+",  0,     "."),   1800, 1500)],
    [SearchRow(ALONE,         Corner("3+",  ".",   3,     1,     FIT,   "1+",  0,     "."),   1200, 750),
     SearchRow(ALONE,         Corner("3+",  ".",   4,     1,     FIT,   "1+",  0,     "."),   3000, 300, 8192)],
    [SearchRow(ALONE,         Corner("3+",  ".",   1,     3,     FIT,   "1+",  "1+",  "."),   3600, 300, 8192),
     SearchRow(ALONE,         Corner("3+",  ".",   1,     3,     1,     "1+",  "1+",  "."),   600,  300),
     SearchRow(ALONE,         Corner("3+",  ".",   2,     3,     FIT,   "2+",  0,     "."),   600,  300)],
    [SearchRow(ALONE,         Corner("4+",  ".",   2,     1,     FIT,   "1+",  0,     "."),   600,  300),
     SearchRow(ALONE,         Corner("4+",  ".",   3,     1,     FIT,   "1+",  0,     "."),   600,  300, 8192)],
    [SearchRow(ALONE,         Corner("3+",  ".",   2,     2,     FIT,   "+1*", 0,     "."),   1800, 300),
     SearchRow(ALONE,         Corner("3+",  ".",   2,     1,     FIT,   "+2*", 0,     "."),   600,  300)],
    [SearchRow(ALONE,         Corner("3+",  ".",   3,     1,     FIT,   "1+",  0,     "2+"),  600,  300, 8192)],
    [SearchRow(ALONE,         Corner("3+",  ".",   "2+",  2,     FIT,   "1+",  "1+",  "."),   5000, 1500)],
    [SearchRow(ALONE,         Corner(".",   ".",   "2+",  ".",   ".",   ".",   ".",   "."),   1200, 300),
     SearchRow(ALONE,         Corner(".",   ".",   "3+",  ".",   ".",   ".",   ".",   "."),   1200, 300),
     SearchRow(ALONE,         Corner(".",   ".",   "4+",  ".",   ".",   ".",   ".",   "."),   1200, 300)],
    [SearchRow(NEXT,          Corner(".",   ".",   "+1",  "+1",  "+1",  "+1",  ".",   "."),   50,   400),
     SearchRow(NEXT,          Corner(".",   ".",   "+2",  "+2",  "+2",  "+2",  ".",   "."),   50,   400)],
    [SearchRow(DEEP,          Corner("3+",  1,     3,     3,     FIT,   "1+",  0,     "."),   3000, 750),
     SearchRow(DEEP,          Corner("3+",  ".",   3,     3,     FIT,   "1+",  0,     "."),   3000, 750),
     SearchRow(DEEP,          Corner("3+",  ".",   3,     3,     FIT,   "1+",  "1+",  "."),   3000, 750)],
    [SearchRow(FIVE,          Corner("5+",  ".",   2,     1,     FIT,   "1+",  0,     "."),   3000, 750),
     SearchRow(FIVE,          Corner("5+",  ".",   2,     1,     FIT,   "1+",  "1+",  "."),   3000, 750),
     SearchRow(FIVE,          Corner("5+",  ".",   3,     1,     FIT,   "1+",  0,     "."),   3000, 750)],
)
WALKS = (
    WalkRow(WIDER,            Corner("3+",  "3+",  "+1",  "+1",  "+1",  "+1",  "1+",  "2+"),  4096),
    WalkRow(WIDER,            Corner(4,     ".",   "2+",  "2+",  "2+",  "2+",  "1+",  "."),   8192),
    WalkRow(WIDER,            Corner("3+",  "3+",  "+2",  "+2",  "+2",  "+2",  "2+",  "2+"),  16384),
    WalkRow(WIDER,            Corner(1,     "3+",  "+1",  "+1",  "+1",  "+1",  "1+",  "2+"),  4096),
    WalkRow(WIDER,            Corner(2,     "3+",  "+1",  "+1",  "+1",  "+1",  "1+",  "2+"),  4096),
    WalkRow(WIDER,            Corner(3,     "3+",  "+1",  "+1",  "+1",  "+1",  "1+",  "2+"),  4096),
    WalkRow(WIDER,            Corner("+1",  "+1",  "2+",  "2+",  "2+",  "2+",  "1+",  "."),   4096),
    WalkRow(WIDER,            Corner("4+",  "4+",  "2+",  "2+",  "2+",  "2+",  "1+",  "."),   4096),
    WalkRow(WIDER,            Corner("5+",  "5+",  "2+",  "2+",  "2+",  "2+",  "3+",  "5+"),  4096),
    # With timers, each further process makes every step far more costly, so this row keeps the declared clusters.
    WalkRow(ROUNDS,           Corner(".",   ".",   "4+",  "3+",  "4+",  "+1",  "1+",  "2+"),  16384),
    WalkRow(CORNER,           Corner(".",   ".",   HIGH,  HIGH,  HIGH,  HIGH,  HIGH,  "5+"),  512),
    WalkRow(CORNER,           Corner(".",   ".",   HIGH,  HIGH,  HIGH,  HIGH,  "3+",  "5+"),  2048),
    WalkRow(CORNER,           Corner(".",   ".",   "hi*", "hi*", HIGH,  "hi*", "1+",  "5+"),  512),
    WalkRow(VALUES,           Corner("3+",  ".",   "4+",  "3+",  "4+",  "+1",  "1+",  "2+"),  32768),
    WalkRow(VALUES,           Corner("5+",  ".",   "4+",  "2+",  "4+",  "1+",  ".",   "."),   32768),
    WalkRow(PHASES,           Corner("5+",  ".",   "15+", "5+",  "15+", ".",   ".",   "."),   32768),
    WalkRow(PHASES,           Corner("3+",  ".",   "15+", "5+",  "15+", "+1",  "2+",  "2+"),  8192),
    WalkRow(ROUNDS,           Corner("3+",  ".",   "4+",  "3+",  "4+",  "+1",  "1+",  "2+"),  16384),
    WalkRow(ROUNDS,           Corner("5+",  ".",   "4+",  "3+",  "4+",  "1+",  ".",   "."),   32768),
)
FORKS = WalkRow(GRADUAL,      Corner("3+",  ".",   "9+",  "4+",  "9+",  "+1",  "1+",  "2+"),  4096)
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
    WIDER: Style(None, 60, 0),
    CORNER: Style(Focus(style=WalkStyle.PHASED), 250, 3),
    VALUES: Style(Focus(style=WalkStyle.BY_VALUES), 250, 3),
    PHASES: Style(Focus(style=WalkStyle.PHASED), 250, 5),
    ROUNDS: Style(Focus(style=WalkStyle.BY_ROUNDS), 250, 3),
    GRADUAL: Style(Focus(style=WalkStyle.GRADUAL), 250, 3),
}
"""A long walk has enough steps for several elections on five servers."""
