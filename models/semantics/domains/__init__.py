"""The finite domains of fields, arguments and messages for fixed parameters."""

from .base import Domain, NamedDomain, OutOfDomainError, Renaming
from .composites import OptionalDomain, RecordDomain, TupleDomain, UnionDomain
from .containers import DictDomain, ListDomain, MapDomain, MutableSetDomain, SequenceDomain, SetDomain
from .scalars import BoolDomain, EnumDomain, IdentityDomain, IntDomain, NoneDomain, SymbolDomain

__all__ = [
    "BoolDomain",
    "DictDomain",
    "Domain",
    "EnumDomain",
    "IdentityDomain",
    "IntDomain",
    "ListDomain",
    "MapDomain",
    "MutableSetDomain",
    "NamedDomain",
    "NoneDomain",
    "OptionalDomain",
    "OutOfDomainError",
    "RecordDomain",
    "Renaming",
    "SequenceDomain",
    "SetDomain",
    "SymbolDomain",
    "TupleDomain",
    "UnionDomain",
]
