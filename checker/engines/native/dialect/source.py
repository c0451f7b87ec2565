"""Extract the source of `@kernel` functions, to compile it with generated code."""

from __future__ import annotations

import inspect
import textwrap
from collections.abc import Callable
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


def _source(function: Callable[..., int]) -> str:
    if function not in KERNELS:
        raise IllegalKernel(f"{function!r} is not marked @kernel")
    text = textwrap.dedent(inspect.getsource(function))
    return text[text.index("def ") :]
