"""Find the Python names that the manual teaches, which are those that a release promises to keep.

The match is by word. A member that only shares its name with a documented one is pinned too, which is the safe side.
"""

import enum
import functools
import importlib
import inspect
import pkgutil
import re

from quorate import models

from ..manual import ROOT, read
from .schemas import json_api

PACKAGES = ("asyncio_node", "checker", "invariants", "logs", "models.black_box", "models.language", "testing", "traces")
"""The packages of the API reference. Any page may teach their names."""


def read_manual():
    """Return the pages for users: all but the internals, and the page that lists old names.

    The manual links to the JSON Schemas, and says that results have their keys as attributes. Those keys count too.
    """
    internals = re.findall(r"\]\(([\w/-]+\.md)\)", read("docs/index.md#Internals"))
    left_out = {ROOT / "docs" / name for name in (*internals, "compatibility.md")}
    pages = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    keys = " ".join(f"`{key}`" for keys in json_api().values() for key in keys)
    return [*(page.read_text() for page in pages if page not in left_out), keys]


def words_in_code(pages):
    code = (piece for page in pages for piece in re.findall(r"```.*?```|`[^`\n]+`", page, flags=re.DOTALL))
    return {word for piece in code for word in re.findall(r"\b[A-Za-z]\w*", piece)}


def exported_names(module):
    """Return `__all__`, or else the names that the module itself defines."""
    if hasattr(module, "__all__"):
        return module.__all__
    source = inspect.getsource(module)
    starts = ("\nclass {}(", "\nclass {}:", "\ndef {}(", "\n{} =")
    return [name for name in vars(module) if any(start.format(name) in source for start in starts)]


def shown_members(cls):
    """Return what the API reference lists under a class: enum members, and methods and properties with a docstring."""
    if issubclass(cls, enum.Enum):
        return {member.name for member in cls}
    methods = inspect.getmembers_static(cls, _is_method)
    return {name for name, method in methods if name in vars(cls) and method.__doc__}


def _is_method(member):
    return inspect.isfunction(member) or isinstance(
        member, property | functools.cached_property | classmethod | staticmethod
    )


def taught_objects(pages):
    """Yield `module:name`, the object, and the words that count as taught if they name one of its members."""
    everywhere = words_in_code(pages)
    packages = [f"quorate.{name}" for name in PACKAGES]
    for path in packages:
        for key, value in _named_objects(path, everywhere):
            yield key, value, everywhere | shown_members(value) if inspect.isclass(value) else everywhere
    # Every protocol has a `Server` or a `timeout`, so such a name counts only on a page that gives its module.
    for module in pkgutil.walk_packages(models.__path__, "quorate.models."):
        if module.name in packages:
            continue
        mention = re.compile(rf"{re.escape(module.name)}\b(?!\.[a-z])")
        words = words_in_code(page for page in pages if mention.search(page))
        if words:
            for key, value in _named_objects(module.name, words):
                yield key, value, words


def _named_objects(path, words):
    module = importlib.import_module(path)
    return [(f"{path}:{name}", getattr(module, name)) for name in exported_names(module) if name in words]
