"""Generated models get the same IR and verdicts from the caches as without them, also after a change."""

import math
import sys
from contextlib import suppress
from dataclasses import replace
from itertools import islice, repeat
from random import Random
from typing import Annotated
from unittest.mock import patch

import pytest

from quorate.checker import Limits, ModelFailed, check, check_for
from quorate.checker.core import Options
from quorate.checker.core.runs import Walks
from quorate.checker.engines.native import running
from quorate.checker.frontend import compile as frontend
from quorate.checker.frontend import compile_model
from quorate.checker.frontend.facts import translate_for_facts
from quorate.checker.ir.facts import find_facts
from quorate.checker.strategies.auto_bounds import driver
from quorate.checker.strategies.perform import perform
from quorate.models.language import ModelError, Protocol, Range

from ..codegen.lower import harness
from ..strategies.plans import query_of
from ..tiers import thin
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
    monkeypatch.setattr(harness, "NUMBERS", repeat("edited"))
    monkeypatch.setattr("quorate.checker.runtime.cache._IMPORTED_AT", float("inf"))
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path / "cache"))


def outcome(translate, model):
    try:
        return translate(model)
    except ModelError as error:
        return error.code


def load_model(folder, source):
    module = harness.load(folder, source)
    return next(each for each in vars(module).values() if isinstance(each, type) and Protocol in each.__bases__)


@thin("0-10")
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


@thin("range(28, 31)")
@pytest.mark.parametrize("seeds", [range(28, 31), range(100, 130)], ids=str)
def test_a_file_that_is_rewritten_and_restored_keeps_its_verdicts(seeds, tmp_path):
    decided = 0
    for seed in (*seeds, *seeds):
        case = Case(generate(seed), tmp_path)
        with suppress(ModelError, ModelFailed):
            result = check(case.model(), limits=Limits(states=600), exactly=True)
            case.confirm(result)
            case.confirm_count(result)
            decided += result.exhaustive or bool(result.violations)
    assert decided >= len(seeds)


def summarise(outcome):
    """Return what a run did, without its time and memory."""
    result = outcome.result
    if result is None:
        return outcome.run, outcome.invalid, outcome.fallback, outcome.cost
    counts = result.engine, result.generated_states, result.distinct_states, result.actions
    return outcome.run, counts, [each.name for each in result.violations], outcome.cost


@pytest.mark.parametrize("seeds", [range(100, 108)], ids=str)
def test_walks_on_cached_units_equal_those_of_one_module(seeds, tmp_path):
    compared = 0
    for seed in seeds:
        with suppress(ModelError, ModelFailed):
            protocol = Case(generate(seed), tmp_path).model()
            query = replace(query_of(protocol), options=Options(threads=1))
            run = Walks(protocol.parameters, "", count=300, allowance=10)
            linked = perform(query, run, math.inf)
            with patch.object(running, "program_units", return_value=()):
                whole = perform(replace(query, options=Options(threads=1, cached=False)), run, math.inf)
            assert summarise(linked) == summarise(whole), seed
            compared += linked.result.engine == "native"
    assert compared >= len(seeds) / 2


@thin("117")
@pytest.mark.parametrize("seed", [117, 126])
def test_reused_workers_do_the_same_runs_as_new_ones(seed, tmp_path, monkeypatch):
    logs, result = [], driver.AutomaticCheck.result

    def record(self, compiled, log):
        logs.append(list(map(summarise, log.outcomes)))
        return result(self, compiled, log)

    monkeypatch.setattr(driver.AutomaticCheck, "result", record)
    protocol = Case(generate(seed), tmp_path).model()
    for share in (math.inf, 0):
        monkeypatch.setattr(driver, "REUSABLE_SHARE", share)
        assert not check_for(protocol).violations
    assert logs[0] == logs[1]
    assert len(logs[0]) > 3
