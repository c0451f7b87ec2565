"""Reduce a counterexample to induction to the fields that matter, and find what is unreachable about it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import reduce
from itertools import combinations
from operator import and_
from random import Random

from ....models.semantics import Envelope, State, Step, System
from ....models.semantics.timers.timing import HIDDEN
from ....traces import Trace
from ....traces.display.encoded_values import format_encoded, format_envelope
from ....traces.stored.states import encode_envelope
from ....traces.stored.values import encode
from ... import ir
from ...core.results.proof import InductionGap
from ...frontend import compile_model
from ...inference.samples import Sampler
from ...ir.callgraph import fields_read, walk_reachable

SAMPLE_STEPS = 5000

MAX_FACTS = 3
"""The most facts that are named as never occurring together."""

MAX_CANDIDATES = 60

Fact = tuple[str, str, object]
"""A process, a field and its value. The protocol's own fields have no process, and a message has no field."""


def explain_gap(trace: Trace) -> InductionGap:
    """Describe the state before the last step of a trace that starts in an assumed state."""
    system = trace.system
    step = trace.moments[-1].step
    state = trace.moments[max(trace.length - 1, 0)].state
    assert state is not None
    relevant = list(_relevant_facts(system, state, step, trace.violated))
    samples = [set(_facts(system, sample)) for sample in Sampler(system.protocol, Random(0)).states(SAMPLE_STEPS)]
    where = {fact: {i for i, sample in enumerate(samples) if fact in sample} for fact in relevant[:MAX_CANDIDATES]}
    groups = (some for size in range(1, MAX_FACTS + 1) for some in combinations(where, size))
    unreached = next((some for some in groups if not reduce(and_, map(where.__getitem__, some))), ())
    fields: dict[str, list[str]] = {}
    for owner, name, value in relevant:
        if owner == "ever sent" and ("in flight", name, value) in relevant:
            continue
        fields.setdefault(owner, []).append(_describe(system, (owner, name, value), with_owner=False))
    return InductionGap(fields, tuple(_describe(system, fact, with_owner=True) for fact in unreached), len(samples))


def _facts(system: System, state: State) -> Iterator[Fact]:
    for field, value in zip(system.shape.fields, state.shared, strict=True):
        yield "", field.name, value
    for ref, values in zip(system.refs, state.processes, strict=True):
        for field, value in zip(system.shape.shapes[ref.cluster].fields, values, strict=True):
            yield repr(ref), field.name, value
    for where, envelopes in (("in flight", system.under_way(state)), ("ever sent", state.sent)):
        for envelope in sorted(envelopes, key=system.key):
            yield where, "", envelope


def _relevant_facts(system: System, state: State, step: Step, violated: str) -> Iterator[Fact]:
    """Yield what the property reads of any process, and what the step reads of its own."""
    program = compile_model(system.protocol)
    claims = [program.functions[declared.function] for declared in program.properties if declared.name == violated]
    methods = [program.functions[name] for name in program.steps if name.rpartition(".")[2] == step.name]
    everywhere = fields_read(program, *claims)
    own = fields_read(program, *methods)
    nodes = walk_reachable(program, *claims, *methods)
    reads_messages = any(isinstance(node, ir.Sent | ir.UnderWay | ir.Heard | ir.HeardWhere) for node in nodes)
    for owner, name, value in _facts(system, state):
        if not name:
            matters = reads_messages or (owner, value) == ("in flight", step.envelope)
        else:
            matters = name in everywhere or (name in own and (step.process is None or owner == repr(step.process)))
        if matters and not name.startswith(HIDDEN):
            yield owner, name, value


def _describe(system: System, fact: Fact, *, with_owner: bool) -> str:
    """Format a fact with the values as traces show them."""
    owner, name, value = fact
    if isinstance(value, Envelope):
        text = format_envelope(encode_envelope(system, value))
        return f"{text} {owner}" if with_owner else text
    shapes = {repr(ref): system.shape.shapes[ref.cluster] for ref in system.refs}
    fields = shapes[owner].fields if owner else system.shape.fields
    domain = next(field.domain for field in fields if field.name == name)
    text = f"{name}={format_encoded(encode(domain, value))}"
    return f"{owner}.{text}" if with_owner and owner else text
