"""Warn about a client history in which no two operations ever overlap.

Such a history has only one order, so a check of it misses every bug that needs two operations at once.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from itertools import cycle, islice, pairwise
from random import Random
from typing import Any

from ....models.language import ModelError
from ....models.language.never import NeverInvariant
from ....models.semantics import PropertyFailed, System
from ...ir import Program
from ...ir.callgraph import fields_read
from ..bounds.choices import Bounds
from .search import MORE_WALKS, Seek, is_decisive, seek_witness
from .walks import list_initial_moments, take_walk, widen

OVERLAP = (
    "any(first.begun < second.begun and (first.ended is None or first.ended > second.begun)"
    " for first in self.past for second in self.past)"
)
"""The witness, for the compiled searches: an operation began while another had no response."""


def warn_about_overlap(
    program: Program, system: System, names: Collection[str], seek: Seek, *, is_raised: bool
) -> list[str]:
    """Return a warning if the named properties read a history without overlaps. Raises: as `seek_witness`.

    `is_raised` says that the check has also tried higher bounds.
    """
    checked = (program.functions[declared.function] for declared in program.properties if declared.name in names)
    is_client_history = hasattr(program.cls, "_recorded_clients")  # importing the class would slow every check
    if not is_client_history or "past" not in fields_read(program, *checked):
        return []
    wider = widen(program, system) if is_raised else None
    random = Random(0)
    if any(_walks_to_overlap(walked, random) for walked in islice(cycle([wider or system, system]), MORE_WALKS)):
        return []
    result = seek_witness(seek, NeverInvariant.parse(OVERLAP))
    if result is not None and result.violations:
        return []
    runs = "any run" if result is not None and is_decisive(result) else "the runs that were tried"
    finding = f"no two operations of the client history overlap in {runs}, so a bug that needs two at once is missed"
    return [f"{finding}; {_advise(program, system)}"]


def _walks_to_overlap(system: System, random: Random) -> bool:
    with suppress(ModelError, PropertyFailed):
        if initial := list_initial_moments(system):
            last = take_walk(system, random.choice(initial), random)[-1].state
            assert last is not None
            protocol: Any = system.new_view().load(last)
            return any(first.ended is None or first.ended > second.begun for first, second in pairwise(protocol.past))
    return False


def _advise(program: Program, system: System) -> str:
    changes = []
    if lone_client := Bounds.of(program, system.protocol).lone_client:
        changes.append(f"{lone_client}=2")
    if system.protocol.parameters["operations"] < 2:
        changes.append("operations=2")
    if changes:
        return f"allow and check {' '.join(changes)}"
    return "call invoke in the step that sends a request and respond in a later one, and let clients act independently"
