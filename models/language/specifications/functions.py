"""Turn the methods of a specification into functions over an immutable state, which a property can call.

The functions are ordinary Python, so the reference engine runs them and the front end translates them like any helper.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from itertools import takewhile
from types import FunctionType, GenericAlias, NoneType
from typing import Any

from ..errors import JOINER, ModelError, Place, place_of
from ..hints import signature_of
from ..loops import prepare_loops
from ..protocol import Protocol
from .effects import Aliases, Effects, changes_arguments
from .references import Lower, Lowered, References, variable_of
from .scope import evaluate_hints, expression_at, locate, read_definition, statements_at
from .state import Specification, is_collection, mutable_depth
from .statements import Block, StatePassing

MODEL = f"model{JOINER}"
"""The first parameter of a generated function. The model supplies parameters and domains."""


class Draft:
    """A function on its way to a generated one. `receivers` are its parameters that hold the specification.

    Attributes:
        effects: Those of the function and its callees.
        writes: The places at which the function itself writes a field of its first receiver, each with that field.
    """

    def __init__(
        self,
        spec: Specification,
        function: FunctionType,
        definition: ast.FunctionDef,
        receivers: tuple[str, ...],
        lower: Lower,
        model: str = MODEL,
    ) -> None:
        self._spec, self._function, self._receivers, self._model = spec, function, receivers, model
        self.definition = definition
        _mangle_private_names(function, definition)
        self.references = References(spec, function, receivers, model, lower)
        definition.body = [self.references.visit(statement) for statement in definition.body]
        self._owners = {variable_of(name, field): (name, field) for name in receivers for field in spec.fields}
        depths = {variable: mutable_depth(spec.fields[field].hint) for variable, (_, field) in self._owners.items()}
        self._aliases = Aliases(definition, {name: depth for name, depth in depths.items() if depth is not None})
        first, file = next(iter(receivers), ""), function.__code__.co_filename
        self._rewriter = StatePassing(spec, self.references, self._aliases, first, model, file)
        assigned, changed = list(self._list_assignments()), list(self._list_changes())
        self.writes = [(self._own_field(variable, node), node) for variable, node in (*assigned, *changed)]
        own = Effects(self._fields_in(assigned), self._fields_in(changed))
        self.effects = self._rewriter.effects = own.join(self._rewriter.effects_of(definition))

    def _fields_in(self, writes: list[tuple[str, ast.expr]]) -> frozenset[str]:
        return frozenset(self._owners[variable][1] for variable, _ in writes)

    def _list_assignments(self) -> Iterator[tuple[str, ast.expr]]:
        for statement in self.definition.body:
            for node in ast.walk(statement):
                if isinstance(node, ast.Name) and node.id in self._owners and not isinstance(node.ctx, ast.Load):
                    yield node.id, node

    def _list_changes(self) -> Iterator[tuple[str, ast.expr]]:
        yield from self._aliases.list_changes()
        for call, helper in self.references.helpers.items():
            for argument in (*call.args, *(keyword.value for keyword in call.keywords)):
                roots = sorted(self._aliases.roots_of(argument))
                if roots and changes_arguments(read_definition(helper)):
                    yield from ((root, argument) for root in roots)

    def _own_field(self, variable: str, node: ast.expr) -> str:
        receiver, field = self._owners[variable]
        if receiver != self._receivers[0]:
            raise self.references.error(node, f"{variable} is a field of another state", "only read it")
        for inner in ast.walk(self.definition):
            is_nested = isinstance(inner, ast.FunctionDef) and inner is not self.definition
            if is_nested and isinstance(node, ast.Name) and node in ast.walk(inner):
                raise self.references.error(node, f"a nested function writes {variable}", "make it a method")
        return field

    def list_shared(self) -> Iterator[tuple[set[str], ModelError]]:
        """Yield the pairs of fields that still share a collection at the end, each with the error for that."""
        for holder, source, node in self._aliases.list_stores():
            (receiver, field), (other, origin) = self._owners[holder], self._owners[source]
            is_moved = any(name == origin and write.lineno >= node.lineno for name, write in self._releases(node))
            if receiver == other and not is_moved:
                what = f"after this, {holder} and {source} refer to the same object, and a method changes it"
                yield {field, origin}, self.references.error(node, what, "store a .copy()")

    def _releases(self, stored: ast.expr) -> list[tuple[str, ast.expr]]:
        """Return the writes that may end a field's hold on a stored value: for the whole field, only an assignment."""
        if isinstance(stored, ast.Name) and stored.id in self._owners:
            return [(self._owners[variable][1], node) for variable, node in self._list_assignments()]
        return self.writes

    def finish(self, name: str, hints: Mapping[str, Any], note: str = "", *, is_from_defaults: bool = False) -> Lowered:
        """Compile the function. With `is_from_defaults`, its receiver is no parameter but starts as a new state."""
        definition, rewriter, spec = self.definition, self._rewriter, self._spec
        result = hints.get("return", NoneType)
        rewriter.has_result, rewriter.note = result not in (None, NoneType), note
        body = definition.body
        may_end = not isinstance(body[-1], ast.Return) and (not rewriter.has_result or _admits_none(result))
        if may_end and not self.effects.is_pure:
            # The front end takes the fields for dead unless a later line reads them.
            below = (definition.end_lineno or definition.lineno) + 1
            body = [*body, ast.Return(lineno=below, end_lineno=below, col_offset=0, end_col_offset=1)]
        if is_from_defaults:
            definition.body = [*self._declare_defaults(), *rewriter.rewrite_block(body)]
            rewriter.pass_states(definition.body)
        else:
            definition.body = self._rewrite_method(body)
        definition.name = name
        self._declare_parameters(is_from_defaults)
        annotations = {**hints, self._model: Protocol, **dict.fromkeys(self._receivers, spec.state_type)}
        if is_from_defaults:
            del annotations[self._receivers[0]]
        if not self.effects.is_pure:
            outcome = GenericAlias(tuple, (spec.state_type, result)) if rewriter.has_result else spec.state_type
            annotations["return"] = outcome if is_from_defaults else outcome | None
        function = spec.scope.derive(self._function, ast.fix_missing_locations(definition), annotations)
        if note:
            prepare_loops(function, ())  # the front end never sees this function, and a loop may rely on a guard
        return Lowered(function, self.effects, rewriter.has_result)

    def _declare_defaults(self) -> Block:
        """Return the statements that give a field its default, unless the first use of it is an assignment."""
        spec, statements = self._spec, list[ast.stmt]()
        for field, declared in spec.fields.items():
            variable = variable_of(self._receivers[0], field)
            if not _is_assigned_first(self.definition.body, variable, self._receivers[0]):
                default = spec.write_value(declared.default, declared.hint, self._model)
                text = f"{variable}: {spec.scope.name_of(declared.hint)} = {default}"
                statements += statements_at(text, self.definition)
        return statements

    def _rewrite_method(self, body: Block) -> Block:
        """Return the body with a variable for each field that it uses.

        A collection gets its variable only after the first guards. Most calls end there, and so never copy it.
        """
        rewriter, spec = self._rewriter, self._spec
        count = len(list(takewhile(rewriter.is_plain_guard, body)))
        early, late, positions = list[str](), list[str](), dict[str, str]()
        for receiver, used in self.references.used.items():
            for position, (field, declared) in enumerate(spec.fields.items()):
                value, is_written = f"{receiver}[{position}]", field in self.effects.written
                if receiver == self._receivers[0] and is_written and is_collection(declared.hint):
                    positions[variable_of(receiver, field)] = value
                    late.append(rewriter.declare(receiver, field, value))
                elif field in used or (receiver == self._receivers[0] and is_written):
                    early.append(rewriter.declare(receiver, field, value))
        guards = [_Substitution(positions).visit(guard) for guard in rewriter.rewrite_block(body[:count])]
        rest = rewriter.rewrite_block(body[count:])
        rewriter.pass_states(rest)
        early_block, late_block = (statements_at("\n".join(lines), self.definition) for lines in (early, late))
        return [*early_block, *guards, *late_block, *rest]

    def _declare_parameters(self, is_from_defaults: bool) -> None:
        """Add the model to the parameters. Annotations and defaults are attributes of the function instead."""
        arguments = self.definition.args
        if is_from_defaults:
            arguments.args = [argument for argument in arguments.args if argument.arg != self._receivers[0]]
        if self._model == MODEL:
            (arguments.posonlyargs or arguments.args).insert(0, ast.copy_location(ast.arg(MODEL), self.definition))
        for argument in ast.walk(arguments):
            if isinstance(argument, ast.arg):
                argument.annotation = None
        arguments.defaults, arguments.kw_defaults = [], [None for _ in arguments.kwonlyargs]
        self.definition.returns = None


class _Substitution(ast.NodeTransformer):
    def __init__(self, expressions: Mapping[str, str]) -> None:
        self._expressions = expressions

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return expression_at(self._expressions[node.id], node) if node.id in self._expressions else node


def _is_assigned_first(body: Block, variable: str, receiver: str) -> bool:
    """Return whether a block assigns a variable before anything can read it, be it through the receiver or a return."""
    for statement in body:
        nodes = list(ast.walk(statement))
        uses = [node for node in nodes if isinstance(node, ast.Name) and node.id in (variable, receiver)]
        if uses or any(isinstance(node, ast.Return) for node in nodes):
            return isinstance(statement, ast.Assign) and uses == statement.targets
    return False


def _mangle_private_names(function: FunctionType, definition: ast.FunctionDef) -> None:
    """Rename attributes such as `__count`, as Python does in a class."""
    owner = function.__qualname__.rpartition(".")[0].rpartition(".")[2].lstrip("_")
    for node in ast.walk(definition):
        if isinstance(node, ast.Attribute) and node.attr.startswith("__") and not node.attr.endswith("__"):
            node.attr = f"_{owner}{node.attr}"


def _admits_none(hint: Any) -> bool:
    return NoneType in getattr(hint, "__args__", ())


class PureFunctions:
    """The generated functions of a specification, each made when it is first needed.

    With `note`, a guard that fails only tells its place to that function, so that an explanation can say what an
    action would have done.
    """

    def __init__(self, spec: Specification, note: Callable[[Place], None] | None = None) -> None:
        self.spec = spec
        self.note = spec.scope.name_of(note) if note else ""
        self._lowered: dict[tuple[FunctionType, tuple[str, ...]], Lowered] = {}
        self._running: list[FunctionType] = []
        self._shared: list[tuple[set[str], ModelError]] = []

    def lower_method(self, method: FunctionType, receivers: int = 1) -> Lowered:
        """Return the generated function for a method, or for a function whose first parameters are receivers."""
        return self.lower(method, method.__code__.co_varnames[:receivers])

    def lower(self, function: FunctionType, receivers: tuple[str, ...], call: ast.Call | None = None) -> Lowered:
        """Return the generated function. Raises: `ModelError`."""
        if (function, receivers) in self._lowered:
            return self._lowered[function, receivers]
        if function in self._running:
            place = locate(self._running[-1].__code__.co_filename, call) if call else place_of(function)
            raise ModelError("recursion", f"{function.__name__} calls itself", place=place, instead="write a loop")
        self._running.append(function)
        try:
            draft = Draft(self.spec, function, read_definition(function), receivers, self.lower)
            self._shared += draft.list_shared()
            lowered = draft.finish(self.name_for(function), self.hints_of(function), self.note)
        finally:
            self._running.pop()
        self._lowered[function, receivers] = lowered
        # Generated code copies a field before it changes it, so a second name would not see the change.
        changed = {field for known in self._lowered.values() for field in known.effects.changed}
        for fields, error in self._shared:
            if fields & changed:
                raise error
        return lowered

    def name_for(self, function: FunctionType) -> str:
        """Return the name of a generated function. It differs from those of the model's own methods."""
        return f"{self.spec.cls.__name__}{JOINER}{function.__name__}"

    def hints_of(self, function: FunctionType) -> dict[str, Any]:
        """Return the annotations of a function. An override inherits those that it omits."""
        definitions = [vars(base).get(function.__name__) for base in reversed(self.spec.cls.__mro__)]
        earlier = definitions[: definitions.index(function)] if function in definitions else []
        hints: dict[str, Any] = {}
        for inherited in earlier:
            if isinstance(inherited, FunctionType):
                with suppress(ModelError):  # the override may no longer need it
                    hints |= evaluate_hints(inherited)
        hints |= evaluate_hints(function)
        if "return" not in hints:
            what = f"the result of {function.__qualname__} has no annotation"
            advice = f"write def {function.__name__}(...) -> bool, or -> None"
            raise ModelError("missing-annotation", what, place=place_of(function), instead=advice)
        own = (*signature_of(function, follow_wrapped=False).parameters, "return")
        return {name: hint for name, hint in hints.items() if name in own}
