"""Common Python idioms in a model: each case means what it does on CPython, or is rejected at its line."""

import re
from pathlib import Path

import pytest

from quorate.checker.frontend import ModelErrors, compile_model

from ..codegen.lower.harness import load
from ..fuzz.differential import compare
from ..support.idioms import source_of
from ..tiers import thin

_, *_PARTS = re.split(r"^=== (.*)\n", Path(__file__).with_name("idioms.txt").read_text(), flags=re.M)
CASES = dict(zip(_PARTS[::2], _PARTS[1::2], strict=True))


@thin(sample=20)
@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" not in case])
def test_engines_match_cpython(name, tmp_path):
    source = source_of(CASES[name])
    compile_model(load(tmp_path, source).Model)
    result = compare(source, tmp_path)
    assert not result.failures, "\n".join((*result.failures, *result.failures.values()))
    assert result.counts["native passed"] == result.counts["z3 passed"] == 1, result.counts
    assert result.counts["reference outcome: state"], result.counts
    assert result.counts["native steps"], result.counts


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" in case])
def test_inexact_code_is_rejected_at_its_line(name, tmp_path):
    source = source_of(CASES[name])
    with pytest.raises(ModelErrors) as raised:
        compile_model(load(tmp_path, source).Model)
    errors = (raised.value, *raised.value.others)
    expected = {(n, line.partition("#! ")[2]) for n, line in enumerate(source.splitlines(), 1) if "#! " in line}
    assert {(error.place.line, error.code) for error in errors} == expected, "\n".join(map(str, errors))
