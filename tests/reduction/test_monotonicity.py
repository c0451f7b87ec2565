"""Monotonicity analysis, checked by evaluating random predicates over growing sets of senders."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import Any

from quorate.checker.reduction.monotonicity import Monotonicity, MonotonicityScope, network_readers
from quorate.checker.semantics import State, System
from quorate.models.language import Process

from ..ir.random_expressions import draw
from ..programs import compile_once
from ..support.expression_models import HEAD, REFS, drawn_fields, load

QUESTIONS = 80
STATES = 30
TAIL = """

@message
class Hello:
    pass


class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network: Network = MessageSet()

    def heard(self) -> frozenset[Ref[Node]]:
        return frozenset(m.sender for m in self.under_way(Hello))
"""


def questions(chooser: Random) -> Iterator[str]:
    """Yield random predicates over `heard`, a set of processes."""
    while True:
        text = draw(chooser, "bool", 3).replace("self.known", "heard")
        if "heard" in text:
            yield text


def source(texts: list[str]) -> str:
    asked = [
        f"\n    def question_{i}(self, heard: frozenset[Ref[Node]]) -> bool:\n        return {text}\n"
        for i, text in enumerate(texts)
    ]
    judged = [
        f"\n    @invariant\n    def all_{i}(self) -> bool:\n"
        f"        return all(node.question_{i}(self.heard()) for node in self.nodes)\n"
        for i in range(len(texts))
    ]
    return "".join([HEAD, *asked, TAIL, *judged])


def answers(process: Process, question: str) -> Iterator[bool]:
    """Evaluate a predicate on growing sets, skipping those on which it raises."""
    for count in range(len(REFS) + 1):
        try:
            yield getattr(process, question)(frozenset(REFS[:count]))
        except IndexError, KeyError, ValueError, ZeroDivisionError:
            continue


def test_predicates_have_the_predicted_monotonicity(tmp_path: Path) -> None:
    chooser = Random(1)
    texts = [text for _, text in zip(range(QUESTIONS), questions(chooser), strict=False)]
    protocol = load(tmp_path, source(texts)).Drawn()
    program, system = compile_once(protocol), System(protocol)
    scope = MonotonicityScope(program, network_readers(program))
    trends = {i: scope.result(f"Drawn.all_{i}") for i in range(QUESTIONS)}
    view = system.new_view()
    followed = set()
    for _ in range(STATES):
        own: Any = drawn_fields(chooser)
        view.load(State((), (own, own, own), system.network_semantics.empty(), (), frozenset()))
        for i in (i for i, trend in trends.items() if trend is not Monotonicity.ANY):
            found = list(answers(view.processes[0], f"question_{i}"))
            assert found == sorted(found, reverse=trends[i] is Monotonicity.DOWN), texts[i]
            followed |= {trends[i]} if len(set(found)) > 1 else set()
    assert followed == {Monotonicity.UP, Monotonicity.DOWN}
