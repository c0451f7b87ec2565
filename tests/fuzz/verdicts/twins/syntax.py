"""Queries and edits of a model's syntax tree."""

import ast


def parse(text):
    return ast.parse(text).body


def expression(text):
    return ast.parse(text, mode="eval").body


def classes(tree, base=None):
    found = [node for node in tree.body if isinstance(node, ast.ClassDef)]
    return [cls for cls in found if base is None or base in map(ast.unparse, cls.bases)]


def decorators(node):
    """Return the names of the decorators of a class or function, without their arguments."""
    return {ast.unparse(each).partition("(")[0] for each in node.decorator_list}


def messages(tree):
    return [cls for cls in classes(tree) if "message" in decorators(cls)]


def methods(cls, *marks):
    """Return the methods that have one of these decorators, or all if none is given."""
    found = [node for node in cls.body if isinstance(node, ast.FunctionDef)]
    return [method for method in found if not marks or decorators(method).intersection(marks)]


def fields(cls):
    return [node for node in cls.body if isinstance(node, ast.AnnAssign)]


def setting(tree, name):
    """Return the statement of the protocol that assigns `network` or `faults`, or None."""
    (model,) = classes(tree, "Protocol")
    return next((node for node in model.body if isinstance(node, ast.Assign) and node.targets[0].id == name), None)


def faults(tree):
    statement = setting(tree, "faults")
    return statement.value.elts if statement else []


def option(call, name, default=None):
    """Return the source of a keyword argument."""
    return next((ast.unparse(each.value) for each in call.keywords if each.arg == name), default)


def rewrite(tree, change):
    """Replace each node, innermost first, for which `change` returns a node or a list of statements."""

    class Rewriter(ast.NodeTransformer):
        def visit(self, node):
            return change(self.generic_visit(node)) or node

    Rewriter().generic_visit(tree)


def render(tree):
    """Return the source, with the imports that any twin may need."""
    imports = "from copy import deepcopy\nfrom typing import Annotated, Any\nfrom quorate.models.language import *"
    return "\n".join([ast.unparse(tree.body[0]), imports, *map(ast.unparse, tree.body[1:])]) + "\n"
