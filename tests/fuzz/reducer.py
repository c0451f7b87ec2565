"""Reduce a failing model by deleting statements and replacing nodes with their children."""

import ast
import re

from .source import HEADER


def reduce(source, still_fails, attempts=150):
    """Return a smaller model for which `still_fails` is true, calling it at most `attempts` times."""
    passes = (_edit_statements, _edit_expressions, _edit_statements)
    body = source.removeprefix(HEADER)
    return HEADER + _reduce(body, lambda text: still_fails(HEADER + text), passes, _drop_unused, attempts)


def reduce_protocol(source, still_fails, attempts=150):
    """Reduce a model that has no fixed header. This also deletes classes, fields and methods."""
    passes = (_edit_definitions, _edit_statements, _edit_definitions, _edit_expressions, _edit_definitions)
    return _reduce(source, still_fails, passes, ast.unparse, attempts)


def _reduce(best, still_fails, passes, render, attempts):
    tried = {best}
    for edits in passes:
        position = 0
        while len(tried) <= attempts and (candidate := _apply(best, edits, position, render)):
            is_new = candidate not in tried
            tried.add(candidate)
            if is_new and still_fails(candidate):
                best = candidate
            else:
                position += 1
    return best


def _apply(source, edits, position, render):
    """Return the source after one of its possible edits, or None if there are not so many."""
    tree = ast.parse(source)
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    scopes = [tree] if edits is _edit_definitions else reversed(functions)
    possible = [edit for scope in scopes for edit in edits(scope)]
    if position >= len(possible):
        return None
    setattr(*possible[position])
    return render(tree)


def _edit_definitions(tree):
    """Delete a definition whose name occurs nowhere else, or a setting such as `faults`."""
    words = re.findall(r"\w+", ast.unparse(tree))
    for owner in reversed([tree, *(node for node in tree.body if isinstance(node, ast.ClassDef))]):
        for node in reversed(owner.body):
            name = node.target.id if isinstance(node, ast.AnnAssign) else getattr(node, "name", "")
            if words.count(name) <= 1 and name != "Model" and not isinstance(node, ast.ImportFrom):
                yield owner, "body", [each for each in owner.body if each is not node] or [ast.Pass()]


def _edit_statements(function):
    for node in ast.walk(function):
        for name in ("body", "orelse") if isinstance(node, ast.stmt) else ():
            block = getattr(node, name, [])
            for i in reversed(range(len(block))):
                for kept in ([], *([block[i].body] if hasattr(block[i], "body") else [])):
                    yield node, name, [*block[:i], *kept, *block[i + 1 :]] or [ast.Pass()]


def _edit_expressions(function):
    for node in (node for statement in function.body for node in ast.walk(statement)):
        for name, value in ast.iter_fields(node):
            if isinstance(value, list):
                for i, item in enumerate(value):
                    yield from ((node, name, [*value[:i], part, *value[i + 1 :]]) for part in _operands(item))
            elif name != "annotation":
                yield from ((node, name, part) for part in _operands(value))


def _operands(node):
    if isinstance(node, ast.Call):
        return [*node.args, *(keyword.value for keyword in node.keywords)]
    if isinstance(node, ast.IfExp | ast.BinOp | ast.BoolOp | ast.UnaryOp | ast.Subscript):
        return [child for child in ast.iter_child_nodes(node) if isinstance(child, ast.expr)]
    return []


def _drop_unused(tree):
    """Return the source without the generated fields and helpers that nothing uses: the front end rejects them."""
    text = ast.unparse(tree)
    used = set(re.findall(r"(?<!def )(?<!\)\.)\b(?:h\d+)\b|(?<=\.)(?:f|out)\d+\b", text))
    for owner in (tree, *(node for node in tree.body if isinstance(node, ast.ClassDef))):
        names = [
            node.target.id if isinstance(node, ast.AnnAssign) else getattr(node, "name", "") for node in owner.body
        ]
        kept = (name in used or not re.fullmatch(r"(h|f|out)\d+", name) for name in names)
        owner.body = [node for node, keep in zip(owner.body, kept, strict=True) if keep] or [ast.Pass()]
    return text + "\n" if ast.unparse(tree) == text else _drop_unused(tree)
