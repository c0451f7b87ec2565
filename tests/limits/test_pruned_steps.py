"""A check takes the steps that an undeclared limit, or a literal capacity, prunes."""

import json
import re
from pathlib import Path

import pytest

from quorate.checker import check, check_for, prove, replay, simulate
from quorate.checker.core import Limits
from quorate.checker.loading.excess import with_excess
from quorate.checker.semantics import PropertyEvaluator, System

from ..support.limits import (
    AS_BOUND,
    AS_LIMIT,
    BACKLOG,
    CAR_PARK,
    CHUNKS,
    CORRECT,
    LEAVES,
    UNGUARDED,
    add,
    edit,
    names_of,
    open_names_of,
)

ENTRY_POINTS = {
    "reference": lambda protocol: check(protocol, engine="reference", exactly=True),
    "native": lambda protocol: check(protocol, engine="native", exactly=True),
    "reference walks": lambda protocol: simulate(protocol, walks=20, engine="reference"),
    "native walks": lambda protocol: simulate(protocol, engine="native"),
    "automatic": check_for,
    "prove": prove,
}


def exactly(model, **options):
    return check(model(), exactly=True, engine="reference", **options)


@pytest.mark.parametrize("entry_point", ENTRY_POINTS)
def test_a_property_that_fails_after_the_pruned_step_is_violated(entry_point, build, given_bounds):
    violation = ENTRY_POINTS[entry_point](build(CAR_PARK)()).violation
    assert (violation.name, violation.length) == ("is_not_overfull", 4)
    assert violation.trace.system.protocol.parameters == {"spaces": 2, "spaces_excess": 1}


SPELLINGS = {
    "a harmless step is pruned first": [BACKLOG],
    "a step goes far beyond": [("int = 2", "int = 60"), ("+= 1", "+= 50")],
    "a bound with arithmetic": [('Range(0, "spaces")', 'Range(0, "2 * spaces - spaces")')],
    "the lower end": [
        ('Range(0, "spaces")', 'Range("0 - spaces", 0)'),
        ("(self.parked <=", "(-self.parked <="),
        ("+= 1", "-= 1"),
        ("= self.parked", "= -self.parked"),
    ],
    "the members of a set": [
        ('Annotated[int, Range(0, "spaces")] = shared(0)', 'set[Annotated[int, Range(1, "spaces")]] = shared(set())'),
        ("self.parked", "len(self.parked)"),
        ("len(self.parked) += 1", "self.parked.add(len(self.parked) + 1)"),
    ],
    "the keys of a dict": [
        (
            'Annotated[int, Range(0, "spaces")] = shared(0)',
            'dict[Annotated[int, Range(1, "spaces")], bool] = shared({})',
        ),
        ("self.parked", "len(self.parked)"),
        ("len(self.parked) += 1", "self.parked[len(self.parked) + 1] = True"),
    ],
    "a second limit behind the first": [
        add("digits: int = 2"),
        ("Range(0, 200)", 'Range(0, "digits")'),
        ("self.shown = ", "require(self.digits > 0); self.shown = "),
    ],
    "a field has the name of the excess": [add("spaces_excess: bool = shared(False)")],
}


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("spelling", SPELLINGS)
def test_the_spelling_does_not_hide_the_bug(spelling, engine, build):
    assert (
        check(build(CAR_PARK, *SPELLINGS[spelling])(), engine=engine, exactly=True).violation.name == "is_not_overfull"
    )


def test_a_step_that_only_walks_at_higher_bounds_prune_is_taken(build, given_bounds):
    days = add("days: int = 1", 'day: Annotated[int, Range(0, "days")] = shared(0)')
    passes = add("@action", "def wait(self) -> None:", "    self.day += 1")
    late = "parked <= self.spaces)", "parked < self.spaces or self.day == 2)"
    model = build(CAR_PARK, LEAVES, days, passes, late)
    assert exactly(model)
    assert check_for(model()).violation.takes == {"days": 2, "spaces_excess": 1}


@pytest.mark.parametrize(("edits", "exceeded"), [([CORRECT], ()), ([CORRECT, BACKLOG], ("spaces",)), ([AS_BOUND], ())])
def test_a_pass_says_whether_it_took_such_steps(edits, exceeded, build):
    result = exactly(build(CAR_PARK, *edits))
    assert (result.verdict, result.exceeded, result.parameters) == ("holds", exceeded, {"spaces": 2})
    assert not result.warnings


@pytest.mark.parametrize("run", [exactly, lambda model: prove(model(spaces=2))], ids=["check", "prove"])
def test_a_parameter_that_only_properties_read_leaves_an_open_run(run, build):
    result = run(build(CAR_PARK, UNGUARDED))
    assert (bool(result), names_of(result)) == (False, ["undeclared-limit:spaces"])
    assert [run.trace.violated for run in result.open_runs] == ["is_not_overfull"]
    assert all(part in result.warnings[0] for part in ("design_limit(2)", "search_bound(2)", "(4) show()"))
    assert not run(build(CAR_PARK, UNGUARDED, AS_BOUND)).warnings


@pytest.mark.parametrize(("test", "warnings"), [("<= self.spaces", []), (">= 0", ["vacuous-property:is_not_overfull"])])
def test_an_invariant_that_states_the_limit_is_no_tautology(test, warnings, build):
    model = build(CAR_PARK, CORRECT, ("self.shown <= self.spaces", f"self.parked {test}"))
    assert names_of(exactly(model)) == warnings


def test_a_proof_shows_that_nothing_is_pruned_or_else_stays_open(build):
    assert names_of(prove(build(CAR_PARK, CORRECT)(spaces=2))) == []
    assert open_names_of(prove(build(CAR_PARK, CORRECT, BACKLOG)(spaces=2))) == ["undeclared-limit:spaces"]


def test_an_error_beyond_the_limit_is_an_open_run(build):
    result = exactly(build(CAR_PARK, ("= self.parked\n", "= (0, 1, 2)[self.parked]\n")))
    assert (result.verdict, names_of(result)) == ("inconclusive", ["undeclared-limit:spaces"])
    assert "IndexError" in result.warnings[0]


def test_a_second_check_that_does_not_finish_is_a_warning(build):
    result = exactly(build(CAR_PARK, CORRECT, BACKLOG), limits=Limits(states=20))
    assert (result.verdict, result.exceeded, names_of(result)) == ("holds", (), ["undeclared-limit:spaces"])


@pytest.mark.parametrize("excess", [1, 4], ids=["near", "far"])
def test_an_interrupted_second_check_is_no_pass(excess, build, monkeypatch):
    broken = PropertyEvaluator.broken
    created = PropertyEvaluator.__init__

    def note_excess(evaluator, system, *arguments, **options):
        created(evaluator, system, *arguments, **options)
        evaluator.excess = system.protocol.parameters.get("spaces_excess")

    def interrupt(evaluator, *arguments):
        if evaluator.excess == excess:
            raise KeyboardInterrupt
        return broken(evaluator, *arguments)

    monkeypatch.setattr(PropertyEvaluator, "__init__", note_excess)
    monkeypatch.setattr(PropertyEvaluator, "broken", interrupt)
    result = exactly(build(CAR_PARK, ("+= 1", f"+= 1 if self.parked < 2 else {excess}")))
    assert (result.verdict, result.interrupted, result.exhaustive) == ("inconclusive", True, False)
    assert result.properties == {"is_not_overfull": "inconclusive"}


CHOICES = """
Count = Annotated[int, Range(0, "spaces")]

@record
class Ticket:
    number: Count

class Model(Protocol):
    spaces: int = 1
    last: Ticket = shared(Ticket(0))
    count: Count = shared(0)
    is_taken: Map[Count, bool] = shared(every(False))
    is_known: dict[Count, bool] = shared(every(False))

    @action
    def choose(self, ticket: Ticket, count: Count) -> None:
        self.last, self.count = ticket, min(count, len(self.domain(Count)))

    @action
    def issue(self) -> None:
        self.last = Ticket(self.last.number + self.spaces)

    @invariant
    def is_small(self) -> bool:
        return self.last.number < 2
"""


def test_the_room_adds_no_choice_and_no_key(build):
    protocol = build(CHOICES)()
    own, roomy = System(protocol), System(with_excess(protocol, {"spaces": 2}))
    assert (roomy.protocol_steps, roomy.shape.initial) == (own.protocol_steps, own.shape.initial)


def test_a_step_that_gets_no_room_is_no_pass(build):
    result = exactly(build(CHOICES))  # the ticket that `issue` makes is too large, and violates the invariant
    assert (result.verdict, open_names_of(result)) == ("inconclusive", ["undeclared-limit:spaces"])


@pytest.mark.parametrize("edits", [[], [LEAVES]], ids=["enforced", "limit"])
def test_a_narrower_type_fixes_no_trace(edits, build):
    wide = build(CAR_PARK, ('"spaces")', '"spaces + 1")'), *edits)
    trace = exactly(wide).violation.trace.export("json")
    replayed = replay(trace, build(CAR_PARK, *edits))
    assert (replayed.outcome, replayed.trace.system.protocol.spaces) == ("reproduced", 2)
    assert replay(trace, build(CAR_PARK, CORRECT, *edits)).outcome == "fixed"


def test_the_commands_work_on_such_a_counterexample(quorate, given_bounds):
    Path("park.py").write_text(edit(CAR_PARK))
    found = quorate("check park.py --trace bug.json --report html=bug.html --report sarif=bug.sarif")
    rerun = re.search(r"rerun +quorate (.*)", found.output)[1]
    assert (found.exit_code, quorate(rerun).exit_code, quorate("prove park.py").exit_code) == (1, 1, 1)
    assert json.loads(quorate("check park.py --from bug.json:3 --format json").stdout)["verdict"] == "violated"
    assert quorate("export bug.json --model park.py --format mermaid").exit_code == 0
    assert "4 steps" in quorate("shrink bug.json --model park.py").output
    for edits, status in (([], 1), ([AS_LIMIT], 1), ([CORRECT], 0), ([CORRECT, AS_LIMIT], 0)):
        Path("park.py").write_text(edit(CAR_PARK, *edits))
        replayed = quorate("replay bug.json --model park.py")
        assert (replayed.exit_code, "warning" in replayed.output) == (status, False), replayed.output


def test_an_expected_violation_hides_none_beyond_the_limit(quorate):
    known = add("@invariant", "def is_empty(self) -> bool:", "    return self.parked == 0")
    Path("quorate.toml").write_text(
        '[[check]]\nname = "park"\nmodel = "park.py"\nexactly = true\nexpect = "violated: is_empty"\n'
    )
    for edits, status in (([], 1), ([CORRECT, BACKLOG], 0)):
        Path("park.py").write_text(edit(CAR_PARK, *edits, known))
        result = quorate("ci")
        assert result.exit_code == status, result.output


KEYS = """
class Key(Symbol, size="keys"):
    pass

class Model(Protocol):
    keys: int = 1
    free: Annotated[list[Key], AtMost("keys")] = shared([])
    last: Key | None = shared(None)

    @initial
    def fill(self) -> None:
        self.free = list(self.domain(Key))

    @action
    def borrow(self) -> None:
        require(self.last is None)
        self.last = self.free.pop()

    @action
    def give_back(self) -> None:
        self.free.append(present(self.last))

    @invariant
    def has_each_once(self) -> bool:
        return len(set(self.free)) == len(self.free)
"""


def test_a_pool_of_symbols_is_a_limit_although_no_step_names_it(build):
    result = exactly(build(KEYS))
    assert (result.verdict, result.design_limits) == ("violated", ("keys",))


def test_a_replay_that_can_only_raise_the_parameter_warns(build):
    trace = exactly(build(CAR_PARK, ('"spaces")', '"spaces + 1")'))).violation.trace.export("json")
    replayed = replay(trace, build(CAR_PARK, ("= self.parked\n", "= list(range(self.spaces + 1))[self.parked]\n")))
    assert (replayed.outcome, names_of(replayed)) == ("stale", ["undeclared-limit:spaces"])


def test_automatic_bounds_raise_a_literal_capacity_that_prunes(build, given_bounds):
    model, correct = build(CHUNKS), build(CHUNKS, ("+ 1, 2)", "+ 1, 3)"))
    assert exactly(model)
    trace = check_for(model()).violation.trace.export("json")
    assert (replay(trace, model).outcome, replay(trace, correct).outcome) == ("reproduced", "fixed")
    result = check_for(correct())
    assert (result.verdict, result.exceeded, result.warnings) == ("holds", ("network",), ())


def test_a_capacity_that_the_steps_read_is_exceeded(build):
    window = "network = Fifo(capacity=2)", 'window: int = 2\n    network = Fifo(capacity="window")'
    reads = "has_sent: bool", 'window: int = parameter("window")\n    has_sent: bool'
    model = build(CHUNKS, window, reads, ("not self.has_sent", "not self.has_sent and size <= self.window + 1"))
    assert exactly(model).violation.takes == {"window_excess": 1}


def test_a_count_that_exceeds_its_cluster_gets_a_warning(build):
    edits = ("stored: Number", 'stored: Annotated[int, Range(0, "senders")]'), ("Fifo(capacity=2)", "Fifo()")
    assert names_of(exactly(build(CHUNKS, *edits))) == ["undeclared-limit:senders"]
