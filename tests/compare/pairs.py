"""Comparison of two protocol instances, without files or a check of either."""

from quorate.checker.core import Limits
from quorate.checker.loading.importing import ModuleScope
from quorate.checker.workflows.compare.definitions import list_definition_changes
from quorate.checker.workflows.compare.pair import Pair
from quorate.checker.workflows.compare.review import review_change, start_lockstep
from quorate.checker.workflows.compare.side import Side
from quorate.checker.workflows.compare.version import Version, align_versions


def make_pair(base, candidate, *, is_exact=False):
    versions = align_versions(*(Version("model", protocol, ModuleScope()) for protocol in (base, candidate)))
    return Pair(Side.of(versions[0], base.parameters), Side.of(versions[1], candidate.parameters), is_exact=is_exact)


def changes(base, candidate):
    return list(list_definition_changes(make_pair(base, candidate)))


def review(base, candidate, *, bug="", states=200, is_exact=False, request=None):
    pair = make_pair(base, candidate, is_exact=is_exact)
    lockstep = start_lockstep(pair, Limits(states=states).begun(), lambda statistics: None)
    if lockstep:
        lockstep.run()
    return review_change(pair, lockstep, lambda: bug, request)


def weakenings(base, candidate, **options):
    return [weakening.text for weakening in review(base, candidate, **options).weakenings]


def edited(source, *changes):
    for old, new in zip(changes[::2], changes[1::2], strict=True):
        assert old in source, old
        source = source.replace(old, new)
    return source
