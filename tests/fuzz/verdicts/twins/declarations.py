"""Twins that declare the same thing in another way."""

import ast
import re
from random import Random

from .syntax import classes, expression, faults, fields, messages, methods, option, parse, render, rewrite, setting

DECOYS = {
    "durable": (r"^durable", "volatile"),
    "volatile": (r"^volatile", "durable"),
    "cluster": (r"^cluster.*", "cluster(1)"),
    "parameter": (r"^\d+$", "0"),
}
"""For each kind of declaration, the substitution that makes it mean something else."""


def use_any(source, seed):
    """Write `Ref[Any]` for a process class, where that adds no behaviour."""
    tree, random = ast.parse(source), Random(seed)
    processes = classes(tree, "Process")
    liars = {option(each, "of", "Process") for each in faults(tree) if each.func.id == "Byzantine"}
    places = []
    for cls in processes:
        for handler in methods(cls, "receive"):
            for sender in handler.args.args[2:]:
                if len(processes) == 1 or _class_of(sender) == "Process" or liars <= {_class_of(sender)}:
                    places.append(sender)
        # The keys of a `Map` are its whole domain, so more of them would be another value.
        places += [each for each in fields(cls) if len(processes) == 1 or "Map[" not in ast.unparse(each)]
        for step in methods(cls, "action", "restart"):
            for parameter in filter(_class_of, step.args.args[1:]):
                step.body[:0] = parse(f"require({parameter.arg} in self.members({_class_of(parameter)}))")
                places.append(parameter)
    if len(processes) == 1 or not liars:
        places += [each for cls in messages(tree) for each in fields(cls)]
    places = [each for each in places if "Ref[" in ast.unparse(each.annotation)]
    if not places:
        return None
    for place in random.sample(places, random.choice([1, len(places), len(places)])):
        for node in ast.walk(place.annotation):
            if isinstance(node, ast.Subscript) and ast.unparse(node.value) == "Ref":
                node.slice = ast.Name("Any")
    return render(tree)


def _class_of(parameter):
    """Return the name of the class in an annotation such as `Ref[Node]`, or None for any other."""
    if ast.unparse(parameter.annotation).startswith("Ref[") and isinstance(parameter.annotation, ast.Subscript):
        return ast.unparse(parameter.annotation.slice)
    return None


def use_lists(source, _):
    """Declare the tuples of messages and processes as lists. Code converts what it stores and reads."""
    tree = ast.parse(source)
    aliases = {node.targets[0].id: ast.unparse(node.value) for node in tree.body if isinstance(node, ast.Assign)}
    names, positions = set(), {}
    for cls in (*messages(tree), *classes(tree, "Process"), *classes(tree, "Protocol")):
        for position, field in enumerate(fields(cls)):
            text = ast.unparse(field.annotation)
            text = aliases.get(text, text)
            if not text.startswith("Annotated[tuple["):
                continue
            field.annotation = expression(text)
            field.annotation.slice.elts[0] = _as_list_type(field.annotation.slice.elts[0])
            names.add(field.target.id)
            if field.value:
                field.value.args[0] = _call("list", field.value.args[0])
            else:
                positions.setdefault(cls.name, []).append(position)

    def convert(node):
        match node:
            case ast.Attribute(attr=name, ctx=ast.Load()) if name in names:
                return _call("tuple", node)
            case ast.Assign(targets=[ast.Attribute(attr=name)]) | ast.AugAssign(target=ast.Attribute(attr=name)):
                if name in names:
                    node.value = _call("list", node.value)
            case ast.Call(func=ast.Name(id=name)):
                for position in positions.get(name, ()):
                    node.args[position] = _call("list", node.args[position])
        return None

    rewrite(tree, convert)
    return render(tree) if names else None


def _as_list_type(tuple_type):
    return expression(f"list[{ast.unparse(tuple_type.slice.elts[0])}]")


def _call(name, argument):
    return ast.Call(ast.Name(name), [argument], [])


def assign_later(source, seed):
    """Give the declarations of one kind other values in their classes, and assign the real ones afterwards."""
    tree, kinds = ast.parse(source), {}
    for name, decoy in (("faults", "()"), ("network", "Bag(capacity=1)")):
        if statement := setting(tree, name):
            kinds[name] = [(f"Model.{name}", statement, decoy)]
    for cls in (*classes(tree, "Process"), *classes(tree, "Protocol")):
        for field in fields(cls):
            for kind, (pattern, replacement) in DECOYS.items():
                decoy, is_changed = re.subn(pattern, replacement, ast.unparse(field.value))
                if is_changed:
                    kinds.setdefault(kind, []).append((f"{cls.name}.{field.target.id}", field, decoy))
    if not kinds:
        return None
    for target, statement, decoy in Random(seed).choice(list(kinds.values())):
        tree.body += parse(f"{target} = {ast.unparse(statement.value)}")
        statement.value = expression(decoy)
    return render(tree)
