"""The loading of a random protocol."""

from __future__ import annotations

import importlib.util
import itertools
import sys
from pathlib import Path

from quorate.models.language import Protocol

from ..reference.family import Drawn
from ..reference.orders import Drawing
from ..reference.wide import Wide

NUMBERS = itertools.count()


def protocol_of(drawn: Drawn | Wide | Drawing, folder: str) -> Protocol:
    name = f"drawn_{next(NUMBERS)}"
    path = Path(folder) / f"{name}.py"
    path.write_text(drawn.source())
    spec = importlib.util.spec_from_file_location(name, path)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    protocol = module.Drawn()
    assert isinstance(protocol, Protocol)
    return protocol
