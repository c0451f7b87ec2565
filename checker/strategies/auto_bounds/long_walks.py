"""Long walks at high bounds, where a model gives reason to look further.

They combine rounds, lengths and faults, try a protocol on five servers, hand over a lease, follow a broken design rule
to its harm, take the steps that a candidate change adds, and keep each parameter that steps compute with as declared.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import count, cycle
from random import Random

from ....models.language.faults import byzantine_parameters
from ....models.language.parameters import without_derived
from ....models.semantics import System
from ....models.semantics.properties import properties
from ....traces import Trace
from ....traces.branches import Arm
from ....traces.show import format_bounds, format_source_path
from ...core import Doubt, Parameters
from ...core.focus import Focus
from ...core.runs import Outcome, Walks, covers, reached_by
from ...ir.roles import ParameterRole, compared_literals
from ..bounds.choices import Bounds
from ..changes import Change
from ..query import SearchQuery
from ..unbounded_network import has_messages
from .budget import Part, Series, usual_allowance, weigh
from .combinations import LARGE_CLUSTER
from .high_bounds import combined_bounds, deep_bounds, far_bounds, handover_bounds, many_round_bounds, round_bounds
from .raising import keep_declared

LONG_WALKS = 32_768
"""The walks of a run on a large cluster, which takes Raft about three seconds. Other runs get a fraction of it."""

HARM_RUNS = 15
"""The runs on a large cluster that are added once a rule has broken. About one in eight finds a late reply's harm."""

MANY_ROUND_SERIES, MANY_ROUND_RUNS = 2, 5
"""The series of runs with far more rounds than declared, and the runs in each. One in four finds a fork in HotStuff."""

HANDOVER_FAULTS = 4 * (1, 0, 1)
"""The faults in each run that hands over a lease. A run often misses a stale read, and a longer one hardly helps."""

LONG_STEPS = 250
"""The length of a walk: enough for several elections on five servers."""

LOWER_PARTS = (2 / 3, 1 / 3, 1 / 6)
"""The parts of the raise to try if a set of values is too wide for the native engine. Each try costs a compilation."""

RAISES = (6, 16)
"""The least and the greatest amount by which bounds are raised for code that no search has reached."""

MAX_OVERTAKEN = 64
"""The highest declared value that the other bounds are raised above. A walk would need thousands of steps for more."""

LEAST_THRESHOLD = 3
"""The lowest literal that gets walks of its own. The other runs already count beyond lower ones."""

STEPS_PER_RAISE = 25
"""The steps that a walk needs to use up one more round or entry."""


class LongWalks:
    """The long walks for a query. `broken_rule` is a counterexample to a design rule that it does not check."""

    def __init__(self, query: SearchQuery, bounds: Bounds, seed: int, broken_rule: Trace | None = None) -> None:
        self._query, self._bounds, self._broken_rule = query, bounds, broken_rule
        self._change = Change(query.program, query.protocol)
        self._seeds = count((seed << 32) + 2**14)
        self._round_seeds = count((seed << 32) + 2**13)

    @cached_property
    def _guides(self) -> tuple[str, ...]:
        if (checked := self._query.properties) is None:
            return ()
        declared = properties(System(self._query.protocol).shape)
        return tuple(each.name for each in declared if each.is_rule and not each.lemma and each.name not in checked)

    def focus(self, missing: Sequence[object] = ()) -> Focus:
        """Return the focus of all runs for the query."""
        return replace(self._change.focus(missing), guides=self._guides)

    @cached_property
    def combined_bounds(self) -> list[Parameters]:
        """The bounds of the walks that seek new values: with faults on the usual cluster, and on a large one."""
        bounds, program = self._bounds, self._query.program
        usual, large = self._with_voters(3), self._with_voters(LARGE_CLUSTER)
        if bounds.rounds is None and not bounds.raisable_lengths and large == usual:
            return []
        found = [combined_bounds(program, bounds, usual, is_varied=True)]
        if large != usual:
            found.append(combined_bounds(program, bounds, large, is_varied=False))
        return found

    @property
    def needs_short_walks(self) -> bool:
        """Whether the exploration depends on the rules that earlier walks broke, or on the changes they took."""
        return bool(self._guides or self._missing({}))

    def plan_exploration(self, earlier: Sequence[Outcome]) -> list[Part]:
        """Return walks on large and usual clusters, and with the declared values, after the `earlier` short walks."""
        reached = reached_by(earlier)
        by_rounds = [replace(each, seed=next(self._round_seeds)) for each in self._by_rounds(self._phased(reached))]
        parts = [*self._together(self._exploring(reached)), *map(self._part, by_rounds)]
        for run in MANY_ROUND_SERIES * list(self._many_rounds(self._phased(reached))):
            runs = [replace(run, seed=next(self._round_seeds)) for _ in range(MANY_ROUND_RUNS)]
            parts.append(weigh(runs, self._while_fruitful(runs)))
        return parts

    def repeat(self, seed: int) -> Iterator[Walks]:
        """Yield the usual long walks again and again with new seeds, for spare time and remote cores."""
        phased = self._phased({})
        runs = [*self._exploring({}), *self._by_rounds(phased), *self._many_rounds(phased), *self._handovers(())]
        distinct = {(run.purpose, *run.parameters.values()): run for run in runs if not run.follows_broken_rule}
        # Each worker has its own seed, and so begins with another kind.
        kinds = Random(seed).sample(list(distinct.values()), len(distinct))
        for number, run in zip(count(seed), cycle(kinds)):
            yield replace(run, seed=number, is_required=False, needs_native=True, allowance=usual_allowance(run))

    def _exploring(self, reached: Mapping[object, Parameters]) -> Iterator[Walks]:
        bounds, focus = self._bounds, self._phased(reached)
        for parameters in self.combined_bounds:
            run = self._run(parameters, LONG_WALKS, LONG_STEPS, replace(focus, seeks_values=True))
            yield replace(run, purpose="combination")
        yield from self._after_broken_rule(focus)
        broken = [reached[name] for name in self._guides if name in reached]
        if self._broken_rule or broken or any(name in bounds.majorities for name in bounds.clusters):
            large = self._with_voters(LARGE_CLUSTER)
            sizes = [self._with_voters(3), *(self._with_sizes_of(each) for each in broken)]
            yield self._deep(large, LONG_WALKS, focus)
            others = {tuple(each.values()): each for each in sizes if each != large}
            yield from (self._deep(each, LONG_WALKS // 4, focus) for each in others.values())
        yield from (each for each in self._overtaking() if each.parameters != bounds.given)

    def pursue(self, earlier: Sequence[Outcome]) -> Series:
        """Look for what the `earlier` runs left open: a handover, the harm of a broken rule, and changed code."""
        earlier = [*earlier, *(yield self._together(self._handovers(earlier)))]
        reached, large, usual = reached_by(earlier), self._with_voters(LARGE_CLUSTER), self._with_voters(3)
        if large != usual and (self._broken_rule or any(name in reached for name in self._guides)):
            run = replace(self._deep(large, LONG_WALKS, self._phased(reached)), purpose="harm of a broken rule")
            earlier = [*earlier, *(yield self._together(HARM_RUNS * [run]))]
        if missing := self._missing(reached_by(earlier, self._bounds.scope())):
            yield self._together(self._far(base, self.focus(missing)) for base in (usual, self._with_larger_clusters()))

    def avoid_errors(self) -> Series:
        """Look for a violation after the `broken_rule`, on walks that avoid the steps that raise."""
        focus = replace(self.focus(), phased=True, skips_errors=True)
        yield self._together(
            [*self._after_broken_rule(focus), self._deep(self._with_voters(3), LONG_WALKS // 2, focus)]
        )

    def doubts(self, outcomes: Iterable[Outcome]) -> Iterator[Doubt]:
        """Yield a doubt if no run took a step that the change adds. One that needs a smaller cluster is a warning."""
        if steps := [each for each in self._missing(reached_by(outcomes)) if isinstance(each, str)]:
            yield Doubt(
                f"the change adds {', '.join(steps)}, but no search took {'it' if len(steps) == 1 else 'them'}, "
                "even at raised bounds; look for a guard that is never true, or start from higher bounds with -p "
                "and --time",
                lacks_progress=True,
            )

    def warnings(self, outcomes: Iterable[Outcome]) -> Iterator[str]:
        """Yield a warning for each branch of the change that no run took. Only machine code reports them."""
        for arm in self._missing(reached_by(outcomes, self._bounds.scope())):
            if isinstance(arm, Arm):
                place = f"{format_source_path(arm.file)}:{arm.line}"
                what = f"{arm.condition} was never {str(arm.holds).lower()}"
                yield f"a branch of the change was never taken: {what}, at {place}"

    def _overtaking(self) -> Iterator[Walks]:
        """Yield walks in which the other bounds rise above a number that steps compute with, such as a queue's size."""
        bounds, highest = self._bounds, 0
        for kept in keep_declared(bounds, bounds.computed):
            highest = max(bounds.given[name] for name in kept)
            yield replace(self._far(bounds.given, self.focus(), kept, highest), purpose=f"declared {', '.join(kept)}")
        constants = [bounds.given[name] for name in bounds.thresholds]
        constants += [each for each in compared_literals(self._query.program) if each >= LEAST_THRESHOLD]
        threshold = max((each for each in constants if each <= MAX_OVERTAKEN), default=0)
        if threshold > highest and bounds.counters:
            yield replace(self._far(bounds.given, self.focus(), (), threshold), purpose=f"counts above {threshold}")

    def _together(self, runs: Iterable[Walks]) -> list[Part]:
        return [self._part(replace(each, seed=next(self._seeds))) for each in runs]

    def _part(self, run: Walks) -> Part:
        return weigh([run], self._walk(run))

    def _walk(self, wanted: Walks) -> Series:
        """Take the walks in machine code, at lower bounds if need be, or else on the reference engine."""
        for run in (*self._with_lower_ranges(replace(wanted, needs_native=True)), wanted):
            outcome: Outcome = yield run
            if not outcome.lacks_native:
                break
        return outcome

    def _while_fruitful(self, runs: Iterable[Walks]) -> Series:
        """Take one batch after another, until one runs out of new values to seek."""
        for run in runs:
            outcome: Outcome = yield from self._walk(run)
            result = outcome.result
            if result is None or result.engine != "native" or result.generated_states < outcome.share * run.count:
                return

    def _with_lower_ranges(self, run: Walks) -> Iterator[Walks]:
        """Yield the run, and then the same with its ranges ever closer to the initial ones."""
        yield run
        if run.follows_broken_rule:  # its prefix needs these bounds
            return
        bounds, given = self._bounds, self._bounds.given
        raised = (name for name in bounds.order if run.parameters[name] > given[name])
        ranges = [name for name in raised if bounds.roles[name] is ParameterRole.BOUND]
        for part in LOWER_PARTS:
            values = {name: given[name] + math.ceil(part * (run.parameters[name] - given[name])) for name in ranges}
            if (lower := bounds.update(run.parameters, values)) != run.parameters:
                reached = format_bounds({name: lower[name] for name in (*bounds.clusters, *ranges)})
                gap = f"the long walks reached only {reached}, because the native engine cannot run higher bounds"
                yield replace(run, parameters=lower, shortfall=gap)

    def _phased(self, reached: Mapping[object, Parameters]) -> Focus:
        return replace(self.focus(self._missing(reached)), phased=True, prunes_overflow=True)

    def _missing(self, reached: Mapping[object, Parameters]) -> list[object]:
        if self._query.without:  # the omitted steps may be the only way to others
            return []
        return [each for each in (*self._change.added_steps, *sorted(self._change.branches)) if each not in reached]

    def _with_voters(self, size: int) -> Parameters:
        bounds = self._bounds
        return bounds.resize(bounds.given, [name for name in bounds.resizable if bounds.given[name] < size], size)

    def _with_sizes_of(self, other: Parameters) -> Parameters:
        bounds, model = self._bounds, type(self._bounds.protocol)
        faulty = byzantine_parameters(model).intersection(without_derived(model, other))
        return bounds.update(bounds.given, {name: other[name] for name in (*bounds.clusters, *faulty)})

    def _with_larger_clusters(self) -> Parameters:
        bounds, larger = self._bounds, self._bounds.given
        for name in bounds.clusters:
            larger = bounds.resize(larger, [name], max(larger[name] + 2, min(self._change.largest_number + 2, 7)))
        return larger

    def _by_rounds(self, phased: Focus) -> Iterator[Walks]:
        """Yield walks by rounds: with faults on the usual cluster, and on a large one."""
        program, bounds = self._query.program, self._bounds
        if not has_messages(program):
            return
        wanted = [(each, LONG_WALKS // 2) for each in self.combined_bounds[:1]]
        # No timer expires within a round, so a model with timers gains more from its handovers.
        if len(self.combined_bounds) > 1 and program.timing is None:
            wanted.append((round_bounds(program, bounds, self._with_voters(LARGE_CLUSTER)), LONG_WALKS))
        focus = replace(phased, seeks_values=True, by_rounds=True)
        for parameters, walks in wanted:
            yield replace(self._run(parameters, walks, LONG_STEPS, focus), purpose="by rounds")

    def _many_rounds(self, phased: Focus) -> Iterator[Walks]:
        program, bounds = self._query.program, self._bounds
        if has_messages(program) and (parameters := many_round_bounds(program, bounds)) != bounds.given:
            focus = replace(phased, seeks_values=True, by_rounds=True, is_frugal=True)
            yield replace(self._run(parameters, LONG_WALKS // 2, LONG_STEPS, focus), purpose="many rounds")

    def _handovers(self, earlier: Sequence[Outcome]) -> Iterator[Walks]:
        """Yield walks with a second leader at bounds that no search covered, since timers multiply the states."""
        program, bounds = self._query.program, self._bounds
        if program.timing is None or not self.combined_bounds:
            return
        searched = [each.result.parameters for each in earlier if each.result is not None and each.is_exhaustive]
        only_pruning = bounds.only_pruning
        focus = replace(self._phased(reached_by(earlier)), seeks_values=True)
        by_faults = {faults: handover_bounds(program, bounds, faults) for faults in set(HANDOVER_FAULTS)}
        for faults in HANDOVER_FAULTS:
            parameters = by_faults[faults]
            if not any(covers(each, parameters, only_pruning) for each in searched):
                yield replace(self._run(parameters, LONG_WALKS, LONG_STEPS, focus), purpose="handover")

    def _after_broken_rule(self, focus: Focus) -> Iterator[Walks]:
        if self._broken_rule is not None and self._broken_rule.moments[-1].state is not None:
            run = self._deep(self._broken_rule.system.protocol.parameters, LONG_WALKS // 4, focus)
            yield replace(run, purpose="harm of a broken rule", follows_broken_rule=True)

    def _deep(self, base: Parameters, walks: int, focus: Focus) -> Walks:
        is_small = all(base[name] < LARGE_CLUSTER for name in self._bounds.clusters)
        deep = deep_bounds(self._query.program, self._bounds, base, is_varied=is_small)
        return self._run(deep, walks, LONG_STEPS, focus)

    def _far(self, base: Parameters, focus: Focus, kept: Sequence[str] = (), overtaken: int = 0) -> Walks:
        bounds = self._bounds
        by = min(max(RAISES[0], self._change.largest_number + 2), RAISES[1]) + min(overtaken, MAX_OVERTAKEN)
        parameters = far_bounds(self._query.program, bounds.keeping(kept), base, by)
        return self._run(parameters, LONG_WALKS // 8 * RAISES[1] // max(by, RAISES[1]), STEPS_PER_RAISE * by, focus)

    def _run(self, parameters: Parameters, walks: int, steps: int, focus: Focus) -> Walks:
        added = [parameters[name] - self._bounds.given[name] for name in self._bounds.clusters]
        run = Walks(parameters, "long walks", count=walks, steps=steps, focus=focus)
        return replace(run, is_trial=any(not 0 <= each <= 1 for each in added))
