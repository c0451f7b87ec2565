"""Unsupported kernel code is rejected with its location."""

from __future__ import annotations

import pytest

from quorate.checker.codegen.dialect import IllegalKernel, Word, interpret, source_of
from quorate.checker.codegen.dialect.module import lower

CONSTANTS = {"K": 3}
TABLES = {"T": (1, 2)}
HEAD = """
def helper(p: Words, x: Word) -> Word:
    return x

def f(p: Words, x: Word) -> Word:
"""

INVALID_STATEMENTS = [
    "return y",
    "x = x + missing",
    "return p",
    "return T",
    "return helper",
    "return p + 1",
    "return x[0]",
    "x[0] = 1",
    "K[0] = 1",
    "T[0] = 1",
    "T[0] += 1",
    "helper(p)",
    "helper(p, 1, 2)",
    "helper(x, 1)",
    "helper(T, 1)",
    "helper(x + 1, 1)",
    "helper(p, p)",
    "helper(p, x=1)",
    "missing(1)",
    "p.append(1)",
    "popcount()",
    "cas(p, 0, 1)",
    "load(x, 0)",
    "copy(p, p)",
    "q = at(p)",
    "return at(p, 0)",
    "return cells(3)",
    "q = cells(x)",
    "q = cells(-1)",
    "q = cells(K - 4)",
    "q = cells()",
    "q = p",
    "q = cells(1) if x else p",
    "x = at(p, 1)",
    "p = 1",
    "for p in range(3): pass",
    "p += 1",
    "x, y = 1, 2",
    "x = y = 1",
    "x: Word = 1",
    "x / 2",
    "return x / 2",
    "return x ** 2",
    "return 1.5",
    "return 'a'",
    "return None",
    "return 18446744073709551616",
    "return x << 64",
    "return x >> -1",
    "return lshr(x, 64)",
    "x <<= 64",
    "return x in x",
    "return x is 1",
    "return [x]",
    "return (x := 1)",
    "return p[0:1]",
    "return lambda: 1",
    "for i in p: pass",
    "for i in range(1, 2, 3): pass",
    "for i in range(): pass",
    "for p[0] in range(3): pass",
    "while x: pass\n    else: pass",
    "for i in range(3): pass\n    else: pass",
    "break",
    "continue",
    "try: pass\n    finally: pass",
    "global x",
    "assert x",
    "def g(): pass",
    "return\n    return y",
]  # fmt: skip


@pytest.mark.parametrize("statement", INVALID_STATEMENTS)
def test_invalid_statement_is_rejected(statement: str, snapshot) -> None:
    with pytest.raises(IllegalKernel) as caught:
        lower(f"{HEAD}    x = 1\n    {statement}\n", CONSTANTS, TABLES, ["f"])
    assert caught.value.why == snapshot
    assert caught.value.line in (7, 8)
    assert caught.value.function == "f"


TEXTS = [
    ("x = 1", 1),
    ("def f(x: Word) -> Word:\n    return x\nimport os", 3),
    ("def f(:", 1),
    ("def f(x) -> Word:\n    return x", 1),
    ("def f(x: int) -> Word:\n    return x", 1),
    ("def f(x: Word = 1) -> Word:\n    return x", 1),
    ("def f(*x: Word) -> Word:\n    return 1", 1),
    ("def f() -> int:\n    return 1", 1),
    ("def f() -> Words:\n    return 1", 1),
    ("def f() -> Word:\n    return 1\ndef f() -> Word:\n    return 2", 3),
    ("def load() -> Word:\n    return 1", 1),
    ("def K() -> Word:\n    return 1", 0),
    ("def T() -> Word:\n    return 1", 0),
    ("def range() -> Word:\n    return 1", 0),
    ("def g() -> Word:\n    return 1", 0),
]


@pytest.mark.parametrize(("text", "line"), TEXTS, ids=[t[0] for t in TEXTS])
def test_invalid_module_is_rejected(text: str, line: int, snapshot) -> None:
    with pytest.raises(IllegalKernel) as caught:
        lower(text, CONSTANTS, TABLES, ["f"])
    assert caught.value.why == snapshot
    assert caught.value.line == line


def test_constant_and_table_cannot_share_a_name() -> None:
    with pytest.raises(IllegalKernel, match="name K"):
        lower("", {"K": 1}, {"K": (1,)}, [])


def test_a_message_names_function_and_line() -> None:
    with pytest.raises(IllegalKernel, match=r"^f line 2: y "):
        lower("def f() -> Word:\n    return y", {}, {}, [])


def test_interpreter_rejects_top_level_statements() -> None:
    with pytest.raises(IllegalKernel):
        interpret("x = 1")


def test_source_of_requires_kernel_decorator() -> None:
    def plain(x: Word) -> Word:
        return x

    with pytest.raises(IllegalKernel, match="@kernel"):
        source_of(plain)
