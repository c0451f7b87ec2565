"""Recovery and temporal properties raise a bound of the search, and no limit of the design."""

from pathlib import Path

import pytest

from quorate.checker import check, check_for

from ..support.limits import edit, names_of

LIBRARY = """
Count = Annotated[int, Range(0, "copies")]

class Model(Protocol):
    copies: int = 1
    free: Count = shared(0)
    is_lent: bool = shared(False)

    @initial
    def stock(self) -> None:
        self.free = self.copies

    @action
    def lend(self) -> None:
        require(self.free > 0 and not self.is_lent)
        self.free -= 1
        self.is_lent = True

    @action
    def give_back(self, is_lost: bool) -> None:
        require(self.is_lent)
        self.is_lent = False
        if not is_lost:
            self.free += 1

    @recovery_goal()
    def lends(self) -> bool:
        return self.is_lent
"""

NO_LOSS = "if not is_lost:", "if self.free < self.copies:"
BUDGET = "        if not is_lost:\n            self.free += 1\n", ""
COUNTS_UP = [
    ("self.free = self.copies", "self.free = 0"),
    ("self.free > 0", "self.free < self.copies"),
    ("self.free += 1", "self.free = self.free - 1"),
    ("self.free -= 1", "self.free += 1"),
]
VISITS = (
    "    @initial\n",
    "    visits: Count = shared(0)\n    @action\n    def visit(self) -> None: self.visits += 1\n    @initial\n",
)


def recover(model):
    return check(model(), exactly=True, engine="reference", recovery=True)


@pytest.mark.parametrize(
    "edits", [[], [VISITS], COUNTS_UP, [*COUNTS_UP, VISITS], [BUDGET, ("int = 1", "int = design_limit(1)")]]
)
def test_recovery_refills_nothing_that_has_leaked(edits, build):
    result = recover(build(LIBRARY, *edits))
    assert (result.violation.kind, result.violation.length, result.parameters) == ("stuck", 2, {"copies": 1})


@pytest.mark.parametrize(
    ("edits", "warnings"),
    [
        ([NO_LOSS, VISITS], []),
        ([BUDGET], ["recovery-needs-headroom:lends/copies"]),
        ([BUDGET, VISITS], ["recovery-needs-headroom:lends/copies"]),
        ([BUDGET, ("int = 1", "int = search_bound(1)")], []),
        ([("goal()", 'goal(headroom=("copies",))')], []),
    ],
)
def test_a_budget_is_raised_and_leaves_an_open_run_unless_it_is_declared(edits, warnings, build):
    result = recover(build(LIBRARY, *edits))
    assert (result.verdict, names_of(result)) == ("inconclusive" if warnings else "holds", warnings)
    assert [run.trace.violated for run in result.open_runs] == ["lends"] * len(warnings)


def test_a_counter_that_shares_its_range_with_a_limit_causes_no_stall(build):
    numbered = "self.is_lent = True", "self.is_lent = True; self.visits += 1"
    assert recover(build(LIBRARY, NO_LOSS, VISITS, numbered)).verdict == "holds"


def test_the_check_that_removes_such_a_stall_looks_for_vacuous_properties(build):
    numbered = "self.is_lent = True", "self.is_lent = True; self.visits += 1"
    idle = (
        "    @invariant\n    def is_idle(self) -> bool:\n        return self.is_lent or self.free >= 0\n    @recovery"
    )
    result = recover(build(LIBRARY, NO_LOSS, VISITS, numbered, ("    @recovery", idle)))
    assert (result.verdict, names_of(result)) == ("holds", ["vacuous-property:is_idle"])


RETRIES = """
class Model(Protocol):
    attempts: int = 2
    attempt: Annotated[int, Range(0, "attempts")] = shared(0)
    is_prepared: bool = shared(False)
    is_done: bool = shared(False)
    fairness = (WeakFairness("prepare"), WeakFairness("finish"))

    @action
    def prepare(self) -> None:
        self.is_prepared = True

    @action
    def abort(self) -> None:
        require(self.is_prepared and self.attempt < self.attempts)
        self.attempt += 1
        self.is_prepared = False

    @action
    def finish(self) -> None:
        require(self.is_prepared)
        self.is_done = True

    @eventually
    def finishes(self) -> bool:
        return self.is_done
"""

LOOPS = {
    "a guard": [],
    "a declared bound": [("int = 2", "int = search_bound(2)")],
    "a literal range": [('Range(0, "attempts")', "Range(0, 9)")],
    "an argument": [
        ("abort(self)", 'abort(self, later: Annotated[int, Range(0, "attempts")])'),
        ("self.attempt < self.attempts", "later == self.attempt + 1"),
    ],
    "a budget": [
        ("self.attempt < self.attempts", "self.attempt > 0"),
        ("+= 1", "-= 1"),
        (
            "    @eventually",
            "    @initial\n    def fill(self) -> None:\n        self.attempt = self.attempts\n\n    @eventually",
        ),
    ],
}


@pytest.mark.parametrize("loop", LOOPS)
def test_a_loop_that_only_a_bound_ends_is_inconclusive(loop, build):
    result = check(build(RETRIES, *LOOPS[loop])(), exactly=True, engine="reference")
    assert (result.verdict, names_of(result)) == ("inconclusive", ["bounded-loop:finishes/attempts"])
    assert result.unconfirmed.violated == "finishes"
    assert result.accept("bounded-loop:finishes").verdict == "holds"


def test_the_saved_steps_into_such_a_loop_do_not_replay_as_a_pass(quorate):
    Path("retries.py").write_text(edit(RETRIES, *LOOPS["a guard"]))
    assert quorate("check retries.py --exactly --trace loop.json").exit_code == 3
    replayed = quorate("replay loop.json --model retries.py")
    assert (replayed.exit_code, "only a check can judge finishes" in replayed.output) == (3, True)


def test_the_warning_outlasts_higher_bounds_that_are_not_followed(build, monkeypatch):
    monkeypatch.setattr("quorate.checker.strategies.temporal.formulas.FOLLOWED_STATES", 0)
    result = check_for(build(RETRIES)())
    assert result.parameters["attempts"] > 2
    assert names_of(result) == ["bounded-loop:finishes/attempts"]


@pytest.mark.parametrize(
    "change", [("int = 2", "int = design_limit(2)"), ('WeakFairness("finish")', 'StrongFairness("finish")')]
)
def test_a_limit_or_fairness_may_end_a_loop(change, build):
    result = check(build(RETRIES, change)(), exactly=True, engine="reference")
    assert (result.verdict, result.warnings) == ("holds", ())


STRONG = 'WeakFairness("finish")', 'StrongFairness("finish")'
NUMBERED = [
    ("    is_done:", '    ids: int = 4\n    last: Annotated[int, Range(0, "ids")] = shared(0)\n    is_done:'),
    ("self.attempt += 1", "self.attempt += 1; self.last = 1"),
]
TIES = ["self.attempts + 2 <= self.ids", "self.attempts + 2 == self.ids", "2 * self.attempts == self.ids"]


def fitting(condition):
    return "    @eventually", f"    @fits\n    def suits(self) -> bool: return {condition}\n    @eventually"


@pytest.mark.parametrize("tie", TIES)
@pytest.mark.parametrize(("edits", "warnings"), [([], ["bounded-loop:finishes/attempts"]), ([STRONG], [])])
def test_a_loop_is_followed_beyond_a_bound_that_is_tied_to_another(tie, edits, warnings, build):
    result = check(build(RETRIES, *NUMBERED, fitting(tie), *edits)(), exactly=True, engine="reference")
    assert (result.verdict, names_of(result)) == ("inconclusive" if warnings else "holds", warnings)


@pytest.mark.parametrize("tie", TIES)
def test_a_stall_above_a_tied_bound_is_found(tie, build):
    gives_up = "require(self.is_prepared)", "require(self.is_prepared and self.attempt != 3)"
    result = check_for(build(RETRIES, *NUMBERED, fitting(tie), STRONG, gives_up)())
    assert (result.verdict, result.parameters["attempts"]) == ("violated", 3)


WIDE_ARGUMENT = """    @action
    def pick(self, some: frozenset[Annotated[int, Range(1, "attempts * attempts * attempts")]]) -> None:
        require(not some)

    @eventually"""

CAPS = {
    "a constraint": fitting("self.attempts <= 2"),
    "a range": ("attempts: int", "attempts: Annotated[int, Range(1, 2)]"),
    "too many arguments": ("    @eventually", WIDE_ARGUMENT),
}


@pytest.mark.parametrize("cap", CAPS)
def test_a_bound_that_cannot_rise_gets_a_warning_unless_it_is_a_limit(cap, build):
    model = build(RETRIES, CAPS[cap])
    result = check(model(), exactly=True, engine="reference")
    assert (result.verdict, names_of(result)) == ("holds", ["untested-loop:finishes/attempts"])
    assert names_of(check(model(attempts=1), exactly=True, engine="reference")) == ["bounded-loop:finishes/attempts"]
    limited = build(RETRIES, CAPS[cap], (" = 2\n", " = design_limit(2)\n"))
    assert names_of(check(limited(), exactly=True, engine="reference")) == []


@pytest.mark.parametrize(
    ("highest", "edits", "verdict", "warnings"),
    [
        (2, [], "holds", ["untested-loop:finishes/attempts"]),
        (4, [], "inconclusive", ["bounded-loop:finishes/attempts"]),
        (4, [STRONG], "holds", []),
    ],
)
def test_a_default_check_tests_a_bound_below_its_highest_value(highest, edits, verdict, warnings, build):
    result = check_for(build(RETRIES, fitting(f"self.attempts <= {highest}"), *edits)())
    assert (result.verdict, result.parameters["attempts"], names_of(result)) == (verdict, highest, warnings)
