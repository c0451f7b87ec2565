"""Proofs work with a Z3 whose wrappers do not reveal their C functions."""

import subprocess
import sys

import pytest

PROGRAM = """
import z3
def hide(wrapper):
    return lambda *arguments: wrapper(*arguments)
for name in dir(z3):
    if name.startswith("Z3_") and callable(getattr(z3, name)):
        setattr(z3, name, hide(getattr(z3, name)))
from quorate.checker import prove
from quorate.checker.engines.symbolic.formulas import terms
from quorate.models.two_phase_commit import TwoPhaseCommit
print(terms.AND.__name__, bool(prove(TwoPhaseCommit(), jobs=1)))
"""


@pytest.mark.slow
def test_a_proof_falls_back_to_the_public_wrappers():
    done = subprocess.run([sys.executable, "-c", PROGRAM], capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr) == ("call True\n", "")
