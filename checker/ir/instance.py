"""A program instantiated with parameter values, which fix its processes and the domain of each type."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, cast

from ...models.language import ModelError, Process, Ref, Sent
from ..semantics import domains as d
from ..semantics.resolve import Resolver
from . import types as t
from .fits import parts
from .program import ProcessClass, Program


class _UnboundedIntegers(d.IntDomain):
    """A class of its own, so that it differs from a signed 64-bit range that a model declares."""


UNBOUNDED_INTEGERS = _UnboundedIntegers(-(2**63), 2**63 - 1, None)
"""The domain of intermediate integers with no known bounds."""


class SentMessages(d.RecordDomain):
    """The domain of the items of `sent(M)`: a sender, a receiver and a message."""

    @cached_property
    def field_names(self) -> tuple[str, ...]:
        return Sent._fields


@dataclass(frozen=True)
class Instance:
    """A program with parameter values. Cluster sizes are stored under the cluster names.

    Raises: `ModelError` if the program lacks steps of its model, because a verdict about it would be worthless.
    """

    program: Program
    parameters: Mapping[str, Any]

    def __post_init__(self) -> None:
        if gap := self.program.uncompiled:
            raise ModelError(
                "uncompiled-retransmission",
                f"a retransmission cannot be compiled: {gap.what}",
                place=gap.place,
                because="only the reference engine can check it",
                instead=gap.instead,
            )

    @cached_property
    def refs(self) -> tuple[Ref[Any], ...]:
        """The identities of all processes, cluster by cluster."""
        return tuple(ref for cluster in self.program.clusters for ref in self.cluster(cluster.name))

    def cluster(self, name: str) -> tuple[Ref[Any], ...]:
        """Return the identities of a cluster's processes, in order."""
        return tuple(Ref(name, i) for i in range(self.parameters[name]))

    @cached_property
    def _classes(self) -> dict[str, ProcessClass]:
        by_type = {p.type: p for p in self.program.processes}
        return {c.name: by_type[c.process] for c in self.program.clusters}

    def class_of(self, ref: Ref[Any]) -> ProcessClass:
        """Return the class of a process."""
        return self._classes[ref.cluster]

    def members(self, cls: type[Process]) -> tuple[Ref[Any], ...]:
        """Return the identities of the processes of a class, in order."""
        return tuple(ref for ref in self.refs if issubclass(self.class_of(ref).type.classes[0], cls))

    @cached_property
    def _resolver(self) -> Resolver:
        return Resolver(self.parameters, self.members, self.program.cls)

    def evaluate_bound(self, bound: int | str) -> int:
        """Evaluate a bound such as `"entries + 1"`. Raise `ModelError` unless it is arithmetic on parameters."""
        return self._resolver.bound(bound)[0]

    def domain(self, type_: t.Type) -> d.Domain:
        """Return the domain of a value type. An unbounded int has the full 64-bit range."""
        match type_:
            case t.Never():
                return d.IdentityDomain(())
            case t.Bool():
                return d.BoolDomain()
            case t.NoneT():
                return d.NoneDomain()
            case t.Int(lo=lo, hi=hi):
                if lo is None or hi is None:
                    return UNBOUNDED_INTEGERS
                return d.IntDomain(self.evaluate_bound(lo), self.evaluate_bound(hi), None)
            case t.EnumT(cls=cls) | t.SymbolT(cls=cls):
                return self._resolver.domain(cls)
            case t.RefT(cls=process):
                return d.IdentityDomain(self.members(process))
        return self._compound(type_)

    def _compound(self, type_: t.Type) -> d.Domain:
        items = tuple(map(self.domain, parts(type_)))
        match type_:
            case t.OptionalT():
                return d.OptionalDomain(*items)
            case t.TupleT():
                return d.TupleDomain(items)
            case t.RecordT(cls=cls):
                return d.RecordDomain(cls, items)
            case t.UnionT():
                return d.UnionDomain(cast("tuple[d.RecordDomain, ...]", items))
            case t.SentT():
                ends = d.IdentityDomain(self.refs)
                return SentMessages(Sent, (ends, ends, *items))
            case t.SeqT(most=most) if most is not None:
                return d.SequenceDomain(items[0], self.evaluate_bound(most), None)
            case t.SetT():
                return d.SetDomain(*items)
            case t.MapT():
                return d.MapDomain(*items)
        raise AssertionError(f"{type_} has no domain")
