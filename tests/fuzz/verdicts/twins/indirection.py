"""Twins in which no name in a method leads to some of the code."""

import ast
from functools import partial
from itertools import count
from random import Random

from .syntax import classes, expression, fields, methods, parse, render, rewrite

QUERIES = ("is_faulty", "has_lost_writes")


def move_to_record(source, seed):
    """Move the calls of constructs, `while` loops and assignments to a `Map` into the methods of a record.

    The record has one value. Only the annotation and default of the field `proxy` name its class.
    """
    tree = ast.parse(source)
    (record,) = parse("@record\nclass Proxy:\n    pass")
    processes, (model,) = classes(tree, "Process"), classes(tree, "Protocol")
    numbers = count()

    def add(parameters, result, body):
        name = f"call{next(numbers)}"
        (method,) = parse(f"def {name}({', '.join(['self', *parameters])}) -> {result}: pass")
        method.body = parse(body)
        record.body.append(method)
        return name

    def move(cls, method, node):
        # All uses of a construct move or none does, so that a failure with one construct does not hide another's.
        construct = ast.unparse(node.func) if isinstance(node, ast.Call) else type(node).__name__
        if Random(f"{seed} {construct}").random() < 0.7:
            return _move(node, cls, method, add)
        return None

    for cls in (*processes, model):
        for method in methods(cls):
            if method.args.args[0].arg == "self":
                rewrite(method, partial(move, cls, method))
    if not methods(record):
        return None
    for cls in processes:
        cls.body += parse("proxy: Proxy = durable(Proxy())")
    if "self.proxy" in ast.unparse(model):
        model.body += parse("proxy: Proxy = shared(Proxy())")
    tree.body.insert(tree.body.index([*processes, model][0]), record)
    return render(tree)


def _move(node, cls, method, add):
    """Return the replacement of a node, after `add` has defined the method that it calls."""
    holder = f"holder: {cls.name}"
    match node:
        case ast.Call(func=ast.Name(id=query), args=[ast.Name(id=process)]) if query in QUERIES:
            name = add(["process: Process"], "bool", f"return {query}(process)")
            return expression(f"{process}.proxy.{name}({process})")
        case ast.Call(func=ast.Name(id="sync")):
            return expression(f"self.proxy.{add([holder], 'None', 'sync(holder)')}(self)")
        case ast.Call(func=ast.Attribute(attr="sent"), args=[ast.Name(id=kind)]):
            name = add([holder], f"frozenset[Sent[{kind}]]", f"return {_about_holder(node)}")
            return expression(f"self.proxy.{name}(self)")
        case ast.Call(func=ast.Name(id="heard")):
            parameters = method.args.args[1:]
            name = add([holder, *map(ast.unparse, parameters)], "frozenset[Ref[Any]]", f"return {_about_holder(node)}")
            return expression(f"self.proxy.{name}({', '.join(each.arg for each in method.args.args)})")
        case ast.While(body=[ast.AugAssign(target=ast.Name(id=counter))]):
            name = add([holder, f"{counter}: int"], "int", f"{_about_holder(node)}\nreturn {counter}")
            return parse(f"{counter} = self.proxy.{name}(self, {counter})")
        case ast.Assign(targets=[ast.Subscript(value=ast.Attribute(attr=field), slice=key)], value=item):
            (annotation,) = [each.annotation for each in fields(cls) if each.target.id == field]
            if ast.unparse(annotation).startswith("Map["):
                key_type, item_type = map(ast.unparse, annotation.slice.elts)
                # Only a method of its owner may change a field, so the record changes a copy.
                parameters = [f"old: {ast.unparse(annotation)}", f"key: {key_type}", f"item: {item_type}"]
                name = add(parameters, ast.unparse(annotation), "new = old.copy()\nnew[key] = item\nreturn new")
                return parse(f"self.{field} = self.proxy.{name}(self.{field}, {ast.unparse(key)}, {ast.unparse(item)})")
    return None


def _about_holder(node):
    for each in ast.walk(node):
        if isinstance(each, ast.Name) and each.id == "self":
            each.id = "holder"
    return ast.unparse(node)


def move_to_function(source, _):
    """Turn each method that only decorators use, as in `recovery_goal(when=...)`, into a function of the module."""
    tree = ast.parse(source)
    (model,) = classes(tree, "Protocol")
    marks = [mark for method in methods(model) for mark in method.decorator_list if isinstance(mark, ast.Call)]
    given = {node.id for mark in marks for node in ast.walk(mark) if isinstance(node, ast.Name)}
    moved = [each for each in methods(model) if each.name in given and f".{each.name}(" not in source]
    for method in moved:
        model.body.remove(method)
        method.args.args[0] = ast.arg("holder", ast.Name(model.name))
        tree.body.insert(tree.body.index(model), *parse(_about_holder(method)))
    return render(tree) if moved else None
