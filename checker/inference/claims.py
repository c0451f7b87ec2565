"""Atoms about the history of messages: that one was sent, and that a quorum has sent one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from string import Formatter
from typing import NamedTuple

from ...models.language import is_faulty
from .. import ir
from .grammar import Grammar
from .terms import Term, atom

Operand = Term | str
"""A term, or the text of a constant or of a variable that the claim binds itself."""

VOTER, AUTHOR = "voter", "author"
"""The variables that claims bind to processes."""


class Match(NamedTuple):
    """A comparison of a field of a message with a value."""

    field: str
    value: Operand
    operator: str = "=="


class Pattern(NamedTuple):
    """The messages of a class that have these fields and ends. None stands for any process."""

    message: ir.RecordT
    matches: tuple[Match, ...]
    sender: Operand | None = None
    to: Operand | None = None


class Phrase(NamedTuple):
    """A condition as Python and in words, each in pieces of text and terms."""

    code: tuple[Operand, ...]
    words: tuple[Operand, ...]

    def either(self, other: Phrase) -> Phrase:
        """Return the disjunction."""
        return Phrase((*self.code, " or ", *other.code), (*self.words, " or ", *other.words))

    def as_atom(self) -> Term:
        """Return the atom for a closed condition."""
        code = [piece for fragment in self.code for piece in _pieces(fragment)]
        parts = list(dict.fromkeys(piece for piece in code if isinstance(piece, Term)))
        form = "".join(f"{{{parts.index(piece)}}}" if isinstance(piece, Term) else piece for piece in code)
        words = "".join(piece.text if isinstance(piece, Term) else piece for piece in self.words)
        return replace(atom(form, f"not ({form})", *parts), words=words.strip())


def _pieces(operand: Operand) -> Iterator[Operand]:
    """Split a term that has a variable of the claim into text and the terms that can be evaluated outside the claim."""
    if isinstance(operand, str) or operand.variables.isdisjoint((VOTER, AUTHOR)):
        yield operand
    elif not operand.form:
        yield operand.text
    else:
        for text, number, _, _ in Formatter().parse(operand.form):
            yield text.replace("{", "{{").replace("}", "}}")
            if number is not None:
                yield from _pieces(operand.parts[int(number)])


def was_sent(grammar: Grammar, pattern: Pattern, name: str = "sent", such_that: Phrase | None = None) -> Phrase:
    """Say that a message was sent. `such_that` may refer to it by `name`."""
    tests: list[tuple[Operand, ...]] = []
    for end, value in (("sender", pattern.sender), ("to", pattern.to)):
        if value is not None:
            tests.append((f"{name}.{end} == ", value))
    tests += [(f"{name}.message.{match.field} {match.operator} ", match.value) for match in pattern.matches]
    fields = [(match.field + match.operator.replace("==", "="), match.value) for match in pattern.matches]
    words = [pattern.sender or "some process", f" has sent {pattern.message}(", *_joined(", ", fields), ")"]
    if pattern.to is not None:
        words += [" to ", pattern.to]
    if such_that:
        tests.append(such_that.code)
        words += [f" as a {name}, and ", *such_that.words]
    test = _joined(" and ", tests) or ["True"]
    return Phrase(("any(", *test, f" for {name} in ", grammar.messages(pattern.message), ")"), tuple(words))


def quorums(grammar: Grammar, voters: ir.ClusterOf, judge: Term | None, vote: Phrase) -> Iterator[Phrase]:
    """Say that enough voters satisfy `vote`, the strictest count first. `judge` is the process that counts them."""
    if issubclass(voters.process.classes[0], grammar.liars):
        vote = Phrase((f"{grammar.names.name(is_faulty)}({VOTER})",), (f"{VOTER} is faulty",)).either(vote)
    members = grammar.processes(voters)
    loop = f" for {VOTER} in ", members

    def phrase(amount: str, *code: Operand) -> Phrase:
        return Phrase(code, (f"for {amount} {voters.name} as {VOTER}, ", *vote.words))

    agreed = f"frozenset({VOTER}.id", *loop, " if ", *vote.code, ")"
    if judge is not None and judge.type in grammar.counting:
        yield phrase("a quorum of", judge, ".is_quorum(", *agreed, ")")
        return
    size = grammar.context.parameters[voters.name]
    yield phrase("all", "all(", *vote.code, *loop, ")")
    for least in range(size - 1, 1, -1):  # unlike `sum`, `len` encodes each quantified vote with one polarity
        if least == size // 2 + 1:
            yield phrase("a majority of", "2 * len(", *agreed, ") > len(", members, ")")
        else:
            yield phrase(f"at least {least}", "len(", *agreed, f") >= {least}")


def _joined(separator: str, items: Sequence[Sequence[Operand]]) -> list[Operand]:
    return [piece for item in items for piece in (separator, *item)][1:]
