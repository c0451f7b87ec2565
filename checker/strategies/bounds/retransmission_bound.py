"""A bound for a network that declares none, and that retransmissions could therefore fill forever."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from ....models.language import Bag, Fifo
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.protocol import as_instance_of
from ...core import FinishedRun, Options
from ...ir import UnderWay, walk
from ...semantics import Outcome, PropertyEvaluator, PropertyFailed, State, System
from ...semantics.retransmissions import declared_retransmissions, takes_retransmissions
from ..problem import CompiledProblem

SAMPLE_STATES = 2_000
"""The size of the searches that choose the bound."""

MAX_LIMIT = 16
"""The value above which the bound is not doubled, even if the state space is small."""


def can_flood(system: System) -> bool:
    """Return whether a protocol retransmits over a network that holds any number of equal messages."""
    model = type(system.protocol)
    match model.network:
        case Bag(copies=None, capacity=None) | Fifo(capacity=None):
            return takes_retransmissions(model) and any(map(system.takes, declared_retransmissions(model)))
    return False


def explore_with_limit(
    compiled: CompiledProblem, options: Options, explore: Callable[[CompiledProblem, Options], FinishedRun]
) -> FinishedRun:
    """Explore a flooding protocol on a limited network. A pass covers every behaviour without a retransmission."""
    # Dropping copies leaves far fewer states than a capacity, but could cause a false alarm if absence is observable.
    reads_absence = any(isinstance(node, UnderWay) for node in walk(*compiled.program.functions.values()))
    drops = not options.deadlock and not reads_absence
    limited, is_enough = limit_network(compiled, drops)
    run = explore(limited, options)
    if is_enough or run.ended or (run.findings and not options.known_assertion):
        return run
    plain = _with_system(compiled, _without_retransmissions(compiled.problem.system))
    rest = explore(plain, replace(options, deadlock=False))
    is_new = {finding.name for finding in rest.findings} - {finding.name for finding in run.findings}
    return replace(rest, problem=compiled.problem) if is_new or rest.ended else run


def limit_network(compiled: CompiledProblem, drops: bool) -> tuple[CompiledProblem, bool]:
    """Return the problem on a bounded network, and whether all states without a retransmission are known to fit.

    The bound is a capacity or, with `drops`, the copies of a `Bag`. It leaves room for at least one more copy of the
    messages in flight, and for more if the state space is small.
    """
    system = compiled.problem.system
    network = compiled.program.network
    assert isinstance(network, Bag | Fifo)
    counts_copies = drops and isinstance(network, Bag)

    def load(state: State) -> int:
        held = list(system.network_semantics.contents(state.network))
        if counts_copies:
            return max(Counter(held).values(), default=0)
        if isinstance(network, Fifo):
            return max(Counter((envelope.source, envelope.target) for envelope in held).values(), default=0)
        return len(held)

    def limited(limit: int) -> System:
        bounded = replace(network, capacity=limit)
        if counts_copies and isinstance(network, Bag):
            bounded = replace(network, copies=limit)
        model = type(system.protocol).with_network(bounded)
        return System(as_instance_of(model, system.protocol), system.without, system.first)

    sample = list(islice(_reachable(_without_retransmissions(system)), SAMPLE_STATES))
    peak = max([1, *map(load, sample)])
    if counts_copies:
        limit = peak + 1
        scope = "copies of a message"
    elif isinstance(network, Fifo):
        limit = peak + 1
        scope = "messages per channel"
    else:  # room for one more broadcast
        limit = peak + max(1, len(system.refs) - 1)
        scope = "messages"
    while 2 * limit <= MAX_LIMIT and next(islice(_reachable(limited(2 * limit)), SAMPLE_STATES, None), None) is None:
        limit *= 2
    setting = "copies or a capacity" if isinstance(network, Bag) else "a capacity"
    warning = (
        f"retransmissions can fill the network, so they were checked with at most {limit} {scope} in flight; "
        f"to choose the bound, give the network {setting}"
    )
    bounded = _with_system(compiled, limited(limit))
    warnings = (*compiled.warnings, Diagnostic(warning, Code.BOUNDED_RETRANSMISSIONS))
    is_whole_sample = len(sample) < SAMPLE_STATES
    return bounded._replace(warnings=warnings), is_whole_sample


def _without_retransmissions(system: System) -> System:
    titles = declared_retransmissions(type(system.protocol))
    return System(system.protocol, dict.fromkeys((*system.without, *titles)), system.first)


def _with_system(compiled: CompiledProblem, system: System) -> CompiledProblem:
    model = type(system.protocol)
    evaluator = PropertyEvaluator(system, [p.name for p in compiled.problem.evaluator.properties])
    program = compiled.program.replaced(cls=model, network=model.network)
    return CompiledProblem(program, replace(compiled.problem, system=system, evaluator=evaluator), compiled.warnings)


def _reachable(system: System) -> Iterator[State]:
    """Yield states depth-first, so that a sample has deep ones. Failures are left for the real search to report."""
    seen: set[State] = set()
    todo: list[State | None] = [None]
    while todo:
        for _, tried in system.attempts(todo.pop()):
            if isinstance(tried, Outcome) and tried.state not in seen:
                seen.add(tried.state)
                yield tried.state
                with suppress(PropertyFailed):
                    if system.within(tried.state):
                        todo.append(tried.state)
