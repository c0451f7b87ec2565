"""The front end's order analysis, checked by running random protocols with symmetry and with other set orders."""

from __future__ import annotations

import itertools
from collections import Counter
from pathlib import Path

import pytest

from ..support.iteration_orders import classify
from ..tiers import thin
from .orders import drawings

COUNT = 80
"""The number of protocols per seed."""


@thin("0")
@pytest.mark.parametrize("seed", range(2))
def test_order_analysis_is_sound(seed: int, tmp_path: Path) -> None:
    said = Counter(classify(drawn, str(tmp_path)) for drawn in itertools.islice(drawings(seed), COUNT))
    assert set(said) == {"free", "asymmetric", "order-dependent"}
    # The test would be vacuous if most protocols were rejected.
    assert said["order-dependent"] < COUNT / 3 < said["free"]
