"""Forms that need an analysis to be accepted: each means what it does on CPython, or is rejected at its line."""

import re
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.core import ModelFailed
from quorate.checker.frontend import ModelErrors, compile_model
from quorate.checker.semantics import Outcome, StepFailed, System
from quorate.checker.semantics.domains import OutOfDomainError

from ..codegen.lower.harness import load
from ..fuzz.differential import compare
from ..support.everyday import source_of
from ..tiers import thin


def read_cases(topic):
    _, *parts = re.split(r"^=== (.*)\n", Path(__file__).with_name(f"{topic}.txt").read_text(), flags=re.M)
    return dict(zip(parts[::2], parts[1::2], strict=True))


TOPICS = ("accumulation", "effectful_operands", "equality", "evaluation", "links", "own_entries", "uniform_maps")
CASES = {name: case for topic in TOPICS for name, case in read_cases(topic).items()}


@thin(sample=24)
@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" not in case])
def test_engines_match_cpython(name, tmp_path):
    source = source_of(CASES[name])
    compile_model(load(tmp_path, source).Model)
    # Repeated changes of nested lists take minutes to encode.
    engines = ("native",) if "rows" in CASES[name] else ("native", "z3")
    result = compare(source, tmp_path, engines)
    assert not result.failures, "\n".join((*result.failures, *result.failures.values()))
    assert all(result.counts[f"{engine} steps"] for engine in engines), result.counts
    assert result.counts["reference outcome: state"], result.counts


@pytest.mark.filterwarnings("ignore::SyntaxWarning")
@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "#!" in case])
def test_inexact_code_is_rejected_at_its_line(name, tmp_path):
    source = source_of(CASES[name])
    with pytest.raises(ModelErrors) as raised:
        compile_model(load(tmp_path, source).Model)
    errors = (raised.value, *raised.value.others)
    expected = {(n, line.partition("#! ")[2]) for n, line in enumerate(source.splitlines(), 1) if "#! " in line}
    assert {(error.place.line, error.code) for error in errors} == expected, "\n".join(map(str, errors))


def first_attempts(case, folder):
    system = System(load(folder, source_of(case)).Model())
    ((_, initial),) = system.initial()
    return list(system.attempts(initial.state))


@pytest.mark.parametrize("name", ["none-in-a-dict", "none-in-a-nested-dict", "none-for-a-set", "none-in-a-message"])
def test_none_in_a_dict_that_excludes_it_fails_the_step(name, tmp_path):
    (_, failure), _ = first_attempts(CASES[name], tmp_path)
    assert isinstance(failure, StepFailed)
    assert isinstance(failure.cause, OutOfDomainError)
    assert repr(failure.cause.value) == "None"


@pytest.mark.parametrize(
    ("case", "line"),
    [
        ("out = 1\nacks[small] = maybe\nflag = True", "self.acks[self.small] = self.maybe"),
        ("self.put()\nflag = True\n--- process\ndef put(self) -> None:\n    log.append(maybe)\n", "self.log.append"),
        ("table[0] = maybe\nflag = True", "self.table[0]"),
        (CASES["none-in-a-message"], "@action"),
    ],
    ids=["dict", "helper", "map", "message"],
)
def test_misplaced_none_is_reported_at_its_line(case, line, tmp_path):
    with pytest.raises(ModelFailed) as raised:
        check(load(tmp_path, source_of(case + "\n")).Model(), engine="reference", exactly=True, deadlock=True)
    assert (raised.value.code, raised.value.is_overflow) == ("outside-domain", False)
    assert raised.value.place.source().strip().startswith(line)


def test_argument_takes_each_named_flag_once(tmp_path):
    case = CASES["flag-members"] + "@action\ndef assign(self, duty: Duty) -> None:\n    self.duty = duty\n"
    attempts = first_attempts(case, tmp_path)
    taken = [step.arguments[0].name for step, _ in attempts if step.name == "assign" and step.process.index == 0]
    assert taken == ["VOTES", "LEADS", "NONE", "BOTH"]
    assert all(isinstance(outcome, Outcome) for _, outcome in attempts)
