"""A short, seeded run of the fuzzer, and tests that it can find, reduce and save a difference."""

import operator
from collections import Counter
from itertools import islice

import pytest
from hypothesis import given

from quorate.checker import ir
from quorate.checker.codegen.lower.kernel import cells
from quorate.checker.codegen.lower.methods import expressions
from quorate.checker.engines.symbolic.code import scalars

from ..support.step_sources import action, model
from ..tiers import thin
from . import campaign
from .differential import ENGINES, compare
from .generator import programs


@thin("0-30")
@pytest.mark.parametrize(("seed", "count"), [(0, 30), (1, 80)])
def test_engines_match_cpython_on_generated_models(seed, count, tmp_path):
    counts = Counter()
    for number, source in enumerate(islice(campaign.draw_programs(seed), count)):
        result = compare(source, tmp_path, campaign.choose_engines(number))
        assert not result.failures, source
        counts += result.counts
    # A rejected model cannot differ, so the run means something only if most are compared.
    assert counts["too large to encode"] <= count // 40
    assert counts["front end passed"] >= 0.7 * count
    assert counts["native passed"] + counts["machine code passed"] + counts["ceiling passed"] >= 0.5 * count
    assert counts["z3 passed"] + counts["z3 unbounded passed"] >= 0.5 * count
    assert counts["reference outcome: state"] >= 8 * count
    assert all(counts[f"{engine} steps"] for engine in ENGINES)


@given(source=programs(shrinkable=True))
def test_engines_match_cpython_on_shrinkable_models(tmp_path_factory, source):
    assert not compare(source, tmp_path_factory.mktemp("fuzz")).failures


@pytest.fixture
def wrong_multiplication(monkeypatch):
    for module, add in ((scalars, operator.add), (expressions, cells.add)):
        monkeypatch.setattr(module, "_OPERATORS", {**module._OPERATORS, ir.ArithmeticOp.MULTIPLY: add})


@pytest.mark.usefixtures("wrong_multiplication")
def test_wrong_translation_is_reported_for_each_engine(tmp_path):
    result = compare(model(action("out = small * 3")), tmp_path, ENGINES)
    assert [kind.partition(":")[0] for kind in result.failures] == list(ENGINES)


@pytest.mark.usefixtures("wrong_multiplication")
def test_campaign_reduces_and_saves_each_failure(tmp_path):
    bodies = {"a.py": "v = 77; out = abs(small * 3)", "b.py": "out = small", "c.py": "out = signed * 2"}
    for name, body in bodies.items():
        (tmp_path / name).write_text(model(action(body)))
    files = [str(tmp_path / name) for name in bodies]
    assert campaign.main([*files, "--engine", "native", "--reduce", "1", "--output", str(tmp_path / "found")]) == 1
    saved = {path.name: path.read_text() for path in tmp_path.glob("found/*/*.py")}
    assert saved.keys() == {"a.py", "c.py"}
    assert "def step(self) -> None:\n        self.out = self.small * 3\n" in saved["a.py"]
