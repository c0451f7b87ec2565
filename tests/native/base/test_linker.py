"""The linker fills in only the functions that a model's code may lack."""

from dataclasses import replace

import pytest

from quorate.checker.codegen.lower.code import lower_model
from quorate.checker.engines.native.base.linker import program_source
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.strategies.problem import compile_problem
from quorate.models.classic.die_hard import DieHard


@pytest.mark.parametrize(("name", "is_optional"), [("step", False), ("state_verdict", False), ("attempt", True)])
def test_only_an_optional_function_gets_a_no_op(name, is_optional):
    program, problem, _ = compile_problem(DieHard(), None)
    code = lower_model(program, problem.system, problem.evaluator, walks=True)
    lacking = replace(code, text=code.text.replace(f"def {name}(", "def renamed("))
    assert (f"def {name}(" in program_source(lacking, WALK_KERNELS).text) == is_optional
