"""Draw the arguments of an action from the collections in which its guard requires them.

    @action
    def on_vote(self, m: Vote) -> None:
        require(m in self.mail)

Of all the values of `Vote`, only those in `mail` can give a step. The guard still runs, so a candidate too many costs
only time, whereas one too few would lose a step. `checker.ir.draws` finds the sources.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import Enum
from typing import Any, NamedTuple

from . import domains as d
from .domains import present_entries
from .state import Locals

MAX_TRIED = 16
"""The number of values up to which all are tried. Machine code is then faster with constant arguments."""

PROCESS_FACTOR = 16
"""The factor on that number for a process, whose listed steps are tried once for each local state and remembered."""


class Each(Enum):
    """The steps of a path that lead to many values."""

    ITEM = "each item"
    """The members of a set, the items of a sequence, or the values of a map or dict."""
    KEY = "each key"


PathStep = Each | int | tuple[type, str]
"""A number selects an item of a tuple, and a pair a field of a record of this class."""


class Source(NamedTuple):
    """The values at the end of a path from a field. A path passes through optional values, and ends at each None."""

    field: str
    path: tuple[PathStep, ...] = ()


Draws = Mapping[str, tuple[Source, ...]]
"""The sources of each drawn parameter of a method, by its name."""


def select_draws(parameters: Sequence[d.NamedDomain], possible: Draws, *, of_process: bool) -> Draws:
    """Return the draws that pay for these parameters."""
    most = MAX_TRIED * (PROCESS_FACTOR if of_process else 1)
    return {
        parameter.name: possible[parameter.name]
        for parameter in parameters
        if parameter.name in possible and (_has_sets(parameter.domain) or parameter.domain.cardinality > most)
    }


def _has_sets(domain: d.Domain) -> bool:
    """Drawn sets come in another order than listed ones. Code serves several bounds, so those must not decide."""
    return isinstance(domain, d.SetDomain) or any(map(_has_sets, domain.parts))


def draw_arguments(
    parameters: Sequence[d.NamedDomain], draws: Draws, declared: Sequence[d.NamedDomain], fields: Locals
) -> Iterator[tuple[Any, ...]]:
    """Yield the arguments to try, given the `declared` fields of the method's owner and their values."""
    candidates: list[Sequence[Any]] = []
    for parameter in parameters:
        domain = parameter.domain
        if parameter.name in draws:
            stored = (value for source in draws[parameter.name] for value in _read(source, declared, fields))
            candidates.append(sorted(set(filter(domain.has_stored, stored)), key=domain.member_code))
        else:
            candidates.append(domain.listed)
    return itertools.product(*candidates)


def _read(source: Source, declared: Sequence[d.NamedDomain], fields: Locals) -> Iterable[Any]:
    position = next(position for position, field in enumerate(declared) if field.name == source.field)
    values: list[Any] = [fields[position]]
    for step in source.path:
        values = [part for value in values if value is not None for part in _follow(step, value)]
    return values


def _follow(step: PathStep, value: Any) -> Iterable[Any]:
    match step:
        case Each.KEY:
            return present_entries(value)
        case Each.ITEM if isinstance(value, tuple | frozenset):
            return value
        case Each.ITEM:
            return present_entries(value).values()
        case int():
            return [value[step]]
    cls, name = step
    return [getattr(value, name)] if type(value) is cls else []
