"""Detect dead code, such as a misspelt override, an undecorated handler or a process class in no cluster."""

from __future__ import annotations

import ast
import difflib
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, is_dataclass
from functools import cached_property, lru_cache
from itertools import combinations
from types import FunctionType

from ....models.language import ModelError, Process, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.decorators import CostRole, find_cost_method, method_role
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.errors import place_of
from ....models.language.excess import excess_of
from ....models.language.fields import FieldDeclaration, ParameterDescriptor
from ....models.language.hints import own_attributes
from ....models.language.memo import once_per_check, unchanging_models
from ....models.language.needs import needs_of
from ....models.language.origins import Origin, origin_of, origin_of_module
from ....models.language.proofs import is_saved, source_of_members
from ....models.language.protocol import cluster_classes, source_class
from ....models.language.recovery import recovery_functions
from ....models.language.sources import MAX_CACHED_FILES, function_of, walk_ast_statements
from ... import ir
from ...semantics.properties import interface
from ...semantics.roles import require_roles
from ..declarations.source import SourceIndex, nodes_of
from ..declarations.symbols import find_method
from ..errors import ModelErrors
from .replaced import find_replacements

_ROOTS = (Process, Protocol)
_DECORATOR_ADVICE = {
    Process: "a step with @action, @receive or @restart",
    Protocol: "a property with @invariant, a step with @action or @history",
}
_EXPORT_ADVICE = "(or list it in __all__ if other modules use it)"
_TYPO_SIMILARITY = 0.8
"""The minimum similarity at which a name counts as a misspelling of another."""


@once_per_check
@unchanging_models()
def check_unused(program: ir.Program) -> tuple[Diagnostic, ...]:
    """Return warnings for unused process classes and methods that may be used elsewhere.

    Raises:
        ModelError: If an unused definition was clearly meant to change the model.
    """
    require_roles(program.cls)  # its error says more about such a method
    search = _UnusedFinder(program)
    unused = [*search.classes(), *search.misplaced(), *search.replaced(), *search.hidden(), *search.attributes()]
    errors = [definition.to_error() for definition in unused if definition.is_error]
    if errors:
        raise ModelErrors(errors)
    return tuple(
        Diagnostic(definition.warning, Code.UNUSED_DEFINITION, definition.name, definition.place)
        for definition in unused
        if definition.warning
    )


@dataclass(frozen=True)
class _UnusedDefinition:
    """An unused definition, with its diagnostic and severity."""

    name: str
    place: ir.Place
    what: str
    advice: str
    is_error: bool
    warning: str = ""

    def to_error(self) -> ModelError:
        because = "the check would run without your change"
        return ModelError("not-in-the-model", self.what, place=self.place, because=because, instead=self.advice)


class _UnusedFinder:
    """A search of the modules that define a protocol, its processes and their base classes.

    Bundled modules are skipped. A base class in a separate module may have helpers for other subclasses.
    """

    def __init__(self, program: ir.Program) -> None:
        self._program = program
        self._sources = SourceIndex()
        processes = [cls for process in program.processes for cls in process.type.classes]
        self._classes: list[type] = [program.cls, *processes]
        self._written = source_class(program.cls)
        self._own = {base.__module__ for base in program.cls.__mro__ if issubclass(base, self._written)}
        extended = {base.__module__ for cls in self._classes for base in cls.__mro__ if issubclass(base, _ROOTS)}
        self._modules = {name for name in extended if origin_of_module(name) not in Origin.MODELS}
        self._modules.add(program.cls.__module__)

    def classes(self) -> Iterator[_UnusedDefinition]:
        """Yield process classes that no protocol of the module uses, directly or as a base class.

        Decorated classes, such as mutants, count as used. So do those that `__init_subclass__` may add to a subclass.
        """
        module = self._written.__module__
        classes = [v for v in vars(sys.modules[module]).values() if isinstance(v, type) and v.__module__ == module]
        used = {base for process in self._program.processes for cls in process.type.classes for base in cls.__mro__}
        for protocol in classes:
            if not issubclass(protocol, Protocol):
                continue
            with suppress(ModelError, NameError):  # another model of the file may be unfinished
                used.update(base for process in cluster_classes(protocol).values() for base in process.__mro__)
        used.update([hooked for base in used for hooked in _classes_in_subclass_hook(base)])
        for cls in classes:
            if issubclass(cls, Process) and cls not in used and not self._sources.cls(cls).decorator_list:
                yield self._without_cluster(cls)
        yield from (self._without_cluster(imported) for imported in self._imported() if imported not in used)

    def misplaced(self) -> Iterator[_UnusedDefinition]:
        """Yield the steps and properties of the model's module that stand outside a class, or in a record."""
        module = self._written.__module__
        for name, value in vars(sys.modules[module]).items():
            if getattr(value, "__module__", None) != module:
                continue
            if isinstance(value, FunctionType) and not self._is_mentioned(self._written, name):
                functions = [value]
            elif isinstance(value, type) and is_dataclass(value):
                functions = [member for member in vars(value).values() if isinstance(member, FunctionType)]
            else:
                continue
            for function in functions:
                if (method_role(function) or needs_of(function)) and (place := place_of(function)):
                    what = f"{function.__qualname__} belongs to no protocol or process"
                    advice = f"move it into one of those classes {_EXPORT_ADVICE}"
                    yield _UnusedDefinition(function.__qualname__, place, what, advice, is_error=True)

    def replaced(self) -> Iterator[_UnusedDefinition]:
        """Yield the user's functions and classes that a later import has replaced."""
        user_classes = (base for cls in self._classes for base in cls.__mro__ if issubclass(base, _ROOTS))
        modules = [sys.modules[base.__module__] for base in user_classes if origin_of(base) is Origin.USER]
        for replacement in find_replacements(modules, self._sources, self._is_reached):
            what = f"the import on line {replacement.line} replaces {replacement.name}"
            advice = "put that import first, or rename one of the two"
            yield _UnusedDefinition(replacement.name, replacement.place, what, advice, is_error=True)

    def hidden(self) -> Iterator[_UnusedDefinition]:
        """Yield the user's methods that a base class for recorded clients hides, because it comes first."""
        for cls in self._classes:
            for earlier, later in combinations(cls.__mro__, 2):
                if origin_of(earlier) is not Origin.INVARIANT or origin_of(later) is not Origin.USER:
                    continue
                for name, method in own_attributes(later).items():
                    is_first = name in vars(earlier) and getattr(cls, name) is vars(earlier)[name]
                    if is_first and isinstance(method, FunctionType) and (place := place_of(method)):
                        what = f"{cls.__name__} gets {name} from quorate, and not from {later.__name__}"
                        advice = f"rename it, or put {later.__name__} first among the bases"
                        yield _UnusedDefinition(name, place, what, advice, is_error=True)

    def _imported(self) -> Iterator[type[Process]]:
        """Yield the non-bundled process classes that the module imports but never refers to."""
        tree = self._sources.tree(self._sources.file(self._written))
        imports = (node for node in walk_ast_statements(tree) if isinstance(node, ast.ImportFrom))
        for name in (alias.asname or alias.name for node in imports for alias in node.names):
            imported = vars(sys.modules[self._written.__module__]).get(name)
            if (
                isinstance(imported, type)
                and issubclass(imported, Process)
                and origin_of(imported) not in Origin.MODELS
                and not self._is_mentioned(self._written, name)
            ):
                yield imported

    def _without_cluster(self, cls: type[Process]) -> _UnusedDefinition:
        what = f"{cls.__name__} is in no cluster"
        clusters = [c.name for c in self._program.clusters if issubclass(cls, c.process.classes)]
        advice = f"add it to one: {(*clusters, 'servers')[0]}: Cluster[{cls.__name__}] = cluster(3) {_EXPORT_ADVICE}"
        is_error = not self._is_mentioned(self._written, cls.__name__)
        return _UnusedDefinition(
            cls.__name__, self._sources.class_place(cls), what, advice, is_error, f"{what}, so its code never runs"
        )

    def attributes(self) -> Iterator[_UnusedDefinition]:
        """Yield unused methods, fields and settings."""
        seen = dict.fromkeys((base, name) for cls in self._classes for base, name in self._declared(cls))
        for cls, name in seen:
            if not self._is_used(cls, name):
                yield self._diagnose(cls, name)

    def _declared(self, cls: type) -> Iterator[tuple[type, str]]:
        """Yield the defining class and name of each attribute from the searched modules, unless it is overridden."""
        names = dict.fromkeys(name for base in cls.__mro__ for name in vars(base) if not name.startswith("__"))
        for name in names:
            definer = next(base for base in cls.__mro__ if name in vars(base))
            # Saved lemmas are a cache. The helpers of those that a change has made stale are no slip of the user's.
            if definer.__module__ in self._modules and not is_saved(source_of_members(definer)):
                yield definer, name

    def _is_used(self, cls: type, name: str) -> bool:
        if any(name == excess for _, excess in excess_of(self._program.cls).parameters):
            return True
        method = find_method(cls, name)
        cost_helpers = find_cost_method(cls, CostRole.DECISION), find_cost_method(cls, CostRole.ANSWER)
        if name in cost_helpers or name in self._used_in_recovery:
            return True
        if method is not None and method[1] is cls:
            return self._is_called(method[0]) or self._used_by_overridden(cls, name)
        if isinstance(vars(cls)[name], FieldDeclaration | ParameterDescriptor):
            return _is_in_a_base(cls, name) or self._is_mentioned(cls, name) or name in self._fields
        return _is_in_a_base(cls, name) or name.startswith("_")

    def _used_by_overridden(self, cls: type, name: str) -> bool:
        """Return whether a helper is used by a method that a subclass overrides."""
        for below in self._classes:
            if not issubclass(below, cls):
                continue
            for other in dict.fromkeys(attribute for base in cls.__mro__ for attribute in own_attributes(base)):
                inherited, now = find_method(cls, other), find_method(below, other)
                if inherited and now and now[1] not in cls.__mro__ and self._refers_to(inherited[0], name):
                    return True
        return False

    def _refers_to(self, function: FunctionType, name: str) -> bool:
        nodes = nodes_of(self._sources.function(function))
        return any(isinstance(node, ast.Attribute) and node.attr == name for node in nodes)

    def _is_reached(self, function: FunctionType) -> bool:
        return function.__name__ in self._used_in_recovery or self._is_called(function)

    def _is_called(self, function: FunctionType) -> bool:
        try:
            return (function.__code__.co_filename, self._sources.function(function).lineno) in self._called
        except ModelError:
            return True  # Without source, as for a lambda, assume that it is called.

    def _diagnose(self, cls: type, name: str) -> _UnusedDefinition:
        is_method = find_method(cls, name) is not None
        known = [attribute for base in cls.__mro__[1:] for attribute in vars(base) if not attribute.startswith("_")]
        meant = difflib.get_close_matches(name, known, n=1, cutoff=_TYPO_SIMILARITY)
        changes = self._is_candidate(cls) and (
            is_method or isinstance(vars(cls)[name], FieldDeclaration | ParameterDescriptor)
        )
        elsewhere = _is_in_a_base(cls, name) or name in self._interface_members or self._is_mentioned(cls, name)
        what = f"{cls.__name__}.{name} overrides nothing, and nothing in the model uses it"
        advice = f"did you mean {meant[0]}?" if meant else _default_advice(cls)
        warns = is_method and cls.__module__ in self._own
        warning = f"{cls.__name__}.{name} is never called: {advice}" if warns else ""
        is_error = (changes or any(self._may_be_typo(cls, name, similar) for similar in meant)) and not elsewhere
        return _UnusedDefinition(
            f"{cls.__name__}.{name}",
            self._sources.attribute(cls, name),
            what,
            f"{advice} {_EXPORT_ADVICE}",
            is_error,
            warning,
        )

    def _is_candidate(self, cls: type) -> bool:
        """Return whether a class is a candidate change itself, as opposed to a base that several of them share."""
        changed = any(issubclass(base, _ROOTS) and base not in _ROOTS for base in cls.__mro__[1:])
        return changed and cls.__module__ in {own.__module__ for own in self._classes}

    def _may_be_typo(self, cls: type, name: str, meant: str) -> bool:
        """Return whether `name` may be a misspelling of `meant`. A cluster of unrelated processes is not."""
        clusters = {cluster.name: cluster.process.classes for cluster in self._program.clusters}
        return name not in clusters or issubclass(clusters[name][0], clusters.get(meant, ()))

    @cached_property
    def _used_in_recovery(self) -> set[str]:
        """The names that recovery goals and retransmissions can reach. These run in Python and are not compiled."""
        return {function.__name__ for function in recovery_functions(self._classes)}

    @cached_property
    def _called(self) -> set[tuple[str, int]]:
        return {(function.place.file, function.place.line) for function in self._program.functions.values()}

    @cached_property
    def _fields(self) -> set[str]:
        nodes = ir.walk(*self._program.functions.values())
        return {node.name for node in nodes if isinstance(node, ir.ReadField | ir.ToField | ir.Parameter)}

    @cached_property
    def _interface_members(self) -> set[str]:
        """The members of structural interfaces. A class may define them for a property that is not listed now."""
        own = tuple(self._own)
        names = [
            name for name in list(sys.modules) if name.startswith(own) or origin_of_module(name) is Origin.INVARIANT
        ]
        modules = [sys.modules[name] for name in names]
        return {name for module in modules for value in vars(module).values() for name in _members(value)}

    def _is_mentioned(self, cls: type, name: str) -> bool:
        """Return whether the module of `cls` refers to the name, in code or in a string."""
        references = _references_in(self._sources.tree(self._sources.file(cls)))
        return name in references or any(
            name in names_in(text) for text in references if isinstance(text, str) and name in text
        )


def _classes_in_subclass_hook(cls: type) -> list[type]:
    """Return the global classes that the `__init_subclass__` of this very class refers to."""
    hook = function_of(vars(cls).get("__init_subclass__"))
    if hook is None:
        return []
    values = (hook.__globals__.get(name) for name in hook.__code__.co_names)
    return [value for value in values if isinstance(value, type)]


def _default_advice(cls: type) -> str:
    marks = _DECORATOR_ADVICE[Process if issubclass(cls, Process) else Protocol]
    return f"override an existing method, decorate {marks}, or remove it"


def _members(value: object) -> tuple[str, ...]:
    return interface(value) if isinstance(value, type) and getattr(value, "_is_protocol", False) else ()


def _is_in_a_base(cls: type, name: str) -> bool:
    return any(name in vars(base) for base in cls.__mro__[1:])


@lru_cache(MAX_CACHED_FILES)
def _references_in(tree: ast.Module) -> frozenset[object]:
    return frozenset(word for node in ast.walk(tree) for word in _referenced_names(node))


def _referenced_names(node: ast.AST) -> Iterable[object]:
    match node:
        case ast.Name(id=name, ctx=ast.Load()) | ast.Attribute(attr=name):
            return (name,)
        case ast.Constant(value=value):
            return (value,)
    return ()
