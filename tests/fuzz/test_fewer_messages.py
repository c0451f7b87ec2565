"""A guard with `heard` fails if it would fail in CPython with some of the messages that have been sent."""

from itertools import chain, combinations, product
from random import Random

import pytest

from quorate.checker import check
from quorate.checker.core import ModelFailed
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Envelope, Kind, Step, StepFailed, System

from ..codegen.lower.harness import load

SOURCE = """
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
@message
class Note:
    bit: Annotated[int, Range(0, 1)]
class Node(Process):
    back: Annotated[int, Range(-2, 0)] = durable(-2)
    log: Annotated[tuple[bool, ...], AtMost(1)] = durable((True,))
    done: bool = durable(False)
    @action
    def tell(self) -> None:
        self.broadcast(Note(0), to=Node)
        self.broadcast(Note(1), to=Node)
    @action
    def finish(self) -> None:
        require({guard})
        self.done = True
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = MessageSet()
    @invariant
    def anything(self) -> bool:
        return all(len(node.log) == 1 for node in self.nodes)
"""

LOOKUP = "(self.back < len(self.log) and self.log[self.back])"
TESTS = [f"len(heard(self, {what})) >= {least}" for what, least in product(("Note(0)", "Note(1)", "Note"), (1, 2))]
SHAPES = "{0} or {lookup}", "{0} or ({1} and {lookup})", "({0} and {lookup}) or {1}", "{0} and ({1} or {lookup})"


def fails_in_python(module, guard, envelopes):
    def heard(_, wanted):
        return {each.source for each in envelopes if wanted in (each.message, type(each.message))}

    node = module.Node.__new__(module.Node)
    vars(node).update(back=-2, log=(True,))
    try:
        eval(guard, {"heard": heard, "Note": module.Note, "self": node})
    except IndexError:
        return True
    return False


def subsets(items):
    return chain.from_iterable(combinations(items, size) for size in range(len(items) + 1))


@pytest.mark.parametrize("seed", range(12))
def test_a_step_fails_if_some_subset_of_its_messages_makes_it_fail(seed, tmp_path):
    guard = SHAPES[seed % len(SHAPES)].format(*Random(seed).sample(TESTS, 2), lookup=LOOKUP)
    module = load(tmp_path, SOURCE.format(guard=guard))
    compile_model(module.Model)
    system = System(module.Model())
    start, me = next(system.initial())[1].state, system.refs[0]
    for sent in subsets([Envelope(sender, me, module.Note(bit)) for sender in system.refs for bit in range(2)]):
        state = start._replace(network=system.network_semantics.send(start.network, sent))
        fails = any(isinstance(each, StepFailed) for each in system.results_of(state, Step(Kind.ACTION, "finish", me)))
        assert fails == any(fails_in_python(module, guard, some) for some in subsets(sent)), (guard, sent)


@pytest.mark.parametrize(
    ("guard", "engine"),
    [
        (f"any(heard(self, Note(bit)) and (bit == 0 or {LOOKUP}) for bit in range(2))", "native"),
        (f"heard(self, Note(0)) or (heard(self, Note(1)) and {LOOKUP})", "reference"),
    ],
)
def test_a_check_finds_a_failure_that_no_state_has_with_all_its_messages(guard, engine, tmp_path):
    """Both notes are sent in one step, so only a process that has received the second alone gets to the lookup."""
    for each in ("auto", "reference"):
        with pytest.raises(ModelFailed, match="IndexError"):
            check(load(tmp_path, SOURCE.format(guard=guard)).Model(), engine=each, exactly=True)
    result = check(
        load(tmp_path, SOURCE.format(guard=guard).replace("durable(-2)", "durable(-1)")).Model(), exactly=True
    )
    assert (result.verdict, result.engine) == ("holds", engine)
    assert any("fewer messages" in each for each in result.warnings) == (engine == "reference")
