"""List the edits of a model, and make one of them in memory. No file is written."""

from __future__ import annotations

import ast
import linecache
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from types import FunctionType

from ....models.language import Crash, ModelError, Place, Process, Protocol
from ....models.language.class_source import find_assignment
from ....models.language.fields import FieldDeclaration, StorageClass
from ....models.language.hints import own_attributes
from ....models.language.loops import forget_loops
from ....models.language.origins import is_bundled
from ....models.language.protocol import cluster_classes, source_class, substituted_processes
from ....models.language.rewriting import rewrite
from ....models.language.sources import function_of
from ... import ir
from ...core.results.coverage import Parameters
from ...core.results.fault_model import is_allowed
from ...frontend.compile import lower_protocol
from ...frontend.declarations.source import SourceIndex
from ...ir.callgraph import direct_callees, reachable_functions
from ...ir.changes import changed_classes, unchanged_protocols
from .mistakes import EditKind, Mistake, MistakeFinder, fix_results, substitute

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
    """Whether it can matter only after a crash, which the check does not have for this process."""
    ways: Sequence[Callable[[], None]] = field(default=(), compare=False, repr=False)
    """Each changes the loaded model for good, so only a worker may call it. The first that compiles is the edit."""
    mistake: Mistake | None = field(default=None, compare=False, repr=False)
    """The change to the syntax tree, unless the edit is that of a field."""


def list_edits(program: ir.Program, bounds: Parameters | None = None) -> list[Edit]:
    """Return the edits of a candidate change or, if there is none, of the whole model, in source order.

    `bounds` have the budgets of faults that the check reaches, unless it is free to raise them all.
    """
    model = program.cls
    everything = _classes_of(model)
    if substituted_processes(model):
        original = _classes_of(source_class(model))
        edits = _edits_of(program, [cls for cls in everything if cls not in original], bounds)
    else:  # a subclass of a bundled protocol may change only its properties
        edits = _edits_of(program, changed_classes(model), bounds) or _edits_of(program, everything, bounds)
    return sorted(edits, key=lambda edit: (edit.place.file, edit.place.line, edit.place.column))


def _classes_of(model: type[Protocol]) -> list[type]:
    classes = dict.fromkeys(cls for owner in (model, *cluster_classes(model).values()) for cls in owner.__mro__)
    return [cls for cls in classes if cls not in (*Process.__mro__, *Protocol.__mro__)]


def _edits_of(program: ir.Program, classes: Sequence[type], bounds: Parameters | None) -> list[Edit]:
    if not classes:
        return []
    steps = [name for name in program.steps if name not in program.initial]
    running = list(reachable_functions(program, *steps))
    definitions = _compiled_functions(program.cls)
    edited = _select_functions(program, classes, running, definitions)
    called_elsewhere = {name for caller in running if caller.name not in edited for name in direct_callees(caller)}
    edits = list(_lose_fields(program, classes, bounds))
    for function, definition in definitions.items():
        file = function.__code__.co_filename
        compiled = [
            variant for variant in running if variant.name in edited and _line_of(variant) == (file, definition.lineno)
        ]
        if not compiled:
            continue
        processes = [
            cls for variant in compiled if isinstance(variant.owner, ir.ProcessT) for cls in variant.owner.classes
        ]
        finder = MistakeFinder(_ghosts(program), _named_classes(program, function), _counts(running, file))
        mistakes = [mistake for statement in definition.body for mistake in finder.find(statement)]
        # A test is edited where it decides something. If that is not in the edited code, its result is.
        if any(variant.name in called_elsewhere and isinstance(variant.returns, ir.Bool) for variant in compiled):
            mistakes += fix_results(definition)
        for mistake in mistakes:
            edit = _edit(function, definition, mistake)
            is_harmless = _is_marked(file, _lines_that_excuse(mistake, mistakes, definition))
            lacks_fault = mistake.kind is EditKind.SYNC and not _may_crash(program, processes, bounds)
            edits.append(replace(edit, is_harmless=is_harmless, lacks_fault=lacks_fault))
    return edits


def _compiled_functions(model: type[Protocol]) -> dict[FunctionType, ast.FunctionDef]:
    """Return the Python functions that the compiler reads for a model, however they are named or imported."""
    _, compiler = lower_protocol(model)
    return compiler.sources.definitions


def _line_of(function: ir.Function) -> tuple[str, int]:
    return function.place.file, function.place.line


def _select_functions(
    program: ir.Program,
    classes: Sequence[type],
    running: Sequence[ir.Function],
    definitions: Mapping[FunctionType, ast.FunctionDef],
) -> set[str]:
    """Return the names of the running functions that are methods of these classes, or helpers that they bring."""
    if set(classes) >= set(_classes_of(program.cls)):
        return {function.name for function in running}
    inherited = {method for cls in _classes_of(program.cls) if cls not in classes for method in _methods_of(cls)}
    for base in unchanged_protocols(program.cls):
        with suppress(ModelError):  # a base may be too incomplete to compile
            inherited.update(_compiled_functions(base))
    own = {method for cls in classes for method in _methods_of(cls)}
    lines = {
        (function.__code__.co_filename, definition.lineno)
        for function, definition in definitions.items()
        if function in own or not (function in inherited or is_bundled(function))
    }
    return {function.name for function in running if _line_of(function) in lines}


def _methods_of(cls: type) -> Iterator[FunctionType]:
    return filter(None, map(function_of, own_attributes(cls).values()))


def _ghosts(program: ir.Program) -> set[str]:
    fields = [*program.shared, *(field for process in program.processes for field in process.fields)]
    return {field.name for field in fields} - {
        field.name for field in fields if field.keeping is not StorageClass.GHOST
    }


def _named_classes(program: ir.Program, function: FunctionType) -> list[str]:
    bases = {base for cls in cluster_classes(program.cls).values() for base in cls.__mro__ if base is not Process}
    classes = {name: cls for name, cls in function.__globals__.items() if isinstance(cls, type)}
    return [name for name, cls in classes.items() if cls in bases and issubclass(cls, Process)]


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


def _may_crash(program: ir.Program, processes: Sequence[type], bounds: Parameters | None) -> bool:
    for fault in program.faults:
        if not isinstance(fault, Crash):
            continue
        has_budget = bounds is None or is_allowed(fault, bounds)
        if has_budget and any(issubclass(cls, fault.of) for cls in processes or [fault.of]):
            return True
    return False


def _edit(function: FunctionType, definition: ast.FunctionDef, mistake: Mistake) -> Edit:
    node = mistake.node
    ways = [partial(_rewrite, function, definition, node, replacement) for replacement in mistake.replacements]
    place = Place(function.__code__.co_filename, node.lineno, node.col_offset + 1)
    return Edit(mistake.kind, place, mistake.description, ways=ways, mistake=mistake)


def _lines_of(node: ast.expr | ast.stmt) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)


def _lines_that_excuse(mistake: Mistake, mistakes: Sequence[Mistake], definition: ast.FunctionDef) -> set[int]:
    """Return the lines of the edited code, and those of its statement's head that have no other edited code."""
    statements = [node for node in ast.walk(definition) if isinstance(node, ast.stmt)]
    # The walk is breadth-first, so the last statement that has the node is the innermost.
    statement = [node for node in statements if mistake.node in ast.walk(node)][-1]
    head = set(_lines_of(statement))
    inner = [node.lineno for node in ast.walk(statement) if isinstance(node, ast.stmt) and node is not statement]
    if inner:
        head = {line for line in head if line < min(inner)}
    for other in mistakes:
        head.difference_update(_lines_of(other.node))
    return head.union(_lines_of(mistake.node))


def _is_marked(file: str, lines: Iterable[int]) -> bool:
    """Return whether code on one of these lines has the mark after it."""
    linecache.checkcache(file)
    texts = [linecache.getline(file, line).strip() for line in lines]
    return any(HARMLESS.search(text) and not text.startswith("#") for text in texts)


def _rewrite(function: FunctionType, original: ast.FunctionDef, old: ast.expr | ast.stmt, new: ast.AST) -> None:
    def edit(definition: ast.FunctionDef) -> bool:
        definition.body = original.body
        substitute(definition, old, new)
        return True

    rewrite(function, edit)
    forget_loops(function)


def _lose_fields(program: ir.Program, classes: Sequence[type], bounds: Parameters | None) -> Iterator[Edit]:
    """Yield an edit for each durable field that one of these classes declares."""
    processes = list(cluster_classes(program.cls).values())
    for cls in classes:
        for name, declared in own_attributes(cls).items():
            if not isinstance(declared, FieldDeclaration) or declared.keeping is not StorageClass.DURABLE:
                continue
            owners = [process for process in processes if getattr(process, name, None) is declared]
            if not owners:
                continue
            place, lines = _locate_field(cls, name, program.place)
            lose = partial(setattr, cls, name, replace(declared, keeping=StorageClass.VOLATILE))
            is_harmless, lacks_fault = _is_marked(place.file, lines), not _may_crash(program, owners, bounds)
            yield Edit(EditKind.DURABLE, place, f"`{name}` is lost in a crash", is_harmless, lacks_fault, [lose])


def _locate_field(cls: type, name: str, default: Place) -> tuple[Place, Iterable[int]]:
    """Return the place of a declaration and its lines. A generated one has the place of its class, and no lines."""
    sources = SourceIndex()
    try:
        file, definition = sources.file(cls), sources.cls(cls)
    except ModelError:
        return default, ()
    assignment = find_assignment(definition, name)
    if assignment is None:
        return Place(file, definition.lineno), ()
    return Place(file, assignment.lineno), _lines_of(assignment)
