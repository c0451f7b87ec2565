"""Keep the names that later releases add from replacing a model's own through `import *`."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Mapping
from types import FrameType
from typing import Any

_later: dict[str, object] = {}
"""The protected names of all modules, each with our own object."""


def protect(module: dict[str, Any], later: Iterable[str]) -> None:
    """Make a module compute its `__all__` for each importer, without the `later` names that the importer has."""
    exported = {name: module[name] for name in module.pop("__all__")}
    _later.update({name: exported[name] for name in later})

    def find_attribute(name: str) -> list[str]:
        if name != "__all__":
            raise AttributeError(f"module {module['__name__']!r} has no attribute {name!r}")
        return _list_exports(exported, sys._getframe(1))

    module["__getattr__"] = find_attribute


def _list_exports(offered: Mapping[str, object], caller: FrameType) -> list[str]:
    """Return the names that an importing module may take. It then passes them on with the same care."""
    importer = caller.f_globals
    if _is_module(caller):
        importer.setdefault("__getattr__", _Relay(importer))
    names = []
    for name, value in offered.items():
        is_ours = name in _later and value is _later[name]
        if not is_ours or importer.get(name, value) is value:
            names.append(name)
    return names


def _is_module(frame: FrameType) -> bool:
    """Return whether a frame runs the top level of a file, the only place for `import *`."""
    return frame.f_code.co_name == "<module>"


class _Relay:
    """The `__getattr__` of a user's module. Python asks it for `__all__` only if the module has none."""

    def __init__(self, namespace: Mapping[str, object]) -> None:
        self._namespace = namespace

    def __call__(self, name: str) -> list[str]:
        caller = sys._getframe(1)
        if name != "__all__" or not _is_module(caller):  # other code must see that there is none
            raise AttributeError(f"module {self._namespace.get('__name__')!r} has no attribute {name!r}")
        public = {exported: value for exported, value in self._namespace.items() if not exported.startswith("_")}
        return _list_exports(public, caller)
