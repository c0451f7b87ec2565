"""Counterexample shrinking: fewer steps, fewer faults and lower parameters."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial

from ....models.language import Crash, ModelError
from ....models.language.external import is_external
from ....models.semantics import Kind, Step, System
from ....traces import Source, Trace
from ....traces.partial_replay import PartialReplayer
from ...core import (
    LimitExceeded,
    Limits,
    Options,
    Parameters,
    Progress,
    Result,
    Statistics,
    TracePrefix,
    Violation,
    run_until_stopped,
    state_graph,
    verify_and_explain,
)
from ...frontend import compile_model
from ...ir.roles import ParameterRole
from ...nodes.lifetime import asking_until, closing_nodes
from ...runtime.cache import caching_on_disk
from ..bounds.choices import Bounds
from .shortest_trace import find_shortest_native, find_shortest_reference

SHRINKABLE_KINDS = ("invariant", "step invariant", "assertion", "stuck")
"""Deadlocks and model errors are not shrunk."""

SHRINK_SECONDS = 8.0
"""Time limit for shrinking each counterexample of a check."""


def shrink(
    found: Trace | Violation,
    *,
    lowest: Parameters | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    limits: Limits | None = None,
    threads: int | None = None,
    cached: bool = True,
    progress: Progress = lambda statistics: None,
) -> Violation:
    """Find a shorter counterexample to the same property, at lower parameters: `shrink(result.violation)`.

    No parameter goes below `lowest`, which defaults to the model's defaults. On reaching a limit or an interrupt,
    return the best counterexample so far, which is never worse than `found`. `begin` is a prefix to preserve.
    `without`, `threads` and `cached` are as in `check`.

    Raises: `ValueError` if the trace violates nothing.
    """
    violation = found if isinstance(found, Violation) else _to_violation(found)
    options = Options((limits or Limits()).begun(), progress=progress, threads=threads, cached=cached)
    with caching_on_disk(cached), closing_nodes():
        shrinker = _Shrinker(violation, lowest, tuple(without), options, TracePrefix.of(begin))
        with asking_until(options.limits.deadline):
            run_until_stopped(shrinker.run)
        with suppress(LimitExceeded, KeyboardInterrupt):
            return shrinker.result()
        return shrinker.result()


def shrink_result(result: Result, lowest: Parameters, options: Options, begin: TracePrefix | None = None) -> Result:
    """Return the result with its counterexamples shrunk and its parameters lowered to match.

    With several counterexamples the parameters stay unchanged, so that one command reproduces them all.
    """
    if not all(violation.found for violation in result.violations) or not result.violations:
        return result
    if options.known_assertion:  # a shorter trace might fail another assertion
        return result
    started, is_single = time.monotonic(), len(result.violations) == 1
    violations = tuple(
        shrink(
            violation,
            lowest=lowest if is_single else result.parameters,
            without=result.without,
            begin=begin.recording if begin else None,
            limits=Limits(seconds=SHRINK_SECONDS),
            threads=options.threads,
            cached=options.cached,
            progress=options.progress,
        )
        for violation in result.violations
    )
    protocol = violations[0].trace.system.protocol
    first = begin.on(protocol).state if begin else None
    return replace(
        result,
        violations=violations,
        parameters=dict(protocol.parameters),
        elapsed_seconds=result.elapsed_seconds + time.monotonic() - started,
        draw=partial(state_graph, protocol, result.without, first=first),
    )


def _to_violation(trace: Trace) -> Violation:
    if trace.kind == "run":
        raise ValueError("the trace violates nothing")
    return Violation(trace.violated, trace.kind, trace, shortest=False)


def _list_weaker_faults(steps: Sequence[Step]) -> Iterator[list[Step]]:
    """Yield the steps with a faulty process or unsent message less, or with one half of an interrupted step."""
    for number, step in enumerate(steps):
        weaker = [step._replace(faulty=step.faulty - {ref}) for ref in sorted(step.faulty, key=repr, reverse=True)]
        if step.crash:
            weaker += [step._replace(crash=None), Step(Kind.CRASH, Crash.title, step.process, step.crash.arguments)]
            for kept in step.crash.unsent:
                unsent = tuple(number_unsent for number_unsent in step.crash.unsent if number_unsent != kept)
                weaker.append(step._replace(crash=step.crash._replace(unsent=unsent)))
        yield from ([*steps[:number], variant, *steps[number + 1 :]] for variant in weaker)


class _Shrinker:
    """The shrinking passes and the best counterexample so far.

    `_shortest` is None until shorter traces have been searched for, and False if that search hit its state limit.
    """

    def __init__(
        self,
        found: Violation,
        lowest: Parameters | None,
        without: tuple[str, ...],
        options: Options,
        begin: TracePrefix | None,
    ) -> None:
        self._original = self._best = found.trace
        self._lowest = type(self._original.system.protocol)().parameters if lowest is None else lowest
        self._without = without
        self._options = options
        self._begin = begin
        self._prefix_length = begin.length if begin else 0
        self._shortest: bool | None = found.shortest or None

    def result(self) -> Violation:
        """Verify and return the best counterexample. Raises: `SelfCheckFailed`."""
        trace = self._original if self._best is self._original else verify_and_explain(self._best)
        violation = _to_violation(replace(trace, model=self._original.model))
        return replace(violation, shortest=bool(self._shortest))

    def run(self) -> None:
        """Shrink until no pass makes progress. Raises: `LimitExceeded`, `KeyboardInterrupt`."""
        is_done = self._shortest and not self._raised
        if self._best.kind not in SHRINKABLE_KINDS or self._best.from_anywhere:
            return
        if not is_done:
            self._reduce()
            if self._best.system.nodes:  # a search of real code by histories merges no states
                return
            while self._search():
                self._reduce()
            self._search_lower()
            self._reduce()
            self._search()
        self._weaken_faults()

    def _consider(self, found: Trace | None) -> bool:
        """Adopt `found` if it is a valid counterexample, and return whether it was."""
        is_better = found is not None and self._keeps_prefix(found)
        # A walk may have several detours that no real times fit, and they go one at a time.
        if found is not None and found.is_impossible and not self._best.is_impossible:
            is_better = False
        if found is not None and is_better:
            # another cluster size changes the majority, which may allow a shorter trace
            if found.length < self._best.length or found.system.refs != self._best.system.refs:
                self._shortest = None
            self._best = found
        self._options.limits.check(Statistics())
        return is_better

    def _keeps_prefix(self, found: Trace) -> bool:
        """Return whether the trace keeps the prefix and, if the original did, extends it.

        A new violation in the start state only shows that the lowered parameters are invalid.
        """
        if found.length <= self._prefix_length and found.length != self._original.length:
            return False
        if not self._begin:
            return True
        prefix = range(self._prefix_length + 1)
        return all(found.moments[number].step == self._original.moments[number].step for number in prefix)

    def _reduce(self) -> None:
        """Lower parameters, delete steps and weaken faults until a fixed point is reached."""
        before = None
        while before is not self._best:
            before = self._best
            for name in self._raised:
                self._lower(name, self._replay_on)
            self._delete_steps()
            self._weaken_faults()

    def _weaken_faults(self) -> None:
        """Make processes correct and interrupted steps whole, wherever the violation remains."""
        while True:
            best, steps = self._best, [moment.step for moment in self._best.moments]
            variants = (PartialReplayer(best.system, best).take(best, weaker) for weaker in _list_weaker_faults(steps))
            if not any(map(self._consider, variants)):
                return

    def _replay_on(self, system: System) -> Trace | None:
        return PartialReplayer(system, self._best).follow(self._best)

    def _delete_steps(self) -> None:
        """Delete blocks of steps of decreasing size, along with the steps that depend on them."""
        width, follower = (self._best.length - self._prefix_length) // 2, PartialReplayer(self._best.system, self._best)
        while width:
            number = self._prefix_length + 1
            while number <= self._best.length:
                shorter = follower.follow(self._best, range(number, number + width))
                if not self._consider(shorter):  # otherwise the next block has moved to this position
                    number += width
            width //= 2

    @cached_property
    def _raised(self) -> tuple[str, ...]:
        """The parameters that may be lowered."""
        given = self._original.system.protocol
        raised = [name for name, value in given.parameters.items() if value != self._lowest.get(name, value)]
        if not raised:
            return ()
        if is_external(given):
            from ..external.bounds import bound_names

            return tuple(name for name in bound_names(given) if name in raised)
        bounds = Bounds.of(compile_model(given), given)
        # a smaller Byzantine cluster would have thresholds that are not meant for it
        own = (name for name in raised if name not in (*bounds.followers, *bounds.byzantine))
        return tuple(name for name in own if bounds.roles.get(name, ParameterRole.RULE) is not ParameterRole.RULE)

    def _lower(self, name: str, find_trace: Callable[[System], Trace | None]) -> None:
        """Binary-search for the lowest value of a parameter that still shows the violation."""
        low, high = self._lowest[name], self._best.system.protocol.parameters[name]
        while low < high:
            middle = (low + high) // 2
            system = self._system_with(name, middle)
            if system and self._consider(find_trace(system)):
                high = middle
            else:
                low = middle + 1

    def _system_with(self, name: str, value: int) -> System | None:
        """Return the system with one parameter changed, or None if the value is invalid."""
        try:
            system = System(self._best.system.protocol.with_parameters(**{name: value}), self._without)
        except ModelError:
            return None
        if system.nodes and self._best.system.nodes:
            system.nodes.share_replies(self._best.system.nodes)
        return system

    def _search(self) -> bool:
        """Search for a shorter counterexample, and return whether one was found."""
        if self._shortest is not None or self._best.kind == "stuck":
            return False
        best, system = self._best, System(self._best.system.protocol, self._without)
        outcome = find_shortest_reference(system, best, best.length - 1, self._options, self._begin)
        if not outcome.certain:
            outcome = find_shortest_native(system, best, best.length - 1, self._options, self._begin)
        better = self._consider(outcome.found)
        self._shortest = outcome.certain and not (outcome.found and outcome.found.is_impossible)
        return better

    def _search_lower(self) -> None:
        """Lower parameters by searching for a different counterexample that is no longer than this one."""
        if self._best.kind == "stuck" or not self._raised or self._search_on(self._best.system) is None:
            return
        for name in self._raised:
            self._lower(name, self._search_on)

    def _search_on(self, system: System) -> Trace | None:
        return find_shortest_reference(system, self._best, self._best.length, self._options, self._begin).found
