"""Objects that choose their answers, in whole checks. `test_orders` compares their orders with a naive search."""

import pytest

from quorate.checker import check
from quorate.invariants.monitoring import MONITOR, with_monitor
from quorate.models.language import ModelError
from quorate.models.language.specifications.objects import read_object

from ..codegen.lower.harness import load
from ..compare.pairs import edited, weakenings
from ..support.commands import quorate

POOL = """\
from __future__ import annotations

from typing import Annotated

from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import *


class Job(Symbol, size="jobs"):
    pass


@message
class Add:
    job: Job


@message
class Take:
    pass


@message
class Done:
    job: Job | None


class Jobs:
    waiting: set[Job] = set()

    def add(self, m: Add) -> Done:
        self.waiting.add(m.job)
        return Done(None)

    def take(self, m: Take, job: Job) -> Done:
        require(job in self.waiting)
        self.waiting.remove(job)
        return Done(job)


class Server(Process):
    waiting: set[Job] = durable(set())
    takers: set[Ref[Client]] = durable(set())

    @receive
    def on_add(self, m: Add, sender: Ref[Client]) -> None:
        self.waiting.add(m.job)
        self.send(sender, Done(None))

    @receive
    def on_take(self, m: Take, sender: Ref[Client]) -> None:
        self.takers.add(sender)

    @action
    def hand_out(self, client: Ref[Client], job: Job) -> None:
        require(client in self.takers and job in self.waiting)
        self.takers.remove(client)
        self.waiting.remove(job)  # handed out
        self.send(client, Done(job))


class Client(ClientOf[Jobs]):
    is_waiting: bool = durable(False)

    @action
    def ask(self, request: Add | Take) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.invoke(request)
        self.broadcast(request, to=Server)

    @receive
    def on_done(self, m: Done) -> None:
        self.is_waiting = False
        self.respond(m)


class Pool(ClientHistory[Client]):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    jobs: int = 2
    operations: int = 3
    network = Bag()
    invariants = (linearizable,)
"""
TWICE = "        self.waiting.remove(job)  # handed out\n", ""


def test_any_choice_is_allowed_in_each_engine_and_with_symmetry(tmp_path):
    model = load(tmp_path, POOL).Pool(operations=3)
    native, reference = (check(model, engine=engine, symmetry=True, exactly=True) for engine in ("native", "reference"))
    assert native
    assert reference
    assert native.distinct_states == reference.distinct_states
    assert len(native.symmetry) == 2


def test_an_answer_that_no_choice_gives_is_explained_with_those_that_were_possible(tmp_path):
    (tmp_path / "twice.py").write_text(edited(POOL, *TWICE))
    done = quorate(f"check {tmp_path}/twice.py --exactly")
    assert done.exit_code == 1
    assert "Jobs does not allow it" in done.stdout
    (tmp_path / "none.py").write_text(edited(POOL, "self.send(client, Done(job))", "self.send(client, Done(None))"))
    done = quorate(f"check {tmp_path}/none.py --exactly --engine reference")
    assert "got Done(job=None) for Take(); after " in done.stdout
    assert "Jobs answers Done(job=Job[" in done.stdout


@pytest.mark.parametrize(("edits", "holds"), [((), True), (TWICE, False)])
def test_the_monitor_follows_the_choices(tmp_path, edits, holds):
    model = with_monitor(load(tmp_path, edited(POOL, *edits) if edits else POOL).Pool)
    assert bool(check(model(jobs=2), properties=[MONITOR], symmetry=True, exactly=True)) == holds


def test_a_choice_needs_a_finite_domain(tmp_path):
    with pytest.raises(ModelError, match=r"the choice job of Jobs\.take has no finite domain"):
        load(tmp_path, edited(POOL, "m: Take, job: Job", "m: Take, job: int"))


def test_a_public_helper_with_a_record_and_more_parameters_is_no_operation(tmp_path):
    helper = (
        "return self.store(Done(m.job), True)\n\n    def store(self, m: Done, flag: bool) -> Done:\n        return m\n"
    )
    jobs = load(tmp_path, edited(POOL, "return Done(None)\n", helper)).Jobs
    assert [method.function.__name__ for method in read_object(jobs).methods] == ["add", "take"]


def test_a_wider_choice_is_a_weakening(tmp_path):
    lax = edited(POOL, "require(job in self.waiting)\n        self.waiting.remove(job)", "self.waiting.discard(job)")
    (weakening,) = weakenings(load(tmp_path, POOL).Pool(), load(tmp_path, lax).Pool())
    assert "Jobs.take" in weakening
