"""Whole checks of models that use `raise` and `combinations`."""

import pytest

from quorate.checker import ModelFailed, check
from quorate.checker.frontend import compile_model

from ..codegen.lower.harness import load
from ..support.idioms import source_of

ENGINES = ["reference", "native"]
RAISING = """\
small += 1
if small == 2:
    raise {}(f"reached {{small}}")
--- protocol
@invariant
def trivial(self) -> bool:
    return True
"""


def with_invariant(body):
    step = "require(small < 2)\nsmall += 1\nlog.append(small)\n"
    return source_of(f"{step}--- protocol\n@invariant\ndef holds(self) -> bool:\n    return {body}\n")


@pytest.mark.parametrize("engine", ENGINES)
def test_raised_assertion_error_is_a_violation(engine, tmp_path):
    result = check(load(tmp_path, source_of(RAISING.format("AssertionError"))).Model(), engine=engine, exactly=True)
    assert [(each.kind, each.length) for each in result.violations] == [("assertion", 2)]


@pytest.mark.parametrize("engine", ENGINES)
def test_other_exception_is_a_model_error_at_its_line(engine, tmp_path):
    with pytest.raises(ModelFailed) as raised:
        check(load(tmp_path, source_of(RAISING.format("ValueError"))).Model(), engine=engine, exactly=True)
    assert "raise ValueError" in raised.value.place.source()
    assert "reached 2" in str(raised.value)
    assert raised.value.trace.length == 2


@pytest.mark.parametrize(
    ("body", "is_symmetric"),
    [
        ("not (a.small and b.small and a.small != b.small)", True),
        ("a.small <= b.small or b.small <= a.small", True),
        ("all(x == y for x, y in zip(a.log, b.log))", True),
        ("a.small <= b.small", False),
        ("all(x <= y for x, y in zip(a.log, b.log))", False),
        ("a.log[5] == 0 or b.log[5] == 0", False),
    ],
)
def test_combinations_keep_symmetry_only_if_the_items_are_treated_alike(body, is_symmetric, tmp_path):
    model = load(tmp_path, with_invariant(f"all({body} for a, b in combinations(self.nodes, 2))")).Model
    assert (not compile_model(model).notices) == is_symmetric


@pytest.mark.parametrize("engine", ENGINES)
def test_symmetric_search_finds_a_violation_among_combinations(engine, tmp_path):
    body = "all(a.small + b.small + c.small < 5 for a, b, c in combinations(self.nodes, 3))"
    result = check(load(tmp_path, with_invariant(body)).Model(nodes=4), engine=engine, symmetry=True, exactly=True)
    assert result.symmetry == ("nodes",)
    assert [each.length for each in result.violations] == [5]
