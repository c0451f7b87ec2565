"""Package a model's source files for remote workers."""

from __future__ import annotations

import shutil
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ....core.source_files import is_user_module


@contextmanager
def package_sources() -> Iterator[Path]:
    """Copy the imported modules that are not installed into a temporary folder, preserving their names."""
    with tempfile.TemporaryDirectory() as folder:
        files = _files()
        for name, file in files.items():
            place = Path(folder, *name.split("."))
            target = place / file.name if file.stem == "__init__" else place.with_suffix(".py")
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, target)
            if file.stem not in (target.stem, *sys.modules):  # loaded under an alias, but imported by file name
                Path(folder, file.name).write_text(f"import sys\nsys.modules[__name__] = __import__({name!r})\n")
        yield Path(folder)


def _files() -> dict[str, Path]:
    theirs = {
        name: module
        for name, module in list(sys.modules.items())
        if not name.startswith("__") and is_user_module(module)
    }
    files = {name: Path(getattr(module, "__file__", None) or "") for name, module in theirs.items()}
    return {name: file for name, file in files.items() if file.suffix == ".py" and file.is_file()}
