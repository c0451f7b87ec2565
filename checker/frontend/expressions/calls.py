"""Translate calls of methods, plain functions and record constructors."""

from __future__ import annotations

import ast
import dataclasses
import functools
import inspect
import itertools
import sys
from collections.abc import Callable
from enum import Enum
from types import FunctionType, MethodType
from typing import NewType, cast

from ....models.language import Fifo, Process, Protocol, Sent, Symbol, require, sync
from ....models.language.faults import forging_faults
from ....models.language.optional_methods import choice_of
from ....models.language.records import is_named_tuple, is_record_like
from ....models.language.values import has_every
from ... import ir
from ...ir.printer import show_expr
from .. import build
from ..aliasing.objects import PLAIN, declared
from ..declarations.inheritance import is_super, resolve_base, resolve_super
from ..declarations.static import (
    MISSING,
    evaluate_annotation,
    evaluate_type,
    lower_constant,
    resolve_static,
    unsupported_error,
)
from ..declarations.symbols import defining_class, find_method, is_builtin, is_property
from ..declarations.types import is_finite
from ..errors import suggest_name, unknown_keys
from ..rewriting.closures import call_closure, closure_signature
from ..scope import LocalScope, Signature
from ..statements.variables import ClassArgument, Closure
from .arguments import check_arguments, check_not_starred, expand_starred
from .attributes import (
    call_for_each_class,
    call_methods,
    call_value_method,
    interface_error,
    value_classes,
    wrap_method,
)
from .builtins import BUILTINS, lower_replace
from .collections import lower_collection_method
from .evaluation import may_fail
from .ordered import as_tuple, member_with_value
from .uniform import lower_uniform_default

_ONLY_STATEMENTS = {
    "send": "sending does not return a value",
    "broadcast": "sending does not return a value",
    "disconnect": "disconnect does not return a value",
}


def lower_call(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `f(x)`, `self.f(x)`, `super().f(x)` or `Base.f(self, x)`."""
    node = expand_starred(scope, node)
    if isinstance(node.func, ast.Attribute) and is_super(scope, node.func.value):
        return _lower_inherited_call(scope, node, node.func.attr, *resolve_super(scope, node, node.func))
    if isinstance(node.func, ast.Attribute) and (inherited := resolve_base(scope, node, node.func)):
        without_self = ast.copy_location(ast.Call(node.func, node.args[1:], node.keywords), node)
        return _lower_inherited_call(scope, without_self, node.func.attr, *inherited)
    if isinstance(node.func, ast.Name) and isinstance(closure := scope.locals.get(node.func.id), Closure):
        signature = closure_signature(scope, closure.definition)
        arguments = dict(zip(signature.names, bind_arguments(scope, node, signature), strict=True))
        return call_closure(scope, node, closure.definition, arguments)
    target = resolve_static(scope, node.func)
    if target is not MISSING:
        return _static_call(scope, node, target, hint)
    if isinstance(node.func, ast.Attribute):
        base = resolve_static(scope, node.func.value)
        if base is MISSING or not isinstance(base, type):
            return _method_call(scope, node, node.func)
    if isinstance(node.func, ast.Name) and node.func.id not in scope.locals:
        known = suggest_name(node.func.id, [*scope.unit.names])
        raise scope.error("unknown-name", node.func, name=node.func.id, near=known)
    if isinstance(node.func, ast.Name):
        scope.expr(node.func)
    raise scope.error("unknown-call", node, name=ast.unparse(node.func), advice=_ADVICE)


_ADVICE = "use a supported built-in function, or write a helper method"
_MODULE_ADVICE = {
    "random": "make the choice a parameter of an @action: the checker tries every value",
    "secrets": "make the choice a parameter of an @action: the checker tries every value",
    "time": "model the timeout as an @action: the checker tries it in every state; for a lease, use Timer",
    "datetime": "model the timeout as an @action: the checker tries it in every state; for a lease, use Timer",
    "itertools": "use combinations, permutations or pairwise, or write a comprehension",
    "operator": "pass attrgetter or itemgetter of constants directly as a key, or write a lambda",
    "collections": "use a dict or a list",
    "copy": "use the method .copy(), or copy.deepcopy",
}
_FLATTEN = "write a comprehension: x for items in collections for x in items"
_CALL_ADVICE: dict[object, str] = {
    breakpoint: "set it on the command line: python -m pdb -c 'b model.py:40' -c c -m quorate.checker check model.py",
    itertools.chain: _FLATTEN,
    itertools.chain.from_iterable: _FLATTEN,
    functools.reduce: "use sum, min, max, any, all or frozenset().union(*sets), or write a for loop",
    type: "use isinstance or match",
    **dict.fromkeys((set.union, frozenset.union), "call it on a set: frozenset().union(*sets)"),
    **dict.fromkeys((set.intersection, frozenset.intersection), "call it on a set: everything.intersection(*sets)"),
}


def _static_call(scope: LocalScope, node: ast.Call, target: object, hint: ir.Type | None) -> ir.Expr:
    if target is print:
        raise unsupported_error(scope, node, "print")
    if target is require or target is sync:
        name = "require" if target is require else "sync"
        details = {"reason": f"{name} is a statement", "advice": f"write {name}(...) on its own line"}
        raise scope.error("outside-subset", node, construct=f"{name} inside an expression", **details)
    known = BUILTINS.get(target) if isinstance(target, type) or callable(target) else None
    if known is not None:
        return known(scope, node, hint)
    if choose := choice_of(target):
        return _call_chosen(scope, node, choose)
    if isinstance(target, NewType):
        check_arguments(scope, node, 1, 1)
        return scope.expr(node.args[0], hint)
    if isinstance(target, type) and is_record_like(target) and target is not Sent:
        return _construct(scope, node, target)
    if isinstance(target, type) and issubclass(target, Enum) and _has_numbers(target):
        (number,) = bind_arguments(scope, node, Signature(target.__name__, ("value",), (ir.Int(),), {}))
        scope.compiler.annotations.find(target)
        return member_with_value(number, ir.EnumT(target))
    symbol, function = (target.__self__, target.__func__) if isinstance(target, MethodType) else (None, target)
    if isinstance(symbol, type) and function is vars(Symbol)["nth"].__func__:
        (index,) = bind_arguments(scope, node, Signature("nth", ("index",), (ir.Int(),), {}))
        return ir.Nth(scope.place(node), ir.SymbolT(symbol), index)
    if isinstance(function, FunctionType) and _is_model_function(function):
        # A bound class method forwards every attribute that the compiler reads to its function.
        return _plain_call(scope, node, cast(FunctionType, target))
    module = str(getattr(target, "__module__", None) or type(getattr(target, "__self__", None)).__module__)
    if isinstance(target, type) and module == scope.unit.function.__module__:
        details = {"record": target.__name__, "problem": "is not decorated with @record or @message"}
        raise scope.error("not-a-record", node, **details)
    advice = next(
        (text for builtin, text in _CALL_ADVICE.items() if builtin == target), _MODULE_ADVICE.get(module, _ADVICE)
    )
    raise scope.error("unknown-call", node, name=ast.unparse(node.func), advice=advice)


def _has_numbers(cls: type[Enum]) -> bool:
    """Return whether calling an enum class only looks up a member by its integer value."""
    return all(type(member.value) is int for member in cls) and defining_class(cls, "_missing_") is Enum


def _is_model_function(function: FunctionType) -> bool:
    module = function.__module__ or ""
    return module.partition(".")[0] not in sys.stdlib_module_names and not module.startswith(Process.__module__[:-8])


def _construct(scope: LocalScope, node: ast.Call, cls: type) -> ir.Expr:
    type_ = scope.compiler.annotations.record(cls)
    defaults = dict(getattr(cls, "_field_defaults", {}))
    if dataclasses.is_dataclass(cls):
        for field in dataclasses.fields(cls):
            if field.default_factory in (list, set, dict, tuple, frozenset):
                defaults[field.name] = build.call(field.default_factory.__name__, node)
            elif field.default is not dataclasses.MISSING:
                defaults[field.name] = field.default
    for name in type_.names[len(node.args) :]:
        if has_every(defaults.get(name)) and all(keyword.arg != name for keyword in node.keywords):
            defaults[name] = lower_uniform_default(scope, node, type_, name, defaults[name])
    signature = Signature(cls.__name__, type_.names, type_.items, defaults)
    return ir.MakeRecord(scope.place(node), type_, bind_arguments(scope, node, signature))


def _plain_call(scope: LocalScope, node: ast.Call, target: FunctionType) -> ir.Expr:
    signature = scope.compiler.signature(target, False)
    arguments = bind_arguments(scope, node, signature)
    types = tuple(argument.type for argument in arguments)
    lowered = scope.compiler.function(target, None, types, scope.place(node))
    return ir.Call(scope.place(node), lowered.returns, (lowered.name,), None, arguments)


def _call_chosen(scope: LocalScope, node: ast.Call, choose: Callable[[type], FunctionType]) -> ir.Expr:
    """Translate a call of a helper with `@if_defined`, which is a method of each class of its first argument."""
    owner = scope.non_optional(node.args[0])
    classes = ir.owner_classes(owner.type)
    functions = {}
    for cls in classes:
        function = choose(cls)
        while choose_again := choice_of(function):
            function = choose_again(cls)
        functions[cls] = function
    arguments = tuple(scope.expr(argument) for argument in node.args[1:])
    return call_for_each_class(scope, node, owner, functions, arguments)


def bind_arguments(scope: LocalScope, node: ast.Call, signature: Signature) -> tuple[ir.Expr, ...]:
    """Translate the arguments of a call in parameter order.

    Raises:
        ModelError: `wrong-arguments` or `type-mismatch`.
    """
    check_not_starred(scope, node)
    given: dict[str, ast.expr] = dict(zip(signature.names, node.args, strict=False))
    keywords = {keyword.arg: keyword.value for keyword in node.keywords if keyword.arg is not None}
    missing = [n for n in signature.names if n not in given and n not in keywords and n not in signature.defaults]
    unexpected = [
        name for name in keywords if name not in signature.names[signature.positional_only :] or name in given
    ]
    starred = len(keywords) < len(node.keywords)
    if missing or unexpected or starred or len(node.args) > len(signature.names) - signature.keyword_only:
        raise _arguments_error(scope, node, signature)
    given |= keywords
    return tuple(_lower_argument(scope, node, signature, name, given.get(name)) for name in signature.names)


def _arguments_error(scope: LocalScope, node: ast.Call, signature: Signature) -> Exception:
    names = list(signature.names)
    if signature.keyword_only:
        names.insert(-signature.keyword_only, "*")
    if signature.positional_only:
        names.insert(signature.positional_only, "/")
    wanted = f"({', '.join(names)})"
    given = [ast.unparse(a) for a in node.args] + [f"{k.arg or '**'}=..." for k in node.keywords]
    return scope.error("wrong-arguments", node, function=signature.name, wanted=wanted, actual=f"({', '.join(given)})")


def _lower_argument(
    scope: LocalScope, node: ast.Call, signature: Signature, name: str, given: ast.expr | None
) -> ir.Expr:
    type_ = dict(zip(signature.names, signature.types, strict=True))[name]
    named = ast.copy_location(ast.Name(f"the default of {name}"), node)
    default = signature.defaults.get(name)
    if given is None and isinstance(default, ir.Expr):
        return default
    if given is None and has_every(default):
        raise unknown_keys(scope.place(node), f"it is the default of the parameter {name}")
    given = given or (default if isinstance(default, ast.expr) else None)
    cls = default if given is None else resolve_static(scope, given)
    if signature.accepts_subclasses and type_ is None and isinstance(cls, type) and not issubclass(cls, Enum):
        scope.compiler.notes.has_class_arguments = True
        return ir.Literal(scope.place(given or node), ClassArgument(cls), None)
    value = lower_constant(scope, named, default) if given is None else scope.expr(given, type_)
    if signature.accepts_subclasses and isinstance(type_, ir.DictT) and isinstance(value.type, ir.DictT):
        type_ = None if ir.admits(type_, value.type) else type_  # a helper is specialised for the keys of a dict
    if type_ is None or (signature.accepts_subclasses and ir.derives(value.type, type_)):
        return value
    return scope.as_type(value, type_, f"{name} of {signature.name}")


def _lower_inherited_call(
    scope: LocalScope, node: ast.Call, name: str, self: ir.Self, function: FunctionType, base: type
) -> ir.Expr:
    _check_callable(scope, node, (base,), name)
    if base is Process:
        return _lower_process_builtin(scope, node, self, name)
    arguments = bind_arguments(scope, node, scope.compiler.signature(function, True))
    lowered = scope.compiler.function(function, self.type, tuple(a.type for a in arguments), scope.place(node))
    return ir.Call(scope.place(node), lowered.returns, (lowered.name,), self, arguments)


def _check_callable(scope: LocalScope, node: ast.Call, classes: tuple[type, ...], name: str) -> None:
    if any(is_property(cls, name) for cls in classes):
        raise scope.error("unknown-call", node, name=f"the property {name}", advice="remove the parentheses")


def _method_call(scope: LocalScope, node: ast.Call, func: ast.Attribute) -> ir.Expr:
    owner = scope.non_optional(func.value)
    classes = ir.owner_classes(owner.type) or tuple(value_classes(owner.type))
    _check_callable(scope, node, classes, func.attr)
    if (
        classes
        and not (issubclass(classes[0], Process) and hasattr(Process, func.attr))
        and isinstance(inspect.getattr_static(classes[0], func.attr, None), staticmethod | classmethod)
    ):
        return _lower_static_method(scope, node, owner, classes, func.attr)
    if value_classes(owner.type):
        return _lower_value_method(scope, node, func, owner)
    match owner.type:
        case ir.ProcessT(classes=classes):
            if is_builtin(classes, func.attr):
                return _lower_process_builtin(scope, node, owner, func.attr)
            return _lower_helper_call(scope, node, owner, classes, func.attr)
        case ir.ProtocolT(members=()):
            method = find_method(scope.compiler.symbols.protocol, func.attr)
            if method is not None and method[1] is Protocol:
                return _lower_protocol_builtin(scope, node, owner, func.attr)
            return _lower_helper_call(scope, node, owner, (scope.compiler.symbols.protocol,), func.attr)
    return lower_collection_method(scope, node, owner, func.attr)


def _lower_static_method(
    scope: LocalScope, node: ast.Call, owner: ir.Expr, classes: tuple[type, ...], name: str
) -> ir.Expr:
    targets = {getattr(cls, name, None) for cls in classes}
    if len(targets) > 1 or may_fail(ir.walk(owner)) or any(isinstance(part, ir.Call) for part in ir.walk(owner)):
        advice = f"call it through its class: {classes[0].__name__}.{name}(...)"
        raise scope.error("unknown-call", node, name=ast.unparse(node.func), advice=advice)
    return _static_call(scope, node, targets.pop(), None)


def _lower_value_method(scope: LocalScope, node: ast.Call, func: ast.Attribute, owner: ir.Expr) -> ir.Expr:
    """Translate a call of a method of a record or enum."""

    def bind(function: FunctionType) -> tuple[ir.Expr, ...]:
        return bind_arguments(scope, node, scope.compiler.signature(function, True))

    for cls in value_classes(owner.type):
        method = find_method(cls, func.attr)
        if is_named_tuple(cls) and func.attr == "_replace" and not node.args:
            return lower_replace(scope, build.at(ast.Call(func, [func.value], node.keywords), node))
        if method is None and is_named_tuple(cls) and hasattr(tuple, func.attr):
            return lower_collection_method(scope, node, as_tuple(owner), func.attr)
        if method is None or not _is_model_function(method[0]):
            known = suggest_name(func.attr, [name for name in dir(cls) if not name.startswith("_")])
            raise scope.error("unknown-attribute", func, owner=cls.__name__, name=f"method {func.attr}", near=known)
    return call_value_method(scope, node, owner, func.attr, bind)


def _lower_helper_call(
    scope: LocalScope, node: ast.Call, owner: ir.Expr, classes: tuple[type, ...], name: str
) -> ir.Expr:
    method = find_method(classes[0], name)
    if method is None:
        if name in scope.compiler.symbols.fields[classes[0]]:
            raise scope.error("unknown-call", node, name=f"the field {name}", advice="remove the parentheses")
        known = suggest_name(name, scope.compiler.symbols.names(classes[0]))
        unknown = scope.error("unknown-attribute", node.func, owner=classes[0].__name__, name=name, near=known)
        raise interface_error(scope, name) or unknown
    arguments = bind_arguments(scope, node, scope.compiler.signature(method[0], True))
    overrides = [(cls, other[0]) for cls in classes if (other := find_method(cls, name)) and other[0] is not method[0]]
    for cls, override in overrides:
        others = bind_arguments(scope, node, scope.compiler.signature(override, True))
        if list(map(show_expr, others)) != list(map(show_expr, arguments)):
            owners = f"{classes[0].__name__} and {cls.__name__}"
            raise scope.error("mixed-arguments", node, call=ast.unparse(node), owners=owners)
    return call_methods(scope, node, owner, classes, name, arguments)


def _lower_process_builtin(scope: LocalScope, node: ast.Call, owner: ir.Expr, name: str) -> ir.Expr:
    if name in _ONLY_STATEMENTS and not isinstance(owner, ir.Self) and isinstance(scope.unit.owner, ir.ProtocolT):
        reason, advice = "only a step of the process itself can do that", "set a field that enables an action of it"
        raise scope.error("outside-subset", node, construct=f"{name} by the protocol", reason=reason, advice=advice)
    if name in _ONLY_STATEMENTS:
        details = {"reason": _ONLY_STATEMENTS[name], "advice": f"write self.{name}(...) on its own line"}
        raise scope.error("outside-subset", node, construct=f"{name} inside an expression", **details)
    if name == "members":
        cls = class_argument(scope, node, Process)
        members = ir.Members(scope.place(node), ir.SetT(ir.RefT(cls)))
        if isinstance(owner, ir.Self | ir.Local):
            return members
        # The result does not depend on the receiver, but evaluating the receiver may fail.
        lowered = [
            wrap_method(scope, name, ir.ProcessT((owner_class,)), members)
            for owner_class in ir.owner_classes(owner.type)
        ]
        return ir.Call(members.place, members.type, tuple(method.name for method in lowered), owner, ())
    if name != "is_quorum":
        raise scope.error("unknown-call", node, name=name, advice=_ADVICE)
    signature = Signature(name, ("members",), (ir.SetT(ir.RefT(Process)),), {})
    return ir.Majority(scope.place(node), ir.Bool(), owner, bind_arguments(scope, node, signature)[0])


def _lower_protocol_builtin(scope: LocalScope, node: ast.Call, owner: ir.Expr, name: str) -> ir.Expr:
    if name == "domain":
        return _lower_domain(scope, node)
    node = _without_acknowledgement(scope, node, name)
    skip = _skipped_messages(scope, node) if name == "under_way" else None
    if skip is not None:
        node = ast.copy_location(ast.Call(node.func, node.args, []), node)
    cls = class_argument(scope, node, object)
    type_ = scope.compiler.annotations.find(cls)
    query = _NETWORK_QUERIES.get(name)
    if query is not None and isinstance(type_, ir.RecordT) and type_.is_message:
        parts = scope.place(node), ir.SetT(ir.SentT(_include_subclasses(scope, cls))), owner
        return ir.UnderWayAfter(*parts, skip) if skip else query(*parts)
    raise scope.error(
        "wrong-arguments", node, function=name, wanted="a message class", actual=ast.unparse(node.args[0])
    )


def _without_acknowledgement(scope: LocalScope, node: ast.Call, name: str) -> ast.Call:
    """Remove `correct_only` from a query of the network. Raise `forged-messages` if it is needed and missing."""
    given = next((keyword.value for keyword in node.keywords if keyword.arg == "correct_only"), None)
    if given is not None and not (isinstance(given, ast.Constant) and isinstance(given.value, bool)):
        details = {"wanted": "a literal bool for correct_only", "actual": ast.unparse(given)}
        raise scope.error("wrong-arguments", given, function=name, **details)
    has_lies = bool(forging_faults(scope.compiler.symbols.protocol.faults))
    if has_lies and name in _NETWORK_QUERIES and not getattr(given, "value", False):
        raise scope.error("forged-messages", node, function=name)
    others = [keyword for keyword in node.keywords if keyword.arg != "correct_only"]
    return node if given is None else ast.copy_location(ast.Call(node.func, node.args, others), node)


def _skipped_messages(scope: LocalScope, node: ast.Call) -> int | None:
    """Return the `skip` of a call of `under_way`, or None unless that is its only keyword."""
    if [keyword.arg for keyword in node.keywords] != ["skip"]:
        return None
    given, protocol = node.keywords[0].value, scope.compiler.symbols.protocol
    if not isinstance(given, ast.Constant) or type(given.value) is not int:
        details = {"wanted": "a literal, non-negative int for skip", "actual": ast.unparse(given)}
        raise scope.error("wrong-arguments", given, function="under_way", **details)
    if given.value and not isinstance(protocol.network, Fifo):
        raise scope.error("no-queues", node, protocol=protocol.__name__, network=type(protocol.network).__name__)
    return given.value


def _lower_domain(scope: LocalScope, node: ast.Call) -> ir.Expr:
    """Translate `self.domain(T)`."""
    type_ = evaluate_type(scope, node.args[0]) if len(node.args) == 1 and not node.keywords else None
    if type_ is None:
        details = {"wanted": "one field type or Process class", "actual": _format_arguments(node)}
        raise scope.error("wrong-arguments", node, function="domain", **details)
    item = ir.RefT(type_.classes[0]) if isinstance(type_, ir.ProcessT) else type_
    if not is_finite(item) or declared(evaluate_annotation(scope, node.args[0]), False) != PLAIN:
        raise scope.error("no-domain", node.args[0], type=ast.unparse(node.args[0]))
    return ir.Domain(scope.place(node), ir.SeqT(item))


def _include_subclasses(scope: LocalScope, message: type) -> ir.RecordT | ir.UnionT:
    """Return the union of a message class and its subclasses that have a handler or are heard."""
    heard = (cls for _, cls in scope.compiler.notes.heard)
    received = frozenset({message, *heard}).union(*scope.compiler.symbols.handled.values())
    return ir.union_of(scope.compiler.annotations.record(cls) for cls in received if issubclass(cls, message))


_NETWORK_QUERIES = {"sent": ir.Sent, "under_way": ir.UnderWay}


def class_argument(scope: LocalScope, node: ast.Call, of: type) -> type:
    """Return the class that is the only argument of a call.

    Raises:
        ModelError: `wrong-arguments`.
    """
    resolved = resolve_static(scope, node.args[0]) if len(node.args) == 1 and not node.keywords else MISSING
    if isinstance(resolved, type) and issubclass(resolved, of):
        return resolved
    raise scope.error(
        "wrong-arguments", node, function=ast.unparse(node.func), wanted="one class", actual=_format_arguments(node)
    )


def _format_arguments(node: ast.Call) -> str:
    return ast.unparse(node)[len(ast.unparse(node.func)) :]
