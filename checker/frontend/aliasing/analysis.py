"""Alias analysis: reject a step or property if it can observe that a Python object is mutable or lazy.

    self.backup = self.log
    self.log.append(entry)    # Python changes `backup` too; the IR, which has only values, would not

An abstract interpreter tracks which objects each variable may hold. Changing an object in place, or consuming an
iterator, invalidates its other holders. Only a later read of such a holder is an error. The fields and the sent
messages are read when the step ends.

Seeing too much sharing only refuses a model. Seeing too little lets the compiled engines check another protocol than
the one that Python runs. So paths that meet keep the objects of both, and a doubt means shared.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ....models.language import ModelError
from ... import ir
from ...ir.features import heard_class
from ..declarations.symbols import SymbolTable
from ..errors import make_error
from ..expressions.evaluation import deferred_parts, free_variables, with_callees
from ..iteration_order.loops import assigned_locals, current_key, pattern_names
from . import objects as ob
from . import operations as op
from .field_copies import move_to_copy
from .holders import LOOP, OPERAND, OUTBOX, Frame, Holder, Holders, shared_error
from .objects import ITEMS, NOTHING, PLAIN, Object, Value
from .origins import Change, FieldCopy, Operation, Origins

_OUTBOX: Holder = (None, OUTBOX)
_HISTORY: Holder = (None, "a message in the network")


class AliasAnalysis:
    """The checker of a model's entry points. With `maps`, the model assigns items, so each `Map` is tracked too."""

    def __init__(
        self, functions: Mapping[str, ir.Function], origins: Origins, symbols: SymbolTable, maps: bool
    ) -> None:
        self._functions = functions
        self._origins = origins
        self._symbols = symbols
        self._maps = maps
        self._state = Holders()
        self._plain: set[str] = set()  # functions that, given plain values, return and store only plain values
        self._is_protocol_step = False
        self._changed: set[object] = set()
        self._stores: dict[object, ir.Place] = {}
        self._leftovers: list[tuple[list[tuple[Holder, ob.Path]], ir.Place]] = []
        hints: dict[Holder, object] = {
            (cls, name): field.hint
            for cls, own in symbols.fields.items()
            for name, field in {**own, **symbols.disk_fields(cls)}.items()
        }
        hints |= {(None, name): hint for (cls, name), hint in hints.items() if cls is symbols.protocol}
        fields: dict[Holder, Value] = {holder: ob.declared(hint, maps, holder) for holder, hint in hints.items()}
        self._fields = {holder: value for holder, value in fields.items() if value != PLAIN}

    def check(self, function: ir.Function, hints: Mapping[str, Any]) -> list[ModelError]:
        """Return the places where a step or property behaves differently in Python than on immutable values."""
        self._state, self._stores = Holders(), {}
        self._is_protocol_step = isinstance(function.owner, ir.ProtocolT)
        self._state.held = dict(self._fields)
        arguments = [
            ob.declared(hints.get(parameter.name.partition("$")[0]), self._maps, parameter)
            for parameter in function.parameters
        ]
        self._run(function, arguments, False)
        places: dict[object, list[tuple[Holder, ob.Path]]] = {}
        for holder in list(self._state.held):
            value = self._state.read(holder, function.place)
            if holder in (_OUTBOX, _HISTORY):
                continue
            for path, found in ob.walk(value):
                if found.kind in (*ob.MUTABLE, "repeated"):
                    places.setdefault(found.identity, []).append((holder, path))
        self._leftovers += [
            (own, self._stores[key]) for key, own in places.items() if len(own) > 1 and key in self._stores
        ]
        # One mistake can fail several checks on its line.
        return list(
            {(error.place and error.place.line, error.what): error for error in self._state.errors[::-1]}.values()
        )

    def check_leftovers(self) -> Iterator[ModelError]:
        """Report objects that a step leaves in two places of the state, if some step changes one of them in place."""
        for places, place in self._leftovers:
            if not self._changed.isdisjoint(places):
                names = sorted({f"self.{holder[1]}" for holder, _ in places})
                where = " and ".join(names) if len(names) > 1 else f"several places in {names[0]} or the state"
                reason = f"after this step, {where} refer to the same object, and a step changes it"
                yield shared_error(place, reason, "store a .copy(), or create a new object for each place")

    # Statements

    def _run(self, function: ir.Function, arguments: Sequence[Value], is_foreign: bool) -> Value:
        frame, state = Frame(function, is_foreign), self._state
        for name in assigned_locals(ir.walk(*function.body)):
            state.set((frame, name), NOTHING)
        for parameter, value in zip(function.parameters, arguments, strict=True):
            state.set((frame, parameter.name), value)
        state.set((frame, "return"), NOTHING)
        if self._block(frame, function.body):
            frame.exits[ir.Return].append(state.held)
        state.join(frame.exits[ir.Return] or [state.held])
        returned = state.get((frame, "return"))
        state.held = {holder: value for holder, value in state.held.items() if holder[0] is not frame}
        return returned

    def _block(self, frame: Frame, body: Sequence[ir.Stmt]) -> bool:
        """Interpret statements, and return whether control reaches their end."""
        state = self._state
        for node in body:
            match node:
                case ir.Assign() if isinstance(change := self._origins.meaning(node), Change):
                    self._change(frame, node, change)
                case ir.Assign():
                    self._assign(frame, node)
                case ir.If():
                    self._value(frame, node.test)
                    before, after = state.held, []
                    for branch in (node.then, node.other):
                        state.held = dict(before)
                        if self._block(frame, branch):
                            after.append(state.held)
                    if not after:
                        return False
                    state.join(after)
                case ir.For():
                    self._for(frame, node)
                case ir.Return() | ir.Break() | ir.Continue():
                    for _, value in self._evaluate(frame, _operands(node)):
                        state.set((frame, "return"), value)
                    frame.exits[type(node)].append(dict(state.held))
                    return False
                case ir.Send() | ir.Broadcast():
                    _, (_, message) = self._operands(frame, node)
                    state.set(_OUTBOX, ob.either(state.get(_OUTBOX), message))
                case _:
                    self._operands(frame, node)
        return True

    def _holder(self, frame: Frame, target: ir.Target) -> Holder:
        if isinstance(target, ir.ToLocal):
            return frame, target.name
        owner = frame.function.owner if target.process is None else target.process.type
        return self._classes(owner)[0], target.name

    def _stands_for_cluster(self, holder: Holder) -> bool:
        """Return whether a holder is one field of all processes of a class, as it is in an `@initial` method."""
        return self._is_protocol_step and isinstance(holder[0], type) and holder[0] is not self._symbols.protocol

    def _classes(self, owner: ir.Type | None) -> tuple[type, ...]:
        return (self._symbols.protocol,) if isinstance(owner, ir.ProtocolT) else ir.owner_classes(owner)

    def _assign(self, frame: Frame, node: ir.Assign) -> None:
        holders = [self._holder(frame, target) for target in node.targets]
        is_in_place = bool(node.values) and self._origins.get(node.values[0]) == "in place"
        if is_in_place:
            values: op.Operands = [(node.values[0], self._augment(frame, node.values[0], holders[0]))]
        else:
            values = self._evaluate(frame, node.values)
        for holder, (operand, value) in zip(holders, values, strict=True):
            others = self._state.get(holder)
            self._store(holder, operand, value, node.place, ob.identities(value))
            if self._stands_for_cluster(holder):
                # The other processes keep their values, and one of them may hold the same object.
                shared = set() if is_in_place else ob.identities(others) & ob.identities(value)
                self._state.set(holder, ob.repeat(ob.either(others, self._state.get(holder)), shared))

    def _store(self, holder: Holder, operand: ir.Expr, value: Value, place: ir.Place, new: set[object]) -> None:
        if isinstance(holder[0], type):
            if not self._stands_for_cluster(holder):  # once they run, processes share no objects
                self._stores |= dict.fromkeys(new, place)
            if value is not PLAIN or holder in self._fields:
                wanted = ob.declared(self._symbols.fields[holder[0]][holder[1]].hint, False)
                self._attempt(op.check_stored, operand, value, wanted, f"self.{holder[1]}")
            if holder not in self._fields and not ob.identities(value):
                value = PLAIN
        self._state.invalidate(holder, Object("outdated", place))
        self._state.set(holder, PLAIN if holder[1].endswith("$") else value)

    def _attempt(self, check: Callable[..., Any], *arguments: object) -> Value:
        """Run a check or an operation, and record its error instead of raising it."""
        try:
            lowered: Value = check(*arguments)
        except ModelError as error:
            self._state.errors.append(error)
            return NOTHING
        return lowered

    def _augment(self, frame: Frame, node: ir.Expr, holder: Holder) -> Value:
        """Interpret the value of `x += y`, which changes `x` itself if it is a list, set or dict."""
        while (inner := _converted(node)) is not None:
            node = inner
        if not isinstance(node, ir.Concat | ir.Repeat | ir.SetOperation | ir.MapUpdate):
            return self._value(frame, node)
        operands = self._evaluate(frame, _operands(node))
        old = operands[0][1]
        changed = old.select(*ob.UNHASHABLE)
        extends = isinstance(node, ir.Concat) and "list" in old.kinds and "plain" not in old.kinds
        self._attempt(op.check_operands, node, operands, "extends a list" if extends else "in place")
        self._check_independent(operands[1][1], Value(changed), holder, node.place)
        result = op.result(node, operands, "", self._maps)
        entries = node.entries if isinstance(node, ir.MapUpdate) else None
        key = entries.keys[0] if isinstance(entries, ir.MakeMap) and len(entries.keys) == 1 else None
        self._invalidate_others(frame, Value(changed | old.select("repeated")), holder, node.place, key)
        if not changed:
            return result
        return result._replace(objects=(result.objects - result.select(*ob.UNHASHABLE)) | changed)

    def _check_independent(self, source: Value, target: Value, holder: Holder, place: ir.Place) -> None:
        """Report an iterator that reads the collection which its items go into. Python adds them one at a time."""
        watched = {found.identity for found in source.select("view")}
        if target.select(*ob.MUTABLE) and (
            watched & ob.identities(target) or Object("reads", holder) in source.objects
        ):
            reason = "the iterator that supplies the items reads it, and would see some of them"
            self._state.errors.append(
                shared_error(place, reason, "collect the items in a list first, or write a for loop")
            )

    def _invalidate_others(
        self, frame: Frame, target: Value, holder: Holder, place: ir.Place, key: ir.Expr | None
    ) -> None:
        """Record an in-place change through `holder`. Replacing the current item does not disturb a loop."""
        while isinstance(key, ir.Widen):
            key = key.value
        loop = frame.loops.get(key.name) if isinstance(key, ir.Local) else None
        for found in target.select(*ob.MUTABLE):
            self._changed.add(found.identity)
            if Object("repeated", found.identity) in target.objects:
                reason = "the same object may occur several times in the collection around it"
                self._state.errors.append(
                    shared_error(place, reason, "create each item separately, or store a .copy()")
                )
            is_direct = loop and found.identity not in ob.identities(ob.part(self._state.get(loop), ITEMS))
            self._state.invalidate(
                found.identity, Object("changed", place), [holder, loop] if loop and is_direct else [holder]
            )

    def _change(self, frame: Frame, node: ir.Assign, change: Change) -> None:
        state, holder = self._state, self._holder(frame, node.targets[-1])
        augments = [operand for operand in change.stored if self._origins.get(operand) == "in place"]
        self._evaluate(frame, change.operands)
        stored = [(operand, self._augment(frame, operand, holder)) for operand in augments] or self._evaluate(
            frame, change.stored
        )
        sources = self._evaluate(frame, change.merged)
        merged = [(operand, ob.part(value, ITEMS)) for operand, value in sources]
        whole = target = state.read(holder, node.place)
        for step in change.path:
            target = ob.part(target, step)
        if target.kinds - {*change.kinds, "repeated"}:
            state.errors.append(_immutable_error(node.place, change, target))
            return
        if change.key:
            for operand, value in self._evaluate(frame, [change.key]):
                self._attempt(op.check_key, operand, value)
        for operand, value in (*stored, *merged):
            self._attempt(op.check_member if "set" in change.kinds else op.check_item, operand, value)
        self._invalidate_others(frame, target, holder, node.place, change.key)
        for _, value in (*sources, *self._evaluate(frame, change.lazy)):
            self._check_independent(value, target, holder, node.place)
        items = ob.part(target, ITEMS)
        if change.taken:
            is_unique = all(state.holding(identity) == [holder] for identity in ob.identities(items))
            is_unique &= all(found.kind != "repeated" for _, found in ob.walk(items))
            state.set((frame, change.taken), ob.renew(items) if is_unique else items)
            if is_unique:
                self._changed |= ob.identities(items)
        new = ob.either(*ob.together(value for _, value in (*stored, *merged)))
        added = ob.identities(new) - (ob.identities(items) if augments else set())
        whole = ob.repeat(ob.extend(whole, (*change.path, ITEMS), new), added & ob.identities(whole))
        self._store(
            holder, next((operand for operand, _ in (*stored, *merged)), node.values[-1]), whole, node.place, added
        )

    def _for(self, frame: Frame, loop: ir.For) -> None:
        state, holder = self._state, (object(), LOOP)
        source = self._value(frame, loop.iterable)
        state.set(holder, Value(source.objects) if isinstance(loop.iterable.type, ir.MapT) else source)
        outer, frame.exits = frame.exits, {ir.Return: [], ir.Break: []}
        loops, key = frame.loops, _current_key(loop, source)
        frame.loops = loops | ({key: holder} if key and key not in assigned_locals(ir.walk(*loop.body)) else {})

        def iteration() -> bool:
            value = state.read(holder, loop.place)
            for name in pattern_names(loop.target):
                state.invalidate((frame, name), Object("outdated", loop.place))
            self._bind(frame, loop.target, ob.items_of(value, loop.iterable.type))
            continued = frame.exits[ir.Continue] = []
            return state.join([*continued, state.held] if self._block(frame, loop.body) else continued)

        state.repeat(iteration)
        state.join([state.held, *frame.exits[ir.Break]])
        for environment in (state.held, *frame.exits[ir.Return]):
            environment.pop(holder, None)
        outer[ir.Return] += frame.exits[ir.Return]
        frame.exits, frame.loops = outer, loops

    def _bind(self, frame: Frame, target: ir.Pattern, value: Value) -> None:
        if target.name:
            self._state.set((frame, target.name), value)
        for index, item in enumerate(target.items):
            record = target.type
            self._bind(
                frame,
                item,
                ob.part(value, (record.cls, record.names[index]) if isinstance(record, ir.RecordT) else index),
            )

    # Expressions

    def _evaluate(self, frame: Frame, operands: Sequence[ir.Expr]) -> op.Operands:
        """Evaluate expressions in order. A later one may invalidate the result of an earlier one."""
        holders = [(object(), OPERAND) for _ in operands]
        for holder, operand in zip(holders, operands, strict=True):
            self._state.set(holder, self._value(frame, operand))
        return [
            (operand, self._state.take(holder, operand.place))
            for holder, operand in zip(holders, operands, strict=True)
        ]

    def _operands(self, frame: Frame, node: ir.Node) -> op.Operands:
        operands = self._evaluate(frame, _operands(node))
        self._attempt(op.check_operands, node, operands, self._origins.get(node))
        return operands

    def _value(self, frame: Frame, node: ir.Expr) -> Value:
        origin, state = self._origins.get(node), self._state
        if origin == "twice":
            return PLAIN
        match node:
            case _ if isinstance(meaning := self._origins.meaning(node), Operation):
                value = self._attempt(op.derived, meaning.name, self._evaluate(frame, meaning.operands))
            case _ if isinstance(meaning, FieldCopy):
                original, copy = (self._value(frame, operand) for operand in (meaning.original, meaning.copy))
                value = move_to_copy(state, frame, meaning, original, copy)
            case ir.Literal() if origin == "an Enum class":
                value = ob.create(origin, PLAIN)
            case ir.Literal():
                value = NOTHING if node.value is None else PLAIN
            case ir.Local():
                value = state.read((frame, node.name), node.place)
                for iterator in value.select(*ob.ITERATORS):
                    state.invalidate(iterator.identity, Object("consumed", iterator.kind))
            case ir.ReadField():
                self._value(frame, node.owner)
                value = ob.either(*(state.read(holder, node.place) for holder in self._field_holders(frame, node)))
            case ir.Sent() | ir.UnderWay():
                value = self._messages(frame, node)
            case ir.HeardWhere():
                value = self._pattern(frame, node)
            case _ if (inner := _converted(node)) is not None:
                value = self._value(frame, inner)
            case ir.ExtremeOf(generators=[only]) if self._origins.get(only.iterable) == "arguments":
                value = self._select_argument(frame, node, only)
            case ir.Conditional():
                self._value(frame, node.test)
                value = state.alternatives(lambda branch: self._value(frame, branch), (node.then, node.other))
            case ir.Logic():
                value, after = PLAIN, []
                for item in node.items:
                    self._value(frame, item)
                    after.append(dict(state.held))
                state.join(after)
            case ir.Call():
                arguments = [argument for _, argument in self._operands(frame, node)][node.owner is not None :]
                is_foreign = frame.is_foreign or not isinstance(node.owner, ir.Self)
                value = state.alternatives(lambda name: self._call(name, arguments, is_foreign), node.functions)
            case _ if hasattr(node, "generators"):
                value = self._comprehension(frame, node, node.generators, origin)
            case _:
                value = op.result(node, self._operands(frame, node), origin, self._maps)
        return op.apply_origin(node, value, origin, self._maps) if origin else value

    def _field_holders(self, frame: Frame, node: ir.ReadField) -> Iterator[Holder]:
        yield from ((cls, node.name) for cls in self._classes(node.owner.type))
        if isinstance(node.owner.type, ir.ProtocolT) and (frame.is_foreign or not isinstance(node.owner, ir.Self)):
            yield None, node.name  # the state before the step has its own objects

    def _messages(self, frame: Frame, node: ir.Sent | ir.UnderWay) -> Value:
        self._value(frame, node.owner)
        classes = [variant.cls for sent in ir.parts(node.type) for variant in ir.variants(*ir.parts(sent))]
        message = ob.either(*(ob.declared(cls, False, _HISTORY) for cls in classes))
        self._state.set(_HISTORY, ob.either(self._state.get(_HISTORY), message))
        return ob.frozen({ITEMS: ob.frozen({0: PLAIN, 1: PLAIN, 2: message})})

    def _pattern(self, frame: Frame, node: ir.HeardWhere) -> Value:
        state, parameter, saved = self._state, (frame, node.target.name), (object(), node.target.name)
        state.set(saved, state.get(parameter))
        state.set(parameter, ob.declared(heard_class(node).cls, False, _HISTORY))
        self._evaluate(frame, [node.owner, node.condition])
        state.set(parameter, state.held.pop(saved, PLAIN))
        return PLAIN

    def _select_argument(self, frame: Frame, node: ir.ExtremeOf, clause: ir.Generator) -> Value:
        """Interpret `max(a, b)` or `min(a, b)`, which returns one of its arguments unchanged."""
        state, operands = self._state, self._evaluate(frame, _operands(clause.iterable))
        value = ob.either(*(operand for _, operand in operands))
        if node.key is None:
            self._attempt(op.check_operands, node, operands, "arguments")
            return value
        parameter, saved = (frame, clause.target.name), (object(), clause.target.name)
        state.set(saved, state.get(parameter))
        state.set(parameter, value)
        self._attempt(op.check_operands, node, self._evaluate(frame, [node.key]), "")
        value = state.take(parameter, node.place)
        state.set(parameter, state.held.pop(saved, PLAIN))
        return value

    def _call(self, name: str, arguments: Sequence[Value], is_foreign: bool) -> Value:
        def is_plain(*values: Value) -> bool:
            held = self._state.held.items()
            visible = any(isinstance(scope, type) or "reads" in value.kinds for (scope, _), value in held)
            return not visible and all(operand in (PLAIN, NOTHING) for operand in values)

        was_plain = not self._fields and is_plain(*arguments)
        if was_plain and name in self._plain:
            return PLAIN
        sent = self._state.get(_OUTBOX)
        value = self._run(self._functions[name], arguments, is_foreign)
        is_settled = value == PLAIN or isinstance(self._functions[name].returns, ir.NoneT)
        if was_plain and is_settled and is_plain() and NOTHING not in arguments and sent == self._state.get(_OUTBOX):
            self._plain.add(name)
        return value

    def _comprehension(self, frame: Frame, node: ir.Expr, clauses: Sequence[ir.Generator], origin: str) -> Value:
        state, source = self._state, self._value(frame, clauses[0].iterable)
        produced, iterated = (object(), "an item"), (object(), LOOP)
        own = [(frame, name) for clause in clauses for name in pattern_names(clause.target)]
        shadowed = {holder: (object(), holder[1]) for holder in own}
        for holder, saved in shadowed.items():
            state.set(saved, state.get(holder))
        state.set(iterated, source)
        state.set(produced, NOTHING)
        is_selection = isinstance(node, ir.ExtremeOf | ir.OnlyOf)
        is_filter = len(clauses) == 1 and _is_own_part(_operands(node)[isinstance(node, ir.MapOf)], clauses[0].target)

        def iteration() -> bool:
            for number, clause in enumerate(clauses):
                items = self._value(frame, clause.iterable) if number else state.read(iterated, node.place)
                self._bind(frame, clause.target, ob.items_of(items, clause.iterable.type))
                self._evaluate(frame, clause.conditions)
            operands = [
                value for operand, value in self._operands(frame, node) if operand is not getattr(node, "key", None)
            ]
            new, earlier = ob.either(*operands), state.get(produced)
            again = set() if is_selection or is_filter else ob.identities(new) & ob.identities(earlier)
            state.set(produced, ob.repeat(ob.either(earlier, new), again))
            return True

        iteration()
        state.repeat(iteration)
        state.set(iterated, PLAIN)
        for holder, saved in shadowed.items():
            state.set(holder, state.held.pop(saved, PLAIN))
        items = state.take(produced, node.place)
        if not isinstance(node, ir.SeqOf | ir.SetOf | ir.MapOf):
            return items if is_selection else PLAIN
        if origin != "a generator" or not isinstance(node, ir.SeqOf):
            return op.collect(node, items)
        read = set(self._inputs(frame, *deferred_parts(node))).difference(own)
        watched = ob.views(source).union(*(_watch(state.get(holder)) for holder in read), _watch(source))
        made = ob.create(origin, items)
        return made._replace(objects=made.objects | watched | {Object("reads", holder) for holder in read})

    def _inputs(self, frame: Frame, *nodes: ir.Node) -> Iterator[Holder]:
        yield from ((frame, name) for node in nodes for name in free_variables(node))
        for node in with_callees(self._functions, *nodes):
            if isinstance(node, ir.ReadField):
                yield from self._field_holders(frame, node)


def _operands(node: ir.Node) -> list[ir.Expr]:
    return [child for child in ir.children(node) if isinstance(child, ir.Expr)]


def _current_key(loop: ir.For, source: Value) -> str:
    """Return the variable that has the key or index of the current item of the iterated collection, if any."""
    if isinstance(loop.iterable, ir.Enumerate):
        is_list = "of a list" in source.kinds and getattr(loop.iterable.start, "value", None) == 0
        return loop.target.items[0].name if is_list and loop.target.items else ""
    return current_key(loop) if source.kinds & {"dict", "Map", "keys", "items"} else ""


def _watch(value: Value) -> frozenset[Object]:
    return ob.views(value) | {Object("view", identity) for identity in ob.identities(value)}


def _converted(node: ir.Expr) -> ir.Expr | None:
    """Return the operand of an implicit conversion, which leaves the Python object as it is."""
    match node:
        case ir.Widen() | ir.Unwrap() | ir.Recast():
            return node.value
        case ir.MakeTuple(items=[only]) if only.place is node.place:
            return only
        case ir.MapUpdate(value=ir.Every(), entries=entries):
            return entries
        case ir.MapOf(generators=[ir.Generator(iterable=ir.MapPairs() as pairs) as only]) if only.place is node.place:
            return pairs.value
        case ir.SetOf(generators=[only]) | ir.SeqOf(generators=[only]) if only.place is node.place:
            return only.iterable
    return None


def _is_own_part(node: ir.Expr, target: ir.Pattern) -> bool:
    """Return whether an expression is a loop variable or a field of one, and so a new object in each iteration."""
    inner = node.value if isinstance(node, ir.RecordItem | ir.TupleItem) else _converted(node)
    if inner is not None:
        return _is_own_part(inner, target)
    return isinstance(node, ir.Local) and node.name in pattern_names(target)


def _immutable_error(place: ir.Place, change: Change, target: Value) -> ModelError:
    kind = change.kinds[0]
    actual = {"list": "tuple", "set": "frozenset", "dict": "Map"}[kind]
    if "Map" in change.kinds:
        return make_error("in-place", place, type="Map that may be a constant", advice="take a .copy() of it first")
    if not target.kinds & {"plain", "Map"}:
        actual = min(target.kinds)
    advice = f"declare or create it as a {kind}" + (f", or assign it: {change.example}" if change.example else "")
    return make_error("in-place", place, type=actual, advice=advice)
