"""Describe the documented API as a mapping from names to details, and find what breaks a stored description."""

import dataclasses
import enum
import importlib
import inspect

import click

from quorate.checker.cli import main
from quorate.checker.loading.bundled import everything, mutants
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.models.language import Process, Protocol

from .schemas import json_api
from .taught import read_manual, taught_objects

BUILT_BY_USERS = ("Limits", "Scale")


def parameters(function):
    """Return parameter names, prefixed by their kind and followed by `=` if they have a default."""
    found = inspect.signature(function).parameters.values()
    return [("/", "", "*", ":", "**")[p.kind] + p.name + "=" * (p.default is not p.empty) for p in found]


def members(classes):
    ours = (each for each in classes if each.__module__.startswith("quorate."))
    return {name for each in ours for name in (*vars(each), *inspect.get_annotations(each)) if name[0] != "_"}


def python_api(pages=None):
    """Describe the names that these pages teach, by default those of the manual."""
    taught = list(taught_objects(pages or read_manual()))
    api = {key: parameters(value) if is_called_by_users(key, value) else [] for key, value, _ in taught}
    classes = [(key, value, members(value.__mro__) & words) for key, value, words in taught if inspect.isclass(value)]
    for key, cls, names in classes:
        bases = [(base_key, base, inherited) for base_key, base, inherited in classes if base in cls.__mro__[1:]]
        api |= {f"{key}<{base_key}": [] for base_key, base, _ in bases if base in cls.__bases__}
        pinned_by_bases = {name for _, base, inherited in bases if base in cls.__bases__ for name in inherited}
        api |= {f"{key}.{name}": describe_member(cls, name) for name in names - pinned_by_bases}
    return api


def is_called_by_users(key, value):
    """Return whether the parameters of an object count. Those of a result do not, since users only receive it."""
    if not inspect.isclass(value):
        return inspect.isfunction(value)
    is_built = (".models." in key and ".semantics" not in key) or value.__name__ in BUILT_BY_USERS
    return is_built and dataclasses.is_dataclass(value)


def describe_member(cls, name):
    member = getattr(cls, name, None)
    if isinstance(member, enum.Enum) and isinstance(member, cls) and isinstance(member.value, str):
        return [member.value]
    return parameters(member) if inspect.isfunction(member) or inspect.ismethod(member) else []


def resolve(key):
    module, name = key.split(":")
    return getattr(importlib.import_module(module), name)


def still_works(key, old):
    """Return whether a Python name of the stored API can be used as before."""
    try:
        if "<" in key:
            derived, base = map(resolve, key.split("<"))
            return base in derived.__mro__
        if "." not in key.partition(":")[2]:
            value = resolve(key)
            return accepts(old, parameters(value)) if old or inspect.isfunction(value) else True
        module, _, qualified = key.partition(":")
        cls, _, name = qualified.partition(".")  # the name of a refinement's invariant has a dot of its own
        owner = resolve(f"{module}:{cls}")
        if not old:
            return hasattr(owner, name) or name in members(owner.__mro__)
        member = getattr(owner, name)
    except ImportError, AttributeError:
        return False
    if isinstance(member, enum.Enum):
        return [member.value] == old
    # An existing override does not take a new parameter, even an optional one.
    overridable = issubclass(owner, Process | Protocol) and owner not in (Process, Protocol)
    return parameters(member) == old if overridable else accepts(old, parameters(member))


def accepts(old, new):
    """Return whether every call that fits the old parameters fits the new ones."""
    before, after = ([p for p in each if p[0] not in ":*"] for each in (old, new))
    if len(after) < len(before):
        return False
    matched = dict(zip(before, after, strict=False))
    by_keyword = (was for was in before if was[0] != "/" and was != "self")
    if any(was.rstrip("=") != matched[was].rstrip("=") for was in by_keyword):
        return False
    named, stars = {p.strip(":="): p for p in new}, {p.count("*") for p in new}
    for was in old[len(before) :]:
        if was.strip(":=") in named:
            matched[was] = named[was.strip(":=")]
        elif (was.count("*") or 2) not in stars:
            return False
    given = {now for was, now in matched.items() if not was.endswith("=")}
    return all(p in given or p[0] == "*" or p[-1] == "=" for p in new)


def command_line_api(command=main, path="quorate"):
    options = [each for each in command.params if isinstance(each, click.Option)]
    flags = [flag for each in options for flag in (*each.opts, *each.secondary_opts)]
    choices = [f"{flag}={c}" for each in options for flag in each.opts for c in getattr(each.type, "choices", ())]
    api = {path: flags + choices}
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            api |= command_line_api(command.resolve_command(context, [name])[1], f"{path}/{name}")
    return api


def catalog_api():
    api = {each.name: [] for each in mutants()}
    for each in everything():
        system = System(each.model())
        api[f"{each.name}/parameters"] = list(system.protocol.parameters)
        api[f"{each.name}/sizes"] = [size.name for size in each.model.sizes]
        api[f"{each.name}/properties"] = [p.name for p in properties(system.shape)]
    return api


def read_snapshot(file):
    lines = file.read_text().splitlines() if file.exists() else []
    return {key: details for key, *details in (line.split("\t") for line in lines)}


SECTIONS = {"python": python_api, "command-line": command_line_api, "catalog": catalog_api, "json": json_api}
