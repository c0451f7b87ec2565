"""A model in two parts, whose invariant holds unless a change raises `top`."""

SERVER = """\
from typing import Annotated
from quorate.models.language import *


class Node(Process):
    level: Annotated[int, Range(0, 5)] = durable(0)

    def top(self) -> int:
        return 2

    @action
    def advance(self) -> None:
        self.level = self.level + 1 if self.level < self.top() else 0
"""

MODEL = """
class Levels(Protocol):
    nodes: Cluster[Node] = cluster(1)

    @invariant
    def is_low(self) -> bool:
        return all(node.level < 3 for node in self.nodes)
"""
