"""A search that a limit ends reports the likely causes of state explosion."""

import json
import re
import shlex
import shutil
import signal
from pathlib import Path

import pytest
from click.testing import CliRunner

from quorate.checker import Limits, StopReason, Verdict, check, check_for, simulate
from quorate.checker.cli import main
from quorate.checker.pipeline.diagnosis import explosion
from quorate.checker.pipeline.planning import plan
from quorate.checker.runtime.stop import INTERRUPTED, LimitExceeded, Stop
from quorate.checker.strategies import unbounded_network
from quorate.testing import assert_holds

from ..compat.schemas import json_api
from ..manual import assert_matches, commands, run_example
from ..tiers import thin
from . import large


def diagnose(protocol, states=50, **options):
    options = {"engine": "reference", "symmetry": True, **options}
    result = check(protocol, limits=Limits(states=states), exactly=True, **options)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.STATES)
    return result.diagnosis


def marker(place):
    return place.source().partition("# ")[2]


def disabled(diagnosis, name):
    return [each for each in diagnosis.disabled if each.name == name]


def test_fields_and_messages_are_ranked_by_their_distinct_values():
    found = diagnose(large.Sensors(), states=400)
    assert [(each.name, each.values, each.ghost) for each in found.fields] == [
        ("sensors.last", 8, False),
        ("sensors.odd", 2, True),
        ("sensors.pinged", 2, False),
    ]
    assert [(each.name, each.values) for each in found.messages] == [("Report", 8), ("Ping", 1)]
    assert (marker(found.fields[0].place), marker(found.messages[0].place)) == ("last", "Report")
    assert found.most_in_flight == 2
    assert [each.name for each in found.disabled] == ["native_engine"]


def test_sample_is_repeatable_and_no_larger_than_the_search():
    result = check(large.Sensors(), engine="reference", limits=Limits(states=50), exactly=True)
    assert 0 < result.diagnosis.sampled_states <= result.generated_states
    assert (
        result.diagnosis == check(large.Sensors(), engine="reference", limits=Limits(states=50), exactly=True).diagnosis
    )


def test_unbounded_network_is_sampled_without_the_capacity():
    found = diagnose(large.Sensors(highest=3), states=30, any_messages=True)
    assert found.most_in_flight > 2
    assert not disabled(found, "network_reduction")


@pytest.mark.parametrize(
    ("model", "name", "line"),
    [
        (large.Ranked, "symmetry", "Ranked"),
        (large.Ordered, "network_reduction", "Ordered"),
        (large.InheritsOrder, "network_reduction", "Ordered"),
        (large.NeedsMessage, "network_reduction", "NeedsMessage"),
        (large.Restless, "network_reduction", "Restless"),
        (large.CountsSteps, "network_reduction", "CountsSteps"),
    ],
)
def test_line_that_disables_a_reduction_is_named(model, name, line):
    (found,) = disabled(diagnose(model(), states=10), name)
    assert marker(found.place) == line


def test_unchecked_property_is_no_obstacle():
    assert not disabled(diagnose(large.NeedsMessage(), states=10, properties=["in_range"]), "network_reduction")


def test_line_that_disables_the_native_engine_is_named():
    (found,) = diagnose(large.Wide(), states=10, engine="auto").disabled
    assert (found.name, marker(found.place)) == ("native_engine", "Wide")


def test_symmetry_that_was_not_requested_is_suggested_only_if_it_would_help():
    (found,) = disabled(diagnose(large.Sensors(), states=10, symmetry=False), "symmetry")
    assert found.place is None
    assert not disabled(diagnose(large.Sensors(sensors=1), states=10, symmetry=False), "symmetry")


def test_finished_violated_and_simulated_searches_have_no_diagnosis():
    small = large.Sensors(sensors=1, highest=1)
    assert check(small, engine="reference", exactly=True).diagnosis is None
    assert check(small, engine="reference", never="any(s.pinged for s in self.sensors)", exactly=True).diagnosis is None
    assert simulate(small, engine="reference", limits=Limits(states=3)).diagnosis is None


def test_interrupted_search_starts_no_sample(monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(explosion, "ForkedWorker", None)
    monkeypatch.setattr(Limits, "check", interrupt)
    result = check(large.Sensors(), engine="reference", limits=Limits(states=10), exactly=True)
    assert (result.stop_reason, result.diagnosis) == (INTERRUPTED.reason, None)


@pytest.mark.parametrize(("cause", "interrupted"), [(KeyboardInterrupt(), True), (LimitExceeded(Stop()), False)])
def test_interrupt_or_limit_during_the_sample_keeps_the_result(monkeypatch, cause, interrupted):
    def receive(self):
        raise cause

    monkeypatch.setattr(explosion.ForkedWorker, "receive", receive)
    result = check(large.Sensors(), engine="reference", limits=Limits(states=10), exactly=True)
    assert (result.stop_reason, result.interrupted, result.diagnosis) == (StopReason.STATES, interrupted, None)


@pytest.mark.parametrize("end", [signal.pause, lambda: signal.raise_signal(signal.SIGKILL)], ids=["hangs", "dies"])
def test_sample_that_hangs_or_dies_is_abandoned(monkeypatch, end):
    monkeypatch.setattr(explosion, "MAX_SECONDS", 0.05)
    monkeypatch.setattr(explosion, "find_disabled", lambda *_: end())
    assert diagnose(large.Sensors(), states=10) is None


def test_model_error_beyond_the_search_does_not_change_the_result():
    assert diagnose(large.FailsLater(), states=35).fields[0].name == "y"


def test_limit_before_the_first_state_is_diagnosed_under_automatic_bounds(monkeypatch):
    def give_up(*_, **__):
        raise LimitExceeded(Stop.at_time(1))

    monkeypatch.setattr(unbounded_network, "build_reduction", give_up)
    monkeypatch.setattr(explosion, "TRANSITIONS_PER_SECOND", 10**9)
    monkeypatch.setattr(explosion, "MAX_TRANSITIONS", 2_000)
    for result in check(large.Sensors(), any_messages=True, exactly=True), check_for(large.Sensors(), 1e-6):
        assert (result.verdict, result.distinct_states) == (Verdict.INCONCLUSIVE, 0)
        assert result.diagnosis.fields[0].name == "sensors.last"


@pytest.fixture
def project(tmp_path, monkeypatch):
    shutil.copy(large.__file__, tmp_path)
    monkeypatch.chdir(tmp_path)


def quorate(command):
    outcome = CliRunner().invoke(main, shlex.split(command))
    assert outcome.exit_code == 3, outcome.output
    return outcome.stdout


LIMITED = "large.py:Ranked --engine reference --max-states 50"


def from_ci():
    Path("quorate.toml").write_text(
        '[[check]]\nname = "it"\nmodel = "large.py:Ranked"\nengine = "reference"\nmax-states = 50\n'
    )
    return quorate("ci")


def from_pytest():
    with pytest.raises(AssertionError) as failure:
        assert_holds(large.Ranked(highest=1), exactly=True)
    return str(failure.value)


ENTRY_POINTS = {
    "check": lambda: quorate(f"check {LIMITED}"),
    "compare": lambda: quorate("compare large.py:Ranked large.py:Ranked --exactly -p highest=1"),
    "ci": from_ci,
    "pytest": from_pytest,
    "python": lambda: str(check(large.Ranked(), engine="reference", limits=Limits(states=50), exactly=True)),
    "notebook": lambda: check(large.Ranked(), engine="reference", limits=Limits(states=50), exactly=True)._repr_html_(),
}


@thin(sample=1)
@pytest.mark.parametrize("entry_point", ENTRY_POINTS)
def test_every_entry_point_shows_the_diagnosis(project, monkeypatch, entry_point):
    monkeypatch.setattr(plan, "Limits", lambda *_: Limits(states=50))  # some entry points can only limit time
    output = ENTRY_POINTS[entry_point]()
    lines = Path("large.py").read_text().splitlines()
    assert {"Report", "Ranked"} <= {lines[int(n) - 1].partition("# ")[2] for n in re.findall(r"large.py:(\d+)", output)}


def test_json_has_the_documented_keys(project):
    found = json.loads(quorate(f"check {LIMITED} --format json"))["diagnosis"]
    assert list(found) == json_api()["quorate.result/1.diagnosis"]
    symmetry = found["disabled"][0]
    assert (symmetry["name"], symmetry["file"]) == ("symmetry", "large.py")
    assert Path("large.py").read_text().splitlines()[symmetry["line"] - 1].endswith("# Ranked")


@pytest.mark.slow
def test_documented_example_matches():
    words, expected = commands("docs/large-models.md")[0]
    assert_matches(expected, run_example(words))
