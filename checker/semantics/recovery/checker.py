"""The decision whether a state is stuck, and whether a bound could be the cause.

A few runs that deliver every message promptly come first, and nearly always reach the goal. If they do not, a search
tries all interleavings, and `separate.py` explores each process on its own.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from itertools import combinations, filterfalse

from ....models.language import ModelError, Protocol
from ....models.language.faults import byzantine_parameters
from ....models.language.limits import declared_limits
from ....models.language.parameters import Derived, parameter_type
from ....models.language.protocol import try_parameters
from ....models.language.recovery import RecoveryGoal
from ..properties import PropertyFailed
from ..raised_states import NotExtendable
from ..state import State
from ..system import System
from .predicates import Down
from .scope import UNRESTRICTED, RecoveryScope
from .search import Effort, RecoverySearch, Undecided
from .stuck import Certainty, Stuck, leads_to_trap
from .system import FAILED_STEP, OVERFLOW, Point, RecoverySystem

HEADROOM = 3
"""The amount by which bounds are raised. A state counts as stuck only if twice this amount does not help."""


class UnknownStart(Undecided):
    """A state needs higher bounds to recover, and it is not known which state its runs reach with them."""


class RecoveryChecker:
    """A test of one goal in the states of a system. `applied` counts the tests that met the precondition.

    The goal's `headroom` and the bounds that prune a step are raised in every search. Silent bounds are raised only for
    a state that does not recover otherwise, since a larger instance is slower and can behave differently. `needed`
    collects those with which such a state did recover. `efforts` are the means that a complete search may use.

    A silent bound that `headroom` does not name may be a limit of the protocol, such as a number of retries. So it may
    silence a sender after all if a state does not recover otherwise, and `used_up` then names it.

    A limit of the design is not raised, since that would refill what a run has leaked.

    Values may exceed their literal ranges by `slack`.
    """

    def __init__(
        self,
        system: System,
        goal: RecoveryGoal,
        scope: RecoveryScope = UNRESTRICTED,
        make_search: Callable[[RecoverySystem], RecoverySearch] = RecoverySearch,
        slack: int = 0,
    ) -> None:
        self.goal = goal
        self.scope = scope
        self.applied = 0
        self.system = system
        self.efforts = tuple(Effort)
        self._make_search, self._slack = make_search, slack
        self._kept = byzantine_parameters(type(system.protocol)).union(scope.bounds.thresholds if scope.bounds else ())
        self._kept |= declared_limits(type(system.protocol))
        self._raised = set(goal.headroom) - self._kept
        if scope.bounds:
            self._kept |= scope.bounds.limits - self._raised
        self.needed: set[str] = set()
        self.used_up: frozenset[str] = frozenset()
        self.last_suspect: Down = ()
        """The processes that stay down in the latest complete search."""
        self._on_senders = self._find_bounds_on_senders()
        self._unnamed = self._on_senders - self._raised
        self._searches: dict[tuple[int, frozenset[str], frozenset[str]], RecoverySearch] = {}
        self._earlier_work = 0
        self._known: dict[tuple[object, ...], tuple[Stuck | None, bool]] = {}

    def _find_bounds_on_senders(self) -> frozenset[str]:
        """Return the bounds that could let a timer fire by silencing a sender, although they prune no step."""
        known = self.scope.bounds
        if self.goal.resets_timer is None:
            return frozenset()
        if known is None:
            return frozenset(self._raised)
        return known.on_senders & (known.counters | self._raised)

    @cached_property
    def with_wider_ranges(self) -> RecoveryChecker:
        """The same test with room above each literal range."""
        return RecoveryChecker(self.system, self.goal, self.scope, self._make_search, slack=2 * HEADROOM)

    @property
    def work(self) -> int:
        """The `work` of all searches so far."""
        return self._earlier_work + sum(search.work for search in self._searches.values())

    @property
    def raised(self) -> frozenset[str]:
        """The bounds that every search raises by now."""
        return frozenset(self._raised)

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

    def identify(self, state: State) -> tuple[object, ...]:
        """Return the parts of a state on which its recovery depends."""
        return state.shared, state.processes, state.faults, state.network if self.reads_network else None

    def find_stuck(self, state: State) -> Stuck | None:
        """Return evidence that the state is stuck, or None if it recovers. Raises: `Undecided`, `PropertyFailed`."""
        key = self.identify(state)
        if key not in self._known:
            try:
                self._known[key] = self._decide(state)
            except NotExtendable:
                self._known[key] = None, self._dive_without_headroom(state)
        stuck, applies = self._known[key]
        self.applied += applies
        return stuck

    def _decide(self, state: State) -> tuple[Stuck | None, bool]:
        """Return the evidence, and whether the state meets the precondition."""
        self.last_suspect = ()
        starts = self._list_starts(self._search_with(HEADROOM), state, self.list_choices_of_down(state))
        if self.used_up or not self._unnamed:
            stuck = self._examine(state, self._list_suspects(state, starts))
        else:
            stuck = self._examine_limits_on_senders(state, starts)
        return stuck, bool(starts)

    def _examine_limits_on_senders(self, state: State, starts: dict[Down, list[Point]]) -> Stuck | None:
        suspects = self._list_suspects(state, starts)
        with suppress(Undecided):
            if self._examine(state, suspects) is None:
                return None
        self.used_up, is_shown = self._unnamed, False
        try:
            stuck = self._examine(state, suspects)
            is_shown = stuck is None
            return stuck
        finally:
            if not is_shown:
                self.used_up = frozenset()

    def _dive_without_headroom(self, state: State) -> bool:
        """Return whether a state meets the precondition. Raises: `UnknownStart` unless it recovers as it is."""
        search = self._search_with(0)
        starts = search.system.starts(state, self.list_choices_of_down(state))
        for down, start in starts.items():
            if not search.finds_goal_quickly(start):
                raise UnknownStart(down)
        return bool(starts)

    def _list_suspects(self, state: State, starts: dict[Down, list[Point]]) -> list[Down]:
        near = self._search_with(HEADROOM)
        suspects = [down for down, points in starts.items() if not all(map(near.finds_goal_quickly, points))]
        if self.needed:  # the usual reason for a suspect by now, and cheaper than a complete search
            return [down for down in suspects if not self._recovers_with(self.needed, state, down)]
        return suspects

    def _list_starts(self, search: RecoverySearch, state: State, choices: Iterable[Down]) -> dict[Down, list[Point]]:
        """Return the points of a search that the runs to a state reach, for each choice that meets the precondition.

        Raises: `NotExtendable` if they are not known, unless every guess recovers.
        """
        states, are_reached = search.system.states.translate(state, with_messages=self.reads_network)
        choices, starts = list(choices), dict[Down, list[Point]]()
        for raised in states:
            for down, start in search.system.starts(raised, choices).items():
                if not (are_reached or search.finds_goal_quickly(start)):
                    raise NotExtendable
                starts.setdefault(down, []).append(start)
        return starts

    def _starts_with(self, search: RecoverySearch, state: State, down: Down) -> list[Point]:
        return self._list_starts(search, state, [down]).get(down, [])

    def list_choices_of_down(self, state: State) -> Iterator[Down]:
        """Yield each set of processes that may stay down, whatever the precondition says."""
        already = tuple(ref for ref in self.system.refs if self.system.is_down(state, ref))
        others = [ref for ref in self.system.refs if self.system.takes_steps(state, ref)]
        for count in range(max(0, self.goal.down - len(already)) + 1):
            yield from ((*already, *more) for more in combinations(others, count))

    def is_stuck_with_messages(self, state: State, down: Down) -> bool:
        """Return whether a state is certain to stay stuck if the messages in flight are not lost."""
        other = RecoveryChecker(self.system, replace(self.goal, reliable=True), self.scope, self._make_search)
        other.efforts, other.used_up = (Effort.SMALL, Effort.SEPARATE), self._unnamed
        try:
            return other._examine(state, [down]) is not None
        except Undecided, NotExtendable, PropertyFailed:
            return False

    def _examine(self, state: State, suspects: list[Down]) -> Stuck | None:
        for effort in self.efforts:
            undecided = []
            for down in suspects:
                self.last_suspect = down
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
        near_starts, far_starts = self._starts_with(near, state, down), self._starts_with(far, state, down)
        if not near_starts or all(map(far.finds_goal_quickly, far_starts)):
            return None
        stuck_starts = []
        for search, starts in ((near, near_starts), (far, far_starts)):
            try:
                stuck_start = next(filterfalse(partial(search.can_recover, effort=effort), starts), None)
            except Undecided:
                if self._raise_also(search.system.pruned):
                    return self._confirm(state, down, effort)
                if self._recovers_with(self._silent_bounds(near), state, down):
                    return None
                raise
            if stuck_start is None:
                return None
            if self._raise_also(search.system.pruned):
                return self._confirm(state, down, effort)
            stuck_starts.append(stuck_start)
        silent, raised = self._silent_bounds(near), set(self._raised)
        recovers = self._recovers_with(silent, state, down, is_thorough=True)
        if recovers:
            return None
        if raised != self._raised:
            return self._confirm(state, down, effort)
        widest = self._search_with(2 * HEADROOM, silent) if recovers is False else far
        return self._build_evidence(down, stuck_starts[0], widest)

    def _build_evidence(self, down: Down, start: Point, widest: RecoverySearch) -> Stuck:
        """Describe the complete searches from `start` that found no goal, of which `widest` had the highest bounds."""
        near, far, known = self._search_with(HEADROOM), self._search_with(2 * HEADROOM), self.scope.bounds
        pruned, silent = set(far.system.pruned or self._raised), self._silent_bounds(near)
        is_closed = not near.system.pruned and not far.system.pruned and near.closure == far.closure

        def assess() -> Certainty:
            is_trapped = is_closed or leads_to_trap(near, far, start)
            limits = {*(() if is_trapped else pruned), *silent, *(known.silent if known else ())}
            given, highest = self.system.protocol.parameters, widest.system.system.protocol.parameters
            tried = {name for name in limits if name in given and highest[name] >= given[name] + 2 * HEADROOM}
            is_certain = is_trapped and known is not None and not limits
            return Certainty(is_certain, 2 * HEADROOM, tuple(sorted(tried)), tuple(sorted(limits - tried)))

        meets_failure = not {FAILED_STEP, OVERFLOW}.isdisjoint(far.system.pruned | widest.system.pruned)
        return Stuck(down, near, start, assess, meets_failure, frozenset(far.system.pruned | widest.system.pruned))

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
                starts = self._starts_with(search, state, down)
                if not starts:
                    answer = None
                    continue
                recovers = all(map(search.finds_goal_quickly, starts))
                if not recovers and is_thorough and answer is False:
                    recovers = all(_can_recover_cheaply(search, start) for start in starts)
                    if not recovers and self._raise_also(search.system.pruned):
                        return None
                if recovers:
                    self.needed.update(silent)
                    return True
            except Undecided, ModelError, PropertyFailed:  # the model need not support the larger instance
                answer = None
        return answer

    def _raise_also(self, bounds: Collection[str]) -> bool:
        """Add integer parameters to those that are raised, and return whether any was new."""
        defaults, behind = self.system.protocol._defaults, self.scope.bounds.behind if self.scope.bounds else ()
        names = {*bounds, *(other for name, other in behind if name in bounds)}
        new = {name for name in names if parameter_type(defaults.get(name)) is int} - self._raised - self._kept
        if new:
            self._raised |= new
            if self.scope.bounds:
                self.needed |= new & self.scope.bounds.enforced
            self._earlier_work, self._searches = self.work, {}
        return bool(new)

    def _search_with(self, headroom: int, silent: Collection[str] = ()) -> RecoverySearch:
        key = headroom, frozenset(silent), self.used_up
        if key not in self._searches:
            yielding = self.scope.bounds.yielding - self._kept if self.scope.bounds else ()
            protocol = raise_bounds(self.system.protocol, sorted(self._raised.union(silent)), headroom, yielding)
            unlimited = sorted(self._on_senders - self.used_up)
            wider = raise_bounds(protocol, unlimited, HEADROOM, yielding) if unlimited else None
            system = RecoverySystem(protocol, self.goal, self.scope, self.system, wider, self._slack)
            self._searches[key] = self._make_search(system)
        return self._searches[key]


def _can_recover_cheaply(search: RecoverySearch, start: Point) -> bool:
    try:
        return search.can_recover(start, Effort.SMALL)
    except Undecided:
        return search.can_recover(start, Effort.SEPARATE)


def raise_bounds(protocol: Protocol, names: list[str], headroom: int, yielding: Collection[str]) -> Protocol:
    """Raise the bounds by at least `headroom`. Derived ones come last, since their rule may raise them further."""
    wanted = {name: protocol.parameters[name] + headroom for name in names}
    plain = {name: wanted[name] for name in names if not isinstance(protocol._defaults[name], Derived)}
    protocol = _set_all(protocol, plain, yielding)
    missing = {name: value for name, value in wanted.items() if protocol.parameters[name] < value}
    return _set_all(protocol, missing, yielding)


def _set_all(protocol: Protocol, raised: dict[str, int], yielding: Collection[str]) -> Protocol:
    """Set the bounds together or, if a parameter constraint forbids that, as many of them as it allows."""
    together = try_parameters(protocol, raised, yielding)
    if together is not None:
        return together
    for name, value in raised.items():
        protocol = try_parameters(protocol, {name: value}, {*raised, *yielding}) or protocol
    return protocol
