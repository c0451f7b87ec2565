"""Models for the native antichain search, and its comparison with the reference engine."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Annotated, Any

from quorate.checker.core import Options, Problem, reconstruct_trace
from quorate.checker.engines.native.explorer import NativeExplorer
from quorate.checker.engines.native.running import compile_native
from quorate.checker.engines.native.tables.model import TableModel
from quorate.checker.frontend import compile_model
from quorate.checker.semantics.steps import INTERRUPTED
from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    receive,
    require,
    volatile,
)

from ..native.tables.links import interpreted_model
from ..reduction.searching import control_states, run_search

Link = Callable[[Problem], TableModel]


def explorer_of(problem: Problem, link: Link = interpreted_model, **options: Any) -> NativeExplorer:
    assert problem.reduction is not None
    program, given = compile_model(problem.system.protocol), Options(**{"threads": 1, "go_on": True, **options})
    return NativeExplorer(
        link(problem) if problem.reduction.envelopes else compile_native(program, problem, given)[0], given
    )


def require_agreement(problem: Problem, link: Link = interpreted_model, **options: Any) -> int:
    """Assert that both engines agree and that every finding replays. Return the generated count."""
    again = problem.fresh_copy()
    explorer, reference = explorer_of(problem, link, **options), run_search(again)
    assert explorer.run() == ""
    assert {f.name for f in explorer.findings} == {f.name for f in reference.findings}
    if reference.statistics.complete:
        assert problem.evaluator.vacuous() == again.evaluator.vacuous()
        orbits = Counter(map(again.system.left_out, set(map(again.symmetry.canonical, control_states(reference)))))
        assert explorer.statistics.distinct == orbits[None] == reference.statistics.distinct
        # A pruned step counts once for a class of messages, and a pruned state once.
        assert explorer.statistics.cut.keys() == reference.statistics.cut.keys()
        for name in problem.system.shape.constraints:
            assert explorer.statistics.cut[name] == orbits[name]
        # A handler that only ignores observed messages is left to `count_idle_handlers`.
        assert again.reduction is not None
        observed = again.reduction.messages(again.reduction.observed | again.reduction.heard)
        idle = {again.system.moves.delivery_step(again.system.number(each.target), each).title for each in observed}
        taken, wanted = explorer.statistics.actions.keys(), reference.statistics.actions.keys()
        # So is an action that only passes a quorum guard. An interruption is skipped if a crash does the same.
        idle |= {title for title in wanted if title.endswith(INTERRUPTED)}
        idle |= explorer._model.tables.idle_guards if again.reduction.envelopes else set()
        assert wanted - idle <= taken <= wanted
    for finding in explorer.findings:
        assert reconstruct_trace(finding, problem).violated == finding.name
    return explorer.statistics.generated


@message
class Note:
    number: Annotated[int, Range(0, 70)]


class Clerk(Process):
    """Reaches 3 either directly, or in more steps after sending a note."""

    x: Annotated[int, Range(0, 3)] = durable(0)

    @action
    def leap(self) -> None:
        require(self.x == 0)
        self.x = 3

    @action
    def write(self) -> None:
        require(self.x == 0)
        self.x = 1
        self.send(self.id, Note(1))

    @action
    def rise(self) -> None:
        require(self.x in {1, 2})
        self.x += 1

    @receive
    def on_note(self, note: Note) -> None:
        pass


class Outside(Protocol):
    """The invariant fails only outside the constraint, with a message set that is found late."""

    clerks: Cluster[Clerk] = cluster(1)
    network = MessageSet()

    @constraint
    def low(self) -> bool:
        return all(c.x < 3 for c in self.clerks)

    @invariant
    def silent(self) -> bool:
        return not (self.under_way(Note) and any(c.x == 3 for c in self.clerks))


class Scribe(Process):
    """Sends and receives one of two notes whose bits are in different words."""

    written: bool = durable(False)
    heard: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def write(self, late: bool) -> None:
        require(not self.written)
        self.written = True
        self.send(self.id, Note(70 if late else 3))

    @action
    def waste(self) -> None:
        require(self.heard == 2)
        for number in range(64):
            self.send(self.id, Note(number))

    @receive
    def on_note(self, note: Note) -> None:
        require(self.heard == 0)
        self.heard = 2 if note.number == 70 else 1


class Archive(Protocol):
    """The enabled steps depend on which note was sent."""

    scribes: Cluster[Scribe] = cluster(2)
    network = MessageSet()

    @invariant
    def apart(self) -> bool:
        return len({s.heard for s in self.scribes}) < 3


class Reader(Process):
    """Sends many notes and has fields that span two words."""

    high: Annotated[int, Range(0, 2**40)] = durable(0)
    low: Annotated[int, Range(0, 2**40)] = volatile(0)

    @action
    def post(self, page: Annotated[int, Range(0, 1)], to: Ref[Reader]) -> None:
        for number in range(10):
            self.send(to, Note(10 * page + number))

    @receive
    def on_note(self, note: Note) -> None:
        require(note.number in {3, 7, 19})
        if note.number == 19:
            assert self.high < 2 or self.low == 0
            require(self.high == 1)
            self.low = 1_000_000_000_000
        else:
            require(self.high < note.number // 3)
            self.high = note.number // 3


class Crier(Process):
    @action
    def cry(self) -> None:
        for number in range(65):
            self.send(self.id, Note(number))

    @receive
    def on_note(self, note: Note) -> None:
        pass


class Crowd(Protocol):
    """One step sends more messages than the machine code supports."""

    criers: Cluster[Crier] = cluster(1)
    network = MessageSet()


class Alone(Protocol):
    """One process that sends to itself, and an invariant that can raise."""

    readers: Cluster[Reader] = cluster(1)
    network = MessageSet()

    @invariant
    def divides(self) -> bool:
        return all(1 // (1 - r.high) > 0 for r in self.readers)
