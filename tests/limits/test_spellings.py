"""Code that learns a parameter without naming it still makes its bound a claim."""

import pytest

from quorate.checker import check, prove, replay
from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterKind, describe_parameters

from ..support.limits import names_of, open_names_of
from ..tiers import thin

SHELF = """
Place = Annotated[int, Range(1, "places")]

class Model(Protocol):
    places: int = 2
    is_clean: Map[Place, bool] = shared(every(True))
    books: Annotated[int, Range(0, "places")] = shared(0)
    has_fallen: bool = shared(False)

    @action
    def shelve(self) -> None:
        require(self.books <= ROOM)
        self.has_fallen = self.books == ROOM
        self.books += 1

    @action
    def spill(self, place: Place) -> None:
        self.is_clean[place] = False

    @invariant
    def nothing_falls(self) -> bool:
        return not self.has_fallen
"""

FULL_DICT = "Map[Place", "dict[Place"

SIZES = {
    "len(self.is_clean)": ParameterKind.ENFORCED,
    "len(list(self.is_clean))": ParameterKind.OBSERVED,
    "len(set(self.is_clean))": ParameterKind.OBSERVED,
    "max(self.is_clean)": ParameterKind.OBSERVED,
    "sorted(self.is_clean)[-1]": ParameterKind.OBSERVED,
    "sum(1 for _ in self.is_clean.values())": ParameterKind.OBSERVED,
    "sum(1 for _ in self.is_clean.items())": ParameterKind.OBSERVED,
    "sum(1 for n in range(9) if n in self.is_clean)": ParameterKind.OBSERVED,
    "len(self.domain(Place))": ParameterKind.OBSERVED,
}


def exactly(model):
    return check(model(), exactly=True, engine="reference")


def kind_of(model):
    return describe_parameters(compile_model(model)).kinds["places"]


@pytest.mark.parametrize("edits", [[], [FULL_DICT]], ids=["map", "dict"])
@pytest.mark.parametrize("size", SIZES)
def test_the_keys_of_a_map_give_the_parameter_away(size, edits, build):
    model = build(SHELF, ("ROOM", size), *edits)
    kind = ParameterKind.OBSERVED if edits else SIZES[size]  # the length of a dict counts the keys that it lists
    assert kind_of(model) is kind
    result = exactly(model)
    if kind is ParameterKind.ENFORCED:
        assert result.violation.takes == {"places_excess": 1}
    else:
        assert names_of(result) == ["undeclared-limit:places"]
    assert exactly(build(SHELF, ("books <= ROOM", "books < ROOM"), ("ROOM", size), *edits)).exceeded == ()


def test_a_map_that_is_only_indexed_or_a_dict_that_starts_empty_gives_nothing_away(build):
    assert kind_of(build(SHELF, ("ROOM", "7"))) is ParameterKind.BOUND
    assert (
        kind_of(build(SHELF, ("ROOM", "len(self.is_clean)"), FULL_DICT, ("every(True)", "{}"))) is ParameterKind.BOUND
    )


@pytest.mark.parametrize("size", ["len(self.is_clean)", "max(self.domain(Place))"])
def test_a_property_can_state_the_limit_without_its_name(size, build):
    model = build(SHELF, ("ROOM", "7"), ("not self.has_fallen", f"self.books <= {size}"))
    assert "undeclared-limit:places" in names_of(exactly(model))


def test_a_replay_and_a_proof_know_the_length_too(build):
    length = "ROOM", "len(self.is_clean)"
    trace = exactly(build(SHELF, length, ('0, "places"', '0, "places + 1"'))).violation.trace.export("json")
    assert replay(trace, build(SHELF, length)).outcome == "reproduced"
    assert prove(build(SHELF, length)()).violation.name == "nothing_falls"


ORDERS = """
class Model(Protocol):
    history: int = 2
    couriers: int = 2
    is_urgent: Annotated[list[bool], AtMost("history")] = shared([])
    busy: Annotated[int, Range(0, "couriers")] = shared(0)
    is_late: bool = shared(False)

    @action
    def order(self, is_urgent: bool) -> None:
        self.is_urgent.append(is_urgent)

    @action
    def dispatch(self) -> None:
        self.busy = sum(1 for is_urgent in self.is_urgent if is_urgent)

    @action
    def inspect(self) -> None:
        self.is_late = self.busy > self.couriers

    @invariant
    def is_on_time(self) -> bool:
        return not self.is_late
"""


def test_omitted_code_is_not_assumed_to_keep_to_a_limit(build):
    violation = prove(build(ORDERS)()).violation
    assert (violation.name, violation.takes["couriers_excess"]) == ("is_on_time", 1)


def test_a_proof_is_open_if_only_omitted_code_could_exceed_the_limit(build):
    proof = prove(build(ORDERS, ("= sum(", "= min(self.couriers, sum("), ("if is_urgent)", "if is_urgent))"))())
    assert (bool(proof), proof.unbounded) == (False, ("history",))
    assert open_names_of(proof) == ["undeclared-limit:couriers"]


def test_so_is_one_whose_limit_is_the_size_of_a_cluster(build):
    edits = (
        ("class Model", "class Courier(Process):\n    pass\n\nclass Model"),
        ("couriers: int = 2", "couriers: Cluster[Courier] = cluster(2)"),
        ("= sum(", "= min(2, sum("),
        ("if is_urgent)", "if is_urgent))"),
        ("> self.couriers", "> len(self.couriers)"),
    )
    assert open_names_of(prove(build(ORDERS, *edits)())) == ["undeclared-limit:couriers"]


INSPECTION = "self.is_late = self.busy > self.couriers"
LIFTED = "class Model", '@default_proof("is_on_time", unbounded=["history", "couriers"])\nclass Model'


@thin("*-assertion")
@pytest.mark.parametrize(
    ("statement", "kind"),
    [("assert self.busy <= self.couriers", "assertion"), ("share = 6 // (self.couriers + 1 - self.busy)", "error")],
)
def test_omitted_code_that_fails_beyond_a_lifted_limit_leaves_a_run_open(statement, kind, build):
    proof = prove(build(ORDERS, (INSPECTION, statement), LIFTED)())
    assert not proof
    assert [run.trace.kind for run in proof.open_runs] == [kind]


def test_omitted_code_that_keeps_to_a_lifted_limit_has_no_warning_of_it(build):
    capped = ("= sum(", "= min(1, sum("), ("if is_urgent)", "if is_urgent))")
    proof = prove(build(ORDERS, (INSPECTION, "assert self.busy <= self.couriers"), *capped, LIFTED)())
    assert (bool(proof), proof.unbounded) == (True, ("history", "couriers"))
    assert [warning.code for warning in proof.warnings] == ["bound-kept"]


DESK = """
@default_proof("is_counted", unbounded=["seats"])
class Model(Protocol):
    seats: int = 2
    sold: Annotated[int, Range(0, "seats")] = shared(0)
    has_sold: bool = shared(False)

    @action
    def sell(self) -> None:
        require(self.sold <= self.seats)
        self.sold += 1
        self.has_sold = True

    @invariant
    def is_counted(self) -> bool:
        return self.has_sold or self.sold == 0

    @invariant
    def has_room(self) -> bool:
        return self.sold <= self.seats
"""


def test_an_invariant_that_the_proof_leaves_out_is_searched_beyond_a_lifted_limit(build):
    violation = prove(build(DESK)()).violation
    assert (violation.name, violation.takes["seats_excess"]) == ("has_room", 1)
    proof = prove(build(DESK, ("require(self.sold <=", "require(self.sold <"))())
    assert (bool(proof), proof.unbounded, list(proof.warnings)) == (True, ("seats",), [])
