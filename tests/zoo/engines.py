"""Run a zoo model on every engine, and summarise the result on which they agree."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random
from typing import Any

from quorate.checker import Answer, ModelFailed, bmc, prove
from quorate.checker import check as check_by
from quorate.checker.core import symmetry_of
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import State, System
from quorate.models.language import ModelError, Protocol, WeakFairness, eventually

from ..codegen.lower.harness import check_lowering
from ..symbolic.successors import EnginePair
from .agreement import check, check_interned, check_sharded, comparable_fields, summarise_check

BMC_DEPTH = 6
"""The depth of bounded model checking when no violation is expected."""

OVERFLOWING = {("Board", True), ("Questions", False), ("Questions", True)}
"""The models, each with a value of `go_on`, whose search reaches a value that the first layout cannot hold."""


def check_all_engines(protocol: Protocol) -> str:
    """Check a model on all engines and summarise its counts, pruned steps, violations and inductive properties.

    If the symbolic engine has no result, the summary gives the reason.
    """
    program = compile_model(protocol)
    names = [p.name for p in program.properties]
    options: dict[str, Any] = {"deadlock": True, "go_on": True, "properties": names}
    for go_on in (False, True):
        reduced = {**options, "go_on": go_on, "symmetry": True}
        expected = summarise_check(protocol, engine="reference", **reduced)
        check_sharded(protocol, expected, overflows=(type(protocol).__name__, go_on) in OVERFLOWING, **reduced)
    try:
        result = check(protocol, **options)
    except ModelFailed as failed:
        check_interned(protocol, summarise_check(protocol, engine="reference", **options), **options)
        _check_successors_on_walks(EnginePair(protocol))
        return ", ".join([f"fails after {failed.trace.length}: {failed.what}", *_check_bmc_failure(protocol, failed)])
    check_interned(protocol, comparable_fields(result), **options)
    lengths = {v.name: v.length for v in result.violations}
    states = f"{result.distinct_states} states"
    if symmetry_of(System(protocol), program.asymmetric).names:
        merged = check(protocol, symmetry=True, **options)
        check_interned(protocol, comparable_fields(merged), symmetry=True, **options)
        assert {v.name: v.length for v in merged.violations} == lengths
        states += f" ({merged.distinct_states} by symmetry)"
    some = list(check_lowering(protocol, most=30).reached(200))
    return ", ".join(
        [
            states,
            f"{result.generated_states} steps",
            *(f"{name} cuts {count}" for name, count in result.cut.items()),
            *(f"{name} after {length}" for name, length in lengths.items()),
            *_check_symbolic(
                protocol, Random(1).sample(some, min(16, len(some))), names, min(result.depth + 2, BMC_DEPTH), lengths
            ),
        ]
    )


def _check_successors_on_walks(pair: EnginePair) -> None:
    """Compare the symbolic successors of states that lie deeper than the first ones of a search."""
    rng = Random(1)
    pair.agree(list(dict.fromkeys(state for _ in range(3) for state in pair.sample(rng, 20, 6))))


def _check_bmc_failure(protocol: Protocol, failed: ModelFailed) -> Iterator[str]:
    """Assert that BMC finds the same model error at the same depth, or yield the reason that it does not."""
    assert not failed.trace.length or not bmc(protocol, failed.trace.length - 1).violations
    try:
        result = bmc(protocol, failed.trace.length)
    except ModelFailed as found:
        again = found
    else:
        yield f"no symbolic result: {result.reason.partition(':')[0]}"
        return
    assert (again.what, again.trace.length) == (failed.what, failed.trace.length)


def _check_symbolic(
    protocol: Protocol, states: list[State], names: list[str], depth: int, lengths: dict[str, int]
) -> Iterator[str]:
    """Assert that the symbolic engine agrees on successors and violations, and proves no false property."""
    try:
        pair = EnginePair(protocol)
        pair.agree(states)
        _check_successors_on_walks(pair)
        _check_bmc(protocol, names, depth, lengths)
        false = [name for name in names if name in lengths]
        assert not false or prove(protocol, false, (), jobs=1).answer is Answer.NOT_INDUCTIVE
        for name in names:
            if name not in lengths and prove(protocol, [name], (), jobs=1).answer is Answer.PROVED:
                yield f"{name} by induction"
    except ModelError as refused:
        yield f"no symbolic result: {refused.what}"


def _check_bmc(protocol: Protocol, names: list[str], depth: int, lengths: dict[str, int]) -> None:
    """Assert that BMC finds exactly the expected violations, shortest first."""
    while names:
        expected = min((lengths[name] for name in (*names, "assertion") if name in lengths), default=None)
        found = bmc(protocol, depth if expected is None else expected, properties=names).violation
        assert (found and found.length) == expected
        if expected is None or expected == lengths.get("assertion"):
            return
        names = [name for name in names if lengths.get(name) != expected]


class Endless(Protocol):
    @eventually
    def never_ends(self) -> bool:
        return False


def check_temporal_graph(base: type[Protocol]) -> None:
    """Assert that both engines build the same graph for a temporal property, with the states of the safety search."""
    fairness = tuple(map(WeakFairness, System(base()).step_names()))
    protocol = type(base.__name__, (base, Endless), {"fairness": fairness, "__module__": base.__module__})()
    native, reference = (_summarise_graph(protocol, engine, ["never_ends"]) for engine in ("auto", "reference"))
    assert native == reference
    assert native[0] == _summarise_graph(protocol, "reference", [])[0]


def _summarise_graph(protocol, engine, properties):
    try:
        result = check_by(
            protocol, engine=engine, properties=properties, go_on=True, deadlock=not properties, exactly=True
        )
    except ModelFailed as failed:
        return failed.code, None
    counts = result.distinct_states, result.generated_states, result.depth, result.cut, result.actions
    return counts, (result.properties, [each.trace.moments for each in result.violations])
