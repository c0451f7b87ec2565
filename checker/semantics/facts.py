"""The facts about a model that the semantics takes from the IR.

The compiler, which is in a higher layer, records them here. For a model that has not been compiled, they come from a
provider that is loaded by name on first use, so that the answer never depends on which modules are already imported.
"""

from __future__ import annotations

from collections.abc import Mapping
from importlib import import_module
from types import FunctionType
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from ...models.language import ModelError, Place, Protocol
from ...models.language.filling import Filling
from ...models.language.orders import Reordering
from .draws import Draws
from .lineage import before_network_change
from .timers.timing import Timing

PROVIDER = "..frontend.facts"
"""The module whose `translate_for_facts` computes the facts of a protocol class."""


class Limit(NamedTuple):
    """A range of a parameter or cluster size, outside which a guard with `heard` is not known to be sound."""

    parameter: str
    least: int
    most: int | None
    place: Place
    because: str


class ModelFacts(NamedTuple):
    """The facts about one protocol class, which hold for all parameter values and networks."""

    calls_sent: bool = False
    """Whether a step, property or other method that the checker runs can call `sent`."""
    overridden_calls: frozenset[tuple[str, str]] = frozenset()
    """The overridden methods that such code still calls, as with `super()`: their names and those of their classes."""
    hears: bool = False
    """Whether the model uses `heard`, so that a message needs no handler."""
    messages: frozenset[type] = frozenset()
    """The message classes that such a model sends or asks about."""
    syncing: frozenset[str] = frozenset()
    """The clusters whose steps can reach a sync point."""
    forgers: tuple[tuple[str, type, frozenset[str]], ...] = ()
    """With a Byzantine fault: each cluster, a message class that it handles, and the clusters that can forge it."""
    forwarded: tuple[tuple[str, tuple[type, ...]], ...] = ()
    """With a Byzantine fault: the clusters that handle signed messages which they send to their peers, and those."""
    asks_lost_writes: bool = False
    """Whether the user's own code calls `has_lost_writes`."""
    assigns_items: bool = False
    """Whether the code contains `x[key] = value`, so that a step needs its own copy of each `Map`."""
    loops: frozenset[FunctionType] = frozenset()
    """The functions that contain a `while` loop, or one of the `reorderings` or `fillings`."""
    reorderings: tuple[Reordering, ...] = ()
    """The iterations that must try each item first."""
    doubtful_steps: frozenset[str] = frozenset()
    """The methods that may fail only if `heard` has fewer messages, so that each subset must be tried."""
    draws: tuple[tuple[str, str, Draws], ...] = ()
    """Each action whose guard requires arguments to be stored: its cluster or "", its name, and their sources."""
    error: str = ""
    """The first compile error, if the facts come from only a part of the model."""
    is_without_retransmissions: bool = False
    """Whether that error is in a retransmission, and the rest of the model compiles."""
    refusal: ModelError | None = None
    """The reason why the model must not run, such as a guard that more messages could make false."""
    limits: tuple[Limit, ...] = ()
    timing: Timing | None = None
    fillings: tuple[Filling, ...] = ()
    """The expressions in which `every(...)` takes its keys from the expected type."""

    def check(self, parameters: Mapping[str, Any]) -> None:
        """Raise `ModelError` if the model must not run with these parameters."""
        if self.refusal:
            raise self.refusal
        for name, least, most, place, because in self.limits:
            if parameters[name] < least or (most is not None and parameters[name] > most):
                wanted = f"at least {least}" if parameters[name] < least else f"at most {most}"
                what = f"{name} is {parameters[name]}, but must be {wanted}"
                raise ModelError("heard-limit", what, place=place, because=because, instead=f"make {name} {wanted}")


_KNOWN: WeakKeyDictionary[type[Protocol], ModelFacts] = WeakKeyDictionary()


def set_facts(model: type[Protocol], facts: ModelFacts) -> None:
    """Record the facts of a protocol class."""
    _KNOWN[before_network_change(model)] = facts


def facts_of(model: type[Protocol]) -> ModelFacts:
    """Return the facts of a protocol class, translating it if they are not known yet."""
    model = before_network_change(model)
    if model not in _KNOWN:
        _KNOWN[model] = import_module(PROVIDER, __package__).translate_for_facts(model)
    return _KNOWN[model]
