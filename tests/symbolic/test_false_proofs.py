"""Models whose invariant is false only above the given bounds, each built on a trap for the encoder."""

from __future__ import annotations

import sys
import textwrap

import pytest

from quorate.checker import prove
from quorate.checker.engines.symbolic.code.properties import encode_property
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas.logic import neg
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.queries import Sat, SolverBudget, solve
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError
from quorate.models.language.proofs import with_lemmas

from ..support.expression_models import load

HEAD = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]
"""


@pytest.fixture
def build(tmp_path):
    return lambda text, *free: induction_of(load(tmp_path, HEAD + textwrap.dedent(text)).Model(), free)


def induction_of(protocol, free):
    program = compile_model(protocol)
    return Induction(EncodingContext(program, dict(protocol.parameters), frozenset(free)), program.invariants)


def answer(formulas):
    return solve([formulas], SolverBudget(last=3)).sat


def breaking_steps(induction):
    """Return the titles of the steps that the solver shows to break an invariant."""
    steps = [(move.title, taken) for move in induction.kinds if (taken := induction.encode_move(move))]
    queries = [(title, induction.consecution(taken, each)) for title, taken in steps for each in induction.assumed]
    return {title for title, query in queries if query and answer(query.formulas) is Sat.SAT}


def can_be_false(induction):
    """Return whether the domain constraints admit a state that violates the invariant."""
    start = induction.some_state()
    encoded = encode_property(induction.assumed[0], start.states[0])
    return answer([*start.facts, *encoded.facts, neg(encoded.holds)]) is Sat.SAT


GUARDED = """
@message
class Ping:
    pass

class Node(Process):
    seen: frozenset[Count] = durable(frozenset())
    n: Count = durable(0)

    def is_crowded(self) -> bool:
        {}
        return len(self.seen) > self.n

    @action
    def go(self, other: Ref[Node]) -> None:
        require(self.n >= 0 and {})

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

class Model(Protocol):
    top: int = 1
    nodes: Cluster[Node] = cluster(2)
    network = Fifo(capacity=1)
"""


@pytest.mark.parametrize("guard", ["self.is_crowded()", "(len(self.seen) > self.n or self.is_crowded())"])
@pytest.mark.parametrize(
    "effect", ["self.n += 1", "self.send(self.id, Ping())", "self.broadcast(Ping())", "self.disconnect(self.id)"]
)
def test_a_guard_with_an_effect_is_not_omitted(build, effect, guard):
    induction = build(GUARDED.format(effect, guard), "top")
    with pytest.raises(ModelError) as raised:
        induction.encode_move(induction.kinds[0])
    assert raised.value.code == "no-symbolic-meaning"


def test_a_guard_without_effects_is_omitted(build):
    induction = build(GUARDED.format("pass", "self.is_crowded()"), "top")
    assert len(induction.encode_move(induction.kinds[0]).weakened) == 1


RAISING = """
class Key(Symbol, size="keys"):
    pass

class Model(Protocol):
    top: int = 1
    keys: int = 1
    seen: frozenset[Count] = shared(frozenset())
    n: Count = shared(0)
    maybe: Count | None = shared(None)
    log: Annotated[tuple[Count, ...], AtMost(2)] = shared(())
    by_key: Map[Key, Map[Key, Count]] = shared(every(every(0)))
    by_count: Map[Count, Count] = shared(every(0))

    @action
    def go(self, key: Key) -> None:
        require(len(self.seen) > self.n + {})
"""


@pytest.mark.parametrize(
    ("term", "can_raise"),
    [
        ("self.n // 2", False),
        ("self.by_key[key][key]", False),
        ("max(self.log, default=0)", False),
        ("len(range(0, 4, 2))", False),
        ("2 // self.n", True),
        ("self.log[0]", True),
        ("present(self.maybe)", True),
        ("max(self.log)", True),
        ("self.by_count[self.n + 1]", True),
        ("self.by_key[key][Key.nth(1)]", True),
        ("Map({key: 0})[Key.nth(0)]", True),
        ("len(range(0, 4, self.n))", True),
    ],
)
def test_an_omitted_guard_that_can_raise_counts_as_a_failure(term, can_raise, tmp_path):
    protocol = load(tmp_path, HEAD + RAISING.format(term)).Model()
    context = EncodingContext(compile_model(protocol), dict(protocol.parameters), frozenset({"top"}), failures=True)
    induction = Induction(context, ())
    transition = induction.kinds[0].take(induction.hypothesis().states[0], "")
    assert transition.weakened
    assert (transition.failed is True) == can_raise


def test_a_lazy_map_does_not_see_a_later_assignment_through_an_argument(build):
    text = """
    class Key(Symbol, size="keys"):
        pass

    def copies(model: Model) -> Map[Key, Count]:
        return Map({key: model.version for key in model.domain(Key)})

    class Model(Protocol):
        top: int = 1
        keys: int = 1
        version: Count = shared(0)
        cached: Map[Key, Count] = shared(every(0))

        @action
        def early(self) -> None:
            self.cached = copies(self)
            self.version += 1

        @action
        def late(self) -> None:
            self.version += 1
            self.cached = copies(self)

        @invariant
        def is_fresh(self) -> bool:
            return all(version == self.version for version in self.cached.values())
    """
    assert breaking_steps(build(text, "top", "keys")) == {"early"}


SLOTS = """
class Model(Protocol):
    top: int = 1
    slots: int = 3
    n: Count = shared(0)
    own: Annotated[int, Range(0, "slots - 1")] = shared(0)
    used: Map[Annotated[int, Range(0, "slots - 1")], bool] = shared(every(False))

    @invariant
    def claim(self) -> bool:
        return {}
"""


@pytest.mark.parametrize(
    ("claim", "is_valid"),
    [
        ("self.n in self.used", False),
        ("self.used[self.n] or True", False),
        ("self.n <= max(self.used)", False),
        ("any(slot > self.own for slot in self.used)", False),
        ("self.own in self.used and self.own <= max(self.used) < self.slots", True),
        ("self.n >= self.slots or self.used[self.n] or True", True),
    ],
)
def test_a_map_has_only_the_keys_of_its_range(build, claim, is_valid):
    assert can_be_false(build(SLOTS.format(claim), "top", "slots")) is not is_valid


def test_a_proof_over_the_keys_of_a_map_lifts_their_bound(tmp_path):
    text = SLOTS.format("self.own == 0 or self.used[self.own]") + (
        "\n    @action\n    def fill(self) -> None:\n        self.own += 1\n        self.used |= {self.own: True}\n"
    )
    proof = prove(load(tmp_path, HEAD + text).Model(), jobs=1, infer=False)
    assert proof
    assert "slots" in proof.unbounded


def test_the_ghost_map_of_a_proof_has_a_largest_key(build):
    plain = build("class Model(Protocol):\n    top: int = 1\n    n: Count = shared(0)\n").context.program.cls
    source = (
        "seen: Map[Count, bool] = ghost(every(False))\n"
        "@lemma\ndef is_key(self) -> bool:\n    return self.n <= max(self.seen)\n"
    )
    names = {name: getattr(sys.modules[plain.__module__], name) for name in ("Map", "Count", "ghost", "every", "lemma")}
    protocol = with_lemmas(plain, source, names)()
    context = induction_of(protocol, ["top"]).context
    assert answer(Induction(context, context.program.lemmas).hypothesis().formulas) is Sat.SAT


def test_a_set_of_an_empty_type_leaves_the_hypothesis_satisfiable(build):
    text = """
    @record
    class Batch:
        lane: Annotated[int, Range(1, "lanes")]
        items: Annotated[tuple[bool, ...], AtMost("top")]

    class Model(Protocol):
        top: int = 1
        lanes: int = 0
        n: Count = shared(0)
        batches: frozenset[Batch] = shared(frozenset())

        @invariant
        def is_small(self) -> bool:
            return self.n < 2
    """
    assert can_be_false(build(text, "top"))


def test_approximate_counts_of_different_keys_can_differ(build):
    text = """
    class Key(Symbol, size="keys"):
        pass

    class Model(Protocol):
        top: int = 1
        keys: int = 1
        held: Map[Key, frozenset[Count]] = shared(every(frozenset()))
        known: frozenset[Key] = shared(frozenset())
        busy: frozenset[Key] = ghost(frozenset())

        @action
        def add(self, key: Key, n: Count) -> None:
            self.held |= {key: self.held[key] | {n}}
            self.known |= {key}

        @history
        def count(self, before: Model) -> None:
            self.busy = frozenset(key for key in self.known if sum(1 for _ in self.held[key]) > 1)

        @invariant
        def all_or_none(self) -> bool:
            return self.known <= self.busy or all(key not in self.busy for key in self.known)
    """
    assert breaking_steps(build(text, "top", "keys")) == {"add"}


ORDERED = """
class Voter(Symbol, size="voters"):
    pass

class Model(Protocol):
    top: int = 1
    voters: int = 3
    n: Count = shared(0)
    ayes: frozenset[Voter] = shared(frozenset())
    marks: frozenset[Count] = shared(frozenset())
    log: Annotated[tuple[bool, ...], AtMost("top")] = shared(())
    pair: Annotated[tuple[bool, ...], AtMost(2)] = shared(())
    notes: dict[Count, bool] = shared({{}})

    @quorum
    def is_quorum(self, some: frozenset[Voter]) -> bool:
        return 2 * len(some) > self.voters

    @invariant
    def claim(self) -> bool:
        return self.is_quorum(self.ayes) or {}
"""


@pytest.mark.parametrize(
    "claim",
    [
        "self.n != len(self.log)",
        "self.n < len(self.log)",
        "(self.n, 0) != (len(self.log), 0)",
        "len(self.log) not in self.marks",
        "len(self.log) not in self.notes",
        "self.n not in range(len(self.log))",
        "(self.n if self.ayes else len(self.log)) > 0",
        "max(self.n, len(self.log)) > 0",
        "self.log[self.n]",
        "self.pair[self.n]",
        "len(self.pair[self.n :]) > 0",
        "abs(self.n) > 0",
    ],
)
def test_a_length_and_an_abstracted_integer_do_not_mix(build, claim):
    with pytest.raises(ModelError) as raised:
        can_be_false(build(ORDERED.format(claim), "top", "voters"))
    assert raised.value.code == "no-symbolic-meaning"
    assert claim in raised.value.place.source()


def test_positions_stay_exact_beside_abstracted_integers(build):
    claim = "max((i for i in range(len(self.log)) if self.log[i]), default=0) <= len(self.log)"
    assert not can_be_false(build(ORDERED.format(claim), "top", "voters"))


@pytest.mark.parametrize("claim", ["self.one != FIRST", "self.one not in {FIRST}", "FIRST not in self.some"])
def test_a_constant_is_not_a_stranger_to_a_group_of_any_size(build, claim):
    text = f"""
    class Key(Symbol, size="keys"):
        pass

    FIRST = Key.nth(0)

    class Model(Protocol):
        keys: int = 2
        one: Key | None = shared(None)
        some: frozenset[Key] = shared(frozenset())

        @invariant
        def claim(self) -> bool:
            return {claim}
    """
    with pytest.raises(ModelError) as raised:
        can_be_false(build(text, "keys"))
    assert raised.value.code == "no-symbolic-meaning"


NAMED = """
@message
class Ping:
    pass

class Node(Process):
    @action
    def ping(self) -> None:
        self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = Bag(copies=1, duplicates=1)
    faults = (Crash(times=1), Crash(times=1))
    duplicates: Annotated[int, Range(0, 1)] = shared(0)
"""


def test_a_field_and_the_budgets_are_independent(build):
    start = build(NAMED).some_state()
    state = start.states[0]
    first, second = (fault.left.of for fault in state.faults)
    assert answer([*start.facts, state.shared["duplicates"].of[0], state.network.left.of[1]]) is Sat.SAT
    assert answer([*start.facts, first[0], second[1]]) is Sat.SAT


def test_classes_with_the_same_name_are_independent(build):
    text = """
    def symbol(size):
        class Key(Symbol, size=size):
            pass
        return Key

    Few, Many = symbol("few"), symbol("many")

    class Model(Protocol):
        few: int = 1
        many: int = 1
        one: frozenset[Few] = shared(frozenset())
        other: frozenset[Many] = shared(frozenset())

        @invariant
        def claim(self) -> bool:
            return len(self.other) < 2 or any(a != b for a in self.domain(Few) for b in self.domain(Few))
    """
    assert can_be_false(build(text, "few", "many"))


@pytest.mark.parametrize("name", ["Number", "Identifier", "Int", "Bool"])
def test_a_cluster_may_have_the_name_of_a_sort(build, name):
    text = f"""
    class Node(Process):
        logs: frozenset[Annotated[tuple[Count, ...], AtMost("top")]] = durable(frozenset())

    class Model(Protocol):
        top: int = 1
        {name}: Cluster[Node] = cluster(1)

        @invariant
        def claim(self) -> bool:
            is_alone = all(a.id == b.id for a in self.{name} for b in self.{name})
            return not is_alone or all(len(x) == len(y) for a in self.{name} for x in a.logs for y in a.logs)
    """
    assert can_be_false(build(text, "top", name))


@pytest.mark.parametrize(
    ("comprehension", "breaks"),
    [
        ("key: old for key, old in self.seen.items()", False),
        ("key: max_of(old, self.seen[key]) for key, old in self.seen.items()", False),
        ("key: 0 for key in self.seen", False),
        ("key: key for key in self.seen", False),
        ("key: old + 1 if key > 3 else old for key, old in self.seen.items()", True),
        ("key: self.seen[self.last] for key in self.seen", True),
    ],
)
def test_a_comprehension_over_an_unbounded_map_reads_its_old_values(build, comprehension, breaks):
    text = f"""
    def max_of(one: Count, other: Count) -> Count:
        return one if one > other else other

    class Model(Protocol):
        top: int = 1
        last: Count = shared(0)
        seen: Map[Count, Count] = shared(every(0))

        @action
        def update(self) -> None:
            self.seen = Map({{{comprehension}}})

        @invariant
        def claim(self) -> bool:
            return all(value <= key for key, value in self.seen.items())
    """
    induction = build(text, "top")
    (move,) = induction.kinds
    query = induction.consecution(induction.encode_move(move), induction.assumed[0])
    assert answer(query.formulas) is (Sat.SAT if breaks else Sat.UNSAT)


def test_a_comprehension_that_leaves_out_keys_is_not_encoded(build):
    text = """
    class Model(Protocol):
        top: int = 1
        seen: Map[Count, Count] = shared(every(0))

        @invariant
        def claim(self) -> bool:
            return 2 in Map({key: value for key, value in self.seen.items() if value > 0})
    """
    with pytest.raises(ModelError, match="every key"):
        can_be_false(build(text, "top"))
