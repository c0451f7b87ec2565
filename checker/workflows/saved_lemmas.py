"""Add inferred lemmas to the model's own file, as a proof class that every later proof loads with it."""

from __future__ import annotations

import ast
import importlib
import json
import os
import re
import sys
import textwrap
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise, takewhile
from pathlib import Path
from tempfile import NamedTemporaryFile

from ...models import language
from ...models.language import ModelError, Protocol, proof_of
from ...models.language.proofs import SAVED, has_property, is_proof_class, lemmas_of, proved_by
from ...models.language.protocol import source_class, substituted_processes
from ..core.results.proof import DOES_NOT_COMPILE, IS_FALSE, Proof, ProofOutcome
from ..inference.terms import Namespace
from ..loading.importing import import_file
from ..pipeline.proving.goal import ProofModel, add_proof_classes
from ..reporting.output import require_folder, write
from ..runtime.pool import run_forked
from ..semantics.lineage import is_bundled_class
from .source_lines import SourceLines

_GHOST = re.compile(r"^(\w+): (frozenset\[.*\]) = ", re.MULTILINE)
_LEMMA = re.compile(r"^def (\w+)\(self\) -> bool:", re.MULTILINE)
_IMPORT = re.compile(r"^#   from (\S+) import (.+)$", re.MULTILINE)


class LemmaFile:
    """The file of a model, as it was before the proof. Raises: `ModelError` if lemmas cannot be saved in it."""

    def __init__(self, protocol: Protocol) -> None:
        self._model = source_class(type(protocol))
        self._names = vars(sys.modules[self._model.__module__])
        is_declared = self._names.get(self._model.__name__) is self._model
        if is_bundled_class(self._model) or substituted_processes(type(protocol)) or not is_declared:
            raise ModelError(
                "unwritable",
                "--save-lemmas needs a protocol in a file of your own, without --with",
                instead=f"write a subclass of {self._model.__name__} in a file, and prove that",
            )
        self.path = Path(self._names["__file__"])
        require_folder(self.path.parent)
        if not os.access(self.path, os.W_OK):
            raise ModelError("unwritable", f"cannot write {self.path}", because="it is read-only")
        self._content = self.path.read_bytes()
        self.name = f"{self._model.__name__}Lemmas"
        while self.name in self._names and not self._is_own(self._names[self.name]):
            self.name += "_"

    def _is_own(self, value: object) -> bool:
        if not isinstance(value, type) or not is_proof_class(value):
            return False
        return value.__bases__ == (self._model,) and value.__module__ == self._model.__module__

    def save(self, proof: Proof) -> bool:
        """Add the inferred lemmas, and turn those of the class that are of no more use into comments.

        Return whether there was anything to save. Raises: `ModelError`, which leaves the file as it was.
        """
        saved = self._names.get(self.name)
        proved = [name for name in proved_by(saved) if has_property(saved, name)] if saved else []
        is_renamed = saved is not None and len(proved) < len(proved_by(saved))
        # A lemma that this proof could not use may still serve another invariant of the class.
        is_proved = proof.outcome is ProofOutcome.PROVED
        is_whole = is_proved and set(proved) <= set(proof.invariants)
        dropped = [name for name, why in proof.dropped.items() if is_whole or why in (IS_FALSE, DOES_NOT_COMPILE)]
        dropped = [name for name in dropped if saved and name in vars(saved)]
        if proof.violation or not (proof.inferred or dropped or (is_renamed and is_proved)):
            return False
        invariants = list(dict.fromkeys([*proved, *proof.invariants]))
        content = self._edited(proof.inferred, invariants, dropped)
        kept = [name for name in lemmas_of(saved) if name not in dropped] if saved else []
        self._verify(content, invariants, [*kept, *_LEMMA.findall(proof.inferred)])
        if self.path.read_bytes() != self._content:
            what = f"{self.path} changed during the proof, so the lemmas were not saved"
            raise ModelError("unwritable", what, instead="paste them from the report, or run the proof again")
        write(self.path, content)
        return True

    def _edited(self, inferred: str, invariants: Sequence[str], dropped: Collection[str]) -> bytes:
        """Return the new content. Edits go from the end of the file to its start, so line numbers stay valid."""
        text = SourceLines(self._content)
        statements = text.parse().body
        members = re.sub(r"^#.*\n", "", inferred, flags=re.MULTILINE).strip("\n")
        if "annotations" not in self._names:  # a later change of a type must not keep the file from loading
            members = _GHOST.sub(r'\1: "\2" = ', members)
        names = Namespace(self._names)
        decorator = f"@{names.name(proof_of)}({', '.join(map(json.dumps, invariants))})"
        if known := _find_class(statements, self.name):
            _extend(text, known, members, dropped)
            if set(invariants) != set(proved_by(self._names[self.name])):
                first = known.decorator_list[0]
                text.replace(first.lineno - 1, first.end_lineno or first.lineno, [decorator])
        else:
            head = [decorator, f"class {self.name}({self._model.__name__}):"]
            body = f'"""{SAVED} A check of the model ignores them."""\n\n{members}'
            end = _end_of_definitions(statements, _find_class(statements, self._model.__name__), text.end)
            text.replace(end, end, ["", "", *head, *textwrap.indent(body, "    ").split("\n")])
        after_imports = 0
        for statement in takewhile(lambda leading: not isinstance(leading, ast.ClassDef), statements):
            if isinstance(statement, ast.Import | ast.ImportFrom):
                after_imports = statement.end_lineno or statement.lineno
        text.replace(after_imports, after_imports, self._missing_imports(inferred, names.name(proof_of)))
        # Such a character is written as an escape, which is valid in a string but not in a name.
        if gap := text.describe_encoding_gap(members):
            try:
                text.parse()
            except SyntaxError as error:
                what = f"the lemmas were not saved, and {self.path} is unchanged"
                raise ModelError("unwritable", what, because=gap, instead="save the file as UTF-8") from error
        return text.content

    def _missing_imports(self, source: str, decorator: str) -> list[str]:
        wanted = {language.__name__: [decorator if decorator == "proof_of" else f"proof_of as {decorator}"]}
        for module, names in _IMPORT.findall(source):
            wanted.setdefault(module, []).extend(names.split(", "))
        lines = []
        for module, names in wanted.items():
            if missing := sorted(name for name in names if name.split()[-1] not in self._names):
                lines.append(f"from {module} import {', '.join(missing)}")
        return lines

    def _verify(self, content: bytes, invariants: Sequence[str], lemmas: Sequence[str]) -> None:
        """Load new content from a file beside the model's, in another process. Raises: `ModelError`."""

        def find_fault(path: Path) -> Iterator[str]:
            sys.dont_write_bytecode = True
            importlib.invalidate_caches()  # a package does not list the new file yet
            try:
                module = import_file(path)
                model, saved = getattr(module, self._model.__name__), getattr(module, self.name)
                extended, _ = add_proof_classes(ProofModel.compile(model()), invariants)
            except ModelError as error:
                yield error.what.replace(path.name, self.path.name)
                return
            if sorted(lemmas_of(saved)) != sorted(lemmas):
                yield "the class would not have exactly the proved lemmas and its earlier ones"
            elif missing := [name for name in lemmas if name not in extended.lemmas]:
                yield f"{missing[0]} would not compile there"

        try:
            with NamedTemporaryFile(suffix=".py", prefix="lemmas_", dir=self.path.resolve().parent) as file:
                file.write(content)
                file.flush()
                faults = list(run_forked(lambda: find_fault(Path(file.name))))
        except OSError as error:
            raise ModelError("unwritable", f"cannot write beside {self.path}", because=error.strerror or "") from error
        if faults:
            what = f"the lemmas were not saved, and {self.path} is unchanged"
            raise ModelError(
                "unwritable", what, because=faults[0], instead="paste them from the report, which -v completes"
            )


def _find_class(statements: Sequence[ast.stmt], name: str) -> ast.ClassDef | None:
    return next(
        (
            statement
            for statement in reversed(statements)
            if isinstance(statement, ast.ClassDef) and statement.name == name
        ),
        None,
    )


def _end_of_definitions(statements: Sequence[ast.stmt], model: ast.ClassDef | None, end: int) -> int:
    """Return the line after which a proof class belongs: before any code that could run a proof of the model."""
    if model is None:
        return end
    for before, statement in pairwise(statements[statements.index(model) :]):
        is_definition = isinstance(statement, ast.ClassDef | ast.FunctionDef)
        if not is_definition and any(isinstance(node, ast.Call) for node in ast.walk(statement)):
            return before.end_lineno or end
    return end


def _extend(text: SourceLines, cls: ast.ClassDef, members: str, dropped: Collection[str]) -> None:
    """Change the lines of a class. The user may have written a dropped lemma, so its text stays."""
    margin = text.margin(cls.body[0])
    gone = [statement for statement in cls.body if _defined_name(statement) in dropped]
    if members or len(gone) == len(cls.body):
        end = cls.end_lineno or cls.lineno
        text.replace(end, end, ["", *textwrap.indent(members or "pass", margin).split("\n")])
    for statement in gone:
        first = min(node.lineno for node in (statement, *getattr(statement, "decorator_list", ())))
        text.comment_out(first - 1, statement.end_lineno or first, margin)


def _defined_name(statement: ast.stmt) -> str:
    match statement:
        case ast.FunctionDef(name=name) | ast.AnnAssign(target=ast.Name(id=name)):
            return name
    return ""
