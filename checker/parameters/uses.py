"""The uses of each parameter: what it limits, and whether a search can notice that it did.

    term: Annotated[int, Range(0, "terms")]    # FIELD: a step beyond it is pruned, and the search counts that
    require(self.term < self.terms)            # GUARD: the step is merely disabled, which leaves no mark

If a parameter only prunes and nothing was pruned, a result claims to hold for its higher values too. A missed use
would make that claim false, whereas an extra one only costs a search. So code that is not compiled counts as a guard
that reads every parameter.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from enum import Enum
from typing import NamedTuple, assert_never

from ...models.language import Bag, Byzantine, Crash, Fifo, Partition
from ...models.language.arithmetic import names_in, rises_with
from ...models.language.faults import forging_faults
from ...models.language.limits import declared_limits
from ...models.language.parameters import Derived
from ..ir.expressions import (
    Arithmetic,
    ArithmeticOp,
    Call,
    Conditional,
    Domain,
    Every,
    Expr,
    Generator,
    Heard,
    HeardWhere,
    Literal,
    Logic,
    LogicOp,
    Order,
    OrderOp,
    Parameter,
    Quantified,
    Quantifier,
    Widen,
)
from ..ir.features import heard_class
from ..ir.fits import parts
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.statements import Assert, Broadcast, For, If, Require, Return, Send
from ..ir.types import Bound, DictT, Int, MapT, SeqT, SymbolT, Type
from ..ir.walk import children, walk


class Use(Enum):
    """The thing that a parameter limits or determines."""

    FIELD = "the range or length of a field"
    MESSAGE = "the range or length of a message field"
    CAPACITY = "the capacity of the network"
    CONSTRAINT = "a constraint"
    ARGUMENT = "the range or length of an argument"
    GUARD = "a guard or branch"
    LOOP = "a loop"
    VALUE = "a value that a step or a default computes"
    MAP_KEY = "the keys of a map"
    LOWER_END = "the lower end of a range"
    ASSUMPTION = "an assumption"
    PROPERTY = "a property or assertion"
    SIZE = "the number of processes or symbols"
    FAULTS = "a number of faults, duplicates or copies"
    DERIVED = "a derived parameter"
    FITS = "a parameter constraint"


PRUNING = frozenset({Use.FIELD, Use.MESSAGE, Use.CAPACITY, Use.CONSTRAINT})
"""The uses that remove behaviours only by pruning, which a search counts."""

IN_STEPS = frozenset({Use.ARGUMENT, Use.GUARD, Use.LOOP, Use.VALUE, Use.MAP_KEY, Use.LOWER_END})
"""The uses that can disable a step or change its effect, and leave no pruned step."""

SILENT = frozenset(Use) - PRUNING - {Use.DERIVED, Use.FITS}
"""The uses by which another value can change a verdict although nothing was pruned."""


_UPPER_ENDS = frozenset({Use.FIELD, Use.MESSAGE, Use.CAPACITY, Use.ARGUMENT, Use.FAULTS})
"""The uses as a declared limit, of which a higher one allows every behaviour that a lower one does."""


class ParameterUse(NamedTuple):
    """One use of a parameter.

    `subject` names the field, the derived parameter, or the function of the step or property. Pruned steps are
    `counted_as` the first parameter of the bound, which need not be this one.
    """

    parameter: str
    use: Use
    subject: str
    counted_as: str = ""
    widens: bool = False
    """Whether a higher value can only allow more here, as in `require(self.term < self.terms)`."""


class ParameterUses:
    """All uses of the parameters and cluster sizes of a program. A parameter also has those of its derived parameters.

    The analysis over-approximates: it includes code that never runs. Recovery goals are not compiled, so not included.
    """

    def __init__(self, program: Program) -> None:
        self._names = {parameter.name for parameter in program.parameters} | {
            cluster.name for cluster in program.clusters
        }
        rules = {p.name: p.default.rule for p in program.parameters if isinstance(p.default, Derived)}
        # code that could not be compiled may read any parameter
        unknown = [
            ParameterUse(parameter.name, Use.GUARD, "") for parameter in program.parameters if program.uncompiled
        ]
        uses = {*_declared_uses(program), *_CodeUses(program).find(), *_derivations(rules), *unknown}
        new = set(uses)
        while new := {source for use in new for source in _of_sources(use, rules.get(use.parameter, ""))} - uses:
            uses |= new
        self.all = frozenset(uses)

    def of(self, name: str) -> frozenset[Use]:
        """Return the kinds of use of one parameter."""
        return frozenset(use.use for use in self.all if use.parameter == name)

    def used_as(self, uses: Collection[Use], subjects: Collection[str] | None = None) -> frozenset[str]:
        """Return the parameters with one of these uses, in any subject or in the given ones."""
        matching = (use for use in self.all if use.use in uses)
        return frozenset(use.parameter for use in matching if subjects is None or use.subject in subjects)

    def limiting_steps(self, functions: Collection[str] | None = None) -> frozenset[str]:
        """Return the parameters that can disable or change any step, or the given ones, without pruning it."""
        # The keys of a map and the lower end of a range belong to a field, which any step may read.
        return self.used_as(IN_STEPS, functions) | self.used_as((Use.MAP_KEY, Use.LOWER_END))

    def only_pruning(self, *, deadlock: bool) -> frozenset[str]:
        """Return the parameters of which a higher value keeps every behaviour, and every violation, of a lower one.

        A step that a higher value enables can resolve a `deadlock`, whereas a pruned step counts as enabled.
        """
        relevant = (use for use in self.all if use.use not in (Use.DERIVED, Use.FITS))
        others = {use.parameter for use in relevant if not use.widens or (deadlock and use.use not in PRUNING)}
        return frozenset(self._names - others)

    def behind(self, pruned: Collection[str]) -> frozenset[str]:
        """Return the parameters of the bounds and constraints that pruned a search, given the keys of its counts."""
        constraints = self.used_as([Use.CONSTRAINT]) if set(pruned) - self._names else ()
        sharing = (use.parameter for use in self.all if use.counted_as and use.counted_as in pruned)
        return frozenset([*self._names.intersection(pruned), *sharing, *constraints])

    def limiting(self, pruned: Collection[str]) -> frozenset[str]:
        """Return the parameters that may have limited an exhaustive search. No value of any other changes it."""
        return self.used_as(SILENT) | self.behind(pruned)


def _derivations(rules: dict[str, str]) -> Iterator[ParameterUse]:
    return (ParameterUse(source, Use.DERIVED, name) for name, rule in rules.items() for source in names_in(rule))


def _of_sources(use: ParameterUse, rule: str) -> Iterator[ParameterUse]:
    """Yield a use of a derived parameter as one of each parameter in its rule."""
    if rule:
        for name in names_in(rule):
            yield use._replace(parameter=name, widens=use.widens and rises_with(rule, name))


def _declared_uses(program: Program) -> Iterator[ParameterUse]:
    """Yield the uses in clusters, fields, the network and faults."""
    yield from (ParameterUse(cluster.name, Use.SIZE, cluster.name) for cluster in program.clusters)
    yield from (ParameterUse(name, Use.PROPERTY, name) for name in declared_limits(program.cls))
    for field in (*program.shared, *(field for process in program.processes for field in process.fields)):
        yield from _in_type(field.type, Use.FIELD, field.name)
    if isinstance(program.network, Bag | Fifo):
        yield from _in_bound(program.network.capacity, Use.CAPACITY, "network")
    for fault in program.faults:
        if isinstance(fault, Byzantine):  # properties exempt the faulty processes, so more of them can hide a violation
            yield from _in_bound(fault.at_most, Use.FAULTS, "faults", is_upper=False)
        elif isinstance(fault, Crash | Partition):
            yield from _in_bound(fault.times, Use.FAULTS, "faults")
        else:
            assert_never(fault)
    if isinstance(program.network, Bag):
        yield from _in_bound(program.network.duplicates, Use.FAULTS, "faults")
        # a copy too many is dropped, so a lower limit has states that a higher one lacks
        yield from _in_bound(program.network.copies, Use.FAULTS, "faults", is_upper=False)


def _in_bound(bound: Bound, use: Use, subject: str, *, is_upper: bool = True) -> Iterator[ParameterUse]:
    names = [] if bound is None else names_in(bound)
    for name in names:
        widens = is_upper and use in _UPPER_ENDS and rises_with(str(bound), name)
        yield ParameterUse(name, use, subject, names[0] if use in PRUNING else "", widens)


def _in_type(type_: Type, use: Use, subject: str) -> Iterator[ParameterUse]:
    match type_:
        case Int(lo=lo, hi=hi):
            yield from _in_bound(lo, Use.LOWER_END if use in PRUNING else use, subject, is_upper=False)
            yield from _in_bound(hi, use, subject)
        case SeqT(most=most):
            yield from _in_bound(most, use, subject)
        case SymbolT(cls=cls):
            yield from (found._replace(use=Use.SIZE, counted_as="") for found in _in_bound(cls.size, use, cls.__name__))
        case MapT(key=key) if not isinstance(type_, DictT):  # it has every key, whereas a dict prunes a key too many
            yield from _in_type(key, Use.MAP_KEY, subject)
    for part in parts(type_):
        yield from _in_type(part, use, subject)


class _Summary(NamedTuple):
    """The parameters and the callees of a function, each with the use that its position gives it."""

    uses: set[ParameterUse]
    calls: set[tuple[str, Use]]


class _CodeUses:
    """The uses in functions, attributed to the step or property that calls them."""

    def __init__(self, program: Program) -> None:
        self._program = program
        self._summaries: dict[str, _Summary] = {}
        calls = (node for node in walk(*program.functions.values()) if isinstance(node, Call))
        self._called = {name for call in calls for name in call.functions}

    def find(self) -> Iterator[ParameterUse]:
        """Yield the uses in all code. A function in no known role counts as a step, which assumes the most."""
        program = self._program
        for field in (*program.shared, *(field for process in program.processes for field in process.fields)):
            yield from self._with_callees(_summarise([field.default]), field.name, Use.VALUE)
        properties = (*program.properties, *program.temporal)
        predicates = [name for declared in properties for name in (declared.function, declared.witness) if name]
        roles = {
            Use.VALUE: [
                *program.steps,
                *(name for name in program.histories if name not in program.mappings),
                *(condition.function for condition in program.fault_conditions),
            ],
            Use.CONSTRAINT: program.constraints,
            Use.ASSUMPTION: [assumption.function for assumption in program.assumptions],
            Use.PROPERTY: [*predicates, *program.mappings],
            Use.FITS: program.rules,
        }
        for role, names in roles.items():
            for name in names:
                yield from self._of_root(name, role)
        for name in [name for name in program.functions if name not in self._summaries]:
            yield from self._of_root(name, Use.VALUE)

    def _of_root(self, name: str, role: Use) -> Iterator[ParameterUse]:
        is_handler = any(
            handler.function == name for process in self._program.processes for handler in process.handlers
        )
        if is_handler:
            use = Use.MESSAGE
        elif role is Use.VALUE:
            use = Use.ARGUMENT
        else:
            use = role
        for variable in self._program.functions[name].parameters:
            yield from _in_type(variable.type, use, name)
            if is_handler and forging_faults(self._program.faults):
                yield from _in_type(variable.type, Use.ARGUMENT, name)  # only well-typed messages are forged
        yield from self._with_callees(self._summary(name), name, role)

    def _with_callees(self, root: _Summary, subject: str, role: Use) -> Iterator[ParameterUse]:
        seen: set[tuple[str, Use]] = set()
        todo = [(root, Use.VALUE)]
        while todo:
            summary, position = todo.pop()
            for found in summary.uses:
                if role is not Use.VALUE:
                    use: Use = role
                elif found.use is Use.VALUE:
                    use = position
                else:
                    use = found.use
                yield found._replace(use=Use.SIZE if found.use is Use.SIZE else use, subject=subject)
            calls = {(name, position if use is Use.VALUE else use) for name, use in summary.calls} - seen
            seen |= calls
            todo += [(self._summary(name), use) for name, use in calls]

    def _summary(self, name: str) -> _Summary:
        if name not in self._summaries:
            program = self._program
            is_constraint = name in program.constraints and name not in self._called
            self._summaries[name] = _summarise(program.functions[name].body, is_constraint=is_constraint)
        return self._summaries[name]


def _summarise(nodes: Iterable[Node], *, is_constraint: bool = False) -> _Summary:
    summary = _Summary(set(), set())
    todo = [(node, Use.VALUE, False) for node in nodes]
    while todo:
        node, position, widens = todo.pop()
        special: dict[int, Use] = {}
        is_filter = isinstance(node, Require) or (is_constraint and isinstance(node, Return))
        rising: Sequence[Node] = []
        if is_filter:
            rising = list(children(node))
        elif widens:
            rising = _rising_operands(node)
        match node:
            case Parameter(name=name):
                summary.uses.add(ParameterUse(name, position, "", widens=widens))
            case Call(functions=functions):
                summary.calls.update((name, position) for name in functions)
            case Domain(type=type_):
                summary.uses.update(_in_type(type_, Use.LOOP, ""))
            case Every(type=DictT(), value=Literal(value=None)):
                pass  # an empty dict
            case Every(type=MapT(key=key)):
                summary.uses.update(_in_type(key, Use.MAP_KEY, ""))
            case Send(message=message) | Broadcast(message=message):
                summary.uses.update(_in_type(message.type, Use.MESSAGE, ""))
            case Heard() | HeardWhere():  # nobody has sent or forged a message beyond a bound
                summary.uses.update(_in_type(heard_class(node), Use.GUARD, ""))
            case Require(condition=test) | If(test=test) | Conditional(test=test):
                special = {id(test): Use.GUARD}
            case Assert(condition=test):
                special = {id(test): Use.PROPERTY}
            case For(iterable=iterable):
                special = {id(iterable): Use.LOOP}
            case Generator(iterable=iterable, conditions=conditions):
                special = {id(iterable): Use.LOOP, **dict.fromkeys(map(id, conditions), Use.GUARD)}
        todo += [(child, special.get(id(child), position), child in rising) for child in children(node)]
    return summary


def _rising_operands(node: Node) -> list[Expr]:
    """Return the operands with whose value that of an expression rises, where true is higher than false."""
    match node:
        case Logic(op=LogicOp.AND, items=items):
            return list(items)
        case Quantified(quantifier=Quantifier.ALL, body=operand) | Widen(value=operand):
            return [operand]
        case Order(op=op, left=left, right=right) if left != right:
            return [right if op in (OrderOp.LESS, OrderOp.LESS_EQUAL) else left]
        case Arithmetic(op=ArithmeticOp.ADD, left=left, right=right):
            return [left, right]
        case Arithmetic(op=ArithmeticOp.SUBTRACT, left=left, right=right) if left != right:
            return [left]
    return []
