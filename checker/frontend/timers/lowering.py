"""Add the generated code of timers to a checked program."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from itertools import product
from types import MappingProxyType

from ....models.language import Crash
from ....models.language.fields import StorageClass
from ... import ir
from ...ir.callgraph import fields_written
from ...ir.timers import is_timer_field
from ...semantics.timers.source import generated_code
from ...semantics.timers.timing import (
    ASSUMPTION,
    HISTORY,
    RESTART,
    SETTLE,
    START,
    START_ENTRY,
    STARTED,
    Ghost,
    Timing,
)
from ..aliasing.objects import declared
from ..declarations.constants import DefaultTranslator
from ..declarations.symbols import FieldInfo, ParameterBinding
from ..statements.functions import FunctionCompiler
from .durations import find_starts_of_entries, find_timing


def lower_timers(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    """Return a program in which timers are ordinary fields and steps. It breaks the rules for ghosts, invisibly."""
    if not any(is_timer_field(field.type) for process in program.processes for field in process.fields):
        return program
    timing = find_timing(program, compiler.notes.timer_starts)
    lowering, owner = _Lowering(program, compiler, timing), ir.ProtocolT(program.cls)
    processes = tuple(map(lowering.process, program.processes))
    shared = lowering.declare(program.cls, timing.protocol_ghosts(compiler.symbols.clusters))
    define_outlasts(program, compiler, timing)
    assumption = ir.Property(program.place, ASSUMPTION, lowering.compile(ASSUMPTION, owner).name, None, False)
    failures = [lowering.compile(timing.failure, owner).name] if timing.failure else []
    return program.replaced(
        processes=processes,
        shared=(*program.shared, *shared),
        actions=(*program.actions, *failures),
        histories=(lowering.compile(HISTORY, owner).name, *program.histories),
        assumptions=(assumption, *program.assumptions),
        functions=MappingProxyType(compiler.functions),  # Analyses of the old mapping are cached by its identity.
        timing=timing,
    )


def define_outlasts(program: ir.Program, compiler: FunctionCompiler, timing: Timing) -> None:
    """Give the new calls of `outlasts` their code. A class may be in several clusters, each with its own margins."""
    classes = {cluster.name: cluster.process for cluster in program.clusters}
    fields = [(classes[field.cluster], field.name) for field in timing.fields]
    while compiler.notes.outlasts:
        name, (first, second) = compiler.notes.outlasts.popitem()
        placeholder = compiler.functions[name]
        place, types = placeholder.place, tuple(parameter.type for parameter in placeholder.parameters)
        calls: list[ir.Expr] = [ir.Literal(place, ir.Bool(), False)]
        for (n, one), (m, other) in product(enumerate(fields), repeat=2):
            if one == (first.owner.type, first.name) and other == (second.owner.type, second.name):
                callee = compiler.function(generated_code(timing, "")[f"outlasts_{n}_{m}"], None, types, program.place)
                calls.append(_call(callee, placeholder))
        result = ir.Logic(place, ir.Bool(), ir.LogicOp.OR, tuple(calls))
        compiler.functions[name] = placeholder.replaced(body=(ir.Return(place, result),))


def _call(callee: ir.Function, caller: ir.Function) -> ir.Call:
    """Return a call that passes on the caller's receiver and, if the callee takes any, its arguments."""
    place = caller.place
    given = tuple(
        ir.Local(place, parameter.type, parameter.name) for parameter in caller.parameters[: len(callee.parameters)]
    )
    receiver = ir.Self(place, callee.owner) if callee.owner else None
    return ir.Call(place, callee.returns, (callee.name,), receiver, given)


class _Lowering:
    """The compiler of generated code. It extends the symbol table, so the model's own code must be compiled first."""

    def __init__(self, program: ir.Program, compiler: FunctionCompiler, timing: Timing) -> None:
        self._program, self._compiler, self._timing = program, compiler, timing
        self._entry_starts = find_starts_of_entries(program, compiler.notes.timer_starts) if timing.has_maps else set()
        added = {alias: ParameterBinding(ir.Int(), name) for alias, name in timing.bindings().items()}
        bindings = {cls: {**own, **added} for cls, own in compiler.symbols.bindings.items()}
        compiler.symbols = replace(compiler.symbols, bindings=bindings)

    def compile(self, name: str, owner: ir.Type, cluster: str = "") -> ir.Function:
        """Compile a generated function."""
        function = generated_code(self._timing, cluster)[name]
        return self._compiler.function(function, owner, (), self._program.place)

    def declare(self, cls: type, ghosts: Iterable[Ghost]) -> list[ir.Field]:
        """Add ghost fields to a class, and return them."""
        symbols, annotations, place = self._compiler.symbols, self._compiler.annotations, self._program.place
        known, fields = dict(symbols.fields[cls]), []
        for name, hint, default in ghosts:
            type_ = annotations.of(hint, place)
            first = DefaultTranslator(place, name, symbols, annotations).lower(default, type_, declared(hint, False))
            known[name] = FieldInfo(type_, StorageClass.GHOST, hint)
            fields.append(ir.Field(place, name, type_, StorageClass.GHOST, first))
        self._compiler.symbols = replace(symbols, fields={**symbols.fields, cls: known})
        return fields

    def process(self, process: ir.ProcessClass) -> ir.ProcessClass:
        """Return a class with its expiries, in which each step that may change a timer ends by settling them."""
        cluster = next(declared.name for declared in self._program.clusters if declared.process == process.type)
        timers, functions, (cls,) = self._timing.of(cluster), self._compiler.functions, process.type.classes
        if not timers:
            return process
        own = len(self._compiler.symbols.fields[cls])
        ghosts = self.declare(cls, self._timing.process_ghosts(cluster))
        start, settle = (self.compile(name, process.type, cluster) for name in (START, SETTLE))
        for name in self._compiler.notes.timer_starts:
            if functions[name].owner == process.type:
                code = self.compile(START_ENTRY, process.type, cluster) if name in self._entry_starts else start
                functions[name] = code.replaced(name=name)

        def settled(name: str) -> str:
            step = functions[name]
            body = tuple(ir.Perform(step.place, _call(function, step)) for function in (step, settle))
            return self._compiler.add_generated(step.replaced(name=f"timed${name}", body=body)).name

        # A crash without a restart settles nothing, and the analysis of local states tries steps even after one.
        may_stay_down = any(isinstance(fault, Crash) and fault.stays_down for fault in self._program.faults)

        def wrap(name: str) -> str:
            written = fields_written(self._program, functions[name])
            if may_stay_down or written.intersection([STARTED, *(timer.name for timer in timers)]):
                return settled(name)
            return name

        expiries = [self.compile(timer.expiry, process.type, cluster).name for timer in timers]
        return process.replaced(
            fields=(*process.fields[:own], *ghosts, *process.fields[own:]),
            actions=(*map(wrap, process.actions), *(map(settled, expiries) if may_stay_down else expiries)),
            handlers=tuple(handler.replaced(function=wrap(handler.function)) for handler in process.handlers),
            restart=settled(process.restart or self.compile(RESTART, process.type, cluster).name),
            epilogue=settle.name,
        )
