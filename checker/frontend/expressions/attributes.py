"""Translate attribute access, indexing and slicing."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from enum import Enum
from types import FunctionType

from ....models.language import ModelError, Process, Protocol
from ....models.language.errors import place_of
from ....models.language.fields import FieldDeclaration
from ....models.language.hints import type_hints
from ....models.language.parameters import parameter_type
from ....models.language.protocol import ProcessesOf
from ....models.language.sources import function_of
from ....models.language.timers import RunningTimer
from ... import ir
from ..aliasing.origins import Operation
from ..declarations.inheritance import is_super, resolve_super
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..declarations.symbols import find_method, is_builtin, is_property
from ..errors import make_error, suggest_name
from ..scope import LocalScope
from . import dicts
from .compare import check_order, check_positions
from .convert import convert, enum_table
from .evaluation import may_fail
from .ordered import as_tuple
from .uniform import lower_named_constant
from .unions import common_field


def lower_attribute(scope: LocalScope, node: ast.Attribute, hint: ir.Type | None) -> ir.Expr:
    """Translate `owner.name`."""
    if is_super(scope, node.value):
        return _super_property(scope, node)
    value = resolve_static(scope, node)
    if value is not MISSING:
        return lower_named_constant(scope, node, value, hint)
    base = resolve_static(scope, node.value)
    if isinstance(base, type):
        known = list(base.__members__) if issubclass(base, Enum) else [n for n in dir(base) if not n.startswith("_")]
        raise scope.error(
            "unknown-attribute", node, owner=base.__name__, name=node.attr, near=suggest_name(node.attr, known)
        )
    return lower_member(scope, node, scope.non_optional(node.value), node.attr)


def _super_property(scope: LocalScope, node: ast.Attribute) -> ir.Expr:
    self, function, base = resolve_super(scope, node, node)
    if not is_property(base, node.attr):
        raise unsupported_error(scope, node, "a method as a value")
    lowered = _compile_method(scope, node, function, self.type, ())
    return ir.Call(scope.place(node), lowered.returns, (lowered.name,), self, ())


def _compile_method(
    scope: LocalScope, node: ast.expr, function: FunctionType, owner: ir.Type, arguments: tuple[ir.Type, ...]
) -> ir.Function:
    """Compile a method for one class. Those of `Process` are wrapped, so that they can be called like overrides."""
    place = scope.place(node)
    self, refs = ir.Self(place, owner), ir.SetT(ir.RefT(ir.owner_classes(owner)[0]))
    if function is function_of(vars(Process)["peers"]):
        return wrap_method(scope, "peers", owner, ir.Peers(place, refs, self))
    if function is vars(Process)["is_quorum"]:
        majority = ir.Majority(place, ir.Bool(), self, ir.Local(place, arguments[0], "members"))
        return wrap_method(scope, "is_quorum", owner, majority, ir.Variable(place, "members", arguments[0]))
    return scope.compiler.function(function, owner, arguments, place)


def wrap_method(scope: LocalScope, name: str, owner: ir.Type, result: ir.Expr, *parameters: ir.Variable) -> ir.Function:
    """Add a method to the program that returns one expression."""
    body = (ir.Return(result.place, result),)
    return scope.compiler.add_generated(ir.Function(result.place, name, owner, parameters, result.type, body))


def lower_member(scope: LocalScope, node: ast.Attribute, owner: ir.Expr, name: str) -> ir.Expr:
    """Translate a read of a field, parameter, cluster or property."""
    if (classes := value_classes(owner.type)) and all(is_property(cls, name) for cls in classes):
        return call_value_method(scope, node, owner, name, lambda function: ())
    match owner.type:
        case ir.EnumT(cls=cls) if name == "value" and all(type(member.value) is int for member in cls):
            return enum_table(owner, ir.Int())
        case ir.RecordT(cls=record) if record is RunningTimer and name != "slot":
            raise scope.error("timer-read", node)
        case ir.RecordT(names=names):
            item = owner.type.item(name)
            if item is not None:
                return ir.RecordItem(scope.place(node), item, owner, name)
        case ir.UnionT(items=records):
            names = tuple(dict.fromkeys(name for record in records for name in record.names))
            if name in names:
                return ir.RecordItem(scope.place(node), common_field(scope, node, records), owner, name)
        case ir.SentT(message=message):
            names = ("sender", "to", "message")
            if name in names:
                type_ = message if name == "message" else ir.RefT(Process)
                return ir.RecordItem(scope.place(node), type_, owner, name)
        case ir.ProcessT():
            return _lower_process_member(scope, node, owner, owner.type, name)
        case ir.ProtocolT():
            return _lower_protocol_member(scope, node, owner, owner.type, name)
        case ir.RefT() | ir.SymbolT() if name == "index":
            check_order(scope, node, owner.type)
            names = ()
        case _:
            names = ()
    if ir.variants(owner.type) and all(_is_class_constant(cls, name) for cls in classes):
        return _lower_class_constant(scope, node, owner, tuple(classes), name)
    raise _attribute_error(scope, node, ir.describe(owner.type), name, list(names))


def value_classes(type_: ir.Type) -> list[type]:
    """Return the classes of a record, union or enum type, which may define methods."""
    if isinstance(type_, ir.EnumT):
        return [type_.cls]
    return [variant.cls for variant in ir.variants(type_)]


def call_value_method(
    scope: LocalScope, node: ast.expr, owner: ir.Expr, name: str, bind: Callable[[FunctionType], tuple[ir.Expr, ...]]
) -> ir.Expr:
    """Call a method of a record or enum as a plain function. `bind` translates the arguments after `self`."""
    calls: list[tuple[type, ir.Expr]] = []
    for type_ in ir.variants(owner.type) or (owner.type,):
        (cls,) = value_classes(type_)
        method = find_method(cls, name)
        assert method is not None
        arguments = (owner if type_ == owner.type else ir.Recast(owner.place, type_, owner), *bind(method[0]))
        lowered = scope.compiler.function(
            method[0], None, tuple(argument.type for argument in arguments), scope.place(node)
        )
        calls.append((cls, ir.Call(scope.place(node), lowered.returns, (lowered.name,), None, arguments)))
    joined = ir.unite(*(call.type for _, call in calls))
    if joined is None:
        raise scope.error(
            "no-common-type", node, left=ir.describe(calls[0][1].type), right=ir.describe(calls[-1][1].type)
        )
    result = convert(calls[-1][1], joined) or calls[-1][1]
    for cls, call in reversed(calls[:-1]):
        test = ir.IsInstance(scope.place(node), ir.Bool(), owner, (cls,))
        result = ir.Conditional(scope.place(node), joined, test, convert(call, joined) or call, result)
    return result


def _attribute_error(scope: LocalScope, node: ast.expr, owner: str, name: str, known: list[str]) -> Exception:
    advice = suggest_name(name, known) if known else ""
    return interface_error(scope, name) or scope.error("unknown-attribute", node, owner=owner, name=name, near=advice)


def interface_error(scope: LocalScope, name: str) -> ModelError | None:
    """Return the error for a method that a reusable property expects of the protocol, which says what it must do."""
    protocol = scope.compiler.symbols.protocol
    for hint in type_hints(scope.unit.function).values():
        is_interface = getattr(hint, "_is_protocol", False)
        description = inspect.getdoc(getattr(hint, name)) if is_interface and hasattr(hint, name) else None
        if description and not hasattr(protocol, name):
            details = {"protocol": protocol.__name__, "name": name, "description": " ".join(description.split())}
            return make_error("missing-method", place_of(protocol) or scope.place(scope.unit.definition), **details)
    return None


def _lower_process_member(
    scope: LocalScope, node: ast.Attribute, owner: ir.Expr, type_: ir.ProcessT, name: str
) -> ir.Expr:
    common = type_.classes[0] if len(type_.classes) == 1 else Process
    if name == "id":
        return ir.Identity(scope.place(node), ir.RefT(common), owner)
    if name == "peers" and is_builtin(type_.classes, name):
        return ir.Peers(scope.place(node), ir.SetT(ir.RefT(common)), owner)
    if any(name in scope.compiler.symbols.bindings[cls] for cls in type_.classes):
        return _lower_parameter(scope, node, owner, type_.classes, name)
    return _lower_field(scope, node, owner, type_.classes, name)


def _lower_parameter(
    scope: LocalScope, node: ast.Attribute, owner: ir.Expr, classes: tuple[type, ...], name: str
) -> ir.Expr:
    """Translate a read of a protocol parameter through a process."""
    bindings = dict.fromkeys(scope.compiler.symbols.bindings[cls].get(name) for cls in classes)
    given = next(iter(bindings))
    if given is None or len(bindings) > 1:
        owners = " and ".join(cls.__name__ for cls in classes)
        raise scope.error("mixed-parameter", node, name=name, owners=owners)
    # Keep the receiver only if evaluating it can fail.
    cannot_fail = isinstance(owner, ir.Self | ir.Local)
    return ir.Parameter(scope.place(node), given.type, given.parameter, None if cannot_fail else owner)


def _lower_protocol_member(
    scope: LocalScope, node: ast.Attribute, owner: ir.Expr, type_: ir.ProtocolT, name: str
) -> ir.Expr:
    symbols = scope.compiler.symbols
    if type_.members:
        if name != "members":
            raise _attribute_error(scope, node, "Has[...]", name, ["members"])
        classes = tuple(dict.fromkeys(symbols.clusters[cluster] for cluster in type_.members))
        return ir.Processes(scope.place(node), ir.SeqT(ir.ProcessT(classes)), owner, type_.members)
    if name in symbols.settings:
        return ir.Parameter(
            scope.place(node), symbols.settings[name], name, None if isinstance(owner, ir.Self | ir.Local) else owner
        )
    if name in symbols.clusters:
        item = ir.ProcessT((symbols.clusters[name],))
        return ir.Processes(scope.place(node), ir.SeqT(item), owner, (name,))
    if isinstance(selection := inspect.getattr_static(symbols.protocol, name, None), ProcessesOf):
        return _lower_selection(scope, node, owner, selection.cls)
    return _lower_field(scope, node, owner, (symbols.protocol,), name)


def _lower_selection(scope: LocalScope, node: ast.Attribute, owner: ir.Expr, wanted: type) -> ir.Expr:
    symbols = scope.compiler.symbols
    clusters = tuple(name for name, cls in symbols.clusters.items() if issubclass(cls, wanted))
    if not clusters:
        raise make_error(
            "no-recorded-client", place_of(symbols.protocol) or scope.place(node), protocol=symbols.protocol.__name__
        )
    classes = tuple(dict.fromkeys(symbols.clusters[name] for name in clusters))
    return ir.Processes(scope.place(node), ir.SeqT(ir.ProcessT(classes)), owner, clusters)


def _lower_field(
    scope: LocalScope, node: ast.Attribute, owner: ir.Expr, classes: tuple[type, ...], name: str
) -> ir.Expr:
    symbols = scope.compiler.symbols
    types = [symbols.fields[cls][name].type for cls in classes if name in symbols.fields[cls]]
    joined = ir.join_all(list(types))
    if len(types) == len(classes) and joined is not None:
        return ir.ReadField(scope.place(node), types[0] if len(types) == 1 else joined, owner, name)
    added = [on_disk[name].type for on_disk in map(symbols.disk_fields, classes) if name in on_disk]
    if len(added) == len(classes) and (joined := ir.join_all(added)) is not None:
        scope.compiler.notes.lost_writes.append((scope.unit.name, scope.place(node)))
        return ir.ReadField(scope.place(node), added[0] if len(added) == 1 else joined, owner, name)
    if all(is_property(cls, name) for cls in classes):
        return call_methods(scope, node, owner, classes, name, ())
    missing = next((cls for cls in classes if name not in symbols.fields[cls]), classes[0])
    if find_method(missing, name) is not None:
        details = {"name": f"the method {name}, without parentheses,", "advice": f"write {name}(...)"}
        raise scope.error("unknown-call", node, **details)
    if missing is not symbols.protocol and name in symbols.settings:
        near = f'declare {name}: {parameter_type(symbols.protocol._defaults[name]).__name__} = parameter("{name}")'
        raise scope.error("unknown-attribute", node, owner=missing.__name__, name=name, near=near)
    if all(_is_class_constant(cls, name) for cls in classes):
        return _lower_class_constant(scope, node, owner, classes, name)
    raise _attribute_error(scope, node, missing.__name__, name, symbols.names(missing))


def _is_class_constant(cls: type, name: str) -> bool:
    """Return whether the model's class has a plain attribute, which its instances cannot hide with a field."""
    attribute = inspect.getattr_static(cls, name, MISSING)
    is_plain = (
        attribute is not MISSING
        and not hasattr(type(attribute), "__get__")
        and not isinstance(attribute, FieldDeclaration)
    )
    return is_plain and not any(hasattr(base, name) for base in (Process, Protocol))


def _lower_class_constant(
    scope: LocalScope, node: ast.Attribute, owner: ir.Expr, classes: tuple[type, ...], name: str
) -> ir.Expr:
    """Translate a read of a class attribute through a process, protocol or record."""
    values = [lower_named_constant(scope, node, getattr(cls, name), None) for cls in classes]
    if len(classes) == 1 and not any(isinstance(part, ir.Call) or may_fail((part,)) for part in ir.walk(owner)):
        return values[0]
    joined, place = ir.unite(*(constant.type for constant in values)), scope.place(node)
    if joined is None:
        raise scope.error("no-common-type", node, left=ir.describe(values[0].type), right=ir.describe(values[-1].type))
    *others, result = results = [convert(constant, joined) or constant for constant in values]
    if ir.variants(owner.type):
        for cls, value in zip(classes, others or results, strict=False):
            result = ir.Conditional(place, joined, ir.IsInstance(place, ir.Bool(), owner, (cls,)), value, result)
        return result
    types = [ir.ProcessT((cls,)) if issubclass(cls, Process) else owner.type for cls in classes]
    methods = [wrap_method(scope, name, type_, result) for type_, result in zip(types, results, strict=True)]
    return ir.Call(place, joined, tuple(method.name for method in methods), owner, ())


def call_methods(
    scope: LocalScope,
    node: ast.expr,
    owner: ir.Expr,
    classes: tuple[type, ...],
    name: str,
    arguments: tuple[ir.Expr, ...],
) -> ir.Expr:
    """Build a call that dispatches to the method `name` of each class."""
    functions = {}
    for cls in classes:
        method = find_method(cls, name)
        if method is None:
            raise _attribute_error(scope, node, cls.__name__, name, scope.compiler.symbols.names(cls))
        functions[cls] = method[0]
    return call_for_each_class(scope, node, owner, functions, arguments)


def call_for_each_class(
    scope: LocalScope,
    node: ast.expr,
    owner: ir.Expr,
    functions: dict[type, FunctionType],
    arguments: tuple[ir.Expr, ...],
) -> ir.Expr:
    """Build a call that runs the function of the owner's class as a method."""
    place, lowered = scope.place(node), []
    for cls, method in functions.items():
        one: ir.Type = ir.ProtocolT(scope.compiler.symbols.protocol)
        if isinstance(owner.type, ir.ProcessT):
            one = ir.ProcessT(tuple(c for c in owner.type.classes if c is cls))
        lowered.append(_compile_method(scope, node, method, one, tuple(a.type for a in arguments)))
    joined = ir.join_all([function.returns for function in lowered])
    if joined is None:
        details = {"left": ir.describe(lowered[0].returns), "right": ir.describe(lowered[-1].returns)}
        raise scope.error("no-common-type", node, **details)
    return ir.Call(place, joined, tuple(function.name for function in lowered), owner, arguments)


def lower_subscript(scope: LocalScope, node: ast.Subscript, hint: ir.Type | None) -> ir.Expr:
    """Translate `value[index]` or `value[lo:hi]`."""
    value = as_tuple(scope.non_optional(node.value))
    if isinstance(node.slice, ast.Slice):
        return _lower_slice(scope, node, value, node.slice)
    match value.type:
        case ir.TupleT(items=items) if items:
            return _lower_tuple_item(scope, node, value, items)
        case ir.SeqT(item=ir.ProcessT() as item):
            return _lower_process(scope, node, value, item)
        case ir.SeqT(item=item):
            return ir.SeqItem(scope.place(node), item, value, scope.of(node.slice, ir.Int(), "an index"))
        case ir.MapT(key=key):
            return dicts.lookup(scope, scope.place(node), value, scope.of(node.slice, key, "the key of the map"))
    advice = "sets are unordered; use all, any, max, min, or a Map" if isinstance(value.type, ir.SetT) else ""
    raise scope.error("no-index", node, actual=ir.describe(value.type), advice=advice)


def _lower_process(scope: LocalScope, node: ast.Subscript, processes: ir.Expr, item: ir.ProcessT) -> ir.Expr:
    """Translate a lookup in a cluster by identity, or in another sequence of processes by position."""
    index = scope.expr(node.slice, ir.RefT(Process))
    if not isinstance(index.type, ir.Int):
        return ir.ProcessAt(scope.place(node), item, processes, scope.as_type(index, ir.RefT(Process), "a cluster"))
    if isinstance(processes, ir.Processes) and not getattr(processes.owner.type, "members", ()):
        cluster, position = ast.unparse(node.value), ast.unparse(node.slice)
        advice = (
            f"if it has one process, write only({cluster}); otherwise index it by a Ref, write only(p for p in "
            f"{cluster} if rank(p.id) == {position}), or give that process a cluster of its own"
        )
        raise scope.error("no-index", node, actual="a cluster", advice=advice)
    return ir.SeqItem(scope.place(node), item, processes, index)


def _lower_slice(scope: LocalScope, node: ast.Subscript, value: ir.Expr, bounds: ast.Slice) -> ir.Expr:
    if ast.unparse(bounds) == "::-1" and isinstance(value.type, ir.SeqT):
        whole = _lower_slice(scope, node, value, ast.Slice())
        return scope.explain(ir.Reversed(scope.place(node), whole.type, whole), Operation("same", (whole,)))
    if bounds.step is not None or not isinstance(value.type, ir.SeqT | ir.TupleT):
        advice = (
            "write [lo:hi]; a slice cannot have a step" if bounds.step is not None else "only sequences can be sliced"
        )
        raise scope.error("no-index", node, actual=ir.describe(value.type), advice=advice)
    check_positions(scope, node.value, value)
    item = ir.item_of(value.type) or ir.Never()
    whole = scope.as_type(value, ir.SeqT(item), "a slice")
    place = scope.place(node)
    return ir.Slice(place, ir.SeqT(item), whole, *slice_bounds(scope, scope.place(node), whole, bounds))


def slice_bounds(
    scope: LocalScope, place: ir.Place, whole: ir.Expr, bounds: ast.Slice
) -> tuple[ir.Expr | None, ir.Expr | None]:
    """Translate the bounds of a slice of a sequence."""
    lo = _slice_bound(scope, bounds.lower, ir.Literal(place, ir.Int(), 0))
    return lo, _slice_bound(scope, bounds.upper, ir.Length(place, ir.Int(), whole))


def _slice_bound(scope: LocalScope, node: ast.expr | None, default: ir.Expr) -> ir.Expr | None:
    """Translate a bound of a slice. None means the same as leaving it out."""
    if node is None:
        return None
    value = scope.expr(node, ir.Int())
    index = scope.as_type(value, ir.Int(), "an index")
    if not isinstance(value.type, ir.OptionalT):
        return index
    omitted = ir.Equal(value.place, ir.Bool(), value, ir.Literal(value.place, value.type, None))
    return ir.Conditional(value.place, ir.Int(), omitted, default, index)


def _lower_tuple_item(scope: LocalScope, node: ast.Subscript, value: ir.Expr, items: tuple[ir.Type, ...]) -> ir.Expr:
    index = scope.of(node.slice, ir.Int(), "an index")
    if isinstance(index, ir.Literal) and isinstance(index.value, int) and -len(items) <= index.value < len(items):
        at = index.value % len(items)
        return ir.TupleItem(scope.place(node), items[at], value, at)
    joined = ir.join_all(list(items))
    if joined is None or isinstance(index, ir.Literal):
        raise scope.error(
            "wrong-arguments", node, function="this tuple", wanted=f"0 to {len(items) - 1}", actual="another index"
        )
    return ir.SeqItem(scope.place(node), joined, scope.as_type(value, ir.SeqT(joined), "an index"), index)
