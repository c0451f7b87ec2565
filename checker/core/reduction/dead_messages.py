"""Dead-message reduction: prune messages on an unbounded network that can never affect their receiver.

A server in term 3 ignores `Vote(term=1)`, and its term never falls. So that vote is dead, and the states with and
without it are the same. If a crash can reset the term, the vote stays live.

Calling a dead message live only costs states. Calling a live one dead hides bugs. So a message is live in a local state
that was not analysed, and whenever a property can read it. `Reduction.check` tests sampled states against the
reference engine.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple, Protocol

from ....models.language import Ref
from ...semantics import Cut, Envelope, Kind, Outcome, PropertyEvaluator, State, Step, System, Tried
from ...semantics.state import Locals
from ..failures import SelfCheckFailed

STUTTER = Step(Kind.RECEIVE, "")
"""Any step that changes nothing."""

MAX_SILENT_DELIVERIES = 20_000
"""The budget for a process that never sends, whose analysis only identifies dead messages."""


class NotReducible(Exception):
    """The reduction does not apply to this model. The message gives the reason."""

    def __str__(self) -> str:
        reason: str = self.args[0]  # not a copy, so that a `Diagnostic` keeps its place
        return reason


class LargeTables(NotReducible):
    """The tables of local transitions grow faster than the search that they serve."""


class UnsoundReduction(SelfCheckFailed):
    """A pruned or unexpected message affects the behaviour. A search without the reduction is still valid."""


class SecondCopy(Exception):
    """A step sends a consumed message while an equal one is in flight. A set cannot count the two."""

    def __init__(self, envelope: Envelope) -> None:
        self.message = type(envelope.message).__name__
        super().__init__(self.message)


class LocalStateLimit(Exception):
    """The analysis of a process has reached a `limit`. `message` is set if the cause is the values of that class."""

    def __init__(self, process: Ref[Any], limit: str, message: type | None = None) -> None:
        super().__init__(f"{process} {limit}")
        self.process, self.limit, self.message = process, limit, message


class Sampling(NamedTuple):
    """The processes, by number, of whose local states the analysis explores only a sample."""

    projections: Mapping[int, int] = {}
    """For each, the most values that the fields from which it predicts may have together."""
    seeds: Sequence[tuple[int, Locals]] = ()
    """Local states that the sample must have."""
    spent: int = 0
    """The moves that the samples for this search have taken so far."""


class Mispredicted(LocalStateLimit):
    """A search has met what a sample did not predict. It must start again with a better `sampling`, if there is one."""

    def __init__(self, process: Ref[Any], sampling: Sampling | None) -> None:
        why = "the search kept finding new kinds" if sampling else "only the native search in memory can sample them"
        super().__init__(process, f"has too many local states, and {why}")
        self.sampling = sampling


class LocalAnalysis(Protocol):
    """The result of exploring each process in isolation."""

    @property
    def envelopes(self) -> Iterable[Envelope]:
        """Every message that can be sent."""

    @property
    def idle_guards(self) -> frozenset[str]:
        """The titles of the actions without an effect whose quorum guards may need messages that the search drops."""

    @property
    def sampled(self) -> Sequence[Ref[Any]]:
        """The processes that were not explored in full. The result is then a prediction, which a search must verify."""

    def dead_messages(self, masks: Mapping[Envelope, int]) -> tuple[Mapping[Locals, int], ...]:
        """Return `Reduction.dead`, given the mask of each message."""


@dataclass(frozen=True)
class Reduction:
    """The possible messages of a `MessageSet`, and the local states in which each is *dead*.

    A message is dead if receiving it changes nothing and sends nothing, now and in every future state of its receiver.
    One that a guard can hear is never dead here: only the table search can tell when no guard needs it any more.
    Message sets are bit masks in which bit `i` represents `envelopes[i]`.
    """

    envelopes: tuple[Envelope, ...]
    """Every message that can be sent, in the system's order."""
    dead: tuple[Mapping[Locals, int], ...]
    """Dead messages by process number and local state. An absent state was not analysed and has none."""
    observed: int = 0
    """Messages that properties observe for as long as they are present."""
    kept: int = 0
    """Messages that are not pruned although they are dead."""
    uncounted: Mapping[int, int] = field(default_factory=dict)
    """The crash faults, by number, whose budget is restored to the given value after each step."""
    heard: int = field(default=0, kw_only=True)
    """Messages of the classes that guards ask for."""
    consumed: int = field(default=0, kw_only=True)
    """Messages that a delivery removes."""
    single: int = field(default=0, kw_only=True)
    """Those of them for which a second copy must end the search with `SecondCopy`."""
    analysis: LocalAnalysis | None = field(default=None, compare=False, repr=False)
    """The source of `dead`, which the engine that made it can use again."""

    @property
    def sampled(self) -> Sequence[Ref[Any]]:
        """The processes for which `envelopes` and `dead` are predictions. Only the table search can verify them."""
        return self.analysis.sampled if self.analysis else ()

    @cached_property
    def _bits(self) -> dict[Envelope, int]:
        return {envelope: 1 << number for number, envelope in enumerate(self.envelopes)}

    def mask(self, envelopes: Iterable[Envelope]) -> int:
        """Return the mask of these messages. Raises: `UnsoundReduction` for an unexpected message."""
        bits = 0
        for envelope in envelopes:
            if envelope not in self._bits:
                raise UnsoundReduction(f"{envelope} was sent, which no process was expected to send")
            bits |= self._bits[envelope]
        return bits

    def messages(self, mask: int) -> tuple[Envelope, ...]:
        """Return the messages of a mask, in the state representation of `MessageSet`."""
        envelopes = []
        while mask:
            envelopes.append(self.envelopes[(mask & -mask).bit_length() - 1])
            mask &= mask - 1
        return tuple(envelopes)

    def ignored(self, processes: tuple[Locals, ...]) -> int:
        """Return the mask of messages that are dead in these local states."""
        bits = 0
        for dead, fields in zip(self.dead, processes, strict=True):
            bits |= dead.get(fields, 0)
        return bits & ~self.kept

    def without_crash_counts(self, state: State) -> State:
        """Return the state with the budget of each uncounted fault restored."""
        if not self.uncounted:
            return state
        faults = ((self.uncounted.get(number, left), affected) for number, (left, affected) in enumerate(state.faults))
        return state._replace(faults=tuple(faults))

    def without_dead_messages(self, state: State) -> State:
        """Return the state without its dead messages, and without the crashes that are not counted."""
        state = self.without_crash_counts(state)
        dead = set(self.messages(self.ignored(state.processes)))
        return state._replace(network=tuple([envelope for envelope in state.network if envelope not in dead]))

    def check(self, system: System, state: State) -> None:
        """Verify that restoring dead messages leaves a state's transitions unchanged, and that they stay dead.

        Raises: `UnsoundReduction` otherwise; `StepFailed` for a model error.
        """
        dead = self.ignored(state.processes)
        restored = [envelope for envelope in self.messages(dead) if not system.is_forged(state, envelope)]
        more = state._replace(network=system.network_semantics.send(state.network, restored))
        few, many = list(system.successors(state)), list(system.successors(more))
        effects, others = (Counter((step, _effect(tried)) for step, tried in attempts) for attempts in (few, many))
        crashes = [tried for step, tried in few if step.kind is Kind.CRASH]
        for step, end in (effects - others) + (others - effects):
            is_idle = _is_among(end, crashes) if step.crash else end == (without_messages(state), ())
            if effects[step, end] or step.envelope is None or not is_idle:
                raise UnsoundReduction(f"{step.title} depends on messages that were pruned as dead")
        for step, tried in few:
            if isinstance(tried, Outcome) and dead & ~self.ignored(tried.state.processes):
                raise UnsoundReduction(f"{step.title} revives messages that were pruned as dead")


def _is_among(effect: Cut | tuple[State, tuple[Envelope, ...]], results: Sequence[Tried]) -> bool:
    """Return whether some result is pruned like an effect, or has its control state and sends at least as much."""
    if isinstance(effect, Cut):
        return effect in results
    outcomes = (outcome for outcome in results if isinstance(outcome, Outcome))
    return any(
        effect[0] == without_messages(outcome.state) and set(effect[1]) <= set(outcome.sent) for outcome in outcomes
    )


def _effect(tried: Tried) -> Cut | tuple[State, tuple[Envelope, ...]]:
    """Return the effect of a step, ignoring other messages in flight."""
    return (without_messages(tried.state), tried.sent) if isinstance(tried, Outcome) else tried


def without_messages(state: State) -> State:
    """Return the state with an empty network."""
    return state.with_network(())


def is_send_only(before: State, after: State) -> bool:
    """Return whether a step changed nothing except the network."""
    return without_messages(before) == without_messages(after)


def uses_consumed(system: System, step: Step, outcome: Outcome) -> bool:
    """Return whether a step receives or sends a message that a delivery removes."""
    return any(map(system.network_semantics.is_consumed, filter(None, (step.envelope, *outcome.sent))))


def is_eager(system: System, before: State, step: Step, outcome: Outcome) -> bool:
    """Return whether a search may take a step at once, since it only adds messages, and repeating it adds no more."""
    return is_send_only(before, outcome.state) and not uses_consumed(system, step, outcome)


def require_stuttering(system: System, evaluator: PropertyEvaluator, state: State) -> None:
    """Raise `NotReducible` if a stuttering step in this state is observable.

    The reduction omits such steps: receipts of dead messages, and all but one of the send-only steps.
    """
    after = system.remembered(STUTTER, state, Outcome(state))
    if not isinstance(after, Outcome) or after.state != state:
        raise NotReducible("stuttering steps change the history")
    for p in evaluator.of_step(state, STUTTER, state):
        raise NotReducible(f"{p.name} is violated by a stuttering step")
