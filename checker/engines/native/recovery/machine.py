"""Dives and complete searches in machine code, and Python's answers to their requests."""

from __future__ import annotations

from collections.abc import Callable, Collection

from ....codegen.interfaces import recovery_steps as note
from ....codegen.interfaces.packed_steps import LOCAL_CUT, LOCAL_DISABLED, LOCAL_FAILED, LOCAL_UNSURE
from ....core import Options, Statistics
from ....runtime.meter import charge, check_allowance
from ....semantics import Cut, PropertyFailed
from ....semantics.local_transitions import Effect
from ....semantics.recovery import Undecided
from ....semantics.recovery.system import FAILED_STEP, Point, RecoverySystem
from ..base.cancellation import check_cancellation
from . import cells
from .crosscheck import CrossCheck
from .encoding import Encoding, NotEncodable
from .kernels import dives, searches
from .moves import Moves
from .permutations import Permutations
from .tables import describe_system
from .workspace import KEPT_POINT_CELLS, CompiledSteps, Workspace

SECONDS_PER_WORK = 4e-9
SECONDS_PER_REQUEST = 50e-6
SECONDS_PER_REPLAY = 1.5e-3
"""The nominal prices of a unit of `Workspace.work`, of an answer from Python, and of a dive's replay."""

LARGE_SEARCH_FACTOR = 3
"""The factor on the price of work in a search with thousands of points, whose tables no longer fit the caches."""

SECONDS_PER_POINT, MAX_SEARCH_SECONDS = 200e-6, 4.0
"""The most work for each point of a search's budget, and in all. A point with many messages costs far more."""

POINTS_PER_DIVE, MAX_DIVES = 100, 200
"""A complete search also dives again, once for so many points of its budget. It may not get as deep as a dive."""

FIRST_REPLAYS, REPLAY_GROWTH = 4, 1.5
"""The first dives are all replayed, and later ones at growing intervals."""

MANY_REPLAYS, LATE_REPLAY_GROWTH = 64, 4
"""The replays after which the intervals grow faster. A state has one for each set of processes that may stay down."""


class Machine:
    """The searches of one recovery system. A method that cannot answer returns None, and leaves it to the reference.

    Raises: the model error `NotNative`; `NotEncodable`; `OSError`.
    """

    def __init__(
        self, system: RecoverySystem, compiled: CompiledSteps, asymmetric: Collection[str], options: Options
    ) -> None:
        self.system, self._compiled, self._options = system, compiled, options
        self.workspace = workspace = Workspace(compiled, options.limits.memory, self._answer)
        self.encoding = Encoding(system, compiled.layout, workspace)
        moves = Moves(system, compiled)
        describe_system(system, compiled, workspace, self.encoding, moves)
        self._crosscheck = CrossCheck(system, workspace, self.encoding, moves)
        self._permutations = Permutations(system.system, asymmetric, workspace, self.encoding)
        self._reads = [list(self._encode_reads(owner)) for owner in range(len(self.encoding.layouts))]
        self._notes = workspace.scratch.cells[compiled.code.notes :]
        self._dives = self._replays = self._next_replay = self._charged = 0
        self.on_replay: Callable[[Point], None] = lambda start: None
        """Called with the start of each dive that is replayed."""
        self.on_fallback: Callable[[str], None] = lambda reason: None
        """Called with the reason whenever a method has no answer, unless the model has an error."""
        self.on_shortage: Callable[[], None] = lambda: None
        """Called whenever the tables are full only for lack of memory."""

    def _encode_reads(self, owner: int) -> list[int]:
        fields = self.encoding.layouts[owner].fields.values()
        head = owner + 1 << cells.READ_OWNER_AT
        return [head | offset << cells.READ_OFFSET_AT | rep.cells for offset, rep in fields]

    @property
    def is_worn_out(self) -> bool:
        """Whether the first pool is so full that a new machine has to take over."""
        return self.workspace.is_worn_out

    def begin(self) -> bool:
        """Prepare for a dive or a search. Return whether a dive is replayed."""
        seen = self.workspace.seen.cells
        if seen[cells.USED] > KEPT_POINT_CELLS or seen[cells.USED] > seen[cells.END] // 2:
            self.workspace.forget_points()
        self._dives += 1
        is_replayed = self._dives > self._next_replay
        if is_replayed and self._dives >= FIRST_REPLAYS:
            growth = REPLAY_GROWTH if self._replays < MANY_REPLAYS else LATE_REPLAY_GROWTH
            self._next_replay = int(growth * self._dives)
        self.workspace.c[cells.IS_REPLAYED] = is_replayed
        return is_replayed

    def call(self, kernel: Callable[..., int], *arguments: int) -> int | None:
        """Call a kernel, and count its work. Return None if it has no answer."""
        workspace = self.workspace
        try:
            result = workspace.call(kernel, *arguments)
        except PropertyFailed:  # the reference engine reports the error, if a run has it
            return None
        except NotEncodable as obstacle:
            self.on_fallback(str(obstacle))
            return None
        finally:
            self._charge_work()
            if workspace.lacks_memory:
                self.on_shortage()
        if workspace.c[cells.HAS_IDLE_REQUEST]:
            self.system.has_idle_request = True
        stopped = workspace.c[cells.STOPPED]
        if stopped == cells.NEEDS_REFERENCE:
            self.on_fallback("some states outgrow the room for values or messages in machine code")
        elif stopped == cells.IS_FULL and kernel is not searches.search:  # a search that is full has found nothing
            self.on_fallback("some states fill the tables of the machine code")
        return None if stopped else result

    def _charge_work(self, factor: int = 1) -> None:
        work = self.workspace.work
        charge(factor * SECONDS_PER_WORK * (work - self._charged))
        self._charged = work

    def _load(self, start: Point) -> int | None:
        """Make a point the current one, and return its address."""
        c, system = self.workspace.c, self.system
        self.begin()
        c[cells.DOWN] = self.encoding.mask(system.down(start[0]))
        c[cells.FAULTY] = self.encoding.mask(system.system.faulty(system.decode(start[0])))
        charge(2 * SECONDS_PER_REQUEST)
        try:
            self.encoding.write_point(start, c[cells.FIRST_POINT])
        except NotEncodable as obstacle:
            self.on_fallback(str(obstacle))
            return None
        return self.workspace.address(c[cells.FIRST_POINT])

    def finds_goal_quickly(self, start: Point, attempts: int = cells.DIVES) -> bool | None:
        """Dive from a point."""
        address = self._load(start)
        found = address and self.call(dives.finds_goal_quickly, address, attempts)
        return None if found is None else bool(found)

    def count_closure(self, start: Point, budget: int, *, is_symmetric: bool) -> int | None:
        """Return 0 if a point recovers, or else the size of a search that shows that it does not.

        It adds to `system.pruned` the bounds that limited the searches. Raises: `Undecided`.
        """
        if self.finds_goal_quickly(start, min(MAX_DIVES, budget // POINTS_PER_DIVE)):
            return 0
        for mode in (cells.POOLED, cells.SYNCHRONOUS, cells.INTERLEAVED):
            if mode == cells.POOLED and self.system.is_ordered:
                continue
            check_allowance()
            result = self.search(start, mode, budget, is_symmetric=is_symmetric)
            if result is None:
                return None
            if result == cells.FOUND and mode != cells.POOLED:
                return 0
            if result == cells.CLOSED and mode != cells.SYNCHRONOUS:
                return self.discovered
        raise Undecided

    @property
    def discovered(self) -> int:
        """The number of points in the last search."""
        return self.workspace.c[cells.DISCOVERED]

    def search(self, start: Point, mode: int, budget: int, *, is_symmetric: bool) -> int | None:
        """Return the result of one breadth-first search, and add to `system.pruned`."""
        address, c = self._load(start), self.workspace.c
        if address is None:
            return None
        try:
            group = self._permutations.find_stabiliser(c[cells.FIRST_POINT]) if is_symmetric else []
        except NotEncodable:
            group = []
        c[cells.GROUP] = self.encoding.list_of(group)
        names = {LOCAL_FAILED: FAILED_STEP, **dict(enumerate(self._compiled.code.bounds, LOCAL_CUT))}
        for status in names:
            c[cells.PRUNED + status] = 0
        seconds = min(MAX_SEARCH_SECONDS, SECONDS_PER_POINT * budget)
        c[cells.WORK_LIMIT] = self.workspace.work + int(seconds / SECONDS_PER_WORK)
        result = self.call(searches.search, address, mode, budget)
        self.system.pruned.update(name for status, name in names.items() if c[cells.PRUNED + status])
        return cells.NOT_FOUND if c[cells.STOPPED] == cells.IS_FULL else result

    def _answer(self, request: int, point: int, first: int, second: int, third: int) -> int:
        charge(SECONDS_PER_REQUEST)
        if request == cells.EVALUATE:
            return self._evaluate(point, first, second)
        if request == cells.RENAME:
            return self._permutations.rename(first, second)
        if request == cells.LIST_SILENCED:
            return self._list_silenced(point, first)
        if request == cells.REPEAT_STEP:
            return self._repeat_failed_step(point, first, second)
        if request == cells.CHECK_STEP:
            self._crosscheck.compare_step(point, first, second, third, hears_requests=not self._notes[note.IGNORED])
        elif request == cells.CHECK_DIVE:
            charge(SECONDS_PER_REPLAY)
            self._replays += 1
            start = self.encoding.read_point(point)
            self.on_replay(start)
            self._crosscheck.replay_dive(start)
        else:
            self._poll()
        return 0

    def _poll(self) -> None:
        self._charge_work(LARGE_SEARCH_FACTOR)
        check_allowance()
        check_cancellation()
        self._options.limits.time.check(Statistics())
        self._options.progress(Statistics(within="recovery"))

    def _list_silenced(self, point: int, number: int) -> int:
        charge(2 * SECONDS_PER_REQUEST)
        node, _ = self.encoding.read_point(point)
        receivers = self.system.silenced_receivers(node[number], self.system.hearings(node)[number])
        return sum(1 << receiver for receiver in receivers)

    def _repeat_failed_step(self, point: int, record: int, step: int) -> int:
        """Return the effect or status of a step that may have failed only by exceeding the range of a ghost field."""
        _, done = self._crosscheck.repeat_step(point, record, step, hears_requests=not self._notes[note.IGNORED])
        if isinstance(done, Effect):
            return self.encoding.effect(record, done)
        if isinstance(done, Cut):
            bounds = self._compiled.code.bounds
            return LOCAL_CUT + bounds.index(done.bound) if done.bound in bounds else LOCAL_UNSURE
        return LOCAL_DISABLED if done is None else LOCAL_FAILED

    def _evaluate(self, point: int, question: int, senders: int) -> int:
        """Return the answer of a predicate, and list the fields that it read."""
        c, encoding, predicates = self.workspace.c, self.encoding, self.system.watched_predicates
        states = self.workspace.read(point, c[cells.QUEUE])[cells.LOCALS :]
        fields = [encoding.fields(local >> cells.STATUS_BITS) for local in states]
        state = self.system.assemble(fields, frozenset(encoding.members(c[cells.FAULTY])))
        down = encoding.members(c[cells.DOWN])
        predicates.take_reads()
        answer: int
        if question == cells.IS_REACHED:
            answer = predicates.is_reached(state, down)
        elif question == cells.APPLIES:
            answer = down in predicates.select_applicable(state, [down])
        elif question == cells.FORWARDED:
            messages = filter(encoding.has_class_of, predicates.find_forwarded(state, down))
            answer = encoding.list_of(sorted(map(encoding.content, sorted(messages, key=repr))))
        else:
            number = question - cells.RESETS_TIMER
            answer = predicates.resets_timer(state, down, number, frozenset(encoding.members(senders)))
        reads = [self._reads[owner][field] for owner, field in dict.fromkeys(predicates.take_reads())]
        self.workspace.write(c[cells.READS], [len(reads), *reads])
        return int(answer)
