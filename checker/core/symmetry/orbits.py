"""Orbits of interchangeable identities, and the signatures that order their members.

A member's *signature* is the part of a state that describes it without referring to other members. Signatures are
invariant under permutation, so canonicalisation need only try the permutations that sort members by signature.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any

from ....models.language import Ref, Symbol
from ...semantics import State, System
from ...semantics import domains as d
from ...semantics.state import Locals

MAX_PERMUTATIONS = 10_000
"""The maximum number of permutations tried per state."""

Name = str | type[Symbol]
"""A cluster name or symbol class, as in `Domain.names`."""


class Orbit:
    """The members of a cluster or symbol class. Orbits are canonicalised one after another.

    `loose` names this orbit and the later ones. A signature consists of the process fields that refer to no loose orbit
    (`own`), and the shared fields that describe each member and refer to no other loose orbit (`shared`); both are
    field indices. An orbit is `exact` if signatures describe its members completely, so that swapping members with
    equal signatures leaves the state unchanged.
    """

    def __init__(self, system: System, name: Name, members: tuple[Any, ...], loose: frozenset[Name]) -> None:
        self._system = system
        self.name = name
        self.members = members
        self._loose = loose
        shape = system.shape
        self._fields = shape.shapes[name].fields if isinstance(name, str) else ()
        self.own = tuple(i for i, f in enumerate(self._fields) if not f.domain.names & loose)
        self.shared = tuple(i for i, f in enumerate(shape.fields) if self._has_signature(f.domain))
        self.exact = len(self.own) == len(self._fields) and not self._is_named_elsewhere()
        self._first = system.number(members[0]) if isinstance(members[0], Ref) else 0
        self._own_cache: dict[Locals, Any] = {}
        self._shared_cache: tuple[dict[Any, Sequence[Any]], ...] = tuple({} for _ in self.shared)

    @cached_property
    def unchanged(self) -> tuple[int, ...]:
        """The identity permutation."""
        return tuple(range(len(self.members)))

    def nth(self, number: int) -> tuple[int, ...]:
        """Return the permutation with the given index."""
        left, order = list(self.unchanged), []
        while left:
            number, position = divmod(number, len(left))
            order.append(left.pop(position))
        return tuple(order)

    @cached_property
    def _numbers(self) -> dict[Any, int]:
        return {member: number for number, member in enumerate(self.members)}

    @property
    def permutation_count(self) -> int:
        """The worst-case number of permutations to try for a state."""
        return 1 if self.exact else math.factorial(len(self.members))

    def _has_signature(self, domain: d.Domain) -> bool:
        match domain:
            case d.MapDomain(index, item):
                return _is_identity(index) and set(index.values()) == set(self.members) and not item.names & self._loose
            case d.SetDomain(item):
                return domain.names & self._loose == {self.name} and _mentions(item, self.name) == 1
        return False

    def _is_named_elsewhere(self) -> bool:
        """Return whether members occur anywhere other than the shared signature fields."""
        shape = self._system.shape
        shared = [f.domain for i, f in enumerate(shape.fields) if i not in self.shared]
        others = [f.domain for process in shape.shapes.values() for f in process.fields]
        named = any(self.name in domain.names for domain in (*shared, *others, *shape.messages))
        # The network and the fault state refer to processes.
        return named or (isinstance(self.name, str) and bool(shape.messages or type(shape.protocol).faults))

    def orders(self, state: State) -> Iterator[tuple[int, ...]]:
        """Yield each permutation that sorts the members by signature.

        An exact orbit yields only one, because all of them give the same image.
        """
        signatures = self.signatures(state)
        members = sorted(range(len(signatures)), key=signatures.__getitem__)
        if self.exact:
            return iter((tuple(members),))
        ties = [list(tied) for _, tied in itertools.groupby(members, key=signatures.__getitem__)]
        if len(ties) == len(members):
            return iter((tuple(members),))
        return (sum(chosen, ()) for chosen in itertools.product(*map(itertools.permutations, ties)))

    def signatures(self, state: State) -> list[Any]:
        """Return the signature of each member."""
        signatures: list[Sequence[Any]] = []
        if isinstance(self.name, str):
            signatures.append(
                [self._own_signature(fields) for fields in state.processes[self._first :][: len(self.members)]]
            )
        for position, known in zip(self.shared, self._shared_cache, strict=True):
            value = state.shared[position]
            if value not in known:
                known[value] = self._shared_signatures(self._system.shape.fields[position].domain, value)
            signatures.append(known[value])
        return list(zip(*signatures, strict=True)) or [()] * len(self.members)

    def _own_signature(self, fields: Locals) -> Any:
        if fields not in self._own_cache:
            self._own_cache[fields] = tuple(self._fields[i].domain.code(fields[i]) for i in self.own)
        return self._own_cache[fields]

    def _shared_signatures(self, domain: d.Domain, value: Any) -> list[Any]:
        """Return each member's part of a shared field: its map value, or the set elements that refer to it."""
        if isinstance(domain, d.MapDomain):
            return [domain.item.code(value[member]) for member in self.members]
        assert isinstance(domain, d.SetDomain)
        elements: list[list[Any]] = [[] for _ in self.members]
        for one in value:
            member = _mentioned(domain.item, one, self.name)
            if member in self._numbers:
                # Substitute the first member, so that elements of different members are comparable.
                renamed = domain.item.rename(one, {member: self.members[0]})
                elements[self._numbers[member]].append(domain.item.code(renamed))
        return [tuple(sorted(codes, reverse=True)) for codes in elements]


def _is_identity(domain: d.Domain) -> bool:
    return isinstance(domain, d.IdentityDomain | d.SymbolDomain)


def _mentions(domain: d.Domain, name: Name) -> int:
    """Return the number of members that a value can refer to. Any inside a nested collection count as 2."""
    if name not in domain.names:
        return 0
    match domain:
        case d.OptionalDomain() | d.TupleDomain() | d.RecordDomain():
            return sum(_mentions(part, name) for part in domain.parts)
    return 1 if _is_identity(domain) else 2


def _mentioned(domain: d.Domain, value: Any, name: Name) -> Any:
    """Return the single identity or symbol that a value refers to, if any."""
    match domain:
        case d.OptionalDomain(item):
            return None if value is None else _mentioned(item, value, name)
        case d.TupleDomain(items):
            return next(_mentioned(i, v, name) for i, v in zip(items, value, strict=True) if name in i.names)
        case d.RecordDomain(_, items):
            pairs = zip(items, domain.field_names, strict=True)
            return next(_mentioned(i, getattr(value, field), name) for i, field in pairs if name in i.names)
    return value


def orbits_of(system: System, fixed: Iterable[str]) -> tuple[tuple[Orbit, ...], tuple[str, ...], tuple[str, ...]]:
    """Return the orbits in canonicalisation order, their names, and the names of those dropped as too large."""
    excluded = set(fixed)
    included = {name: o for name, o in list_members(system).items() if _title(name) not in excluded and len(o) > 1}
    names = tuple(map(_title, included))
    orbits = _orbits(system, included)
    while too_many := _unaffordable(orbits):
        # Fixing this orbit may extend the signatures of the others.
        included.pop(too_many.name)
        orbits = _orbits(system, included)
    kept = tuple(map(_title, included))
    return orbits, kept, tuple(name for name in names if name not in kept)


def _title(name: Name) -> str:
    return name if isinstance(name, str) else name.__name__


def _orbits(system: System, found: dict[Name, tuple[Any, ...]]) -> tuple[Orbit, ...]:
    """Order orbits by size. Later ones get richer signatures, because fewer orbits remain loose."""
    names = sorted(found, key=lambda name: (len(found[name]), isinstance(name, str)))
    return tuple(Orbit(system, name, found[name], frozenset(names[i:])) for i, name in enumerate(names))


def _unaffordable(orbits: Sequence[Orbit]) -> Orbit | None:
    """Return the first orbit that takes the number of permutations above the limit."""
    count = 1
    for orbit in orbits:
        count *= orbit.permutation_count
        if count > MAX_PERMUTATIONS:
            return orbit
    return None


def list_members(system: System) -> dict[Name, tuple[Any, ...]]:
    """Return the members of each cluster, and of each symbol class that occurs in a state or step."""
    members: dict[Name, tuple[Any, ...]] = {}
    for name in system.shape.classes:
        members[name] = tuple(r for r in system.refs if r.cluster == name)
    for cls in symbols_of(system):
        members[cls] = tuple(system.shape.resolver.domain(cls).values())
    return members


def symbols_of(system: System) -> list[type[Symbol]]:
    """Return the symbol classes that occur in a state or step, sorted by name."""
    shape = system.shape
    methods = [*shape.actions, *shape.initials, *(a for s in shape.shapes.values() for a in s.actions)]
    fields = [*shape.fields, *(f for s in shape.shapes.values() for f in s.fields)]
    domains = [n.domain for n in (*fields, *(p for m in methods for p in m.parameters))]
    symbols = {name for domain in (*domains, *shape.messages) for name in domain.names if isinstance(name, type)}
    return sorted(symbols, key=lambda cls: cls.__name__)
