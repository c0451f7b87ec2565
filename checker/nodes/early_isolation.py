"""The command for an asyncio adapter, changed so that none of the program runs before it is isolated.

`python node.py` would import the program, which may delete its data folder, before `serve` can prevent that. So
quorate's own `asyncio_node` is started first. Any other command runs as it is, until it imports that package.
"""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...models.language.origins import PACKAGE_ROOT

_PYTHON = re.compile(r"python[\d.]*t?")
_IMPORT = re.compile(rb"^[^#\n]*\b(?:from|import)\s+(?:\([^)]*|[^#\n]*)\basyncio_node\b", re.MULTILINE)
_PACKAGE = PACKAGE_ROOT / "asyncio_node" / "__init__.py"

_START = """
import importlib.util, os, sys
file, *words = sys.argv[1:]
if not os.path.isfile(file):  # the command leads into a container
    os.execv(sys.executable, sys.orig_argv[: -len(words) - 3] + words)
spec = importlib.util.spec_from_file_location("asyncio_node", file)
package = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
spec.loader.exec_module(package)
module = words[1] if words[0] == "-m" else None
sys.argv[:] = words[1:] if module else words
if sys.path[0] == "":
    sys.path[0] = os.getcwd() if module else os.path.dirname(os.path.realpath(words[0]))
package.serving.restart(module)
"""


def isolate_early(command: Sequence[str], folder: str) -> list[str]:
    """Return what to run for a command in a folder."""
    words = [*_read_interpreter(command[0], folder), *command]
    position = _find_main(words)
    if position is not None:
        for file in _list_main_files(words[position:]):
            with suppress(OSError):
                if _IMPORT.search(Path(folder, file).read_bytes()):
                    return [*words[:position], "-c", _START, str(_PACKAGE), *words[position:]]
    return list(command)


def _read_interpreter(program: str, folder: str) -> list[str]:
    """Return the words of the `#!` line of a program such as `./node.py`, if they name Python."""
    path = Path(folder, program)
    if os.sep not in program or not os.access(path, os.X_OK):
        return []
    with suppress(OSError), path.open("rb") as file:
        line = os.fsdecode(file.readline(256))
        words = line.removeprefix("#!").split()
        if line.startswith("#!") and any(map(_is_python, words)):
            return words
    return []


def _is_python(word: str) -> bool:
    return bool(_PYTHON.fullmatch(Path(word).name))


def _find_main(command: Sequence[str]) -> int | None:
    """Return the position of Python's script or `-m`. Python may follow a word such as `env` or `uv run`."""
    has_python = False
    for position, word in enumerate(command):
        if not has_python:
            has_python = _is_python(word)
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
