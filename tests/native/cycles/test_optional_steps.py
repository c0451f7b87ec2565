"""The native state graph marks the steps that need a forged or withheld message, which are not fair."""

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Crash, Partition, WeakFairness, eventually, is_down

from ...support.byzantine_progress import Army, Voting


class Split(Voting):
    faults = (Partition(),)


class Healing(Split):
    fairness = (*Voting.fairness, WeakFairness("heal"))


class Stopping(Voting):
    """A voter that is down forwards nothing, not even its own signed vote."""

    faults = (Crash(stays_down=True),)

    @eventually
    def terminates(self) -> bool:
        return all(is_down(each) or each.decided for each in self.voters) or any(
            is_down(each) and not each.voted for each in self.voters
        )


class PerHandler(Army):
    fairness = (WeakFairness("generals"), WeakFairness("soldiers"))


class PerSender(Army):
    fairness = (WeakFairness("generals"), WeakFairness("soldiers", per="sender"))


CASES = {
    "correct-quorum": (Voting(quorum=1), "terminates", Verdict.HOLDS),
    "forged-quorum": (Voting(quorum=2), "terminates", Verdict.VIOLATED),
    "split": (Split(quorum=2), "terminates", Verdict.VIOLATED),
    "healing": (Healing(quorum=2), "terminates", Verdict.HOLDS),
    "down": (Stopping(quorum=2), "terminates", Verdict.VIOLATED),
    "starved": (PerHandler(), "obeys", Verdict.VIOLATED),
    "per-sender": (PerSender(), "obeys", Verdict.HOLDS),
}


@pytest.mark.parametrize(("protocol", "name", "verdict"), CASES.values(), ids=CASES)
def test_verdicts(protocol, name, verdict):
    assert check(protocol, properties=[name], exactly=True, engine="native", threads=1).verdict is verdict
