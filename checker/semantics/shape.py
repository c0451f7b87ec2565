"""The resolved structure of a protocol instance: its clusters, fields, actions and handlers."""

from __future__ import annotations

import itertools
import types
import typing
from collections.abc import Callable, Iterable
from functools import cached_property, reduce
from operator import or_
from typing import Any

from ...models.language import ModelError, Process, Protocol, Ref
from ...models.language.decorators import MethodRole, keeps_message, methods_with_role
from ...models.language.disks import DiskFields, disk_fields
from ...models.language.errors import place_of
from ...models.language.fields import FieldDeclaration, StorageClass
from ...models.language.forwarding import FORWARDED
from ...models.language.hints import is_admitted, signature_of, type_hints
from ...models.language.loops import prepare_loops
from ...models.language.protocol import cluster_classes, reject_assignments
from ...models.language.records import MESSAGES, union_order
from ...models.language.recovery import retransmissions_of
from ...models.language.timers import RunningTimer
from .domains import (
    BoolDomain,
    IdentityDomain,
    NamedDomain,
    OutOfDomainError,
    RecordDomain,
    TupleDomain,
    require_enumerable,
)
from .draws import Draws, select_draws
from .facts import ModelFacts, facts_of
from .mutable import Converter, MessageConverter, freezing
from .resolve import Resolver
from .retransmissions import takes_retransmissions
from .roles import require_roles
from .state import freeze_value
from .timers.timing import ASSUMPTION, HISTORY, RESTART, Ghost, Timing


class MethodShape:
    """The name of a step method and the domains of its parameters, excluding `self`.

    `draws` has the parameters of an action for which only the values in some fields are tried.
    """

    def __init__(self, name: str, parameters: tuple[NamedDomain, ...]) -> None:
        self.name = name
        self.parameters = parameters
        self.draws: Draws = {}

    @property
    def tried(self) -> TupleDomain:
        """The combinations of the arguments that are not drawn."""
        return TupleDomain(tuple(p.domain for p in self.parameters if p.name not in self.draws))

    @property
    def arguments(self) -> TupleDomain:
        """The combinations of all arguments."""
        return TupleDomain(tuple(p.domain for p in self.parameters))

    def require_enumerable(self, *, with_drawn: bool = False) -> None:
        """Raise `ModelError` if there are too many combinations of arguments to try them all."""
        signature = ", ".join(f"{p.name}: {p.domain}" for p in self.parameters)
        advice = ""
        if any(p.domain.parts and p.name not in self.draws for p in self.parameters):
            advice = "; if an argument must be in a set or dict, require that first, before anything that could fail"
        domain = self.arguments if with_drawn else self.tried
        require_enumerable(domain, f"the arguments of {self.name}({signature})", advice)


class HandlerShape:
    """The handler of one message class.

    `wants_sender` is true if it takes a sender argument, and `keeps` if it leaves the message in the network.
    `forgers` are the clusters whose Byzantine members can reach it, or None for all.
    """

    def __init__(self, name: str, message: RecordDomain, wants_sender: bool, keeps: bool) -> None:
        self.name = name
        self.message = message
        self.wants_sender = wants_sender
        self.keeps = keeps
        self.forgers: frozenset[str] | None = None

    def accepts(self, sender: Ref[Any]) -> bool:
        """Return whether a process can forge this message, if it is Byzantine."""
        return self.forgers is None or sender.cluster in self.forgers


class ProcessShape:
    """The fields, actions and handlers of a process class, in declaration order.

    `restart` names its recovery method, if any. `fields` ends with the ghost fields in `disk`, and `keeping` has the
    storage class of each. `accepts` has the message classes that it can be sent: those that it handles or may hear.
    """

    def __init__(
        self,
        cls: type[Process],
        resolver: Resolver,
        retransmits: bool = True,
        disk: DiskFields | None = None,
        ghosts: Iterable[Ghost] = (),
    ) -> None:
        self.cls = cls
        self.disk = disk = disk or DiskFields()
        declared, own = _with_ghosts(cls, ghosts, resolver)
        initial = initial_of(cls, declared, own)
        self._copied = [at for at, f in enumerate(own) if f.name in disk.copies]
        added = [NamedDomain(disk.copies[own[at].name], own[at].domain) for at in self._copied]
        added += [NamedDomain(name, BoolDomain()) for name in disk.flags]
        self.fields = (*own, *added)
        self.initial = (*initial, *(initial[at] for at in self._copied), *[False] * len(disk.flags))
        self.keeping = keeping = (*(declared[f.name].keeping for f in own), *[StorageClass.GHOST] * len(added))
        self._backup_at = len(own)
        self._volatile = tuple(storage is StorageClass.VOLATILE for storage in keeping)
        self._not_ghosts = tuple(storage is not StorageClass.GHOST for storage in keeping)
        self.actions = tuple(MethodShape(n, parameters_of(cls, n, resolver)) for n in action_names(cls, retransmits))
        self.handlers = {
            handler.message.cls: handler
            for n in methods_with_role(cls, MethodRole.RECEIVE)
            for handler in _handlers(cls, n, resolver)
        }
        self.restart = next(iter(methods_with_role(cls, MethodRole.RESTART)), None)
        self.restart_parameters = parameters_of(cls, self.restart, resolver) if self.restart else ()
        self.accepts = {kind: handler.message for kind, handler in self.handlers.items()}

    @cached_property
    def restart_choices(self) -> tuple[tuple[Any, ...], ...]:
        """Every choice of arguments for the restart method, in domain order."""
        MethodShape(self.restart or "", self.restart_parameters).require_enumerable()
        return tuple(itertools.product(*(parameter.domain.values() for parameter in self.restart_parameters)))

    def step_names(self) -> tuple[str, ...]:
        """Return the names of the actions, followed by those of the handlers. Forwarding is a part of a fault."""
        names = (step.name for steps in (self.actions, self.handlers.values()) for step in steps)
        return tuple(name for name in dict.fromkeys(names) if name != FORWARDED)

    def lost(self, loses_disk: bool) -> tuple[bool, ...]:
        """Return for each field whether a crash resets it. A lost disk resets all but the ghost fields."""
        return self._not_ghosts if loses_disk else self._volatile

    def crashed(self, fields: tuple[Any, ...], loses_disk: bool) -> tuple[Any, ...]:
        """Return the fields after a crash."""
        left = tuple(i if lost else f for f, i, lost in zip(fields, self.initial, self.lost(loses_disk), strict=True))
        return (*left[:-1], True) if loses_disk and self.disk.lost_writes else left

    def rolled_back(self, fields: tuple[Any, ...], synced: tuple[Any, ...]) -> tuple[Any, ...]:
        """Return the fields with the durable values of `synced`."""
        parts = zip(fields, synced, self.keeping, strict=True)
        return tuple(old if keeping is StorageClass.DURABLE else new for new, old, keeping in parts)

    def backed_up(self, fields: tuple[Any, ...]) -> tuple[Any, ...] | None:
        """Return the fields with a backup of the durable ones, or None if there is one already."""
        start, flag = self._backup_at, self._backup_at + len(self._copied)
        if fields[flag]:
            return None
        return (*fields[:start], *(fields[at] for at in self._copied), True, *fields[flag + 1 :])

    def restored(self, fields: tuple[Any, ...]) -> tuple[Any, ...] | None:
        """Return the fields after a crash that uses up the backup, or None if there is none."""
        start, flag = self._backup_at, self._backup_at + len(self._copied)
        if not fields[flag]:
            return None
        left = list(self.crashed(fields, loses_disk=True))
        for at, saved in zip(self._copied, fields[start:flag], strict=True):
            left[at] = saved
        left[start : flag + 1] = self.initial[start : flag + 1]
        return tuple(left)


class Shape:
    """A protocol instance with every annotation resolved.

    `refs` lists all process identities in cluster order, and `shapes` describes each cluster's process class. `hears`
    and `syncs` are true if the model uses `heard` or `sync`. They come from `facts`, as all else about its code does.

    Raises: `ModelError` if an annotation is not a finite domain.
    """

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        cls = type(protocol)
        reject_assignments(protocol)
        self.classes = cluster_classes(cls)
        require_roles(cls)
        facts = self.facts
        self.refs = tuple(Ref[Any](c, i) for c in self.classes for i in range(protocol.parameters[c]))
        self._members: dict[type[Process], tuple[Ref[Any], ...]] = {}
        self.resolver = Resolver(protocol.parameters, self.members, cls)
        retransmits = takes_retransmissions(cls)
        self.timing = timing = facts.timing
        self.shapes: dict[str, ProcessShape] = {}
        for name, process in self.classes.items():
            disk = disk_fields(cls, process, facts.asks_lost_writes)
            ghosts = timing.process_ghosts(name) if timing else ()
            self.shapes[name] = ProcessShape(process, self.resolver, retransmits, disk, ghosts)
        self.hears, self.syncs = facts.hears, bool(facts.syncing)
        if self.hears:
            self._accept_heard_classes(facts.messages)
        for name, kind, forgers in facts.forgers:
            self.shapes[name].handlers[kind].forgers = forgers
        for name, kinds in facts.forwarded:
            signed = NamedDomain("m", self.resolver.domain(reduce(or_, kinds)))
            author = NamedDomain("author", IdentityDomain(self.members(self.classes[name])))
            self.shapes[name].actions += (MethodShape(FORWARDED, (signed, author)),)
        declared, self.fields = _with_ghosts(cls, timing.protocol_ghosts(self.classes) if timing else (), self.resolver)
        self.initial = initial_of(cls, declared, self.fields)
        self.actions = tuple(
            MethodShape(n, parameters_of(cls, n, self.resolver)) for n in action_names(cls, retransmits)
        )
        for owner, name, possible in facts.draws:
            for action in self.shapes[owner].actions if owner else self.actions:
                if action.name == name:
                    action.draws = select_draws(action.parameters, possible, of_process=bool(owner))
        self.initials = tuple(
            MethodShape(n, parameters_of(cls, n, self.resolver)) for n in methods_with_role(cls, MethodRole.INITIAL)
        )
        self.histories = methods_with_role(cls, MethodRole.HISTORY)
        self.constraints = methods_with_role(cls, MethodRole.CONSTRAINT)
        self.assumptions = methods_with_role(cls, MethodRole.ASSUME)
        if timing:
            self._add_timer_steps(timing)
        elif any(record.cls is RunningTimer for record in self.resolver.records):
            what = f"the timers of {cls.__name__} need a compiled model"
            raise facts.refusal or ModelError("timer-place", what, place=place_of(cls), because=facts.error)
        for function in facts.loops:
            prepare_loops(function, facts.reorderings, facts.fillings)
        self._build_converters(facts.assigns_items)

    @property
    def facts(self) -> ModelFacts:
        """The facts about the model's code."""
        return facts_of(type(self.protocol))

    @cached_property
    def draws(self) -> bool:
        """Whether an action of the protocol or of a process draws an argument."""
        of_processes = (action for process in self.shapes.values() for action in process.actions)
        return any(action.draws for action in (*self.actions, *of_processes))

    def _add_timer_steps(self, timing: Timing) -> None:
        for bound in (timing.clocks.drift, timing.clocks.faulty):
            self.resolver.count(bound)
        for field in timing.fields:
            process = self.shapes[field.cluster]
            peers = (NamedDomain("peer", IdentityDomain(self.members(field.peers))),) if field.peers else ()
            process.actions += (MethodShape(field.expiry, peers),)
            process.restart = process.restart or RESTART
        if timing.failure:
            self.actions += (MethodShape(timing.failure, (NamedDomain("process", IdentityDomain(self.refs)),)),)
        self.histories = (HISTORY, *self.histories)
        self.assumptions = (ASSUMPTION, *self.assumptions)

    def _accept_heard_classes(self, used: frozenset[type]) -> None:
        """Let every process be sent every message class. The front end reports one that is never handled or heard."""
        named = {*used, *(record.cls for record in self.resolver.records)} & MESSAGES
        handled = dict.fromkeys(kind for process in self.shapes.values() for kind in process.handlers)
        kinds = [*handled, *sorted(named.difference(handled), key=union_order)]
        for process in self.shapes.values():
            process.accepts = {kind: self.resolver.record(kind) for kind in kinds}

    def _build_converters(self, maps: bool) -> None:
        owners = {"": (self.fields, (*self.actions, *self.initials))}
        for name, process in self.shapes.items():
            owners[name] = (
                process.fields,
                (*process.actions, MethodShape(process.restart or "", process.restart_parameters)),
            )
        self.converters = {name: Converter(fields, maps) for name, (fields, _) in owners.items()}
        self.message_converter = MessageConverter(self.messages, maps)
        self._argument_converters = {
            (name, method.name): Converter(method.parameters, maps)
            for name, (_, methods) in owners.items()
            for method in methods
        }

    def thaw_arguments(self, process: Ref[Any] | None, method: str, arguments: tuple[Any, ...]) -> tuple[Any, ...]:
        """Return the arguments of a step as its method expects them, with copies of lists, sets and dicts."""
        converter = self._argument_converters.get((process.cluster if process else "", method))
        if converter:
            return converter.thaw(arguments)
        return tuple(map(self.message_converter.thaw, arguments))

    def restart_choices(self, process: Ref[Any]) -> tuple[tuple[Any, ...], ...]:
        """Return every choice of arguments for the restart method of a process."""
        return self.shapes[process.cluster].restart_choices

    def members(self, of: type[Process]) -> tuple[Ref[Any], ...]:
        """Return the identities of all processes of a class, in order."""
        members = self._members.get(of)
        if members is None:  # cached because steps call this often
            members = self._members[of] = tuple(r for r in self.refs if is_admitted(self.classes[r.cluster], of))
        return members

    @cached_property
    def messages(self) -> tuple[RecordDomain, ...]:
        """The message classes that some process receives, in the order of the handlers, then those only heard."""
        return tuple({kind: domain for s in self.shapes.values() for kind, domain in s.accepts.items()}.values())


def fields_of(cls: type, declared: dict[str, FieldDeclaration], resolver: Resolver) -> tuple[NamedDomain, ...]:
    """Return the declared fields of a class with their domains."""
    hints = type_hints(cls, include_extras=True)
    for name in declared:
        if name not in hints:
            raise ModelError(
                "no-annotation",
                f"the field {cls.__name__}.{name} has no annotation",
                place=place_of(cls),
                because="the annotation is the field's domain",
                instead=f"write {name}: Term = ...",
            )
    return tuple(NamedDomain(name, resolver.field(hints[name], cls)) for name in declared)


def _with_ghosts(
    cls: type[Process | Protocol], ghosts: Iterable[Ghost], resolver: Resolver
) -> tuple[dict[str, FieldDeclaration], tuple[NamedDomain, ...]]:
    """Return the declarations and domains of a class's fields, followed by those that are generated for timers."""
    declared = cls._declared
    fields = fields_of(cls, declared, resolver)
    for name, hint, default in ghosts:
        declared[name] = FieldDeclaration(default, StorageClass.GHOST)
        fields += (NamedDomain(name, resolver.domain(hint)),)
    return declared, fields


def initial_of(cls: type, declared: dict[str, FieldDeclaration], fields: tuple[NamedDomain, ...]) -> tuple[Any, ...]:
    """Return the initial values of the fields. Raise `ModelError` if a default is outside its domain."""
    values = tuple(freeze_value(freezing(f.domain)(f.domain.complete(declared[f.name].default))) for f in fields)
    for f, value in zip(fields, values, strict=True):
        if _is_outside(f, value):
            raise ModelError(
                "default-domain",
                f"{cls.__name__}.{f.name} starts as {value!r}, which is not {f.domain}",
                place=place_of(cls),
                because="a field's initial value must be in its domain for all parameter values",
            )
    return values


def _is_outside(field: NamedDomain, value: Any) -> bool:
    try:
        return field.domain.check(value) is not None
    except OutOfDomainError:
        return True


def action_names(cls: type, retransmits: bool) -> tuple[str, ...]:
    """Return the names of the actions of a process or protocol, followed by its retransmissions if it takes them."""
    return (*methods_with_role(cls, MethodRole.ACTION), *(retransmissions_of(cls) if retransmits else ()))


def hints_of(cls: type, name: str) -> dict[str, Any]:
    """Return the annotations of a method's parameters, excluding `self`.

    An override inherits any annotation that it omits.
    """
    methods: list[Callable[..., Any]] = [vars(b)[name] for b in reversed(cls.__mro__) if name in vars(b)]
    hints: dict[str, Any] = {}
    for method in methods:
        hints |= type_hints(method, include_extras=True)
    parameters = list(signature_of(methods[-1], follow_wrapped=False).parameters)[1:]
    for parameter in parameters:
        if parameter not in hints:
            raise ModelError(
                "no-annotation",
                f"the parameter {parameter} of {cls.__name__}.{name} has no annotation",
                place=place_of(methods[-1]),
                because="the annotation determines which values the checker tries",
            )
    return {parameter: hints[parameter] for parameter in parameters}


def parameters_of(cls: type, name: str, resolver: Resolver) -> tuple[NamedDomain, ...]:
    """Return the parameters of a method with their domains."""
    return tuple(NamedDomain(p, resolver.domain(hint)) for p, hint in hints_of(cls, name).items())


def message_classes(hint: Any) -> tuple[type, ...]:
    """Return the classes in the annotation `A` or `A | B`, or nothing unless all of them are messages."""
    classes = typing.get_args(hint) if typing.get_origin(hint) in (typing.Union, types.UnionType) else (hint,)
    return tuple(sorted(classes, key=union_order)) if MESSAGES.issuperset(classes) else ()


def _handlers(cls: type[Process], name: str, resolver: Resolver) -> list[HandlerShape]:
    hints = list(hints_of(cls, name).values())
    if not hints or not message_classes(hints[0]) or len(hints) > 2:
        raise ModelError(
            "handler-signature",
            f"{cls.__name__}.{name} does not declare which message it receives",
            place=place_of(getattr(cls, name)),
            instead=f"write def {name}(self, m: Vote, sender: Ref[Server]) -> None, with Vote a @message",
        )
    keeps = keeps_message(cls, name)
    return [
        HandlerShape(name, resolver.record(message), len(hints) == 2, keeps) for message in message_classes(hints[0])
    ]
