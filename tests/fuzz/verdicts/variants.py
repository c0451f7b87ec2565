"""Changes to a model's source that keep its meaning: other names, code moved into helpers, and twins.

The variant `renamed` gives members and variables names that quorate exports or uses. `moved` puts code into a method, a
static method, a function or a nested function. Neither may change the verdict.
"""

import ast
import builtins
import keyword
import re
from dataclasses import fields
from functools import cache
from pathlib import Path
from random import Random
from typing import NamedTuple
from zlib import crc32

import quorate
from quorate.checker.semantics import State
from quorate.models import language
from quorate.models.language import Bag, Crash, Process, Protocol

from .twins import adversary, declarations, indirection, interruptions

SOURCES_OF_NAMES = ("checker/semantics", "checker/engines/symbolic", "checker/inference", "checker/codegen/lower")


@cache
def _suspicious_names():
    """Return groups of names that quorate exports, or uses for parts of a state or inside an engine."""
    root = Path(quorate.__file__).parent
    text = "".join(path.read_text("utf-8") for folder in SOURCES_OF_NAMES for path in (root / folder).rglob("*.py"))
    groups = (
        language.__all__,
        [*State._fields, *(each.name for cls in (Bag, Crash) for each in fields(cls))],
        [*dir(Process), *dir(Protocol)],
        re.findall(r'"([a-z]\w*)["{.]', text),
    )
    reserved = {*keyword.kwlist, *dir(builtins), "self"}
    return [{name for name in group if name[0] != "_"} - reserved for group in groups]


def _identifiers(*trees):
    nodes = [node for tree in trees for node in ast.walk(tree)]
    return {getattr(node, key) for node in nodes for key in ("id", "name") if isinstance(getattr(node, key, 0), str)}


def _members(cls):
    return [getattr(node, "name", "") or node.target.id for node in cls.body if _is_member(node)]


def _is_member(node):
    return isinstance(node, ast.FunctionDef | ast.AnnAssign)


def rename(source, seed):
    """Rename the members of processes and of the protocol, and the variables of functions."""
    tree = ast.parse(source)

    def choose(old, groups, taken):
        # Ranking by a hash keeps most choices when the model is reduced or quorate gains a name.
        names = groups[crc32(f"{seed} {old}".encode()) % len(groups)] - taken
        new = min(sorted(names), key=lambda name: crc32(f"{old} {name} {seed}".encode()[::-1]), default=old)
        taken.add(new)
        return new

    imports = {alias.name for node in tree.body if isinstance(node, ast.ImportFrom) for alias in node.names}
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    owners = [node for node in tree.body if isinstance(node, ast.ClassDef)]
    owners = [cls for cls in owners if {"Process", "Protocol"} & _identifiers(*cls.bases)]
    taken = _identifiers(tree) | {node.attr for node in ast.walk(tree) if isinstance(node, ast.Attribute)}
    members = {}
    for old in dict.fromkeys(name for cls in owners for name in _members(cls)):
        if any(hasattr(container, old) for container in (dict, list, set)):
            continue  # `x.values` may be the member or the method
        bases = [getattr(language, cls.bases[0].id) for cls in owners if old in _members(cls)]
        inherited = {name for base in bases for name in (*dir(base), *base.__annotations__)}
        members[old] = choose(old, [group - inherited for group in _suspicious_names()], taken)
    for node in ast.walk(tree):
        _rename_member(node, members)
    for function in functions:
        nodes = [node for part in (function.args, *function.body) for node in ast.walk(part)]
        stored = [node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
        arguments = [node.arg for node in function.args.args if node.arg != "self"]
        used = _identifiers(function.args, *function.body) | set(arguments)
        new = {old: choose(old, [imports, imports, *_suspicious_names()], used) for old in [*arguments, *stored]}
        for node in nodes:
            if key := {ast.Name: "id", ast.arg: "arg"}.get(type(node)):
                setattr(node, key, new.get(getattr(node, key), getattr(node, key)))
    return ast.unparse(tree) + "\n"


def _rename_member(node, members):
    match node:
        case ast.Attribute():
            node.attr = members.get(node.attr, node.attr)
        case ast.FunctionDef():
            node.name = members.get(node.name, node.name)
            for name in (each for mark in node.decorator_list for each in ast.walk(mark) if isinstance(each, ast.Name)):
                name.id = members.get(name.id, name.id)
        case ast.AnnAssign(target=ast.Name() as target):
            target.id = members.get(target.id, target.id)
        case ast.Constant(value=str()):  # a bound
            node.value = re.sub(r"\w+", lambda word: members.get(word[0], word[0]), node.value)


def move(source, seed):
    """Move the body or a condition of some methods into a method, static method, function or nested function."""
    tree = ast.parse(source)
    for cls in [node for node in tree.body if isinstance(node, ast.ClassDef)]:
        for method in [node for node in cls.body if isinstance(node, ast.FunctionDef)]:
            random = Random(f"{seed} {cls.name} {method.name}")
            if method.args.args[0].arg == "self" and random.random() < 0.6:
                _move_from(tree, cls, method, random)
    return ast.unparse(ast.fix_missing_locations(tree)) + "\n"


def _move_from(tree, cls, method, random):
    # Only a method may assign fields.
    is_pure = ast.unparse(method.returns) != "None"
    kind = random.choice(
        ["method", "nested", *["static method", "function"] * (2 if is_pure else random.random() < 0.2)]
    )
    name = f"part_of_{method.name}"
    parameters = [] if kind == "nested" else [ast.unparse(each) for each in method.args.args]
    arguments = [each.partition(":")[0] for each in parameters]
    is_detached = kind in ("static method", "function")
    if is_detached:
        parameters[0] = f"holder: {cls.name}"
    callee = name if kind in ("function", "nested") else f"self.{name}"
    call = ast.parse(f"{callee}({', '.join(arguments[kind == 'method' :])})", mode="eval").body
    conditions = _conditions(method)
    if conditions and random.random() < 0.5:
        node, key = random.choice(conditions)
        body, result = [ast.Return(node[key])], "bool"
        node[key] = call
    else:
        body, result = method.body, ast.unparse(method.returns)
        method.body = [ast.Expr(call) if result == "None" else ast.Return(call)]
    mark = "@staticmethod\n" * (kind == "static method")
    (helper,) = ast.parse(f"{mark}def {name}({', '.join(parameters)}) -> {result}: pass").body
    helper.body = body
    for node in ast.walk(helper) if is_detached else ():
        if isinstance(node, ast.Name) and node.id == "self":
            node.id = "holder"
    if kind == "nested":
        method.body.insert(0, helper)
    else:
        (tree if kind == "function" else cls).body.append(helper)


def _conditions(method):
    """Return the places of the top-level conditions that read no local variable, as a container and a key."""
    places = [(vars(node), "test") for node in method.body if isinstance(node, ast.If | ast.Assert)]
    places += [(node.value.args, 0) for node in method.body if ast.unparse(node).startswith("require(")]
    assigned = _identifiers(*(target for node in ast.walk(method) for target in getattr(node, "targets", ())))
    return [(node, key) for node, key in places if not (assigned - {"self"}) & _identifiers(node[key])]


VARIANTS = {"renamed": rename, "moved": move}


class Twin(NamedTuple):
    """A variant that the oracle does not run, so the truth is that of the original. It keeps every name."""

    respell: object
    keeps_states: bool = True


TWINS = {
    "any-ref": Twin(declarations.use_any),
    "lists": Twin(declarations.use_lists),
    "assigned": Twin(declarations.assign_later),
    "in-record": Twin(indirection.move_to_record),
    "in-function": Twin(indirection.move_to_function),
    "split": Twin(interruptions.split_by_hand, keeps_states=False),
    "adversary": Twin(adversary.lie_by_hand, keeps_states=False),
}
