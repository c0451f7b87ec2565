"""Kernels that reach memory and other modules by address."""

import pytest

from quorate.checker.codegen.dialect import compile_module, interpret
from quorate.checker.codegen.dialect.intrinsics import Words
from quorate.checker.engines.native.base.memory import Region

CALLEE = """
def add_to(p: Words, i: Word, x: Word) -> Word:
    p[i] += x
    return p[i]
"""
CALLER = """
def forward(links: Words, x: Word) -> Word:
    far = pointer(links[1])
    far[0] = invoke(links[0], links, 2, x)
    return invoke(links[0], at(far, 1), 1, far[0] - 1)
"""


@pytest.mark.parametrize("is_compiled", [True, False])
def test_a_kernel_calls_another_module_on_memory_at_an_address(is_compiled):
    callee, links, far = compile_module(CALLEE, {}, {}, ["add_to"]), Region(3), Region(3)
    links.write(0, [callee.address("add_to"), far.address, 2])
    far.write(0, [0, 0, 100])
    if is_compiled:
        result = compile_module(CALLER, {}, {}, ["forward"]).function("forward", 2)(links.address, -9)
    else:
        result = interpret(CALLER)["forward"](Words(links.cells), -9)
    assert (result, links.cells[2], far.read(0, 3)) == (92, -7, [-7, 0, 92])
