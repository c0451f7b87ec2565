"""Classify the uses of a parameter: as a guard, or as the greatest value that can occur.

    require(self.in_use < self.permits)    # a guard, which means the same however large `in_use` is
    for term in range(self.terms + 1):     # this misses a term beyond `terms`
    lowest = self.terms                    # and so does a minimum that starts there
    while term < self.terms: ...           # or a loop that stops there
    epoch * (self.terms + 1) + term        # or a number that has room for only so many

Code of all kinds but the first relies on the parameter: it takes it for the greatest value that can occur.

A *size*, such as `len(self.domain(Slot))`, is the same in every state. It is only another spelling of the parameter.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator

from ...models.language.parameters import dependent_parameters, source_parameters
from .. import ir
from ..ir.callgraph import reachable_functions
from ..ir.type_bounds import bounds_of, names_in_bounds, own_nodes, walk_types
from ..ir.value_flow import Value, flow_of
from ..semantics.traversal import BreadthFirst
from .reads import ParameterReads

_COMPARING = (ir.Order, ir.Equal)
_PASSING_ON = (ir.Arithmetic, ir.Absolute, ir.Widen, ir.Unwrap, ir.Conditional, ir.Call, ir.Return)
_SCALING = (ir.ArithmeticOp.MULTIPLY, ir.ArithmeticOp.DIVIDE, ir.ArithmeticOp.REMAINDER)
_MEASURING = (ir.Length, ir.Sum, ir.ExtremeOf)
_OF_THE_STATE = (ir.ReadField, ir.Sent, ir.UnderWay, ir.IsDown, ir.Heard, ir.HeardWhere)

Located = tuple[ir.Function, ir.Node]
"""A node, with the function that has it."""


class ParameterFlow:
    """The uses of one parameter, and of those from which it is derived or that are derived from them."""

    def __init__(self, program: ir.Program, parameter: str) -> None:
        model = program.cls
        sources = source_parameters(model, [parameter]) - model._clusters.keys()
        self.names = frozenset(dependent_parameters(model, {parameter, *sources}))
        self._program = program
        self._reads = ParameterReads(program)
        self._flow = flow_of(program)
        self._assignments = Counter(
            (function.name, node.name)
            for function in program.functions.values()
            for node in ir.walk(function)
            if isinstance(node, ir.ToLocal)
        )

    def list_code(self, functions: Iterable[str]) -> Iterator[Located]:
        """Yield the nodes of some functions and their callees."""
        for function in reachable_functions(self._program, *functions):
            yield from ((function, node) for node in own_nodes(function.body))

    def list_code_after_write(self, step: str) -> Iterator[Located]:
        """Yield the nodes of a step that follow its first write to a field that the parameter bounds."""
        has_written = False
        visited = set[tuple[str, bool]]()

        def visit(function: ir.Function, node: ir.Node) -> Iterator[Located]:
            nonlocal has_written
            if has_written:
                yield function, node
            for child in ir.children(node):
                yield from visit(function, child)
            for callee in node.functions if isinstance(node, ir.Call) else ():
                if (callee, has_written) not in visited:
                    visited.add((callee, has_written))
                    yield from visit(self._program.functions[callee], self._program.functions[callee])
            if isinstance(node, ir.Assign) and any(map(self._is_bounded_field, node.targets)):
                has_written = True

        return visit(self._program.functions[step], self._program.functions[step])

    def reads(self, functions: Collection[str]) -> bool:
        """Return whether some functions read the parameter in any way."""
        return not self.names.isdisjoint(self._reads.in_any_way(node for _, node in self.list_code(functions)))

    def is_read_as_number(self) -> bool:
        """Return whether any code reads the parameter by its name or as a size."""
        code = self.list_code(self._program.functions)
        return any(self._is_spelling(Value(owner.name, node)) for owner, node in code if isinstance(node, ir.Expr))

    def touches_bounded_field(self, functions: Collection[str], access: type[ir.ReadField | ir.ToField]) -> bool:
        """Return whether some functions read, or write, a field that the parameter bounds."""
        return any(isinstance(node, access) and self._is_bounded_field(node) for _, node in self.list_code(functions))

    def has_guard(self, functions: Collection[str]) -> bool:
        """Return whether a guard or a branch of some functions depends on a comparison with the parameter."""
        for function, node in self.list_code(functions):
            match node:
                case ir.Require(condition=test) | ir.If(test=test) | ir.Conditional(test=test):
                    if any(map(self._tests_the_parameter, self._flow.expand(Value(function.name, test)))):
                        return True
        return False

    def find_listing(self, code: Iterable[Located]) -> ir.Node | None:
        """Return the first node that goes through the values up to the parameter."""
        for function, node in self._without_sizes(code):
            if self._lists(function.name, node):
                return node
        return None

    def find_reliance(self, code: Iterable[Located]) -> ir.Node | None:
        """Return the first node that lists the values up to the parameter, or keeps or passes on the number."""
        for function, node in self._without_sizes(code):
            if self._lists(function.name, node):
                return node
            if isinstance(node, ir.Assign):
                pairs = zip(node.targets, node.values, strict=True)
                kept = [value for target, value in pairs if not self._is_alias(function.name, target)]
                if any(self._is_kept(Value(function.name, value)) for value in kept):
                    return node
            elif not isinstance(node, (*_COMPARING, *_PASSING_ON)):
                operands = _list_operands(function.name, node)
                if any(map(self._is_kept, operands)):
                    return node
        return None

    def find_disguised_reliance(self, code: Iterable[Located]) -> ir.Node | None:
        """Return the first node that ends a loop at the parameter, or scales or wraps a number by it.

        A ring buffer does the same with its capacity, so this is weaker evidence.
        """
        for function, node in code:
            if isinstance(node, _COMPARING):
                if self._ends_a_loop(function.name, node):
                    return node
            elif isinstance(node, ir.Arithmetic) and node.op in _SCALING:
                operands = _list_operands(function.name, node)
                if any(map(self._is_computed_from, operands)) and any(map(self._varies, operands)):
                    return node
        return None

    def has_argument(self, step: str) -> bool:
        """Return whether the parameter limits the arguments that the search gives a step."""
        return any(self._bounds(variable.type) for variable in self._program.functions[step].parameters)

    def _without_sizes(self, code: Iterable[Located]) -> Iterator[Located]:
        """Yield the nodes that are no part of a size, or of a test such as `x in range(self.seats)`."""
        skipped = set[int]()
        for function, node in code:
            if isinstance(node, ir.Expr) and self._is_size(Value(function.name, node)):
                skipped.update(map(id, ir.walk(node)))
            if isinstance(node, ir.Contains) and isinstance(node.collection, ir.Range):
                skipped.add(id(node.collection))
            if id(node) not in skipped:
                yield function, node

    def _lists(self, function: str, node: ir.Node) -> bool:
        if isinstance(node, ir.Range):
            return self._has_operand(function, node)
        return not self.names.isdisjoint(self._reads.as_listing([node]))

    def _tests_the_parameter(self, test: Value) -> bool:
        match test.expr:
            case ir.Order() | ir.Equal():
                return self._has_operand(test.function, test.expr)
            case ir.Contains(collection=ir.Range() as numbers):
                return self._has_operand(test.function, numbers)
        return False

    def _ends_a_loop(self, function: str, comparison: ir.Node) -> bool:
        """Return whether a comparison is of the parameter with the item or the counter of a loop."""
        for part in BreadthFirst(_list_operands(function, comparison), self._list_inputs):
            is_counter = isinstance(part.expr, ir.Local) and self._assignments[part.function, part.expr.name] > 1
            if is_counter or self._flow.iterated_over(part):
                return self._has_operand(function, comparison)
        return False

    def _is_kept(self, value: Value) -> bool:
        """Return whether a number comes from the parameter, other than as the headroom `self.seats - self.sold`."""

        def list_inputs(whole: Value) -> list[Value]:
            match whole.expr:
                case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT) as difference:
                    if any(map(self._varies, _list_operands(whole.function, difference))):
                        return []  # it says no more than a comparison
            return self._list_inputs(whole)

        return any(map(self._is_spelling, BreadthFirst([value], list_inputs)))

    def _varies(self, value: Value) -> bool:
        """Return whether a number differs between states or steps."""
        if self._is_fixed_by_parameter(value):
            return False
        parts = self._flow.expand(value)
        return any(isinstance(part.expr, _OF_THE_STATE) or self._flow.is_chosen(part) for part in parts)

    def _has_operand(self, function: str, node: ir.Node) -> bool:
        return any(map(self._is_computed_from, _list_operands(function, node)))

    def _is_computed_from(self, value: Value) -> bool:
        """Return whether a number is the parameter, or the result of arithmetic on it."""
        return any(map(self._is_spelling, BreadthFirst([value], self._list_inputs)))

    def _is_spelling(self, value: Value) -> bool:
        return not self.names.isdisjoint(self._reads.as_number([value.expr])) or self._is_size(value)

    def _is_size(self, value: Value) -> bool:
        return isinstance(value.expr, _MEASURING) and self._is_fixed_by_parameter(value)

    def _is_fixed_by_parameter(self, value: Value) -> bool:
        """Return whether an expression reads the parameter, and nothing that differs between states or steps."""

        def list_iterables(whole: Value) -> list[Value]:
            return [iterable for part in self._flow.expand(whole) for iterable in self._flow.iterated_over(part)]

        parts = [part for whole in BreadthFirst([value], list_iterables) for part in self._flow.expand(whole)]
        nodes = list(ir.walk(*(part.expr for part in parts)))
        maps = {id(map_) for node in nodes for map_ in _list_maps_read_for_keys(node)}
        for part in parts:
            is_argument = self._flow.is_chosen(part) and not self._flow.iterated_over(part)
            if is_argument or (isinstance(part.expr, _OF_THE_STATE) and id(part.expr) not in maps):
                return False
        return not self.names.isdisjoint(self._reads.in_any_way(nodes))

    def _list_inputs(self, value: Value) -> list[Value]:
        function, expr = value
        match expr:
            case ir.Arithmetic(op=ir.ArithmeticOp.REMAINDER, left=left):  # it wraps any value, however large
                return [Value(function, left)]
            case ir.Arithmetic() | ir.Absolute():
                return _list_operands(function, expr)
            case ir.Local(name=name) if self._assignments[function, name] > 1:
                return []  # each assignment to it is a use of its own
        return self._flow.copied_from(value)

    def _is_alias(self, function: str, target: ir.ToLocal | ir.ToField) -> bool:
        return isinstance(target, ir.ToLocal) and self._assignments[function, target.name] == 1

    def _is_bounded_field(self, node: ir.Node) -> bool:
        return isinstance(node, ir.ReadField | ir.ToField) and self._bounds(node.type)

    def _bounds(self, type_: ir.Type) -> bool:
        ends = (end for part in walk_types([type_]) for end in bounds_of(part))
        return not self.names.isdisjoint(names_in_bounds(ends))


def _list_operands(function: str, node: ir.Node) -> list[Value]:
    return [Value(function, child) for child in ir.children(node) if isinstance(child, ir.Expr)]


def _list_maps_read_for_keys(node: ir.Node) -> list[ir.Expr]:
    """Return the operands that are a `Map`, whose keys never change, unless the node reads their values."""
    if not isinstance(node, ir.Length | ir.Generator | ir.ToSet | ir.ToSeq | ir.Sorted):
        return []
    operands = [child for child in ir.children(node) if isinstance(child, ir.Expr)]
    return [operand for operand in operands if type(operand.type) is ir.MapT]
