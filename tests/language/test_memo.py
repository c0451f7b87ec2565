"""Introspection is remembered within a check, and never between checks."""

from quorate.models.language.hints import type_hints
from quorate.models.language.memo import once_per_check, unchanging_models


def test_result_is_kept_only_within_the_block():
    calls = []
    count = once_per_check(lambda subject: calls.append(subject) or len(calls))
    with unchanging_models():
        assert [count(int), count(int), count(bool)] == [1, 1, 2]
    assert [count(int), count(int)] == [3, 4]


def test_annotation_that_changes_between_checks_is_seen():
    class Model:
        field: int

    with unchanging_models():
        type_hints(Model).clear()
        assert type_hints(Model) == {"field": int}
    Model.__annotations__["field"] = bool
    with unchanging_models():
        assert type_hints(Model) == {"field": bool}
