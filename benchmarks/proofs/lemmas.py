"""The source size of a proof's lemmas.

Counts the lines of the lemmas and of helpers that only they call, including `def` lines and decorators but not
docstrings, comments or blank lines.
"""

from __future__ import annotations

import ast
import io
import tokenize
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from quorate.checker import ir
from quorate.checker.loading.model import load
from quorate.checker.pipeline.proving.goal import choose_goal
from quorate.checker.pipeline.proving.request import ProofRequest
from quorate.models.language import Place

from .cases import ProofCase

BLANK = {tokenize.COMMENT, tokenize.NL, tokenize.NEWLINE, tokenize.INDENT, tokenize.DEDENT, tokenize.ENDMARKER}


@dataclass(frozen=True)
class LemmaSize:
    """The number of lemmas and their lines of code."""

    count: int
    lines: int


def measure_lemmas(proof: ProofCase) -> LemmaSize:
    """Count the lemmas of a proof and their lines of code."""
    request = ProofRequest(invariants=(proof.invariant,) if proof.invariant else None)
    program = choose_goal(load(proof.model).model(**proof.parameters), request).extended.program
    lemmas = [p for p in (*program.invariants, *program.lemmas) if _is_lemma(p, program, proof)]
    places = {(place.file, place.line) for place in _lemma_only_functions([p.function for p in lemmas], program)}
    return LemmaSize(
        len(lemmas), sum(count_lines(Path(file).read_text(encoding="utf-8"), line) for file, line in places)
    )


def _is_lemma(prop: ir.Property, program: ir.Program, proof: ProofCase) -> bool:
    return prop.helps or prop in program.lemmas if proof.lemmas is None else prop.name in proof.lemmas


def _lemma_only_functions(lemmas: list[str], program: ir.Program) -> Iterator[Place]:
    """Yield the locations of the functions that only the lemmas use."""
    others = _reachable(_other_entry_points(program, lemmas), program)
    for name in _reachable(lemmas, program) - others:
        place = program.functions[name].place
        assert place is not None
        yield place


def _other_entry_points(program: ir.Program, lemmas: list[str]) -> Iterator[str]:
    yield from (*program.initial, *program.actions, *program.histories, *program.constraints)
    yield from (assumption.function for assumption in program.assumptions)
    yield from (step for process in program.processes for step in process.steps)
    for prop in (*program.invariants, *program.step_invariants):
        yield from (name for name in (prop.function, prop.witness) if name and name not in lemmas)


def _reachable(names: Iterable[str], program: ir.Program) -> set[str]:
    """Return the named functions and their transitive callees."""
    reached: set[str] = set()
    waiting = list(names)
    while waiting:
        name = waiting.pop()
        if name not in reached:
            reached.add(name)
            nodes = ir.walk(*program.functions[name].body)
            waiting += [function for node in nodes for function in getattr(node, "functions", ())]
    return reached


def count_lines(source: str, line: int) -> int:
    """Count the lines of code of the function defined at `line`."""
    functions = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.FunctionDef))
    definition = next(node for node in functions if line in range(_first_line(node), node.body[0].lineno))
    docstring = definition.body[0] if ast.get_docstring(definition) is not None else None
    docstring_lines = range(docstring.lineno, (docstring.end_lineno or 0) + 1) if docstring else ()
    text = source.splitlines()[_first_line(definition) - 1 : definition.end_lineno]
    return len({number + _first_line(definition) - 1 for number in _code_lines("\n".join(text))} - set(docstring_lines))


def _first_line(function: ast.FunctionDef) -> int:
    return min([function.lineno, *(decorator.lineno for decorator in function.decorator_list)])


def _code_lines(text: str) -> Iterator[int]:
    """Yield the 1-based numbers of the lines that contain code."""
    for token in tokenize.generate_tokens(io.StringIO(text).readline):
        if token.type not in BLANK:
            yield from range(token.start[0], token.end[0] + 1)
