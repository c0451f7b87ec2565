"""The function behind a member of a class, and the source text and syntax tree behind a function."""

from __future__ import annotations

import ast
import inspect
import linecache
import tokenize
from collections.abc import Iterator, Mapping
from functools import lru_cache
from types import CodeType, FunctionType

from .errors import Place, place_of
from .parsing import synthetic_tree

MAX_CACHED_FILES = 100
"""The caches outlive a check, because related models share most of their files."""

REWRITTEN = "__quorate_definition__"
"""The attribute of a function whose syntax tree is no longer that of its file."""

FunctionNode = ast.FunctionDef | ast.Lambda


def function_of(member: object) -> FunctionType | None:
    """Return the function behind a method of any kind or a property, or None for another member."""
    if isinstance(member, property):
        member = member.fget
    function = getattr(member, "__func__", member)
    return function if isinstance(function, FunctionType) else None


def nested_code(code: CodeType) -> Iterator[CodeType]:
    """Yield a code object and those of the functions and comprehensions inside it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from nested_code(constant)


def read_source(file: str) -> str:
    """Return the current text of a file, or that of a notebook's cell or of generated code.

    Raises: `OSError`, or `SyntaxError` or `ValueError` for a wrong encoding.
    """
    try:
        # `linecache` would miss an edit that keeps the size and time of the file.
        with tokenize.open(file) as text:
            return text.read()
    except OSError:
        linecache.checkcache(file)
        lines = linecache.getlines(file)
        if not lines:
            raise
        return "".join(lines)


def read_tree(file: str) -> ast.Module:
    """Return the syntax tree of a file, which all callers share. Raises: as `read_source` and `ast.parse`."""
    return synthetic_tree(file) or parse_source(read_source(file), file)


@lru_cache(MAX_CACHED_FILES)
def parse_source(text: str, file: str) -> ast.Module:
    """Return the shared syntax tree of a text."""
    return ast.parse(text, file)


def find_nodes(code: CodeType, tree: ast.Module) -> list[FunctionNode]:
    """Return the `def` of a code object. The lambdas on one line cannot be told apart, so a lambda has all of them."""
    if code.co_name == "<lambda>":
        return [node for node in ast.walk(tree) if isinstance(node, ast.Lambda) and node.lineno == code.co_firstlineno]
    definition = find_def(code, tree)
    return [definition] if definition else []


def find_def(code: CodeType, tree: ast.Module) -> ast.FunctionDef | None:
    """Return the `def` of a code object. A lambda has none, and neither has an `async def`."""
    return _index_functions(tree).get((code.co_name, code.co_firstlineno))


def read_def(function: FunctionType) -> ast.FunctionDef | None:
    """Return the shared `def` of a function as its file has it, or None if that file cannot be read or has none."""
    code = inspect.unwrap(function).__code__
    try:
        return find_def(code, read_tree(code.co_filename))
    except OSError, SyntaxError, ValueError:
        return None


def locate_name(function: FunctionType) -> Place | None:
    """Return the location of a function's name in its `def` line, or of its first line if it has no `def`."""
    place = place_of(function)
    definition = read_def(function)
    if place is None or definition is None:
        return place
    column = definition.col_offset + len("def ") + 1
    return Place(place.file, definition.lineno, column, column + len(definition.name))


def rewritten_definition(function: FunctionType) -> ast.FunctionDef | None:
    """Return the syntax tree of a function that was generated or rewritten, otherwise None."""
    return vars(function).get(REWRITTEN)


def is_compiled_from(function: FunctionType, tree: ast.Module) -> bool:
    """Return whether a loaded function has the code that the tree of its file gives now. Raises: `RecursionError`."""
    if "@pytest_ar" in function.__globals__:
        return True  # pytest rewrites the assertions of its own modules
    code = function.__code__
    return _index_code(tree, code.co_filename).get((code.co_name, code.co_firstlineno)) == code


def walk_ast_statements(node: ast.AST) -> Iterator[ast.AST]:
    """Yield nested statements, handlers and cases. Skipping expressions avoids most of the tree."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.stmt | ast.excepthandler | ast.match_case):
            yield child
            yield from walk_ast_statements(child)


@lru_cache(MAX_CACHED_FILES)
def _index_functions(tree: ast.Module) -> Mapping[tuple[str, int], ast.FunctionDef]:
    """Index a file's functions by name and first line, which is that of the first decorator."""
    definitions = {}
    for node in walk_ast_statements(tree):
        if isinstance(node, ast.FunctionDef):
            first_line = node.decorator_list[0].lineno if node.decorator_list else node.lineno
            definitions[node.name, first_line] = node
    return definitions


@lru_cache(MAX_CACHED_FILES)
def _index_code(tree: ast.Module, file: str) -> Mapping[tuple[str, int], CodeType]:
    """Index a file's code objects by name and first line."""
    module = compile(tree, file, "exec", dont_inherit=True)
    return {(code.co_name, code.co_firstlineno): code for code in nested_code(module)}
