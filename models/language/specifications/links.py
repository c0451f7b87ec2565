"""Generate the tests whether an action of a specification leads from one abstract state to another.

Each action is tried with all its arguments. Three filters skip most of them: the fields that it never writes must be
equal, a map that it writes at one argument may differ only there, and its first guards apply as soon as they can.
A filter can only reject a step, so a mistake in one cannot cause a pass.
"""

from __future__ import annotations

import ast
import typing
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import reduce
from types import FunctionType, GenericAlias
from typing import Annotated, Any

from ..decorators import REFINEMENT_PREFIX, MethodRole, methods_with_role, require
from ..errors import JOINER, PLUMBING, ModelError, place_of
from ..protocol import Protocol
from ..values import Map
from .effects import Effects
from .functions import Draft, PureFunctions
from .references import Lowered
from .scope import at, expression_at, read_definition, visible_names
from .state import without_bounds


class Links:
    """The generated steps of a specification. If `functions` notes guards, `called` is told each named step."""

    def __init__(self, functions: PureFunctions, called: Callable[..., None] | None = None) -> None:
        self._functions, self._called = functions, called
        self._spec = spec = functions.spec
        self._name_of = spec.scope.name_of
        self._state = spec.state_type
        self.actions = methods_with_role(spec.cls, MethodRole.ACTION)
        self.initials = methods_with_role(spec.cls, MethodRole.INITIAL)
        self.assumptions = {
            name: self._lower_predicate(name) for name in methods_with_role(spec.cls, MethodRole.ASSUME)
        }
        self._histories = [
            functions.lower_method(getattr(spec.cls, name), receivers=2)
            for name in methods_with_role(spec.cls, MethodRole.HISTORY)
            if not name.startswith(REFINEMENT_PREFIX)
        ]
        self.steps = {name: self._define_step(name) for name in (*self.initials, *self.actions)}
        self._is_allowed = self._define_allowed()

    def _define(self, name: str, signature: str, lines: Sequence[str], **hints: Any) -> FunctionType:
        """Define a function of the model and of the parameters in `signature`."""
        header = f"def {self._spec.cls.__name__}{JOINER}{name}{PLUMBING}(model, {signature}):"
        action = name.removeprefix("links_")
        origin = place_of(getattr(self._spec.cls, action)) if action in (*self.initials, *self.actions) else None
        return self._spec.scope.define("\n    ".join([header, *lines]), origin, model=Protocol, **hints)

    def _lower_predicate(self, name: str) -> FunctionType:
        return require_pure(self._functions, getattr(self._spec.cls, name))

    def arguments_of(self, name: str) -> dict[str, Any]:
        """Return the types of the parameters of an action or an `@initial` method."""
        method = getattr(self._spec.cls, name)
        hints, code = self._functions.hints_of(method), method.__code__
        for parameter in code.co_varnames[1 : code.co_argcount]:
            if parameter not in hints:
                what = f"the parameter {parameter} of {method.__qualname__} has no annotation"
                because = "the annotation determines which values the checker tries"
                raise ModelError("no-annotation", what, place=place_of(method), because=because)
        return {parameter: hints[parameter] for parameter in code.co_varnames[1 : code.co_argcount]}

    def _define_step(self, name: str) -> Lowered:
        """Define the function for an action with the history methods, which returns the next state or None."""
        method = getattr(self._spec.cls, name)
        lowered = self._functions.lower_method(method)
        if lowered.has_result:
            what = f"{method.__qualname__} is a step, but returns a value"
            raise ModelError("step-result", what, place=place_of(method), instead="declare it with -> None")
        histories = [history for history in self._histories if name in self.actions and history.effects.written]
        if not (histories or lowered.effects.is_pure):
            return lowered
        hints = _numbered(self.arguments_of(name))
        call = f"{self._name_of(lowered.function)}(model, old, {', '.join(hints)})"
        lines = [call, "state0 = old"] if lowered.effects.is_pure else [f"state0 = {call}"]
        for number, history in enumerate(histories):
            lines.append(f"if state{number} is None: return None")
            lines.append(f"state{number + 1} = {self._name_of(history.function)}(model, state{number}, old)")
        lines.append(f"return state{len(histories)}")
        signature = ", ".join(["old", *hints])
        function = self._define(name, signature, lines, old=self._state, returns=self._state | None, **hints)
        effects = reduce(Effects.join, (history.effects for history in histories), lowered.effects)
        return Lowered(function, effects, has_result=False)

    def _define_allowed(self) -> str:
        """Define the test whether a state is within the types and the assumptions, and return its name."""
        fields = self._spec.fields.values()
        tests = [self._spec.write_fits(field.hint, f"state[{at}]", "model") for at, field in enumerate(fields)]
        tests += [f"{self._name_of(assumption)}(model, state)" for assumption in self.assumptions.values()]
        lines = [f"return {' and '.join(filter(None, tests)) or True}"]
        return self._name_of(self._define("is_allowed", "state", lines, state=self._state, returns=bool))

    def define_is_initial(self) -> FunctionType:
        """Define the test whether a state is an initial one."""
        tests = [f"{self._name_of(self.define_link(name))}(model, blank, state)" for name in self.initials]
        lines = [
            f"blank: {self._name_of(self._state)} = {self._spec.write_defaults('model')}",
            f"return ({' or '.join(tests) or 'state == blank'}) and {self._is_allowed}(model, state)",
        ]
        return self._define("is_initial", "state", lines, state=self._state, returns=bool)

    def define_is_next(self, named_steps: FunctionType | None, without: Collection[str] = ()) -> FunctionType:
        """Define the test whether the specification can change `old` to `new`, `without` some actions."""
        if named_steps is None:
            links = [self.define_link(name) for name in self.actions if name not in without]
            tests = " or ".join(f"{self._name_of(link)}(model, old, new)" for link in links) or "False"
            test = f"{self._is_allowed}(model, new) and ({tests})"
        else:
            test = f"{self._name_of(self.lower_named_steps(named_steps, without))}(model, after, old) == new"
        hints = {"after": Protocol, "old": self._state, "new": self._state}
        return self._define("is_next", "after, old, new", [f"return {test}"], returns=bool, **hints)

    def define_link(self, name: str) -> FunctionType:
        """Define the test whether one action leads from `old` to `new`, with some arguments."""
        step, hints = self.steps[name], self.arguments_of(name)
        variables = dict(zip(hints, _numbered(hints), strict=True))
        lines, filters = [], dict[str, list[str]]()
        for position, field in enumerate(self._spec.fields):
            old, new = f"old[{position}]", f"new[{position}]"
            if field not in step.effects.written:
                lines.append(f"if {old} != {new}: return False")
            elif key := self._find_only_key(name, field):
                lines.append(f"is_same{position} = {old} == {new}")
                differs = f"{old}[{variables[key]}] != {new}[{variables[key]}]"
                filters.setdefault(key, []).append(f"(is_same{position} or {differs})")
        values = {parameter: self._write_argument(hints[parameter], variables[parameter]) for parameter in hints}
        for guards, parameters in self._group_guards(name, list(filters)):
            call = f"{self._name_of(guards)}(model, old, {', '.join(values[other] for other in parameters)})"
            filters.update({other: filters.get(other, []) for other in parameters})
            filters[list(filters)[-1]].append(call)
        clauses = ""
        for parameter in dict.fromkeys([*filters, *hints]):
            choices = self._spec.list_values(immutable_type(hints[parameter]), "model")
            clauses += f" for {variables[parameter]} in {choices}"
            clauses += "".join(f" if {test}" for test in filters.get(parameter, ()))
        test = f"{self._name_of(step.function)}(model, old, {', '.join(values.values())}) == new"
        # With `any`, the order of the arguments could decide whether one of them fails, and that turns symmetry off.
        lines.append(f"return sum({test}{clauses}) > 0" if hints else f"return {test}")
        return self._define(f"links_{name}", "old, new", lines, old=self._state, new=self._state, returns=bool)

    def _write_argument(self, hint: Any, variable: str) -> str:
        if immutable_type(hint) is hint:
            return variable
        return f"{typing.get_origin(without_bounds(hint)).__name__}({variable})"

    def _find_only_key(self, name: str, field: str) -> str | None:
        """Return the parameter of an action at which alone it writes a map."""
        method, hint = getattr(self._spec.cls, name), self._spec.fields[field].hint
        if typing.get_origin(hint) is not Map or any(field in history.effects.written for history in self._histories):
            return None
        definition = read_definition(method)
        draft = Draft(self._spec, method, definition, method.__code__.co_varnames[:1], self._functions.lower)
        if any(field in callee.effects.written for callee in draft.references.callees.values()):
            return None
        keys = {_find_key(definition, node) for written, node in draft.writes if written == field}
        assigned = {node.id for node in ast.walk(definition) if _is_stored_name(node)}
        for parameter, parameter_hint in self.arguments_of(name).items():
            if keys == {parameter} and parameter not in assigned and parameter_hint == typing.get_args(hint)[0]:
                return parameter
        return None

    def _group_guards(self, name: str, first: Sequence[str]) -> Iterator[tuple[FunctionType, list[str]]]:
        """Yield tests of more and more of an action's first guards, each with the parameters that it takes.

        Each includes the guards before it, which may narrow a type. One that needs every parameter would save nothing.
        """
        method, hints = getattr(self._spec.cls, name), self.arguments_of(name)
        bound, groups = list(first), dict[tuple[str, ...], int]()
        for number, guard in enumerate(self._list_first_guards(method), 1):
            read = {node.id for node in ast.walk(guard) if isinstance(node, ast.Name)}
            bound += [parameter for parameter in hints if parameter in read and parameter not in bound]
            if 0 < len(bound) < len(hints):
                groups[tuple(bound)] = number
        receivers = method.__code__.co_varnames[:1]
        for parameters, number in groups.items():
            definition = read_definition(method)
            definition.args.posonlyargs = []
            definition.args.args = [ast.arg(parameter) for parameter in (*receivers, *parameters)]
            guards = self._list_first_guards(method)[:number]
            true, false = (ast.Return(expression_at(text, guards[-1])) for text in ("True", "False"))
            definition.body = [at(ast.If(ast.UnaryOp(ast.Not(), guard), [false], []), guard) for guard in guards]
            definition.body.append(at(true, guards[-1]))
            draft = Draft(self._spec, method, definition, receivers, self._functions.lower)
            if not draft.effects.is_pure:
                return
            own_hints = {parameter: hints[parameter] for parameter in parameters}
            function = draft.finish(self._functions.name_for(method), {**own_hints, "return": bool}).function
            function.__defaults__ = None
            yield function, list(parameters)

    def _list_first_guards(self, method: FunctionType) -> list[ast.expr]:
        definition, names, guards = read_definition(method), visible_names(method), []
        for statement in definition.body[1:] if ast.get_docstring(definition) else definition.body:
            match statement:
                case ast.Expr(ast.Call(ast.Name(id=callee), [condition])) if names.get(callee) is require:
                    guards.append(condition)
                case _:
                    break
        return guards

    def lower_named_steps(self, method: FunctionType, without: Collection[str] = ()) -> FunctionType:
        """Return the generated function for a `steps` method. It may change the state only through actions."""
        model, after, receiver = method.__code__.co_varnames[:3]
        actions = {getattr(self._spec.cls, name): name for name in self.actions}
        advice = f"call actions of {self._spec.cls.__name__}: {', '.join(self.actions)}"
        refused: list[ast.expr] = []

        def lower(function: FunctionType, receivers: tuple[str, ...], call: ast.Call) -> Lowered:
            if function in actions:
                return self._define_named_step(actions[function], is_forbidden=actions[function] in without)
            lowered = self._functions.lower(function, receivers, call)
            if lowered.effects.written:
                refused.append(call)
            return lowered

        draft = Draft(self._spec, method, read_definition(method), (receiver,), lower, model)
        for node in (*refused, *(node for _, node in draft.writes)):
            raise draft.references.error(node, f"{method.__name__} changes {receiver} without an action", advice)
        if not draft.effects.written:
            what = f"{method.__name__} calls no action that changes {receiver}"
            raise ModelError("specification", what, place=place_of(method), instead=advice)
        hints = {after: Protocol, "return": None}
        return draft.finish(f"{method.__name__}{JOINER}steps", hints, self._functions.note).function

    def _define_named_step(self, name: str, *, is_forbidden: bool) -> Lowered:
        """Define an action that also tests its arguments and its result."""
        method, step, hints = getattr(self._spec.cls, name), self.steps[name], self.arguments_of(name)
        model, old, new = (f"{variable}{JOINER}" for variable in ("model", "old", "new"))
        arguments = "".join(f"{parameter}, " for parameter in hints)
        lines = [f"def {self._functions.name_for(method)}({model}, {old}, {arguments}):"]
        call = f"{self._name_of(step.function)}({model}, {old}, {arguments})"
        if self._called:
            lines += [f"{new} = {call}", f"{self._name_of(self._called)}({name!r}, ({arguments}), {new})"]
            lines.append(f"return {new}")
        else:
            tests = [self._spec.write_fits(hint, parameter, model) for parameter, hint in hints.items()]
            lines.append(f"if not ({' and '.join(filter(None, tests)) or True}): return None")
            lines.append(f"{new} = {call}")
            lines.append(f"if {new} is None or not {self._is_allowed}({model}, {new}): return None")
            lines.append(f"return {new} if {new} == {old} else None" if is_forbidden else f"return {new}")
        function = self._spec.scope.define("\n    ".join(lines), returns=self._state | None)
        function.__annotations__.update({model: Protocol, old: self._state, **hints})
        function.__defaults__ = method.__defaults__
        return Lowered(function, step.effects._replace(has_guard=True), has_result=False)


def require_pure(functions: PureFunctions, predicate: FunctionType, receivers: int = 1) -> FunctionType:
    """Return the generated function for an invariant or assumption. Raises: `ModelError` if it has an effect."""
    lowered = functions.lower_method(predicate, receivers)
    if not lowered.effects.is_pure:
        what = f"{predicate.__qualname__} assigns a field or has a guard"
        raise ModelError("property-side-effect", what, place=place_of(predicate), instead="only read the state")
    return lowered.function


def immutable_type(hint: Any) -> Any:
    """Return the type whose values stand for those of a set or list. Any other type is returned as it is."""
    plain = without_bounds(hint)
    if typing.get_origin(plain) is set:
        return GenericAlias(frozenset, typing.get_args(plain))
    if typing.get_origin(plain) is list and plain is not hint:
        return Annotated[GenericAlias(tuple, (*typing.get_args(plain), ...)), *typing.get_args(hint)[1:]]
    return hint


def mutable_version(hint: Any, value: Any) -> Any:
    """Return the value of a type, given that of its `immutable_type`."""
    return value if immutable_type(hint) is hint else typing.get_origin(without_bounds(hint))(value)


def _numbered(hints: dict[str, Any]) -> dict[str, Any]:
    """Rename parameters, so that they cannot hide a variable of generated code."""
    return {f"argument{number}": hint for number, hint in enumerate(hints.values())}


def _is_stored_name(node: ast.AST) -> typing.TypeGuard[ast.Name]:
    return isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)


def _find_key(definition: ast.FunctionDef, written: ast.expr) -> str | None:
    """Return the variable `key` if a write is that of `table[key]`, `table |= {key: ...}` or a part of that item."""
    while isinstance(written, ast.Attribute) or (isinstance(written, ast.Subscript) and not _is_item(written)):
        written = written.value
    if isinstance(written, ast.Subscript):
        return ast.unparse(written.slice) if _is_field(written.value) else None
    for node in ast.walk(definition):
        match node:
            case ast.Subscript(value=table, slice=ast.Name(id=key)) if table is written and _is_field(table):
                return key
            case ast.AugAssign(table, ast.BitOr(), ast.Dict(keys=[ast.Name(id=key)])) if table is written:
                return key if _is_field(table) else None
    return None


def _is_item(node: ast.Subscript) -> bool:
    return isinstance(node.value, ast.Name)


def _is_field(node: ast.expr) -> bool:
    return isinstance(node, ast.Name) and JOINER in node.id
