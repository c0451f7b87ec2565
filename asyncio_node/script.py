"""The adapter's script, which is run once for all nodes, or else again in each.

A module may keep the time, a random name, a path or a database from the moment of its import. In reality each process
has its own, so a node that inherited it would share it with the others, and with its own earlier runs.
"""

from __future__ import annotations

import os
import random
import runpy
import sys
import traceback
from collections.abc import Callable
from functools import partial
from typing import NoReturn

from . import reports
from .early_paths import EarlyPaths
from .node import Node
from .outputs import Outputs

_SHARED = "while it is imported, so all nodes and restarts share that; import the module inside main"
_PROBERS = ("ctypes.util", "platform", "uuid")


class Script:
    """A file or a `module` that ends with `serve`, which calls `on_serve`. Its first run is in `folder`."""

    def __init__(self, module: str | None, folder: str, on_serve: Callable[[type[Node]], None]) -> None:
        self.on_serve = on_serve
        self.is_first_run = True
        self.paths = EarlyPaths()
        self.outputs = Outputs(folder)
        self._module = module
        self._path = os.path.abspath(sys.argv[0])
        self._is_impure = False
        self._has_own_outputs = False
        self._draws_random = False
        self._random_state: object = None

    def run(self) -> None:
        """Run it as the main module."""
        self._random_state = random.getstate()
        if self._module is None:
            runpy.run_path(self._path, run_name="__main__")
        else:
            runpy.run_module(self._module, run_name="__main__", alter_sys=True)

    def note_effect(self, what: str, *, is_usual: bool = False) -> None:
        """Note something that the first run does, and each node should. `is_usual` ones are harmless in a library."""
        self._prepare_effect(what, is_usual)()

    def _prepare_effect(self, what: str, is_usual: bool) -> Callable[[], None]:
        """Return a function that notes an effect of the code that is running now."""
        module = _find_importing_module()
        if not reports.is_program(module):  # the standard library keeps nothing of that kind that a node would notice
            return lambda: None
        line = reports.current_line()
        if not reports.is_installed(line if is_usual else module):
            return self._note_impurity
        if is_usual:
            return lambda: None
        # A library with C code may not survive a second import.
        # The program does not see the values of a library that only another one imports.
        kind = "notes" if len(_list_running_libraries()) > 1 else "warnings"
        return partial(reports.remark, kind, f"{line}: a library {what} {_SHARED}")

    def _note_impurity(self) -> None:
        self._is_impure = True

    def note_writing(self, path: str, *, is_output: bool) -> None:
        """Note a file that the first run opens for writing. The program cannot read an output through that opening."""
        note_effect = self._prepare_effect("opens a file for writing", is_usual=False)
        module = _find_importing_module()
        if is_output and reports.is_program(module):
            self.outputs.add(path, note_effect, is_of_library=reports.is_installed(module))
        else:
            note_effect()

    def note_path(self, path: str, use: str) -> None:
        """Note a path that one of the program's own modules uses in the first run, as `EarlyPaths.note` does."""
        module = _find_importing_module()
        if reports.is_program(module) and not reports.is_installed(module):
            self.paths.note(path, use)

    def end_first_run(self) -> None:
        """Note that the first run has reached `serve`."""
        self._draws_random = random.getstate() != self._random_state
        self.is_first_run = False
        self.paths.record()
        self._has_own_outputs = self.outputs.end_first_run()

    def load(self, cls: type[Node], run_node: Callable[[type[Node]], NoReturn]) -> NoReturn:
        """In the process of a node, go on with the class from the first run, or with that of a run of its own."""
        needs_import = self._is_impure or self._draws_random or self.paths.have_changed()
        if not (needs_import or self._has_own_outputs):
            run_node(cls)

        def go_on(own_class: type[Node]) -> None:
            reports.is_import_optional = False
            if self._draws_random and random.getstate() == self._random_state:
                reports.remark("warnings", f"a library calls `random` {_SHARED}")
            run_node(own_class)

        first_modules = dict(sys.modules)
        for name, module in first_modules.items():
            file = str(getattr(module, "__dict__", {}).get("__file__"))
            is_own = file.endswith(".py") and reports.is_program(file) and not reports.is_installed(file)
            if is_own and name != "__main__":
                del sys.modules[name]
        self.on_serve = go_on
        reports.is_import_optional = not needs_import
        try:
            self.run()
        except BaseException:
            if not reports.is_import_optional:
                raise
            reports.is_import_optional = False
            # A module may register a name with a library, which refuses it the second time. A log must not break that.
            sys.modules.update(first_modules)
            self.outputs.share_all()
            run_node(cls)
        reports.end_with_error("the adapter did not call serve when it ran again", "call it whenever the script runs")


def is_probing_machine() -> bool:
    """Return whether a subprocess of the first run is a library's own, such as a search for a shared object."""
    module = _find_importing_module()
    if not reports.is_program(module) or reports.is_installed(module):
        return True
    return any(frame.f_globals.get("__name__") in _PROBERS for frame, _ in traceback.walk_stack(sys._getframe()))


def _find_importing_module() -> str:
    """Return the file of the innermost module whose top level is running. It keeps what its calls return."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        file = frame.f_code.co_filename
        if file.startswith("<frozen importlib"):  # the search for a module is no effect of the one that imports it
            return file
        if frame.f_code.co_name == "<module>" and not file.startswith("<"):
            return file
    return "<none>"


def _list_running_libraries() -> set[str]:
    """Return the installed packages whose code is running."""
    packages = set()
    for frame, _ in traceback.walk_stack(sys._getframe()):
        if reports.is_installed(frame.f_code.co_filename):
            packages.add(str(frame.f_globals.get("__name__")).partition(".")[0])
    return packages
