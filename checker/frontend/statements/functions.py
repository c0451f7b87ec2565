"""Compile functions, specialised for each concrete receiver class and combination of argument types."""

from __future__ import annotations

import ast
import inspect
import itertools
import typing
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from types import FunctionType, MappingProxyType

from ....models.language import Has, ModelError, Place
from ....models.language.decorators import is_quorum_predicate
from ....models.language.hints import signature_of, type_hints
from ....models.language.sources import function_of
from ... import ir
from ...ir.callgraph import direct_callees
from ...semantics.properties import interface
from ..aliasing.analysis import AliasAnalysis
from ..aliasing.origins import Origins
from ..checks.nesting import MAX_NESTING, nesting_depth, too_deep
from ..declarations.source import SourceIndex, name_place, place_of
from ..declarations.static import bound_names
from ..declarations.symbols import SymbolTable, find_method
from ..declarations.types import Annotations, Hint, origin_of
from ..erasure import erase
from ..errors import make_error, suggest_name
from ..expressions.dispatch import lower
from ..rewriting.desugar import desugar
from ..scope import CompilationAborted, CompilationUnit, LocalScope, Notes, Signature, WideningNeeded
from .assignments import widen_binding
from .dispatch import always_returns, lower_block
from .narrowing import reads_local

Key = tuple[FunctionType, ir.Type | None, tuple[ir.Type | None, ...]]


_MAX_WIDENINGS = 100


class FunctionCompiler:
    """On-demand function compiler that caches results and failures."""

    def __init__(self, symbols: SymbolTable, annotations: Annotations, sources: SourceIndex) -> None:
        self.symbols = symbols
        self.annotations = annotations
        self.sources = sources
        self.errors: list[ModelError] = []
        self.functions: dict[str, ir.Function] = {}
        self.origins = Origins()
        self.notes = Notes()
        self._entry_points: list[tuple[ir.Function, dict[str, Hint]]] = []
        self._names: dict[Key, str] = {}
        self._depths: dict[str, int] = {}
        self._taken: set[str] = set()
        self._failed: set[Key] = set()
        self._running: list[Key] = []
        self._generated: dict[ir.Function, str] = {}
        self._written: dict[str, frozenset[str]] = {}

    def hints(self, function: FunctionType, owner: type | None = None) -> dict[str, Hint]:
        """Return a function's annotations. An override inherits those that it omits."""
        name = function.__name__
        below = [vars(b).get(name) for b in reversed(owner.__mro__)] if owner else []
        hints: dict[str, Hint] = {}
        for definition in [*(f for f in below if isinstance(f, FunctionType)), function]:
            try:
                hints |= _annotations(definition)
            except NameError as error:
                raise self._not_defined(definition, str(error.name)) from error
        return hints

    def _not_defined(self, function: FunctionType, name: str) -> ModelError:
        """Return the error for an undefined name in an annotation."""
        file, definition = function.__code__.co_filename, self.sources.function(function)
        named = (a for a in ast.walk(definition.args) if isinstance(a, ast.arg) and a.annotation)
        candidates = [a for a in named if any(isinstance(n, ast.Name) and n.id == name for n in ast.walk(a))]
        place = place_of(file, candidates[0]) if candidates else name_place(file, definition)
        known = suggest_name(name, [defined for defined in function.__globals__ if not defined.startswith("_")])
        return make_error("unknown-name", place, name=name, near=known)

    def signature(self, function: FunctionType, is_method: bool) -> Signature:
        """Return a function's signature, without `self` if it is a method."""
        parameters = _parameters(function)
        if is_method and not parameters:
            raise self._missing_self_error(function)
        parameters = parameters[is_method:]
        hints = self.hints(function)
        names = tuple(p.name for p in parameters)
        types = tuple(self.parameter(hints.get(name), None) for name in names)
        defaults = {p.name: p.default for p in parameters if p.default is not inspect.Parameter.empty}
        positional = sum(p.kind is p.POSITIONAL_ONLY for p in parameters)
        return Signature(
            function.__name__, names, types, defaults, True, positional, function.__code__.co_kwonlyargcount
        )

    def _missing_self_error(self, function: FunctionType) -> ModelError:
        details = {
            "reason": "a method receives its process or protocol",
            "advice": f"write def {function.__name__}(self)",
        }
        place = name_place(function.__code__.co_filename, self.sources.function(function))
        return make_error("outside-subset", place, construct="a method without self", **details)

    def parameter(self, hint: Hint, given: ir.Type | None) -> ir.Type | None:
        """Return a parameter's annotated type, or the argument's type if that is more specific."""
        if required := has_interface(hint):
            if given is None or getattr(given, "members", True) or hasattr(self.symbols.protocol, "members"):
                return given  # an annotation does not select processes; only the checker's call of a property does
            return ir.ProtocolT(
                self.symbols.protocol, self.symbols.clusters_providing(interface(required))
            )  # see check_members
        annotated = None if hint is None else self.annotations.find(hint)
        if isinstance(annotated, ir.ProtocolT):
            return given if isinstance(given, ir.ProtocolT) else ir.ProtocolT(self.symbols.protocol)
        is_open = (
            annotated is None
            or isinstance(annotated, ir.ProcessT)
            or (given is not None and ir.derives(given, annotated))
        )
        if is_open or (isinstance(given, ir.DictT) and isinstance(annotated, ir.DictT)):
            return given
        return annotated

    def function(
        self, function: FunctionType, owner: ir.Type | None, arguments: tuple[ir.Type, ...], place: Place
    ) -> ir.Function:
        """Compile a function, or return the cached result.

        Raise `ModelError` on recursion, and `CompilationAborted` after recording an error in the function.
        """
        key = self._key(function, owner, arguments, place)
        if key in self._names and key not in self._running:
            return self.functions[self._names[key]]
        if key in self._failed:
            raise CompilationAborted
        if key in self._running:
            raise self._recursion_error(key, place)
        self._running.append(key)
        try:
            return self._compile(key)
        except ModelError as error:
            self.errors.append(error)
            raise CompilationAborted from error
        finally:
            self._running.pop()
            if key not in self._names:
                self._failed.add(key)

    def entry_point(
        self, function: FunctionType, owner: ir.Type | None, arguments: tuple[ir.Type, ...], place: Place
    ) -> ir.Function:
        """Compile a step or property, and keep it for `check_aliases`."""
        lowered = self.function(function, owner, arguments, place)
        cls = self.symbols.class_of(owner)[0] if isinstance(owner, ir.ProcessT | ir.ProtocolT) else None
        self._entry_points.append((lowered, self.hints(function, cls)))
        return lowered

    def check_aliases(self, assigns_items: bool) -> None:
        """Check how the entry points since the last call, and their helpers, share objects."""
        aliases = AliasAnalysis(self.functions, self.origins, self.symbols, assigns_items)
        for function, hints in self._entry_points:
            try:
                self.errors += aliases.check(function, hints)
            except RecursionError:
                self.errors.append(too_deep(function.place))
        self.errors += aliases.check_leftovers()
        self._entry_points.clear()

    def nested(
        self,
        scope: LocalScope,
        definition: ast.FunctionDef,
        parameters: tuple[ir.Variable, ...],
        closures: Mapping[str, ir.Type],
        returns: ir.Type | None,
    ) -> ir.Function:
        """Compile a function that is defined in the body of another, for one call."""
        names = {name: value for name, value in scope.unit.names.items() if name != "__class__"}
        name = f"{scope.unit.name}.{definition.name}"
        unit = replace(scope.unit, name=name, definition=definition, names=names, returns=returns, defined_in=None)
        facts = frozenset(
            f for f in scope.narrowed if not any(reads_local(f, bound) for bound in bound_names(definition))
        )
        return self.add_generated(self._compile_with_widening(unit, parameters, closures, facts).replaced(quorum=None))

    def add_generated(self, function: ir.Function) -> ir.Function:
        """Add a generated function to the program under a unique name."""
        if function not in self._generated:
            caller = self._running[-1][0] if self._running else self.symbols.protocol
            name = self._generated[function] = self._reserve_name(function.name, caller.__name__)
            self.functions[name] = function.replaced(name=name)
        return self.functions[self._generated[function]]

    def written_fields(self, *nodes: ir.Node) -> frozenset[str]:
        """Return the fields that these nodes or their callees may assign."""
        helpers = set(direct_callees(*nodes))
        for name in helpers - self._written.keys():
            self._written[name] = self.written_fields(self.functions[name])
        own = frozenset(node.name for node in ir.walk(*nodes) if isinstance(node, ir.ToField))
        return own.union(*(self._written[name] for name in helpers))

    def _recursion_error(self, key: Key, place: Place) -> ModelError:
        chain = [k[0].__name__ for k in self._running[self._running.index(key) + 1 :]]
        through = f" through {', '.join(chain)}" if chain else ""
        return make_error("recursion", place, function=key[0].__name__, through=through)

    def _key(self, function: FunctionType, owner: ir.Type | None, arguments: tuple[ir.Type, ...], place: Place) -> Key:
        signature = self.signature(function, owner is not None)
        hints = self.hints(function)
        types = [self.parameter(hints.get(n), a) for n, a in zip(signature.names, arguments, strict=False)]
        return (
            function,
            owner,
            tuple(None if t == named else t for t, named in zip(types, signature.types, strict=False)),
        )

    def _compile(self, key: Key) -> ir.Function:
        function, owner, extra = key
        definition = self.sources.function(function)
        depth = nesting_depth(definition, function.__code__.co_filename)
        defined_in = self._class_of(function, owner)
        unit = self._unit(key, definition, defined_in)
        unit = replace(unit, definition=desugar(LocalScope(unit, self, lower, lower_block)))
        parameters = self._parameters(unit, extra)
        lowered = self._compile_with_widening(unit, parameters)
        self._depths[lowered.name] = depth + max(
            (self._depths.get(name, 0) for name in direct_callees(lowered)), default=0
        )
        if self._depths[lowered.name] > MAX_NESTING:
            raise too_deep(lowered.place)
        self._names[key] = lowered.name
        self.functions[lowered.name] = lowered
        return lowered

    def _class_of(self, function: FunctionType, owner: ir.Type | None) -> type | None:
        if not isinstance(owner, ir.ProcessT | ir.ProtocolT):
            return None
        for base in self.symbols.class_of(owner)[0].__mro__:
            own = vars(base).get(function.__name__)
            if isinstance(own, FunctionType | property) and function_of(own) is function:
                return base
        return None

    def _unit(self, key: Key, definition: ast.FunctionDef, defined_in: type | None) -> CompilationUnit:
        function, owner, _ = key
        cls = self.symbols.class_of(owner)[0] if isinstance(owner, ir.ProcessT | ir.ProtocolT) else None
        hints = self.hints(function, cls)
        file = function.__code__.co_filename
        if "return" not in hints:
            example = f"def {function.__name__}(...) -> bool, or -> None"
            name = f"the result of {function.__name__}"
            raise make_error("missing-annotation", name_place(file, definition), name=name, example=example)
        annotated = self.annotations.find(hints["return"])
        result = None if isinstance(annotated, ir.ProcessT | ir.ProtocolT) else annotated
        names = {**function.__globals__, **inspect.getclosurevars(function).nonlocals}
        if receiver := getattr(function, "__self__", None):
            names[function.__code__.co_varnames[0]] = receiver
        return CompilationUnit(
            self._name(key, cls, defined_in), function, definition, file, owner, defined_in, names, result
        )

    def _name(self, key: Key, cls: type | None, defined_in: type | None) -> str:
        function, _, extra = key
        name = function.__name__ if cls is None else f"{cls.__name__}.{function.__name__}"
        overridden = cls is not None and vars(defined_in or cls).get(function.__name__) is not _lookup(
            cls, function.__name__
        )
        name += f"@{defined_in.__name__}" if overridden and defined_in else ""
        known = [str(t) for t in extra if t is not None and not isinstance(t, ir.ProtocolT)]
        name += f"[{', '.join(known)}]" if known else ""
        return self._reserve_name(name, function.__module__)

    def _reserve_name(self, name: str, module: str) -> str:
        """Reserve a unique name. Functions that are still being compiled count too."""
        longer = (f"{module}.{number}.{name}" for number in itertools.count(2))
        unused = next(n for n in itertools.chain((name, f"{module}.{name}"), longer) if n not in self._taken)
        self._taken.add(unused)
        return unused

    def _parameters(self, unit: CompilationUnit, extra: tuple[ir.Type | None, ...]) -> tuple[ir.Variable, ...]:
        cls = self.symbols.class_of(unit.owner)[0] if isinstance(unit.owner, ir.ProcessT | ir.ProtocolT) else None
        hints = self.hints(unit.function, cls)
        arguments = unit.definition.args
        if arguments.vararg or arguments.kwarg:
            place = name_place(unit.file, unit.definition)
            details = {"reason": "a function needs a fixed number of parameters", "advice": "list the parameters"}
            raise make_error("outside-subset", place, construct="*args or **kwargs", **details)
        is_bound = unit.owner is not None or hasattr(unit.function, "__self__")
        nodes = (arguments.posonlyargs + arguments.args + arguments.kwonlyargs)[is_bound:]
        known = [*extra, *[None] * (len(nodes) - len(extra))]
        return tuple(self._variable(unit, n, hints.get(n.arg), given) for n, given in zip(nodes, known, strict=True))

    def _variable(self, unit: CompilationUnit, node: ast.arg, hint: Hint, given: ir.Type | None) -> ir.Variable:
        place = place_of(unit.file, node)
        if hint is None and given is not None and _is_receiver(unit, node, given):
            return ir.Variable(place, node.arg, given)
        if hint is None:
            raise make_error("missing-annotation", place, name=node.arg, example=f"{node.arg}: bool")
        type_ = self.parameter(hint, given or (ir.ProtocolT(self.symbols.protocol) if has_interface(hint) else None))
        return ir.Variable(place, node.arg, type_ or self.annotations.of(hint, place))

    def _compile_with_widening(
        self,
        unit: CompilationUnit,
        parameters: tuple[ir.Variable, ...],
        closures: Mapping[str, ir.Type] = MappingProxyType({}),
        facts: frozenset[str] = frozenset(),
    ) -> ir.Function:
        widened: Mapping[str, ir.Type] = {}
        own = {} if unit.owner is None else {unit.function.__code__.co_varnames[0]: unit.owner}
        for _ in range(_MAX_WIDENINGS):
            names = {**own, **closures, **{p.name: p.type for p in parameters}}
            try:
                return self._body(LocalScope(unit, self, lower, lower_block, names, facts, widened), parameters)
            except WideningNeeded as wider:
                widened, name = {**widened, wider.name: wider.type}, wider.name
        details = {"left": f"the values of {name}", "right": "the collections that contain them"}
        raise make_error("no-common-type", name_place(unit.file, unit.definition), **details)

    def _body(self, start: LocalScope, declared: tuple[ir.Variable, ...]) -> ir.Function:
        scope, unit = replace(start.inner(), returned=[]), start.unit
        bindings = [widen_binding(scope, parameter) for parameter in declared]
        parameters = tuple(parameter for parameter, _ in bindings)
        body = tuple(s for _, conversions in bindings for s in conversions) + lower_block(scope, unit.definition.body)
        if scope.failures:
            self.errors += [failure for failure in scope.failures if isinstance(failure, ModelError)]
            raise CompilationAborted
        result = unit.returns or ir.join_all(scope.returned or [ir.NoneT()]) or ir.unite(*scope.returned)
        if result is None:
            details = {"left": ir.describe(scope.returned[0]), "right": ir.describe(scope.returned[-1])}
            raise make_error("no-common-type", name_place(unit.file, unit.definition), **details)
        if unit.returns is None and not ir.owner_classes(result) and len(set(map(ir.plain, scope.returned))) > 1:
            return self._body(
                replace(start, unit=replace(unit, returns=result)), declared
            )  # converts each returned value
        if not isinstance(result, ir.NoneT | ir.OptionalT) and not always_returns(body):
            raise make_error("no-value", name_place(unit.file, unit.definition), function=unit.definition.name)
        place = name_place(unit.file, unit.definition)
        function = ir.Function(place, unit.name, unit.owner, parameters, result, body, self._quorum(unit))
        if self.notes.has_class_arguments or any(name == unit.name for name, _ in self.notes.lost_writes):
            return ir.map_children(function, lambda child: erase(child, self.origins))
        return function

    def _quorum(self, unit: CompilationUnit) -> FunctionType | None:
        """Return the function if it, or a method that it overrides, is decorated with `@quorum`."""
        same: list[object] = [unit.function]
        if unit.defined_in is not None and isinstance(unit.owner, ir.ProcessT | ir.ProtocolT):
            order = self.symbols.class_of(unit.owner)[0].__mro__
            same = [vars(base).get(unit.function.__name__) for base in order[order.index(unit.defined_in) :]]
        return unit.function if any(map(is_quorum_predicate, same)) else None


def forget_signatures() -> None:
    """Drop the cached signatures, since a default or a name in an annotation may have another value by now."""
    _parameters.cache_clear()
    _annotations.cache_clear()


@cache
def _parameters(function: FunctionType) -> tuple[inspect.Parameter, ...]:
    return tuple(signature_of(function, follow_wrapped=False).parameters.values())


@cache
def _annotations(function: FunctionType) -> dict[str, Hint]:
    """Return the evaluated annotations. They are cached because every call site needs them."""
    return type_hints(function, include_extras=True)


def _is_receiver(unit: CompilationUnit, node: ast.arg, given: ir.Type) -> bool:
    """Return whether a parameter is the `self` of a method of a record or enum."""
    first = next(iter((*unit.definition.args.posonlyargs, *unit.definition.args.args)), None)
    method = find_method(given.cls, unit.function.__name__) if isinstance(given, ir.RecordT | ir.EnumT) else None
    return node is first and method is not None and method[0] is unit.function


def _lookup(cls: type, name: str) -> object:
    return next((vars(base)[name] for base in cls.__mro__ if name in vars(base)), None)


def has_interface(hint: Hint) -> type | None:
    """Return `I` for the annotation `Has[I]` or an interface that extends it, otherwise None."""
    if origin_of(hint) is Has:
        return _class(typing.get_args(hint)[0])
    if getattr(hint, "_is_protocol", False):
        for base in getattr(hint, "__orig_bases__", ()):
            if typing.get_origin(base) is Has:
                return _class(typing.get_args(base)[0])
    return None


def _class(found: object) -> type | None:
    return found if isinstance(found, type) else None
