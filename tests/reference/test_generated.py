"""The checker against an independent search, on random protocols."""

from __future__ import annotations

import importlib.util
import itertools
import sys
import tempfile
from pathlib import Path

from hypothesis import assume, given

from quorate.checker import Verdict
from quorate.models.language import Protocol

from ..examples import examples
from ..zoo.agreement import check
from .family import Drawn, Naive, TooMany, protocols, unviolated
from .orders import Drawing
from .wide import Wide

NUMBERS = itertools.count()


def protocol_of(drawn: Drawn | Wide | Drawing, folder: str) -> Protocol:
    name = f"drawn_{next(NUMBERS)}"
    path = Path(folder) / f"{name}.py"
    path.write_text(drawn.source())
    spec = importlib.util.spec_from_file_location(name, path)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    protocol = module.Drawn()
    assert isinstance(protocol, Protocol)
    return protocol


def explored(drawn: Drawn) -> Naive:
    try:
        return Naive(drawn, most=3000)
    except TooMany:
        assume(False)
        raise


@examples(150)
@given(protocols())
def test_the_checker_agrees_with_a_naive_search(drawn: Drawn) -> None:
    naive = explored(drawn)
    with tempfile.TemporaryDirectory() as folder:
        result = check(protocol_of(drawn, folder))
    if naive.violation is not None:
        assert result.verdict is Verdict.VIOLATED
        assert result.violation is not None
        assert (result.violation.name, result.violation.length) == naive.violation
        assert result.generated_states == naive.generated
    else:
        assert result.verdict is unviolated(naive.depth)
        figures = (result.distinct_states, result.generated_states, result.depth, dict(result.cut))
        assert figures == (len(naive.seen), naive.generated, naive.depth, dict(naive.cut))


@examples(60)
@given(protocols())
def test_symmetry_changes_no_verdict_and_counts_orbits(drawn: Drawn) -> None:
    naive = explored(drawn)
    with tempfile.TemporaryDirectory() as folder:
        result = check(protocol_of(drawn, folder), symmetry=True)
    if naive.violation is None:
        assert result.verdict is unviolated(naive.depth)
        assert (result.distinct_states, result.depth) == (naive.orbits(), naive.depth)
    else:
        assert result.violation is not None
        assert result.violation.length == naive.violation[1]
