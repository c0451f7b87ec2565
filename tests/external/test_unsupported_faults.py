"""Constructs that need a model's code are refused for real code, whichever way it is checked."""

import pytest

from quorate.checker import check, check_for, simulate
from quorate.models.language import Bag, Byzantine, Crash, LostDisk, ModelError, RestoredDisk, action, restart, sync

from .nodes import Election, Voter, election


class Lying(Election):
    faults = (Byzantine(),)


class Restored(Election):
    faults = (RestoredDisk(),)


class Conditional(Election):
    faults = (LostDisk(when="may_fail"),)

    def may_fail(self, voter: Voter) -> bool:
        return not voter.won


class Syncing(Voter):
    @action
    def resign(self) -> None:
        sync(self)
        self.call("resign")


class Torn(Voter):
    @restart
    def recover(self, is_torn: bool) -> None:
        self.call("crash")


@pytest.mark.parametrize("run", [check, check_for, simulate])
@pytest.mark.parametrize("model", [Lying, Restored, Conditional, *map(Election.with_process, (Syncing, Torn))])
def test_the_error_comes_before_any_search(model, run):
    with pytest.raises(ModelError) as raised:
        run(election(model=model), threads=1)
    assert raised.value.code == "external-unsupported"


class FaultClass(Election):
    faults = (Crash,)


class BareFault(Election):
    faults = Crash()


class NetworkClass(Election):
    network = Bag


class NoFunction(Election):
    invariants = (3,)


@pytest.mark.parametrize("run", [check, check_for, simulate])
@pytest.mark.parametrize(
    ("model", "name"),
    [(FaultClass, "faults"), (BareFault, "faults"), (NetworkClass, "network"), (NoFunction, "invariants")],
)
def test_a_setting_of_the_wrong_type_is_named(model, name, run):
    with pytest.raises(ModelError, match=f"{name} must be") as raised:
        run(election(model=model), threads=1)
    assert raised.value.code == "bad-setting"


def test_settings_may_be_lists():
    class Listed(Election):
        faults = [Crash(times="crashes")]  # noqa: RUF012 (the list is the subject)
        invariants = []  # noqa: RUF012

    assert not simulate(election(model=Listed), walks=1, threads=1).violations
