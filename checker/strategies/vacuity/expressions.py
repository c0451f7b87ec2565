"""Write derived witnesses as an expression for `--never`, so that the compiled searches can look for them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from itertools import count
from types import FunctionType
from typing import Any

from ....models.language import Map
from ....models.language.literals import StringLiteral
from ....models.language.never import NeverInvariant
from ...semantics import System
from ...semantics import domains as d
from .derivation import DerivedWitness, cases_of


@dataclass(frozen=True)
class NeverWitnessed(NeverInvariant):
    """An expression with `constants` of its own, since the model's files need not have names for its values."""

    constants: tuple[tuple[str, object], ...] = ()

    def define(self, names: Mapping[str, Any]) -> FunctionType:
        """Compile the method."""
        return super().define({**names, **dict(self.constants)})


def never_any(system: System, witnesses: Iterable[DerivedWitness]) -> NeverWitnessed:
    """Return the invariant that no state satisfies any of the witnesses."""
    writer = _Writer()
    expression = " or ".join(writer.witness(system, witness) for witness in witnesses)
    return NeverWitnessed(expression, tuple(writer.constants.items()))


class _Writer:
    def __init__(self) -> None:
        self.constants: dict[str, object] = {}
        self._variables = (f"item{number}" for number in count())

    def witness(self, system: System, witness: DerivedWitness) -> str:
        tests = {}
        for slot in witness.slots(system):
            owner = "self" if slot.process is None else "process"
            if witness.case is None:
                test = self._differs(f"{owner}.{witness.field}", slot.domain, slot.initial)
            else:
                test = self._contains(f"{owner}.{witness.field}", slot.domain, witness.case)
            if slot.process is None:
                return test
            cluster = system.refs[slot.process].cluster
            tests[cluster] = f"any({test} for process in self.{cluster})"
        return " or ".join(tests.values())

    def _constant(self, value: object) -> str:
        if isinstance(value, StringLiteral):
            return repr(str(value))
        if type(value) in (bool, int, str):
            return repr(value)
        name = f"derived_constant_{len(self.constants)}"
        self.constants[name] = value
        return name

    def _differs(self, source: str, domain: d.Domain, initial: object) -> str:
        if initial is None:
            return f"{source} is not None"
        if isinstance(domain, d.DictDomain) and isinstance(initial, Map) and not d.present_entries(initial):
            return f"len({source}) > 0"
        if isinstance(domain, d.SequenceDomain | d.SetDomain) and not initial:
            return f"len({source}) > 0"
        if isinstance(domain, d.SequenceDomain):
            return f"tuple({source}) != {self._constant(initial)}"
        if type(domain) is d.MapDomain and isinstance(initial, Map) and len(set(initial.values())) == 1:
            item = next(self._variables)
            test = self._differs(item, domain.item, next(iter(initial.values())))
            return f"any({test} for {item} in {source}.values())"
        return f"{source} != {self._constant(initial)}"

    def _contains(self, source: str, domain: d.Domain, case: Enum) -> str:
        item = next(self._variables)
        match domain:
            case d.EnumDomain() | d.OptionalDomain(item=d.EnumDomain()):
                return f"{source} == {self._constant(case)}"
            case d.OptionalDomain(item=inner):
                return f"({source} is not None and {self._contains(source, inner, case)})"
            case d.SequenceDomain(item=inner) | d.SetDomain(item=inner):
                return f"any({self._contains(item, inner, case)} for {item} in {source})"
            case d.DictDomain(item=d.OptionalDomain(item=d.TupleDomain(items=(inner,))), boxed=True):
                return f"any({self._contains(item, inner, case)} for {item} in {source}.values())"
            case d.DictDomain(item=d.OptionalDomain(item=inner)) | d.MapDomain(item=inner):
                return f"any({self._contains(item, inner, case)} for {item} in {source}.values())"
            case d.UnionDomain(items=classes):
                tests = [
                    f"(isinstance({source}, {self._constant(record.cls)}) and {self._contains(source, record, case)})"
                    for record in classes
                    if case in cases_of(record)
                ]
                return f"({' or '.join(tests)})"
            case d.RecordDomain(field_names=names):
                parts = [f"{source}.{name}" for name in names]
            case _:
                parts = [f"{source}[{position}]" for position in range(len(domain.parts))]
        pairs = zip(parts, domain.parts, strict=True)
        return f"({' or '.join(self._contains(part, own, case) for part, own in pairs if case in cases_of(own))})"
