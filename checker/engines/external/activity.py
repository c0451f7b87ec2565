"""A record of what the nodes did, which tells a working adapter from one that passes by doing nothing."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import compress
from operator import ne
from typing import Any, NamedTuple

from ....models.language import External, Opaque
from ....models.language.external import Milestone
from ...semantics import domains as d
from ...semantics.node_protocol import Reply, excerpt
from ...semantics.shape import Shape
from ...semantics.state import Locals

MAX_REMARKS = 10

OUTLIER_FACTOR = 100
"""The factor by which a field exceeds its bound if it has wrapped around or holds a sentinel."""


class Input(NamedTuple):
    """An input of the nodes of one class, by the name that they know it by."""

    owner: str
    name: str


@dataclass
class Tally:
    """The counts of straight walks. Operations are by the class of their request, and a bound has ended `pruned`.

    `begun_in` and `answered_in` count them again by circumstance, such as `at nodes[1]`.
    """

    walks: int = 0
    pruned: int = 0
    invoked: Counter[str] = field(default_factory=Counter)
    answered: Counter[str] = field(default_factory=Counter)
    begun_in: Counter[str] = field(default_factory=Counter)
    answered_in: Counter[str] = field(default_factory=Counter)
    elections: int = 0
    crashes: int = 0
    partitions: int = 0
    milliseconds: int = 0

    def __or__(self, other: Tally) -> Tally:
        return Tally(**{name: value + vars(other)[name] for name, value in vars(self).items()})


@dataclass
class Activity:
    """The effects of inputs.

    Attributes:
        given: The inputs that a node has answered.
        attempted: Those that changed its fields or sent a message, within the bounds of its fields.
        effective: Those that had an effect in a step that a search took.
        pruned: For an input that took a field beyond a bound, that bound and a description.
        outliers: A description for each field that went far beyond its bound.
        changed: The fields that an input has changed.
        reached: The properties whose witness has held, and the `missing` texts of the milestones that have.
        proposed: Some `Distinct` arguments of inputs that added an opaque value to the fields.
        stored: The values that they added.
        unrepeated: For each request that once got another reply than usual, a description of both.
        has_unsynced: Whether a reply had an unsynced message.
        warnings: The warnings in the nodes' replies, by their first line.
        notes: The same for their notes.
        suspicions: The same for the texts that are warnings unless their first line is among the `cleared`.
        set_aside: The unclaimed faults, or the test of recovery, that have led to a warning. Later walks omit them.
        tally: The work of the straight walks.
    """

    given: set[Input] = field(default_factory=set)
    attempted: set[Input] = field(default_factory=set)
    effective: set[Input] = field(default_factory=set)
    pruned: dict[Input, tuple[str, str]] = field(default_factory=dict)
    outliers: dict[str, str] = field(default_factory=dict)
    changed: set[str] = field(default_factory=set)
    reached: set[str] = field(default_factory=set)
    proposed: set[str] = field(default_factory=set)
    stored: set[str] = field(default_factory=set)
    unrepeated: dict[str, str] = field(default_factory=dict)
    has_unsynced: bool = False
    warnings: dict[str, str] = field(default_factory=dict)
    notes: dict[str, str] = field(default_factory=dict)
    suspicions: dict[str, str] = field(default_factory=dict)
    cleared: set[str] = field(default_factory=set)
    set_aside: set[str] = field(default_factory=set)
    tally: Tally = field(default_factory=Tally)

    def update(self, other: Activity) -> None:
        """Add the record of another run."""
        for name, value in vars(other).items():
            vars(self)[name] = value | vars(self)[name]

    def note_excess(
        self, given: Input, named: Sequence[d.NamedDomain], fields: Locals, parameters: Mapping[str, Any]
    ) -> None:
        """Note the fields that an input has taken beyond their bounds."""
        for reported, value in zip(named, fields, strict=True):
            if bound := reported.domain.check(value):
                used = max((amount for limit, amount in usage(reported.domain, value) if limit == bound), default=0)
                text = f"{given.name} takes the field {reported.name} to {used}, beyond {bound}={parameters[bound]}"
                self.pruned.setdefault(given, (bound, text))
                if used > OUTLIER_FACTOR * (_highest(reported.domain) + 1):
                    self.outliers.setdefault(reported.name, text)

    def note_remarks(self, reply: Reply) -> None:
        """Keep the first text with each first line."""
        for text in reply.cleared:
            headline = excerpt(text.partition("\n")[0])
            self.cleared.add(headline)
            self.suspicions.pop(headline, None)
        kinds = (self.warnings, reply.warnings), (self.notes, reply.notes), (self.suspicions, reply.suspicions)
        for kept, texts in kinds:
            for text in texts[: max(0, MAX_REMARKS - len(kept))]:
                headline, _, details = text.partition("\n")
                kept.setdefault(excerpt(headline), excerpt(headline) + (f" ({excerpt(details)})" if details else ""))

    def list_warnings(self) -> list[str]:
        """Return the nodes' warnings, and the suspicions that no run has cleared."""
        standing = {headline: text for headline, text in self.suspicions.items() if headline not in self.cleared}
        return sorted((standing | self.warnings).values())

    def note_change(self, named: Sequence[d.NamedDomain], before: Locals, after: Locals) -> None:
        """Note the fields that differ."""
        self.changed.update([field.name for field in compress(named, map(ne, before, after, strict=False))])

    def note_value(self, proposed: str, before: Locals, after: Locals) -> None:
        """Note what a node has made of a `Distinct` argument."""
        if len(self.stored) < 2 and (added := Counter(_opaque(after)) - Counter(_opaque(before))):
            self.proposed.add(proposed)
            self.stored.add(" ".join(sorted(added)))


def descriptions_of(shape: Shape) -> list[type[External]]:
    """Return the classes of the nodes."""
    return [cls for cls in shape.classes.values() if issubclass(cls, External)]


def milestones_of(shape: Shape) -> Sequence[Milestone]:
    """Return the progress that a description expects of working nodes."""
    return getattr(type(shape.protocol), "_milestones", ())


def _highest(domain: d.Domain) -> int:
    return max([domain.hi if isinstance(domain, d.IntDomain) else 0, *map(_highest, domain.parts)])


def _opaque(value: Any) -> Iterator[str]:
    if isinstance(value, Opaque):
        yield value
    elif isinstance(value, tuple):
        for part in value:
            yield from _opaque(part)


def usage(domain: d.Domain, value: Any) -> Iterator[tuple[str, int]]:
    """Yield each bounded integer and length within a value, with its bound."""
    parts: Iterable[tuple[d.Domain, Any]] = ()
    match domain:
        case d.IntDomain() if domain.bound:
            yield domain.bound, value
        case d.SequenceDomain() | d.SetDomain():
            if isinstance(domain, d.SequenceDomain) and domain.bound:
                yield domain.bound, len(value)
            parts = ((domain.item, item) for item in value)
        case d.MapDomain():
            parts = ((domain.item, item) for item in value.values())
        case d.OptionalDomain() if value is not None:
            parts = [(domain.item, value)]
        case d.TupleDomain():
            parts = zip(domain.items, value, strict=True)
        case d.RecordDomain():
            parts = zip(domain.items, (getattr(value, name) for name in domain.field_names), strict=True)
    for part in parts:
        yield from usage(*part)
