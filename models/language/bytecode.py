"""Protection against stale bytecode.

Python and pytest accept a `.pyc` file if the source has the recorded size and whole-second modification time. After a
quick edit they therefore run the old code, and the verdict would be about the old model. Modules that quorate imports
bypass the cache (`source_imports`); those that were imported before are verified (`reject_stale_modules`).
"""

from __future__ import annotations

import ast
import marshal
import os
import struct
import sys
import warnings
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import MAGIC_NUMBER, decode_source
from pathlib import Path
from types import ModuleType
from typing import Any, NoReturn

from .errors import ModelError

MAX_SOURCE_BYTES = 4 * 2**20

_LIBRARY = __name__.partition(".")[0]
_STDLIB = os.path.dirname(os.__file__) + os.sep
_PYTEST = "_pytest.assertion.rewrite"
_UNCHECKED_HASH = 1  # PEP 552: such a file is used whatever the source says

_verified: dict[str, tuple[ModuleSpec, Path | None]] = {}
"""The stale cache file of each module, if any. Importing a module again gives it a new spec."""


class SourceOnlyLoader(SourceFileLoader):
    """A loader that neither reads nor writes bytecode files."""

    def path_stats(self, path: str) -> NoReturn:
        raise OSError  # importlib's way to say that bytecode cannot be validated

    def get_data(self, path: str) -> bytes:
        if path == self.path and os.path.getsize(path) > MAX_SOURCE_BYTES:
            what = f"{path} is larger than {MAX_SOURCE_BYTES // 2**20} MiB, the limit for a model file"
            raise ModelError("input-limit", what, instead="split it into several modules")
        return super().get_data(path)


class _SourceFinder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        others = (
            finder for finder in sys.meta_path if hasattr(finder, "find_spec") and not isinstance(finder, _SourceFinder)
        )
        spec = next(filter(None, (finder.find_spec(name, path, target) for finder in others)), None)
        if spec and type(spec.loader) is SourceFileLoader and _is_editable(spec) and name.split(".")[0] != _LIBRARY:
            spec.loader = SourceOnlyLoader(name, spec.loader.path)
        return spec


@contextmanager
def source_imports() -> Iterator[None]:
    """Import the user's modules from source within this block."""
    finder = _SourceFinder()
    sys.meta_path.insert(0, finder)
    try:
        yield
    finally:
        sys.meta_path.remove(finder)


def reject_stale_modules() -> None:
    """Raise `ModelError` if a loaded module runs stale bytecode.

    All of the user's modules count, because a constant keeps no record of the module that it came from.
    """
    stale = {}
    for name, module in sys.modules.copy().items():
        if type(module) is ModuleType:
            spec = module.__dict__.get("__spec__")
        elif issubclass(type(module), ModuleType):  # plain attribute access would trigger a lazy module
            spec = object.__getattribute__(module, "__dict__").get("__spec__")
        else:
            continue
        if isinstance(spec, ModuleSpec):
            known = _verified.get(name)
            if known is None or known[0] is not spec:
                known = _verified[name] = spec, _stale_cache(spec)
            if known[1]:
                stale[str(spec.origin)] = known[1]
    if stale:
        advice = f"delete {' and '.join(map(str, stale.values()))}, and run again"
        because = "Python reuses cached bytecode when an edit keeps a file's size and whole-second modification time"
        what = f"Python loaded an outdated version of {', '.join(stale)}"
        raise ModelError("stale-bytecode", what, because=because, instead=advice)


def _is_editable(spec: ModuleSpec) -> bool:
    file = spec.origin or ""
    installed = file.startswith(_STDLIB) or "/site-packages/" in file or "/dist-packages/" in file
    return file.endswith(".py") and not installed and not spec.name.startswith(f"{_LIBRARY}.checker.")


def _stale_cache(spec: ModuleSpec) -> Path | None:
    """Return the module's cache file if its loader accepts it although it differs from the source."""
    loader: Any = spec.loader
    pytest = sys.modules.get(_PYTEST) if type(loader).__module__ == _PYTEST else None
    if not (_is_editable(spec) and (pytest or type(loader) is SourceFileLoader)):
        return None
    source = Path(spec.origin or "")
    cache: Path = pytest.get_cache_dir(source) / (source.stem + pytest.PYC_TAIL) if pytest else Path(spec.cached or "")
    try:
        status = source.stat()
        with cache.open("rb") as file:
            magic, flags, *stamp = struct.unpack("<4sIII", file.read(16))
            matches = not flags and stamp == [int(status.st_mtime) % 2**32, status.st_size]
            # Unlike mtime, ctime cannot be set back: a cache written well after it is current.
            suspect = matches and cache.stat().st_mtime <= status.st_ctime + 1
            if magic != MAGIC_NUMBER or not (suspect or flags == _UNCHECKED_HASH):
                return None
            cached, content = marshal.loads(file.read()), source.read_bytes()
    except OSError, EOFError, ValueError, struct.error:
        return None
    with suppress(SyntaxError, ValueError), warnings.catch_warnings(action="ignore"):
        tree = None
        if pytest:
            tree = ast.parse(decode_source(content), str(source))
            pytest.rewrite_asserts(tree, content, str(source), loader.config)
        if compile(tree or content, source, "exec", dont_inherit=True) == cached:
            return None
    return None if _is_installed(spec, content) else cache


def _is_installed(spec: ModuleSpec, content: bytes) -> bool:
    """Return whether the source is just as an installer wrote it, as with `pip install --target`.

    Its bytecode then comes from the same source, but perhaps from a patch release of Python that compiles differently.
    """
    import hashlib  # slow to import
    from base64 import urlsafe_b64encode

    source = Path(spec.origin or "")
    depth = spec.name.count(".") + (source.name == "__init__.py")
    root = source.parents[min(depth, len(source.parents) - 1)]
    digest = urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    line = os.fsencode(f"{source.relative_to(root).as_posix()},sha256={digest},")
    with suppress(OSError):
        return any(line in record.read_bytes() for record in root.glob("*.dist-info/RECORD"))
    return False
