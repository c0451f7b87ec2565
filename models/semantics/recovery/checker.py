"""The decision whether a state is stuck, and whether a bound could be the cause."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import combinations, islice
from typing import NamedTuple

from ...language import ModelError, Protocol
from ...language.faults import byzantine_parameters
from ...language.parameters import Derived, parameter_type
from ...language.recovery import RecoveryGoal
from ..properties import PropertyFailed
from ..state import State
from ..system import System
from .predicates import Down
from .scope import UNRESTRICTED, RecoveryScope
from .search import Effort, RecoverySearch, Undecided
from .system import OVERFLOW, Point, RecoverySystem

HEADROOM = 3
"""The amount by which bounds are raised. A state counts as stuck only if twice this amount does not help."""

LATER_STATES = 30
"""The number of later states that are tried in order to rule out a bound as the cause."""


class Certainty(NamedTuple):
    """Whether a bound could be the reason that a state is stuck.

    It `is_certain` if the state leads to a closed set of states that no bound limits. Otherwise, raising `bounds` by
    `headroom` did not help, and `doubts` names the other limits that were not ruled out.
    """

    is_certain: bool
    headroom: int
    bounds: tuple[str, ...]
    doubts: tuple[str, ...]


@dataclass(frozen=True)
class Stuck:
    """Evidence that a goal is unreachable from a state while the processes in `down` stay down.

    `start` is the state of `search` at which recovery starts.
    """

    down: Down
    search: RecoverySearch = field(compare=False, repr=False)
    start: Point = field(compare=False, repr=False)
    assess: Callable[[], Certainty] = field(compare=False, repr=False)

    @cached_property
    def certainty(self) -> Certainty:
        """The result of `assess`. That takes many searches, which only the state that is reported is worth."""
        return self.assess()

    def meets_overflow(self) -> bool:
        """Return whether one of the next steps is left out because it would exceed a literal range."""
        pruned = self.search.system.pruned
        pruned.clear()
        deque(islice(self.search.later_points(self.start), LATER_STATES), 0)
        return OVERFLOW in pruned


class RecoveryChecker:
    """A test of one goal in the states of a system. `applied` counts the states that met the precondition.

    The goal's `headroom` and the bounds that prune a step are raised in every search. Silent bounds are raised only for
    a state that does not recover otherwise, since a larger instance is slower and can behave differently. `needed`
    collects those with which such a state did recover. `efforts` are the means that a complete search may use.
    """

    def __init__(
        self,
        system: System,
        goal: RecoveryGoal,
        scope: RecoveryScope = UNRESTRICTED,
        make_search: Callable[[RecoverySystem], RecoverySearch] = RecoverySearch,
    ) -> None:
        self.goal = goal
        self.scope = scope
        self.applied = 0
        self.system = system
        self.efforts = tuple(Effort)
        self._make_search = make_search
        self._kept = byzantine_parameters(type(system.protocol)).union(scope.bounds.thresholds if scope.bounds else ())
        self._raised = set(goal.headroom) - self._kept
        self.needed: set[str] = set()
        self._searches: dict[tuple[int, frozenset[str]], RecoverySearch] = {}
        self._earlier_work = 0
        self._known: dict[tuple[object, ...], Stuck | None] = {}

    @property
    def work(self) -> int:
        """The `work` of all searches so far."""
        return self._earlier_work + sum(search.work for search in self._searches.values())

    @property
    def reads_network(self) -> bool:
        """Whether recovery depends on the messages of a state."""
        return self._search_with(HEADROOM).system.keeps_messages or self.goal.forwarded is not None

    def list_first_searches(self) -> list[RecoverySearch]:
        """Return the searches that `find_stuck` tries first. A state recovers if it does so in any of them."""
        searches = [self._search_with(HEADROOM)]
        if self.needed:
            searches.append(self._search_with(HEADROOM, self.needed))
        return searches

    def find_stuck(self, state: State) -> Stuck | None:
        """Return evidence that the state is stuck, or None if it recovers. Raises: `Undecided`, `PropertyFailed`."""
        near = self._search_with(HEADROOM)
        key = state.shared, state.processes, state.faults, state.network if self.reads_network else None
        if key not in self._known:
            starts = near.system.starts(state, self.list_choices_of_down(state))
            self.applied += bool(starts)
            suspects = [down for down, start in starts.items() if not near.finds_goal_quickly(start)]
            if self.needed:  # the usual reason for a suspect by now, and cheaper than a complete search
                suspects = [down for down in suspects if not self._recovers_with(self.needed, state, down)]
            self._known[key] = self._examine(state, suspects)
        return self._known[key]

    def list_choices_of_down(self, state: State) -> Iterator[Down]:
        """Yield each set of processes that may stay down, whatever the precondition says."""
        already = tuple(ref for ref in self.system.refs if self.system.is_down(state, ref))
        others = [ref for ref in self.system.refs if self.system.takes_steps(state, ref)]
        for count in range(max(0, self.goal.down - len(already)) + 1):
            yield from ((*already, *more) for more in combinations(others, count))

    def is_stuck_with_messages(self, state: State, down: Down) -> bool:
        """Return whether a state is certain to stay stuck if the messages in flight are not lost."""
        other = RecoveryChecker(self.system, replace(self.goal, reliable=True), self.scope, self._make_search)
        other.efforts = Effort.SMALL, Effort.SEPARATE
        try:
            return other._examine(state, [down]) is not None
        except (Undecided, PropertyFailed):
            return False

    def _examine(self, state: State, suspects: list[Down]) -> Stuck | None:
        for effort in self.efforts:
            undecided = []
            for down in suspects:
                try:
                    if stuck := self._confirm(state, down, effort):
                        return stuck
                except Undecided:
                    undecided.append(down)
            suspects = sorted(undecided, key=len, reverse=True)  # fewer live processes have fewer states
        if suspects:
            raise Undecided(suspects[0])
        return None

    def _confirm(self, state: State, down: Down, effort: Effort) -> Stuck | None:
        """Search completely at both headrooms, after adding any bound that prunes a step to those raised."""
        near, far = self._search_with(HEADROOM), self._search_with(2 * HEADROOM)
        near_start, far_start = near.system.start(state, down), far.system.start(state, down)
        if near_start is None or far_start is None or far.finds_goal_quickly(far_start):
            return None
        for search, start in ((near, near_start), (far, far_start)):
            try:
                if search.can_recover(start, effort):
                    return None
            except Undecided:
                if self._raise_also(search.system.pruned):
                    return self._confirm(state, down, effort)
                if self._recovers_with(self._silent_bounds(near), state, down):
                    return None
                raise
            if self._raise_also(search.system.pruned):
                return self._confirm(state, down, effort)
        silent, raised = self._silent_bounds(near), set(self._raised)
        recovers = self._recovers_with(silent, state, down, is_thorough=True)
        if recovers:
            return None
        if raised != self._raised:
            return self._confirm(state, down, effort)
        widest = self._search_with(2 * HEADROOM, silent) if recovers is False else far
        return self._build_evidence(down, near_start, widest)

    def _build_evidence(self, down: Down, start: Point, widest: RecoverySearch) -> Stuck:
        """Describe the complete searches from `start` that found no goal, of which `widest` had the highest bounds."""
        near, far, known = self._search_with(HEADROOM), self._search_with(2 * HEADROOM), self.scope.bounds
        pruned, silent = set(far.system.pruned or self._raised), self._silent_bounds(near)
        is_closed = not near.system.pruned and not far.system.pruned and near.closure == far.closure

        def assess() -> Certainty:
            is_trapped = is_closed or _leads_to_trap(near, far, start)
            limits = {*(() if is_trapped else pruned), *silent, *(known.silent if known else ())}
            given, highest = self.system.protocol.parameters, widest.system.system.protocol.parameters
            tried = {name for name in limits if name in given and highest[name] >= given[name] + 2 * HEADROOM}
            is_certain = is_trapped and known is not None and not limits
            return Certainty(is_certain, 2 * HEADROOM, tuple(sorted(tried)), tuple(sorted(limits - tried)))

        return Stuck(down, near, start, assess)

    def _silent_bounds(self, search: RecoverySearch) -> frozenset[str]:
        """Return the bounds that a search may have used up without pruning a step, and that are not raised yet."""
        known = self.scope.bounds
        if known is None:
            return frozenset()
        # a goal that names its bounds leaves the others out on purpose
        counters = frozenset() if self.goal.headroom else known.counters
        # a request may have no effect only because every value is stored already
        return (counters | known.symbols if search.system.has_idle_request else counters) - self._raised

    def _recovers_with(
        self, silent: Collection[str], state: State, down: Down, *, is_thorough: bool = False
    ) -> bool | None:
        """Return whether a state recovers with these bounds raised too, or None if that stays undecided.

        Unless it `is_thorough`, it only dives.
        """
        if not silent:
            return False
        answer: bool | None = False
        for headroom in (HEADROOM, 2 * HEADROOM):
            try:
                search = self._search_with(headroom, silent)
                start = search.system.start(state, down)
                if start is None:
                    answer = None
                    continue
                recovers = search.finds_goal_quickly(start)
                if not recovers and is_thorough and answer is False:
                    recovers = _can_recover_cheaply(search, start)
                    if not recovers and self._raise_also(search.system.pruned):
                        return None
                if recovers:
                    self.needed.update(silent)
                    return True
            except (Undecided, ModelError, PropertyFailed):  # the model need not support the larger instance
                answer = None
        return answer

    def _raise_also(self, bounds: Collection[str]) -> bool:
        """Add integer parameters to those that are raised, and return whether any was new."""
        defaults, behind = self.system.protocol._defaults, self.scope.bounds.behind if self.scope.bounds else ()
        names = {*bounds, *(other for name, other in behind if name in bounds)}
        new = {name for name in names if parameter_type(defaults.get(name)) is int} - self._raised - self._kept
        if new:
            self._raised |= new
            self._earlier_work, self._searches = self.work, {}
        return bool(new)

    def _search_with(self, headroom: int, silent: Collection[str] = ()) -> RecoverySearch:
        key = headroom, frozenset(silent)
        if key not in self._searches:
            protocol = raise_bounds(self.system.protocol, sorted(self._raised.union(silent)), headroom)
            self._searches[key] = self._make_search(RecoverySystem(protocol, self.goal, self.scope.without))
        return self._searches[key]


def _can_recover_cheaply(search: RecoverySearch, start: Point) -> bool:
    try:
        return search.can_recover(start, Effort.SMALL)
    except Undecided:
        return search.can_recover(start, Effort.SEPARATE)


def _leads_to_trap(near: RecoverySearch, far: RecoverySearch, start: Point) -> bool:
    """Return whether some later state has a search that hits no bound and does not grow with the headroom."""
    for point in islice(near.later_points(start), LATER_STATES):
        same = far.system.translate(point, near.system)
        if _is_closed(near, point) and _is_closed(far, same) and near.closure == far.closure:
            return True
    return False


def _is_closed(search: RecoverySearch, point: Point) -> bool:
    try:
        return not search.can_recover(point, Effort.SMALL) and not search.system.pruned
    except Undecided:
        return False


def raise_bounds(protocol: Protocol, names: list[str], headroom: int) -> Protocol:
    """Raise the bounds by at least `headroom`. Derived ones come last, since their rule may raise them further."""
    wanted = {name: protocol.parameters[name] + headroom for name in names}
    plain = _set_all(protocol, {n: wanted[n] for n in names if not isinstance(protocol._defaults[n], Derived)})
    return _set_all(plain, {name: value for name, value in wanted.items() if plain.parameters[name] < value})


def _set_all(protocol: Protocol, raised: dict[str, int]) -> Protocol:
    """Set the bounds together or, if a parameter constraint forbids that, as many of them as it allows."""
    with suppress(ModelError):
        return protocol.with_parameters(**raised)
    for name, value in raised.items():
        with suppress(ModelError):
            protocol = protocol.with_parameters(**{name: value})
    return protocol
