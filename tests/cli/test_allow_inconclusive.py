"""`--allow-inconclusive` passes a run that a limit cut short, but not one that checked nothing."""

import pytest


@pytest.mark.parametrize(
    "command",
    [
        "check counter.py --exactly --memory-limit 1M",
        "check counter.py --exactly --engine reference --memory-limit 1M",
        "check counter.py --memory-limit 1M --time 0.5s",
        "simulate counter.py --memory-limit 1M",
        "bmc counter.py --depth 3 --time-limit 0.000001",
    ],
)
@pytest.mark.usefixtures("no_watchdog")
def test_a_run_that_checked_nothing_does_not_pass(quorate, command):
    result = quorate(*command.split(), "--allow-inconclusive")
    assert (result.exit_code, "nothing was checked" in result.stderr) == (3, True)


@pytest.mark.parametrize(
    "command",
    ["check counter.py --exactly --max-depth 1", "simulate counter.py --walks 2", "bmc counter.py --depth 0"],
)
def test_a_run_that_did_what_was_asked_passes(quorate, command):
    assert quorate(*command.split(), "--allow-inconclusive").exit_code == 0
