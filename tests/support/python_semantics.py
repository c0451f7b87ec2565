"""The model around a case whose translation must match Python's semantics."""

import re
import textwrap
from pathlib import Path

_FILE = Path(__file__).parents[1] / "frontend/python_semantics.txt"
_TEMPLATE, *_PARTS = re.split(r"^=== (.*)\n", _FILE.read_text(), flags=re.M)
CASES = dict(zip(_PARTS[::2], _PARTS[1::2], strict=True))


def source_of(case):
    step, *rest = re.split(r"^--- (.*)\n", case, flags=re.M)
    sections = {"step": step, **dict(zip(rest[::2], rest[1::2], strict=True))}
    return re.sub(r"^( *)<(\w+)>$", lambda m: textwrap.indent(sections.get(m[2], ""), m[1]), _TEMPLATE, flags=re.M)
