"""Names, docstrings and line breaks for inferred lemmas."""

from __future__ import annotations

import ast
import re
from contextlib import suppress

from .. import ir
from .terms import Clause, Loop, Term

_SUBJECTS = re.compile(r'"(\w+)"|\.(?!(?:under_way|sent|message|id|domain|get|items)\b)(\w+)\b(?!\[m)')


def lemma_name(clause: Clause) -> str:
    """Return the title of a clause's template, or else a name made of what the clause relates."""
    words = clause.title.split()
    if not clause.literals:
        words = ["no", *" with ".join(str(loop.variable.type).split()[-1] for loop in clause.loops).split()]
    if not words:
        kinds = (loop.variable.type for loop in clause.loops)
        words = [str(kind.message) for kind in kinds if isinstance(kind, ir.SentT)]
        *conditions, last = [_subjects(atom) for atom, _ in _in_reading_order(clause)]
        words += [
            words_of_condition[-1]
            for words_of_condition in conditions
            if words_of_condition and words_of_condition[-1] not in last
        ]
        words += ["constrains" if words else "relates", *last[-2:]]
        words = list(dict.fromkeys(words))
    return snake_case(" ".join(words))


def snake_case(words: str) -> str:
    """Return some words, which may be in CamelCase, as the name of a method."""
    return re.sub(r"(?<=[a-z])(?=[A-Z])|\W+|^(?=\d)", "_", words).lower()


def _subjects(atom: Term) -> list[str]:
    return [constant or attribute for constant, attribute in _SUBJECTS.findall(atom.text)]


def _in_reading_order(clause: Clause) -> list[tuple[Term, bool]]:
    """Return the literals with the conclusion last. An inequality reads better as a condition."""

    def rank(literal: tuple[Term, bool]) -> tuple[bool, bool]:
        atom, truth = literal
        return truth and bool(atom.words), truth and " != " not in atom.form

    return sorted(clause.literals, key=rank)


def describe(clause: Clause) -> str:
    """Return a sentence for a clause."""
    if not clause.literals:
        return f"There is no {' and '.join(map(_describe_loop, clause.loops))}."
    *others, last = _in_reading_order(clause)
    conditions = [guard.text for atom, _ in clause.literals for guard in atom.guards]
    conditions += [_say(atom, not truth) for atom, truth in others]
    claim = _say(*last)
    if conditions:
        claim = f"if {' and '.join(dict.fromkeys(conditions))}, then {claim}"
    scope = f"For each {' and '.join(map(_describe_loop, clause.loops))}" if clause.loops else "Always"
    sentence = re.sub(r"self\.\w+\[(m2?\.(?:sender|to))\]", r"\1", f"{scope}: {claim}.")
    return re.sub(r"\bself\.|\.message\b|\.id\b", "", sentence).replace("\\", "\\\\").replace('""', '"\\"')


def _say(atom: Term, truth: bool) -> str:
    if atom.words:
        return atom.words if truth else f"it is false that {atom.words}"
    return atom.text if truth else atom.denial


def _describe_loop(loop: Loop) -> str:
    name = loop.variable.text
    match loop.variable.type:
        case ir.SentT(message=message):
            if "under_way(" not in loop.text:
                return f"sent {message} {name}"
            return f"{message} {name} in flight"
        case ir.ProcessT(classes=(cls,)):
            return f"{cls.__name__} {name}"
    return loop.text.removeprefix("for ")


def break_lines(text: str, width: int) -> list[str]:
    """Break an expression into lines that fit if possible. They are valid only inside parentheses."""
    source = text.encode()  # the offsets of nodes count bytes

    def between(start: int | None, end: int | None) -> str:
        return source[start:end].decode()

    def lines(node: ast.expr, before: str, room: int) -> list[str]:
        whole = before + between(node.col_offset, node.end_col_offset)
        if len(whole) <= room:
            return [whole]
        if isinstance(node, ast.BoolOp) and not any(isinstance(value, ast.BoolOp) for value in node.values):
            leads = [before, *["or " if isinstance(node.op, ast.Or) else "and "] * (len(node.values) - 1)]
            return [
                line for operand, lead in zip(node.values, leads, strict=True) for line in lines(operand, lead, room)
            ]
        loop = next((part for part in ast.walk(node) if isinstance(part, ast.GeneratorExp)), None)
        if loop is None or loop.end_col_offset is None:
            return [whole]
        inside = lines(loop.elt, "", room - 4)
        for generator in loop.generators:
            target, items = (
                between(part.col_offset, part.end_col_offset) for part in (generator.target, generator.iter)
            )
            inside.append(f"for {target} in {items}")
            inside += [line for test in generator.ifs for line in lines(test, "if ", room - 4)]
        head, tail = (
            between(node.col_offset, loop.col_offset + 1),
            between(loop.end_col_offset - 1, node.end_col_offset),
        )
        return [before + head, *(f"    {line}" for line in inside), tail]

    broken = lines(ast.parse(text, mode="eval").body, "", width)
    # A conjunct of a declared lemma may have parentheses that the offsets leave out.
    with suppress(SyntaxError):
        if ast.dump(ast.parse(" ".join(broken))) == ast.dump(ast.parse(text)):
            return broken
    return [text]
