"""Comparison of two protocol instances, without files or a check of either."""

from quorate.checker.loading.importing import ModuleScope
from quorate.checker.workflows.compare.definitions import list_definition_changes
from quorate.checker.workflows.compare.pair import Pair
from quorate.checker.workflows.compare.review import review_change
from quorate.checker.workflows.compare.side import Side
from quorate.checker.workflows.compare.version import Version, align_versions


def make_pair(base, candidate, *, is_exact=False):
    versions = align_versions(*(Version("model", protocol, ModuleScope()) for protocol in (base, candidate)))
    return Pair(Side.of(versions[0], base.parameters), Side.of(versions[1], candidate.parameters), is_exact=is_exact)


def changes(base, candidate):
    return list(list_definition_changes(make_pair(base, candidate)))


def review(base, candidate, *, is_exact=False):
    return review_change(make_pair(base, candidate, is_exact=is_exact))


def weakenings(base, candidate, **options):
    return [weakening.text for weakening in review(base, candidate, **options).weakenings]


def changed_steps(base, candidate, **options):
    """Return the entries that `--accept-steps` accepts."""
    return [weakening.text for weakening in review(base, candidate, **options).weakenings if weakening.is_step]


def weaker(base, candidate, **options):
    """Return the other entries."""
    return [weakening.text for weakening in review(base, candidate, **options).weakenings if not weakening.is_step]


def is_only_changed(base, candidate):
    """Return whether a change needs an acceptance, and `--accept-steps` gives it."""
    found = review(base, candidate).weakenings
    return bool(found) and all(weakening.is_step for weakening in found)


def edited(source, *changes):
    for old, new in zip(changes[::2], changes[1::2], strict=True):
        assert old in source, old
        source = source.replace(old, new)
    return source
