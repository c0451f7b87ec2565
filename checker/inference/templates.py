"""Find the shortest clause that is false in one state and true in all samples.

A *row* is the truth value of every atom of a template under one binding, as bit masks. A clause that is false on one
row is true on another if it has an atom on which they differ, so the clause is a hitting set of the differences.
"""

from __future__ import annotations

import enum
import itertools
import traceback
import typing
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from operator import itemgetter
from typing import Any, NamedTuple

from ...models.language import Protocol
from ..core import SelfCheckFailed
from ..engines.symbolic.deadline import Cost, check_deadline, spend
from .tables import Table, attempt, ordered
from .terms import SELF, Clause, Loop, Namespace, Term, subterms

RICH_LENGTH = 2
"""In a longer clause than this, a rich atom counts as two literals."""

_DIGITS = {True: "t", False: "f"}
_TRUE, _FALSE = str.maketrans("tf?", "100"), str.maketrans("tf?", "010")


class Row(NamedTuple):
    """The atoms that are true and those that are false. The others are undefined."""

    true: int
    false: int


class Template:
    """Quantifiers, and the atoms from which clauses under them are built. Earlier atoms are preferred.

    `cost` is added to the length of a clause when templates compete. The first `fixed` atoms are in every clause,
    beside up to `longest` others.
    """

    def __init__(
        self,
        names: Namespace,
        loops: tuple[Loop, ...],
        atoms: Callable[[], list[Term]],
        cost: int,
        longest: int,
        fixed: int = 0,
        title: str = "",
    ) -> None:
        self.title = title
        self.names = names
        self.loops = loops
        self.cost = cost
        self.longest = longest
        self.fixed = fixed
        self._build_atoms = atoms
        self._rows: list[Row] = []
        """Rows of samples, kept only if they refuted a clause."""

    @cached_property
    def atoms(self) -> list[Term]:
        """The atoms, built on first use."""
        return self._build_atoms()

    @cached_property
    def _rich(self) -> int:
        return sum(atom.is_rich << number for number, atom in enumerate(self.atoms))

    def rows(self, state: Protocol) -> list[Row]:
        """Return the distinct rows of a state."""
        bindings = [{SELF: state}]
        for loop in self.loops:
            bindings = [
                {**outer, loop.variable: member}
                for outer in bindings
                for member in ordered(self._value(loop.source, outer))
            ]
        return list(dict.fromkeys(map(self._row, bindings)))

    def _value(self, term: Term, binding: dict[Term, Any]) -> Any:
        if not term.form:
            return binding[term]
        return attempt(self.names.function(term), [self._value(part, binding) for part in term.parts])

    @cached_property
    def _program(self) -> tuple[list[Term], list[tuple[Term, Callable[..., Any], Any]], list[int]]:
        """The variables, a step for each distinct subterm, and the positions of the atoms among all their values."""
        variables = [SELF, *(loop.variable for loop in self.loops)]
        terms = list(subterms(self.atoms, set(variables)))
        place = {term: number for number, term in enumerate((*variables, *terms))}
        steps = []
        for term in terms:
            first, *rest = (place[part] for part in term.parts)
            steps.append((term, self.names.function(term), itemgetter(first, *rest) if rest else _single(first)))
        return variables, steps, [place[atom] for atom in reversed(self.atoms)]

    def _row(self, binding: dict[Term, Any]) -> Row:
        variables, steps, atoms = self._program
        check_deadline(Cost.EVALUATION * len(steps))
        values = [binding[variable] for variable in variables]
        for term, function, arguments in steps:
            try:
                values.append(function(*arguments(values)))
            except Exception as error:  # see `attempt`
                if _is_ill_formed(error, arguments(values)):
                    raise SelfCheckFailed(f"lemma inference cannot evaluate {term.text}: {error}") from error
                values.append(None)
        digits = "0" + "".join([_DIGITS.get(values[number], "?") for number in atoms])
        return Row(int(digits.translate(_TRUE), 2), int(digits.translate(_FALSE), 2))

    def separate(self, row: Row, length: int, samples: Sequence[Table], connected: bool = True) -> Iterator[Clause]:
        """Yield clauses of up to `length` further literals that are false on a row and true in all samples.

        Under two independent quantifiers, only `connected` clauses are yielded, or else only the others.
        """
        fixed = (1 << self.fixed) - 1
        if row.true & fixed or (self.title and fixed & ~row.false):
            return
        defined = row.true | row.false

        def difference(other: Row) -> int:
            return defined & ~(row.true & other.true | row.false & other.false)

        differences = sorted((bits for bits in map(difference, self._rows) if not bits & fixed), key=int.bit_count)
        late: list[int] = []
        searches = [(length, defined & ~fixed & ~(self._rich * (length > RICH_LENGTH)))]
        if length - 1 > RICH_LENGTH:
            searches.append((length - 1, defined & ~fixed))
        separators = (_hitting_sets(differences, size, allowed, fixed, self._rich, late) for size, allowed in searches)
        for chosen in itertools.chain.from_iterable(separators):
            literals = tuple((self.atoms[bit.bit_length() - 1], not row.true & bit) for bit in _bits(chosen))
            check_deadline(Cost.CLAUSE)
            clause = Clause(self.loops, literals, self.title)
            binding = next(filter(None, (table.counterexample(clause) for table in samples)), None)
            if binding is not None:
                self._rows.append(self._row(binding))
                late.append(difference(self._rows[-1]))
            elif (not self.cost or clause.is_connected) == connected:
                yield clause


def _is_ill_formed(error: Exception, arguments: Sequence[Any]) -> bool:
    """Return whether a term would raise this error in any state: neither a None nor the model's own code causes it."""
    if not isinstance(error, NameError | AttributeError | TypeError):
        return False
    if "NoneType" in str(error) or any(argument is None for argument in arguments):
        return False
    _, *frames = (frame for frame, _ in traceback.walk_tb(error.__traceback__))
    return all(frame.f_code.co_filename in ("<string>", typing.__file__, enum.__file__) for frame in frames)


def _single(index: int) -> Any:
    return itemgetter(slice(index, index + 1))


def _hitting_sets(sets: list[int], size: int, allowed: int, chosen: int, rich: int, late: list[int]) -> Iterator[int]:
    """Yield `chosen` with up to `size` more allowed bits, at most one of them `rich`, that meet `sets` and `late`.

    The caller appends to `late` to reject a result. Branching on the smallest set keeps the search narrow.
    """
    known = len(late)
    sets = sets + [bits for bits in late if not bits & chosen]
    if not sets:
        yield chosen
        if not (sets := late[known:]):
            return
        known = len(late)
    for bit in _bits(min(sets, key=int.bit_count) & allowed if size else 0):
        spend(Cost.BRANCH)
        allowed &= ~bit
        rest = allowed & ~rich if bit & rich else allowed
        if size > 2:
            yield from _hitting_sets([s for s in sets if not s & bit], size - 1, rest, chosen | bit, rich, late)
            continue
        # Two bits or fewer are left: intersect the remaining sets instead of branching.
        sets += [bits for bits in late[known:] if not bits & chosen]
        known = len(late)
        last, is_met = rest * (size - 1), True
        for bits in sets:
            if not bits & bit:
                last, is_met = last & bits, False
                if not last:
                    break
        additions = [0] if is_met else []
        additions += _bits(last)
        for other in additions:
            if all(bits & (chosen | bit | other) for bits in late[known:]):
                yield chosen | bit | other


def _bits(mask: int) -> Iterator[int]:
    while mask:
        yield (lowest := mask & -mask)
        mask ^= lowest
