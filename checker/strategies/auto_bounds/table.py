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
    machine. If it `may_wait`, a model with costly steps takes it last, and briefly unless the budget has room.
    """

    purpose: Purpose
    template: BoundTemplate
    walks: int
    may_wait: bool = False


THREE_VOTERS = BoundTemplate(voters="3+", events=FIT, ranges="1+", faults=0)
"""The base of most searches."""

SEARCHES = (
    SearchSeries(
        Purpose.LEADER_CHANGE,
        [
            SearchRow(THREE_VOTERS._replace(rounds="2+", items="2-", events="1+", faults="."), 1200, 9600, walks=8192),
            SearchRow(THREE_VOTERS._replace(rounds="2+", items="1-", events="1+"), 2400, 9600),
        ],
    ),
    SearchSeries(
        Purpose.TOGETHER,
        [
            SearchRow(THREE_VOTERS._replace(rounds="1+", items="1-", events=".", ranges=".", faults="+1"), 600, 300),
            SearchRow(THREE_VOTERS._replace(rounds="2+", items=2, faults="1+"), 600, 1500),
            SearchRow(THREE_VOTERS._replace(rounds="3+", items=2, faults="1+"), 10000, 300, walks=12288),
            SearchRow(THREE_VOTERS._replace(rounds=2, items=1, faults="1+"), 600, 300),
            SearchRow(THREE_VOTERS._replace(rounds=2, items=2), 1800, 600),
            SearchRow(THREE_VOTERS._replace(rounds=3, items=2), 1800, 1500),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(rounds=3, items=1), 1200, 750),
            SearchRow(THREE_VOTERS._replace(rounds=4, items=1), 3000, 300, walks=8192),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(rounds=1, items=3, faults="1+"), 3600, 300, walks=8192),
            SearchRow(THREE_VOTERS._replace(rounds=1, items=3, events=1, faults="1+"), 600, 300),
            SearchRow(THREE_VOTERS._replace(rounds=2, items=3, ranges="2+"), 600, 300),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(voters="4+", rounds=2, items=1), 600, 300),
            SearchRow(THREE_VOTERS._replace(voters="4+", rounds=3, items=1), 600, 300, walks=8192),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(rounds=2, items=2, ranges="+1*"), 1800, 300),
            SearchRow(THREE_VOTERS._replace(rounds=2, items=1, ranges="+2*"), 600, 300),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(rounds=3, items=1, symbols="2+"), 600, 300, walks=8192),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(THREE_VOTERS._replace(rounds="2+", items=2, faults="1+"), 5000, 1500),
        ],
    ),
    SearchSeries(
        Purpose.ALONE,
        [
            SearchRow(BoundTemplate(rounds="2+"), 1200, 300),
            SearchRow(BoundTemplate(rounds="3+"), 1200, 300),
            SearchRow(BoundTemplate(rounds="4+"), 1200, 300),
        ],
    ),
    SearchSeries(
        Purpose.NEXT_SIZES,
        [
            SearchRow(BoundTemplate(rounds="+1", items="+1", events="+1", ranges="+1"), 50, 400),
            SearchRow(BoundTemplate(rounds="+2", items="+2", events="+2", ranges="+2"), 50, 400),
        ],
    ),
    SearchSeries(
        Purpose.ROUNDS_AND_ITEMS,
        [
            SearchRow(THREE_VOTERS._replace(others=1, rounds=3, items=3), 3000, 750),
            SearchRow(THREE_VOTERS._replace(rounds=3, items=3), 3000, 750),
            SearchRow(THREE_VOTERS._replace(rounds=3, items=3, faults="1+"), 3000, 750),
        ],
    ),
    SearchSeries(
        Purpose.FIVE_VOTERS,
        [
            SearchRow(THREE_VOTERS._replace(voters="5+", rounds=2, items=1), 3000, 750),
            SearchRow(THREE_VOTERS._replace(voters="5+", rounds=2, items=1, faults="1+"), 3000, 750),
            SearchRow(THREE_VOTERS._replace(voters="5+", rounds=3, items=1), 3000, 750),
        ],
    ),
)
ONE_HIGHER = BoundTemplate(others="3+", rounds="+1", items="+1", events="+1", ranges="+1", faults="1+", symbols="2+")
TWO_HIGHER = BoundTemplate(others="3+", rounds="+2", items="+2", events="+2", ranges="+2", faults="2+", symbols="2+")
TWO_OF_EACH = BoundTemplate(rounds="2+", items="2+", events="2+", ranges="2+", faults="1+")
ALL_HIGH = BoundTemplate(rounds=HIGH, items=HIGH, events=HIGH, ranges=HIGH, faults="3+", symbols="5+")
FOUR_ROUNDS = BoundTemplate(rounds="4+", items="3+", events="4+", ranges="+1", faults="1+", symbols="2+")
FOUR_ROUNDS_ON_FIVE = BoundTemplate(voters="5+", rounds="4+", items="3+", events="4+", ranges="1+")
LONG = BoundTemplate(voters="3+", rounds="15+", items="5+", events="15+", ranges="+1", faults="2+", symbols="2+")
LONG_ON_FIVE = BoundTemplate(voters="5+", rounds="15+", items="5+", events="15+")

WALKS = (
    WalkRow(Purpose.WIDER_BOUNDS, ONE_HIGHER._replace(voters="3+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, TWO_OF_EACH._replace(voters=4), 8192),
    WalkRow(Purpose.WIDER_BOUNDS, TWO_HIGHER._replace(voters="3+"), 16384),
    WalkRow(Purpose.WIDER_BOUNDS, ONE_HIGHER._replace(voters=1), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, ONE_HIGHER._replace(voters=2), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, ONE_HIGHER._replace(voters=3), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, TWO_OF_EACH._replace(voters="+1", others="+1"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, TWO_OF_EACH._replace(voters="4+", others="4+"), 4096),
    WalkRow(Purpose.WIDER_BOUNDS, TWO_OF_EACH._replace(voters="5+", others="5+", faults="3+", symbols="5+"), 4096),
    # With timers, each further process makes every step far more costly, so this row keeps the declared clusters.
    WalkRow(Purpose.BY_ROUNDS, FOUR_ROUNDS, 16384),
    WalkRow(Purpose.HIGH_BOUNDS, ALL_HIGH._replace(faults=HIGH), 512, may_wait=True),
    WalkRow(Purpose.HIGH_BOUNDS, ALL_HIGH, 2048),
    WalkRow(
        Purpose.HIGH_BOUNDS, ALL_HIGH._replace(rounds="hi*", items="hi*", ranges="hi*", faults="1+"), 512, may_wait=True
    ),
    WalkRow(Purpose.NEW_VALUES, FOUR_ROUNDS._replace(voters="3+"), 32768, may_wait=True),
    WalkRow(Purpose.NEW_VALUES, FOUR_ROUNDS_ON_FIVE._replace(items="2+"), 32768, may_wait=True),
    WalkRow(Purpose.LONG_WALKS, LONG_ON_FIVE, 32768, may_wait=True),
    WalkRow(Purpose.LONG_WALKS, LONG, 8192),
    WalkRow(Purpose.BY_ROUNDS, FOUR_ROUNDS._replace(voters="3+"), 16384),
    WalkRow(Purpose.BY_ROUNDS, FOUR_ROUNDS_ON_FIVE, 32768, may_wait=True),
)
FORKS = WalkRow(Purpose.GRADUAL_ROUNDS, FOUR_ROUNDS._replace(voters="3+", rounds="9+", items="4+", events="9+"), 4096)
"""The walks of a model with rounds. A fork in a protocol that commits a chain of three blocks takes eight rounds.

If no parameter bounds a counter, the round numbers are the fields whose range ends at a literal 4 or more, and the
walks stay within that range.
"""


class Style(NamedTuple):
    """A way to walk, and the room for messages that it needs for each process. Those to a sleeping one pile up."""

    focus: Focus | None
    steps: int
    messages: int


LONG_STEPS = 250
"""A long walk has enough steps for several elections on five servers."""

STYLES = {
    Purpose.WIDER_BOUNDS: Style(None, 60, 0),
    Purpose.HIGH_BOUNDS: Style(Focus(style=WalkStyle.PHASED), LONG_STEPS, 3),
    Purpose.NEW_VALUES: Style(Focus(style=WalkStyle.BY_VALUES), LONG_STEPS, 3),
    Purpose.LONG_WALKS: Style(Focus(style=WalkStyle.PHASED), LONG_STEPS, 5),
    Purpose.BY_ROUNDS: Style(Focus(style=WalkStyle.BY_ROUNDS), LONG_STEPS, 3),
    Purpose.GRADUAL_ROUNDS: Style(Focus(style=WalkStyle.GRADUAL), LONG_STEPS, 3),
}
