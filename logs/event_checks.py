"""Well-formedness checks that distinguish an error in a log reader from a bug in the system."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..checker.semantics import Domain, OutOfDomainError
from ..checker.semantics.domains import NamedDomain
from ..checker.semantics.state import freeze_value
from ..models.language import ModelError, Ref
from ..models.language.errors import suggest_names
from ..traces.stored.values import get_record_fields
from .events import DISK_FATES, BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes
from .formatting import format_value
from .signature import ProcessSignature, unknown_process_advice
from .unbounded import is_collection, unbounded


class EventChecker:
    """Checks events against the names and domains of a model. All methods raise `ModelError`."""

    def __init__(self, signatures: Mapping[Ref[Any], ProcessSignature]) -> None:
        self._signatures = signatures
        self._domains: dict[tuple[Ref[Any], str | type | None], dict[str, Domain]] = {}

    def check(self, event: Observation, all_values: bool = False) -> None:
        """Check an event's names and the values that it feeds into the model.

        Values that are only compared need checking only after a mismatch; `all_values` includes them.
        """
        if not all_values and self._has_known_names(event):
            return
        if not isinstance(event, Observation):
            raise ModelError(
                "no-observation",
                f"the reader returned {repr(event)[:100]}, which is not an event",
                instead="yield Begins, Looks, Takes, Receives, Sent, Saves, Crashes or BacksUp",
            )
        self._check_process(event.who)
        match event:
            case Looks() | Begins():
                values, domains = event.fields, self._domains_of(event.who, None)
            case Takes():
                values, domains = event.arguments, self._domains_of(event.who, event.action)
            case Receives():
                self._check_process(event.source)
                values, domains = event.fields, self._domains_of(event.who, event.message)
            case Sent():
                self._check_process(event.target)
                values, domains = event.fields, self._domains_of(event.target, event.message)
            case Crashes():
                if event.disk is not None and event.disk not in DISK_FATES:
                    advice = suggest_names(str(event.disk), list(DISK_FATES))
                    raise ModelError("unknown-name", f"a crash cannot leave a disk {event.disk}", instead=advice)
                parameters = self._signatures[event.who].shape.restart_parameters
                values, domains = (
                    event.restart,
                    {parameter.name: unbounded(parameter.domain) for parameter in parameters},
                )
            case Saves() | BacksUp():
                return
        is_input = isinstance(event, (Begins, Takes, Crashes))
        for name, value in values.items():
            if name not in domains:
                advice = suggest_names(str(name), list(domains))
                raise ModelError("unknown-name", f"unknown field or argument {name}", instead=advice)
            if is_input or (all_values and not (type(value) is Size and is_collection(domains[name]))):
                _check_value(name, domains[name], value)

    def _has_known_names(self, event: Observation) -> bool:
        """Return whether an event only has values to compare, under names that an earlier check has looked up."""
        if type(event) is Looks:
            domains = self._domains.get((event.who, None))
        elif type(event) is Sent and event.who in self._signatures:
            domains = self._domains.get((event.target, event.message))
        elif type(event) is Receives and event.source in self._signatures:
            domains = self._domains.get((event.who, event.message))
        else:
            return False
        return domains is not None and event.fields.keys() <= domains.keys()

    def _check_process(self, who: Ref[Any]) -> None:
        if who not in self._signatures:
            raise ModelError(
                "unknown-process",
                f"unknown process {who!r}; the model has {', '.join(map(repr, self._signatures))}",
                instead=unknown_process_advice(repr(who), [ref.cluster for ref in self._signatures]),
            )

    def _domains_of(self, who: Ref[Any], subject: str | type | None) -> dict[str, Domain]:
        """Return the domains of an action's parameters, a message's fields or (for None) the process's fields."""
        if (who, subject) not in self._domains:
            signature = self._signatures[who]
            declared: Iterable[NamedDomain] = signature.shape.fields
            if isinstance(subject, str):
                declared = signature.action(subject).parameters
            elif subject is not None:
                declared = get_record_fields(signature.handler(subject).message)
            self._domains[who, subject] = {field.name: unbounded(field.domain) for field in declared}
        return self._domains[who, subject]


def _check_value(name: str, domain: Domain, value: Any) -> None:
    try:
        domain.check(freeze_value(value))
    except OutOfDomainError as error:
        raise ModelError(
            "bad-value",
            f"invalid value for {name}: {format_value(error.value)} is not {error.domain}",
            because="the model cannot hold this value under any bounds",
            instead="give complete values of the model's types: its enums, tuples and frozensets",
        ) from error
