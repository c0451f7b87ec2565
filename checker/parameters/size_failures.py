"""Tell a failure that only says which sizes a model supports from one that a run brings about.

`assert len(self.peers) == 2`, `only(self.peers)` and `NAMES[rank(self.id)]` fail in a larger cluster whatever happens
in it. `self.log[index]` fails because of earlier steps.

Blaming the sizes for a real bug would hide it, so every doubt means that the run is to blame. The answer is still
only a suspicion, since a size may just have opened the branch of an operation that always fails.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ...models.language import Place
from .. import ir
from ..ir.callgraph import walk_reachable
from ..ir.quorums import sizes_in
from ..ir.value_flow import Value, flow_of
from .sources import list_same_items

_STATE = ir.Heard, ir.HeardWhere, ir.IsDown, ir.IsFaulty, ir.ReadField, ir.Sent, ir.UnderWay

_Located = tuple[ir.Function, ir.Node]


class _ReadsRun(Exception):
    pass


def is_explicit_failure(program: ir.Program, place: Place) -> bool:
    """Return whether an exception at this place comes from a `raise` statement."""
    found = _at(place, _nodes(program), _may_fail)
    return bool(found) and all(isinstance(node, ir.Assert) for _, node in found)


def sizes_behind_assertion(program: ir.Program, place: Place, *, excuses_rank: bool) -> set[str]:
    """Return the clusters and parameters that an assertion or `raise` reads, or none if it also reads the run.

    `assert rank(self.id) == 0` may mean "only the first node gets here", so a rank counts as a size only if
    `excuses_rank`.
    """
    return _Inputs(program, is_lookup=False, excuses_rank=excuses_rank).sizes_behind(_assertions_at(program, place))


def find_deciding_line(program: ir.Program, place: Place) -> Place:
    """Return the line that decides whether an assertion fails: its own, or for a `raise` that of the test before it."""
    for function, node in _assertions_at(program, place):
        tests = _tests_before(function.body, node) if isinstance(node.condition, ir.Literal) else [node.condition]
        if tests:
            return Place(tests[0].place.file, tests[0].place.line, 0)
    return Place(place.file, place.line, 0)


def has_line(program: ir.Program, place: Place) -> bool:
    """Return whether the line of a place was compiled."""
    return bool(_at(place, _nodes(program), lambda _: True))


def _assertions_at(program: ir.Program, place: Place) -> list[tuple[ir.Function, ir.Assert]]:
    earlier = [
        (function, node)
        for function, node in _nodes(program)
        if isinstance(node, ir.Assert) and node.place.file == place.file and node.place.line <= place.line
    ]
    # A statement may span several lines, and a helper is compiled once for each class that uses it.
    first_line = max((node.place.line for _, node in earlier), default=None)
    return [(function, node) for function, node in earlier if node.place.line == first_line]


def sizes_behind_exception(program: ir.Program, place: Place) -> set[str]:
    """Return the clusters and parameters that a failing operation reads, or none if it also reads the run."""
    return _Inputs(program, is_lookup=True, excuses_rank=True).sizes_behind(_at(place, _nodes(program), _may_fail))


def sizes_behind_assignment(program: ir.Program, place: Place) -> set[str]:
    """Return the same for the value that a line assigns."""
    found = _at(place, _nodes(program), lambda node: isinstance(node, ir.Assign))
    return _Inputs(program, is_lookup=True, excuses_rank=True).sizes_behind(found)


def _nodes(program: ir.Program) -> list[_Located]:
    return [(function, node) for function in program.functions.values() for node in ir.walk(*function.body)]


def _at(place: Place, nodes: Iterable[_Located], is_wanted: Callable[[ir.Node], bool]) -> list[_Located]:
    """Return the wanted nodes that begin at a place or, if there are none, anywhere on its line."""
    on_line = [
        (function, node)
        for function, node in nodes
        if (node.place.file, node.place.line) == (place.file, place.line) and is_wanted(node)
    ]
    return [(function, node) for function, node in on_line if node.place.column == place.column] or on_line


def _may_fail(node: ir.Node) -> bool:
    if isinstance(node, ir.Arithmetic):
        return node.op in (ir.ArithmeticOp.DIVIDE, ir.ArithmeticOp.REMAINDER)
    lookups = ir.SeqItem, ir.MapItem, ir.OnlyOf, ir.ExtremeOf, ir.Nth, ir.Zip, ir.Unwrap, ir.Recast
    return isinstance(node, (ir.Assert, *lookups))


class _Inputs:
    """The sizes that decide whether some nodes fail. Its methods raise `_ReadsRun` if anything else does.

    In a lookup, the rank of any process counts as a size, and so does the variable of a loop over sizes.
    """

    def __init__(self, program: ir.Program, *, is_lookup: bool, excuses_rank: bool) -> None:
        self._program, self._is_lookup, self._excuses_rank = program, is_lookup, excuses_rank
        self._flow = flow_of(program)
        self._sizes: set[str] = set()
        self._followed: set[tuple[str, str, bool]] = set()

    def sizes_behind(self, nodes: Iterable[_Located]) -> set[str]:
        try:
            for function, node in nodes:
                self._read_cause(function, node)
        except _ReadsRun:
            return set()
        return self._sizes

    def _read_cause(self, function: ir.Function, node: ir.Node) -> None:
        name = function.name
        match node:
            case ir.Assert(condition=ir.Literal()) | ir.SeqItem(value=ir.MakeSeq(items=())):
                # It always fails, as `raise` does, and the check of the length in `a, b = items`.
                for test in _tests_before(function.body, node):
                    self._read_value(name, test)
            case ir.SeqItem(value=collection, index=key) | ir.MapItem(value=collection, key=key):
                self._read_length(name, collection)
                self._read_value(name, key)
            case ir.OnlyOf(generators=generators) | ir.ExtremeOf(generators=generators):
                self._read_number_of_items(name, generators)
            case ir.Zip(items=collections):
                for collection in collections:
                    self._read_length(name, collection)
            case ir.Arithmetic(right=divisor):
                self._read_value(name, divisor)
            case _:
                self._read_value(name, node)

    def _read_value(self, function: str, node: ir.Node) -> None:
        if isinstance(node, _STATE):
            raise _ReadsRun
        match node:
            case ir.Length(value=collection):
                self._read_length(function, collection)
                return
            case ir.Local():
                for definition in self._definitions(function, node, is_length=False):
                    self._read_value(*definition)
            case ir.Call(functions=callees):
                for inner in walk_reachable(self._program, *(self._program.functions[name] for name in callees)):
                    if isinstance(inner, _STATE):
                        raise _ReadsRun
                    self._note_size(inner)
        self._note_size(node)
        if not (isinstance(node, ir.Rank) and self._is_lookup):
            for child in ir.children(node):
                self._read_value(function, child)

    def _read_length(self, function: str, collection: ir.Expr) -> None:
        """Read what decides the length of a sequence or set, or the keys of a map."""
        if isinstance(collection.type, ir.MapT) and not isinstance(collection.type, ir.DictT):
            self._sizes |= sizes_in(self._program, collection.type.key)
        elif operands := list_same_items(collection):
            for operand in operands:
                self._read_length(function, operand)
        elif isinstance(collection, ir.SeqOf):
            self._read_number_of_items(function, collection.generators)
        elif isinstance(collection, ir.Local) and not self._flow.is_chosen(Value(function, collection)):
            for definition in self._definitions(function, collection, is_length=True):
                self._read_length(*definition)
        elif not isinstance(collection, ir.MakeSeq | ir.MakeTuple):
            self._read_value(function, collection)

    def _read_number_of_items(self, function: str, generators: Iterable[ir.Generator]) -> None:
        for generator in generators:
            self._read_length(function, generator.iterable)
            for condition in generator.conditions:
                if not (self._is_lookup and _excludes_one_process(condition)):
                    self._read_value(function, condition)

    def _definitions(self, function: str, variable: ir.Local, *, is_length: bool) -> list[Value]:
        """Return what a variable is computed from, unless that has been read already."""
        if (function, variable.name, is_length) in self._followed:
            return []
        self._followed.add((function, variable.name, is_length))
        value, own = Value(function, variable), self._program.functions[function]
        copies, iterables = self._flow.copied_from(value), self._flow.iterated_over(value)
        is_parameter = any(parameter.name == variable.name for parameter in own.parameters)
        nodes = list(ir.walk(*own.body))
        assignments = sum(isinstance(node, ir.ToLocal) and node.name == variable.name for node in nodes)
        # The run chooses the argument of a step, and between several assignments.
        if is_parameter and (function in self._program.steps or not copies):
            raise _ReadsRun
        if assignments + is_parameter > 1:
            raise _ReadsRun
        # It also chooses the items for which the body of a loop reaches an assertion.
        loops = [node.iterable for node in nodes if isinstance(node, ir.For)]
        if not self._is_lookup and any(loop is iterable.expr for loop in loops for iterable in iterables):
            raise _ReadsRun
        return self._flow.definitions(value)

    def _note_size(self, node: ir.Node) -> None:
        match node:
            case ir.Parameter(name=name):
                self._sizes.add(name)
            case ir.Members() | ir.Peers() | ir.Processes() | ir.Domain():
                self._sizes |= sizes_in(self._program, node.type)
            case ir.Majority(members=members):
                self._sizes |= sizes_in(self._program, members.type)
            case ir.Rank(ref=process) if self._excuses_rank:
                self._sizes |= sizes_in(self._program, process.type)


def _excludes_one_process(condition: ir.Expr) -> bool:
    """Return whether a filter is like `peer != sender`, which leaves as many processes whoever the sender is."""
    match condition:
        case ir.Not(value=ir.Equal(left=left, right=right)):
            return isinstance(left.type, ir.RefT) and isinstance(right.type, ir.RefT)
    return False


def _tests_before(block: Iterable[ir.Stmt], failing: ir.Node) -> list[ir.Expr]:
    """Return the test of the innermost branch that has a node, and those of the exits before it in that branch."""
    tests: list[ir.Expr] = []
    for statement in block:
        nodes = list(ir.walk(statement))
        if not any(node is failing for node in nodes):
            if any(isinstance(node, ir.Return | ir.Break | ir.Continue) for node in nodes):
                tests += (node.test for node in nodes if isinstance(node, ir.If))
            continue
        if isinstance(statement, ir.For):
            return _tests_before(statement.body, failing)
        if not isinstance(statement, ir.If):
            return tests
        is_in_then = any(node is failing for node in ir.walk(*statement.then))
        branch = statement.then if is_in_then else statement.other
        is_innermost = not any(
            node is failing for inner in ir.walk(*branch) if isinstance(inner, ir.If) for node in ir.walk(inner)
        )
        inner_tests = _tests_before(branch, failing)
        return [statement.test, *inner_tests] if is_innermost else inner_tests
    return tests
