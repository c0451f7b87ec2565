"""A stuck state counts only on the declared cluster."""

import pytest

from quorate.checker import ModelFailed, check_for

from ..codegen.lower.harness import load

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@message
class Ask:
    pass

@message
class Agree:
    pass

class Juror(Process):
    sessions: Annotated[int, Range(0, "sessions")] = durable(0)
    agreed: set[Ref[Juror]] = volatile(set())

    @action
    def adjourn(self) -> None:
        self.sessions += 1
        self.agreed = set()

    @action
    def ask(self) -> None:
        require({asks})
        self.broadcast(Ask())

    @receive
    def on_ask(self, m: Ask, sender: Ref[Juror]) -> None:
        self.send(sender, Agree())

    @receive
    def on_agree(self, m: Agree, sender: Ref[Juror]) -> None:
        require(not self.is_quorum(self.agreed | {{self.id}}) or {extra})
        self.agreed.add(sender)

class Model(Protocol):
    jurors: Cluster[Juror] = cluster(3)
    sessions: int = 0
    network = MessageSet()

    def always(self) -> bool:
        return True

    @recovery_goal(down={down}, when=always)
    def decides(self) -> bool:
        return all(len(each.agreed) >= {needed} for each in self.jurors if not is_down(each))
"""


@pytest.mark.slow
@pytest.mark.parametrize(("down", "needed", "extra"), [(1, 1, False), (0, 2, True)])
def test_two_voters_raise_no_alarm_for_a_design_that_needs_three(down, needed, extra, tmp_path):
    source = SOURCE.format(asks=True, down=down, needed=needed, extra=extra)
    assert check_for(load(tmp_path, source).Model()).verdict == "holds"


def test_a_stuck_state_of_two_voters_is_shown_on_three(tmp_path):
    source = SOURCE.format(asks="self.sessions == 0", down=1, needed=1, extra=False)
    result = check_for(load(tmp_path, source).Model())
    assert (result.violation.kind, result.parameters) == ("stuck", {"jurors": 3, "sessions": 1})


def test_a_step_that_fails_only_at_raised_bounds_is_an_error(tmp_path):
    """No invariant is checked, so only the search for stuck states gets to the step."""
    source = SOURCE.format(asks="6 // (1 - self.sessions) > 0", down=0, needed=0, extra=False)
    with pytest.raises(ModelFailed, match="ZeroDivisionError"):
        check_for(load(tmp_path, source).Model(), properties=["decides"])
