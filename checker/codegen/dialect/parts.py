"""Split an LLVM module into parts that can be compiled separately and loaded together."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

PART_BYTES = 40_000
"""The size of a part's IR, unless it is a single function. LLVM optimises this much in a few tenths of a second."""

_BUNDLE = b"quorate objects\n"
_VARIABLE = re.compile(r"^(@\S+) = dso_local externally_initialized global (\[\d+ x i64\]).*$", re.MULTILINE)


def split_module(module: str) -> list[str]:
    """Return modules that together define the functions of one. Each has its own copy of the inlined functions."""
    head, *functions = re.split(r"^(?=define )", module, flags=re.MULTILINE)
    inlined = [function for function in functions if _signature(function).endswith(" alwaysinline")]
    # No pass looks across calls, so a function loses nothing by becoming visible to the other parts.
    own = [re.sub(r"^define \w+ ", "define ", function) for function in functions if function not in inlined]
    groups = list(_groups(own))
    if len(groups) < 2:
        return [module]
    borrowed = _VARIABLE.sub(r"\1 = external global \2", head)
    return [
        "".join(
            [
                borrowed if number else head,
                *inlined,
                *(function if function in group else _declare(function) for function in own),
            ]
        )
        for number, group in enumerate(groups)
    ]


def _signature(function: str) -> str:
    return function[: function.index(" {\n")]


def _declare(function: str) -> str:
    return f"declare{_signature(function).removeprefix('define')}\n"


def _groups(functions: Sequence[str]) -> Iterator[list[str]]:
    group: list[str] = []
    for function in sorted(functions, key=len):
        if group and sum(map(len, group)) + len(function) > PART_BYTES:
            yield group
            group = []
        group.append(function)
    yield group


def bundle(objects: Sequence[bytes]) -> bytes:
    """Join object files into one value. A single one stays as it is."""
    if len(objects) == 1:
        return objects[0]
    return _BUNDLE + b"".join(len(code).to_bytes(8) + code for code in objects)


def unbundle(data: bytes) -> Iterator[bytes]:
    """Yield the object files that `bundle` joined."""
    if not data.startswith(_BUNDLE):
        yield data
        return
    at = len(_BUNDLE)
    while at < len(data):
        start = at + 8
        at = start + int.from_bytes(data[at:start])
        yield data[start:at]
