"""The steps that can affect a goal: those that write what it reads, then those that these depend on, and so on.

The slice is read from the source, and knows a field or a message by its name alone. It decides the order of the
experiments, and what is shown if none succeeds. So an error in either direction only makes an explanation worse.
"""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cache
from types import FunctionType
from typing import Any, NamedTuple

from ....checker.semantics import State, Step
from ....checker.semantics.recovery.system import Node, RecoverySystem
from ....models.language.sources import function_of
from ..why.statements import list_targets
from .probing import Site, find_definition

UNRELATED = 1_000
"""The distance of a step that cannot affect the goal."""

_Method = tuple[str, str]
"""The name of a cluster, which is empty for the protocol, and that of an action or a handler."""


class _Uses(NamedTuple):
    """The attributes that some code `reads` and `writes` with its helpers, and the `names` that it mentions."""

    reads: frozenset[str]
    writes: frozenset[str]
    names: frozenset[str]


class Slice:
    """The dependencies of the goal of a system, which is false at `node`."""

    def __init__(self, recovery: RecoverySystem, node: Node) -> None:
        shape = recovery.system.shape
        self._classes: dict[str, type] = {**shape.classes, "": type(shape.protocol)}
        self._uses_of = cache(self._find_method_uses)
        self._received = {
            (cluster, handler.name): kind.__name__
            for cluster, process in shape.shapes.items()
            for kind, handler in process.handlers.items()
        }
        actions = [action for steps in recovery.steps.listed for action in steps]
        methods = [*dict.fromkeys(_name_method(action.step) for action in actions), *self._received]
        if recovery.lacks_probe(node):
            nearest = {_name_method(action.step) for action in actions if action.is_probe}
        else:
            goal_reads = _list_fields_read(recovery, node)
            nearest = {method for method in methods if self._uses_of(method).writes & goal_reads}
        self._distances = self._measure(nearest, methods)
        self._variables = self._find_variables(recovery, recovery.decode(node))

    def distance(self, step: Step) -> int:
        """Return the number of steps by which one step is removed from the goal, or `UNRELATED`."""
        return self._distances.get(_name_method(step), UNRELATED)

    def is_setting(self, site: Site, step: Step) -> bool:
        """Return whether a test reads only parameters and roles that `@initial` assigns, as `self.is_witness` does."""
        code = site.function.__code__
        local_names = {*code.co_varnames, *code.co_cellvars} - {"self"}
        if any(isinstance(node, ast.Name) and node.id in local_names for node in ast.walk(site.node)):
            return False
        uses = self._find_test_uses(site, step)
        return not uses.reads & self._variables and "heard" not in uses.names

    def prevents_repeat(self, site: Site, step: Step) -> bool:
        """Return whether a test reads a field that its step writes, as one does that drops a copy of a message."""
        return bool(self._find_test_uses(site, step).reads & self._uses_of(_name_method(step)).writes)

    def _find_test_uses(self, site: Site, step: Step) -> _Uses:
        cluster, _ = _name_method(step)
        return _find_uses([(site.node, site.function)], [self._classes[cluster]])

    def _find_method_uses(self, method: _Method) -> _Uses:
        cluster, name = method
        classes = [self._classes[cluster]] if cluster else list(self._classes.values())
        return _find_uses(_list_bodies(_list_overrides([self._classes[cluster]], name)), classes)

    def _measure(self, nearest: Collection[_Method], methods: Collection[_Method]) -> dict[_Method, int]:
        distances: dict[_Method, int] = {}
        level, distance = set(nearest), 0
        while level:
            distances |= dict.fromkeys(level, distance)
            earlier = (method for method in methods if method not in distances)
            level = {method for method in earlier if any(self._feeds(method, later) for later in level)}
            distance += 1
        return distances

    def _feeds(self, earlier: _Method, later: _Method) -> bool:
        """Return whether a step may write a field or send a message that another one needs."""
        first, second = self._uses_of(earlier), self._uses_of(later)
        can_read = earlier[0] == later[0] or not later[0]  # the protocol sees the fields of every process
        if can_read and first.writes & second.reads:
            return True
        if not first.reads & {"send", "broadcast"}:
            return False
        if "heard" in second.names:
            return True
        constructed = first.names.intersection(self._received.values())
        # A step that constructs no message sends one that it has stored or received.
        return later in self._received and (not constructed or self._received[later] in constructed)

    def _find_variables(self, recovery: RecoverySystem, state: State) -> set[str]:
        """Return the fields, except those that no method of a process writes and that do not have their default."""
        shape = recovery.system.shape
        variables = {field.name for field in shape.fields}
        for cluster, process in shape.shapes.items():
            members = {name for owner in self._classes[cluster].__mro__ for name in vars(owner)}
            functions = (function for name in members for function in _list_overrides([self._classes[cluster]], name))
            written = _find_uses(_list_bodies(functions), []).writes
            refs = zip(recovery.system.refs, state.processes, strict=True)
            values = [fields for ref, fields in refs if ref.cluster == cluster]
            for position, field in enumerate(process.fields):
                if field.name in written or all(own[position] == process.initial[position] for own in values):
                    variables.add(field.name)
        return variables


def _name_method(step: Step) -> _Method:
    return step.process.cluster if step.process else "", step.name


def _list_fields_read(recovery: RecoverySystem, node: Node) -> set[str]:
    """Return the names of the fields that the goal reads before it is false."""
    system, predicates = recovery.system, recovery.watched_predicates
    declared = [*(system.shape.shapes[ref.cluster].fields for ref in system.refs), system.shape.fields]
    predicates.take_reads()
    predicates.is_reached(recovery.decode(node), recovery.down(node))
    return {declared[read.owner][read.field].name for read in predicates.take_reads()}


def _list_overrides(classes: Iterable[type], name: str) -> Iterator[FunctionType]:
    members = (vars(owner).get(name) for cls in classes for owner in cls.__mro__)
    return filter(None, map(function_of, members))


def _list_bodies(functions: Iterable[FunctionType]) -> list[tuple[ast.AST, FunctionType]]:
    definitions = ((find_definition(function), function) for function in functions)
    return [(part, function) for definition, function in definitions if definition for part in definition.body]


def _find_uses(code: Iterable[tuple[ast.AST, FunctionType]], classes: Collection[type]) -> _Uses:
    """Return the uses of some parts of functions, and of the helpers that they may call in these classes."""
    reads, writes, names = set[str](), set[str](), set[str]()
    parts, entered = list(code), set[FunctionType]()
    for part, function in parts:  # grows while it is read
        for node in ast.walk(part):
            if isinstance(node, ast.stmt):
                writes.update(target.attr for target in list_targets(node) if isinstance(target, ast.Attribute))
            elif isinstance(node, ast.Attribute):
                reads.add(node.attr)
            elif isinstance(node, ast.Name):
                names.add(node.id)
            helpers = [helper for helper in _list_helpers(node, function.__globals__, classes) if helper not in entered]
            entered.update(helpers)
            parts += _list_bodies(helpers)
    return _Uses(frozenset(reads), frozenset(writes), frozenset(names))


def _list_helpers(node: ast.AST, names: Mapping[str, Any], classes: Collection[type]) -> Iterator[FunctionType]:
    if isinstance(node, ast.Attribute):
        yield from _list_overrides(classes, node.attr)
    elif isinstance(node, ast.Name) and isinstance(names.get(node.id), FunctionType):
        yield names[node.id]
