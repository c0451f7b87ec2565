"""Find the constants that a model compares with a count of processes or other voters.

With `quorum: int = 2` and `len(self.votes) >= self.quorum`, a fourth node gives a protocol that nobody designed. A
constant such as `max_misses` says nothing about the size of a cluster.

A threshold too many keeps a cluster at its size, and the result prints why. One too few can cause a false alarm.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from types import UnionType
from typing import NamedTuple

from ...models.language import Place
from ...models.language.arithmetic import names_in
from ...models.language.parameters import dependent_parameters
from .. import ir
from ..ir.callgraph import reachable_functions
from ..ir.quorums import counted_types, processes_in
from ..ir.routes import sending_clusters
from ..ir.value_flow import Value, flow_of
from ..semantics.traversal import BreadthFirst
from .positions import Positions
from .sources import Sources, list_same_items


class Threshold(NamedTuple):
    """A comparison of a `constant` with a count of a `group`: a cluster, or the size of a range or symbol.

    With `is_position`, the constant meets the position of one process instead.
    """

    group: str
    constant: str
    place: Place
    is_position: bool = False


def find_thresholds(program: ir.Program, constants: Collection[str], bounds: Collection[str]) -> Iterator[Threshold]:
    """Yield the comparisons of these constants with counts and positions. A number within the `bounds` is no count."""
    if not constants:
        return
    sources = Sources(program)
    counts = _Counts(program, sources, bounds)
    dependents = {name: dependent_parameters(program.cls, [name]) for name in sorted(constants)}
    positions = Positions(program, sources, set[str]().union(*dependents.values()), counts.enumerated)

    def list_thresholds(groups: set[str], read: set[str], place: Place, *, is_position: bool) -> Iterator[Threshold]:
        for constant, names in dependents.items():
            if names & read:
                yield from (Threshold(group, constant, place, is_position) for group in sorted(groups))

    limits = [limit for checked in program.properties for limit in _limits_of(program.functions[checked.function])]
    for name, function in program.functions.items():
        if name in program.rules:  # `@fits` only relates the parameters
            continue
        for node in ir.walk(*function.body):
            numbers, groups = counts.compared_in(name, node)
            for limit, count in limits:
                if limit is node:
                    groups -= counts.groups_behind(counts.inputs(name, [count]))
            read = {number.expr.name for number in numbers if isinstance(number.expr, ir.Parameter)}
            yield from list_thresholds(groups, read, node.place, is_position=False)
            for clusters, met in positions.meetings(name, node):
                yield from list_thresholds(clusters, met, node.place, is_position=True)


def _limits_of(function: ir.Function) -> Iterator[tuple[ir.Order, ir.Expr]]:
    """Yield each comparison by which a property states an upper limit, with the number that it limits.

    `sum(node.is_leader for node in self.nodes) <= self.most` must hold in a cluster of any size.
    """
    claims = [node.value for node in ir.walk(*function.body) if isinstance(node, ir.Return)]
    while claims:
        match claim := claims.pop():
            case ir.Logic(op=ir.LogicOp.AND, items=items):
                claims += items
            case ir.Quantified(quantifier=ir.Quantifier.ALL, body=body):
                claims.append(body)
            case ir.Order(op=ir.OrderOp.LESS | ir.OrderOp.LESS_EQUAL, left=lower) | ir.Order(right=lower):
                yield claim, lower


class _Counts:
    """The numbers in a program that count the members of a group."""

    def __init__(self, program: ir.Program, sources: Sources, bounds: Collection[str]) -> None:
        self._program, self._bounds = program, set(bounds)
        self._flow, self._sources = flow_of(program), sources
        self._clusters = {cluster.name for cluster in program.clusters}
        self._tallies: dict[tuple[str, str], set[str]] = defaultdict(set)
        """The clusters that a variable or field counts one by one, by its function, or "" for a field, and its name."""
        for step, voters in self._steps_of_voters():
            for function in reachable_functions(program, step):
                self._note_tallies(function.name, function.body, voters, ir.ToField)
        for name, function in program.functions.items():
            for loop in ir.walk(*function.body):
                if isinstance(loop, ir.For):
                    self._note_tallies(name, loop.body, self.enumerated(Value(name, loop.iterable)), ir.Target)

    def _steps_of_voters(self) -> Iterator[tuple[str, set[str]]]:
        """Yield each step that is about one other process, with the clusters to which that may belong."""
        program = self._program
        for cluster in program.clusters:
            process = next(process for process in program.processes if process.type == cluster.process)
            for handler in process.handlers:
                yield handler.function, set(sending_clusters(program, handler.message.cls, cluster.name))
        for action in program.actions:
            for parameter in program.functions[action].parameters:
                yield action, processes_in(program, parameter.type)

    def _note_tallies(
        self, function: str, body: Iterable[ir.Stmt], voters: set[str], targets: type | UnionType
    ) -> None:
        for node in ir.walk(*body):
            if not isinstance(node, ir.Assign):
                continue
            for target, value in zip(node.targets, node.values, strict=True):
                if isinstance(target, targets) and self._may_count(target.type) and _accumulates(target, value):
                    scope = function if isinstance(target, ir.ToLocal) else ""
                    self._tallies[scope, target.name] |= voters

    def _may_count(self, type_: ir.Type) -> bool:
        """Return whether a value could count voters. A term or a log cannot, and nor can a number for each peer."""
        if isinstance(type_, ir.MapT):
            return not isinstance(type_.key, ir.RefT) and self._may_count(type_.value)
        if isinstance(type_, ir.OptionalT):
            return self._may_count(type_.item)
        return isinstance(type_, ir.Int | ir.SeqT) and not _upper_end(type_) & self._bounds

    def compared_in(self, function: str, node: ir.Node) -> tuple[list[Value], set[str]]:
        """Return the inputs of a comparison of numbers, or of an index, and the groups that it counts."""
        match node:
            case ir.Order(left=left, right=right) | ir.Equal(left=left, right=right) if _is_number(left.type):
                numbers = self.inputs(function, [left, right])
                return numbers, self.groups_behind(numbers)
            case ir.SeqItem(value=items, index=index):  # as in `sorted(matches)[-self.quorum]`
                return self.inputs(function, [index]), self.enumerated(Value(function, items))
            case ir.Slice(value=items, lo=start, hi=end):
                ends = [index for index in (start, end) if index is not None]
                return self.inputs(function, ends), self.enumerated(Value(function, items))
        return [], set()

    def inputs(self, function: str, numbers: Iterable[ir.Expr]) -> list[Value]:
        """Return the expressions from which some numbers are computed."""
        return [part.value for part in self._sources.find(function, numbers)]

    def groups_behind(self, numbers: Collection[Value]) -> set[str]:
        """Return the groups that some of these numbers count."""
        groups = set[str]()
        for function, number in numbers:
            if isinstance(number.type, ir.Int):
                groups |= _upper_end(number.type) & self._clusters
            match number:
                case ir.Length(value=items) | ir.Count(value=items):
                    groups |= self.enumerated(Value(function, items))
                case ir.Sum():
                    groups |= self.enumerated(Value(function, number))
                case ir.Parameter(name=name) if name in self._clusters:
                    groups.add(name)
                case ir.Local() | ir.ReadField() if not isinstance(number.type, ir.SeqT):
                    groups |= self._tallied(Value(function, number))
            for members in counted_types([number]):
                size = members.cls.size if isinstance(members, ir.SymbolT) else members.hi
                groups.update(names_in(size or 0))
        return groups

    def enumerated(self, collection: Value) -> set[str]:
        """Return the clusters for whose members a collection may have an item each."""
        groups = set[str]()
        for value in BreadthFirst([collection], self._built_from):
            type_ = value.expr.type
            groups |= self._tallied(value)
            if isinstance(type_, ir.MapT):
                groups |= processes_in(self._program, type_.key)
            elif isinstance(type_, ir.SetT) or (isinstance(type_, ir.SeqT) and self._may_count(type_)):
                groups |= processes_in(self._program, type_.item) | (_upper_end(type_) & self._clusters)
        return groups

    def _built_from(self, value: Value) -> list[Value]:
        function, collection = value
        if operands := list_same_items(collection):
            return [Value(function, operand) for operand in operands]
        if isinstance(collection, ir.Slice | ir.ToSet):
            return [Value(function, collection.value)]
        if isinstance(collection, ir.SeqOf | ir.SetOf | ir.MapOf | ir.Sum):
            return [Value(function, generator.iterable) for generator in collection.generators]
        return self._flow.copied_from(value)

    def _tallied(self, value: Value) -> set[str]:
        if isinstance(value.expr, ir.Local):
            return self._tallies[value.function, value.expr.name]
        if isinstance(value.expr, ir.ReadField):
            return self._tallies["", value.expr.name]
        return set()


def _accumulates(target: ir.Target, value: ir.Expr) -> bool:
    """Return whether an assignment adds to the old value, or subtracts from it."""
    for node in ir.walk(value):
        is_sum = isinstance(node, ir.Arithmetic) and node.op in (ir.ArithmeticOp.ADD, ir.ArithmeticOp.SUBTRACT)
        if is_sum or isinstance(node, ir.Concat):
            reads = (read for read in ir.walk(node) if isinstance(read, ir.Local | ir.ReadField))
            if any(read.name == target.name for read in reads):
                return True
    return False


def _upper_end(type_: ir.Type) -> set[str]:
    if isinstance(type_, ir.Int):
        return set(names_in(type_.hi or 0))
    if isinstance(type_, ir.SeqT):
        return set(names_in(type_.most or 0))
    return set()


def _is_number(type_: ir.Type) -> bool:
    return isinstance(type_.item if isinstance(type_, ir.OptionalT) else type_, ir.Int)
