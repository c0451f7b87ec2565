"""Salvage a lemma that no longer holds: each of its conjuncts, weakened by guards, becomes a candidate."""

from __future__ import annotations

import ast
import copy
import inspect
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ...models.language import ModelError
from ...models.language.sources import function_of, read_def
from .. import ir
from .grammar import Grammar
from .tables import ordered
from .templates import Template
from .terms import SELF, Loop, Term, term

Compiler = Callable[[str], ir.Property]
"""Compile a Boolean expression over `self` to a property of the program. It may raise `ModelError`."""

MAX_GUARDS = 2

Conjunct = tuple[tuple[ast.comprehension, ...], ast.expr]
"""A formula `all(body for ...)`, as its generators and its body."""


def split_seed(function: Callable[..., bool], grammar: Grammar, compile_: Compiler) -> list[Template]:
    """Return a template for each conjunct of a lemma, whose clauses contain the body of that conjunct."""
    templates = []
    whole = _returned(function, grammar)
    if whole:
        for generators, body in _conjuncts((), whole, grammar):
            with suppress(ModelError):  # the lemma may use an interface that is not the protocol itself
                templates.append(_template(generators, body, grammar, compile_))
    return templates


def _returned(member: Callable[..., Any], grammar: Grammar) -> ast.expr | None:
    """Return the result of a function of the state as an expression over `self`, or None if it has other statements."""
    function = function_of(member)
    if function is None:
        return None
    definition = read_def(function)
    if definition is None or not definition.args.args:  # a static method is no function of the state
        return None
    known = inspect.unwrap(function).__globals__
    bound = {node.id for node in ast.walk(definition) if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    values: dict[str, ast.expr] = {definition.args.args[0].arg: ast.Name("self")}
    for statement in definition.body[ast.get_docstring(definition) is not None :]:
        for name in _names(statement) & known.keys() - bound - values.keys():
            values[name] = ast.Name(grammar.names.name(known[name], name))
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                values[name] = _substitute(value, values)
            case ast.Return(value=ast.expr() as value):
                return _substitute(value, values)
            case _:
                break
    return None


def _names(node: ast.AST) -> set[str]:
    return {part.id for part in ast.walk(node) if isinstance(part, ast.Name)}


def _substitute(expression: ast.expr, values: Mapping[str, ast.expr]) -> ast.expr:
    class Substitution(ast.NodeTransformer):
        def visit_Name(self, node: ast.Name) -> ast.expr:
            return values.get(node.id, node)

    result: ast.expr = Substitution().visit(copy.deepcopy(expression))
    return result


def _conjuncts(outer: tuple[ast.comprehension, ...], body: ast.expr, grammar: Grammar) -> Iterator[Conjunct]:
    match body:
        case ast.BoolOp(op=ast.And(), values=parts):
            for part in parts:
                yield from _conjuncts(outer, part, grammar)
        case ast.Call(func=ast.Name(id="all"), args=[ast.GeneratorExp(elt=inner, generators=generators)]):
            yield from _conjuncts((*outer, *generators), inner, grammar)
        case ast.Call(func=ast.Attribute(value=ast.Name(id="self"), attr=name), args=[], keywords=[]) if not outer and (
            inlined := _returned(getattr(grammar.program.cls, name), grammar)
        ):
            yield from _conjuncts(outer, inlined, grammar)
        case _:
            yield outer, body


def _template(
    generators: Sequence[ast.comprehension], body: ast.expr, grammar: Grammar, compile_: Compiler
) -> Template:
    texts = [ast.unparse(clause).strip() for clause in generators]
    scope, loops = [SELF], []
    for generator, text, typed in zip(generators, texts, _typed(texts, grammar, compile_), strict=True):
        target = ast.unparse(generator.target)
        tests = "".join(f" if {ast.unparse(test)}" for test in generator.ifs)
        members = f"[{target} for {target} in {grammar.names.name(ordered)}({ast.unparse(generator.iter)}){tests}]"
        variable = Term(target, typed.type)
        loops.append(Loop(text, _opaque(members, scope), variable, tuple(_unpack(variable, generator.target))))
        scope += loops[-1].terms
    claim = _opaque(f"({ast.unparse(body)})", scope)
    text = claim.text if isinstance(body, ast.IfExp | ast.NamedExpr) else ast.unparse(body)
    claim = replace(claim, text=text, denial=f"not {claim.text}")

    def atoms() -> list[Term]:
        return list(dict.fromkeys([claim, *grammar.atoms(loops, follow=True)]))

    return Template(grammar.names, tuple(loops), atoms, cost=0, longest=MAX_GUARDS, fixed=1)


def _typed(generators: Sequence[str], grammar: Grammar, compile_: Compiler) -> list[ir.Pattern]:
    """Return the typed targets of some generators."""
    if not generators:
        return []
    function = grammar.program.functions[compile_(f"all(False {' '.join(generators)})").function]
    match function.body:
        case (ir.Return(value=ir.Quantified(generators=typed)),) if len(typed) == len(generators):
            return [generator.target for generator in typed]
    raise ModelError("no-symbolic-meaning", "the front end rewrote the quantifiers of a lemma")


def _unpack(whole: Term, target: ast.expr) -> Iterator[Term]:
    """Yield a term for each name in a loop target."""
    if isinstance(target, ast.Tuple) and isinstance(whole.type, ir.TupleT):
        for i, (item, type_) in enumerate(zip(target.elts, whole.type.items, strict=True)):
            yield from _unpack(Term(ast.unparse(item), type_, f"{{0}}[{i}]", (whole,)), item)
    elif isinstance(target, ast.Name) and target.id != "_":
        yield whole


def _opaque(text: str, scope: Sequence[Term]) -> Term:
    """Return a term for any expression over the named terms of a scope."""
    tree = ast.parse(text, mode="eval").body
    parts = [
        variable
        for variable in {in_scope.text: in_scope for in_scope in scope}.values()
        if variable is SELF or variable.text in _names(tree)
    ]
    marked = ast.unparse(_substitute(tree, {part.text: ast.Name(f"__{i}__") for i, part in enumerate(parts)}))
    form = re.sub(r"__(\d+)__", r"{\1}", marked.replace("{", "{{").replace("}", "}}"))
    return replace(term(form, ir.Never(), *parts), text=text)
