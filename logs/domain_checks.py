"""Fast domain checks that enforce literal ranges and ignore bounds set by parameters."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ..checker.semantics import Domain, OutOfDomainError
from ..checker.semantics.domains import MapDomain, OptionalDomain, RecordDomain, SequenceDomain, SetDomain
from ..checker.semantics.state import freeze_value
from ..models.language import Map
from .unbounded import unbounded

UpdateCheck = Callable[[Any, Any], Any]
"""Takes the old and new value of a field and returns the new one, frozen. Raises `OutOfDomainError`."""

Check = Callable[[Any], object]


def update_check(bounded: Domain) -> UpdateCheck:
    """Return the check for assignments to a field with this domain."""
    domain = unbounded(bounded)
    update = _incremental_check(domain) if isinstance(domain, SequenceDomain | SetDomain) else _full_check(domain)
    if not _has_sets(domain):
        return update

    def freezing_update(old: Any, new: Any) -> Any:
        try:
            return update(old, new)
        except OutOfDomainError:  # The value may have mutable sets.
            return update(old, freeze_value(new))

    return freezing_update


def _full_check(domain: Domain) -> UpdateCheck:
    check = _compile(domain)
    return lambda old, new: check(new) or new


def _has_sets(domain: Domain) -> bool:
    return isinstance(domain, SetDomain) or any(map(_has_sets, domain.parts))


def _compile(domain: Domain) -> Check:
    """Return a faster equivalent of `domain.check`."""
    match domain:
        case RecordDomain():
            return _record_check(domain, [(name, _compile(item)) for name, item in _fields(domain)])
        case OptionalDomain(item=item):
            inner = _compile(item)
            return lambda value: None if value is None else inner(value)
        case SequenceDomain():
            return _sequence_check(domain, _compile(domain.item))
        case MapDomain() if type(domain) is MapDomain:
            return _map_check(domain, _compile(domain.item))
    return domain.check


def _fields(domain: RecordDomain) -> zip[tuple[str, Domain]]:
    return zip(domain.field_names, domain.items, strict=True)


def _record_check(domain: RecordDomain, checks: list[tuple[str, Check]]) -> Check:
    def check(value: Any) -> None:
        if type(value) is not domain.cls:
            raise OutOfDomainError(value, domain)
        for name, check_field in checks:
            check_field(getattr(value, name))

    return check


def _map_check(domain: MapDomain, check_item: Check) -> Check:
    def check(value: Any) -> None:
        if type(value) is not Map or tuple(value) != domain.keys:
            domain.check(value)
            return
        for item in value.values():
            check_item(item)

    return check


def _sequence_check(domain: SequenceDomain, check_item: Check) -> Check:
    def check(value: Any) -> None:
        if type(value) is not tuple or len(value) > domain.most:
            raise OutOfDomainError(value, domain)
        for item in value:
            check_item(item)

    return check


def _incremental_check(domain: SequenceDomain | SetDomain) -> UpdateCheck:
    """Return a check that visits only changed items, since large collections usually grow by one."""
    check = _compile(domain.item)

    def check_set(old: Any, new: Any) -> Any:
        try:
            if type(new) is frozenset:
                for item in new.difference(old or ()):
                    check(item)
                return new
        except OutOfDomainError:
            pass  # The full check reports the same item on every run.
        return domain.check(new) or new

    if isinstance(domain, SetDomain):
        return check_set

    is_unordered = isinstance(domain.item, RecordDomain) and _has_no_order(domain.item.cls)

    def check_update(old: Any, new: Any) -> Any:
        if type(new) is not tuple or len(new) > domain.most:
            raise OutOfDomainError(new, domain)
        for item in _changed_items(old or (), new, is_unordered):
            check(item)
        return new

    return check_update


def _changed_items(old: tuple[Any, ...], new: tuple[Any, ...], is_unordered: bool) -> Sequence[Any]:
    """Return the items that differ from the old item at the same index."""
    if _is_prefix(old, new, is_unordered):
        return new[len(old) :]
    return [item for before, item in zip(old, new, strict=False) if item is not before] + list(new[len(old) :])


def _has_no_order(cls: type) -> bool:
    return not any(name in vars(base) for base in cls.__mro__[:-1] for name in ("__le__", "__ge__"))


def _is_prefix(old: tuple[Any, ...], new: tuple[Any, ...], is_unordered: bool) -> bool:
    if not is_unordered:
        return new[: len(old)] == old
    # This copies nothing: it compares the lengths, unless it meets two different items, which have no order.
    try:
        return old <= new
    except TypeError:
        return False
