"""Reduce a counterexample to induction to the facts that it rests on, and find what is unreachable about it.

The report says that the property is false if the state can occur. So the facts must be enough for the step to break it,
whatever the rest of the state is. A needless fact only costs a line, so every doubt means that a fact is shown.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import reduce
from itertools import combinations
from operator import and_
from random import Random

from ....models.language import Bag, Fifo, RestoredDisk
from ....traces import Trace
from ....traces.replaying.violations import ExpectedViolation
from ... import ir
from ...core.results.proof import BlindSpot, InductionGap
from ...frontend import compile_model
from ...inference.samples import Sampler
from ...ir.callgraph import fields_read, fields_written, messages_read, walk_reachable
from ...semantics import Outcome, PropertyFailed, State, Step, StepFailed, System
from ...semantics.steps import Cut, Kind
from .state_facts import (
    DUPLICATE_BUDGET,
    IN_FLIGHT,
    Fact,
    Part,
    describe_alone,
    describe_by_owner,
    list_envelopes,
    list_facts,
)

SAMPLE_STEPS = 5000

MAX_FACTS = 3
"""The most facts that are named as never occurring together."""

MAX_CANDIDATES = 60

BLIND_SPOTS: dict[Part, BlindSpot] = {Part.COPIES: "copies", Part.QUEUE: "order", Part.BUDGET: "budget"}
"""The parts of a state that a lemma over fields and sets of messages cannot read."""

Samples = Mapping[State, frozenset[Fact]]
"""Reachable states, each with its facts."""


def explain_gap(trace: Trace) -> InductionGap:
    """Describe the state before the last step of a trace that starts in an assumed state."""
    system = trace.system
    step = trace.moments[-1].step
    state = trace.moments[max(trace.length - 1, 0)].state
    assert state is not None
    reached = Sampler(system.protocol, Random(0)).states(SAMPLE_STEPS)
    samples = {sample: frozenset(list_facts(system, sample)) for sample in reached}
    reads = _find_reads(trace)
    facts = list(dict.fromkeys(list_facts(system, state)))
    relevant = [fact for fact in facts if reads.depends_on(fact, step)]
    listed = reads.listed_whole(facts)
    alike = {sample: its_facts for sample, its_facts in samples.items() if reads.listed_whole(its_facts) == listed}
    if not all(_fails_from(trace, sample) for sample in _having(alike, relevant)):  # the analysis has missed something
        relevant = facts
    blind = _find_needed_copies(trace, relevant, samples) or _find_unreadable_difference(relevant, alike)
    unreached = _find_unreached([fact for fact in relevant if fact.part not in BLIND_SPOTS], samples)
    if not unreached and blind is None:  # what the report leaves unsaid may be the difference
        parts = [Part.STATUS] if reads.messages is None else [Part.STATUS, Part.ABSENT]
        unreached = _find_unreached([*relevant, *(fact for fact in facts if fact.part in parts)], samples)
        relevant += [fact for fact in unreached if fact not in relevant]
    if blind is not None and not unreached:
        unreached = _find_unreached(sorted(relevant, key=lambda fact: fact != blind), samples)
    ordered = _most_important_first(system, state, step, relevant, unreached, reads)
    return InductionGap(
        fields=describe_by_owner(system, ordered),
        unreached=tuple(describe_alone(system, fact) for fact in unreached),
        sampled=len(samples),
        blind_spot=None if blind is None else BLIND_SPOTS[blind.part],
    )


@dataclass(frozen=True)
class _Reads:
    """The parts of a state that decide whether a step breaks a property."""

    everywhere: frozenset[str]
    """The fields that matter in any process."""
    own: frozenset[str]
    """The fields that matter in the process that takes the step, and in the protocol."""
    messages: frozenset[type] | None
    """The classes that `sent` and `under_way` are asked for, or None if only a received message matters."""
    statuses: bool
    """Whether any code asks if a process is down or faulty."""

    def depends_on(self, fact: Fact, step: Step) -> bool:
        """Return whether a fact may matter."""
        match fact.part:
            case Part.FIELD | Part.TIMER | Part.SAME_TIMER | Part.MARGIN:
                is_own = step.process is None or fact.owner in ("", repr(step.process)) or fact.part is Part.MARGIN
                return fact.name in self.everywhere or (is_own and fact.name in self.own)
            case Part.MESSAGE | Part.COPIES | Part.QUEUE:
                return self.messages is not None or (fact.owner == IN_FLIGHT and step.envelope in list_envelopes(fact))
            case Part.ABSENT:
                return fact.value in (self.messages or ())
            case Part.STATUS:
                return bool(fact.value) or self.statuses
            case Part.PARTITION:
                return True
            case Part.BUDGET:
                return fact.name in _budgets_spent(step)

    def listed_whole(self, facts: Iterable[Fact]) -> set[Fact]:
        """Return the faults, and the messages if they are read. By listing these, a report says there are no others."""
        parts = [Part.STATUS, Part.PARTITION] if self.messages is None else [Part.STATUS, Part.PARTITION, Part.MESSAGE]
        return {fact for fact in facts if fact.part in parts}


def _budgets_spent(step: Step) -> Iterator[str]:
    if step.kind is Kind.DUPLICATE:
        yield DUPLICATE_BUDGET
    if step.kind is Kind.BACKUP:
        yield RestoredDisk.title
    if step.kind in (Kind.CRASH, Kind.PARTITION) and step.name != RestoredDisk.title:
        yield step.name
    if step.crash is not None:
        yield Kind.CRASH.value


def _find_reads(trace: Trace) -> _Reads:
    """Collect what the step and the property read, and the code that runs beside them."""
    step = trace.moments[-1].step
    program = compile_model(trace.system.protocol)
    methods = [program.functions[name] for name in _step_functions(program, step)]
    names = [declared.function for declared in program.properties if declared.name == trace.violated]
    if trace.length:  # an assumption or a fault's condition can rule the step out
        names += [assumption.function for assumption in program.assumptions]
        names += [condition.function for condition in program.fault_conditions if step.is_crash]
    observers = [program.functions[name] for name in names]
    fails = trace.kind in ("assertion", "error")
    histories = [program.functions[name] for name in program.histories if trace.length]
    # A history method may compute what the property reads, perhaps from the result of another.
    while needed := [h for h in histories if fails or fields_written(program, h) & fields_read(program, *observers)]:
        observers += needed
        histories = [history for history in histories if history not in needed]
    own = fields_read(program, *methods)
    if fails:  # a value can leave its type through a write, such as `append`
        own |= fields_written(program, *methods)
    if step.name == RestoredDisk.title and step.process is not None:  # its backup is in fields that no code reads
        own |= {field.name for field in trace.system.shape.shapes[step.process.cluster].fields}
    code = [*observers, *methods]
    nodes = list(walk_reachable(program, *code))
    messages = None
    if any(isinstance(node, ir.Sent | ir.UnderWay | ir.Heard | ir.HeardWhere) for node in nodes):
        messages = frozenset(cls for function in code for cls in messages_read(program, function, ir.Sent, ir.UnderWay))
    elif step.envelope is not None and isinstance(program.network, Fifo):  # nothing may be ahead of it in its queue
        messages = frozenset()
    statuses = any(isinstance(node, ir.IsDown | ir.IsFaulty) for node in nodes)
    return _Reads(fields_read(program, *observers), own, messages, statuses)


def _step_functions(program: ir.Program, step: Step) -> Iterator[str]:
    """Yield the functions that a step may run. A crash also runs the restart method."""
    processes = [
        cluster.process for cluster in program.clusters if step.process and cluster.name == step.process.cluster
    ]
    classes = [process for process in program.processes if process.type in processes]
    candidates = [name for process in classes for name in process.steps] if classes else program.actions
    yield from (name for name in candidates if name.rpartition(".")[2] == step.name)
    if step.is_crash:
        yield from (name for process in classes for name in (process.restart, process.epilogue) if name)


def _having(samples: Samples, facts: Iterable[Fact]) -> list[State]:
    wanted = frozenset(facts)
    return [sample for sample, its_facts in samples.items() if wanted <= its_facts]


def _fails_from(trace: Trace, state: State) -> bool:
    """Return whether the last step of a trace also has its violation from another state."""
    step = trace.moments[-1].step
    expected = ExpectedViolation(trace.system, trace.kind, trace.violated)
    with suppress(PropertyFailed):
        if not trace.length:
            return expected.occurs(None, step, state)
        for tried in trace.system.results_of(state, step):
            if isinstance(tried, Cut):  # only a bound is in the way
                return True
            if isinstance(tried, StepFailed) and expected.matches_failure(tried):
                return True
            if isinstance(tried, Outcome) and expected.occurs(state, step, tried.state):
                return True
    return False


def _find_needed_copies(trace: Trace, relevant: Sequence[Fact], samples: Samples) -> Fact | None:
    """Return a fact about copies that no sample has of their class, if the step does no harm without copies.

    A lemma may exclude this very state for another reason, but the solver would then add a copy to a reachable one.
    """
    if not needs_copies(trace):
        return None
    usual = {None, *(_repeated_class(fact) for facts in samples.values() for fact in facts)}
    return next((fact for fact in relevant if _repeated_class(fact) not in usual), None)


def _find_unreadable_difference(relevant: Sequence[Fact], samples: Samples) -> Fact | None:
    """Return a fact that sets the state apart from the samples, if none that a lemma can read does."""
    readable = [fact for fact in relevant if fact.part not in BLIND_SPOTS]
    unreadable = [fact for fact in relevant if fact.part in BLIND_SPOTS]
    if not _having(samples, readable):
        return None
    for count, fact in enumerate(unreadable, 1):
        if not _having(samples, [*readable, *unreadable[:count]]):
            return fact
    return None


def _repeated_class(fact: Fact) -> type | None:
    """Return the class of a message that is in flight more than once according to a fact."""
    if fact.part is Part.COPIES:
        return type(fact.value[0].message)
    if fact.part is Part.QUEUE:
        return next((type(envelope.message) for envelope in fact.value if fact.value.count(envelope) > 1), None)
    return None


def needs_copies(trace: Trace) -> bool:
    """Return whether the last step of a counterexample to induction is harmless with one copy of each message."""
    if not trace.from_anywhere or not trace.length:
        return False
    state = trace.moments[-2].state
    assert state is not None
    network = type(trace.system.protocol).network
    if isinstance(network, Fifo):
        single = tuple(tuple(dict.fromkeys(queue)) for queue in state.network)
    elif isinstance(network, Bag):
        budget, envelopes = state.network
        single = budget, tuple(dict.fromkeys(envelopes))
    else:
        return False
    return single != state.network and not _fails_from(trace, state.with_network(single))


def _find_unreached(facts: Sequence[Fact], samples: Samples) -> tuple[Fact, ...]:
    """Return a few of the facts that no sample has together, if there are any."""
    where = {
        fact: {number for number, its_facts in enumerate(samples.values()) if fact in its_facts}
        for fact in facts[:MAX_CANDIDATES]
    }
    groups = (some for size in range(1, MAX_FACTS + 1) for some in combinations(where, size))
    return next((some for some in groups if not reduce(and_, map(where.__getitem__, some))), ())


def _most_important_first(
    system: System, state: State, step: Step, facts: Sequence[Fact], unreached: Sequence[Fact], reads: _Reads
) -> list[Fact]:
    """Sort the messages: the received one, the unreached ones, those that are heard, and those that are read."""
    named = {envelope for fact in unreached for envelope in list_envelopes(fact)}
    heard = system.heard_by(state, step)

    def rank(fact: Fact) -> tuple[bool, ...]:
        if fact.part is not Part.MESSAGE:
            return ()
        envelope = fact.value
        is_read = type(envelope.message) in (reads.messages or ())
        return envelope != step.envelope, envelope not in named, envelope not in heard, not is_read

    return sorted(facts, key=rank)
