"""A run beyond a parameter is no violation if the code takes that parameter for a bound of the search."""

import pytest

from quorate.checker import check, check_for, prove, replay

from ..support.limits import add, names_of, open_names_of

EPOCHS = """
Epoch = Annotated[int, Range(0, "epochs")]

class Model(Protocol):
    epochs: int = 2
    epoch: Epoch = shared(0)
    seen: set[Epoch] = shared({0})
    latest: Epoch = shared(0)
    is_fresh: bool = shared(True)

    @action
    def advance(self) -> None:
        self.epoch += 1
        self.seen.add(self.epoch)
        self.is_fresh = False

    @action
    def refresh(self) -> None:
        self.latest = SEARCH
        self.is_fresh = True

    @invariant
    def is_current(self) -> bool:
        return not self.is_fresh or self.latest == self.epoch
"""

LOOP = "SEARCH", "max(e for e in range(self.epochs + 1) if e in self.seen)"
PLAIN = "SEARCH", "self.epoch"
JUMPS = add("@action", "def jump(self) -> None:", "    require(self.epoch < self.epochs)", "    self.epoch += 1")
NOTES_JUMP = "self.epochs)\n        self.epoch += 1", "self.epochs)\n        self.advance()"
TYPE_OK = "not self.is_fresh or self.latest == self.epoch", "self.epoch <= self.epochs"


def guard_with(size):
    return "self.epoch += 1", f"require(self.epoch < {size}); self.epoch += 1"


def start_with(statement):
    return add("@initial", "def start(self) -> None:", f"    {statement}")


CORRECT = {
    "a loop": [LOOP],
    "a loop through a local": [
        ("self.latest = SEARCH", "end = self.epochs + 1; self.latest = SEARCH"),
        LOOP,
        ("range(self.epochs + 1)", "range(end)"),
    ],
    "a loop through a derived parameter": [
        LOOP,
        ("self.epochs + 1", "self.end"),
        add('end: int = derived("epochs + 1")'),
    ],
    "a loop by a length": [
        LOOP,
        ("self.epochs + 1", "len(self.table)"),
        add("table: Map[Epoch, bool] = shared(every(False))"),
    ],
    "a loop in the same step": [("self.is_fresh = False", "self.refresh()"), LOOP],
    "a loop beside a guard": [LOOP, JUMPS, NOTES_JUMP],
    "a loop in the guard": [
        LOOP,
        (
            "self.epoch += 1",
            "require(self.epoch == max(e for e in self.domain(Epoch) if e in self.seen)); self.epoch += 1",
        ),
    ],
    "a minimum that starts at a size": [("SEARCH", "min(max(range(self.epochs + 1)), self.epoch)")],
    "a loop and an assertion": [("self.is_fresh = True", "assert self.latest == self.epoch"), LOOP],
    "the start of a minimum": [
        (
            "self.latest = SEARCH",
            "low = self.epochs\n        if self.epoch < low:\n            low = self.epoch\n        self.latest = low",
        )
    ],
    "an argument of min": [("SEARCH", "min(self.epochs, self.epoch)")],
    "a stored greatest value": [
        ("SEARCH", "min(self.top, self.epoch)"),
        add("top: Epoch = shared(0)", "@initial", "def start(self) -> None:", "    self.top = self.epochs"),
    ],
    "a property over the domain": [PLAIN, JUMPS, (TYPE_OK[0], "any(e == self.epoch for e in self.domain(Epoch))")],
    "a loop that counts": [
        (
            "self.latest = SEARCH",
            "e = 0\n        while e < self.epochs and e + 1 in self.seen:\n            e += 1\n        self.latest = e",
        )
    ],
    "a filter": [("SEARCH", "max(e for e in self.seen if e <= self.epochs)")],
    "a remainder": [("SEARCH", "self.epoch % (self.epochs + 1)")],
    "a packed number": [
        ("SEARCH", "self.epoch if self.round * (self.epochs + 1) > self.epoch else 0"),
        add("round: Annotated[int, Range(1, 2)] = shared(1)"),
    ],
    "a loop before the write": [
        (
            "self.epoch += 1",
            "self.latest = max(e for e in range(self.epochs + 1) if e <= self.epoch + 1); self.epoch += 1",
        ),
        ("self.is_fresh = False", "pass"),
        PLAIN,
    ],
    "a test of a stored greatest value": [
        ("SEARCH", "min(self.top, self.epoch)"),
        ("self.is_fresh = False", "self.is_fresh = False if self.top >= 0 else True"),
        add("top: Epoch = shared(0)"),
        start_with("self.top = self.epochs"),
    ],
    "a type_ok beside a guard": [PLAIN, JUMPS, TYPE_OK],
}


def exactly(protocol):
    return check(protocol, exactly=True, engine="reference")


@pytest.mark.parametrize("spelling", CORRECT)
def test_a_model_that_is_correct_at_every_value_is_inconclusive_until_it_declares_its_bound(spelling, build):
    result = exactly(build(EPOCHS, *CORRECT[spelling])())
    assert (result.verdict, result.exceeded) == ("inconclusive", ())
    assert open_names_of(result) == ["undeclared-limit:epochs"]
    assert exactly(build(EPOCHS, *CORRECT[spelling], ("int = 2", "int = search_bound(2)"))()).verdict == "holds"


@pytest.mark.parametrize("run", [check_for, prove])
def test_the_other_commands_leave_the_run_open_too_and_name_the_line(run, build, given_bounds):
    result = run(build(EPOCHS, LOOP)())
    (warning,) = [warning for warning in result.warnings if warning.code == "undeclared-limit"]
    assert (result.violation, open_names_of(result)) == (None, [warning.name])
    assert ".py:25 may rely on epochs" in warning


def test_a_fixed_trace_is_not_reproduced_by_the_room_alone(build):
    skips = "self.is_fresh = False", "self.is_fresh = self.epoch == 3"
    trace = exactly(build(EPOCHS, LOOP, skips, ("self.is_fresh = True", "pass"))(epochs=3)).violation.trace
    twice = "self.epoch += 1", "self.epoch += 2"
    replayed = replay(trace.export("json"), build(EPOCHS, LOOP, twice, ("self.is_fresh = False", "self.refresh()")))
    assert (replayed.outcome, names_of(replayed)) == ("inconclusive", ["undeclared-limit:epochs"])
    assert replayed.accept("undeclared-limit:epochs").outcome == "fixed"


GUARDED = "self.epoch += 1\n        self.seen", "require(self.epoch <= self.epochs); self.epoch += 1\n        self.seen"


BROKEN = {
    "a wrong guard, and a loop": [LOOP, GUARDED],
    "a wrong guard, and a type_ok": [PLAIN, GUARDED, TYPE_OK],
    "a loop that goes too far": [
        PLAIN,
        TYPE_OK,
        ("self.epoch += 1", "self.epoch = min((e for e in range(self.epochs + 2) if e not in self.seen), default=0)"),
    ],
    "a test in an earlier step": [
        LOOP,
        ("self.epoch += 1", "require(self.may > 0); self.may -= 1; self.epoch += 1"),
        add(
            "may: Annotated[int, Range(0, 2)] = shared(0)",
            "@action",
            "def allow(self) -> None:",
            "    require(self.epoch < self.epochs and self.may < 2)",
            "    self.may += 1",
        ),
    ],
    "a guard on the size of a domain": [LOOP, guard_with("len(self.domain(Epoch))")],
    "a guard on a count": [LOOP, guard_with("sum(1 for _ in range(self.epochs + 1))")],
    "a guard on the greatest key": [
        LOOP,
        guard_with("max(self.table) + 1"),
        add("table: Map[Epoch, bool] = shared(every(False))"),
    ],
    "a guard on a list that starts full": [
        LOOP,
        guard_with("len(self.cells) + 1"),
        add('cells: Annotated[list[bool], AtMost("epochs")] = shared([])'),
        start_with("self.cells = [False for _ in range(self.epochs)]"),
    ],
    "a wrong budget": [
        PLAIN,
        TYPE_OK,
        ("self.epoch += 1", "require(self.left >= 0); self.left -= 1; self.epoch += 1"),
        add("left: Annotated[int, Range(-1, 9)] = shared(0)"),
        start_with("self.left = self.epochs"),
    ],
    "a wrong flag": [
        PLAIN,
        TYPE_OK,
        ("self.epoch += 1", "require(self.is_open); self.is_open = False; self.epoch += 1"),
        add(
            "is_open: bool = shared(False)",
            "@action",
            "def look(self) -> None:",
            "    self.is_open = self.epoch <= self.epochs",
        ),
    ],
    "a limit in a map": [
        PLAIN,
        TYPE_OK,
        guard_with("self.tops[True] + 1"),
        add("tops: Map[bool, Epoch] = shared(every(0))"),
        start_with("self.tops[True] = self.epochs"),
    ],
    "a wrong batch": [
        PLAIN,
        TYPE_OK,
        ("self.epoch += 1", "self.epoch += self.batch; self.batch = 0"),
        add(
            "batch: Annotated[int, Range(0, 3)] = shared(0)",
            "@action",
            "def plan(self) -> None:",
            "    self.batch = max(0, min(3, self.epochs - self.epoch + 1))",
        ),
    ],
    "a guard on a range": [LOOP, ("self.epoch += 1", "require(self.epoch in range(self.epochs + 1)); self.epoch += 1")],
    "stored headroom": [
        PLAIN,
        ("self.is_fresh = False", "self.left = self.epochs - self.epoch"),
        (TYPE_OK[0], "self.left >= 0"),
        add("left: Annotated[int, Range(-9, 9)] = shared(0)"),
    ],
    "a loop after the failure": [
        ("self.latest = SEARCH", "assert self.epoch <= self.epochs\n        self.latest = SEARCH"),
        LOOP,
    ],
    "a loop in another branch": [
        (
            "self.latest = SEARCH",
            "self.latest = 0\n        if self.epoch <= self.epochs:\n            self.latest = SEARCH",
        ),
        LOOP,
    ],
    "a bug at a higher value too": [LOOP, ("if e in self.seen", "if e in self.seen and e != 3")],
}


@pytest.mark.parametrize("spelling", BROKEN)
def test_a_run_that_needs_no_such_code_or_passes_a_guard_counts(spelling, build):
    assert exactly(build(EPOCHS, *BROKEN[spelling])()).violation.takes == {"epochs_excess": 1}


@pytest.mark.parametrize("run", [exactly, prove])
def test_an_excused_run_hides_no_bug_beyond_another_parameter(run, build):
    seats = add(
        "seats: int = 5",
        'sold: Annotated[int, Range(0, "seats")] = shared(0)',
        "@action",
        "def sell(self) -> None:",
        "    require(self.sold <= self.seats)",
        "    self.sold += 1",
    )
    both = "return not self.is_fresh or self.latest == self.epoch", f"return self.sold <= self.seats and ({TYPE_OK[0]})"
    assert run(build(EPOCHS, LOOP, seats, both)(epochs=2, seats=5)).violation.takes == {"seats_excess": 1}


def test_an_excused_parameter_has_one_warning_and_no_beyond_line(build):
    derived = add('last: int = derived("epochs")'), ('0, "epochs"', '0, "last"')
    other = add("@invariant", "def is_seen(self) -> bool:", "    return self.epoch in self.seen")
    result = exactly(build(EPOCHS, LOOP, *derived, other)())
    assert (result.exceeded, names_of(result)) == ((), ["undeclared-limit:last"])


JOURNAL = """
Epoch = Annotated[int, Range(0, "epochs")]

class Node(Process):
    epochs: int = parameter("epochs")
    epoch: Epoch = volatile(0)
    saved: set[Epoch] = durable({0})

    @action
    def advance(self) -> None:
        self.epoch += 1
        self.saved.add(self.epoch)
        sync(self)

    @restart
    def load(self) -> None:
        self.epoch = max(e for e in range(self.epochs + 1) if e in self.saved)

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    epochs: int = 2
    faults = (Crash(times=1),)

    @invariant
    def is_current(self) -> bool:
        return all(node.epoch == max(node.saved) for node in self.nodes)
"""


def test_a_restart_within_the_exceeding_step_may_rely_on_the_parameter(build):
    result = exactly(build(JOURNAL)())
    assert (result.verdict, names_of(result)) == ("inconclusive", ["undeclared-limit:epochs"])


def test_a_step_that_fails_at_a_higher_value_leaves_the_run_open(build):
    pinned = "assert self.epochs == 2; require(self.epoch < self.epochs)"
    first = add("@action", "def catch_up(self) -> None:", f"    {pinned}", "    self.epoch += 1")
    follows = "self.epoch += 1\n        self.seen", "require(self.epoch > 0); self.epoch += 1\n        self.seen"
    assert open_names_of(exactly(build(EPOCHS, PLAIN, first, follows, TYPE_OK)())) == ["undeclared-limit:epochs"]
