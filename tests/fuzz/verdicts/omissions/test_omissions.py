"""No broken model is proved by leaving code out. The oracle visits every state at several bounds.

The solver is asked alone, since the searches around a proof would hide a fault.
"""

from collections import Counter
from contextlib import suppress

import pytest

from quorate.checker import prove
from quorate.checker.engines.symbolic.code import omissions
from quorate.checker.engines.symbolic.prove import ProofOptions, Prover
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, System
from quorate.models.language import ModelError

from ....codegen.lower.harness import load
from ....tiers import thin
from .generator import TEMPLATE, generate


def is_broken(model):
    for count in range(1, 5):
        system = System(model(count=count))
        level = [field.name for field in system.shape.fields].index("level")
        waiting, seen = [None], set()
        while waiting:
            for _, tried in system.attempts(waiting.pop()):
                if isinstance(tried, Outcome) and system.within(tried.state) and tried.state not in seen:
                    seen.add(tried.state)
                    waiting.append(tried.state)
        if any(state.shared[level] >= 2 for state in seen):
            return True
    return False


def is_proved_by_omitting(model):
    """Ask the solver alone, since the searches around a proof would hide a fault of the encoding."""
    prover = Prover(model(), compile_model(model()), ProofOptions(unbounded=("count",), omits=True))
    with suppress(ModelError):
        return bool(prover.prove(prover.find_properties(["is_low"]), ()))
    return False


def judge(sources, folder):
    counts = Counter()
    for source in sources:
        model = load(folder, source).Model
        counts[is_broken(model), is_proved_by_omitting(model)] += 1
        assert not counts[True, True], f"false proof\n{source}"
    return counts


@thin("0-20")
@pytest.mark.parametrize(("start", "number"), [(0, 20), *((start, 60) for start in range(0, 600, 60))])
def test_the_solver_proves_no_broken_model(tmp_path, start, number):
    counts = judge(map(generate, range(start, start + number)), tmp_path)
    assert counts[True, False] >= number / 20
    assert counts[False, True] >= number / 6


@thin("0")
@pytest.mark.parametrize("start", range(0, 60, 2))
def test_a_whole_proof_agrees_with_the_oracle(tmp_path, start):
    for source in map(generate, range(start, start + 2)):
        model = load(tmp_path, source).Model
        proof = prove(model(), jobs=1, infer=False)
        assert bool(proof.violation) == is_broken(model), source


TRAPS = {
    "a local": "        local = self.tally()\n        self.level = local",
    "a loop variable": "        for local in range(len(self.events)):\n            self.spare = 1\n"
    "        self.level = min(local, 3)",
    "a field beyond its range": "        self.noise = 2 * self.tally()\n        if self.noise > 3:\n"
    "            self.level = 2\n        self.noise = 0",
}


@pytest.mark.parametrize("body", TRAPS.values(), ids=TRAPS)
def test_the_fuzzer_notices_a_read_of_what_omitted_code_has_assigned(tmp_path, monkeypatch, body):
    source = TEMPLATE.format(first=body, second="")
    assert judge([source], tmp_path) == {(True, False): 1}
    forget = omissions._forget

    def forget_too_little(frame, *arguments):
        forget(frame, *arguments)
        frame.unknown_locals.clear()
        frame.effects.unknown_fields.clear()

    monkeypatch.setattr(omissions, "_forget", forget_too_little)
    with pytest.raises(AssertionError, match="false proof"):
        judge([source], tmp_path)
