"""Walks to the rare events of a model, such as a log that is overwritten after several elections."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial
from itertools import pairwise
from typing import NamedTuple

from ....models.language import Protocol
from ...core import Limits, Options, WalkOptions
from ...core.focus import Focus, WalkStyle
from ...engines.native.walks.archive import family_size
from ...engines.native.walks.covering import CoveringWalks, choose_cover
from ...engines.native.walks.linking import WALK_KERNELS
from ...engines.native.walks.simulation import NativeWalker
from ...engines.reference import Walker
from ...runtime.stop import StopReason
from ...semantics import State, System
from ..exhaustive import run_on_engine
from ..problem import compile_problem

FOCUS = Focus(style=WalkStyle.PHASED, skips_errors=True, prunes_overflow=True)

WALKS = WalkOptions(walks=family_size(FOCUS), steps=100)


class GuidedWalks(NamedTuple):
    """The states of walks that together take every kind of step that steered walks have found.

    Attributes:
        main: The few of them that together change each field, and take an item out of each list that can lose one.
        others: The rest, which differ from those in the fields that a step changes together.
    """

    main: list[list[State]]
    others: list[list[State]]


def find_guided_walks(protocol: Protocol, without: Iterable[str] = ()) -> GuidedWalks:
    """Return the same walks each time. They ignore all properties, and take no step that fails or is in `without`.

    Raises: `ModelError` if the model cannot run in machine code; `KeyboardInterrupt`.
    """
    paths: list[list[State]] = []
    compiled = compile_problem(protocol, (), without=without, needs_no_property=True)
    options = Options(Limits().begun(), threads=1, focus=FOCUS, brief=True)
    native = partial(NativeWalker, walks=WALKS, task=partial(CoveringWalks, paths))
    run = run_on_engine("native", compiled, options, partial(Walker, walks=WALKS), native, kernels=WALK_KERNELS)
    if run.ended and run.ended.reason is StopReason.INTERRUPTED:
        raise KeyboardInterrupt
    bits: dict[object, int] = {}
    masks = dict.fromkeys(range(len(paths)), 0)
    for number, path in enumerate(paths):
        for change in _list_changes(compiled.problem.system, path):
            masks[number] |= bits.setdefault(change, 1 << len(bits))
    main = list(choose_cover(masks))
    others = [path for number, path in enumerate(paths) if number not in main]
    return GuidedWalks([paths[number] for number in main], others)


def _list_changes(system: System, path: list[State]) -> Iterator[tuple[str, int, bool]]:
    """Yield the cluster and position of each field that a step changes, and whether it is a list that loses an item."""
    clusters = ["", *(ref.cluster for ref in system.refs)]
    for before, after in pairwise((state.shared, *state.processes) for state in path):
        for cluster, old_fields, new_fields in zip(clusters, before, after, strict=True):
            for position, (old, new) in enumerate(zip(old_fields, new_fields, strict=True)):
                if old != new:
                    is_sequence = isinstance(old, tuple) and isinstance(new, tuple)
                    yield cluster, position, is_sequence and new[: len(old)] != old
