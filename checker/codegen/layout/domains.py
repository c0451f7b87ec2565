"""Choose a representation for each domain and IR type of a model instance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ....models.language import Ref
from ....models.language.arithmetic import evaluate_bound
from ....models.language.enums import enum_members
from ....models.semantics import domains as d
from ... import ir
from ...ir.instance import UNBOUNDED_INTEGERS, Instance
from .bitsets import BitSet
from .errors import NoLayout
from .reps import (
    CELL_BITS,
    MAX_SET_BITS,
    ArrayRep,
    MapRep,
    OptionalRep,
    ProductRep,
    Rep,
    Scalar,
    UnionRep,
    Unit,
    enumerate_values,
    pad_sequences,
)
from .room import LENGTHS, Room


def rep_for_domain(
    domain: d.Domain, refs: tuple[Ref[Any], ...], room: Room | None = None, searched: Mapping[str, int] | None = None
) -> Rep:
    """Return the representation of a domain, or raise `NoLayout`. `refs` lists all processes.

    `searched` has the parameters of the search, if the domain is that of higher ones.
    """

    def every(items: Sequence[d.Domain]) -> tuple[Rep, ...]:
        return tuple(rep_for_domain(item, refs, room, searched) for item in items)

    match domain:
        case d.BoolDomain():
            return Scalar(0, 1, "bool")
        case d.NoneDomain():
            return Unit()
        case d.IntDomain(lo, hi):
            return Scalar(None, None) if domain == UNBOUNDED_INTEGERS else Scalar(lo, hi)
        case d.EnumDomain(cls):
            return Scalar(0, len(enum_members(cls)) - 1, "enum", cls)
        case d.IdentityDomain(members):
            return _ref_rep([refs.index(ref) for ref in members], refs)
        case d.SymbolDomain(cls, size):
            return Scalar(0, size - 1, "symbol", cls)
        case d.OptionalDomain(item):
            return OptionalRep(rep_for_domain(item, refs, room, searched))
        case d.TupleDomain(items):
            return ProductRep(every(items))
        case d.RecordDomain(cls, items):
            return ProductRep(every(items), cls)
        case d.UnionDomain(items):
            return UnionRep(tuple(map(OptionalRep, reversed(every(items)))))
        case d.SequenceDomain(item, most):
            return ArrayRep(rep_for_domain(item, refs, room, searched), max(0, most))
        case d.SetDomain(item):
            member = rep_for_domain(item, refs, room, searched)
            return _set_rep(domain, room.enlarge("members", member) if room else member)
        case d.MapDomain(index, item):
            rep = _map_rep(domain, *every((index, item)))
            if searched and isinstance(index, d.IntDomain) and isinstance(index.rule, str):
                highest_key = evaluate_bound(index.rule, searched)
                rep = replace(rep, keys_in_use=max(0, highest_key - index.lo + 1))
            return _with_spare_keys(domain, rep, room.enlarge("keys", rep.key)) if room else rep
    raise AssertionError(domain)


def _set_rep(domain: d.SetDomain, item: Rep) -> Rep:
    if item.size is None:
        raise NoLayout(f"{domain} has no fixed size", "a set is stored as one bit per possible member")
    return BitSet(item)


def _map_rep(domain: d.MapDomain, key: Rep, value: Rep) -> MapRep:
    if key.size is None or key.size > MAX_SET_BITS:
        raise NoLayout(f"a Map has too many keys, each {domain.index}", f"the limit is {MAX_SET_BITS} keys")
    return MapRep(key, domain.keys, value)


def _with_spare_keys(domain: d.MapDomain, rep: MapRep, key: Rep) -> MapRep:
    """Add the keys that only an enlarged representation has."""
    if key == rep.key:
        return rep
    has_mask, known = not isinstance(domain, d.DictDomain), set(rep.keys)
    if key.size is None or key.size > (len(known) + CELL_BITS if has_mask else MAX_SET_BITS) or not rep.value.cells:
        raise NoLayout(f"a Map has too many keys beyond {domain.index}", "each takes room during a step")
    spare = [value for cells in enumerate_values(key) if (value := key.unflatten(cells)) not in known]
    return MapRep(key, (*rep.keys, *spare), rep.value, len(spare), has_mask, rep.keys_in_use)


def _ref_rep(numbers: Sequence[int], refs: tuple[Any, ...]) -> Scalar:
    """Represent a process reference. Indices are offsets from `lo`, so a range with gaps widens to all processes."""
    whole = len(numbers) == 0 or max(numbers) - min(numbers) + 1 == len(numbers)
    lo, hi = (min(numbers, default=0), max(numbers, default=-1)) if whole else (0, len(refs) - 1)
    return Scalar(lo, hi, "identity", refs)


class _Instance(Instance):
    """An instance whose domains tell dicts from total maps."""

    def domain(self, type_: ir.Type) -> d.Domain:
        result = super().domain(type_)
        if not isinstance(type_, ir.DictT):
            return result
        return d.DictDomain(result.parts[0], result.parts[1], type_.boxed)


class RepCache:
    """Cache of a model instance's representations, keyed by domain or IR type."""

    def __init__(
        self,
        instance: Instance,
        spare: int = 1,
        room: Mapping[str, int] | None = None,
        searched: Mapping[str, int] | None = None,
    ) -> None:
        self.room = Room(room or {})
        self._searched = searched
        self._spare = spare + self.room.extra(LENGTHS)
        self._instance = _Instance(instance.program, instance.parameters)
        self._domains: dict[d.Domain, Rep] = {}
        self._types: dict[ir.Type, Rep | None] = {}

    def of(self, domain: d.Domain) -> Rep:
        """Return the representation of a domain, or raise `NoLayout`."""
        if domain not in self._domains:
            self._domains[domain] = rep_for_domain(domain, self._instance.refs, self.room, self._searched)
        return self._domains[domain]

    def is_enlarged(self, domain: d.Domain) -> bool:
        """Return whether the representation of a domain has room for further set members or map keys."""
        return self.room.is_used and self.of(domain) != rep_for_domain(domain, self._instance.refs)

    def work(self, domain: d.Domain) -> Rep:
        """Return the padded representation used during a step, or raise `NoLayout`."""
        return pad_sequences(self.of(domain), self._spare)

    def of_type(self, type_: ir.Type) -> Rep | None:
        """Return the representation of a type, or None if it has no fixed-size representation.

        An unbounded int gets one cell of unknown range.

        Raises: `NoLayout` if the type is too large.
        """
        if type_ not in self._types:
            self._types[type_] = self.of(self._instance.domain(type_)) if self._has_cells(type_) else None
        return self._types[type_]

    def values(self, type_: ir.Type) -> tuple[Any, ...]:
        """Return all values of a type in reference-engine order, which differs from index order for sets."""
        return tuple(self._instance.domain(type_).values())

    def _has_cells(self, type_: ir.Type) -> bool:
        """Return whether a type has a fixed size, which requires enumerable set members and map keys."""
        match type_:
            case ir.Never() | ir.BagT() | ir.ProcessT() | ir.ProtocolT() | ir.SeqT(most=None):
                return False
            case ir.SetT(item=item) | ir.MapT(key=item):
                rep = self.of_type(item)
                if rep is None or rep.size is None:
                    return False
        return all(map(self._has_cells, ir.parts(type_)))
