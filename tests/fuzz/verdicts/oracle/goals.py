"""Whether the reachable states of a model recover, with some of its bounds raised.

- The trace of a reachable state is replayed at the raised bounds. If one of its steps is disabled there, the state says
  nothing.
- A state recovers if one sequence of steps leads to the goal both with the bounds raised by 3 and with them raised by
  6, so reaching a bound enables no step. A pass may also rely on 6 and 9.
- A process that is down loses its volatile fields, after `when` has seen them. The goal and the timer rule see defaults
  in the other fields too, except those that differ from the default in some initial state.
- The senders of a process are the other live processes with an enabled action that sends to it.
- A literal range blocks a step, unless it is that of a ghost field.

The oracle gives up a search after 250 states, or 2,000 at 6 and 9. It therefore cannot confirm a stuck state from which
resends fill a network forever.
"""

import re
from functools import cache
from itertools import combinations

from .language import marks
from .recovery import MAX_POINTS, MAX_UNDECIDED, Instance, Lockstep
from .replay import Replay
from .system import declared

HEADROOM = 3


class GoalOracle:
    """A goal of a `Case`, in the states within `bounds`. If it `is_widened`, recovery may exceed literal ranges.

    A *situation* is a reachable state and the processes that stay down. An answer is None if it is unknown.
    """

    def __init__(self, case, goal, bounds, is_generous, is_widened=False):
        self._case, self._goal, self._bounds = case, goal, bounds
        self._is_generous, self._is_widened = is_generous, is_widened
        self.truth, self.options = case.truth(bounds), marks(goal)["recovery_goal"]
        self.raisable = frozenset(case.numbers).difference(case.fault_limits())
        self._searches = {}
        self._instance, self._replay = cache(self._instance), cache(self._replay)
        self._names_in = cache(self._names_in)

    def situations(self):
        refs = self._instance(frozenset(), 0).system.refs
        for state in self.truth.states:
            live = [ref for ref in refs if ref not in state.down | state.faulty]
            for count in range(max(0, self.options.get("down", 0) - len(state.down)) + 1):
                for more in combinations(live, count):
                    yield state, state.down.union(more)

    def all_recover(self, names):
        """Return whether every situation is known to recover with the named bounds raised by 3, and by 6."""
        return self.truth.exhaustive and all(self.recovers(*situation, names) for situation in self.situations())

    def find_stuck(self, choices):
        """Return a situation that is stuck whichever of these sets of bounds is raised, or None.

        A recovery may use twice the headroom, if it also replays with three times.
        """
        tries = [(names, headroom) for names in choices for headroom in (HEADROOM, 2 * HEADROOM)]
        for state, down in self.situations():
            if all(self.recovers(state, down, names, headroom) is False for names, headroom in tries):
                return state, down
            if sum(search.undecided for search in self._searches.values()) >= MAX_UNDECIDED:
                break
        return None

    def recovers(self, state, down, names, headroom=HEADROOM):
        """Return whether a recovery exists with some headroom that also replays with 3 more.

        The named bounds are raised, as are those in the goal's `headroom` and those that prune a step of the search.
        """
        names = self.raisable.intersection([*names, *self.options.get("headroom", ())])
        amounts = (headroom, headroom + HEADROOM) if names else (0,)
        search = self._search(names, amounts)
        states = [self._replay(names, by).end_of(state) if by else state for by in amounts]
        if not all(states):
            return None
        answer = None
        if self._pruning(search) <= names:
            answer = search.recovers(states, down)
        if self._pruning(search) <= names:
            return answer
        return self.recovers(state, down, names | self._pruning(search), headroom)

    def _search(self, names, amounts):
        if (names, amounts) not in self._searches:
            instances = [self._instance(names, by) for by in amounts]
            # Only a state that is stuck with the least headroom gets a search with more, so it may be larger.
            max_points = MAX_POINTS * (8 if amounts[0] > HEADROOM else 1)
            self._searches[names, amounts] = Lockstep(instances, self._is_generous, max_points)
        return self._searches[names, amounts]

    def _pruning(self, search):
        """Return the parameters that have pruned a step of a search so far."""
        exceeded = search.instances[0].system.domains.exceeded
        return frozenset().union(*map(self._names_in, exceeded))

    def _names_in(self, bound):
        """Return the raisable parameters on which a bound depends, also through derived ones."""
        names, rules = set(re.findall(r"\w+", bound)), declared(self._case.plain.Model, "derived")
        return self.raisable.intersection(names).union(
            *(self._names_in(rules[name].value) for name in names & set(rules))
        )

    def _system(self, names, by, **options):
        return self._case.system_class(self._case.plain, self._case.raised(self._bounds, names, by), **options)

    def _instance(self, names, by):
        return Instance(self._system(names, by, is_recovering=True, is_widened=self._is_widened), self._goal)

    def _replay(self, names, by):
        return Replay(self._system(names, by), self.truth.parents)
