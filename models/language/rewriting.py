"""Functions whose code is edited or generated as a syntax tree."""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable, Sequence
from types import CodeType, FunctionType

from .parsing import synthetic_tree
from .sources import REWRITTEN, find_def, nested_code, read_source, rewritten_definition

_DETACHED = "__quorate_detached__"


def rewrite(function: FunctionType, edit: Callable[[ast.FunctionDef], bool]) -> None:
    """Edit the syntax tree of a function and recompile it in place. `edit` returns whether it changed anything.

    The front end reads the edited tree through `rewritten_definition`, so all engines run the same code.
    """
    code = function.__code__
    if is_detached(function):
        definition = copy.deepcopy(vars(function)[REWRITTEN])
        if edit(definition):
            function.__code__ = compile_detached(definition, code.co_filename, code.co_freevars)
            detach(function, definition)
        return
    try:
        module = _parse_again(code.co_filename)
    except OSError, SyntaxError, ValueError:
        return  # The front end reports a missing source, if it needs the function.
    node = find_def(code, module)
    if node is None:
        return
    if earlier := rewritten_definition(function):
        vars(node).update(vars(earlier))
    if not edit(node):
        return
    # Compiling the whole module gives the function the same closure, which `super()` needs. An edit may remove the
    # last use of a variable in that closure, so dead code mentions them all.
    body = node.body
    variables: list[ast.expr] = [ast.Name(name, ast.Load()) for name in code.co_freevars]
    node.body = [*body, ast.If(ast.Constant(False), [ast.Expr(ast.Tuple(variables, ast.Load()))], [])]
    compiled = compile(ast.fix_missing_locations(module), code.co_filename, "exec", dont_inherit=True)
    node.body = body
    by_position = {(inner.co_name, inner.co_firstlineno): inner for inner in nested_code(compiled)}
    function.__code__ = by_position[code.co_name, code.co_firstlineno]
    vars(function)[REWRITTEN] = node


def compile_detached(definition: ast.FunctionDef, file: str, closure: Sequence[str]) -> CodeType:
    """Compile a definition that is in no module, with these variables in its closure."""
    module = ast.parse(f"def outer({', '.join(closure)}):\n    if False: ({''.join(f'{name}, ' for name in closure)})")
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
    vars(function).update({_DETACHED: True, REWRITTEN: definition})


def is_detached(function: object) -> bool:
    """Return whether a function was generated, and given to `detach`."""
    return hasattr(function, _DETACHED)


def _parse_again(file: str) -> ast.Module:
    """Return a tree that no one else uses."""
    if generated := synthetic_tree(file):
        return copy.deepcopy(generated)
    return ast.parse(read_source(file), file)
