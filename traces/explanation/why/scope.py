"""Source lookup and name scopes for re-evaluating model code."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from types import CodeType, FrameType, FunctionType, GeneratorType, GenericAlias
from typing import Any

from ....models.language import Process
from ....models.language.excuses import ExcusingModel
from ....models.language.explanations import PLACEHOLDER, explanations_of
from ....models.language.parsing import synthetic_tree
from ....models.language.sources import FunctionNode, find_nodes, parse_source, read_source
from ...display.declared_values import item_hint, member_hint, show_declared
from ...display.model_values import format_source_path, order_values, printable
from .assignments import list_assignments, list_bound_names, list_read_names

ZIP_INDEX = "zip_index"
"""The name by which an `@explanation` knows the position in a `zip`."""


class Unexplained(Exception):
    """The source is unavailable or uses an unsupported construct."""


def if_explicable() -> ExcusingModel:
    """Return a context for a part of an explanation that can be left out."""
    return ExcusingModel("explaining the model's code", Unexplained)


@dataclass(frozen=True)
class SourceText:
    """A source file's path and content."""

    file: str
    text: str

    @property
    def tree(self) -> ast.Module:
        """The syntax tree of the file."""
        return synthetic_tree(self.file) or parse_source(self.text, self.file)

    def segment(self, node: ast.AST) -> str:
        """Return a node's source on one line."""
        first, last = (getattr(node, name, 0) for name in ("lineno", "end_lineno"))
        if not first or first != last:
            return " ".join(ast.unparse(node).split())
        # ast.get_source_segment rescans the whole file on every call.
        line = _lines(self.text)[first - 1].encode()
        return line[getattr(node, "col_offset", 0) : getattr(node, "end_col_offset", None)].decode()

    def nodes(self) -> Iterator[ast.AST]:
        """Iterate over all nodes of the file."""
        return iter(_list_nodes(self.tree))


def load_source_text(code: CodeType) -> SourceText:
    """Return the source file of a code object. Raises: `Unexplained` if it is unreadable."""
    try:
        return SourceText(code.co_filename, read_source(code.co_filename))
    except (OSError, SyntaxError, ValueError) as error:
        raise Unexplained(code.co_filename) from error


@lru_cache(maxsize=16)
def _list_nodes(tree: ast.Module) -> tuple[ast.AST, ...]:
    return tuple(ast.walk(tree))


@lru_cache(maxsize=16)
def _lines(text: str) -> list[str]:
    return text.split("\n")


def find_function_node(code: CodeType, source: SourceText) -> FunctionNode:
    """Return the AST node that a code object was compiled from."""
    nodes = find_nodes(code, source.tree)
    if not nodes:
        raise Unexplained(code.co_name)
    return nodes[0]


@dataclass(frozen=True)
class Definition:
    """An expression that ran earlier, such as the value of a local name, and a way to get the scope in which it ran."""

    node: ast.expr
    find_scope: Callable[[], EvaluationScope]

    @cached_property
    def scope(self) -> EvaluationScope:
        """The names and the state as they were then. Raises: `Unexplained` if they are lost."""
        return self.find_scope()


@dataclass(frozen=True)
class EvaluationScope:
    """The names visible to an expression.

    Attributes:
        quantified: Variables bound by a quantifier or loop.
        filters: Conditions of the enclosing comprehensions.
        definitions: Expressions assigned to local names.
        tests: Branches taken so far.
        sentences: The templates of the function's `@explanation`.
        read_state: Returns a copy of the fields that the code may change.
    """

    source: SourceText
    names: dict[str, Any]
    quantified: Mapping[str, Any] = field(default_factory=dict)
    filters: tuple[ast.expr, ...] = ()
    definitions: dict[str, Definition] = field(default_factory=dict)
    tests: tuple[tuple[Definition, bool], ...] = ()
    sentences: tuple[str, ...] = ()
    read_state: Callable[[], object] = tuple

    def describe(self) -> str:
        """Fill in the first sentence that can be evaluated here. Return an empty string if there is none."""
        for sentence in self.sentences:
            with if_explicable():  # a sentence for another way to fail uses other variables
                return printable(PLACEHOLDER.sub(lambda part: self._fill_in(part[1].strip()), sentence))
        return ""

    def _fill_in(self, text: str) -> str:
        return self.show(ast.parse(text, mode="eval").body)

    def show(self, node: ast.expr, default_hint: Any = None) -> str:
        """Evaluate an expression and format its value. `default_hint` is its type if the source does not tell."""
        return show_declared(self.value(node), self.find_hint(node) or default_hint)

    def find_hint(self, node: ast.expr) -> Any:
        """Return the declared type of an expression, or None."""
        match node:
            case ast.Tuple(elts=items) if not any(isinstance(item, ast.Starred) for item in items):
                return GenericAlias(tuple, tuple(map(self.find_hint, items)))
            case ast.Attribute(value=owner, attr=name):
                return member_hint(type(self.value(owner)), name)
            case ast.Subscript(value=container, slice=ast.Slice()):
                return self.find_hint(container)
            case ast.Subscript(value=container, slice=key):
                return item_hint(self.find_hint(container), self.value(key))
            case ast.Call(func=ast.Name() | ast.Attribute() as function):
                return member_hint(self.value(function), "return")
            case ast.Name(id=name) if name in self.definitions:
                with if_explicable():
                    return self.definitions[name].scope.find_hint(self.definitions[name].node)
        return None

    def value(self, node: ast.expr) -> Any:
        """Evaluate an expression. Raises: `Unexplained` if that has an effect, since the next time would differ."""
        if isinstance(node, ast.Name | ast.Constant):  # anything else may run model code, such as a property
            return self.evaluate_once(node)
        inputs = self.copy_inputs(node)
        value = self.evaluate_once(node)
        if self.copy_inputs(node) != inputs:
            raise Unexplained("the expression changes what it reads")
        return value

    def evaluate_once(self, node: ast.expr) -> Any:
        """Evaluate an expression that may have effects."""
        for part in ast.walk(node):
            if isinstance(part, ast.NamedExpr):
                self.definitions.pop(part.target.id, None)
        return eval(self._compile(ast.Expression(node), "eval"), self.names)

    def copy_inputs(self, node: ast.expr) -> object:
        """Return a value that changes whenever something changes that an expression may read."""
        return self.read_state(), {name: _describe_input(self.names.get(name)) for name in list_read_names(node)}

    def remember(self, node: ast.expr) -> Definition:
        """Keep the present values of the names, to explain an expression after later statements have run."""
        earlier = replace(self, names=dict(self.names), definitions=dict(self.definitions))
        inputs = self.copy_inputs(node)

        def find_scope() -> EvaluationScope:
            if earlier.copy_inputs(node) != inputs:
                raise Unexplained("a collection or a field has changed since")
            return replace(earlier, names=self.names | earlier.names)  # an `@explanation` may use later names

        return Definition(node, find_scope)

    def follow(self, node: ast.expr) -> Definition | None:
        """Return the definition of a local name, if it is confirmed to give the value that the name has now."""
        if isinstance(node, ast.Name) and (definition := self.definitions.get(node.id)):
            with if_explicable():
                if definition.scope.value(definition.node) == self.value(node):
                    return definition
        return None

    def _compile(self, tree: ast.Expression | ast.Module, mode: str) -> CodeType:
        try:
            code: CodeType = compile(tree, self.source.file, mode)
        except SyntaxError as error:  # a `return` in a `while` loop, or `*items`, cannot stand alone
            raise Unexplained(error.msg) from error
        return code

    def run(self, statement: ast.stmt) -> None:
        """Execute a simple statement in this scope."""
        assigned = {name: self.remember(value) for name, value in list_assignments(statement)}
        exec(self._compile(ast.Module([statement], []), "exec"), self.names)
        self._forget(list_bound_names(ast.walk(statement)))
        self.definitions.update(assigned)
        # Materialise iterators, because an explanation evaluates expressions repeatedly.
        once = {name: value for name, value in self.names.items() if isinstance(value, zip | enumerate | GeneratorType)}
        self.names.update((name, tuple(value)) for name, value in once.items())

    def _forget(self, names: Iterable[str]) -> None:
        for name in names:
            self.definitions.pop(name, None)

    def choose(self, target: ast.expr, value: Any, filters: Iterable[ast.expr] = ()) -> EvaluationScope:
        """Return a nested scope with a quantified variable bound."""
        chosen = _unpack(target, value)
        names, quantified = {**self.names, **chosen}, {**self.quantified, **chosen}
        visible = {name: definition for name, definition in self.definitions.items() if name not in chosen}
        return replace(self, names=names, quantified=quantified, filters=(*self.filters, *filters), definitions=visible)

    def loop(self, target: ast.expr, value: Any) -> EvaluationScope:
        """Bind a loop variable, sharing this scope's names."""
        chosen = _unpack(target, value)
        self.names.update(chosen)
        self._forget(chosen)
        return replace(self, quantified={**self.quantified, **chosen})

    def at(self, iterable: ast.expr, position: int, value: Any) -> EvaluationScope:
        """Return this scope with the position of a `zip`, which says where two logs differ."""
        match iterable:
            case ast.Call(func=ast.Name(id="zip")) if not any(isinstance(item, Process) for item in value):
                self.names[ZIP_INDEX] = position  # `choose` has copied the names, and a loop shares them
                return replace(self, quantified={**self.quantified, "index in zip": position})
        return self

    def branch(self, test: ast.expr, taken: bool) -> EvaluationScope:
        """Return this scope with a branch decision recorded."""
        return replace(self, tests=(*self.tests, (self.remember(test), taken)))


def _describe_input(value: object) -> object:
    if isinstance(value, Iterator):
        raise Unexplained("an iterator can be read only once")
    if isinstance(value, FunctionType):  # a local function reads the present values of the names around it
        return [repr(value.__globals__.get(name)) for name in value.__code__.co_names]
    return repr(value)


def _unpack(target: ast.expr, value: Any) -> dict[str, Any]:
    match target:
        case ast.Name(id=name):
            return {name: value}
        case ast.Tuple(elts=parts) | ast.List(elts=parts):
            pairs = zip(parts, value, strict=True)
            return {name: v for part, inner in pairs for name, v in _unpack(part, inner).items()}
    raise Unexplained(ast.unparse(target))


def make_function_scope(function: FunctionType, arguments: Mapping[str, Any]) -> EvaluationScope:
    """Create the scope of a function's body."""
    outer = inspect.getclosurevars(function).nonlocals
    names = bind_super({**function.__globals__, **outer, **arguments})
    return EvaluationScope(load_source_text(function.__code__), names, sentences=explanations_of(function))


def make_frame_scope(frame: FrameType) -> EvaluationScope:
    """Return the scope of a running function."""
    return EvaluationScope(load_source_text(frame.f_code), bind_super({**frame.f_globals, **frame.f_locals}))


def bind_super(names: dict[str, Any]) -> dict[str, Any]:
    """Add a zero-argument `super()` to a method's names."""
    own, this = names.get("__class__"), names.get("self")
    return {**names, "super": lambda: super(own, this)} if isinstance(own, type) else names


def iterate_bindings(generators: list[ast.comprehension], scope: EvaluationScope) -> Iterator[EvaluationScope]:
    """Yield a scope for each binding of a comprehension's variables."""
    if not generators:
        yield scope
        return
    first, *rest = generators
    for position, value in enumerate(order_values(scope.value(first.iter))):
        inner = scope.choose(first.target, value, first.ifs).at(first.iter, position, value)
        if all(inner.value(test) for test in first.ifs):
            yield from iterate_bindings(rest, inner)


def locate_node(scope: EvaluationScope, node: ast.AST) -> tuple[str, int]:
    """Return a node's display path and line."""
    return format_source_path(scope.source.file), getattr(node, "lineno", 0)
