"""Find the edits after which a check of real code runs another program, or asks less of it.

The base's program may not be built, so no node is started. The claims of an asyncio adapter are read from the source
of the scripts in its command, and of the modules that they import. A claim that is no literal must stay as it is.
"""

from __future__ import annotations

import ast
import math
import shlex
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from ....models.language.external import Implementation
from ....models.language.protocol import cluster_classes
from ...nodes.implementations import Executable, Function
from ..compare.weakening import Weakening
from .base import BaseTree
from .entry import ConfiguredCheck

_DEFAULT_CLAIMS = {
    "survives_power_loss": "None",
    "recovers_within": "None",
    "excluded_faults": "()",
    "inputs": "()",
    "datagram_copies": "2",
}


def list_weaker_nodes(old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree) -> Iterator[Weakening]:
    """Yield the programs that a check no longer runs, and the claims that their adapters have lowered."""
    with base.entered():
        old_programs = _list_programs(old)
        old_claims = _read_claims(old_programs)
    new_programs = _list_programs(new)
    before = {_describe(program, base) for program in old_programs}
    now = {_describe(program, base) for program in new_programs}
    if "node" not in new.settings and before - now:  # that key is compared with the others
        yield Weakening(f"changed the implementation from {', '.join(sorted(before))} to {', '.join(sorted(now))}")
    for name, values in _read_claims(new_programs).items():
        if not _claims_as_much(name, old_claims[name], values):
            yield Weakening(f"changed the adapter's {name} from {', '.join(old_claims[name])} to {', '.join(values)}")


def _list_programs(entry: ConfiguredCheck) -> list[Implementation]:
    if "node" in entry.settings:
        return [Executable(entry.settings["node"], entry.folder)]
    model = type(entry.protocol())
    with entry.imported.activate():
        classes = cluster_classes(model).values()
    programs = [getattr(model, "_node", None) or getattr(cls, "implementation", None) for cls in classes]
    return [program for program in programs if isinstance(program, Implementation)]


def _describe(program: Implementation, base: BaseTree) -> str:
    """Return what names a program, with the paths of the repository relative to its root."""
    if isinstance(program, Function):
        reply: Any = getattr(program.reply, "func", program.reply)
        return str(getattr(reply, "__qualname__", type(reply).__name__))
    if not isinstance(program, Executable):
        return type(program).__name__
    words = [*program.command, program.folder]
    for root in (base.copy, base.top):
        words = [word.replace(str(root), ".") for word in words]
    *command, folder = words
    return f"`{shlex.join(command)}`" + ("" if folder == "." else f" in {folder}")


def _read_claims(programs: list[Implementation]) -> dict[str, list[str]]:
    """Return the source of each value that the adapters give to a claim, or else its default."""
    found = defaultdict[str, list[str]](list)
    trees = [tree for program in programs if isinstance(program, Executable) for tree in _parse_sources(program)]
    constants = {name: value for tree in trees for name, value in _list_assignments(tree.body)}
    for tree in trees:
        for cls in (node for node in ast.walk(tree) if isinstance(node, ast.ClassDef)):
            for name, value in _list_assignments(cls.body):
                if name in _DEFAULT_CLAIMS:
                    found[name].append(_spell(value, constants))
    return {name: found[name] or [default] for name, default in _DEFAULT_CLAIMS.items()}


def _list_assignments(block: list[ast.stmt]) -> Iterator[tuple[str, ast.expr]]:
    for statement in block:
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                yield name, value
            case ast.AnnAssign(target=ast.Name(id=name), value=ast.expr() as value):
                yield name, value


def _spell(value: ast.expr, constants: dict[str, ast.expr]) -> str:
    """Return the source of a value, with that of the constants in it."""
    others = dict(constants)
    if isinstance(value, ast.Name) and value.id in constants:
        return _spell(others.pop(value.id), others)
    words = [getattr(node, "id", getattr(node, "attr", "")) for node in ast.walk(value)]
    names = [word for word in dict.fromkeys(words) if word in constants]
    return " with ".join([ast.unparse(value), *(f"{name} = {_spell(others.pop(name), others)}" for name in names)])


def _parse_sources(program: Executable) -> Iterator[ast.Module]:
    folder = Path(program.folder)
    files = [folder / word for word in program.command if word.endswith(".py")]
    roots = [folder, folder / "src", *(file.parent for file in files)]
    if "-m" in program.command[:-1]:
        module = program.command[program.command.index("-m") + 1]
        files += _find_modules(roots, [module, f"{module}.__main__"])
    for file in files:  # grows while it is read
        try:
            tree = ast.parse(file.read_bytes())
        except OSError, SyntaxError, ValueError:  # the check reports it
            continue
        yield tree
        for node in ast.walk(tree):
            if isinstance(node, ast.Import):
                found = _find_modules(roots, [alias.name for alias in node.names])
            elif isinstance(node, ast.ImportFrom):
                names = [node.module or "", *(f"{node.module or ''}.{alias.name}" for alias in node.names)]
                found = _find_modules(list(file.parents[node.level - 1 : node.level]) if node.level else roots, names)
            else:
                continue
            files += [other for other in found if other not in files]


def _find_modules(roots: list[Path], names: list[str]) -> list[Path]:
    paths = [root.joinpath(*name.split(".")) for root in roots for name in names]
    files = [file for path in paths for file in (Path(f"{path}.py"), path / "__init__.py")]
    return list(dict.fromkeys(file for file in files if file.is_file()))


def _claims_as_much(name: str, old: list[str], new: list[str]) -> bool:
    if old == new:
        return True
    if len(old) == len(new) == 1:
        with suppress(ValueError, SyntaxError, TypeError):
            before, now = map(_evaluate, (*old, *new))
            match name:
                case "survives_power_loss":
                    return now is True or before is False
                case "recovers_within":
                    return before == math.inf or (now or math.inf) < (before or math.inf)
                case "excluded_faults":
                    return set(now) <= set(before)
                case "inputs":
                    return set(now) >= set(before)
                case "datagram_copies":
                    return bool(now >= before)
    return False


def _evaluate(source: str) -> Any:
    return math.inf if source in ("math.inf", "inf", "float('inf')") else ast.literal_eval(source)
