"""Explore each process in isolation in machine code, to find the possible and the dead messages."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from contextlib import closing
from functools import cache
from random import Random

from ....models.language import ModelError
from ....models.semantics import Envelope, System
from ....models.semantics.local_transitions import Effect
from ....models.semantics.state import Locals
from ... import ir
from ...core import NotReducible, Options, SelfCheckFailed, Statistics
from .contract import LOCAL_DISABLED, LOCAL_DONE, LOCAL_FAILED, MAX_SENT
from .dialect import Build, Cache, MachineCode, collect_globals, default_folder, source_of
from .engine.kernels import local_states as local
from .engine.memory import RegionAllocator
from .lower.local import LocalCode, lower_processes
from .running import FALLBACK_CODES, compile_baseline

MAX_MOVES = 30_000_000
"""The budget for all processes, which amounts to a few seconds."""

MOVES_PER_POLL = 500_000
CPYTHON_COST = 200
"""The number of moves in the budget that one move in CPython counts for."""

CHECKED_MOVES = 200
"""Number of moves per process that are repeated in CPython."""

_KERNELS = (local.explore_locally, local.intern_locally, local.spread_live)
_HELPERS = (local.try_locally, local.fields_differ, local.note_sent)

Route = Callable[[Iterable[Envelope]], Iterable[Envelope]]
DeadMessages = dict[Locals, frozenset[Envelope]]


def find_dead_messages(
    program: ir.Program, system: System, options: Options, numbers: Collection[int], route: Route
) -> dict[int, DeadMessages] | None:
    """Return the dead messages of the given processes, or None if machine code cannot run them.

    `route` receives the messages that they send, and returns the new ones that they must be offered.

    Raises: `NotReducible` if they have too many local states; `LimitExceeded`; `SelfCheckFailed`.
    """
    try:
        code = lower_processes(program, system)
        constants = {**collect_globals(*_KERNELS, *_HELPERS).constants, **code.constants}
        text, exports = f"{source_of(*_KERNELS, *_HELPERS)}\n{code.text}", [each.__name__ for each in _KERNELS]
        build = Build(text, constants, code.tables, exports, Cache(default_folder() if options.cached else None))
        machine = build.load_cached("quick") or compile_baseline(build, options)
    except ModelError as error:
        if error.code not in FALLBACK_CODES:
            raise
        return None
    # The regions are sparse and of fixed size, so they do not count towards the search's memory limit.
    with closing(RegionAllocator(2**62, whole=False)) as memory:
        graphs = {number: _Graph(code, machine, memory, number) for number in numbers}
        if not _close(system, graphs, route, options):
            return None
        return {number: graph.dead() for number, graph in graphs.items()}


def _close(system: System, graphs: dict[int, _Graph], route: Route, options: Options) -> bool:
    """Explore until no process has an untried move. Return False if one cannot be decided."""
    left, waiting = MAX_MOVES, dict.fromkeys(graphs)
    while waiting:
        number = next(iter(waiting))
        del waiting[number]
        options.limits.time.check(Statistics())
        result, moves = graphs[number].explore()
        left -= moves
        if result == local.UNDECIDED:
            return False
        if result == local.PAUSED:
            waiting[number] = None
        if result == local.TOO_LARGE or left < 0:
            raise graphs[number].too_large()
        for envelope in route(graphs[number].new_messages()):
            waiting[system.number(envelope.target)] = None
            graphs[system.number(envelope.target)].offer(envelope)
    return True


class _Graph:
    """The local state graph of one process."""

    def __init__(self, code: LocalCode, machine: MachineCode, memory: RegionAllocator, number: int) -> None:
        self._system, self._codec, self._number = code.layout.system, code.layout.envelopes, number
        self._kernels: dict[object, Callable[..., int]] = {
            each: machine.function(each.__name__, 2) for each in _KERNELS
        }
        self._code = code
        self._ref = self._system.refs[number]
        self._record = code.layout.records[self._ref.cluster]
        self._graph = memory.take(local.FIELDS + local.MAX_STATES * self._record.cells + 1, "desks")
        self._scratch = memory.take(code.scratch, "desks")
        self._cells = self._graph.cells
        self._offered = 0
        self._incoming: list[Envelope] = []
        self._sent: dict[Envelope, None] = {}
        self._graph.write(local.PROCESS, [number, self._record.cells, code.moves[self._ref.cluster]])
        self._scratch.write(0, self._record.flatten(self._system.shape.shapes[self._ref.cluster].initial))
        self._call(local.intern_locally, self._scratch.address)

    def _call(self, kernel: Callable[..., int], argument: int) -> int:
        return self._kernels[kernel](self._graph.address, argument)

    def too_large(self) -> NotReducible:
        return NotReducible(f"{self._ref} has too many local states")

    def explore(self) -> tuple[int, int]:
        """Run the kernel for a while. Return its result and the number of moves."""
        cells, offered = self._cells, len(self._incoming)
        cells[local.BUDGET] = MOVES_PER_POLL
        is_partial = cells[local.CURRENT] and self._offered != offered
        self._offered = self._offered if cells[local.CURRENT] else offered
        while (result := self._call(local.explore_locally, self._scratch.address)) == local.UNDECIDED:
            if not self._decide():
                break
            cells[local.BUDGET] -= CPYTHON_COST
        # Earlier states have not seen the messages that arrived during a pause.
        return local.PAUSED if result == local.CLOSED and is_partial else result, MOVES_PER_POLL - cells[local.BUDGET]

    def _fields(self, state: int) -> Locals:
        size = self._record.cells
        fields = self._record.unflatten(self._graph.read(local.FIELDS + state * size, size))
        return self._system.same(self._ref.cluster, fields)

    def _decide(self) -> bool:
        """Run the move that overflowed in CPython and pass its effects on. Return False if that is not possible."""
        moves, number, state = self._system.moves, self._number, self._cells[local.CURRENT]
        move, own = self._cells[local.PROGRESS + state], self._cells[local.MOVE_COUNT]
        if len(moves._choices[number]) <= move < own:  # a crash
            return False
        step = moves._choices[number][move] if move < own else moves.delivery_step(number, self._incoming[move - own])
        done = moves.execute(step, number, self._fields(state))
        if isinstance(done, Effect):
            if len(done.sent) > MAX_SENT:
                return False
            self._scratch.write(self._code.constants["LOCAL_FIELDS"], self._record.flatten(done.fields))
            self._scratch.write(self._code.constants["LOCAL_SENT"], [len(done.sent), *map(self._codec.code, done.sent)])
        status = LOCAL_DONE if isinstance(done, Effect) else LOCAL_DISABLED if done is None else LOCAL_FAILED
        self._cells[local.ANSWER] = status + 1
        return True

    def new_messages(self) -> list[Envelope]:
        codes = self._graph.read(local.SENT_CODES + len(self._sent), self._cells[local.SENT_COUNT] - len(self._sent))
        new = list(map(self._codec.envelope, codes))
        self._sent |= dict.fromkeys(new)
        return new

    def offer(self, envelope: Envelope) -> None:
        if len(self._incoming) == local.MAX_INCOMING:
            raise self.too_large()
        self._cells[local.INCOMING + len(self._incoming)] = self._codec.code(envelope)
        self._incoming.append(envelope)
        self._cells[local.INCOMING_COUNT] = len(self._incoming)

    def dead(self) -> DeadMessages:
        """Map each state to the messages that are ignored there and in every state reachable from it."""
        count, words = self._cells[local.STATE_COUNT], range(max(1, -(-len(self._incoming) // 64)))
        for word in words:
            self._call(local.spread_live, word)
        masks = zip(*(self._graph.read(local.LIVE + word * local.MAX_STATES, count) for word in words), strict=True)

        @cache
        def ignored(live: Sequence[int]) -> frozenset[Envelope]:
            return frozenset(each for bit, each in enumerate(self._incoming) if not live[bit >> 6] >> (bit & 63) & 1)

        dead = dict(zip(map(self._fields, range(count)), map(ignored, masks), strict=True))
        self._check(dead)
        return dead

    def _check(self, dead: DeadMessages) -> None:
        """Repeat a sample of the moves in CPython. Raises: `SelfCheckFailed` if one contradicts the result."""
        random, moves, number = Random(0), self._system.moves, self._number
        for turn, fields in enumerate(random.choices(list(dead), k=CHECKED_MOVES)):
            envelope = random.choice(self._incoming) if self._incoming and turn % 8 else None
            tried = [moves.receipt(number, fields, envelope)] if envelope else moves.actions(number, fields)
            for step, done in filter(None, tried):
                is_wrong = envelope in dead[fields] and done != Effect(fields)
                if isinstance(done, Effect):
                    is_known = done.fields in dead and all(each in self._sent for each in done.sent)
                    is_wrong |= not (is_known and dead[fields] <= dead[done.fields])
                if is_wrong:
                    raise SelfCheckFailed(f"the machine code mispredicts {step.title} in the local state {fields}")
