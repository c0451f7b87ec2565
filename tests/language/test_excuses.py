"""Optional work ends silently if the model fails, and with a warning if quorate does."""

import re
from pathlib import Path

import pytest

from quorate.models.language import Map, ModelError
from quorate.models.language.excuses import ExcusingModel, InternalErrorWarning
from quorate.traces.display.model_values import format_source_path

ROOT = Path(__file__).parents[2]


def refuse():
    raise ModelError("failed-model", "no")


@pytest.mark.parametrize("model_code", [lambda: [][0], lambda: Map({})[1], lambda: Path(None), refuse])
def test_a_failure_of_the_model_is_silent(model_code):
    has_finished = False
    with ExcusingModel("testing"):
        model_code()
        has_finished = True
    assert not has_finished


def test_an_error_of_ours_warns_even_below_model_code():
    warning = pytest.warns(InternalErrorWarning, match=r"internal error while testing \(TypeError")
    with warning, ExcusingModel("testing"):
        format_source_path(None)


def test_an_outer_block_does_not_hide_the_warning():
    with pytest.raises(InternalErrorWarning), ExcusingModel("outer"), ExcusingModel("inner"):
        format_source_path(None)


def test_an_interruption_passes():
    with pytest.raises(KeyboardInterrupt), ExcusingModel("testing"):
        raise KeyboardInterrupt


def test_no_block_suppresses_every_exception():
    """The one exception evaluates nothing but a user's annotations, which fail in `typing`."""
    found = []
    for package in ("checker", "invariants", "logs", "models", "testing", "traces"):
        for file in (ROOT / package).rglob("*.py"):
            found += [file.name] * len(re.findall(r"suppress\([^)]*\bException\b", file.read_text()))
    assert found == ["temporal.py"]
