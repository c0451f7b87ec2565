"""The finite domains of fields, arguments and messages for fixed parameters."""

from .base import MAX_VALUES, Domain, NamedDomain, OutOfDomainError, Renaming, combinations, require_enumerable
from .composites import OptionalDomain, RecordDomain, TupleDomain, UnionDomain
from .containers import DictDomain, ListDomain, MapDomain, MutableSetDomain, SequenceDomain, SetDomain
from .scalars import BoolDomain, EnumDomain, IdentityDomain, IntDomain, NoneDomain, SymbolDomain
from .sparse_map import SparseMap, present_entries

__all__ = [
    "MAX_VALUES",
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
    "SparseMap",
    "SymbolDomain",
    "TupleDomain",
    "UnionDomain",
    "combinations",
    "present_entries",
    "require_enumerable",
]
