"""Results that refer to classes defined in a function."""

import pickle
from enum import Enum

import pytest

from quorate.checker import Verdict, check_for
from quorate.checker.runtime.supervisor import ForkedWorker
from quorate.models.language import Cluster, Process, Protocol, action, cluster, durable, invariant


def define_colours():
    class Colour(Enum):
        RED = 1

    return Colour


def test_local_classes_with_one_name_keep_their_identity():
    first, second = define_colours(), define_colours()
    with ForkedWorker(lambda: [(first.RED, second.RED)]) as worker:
        assert worker.receive() == ((first.RED, second.RED),)


def test_a_class_defined_after_the_fork_is_not_replaced_by_another():
    with ForkedWorker(lambda: [define_colours()]) as worker, pytest.raises(pickle.UnpicklingError, match="Colour"):
        worker.receive()


def test_automatic_bounds_find_a_violation_in_a_local_model():
    class Lamp(Process):
        on: bool = durable(False)

        @action
        def switch_on(self) -> None:
            self.on = True

    class Room(Protocol):
        lamps: Cluster[Lamp] = cluster(2)

        @invariant
        def one_is_off(self) -> bool:
            return not all(lamp.on for lamp in self.lamps)

    result = check_for(Room(), 30)
    assert result.verdict is Verdict.VIOLATED
    assert [violation.name for violation in result.violations] == ["one_is_off"]
