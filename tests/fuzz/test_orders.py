"""A step fails in every engine if some order of a set or dict makes it fail in CPython."""

from collections import Counter
from random import Random

from .member_orders import try_step
from .orders import classify, try_model

DEPENDENT = [
    "for x in self.table.values():\n    require(x > 0)\n    assert x > 1",
    "for x in self.items:\n    assert present(self.table.get(x)) == 0",
    "for x, y in self.table.items():\n    if x == y:\n        raise ValueError\n    require(y > 0)",
    "for x in self.table:\n    self.guarded(x)\n    self.checked(x)",
    "for x in self.items:\n    require(x > 0)\n    assert self.flag",
    "for x in self.items:\n    if self.log[x] == 0:\n        break",
    "for x in self.items:\n    if x == 0:\n        continue\n    if self.table[x] == 0:\n        return",
    "found = list(self.items)\nfor x in found:\n    require(self.log[x] > 0)",
    "for x in (self.checked(y) for y in self.items):\n    require(x == 0)",
    "require(all(self.log[x] > 0 for x in self.items))",
    "self.flag = any(x > 0 or self.log[0] > 0 for x in self.items)",
    "self.flag = self.items.isdisjoint(self.log[x] for x in self.table)",
    "self.flag = self.items.issuperset(self.log[x] for x in self.table)",
    "self.flag = self.items.issubset(self.log[x] for x in self.table)",
    "found = set(self.items)\nfound.intersection_update(self.log[x] for x in self.table)\nself.flag = 0 in found",
    "self.flag = any(\n    self.log[x] > 0\n    for x in self.items\n    - {0}\n)",
    "self.flag = any(self.log[x] > self.table[y] for x in self.items for y in range(2))",
    "self.flag = any(self.log[x + y] > 0 for x in self.items for y in self.table)",
    "self.flag = any(self.log[b - a] > 0 for a, b in permutations(self.items, 2))",
    "self.flag = self.items.issuperset(1 for x in (self.table[y] for y in self.items))",
    "self.flag = next((True for x in self.items if self.log[x] > 0), False)",
    "for x in self.items:\n    for w in self.table:\n        require(self.log[x + w] > 0)",
    "for x in self.items:\n    for w in range(2):\n        if self.log[x - w] > 0:\n            return",
    "for x in self.items:\n    if self.log[x] > 0:\n        break\nelse:\n    self.flag = True",
    "n = 0\nwhile n < 2:\n    n += 1\n    require(all(self.log[x] >= n for x in self.items))",
]

INDEPENDENT = [
    "for x in self.table:\n    require(self.table[x] > 0)",
    "for x, y in self.table.items():\n    require(self.table[x] == y)",
    "for x in self.items & self.table.keys():\n    require(self.table[x] > 0)",
    "for x in self.items:\n    require(x < len(self.log) and self.log[x] > 0)",
    "for x in self.items:\n    require(x > 0)\n    require(2 // x > 1)",
    "for x in self.items:\n    require(self.flag)\n    assert x > 0",
    "for x in self.items:\n    assert self.flag\n    require(x > 0)",
    "for x in self.items:\n    n = x + 1\n    require(n > self.log[0])",
    "for x in self.items:\n    assert x > 0\nfor y in self.items:\n    require(y > 1)",
    "for x in sorted(self.items):\n    require(x > 0)\n    assert x > 1",
    "found = list(self.items)\nfound.sort()\nfor x in found:\n    require(self.log[x] > 0)",
    "require(any(x > self.log[0] for x in self.items))",
    "require(any([self.log[x] > 0 for x in self.items]))",
    "assert all(self.log[x] > 0 for x in self.items)",
    "self.flag = self.items.isdisjoint(self.table[x] for x in self.table)",
]


def test_no_order_hides_a_failure(tmp_path):
    results = classify(DEPENDENT, tmp_path, Random(0))
    assert dict(zip(DEPENDENT, results, strict=True)) == dict.fromkeys(DEPENDENT, "accepted failure")


def test_independent_steps_are_accepted(tmp_path):
    results = classify(INDEPENDENT, tmp_path, Random(0))
    assert dict(zip(INDEPENDENT, results, strict=True)) == dict.fromkeys(INDEPENDENT, "accepted nothing")


def test_engines_agree_with_every_order_of_random_steps(tmp_path):
    steps = [each for seed in range(6) for each in try_model(seed, tmp_path)]
    assert not [source for source, result in steps if result == "accepted result"]
    counts = Counter(result for _, result in steps)
    assert min(counts["accepted nothing"], counts["accepted failure"]) >= 12


def test_symmetric_cluster_fails_exactly_if_some_order_of_its_members_does(tmp_path):
    counts = Counter(try_step(seed, tmp_path) for seed in range(40))
    assert counts["order decides a failure"] >= 10
