"""Per-test numbers of Hypothesis examples."""

from __future__ import annotations

from typing import Any

from hypothesis import settings

LEAST = 4
"""The examples that even a landing has, unless that is over a third. The first ones are the simplest."""


def examples(most: int, **options: Any) -> settings:
    """Return settings with `most` examples in the profile `thorough`, 30% of them by default, and 15% in a landing."""
    return settings(max_examples=max(min(most // 3, LEAST), 1, most * settings().max_examples // 100), **options)
