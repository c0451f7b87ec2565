"""Generate the reference tables, which list each public name with its docstring summary.

The tables are committed so that they render without Sphinx; the site adds full docstrings below them. Regenerate them
with `python docs/extensions/entries.py`. A test checks that they are current.
"""

import ast
import inspect
import re
import typing
from importlib import import_module
from importlib.util import resolve_name
from pathlib import Path
from types import ModuleType
from typing import Any

import quorate
from quorate.models.language.decorators import is_design_rule

PAGES = Path(__file__).parent.parent / "reference"
MARK = re.compile(r"<!-- reference: (\S+)((?: \w+)*) -->\n((?:\|.*\n)*)")
"""A `<!-- reference: MODULE NAME... -->` marker and its table. A module of invariants needs no names."""


def written(text: str) -> str:
    """Return the page with its tables regenerated."""
    return MARK.sub(lambda mark: f"<!-- reference: {mark[1]}{mark[2]} -->\n{table(mark[1], mark[2].split())}", text)


def table(module: str, names: list[str]) -> str:
    """Render the table for `names`, or for all properties of the module if there are no names."""
    if names:
        return "| | |\n|---|---|\n" + "".join(f"| {link(module, name)} | {summary(module, name)} |\n" for name in names)
    rows = (
        f"| {link(module, n)} | {label(module, n)} | {summary(module, n)} | {required_interface(module, n)} |\n"
        for n in properties(module)
    )
    return "| property | kind | meaning | required interface |\n|---|---|---|---|\n" + "".join(rows)


def label(module: str, name: str) -> str:
    """Return whether a property is a design rule or a guarantee."""
    return "design rule" if is_design_rule(getattr(import_module(module), name)) else "guarantee"


def properties(module: str) -> list[str]:
    """Return the names of a module's invariants in definition order."""
    members, exported = vars(import_module(module)).items(), vars(import_module("quorate.invariants"))
    own = [(name, member) for name, member in members if inspect.isfunction(member) and member.__module__ == module]
    return [name for name, member in own if exported.get(name) is member]


def link(module: str, name: str) -> str:
    """Return a Markdown link to the file that defines `name`."""
    return f"[`{name}`](../../{in_tree(defining_module(module, name))})"


def in_tree(defined: Any) -> str:
    """Return the repository-relative source path of an object, wherever the package is installed."""
    return Path(inspect.getsourcefile(defined) or "").relative_to(Path(quorate.__file__).parent).as_posix()


def summary(module: str, name: str) -> str:
    """Return the first paragraph of the docstring, escaped for a table cell."""
    return docstring(module, name).split("\n\n")[0].replace("\n", " ").replace("|", "\\|")


def docstring(module: str, name: str) -> str:
    """Return the docstring of a class, function or variable."""
    body = ast.parse(inspect.getsource(defining_module(module, name))).body
    for statement, following in zip(body, [*body[1:], None], strict=True):
        if isinstance(statement, ast.ClassDef | ast.FunctionDef) and statement.name == name:
            if "overload" in map(ast.unparse, statement.decorator_list):
                continue
            return ast.get_docstring(statement) or ""
        if isinstance(statement, ast.Assign | ast.AnnAssign) and assignment_target(statement) == name:
            literal = following.value if isinstance(following, ast.Expr) else None
            return inspect.cleandoc(str(literal.value)) if isinstance(literal, ast.Constant) else ""
    raise LookupError(f"{name} is not defined in {defining_module(module, name).__file__}")


def assignment_target(statement: ast.Assign | ast.AnnAssign) -> str:
    """Return the target of an assignment."""
    return ast.unparse(statement.target if isinstance(statement, ast.AnnAssign) else statement.targets[0])


def defining_module(module: str, name: str) -> ModuleType:
    """Return the module that defines `name`, following re-exports."""
    defining = import_module(module)
    for node in ast.walk(ast.parse(inspect.getsource(defining))):
        if isinstance(node, ast.ImportFrom) and name in {alias.asname or alias.name for alias in node.names}:
            return defining_module(resolve_name(f"{'.' * node.level}{node.module}", defining.__package__), name)
    return defining


def required_interface(module: str, name: str) -> str:
    """Describe the methods that an invariant requires of the protocol or of each process."""
    first, *_ = typing.get_type_hints(getattr(import_module(module), name)).values()
    interface, *_ = typing.get_args(first) or [first]
    members = ", ".join(f"`{member}`" for member in interface_members(interface))
    return f"each process: {members}" if typing.get_args(first) else members


def interface_members(interface: Any) -> list[str]:
    """Return the members of an interface, inherited ones first, omitting the `id` that every process has."""
    bases = [base for base in reversed(interface.__mro__) if base.__module__.startswith("quorate.invariants")]
    return list(dict.fromkeys(name for base in bases for name in vars(base) if not name.startswith("_")))


if __name__ == "__main__":
    for page in PAGES.glob("*.md"):
        page.write_text(written(page.read_text()))
