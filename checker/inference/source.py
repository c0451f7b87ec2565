"""Write ghost fields and lemmas as the body of a protocol class."""

from __future__ import annotations

import ast
import sys
import textwrap
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any, Literal

from ...models import language
from ...models.language.faults import forging_faults
from ...models.language.fields import StorageClass
from ...models.language.literals import StringLiteral
from ...models.language.proofs import has_property, proof_classes, source_of_members
from .. import ir
from .terms import Clause, Namespace
from .wording import break_lines, describe, lemma_name

WIDTH = 116
"""The line length, leaving room for the indentation of a class body."""


@dataclass(frozen=True)
class Ghost:
    """A ghost field, and the source that declares and updates it."""

    name: str
    source: str


def ghosts(program: ir.Program, names: Namespace) -> Iterator[Ghost]:
    """Yield a ghost set for each choice that a process may make once per round, such as its vote in a term.

    A choice is a stored identity or symbol, and a round is a stored integer that a parameter bounds.
    """
    for cluster in program.clusters:
        process = next(declared for declared in program.processes if declared.type == cluster.process)
        kept = (StorageClass.DURABLE,) if program.faults else (StorageClass.DURABLE, StorageClass.VOLATILE)
        fields = [field for field in process.fields if field.keeping in kept]
        for choice in fields:
            chosen = choice.type.item if isinstance(choice.type, ir.OptionalT) else choice.type
            if not isinstance(chosen, ir.RefT | ir.SymbolT):
                continue
            for counter in fields:
                if isinstance(counter.type, ir.Int) and isinstance(counter.type.hi, str):
                    name = unused_name(f"{choice.name}_by_{counter.name}", program.cls, ())
                    types = (ir.RefT(cluster.process.classes[0]), counter.type, chosen)
                    test = "" if chosen is choice.type else f" if p.{choice.name} is not None"
                    lines = (
                        f"{name}: frozenset[tuple[{', '.join(annotation(type_, names) for type_ in types)}]]"
                        f" = {names.name(language.ghost)}(frozenset())\n",
                        f"@{names.name(language.history)}",
                        f"def record_{name}(self, before: {names.name(language.Protocol)}) -> None:",
                        f'    """Record every (id, {counter.name}, {choice.name}) so far."""',
                        f"    self.{name} |= frozenset(",
                        f"        (p.id, p.{counter.name}, p.{choice.name}) for p in self.{cluster.name}{test}",
                        "    )",
                    )
                    yield Ghost(name, "\n".join(lines))


def history(program: ir.Program, names: Namespace) -> Iterator[Ghost]:
    """Yield a member that makes states record their messages while no lemma calls `sent` yet."""
    handled = [handler.message for process in program.processes for handler in process.handlers]
    if handled and not isinstance(program.network, language.MessageSet):
        name = unused_name("keeps_history", program.cls, ())
        has_liars = bool(forging_faults(program.faults))
        liars = ", correct_only=True" if has_liars else ""
        test = f"all(True for _ in self.sent({names.name(handled[0].cls)}{liars}))"
        yield Ghost(name, f"@{names.name(language.lemma)}\ndef {name}(self) -> bool:\n    return {test}")


def alias_of(hint: object, names: Namespace) -> str:
    """Return the model's name for a type, or "" if it has none."""
    return next((name for name, value in names.values.items() if type(value) is type(hint) and value == hint), "")


def annotation(type_: ir.Type, names: Namespace) -> str:
    """Return the source of a type. Raises: `ModelError` for a collection."""
    if isinstance(type_, ir.Int):
        return (
            alias_of(Annotated[int, language.Range(type_.lo or 0, type_.hi or 0)], names)
            or f"{names.name(Annotated, 'Annotated')}[int, {names.name(language.Range)}({type_.lo!r}, {type_.hi!r})]"
        )
    match type_:
        case ir.Bool():
            return "bool"
        case ir.RefT(cls=cls):
            return f"{names.name(language.Ref)}[{names.name(cls)}]"
        case ir.EnumT(cls=cls) if issubclass(cls, StringLiteral):
            return f"{names.name(Literal, 'Literal')}[{', '.join(repr(member.value) for member in cls)}]"
        case ir.SymbolT() | ir.EnumT() | ir.RecordT():
            return names.name(type_.cls)
        case ir.TupleT(items=items):
            return f"tuple[{', '.join(annotation(item, names) for item in items)}]"
        case ir.OptionalT(item=item):
            return f"{annotation(item, names)} | None"
    raise language.ModelError("no-symbolic-meaning", f"inference cannot declare a ghost field of type {type_}")


def unused_name(wanted: str, cls: type[language.Protocol], taken: Sequence[str]) -> str:
    """Return a name that is not `taken`, and is free in the model and all its proof classes. Number it if necessary."""
    owners = [*map(source_of_members, cls.__mro__), *proof_classes(cls)]
    name, number = wanted, 1
    while name in taken or has_property(cls, name) or any(hasattr(owner, name) for owner in owners):
        name = f"{wanted}_{(number := number + 1)}"
    return name


def write(
    needs: Mapping[str, Sequence[str]],
    clauses: Mapping[str, Clause],
    known: Sequence[Ghost],
    names: Namespace,
    cls: type[language.Protocol],
) -> tuple[str, list[str]]:
    """Return the source of the clauses among some goals, with the ghosts that they read, and the names of all goals."""
    titles: dict[str, str] = {}
    for goal in filter(None, needs):
        titles[goal] = unused_name(lemma_name(clauses[goal]), cls, list(titles.values())) if goal in clauses else goal
    members = []
    for goal in needs:
        if goal in clauses:
            hint = hint_line(language.uses, [titles[need] for need in needs[goal] if need != goal], names)
            method = write_method(titles[goal], describe(clauses[goal]), clauses[goal].text)
            members.append(f"@{names.name(language.lemma)}\n{hint}{method}")
    text = "\n\n".join(members)
    text = "\n\n".join([*(ghost.source for ghost in known if f"self.{ghost.name}" in text), *members])
    return with_imports(text, names, cls) if text else "", list(titles.values())


def with_imports(members: str, names: Namespace, cls: type) -> str:
    """Return the members of a class, after a comment with the imports that they need."""
    return f"{_import_comments(globals_used(members, names), cls)}\n\n{members}\n"


def hint_line(decorator: Callable[..., Any], lemmas: Sequence[str], names: Namespace) -> str:
    """Return a line with `@uses` or `@follows_from` for these lemmas, if there are any."""
    start, quoted = f"@{names.name(decorator)}(", [f'"{name}"' for name in lemmas]
    line = f"{start}{', '.join(quoted)})"
    lines = [line] if len(line) <= WIDTH else [start, *(f"    {name}," for name in quoted), ")"]
    return "".join(f"{hint}\n" for hint in lines if lemmas)


def write_method(name: str, docstring: str, text: str) -> str:
    """Return a lemma method."""
    summary = textwrap.wrap(f'"""{docstring}"""', WIDTH - 4, break_long_words=False, break_on_hyphens=False)
    first, *rest = break_lines(text, WIDTH - len("    return "))
    body = [f"return {first}", *rest]
    if rest and not isinstance(ast.parse(text, mode="eval").body, ast.Call):
        body = ["return (", *(f"    {line}" for line in (first, *rest)), ")"]
    return "\n    ".join([f"def {name}(self) -> bool:", *summary, *body])


def globals_used(source: str, names: Namespace) -> dict[str, Any]:
    """Return the global names that some source reads."""
    tree = ast.parse(source)
    nodes = [node for node in ast.walk(tree) if isinstance(node, ast.Name)]
    local = {node.id for node in nodes if isinstance(node.ctx, ast.Store)} | {"self", "__builtins__"}
    local |= {node.arg for node in ast.walk(tree) if isinstance(node, ast.arg)}
    return {name: names.values[name] for name in sorted({node.id for node in nodes} - local) if name in names.values}


def _import_comments(used: Mapping[str, Any], cls: type) -> str:
    """Return comment lines with the imports that provide these names. Each comes from its most public module."""
    modules: dict[str, list[str]] = {}
    near = [language.__name__, *(base.__module__ for base in cls.__mro__)]
    for name, value in used.items():
        own = name.rstrip("_")
        homes = [*near, getattr(value, "__module__", "")]
        homes = [package for home in homes for package in (home.rpartition(".")[0], home)]
        homes.sort(key=lambda home: (home != "typing" or value not in (Annotated, Literal), "._" in home))
        home = next((module for module in homes if getattr(sys.modules.get(module), own, None) is value), None)
        if home is not None:
            if "." not in home and (file := getattr(sys.modules[home], "__file__", None)):
                home = Path(file).stem.replace("__init__", home)  # a model file is loaded under another name
            modules.setdefault(home, []).append(name if own == name else f"{own} as {name}")
    lines = [f"#   from {module} import {', '.join(imported)}" for module, imported in sorted(modules.items())]
    return "\n".join(["# These members need:", *lines]) if lines else ""
