"""Rewrite `match` as a chain of `if` statements, and general unpacking as simple assignments."""

from __future__ import annotations

import ast
import copy
import itertools
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from ....models.language.enums import enum_members
from ....models.language.records import is_named_tuple, is_record_like
from ... import ir
from .. import build
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..expressions.operators import infer_narrowing
from ..scope import LocalScope
from ..statements.narrowing import reads_fields

_MAX_COMBINED = 4


@dataclass
class _Match:
    """The tests that a pattern makes, and the names that it binds if all of them pass."""

    tests: list[ast.expr] = field(default_factory=list)
    bindings: dict[str, ast.expr] = field(default_factory=dict)


def split_subject(scope: LocalScope, node: ast.Match) -> tuple[list[ast.stmt], ast.expr]:
    """Return statements that evaluate the subject once, and an expression that refers to it."""
    captured = {name for case in node.cases for name in _captures(case.pattern)}
    guards = [part for case in node.cases if case.guard for part in ast.walk(case.guard)]
    texts = (ast.unparse(case.guard) for case in node.cases if case.guard)
    is_stable = not any(
        ":=" in text or reads_fields(text, set(), scope.compiler.symbols) for text in texts
    )  # no helpers
    prelude: list[ast.stmt] = []

    def once(value: ast.expr, may_stay: bool) -> ast.expr:
        # Keeping the source text lets the cases narrow its type.
        if (
            isinstance(value, ast.Name)
            and value.id not in captured
            and not any(isinstance(g, ast.NamedExpr) for g in guards)
        ):
            if may_stay:
                return value
        elif may_stay and is_stable and _is_path(value, captured):
            prelude.append(build.at(build.Evaluate(value), value))
            return value
        prelude.append(build.assign(build.temporary(value), value, value))
        return build.name(build.temporary(value), value)

    if isinstance(node.subject, ast.Tuple) and not any(
        isinstance(element, ast.Starred) for element in node.subject.elts
    ):
        is_simple = all(_is_path(element, captured) for element in node.subject.elts)
        return prelude, build.at(
            ast.Tuple([once(element, is_simple) for element in node.subject.elts], ast.Load()), node.subject
        )
    return prelude, once(node.subject, True)


def _is_path(node: ast.expr, captured: set[str]) -> bool:
    if isinstance(node, ast.Attribute):
        return _is_path(node.value, captured)
    return isinstance(node, ast.Name) and node.id not in captured


def _captures(pattern: ast.pattern) -> list[str]:
    names = (getattr(node, "name", None) or getattr(node, "rest", None) for node in ast.walk(pattern))
    return [name for name in names if name]


def rewrite_cases(scope: LocalScope, subject: ast.expr, cases: Sequence[ast.match_case]) -> list[ast.stmt]:
    """Return the statements that try each case. The last case of an exhaustive match needs no test."""
    alternatives = [(pattern, case) for case in cases for pattern in _alternatives(case.pattern)]
    remaining = _possible_values(scope.expr(subject).type)
    tried: list[tuple[_Match, ast.match_case]] = []
    for pattern, case in alternatives:
        tried.append((translation := _Match(), case))
        _match(scope, pattern, subject, translation)
        if remaining is not None and case.guard is None:
            remaining = {value for value in remaining if not _covers(scope, pattern, value)}
            if not remaining:
                translation.tests.clear()
                break
    rest: list[ast.stmt] = []
    for translation, case in reversed(tried):
        rest = _try_case(scope, translation, case, rest)
    return rest


def _alternatives(pattern: ast.pattern) -> list[ast.pattern]:
    """Split `A(x) | B(x)`, whose alternatives bind their names differently."""
    is_split = isinstance(pattern, ast.MatchOr) and _captures(pattern)
    if not is_split:
        return [pattern]
    return [alternative for own in getattr(pattern, "patterns", ()) for alternative in _alternatives(own)]


def _try_case(scope: LocalScope, found: _Match, case: ast.match_case, rest: list[ast.stmt]) -> list[ast.stmt]:
    source, tests = case.pattern, found.tests
    if case.guard and _alternatives(source) != [source]:
        raise unsupported_error(scope, case.guard, "a guard after alternatives that bind names")
    body = [build.assign(name, value, source) for name, value in found.bindings.items()]
    guard = list(ast.walk(case.guard)) if case.guard else []
    is_plain = not any(isinstance(part, ast.comprehension | ast.Lambda | ast.NamedExpr | ast.Call) for part in guard)
    if case.guard and (not found.bindings or (is_plain and found.bindings.keys().isdisjoint(scope.locals))):
        # No later code can see the names of a case whose guard fails, so the guard can join the tests.
        values = {
            id(part): found.bindings[part.id]
            for part in guard
            if isinstance(part, ast.Name) and part.id in found.bindings
        }
        tests, body = [*tests, copy.deepcopy(case.guard, values)], [*body, *case.body]
    else:
        body += [build.at(ast.If(case.guard, case.body, rest), source)] if case.guard else case.body
    return [build.at(ast.If(_joined(ast.And(), tests, source), body, rest), source)] if tests else body


def _joined(operator: ast.boolop, tests: list[ast.expr], source: ast.AST) -> ast.expr:
    if not tests:
        return build.at(ast.Constant(True), source)
    return build.at(tests[0] if len(tests) == 1 else ast.BoolOp(operator, tests), source)


def _possible_values(type_: ir.Type) -> set[object] | None:
    """Return the constants or record classes of a type, or None if they cannot be listed."""
    match type_:
        case ir.Bool():
            return {False, True}
        case ir.EnumT(cls=cls):
            return set(enum_members(cls))
        case ir.TupleT(items=items) if len(items) <= _MAX_COMBINED:
            return set(itertools.product(*(_possible_values(item) or {MISSING} for item in items)))
        case ir.OptionalT(item=item):
            return {None, *(_possible_values(item) or {MISSING})}
    return {variant.cls for variant in ir.variants(type_)} or None


def _covers(scope: LocalScope, pattern: ast.pattern, value: object) -> bool:
    match pattern:
        case ast.MatchAs(pattern=inner):
            return inner is None or _covers(scope, inner, value)
        case ast.MatchOr(patterns=patterns):
            return any(_covers(scope, subpattern, value) for subpattern in patterns)
        case ast.MatchSequence(patterns=patterns) if isinstance(value, tuple) and len(value) == len(patterns):
            return all(_covers(scope, subpattern, item) for subpattern, item in zip(patterns, value, strict=True))
        case ast.MatchSingleton(value=constant):
            return value is constant
        case ast.MatchValue(value=node):
            return (
                bool(value == (node.value if isinstance(node, ast.Constant) else resolve_static(scope, node)))
                and value is not MISSING
            )
        case ast.MatchClass(cls=node, patterns=patterns, kwd_patterns=named):
            cls = resolve_static(scope, node)
            is_total = all(
                isinstance(subpattern, ast.MatchAs) and subpattern.pattern is None for subpattern in (*patterns, *named)
            )
            return is_total and isinstance(cls, type) and isinstance(value, type) and issubclass(value, cls)
    return False


def _type_of(scope: LocalScope, subject: ast.expr, found: _Match) -> ir.Type:
    """Return the type of a subject that has passed the tests so far."""
    facts = scope.narrowed.union(*(infer_narrowing(scope, test, True) for test in found.tests))
    return replace(scope, narrowed=facts).expr(subject).type


def _match(scope: LocalScope, pattern: ast.pattern, subject: ast.expr, found: _Match) -> None:
    match pattern:
        case ast.MatchValue(value=value):
            found.tests.append(build.compare(subject, ast.Eq(), value, pattern))
        case ast.MatchSingleton(value=constant):
            found.tests.append(build.compare(subject, ast.Is(), constant, pattern))
        case ast.MatchAs(pattern=inner, name=name):
            if inner is not None:
                _match(scope, inner, subject, found)
            if name:
                found.bindings[name] = subject
        case ast.MatchOr(patterns=patterns):
            if _captures(pattern):
                raise unsupported_error(scope, subject, "nested alternatives that bind names")
            options = [_Match(list(found.tests)) for _ in patterns]
            for subpattern, option in zip(patterns, options, strict=True):
                _match(scope, subpattern, subject, option)
            tests = [_joined(ast.And(), option.tests[len(found.tests) :], pattern) for option in options]
            found.tests.append(_joined(ast.Or(), tests, pattern))
        case ast.MatchClass():
            _match_class(scope, pattern, subject, found)
        case ast.MatchSequence(patterns=patterns):
            _match_sequence(scope, pattern, patterns, subject, found)
        case ast.MatchMapping(keys=keys, patterns=patterns, rest=None):
            if not isinstance(_not_none(scope, pattern, subject, found), ir.MapT):
                raise _mismatch(scope, subject, "a dict", found)
            for key, subpattern in zip(keys, patterns, strict=True):
                found.tests.append(build.compare(key, ast.In(), subject, pattern))
                _match(scope, subpattern, build.subscript(subject, key, subpattern), found)
        case _:
            raise unsupported_error(scope, build.name("_", pattern), "this pattern")


def _not_none(scope: LocalScope, pattern: ast.pattern, subject: ast.expr, found: _Match) -> ir.Type:
    if isinstance(_type_of(scope, subject, found), ir.OptionalT):
        found.tests.append(build.compare(subject, ast.IsNot(), None, pattern))
    return _type_of(scope, subject, found)


def _mismatch(scope: LocalScope, subject: ast.expr, wanted: str, found: _Match) -> Exception:
    actual = ir.describe(_type_of(scope, subject, found))
    return scope.error("type-mismatch", subject, name="the pattern", wanted=wanted, actual=actual)


def _match_class(scope: LocalScope, pattern: ast.MatchClass, subject: ast.expr, found: _Match) -> None:
    cls = resolve_static(scope, pattern.cls)
    if cls in (int, bool) and len(pattern.patterns) <= 1 and not pattern.kwd_attrs:
        if not isinstance(_not_none(scope, pattern, subject, found), ir.Int if cls is int else ir.Bool):
            raise _mismatch(scope, subject, ast.unparse(pattern.cls), found)
        for subpattern in pattern.patterns:
            _match(scope, subpattern, subject, found)
        return
    positional = list(getattr(cls, "__match_args__", ()))[: len(pattern.patterns)]
    names = [*positional, *pattern.kwd_attrs]
    if not is_record_like(cls) or len(positional) < len(pattern.patterns) or len(set(names)) < len(names):
        details = {"wanted": "a record or message class, and each field at most once", "actual": ast.unparse(pattern)}
        raise scope.error("wrong-arguments", pattern.cls, function="a class pattern", **details)
    found.tests.append(build.call("isinstance", pattern, subject, pattern.cls))
    for name, subpattern in zip(names, (*pattern.patterns, *pattern.kwd_patterns), strict=True):
        value = build.at(ast.Attribute(subject, name, ast.Load()), subpattern)
        _type_of(scope, value, found)
        _match(scope, subpattern, value, found)


def _match_sequence(
    scope: LocalScope, pattern: ast.pattern, patterns: list[ast.pattern], subject: ast.expr, found: _Match
) -> None:
    star = next((i for i, subpattern in enumerate(patterns) if isinstance(subpattern, ast.MatchStar)), None)
    type_, least = _not_none(scope, pattern, subject, found), len(patterns) - (star is not None)
    size = _fixed_size(type_)
    if size is None and isinstance(type_, ir.SeqT) and not isinstance(type_.item, ir.ProcessT):
        count = build.call("len", pattern, subject)
        found.tests.append(build.compare(count, ast.Eq() if star is None else ast.GtE(), least, pattern))
    elif size is None:
        raise _mismatch(scope, subject, "a list or tuple", found)
    elif size < least or (star is None and size > least):
        raise _mismatch(scope, subject, f"a tuple of {least}", found)
    for index, subpattern in enumerate(patterns):
        position = index if star is None or index < star else index - len(patterns)
        if isinstance(subpattern, ast.MatchStar):
            if subpattern.name:
                found.bindings[subpattern.name] = build.rest_of(subject, index, -position - 1, subpattern)
        else:
            item = (
                subject.elts[position]
                if isinstance(subject, ast.Tuple)
                else build.subscript(subject, position, subpattern)
            )
            _match(scope, subpattern, item, found)


def _fixed_size(type_: ir.Type) -> int | None:
    is_fixed = isinstance(type_, ir.TupleT) or (isinstance(type_, ir.RecordT) and is_named_tuple(type_.cls))
    return len(ir.parts(type_)) if is_fixed else None


def rewrite_unpacking(scope: LocalScope, node: ast.Assign, target: ast.Tuple | ast.List) -> list[ast.stmt]:
    """Rewrite an assignment to starred, nested or indexed targets, or from a sequence of any length."""
    targets, source = target.elts, node.value
    star = next((i for i, part in enumerate(targets) if isinstance(part, ast.Starred)), None)
    is_plain = isinstance(source, ast.Tuple) and not any(isinstance(element, ast.Starred) for element in source.elts)
    if star is None and is_plain and isinstance(source, ast.Tuple) and len(source.elts) == len(targets):
        names = [build.temporary(part, "item") for part in targets]
        saved = [build.assign(name, value, node) for name, value in zip(names, source.elts, strict=True)]
        return saved + [
            build.assign(part, build.name(name, part), node) for part, name in zip(targets, names, strict=True)
        ]
    type_, least = scope.non_optional(source).type, len(targets) - (star is not None)
    size, whole = _fixed_size(type_), build.name(build.temporary(target, "whole"), source)
    if size is None and least == len(targets) == 1 and isinstance(type_, ir.SetT):
        return [build.assign(targets[0], build.call("only", source, source), node)]
    if not isinstance(type_, ir.SeqT) and (size is None or size < least or (star is None and size > least)):
        details = {"wanted": f"a tuple of {least}", "actual": ir.describe(type_)}
        raise scope.error("type-mismatch", node, name=ast.unparse(target), **details)
    lowered = [build.assign(whole.id, source if size else build.call("tuple", source, source), node)]
    if size is None:
        is_wrong = build.compare(build.call("len", node, whole), ast.NotEq() if star is None else ast.Lt(), least, node)
        lowered.append(build.at(ast.If(is_wrong, [build.Fail()], []), node))
    for index, part in enumerate(targets):
        position = index if star is None or index < star else index - len(targets)
        if isinstance(part, ast.Starred):
            lowered.append(build.assign(part.value, build.rest_of(whole, index, -position - 1, part), node))
        else:
            lowered.append(build.assign(part, build.subscript(whole, position, part), node))
    return lowered
