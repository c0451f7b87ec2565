"""The parameters that code can read at run time, if its state is laid out for higher values."""

from __future__ import annotations

from ...models.language import Bag, Fifo
from ...models.language.arithmetic import names_in
from ...models.language.faults import budget_of
from ..ir.expressions import Domain, Every, Literal, MakeMap, MapOf, MapUpdate, Parameter, Range
from ..ir.fits import parts
from ..ir.program import Function, Program
from ..ir.statements import Broadcast, Send
from ..ir.types import Bound, DictT, Int, MapT, SeqT, SetT, SymbolT, Type
from ..ir.walk import walk


class BoundRules:
    """The bounds that occur in a program, by whether raising them leaves room for every smaller instance.

    `limits` has the expressions of upper ends, lengths and counts. `flexible` has the int parameters that determine
    nothing else about the layout: no number of processes or symbols, no lower end, and no keys of a total map.
    """

    def __init__(self, program: Program) -> None:
        self._limits: set[Bound] = set()
        self._structural: set[str] = set()
        self._seen: set[tuple[int, bool]] = set()
        nodes = list(walk(*program.functions.values(), *program.processes, *program.shared))
        # The new entries of a dict have the type of a total map, but are never stored as one.
        entries = {id(node.entries) for node in nodes if isinstance(node, MapUpdate) and isinstance(node.type, DictT)}
        for node in nodes:
            if isinstance(node, MakeMap | MapOf) and id(node) in entries:
                continue
            if isinstance(type_ := getattr(node, "type", None), Type):
                self._add(type_)
            match node:
                case Function(returns=returns):
                    self._add(returns)
                case Domain(type=domain):  # Of all domains, only a range is a prefix of its wider version.
                    self._add(item := parts(domain)[0], is_structural=not isinstance(item, Int))
                case Every(type=DictT(key=key), value=item) if not (isinstance(item, Literal) and item.value is None):
                    self._add(key, True)
                case Range(step=step):
                    self._structural |= {part.name for part in walk(step) if isinstance(part, Parameter)}
        for name in program.steps:  # Arguments and messages are compared as Python values, which have every key.
            for parameter in program.functions[name].parameters:
                self._fix_keys(parameter.type)
        for node in nodes:
            if isinstance(node, Send | Broadcast):
                self._fix_keys(node.message.type)
        for process in program.processes:
            for handler in process.handlers:
                self._add(handler.message)
        network = program.network
        self._limits |= {budget_of(fault) for fault in program.faults}
        if isinstance(network, Bag | Fifo):
            self._limits |= {network.capacity}
        if isinstance(network, Bag):
            self._limits |= {network.duplicates, network.copies}
        self.limits = tuple(sorted(limit for limit in self._limits if isinstance(limit, str)))
        self.flexible = frozenset(p.name for p in program.parameters if isinstance(p.type, Int)) - self._structural

    def _add(self, type_: Type, is_structural: bool = False) -> None:
        if (id(type_), is_structural) in self._seen:
            return
        self._seen.add((id(type_), is_structural))
        match type_:
            case Int(lo=lo, hi=hi):
                self._add_bound(lo, True)
                self._add_bound(hi, is_structural)
            case SetT(item=item):
                self._fix_keys(item)
            case SeqT(most=most):
                self._add_bound(most, is_structural)
            case SymbolT(cls=cls):
                self._add_bound(cls.size, True)
            case DictT(key=key):  # The keys above the bound are absent.
                self._fix_keys(key)
            case MapT(key=key):
                self._add(key, True)
        for part in parts(type_):
            self._add(part, is_structural)

    def _fix_keys(self, type_: Type) -> None:
        if isinstance(type_, MapT):
            self._add(type_.key, True)
        for part in parts(type_):
            self._fix_keys(part)

    def _add_bound(self, bound: Bound, is_structural: bool) -> None:
        if is_structural and bound is not None:
            self._structural.update(names_in(bound))
        else:
            self._limits.add(bound)
