"""Models and sample states for layout tests."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from functools import cache

from quorate.checker.codegen.layout import StateLayout
from quorate.checker.semantics import Outcome, State, System
from quorate.checker.semantics.steps import StepFailed, Tried
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS

from ...ir.bundled import bundled, some_mutants, title
from ...programs import compile_once


@cache
def models() -> dict[str, Protocol]:
    """Return all bundled models with default parameters, and some mutants with parameters that expose their bugs."""
    originals = {title(cls): cls() for cls in bundled()}
    return originals | {name: mutant.instance() for name, mutant in some_mutants().items()}


def layout_of(protocol: Protocol, slots: int = 16) -> StateLayout:
    return StateLayout(System(protocol), compile_once(protocol), slots)


def first_states(system: System, most: int = 200) -> list[State]:
    """Return the first states of a breadth-first search, ignoring properties."""
    seen = dict.fromkeys(_states(system, None))
    todo = deque(seen)
    while todo and len(seen) < most:
        new = [state for state in _states(system, todo.popleft()) if state not in seen]
        seen |= dict.fromkeys(new)
        todo += dict.fromkeys(new)
    return list(seen)


def _states(system: System, state: State | None) -> Iterator[State]:
    attempts: Iterator[Tried | StepFailed] = (tried for _, tried in system.attempts(state))
    return (tried.state for tried in attempts if isinstance(tried, Outcome))


@cache
def layout_and_states(name: str) -> tuple[StateLayout, list[State]]:
    """Return a model's layout and first states."""
    layout = layout_of(MUTANTS[name].instance() if name in MUTANTS else models()[name])
    return layout, first_states(layout.system)
