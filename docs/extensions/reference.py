"""Add full docstrings below each reference table on the site."""

import inspect
import re
from enum import Enum
from importlib import import_module

from entries import MARK, docstring, properties
from sphinx.application import Sphinx

CELL = re.compile(r"^\| \[`(\w+)`\]\(.+?\)", flags=re.MULTILINE)


def add_docstrings(app: Sphinx, page: str, source: list[str]) -> None:
    """Expand every reference table of a page."""
    source[0] = MARK.sub(lambda mark: entries(mark[1], mark[2].split(), mark[3]), source[0])


def entries(module: str, names: list[str], table: str) -> str:
    """Return the table, linked to its entries and followed by their autodoc directives."""
    linked = CELL.sub(rf"| {{py:obj}}`\1 <{module}.\1>`", table)
    begin = f".. py:currentmodule:: {module}\n\n" if names else f".. automodule:: {module}\n\n"
    directives = "\n".join(directive(module, name) for name in names or [*properties(module), *interfaces(module)])
    return f"{linked}\n```{{eval-rst}}\n{begin}{directives}```\n"


def interfaces(module: str) -> list[str]:
    """Return the names of the interface classes in a module of invariants."""
    members = vars(import_module(module)).items()
    return [name for name, member in members if inspect.isclass(member) and member.__module__ == module]


def directive(module: str, name: str) -> str:
    """Return the directive that documents one name."""
    definition = getattr(import_module(module), name)
    if inspect.isclass(definition):
        arguments = "()" if getattr(definition, "_is_protocol", False) else ""  # interfaces are never instantiated
        return f".. autoclass:: {module}.{name}{arguments}\n" + "".join(
            f"   :{option}\n" for option in options(definition)
        )
    if inspect.isfunction(definition):
        return f".. autofunction:: {module}.{name}\n"
    text = docstring(module, name).replace("\n", "\n   ")
    return f".. py:data:: {name}\n   :module: {module}\n\n   {text}\n"


def options(found: type) -> list[str]:
    """Return the autodoc options for a class, excluding the fields that its signature already shows."""
    fields = [*getattr(found, "__dataclass_fields__", ()), *getattr(found, "_fields", ())]
    shown = ["members:", f"exclude-members: {', '.join(fields)}"]
    if issubclass(found, Enum):
        shown.append("undoc-members:")
    return shown + (["show-inheritance:"] if any("quorate" in base.__module__ for base in found.__bases__) else [])


def sanitize_signature(
    app: Sphinx, kind: str, name: str, found: object, shown: object, arguments: str | None, returns: str | None
) -> tuple[str | None, str | None]:
    """Replace defaults that Sphinx cannot parse, such as `<factory>`, by an ellipsis."""
    return arguments and re.sub("<[^<>]+>", "...", arguments), returns


def setup(app: Sphinx) -> None:
    """Register the extension with Sphinx."""
    app.connect("autodoc-process-signature", sanitize_signature)
    app.connect("source-read", add_docstrings)
