"""The classes that send a message to each other, read from a model's syntax tree."""

import ast


def calls(tree, *names):
    """Return the calls of the functions with these names, such as `self.send`."""
    return [node for node in ast.walk(tree) if isinstance(node, ast.Call) and ast.unparse(node.func) in names]


def routes(tree):
    """Return the class names of the sender, message and receiver of each send. It must construct its message."""
    found = set()
    for cls in (node for node in tree.body if isinstance(node, ast.ClassDef)):
        for call in calls(cls, "self.broadcast"):
            receiver = call.keywords[0].value.id if call.keywords else cls.name
            found.add((cls.name, call.args[0].func.id, receiver))
        for call in calls(cls, "self.send"):
            if ast.unparse(call.args[0]) != "self.id":
                raise NotImplementedError(f"the receiver of {ast.unparse(call)}")
            found.add((cls.name, call.args[1].func.id, cls.name))
    return found
