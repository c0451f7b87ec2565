"""The compiler driver: builds the IR program of a protocol class and runs the static checks."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial
from types import FunctionType, MappingProxyType
from typing import Any

from ...models.language import Crash, Has, ModelError, Protocol
from ...models.language.decorators import MethodRole, is_also_lemma, keeps_message, methods_with_role
from ...models.language.disks import disk_fields
from ...models.language.faults import stateful_faults
from ...models.language.fields import StorageClass
from ...models.language.hints import type_hints
from ...models.language.inheritance import find_witness
from ...models.language.origins import is_bundled_file
from ...models.language.proofs import premises_of
from ...models.language.records import is_signed
from ...models.language.temporal import temporal_predicates
from ...models.language.values import MapDefault
from .. import ir
from ..ir.callgraph import reachable_functions
from ..ir.timers import is_timer, peers_of
from ..ir.verify import verify
from ..semantics.properties import interface
from ..semantics.retransmissions import omit_retransmissions, takes_retransmissions
from ..semantics.shape import action_names
from .aliasing.objects import declared as declared_value
from .aliasing.objects import forget_field_hints
from .blame import blame_overrides
from .checks.effects import check_effects, check_parameter_constraints, check_quorums
from .checks.flags import check_flags
from .checks.ghosts import check_ghosts
from .checks.guard_rule import check_guard_rule, list_doubtful_iterables
from .checks.guards import check_guards
from .checks.hidden_failures import keep_symmetry
from .checks.identities import symmetric_names
from .checks.nesting import too_deep
from .checks.placement import check_guards_before_sync, check_placement
from .checks.proofs import check_premises, check_proof_histories
from .checks.signatures import check_messages
from .checks.symmetry import check_identities, find_hiding_skips, record_asymmetries
from .declarations.collect import DeclarationCollector, declared_fields, handled_messages
from .declarations.constants import DefaultTranslator
from .declarations.settings import (
    check_bounds,
    check_decorators,
    check_fifo_handlers,
    check_members,
    check_names,
    check_network,
    check_restarts,
    check_results,
    check_settings,
)
from .declarations.source import SourceIndex, name_place
from .declarations.symbols import SymbolTable, defining_class, find_method
from .declarations.types import Annotations, origin_of
from .errors import ModelErrors, make_error
from .expressions.convert import convert
from .fillings import record_fillings
from .forwarding import add_forwarding
from .iteration_order.analysis import check_order_free
from .iteration_order.probing import can_probe, probe_skipped_items
from .scope import CompilationAborted
from .statements.functions import FunctionCompiler, forget_signatures, has_interface
from .timers.lowering import lower_timers
from .timers.rules import check_timers
from .usage import overridden_methods, record_usage


def translate(cls: type[Protocol]) -> ir.Program:
    """Do the work of `compile_model`, without any cache."""
    forget_signatures()
    forget_field_hints()
    program, compiler = lower_protocol(cls)
    try:
        return _check(program, compiler)
    except ModelErrors as error:
        if (plain := omit_retransmissions(cls)) is cls:
            raise
        program, without = lower_protocol(plain)
        # Only compiled code can be checked against the rules for `heard` and `sync`.
        if (compiler.notes.hearing, compiler.notes.syncing) != (without.notes.hearing, without.notes.syncing):
            raise
        program = _check(program, without)
        if program.timing:  # The same holds for timers.
            raise
        gap = ir.Uncompiled(error.place or program.place, error.what, error.instead)
        return program.replaced(cls=cls, uncompiled=gap, notices=_every_asymmetry(program, gap))


def lower_protocol(cls: type[Protocol]) -> tuple[ir.Program, FunctionCompiler]:
    """Return the program of the functions that can be translated, and the compiler with the errors of the others.

    Raises: `ModelError` if the declarations are too broken to translate any.
    """
    annotations, sources = Annotations(cls), SourceIndex()
    collector = DeclarationCollector(cls, annotations, sources)
    symbols = collector.symbols()
    check_settings(cls, sources)
    compiler = FunctionCompiler(symbols, annotations, sources)
    program = record_usage(ProgramBuilder(compiler).program(), compiler)
    asking = replace(symbols, asks_lost_writes=program.asks_lost_writes)
    if any(asking.disk_fields(process).keys() != symbols.disk_fields(process).keys() for process in symbols.processes):
        compiler = FunctionCompiler(asking, annotations, sources)  # The code has turned out to need another field.
        program = record_usage(ProgramBuilder(compiler).program(), compiler)
    compiler.check_aliases(program.assigns_items)
    collector.check_records()
    compiler.errors += collector.errors
    program = record_fillings(program, compiler)
    return program.replaced(widened_ref=annotations.widened_ref), compiler


def _every_asymmetry(program: ir.Program, gap: ir.Uncompiled) -> tuple[ir.Asymmetry, ...]:
    """Return a notice for each cluster and symbol class in the state, since unknown code may treat any specially."""
    types = [field.type for field in (*program.shared, *(f for process in program.processes for f in process.fields))]
    types += [handler.message for process in program.processes for handler in process.handlers]
    names = {cluster.name for cluster in program.clusters}.union(*(symmetric_names(program, type_) for type_ in types))
    return tuple(ir.Asymmetry(gap.place, name, "a retransmission is not compiled") for name in sorted(names))


def _check(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    symbols, sources = compiler.symbols, compiler.sources
    compiler.errors += [
        *check_decorators(symbols, sources),
        *check_restarts(symbols, sources),
        *check_bounds(symbols, compiler.annotations, sources),
    ]
    program, refusals = check_step_rules(program)
    compiler.errors += [*_check_notes(program, compiler), *refusals, *check_timers(program, compiler)]
    # The program lacks what had errors, so these checks can only miss further ones.
    for check in CHECKS:
        compiler.errors += check(program)
    program = _probe(program, compiler)
    _raise_first(compiler, sources.file(program.cls))
    program = lower_timers(program, compiler)
    verify(program)
    return program


def _probe(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    """Let the iterations that could skip a failure evaluate every item."""
    skips = find_hiding_skips(program)
    skipping = [skip.iterable for skip, must in skips if must or can_probe(skip.iterable, compiler.sources)]
    of_members, notices = keep_symmetry(program, skipping, partial(can_probe, sources=compiler.sources))
    skipping += of_members
    program = program.replaced(notices=(*program.notices, *notices))
    generators = compiler.notes.unfinished_generators
    if hearing := list(list_doubtful_iterables(program)):
        # If that settles the doubts, the guards need not be tried with fewer messages, which is much slower.
        probed, refusals = probe_skipped_items(program, [*skipping, *hearing], generators, compiler.sources)
        probed, errors = check_guard_rule(probed)
        if not (refusals or errors or probed.doubtful_guards):
            return probed
    if skipping or generators:
        program, refusals = probe_skipped_items(program, skipping, generators, compiler.sources)
        compiler.errors += refusals
    return program


def check_step_rules(program: ir.Program) -> tuple[ir.Program, list[ModelError]]:
    """Check `heard`, `sync` and signatures, which no engine may run unchecked. Return the program with its limits."""
    checked, errors = check_guard_rule(program)
    errors += [*check_placement(program), *check_guards_before_sync(program), *check_messages(program)]
    return checked, errors


def _check_notes(program: ir.Program, compiler: FunctionCompiler) -> Iterator[ModelError]:
    """Report messages that are neither handled nor heard, and steps that ask for lost writes."""
    notes = compiler.notes
    # An error may hide the call of `heard`. So may an override, and ignoring a message is a change worth checking.
    if not (program.hears and (compiler.errors or overridden_methods(compiler.symbols))):
        signed = {message for _, message in notes.heard if is_signed(message)}
        heard_anywhere = notes.heard | {(cls, message) for cls in compiler.symbols.processes for message in signed}
        yield from (error for pairs, error in notes.unhandled if pairs.isdisjoint(heard_anywhere))
    in_steps = {function.name for function in reachable_functions(program, *program.steps)} if notes.lost_writes else ()
    for name, place in notes.lost_writes:
        if name in in_steps:
            yield make_error("lost-writes-in-step", place, function=name.rpartition(".")[2])


CHECKS: tuple[Callable[[ir.Program], Iterable[ModelError]], ...]
CHECKS = (
    *(
        check_results,
        check_network,
        check_fifo_handlers,
        check_names,
        check_effects,
        check_quorums,
        check_parameter_constraints,
    ),
    *(check_members, check_ghosts, check_guards, check_identities, check_order_free),
    *(check_flags, check_proof_histories, check_premises),
)
"""Whole-program checks, which run on the functions that have been type-checked."""


def _raise_first(compiler: FunctionCompiler, file: str) -> None:
    unique = {(m.code, m.what, m.place): m for m in compiler.errors}
    if errors := [m for m in unique.values() if not _is_follow_on(m, compiler.errors)]:
        raise ModelErrors(sorted(blame_overrides(errors, compiler), key=lambda m: _position(m, file)))


def _is_follow_on(error: ModelError, errors: list[ModelError]) -> bool:
    """Return whether an error is only a consequence of an invalid declaration."""
    if error.code in _EFFECT_ERRORS:
        return any(m.code in _PLACE_ERRORS and _is_same_use(m, error) for m in errors)
    if error.code == "no-handler":
        return any(m.code == "handler-signature" for m in errors)
    if error.code not in ("unknown-attribute", "undeclared-field"):
        return False
    declared = re.compile(rf"\s*{re.escape(error.what.rpartition(' ')[2])}\s*[:=]")
    return any(m.place and declared.match(m.place.source()) for m in errors)


_EFFECT_ERRORS = ("property-side-effect", "history-effect", "foreign-effect", "initial-effect", "ghost-in-guard")
_PLACE_ERRORS = ("sync-place", "lost-writes-in-step", "foreign-field")


def _is_same_use(cause: ModelError, error: ModelError) -> bool:
    is_called = cause.code == "sync-place" and error.code in ("foreign-effect", "initial-effect")
    return cause.place == error.place or is_called


def _position(error: ModelError, file: str) -> tuple[bool, bool, str, int, int]:
    """Return a sort key that puts the protocol's file first and bundled files last."""
    place = error.place or ir.Place("", 0)
    return is_bundled_file(place.file), place.file != file, place.file, place.line, place.column


class ProgramBuilder:
    """Builder that assembles compiled functions and declarations into a program."""

    def __init__(self, compiler: FunctionCompiler) -> None:
        self.compiler = compiler
        self.retransmits = takes_retransmissions(compiler.symbols.protocol)
        self.symbols: SymbolTable = compiler.symbols
        self.sources = compiler.sources
        self.owner = ir.ProtocolT(self.symbols.protocol)

    def program(self) -> ir.Program:
        """Compile all entry points and return the program."""
        cls = self.symbols.protocol
        # Declarations come first, so that their errors are found before any follow-on errors.
        shared = self._fields(cls)
        processes = tuple(self._process(p) for p in self.symbols.processes)
        steps = {mark: self._methods(cls, mark, self.owner) for mark in _PROTOCOL_STEPS}
        histories = self._methods(cls, MethodRole.HISTORY, self.owner)
        constraints = self._methods(cls, MethodRole.CONSTRAINT, self.owner)
        rules = self._methods(cls, MethodRole.FITS, self.owner)
        invariants = self._properties(cls.invariants, MethodRole.INVARIANT)
        on_steps = self._properties(cls.step_invariants, MethodRole.STEP_INVARIANT)
        lemmas = self._properties(cls.lemmas, MethodRole.LEMMA)
        lowered = ir.Program(
            place=self.sources.class_place(cls),
            name=cls.__name__,
            cls=cls,
            parameters=self._settings(),
            clusters=self._clusters(),
            processes=processes,
            shared=shared,
            network=cls.network,
            faults=stateful_faults(cls),
            initial=steps[MethodRole.INITIAL],
            actions=steps[MethodRole.ACTION],
            histories=histories,
            constraints=constraints,
            assumptions=self._marked_properties(MethodRole.ASSUME),
            rules=rules,
            invariants=invariants,
            step_invariants=on_steps,
            lemmas=lemmas,
            functions=MappingProxyType(self.compiler.functions),
            notices=(),
            temporal=self._temporal_predicates(),
            fault_conditions=tuple(self._fault_conditions()),
        )
        return record_asymmetries(add_forwarding(lowered, self.compiler))

    def _settings(self) -> tuple[ir.ParameterOf, ...]:
        cls = self.symbols.protocol
        items = self.symbols.settings.items()
        return tuple(ir.ParameterOf(self._locate(cls, name), name, type_, cls._defaults[name]) for name, type_ in items)

    def _clusters(self) -> tuple[ir.ClusterOf, ...]:
        cls = self.symbols.protocol
        items = self.symbols.clusters.items()
        return tuple(ir.ClusterOf(self._locate(cls, n), n, ir.ProcessT((p,)), cls._clusters[n]) for n, p in items)

    def _locate(self, cls: type, name: str) -> ir.Place:
        return self.sources.attribute(defining_class(cls, name), name)

    def _fields(self, cls: type) -> tuple[ir.Field, ...]:
        fields = []
        for name, declared in self.symbols.fields[cls].items():
            try:
                place, wanted = self._locate(cls, name), declared.type
                value = declared_fields(cls)[name].default
                if is_timer(wanted) and (value is not None or not isinstance(wanted, ir.OptionalT)):
                    raise make_error("timer-default", place, name=name)
                if isinstance(wanted, ir.MapT) and peers_of(wanted) and not _starts_empty(wanted, value):
                    raise make_error("timer-map-default", place, name=name)
                translator = DefaultTranslator(place, name, self.symbols, self.compiler.annotations)
                first = translator.lower(value, wanted, declared_value(declared.hint, False))
                fields.append(ir.Field(place, name, wanted, declared.keeping, first))
            except ModelError as error:
                self.compiler.errors.append(error)
        return tuple(fields)

    def _process(self, cls: type[Any]) -> ir.ProcessClass:
        owner = ir.ProcessT((cls,))
        actions = self._methods(cls, MethodRole.ACTION, owner)
        handlers = tuple(
            h for name in methods_with_role(cls, MethodRole.RECEIVE) for h in self._handler(cls, name, owner)
        )
        restart = next(iter(self._methods(cls, MethodRole.RESTART, owner)), None)
        place = self.sources.class_place(cls)
        fields = self._with_disk_fields(cls, self._fields(cls))
        return ir.ProcessClass(place, cls.__name__, owner, fields, actions, handlers, restart)

    def _with_disk_fields(self, cls: type[Any], own: tuple[ir.Field, ...]) -> tuple[ir.Field, ...]:
        """Append the ghost fields in which disk faults keep a backup and note lost writes."""
        disk = disk_fields(self.symbols.protocol, cls, self.symbols.asks_lost_writes)
        place, ghost = self.sources.class_place(cls), StorageClass.GHOST
        copies = (
            field.replaced(name=disk.copies[field.name], keeping=ghost) for field in own if field.name in disk.copies
        )
        flags = (ir.Field(place, name, ir.Bool(), ghost, ir.Literal(place, ir.Bool(), False)) for name in disk.flags)
        return (*own, *copies, *flags)

    def _fault_conditions(self) -> Iterator[ir.FaultCondition]:
        protocol = self.symbols.protocol
        for number, fault in enumerate(stateful_faults(protocol)):
            if not isinstance(fault, Crash) or fault.condition is None:
                continue
            method = find_method(protocol, fault.condition)
            problem = "" if method else f"is not a method of {protocol.__name__}"
            if method and method[0].__code__.co_argcount != 2:
                problem = "does not take one process"
            for cls in self.symbols.processes:
                if not issubclass(cls, fault.of):
                    continue
                process = ir.ProcessT((cls,))
                function = self._function(method[0], self.owner, (process,)) if method and not problem else None
                if function and (function.parameters[0].type, function.returns) != (process, ir.Bool()):
                    problem = "does not take a process and return a bool"
                elif function:
                    yield ir.FaultCondition(function.place, number, process, function.name)
            if problem:
                details = {"fault": type(fault).__name__, "method": fault.condition, "process": fault.of.__name__}
                place = self._locate(protocol, "faults")
                self.compiler.errors.append(make_error("fault-condition", place, problem=problem, **details))

    def _handler(self, cls: type, name: str, owner: ir.ProcessT) -> Iterable[ir.Handler]:
        messages = handled_messages(cls, name)
        compiled = self._method(cls, name, owner) if messages else None
        if compiled is None:
            return
        for type_ in map(self.compiler.annotations.record, messages):
            own = self._specialise(compiled, type_, f"{cls.__name__}[{type_}].{name}") if messages[1:] else compiled
            yield ir.Handler(own.place, type_, own.name, len(own.parameters) == 2, keeps_message(cls, name))

    def _specialise(self, handler: ir.Function, message: ir.RecordT, name: str) -> ir.Function:
        """Return a handler for one class of message that calls the handler of a union."""
        place, (union, *rest) = handler.place, handler.parameters
        parameters = (union.replaced(type=message), *rest)
        first, *others = (ir.Local(place, parameter.type, parameter.name) for parameter in parameters)
        receiver = ir.Self(place, handler.owner) if handler.owner else None
        call = ir.Call(
            place, handler.returns, (handler.name,), receiver, (convert(first, union.type) or first, *others)
        )
        return self.compiler.add_generated(
            handler.replaced(name=name, parameters=parameters, body=(ir.Perform(place, call),))
        )

    def _methods(self, cls: type, mark: MethodRole, owner: ir.Type) -> tuple[str, ...]:
        names = action_names(cls, self.retransmits) if mark is MethodRole.ACTION else methods_with_role(cls, mark)
        lowered = [self._method(cls, name, owner, mark in _NONDETERMINISTIC_STEPS) for name in names]
        return tuple(function.name for function in lowered if function is not None)

    def _method(self, cls: type, name: str, owner: ir.Type, chooses: bool = False) -> ir.Function | None:
        method = find_method(cls, name)
        if method is None:
            return None
        function = self._function(method[0], owner, ())
        if function is not None and chooses:
            self._check_finite(method[0], function)
        if function is not None and method[0].__name__ != name:  # steps are known by their attribute names
            return self.compiler.add_generated(function.replaced(name=f"{cls.__name__}.{name}"))
        return function

    def _check_finite(self, source: FunctionType, function: ir.Function) -> None:
        hints = self.compiler.hints(source)
        for parameter in function.parameters:
            if parameter.name in hints:
                try:
                    self.compiler.annotations.finite(hints[parameter.name], parameter.place)
                except ModelError as error:
                    self.compiler.errors.append(error)

    def _function(
        self, function: FunctionType, owner: ir.Type | None, arguments: tuple[ir.Type, ...]
    ) -> ir.Function | None:
        try:
            return self.compiler.entry_point(function, owner, arguments, self._locate_function(function))
        except RecursionError:  # a long chain of helpers exhausts the stack before its depth is known
            self.compiler.errors.append(too_deep(self._locate_function(function)))
            return None
        except CompilationAborted:
            return None
        except ModelError as error:
            self.compiler.errors.append(error)
            return None

    def _locate_function(self, function: FunctionType) -> ir.Place:
        return name_place(function.__code__.co_filename, self.sources.function(function))

    def _temporal_predicates(self) -> tuple[ir.Property, ...]:
        cls = self.symbols.protocol
        compiled = {name: self._method(cls, name, self.owner, chooses=True) for name in temporal_predicates(cls)}
        return tuple(
            ir.Property(function.place, name, function.name, None, False)
            for name, function in compiled.items()
            if function
        )

    def _marked_properties(self, mark: MethodRole) -> tuple[ir.Property, ...]:
        marked = {
            name: method[0]
            for name in methods_with_role(self.symbols.protocol, mark)
            if (method := find_method(self.owner.cls, name))
        }
        lowered = {n: self._property(f, self._function(f, self.owner, ()), mark, self.owner) for n, f in marked.items()}
        return tuple(declared.replaced(name=name) for name, declared in lowered.items() if declared is not None)

    def _properties(self, functions: tuple[Callable[..., bool], ...], mark: MethodRole) -> tuple[ir.Property, ...]:
        """Compile the protocol's listed properties, then its decorated ones."""
        lowered = [self._listed_property(f, mark) for f in functions if isinstance(f, FunctionType)]
        return tuple(declared for declared in lowered if declared is not None) + self._marked_properties(mark)

    def _listed_property(self, function: FunctionType, mark: MethodRole) -> ir.Property | None:
        return self._property(function, self._compile_predicate(function, _count_state_arguments(mark)), mark, None)

    def _compile_predicate(self, function: FunctionType, states: int) -> ir.Function | None:
        try:
            self._check_interfaces(function)
        except ModelError as error:
            self.compiler.errors.append(error)
            return None
        first = next((hint for name, hint in type_hints(function).items() if name != "return"), None)
        required = has_interface(first) if origin_of(first) is Has else None
        members = () if required is None else self.symbols.clusters_providing(interface(required))
        return self._function(function, None, (self.owner.replaced(members=members),) * states)

    def _check_interfaces(self, function: FunctionType) -> None:
        for name, hint in self.compiler.hints(function).items():
            required = has_interface(hint)
            names = () if required is None else interface(required)
            if required is not None and name != "return" and not self.symbols.clusters_providing(names):
                details = {
                    "protocol": self.symbols.protocol.__name__,
                    "interface": required.__name__,
                    "members": ", ".join(names),
                }
                raise make_error(
                    "no-process-offers", self._locate_function(function), property=function.__name__, **details
                )

    def _property(
        self, function: FunctionType, compiled: ir.Function | None, mark: MethodRole, owner: ir.Type | None
    ) -> ir.Property | None:
        if compiled is None:
            return None
        kind, states = _KINDS.get(mark, "an invariant"), _count_state_arguments(mark)
        if owner is not None:
            names = ["self", "after"][:states]
        elif states == 1:
            names = ["p"]
        else:
            names = ["before", "after"]
        taken = len(compiled.parameters) + (owner is not None)
        problem = (
            "" if isinstance(compiled.returns, ir.Bool) else f"it returns {ir.describe(compiled.returns)}, not bool"
        )
        if taken != states:
            problem = f"it takes {taken} {'state' if taken == 1 else 'states'}, not {states}"
        between = bool(vars(function).get("__quorate_between_crashes__", False))
        if between and states == 1:
            problem = "@between_crashes applies only to step invariants"
        if problem:
            details = {"property": function.__name__, "kind": kind, "problem": problem}
            signature = ", ".join(
                name if name == "self" else f"{name}: {self.symbols.protocol.__name__}" for name in names
            )
            self.compiler.errors.append(
                make_error("property-signature", compiled.place, signature=signature, **details)
            )
            return None
        witness, helps, premises = self._witness(function), is_also_lemma(function), self._premises(function)
        return ir.Property(compiled.place, function.__name__, compiled.name, witness, between, helps, premises)

    def _premises(self, function: FunctionType) -> tuple[str, ...]:
        """Return the premises of a property, except those that a subclass removed from the inherited lists."""
        cls = self.symbols.protocol
        lists = (vars(base).get(kind) for base in cls.__mro__ for kind in ("invariants", "lemmas"))
        inherited = {
            getattr(invariant, "__name__", "") for listed in lists if isinstance(listed, tuple) for invariant in listed
        }
        removed = inherited - {invariant.__name__ for invariant in (*cls.invariants, *cls.lemmas)}
        return tuple(name for name in premises_of(function) if name not in removed)

    def _witness(self, function: FunctionType) -> str | None:
        witness, _ = find_witness(self.symbols.protocol, function)
        if not isinstance(witness, FunctionType):
            return None
        is_method = any(witness in vars(base).values() for base in self.symbols.protocol.__mro__)
        compiled = self._function(witness, self.owner, ()) if is_method else self._compile_predicate(witness, 1)
        return compiled.name if compiled else None


def _count_state_arguments(mark: MethodRole) -> int:
    return 2 if mark is MethodRole.STEP_INVARIANT else 1


_KINDS = MappingProxyType({MethodRole.STEP_INVARIANT: "a step invariant", MethodRole.ASSUME: "an assumption"})
_PROTOCOL_STEPS = (MethodRole.INITIAL, MethodRole.ACTION)
_NONDETERMINISTIC_STEPS = (MethodRole.INITIAL, MethodRole.ACTION, MethodRole.RESTART)


def _starts_empty(timers: ir.MapT, default: object) -> bool:
    return isinstance(timers.value, ir.OptionalT) and isinstance(default, MapDefault) and default.value is None
