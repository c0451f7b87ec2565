"""Constructs whose translation once differed from Python: each is translated exactly, or rejected at its line."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..support.evaluation import DifferentialHarness
from ..support.python_semantics import CASES, source_of


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" not in case])
def test_translation_agrees_with_python(name, tmp_path):
    twin = DifferentialHarness(load(tmp_path, source_of(CASES[name])).Model())
    ((_, initial),) = twin.system.initial()
    attempts = list(twin.system.attempts(initial.state))
    assert any(isinstance(outcome, Outcome) for _, outcome in attempts)
    for step, outcome in attempts:
        if isinstance(outcome, StepFailed):
            twin.compare_failure(initial.state, outcome)
        else:
            twin.compare(initial.state, step, outcome)
            twin.compare_properties(initial.state, outcome.state)


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" in case])
def test_inexact_construct_is_rejected_at_its_line(name, tmp_path):
    source = source_of(CASES[name])
    model = load(tmp_path, source).Model
    with pytest.raises(ModelError) as raised:
        compile_model(model)
    assert source.splitlines()[raised.value.place.line - 1].endswith(f"#! {raised.value.code}"), raised.value


def _nested_model(folder, helpers, terms):
    chain = "".join(f"def f{i}(x: int) -> int: return f{i + 1}(x){' + x' * terms}\n" for i in range(helpers))
    last = f"def f{helpers}(x: int) -> int: return x\n"
    return load(folder, source_of(f"self.out = f0(0)\n--- module\n{chain}{last}")).Model


@pytest.mark.parametrize(("helpers", "terms"), [(1, 400), (2, 100), (300, 0)])
def test_deep_nesting_is_a_model_error(helpers, terms, tmp_path):
    with pytest.raises(ModelError) as raised:
        compile_model(_nested_model(tmp_path, helpers, terms))
    assert raised.value.code == "input-limit"
    assert raised.value.place.line > 1


def test_nesting_within_the_limit_compiles(tmp_path):
    assert "f0" in compile_model(_nested_model(tmp_path, 1, 190)).functions
