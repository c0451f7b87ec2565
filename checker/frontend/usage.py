"""Record in a program which features its code uses, and who can forge which message.

Everything comes from the functions that the compiler has read. Recovery goals and omitted retransmissions run only on
CPython, so they are followed by name; a call that this misses raises an error when it runs.
"""

from __future__ import annotations

import ast
from contextlib import suppress
from types import FunctionType, ModuleType
from typing import Any

from ...models.language import MessageSet, ModelError, has_lost_writes, heard
from ...models.language.faults import forging_faults
from ...models.language.hints import expand_aliases, is_admitted, own_attributes
from ...models.language.origins import is_bundled, is_bundled_file
from ...models.language.recovery import recovery_functions
from ...models.language.sources import function_of
from .. import ir
from .checks.identities import addressing_clusters
from .declarations.source import SourceIndex, nodes_of
from .declarations.symbols import SymbolTable, user_classes
from .declarations.types import ref_arguments
from .statements.functions import FunctionCompiler


def record_usage(program: ir.Program, compiler: FunctionCompiler) -> ir.Program:
    """Return the program with the features that it uses."""
    symbols, notes, sources = compiler.symbols, compiler.notes, compiler.sources
    asks = any(not is_bundled_file(place.file) for _, place in notes.lost_writes)
    for function in recovery_functions([symbols.protocol, *symbols.processes, *compiler.annotations.records]):
        if not is_bundled(function):
            asks |= _calls(function, has_lost_writes, sources)

    loops, assigns_items = set(), False
    for function, definition in sources.definitions.items():
        for node in nodes_of(definition):
            if isinstance(node, ast.While):
                loops.add(function)
            elif isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Store):
                assigns_items = True

    hears = bool(notes.hearing)
    if not hears and compiler.errors:  # An error may have hidden the call.
        hears = any(_calls(method, heard, sources) for method in list(sources.definitions))
    if not hears and notes.unhandled and isinstance(program.network, MessageSet):
        hears = any(_calls(method, heard, SourceIndex()) for method in overridden_methods(symbols))
    if forging_faults(program.faults):
        program = program.replaced(
            processes=tuple(_with_forgers(program, process, compiler) for process in program.processes)
        )
    return program.replaced(hears=hears, asks_lost_writes=asks, assigns_items=assigns_items, loops=frozenset(loops))


def overridden_methods(symbols: SymbolTable) -> list[FunctionType]:
    """Return the methods of the model's process classes, if one of them overrides another."""
    found: list[FunctionType] = []
    for cls in symbols.processes:
        members = [(name, member) for base in user_classes(cls) for name, member in own_attributes(base).items()]
        methods = [(name, member) for name, member in members if isinstance(member, FunctionType | property)]
        if len(dict(methods)) < len(methods):
            found += filter(None, (function_of(method) for _, method in methods))
    return found


def _calls(function: FunctionType, builtin: object, sources: SourceIndex) -> bool:
    """Return whether the source of a function that is not compiled calls a function of the language."""

    def resolve(node: ast.expr) -> object:
        if isinstance(node, ast.Attribute) and isinstance(module := resolve(node.value), ModuleType):
            return vars(module).get(node.attr)
        return function.__globals__.get(node.id) if isinstance(node, ast.Name) else None

    with suppress(ModelError):  # It has no source.
        calls = (node for node in ast.walk(sources.function(function)) if isinstance(node, ast.Call))
        return any(resolve(call.func) is builtin for call in calls)
    return False


def _with_forgers(program: ir.Program, process: ir.ProcessClass, compiler: FunctionCompiler) -> ir.ProcessClass:
    """Let a cluster forge a message if the handler's annotation allows it, or if its correct members send one."""
    (cls,), handlers = process.type.classes, []
    for handler in process.handlers:
        method = getattr(cls, handler.function.rpartition(".")[2])
        names = method.__code__.co_varnames[2 : method.__code__.co_argcount]
        hints = [expand_aliases(compiler.hints(method, cls).get(name)) for name in names]
        argument = next((named for hint in hints for named in ref_arguments(hint)), Any)
        allowed = {
            name
            for name, process_class in compiler.symbols.clusters.items()
            if is_admitted(process_class, argument) is not False
        }
        handlers.append(handler.replaced(forgers=addressing_clusters(program, handler, process) | allowed))
    return process.replaced(handlers=tuple(handlers))
