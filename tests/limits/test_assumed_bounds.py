"""A proof does not assume a bound that may be a limit of the design, however deep the step that exceeds it is."""

import pytest

from quorate.checker import check, prove

from ..support.limits import names_of, open_names_of

QUOTA = """
class Worker(Process):
    pass

class Model(Protocol):
    workers: Cluster[Worker] = cluster(1)
    limit: int = 1
    epochs: int = search_bound(2)
    epoch: Annotated[int, Range(0, "epochs")] = shared(0)
    promised: Annotated[int, Range(0, "limit")] = shared(0)
    is_due: bool = shared(False)
    used: Annotated[int, Range(0, "limit")] = shared(0)

    @action
    def promise(self) -> None:
        require(not self.is_due and self.promised < 1)
        self.promised += 1
        self.is_due = True

    @action
    def deliver(self) -> None:
        require(self.is_due)
        self.is_due = False
        self.used += 1

    @action
    def tick(self) -> None:
        self.epoch += 1
        if self.epoch % 60 == 0:
            self.promised = 0

    @invariant
    def is_within_quota(self) -> bool:
        return self.used <= self.limit
"""

CORRECT = "self.promised = 0", "pass"
PER_WORKER = (
    ('used: Annotated[int, Range(0, "limit")]', 'used: Annotated[int, Range(0, "workers")]'),
    ("<= self.limit", "<= len(self.workers)"),
)
LEMMA = (
    "    @invariant",
    """    @lemma
    def counts_promises(self) -> bool:
        return self.used + int(self.is_due) == self.promised and self.promised <= 1

    @invariant""",
)
MIXED_BOUND = 'used: Annotated[int, Range(0, "limit")]', 'used: Annotated[int, Range(0, "limit * (epochs + 1)")]'
ALWAYS_TRUE = "self.used <= self.limit", "self.used <= self.limit or self.used > 0"


@pytest.mark.parametrize(("edits", "name"), [((), "limit"), (PER_WORKER, "workers")], ids=["parameter", "cluster"])
def test_a_bug_that_is_too_deep_for_the_search_prevents_the_proof(edits, name, build):
    model = build(QUOTA, *edits)
    assert not check(model(epochs=60), exactly=True, engine="reference")
    proof = prove(model())
    assert (proof.answer, "epochs" in proof.unbounded) == ("unknown", True)
    assert open_names_of(proof) == [f"undeclared-limit:{name}"]


@pytest.mark.parametrize(
    "edits",
    [
        (CORRECT, LEMMA),
        (ALWAYS_TRUE,),
        (ALWAYS_TRUE, MIXED_BOUND),
        (("limit: int = 1", "limit: int = search_bound(1)"),),
    ],
    ids=["a lemma keeps to it", "the invariant does not need it", "it also names a search bound", "it is declared"],
)
def test_a_proof_that_does_not_rest_on_an_undeclared_bound_stands(edits, build):
    proof = prove(build(QUOTA, *edits)())
    assert (bool(proof), "epochs" in proof.unbounded) == (True, True)
    assert "undeclared-limit:limit" not in names_of(proof)


def test_a_record_that_gets_no_room_is_not_assumed_to_keep_to_the_bound(build):
    edits = (
        ("class Model", '@record\nclass Usage:\n    count: Annotated[int, Range(0, "limit")]\n\nclass Model'),
        ('used: Annotated[int, Range(0, "limit")] = shared(0)', "used: Usage = shared(Usage(0))"),
        ("def deliver(self)", "def deliver(self, seen: Usage)"),
        ("self.used += 1", "require(seen == self.used)\n        self.used = Usage(seen.count + 1)"),
        ("self.used <=", "self.used.count <="),
    )
    assert open_names_of(prove(build(QUOTA, *edits)())) == ["undeclared-limit:limit"]


def test_a_whole_search_stands_in_for_the_lemma(build):
    proof = prove(build(QUOTA, CORRECT)(epochs=2))
    assert (bool(proof), proof.unbounded) == (True, ())
