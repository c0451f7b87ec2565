"""Translate assignments to fields and to local variables."""

from __future__ import annotations

import ast

from ....models.language import every
from ... import ir
from .. import build
from ..declarations.static import evaluate_annotation, resolve_static, unsupported_error
from ..declarations.types import dict_type
from ..errors import suggest_name
from ..expressions.comprehensions import lower_generator, product_items
from ..expressions.convert import convert, dict_entry
from ..expressions.evaluation import deferred_parts, may_fail, with_callees
from ..expressions.operators import combine
from ..scope import LocalScope, WideningNeeded
from .variables import (
    UNBOUND,
    Ambiguous,
    Closure,
    assigned_type,
    declare_unbound,
    may_be_unbound,
    set_bound_flag,
    widened_type,
)

Block = tuple[ir.Stmt, ...]


def lower_assign(scope: LocalScope, node: ast.Assign) -> Block:
    """Translate `target = value`, `a, b = x, y` or `a = b = value`."""
    if len(node.targets) > 1:
        return _lower_chained(scope, node)
    target = node.targets[0]
    if isinstance(target, ast.Tuple):
        return _lower_unpacking(scope, node, target, node.value)
    place, value = scope.place(node), _lower_value(scope, target, node.value)
    lowered, converted = lower_target(scope, target, value)
    return (ir.Assign(place, (lowered,), (converted,)),)


def _lower_value(scope: LocalScope, target: ast.expr, value: ast.expr) -> ir.Expr:
    if isinstance(value, ast.GeneratorExp) and isinstance(target, ast.Name):
        lowered = lower_generator(scope, value)
        if may_fail(with_callees(scope.compiler.functions, *deferred_parts(lowered))):
            raise unsupported_error(scope, value, "a stored generator whose items may fail")
        return lowered
    wanted = _expected_type(scope, target)
    if isinstance(target, ast.Attribute) and (uniform := _lower_every(scope, value, wanted)):
        return uniform
    return scope.expr(value) if wanted is None else scope.expr(value, wanted)


def _lower_every(scope: LocalScope, node: ast.expr, wanted: ir.Type | None) -> ir.Expr | None:
    """Translate `every(item)` as the whole value of a field, whose type says what the keys are."""
    if not (isinstance(node, ast.Call) and isinstance(wanted, ir.MapT) and len(node.args) == 1 and not node.keywords):
        return None
    if resolve_static(scope, node.func) is not every:
        return None
    item_type = ir.map_item(wanted)
    item = _lower_every(scope, node.args[0], item_type) or scope.of(node.args[0], item_type, "every")
    return scope.mark(ir.Every(scope.place(node), wanted, dict_entry(wanted, item)), "every")


def _expected_type(scope: LocalScope, target: ast.expr) -> ir.Type | None:
    if isinstance(target, ast.Name):
        return assigned_type(scope, target.id)
    if not isinstance(target, ast.Attribute | ast.Subscript):
        return None
    return resolve_field(scope, target).type


def is_simple_unpacking(scope: LocalScope, target: ast.Tuple | ast.List, value: ast.expr) -> bool:
    """Return whether a tuple of fixed length is assigned to names and fields, which needs no rewriting."""
    if not (
        isinstance(target, ast.Tuple) and all(isinstance(element, ast.Name | ast.Attribute) for element in target.elts)
    ):
        return False
    if isinstance(value, ast.Tuple):
        return not any(isinstance(element, ast.Starred) for element in value.elts)
    return isinstance(scope.non_optional(value).type, ir.TupleT | ir.SentT)


def _lower_chained(scope: LocalScope, node: ast.Assign) -> Block:
    place, value = scope.place(node), scope.expr(node.value)
    name = f"value${node.lineno}"
    lowered: list[ir.Stmt] = [ir.Assign(place, (ir.ToLocal(place, value.type, name),), (value,))]
    for written in node.targets:
        target, converted = lower_target(scope, written, ir.Local(place, value.type, name))
        lowered.append(ir.Assign(place, (target,), (converted,)))
    return tuple(lowered)


def _lower_unpacking(scope: LocalScope, node: ast.Assign, target: ast.Tuple, value: ast.expr) -> Block:
    place = scope.place(node)
    if isinstance(value, ast.Tuple) and len(value.elts) == len(target.elts):
        values = [_lower_value(scope, t, v) for t, v in zip(target.elts, value.elts, strict=True)]
        return (_assign_parallel(scope, place, target, values),)
    whole = scope.non_optional(value)
    items = product_items(whole.type, len(target.elts))
    if items is None:
        details = {"wanted": f"a tuple of {len(target.elts)}", "actual": ir.describe(whole.type)}
        raise scope.error("type-mismatch", node, name=ast.unparse(target), **details)
    name = f"tuple${node.lineno}"
    first = ir.Assign(place, (ir.ToLocal(place, whole.type, name),), (whole,))
    local = ir.Local(place, whole.type, name)
    values = [ir.TupleItem(place, item, local, i) for i, item in enumerate(items)]
    return first, _assign_parallel(scope, place, target, values)


def _assign_parallel(scope: LocalScope, place: ir.Place, target: ast.Tuple, values: list[ir.Expr]) -> ir.Stmt:
    pairs = [lower_target(scope, t, v) for t, v in zip(target.elts, values, strict=True)]
    return ir.Assign(place, tuple(t for t, _ in pairs), tuple(v for _, v in pairs))


def lower_augmented(scope: LocalScope, node: ast.AugAssign) -> Block:
    """Translate an augmented assignment such as `target += value`."""
    if isinstance(node.target, ast.Attribute | ast.Subscript):
        resolve_field(scope, node.target)
    old = scope.expr(node.target)
    if isinstance(old.type, ir.OptionalT):
        old = ir.Unwrap(old.place, old.type.item, old)
    value = scope.mark(combine(scope, node, old, node.op, node.value), "in place")
    target, converted = lower_target(scope, node.target, value)
    return (ir.Assign(scope.place(node), (target,), (converted,)),)


def lower_annotated(scope: LocalScope, node: ast.AnnAssign) -> Block:
    """Translate `name: Type = value`, with or without the value."""
    if not isinstance(node.target, ast.Name) or node.target.id == scope.self_name:
        raise scope.error("not-assignable", node.target, target=f"{ast.unparse(node.target)}: ...")
    type_ = scope.compiler.annotations.of(evaluate_annotation(scope, node.annotation), scope.place(node.annotation))
    name, place, type_ = node.target.id, scope.place(node), scope.compiler.annotations.concrete(type_)
    if node.value is None:
        return () if name in scope.locals else declare(scope, place, name, type_)
    value = scope.of(node.value, type_, name)
    target, converted = store(scope, scope.place(node.target), name, widened_type(scope, name, type_), value)
    return (ir.Assign(place, (target,), (converted,)),)


def declare(scope: LocalScope, place: ir.Place, name: str, type_: ir.Type) -> Block:
    """Introduce a variable without a value. Reading it before it has one fails the step."""
    nothing = scope.mark(ir.Literal(place, ir.NoneT(), None), "declaration")  # marks all statements at `place`
    if not may_be_unbound(scope, name):
        scope.locals[name] = Ambiguous((widened_type(scope, name, type_), UNBOUND))
        return declare_unbound(scope, place, name)
    target, converted = store(scope, build.fresh(place), name, widened_type(scope, name, type_), nothing)
    return (ir.Assign(place, (target,), (converted,)),)


def widen_binding[Binding: (ir.Pattern, ir.Variable)](scope: LocalScope, binding: Binding) -> tuple[Binding, Block]:
    """Adapt a parameter or loop target whose variable has a wider type than the value that it receives.

    Return a binding of a temporary, and the assignments that convert it.
    """
    if isinstance(binding, ir.Pattern) and binding.items:
        parts = [widen_binding(scope, item) for item in binding.items]
        return binding.replaced(items=tuple(item for item, _ in parts)), tuple(
            s for _, lowered in parts for s in lowered
        )
    type_ = widened_type(scope, binding.name, binding.type)
    if ir.plain(type_) == ir.plain(binding.type):
        return binding, set_bound_flag(scope, binding)
    received = ir.Local(binding.place, binding.type, f"{binding.name}${binding.place.line}")
    target, value = store(scope, binding.place, binding.name, type_, received)
    return binding.replaced(name=received.name), (
        ir.Assign(binding.place, (target,), (value,)),
        *set_bound_flag(scope, binding),
    )


def lower_target(scope: LocalScope, target: ast.expr, value: ir.Expr) -> tuple[ir.Target, ir.Expr]:
    """Return both sides of the assignment of a value to a local variable or field."""
    if isinstance(target, ast.Name):
        return _lower_local(scope, target, value)
    field = resolve_field(scope, target)
    return field, scope.as_type(value, field.type, ast.unparse(target))


def _lower_local(scope: LocalScope, target: ast.Name, value: ir.Expr) -> tuple[ir.ToLocal, ir.Expr]:
    name = target.id
    if name == scope.self_name or isinstance(scope.locals.get(name), Closure):
        raise scope.error("not-assignable", target, target=name)
    known = assigned_type(scope, name) or _variable_type(value)
    joined = known if ir.admits(known, value.type) else ir.join(known, value.type) or _convertible(known, value.type)
    if joined is None or (joined != known and may_be_unbound(scope, name)):
        described = {"wanted": ir.describe(known), "actual": ir.describe(value.type)}
        raise scope.error("type-mismatch", target, name=name, **described)
    if joined != known:
        raise WideningNeeded(name, joined)
    return store(scope, scope.place(target), name, known, value)


def _convertible(known: ir.Type, new: ir.Type) -> ir.Type | None:
    """Return a type for both, unless that is a union of records, which must be declared."""
    return None if ir.variants(new) else ir.unite(known, new)


def store(scope: LocalScope, place: ir.Place, name: str, type_: ir.Type, value: ir.Expr) -> tuple[ir.ToLocal, ir.Expr]:
    """Give a local variable a type that admits the value, and return both sides of the assignment."""
    scope.forget(name)
    scope.locals[name] = type_
    if name in scope.widened and isinstance(value.type, ir.Bool | ir.SetT | ir.SeqT):
        scope.narrowed |= {name}  # it stays usable as a condition
    return ir.ToLocal(place, type_, name), convert(value, type_) or value


def _variable_type(value: ir.Expr) -> ir.Type:
    """Return the type of a new variable. A table such as `{1: 2}` needs a `DictT`, because its keys have no domain."""
    if (
        isinstance(value, ir.MakeMap)
        and ir.parts(value.type)[0] == ir.Int()
        and all(isinstance(key, ir.Literal) for key in value.keys)
    ):
        return dict_type(*ir.parts(value.type))
    return ir.Int() if isinstance(value.type, ir.Int) else value.type


def resolve_field(scope: LocalScope, target: ast.expr) -> ir.ToField:
    """Resolve an assignment target to a declared field. `check_effects` says who may assign that of a process."""
    if not isinstance(target, ast.Attribute):
        raise scope.error("not-assignable", target, target=ast.unparse(target))
    owner = scope.non_optional(target.value)
    if not isinstance(owner.type, ir.ProcessT | ir.ProtocolT):
        example = f"{ast.unparse(target.value)} = replace({ast.unparse(target.value)}, {target.attr}=...)"
        kind = "record" if ir.variants(owner.type) else "value"
        raise scope.error("in-place", target, type=kind, advice=f"assign a new one: {example}")
    process = None if isinstance(owner, ir.Self) else owner
    if process is not None:
        _require_one_process_class(scope, target, process)
    cls = scope.compiler.symbols.class_of(owner.type)[0]
    declared = scope.compiler.symbols.fields[cls].get(target.attr)
    if declared is None:
        raise _undeclared_error(scope, target, cls)
    return ir.ToField(scope.place(target), declared.type, target.attr, process)


def _require_one_process_class(scope: LocalScope, target: ast.Attribute, owner: ir.Expr) -> None:
    text = ast.unparse(target)
    if not isinstance(owner.type, ir.ProcessT):
        raise scope.error("foreign-field", target, target=text, owner=ir.describe(owner.type), initial="")
    if len(owner.type.classes) > 1:
        reason, advice = f"{ast.unparse(target.value)} may be of several classes", "write a loop for each cluster"
        raise scope.error("outside-subset", target, construct=f"the assignment to {text}", reason=reason, advice=advice)
    if scope.has_effects(owner):
        reason, advice = "the choice of the process has side effects", "put the process in a variable first"
        raise scope.error("outside-subset", target, construct=f"the assignment to {text}", reason=reason, advice=advice)


def _undeclared_error(scope: LocalScope, target: ast.Attribute, cls: type) -> Exception:
    symbols = scope.compiler.symbols
    if target.attr in (symbols.settings if cls is symbols.protocol else symbols.bindings[cls]):
        return scope.error("assigned-parameter", target, target=ast.unparse(target))
    if target.attr in (*symbols.settings, *symbols.clusters, "id", "peers"):
        return scope.error("not-assignable", target, target=ast.unparse(target))
    known = suggest_name(target.attr, list(symbols.fields[cls]))
    return scope.error("undeclared-field", target, owner=cls.__name__, name=target.attr, near=known)
