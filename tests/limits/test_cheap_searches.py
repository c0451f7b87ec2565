"""A command does not leave out a search that it can afford."""

import pytest

from quorate.checker import check_for, prove
from quorate.checker.strategies.temporal import raising

from ..support.limits import names_of

SENDER = """
class Model(Protocol):
    packets: int = search_bound(2)
    count: Annotated[int, Range(0, "packets")] = shared(0)
    number: Annotated[int, Range(0, 999)] = shared(0)

    @action
    def send_packet(self) -> None:
        self.count += 1
        self.number = (self.number + 1) % 1000

    @invariant
    def numbers_are_fresh(self) -> bool:
        return self.number == self.count
"""


def test_a_number_is_doubled_beyond_a_thousand(build):
    assert check_for(build(SENDER)()).violation.length == 1000


@pytest.mark.parametrize(
    ("field", "update"),
    [
        ('log: Annotated[list[bool], AtMost("packets")] = shared([])', "self.log.append(True)"),
        ('seen: set[Annotated[int, Range(0, "packets")]] = shared(set())', "self.seen.add(self.count)"),
    ],
    ids=["list", "set"],
)
def test_so_is_the_size_of_a_collection(field, update, build):
    edits = ("    @action", f"    {field}\n\n    @action"), ("self.count += 1", f"{update}; self.count += 1")
    assert check_for(build(SENDER, *edits, ("% 1000", "% 256"))()).violation.length == 256


def test_a_large_state_does_not_prevent_that(build):
    unrelated = (
        "    @action",
        "    log: Annotated[list[Annotated[int, Range(0, 10**9)]], AtMost(300)] = shared([])\n\n    @action",
    )
    assert check_for(build(SENDER, unrelated, ("% 1000", "% 256"))()).violation.length == 256


def test_a_state_that_grows_too_large_ends_the_doubling(build):
    count = 'Annotated[int, Range(0, "packets")]'
    field = f'table: Annotated[list[tuple[{count}, {count}]], AtMost("packets")] = shared([])'
    table = "    @action", f"    {field}\n\n    @action"
    result = check_for(build(SENDER, table, ("self.count += 1", "self.count += 1; self.table.append((0, 0))"))())
    assert (result.verdict, result.parameters, result.warnings) == ("holds", {"packets": 512}, ())


JOBS = """
class Worker(Process):
    has_accepted: bool = durable(False)
    has_job: bool = volatile(False)
    is_done: bool = durable(False)

    @action
    def accept(self) -> None:
        require(not self.has_accepted)
        self.has_accepted = self.has_job = True

    @action
    def finish(self) -> None:
        require(self.has_job)
        self.has_job = False
        self.is_done = True

class Model(Protocol):
    workers: Cluster[Worker] = cluster(2)
    crashes: int = 0
    faults = (Crash(times="crashes"),)
    fairness = (WeakFairness("workers.accept"), WeakFairness("workers.finish"))

    @eventually
    def finishes(self) -> bool:
        return all(worker.is_done for worker in self.workers)
"""


@pytest.mark.parametrize(("storage", "verdict"), [("volatile", "violated"), ("durable", "holds")])
def test_the_first_crash_gets_more_states_than_other_bounds(storage, verdict, build, monkeypatch):
    monkeypatch.setattr(raising, "FIRST_ROUND_STATES", 10)
    result = check_for(build(JOBS, ("volatile", storage))())
    assert (result.verdict, names_of(result)) == (verdict, [])


FENCING = """
Token = Annotated[int, Range(0, "leases")]

@default_proof("writers_had_a_lease", unbounded=["leases"])
class Model(Protocol):
    leases: int = search_bound(2)
    granted: Token = shared(0)
    written: Token = shared(0)

    @action
    def grant(self) -> None:
        self.granted += 1

    @action
    def write(self, token: Token) -> None:
        require(0 < token <= self.granted)
        self.written = token

    @invariant
    def writers_had_a_lease(self) -> bool:
        return self.written <= self.granted

    @step_invariant
    def no_stale_write(self, after: Model) -> bool:
        return self.written <= after.written
"""


def test_a_default_proof_searches_the_invariants_that_it_does_not_name(build):
    assert prove(build(FENCING)(), jobs=1).violation.name == "no_stale_write"
    assert prove(build(FENCING)(), invariants=["writers_had_a_lease"], jobs=1)
    fenced = prove(build(FENCING, ("0 < token", "self.written < token"))(), jobs=1)
    assert (bool(fenced), names_of(fenced)) == (True, [])
    assert [(left.name, left.searched) for left in fenced.left_out] == [("no_stale_write", True)]
