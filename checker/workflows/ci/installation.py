"""The origin of this installation, and ways for a CI job to install the same code.

The project owns no name on a package index, so nothing here installs it by name.
"""

from __future__ import annotations

import hashlib
import io
import json
import re
import zipfile
from base64 import urlsafe_b64encode
from collections.abc import Mapping
from importlib import import_module
from importlib.metadata import PackageNotFoundError, distribution, version
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from ...loading.git import GitError, git

_PACKAGES = ("checker", "invariants", "logs", "models", "testing", "traces")
_SUFFIXES = (".py", ".typed", ".json", ".css", ".js")


def source_folder() -> Path | None:
    """Return the directory that quorate was installed from, if it was installed from one."""
    origin = _origin()
    return Path(unquote(urlsplit(origin["url"]).path)) if "dir_info" in origin else None


def requirement(repository: Path) -> str | None:
    """Return a pip argument that installs this quorate in a fresh clone of `repository`, if there is one."""
    origin, folder, argument = _origin(), source_folder(), ""
    if "vcs_info" in origin and origin["url"].startswith("https://") and "subdirectory" not in origin:
        argument = f"{origin['vcs_info']['vcs']}+{origin['url']}@{origin['vcs_info']['commit_id']}"
    elif folder and folder.is_relative_to(repository) and _is_tracked(folder / "pyproject.toml", repository):
        argument = f"./{folder.relative_to(repository)}"
    # The argument passes through YAML, GitHub's expressions and a shell; these characters are plain in all three.
    return argument if re.fullmatch(r"[\w@%+=:./~-]*[\w.]", argument) else None


def _is_tracked(file: Path, repository: Path) -> bool:
    try:
        return any(git(repository, "ls-files", "--", str(file)))
    except GitError:
        return False


def wheel_name() -> str:
    """Return the file name that pip expects for the result of `build_wheel`."""
    return f"quorate-{version('quorate')}-py3-none-any.whl"


def build_wheel() -> bytes:
    """Pack the installed files as a wheel. This needs neither the source tree nor a build backend."""
    installed, root = distribution("quorate"), Path(import_module("quorate").__path__[0])
    paths = [*root.iterdir(), *(path for package in _PACKAGES for path in (root / package).rglob("*"))]
    files = {
        f"quorate/{path.relative_to(root)}": path.read_bytes() for path in sorted(paths) if path.suffix in _SUFFIXES
    }
    info = f"quorate-{installed.version}.dist-info"
    metadata = {
        "METADATA": installed.read_text("METADATA") or installed.read_text("PKG-INFO"),
        "WHEEL": "Wheel-Version: 1.0\nGenerator: quorate\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        **{name: installed.read_text(name) for name in ("entry_points.txt", "licenses/LICENSE")},
    }
    files |= {f"{info}/{name}": text.encode() for name, text in metadata.items() if text}
    record = "".join(f"{name},sha256={_digest(content)},{len(content)}\n" for name, content in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)  # no timestamp: reproducible
    return packed.getvalue()


def _digest(content: bytes) -> str:
    return urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")


def _origin() -> Mapping[str, Any]:
    """Return the origin that the installer recorded (PEP 610), which is empty for a package from an index."""
    try:
        noted = distribution("quorate").read_text("direct_url.json")
    except PackageNotFoundError:
        return {}
    return json.loads(noted) if noted else {}
