"""Mechanisms that keep models written for earlier releases working. The `_deprecated` modules list the old names."""

from __future__ import annotations

import ast
import copy
import tokenize
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, is_dataclass
from functools import wraps
from types import CodeType, FunctionType
from typing import Any

from .decorators import F
from .parsing import parse_python, synthetic_tree

PROPERTY_ADAPTERS: dict[Callable[..., bool], Callable[[type], Callable[..., bool] | None]] = {}
"""For a shared invariant, a function that returns the variant that suits a protocol class, or None to omit it."""

_DETACHED = "__quorate_detached__"
_GIVES_WAY = "__quorate_gives_way__"


@dataclass(frozen=True)
class FieldAlias:
    """The old name of a field. It gives way to any other definition of that name in a derived class."""

    owner: type
    old: str
    new: str

    def __get__(self, instance: object, cls: type) -> Any:
        if field_name(cls, self.old) == self.old:
            if self.old in getattr(instance, "__dict__", ()):
                return vars(instance)[self.old]
            return getattr(super(self.owner, cls if instance is None else instance), self.old)
        if instance is None and is_dataclass(cls):
            # A derived record with a field of the old name would take any value for that field's default.
            raise AttributeError(self.old)
        return getattr(cls if instance is None else instance, self.new)

    def __set__(self, instance: object, value: object) -> None:
        name = field_name(type(instance), self.old)
        if name == self.old:
            vars(instance)[name] = value
        else:
            setattr(instance, name, value)


def add_field_alias(cls: Any, old: str, new: str) -> None:
    """Make `old` another name for the field `new` of a process or record class."""
    setattr(cls, old, FieldAlias(cls, old, new))
    if not hasattr(cls, "__dataclass_fields__"):
        return
    original = cls.__init__

    @wraps(original)
    def initialize(self: object, /, *values: object, **named: object) -> None:
        # `dataclasses.replace` passes the current value under the new name as well, so the old name wins.
        if old in named:
            named[new] = named.pop(old)
        original(self, *values, **named)

    cls.__init__ = initialize


def field_name(cls: type, name: str) -> str:
    """Return the name of the field that an attribute refers to: `name` itself unless it is an alias."""
    definitions = [vars(base)[name] for base in cls.__mro__ if name in vars(base)]
    aliases = [definition for definition in definitions if isinstance(definition, FieldAlias)]
    return aliases[0].new if aliases and len(aliases) == len(definitions) else name


def gives_way(method: F) -> F:
    """Mark a method that a released base class has gained. Its subclasses may already use the name in another way."""
    vars(method)[_GIVES_WAY] = True
    return method


def is_giving_way(member: object) -> bool:
    """Return whether a member is marked with `gives_way`."""
    return isinstance(member, FunctionType) and _GIVES_WAY in vars(member)


def keep_inherited(cls: type, base: type) -> None:
    """Keep the methods of `base` that give way from hiding what `cls` inherits from its later base classes."""
    for name, method in vars(base).items():
        if is_giving_way(method):
            first, *others = (vars(owner)[name] for owner in cls.__mro__ if name in vars(owner))
            if first is method and others:
                setattr(cls, name, others[0])


def resolve_keywords(cls: type, call: ast.Call) -> ast.Call:
    """Return a call that builds a record, with aliases among its keywords replaced by field names."""
    given = {keyword.arg for keyword in call.keywords}

    def resolve(keyword: ast.keyword) -> ast.keyword:
        alias = vars(cls).get(keyword.arg or "")
        if isinstance(alias, FieldAlias) and alias.new not in given:
            return ast.copy_location(ast.keyword(alias.new, keyword.value), keyword)
        return keyword

    keywords = [resolve(keyword) for keyword in call.keywords]
    return call if keywords == call.keywords else ast.copy_location(ast.Call(call.func, call.args, keywords), call)


def adapt_properties(cls: Any) -> None:
    """Replace the shared invariants and lemmas of a protocol class by the variants that suit its interface."""
    for kind in ("invariants", "lemmas"):
        listed = getattr(cls, kind)
        if isinstance(listed, tuple) and all(isinstance(function, FunctionType) for function in listed):
            variants = [
                PROPERTY_ADAPTERS[function](cls) if function in PROPERTY_ADAPTERS else function for function in listed
            ]
            if variants != list(listed):
                setattr(cls, kind, tuple(filter(None, variants)))


def methods_using(cls: type, name: str) -> list[FunctionType]:
    """Return the user-defined methods of a class and its bases that have this name or mention it."""
    methods = (member for base in cls.__mro__ if not is_bundled(base) for member in vars(base).values())
    return [method for method in methods if mentions(method, name)]


def mentions(function: object, name: str) -> bool:
    """Return whether an object is a user-defined function that has this name or mentions it."""
    if not isinstance(function, FunctionType) or is_bundled(function):
        return False
    return function.__name__ == name or any(name in code.co_names for code in nested_code(function.__code__))


def is_bundled(definition: object) -> bool:
    """Return whether a class or function comes with quorate."""
    return is_bundled_module(definition.__module__)


def is_bundled_module(name: str | None) -> bool:
    """Return whether a module has bundled protocols or properties, or a part of the language."""
    return (name or "").startswith(("quorate.models.", "quorate.invariants."))


def rewrite(function: FunctionType, edit: Callable[[ast.FunctionDef], bool]) -> None:
    """Edit the syntax tree of a function and recompile it in place. `edit` returns whether it changed anything.

    The front end reads the edited tree through `rewritten_definition`, so all engines run the same code.
    """
    code = function.__code__
    if is_detached(function):
        definition = copy.deepcopy(vars(function)["__quorate_definition__"])
        if edit(definition):
            function.__code__ = compile_detached(definition, code.co_filename, code.co_freevars)
            detach(function, definition)
        return
    try:
        module = _parse_again(code.co_filename)
    except (OSError, SyntaxError, ValueError):
        return  # The front end reports a missing source, if it needs the function.
    for node in ast.walk(module):
        if not isinstance(node, ast.FunctionDef) or node.name != code.co_name:
            continue
        if (node.decorator_list[0] if node.decorator_list else node).lineno != code.co_firstlineno:
            continue
        if earlier := rewritten_definition(function):
            vars(node).update(vars(earlier))
        if edit(node):
            # Compiling the whole module gives the function the same closure, which `super()` needs. An edit may
            # remove the last use of a variable in that closure, so dead code mentions them all.
            body = node.body
            variables: list[ast.expr] = [ast.Name(name, ast.Load()) for name in code.co_freevars]
            node.body = [*body, ast.If(ast.Constant(False), [ast.Expr(ast.Tuple(variables, ast.Load()))], [])]
            compiled = compile(ast.fix_missing_locations(module), code.co_filename, "exec", dont_inherit=True)
            node.body = body
            by_position = {(inner.co_name, inner.co_firstlineno): inner for inner in nested_code(compiled)}
            function.__code__ = by_position[code.co_name, code.co_firstlineno]
            vars(function)["__quorate_definition__"] = node


def compile_detached(definition: ast.FunctionDef, file: str, closure: Sequence[str]) -> CodeType:
    """Compile a definition that is in no module, with these variables in its closure."""
    module = parse_python(
        f"def outer({', '.join(closure)}):\n    if False: ({''.join(f'{name}, ' for name in closure)})"
    )
    outer, inner = module.body[0], copy.copy(definition)
    assert isinstance(outer, ast.FunctionDef)
    for node in ast.walk(outer.body[0]):
        ast.copy_location(node, definition)
    inner.body = [*definition.body, *outer.body]  # dead code, since a variable may be needed only by an annotation
    outer.body = [inner]
    compiled = compile(ast.fix_missing_locations(module), file, "exec", dont_inherit=True)
    return next(code for code in nested_code(compiled) if code.co_name == definition.name)


def detach(function: FunctionType, definition: ast.FunctionDef) -> None:
    """Record the definition of a function from `compile_detached`, for the front end and for `rewrite`."""
    vars(function).update({_DETACHED: True, "__quorate_definition__": definition})


def is_detached(function: object) -> bool:
    """Return whether a function was generated, and given to `detach`."""
    return hasattr(function, _DETACHED)


def _parse_again(file: str) -> ast.Module:
    if generated := synthetic_tree(file):
        return copy.deepcopy(generated)
    with tokenize.open(file) as text:
        return parse_python(text.read(), file)


def rewritten_definition(function: FunctionType) -> ast.FunctionDef | None:
    """Return the syntax tree of a function that `rewrite` has changed, otherwise None."""
    return vars(function).get("__quorate_definition__")


def nested_code(code: CodeType) -> Iterator[CodeType]:
    """Yield a code object and those of the functions and comprehensions inside it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from nested_code(constant)
