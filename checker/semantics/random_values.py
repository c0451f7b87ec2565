"""Random values of a domain, which may be too large to list."""

from __future__ import annotations

from random import Random

from ...models.language import Map
from . import domains as d

LONGEST = 3
"""The most items in a drawn sequence or set."""
MAX_FILLED_KEYS = 64
MAX_SMALL_MEMBERS = 512
"""A dict with more possible keys, or a set with more possible members, mostly gets few of them."""
MANY_MEMBERS = 100
"""The most that it gets otherwise, so that a bound on its size can fail too."""


def draw_value(domain: d.Domain, random: Random) -> object:
    """Return a random value of a domain. Numbers are low and collections short, so that values often coincide.

    Raises: `IndexError` if it comes to an empty domain.
    """
    match domain:
        case d.OptionalDomain(item=item):
            return None if random.random() < 0.3 else draw_value(item, random)
        case d.TupleDomain(items=items):
            return tuple(draw_value(item_domain, random) for item_domain in items)
        case d.RecordDomain(cls=cls, items=items):
            return cls(*(draw_value(item_domain, random) for item_domain in items))
        case d.UnionDomain(items=classes):
            return draw_value(random.choice(classes), random)
        case d.SequenceDomain(item=item, most=most):
            return tuple(draw_value(item, random) for _ in range(random.randint(0, min(most, LONGEST))))
        case d.SetDomain(item=item) if item.cardinality > MAX_SMALL_MEMBERS:
            return frozenset(_draw_members(item, random))
        case d.SetDomain(item=item):
            return frozenset(draw_value(item, random) for _ in range(random.randint(0, LONGEST)))
        case d.DictDomain(index=index, item=d.OptionalDomain(item=item)) if index.cardinality > MAX_FILLED_KEYS:
            return domain.store({key: draw_value(item, random) for key in _draw_members(index, random)})
        case d.MapDomain(keys=keys, item=item):
            return Map({key: draw_value(item, random) for key in keys})
        case d.IntDomain(lo=lo, hi=hi) if lo <= hi:
            return random.randint(lo, random.choice((hi, min(hi, lo + 2))))
    return random.choice(list(domain.values()))


def _draw_members(domain: d.Domain, random: Random) -> list[object]:
    most = MANY_MEMBERS if random.random() < 0.1 else LONGEST
    return [draw_value(domain, random) for _ in range(random.randint(0, most))]
