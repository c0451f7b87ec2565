"""The items that a page marks as changed."""

import pytest

from quorate.traces.export.page.values import ValueTable
from quorate.traces.stored.encoded import EncodedDict, EncodedRecord, EncodedSet


def entry(term):
    return EncodedRecord({"term": term}, "Entry")


@pytest.mark.parametrize(
    ("old", "new", "changes"),
    [
        ([0, 1, 0], [1, 0, 0], [("0", 0, 1), ("1", 1, 0)]),
        ([entry(1), entry(2)], [entry(2), entry(3)], [("0", entry(1), None), ("1", None, entry(3))]),
        ([entry(1), entry(2)], [entry(1), entry(3)], [("1/term", 2, 3)]),
        ([1, 2, 3], [2, 3], [("0", 1, None)]),
        (EncodedSet([1, 3]), EncodedSet([2, 3]), [("0", 1, None), ("0", None, 2)]),
        (EncodedSet([1, 1]), EncodedSet([1]), [("1", 1, None)]),
        (EncodedDict(a=1, b=[1]), EncodedDict(b=[1, 2]), [("a", 1, None), ("b/1", None, 2)]),
        (entry(1), EncodedRecord({"term": 1}, "Vote"), [("", entry(1), EncodedRecord({"term": 1}, "Vote"))]),
    ],
)
def test_a_change_names_the_innermost_item(old, new, changes):
    table = ValueTable()
    found = [("/".join(path), *numbers) for path, *numbers in table.compare(table.add(old), table.add(new))]
    assert found == [
        (path, *(None if value is None else table.add(value) for value in values)) for path, *values in changes
    ]
