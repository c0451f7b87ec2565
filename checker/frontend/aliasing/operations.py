"""Alias analysis of IR operations: the Python objects that each one creates or shares with its operands."""

from __future__ import annotations

from collections.abc import Sequence

from ....models.language import ModelError
from ... import ir
from ..errors import make_error, unsupported
from ..iteration_order.analysis import source_text
from . import objects as ob
from .objects import ITEMS, NOTHING, PLAIN, Value

Operands = Sequence[tuple[ir.Expr, Value]]

_VIEWS = {ir.MapValues: "values", ir.MapPairs: "items"}
_CONSTANT = ob.Object("constant")


def result(node: ir.Expr, operands: Operands, origin: str, maps: bool) -> Value:
    """Return the value that an operation produces. With `maps`, a new `Map` may be changed later."""
    values = [value for _, value in operands]
    match node:
        case ir.MakeTuple():
            return ob.frozen(dict(enumerate(ob.together(values))))
        case ir.MakeRecord(type=ir.RecordT(cls=cls, names=names)):
            return ob.frozen(dict(zip([(cls, name) for name in names], ob.together(values), strict=True)))
        case ir.Replace(type=ir.RecordT(cls=cls, names=names)):
            parts = {name: ob.part(values[0], (cls, name)) for name in names} | dict(
                zip(node.names, values[1:], strict=True)
            )
            return ob.frozen(dict(zip([(cls, name) for name in names], ob.together(parts.values()), strict=True)))
        case ir.TupleItem(index=index):
            return ob.part(values[0], index)
        case ir.RecordItem(value=ir.Expr(type=ir.SentT()), name=name):
            return ob.part(values[0], 2) if name == "message" else PLAIN
        case ir.RecordItem(value=record, name=name):
            return ob.either(*(ob.part(values[0], (variant.cls, name)) for variant in ir.variants(record.type)))
        case ir.SeqItem() | ir.MapItem():
            return ob.part(values[0], ITEMS)
        case ir.Range():
            return ob.create("range", PLAIN)
        case ir.Domain() if origin == "an Enum class":
            return ob.create(origin, PLAIN)
        case ir.Processes(owner=owner):
            return ob.create("tuple" if getattr(owner.type, "members", ()) else "a cluster", PLAIN)
        case ir.MapValues() | ir.MapPairs():
            return derived(_VIEWS[type(node)], operands)
        case ir.ToSet() if origin == "keys":
            return derived("keys", operands)
        case ir.Reversed() | ir.Enumerate() | ir.Zip():
            return _iterator(node, operands)
    return _collection(node, operands, origin, maps)


def _iterator(node: ir.Expr, operands: Operands) -> Value:
    items = [ob.items_of(value, operand.type) for operand, value in operands]
    match node:
        case ir.Enumerate():
            made = ob.create("enumerate", ob.frozen({0: PLAIN, 1: items[0]}))
            if operands[0][1].kinds == {"list"}:
                made = made._replace(objects=made.objects | {ob.Object("of a list")})
        case ir.Zip():
            made = ob.create("zip", ob.frozen(dict(enumerate(ob.together(items)))))
        case _:
            made = ob.create("reversed", items[0])
    return made._replace(objects=made.objects.union(*(ob.views(value) for _, value in operands)))


def _collection(node: ir.Expr, operands: Operands, origin: str, maps: bool) -> Value:
    values = [value for _, value in operands]
    first = values[0].kinds if values else set()
    match node:
        case ir.MakeSeq() | ir.MakeSet():
            return collect(node, ob.either(*ob.together(values)))
        case ir.MakeMap(keys=keys):
            return collect(node, ob.either(*ob.together(values[len(keys) :])))
        case ir.Every() if origin == "every":  # each key gets a deep copy
            items = _with_constant_mark(ob.renew(values[0]), False)
            return ob.create("dict" if isinstance(node.type, ir.DictT) else "Map", items)
        case ir.ToSeq(value=source) | ir.ToSet(value=source):
            return collect(node, ob.items_of(values[0], source.type))
        case ir.Sorted(value=source):
            return ob.create("list", ob.items_of(values[0], source.type))
        case ir.SetOperation():
            is_set = "set" in first or (origin != "set method" and any("keys" in value.kinds for value in values))
            kinds = {"set"} if is_set else set()
            return _each_of(kinds | (first & {"plain"}), _merged(values))
        case ir.MapUpdate():
            kinds = first & {"dict"}
            if first - {"dict", "repeated", "constant"}:
                kinds |= {"Map" if maps else "plain"}
            return _each_of(kinds, _merged(values))
        case ir.Slice() | ir.Concat() | ir.Repeat():
            items = _merged(values) if isinstance(node, ir.Concat) else ob.part(values[0], ITEMS)
            if isinstance(node, ir.Repeat):
                items = ob.repeat(items, ob.identities(items))
            if not first & {"list", "range"}:
                return collect(node, items)
            return _each_of(first & {"list", "range", "plain"}, items)
    return PLAIN


def _merged(collections: Sequence[Value]) -> Value:
    return ob.either(*ob.together(ob.part(collection, ITEMS) for collection in collections))


def _each_of(kinds: set[str], items: Value) -> Value:
    return ob.either(*(ob.create(kind, items) for kind in kinds or {"plain"}))


def collect(node: ir.Expr, items: Value) -> Value:
    """Return an immutable collection. An empty one keeps its lack of items, in case it is marked as a list."""
    if isinstance(ir.item_of(node.type), ir.ProcessT):
        return ob.create("tuple", items)
    return Value(PLAIN.objects, {ITEMS: NOTHING}) if items == NOTHING else ob.create("plain", items)


def apply_origin(node: ir.Expr, value: Value, origin: str, maps: bool) -> Value:
    """Apply the display or conversion around a node that has no IR node of its own."""
    if isinstance(node, ir.Local) and node.name.endswith("$"):
        return value  # a generated loop variable borrows the place of its collection
    if not isinstance(node.type, _CREATED_TYPES.get(origin, ())):
        return value
    items = ob.part(value, ITEMS)
    if origin == "copy" or (origin == "Map" and not maps):
        return collect(node, items)
    return ob.create(origin, items)


_CREATED_TYPES: dict[str, tuple[type[ir.Type], ...]] = {
    "copy": (ir.SeqT, ir.SetT, ir.MapT),
    "list": (ir.SeqT,),
    "set": (ir.SetT,),
    "dict": (ir.MapT,),
    "Map": (ir.MapT,),
}


def derived(name: str, operands: Operands) -> Value:
    """Return the value of an operation that has no node of its own. Its first operand is a collection."""
    (source, first), rest = operands[0], [value for _, value in operands[1:]]
    items = ob.part(first, ITEMS)
    match name:
        case "lookup":  # d[key], or d.get(key, default)
            _check_hashable(*operands[1])
            return ob.either(items, *rest[1:])
        case "has":
            _check_hashable(*operands[1])
            return PLAIN
        case "constant":
            return _with_constant_mark(first, True)
        case "outcome":  # the caller takes it apart, so what its parts share is not repeated
            return ob.frozen({0: first, 1: rest[0]})
        case "same":
            return first
        case "deep copy":  # it preserves the sharing within the value
            _check_kinds(source, first, {*ob.ITERATORS, "keys", "values", "items"})
            # Two reads of a constant have different identities here, so only the copy of a single read is free.
            is_one_constant = _CONSTANT in first.objects and len(first.select(*ob.MUTABLE)) == 1
            return _with_constant_mark(ob.renew(first), False) if is_one_constant else ob.renew(first)
        case "selection" | "pairwise":
            items = ob.items_of(first, source.type)
            made = ob.create("a generator", ob.frozen({ITEMS: ob.repeat(items, ob.identities(items))}))
            # `combinations` and `permutations` copy their input at once.
            return made._replace(objects=made.objects | ob.views(first)) if name == "pairwise" else made
        case "listed":
            return ob.create("plain", ob.items_of(first, source.type))
        case "size":
            return PLAIN
        case "index":
            _check_alike(source, items, *operands[1])
            _check_kinds(source, first, ob.ITERATORS | ({"range"} if rest[1:] else set()))  # its method takes no bounds
            return PLAIN
        case "iteration":
            return Value(first.objects)
        case "keys" | "values" | "items":
            made = ob.create(name, {"keys": PLAIN, "values": items, "items": ob.frozen({0: PLAIN, 1: items})}[name])
            return made._replace(objects=made.objects | ob.views(first))
        case "copy":
            _check_kinds(source, first, {*ob.ITERATORS, "range", "keys", "tuple", "a cluster", "an Enum class"})
            if ob.IMMUTABLE in first.objects and isinstance(source.type, ir.SeqT):
                raise unsupported(source.place, "copy() of a tuple", "a tuple has no such method", "remove the call")
            return _each_of(first.kinds & {*ob.MUTABLE, "plain"}, items)
        case "sorted":
            items = ob.items_of(first, source.type)
            _check_alike(source, items, source, items)
            return ob.create("list", items)
        case "sorted by key":  # the second operand is the sequence of keys
            keys = ob.part(rest[0], ITEMS)
            _check_alike(source, keys, source, keys)
            return ob.create("list", items)
    raise AssertionError(name)


def _with_constant_mark(value: Value, is_constant: bool) -> Value:
    """Add or remove the mark that forbids changing the mutable objects in a value."""
    objects = value.objects | {_CONSTANT} if is_constant and value.select(*ob.MUTABLE) else value.objects - {_CONSTANT}
    parts = {step: _with_constant_mark(inner, is_constant) for step, inner in value.parts.items()}
    return value if objects == value.objects and parts == value.parts else Value(objects, parts)


def check_operands(node: ir.Node, operands: Operands, origin: str) -> None:
    """Raise `ModelError` if Python treats an operand differently from the value that represents it."""
    if all(value is PLAIN for _, value in operands) and not isinstance(node, ir.MakeRecord | ir.Replace):
        return
    if isinstance(node, ir.Equal) and any(getattr(side, "value", 0) is None for side, _ in operands):
        return
    for position, (operand, value) in enumerate(operands):
        for kind in sorted(value.kinds):
            if not _supports(kind, node, position, origin):
                raise misuse(kind, operand)
        if forbidden := _unhashable_kinds(node, position):
            _check_hashable(operand, value, forbidden)
    _check_combination(node, operands, origin)


def _supports(kind: str, node: ir.Node, position: int, origin: str) -> bool:
    searched = isinstance(node, ir.Contains) and position == 1
    iterated = searched or isinstance(node, ir.ToSet | ir.ToSeq | ir.Sorted | ir.Enumerate | ir.Zip)
    iterated |= isinstance(node, ir.Concat) and (position, origin) == (1, "extends a list")
    compared = isinstance(node, ir.Equal | ir.Count | ir.Contains) and not searched
    match kind:
        case _ if kind in ob.ITERATORS:
            return iterated
        case "range":
            indexed = isinstance(node, ir.Length | ir.Reversed | ir.SeqItem | ir.Slice | ir.Count)
            return iterated or isinstance(node, ir.Equal) or (position == 0 and indexed)
        case "a cluster" | "an Enum class":
            as_tuple = isinstance(node, ir.SeqItem | ir.Slice | ir.Concat | ir.Repeat)
            return not (compared or as_tuple or isinstance(node, ir.Reversed if kind == "a cluster" else ir.MakeRecord))
        case "constant":
            return position > 0 or origin not in ("in place", "extends a list")
        case "values":
            return not compared
        case "tuple" | "list":
            return not isinstance(node, ir.ProcessAt)
        case "keys" if origin == "set method":
            return position > 0
    return True


def _unhashable_kinds(node: ir.Node, position: int) -> frozenset[str]:
    """Return the kinds that an operand must not contain. The keys of a map are not tracked, so they must be plain."""
    match node:
        case ir.MakeMap(keys=keys) if position < len(keys):
            return ob.MUTABLE
        case ir.MapOf() if position == 0:
            return ob.MUTABLE
        case ir.MapItem() if position == 1:
            return ob.UNHASHABLE
        case ir.Contains(item=item, collection=collection) if position == 0:
            # `{1} in sets` is a special case: Python looks it up as a frozenset.
            if isinstance(collection.type, ir.MapT if isinstance(item.type, ir.SetT) else ir.MapT | ir.SetT):
                return ob.UNHASHABLE
    return ob.UNHASHABLE if isinstance(node, ir.MakeSet | ir.SetOf) else frozenset()


def _check_hashable(operand: ir.Expr, value: Value, forbidden: frozenset[str] = ob.UNHASHABLE) -> None:
    for kind in sorted({found.kind for _, found in ob.walk(value)} & {*forbidden, "keys"}):
        if kind == "keys":
            raise misuse(kind, operand)
        advice = {"set": "write frozenset(...) where the set is made", "list": "write tuple(...)"}.get(kind)
        construct = f"hashing a mutable {kind}"
        raise unsupported(operand.place, construct, "Python cannot hash it", advice or "use a tuple or record instead")


def check_key(operand: ir.Expr, value: Value) -> None:
    """Raise `ModelError` unless a value can become a key of a map."""
    _check_hashable(operand, value, ob.MUTABLE)


def check_member(operand: ir.Expr, value: Value) -> None:
    """Raise `ModelError` unless a value can be put in a set."""
    _check_hashable(operand, value)


def _check_kinds(operand: ir.Expr, value: Value, forbidden: set[str] | frozenset[str]) -> None:
    for kind in sorted(value.kinds & forbidden):
        raise misuse(kind, operand)


def check_item(operand: ir.Expr, value: Value) -> None:
    """Raise `ModelError` if a value is an iterator or a range, which cannot be kept in a collection."""
    _check_kinds(operand, value, ob.ITERATORS | {"range"})


def _check_combination(node: ir.Node, operands: Operands, origin: str) -> None:
    match node:
        case ir.Equal() | ir.Order():
            _check_alike(*operands[0], *operands[1])
        case ir.Contains(collection=ir.Expr(type=ir.SeqT() | ir.BagT())):
            _check_alike(*operands[0], operands[1][0], ob.part(operands[1][1], ITEMS))
        case ir.Count():
            _check_alike(operands[0][0], ob.part(operands[0][1], ITEMS), *operands[1])
        case ir.Sorted(value=source) | ir.ToSet(value=source):
            items = ob.items_of(operands[0][1], source.type)
            _check_alike(source, items, source, items) if isinstance(node, ir.Sorted) else _check_hashable(
                source, items
            )
        case ir.ExtremeOf():
            if origin == "arguments":
                compared = operands
            elif node.key:
                compared = operands[-1:]
            else:
                compared = operands[:1]
            for combined in compared:
                _check_alike(*compared[0], *combined)
        case ir.Concat() if origin != "extends a list":
            (left, one), (right, other) = operands
            _check_alike(left, Value(one.objects), right, Value(other.objects))
        case ir.MapUpdate() if "dict" in operands[0][1].kinds and origin != "in place":
            if _families(operands[1][1]) != {"dict"}:
                raise misuse("dict", operands[0][0])
        case ir.MakeRecord(type=ir.RecordT(cls=cls, names=names)) | ir.Replace(type=ir.RecordT(cls=cls), names=names):
            for name, (operand, value) in zip(names, operands[isinstance(node, ir.Replace) :], strict=True):
                check_stored(operand, value, ob.declared(ob.field_hints(cls)[name], False), f"{name} of {cls.__name__}")


def _families(value: Value) -> set[str]:
    """Return the classes of object that can equal each other. A set can equal a frozenset."""
    distinct = value.kinds & {"list", "range", "dict", "values"}
    return distinct | ({"plain"} if value.kinds & {"plain", "tuple", "set", "keys", "Map"} else set())


def _check_alike(left: ir.Expr, one: Value, right: ir.Expr, other: Value) -> None:
    for a, b in ob.pairs(one, other):
        families = _families(a) | _families(b)
        if _families(a) and _families(b) and (len(families) > 1 or "values" in families):
            kind = min(families - {"plain"})
            raise misuse(kind, left if kind in a.kinds else right)


def check_stored(operand: ir.Expr, value: Value, wanted: Value, name: str) -> None:
    """Raise `ModelError` unless a value has the Python types of a declaration. A set may stand for a frozenset."""
    for actual, expected in ob.pairs(value, wanted):
        required = expected.kinds & ob.UNHASHABLE
        if required and (actual.kinds & {*ob.MUTABLE, "plain"}) - required:
            (kind,) = required
            raise make_error("mutable-expected", operand.place, name=name, kind=kind)
        _check_kinds(operand, actual, (_UNSTORABLE | ob.ITERATORS) - required)


_UNSTORABLE = frozenset(("list", "dict", "range", "keys", "an Enum class"))

_MISUSES = {
    "constant": ("changing a constant in place", "every later step would see the change", "change a .copy() of it"),
    "dict": ("a dict used as a Map", "a dict never equals a Map", "write Map({...}) where it is made"),
    "keys": ("keys() used as a frozenset", "it is a view of the map", "write frozenset(m)"),
    "values": ("comparing values()", "Python compares these views by identity", "compare the maps or sorted(...)"),
    "tuple": ("indexing a tuple by identity", "only a cluster supports it", "index the cluster itself"),
}


def misuse(kind: str, operand: ir.Expr) -> ModelError:
    """Return the error for an object that is used as if it were a plain value."""
    if kind in _MISUSES:
        return unsupported(operand.place, *_MISUSES[kind])
    if kind == "list":
        return ModelError(
            "no-tuple",
            f"{source_text(operand)} has a list where a tuple is needed",
            place=operand.place,
            because="a list never equals a tuple, and cannot be joined with one or stored as one",
            instead="use lists on both sides, or write tuple(...) around the list",
        )
    return make_error("no-tuple", operand.place, value=source_text(operand), kind=kind)
