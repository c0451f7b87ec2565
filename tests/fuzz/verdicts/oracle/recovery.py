"""The oracle's recovery check: a search for the goal that takes each step at several bounds in lockstep.

A primary numbers its heartbeats up to a bound. Once it gets there, it falls silent and the timer of its standby fires.
At a higher bound the same steps leave the timer disabled, so that run is no recovery.
"""

from functools import cache, cached_property

from .language import Fifo, marks
from .replay import by_name, repeat
from .system import Action, State, declared, marked

MAX_POINTS = 250
"""The limit of the search from one state."""

MAX_UNDECIDED = 3
"""The searches that may reach that limit before the oracle gives up on a goal."""


class Instance:
    """A goal in a system that `is_recovering`."""

    def __init__(self, system, goal):
        self.system, self.goal, self.options = system, goal, marks(goal)["recovery_goal"]
        self.enabled, self.is_reached = cache(self.enabled), cache(self.is_reached)

    def start(self, state, down):
        """Return the state at which recovery starts if these processes stay down, or None if it need not recover."""
        system, network = self.system, ()
        if self.options.get("reliable") or isinstance(system.network, Fifo):
            network = state.network
        start = State(state.fields, network, frozenset(), system.initial.budgets, down, faulty=state.faulty)
        if "when" in self.options and not self.options["when"](system.view(start)):
            return None
        for ref in down:
            start = system.reset(start, ref, declared(system.classes[ref], "volatile"))
        return _without_dead_letters(start)

    def is_reached(self, state):
        return self.goal(self._view(state))

    def enabled(self, state):
        """Return the steps that recovery may take, by name."""
        steps = [step for step in self.system.steps(state) if isinstance(step.result, State) and self._allows(step)]
        if "resets_timer" in self.options:
            steps = [step for step in steps if not self._is_reset(state, step, steps)]
        if state.down:
            steps = [step._replace(result=_without_dead_letters(step.result)) for step in steps]
        return by_name(steps)

    def _allows(self, step):
        if "operator_action" in step.marks or ("from_client" in step.marks and self.options.get("idle")):
            return False
        return "failure" not in step.marks or "timer" in step.marks

    def _is_reset(self, state, step, steps):
        """Return whether a step is a timer that the goal's rule keeps from firing."""
        if "timer" not in step.marks or step.name.actor is None:
            return False
        ref, protocol = step.name.actor, self._view(state)
        senders = {other.name.actor for other in steps if isinstance(other.name, Action) and ref in other.receivers}
        return self.options["resets_timer"](protocol, getattr(protocol, ref.cluster)[ref], frozenset(senders - {ref}))

    def _view(self, state):
        """Return a state as the goal and the timer rule see it."""
        for ref in state.down:
            state = self.system.reset(state, ref, self._hidden[ref.cluster])
        return self.system.view(state)

    @cached_property
    def _hidden(self):
        """For each cluster, the fields that show their defaults in a process that is down."""
        system = self.system
        hidden = {ref.cluster: set(names) for ref, names in zip(system.refs, system.storage, strict=False)}
        for initial in system.initials:
            if all(holds(system.view(initial)) for holds in marked(system.model, "assume")):
                for number, ref in enumerate(system.refs):
                    values = zip(
                        system.storage[number], initial.fields[number], system.initial.fields[number], strict=True
                    )
                    # A volatile field needs no exception: the crash has reset it.
                    hidden[ref.cluster] -= {name for name, value, default in values if value != default}
        return hidden


def _without_dead_letters(state):
    """Drop the messages to processes that stay down. They would only make the search endless."""
    return state._replace(network=tuple(sent for sent in state.network if sent.to not in state.down))


class Lockstep:
    """A search for one sequence of steps that leads to the goal in each of several instances.

    quorate's rule for repeated requests lies between two simple ones: if `is_generous`, there is any number of them,
    and otherwise only one. `undecided` counts the searches that reached their limit.
    """

    def __init__(self, instances, is_generous, max_points=MAX_POINTS):
        self.instances, self._is_generous, self._max_points = instances, is_generous, max_points
        self._needs_request = instances[0].options.get("probe", False)
        self._answers, self.undecided = {}, 0

    def recovers(self, states, down):
        """Return whether the goal is reachable or not required, or None if unknown. `states` has one per instance."""
        starts = tuple(instance.start(state, down) for instance, state in zip(self.instances, states, strict=True))
        if not any(starts):
            return True
        if not all(starts):  # the precondition depends on the bounds
            return None
        point = starts, False
        if point not in self._answers:
            self._answers[point] = self._search(point)
        return self._answers[point]

    def _search(self, start):
        """Search breadth-first. A point has a state of each instance, and whether a request was accepted."""
        parents, points = {start: None}, [start]
        for point in points:  # grows while it is read
            if self._answers.get(point) or self._is_goal(*point):
                while point is not None:
                    self._answers[point] = True
                    point = parents[point]
                return True
            if len(points) > self._max_points:
                self.undecided += 1
                return None
            for after in self._successors(*point):
                if after not in parents and self._answers.get(after) is not False:
                    parents[after] = point
                    points.append(after)
        self._answers.update(dict.fromkeys(points, False))
        return False

    def _is_goal(self, states, has_request):
        if self._needs_request and not has_request:
            return False
        return all(instance.is_reached(state) for instance, state in zip(self.instances, states, strict=True))

    def _successors(self, states, has_request):
        lowest, *higher = (instance.enabled(state) for instance, state in zip(self.instances, states, strict=True))
        for step in (step for group in lowest.values() for step in group):
            results = (step.result, *(repeat(step, enabled) for enabled in higher))
            is_request = self._needs_request and "from_client" in step.marks
            if not all(results) or (is_request and has_request and not self._is_generous):
                continue
            has_effect = step.result.fields != states[0].fields or (self._is_generous and bool(step.receivers))
            yield results, has_request or (is_request and has_effect)
