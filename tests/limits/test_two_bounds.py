"""One step exceeds two parameters, or exceeds one in a way that only a premise or a comparison of maps observes."""

import pytest

from quorate.checker import check, prove, replay

from ..support.limits import CAR_PARK, CORRECT, add, names_of
from ..tiers import thin

LOGS = [
    add("lines: int = 2", 'logged: Annotated[int, Range(0, "lines")] = shared(0)'),
    ("return self.shown <= self.spaces", "return self.shown <= self.spaces and self.lines >= 0"),
]
LOGS_AFTER = "self.parked += 1", "self.parked += 1; self.logged += 1"
LOGS_BEFORE = "self.parked += 1", "self.logged += 1; self.parked += 1"
FIRST = 'parked: Annotated[int, Range(0, "spaces")] = shared(0)'
DECLARED_FIRST = [
    ('    logged: Annotated[int, Range(0, "lines")] = shared(0)\n', ""),
    (FIRST, f'logged: Annotated[int, Range(0, "lines")] = shared(0)\n    {FIRST}'),
]


def exactly(protocol):
    return check(protocol, exactly=True, engine="reference")


@thin("*-exactly", "order1-prove")
@pytest.mark.parametrize("run", [exactly, prove])
@pytest.mark.parametrize("order", [[LOGS_AFTER], [LOGS_BEFORE, *DECLARED_FIRST]])
def test_an_observed_bound_hides_no_step_beyond_an_enforced_one(build, run, order):
    assert run(build(CAR_PARK, *LOGS, *order)(spaces=2, lines=2)).violation.name == "is_not_overfull"
    assert run(build(CAR_PARK, *LOGS, *order, CORRECT)(spaces=2, lines=2)).violation is None


def test_a_failure_that_needs_the_room_of_the_observed_bound_is_no_violation(build):
    type_ok = "self.shown <= self.spaces and self.lines >= 0", "self.logged <= self.lines"
    result = exactly(build(CAR_PARK, *LOGS, LOGS_AFTER, type_ok)())
    assert (result.verdict, result.exceeded) == ("inconclusive", ())
    assert names_of(result) == ["vacuous-property:is_not_overfull", "undeclared-limit:lines"]


UNREAD = [("require(self.parked <= self.spaces)", "GUARD"), ("self.shown <= self.spaces", "self.shown <= 2")]
READS = {
    "an assumption": [
        ("GUARD", "pass"),
        add("@assume", "def is_polite(self) -> bool:", "    return self.parked <= self.spaces + 1"),
    ],
    "equal maps": [
        ("GUARD", "require(self.taken != self.full or self.parked > 0)"),
        add(
            'taken: Map[Annotated[int, Range(1, "spaces")], bool] = shared(every(False))',
            'full: Map[Annotated[int, Range(1, "spaces")], bool] = shared(every(True))',
        ),
    ],
}


@pytest.mark.parametrize("read", READS)
def test_such_a_read_makes_the_bound_a_claim(build, read):
    assert names_of(exactly(build(CAR_PARK, *UNREAD, *READS[read])())) == ["undeclared-limit:spaces"]


def test_a_replay_has_as_much_room_as_a_check(build):
    model = build(CAR_PARK, ("self.parked += 1", "self.parked += 30"))
    trace = exactly(
        build(CAR_PARK, ("self.parked += 1", "self.parked += 30"), ('0, "spaces"', "0, 99"))()
    ).violation.trace
    assert replay(trace.export("json"), model).outcome == "reproduced"
