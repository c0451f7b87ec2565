"""Add inferred lemmas to the model's own file, as a proof class that every later proof loads with it."""

from __future__ import annotations

import ast
import io
import json
import os
import re
import sys
import textwrap
import tokenize
from collections.abc import Collection
from itertools import takewhile
from pathlib import Path

from ...models import language
from ...models.language import ModelError, Protocol
from ...models.language.parsing import parse_python
from ...models.language.proofs import is_proof_class, proved_by
from ...models.language.protocol import source_class, substituted_processes
from ...models.semantics.lineage import is_bundled_class
from ..core.proof import Proof
from ..reporting.output import require_folder, write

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
        """Add the inferred lemmas, and turn those of the class that the proof dropped into comments.

        Return whether there was anything to save. Raises: `ModelError`.
        """
        saved = vars(self._names.get(self.name, object))
        if proof.violation or not (proof.inferred or (proof and saved.keys() & proof.dropped)):
            return False
        if self.path.read_bytes() != self._content:
            what = f"{self.path} changed during the proof, so the lemmas were not saved"
            raise ModelError("unwritable", what, instead="paste them from the report, or run the proof again")
        encoding, _ = tokenize.detect_encoding(io.BytesIO(self._content).readline)
        lines = io.StringIO(self._content.decode(encoding), newline=None).read().rstrip("\n").split("\n")
        statements = parse_python("\n".join(lines)).body
        members = re.sub(r"^#.*\n", "", proof.inferred, flags=re.MULTILINE).strip("\n")
        known = next((each for each in statements if isinstance(each, ast.ClassDef) and each.name == self.name), None)
        if known:
            _extend(lines, known, members, proof.dropped)
            proved = proved_by(self._names[self.name])
            if not set(proof.invariants) <= set(proved):
                first = known.decorator_list[0]
                lines[first.lineno - 1 : first.end_lineno] = [_decorator([*proved, *proof.invariants])]
        else:
            lines += ["", "", _decorator(proof.invariants), f"class {self.name}({self._model.__name__}):"]
            lines += ['    """Lemmas that `quorate prove` inferred. A check of the model ignores them."""', ""]
            lines.append(textwrap.indent(members, "    "))
        after_imports = 0
        for each in takewhile(lambda each: not isinstance(each, ast.ClassDef), statements):
            if isinstance(each, ast.Import | ast.ImportFrom):
                after_imports = each.end_lineno or each.lineno
        lines[after_imports:after_imports] = self._missing_imports(proof.inferred)
        newline = "\r\n" if b"\r\n" in self._content else "\n"
        write(self.path, "\n".join([*lines, ""]).replace("\n", newline).encode(encoding, "backslashreplace"))
        return True

    def _missing_imports(self, source: str) -> list[str]:
        wanted = {language.__name__: ["proof_of"]}
        for module, names in _IMPORT.findall(source):
            wanted.setdefault(module, []).extend(names.split(", "))
        lines = []
        for module, names in wanted.items():
            if missing := sorted(name for name in names if name.split()[-1] not in self._names):
                lines.append(f"from {module} import {', '.join(missing)}")
        return lines


def _decorator(invariants: Collection[str]) -> str:
    return f"@proof_of({', '.join(map(json.dumps, dict.fromkeys(invariants)))})"


def _extend(lines: list[str], cls: ast.ClassDef, members: str, dropped: Collection[str]) -> None:
    """Change the lines of a class. The user may have written a dropped lemma, so its text stays."""
    margin = lines[cls.body[0].lineno - 1][: cls.body[0].col_offset]
    kept = len(cls.body)
    for each in cls.body:
        if isinstance(each, ast.FunctionDef) and each.name in dropped:
            kept -= 1
            for number in range(each.decorator_list[0].lineno - 1, each.end_lineno or 0):
                lines[number] = f"{margin}# {lines[number].removeprefix(margin)}".rstrip()
    if members or not kept:
        lines[cls.end_lineno : cls.end_lineno] = ["", textwrap.indent(members or "pass", margin)]
