"""No command passes with a failing run that it has not refuted, unless the user has accepted it by name."""

import json
import pickle
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.checker import check, check_for, prove, simulate
from quorate.testing import assert_holds

from ..support.limits import add, edit, names_of, open_names_of
from ..tiers import thin

BUDGET = """
Amount = Annotated[int, Range(0, "budget")]

class Gateway(Symbol, size=2):
    pass

class Model(Protocol):
    budget: int = 1
    spent: Map[Gateway, Amount] = shared(every(0))
    total: Amount = shared(0)
    unbooked: frozenset[Gateway] = shared(frozenset())

    @action
    def spend(self, gateway: Gateway) -> None:
        require(self.spent[gateway] < self.budget)
        self.spent[gateway] += 1
        self.unbooked |= {gateway}

    @action
    def book(self, gateway: Gateway) -> None:
        require(gateway in self.unbooked)
        self.unbooked -= {gateway}
        self.total += 1

    @invariant
    def is_within_budget(self) -> bool:
        return self.total <= self.budget
"""
"""Each of two gateways spends the whole budget."""

NAME = "undeclared-limit:budget"
AS_LIMIT = "int = 1", "int = design_limit(1)"
AS_BOUND = "int = 1", "int = search_bound(1)"
KNOWN_BUG = add("@invariant", "def is_idle(self) -> bool:", "    return not self.unbooked")

COMMANDS = {
    "check": "check budget.py",
    "exactly": "check budget.py --exactly",
    "reference": "check budget.py --exactly --engine reference",
    "prove": "prove budget.py --jobs 1",
}


@pytest.fixture(autouse=True)
def model(quorate, given_bounds):
    Path("budget.py").write_text(edit(BUDGET))


def configure(*lines):
    Path("quorate.toml").write_text("\n".join(["[[check]]", 'name = "budget"', 'model = "budget.py"', *lines, ""]))


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command_shows_the_run_and_the_lines_that_settle_it(command, quorate):
    result = quorate(COMMANDS[command])
    assert result.exit_code == 3, result.output
    for part in ("unconfirmed counterexample to is_within_budget", "book(", "design_limit(1)", "search_bound(1)", NAME):
        assert part in result.output
    assert quorate(f"{COMMANDS[command]} --allow-inconclusive").exit_code == 3


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(("declaration", "status"), [(AS_LIMIT, 2), (AS_BOUND, 0)], ids=["limit", "bound"])
def test_a_declaration_settles_it_either_way(command, declaration, status, quorate):
    Path("budget.py").write_text(edit(BUDGET, declaration))
    result = quorate(COMMANDS[command])
    assert (result.exit_code, "total becomes 2" in result.output) == (status, declaration is AS_LIMIT)


@thin("*-exactly", "undeclared-limit:*-prove", "undeclared-limit:*-check")
@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(
    ("name", "status"), [(NAME, 0), ("undeclared-limit", 0), ("undeclared-limit:total", 3), ("skipped-bounds", 3)]
)
def test_only_its_own_name_accepts_it(command, name, status, quorate):
    assert quorate(f"{COMMANDS[command]} --accept {name}").exit_code == status


@pytest.mark.parametrize("run", [check, check_for, prove], ids=lambda run: run.__name__)
def test_a_result_is_false_until_it_is_accepted(run, build):
    result = run(build(BUDGET)())
    assert open_names_of(result) == [NAME]
    assert [(run.name, run.trace.violated) for run in result.open_runs] == [("is_within_budget", "is_within_budget")]
    accepted = result.accept(NAME)
    assert (bool(accepted), accepted.open_runs) == (True, [])


def test_a_pickled_result_keeps_its_open_run(build):
    result = pickle.loads(pickle.dumps(check(build(BUDGET)(), exactly=True)))
    assert (result.verdict, result.accept(NAME).verdict) == ("inconclusive", "holds")


def test_a_simulation_holds_the_run_too(build, quorate):
    assert open_names_of(simulate(build(BUDGET)(), walks=200, seed=1)) == [NAME]
    assert quorate("simulate budget.py --walks 200 --seed 1 --allow-inconclusive").exit_code == 3


def test_assert_holds_fails_even_if_it_allows_an_inconclusive_check(build):
    with pytest.raises(AssertionError, match="design_limit"):
        assert_holds(build(BUDGET)(), allow_inconclusive=True)
    assert assert_holds(build(BUDGET)(), accept=[NAME]).verdict == "holds"


@pytest.mark.parametrize("kind", ["exactly = true\nallow-inconclusive = true", "prove = true"], ids=["check", "prove"])
def test_a_configured_check_is_red_in_every_report(kind, quorate):
    configure(kind)
    result = quorate("ci --report junit=junit.xml --report sarif=found.sarif --report markdown=summary.md")
    assert result.exit_code == 3, result.output
    failed = [case for case in ElementTree.parse("junit.xml").iter("testcase") if len(case)]
    assert [("is_within_budget" in case.get("name"), case[0].tag != "skipped") for case in failed] == [(True, True)]
    for file in "junit.xml", "found.sarif", "summary.md":
        text = Path(file).read_text().replace("\\", "")
        assert ("design_limit(1)" in text, "book(" in text) == (True, True), file
    assert result.output.count("design_limit(1)") == 1
    configure(kind, f'accept = ["{NAME}"]')
    assert quorate("ci").exit_code == 0


def test_an_expected_violation_hides_no_open_run(quorate):
    Path("budget.py").write_text(edit(BUDGET, KNOWN_BUG))
    configure("exactly = true", 'expect = "violated: is_idle"')
    assert quorate("ci").exit_code == 3
    Path("budget.py").write_text(edit(BUDGET, KNOWN_BUG, AS_BOUND))
    assert quorate("ci").exit_code == 0


def test_a_violation_outranks_it(build):
    result = check(build(BUDGET, KNOWN_BUG)(), exactly=True)
    assert (result.verdict, result.open_runs) == ("violated", [])


def test_json_has_the_trace_and_a_saved_one_replays(quorate):
    data = json.loads(quorate("check budget.py --exactly --format json --trace run.json").stdout)
    assert (data["verdict"], data["unconfirmed"]["violated"]) == ("inconclusive", "is_within_budget")
    assert quorate("replay run.json --model budget.py").exit_code == 1


def test_an_acceptance_that_is_no_longer_needed_is_a_note(quorate):
    Path("budget.py").write_text(edit(BUDGET, AS_BOUND))
    result = quorate(f"check budget.py --exactly --strict --accept {NAME} --accept vacuous-property")
    assert result.exit_code == 0
    assert f"note: {NAME} is accepted, but there is no such warning" in result.output


LEADERS = """
Term = Annotated[int, Range(0, "terms")]

class Server(Symbol, size=2):
    pass

class Model(Protocol):
    terms: int = 2
    term: Term = shared(0)
    leaders: Map[Term, set[Server]] = shared(every(set()))

    @action
    def time_out(self) -> None:
        self.term += 1

    @action
    def elect(self, server: Server) -> None:
        require(not self.leaders[self.term])
        self.leaders[self.term].add(server)

    @invariant
    def has_one_leader(self) -> bool:
        return all(len(leaders) <= 1 for leaders in self.leaders.values())
"""


LOOKUP = "require(not self.leaders[self.term])"


@pytest.mark.parametrize(
    "edits",
    [
        [],
        [("self.term += 1", "self.term += 1; self.leaders[self.term] = set()")],
        [(LOOKUP, f"{LOOKUP}; require(all(server not in leaders for leaders in self.leaders.values()))")],
    ],
    ids=["a lookup", "a write", "a guard that more keys do not change"],
)
def test_a_key_that_only_the_room_lacks_is_no_failure(edits, build):
    result = check(build(LEADERS, *edits)(), exactly=True)
    assert (result.verdict, names_of(result)) == ("holds", [])


def claim(test):
    return add("@invariant", "def has_room(self) -> bool:", f"    return self.term > 0 or {test}")


CAPACITIES = {
    "a guard": [("self.term += 1", "require(self.term <= self.terms); self.term += 1")],
    "a length": [claim("self.term < len(self.leaders)")],
    "a test for the key": [claim("self.term in self.leaders")],
    "a search for a free key": [
        add(
            "is_due: bool = shared(False)",
            "@action",
            "def plan(self) -> None:",
            "    require(any(term > self.term for term in self.leaders))",
            "    self.is_due = True",
        )
    ],
}


@thin("check-*", "prove-a test for the key")
@pytest.mark.parametrize("spelling", CAPACITIES)
@pytest.mark.parametrize("run", [check, prove], ids=lambda run: run.__name__)
def test_it_is_one_if_the_model_takes_its_keys_for_a_capacity(spelling, run, build):
    result = run(build(LEADERS, *CAPACITIES[spelling])())
    assert open_names_of(result) == ["undeclared-limit:terms"]
    assert "KeyError" in result.open_runs[0].finding


TWO_ASSERTIONS = """
class Node(Process):
    phase: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def greet(self) -> None:
        assert len(self.members(Node)) <= 2

    @action
    def advance(self) -> None:
        require(self.phase < 2)
        self.phase += 1

    @action
    def commit(self) -> None:
        require(self.phase == 2)
        assert len(self.members(Node)) < 3

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = MessageSet()
"""


def test_accepting_one_failure_at_other_bounds_hides_no_other(build, stop_after):
    stop_after(8)
    result = check_for(build(TWO_ASSERTIONS)())
    first, second = open_names_of(result)
    assert open_names_of(result.accept(first)) == [second]
    assert result.accept(first, second).verdict == "holds"
