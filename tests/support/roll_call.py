"""A model for walks by rounds."""

from __future__ import annotations

from typing import Annotated

from quorate.checker.core.focus import Focus, WalkStyle
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
)

Number = Annotated[int, Range(0, "calls")]
BY_ROUNDS = Focus(style=WalkStyle.BY_ROUNDS, prunes_overflow=True)


@message
class Call:
    number: Number


@message
class Answer:
    number: Number


class Pupil(Process):
    @receive
    def on_call(self, m: Call, sender: Ref[Teacher]) -> None:
        self.send(sender, Answer(m.number))


class Teacher(Process):
    number: Number = durable(0)
    complete: Number = durable(0)
    present: set[Ref[Pupil]] = durable(set())
    heard_late: bool = durable(False)

    @action
    def call(self) -> None:
        self.number += 1
        self.present = set()
        self.broadcast(Call(self.number), to=Pupil)

    @receive
    def on_answer(self, m: Answer, sender: Ref[Pupil]) -> None:
        if m.number == self.number:
            self.present.add(sender)
            if self.present == self.members(Pupil):
                self.complete += 1
        elif self.complete == 5:
            self.heard_late = True


class RollCall(Protocol):
    teachers: Cluster[Teacher] = cluster(1)
    pupils: Cluster[Pupil] = cluster(7)
    calls: int = 6
    network = Bag(copies=1)

    @invariant
    def some_call_fails(self) -> bool:
        return all(each.complete < 6 for each in self.teachers)

    @invariant
    def nobody_is_late(self) -> bool:
        return not any(each.heard_late for each in self.teachers)
