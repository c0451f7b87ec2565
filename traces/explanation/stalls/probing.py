"""Copies of a model's functions that record the outcome of each test, and can give it another one.

    if self.is_ready() and not m.is_stale:

has two tests. Each becomes `probe.end(site, probe.begin(), ...)`. The tests inside `is_ready` are a part of the first,
and count only where no other test calls that helper. Every callee goes through `probe.copy_of`, so helpers and
`super()` lead to copies too, and the model's own functions stay as they are.
"""

from __future__ import annotations

import ast
import copy
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from functools import lru_cache
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple

from ....checker.semantics import Step
from ....checker.semantics.timers.timing import is_generated_file
from ....models.language.loops import edit_loops
from ....models.language.origins import Origin, origin_of
from ....models.language.rewriting import compile_detached
from ....models.language.sources import read_def, rewritten_definition

_PROBE, _SITES = "_quorate_probe", "_quorate_sites"


class Form(Enum):
    """The place of a test in the code."""

    GUARD = auto()
    """A part of the condition of `require`."""
    BRANCH = auto()
    """A part of any other condition."""
    VALUE = auto()
    """A comparison or an operand in a value, as in `Vote(m.term == self.term)`. It counts only if it is a bool."""
    PRESENCE = auto()
    """The argument of `present`. It has no other outcome, since the step would lack the value."""
    CASE = auto()
    """The subject of a `match`, once for each case. It is true if that case is taken."""


@dataclass(frozen=True, eq=False)
class Site:
    """A test in a function, and the whole `condition` of which it is a part. A guard `passes` with one outcome only."""

    function: FunctionType
    node: ast.expr
    condition: ast.expr
    form: Form
    passes: bool = True


class Evaluation(NamedTuple):
    """The `outcome` that a test has by itself. It `is_own` if some of its code is not that of a bundled protocol."""

    site: Site
    outcome: bool
    is_own: bool


class Probe:
    """A runner of copies, in which the `forced` tests have the given outcomes.

    Attributes:
        evaluations: The tests of the latest step, in order.
        seen: The tests of all steps.
        watch: Called after each test, with the frame in which it ran.
    """

    def __init__(self, forced: Mapping[Site, bool]) -> None:
        self.forced = forced
        self.evaluations: list[Evaluation] = []
        self.seen: dict[Evaluation, None] = {}
        self.watch: Callable[[Evaluation, FrameType], None] | None = None
        self._copies: dict[FunctionType, tuple[FunctionType, bool]] = {}
        self._depth = 0
        self._own_calls = 0

    def substitute(self, step: Step, method: Callable[..., None]) -> Callable[..., None]:
        """Begin a step, and return the copy of its method."""
        self.evaluations = []
        self._depth = 0
        copied: Callable[..., None] = self.copy_of(method)
        return copied

    def copy_of(self, callee: Any) -> Any:
        """Return the copy of a function or method of the model, and any other callee as it is."""
        if type(callee) is MethodType:
            return MethodType(self.copy_of(callee.__func__), callee.__self__)
        if type(callee) is not FunctionType or _PROBE in callee.__globals__:
            return callee
        if callee not in self._copies:
            self._copies[callee] = self._make_copy(callee), _is_own(callee)
        copied, is_own = self._copies[callee]
        self._own_calls += is_own
        return copied

    def _make_copy(self, function: FunctionType) -> FunctionType:
        compiled = _compile_copy(function, function.__code__)
        if compiled is None:
            return function
        code, sites = compiled
        names = {**function.__globals__, _PROBE: self, _SITES: sites}
        return FunctionType(code, names, None, function.__defaults__, function.__closure__, function.__kwdefaults__)

    def begin(self) -> tuple[int, int]:
        """Note that a test starts, and return what `end` needs to know."""
        self._depth += 1
        return self._depth - 1, self._own_calls

    def end(self, site: Site, begun: tuple[int, int], value: object) -> object:
        """Record the value of a test, and return the one with which the step goes on."""
        self._depth, own_calls = begun
        is_part = self._depth > 0 and site.form not in (Form.GUARD, Form.PRESENCE)  # those end the whole step
        if is_part or (site.form is Form.VALUE and not isinstance(value, bool)):
            return value
        outcome = value is not None if site.form is Form.PRESENCE else bool(value)
        evaluation = Evaluation(site, outcome, self._copies[site.function][1] or self._own_calls > own_calls)
        self.evaluations.append(evaluation)
        self.seen[evaluation] = None
        if self.watch:
            self.watch(evaluation, sys._getframe(1))
        return self.forced.get(site, value)


def _is_own(function: FunctionType) -> bool:
    is_written = not is_generated_file(function.__code__.co_filename)
    return is_written and origin_of(function) in Origin.USER | Origin.MUTANT  # a mutant stands for a change by the user


def find_definition(function: FunctionType) -> ast.FunctionDef | None:
    """Return the syntax tree of a function of the model. Return None for any other, or if its source is lost."""
    if origin_of(function) not in Origin.MODEL_CODE:
        return None
    # `read_def` would give a decorator's wrapper the tree of the function inside.
    bare = FunctionType(function.__code__, function.__globals__, closure=function.__closure__)
    return read_def(bare) if hasattr(function, "__wrapped__") else rewritten_definition(function) or read_def(bare)


@lru_cache(maxsize=1024)  # the code is a part of the key, since `mutate` and the front end replace it
def _compile_copy(function: FunctionType, code: CodeType) -> tuple[CodeType, tuple[Site, ...]] | None:
    original = find_definition(function)
    if original is None:
        return None
    definition = copy.deepcopy(original)
    sites: dict[ast.AST, Site] = {}
    if not is_generated_file(code.co_filename):
        copies = dict(zip(ast.walk(original), ast.walk(definition), strict=True))
        sites = {copies[place]: site for place, site in _find_sites(function, original)}
        sites |= {copies[value]: Site(function, value, value, Form.PRESENCE) for value in _find_presences(original)}
    edit_loops(function, definition)  # afterwards, so that the limit on iterations is no test
    wrapper = _Wrapper(sites)
    definition.body = [wrapper.visit(statement) for statement in definition.body]
    return compile_detached(definition, code.co_filename, code.co_freevars), tuple(sites.values())


def _find_sites(function: FunctionType, node: ast.AST) -> Iterator[tuple[ast.AST, Site]]:
    """Yield each test below a node, after the expression or the case that it belongs to."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.Assert) or (isinstance(node, ast.While) and child is node.test):
            continue
        if isinstance(node, ast.Match) and isinstance(child, ast.match_case):
            yield child, Site(function, node.subject, node.subject, Form.CASE)
        if not isinstance(child, ast.expr) or (form := _find_form(node, child)) is None:
            yield from _find_sites(function, child)
        else:
            for test, passes in _split(child, passes=True):
                yield test, Site(function, test, child, form, passes)


def _find_presences(definition: ast.FunctionDef) -> Iterator[ast.expr]:
    for node in ast.walk(definition):
        match node:
            case ast.Call(func=ast.Name(id="present"), args=[value]):
                yield value


def _find_form(parent: ast.AST, child: ast.expr) -> Form | None:
    match parent:
        case ast.Call(func=ast.Name(id="require"), args=[argument]) if child is argument:
            return Form.GUARD
        case ast.If(test=test) | ast.IfExp(test=test) | ast.match_case(guard=test) if child is test:
            return Form.BRANCH
        case ast.comprehension(ifs=filters) if child in filters:
            return Form.BRANCH
    match child:
        case ast.BoolOp() | ast.Compare() | ast.UnaryOp(op=ast.Not()):
            return Form.VALUE
    return None


def _split(condition: ast.expr, *, passes: bool) -> Iterator[tuple[ast.expr, bool]]:
    """Yield the operands of `and`, `or` and `not`, each with the outcome that helps the condition to be `passes`."""
    match condition:
        case ast.BoolOp(values=operands):
            for operand in operands:
                yield from _split(operand, passes=passes)
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            yield from _split(operand, passes=not passes)
        case ast.Constant():
            pass
        case _:
            yield condition, passes


class _Wrapper(ast.NodeTransformer):
    """The edit that passes the tests and the callees of a definition to the probe."""

    def __init__(self, sites: Mapping[ast.AST, Site]) -> None:
        self._numbers = {node: number for number, node in enumerate(sites)}

    def visit(self, node: ast.AST) -> Any:
        self.generic_visit(node)
        if isinstance(node, ast.Match):
            node.cases[:0] = [self._split_case(case, node.subject) for case in node.cases if case in self._numbers]
        if isinstance(node, ast.Call):
            node.func = _make_call("copy_of", node.func, node.func)
        if isinstance(node, ast.expr) and node in self._numbers:
            return self._wrap(node, node)
        return node

    def _wrap(self, test: ast.AST, value: ast.expr) -> ast.expr:
        site = ast.Subscript(ast.Name(_SITES, ast.Load()), ast.Constant(self._numbers[test]), ast.Load())
        return _make_call("end", value, site, _make_call("begin", value), value)

    def _split_case(self, case: ast.match_case, place: ast.expr) -> ast.match_case:
        """Let a case record that it is taken, and return a copy of it that is taken only if it is forced."""
        missed, taken = (self._wrap(case, ast.copy_location(ast.Constant(outcome), place)) for outcome in (False, True))
        forced = ast.match_case(ast.copy_location(ast.MatchAs(), place), missed, case.body)
        case.body = [ast.copy_location(ast.Expr(taken), place), *case.body]
        return forced


def _make_call(method: str, place: ast.expr, *arguments: ast.expr) -> ast.expr:
    callee = ast.Attribute(ast.Name(_PROBE, ast.Load()), method, ast.Load())
    return ast.copy_location(ast.Call(callee, list(arguments), []), place)
