"""The ranges, step invariants and warnings of a specification, and the failures that a monitor finds."""

import pytest

from quorate.checker import check, check_for, prove
from quorate.checker.core import ModelFailed

from ..support.limits import names_of

METER = """
class Meter(Protocol):
    ticks: int = 2
    reading: Annotated[int, Range(0, "ticks")] = shared(0)

    @action
    def advance(self) -> None:
        self.reading += 1

class Model(Protocol):
    ticks: int = 2
    count: Annotated[int, Range(0, "ticks")] = shared(0)
    is_lit: bool = shared(False)

    @action
    def tick(self) -> None:
        self.count += 1

    @action
    def light(self) -> None:
        self.is_lit = True

    @refines(Meter)
    def is_a_meter(self, spec: Meter) -> None:
        spec.reading = self.count
"""

LITERAL = 'reading: Annotated[int, Range(0, "ticks")]', "reading: Annotated[int, Range(0, 2)]"


def extend(*lines):
    """Return the edit that adds lines to the specification."""
    return "\nclass Model", "".join(f"    {line}\n" for line in lines) + "\nclass Model"


def exactly(protocol):
    return check(protocol, exactly=True, engine="reference")


@pytest.mark.parametrize("run", [exactly, check, prove])
def test_a_step_invariant_is_checked_on_each_step_that_changes_the_specification(run, build):
    rises = extend(
        "@step_invariant", "def rises(self, after: Meter) -> bool:", "    return after.reading > self.reading"
    )
    assert run(build(METER, rises)(ticks=2)).violation is None
    violation = run(build(METER, rises, ("> self.reading", "> 2 * self.reading"))(ticks=2)).violation
    assert (violation.name, violation.length) == ("is_a_meter.rises", 2)
    assert "reading 1 -> 2" in violation.trace.why[0].sentence


def test_the_types_of_a_specification_do_not_make_a_bound_doubtful(build):
    result = exactly(build(METER)())
    assert (result.verdict, result.exceeded, result.warnings) == ("holds", (), ())


READS_TICKS = "self.is_lit = True", "self.is_lit = self.count < self.ticks"


def only_the_refinement(protocol):
    return check(protocol, exactly=True, engine="reference", properties=["is_a_meter"])


@pytest.mark.parametrize("run", [exactly, only_the_refinement, prove])
def test_a_step_that_the_specification_also_prunes_gives_a_warning(run, build):
    result = run(build(METER, READS_TICKS)(ticks=2))
    assert result.violation is None
    assert names_of(result) == ["undeclared-limit:ticks"]


@pytest.mark.parametrize("run", [exactly, prove])
def test_a_guard_of_the_specification_or_another_property_still_fails_there(run, build):
    guard = "self.reading += 1", "require(self.reading < self.ticks); self.reading += 1"
    assert run(build(METER, READS_TICKS, guard)(ticks=2)).violation.name == "is_a_meter"
    dark = "    @invariant\n    def is_dark(self) -> bool:\n        return not self.is_lit\n    @refines"
    model = build(METER, READS_TICKS, ("count < self", "count > self"), ("    @refines", dark))
    assert run(model(ticks=2)).violation.name == "is_dark"


def test_the_limit_of_a_specification_is_one_of_the_model(build):
    with pytest.raises(ModelFailed, match="count becomes 3"):
        exactly(build(METER, ("2\n    reading", "design_limit(2)\n    reading"))())


def test_higher_bounds_are_skipped_if_only_a_literal_range_forbids_their_step(build, a_few_bounds):
    result = check_for(build(METER, LITERAL)())
    assert (result.verdict, names_of(result)) == ("inconclusive", ["skipped-bounds:ranges:is_a_meter"])
    assert exactly(build(METER, LITERAL)(ticks=3)).verdict == "violated"
    jumps = "self.count += 1", "self.count += 2 if self.count == 2 else 1"
    assert check_for(build(METER, LITERAL, jumps)()).verdict == "violated"


def test_accepting_one_unmatched_action_leaves_a_later_one(build):
    reset = extend("@action", "def reset(self) -> None:", "    self.reading = 0")
    jump = extend("@action", "def jump(self) -> None:", "    self.reading += 2")
    [name] = names_of(exactly(build(METER, reset)()))
    later = exactly(build(METER, reset, jump)())
    assert [warning.is_accepted for warning in later.accept(name).warnings] == [True, False]
    assert all(warning.is_accepted for warning in later.accept("vacuous-property:is_a_meter").warnings)


WEARS_OUT = """
from quorate.invariants import ClientHistory, RecordedClient, linearizable

class Client(RecordedClient[bool]):
    uses: Annotated[int, Range(0, 30)] = durable(0)

    @action
    def use(self) -> None:
        assert self.uses < 7
        self.uses += 1
        if self.uses == 1:
            self.invoke("write", True)
        else:
            self.invoke("read")
        self.respond(True)

class Model(ClientHistory[Client]):
    clients: Cluster[Client] = cluster(1)
    invariants = (linearizable,)
"""


def test_an_assertion_that_only_the_monitor_reaches_is_violated(build, given_bounds):
    violation = check_for(build(WEARS_OUT)()).violation
    assert (violation.kind, violation.length) == ("assertion", 8)


def test_an_error_that_only_the_monitor_reaches_is_reported(build, given_bounds):
    with pytest.raises(ModelFailed, match="ZeroDivisionError"):
        check_for(build(WEARS_OUT, ("assert self.uses < 7", "require(1 // (7 - self.uses) >= 0)"))())
