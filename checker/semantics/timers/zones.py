"""The generated code that keeps exact time, in a difference bound matrix.

See Bengtsson and Yi, "Timed Automata: Semantics, Algorithms and Tools", 2004. Entry (i, j) bounds the age of timer i
less that of j, and entry (j, j) the negated age of j. A bound is 2 c for "< c" and 2 c + 1 for "<= c". A check uses
zones only after the margins have allowed a counterexample that has no times.
"""

from .timing import EARLY, ZONE

ZONE_FUNCTIONS = f"""
def plus(a: int, b: int) -> int:
    return a + b - max(a % 2, b % 2)
def gap(s: Protocol, i: Key, j: Key) -> int:
    return 1 if i == j else s.{ZONE}[i, j]
def entry(before: Protocol, i: Key | None, j: Key | None, upper: dict[Key, Time], lower: dict[Key, Time]) -> int:
    if i is None: return 1 if j is None else lower[j]
    if j is None: return upper[i]
    return min(gap(before, i, j), plus(upper[i], lower[j]))
"""

ORIGIN = """
def origin(key: Key, tag: int, old: dict[Key, tuple[int, Time, Time]]) -> Key | None:
    slot = max((k[1] for k in old if k[0] == key[0] and old[k][0] == tag), default=-1)
    return None if slot < 0 else (key[0], slot)
"""
"""The place of a timer before the step, or None if it is new."""

ORIGIN_WITH_PEERS = """
def origin(key: Key, tag: int, old: dict[Key, tuple[int, Time, Time]]) -> Key | None:
    slot = max((k[1] for k in old if k[0] == key[0] and k[2] == key[2] and old[k][0] == tag), default=-1)
    return None if slot < 0 else (key[0], slot, key[2])
"""

ZONE_UPDATE = f"""
    old, new = running(before), running(self)
    was = {{i: origin(i, new[i][0], old) for i in new}}
    now = 0 if any(was[i] is None for i in new) else 1
    ended = frozenset(i for i in old if untagged(self, i))
    upper: dict[Key, Time] = {{i: min(plus(gap(before, i, k), 2 * old[k][2] + now) for k in old) for i in old}}
    lower: dict[Key, Time] = {{
        j: min(
            plus(before.{ZONE}[j, j], now),
            min((plus(1 - 2 * old[k][1], gap(before, k, j)) for k in ended), default=1),
        )
        for j in old
    }}
    self.{EARLY} = self.{EARLY} or any(plus(upper[i], lower[i]) < 1 for i in old)
    self.{ZONE} = {{(i, j): entry(before, None if i == j else was[i], was[j], upper, lower) for i in new for j in new}}
"""
"""The end of the history method. A step that starts a timer lies strictly between the last one and each deadline."""
