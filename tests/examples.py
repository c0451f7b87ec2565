"""Per-test numbers of Hypothesis examples."""

from __future__ import annotations

from typing import Any

from hypothesis import settings


def examples(most: int, **options: Any) -> settings:
    """Return settings with `most` examples in the profile `thorough`, and 30% of them by default."""
    return settings(max_examples=max(1, most * settings().max_examples // 100), **options)
