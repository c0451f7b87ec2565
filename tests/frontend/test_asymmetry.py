"""Symmetry hides no failure that an exit can skip, and is off where a wrong annotation hides a ranked cluster."""

import textwrap

import pytest

from quorate.checker import check
from quorate.checker.core import ModelFailed, NotSymmetric
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..tiers import thin

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
Bit = Annotated[int, Range(0, 1)]
"""

DISKS = """
class Disk(Process):
    up: bool = durable(False)
    blocks: Annotated[tuple[bool, ...], AtMost(1)] = durable(())
    size: Bit | None = durable(None)
    peers_up: dict[Ref[Disk], Bit] = durable({{}})
    @action
    def mount(self) -> None:
        self.up, self.blocks, self.size = True, (True,), 1
    def verify(self) -> bool:
        assert self.up
        return True
class Model(Protocol):
    disks: Cluster[Disk] = cluster(2)
    done: bool = shared(False)
    def wait_for(self, disk: Disk) -> None:
        require(disk.up)
    def check_all(self) -> None:
        assert all(disk.up for disk in self.disks)
    @action
    def sweep(self) -> None:
        require(any(disk.up for disk in self.disks))
{step}
    @invariant
    def safe(self) -> bool:
{invariant}
"""

GUARD_THEN_ASSERTION = "for d in self.disks:\n  require(d.up)\n  assert all(e.up for e in self.disks)"

SKIPPING_STEPS = {
    "guard": GUARD_THEN_ASSERTION,
    "helpers": "for d in self.disks:\n  self.wait_for(d)\n  self.check_all()",
    "guard-then-index": "for d in self.disks:\n  require(not d.up)\n  self.done = True\n  require(d.blocks[0])",
    "return": "for d in self.disks:\n  if d.blocks[0]:\n    return",
    "break": "for d in self.disks:\n  if d.size > 0:\n    break",
    "any": "self.done = any(d.verify() for d in self.disks)",
    "all": "require(all(not d.blocks[0] for d in self.disks))",
    "identities": "self.done = any(self.disks[i].blocks[0] for i in {d.id for d in self.disks})",
    "values": "self.done = any(1 // n > 0 for d in self.disks for n in d.peers_up.values())",
    "off-by-one": "self.done = any(len(d.blocks) >= 0 and d.blocks[0] for d in self.disks)",
    "before-the-first": "i = -1\nself.done = any(d.up or (i < len(d.blocks) and d.blocks[i]) for d in self.disks)",
    "outdated-test": "for d in self.disks:\n  n = d.size\n  require(n is not None)\n  n = None\n  require(n > 0)",
}

SAFE_STEPS = {
    "only-guards": "for d in self.disks:\n  require(d.up)",
    "only-assertions": "for d in self.disks:\n  assert d.blocks[0]",
    "tested-index": "self.done = any(len(d.blocks) > 0 and d.blocks[0] for d in self.disks)",
    "tested-last-item": "self.done = any(d.blocks[-1] for d in self.disks if d.blocks)",
    "tested-both-ends": "i = -1\nrequire(any(0 <= i < len(d.blocks) and d.blocks[i] for d in self.disks))",
    "index-in-range": "self.done = any(d.blocks[i] for d in self.disks for i in range(len(d.blocks)))",
    "tested-optional": "for d in self.disks:\n  if d.size is None:\n    continue\n  require(d.size > 0)",
    "tested-key": "self.done = any(d.id in d.peers_up and d.peers_up[d.id] > 0 for d in self.disks)",
    "assertion-of-all": "assert all(d.blocks[0] for d in self.disks)",
}


def disks(folder, step="pass", invariant="return True"):
    parts = {"step": textwrap.indent(step, " " * 8), "invariant": textwrap.indent(invariant, " " * 8)}
    return load(folder, HEADER + DISKS.format(**parts)).Model


@pytest.mark.parametrize("name", SKIPPING_STEPS)
def test_step_that_can_skip_a_failure_evaluates_every_item_and_stays_symmetric(name, tmp_path):
    program = compile_model(disks(tmp_path, SKIPPING_STEPS[name]))
    assert program.reorderings
    assert not program.asymmetric


def result_of(model, **options):
    try:
        return "violated" if check(model(), exactly=True, **options).violations else "holds"
    except ModelFailed:
        return "fails"


@thin("*-guard", "*-all", sample=3)
@pytest.mark.parametrize("name", SKIPPING_STEPS)
@pytest.mark.parametrize("engine", ["reference", "native"])
def test_symmetry_loses_no_failure_of_the_unreduced_search(name, engine, tmp_path, monkeypatch):
    reduced = result_of(disks(tmp_path, SKIPPING_STEPS[name]), engine=engine, symmetry=True)
    monkeypatch.setattr("quorate.checker.frontend.compile.keep_symmetry", lambda *arguments: ([], []))
    assert reduced == result_of(disks(tmp_path, SKIPPING_STEPS[name] + "\npass"), engine="reference", symmetry=False)


@pytest.mark.parametrize(
    "test",
    [
        "all(d.blocks[0] <= e.blocks[0] for d in self.disks for e in self.disks)",
        "any(all(d.blocks[0] <= e.blocks[0] for e in self.disks) for d in self.disks)",
        "any(d.up and e.blocks[0] for d in self.disks for e in self.disks if d.id != e.id)",
        "all(d.id == e.id or d.peers_up[e.id] > 0 for d in self.disks for e in self.disks)",
        "any(d.blocks[0] for d in [e for e in self.disks if e.size is None])",
    ],
)
def test_nested_or_filtered_members_stay_symmetric_if_any_can_lead(test, tmp_path):
    program = compile_model(disks(tmp_path, f"self.done = {test}"))
    assert program.reorderings
    assert not program.asymmetric


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_pair_that_no_order_reaches_does_not_fail(engine, tmp_path):
    model = disks(tmp_path, "self.done = any(d.id == e.id or e.blocks[0] for d in self.disks for e in self.disks)")
    result = check(model(), engine=engine, exactly=True, symmetry=True)
    assert not result.violations
    (warning,) = (warning for warning in result.warnings if warning.code == "symmetry-off")
    assert "all([...])" in warning


def test_member_that_is_never_the_first_does_not_fail(tmp_path):
    model = disks(tmp_path, "self.done = any(rank(d.id) == 0 or d.blocks[0] for d in self.disks)")
    assert not compile_model(model).reorderings
    assert result_of(model, engine="reference", symmetry=True) == "holds"


@pytest.mark.parametrize("name", SAFE_STEPS)
def test_step_that_cannot_skip_a_failure_stays_symmetric(name, tmp_path):
    program = compile_model(disks(tmp_path, SAFE_STEPS[name]))
    assert not program.reorderings
    assert not program.asymmetric


@pytest.mark.parametrize(
    ("invariant", "may_skip"),
    [
        ("return any(d.blocks[0] for d in self.disks)", False),
        ("return all(d.blocks[0] for d in self.disks) or self.done", False),
        ("return self.done or all(d.blocks[0] for d in self.disks)", True),
        ("return not any(d.blocks[0] for d in self.disks)", True),
        ("for d in self.disks:\n  if d.blocks[0]:\n    return False\nreturn True", True),
        ("for d in self.disks:\n  if d.blocks[0]:\n    return True\nreturn False", False),
    ],
)
def test_invariant_may_skip_a_failure_only_when_it_is_violated(invariant, may_skip, tmp_path):
    program = compile_model(disks(tmp_path, invariant=invariant))
    assert (not program.reorderings) == may_skip
    assert not program.asymmetric


RARE_FAILURES = """
class Other(Process):
    pass
class Node(Process):
    n: Bit = durable(0)
    log: Annotated[tuple[bool, ...], AtMost(1)] = durable(())
    seen: Map[Ref[Node], bool] = durable(every(False))
    @action
    def go(self) -> None:
        self.n = 1
    chosen: Map[Bit, bool] = durable(every(True))
    def is_chosen(self, slot: Bit) -> bool:
        return self.chosen[slot]
    def drains(self) -> bool:
        rest = (True, True) + self.log
        for index in range(len(rest)):
            if rest[index]:
                rest = rest[1:]
        return True
    def saw(self, who: Ref[Process]) -> bool:
        return self.seen[who]
    def has(self, index: int) -> bool:
        return index < len(self.log) and self.log[index]
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    others: Cluster[Other] = cluster(1)
    zero: int = 0
    flag: bool = shared(False)
    slot: Bit = shared(0)
    who: Ref[Node] | None = shared(None)
    def choose(self, who: Ref[Process]) -> None:
        self.who = who
    @action
    def step(self) -> None:
        require(sum(a.n for a in self.nodes) == 1)
        self.slot += 2
        self.choose(only(o.id for o in self.others))
        self.flag = {test}
        self.slot, self.who = 0, None
    @invariant
    def safe(self) -> bool:
        return not self.flag or any(a.n == 1 for a in self.nodes)
"""


FAILING_ITEMS = {
    "negative-index": ("a.has(a.n - 2)", "IndexError"),
    "other-cluster": ("all(self.nodes[o.id].n == 0 for o in self.others)", "LookupError"),
    "key-of-another-cluster": ("all(a.saw(o.id) for o in self.others)", "KeyError"),
    "other-cluster-in-a-field": ("self.who is not None and a.seen[self.who]", "KeyError"),
    "annotated-key": ("a.is_chosen(a.n + 2)", "KeyError"),
    "changed-field": ("a.chosen[self.slot]", "KeyError"),
    "shrinking-list": ("a.drains()", "IndexError"),
    "test-of-another-domain": (
        "any(i < len(self.domain(Bit)) and self.domain(Other)[i] is None for i in range(2))",
        "IndexError",
    ),
}
RARE_TESTS = {
    **{
        name: (f"any(a.n == FIRST or ({item}) for a in self.nodes)", why) for name, (item, why) in FAILING_ITEMS.items()
    },
    "parameter": ("any(k == FIRST or k // self.zero > 0 for k in {a.n for a in self.nodes})", "ZeroDivisionError"),
    "isdisjoint": ("{True}.isdisjoint(a.n == FIRST or a.log[0] for a in self.nodes)", "IndexError"),
    "issuperset": ("{False}.issuperset(a.n == FIRST or a.log[0] for a in self.nodes)", "IndexError"),
    "issubset": ("{True}.issubset(a.n == FIRST or a.log[0] for a in self.nodes)", "IndexError"),
    "intersection": ("len({True}.intersection(a.n == FIRST or a.log[0] for a in self.nodes)) > 0", "IndexError"),
}


@pytest.mark.parametrize("name", RARE_TESTS)
@pytest.mark.parametrize("first", "01")
def test_unlikely_failure_is_found_whichever_item_ends_the_iteration(first, name, tmp_path):
    test, error = RARE_TESTS[name]
    model = load(tmp_path, HEADER + RARE_FAILURES.format(test=test.replace("FIRST", first))).Model
    assert compile_model(model).reorderings
    with pytest.raises(ModelFailed, match=error):
        check(model(), engine="reference", exactly=True, symmetry=True)


@pytest.mark.parametrize(
    "test",
    [
        "a.is_chosen(b.n)",
        "all(a.is_chosen(slot) for slot in self.domain(Bit))",
        "b.n <= a.n and a.n - b.n < len(a.log) and a.log[a.n - b.n]",
        "b.n < a.n and a.n - b.n - 1 < len(a.log) and a.log[a.n - b.n - 1]",
        "all(a.log[i - 1] for i in range(b.n + 1, len(a.log)))",
    ],
)
def test_lookup_that_cannot_fail_keeps_the_symmetry_of_nested_iterations(test, tmp_path):
    whole = f"any(a.n > 0 and ({test}) for a in self.nodes for b in self.nodes)"
    program = compile_model(load(tmp_path, HEADER + RARE_FAILURES.format(test=whole)).Model)
    assert (program.reorderings, program.asymmetric) == ((), frozenset())


def test_isdisjoint_stops_at_the_deciding_item_of_a_list_in_machine_code(tmp_path):
    test = "not {1}.isdisjoint(1 // (1 - k) for k in [0, 1])"
    model = load(tmp_path, HEADER + RARE_FAILURES.format(test=test)).Model
    assert result_of(model, engine="native") == "holds"


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_issubset_computes_every_item_on_each_engine(engine, tmp_path):
    model = load(tmp_path, HEADER + RARE_FAILURES.format(test="{1}.issubset(1 // (1 - k) for k in [0, 1])")).Model
    with pytest.raises(ModelFailed, match="ZeroDivisionError"):
        check(model(), engine=engine, exactly=True)


def test_sign_of_an_index_is_found_without_following_each_path_to_it(tmp_path):
    doubling = "".join(f"i{number + 1} = i{number} * i{number}\n" for number in range(40))
    lookup = "self.done = any(i40 < len(d.blocks) and d.blocks[i40] for d in self.disks)"
    assert not compile_model(disks(tmp_path, f"i0 = len(self.disks) % 2\n{doubling}{lookup}")).reorderings


MEMBERS = "{d.id for d in self.disks}"


@pytest.mark.parametrize(
    "step",
    [
        f"self.done = any(self.disks[i].blocks[rank(i)] for i in {MEMBERS})",
        f"self.done = any(self.disks[i].blocks[0] for i in {MEMBERS} for j in {MEMBERS} if i != j)",
        f"self.done = any(d.up and any(self.disks[i].blocks[0] for i in {MEMBERS}) for d in self.disks)",
    ],
    ids=["ranked", "nested", "in-a-cluster-loop"],
)
def test_set_of_members_is_tried_in_every_order_if_no_other_state_has_it(step, tmp_path):
    model = disks(tmp_path, step)
    assert compile_model(model).reorderings
    with pytest.raises(ModelFailed, match="IndexError"):
        check(model(), engine="reference", exactly=True)


def test_assertion_after_a_guard_is_found_with_symmetry(tmp_path):
    assert check(disks(tmp_path, GUARD_THEN_ASSERTION)(), engine="reference", symmetry=True, exactly=True).violations


def test_step_that_fails_only_in_an_image_fails_the_self_check(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.checker.frontend.checks.hidden_failures.find_skips", lambda program: [])
    with pytest.raises(NotSymmetric):
        check(disks(tmp_path, GUARD_THEN_ASSERTION)(), engine="reference", symmetry=True, exactly=True)


GUESTS = """
@message
class Knock:
    pass
@record
class Visit:
    who: Ref[Host]
def position(ref: Ref[Host]) -> int:
    return rank(ref)
def as_host(ref: Ref[Process]) -> Ref[Host]:
    return ref
class Host(Process):
    seen: Bit = durable(0)
    @receive
    def on_knock(self, m: Knock, sender: Ref[{sender}]) -> None:
        {body}
class Guest(Process):
    @action
    def knock(self) -> None:
        self.broadcast(Knock(), to=Host)
class Model(Protocol):
    hosts: Cluster[Host] = cluster(1)
    guests: Cluster[Guest] = cluster(2)
    network = Bag(copies=1)
    @invariant
    def first_only(self) -> bool:
        return all(host.seen == 0 for host in self.hosts)
"""


def guests(folder, sender, body):
    return load(folder, HEADER + GUESTS.format(sender=sender, body=body)).Model


@pytest.mark.parametrize(
    ("sender", "body"),
    [
        ("Host", "self.seen = rank(sender)"),
        ("Host", "self.seen = position(sender)"),
        ("Host", "self.seen = max(rank(each) for each in {sender})"),
        ("Host", "self.seen = len(sorted({sender}, key=rank))"),
        ("Process", "self.seen = position(sender)"),
        ("Process", "self.seen = rank(as_host(sender))"),
        ("Process", "self.seen = rank(Visit(sender).who)"),
        ("Process", "self.seen = rank(sender if self.seen == 0 else self.id)"),
        ("Process", "who: Ref[Host] = sender; self.seen = rank(who)"),
    ],
)
def test_ranked_sender_is_asymmetric_whatever_its_annotation(sender, body, tmp_path):
    assert "guests" in compile_model(guests(tmp_path, sender, body)).asymmetric


@pytest.mark.parametrize("sender", ["Host", "Process"])
def test_sender_that_is_not_ranked_stays_symmetric(sender, tmp_path):
    model = guests(tmp_path, sender, "self.seen = position(self.id) + int(sender == self.id)")
    assert compile_model(model).asymmetric == {"hosts"}


def test_ranks_of_an_unexpected_sender_may_tie(tmp_path):
    with pytest.raises(ModelError) as raised:
        compile_model(guests(tmp_path, "Host", "self.seen = int(max({sender, self.id}, key=rank) == sender)"))
    assert raised.value.code == "order-dependent"


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_sorting_keeps_an_unexpected_sender(engine, tmp_path):
    model = guests(tmp_path, "Host", "self.seen = len(sorted({sender}, key=rank))")
    assert [each.name for each in check(model(), engine=engine, exactly=True).violations] == ["first_only"]
