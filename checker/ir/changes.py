"""The code that a candidate change adds to the protocol that it extends."""

from __future__ import annotations

from types import FunctionType

from ...models.language import Protocol
from ...models.language.hints import own_attributes
from ...models.language.protocol import cluster_classes, source_class, substituted_processes
from ..semantics.lineage import baselines, is_bundled_class, patched_methods
from .callgraph import reachable_functions
from .program import Function, Program


def unchanged_protocols(model: type[Protocol]) -> list[type[Protocol]]:
    """Return the protocols that a model changes. Unlike `baselines`, this counts a bundled mutant as a change."""
    return baselines(model) or ([source_class(model)] if substituted_processes(model) else [])


def changed_classes(model: type[Protocol]) -> list[type]:
    """Return the protocol and process classes that make up a candidate change."""
    bases = unchanged_protocols(model)
    original = {cls for base in bases for owner in (base, *cluster_classes(base).values()) for cls in owner.__mro__}
    every = dict.fromkeys(cls for owner in (model, *cluster_classes(model).values()) for cls in owner.__mro__)
    own = (cls for cls in every if not is_bundled_class(cls) or cls in substituted_processes(model))
    return [cls for cls in own if bases and cls not in original]


def changed_functions(program: Program) -> list[Function]:
    """Return the methods of a candidate change that steps run, and the functions in its files that those call."""
    methods = [member for cls in changed_classes(program.cls) for member in own_attributes(cls).values()]
    methods += patched_methods(program.cls)
    codes = [method.__code__ for method in methods if isinstance(method, FunctionType)]
    if not codes:
        return []
    lines = {
        (code.co_filename, line)
        for code in codes
        for line in range(code.co_firstlineno, max(line or 0 for *_, line in code.co_lines()) + 1)
    }
    own = [
        function
        for function in reachable_functions(program, *program.steps)
        if (function.place.file, function.place.line) in lines
    ]
    names, files = {function.name for function in own}, {file for file, _ in lines}
    callees = reachable_functions(program, *(function.name for function in own))
    return [
        callee for callee in callees if callee.name in names or (callee.owner is None and callee.place.file in files)
    ]
