"""Extract the source of `@kernel` functions, to compile it with generated code."""

from __future__ import annotations

import linecache
import textwrap
from collections.abc import Callable
from functools import cache
from itertools import takewhile
from types import FunctionType
from typing import NamedTuple

from .errors import IllegalKernel
from .intrinsics import KERNELS


class KernelGlobals(NamedTuple):
    """Module-level constants and tables that kernels refer to."""

    constants: dict[str, int]
    tables: dict[str, tuple[int, ...]]


def source_of(*kernels: Callable[..., int]) -> str:
    """Concatenate the source of kernels. Raises: `IllegalKernel` if one lacks `@kernel`."""
    return "\n".join(_source(function) for function in kernels)


def collect_globals(*kernels: Callable[..., int]) -> KernelGlobals:
    """Collect the global integers and tuples that kernels refer to."""
    referenced: dict[str, object] = {}
    for function in kernels:
        if isinstance(function, FunctionType):
            names = function.__globals__
            referenced |= {name: names[name] for name in function.__code__.co_names if name in names}
    return KernelGlobals(
        {name: x for name, x in referenced.items() if isinstance(x, int)},
        {name: x for name, x in referenced.items() if isinstance(x, tuple)},
    )


@cache
def _source(function: Callable[..., int]) -> str:
    if function not in KERNELS:
        raise IllegalKernel(f"{function!r} is not marked @kernel")
    # `inspect.getsource` would tokenise every kernel at each start.
    code = function.__code__
    last = max(end or 0 for _, end, *_ in code.co_positions())
    linecache.checkcache(code.co_filename)
    lines = linecache.getlines(code.co_filename, function.__globals__)[code.co_firstlineno - 1 :]
    margin = len(lines[0]) - len(lines[0].lstrip())
    length = max(last - code.co_firstlineno + 1, 1)
    rest = takewhile(lambda line: not line[: margin + 1].strip(), lines[length:])
    text = textwrap.dedent("".join([*lines[:length], *rest])).rstrip() + "\n"
    return text[text.index("def ") :]
