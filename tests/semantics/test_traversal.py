"""Breadth-first traversal."""

from quorate.checker.semantics.traversal import BreadthFirst

EDGES = {0: [1, 2], 1: [3, 0], 2: [3, 4], 3: [5], 4: [], 5: [5], 6: [0]}


def test_nodes_come_once_each_and_nearest_first():
    search = BreadthFirst([0], EDGES.__getitem__)
    assert list(search) == [0, 1, 2, 3, 4, 5]
    assert [search.path_to(node) for node in (0, 4, 5)] == [[0], [0, 2, 4], [0, 1, 3, 5]]


def test_a_node_is_expanded_only_when_the_next_is_requested():
    search = BreadthFirst([0], EDGES.__getitem__)
    assert [search.discovered for _ in search] == [1, 3, 4, 5, 6, 6]


def test_nodes_with_equal_keys_count_as_one():
    search = BreadthFirst([1], lambda n: [n + 3, n + 1], key=lambda n: n % 3)
    assert list(search) == [1, 2, 3]
    assert search.path_to(3) == [1, 2, 3]
