"""Parameters that both appear in a bound and are read by a step."""

from typing import Annotated

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.models.classic.chang_roberts import ChangRoberts
from quorate.models.language import AtMost, Cluster, Process, Protocol, Range, Size, action, cluster, require, shared


class Node(Process):
    pass


class Budget(Protocol):
    limit: int = 2
    nodes: Cluster[Node] = cluster(2)
    count: Annotated[int, Range(0, "limit")] = shared(0)

    @action
    def take(self) -> None:
        require(self.count < self.limit)
        self.count += 1


class Window(Budget):
    @action
    def release(self) -> None:
        self.count = 0


class Semaphore(Window):
    def release(self) -> None:
        self.count = max(0, self.count - 1)


class SizedWindow(Window):
    sizes = (Size("large", {"limit": 4}),)


class Overflowing(Window):
    @action
    def force(self) -> None:
        self.count += 1


class Log(Protocol):
    limit: int = 2
    nodes: Cluster[Node] = cluster(2)
    items: Annotated[tuple[bool, ...], AtMost("limit")] = shared(())

    @action
    def append(self) -> None:
        require(len(self.items) < self.limit)
        self.items += (True,)

    @action
    def remove(self) -> None:
        self.items = self.items[: len(self.items) - 1]


class Queue(Log):
    def remove(self) -> None:
        self.items = self.items[1:]


@pytest.mark.parametrize("model", [Window, Semaphore, Queue])
def test_capacity_that_the_protocol_enforces_is_a_constant(model):
    assert describe_parameters(compile_model(model)).roles == {
        "limit": ParameterRole.RULE,
        "nodes": ParameterRole.CLUSTER,
    }


@pytest.mark.parametrize("model", [Budget, SizedWindow, Overflowing, Log, ChangRoberts])
def test_limit_on_the_size_of_an_instance_is_a_bound(model):
    assert set(describe_parameters(compile_model(model)).roles.values()) - {ParameterRole.CLUSTER} == {
        ParameterRole.BOUND
    }
