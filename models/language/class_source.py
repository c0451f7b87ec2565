"""Find the declaration of an attribute in the source of its class."""

from __future__ import annotations

import ast
import warnings


def find_assignment(definition: ast.ClassDef, name: str) -> ast.stmt | None:
    """Return the last statement of a class that declares an attribute, even inside an `if`."""
    found, pending = None, list[ast.AST](definition.body)
    while pending:
        node = pending.pop(0)
        if isinstance(node, ast.Assign | ast.AnnAssign):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            names = [part.id for target in targets for part in ast.walk(target) if isinstance(part, ast.Name)]
            if name in names:
                found = node
        elif not isinstance(node, ast.FunctionDef | ast.ClassDef):
            pending[:0] = ast.iter_child_nodes(node)
    return found


def line_of_attribute(class_source: str, name: str) -> int | None:
    """Return the index of the line that declares an attribute in the source of a class. Raises: `SyntaxError`."""
    # A nested class is indented, and its strings need not be.
    wrapper = "if True:\n" if class_source[0].isspace() else "\n"
    with warnings.catch_warnings(action="ignore"):  # Python gave them when it loaded the file
        tree = ast.parse(wrapper + class_source)
    definition = next((node for node in ast.walk(tree) if isinstance(node, ast.ClassDef)), None)
    assignment = definition and find_assignment(definition, name)
    return None if assignment is None else assignment.lineno - 2
