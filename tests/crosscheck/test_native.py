"""The run-time cross-check catches mistranslations that sampling by depth misses."""

import pytest

from quorate.checker import Scale, SelfCheckFailed, Verdict, check, simulate
from quorate.checker.codegen.lower.kernel.frame import InlineFrame
from quorate.checker.engines.native.base.selfcheck import SelfCheck
from quorate.checker.engines.native.tables import crosscheck

from .planted import SITES, Deep, mistranslate

SEARCHES = ("plain", "unbounded", "simulation", "sharded", "sharded_unbounded")


def run(search, folder):
    if search == "simulation":
        return simulate(Deep(), walks=200, engine="native")
    scale = Scale(disk=folder) if "sharded" in search else None
    return check(Deep(), engine="native", any_messages="unbounded" in search, scale=scale, exactly=True)


@pytest.mark.parametrize(
    ("search", "site"), [(a, b) for a in SEARCHES for b in SITES if a != "simulation" or "guard" not in b]
)
def test_deep_mistranslation_is_caught(search, site, monkeypatch, tmp_path):
    mistranslate(monkeypatch, InlineFrame, site)
    monkeypatch.setattr(SelfCheck, "compare", lambda self, states: None)  # no sampling by depth
    monkeypatch.setattr(crosscheck, "RANDOM_MOVES", 0)  # nor by chance
    with pytest.raises(SelfCheckFailed):
        run(search, tmp_path)


@pytest.mark.parametrize("search", SEARCHES)
def test_correct_translation_passes(search, tmp_path):
    assert run(search, tmp_path).verdict is (Verdict.INCONCLUSIVE if search == "simulation" else Verdict.HOLDS)
