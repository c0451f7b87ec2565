"""A recovery goal and a property of a log notice a field however they read it. `external` has the third engine."""

import pytest

from quorate.checker.semantics import System
from quorate.checker.semantics.recovery.watched_view import Read, WatchedView
from quorate.logs import Takes
from quorate.models.language import Cluster, Process, Protocol, Ref, action, cluster, durable, invariant

from ..logs.helpers import outcome
from ..support.field_reads import SPELLINGS


class Lamp(Process):
    is_dusty: bool = durable(False)
    is_lit: bool = durable(False)

    @action
    def light(self) -> None:
        self.is_lit = True

    @action
    def gather_dust(self) -> None:
        self.is_dusty = True


class Room(Protocol):
    lamps: Cluster[Lamp] = cluster(2)


LAMP = Ref("lamps", 1)


@pytest.mark.parametrize("spelling", SPELLINGS)
def test_a_watched_view_gives_the_value_and_reports_the_read(spelling):
    system = System(Room())
    ((_, started),) = system.initial()
    dark = started.state
    lit = dark._replace(processes=(dark.processes[0], (False, True)))
    view = WatchedView(system.shape, system.sent, system.under_way)
    for state, expected in ((dark, False), (lit, True), (dark, False)):
        view.load(state)
        assert SPELLINGS[spelling](view.processes[1], "is_lit") is expected
        reads = view.take_reads()
        assert Read(1, 1) in reads
        assert Read(0, 1) not in reads


@pytest.mark.parametrize("spelling", SPELLINGS)
def test_a_property_of_a_log_is_evaluated_again_when_the_field_changes(spelling):
    class Watched(Room):
        @invariant
        def stays_dark(self) -> bool:
            return not any(SPELLINGS[spelling](lamp, "is_lit") for lamp in self.lamps)

    assert outcome(Watched(), [Takes(LAMP, "gather_dust")]) == "accepted"
    assert outcome(Watched(), [Takes(LAMP, "gather_dust"), Takes(LAMP, "light")]) == ("property", 2)
