"""Lookup of the fields, actions, handlers and faults of a process."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..checker.semantics import Domain
from ..checker.semantics.domains import IntDomain, NamedDomain, SequenceDomain
from ..checker.semantics.shape import HandlerShape, MethodShape, Shape
from ..models.language import Crash, ModelError, Ref
from ..models.language.errors import suggest_names
from ..traces.stored.values import get_record_fields

MAX_CHOICES = 64
"""Largest domain that is enumerated for an argument, or a field of a forged message, that the log omits."""


class ProcessSignature:
    """The names that events of one process may use. Lookups raise `ModelError` for unknown names.

    In `handlers`, a message that the process can only hear has a handler without a name.
    """

    def __init__(self, who: Ref[Any], shape: Shape) -> None:
        self.who = who
        self.shape = shape.shapes[who.cluster]
        self.field_index = {field.name: index for index, field in enumerate(self.shape.fields)}
        self._actions = {method.name: method for method in self.shape.actions}
        self._choices: dict[tuple[str, str], tuple[Any, ...]] = {}
        self.handlers = {
            kind: self.shape.handlers.get(kind) or HandlerShape("", domain, wants_sender=False, keeps=True)
            for kind, domain in self.shape.accepts.items()
        }
        # A fault that the protocol does not claim to survive must not excuse a log unless the user turns it on.
        self.faults = tuple(
            fault
            for fault in type(shape.protocol).faults
            if isinstance(fault, Crash) and issubclass(self.shape.cls, fault.of)
            if fault.promised or shape.resolver.count(fault.times)[0]
        )

    def action(self, name: str) -> MethodShape:
        """Return the action with this name."""
        return self._lookup("action", name, self._actions)

    def handler(self, message: type) -> HandlerShape:
        """Return the handler for a message class."""
        if message in self.handlers:
            return self.handlers[message]
        by_name = {cls.__name__: handler for cls, handler in self.handlers.items()}
        return self._lookup("handler for", getattr(message, "__name__", repr(message)), by_name)

    def complete_arguments(self, action: str, logged: Mapping[str, Any]) -> Iterable[tuple[Any, ...]]:
        """Return every argument tuple of an action that agrees with the logged arguments."""
        return self._complete(action, self.action(action).parameters, logged, f'Takes(server, "{action}", ')

    def complete_restart(self, logged: Mapping[str, Any]) -> Iterable[tuple[Any, ...]]:
        """Return every argument tuple of the restart method that agrees with the logged arguments."""
        return self._complete(self.shape.restart or "", self.shape.restart_parameters, logged, "Crashes(server, ")

    def complete_message(self, kind: type, logged: Mapping[str, Any]) -> Iterable[Any]:
        """Return every message of a class that has the logged fields, for a sender that may send anything."""
        domain, name = self.handler(kind).message, kind.__name__
        values = self._complete(name, get_record_fields(domain), logged, f"Receives(server, sender, {name}, ")
        return itertools.starmap(domain.cls, values)

    def _complete(
        self, owner: str, parameters: Iterable[NamedDomain], logged: Mapping[str, Any], event: str
    ) -> Iterable[tuple[Any, ...]]:
        return itertools.product(
            *[(logged[p.name],) if p.name in logged else self._enumerate(owner, p, event) for p in parameters]
        )

    def _enumerate(self, action: str, parameter: NamedDomain, event: str) -> tuple[Any, ...]:
        key = action, parameter.name
        if key not in self._choices:
            values = () if _is_unbounded(parameter.domain) else parameter.domain.values()
            self._choices[key] = tuple(itertools.islice(values, MAX_CHOICES + 1))
        if 0 < len(self._choices[key]) <= MAX_CHOICES:
            return self._choices[key]
        raise ModelError(
            "needs-argument",
            f"the log omits the argument {parameter.name} of {self.who!r}.{action}",
            because="it has too many possible values to try",
            instead=f'log it: {event}{{"{parameter.name}": ...}})',
        )

    def _lookup[T](self, kind: str, name: str, known: dict[str, T]) -> T:
        if name in known:
            return known[name]
        raise ModelError(
            "unknown-name", f"{self.who!r} has no {kind} {name}", instead=suggest_names(str(name), list(known))
        )


def unknown_process_advice(process: str, clusters: Iterable[str]) -> str:
    """Suggest a fix for a process name that the model does not have."""
    match = re.fullmatch(r"(\w+)\[([0-9]{1,9})\]", process)
    if match and match[1] in clusters:
        return f"set the cluster size: -p {match[1]}={int(match[2]) + 1}"
    return f"use the model's process names, such as {next(iter(clusters))}[0]"


def _is_unbounded(domain: Domain) -> bool:
    """Return whether the domain is infinite once parameter bounds are ignored."""
    has_bound = isinstance(domain, IntDomain | SequenceDomain) and domain.bound is not None
    return has_bound or any(map(_is_unbounded, domain.parts))
