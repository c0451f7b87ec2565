"""Confine a model that has room beyond some parameters to the states within its declared types.

The search still takes each step from those states, and checks the state after it. So if the room prunes nothing, it
suffices for every step that the declared types prune, even though a counter could go on to exceed any room.

The constraint does not look at messages. It then admits too many states, which can only ask for more room.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from itertools import count

from ....models.language import Protocol, constraint
from ....models.language.arithmetic import names_in
from ....models.language.protocol import Extension, as_instance_of, with_extension
from ... import ir
from ..vacuity.expressions import NeverWitnessed

CONSTRAINT = "within the types"
"""The name of the constraint. The spaces prevent a clash with a method name."""


@dataclass(frozen=True)
class _Confinement(Extension):
    """The constraint that no field is `outside` its declared type."""

    outside: NeverWitnessed

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        function = self.outside.define({})
        function.__name__ = function.__qualname__ = CONSTRAINT
        return {CONSTRAINT: constraint(function)}


def within_types(roomy: Protocol, program: ir.Program, names: Collection[str]) -> Protocol:
    """Return a variant with room, constrained to the bounds that name these parameters in the original `program`."""
    writer = _Writer(program, names)
    tests = [writer.write(f"self.{field.name}", field.type) for field in program.shared]
    for cluster in program.clusters:
        process = next(process for process in program.processes if process.type == cluster.process)
        test = _join(writer.write(f"process.{field.name}", field.type) for field in process.fields)
        if test:
            tests.append(f"any({test} for process in self.{cluster.name})")
    outside = NeverWitnessed(_join(tests) or "False", tuple(writer.classes.items()))
    return as_instance_of(with_extension(type(roomy), _Confinement(outside)), roomy)


class _Writer:
    """A writer of the test that a value exceeds one of some parameters. The test is empty if none bounds its type."""

    def __init__(self, program: ir.Program, names: Collection[str]) -> None:
        self._clusters = {cluster.name for cluster in program.clusters}
        self._names = frozenset(names)
        self._variables = (f"item{number}" for number in count())
        self.classes: dict[str, object] = {}

    def write(self, source: str, type_: ir.Type) -> str:
        """Return the test for the value of an expression."""
        match type_:
            case ir.Int(lo=lo, hi=hi):
                return _join([self._compare(source, "<", lo), self._compare(source, ">", hi)])
            case ir.OptionalT(item=item):
                return _guard(f"{source} is not None", self.write(source, item))
            case ir.TupleT(items=items):
                return _join(self.write(f"{source}[{position}]", item) for position, item in enumerate(items))
            case ir.RecordT(names=fields, items=items):
                return _join(self.write(f"{source}.{field}", item) for field, item in zip(fields, items, strict=True))
            case ir.UnionT(items=records):
                return _join(self._write_variant(source, record) for record in records)
            case ir.SeqT(item=item, most=most):
                return _join([self._compare(f"len({source})", ">", most), self._write_any(source, item)])
            case ir.SetT(item=item):
                return self._write_any(source, item)
            case ir.DictT(key=key):
                return _join([self._write_any(source, key), self._write_any(f"{source}.values()", type_.item)])
            case ir.MapT(value=value):
                return self._write_any(f"{source}.values()", value)
        return ""

    def _write_variant(self, source: str, record: ir.RecordT) -> str:
        name = f"variant{len(self.classes)}"
        self.classes[name] = record.cls
        return _guard(f"isinstance({source}, {name})", self.write(source, record))

    def _write_any(self, source: str, item_type: ir.Type) -> str:
        item = next(self._variables)
        test = self.write(item, item_type)
        return f"any({test} for {item} in {source})" if test else ""

    def _compare(self, source: str, operator: str, bound: ir.Bound) -> str:
        if not isinstance(bound, str) or self._names.isdisjoint(names_in(bound)):
            return ""
        spelled = {name: f"self.{name}" for name in names_in(bound)}
        spelled |= {name: f"len(self.{name})" for name in self._clusters}
        value = re.sub(r"\w+", lambda word: spelled.get(word[0], word[0]), bound)
        return f"{source} {operator} ({value.strip()})"


def _join(tests: Iterable[str]) -> str:
    return " or ".join(test for test in tests if test)


def _guard(condition: str, test: str) -> str:
    return f"({condition} and ({test}))" if test else ""
