"""The helper that thins a sweep: a few of its cases run before each landing, and the others are marked `slow`."""

from fnmatch import fnmatchcase
from hashlib import sha256

import pytest


def thin(*patterns, sample=0):
    """Keep the cases whose ids match a pattern, and a `sample` of the others. Mark the rest as slow.

    The sample depends on the ids alone. So every run has the same, a new case displaces at most one, and two sweeps
    over the same models share their compiled code.
    """
    return pytest.mark.thin(patterns=patterns, sample=sample)


def select_cases(ids, patterns, sample):
    """Return the ids that `thin` keeps. Raises: `ValueError` if a pattern matches none, or none is kept."""
    kept = set()
    for pattern in patterns:
        matching = [name for name in ids if fnmatchcase(name, pattern)]
        if not matching:
            raise ValueError(f"no case matches {pattern!r}; the cases are {', '.join(ids)}")
        kept.update(matching)
    others = sorted(set(ids) - kept, key=lambda name: sha256(name.encode()).digest())
    kept.update(others[:sample])
    if not kept:
        raise ValueError("no case is kept; use pytest.mark.slow for a whole test")
    return kept


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem(name):
    """Apply `thin`. Unlike later hooks, this one sees all cases of a function, whichever the command line names."""
    cases = yield
    if not isinstance(cases, list) or not cases:
        return cases
    marker = cases[0].get_closest_marker("thin")
    if marker is None:
        return cases
    try:
        kept = select_cases([case.callspec.id for case in cases if hasattr(case, "callspec")], **marker.kwargs)
    except ValueError as error:
        raise pytest.Collector.CollectError(f"thin() on {name}: {error}") from None
    for case in cases:
        if case.callspec.id not in kept:
            case.add_marker(pytest.mark.slow)
    return cases
