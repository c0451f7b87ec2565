"""Terms, atoms and clauses. Each is Python source over `self`, which the front end compiles like any lemma."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, reduce
from typing import Any, NamedTuple

from .. import ir

NUMBER_SIZE = 3


class Guard(NamedTuple):
    """The source of a condition that a term needs to be defined, and that of its negation."""

    text: str
    denial: str


@dataclass(frozen=True)
class Term:
    """An expression. `form` computes it from the values of `parts`, which it calls `{0}`, `{1}` and so on.

    A variable has no form. The term is defined if its `guards` hold. An atom is a Boolean term, and `denial` is the
    text of its negation. A clause holds wherever one of its atoms is undefined.
    """

    text: str
    type: ir.Type = field(compare=False)
    form: str = field(default="", compare=False)
    parts: tuple[Term, ...] = field(default=(), compare=False)
    guards: tuple[Guard, ...] = field(default=(), compare=False)
    denial: str = field(default="", compare=False)
    is_rich: bool = field(default=False, compare=False)
    """Whether an atom builds a value or calls a method. A clause has at most one, or it might hold by coincidence."""
    words: str = field(default="", compare=False)
    """The meaning of an atom whose text is hard to read."""
    requires: str = field(default="", compare=False)
    """A form that says whether `form` is defined, for one that would not raise otherwise."""

    @cached_property
    def variables(self) -> frozenset[str]:
        """The texts of the variables in the term, including `self`."""
        if not self.form:
            return frozenset({self.text})
        return frozenset().union(*(part.variables for part in self.parts))

    @cached_property
    def size(self) -> int:
        """The number of operations in the term. A comparison with a number, which rarely generalises, counts more."""
        return (
            bool(self.form)
            + NUMBER_SIZE * bool(self.denial and self.form[-1:].isdigit())
            + sum(part.size for part in self.parts)
        )

    def unwrapped(self) -> Term:
        """Return the payload of an optional, or any other term unchanged."""
        if isinstance(self.type, ir.OptionalT):
            is_present = Guard(f"{self.text} is not None", f"{self.text} is None")
            return replace(self, type=self.type.item, guards=(*self.guards, is_present))
        return self

    def negated(self) -> Term:
        """Return the negation of an atom."""
        words = f"it is false that {self.words}" if self.words else ""
        return replace(self, form=f"not ({self.form})", text=self.denial, denial=self.text, words=words)


SELF = Term("self", ir.Never())


def term(form: str, type_: ir.Type, *parts: Term) -> Term:
    """Apply a form to terms."""
    guards = tuple(dict.fromkeys(guard for part in parts for guard in part.guards))
    return Term(form.format(*(part.text for part in parts)), type_, form, parts, guards)


def atom(form: str, denial: str, *parts: Term) -> Term:
    """Apply a Boolean form to terms. `denial` is the form of its negation; if empty, that is `not form`."""
    return replace(term(form, ir.Bool(), *parts), denial=(denial or f"not {form}").format(*(p.text for p in parts)))


def same(one: Term, other: Term) -> Term:
    """Return the atom for equality."""
    return atom("{0} == {1}", "{0} != {1}", one, other)


def differ(one: Term, other: Term) -> Term:
    """Return the atom for inequality."""
    return atom("{0} != {1}", "{0} == {1}", one, other)


@dataclass(frozen=True)
class Loop:
    """The quantifier `text`, which binds `variable` to each member of `source`. `terms` are what it names."""

    text: str
    source: Term = field(compare=False)
    variable: Term = field(compare=False)
    terms: tuple[Term, ...] = field(compare=False)


def grouped(loops: Sequence[Loop]) -> list[list[Loop]]:
    """Group each quantifier with those that range over its parts."""
    groups: list[list[Loop]] = [[]]
    for loop in loops:
        if groups[-1] and loop.source.variables == {SELF.text}:
            groups.append([])
        groups[-1].append(loop)
    return groups


@dataclass(frozen=True)
class Clause:
    """A universally quantified disjunction. Each literal is an atom with the truth value that satisfies it."""

    loops: tuple[Loop, ...]
    literals: tuple[tuple[Term, bool], ...]
    title: str = field(default="", compare=False)
    """A name for the lemma, if its template has one."""

    @property
    def disjuncts(self) -> list[str]:
        """The source of the disjuncts, without repeated guards."""
        ordered = sorted(self.literals, key=lambda literal: literal[1])
        guards = [guard.denial for atom, _ in ordered for guard in atom.guards]
        tests = [atom.text if truth else atom.denial for atom, truth in ordered]
        return list(dict.fromkeys([*guards, *tests])) or ["False"]

    @property
    def is_connected(self) -> bool:
        """Whether all variables occur, and some literal relates those of different groups."""
        groups = [{loop.variable.text for loop in group} for group in grouped(self.loops)]
        is_related = any(all(literal.variables & group for group in groups) for literal, _ in self.literals)
        return is_related and self.uses_all_variables

    @property
    def uses_all_variables(self) -> bool:
        """Whether each variable occurs in a literal or in a later quantifier."""
        terms = (*(literal for literal, _ in self.literals), *(loop.source for loop in self.loops))
        return all(any(loop.variable.text in literal.variables for literal in terms) for loop in self.loops)

    @property
    def size(self) -> int:
        """A measure of complexity. Of two clauses of one length, the simpler is usually the more general."""
        return sum(literal.size for literal, _ in self.literals) + len(self.loops) + len(self.disjuncts)

    @property
    def text(self) -> str:
        """The source of the clause, on one line."""
        body = " or ".join(self.disjuncts)
        return f"all({body} {' '.join(loop.text for loop in self.loops)})" if self.loops else body


class Namespace:
    """The global names that generated source uses, and an evaluator for terms."""

    def __init__(self, known: dict[str, Any]) -> None:
        self.values = dict(known)
        self._functions: dict[str, Callable[..., Any]] = {}

    def name(self, value: Any, wanted: str = "") -> str:
        """Return a name for a value, by default its own. A name that means something else gets a suffix."""
        if not wanted and (nested := self._nested_name(value)):
            return nested
        name = wanted or value.__name__
        while self.values.setdefault(name, value) is not value:
            name += "_"
        return name

    def _nested_name(self, value: Any) -> str:
        """Return the name of a class that another class contains, such as `Worker.State`, or else nothing."""
        first, *path = getattr(value, "__qualname__", "").split(".")
        outer = self.values.get(first) or getattr(sys.modules.get(getattr(value, "__module__", "")), first, None)
        if not path or reduce(lambda owner, name: getattr(owner, name, None), path, outer) is not value:
            return ""
        return ".".join([self.name(outer), *path])

    def function(self, of: Term) -> Callable[..., Any]:
        """Return the function from the values of a term's parts to its value, which is None if it is undefined."""
        names = [f"_{i}" for i in range(len(of.parts))]
        checks = [f"{name} is None" for name, part in zip(names, of.parts, strict=True) if part.guards]
        if of.requires:
            checks.append(f"not ({of.requires.format(*names)})")
        undefined = f"None if {' or '.join(checks)} else " if checks else ""
        source = f"lambda {', '.join(names)}: {undefined}({of.form.format(*names)})"
        if source not in self._functions:
            self._functions[source] = eval(source, self.values)
        return self._functions[source]


def subterms(terms: Iterable[Term], seen: set[Term]) -> Iterator[Term]:
    """Yield the terms and their parts that are not in `seen`, parts first, and add them to it."""
    for whole in terms:
        if whole not in seen:
            yield from subterms(whole.parts, seen)
            seen.add(whole)
            yield whole
