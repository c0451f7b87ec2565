"""List the edits of a model, and make one of them in memory. No file is written."""

from __future__ import annotations

import ast
import linecache
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from types import FunctionType

from ....models.language import Crash, Place, Process, Protocol
from ....models.language.aliases import rewrite
from ....models.language.errors import place_of_attribute
from ....models.language.fields import FieldDeclaration, StorageClass
from ....models.language.loops import forget_loops
from ....models.language.protocol import cluster_classes, source_class, substituted_processes
from ... import ir
from ...frontend.declarations.source import SourceIndex
from ...ir.callgraph import reachable_functions
from ...ir.changes import changed_classes
from .mistakes import EditKind, Mistake, MistakeFinder, substitute

HARMLESS = re.compile(r"#.*\bmutate:\s*harmless\b")
"""The comment that excuses the edits of its line."""


@dataclass(frozen=True)
class Edit:
    """One mistake in a model."""

    kind: EditKind
    place: Place
    description: str
    is_harmless: bool = False
    """Whether a comment on the line says so."""
    lacks_fault: bool = False
    """Whether it can matter only after a crash, which the model does not have for this process."""
    ways: Sequence[Callable[[], None]] = field(default=(), compare=False, repr=False)
    """Each changes the loaded model for good, so only a worker may call it. The first that compiles is the edit."""


def list_edits(program: ir.Program) -> list[Edit]:
    """Return the edits of a candidate change or, if there is none, of the whole model, in source order."""
    model = program.cls
    everything = _classes_of(model)
    if substituted_processes(model):
        original = _classes_of(source_class(model))
        edits = _edits_of(program, [cls for cls in everything if cls not in original])
    else:  # a subclass of a bundled protocol may change only its properties
        edits = _edits_of(program, changed_classes(model)) or _edits_of(program, everything)
    return sorted(edits, key=lambda each: (each.place.file, each.place.line, each.place.column))


def _classes_of(model: type[Protocol]) -> list[type]:
    classes = dict.fromkeys(cls for each in (model, *cluster_classes(model).values()) for cls in each.__mro__)
    return [cls for cls in classes if cls not in (*Process.__mro__, *Protocol.__mro__)]


def _edits_of(program: ir.Program, classes: Sequence[type]) -> list[Edit]:
    steps = [name for name in program.steps if name not in program.initial]
    running = list(reachable_functions(program, *steps))
    lines = {(each.place.file, each.place.line) for each in running}
    sources, edits = SourceIndex(), list(_lose_fields(program, classes))
    for function in _functions_of(program, classes, {file for file, _ in lines}):
        file, definition = function.__code__.co_filename, sources.function(function)
        if (file, definition.lineno) not in lines:
            continue
        owners = [each.owner for each in running if (each.place.file, each.place.line) == (file, definition.lineno)]
        processes = [cls for each in owners if isinstance(each, ir.ProcessT) for cls in each.classes]
        finder = MistakeFinder(_ghosts(program), _named_classes(program, function), _counts(running, file))
        for statement in definition.body:
            for mistake in finder.find(statement):
                lacks_fault = mistake.kind is EditKind.SYNC and not _may_crash(program, processes)
                edits.append(replace(_edit(function, definition, mistake), lacks_fault=lacks_fault))
    return edits


def _functions_of(program: ir.Program, classes: Sequence[type], files: set[str]) -> list[FunctionType]:
    """Return the methods of some classes and the functions that their modules have, if those are in these files."""
    members = [each for cls in classes for each in vars(cls).values()]
    modules = [sys.modules[cls.__module__] for cls in classes if cls.__module__ in sys.modules]
    is_whole = set(classes) >= set(_classes_of(source_class(program.cls)))
    for module in modules:
        own = [each for each in vars(module).values() if isinstance(each, FunctionType)]
        members += [each for each in own if is_whole or each.__module__ == module.__name__]
    functions = (each.fget if isinstance(each, property) else getattr(each, "__func__", each) for each in members)
    found = dict.fromkeys(each for each in functions if isinstance(each, FunctionType))
    return [each for each in found if each.__code__.co_filename in files and each.__name__ != "<lambda>"]


def _ghosts(program: ir.Program) -> set[str]:
    fields = [*program.shared, *(each for process in program.processes for each in process.fields)]
    return {each.name for each in fields} - {each.name for each in fields if each.keeping is not StorageClass.GHOST}


def _named_classes(program: ir.Program, function: FunctionType) -> list[str]:
    bases = {base for cls in cluster_classes(program.cls).values() for base in cls.__mro__ if base is not Process}
    classes = {name: each for name, each in function.__globals__.items() if isinstance(each, type)}
    return [name for name, each in classes.items() if each in bases and issubclass(each, Process)]


def _counts(functions: Sequence[ir.Function], file: str) -> set[tuple[int, int]]:
    """Return the line and column of each `len` of a set of processes, other than a whole cluster."""
    counts = set()
    for node in ir.walk(*functions):
        if not isinstance(node, ir.Length) or isinstance(node.value, ir.Members | ir.Peers):
            continue
        counted = node.value.type
        if node.place.file == file and isinstance(counted, ir.SetT) and isinstance(counted.item, ir.RefT):
            counts.add((node.place.line, node.place.column - 1))
    return counts


def _may_crash(program: ir.Program, processes: Sequence[type]) -> bool:
    crashes = [each for each in program.faults if isinstance(each, Crash)]
    return any(issubclass(cls, fault.of) for fault in crashes for cls in processes or [fault.of])


def _edit(function: FunctionType, definition: ast.FunctionDef, mistake: Mistake) -> Edit:
    file, node = function.__code__.co_filename, mistake.node
    lines = range(node.lineno, (node.end_lineno or node.lineno) + 1)
    ways = [partial(_rewrite, function, definition, node, each) for each in mistake.replacements]
    place = Place(file, node.lineno, node.col_offset + 1)
    return Edit(mistake.kind, place, mistake.description, _is_marked(file, lines), ways=ways)


def _is_marked(file: str, lines: range) -> bool:
    linecache.checkcache(file)
    return any(HARMLESS.search(linecache.getline(file, line)) for line in lines)


def _rewrite(function: FunctionType, original: ast.FunctionDef, old: ast.expr | ast.stmt, new: ast.AST) -> None:
    def edit(definition: ast.FunctionDef) -> bool:
        definition.body = original.body
        substitute(definition, old, new)
        return True

    rewrite(function, edit)
    forget_loops(function)


def _lose_fields(program: ir.Program, classes: Sequence[type]) -> Iterator[Edit]:
    """Yield an edit for each durable field that one of these classes declares."""
    processes = list(cluster_classes(program.cls).values())
    for cls in classes:
        for name, declared in vars(cls).items():
            if not isinstance(declared, FieldDeclaration) or declared.keeping is not StorageClass.DURABLE:
                continue
            owners = [each for each in processes if getattr(each, name, None) is declared]
            if not owners or (place := place_of_attribute(cls, name)) is None:
                continue
            lose = partial(setattr, cls, name, replace(declared, keeping=StorageClass.VOLATILE))
            is_harmless = _is_marked(place.file, range(place.line, place.line + 1))
            description = f"`{name}` is lost in a crash"
            yield Edit(EditKind.DURABLE, place, description, is_harmless, not _may_crash(program, owners), [lose])
