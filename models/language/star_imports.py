"""Keep the names that later releases add to the language from replacing a model's own through `import *`."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from types import FrameType


def list_exports(offered: Mapping[str, object], caller: FrameType, later: Mapping[str, object]) -> list[str]:
    """Return the names that an importing module may take. It then passes them on with the same care."""
    importer = caller.f_globals
    if _is_module(caller):
        importer.setdefault("__getattr__", _Relay(importer, later))
    names = []
    for name, value in offered.items():
        is_ours = name in later and value is later[name]
        if not is_ours or importer.get(name, value) is value:
            names.append(name)
    return names


def _is_module(frame: FrameType) -> bool:
    """Return whether a frame runs the top level of a file, the only place for `import *`."""
    return frame.f_code.co_name == "<module>"


class _Relay:
    """The `__getattr__` of a user's module. Python asks it for `__all__` only if the module has none."""

    def __init__(self, namespace: Mapping[str, object], later: Mapping[str, object]) -> None:
        self._namespace = namespace
        self._later = later

    def __call__(self, name: str) -> list[str]:
        caller = sys._getframe(1)
        if name != "__all__" or not _is_module(caller):  # other code must see that there is none
            raise AttributeError(f"module {self._namespace.get('__name__')!r} has no attribute {name!r}")
        public = {exported: value for exported, value in self._namespace.items() if not exported.startswith("_")}
        return list_exports(public, caller, self._later)
