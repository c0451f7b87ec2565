"""The space of clauses: quantifiers, terms and atoms, derived from the declared types of a program.

A clause has up to four literals, under at most two quantifiers. A quantifier ranges over the processes of a cluster,
the messages of a class, a symbol type, or the members of a set.

A literal tests an enum, a `Literal`, the class of a union, `None` or a Boolean, compares two values of one type, tests
membership, or calls a Boolean helper. It may also say that a sequence of constants still has its default. Integers are
compared only if the same parameters bound them. If the proof lifts no bound, those of a small range are also compared
with its values.

A clause under two quantifiers normally relates their variables. If no such clause helps, an unrelated pair of literals
is tried, such as "if a client holds the lock, the server has a holder".
"""

from __future__ import annotations

import itertools
import json
import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property, partial

from ...models.language import Byzantine, MessageSet, Process, is_faulty, outlasts
from ...models.language.arithmetic import names_in
from ...models.language.literals import StringLiteral
from .. import ir
from ..engines.symbolic.context import EncodingContext
from ..ir.callgraph import reachable_functions, walk_reachable
from ..ir.features import HEARD
from ..ir.timers import declared, is_timer
from .slicing import reads_any
from .templates import Template
from .terms import SELF, Loop, Namespace, Term, atom, grouped, term

MAX_LITERALS = 4

MAX_COMBINATIONS = 100
"""The most ways to fill one tuple, record or argument list with terms."""

MAX_CONSTANTS = 8
"""Integers of a constant range up to this size are compared with each of its values."""

_SCALARS = (ir.Bool, ir.Int, ir.EnumT, ir.RefT, ir.SymbolT)
_EFFECTS = (ir.ToField, ir.Send, ir.Broadcast, ir.Disconnect, ir.Require, ir.Sync)
_PARTIAL = (ir.Assert, ir.SeqItem, ir.OnlyOf)
_COMPUTED = (ir.Arithmetic, ir.Rank, ir.Generator, ir.For, ir.Conditional, ir.If, ir.SetOperation)


class Grammar:
    """The templates of a program. They do not read the `hidden` fields.

    With `history`, they speak of the messages sent so far, and otherwise of those in flight.
    """

    def __init__(self, context: EncodingContext, names: Namespace, hidden: frozenset[str], history: bool) -> None:
        self.history = history
        self.context = context
        self.program = context.program
        self.names = names
        self.hidden = hidden

    def templates(self) -> list[Template]:
        """Return the templates without a variable, with one, and with each pair."""
        ones = list(self._ranges(""))
        pairs = [(*one, *two) for i, two in enumerate(self._ranges("2")) for one in ones[: i + 1]]
        sized = [(0, ()), *((0, one) for one in ones), *((1, pair) for pair in pairs)]
        return [
            Template(self.names, loops, partial(self.atoms, loops, not cost), cost, MAX_LITERALS)
            for cost, loops in sized
        ]

    @cached_property
    def liars(self) -> tuple[type[Process], ...]:
        """The classes whose processes may be Byzantine."""
        return tuple(fault.of for fault in self.program.faults if isinstance(fault, Byzantine))

    # Quantifiers

    def _ranges(self, suffix: str) -> Iterator[tuple[Loop, ...]]:
        """Yield the things to quantify over. A member of a process's set takes two loops."""
        for cluster in self.program.clusters:
            loop = self.loop(self.processes(cluster), suffix)
            yield from self._nested(loop, suffix)
        types = (part for field in self.program.shared for part in types_in(field.type))
        for symbol in dict.fromkeys(part for part in types if isinstance(part, ir.SymbolT)):
            yield from self._nested(self.loop(self._domain(symbol), suffix), suffix)
        for message in dict.fromkeys(route.message for route in self.context.routes):
            yield (self.loop(self.messages(message), suffix),)
        for whole in self._global_terms:
            if isinstance(whole.type, ir.SetT) and not isinstance(whole.type.item, ir.EnumT | ir.SymbolT | ir.SetT):
                yield (self.loop(whole, suffix),)

    def processes(self, cluster: ir.ClusterOf) -> Term:
        """Return the term for the processes of a cluster."""
        return self._own(cluster.name, ir.SeqT(cluster.process))

    def messages(self, message: ir.RecordT) -> Term:
        """Return the term for the messages of a class."""
        arguments = self.names.name(message.cls)
        if self.liars:
            arguments += ", correct_only=True"
        return self._own(f"{'sent' if self.history else 'under_way'}({arguments})", ir.SetT(ir.SentT(message)))

    def _nested(self, loop: Loop, suffix: str) -> Iterator[tuple[Loop, ...]]:
        yield (loop,)
        for inner in self._terms((loop,), follow=False):
            if isinstance(inner.type, ir.SetT) and loop.variable.text in inner.variables and not inner.guards:
                yield loop, self.loop(inner, f"{suffix}", taken=loop.variable.text)

    def loop(self, source: Term, suffix: str, taken: str = "") -> Loop:
        """Return a quantifier over a collection, whose variables end in `suffix`."""
        item = ir.parts(source.type)[0]
        used = {taken}

        def fresh(type_: ir.Type) -> str:
            name = _noun(type_) + suffix
            while name in used:
                name = f"other_{name}"
            used.add(name)
            return name

        if not isinstance(item, ir.TupleT) or len(item.items) < 2:
            variable = Term(fresh(item), item)
            return Loop(f"for {variable.text} in {source.text}", source, variable, (variable,))
        names = [fresh(part) for part in item.items]
        variable = Term(", ".join(names), item)
        items = (Term(name, item.items[i], f"{{0}}[{i}]", (variable,)) for i, name in enumerate(names))
        return Loop(f"for {variable.text} in {source.text}", source, variable, tuple(items))

    def _own(self, member: str, type_: ir.Type) -> Term:
        return term(f"{{0}}.{member}", type_, SELF)

    def _domain(self, of: ir.SymbolT | ir.RefT) -> Term:
        return self._own(f"domain({self.names.name(of.cls)})", ir.SeqT(of))

    # Terms

    @cached_property
    def _global_terms(self) -> list[Term]:
        fields = [
            self._own(field.name, field.type)
            for field in declared(self.program.shared)
            if field.name not in self.hidden
        ]
        helpers = [f for f in self._helpers(ir.ProtocolT(self.program.cls)) if not f.parameters]
        results = [self._own(f"{_method(f)}()", f.returns) for f in helpers]
        sets = [result for result in results if isinstance(result.type, ir.SetT)]
        records = [result for result in results if isinstance(result.type, ir.RecordT)]
        return [*(part for whole in (*fields, *sets) for part in self.components(whole)), *records]

    def _helpers(self, owner: ir.Type) -> list[ir.Function]:
        return [function for function in self._useful_functions if function.owner == owner]

    @cached_property
    def _useful_functions(self) -> list[ir.Function]:
        """The pure methods that compute something that no atom over fields says."""
        program, useful = self.program, []
        entries = {*program.steps, *(declared.function for declared in program.properties)}
        for function in reachable_functions(program, *program.steps, *(p.function for p in program.invariants)):
            nodes = list(walk_reachable(program, *function.body))
            # Membership in a set of messages says little if they can disappear.
            vanishing = () if isinstance(program.network, MessageSet) else (ir.UnderWay,)
            banned = (*_EFFECTS, *_PARTIAL, *HEARD, *vanishing)
            is_method = function.owner is not None and all(
                hasattr(c, _method(function)) for c in ir.owner_classes(function.owner)
            )
            if (
                is_method
                and function.name not in entries
                and not reads_any(program, function.name, self.hidden)
                and any(isinstance(node, _COMPUTED) for node in nodes)
                and any(isinstance(node, ir.ReadField | ir.Identity) for node in nodes)
                and not any(isinstance(node, banned) for node in nodes)
            ):
                useful.append(function)
        return useful

    def _terms(self, loops: Sequence[Loop], follow: bool) -> list[Term]:
        """Return the terms under some quantifiers. With `follow`, include the processes that a variable refers to."""
        terms = [part for loop in loops for bound in loop.terms for part in self.components(bound)]
        owned = {operand.text for operand in terms if isinstance(operand.type, ir.ProcessT)}
        keys = [
            operand
            for operand in terms
            if not (operand.parts and operand.parts[0].text in owned and operand.form != "{0}.id")
        ]
        if follow:
            for key in keys:
                if isinstance(key.type, ir.RefT) and key.form != "{0}.id" and (cluster := self._cluster(key.type)):
                    terms += self.components(
                        term("{0}[{1}]", cluster.process, self._own(cluster.name, ir.Never()), key)
                    )
        terms += self._global_terms
        for whole in list(terms):
            for value in look_ups(whole, keys):
                terms += self.components(value)
        return terms

    def _cluster(self, ref: ir.RefT) -> ir.ClusterOf | None:
        clusters = [cluster for cluster in self.program.clusters if issubclass(cluster.process.classes[0], ref.cls)]
        return clusters[0] if len(clusters) == 1 else None

    def components(self, whole: Term) -> Iterator[Term]:
        """Yield a term and the terms that select its parts."""
        match whole.type:
            case ir.Int(lo=int(lo), hi=str(hi)) if lo > 0 and hi.endswith(f"+ {lo}"):
                yield term(f"{{0}} - {lo}", ir.Int(0, hi), whole)  # a position after an item, compared as an index
                return
            case ir.SentT(message=ir.RecordT() as message):
                routes = [route for route in self.context.routes if route.message == message]
                for i, end in enumerate(("sender", "to")):
                    classes = {self.context.class_of(route.ends[i]).type.classes[0] for route in routes}
                    yield term(f"{{0}}.{end}", ir.RefT(classes.pop() if len(classes) == 1 else Process), whole)
                yield from self.components(term("{0}.message", message, whole))
                return
        yield whole
        for part in self._selections(whole):
            yield from self.components(part)

    def _selections(self, whole: Term) -> Iterator[Term]:
        match whole.type:
            case ir.OptionalT() if not is_timer(whole.type):
                yield whole.unwrapped()
            case ir.SeqT(most=most):
                yield term("len({0})", ir.Int(0, most), whole)
            case ir.MapT(key=key, value=value) if not getattr(whole.type, "boxed", False):
                for constant in self.constants(key):
                    form = f"{{0}}.get({constant})" if isinstance(whole.type, ir.DictT) else f"{{0}}[{constant}]"
                    yield term(form, value, whole)
            case ir.TupleT(items=items):
                yield from (term(f"{{0}}[{i}]", item, whole) for i, item in enumerate(items))
            case ir.RecordT(names=names, items=items):
                fields = [term(f"{{0}}.{name}", item, whole) for name, item in zip(names, items, strict=True)]
                yield from fields
                for start, run in itertools.product(fields, repeat=2):
                    if isinstance(run.type, ir.SeqT) and _family(start.type) in self._lengths:
                        yield term("{0} + len({1})", start.type, start, run)  # the end of a segment
            case ir.ProcessT(classes=(cls,)):
                if not whole.form:
                    yield term("{0}.id", ir.RefT(cls), whole)
                if issubclass(cls, self.liars):
                    yield term(f"{self.names.name(is_faulty)}({{0}})", ir.Bool(), whole)
                fields_ = next(process.fields for process in self.program.processes if process.type == whole.type)
                yield from (term(f"{{0}}.{field.name}", field.type, whole) for field in declared(fields_))
                for function in self._helpers(whole.type):
                    if not function.parameters and isinstance(function.returns, _SCALARS):
                        yield term(f"{{0}}.{_method(function)}()", function.returns, whole)

    @cached_property
    def _lengths(self) -> set[object]:
        """The families of integers that count the items of a stored sequence."""
        return {_family(ir.Int(0, field.type.most)) for field in self._fields if isinstance(field.type, ir.SeqT)}

    @cached_property
    def _blanks(self) -> set[tuple[object, object]]:
        """The integers that mean "none yet", with their families. Other constants would fit a clause to the bounds."""
        starts = ((field.type, node) for field in self._fields for node in ir.walk(field.default))
        blanks = {
            (_family(type_), node.value)
            for type_, node in starts
            if isinstance(node, ir.Literal) and isinstance(type_, ir.Int)
        }
        return blanks | {(family, 0) for family in self._lengths}

    def is_slot(self, type_: ir.Type) -> bool:
        """Return whether a type, other than an identity, is the key of a stored map or the item of a stored set."""
        stored = (field.type for field in self._fields if isinstance(field.type, ir.MapT | ir.SetT))
        return not isinstance(type_, ir.RefT) and any(
            is_comparable(type_, ir.parts(collection)[0]) for collection in stored
        )

    @property
    def _fields(self) -> tuple[ir.Field, ...]:
        return (*self.program.shared, *(field for process in self.program.processes for field in process.fields))

    # Atoms

    def atoms(self, loops: Sequence[Loop], follow: bool) -> list[Term]:
        """Return the atoms under some quantifiers."""
        terms = self._terms(loops, follow)
        tests = (test for one in terms for test in self.tests(one))
        pairs = (comparison for pair in itertools.combinations(terms, 2) for comparison in comparisons(*pair))
        # Values are built from the parts of one quantified thing, not from unrelated terms.
        groups = [self._terms(group, follow=False) for group in grouped(loops)]
        built = (
            built_atom for parts in groups for built_atom in (*self._quorums(terms, parts), *self._calls(terms, parts))
        )
        members = (membership for parts in groups for membership in self._memberships(terms, parts))
        rich = (replace(built_atom, is_rich=True) for built_atom in built)
        return list(dict.fromkeys([*members, *tests, *pairs, *self._deadlines(terms), *rich]))

    def _deadlines(self, terms: list[Term]) -> Iterator[Term]:
        for pair in itertools.permutations([operand for operand in terms if is_timer(operand.type)], 2):
            yield atom(f"{self.names.name(outlasts)}({{0}}, {{1}})", "", *pair)

    def constants(self, type_: ir.Type) -> list[str]:
        """Return each value of a Boolean, an enum or a small constant range, as part of a form."""
        match type_:
            case ir.Bool():
                return ["True", "False"]
            case ir.EnumT(cls=cls) if issubclass(cls, StringLiteral):
                quoted = (json.dumps(choice, ensure_ascii=False) for choice in cls)
                return [literal.replace("{", "{{").replace("}", "}}") for literal in quoted]
            case ir.EnumT(cls=cls):
                return [f"{self.names.name(cls)}.{member.name}" for member in cls]
            case ir.Int(lo=int(lo), hi=int(hi)) if hi - lo <= MAX_CONSTANTS:
                return list(map(str, range(lo, hi + 1)))
        return []

    def tests(self, one: Term) -> Iterator[Term]:
        """Yield the atoms about a single term."""
        match one.type:
            case ir.Bool():
                yield replace(one, denial=f"not {one.text}")
            case ir.OptionalT():
                yield atom("{0} is None", "{0} is not None", one)
            case ir.Int(lo=int(lo), hi=hi):
                # The values of a small constant range are usually states, like those of an enum.
                hi = hi if self.context.free else self.context.bound(hi)  # a clause may fit bounds that all stay
                is_small = isinstance(hi, int) and hi - lo <= MAX_CONSTANTS
                thresholds = []
                if is_small:
                    thresholds = list(range(lo, int(hi or 0)))
                elif (_family(one.type), lo) in self._blanks:
                    thresholds = [lo]
                for value in thresholds:
                    yield atom(f"{{0}} > {value}", f"{{0}} {'==' if value == lo else '<='} {value}", one)
            case ir.EnumT(cls=cls):
                same, differs = ("==", "!=") if issubclass(cls, StringLiteral) else ("is", "is not")
                for member in self.constants(one.type):
                    yield atom(f"{{0}} {same} {member}", f"{{0}} {differs} {member}", one)
            case ir.UnionT(items=records):
                for record in records:
                    yield atom(f"isinstance({{0}}, {self.names.name(record.cls)})", "", one)
            case ir.DictT(key=key) if not self.context.is_unbounded(key):
                yield atom("len({0}) > 0", "len({0}) == 0", one)
            case ir.SetT(item=ir.EnumT() | ir.Bool() as item):
                for member in self.constants(item):
                    yield atom(f"{member} in {{0}}", f"{member} not in {{0}}", one)
            case ir.SetT(item=item) if not self.context.is_unbounded(item):
                yield atom("len({0}) > 0", "len({0}) == 0", one)
            case ir.SeqT(item=ir.Bool() | ir.Int()):
                for start in self._constant_sequences(one):
                    yield atom(f"{{0}} == {start!r}", f"{{0}} != {start!r}", one)

    def _constant_sequences(self, one: Term) -> Iterator[object]:
        """Yield the default of a field that starts as a sequence of constants, such as a script or a table."""
        for field in self._fields:
            if one.form != f"{{0}}.{field.name}" or one.type != field.type:
                continue
            if isinstance(field.default, ir.Literal) and field.default.value:
                yield field.default.value

    def _memberships(self, terms: list[Term], parts: list[Term]) -> Iterator[Term]:
        for collection in terms:
            if isinstance(collection.type, ir.SetT):
                given = _matching(terms, collection.type.item)
                for member in (*given, *self.constructions(parts, collection.type.item)):
                    is_rich = member not in given or collection.text.endswith("()")
                    yield replace(atom("{0} in {1}", "{0} not in {1}", member, collection), is_rich=is_rich)

    def constructions(self, terms: list[Term], type_: ir.Type) -> Iterator[Term]:
        """Yield the tuples or records of a type that can be built from some terms."""
        if isinstance(type_, ir.TupleT | ir.RecordT) and type_.items:
            form = self._constructor(type_, [f"{{{i}}}" for i in range(len(type_.items))])
            for items in _combinations(terms, type_.items):
                copied = {item.parts[0] if item.parts else None for item in items}
                if len(copied) > 1 or not any(source and source.type == type_ for source in copied):
                    yield term(form, type_, *items)

    def _constructor(self, type_: ir.TupleT | ir.RecordT, items: Sequence[str]) -> str:
        if isinstance(type_, ir.RecordT):
            return f"{self.names.name(type_.cls)}({', '.join(items)})"
        return f"({', '.join(items)}{',' if len(items) == 1 else ''})"

    def _quorums(self, terms: list[Term], parts: list[Term]) -> Iterator[Term]:
        """Yield quorum tests of stored sets, and of the processes that a global set relates to other terms."""
        receivers = [
            operand for operand in terms if isinstance(operand.type, ir.ProcessT) and operand.type in self.counting
        ]
        sets = [operand for operand in terms if isinstance(operand.type, ir.SetT)]
        voters = [collection for collection in sets if isinstance(ir.parts(collection.type)[0], ir.RefT)]
        for relation in sets:
            if relation.variables != {SELF.text}:
                continue
            item = ir.parts(relation.type)[0]
            if isinstance(item, ir.TupleT | ir.RecordT) and item.items[1:] and isinstance(item.items[0], ir.RefT):
                member = self._constructor(item, ["voter", *(f"{{{i + 1}}}" for i in range(1, len(item.items)))])
                form, domain = f"frozenset(voter for voter in {{0}} if {member} in {{1}})", self._domain(item.items[0])
                voters += [
                    term(form, ir.SetT(item.items[0]), domain, relation, *rest)
                    for rest in _combinations(parts, item.items[1:])
                ]
        for voter_set in voters:
            # Quorum rules rarely differ within a class, so one process of each is asked.
            for receiver in {receiver.type: receiver for receiver in reversed(receivers)}.values():
                yield atom("{0}.is_quorum({1})", "", receiver, voter_set)

    @cached_property
    def counting(self) -> set[ir.Type | None]:
        """The process types that test quorums."""
        functions = list(reachable_functions(self.program, *self.program.steps))
        built_in = {node.owner.type for node in ir.walk(*functions) if isinstance(node, ir.Majority)}
        return {*built_in, *(function.owner for function in functions if _method(function) == "is_quorum")}

    def _calls(self, terms: list[Term], parts: list[Term]) -> Iterator[Term]:
        for owner in terms:
            for function in self._helpers(owner.type):
                types = [parameter.type for parameter in function.parameters]
                if types and isinstance(function.returns, ir.Bool) and all(isinstance(t, _SCALARS) for t in types):
                    form = f"{{0}}.{_method(function)}({', '.join(f'{{{i + 1}}}' for i in range(len(types)))})"
                    yield from (atom(form, "", owner, *arguments) for arguments in _combinations(parts, types))


def look_ups(whole: Term, keys: Iterable[Term]) -> Iterator[Term]:
    """Yield the values that these keys select, if a term is a map."""
    if isinstance(whole.type, ir.MapT) and not getattr(whole.type, "boxed", False):
        form = "{0}.get({1})" if isinstance(whole.type, ir.DictT) else "{0}[{1}]"
        for key in _matching(keys, whole.type.key):
            yield term(form, whole.type.value, whole, key)


def comparisons(one: Term, other: Term) -> Iterator[Term]:
    """Yield the atoms that compare two terms."""
    if is_comparable(one.type, other.type) and not isinstance(one.type, ir.Bool | ir.EnumT):
        if isinstance(one.type, ir.Int):
            yield atom("{0} < {1}", "{0} >= {1}", one, other)
            yield atom("{0} > {1}", "{0} <= {1}", one, other)
        if isinstance(one.type, (*_SCALARS, ir.RecordT, ir.TupleT)):
            yield atom("{0} == {1}", "{0} != {1}", one, other)


def is_comparable(one: ir.Type, other: ir.Type) -> bool:
    """Return whether two types hold the same kind of value."""
    if isinstance(one, ir.Int) and isinstance(other, ir.Int):
        return _family(one) == _family(other)
    if isinstance(one, ir.RefT) and isinstance(other, ir.RefT):
        return issubclass(one.cls, other.cls) or issubclass(other.cls, one.cls)
    return one == other


def _family(type_: ir.Type) -> object:
    """Return what an integer counts, judged by its upper bound: terms are compared with terms, not with indices."""
    if not isinstance(type_, ir.Int):
        return type_
    return frozenset(names_in(type_.hi)) if isinstance(type_.hi, str) else type_.hi


def _matching(terms: Iterable[Term], type_: ir.Type) -> list[Term]:
    return [operand for operand in terms if is_comparable(operand.type, type_)]


def _combinations(terms: list[Term], types: Sequence[ir.Type]) -> Iterator[tuple[Term, ...]]:
    """Yield the ways to choose a term of each type. If there are too many, drop the later, more indirect terms."""
    choices = [_matching(terms, type_) for type_ in types]
    while math.prod(map(len, choices)) > MAX_COMBINATIONS:
        max(choices, key=len).pop()
    return itertools.product(*choices)


def types_in(type_: ir.Type) -> Iterator[ir.Type]:
    """Yield a type and all that it contains."""
    yield type_
    for part in ir.parts(type_):
        yield from types_in(part)


def _method(function: ir.Function) -> str:
    return function.name.rpartition(".")[2]


def _noun(type_: ir.Type) -> str:
    """Return a name for a variable of a type."""
    match type_:
        case ir.SentT():
            return "m"
        case ir.ProcessT(classes=(cls, *_)):
            return cls.__name__[0].lower()
        case ir.RefT(cls=cls):
            return f"{cls.__name__[0].lower()}_id"
        case ir.Int():
            return "n"
        case ir.OptionalT(item=item):
            return _noun(item)
        case ir.RecordT(cls=cls) | ir.SymbolT(cls=cls) | ir.EnumT(cls=cls):
            return cls.__name__[0].lower()
    return "x"
