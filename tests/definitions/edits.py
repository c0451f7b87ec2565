"""Helpers for the tests that edit a step and ask the gate about it."""

from textwrap import indent

from quorate.checker import check

from ..compare.pairs import is_only_changed, weakenings
from ..support.edited_models import models


def under(test, lines):
    return f"if {test}:\n{indent(lines, '    ')}"


def is_green(folder, base, candidate, **options):
    return not weakenings(*models(folder, base, candidate), **options)


def is_changed(folder, base, candidate):
    return is_only_changed(*models(folder, base, candidate))


def holds(folder, source):
    return bool(check(*models(folder, source), exactly=True, engine="reference"))
