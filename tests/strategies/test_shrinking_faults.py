"""Shrinking of counterexamples with faulty processes, heard messages and interrupted steps."""

from quorate.checker import shrink
from quorate.checker.core import Violation
from quorate.checker.semantics import Interruption
from quorate.models.language import Ref

from ..traces.faulty_toys import A, B, C, Echoes, Offer, Votes, equivocation, run


def weakened(trace):
    """Shrink a trace that claims to be shortest, which needs no search."""
    violation = Violation(trace.violated, trace.kind, trace, shortest=True)
    return shrink(violation, lowest=trace.system.protocol.parameters).trace


def test_a_process_that_need_not_be_faulty_becomes_correct():
    trace = equivocation(Echoes(nodes=4, f=2), faulty=(A, Ref("nodes", 3)))
    assert weakened(trace).faulty == ("nodes[0]",)


def test_only_a_necessary_interruption_remains():
    protocol = Votes(crashes=2)
    steps = [{"name": "ask", "process": B}, {"name": "on_ask", "crash": Interruption(1, 0, ())}, {"name": "on_grant"}]
    steps += [{"name": "ask", "process": C}, {"name": "on_ask", "crash": Interruption(1, 0, ())}, {"name": "on_grant"}]
    trace = weakened(run(protocol, *steps, violated="one_winner"))
    assert [number for number, each in enumerate(trace.moments) if each.step.crash] == [2]


def test_the_steps_that_send_a_witness_remain():
    idle = {"name": "offer", "process": B, "arguments": (1,)}
    offers = [{"process": node, "arguments": (Offer(value),), "source": A} for node, value in ((B, 0), (C, 1))]
    decisions = [{"name": "decide", "process": node, "arguments": (value,)} for node, value in ((B, 0), (C, 1))]
    trace = run(Echoes(), idle, *offers, *decisions, faulty=[A], violated="agreement")
    assert [each.step for each in shrink(trace).trace.moments] == [each.step for each in equivocation().moments]
