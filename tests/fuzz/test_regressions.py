"""Steps that an engine once got wrong. CPython gives the expected values."""

import pytest

from ..support.step_sources import action, model
from .differential import compare
from .source import suite

# In these bodies, a field is written without `self.`.
STEPS = {
    "max-default-none": "out = max(signeds, default=None)",
    "min-default-optional": "out = min(some, default=maybe)",
    "max-of-tuples-default-none": "v = max(((x, flag) for x in signeds), default=None); out = 9 if v is None else v[0]",
    "call-that-never-returns": "v = [[table]][:0]; out = 1 if flag else next(iter(v[0]))[0]",
    "widen-slice": "out_seq = maybes[bounded:signed] + maybes[signed:]",
    "widen-set": "v = some | {None}; out = sum(1 if x is None else x for x in v)",
    "widen-map": "out_map = table",
    "widen-log": "v = (*log, None); out = v[0]",
    "sort-mixed-ranges": "out_seq = tuple(sorted(signeds if flag else smalls))",
    "sort-beyond-range": "smalls = (signed, 7); out_seq = tuple(sorted(smalls)); smalls = ()",
    "set-beyond-range": "v = some; v |= {bounded + 3}; out = len(v)",
    "set-leaves-range": "some |= {bounded}",
    "set-of-log-beyond-range": "v: frozenset[Small] = frozenset(x + 5 for x in log); flag = 6 in v",
    "log-leaves-range": "log = log[:1] + (signed,)",
    "log-too-long": "smalls = log",
    "set-without-bound-leaves-range": "some = many",
    "choose-empty-set": "v = frozenset() if flag else {(small, flag)}; out = sum(a for a, b in v)",
    "map-other-keys": "table = shifted",
    "map-update-other-keys": "out = (table | shifted)[small]",
    "map-local-other-keys": "v = table; v = shifted; out = v[1]",
    "map-key-leaves-range": "table |= {bounded: 1}",
    "map-key-beyond-range": "v = {small: 1, bounded + 3: 2}; out = v[bounded + 3]",
    "map-without-bound-key": "out = total[signed]",
    "map-without-bound-update": "total |= {signed: 1}",
    "map-without-bound-value": "total |= {0: signed + 2}",
    "symbol-leaves-range": "out_symbol = Value.nth(small)",
    "symbol-without-bound": "out_symbol = Value.nth(bounded % 2)",
    "pruned-before-item-is-checked": "log = (signed, *log, 1, 1)",
    "unpack-items-of-empty-tuple": "out_seq = tuple(a for a, b in [(x, x) for x in smalls if False])",
    "name-for-bool-then-int": "for x in (flag, True): flag = x\nfor x in signeds: out = len(range(x)) + len(log[x:])",
    "name-in-two-branches": "if flag: v = Role.A\nelse: v = signed; out_seq = smalls[v:]",
    "name-reused-before-return": "x = signed\nif flag:\n  for x in (flag, False): flag = x\n  return\nout = x",
    "name-for-int-then-optional": "for x in smalls: out = x\nfor x in maybes: out = x",
    "name-unless-return": "if flag: v = signed\nelse: return\nout = v",
    "name-unless-continue": "for x in smalls:\n  if x == 0: continue\n  else: v = x + 1\n  out = v",
    "name-unless-disabled": "if flag: v = signed\nelse: require(False)\nout = v",
    "name-after-nested-return": "if flag:\n  if small == 0: return\n  v = 1\nelse: v = 2\nout = v",
    "range-step-zero": "out = len(range(0, small, 0)) if flag else 1",
    "error-in-empty-max": "out = max((x for x in smalls if 1 // x > 0 and False), default=1)",
    "error-in-empty-tuple": "out = len(tuple(x for x in smalls if 1 // x > 0 and False))",
    "error-in-empty-set": "out = len({x + 1 for x in smalls if 1 // x > 0 and False})",
    "error-in-unused-map": "out = (Map({x: 1 // small for x in (False, True)}), 1)[1]",
    "error-in-unused-filter": "v = {x for x in many if 1 // small > 0}; out = 1",
    "no-error-in-filter": "v = {x for x in many if (1, 2, 3, 4)[x] > 1}; flag = 7 in v",
    "tuple-before-side-effect": "out_seq = tuple(x + signed for x in smalls) + (self.reset(),)",
    "map-before-side-effect": "out_map, out = Map({k: signed for k in table}), self.reset()",
}


@pytest.mark.parametrize("name", STEPS)
def test_step_matches_cpython(name, tmp_path):
    result = compare(model(action(STEPS[name])), tmp_path, ("native", "z3", "z3 unbounded"))
    assert not result.failures
    assert result.counts["z3 steps"]


@pytest.mark.parametrize("body", ["v: int = maybe; out = 1", "for x in zip(smalls, log, strict=True): return"])
def test_native_engine_defers_errors_that_cpython_may_not_raise(body, tmp_path):
    result = compare(model(action(body)), tmp_path, ["native"])
    assert not result.failures
    assert result.counts["native deferred to CPython"]


def test_helper_fails_only_for_the_process_that_is_asked(tmp_path):
    helper = suite("def ratio(self) -> int", "return 1 // int(flag)")
    chosen = "self.nodes[a.id if a.flag else b.id]"
    body = f"return all({chosen}.ratio() == 1 for a in self.nodes for b in self.nodes if b.flag)"
    result = compare(model(f"{helper}\n{action('pass')}", suite("@invariant\ndef holds(self) -> bool", body)), tmp_path)
    assert not result.failures
    assert result.counts["z3 steps"]
