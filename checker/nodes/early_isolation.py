"""The command for an asyncio adapter, changed so that none of the program runs before it is isolated.

`python node.py` would import the program, which may delete its data folder, before `serve` can prevent that. So the
script's own copy of `asyncio_node` is started first. Any command that is not recognised runs as it is.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

_PYTHON = re.compile(r"python[\d.]*t?")
_IMPORT = re.compile(rb"^\s*(?:from|import)\s+((?:\w+\.)*asyncio_node)\b", re.MULTILINE)

_START = """
import importlib, os, sys
package, *words = sys.argv[1:]
module = words[1] if words[0] == "-m" else None
sys.argv[:] = words[1:] if module else words
if sys.path[0] == "":
    sys.path[0] = os.getcwd() if module else os.path.dirname(os.path.realpath(words[0]))
try:
    restart = importlib.import_module(package + ".serving").restart
except (ImportError, AttributeError):  # the script extends the path first, or has the copy of an older release
    os.execv(sys.executable, sys.orig_argv[: -len(words) - 3] + words)
restart(module)
"""


def isolate_early(command: Sequence[str], folder: str) -> list[str]:
    """Return what to run for a command in a folder."""
    position = _find_main(command)
    if position is not None:
        for file in _list_main_files(command[position:]):
            with suppress(OSError):
                if found := _IMPORT.search(Path(folder, file).read_bytes()):
                    return [*command[:position], "-c", _START, found[1].decode(), *command[position:]]
    return list(command)


def _find_main(command: Sequence[str]) -> int | None:
    """Return the position of Python's script or `-m`. Python may follow a word such as `env` or `uv run`."""
    has_python = False
    for position, word in enumerate(command):
        if not has_python:
            has_python = bool(_PYTHON.fullmatch(Path(word).name))
        elif word == "-c":
            return None
        elif word == "-m" or not (word.startswith("-") or command[position - 1] in ("-W", "-X")):
            return position
    return None


def _list_main_files(words: Sequence[str]) -> list[str]:
    if words[0] != "-m":
        return [words[0]]
    path = "".join(words[1:2]).replace(".", "/")
    return [f"{path}.py", f"{path}/__main__.py"]
