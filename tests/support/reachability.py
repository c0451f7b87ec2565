"""A naive search for all reachable states."""

from itertools import islice

from quorate.checker.semantics import Outcome
from quorate.checker.semantics.traversal import BreadthFirst


def successors(system, state):
    return [tried.state for _, tried in system.attempts(state) if isinstance(tried, Outcome)]


def reachable(system, most=None):
    return list(islice(BreadthFirst(successors(system, None), lambda state: successors(system, state)), most))
