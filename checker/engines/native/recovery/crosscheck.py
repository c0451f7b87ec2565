"""The comparison of recovery's machine code with the reference engine. A difference raises `SelfCheckFailed`."""

from __future__ import annotations

from collections.abc import Callable

from ....core import SelfCheckFailed
from ....semantics import Outcome, Step
from ....semantics.inbox import Inbox, audible
from ....semantics.local_transitions import Done, Effect
from ....semantics.recovery.steps import RecoveryStep
from ....semantics.recovery.system import Point, RecoverySystem
from ....semantics.state import Locals
from . import cells
from .encoding import Encoding
from .moves import Moves
from .workspace import Workspace


class CrossCheck:
    """Repetitions of single steps and of whole dives in CPython."""

    def __init__(self, system: RecoverySystem, workspace: Workspace, encoding: Encoding, moves: Moves) -> None:
        self._system, self._workspace, self._encoding, self._moves = system, workspace, encoding, moves

    def _action(self, move: int, fields_of: Callable[[int], Locals]) -> tuple[int, RecoveryStep]:
        """Return the owner and the action of a move, given the fields of each owner."""
        c = self._workspace.c
        for owner, own in enumerate(self._moves.listed):
            first = c[c[cells.OWNERS] + owner * cells.OWNER_CELLS + cells.MOVES]
            is_own = first <= move < first + cells.MOVE_CELLS * len(own)
            if is_own and (action := self._moves.action(own[c[move + cells.POSITION]], fields_of(owner))):
                return owner, action
        raise SelfCheckFailed("the machine code of recovery took an unknown step")

    def compare_step(self, address: int, record: int, step: int, effect: int, *, hears_requests: bool) -> None:
        """Compare the effect of a move or a delivery, given the point whose messages it could hear."""
        encoding, key = self._encoding, self._workspace.key(self._workspace.known, effect)
        sent = tuple(encoding.pending(word).envelope for word in key[cells.MESSAGES :])
        native = Effect(encoding.fields(key[cells.NEW_RECORD]), sent, encoding.members(key[cells.PEERS]))
        label, reference = self.repeat_step(address, record, step, hears_requests=hears_requests)
        if native != reference:
            what = f"{label.title} during recovery: {native} and {reference}, from {encoding.fields(record)}"
            raise SelfCheckFailed(f"the machine code and the reference engine disagree on {what}")

    def repeat_step(self, address: int, record: int, step: int, *, hears_requests: bool) -> tuple[Step, Done]:
        """Return a move or a delivery, and its result on the reference engine."""
        system, encoding = self._system.system, self._encoding
        owner = encoding.owner(record)
        if step > 0:
            label = self._action(step, lambda _: encoding.fields(record))[1].step
        else:
            label = system.moves.delivery_step(owner, encoding.pending(~step).envelope)
        if label.process is None:
            tried = system.run_protocol_step(self._system.decode(encoding.read_point(address)[0]), label)
            if isinstance(tried, Outcome):
                return label, Effect(encoding.fields(encoding.lift(owner, tried.state.shared)))
            return label, tried
        heard = encoding.heard_messages(self._workspace.read(address, cells.LOCALS)[cells.HEARD_ENTRY])
        envelopes = [envelope for envelope, carries_request in heard if hears_requests or not carries_request]
        inbox = Inbox(audible(envelopes, label.process))
        return label, system.moves.execute(label, owner, encoding.fields(record), inbox=inbox)

    def replay_dive(self, start: Point) -> None:
        """Take the steps in the log, and require that they reach the goal."""
        c, point = self._workspace.c, start
        for step in self._workspace.known.read(c[cells.LOG], c[cells.LOG_LENGTH]):
            after = self._take_action(point, step) if step > 0 else self._deliver(point, ~step)
            if after is None:
                raise self._reject(start, "takes a step that is disabled")
            point = after
        if not self._system.is_goal(point[0]):
            raise self._reject(start, "does not reach the goal")

    def _take_action(self, point: Point, move: int) -> Point | None:
        node, states = point[0], self._system.locals.value
        taken = self._system.action(node, *self._action(move, lambda owner: states[node[owner]].fields))
        return taken and self._system.apply(*point, taken)

    def _deliver(self, point: Point, word: int) -> Point | None:
        system, (node, queue) = self._system, point
        pending = self._encoding.pending(word)
        message = system.messages[pending]
        if message not in queue:
            return None
        position = queue.index(message)
        channels = [system.messages.value[earlier].envelope[:2] for earlier in queue[:position]]
        if system.is_ordered and pending.envelope[:2] in channels:
            return None
        taken = system.receipt(node, message)
        return taken and system.apply(node, queue[:position] + queue[position + 1 :], taken)

    def _reject(self, start: Point, why: str) -> SelfCheckFailed:
        state = self._system.decode(start[0])
        return SelfCheckFailed(f"a recovery that the machine code found {why} on the reference engine, from {state}")
