"""Generated models get the same IR and verdicts from the caches as without them, also after a change."""

import sys
from contextlib import suppress
from itertools import islice, repeat
from random import Random
from typing import Annotated
from unittest.mock import patch

import pytest

from quorate.checker import Limits, ModelFailed, check
from quorate.checker.frontend import compile as frontend
from quorate.checker.frontend import compile_model
from quorate.checker.frontend.facts import translate_for_facts
from quorate.checker.ir.facts import find_facts
from quorate.models.language import ModelError, Protocol, Range

from ..native import lowering
from . import campaign
from .verdicts.case import Case
from .verdicts.models.generator import generate

CHANGES = {
    "LIMIT": 1,
    "EVEN": {0, 1},
    "STEPS": [0, 1],
    "WEIGHTS": {0: 1, 2: 1},
    "Small": Annotated[int, Range(0, 3)],
    "Wide": Annotated[int, Range(-9, 21)],
    "min": max,
    "any": all,
}
"""Other values for the globals of the step fuzzer's models."""


@pytest.fixture(autouse=True)
def _one_module_and_an_empty_cache(tmp_path, monkeypatch):
    monkeypatch.setattr(lowering, "NUMBERS", repeat("edited"))
    monkeypatch.setattr("quorate.checker.runtime.cache._IMPORTED_AT", float("inf"))
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path / "cache"))


def outcome(translate, model):
    try:
        return translate(model)
    except ModelError as error:
        return error.code


def load_model(folder, source):
    module = lowering.load(folder, source)
    return next(each for each in vars(module).values() if isinstance(each, type) and Protocol in each.__bases__)


@pytest.mark.parametrize(("seed", "count"), [(0, 10), (1, 150)])
def test_cached_ir_equals_a_new_translation(seed, count, tmp_path):
    random, hits = Random(seed), 0
    for source in islice(campaign.draw_programs(seed), count):
        outcome(compile_model, load_model(tmp_path, source))
        model = load_model(tmp_path, source)
        with patch.object(frontend, "translate", wraps=frontend.translate) as spy:
            stored = outcome(compile_model, model)
        hits += not spy.called
        fresh = outcome(frontend.translate, model)
        assert stored == fresh, source
        if not isinstance(fresh, str):
            assert translate_for_facts(model) == find_facts(fresh), source
        name = random.choice(list(CHANGES))
        setattr(sys.modules[model.__module__], name, CHANGES[name])
        assert outcome(compile_model, model) == outcome(frontend.translate, model), (name, source)
    assert hits >= count / 2


@pytest.mark.parametrize("seeds", [range(28, 31), range(100, 130)], ids=str)
def test_a_file_that_is_rewritten_and_restored_keeps_its_verdicts(seeds, tmp_path):
    decided = 0
    for seed in (*seeds, *seeds):
        case = Case(generate(seed), tmp_path)
        with suppress(ModelError, ModelFailed):
            result = check(case.model(), limits=Limits(states=600))
            case.confirm(result)
            case.confirm_count(result)
            decided += result.exhaustive or bool(result.violations)
    assert decided >= len(seeds)
