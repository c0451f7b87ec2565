"""The kind of a parameter, and the failure of a step that exceeds a declared limit."""

from pathlib import Path

import pytest

from quorate.checker import bmc, check, check_for, prove, simulate
from quorate.checker.core import ModelFailed, Scale
from quorate.checker.frontend import compile_model
from quorate.checker.ir.digest import semantic_digest
from quorate.checker.parameters import ParameterKind, describe_parameters
from quorate.models.language import ModelError

from ..support.limits import AS_BOUND, AS_LIMIT, CAR_PARK, CORRECT, LEAVES, UNGUARDED, add, edit

UNOBSERVED = "self.shown <= self.spaces", "self.shown <= self.parked"
DERIVED = [('"spaces")]', '"size")]'), add('size: int = derived("spaces")')]


@pytest.mark.parametrize(
    ("edits", "kind"),
    [
        ([UNGUARDED, UNOBSERVED], ParameterKind.BOUND),
        ([AS_BOUND, LEAVES], ParameterKind.BOUND),
        ([UNGUARDED], ParameterKind.OBSERVED),
        ([("require(", "assert ("), UNOBSERVED], ParameterKind.OBSERVED),
        ([], ParameterKind.ENFORCED),
        ([LEAVES], ParameterKind.LIMIT),
        ([AS_LIMIT, UNGUARDED, UNOBSERVED], ParameterKind.DECLARED_LIMIT),
    ],
)
@pytest.mark.parametrize("derived", [[], DERIVED], ids=["direct", "derived"])
def test_the_kind_follows_from_the_code_unless_it_is_declared(edits, kind, derived, build):
    kinds = describe_parameters(compile_model(build(CAR_PARK, *edits, *derived)))
    assert set(kinds.kinds.values()) == {kind}


ENGINES = {
    "reference": lambda protocol: check(protocol, engine="reference", exactly=True),
    "native": lambda protocol: check(protocol, engine="native", exactly=True),
    "shards": lambda protocol: check(protocol, scale=Scale(shards=2), exactly=True),
    "walks": simulate,
    "automatic": check_for,
    "bmc": lambda protocol: bmc(protocol, depth=4),
    "prove": prove,
}


@pytest.mark.parametrize("engine", ENGINES)
def test_exceeding_a_declared_limit_fails_with_a_trace(engine, build):
    with pytest.raises(ModelFailed) as caught:
        ENGINES[engine](build(CAR_PARK, AS_LIMIT, UNOBSERVED)())
    assert (caught.value.code, caught.value.exceeds_limit) == ("outside-domain", True)
    assert [moment.step.name for moment in caught.value.trace.moments].count("enter") == 3


def test_a_limit_that_only_raised_bounds_exceed_fails_too(build, a_few_bounds):
    cars = add("cars: int = 2", 'arrived: Annotated[int, Range(0, "cars")] = shared(0)')
    counts = "require(self.parked <= self.spaces)", "require(self.arrived < self.cars); self.arrived += 1"
    model = build(CAR_PARK, AS_LIMIT, UNOBSERVED, cars, counts)
    assert check(model(), exactly=True)
    with pytest.raises(ModelFailed, match=r"with cars=\d"):
        check_for(model())


def test_a_pass_names_its_limits_and_keeps_their_values(build):
    model = build(CAR_PARK, AS_LIMIT, CORRECT)
    result = check_for(model())
    assert (result.verdict, result.design_limits, result.parameters) == ("holds", ("spaces",), {"spaces": 2})
    assert result.coverage.up_to == ()
    proof = prove(model())
    assert (bool(proof), proof.unbounded, proof.warnings) == (True, (), ())


def test_a_proof_does_not_drop_a_declared_limit(build):
    with pytest.raises(ModelError, match="design limit spaces"):
        prove(build(CAR_PARK, AS_LIMIT, UNGUARDED, UNOBSERVED)(), unbounded=["spaces"])


def test_a_subclass_keeps_the_kind_unless_it_declares_another(build):
    source = CAR_PARK.replace("class Model", "class Base") + "\n\nclass Model(Base):\n    spaces: int = 3\n"
    with pytest.raises(ModelFailed):
        check(build(source, AS_LIMIT)(), engine="reference", exactly=True)
    assert check(build(source, AS_LIMIT, ("int = 3", "int = search_bound(3)"))(), engine="reference", exactly=True)


@pytest.mark.parametrize(
    "change",
    [
        ("spaces: int = 2", "spaces: int = design_limit('two')"),
        ("spaces: int = 2", "spaces = search_bound(2)"),
        ("spaces: int = 2", 'spaces: int = design_limit(2)\n    network = Fifo(capacity="spaces")'),
    ],
)
def test_a_misplaced_declaration_is_an_error(change, build):
    with pytest.raises(ModelError) as caught:
        check(build(CAR_PARK, change)(), exactly=True)
    assert caught.value.code == "parameter-kind"


def test_only_a_declared_limit_changes_the_meaning_of_a_checkpoint(build):
    plain, bound, limit = (
        semantic_digest(compile_model(build(CAR_PARK, *edits)), ()) for edits in ([], [AS_BOUND], [AS_LIMIT])
    )
    assert plain == bound != limit


@pytest.mark.parametrize(
    ("before", "after", "finding"),
    [
        ([AS_LIMIT], [AS_BOUND], "no longer a declared limit"),
        ([AS_LIMIT], [], "no longer a declared limit"),
        ([], [AS_BOUND], "into a bound of the search"),
        ([LEAVES], [LEAVES, AS_BOUND], "into a bound of the search"),
        ([], [AS_LIMIT], "higher values are no longer checked"),
        ([LEAVES], [LEAVES, AS_LIMIT], ""),
    ],
)
def test_a_change_of_kind_that_checks_less_is_a_weakening(before, after, finding, quorate):
    Path("old.py").write_text(edit(CAR_PARK, CORRECT, *before))
    Path("new.py").write_text(edit(CAR_PARK, CORRECT, *after))
    result = quorate("compare old.py new.py --exactly --fail-on-weakening")
    assert finding in result.output
    assert result.exit_code == bool(finding), result.output
