"""Collect the lemmas of the argument, test them on samples, and write them with their hints.

Each field of a message has a few possible meanings. The first that holds in all samples becomes an optional lemma,
which is dropped if it is not inductive. Every lemma has a `@uses` hint from a fixed table.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from random import Random
from typing import Any, NamedTuple

from ....models import language
from ....models.language import ModelError, Protocol
from ...semantics import State
from ..grammar import Grammar
from ..samples import Sampler, enlarged
from ..source import hint_line, unused_name, write_method
from ..wording import snake_case
from .carriers import Carriers
from .ghosts import Ghosts
from .roles import MESSAGE_ROOM

SAMPLE_STEPS = 3000

SAMPLE_STRIDE = 4
"""Every so many states are kept. A state remembers the messages of its whole walk, so few are lost."""

_GROWTH = "once authored leader whole"
"""The groups by which the log of a round only grows, even if its leader receives a whole log."""

_MERGE = "copy follow matching order"

USES = {
    "election": "election",
    "asks": "asks",
    "authored": "leader",
    "leader": _GROWTH,
    "order": f"{_GROWTH} follow reports",
    "stamps": f"{_GROWTH} follow reports",
    "match": f"{_GROWTH} stamps follow reports",
    "copy": f"{_GROWTH} follow",
    "follow": f"{_GROWTH} {_MERGE} prefixes",
    "held": f"{_GROWTH} {_MERGE}",
    "recorded": f"{_MERGE} held leader",
    "acks": f"{_GROWTH} {_MERGE} held recorded acks",
    "keep": f"{_MERGE} authored held recorded leader",
    "cover": "binds asks tally ranks held cover",
    "inherit": f"{_GROWTH} closed binds held recorded cover reports order",
    "decided": f"{_MERGE} held recorded leader",
    "counted": "counted",
    "exists": f"{_GROWTH} {_MERGE} held recorded",
    "announced": f"{_GROWTH} order follow recorded acks counted commit announced",
    "commit": f"{_GROWTH} copy matching recorded acks counted exists kept",
    "records": f"{_GROWTH} {_MERGE} recorded acks counted exists chosen announced commit",
}
"""For each group of lemmas, the groups under which steps preserve it. The solver is far faster with these alone."""


@dataclass(frozen=True)
class Lemma:
    """A lemma. Its `groups` are separated by spaces, and the first is a key of `USES` unless it has `premises`."""

    name: str
    meaning: str
    text: str
    groups: str
    uses: str = ""
    """Further groups under which steps preserve it."""
    premises: str = ""
    """The groups whose earlier lemmas imply it. If it also `uses` any, they are only assumed after each step."""
    is_optional: bool = False
    """Whether only samples suggest it. If it is not inductive, the argument may do without it."""


class Gap(NamedTuple):
    """A step of the argument that fails. If samples refute a `lemma`, `path` leads to a state in which it is false."""

    what: str
    lemma: str = ""
    path: tuple[State, ...] = ()


class Argument:
    """The lemmas so far, for one choice of roles. `protocol` has the `ghosts`, and records its messages."""

    def __init__(self, protocol: Protocol, grammar: Grammar, ghosts: Ghosts, seed: int) -> None:
        self.grammar, self.ghosts, self.roles = grammar, ghosts, ghosts.roles
        self.carriers = Carriers(grammar, ghosts.log_type.item)
        self._helpers = re.findall(r"def (\w+)", ghosts.source())
        self.lemmas: list[Lemma] = []
        self.goals: dict[str, str] = {}
        """The invariant that each of the last lemmas repeats."""
        self.gaps: list[Gap] = []
        self.doubts: list[str] = []
        """The fields of messages for which samples allow none of the expected meanings."""
        self.sampled = enlarged(protocol, grammar.context, 2, MESSAGE_ROOM)
        self._sampler = Sampler(self.sampled, Random(seed), [self.roles.replicas.log, self.roles.leaders.log])
        # Later states have more history, and so refute a wrong guess sooner.
        states = self._sampler.states(SAMPLE_STEPS)[::-SAMPLE_STRIDE]
        self._samples = {state: self._view(state) for state in states}

    def _view(self, state: State) -> Any:
        view: Any = self._sampler.view(state).protocol
        view.sent = cache(view.sent)
        return view

    def holds(self, text: str) -> bool:
        """Return whether a condition is true in all samples."""
        return all(map(self._compile(text), self._samples.values()))

    def lacks_attribute(self, text: str) -> bool:
        """Return whether a condition reads an attribute that the protocol does not have."""
        try:
            self.holds(text)
        except AttributeError:
            return True
        return False

    def _compile(self, text: str) -> Callable[[Any], bool]:
        function = eval(f"lambda self: {text}", self.grammar.names.values)

        def is_true(view: Any) -> bool:
            try:
                return bool(function(view))
            except LookupError, ModelError:
                return False

        return is_true

    def offer(self, name: str, meaning: str, groups: str, *variants: str, uses: str = "", premises: str = "") -> bool:
        """Add the first variant that holds in the samples, as an optional lemma. Return whether there was one."""
        text = next(filter(self.holds, variants), None)
        if text is not None:
            self.add(Lemma(name, meaning, text, groups, uses, premises, is_optional=True))
        return text is not None

    def require(self, name: str, meaning: str, groups: str, *variants: str, uses: str = "", premises: str = "") -> None:
        """Add the first variant that holds in the samples. If none does, add the last, and record the gap."""
        text = next(filter(self.holds, variants), None)
        name = self.add(Lemma(name, meaning, text or variants[-1], groups, uses, premises))
        if text is None:
            self.gaps.append(Gap(meaning, name, self.refuting_path(variants[-1])))

    def derive(self, name: str, meaning: str, groups: str, text: str, premises: str, is_optional: bool = False) -> str:
        """Add a lemma that follows from earlier ones, and return its name."""
        return self.add(Lemma(name, meaning, text, groups, premises=premises, is_optional=is_optional))

    def add(self, lemma: Lemma) -> str:
        """Add a lemma under a name that is still free, and return that name."""
        taken = [*self._helpers, *(other.name for other in self.lemmas)]
        name = unused_name(snake_case(lemma.name), self.grammar.program.cls, taken)
        self.lemmas.append(replace(lemma, name=name))
        return name

    def refuting_path(self, text: str) -> tuple[State, ...]:
        """Return the shortest sampled run that ends as soon as a condition is false, or () if there is none."""
        is_true = self._compile(text)
        paths = [self._sampler.path_to(state) for state, view in self._samples.items() if not is_true(view)]
        path = min(paths, key=len, default=())
        for length, state in enumerate(path, 1):
            if not is_true(self._view(state)):
                return path[:length]
        return ()

    def source(self, without: Collection[str] = ()) -> str:
        """Return the ghosts and the lemmas, as the body of a class."""
        lemmas = [lemma for lemma in self.lemmas if lemma.name not in without]
        names, members = self.grammar.names, [self.ghosts.source()]
        for number, lemma in enumerate(lemmas):
            hint = hint_line(language.follows_from, _in_groups(lemmas[:number], lemma.premises), names)
            if not lemma.premises or lemma.uses:
                others = [other for other in lemmas if other != lemma]
                groups = f"{USES[lemma.groups.split()[0]]} {lemma.uses}"
                hint += hint_line(language.uses, _in_groups(others, groups), names)
            method = write_method(lemma.name, f"Claim that {lemma.meaning}.".replace('"', "'"), lemma.text)
            members.append(f"@{names.name(language.lemma)}\n{hint}{method}")
        return "\n\n".join(members)


def _in_groups(lemmas: Iterable[Lemma], groups: str) -> Sequence[str]:
    wanted = set(groups.split())
    return [lemma.name for lemma in lemmas if not wanted.isdisjoint(lemma.groups.split())]
