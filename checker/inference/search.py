"""A lazy, goal-directed Houdini over all candidate lemmas (Flanagan and Leino, FME 2001).

A goal with a counterexample to induction (CTI) gets a new lemma: the cheapest candidate that holds in all samples and
excludes the CTI. If there is none, the goal is not in the largest inductive set of candidates, and is dropped. Only the
lemmas in the unsat core of a goal become goals themselves.
"""

from __future__ import annotations

import itertools
import logging
import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ...models.language import ModelError, Protocol
from .. import ir
from ..engines.symbolic.context import EncodingContext
from ..engines.symbolic.deadline import Deadline
from ..engines.symbolic.networks.sets import MAX_DENSE_MESSAGES
from ..engines.symbolic.solving.induction import Induction
from ..engines.symbolic.solving.instances import SmallInstance, instances
from ..semantics import State
from .candidates import Candidates
from .samples import enlarged
from .slicing import relaxed
from .solver import StepSolver
from .unbounded import UnboundedSolver

INSTANCE_COUNT = 3
"""The most instances to work in. Each is larger than the one before."""

CTIS_PER_BATCH = 30
"""More states are sampled after this many CTIs, because a long search is often the pursuit of a false lemma."""

CLAUSE_CTIS = 10
"""A clause that needs more guesses from the grammar is dropped. It is probably false in a state that samples lack."""

FAILURE_CTIS = 40
"""The most CTIs per instance for the goal that no step fails, without which the other lemmas are still useful."""

MAX_REMAINDER = 12
"""The most lemmas that a failed search offers, besides those that they need."""

NO_FAILURE = ""
"""The name of the goal that no step fails."""

Needs = dict[str, list[str]]
"""For each goal, the lemmas under which every step preserves it."""

_LOG = logging.getLogger("quorate.checker.engines.symbolic.inference.search")  # the documented name


class Stop(NamedTuple):
    """The first state of the CTI at which the search gave up an invariant, and the instance that it belongs to."""

    invariant: str
    protocol: Protocol
    state: State


class Progress(NamedTuple):
    """An inductive set, the invariants that were given up, and whether the time ran out."""

    needs: Needs
    stops: tuple[Stop, ...] = ()
    is_late: bool = False


def search_lemmas(
    protocol: Protocol,
    context: EncodingContext,
    candidates: Candidates,
    invariants: Sequence[str],
    seeds: Sequence[str],
    seed: int,
    deadline: Deadline,
) -> Iterator[Progress]:
    """Yield better and better inductive sets. Each replaces the earlier ones, and may lack some of the invariants.

    No lemma is added after the `deadline`.

    Lemmas found in one instance may rely on its bounds, so the search ends when a larger instance needs no others.
    """
    seeds = [name for name in seeds if name not in invariants]
    assumed = [name for name in (*invariants, *seeds) if not candidates.is_on_steps(name)]
    pool = _Pool(candidates, assumed, invariants, seeds, deadline)
    unbounded = UnboundedSolver(context, seed)
    known: Needs = {}
    wanted, extra = list(invariants), [NO_FAILURE]
    for number, instance in enumerate(_instances(protocol, context)):
        if number > 1 and candidates.reads_history and _is_sparse(instance.induction.context):
            return  # its few messages per route would show less than the histories of the previous instance
        _LOG.debug("instance %s", dict(instance.protocol.parameters))
        search = _Search(pool, StepSolver(instance, candidates.use(instance.protocol), unbounded, seed), known)
        wanted = search.establish_most(wanted)
        if wanted and not known:
            yield pool.progress(search.result(wanted))
        if wanted and not search.establish([*wanted, *extra], FAILURE_CTIS):
            extra = []
            wanted = search.establish_most(wanted)  # new samples may have refuted one of their lemmas
        if pool.is_late and not known.keys() & set(invariants) <= set(wanted):
            return  # the earlier result is better
        if not wanted:
            yield pool.progress({})
            yield pool.progress(search.remainder())
            return
        # A bounded core may omit seeds that the unbounded proof needs.
        kept = [*wanted, *extra, *search.inductive(seeds)]
        inferred = search.result(kept)
        yield pool.progress(inferred)
        if inferred.keys() - {NO_FAILURE} <= known.keys():
            return
        search.minimize(kept)
        known = search.result(kept)
        yield pool.progress(known)


def find_first_gap(
    protocol: Protocol, context: EncodingContext, candidates: Candidates, goals: Sequence[str], seed: int
) -> Stop | None:
    """Return the first CTI of some declared properties that no derived candidate excludes."""
    instance = next(_instances(protocol, context), None)
    if instance is None:
        return None
    assumed = [name for name in goals if not candidates.is_on_steps(name)]
    pool = _Pool(candidates, assumed, goals, (), Deadline())
    solver = StepSolver(instance, candidates.use(instance.protocol), UnboundedSolver(context, seed), seed)
    candidates.explore()
    return next(filter(None, map(_Search(pool, solver, {}).find_gap, goals)), None)


def _is_sparse(context: EncodingContext) -> bool:
    return any(context.has_more_values_than(route.message, MAX_DENSE_MESSAGES) for route in context.routes)


def _instances(protocol: Protocol, context: EncodingContext) -> Iterator[SmallInstance]:
    seen = []
    for more in range(INSTANCE_COUNT):
        larger = enlarged(protocol, context, more)
        if larger.parameters not in seen:
            seen.append(larger.parameters)
            induction = Induction(replace(relaxed(context), parameters=dict(larger.parameters)), ())
            yield from itertools.islice(instances(larger, induction), 1)


@dataclass
class _Pool:
    """The progress that carries over to the next instance. `active` lists the lemmas that may be assumed."""

    candidates: Candidates
    active: list[str]
    invariants: Sequence[str]
    seeds: Sequence[str]
    deadline: Deadline
    counterexamples: int = 0
    stops: list[Stop] = field(default_factory=list)

    @property
    def is_late(self) -> bool:
        return self.deadline.is_over

    def progress(self, needs: Needs) -> Progress:
        return Progress(needs, tuple(self.stops), self.is_late)


class _Search:
    """The search in one instance. `earlier` is the result for the previous instance."""

    def __init__(self, pool: _Pool, solver: StepSolver, earlier: Needs) -> None:
        self._pool = pool
        self._candidates = pool.candidates
        self._solver = solver
        self._earlier = earlier
        self._needs: Needs = {}
        self._last = math.inf

    def establish(self, goals: Sequence[str], patience: float = math.inf) -> bool:
        """Add lemmas until the goals and the lemmas that they need are inductive. Return whether that succeeded.

        Give up after `patience` CTIs.
        """
        self._last = self._pool.counterexamples + patience
        while self._candidates.dropped.isdisjoint(goals) and self._pool.counterexamples < self._last:
            name = next((lemma for lemma in self._closure(goals) if lemma not in self._needs), None)
            if name is None:
                return True
            if not self._justify(name):
                self._drop(name)
        return False

    def establish_most(self, goals: Sequence[str]) -> list[str]:
        """Establish the goals, going on with the others when one is given up. Return those that are inductive."""
        while not self.establish(goals):
            left = [name for name in goals if name not in self._candidates.dropped]
            if len(left) == len(goals):  # the time is over
                return [name for name in goals if self._is_settled(name)]
            goals = left
        return list(goals)

    def find_gap(self, name: str) -> Stop | None:
        """Assume derived candidates while they exclude the CTIs of a goal. Return the first CTI that is left."""
        candidates, active = self._candidates, self._pool.active
        while self._support(name, active) is None:
            state, _ = self._solver.counterexample(candidates.compiled[name], self._compiled(active))
            if not any(map(self._assume, candidates.derived(state))):
                return Stop(name, self._solver.protocol, state)
        return None

    def result(self, goals: Iterable[str]) -> Needs:
        """Return the established goals with the lemmas that they need."""
        return {name: self._needs[name] for name in self._closure(goals)}

    def remainder(self) -> Needs:
        """Give up the goals, and return some of the clauses so far that are inductive without any declared property."""
        active = self._pool.active
        active[:] = [name for name in active if name in self._candidates.clauses]
        self._needs = {}
        return self.result(self.inductive(active)[:MAX_REMAINDER])

    def inductive(self, names: Sequence[str]) -> list[str]:
        """Return those of the lemmas that need no further ones."""
        open_ = [name for name in names if name in self._pool.active and name not in self._needs]
        open_ = [name for name in open_ if self._candidates.holds_initially(name)]
        while True:
            assumed = [name for name in self._pool.active if name in self._needs or name in open_]
            settled = [name for name in assumed if name in open_ or self._is_settled(name)]
            cores = {name: core for name in open_ if (core := self._support(name, settled)) is not None}
            if len(cores) == len(open_):
                self._needs |= cores
                return [name for name in names if name in settled]
            open_ = list(cores)

    def minimize(self, goals: Sequence[str]) -> None:
        """Remove each lemma that the others do not need, the most complex first."""
        members = self._closure(goals)
        for name in sorted(members, key=self._candidates.size, reverse=True):
            if name in members and name not in goals:
                others = [lemma for lemma in self._pool.active if lemma in members and lemma != name]
                users = [lemma for lemma in members if lemma != name and name in self._needs[lemma]]
                cores = list(
                    itertools.takewhile(_is_found, (self._support(user, others, insists=False) for user in users))
                )
                if len(cores) == len(users):
                    self._needs |= {user: core or [] for user, core in zip(users, cores, strict=True)}
                    members = self._closure(goals)
        _LOG.debug("minimised to %d goals", len(members))

    def _is_settled(self, name: str) -> bool:
        return all(lemma in self._needs for lemma in self._closure([name]))

    def _closure(self, goals: Iterable[str]) -> list[str]:
        """Return the goals and the lemmas that they need, as far as known, in breadth-first order."""
        closure = list(goals)
        for name in closure:
            closure += [lemma for lemma in self._needs.get(name, ()) if lemma not in closure]
        return closure

    def _justify(self, name: str) -> bool:
        """Look for lemmas under which every step preserves a goal. Return False if there are none."""
        candidates, active = self._candidates, self._pool.active
        is_lemma = name in active
        if is_lemma and not candidates.holds_initially(name):
            return False
        # Each lemma in the core becomes a goal, so prefer those that are goals already.
        spare = [
            lemma for lemma in active if lemma in self._needs or lemma in self._earlier or lemma in self._pool.seeds
        ]
        if is_lemma:
            spare = [*spare, name]
        spare = list(dict.fromkeys(spare))
        core = self._support(name, spare, insists=name in self._earlier)
        guesses = 0
        while core is None and (core := self._support(name, active)) is None:
            if guesses == CLAUSE_CTIS and name in candidates.clauses:
                return False
            if self._pool.is_late:
                self._last = 0
            if self._pool.counterexamples >= self._last:
                return True
            if self._pool.counterexamples % CTIS_PER_BATCH == 0:
                candidates.explore()
                self._drop_refuted()
            self._pool.counterexamples += 1
            is_refuted = is_lemma and not candidates.holds_in_samples(name)
            if is_refuted and name not in self._pool.invariants:
                return False
            state, model = self._solver.counterexample(candidates.compiled.get(name), self._compiled(active))
            if is_refuted:
                self._note_stop(name, state)
                return False
            if any(map(self._assume, candidates.derived(state))):
                continue
            guesses += 1
            if not any(map(self._assume, candidates.excluding(state))):
                _LOG.debug("no candidate excludes %s", state)
                self._note_stop(name, state)
                if is_lemma:
                    # Every inductive set of candidates holds before the step, and so after it.
                    candidates.explore_from([self._solver.successor(model)])
                    self._drop_refuted()
                return False
        spare = [lemma for lemma in spare if lemma in active]
        for unwanted in sorted(core, key=candidates.size, reverse=True):
            if unwanted in core and unwanted not in spare:
                others = [lemma for lemma in dict.fromkeys((*spare, *core)) if lemma != unwanted]
                fewer = self._support(name, others, insists=False)
                if fewer is not None:
                    core = fewer
        self._needs[name] = core
        _LOG.debug("preserved with %d lemmas: %s", len(core), name)
        return True

    def _note_stop(self, name: str, state: State) -> None:
        if name in self._pool.invariants:
            self._pool.stops.append(Stop(name, self._solver.protocol, state))

    def _assume(self, name: str) -> bool:
        """Add a candidate to the assumed lemmas. Return False if it is among them or cannot be encoded."""
        if name in self._pool.active:
            return False
        try:
            self._solver.assume(self._candidates.compile(name))
        except ModelError as error:
            _LOG.debug("cannot encode %s: %s", name, error.what)
            self._candidates.dropped.add(name)
            return False
        _LOG.debug("  assume %s", name)
        self._pool.active.append(name)
        return True

    def _drop_refuted(self) -> None:
        for name in list(self._pool.active):
            if name in self._candidates.clauses and not self._candidates.holds_in_samples(name):
                self._drop(name)

    def _drop(self, name: str) -> None:
        if name not in self._candidates.dropped:
            _LOG.debug("drop %s", name)
        if name in self._pool.seeds and name in self._pool.active:
            self._candidates.salvage(name)
        self._candidates.dropped.add(name)
        self._pool.active[:] = [lemma for lemma in self._pool.active if lemma != name]
        self._needs = {goal: core for goal, core in self._needs.items() if name not in (goal, *core)}

    def _compiled(self, names: Iterable[str]) -> list[ir.Property]:
        return [self._candidates.compiled[name] for name in names]

    def _support(self, name: str, assumed: Sequence[str], insists: bool = True) -> list[str] | None:
        core = self._solver.support(self._candidates.compiled.get(name), self._compiled(assumed), insists)
        return None if core is None else [lemma.name for lemma in core]


def _is_found(core: list[str] | None) -> bool:
    return core is not None
