"""Walks by rounds finish what an action begins, lose a few messages, and deliver those later."""

from __future__ import annotations

from quorate.models.language import Cluster, MessageSet, Ref, cluster, receive, require

from ...support.roll_call import BY_ROUNDS, Answer, Pupil, RollCall, Teacher
from ...support.walks import walk


def test_they_finish_many_rounds_in_a_row():
    assert walk(RollCall(), ["some_call_fails"], BY_ROUNDS, walks=64, steps=250).violation.length == 6 * 15


class Recounter(Teacher):
    """A teacher who starts counting again after a complete call, so that its answers never stop having an effect."""

    @receive
    def on_answer(self, m: Answer, sender: Ref[Pupil]) -> None:
        require(m.number == self.number)
        self.present.add(sender)
        if self.present == self.members(Pupil):
            self.present = set()
            self.complete = self.number if self.complete >= self.number - 1 else 0


class KeptRollCall(RollCall):
    teachers: Cluster[Recounter] = cluster(1)
    network = MessageSet()


def test_a_round_ends_on_a_network_that_keeps_its_messages():
    assert walk(KeptRollCall(), ["some_call_fails"], BY_ROUNDS, walks=64, steps=250).violation.length == 6 * 15


def test_a_lost_message_arrives_in_a_later_round():
    assert walk(RollCall(), ["nobody_is_late"], BY_ROUNDS, walks=512, steps=250).violation.name == "nobody_is_late"
