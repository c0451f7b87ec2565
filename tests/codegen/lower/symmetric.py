"""Test harness for the `canon` kernel, with an independent implementation of state permutation."""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from quorate.checker.codegen.dialect.interpret import interpret
from quorate.checker.codegen.dialect.intrinsics import Words, wrap
from quorate.checker.codegen.layout import Packing, StateLayout
from quorate.checker.codegen.lower.kernel.context import Context
from quorate.checker.codegen.lower.symmetry import symmetry_kernels
from quorate.checker.core import symmetry_of
from quorate.checker.semantics import Envelope, State, System
from quorate.checker.semantics.domains import NamedDomain, Renaming
from quorate.models.language import Protocol, Ref

from ...programs import compile_once


class Canon:
    """Reference and generated canonicalisation for one model."""

    def __init__(self, protocol: Protocol, slots: int = 16) -> None:
        program = compile_once(protocol)
        self.system = System(protocol)
        self.layout = StateLayout(self.system, program, slots)
        self.packing = Packing(self.layout)
        self.symmetry = symmetry_of(self.system, program.asymmetric)
        context = Context(program, self.system, self.layout)
        lines = symmetry_kernels(context, self.symmetry)
        self.text = "\n".join([self.packing.text(), *lines, ""])
        self.tables: Mapping[str, tuple[int, ...]] = context.tables
        self.memory = context.memory
        self.kernels = interpret(self.text, {}, self.tables)

    def encoded(self, state: State) -> list[int]:
        return list(map(wrap, self.packing.encode(state)))

    def expected(self, state: State) -> list[int]:
        """Return the reference engine's representative as words."""
        return self.encoded(self.symmetry.canonical(state))

    def found(self, state: State) -> list[int]:
        """Return the kernel's representative as words."""
        words = Words(self.encoded(state))
        assert self.kernels["canon"](words, Words([-7] * self.memory)) == 0
        return words.cells

    def renamings(self) -> Iterator[Renaming]:
        """Yield every combination of orbit permutations."""
        orbits = [orbit.members for orbit in self.symmetry.orbits]
        for chosen in itertools.product(*map(itertools.permutations, orbits)):
            yield {
                old: new for one, other in zip(orbits, chosen, strict=True) for old, new in zip(one, other, strict=True)
            }

    def some_renaming(self, rng: random.Random) -> Renaming:
        """Return a random permutation."""
        orbits = [orbit.members for orbit in self.symmetry.orbits]
        return {old: new for one in orbits for old, new in zip(one, rng.sample(one, len(one)), strict=True)}

    def image(self, state: State, renaming: Renaming) -> State:
        """Apply a permutation to a state."""
        shape, refs = self.system.shape, self.system.refs
        processes: list[Any] = [None] * len(refs)

        def ref(one: Ref[Any]) -> Ref[Any]:
            new: Ref[Any] = renaming.get(one, one)
            return new

        for old, fields in zip(refs, state.processes, strict=True):
            processes[self.system.number(ref(old))] = _renamed(shape.shapes[old.cluster].fields, fields, renaming)

        def envelope(one: Envelope) -> Envelope:
            message = shape.resolver.record(type(one.message)).rename(one.message, renaming)
            return Envelope(ref(one.source), ref(one.target), message)

        fault_semantics = zip(self.system.fault_semantics, state.faults, strict=True)
        return State(
            _renamed(shape.fields, state.shared, renaming),
            tuple(processes),
            self.system.network_semantics.renamed(state.network, envelope),
            tuple(semantics.renamed(kept, ref) for semantics, kept in fault_semantics),
            frozenset(map(envelope, state.sent)),
        )


def _renamed(fields: Sequence[NamedDomain], values: tuple[Any, ...], renaming: Renaming) -> tuple[Any, ...]:
    return tuple(field.domain.rename(value, renaming) for field, value in zip(fields, values, strict=True))


def assert_canonical(canon: Canon, states: list[State], rng: random.Random) -> None:
    """Assert that both engines give a state and a random image of it the same representative."""
    for state in states:
        image = canon.image(state, canon.some_renaming(rng))
        assert canon.found(state) == canon.expected(state) == canon.found(image) == canon.expected(image)


def assert_one_form(canon: Canon, state: State) -> None:
    """Assert that all images of a state share one representative, which is among them."""
    images = [canon.encoded(canon.image(state, renaming)) for renaming in canon.renamings()]
    found = canon.found(state)
    assert found in images
    assert {tuple(canon.found(canon.packing.decode(image))) for image in images} == {tuple(found)}


def assert_representatives_match(canon: Canon, states: list[State]) -> None:
    """Assert that the kernel agrees with the reference engine, or that a model without symmetry has no kernel."""
    if canon.symmetry.orbits:
        assert_canonical(canon, states[::2], random.Random(1))
        for state in states[::30]:
            assert_one_form(canon, state)
    else:
        assert "canon" not in canon.text
