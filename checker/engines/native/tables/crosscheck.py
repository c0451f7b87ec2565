"""Compare samples of the tables and of the search with the reference semantics.

Every function raises `SelfCheckFailed` if they differ.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection
from contextlib import suppress
from itertools import islice
from random import Random

from ....codegen.interfaces.packed_steps import LOCAL_DONE, LOCAL_FAILED
from ....codegen.interfaces.table_steps import decode_point
from ....core import SelfCheckFailed, UnsoundReduction, is_send_only, without_messages
from ....core.reduction.dead_messages import uses_consumed
from ....runtime.meter import STEP_SECONDS, charge
from ....semantics import Envelope, Outcome, PropertyFailed, State, Step, StepFailed, Tried
from ....semantics.local_transitions import Done, Effect
from ....semantics.steps import Interruption
from ..base.memory import Region
from . import cells
from .arena import Caller, Cells, code_words, process_row
from .local_tables import LocalTables, first_of_class
from .model import TableModel
from .moves import Move

RANDOM_MOVES = 100
"""The number of moves of each analysed process that are repeated in CPython."""

UNTAKEN_MOVES = 256
"""The number of times that CPython tries an action or handler which the machine code never took."""

FIRST_STATES = 4
"""The number of states that a thread compares in full before it leaves gaps, which grow by the factor GAPS."""
GAPS = 6

BRIEF_SKIPPED_STATES, BRIEF_STRIDE = 6, 8
"""A search at raised bounds begins like the initial one. It leaves out this many states, and compares one move in so
many. It is charged for all of them, so that a check covers the same."""

_MAX_IMAGES = 12
"""The number of tied orders of an orbit above which the reference engine canonicalises a state too slowly."""


def _require_equal(what: str, wanted: object, found: object, where: object) -> None:
    if found != wanted:
        raise SelfCheckFailed(
            f"the machine code and the reference engine disagree on {what}: {found} instead of {wanted}, "
            f"in the state {where}"
        )


def check_move(
    tables: LocalTables, memory: Cells, worker: Region, local: int, move: int, code: int, status: int = LOCAL_DONE
) -> None:
    """Compare the move whose effects are in a worker's local scratch memory."""
    charge(STEP_SECONDS)
    process, fields = tables.local(memory, local)
    chosen, done = tables.run(memory, local, move, code, worker)
    _require_equal(f"the status of {chosen.step.title}", tables.status(done), status, fields)
    if isinstance(done, Effect):
        values, codes = tables.results(done, process)
        after, sent = (memory[cells.LOCAL_SCRATCH_AT] + memory[cell] for cell in (cells.AFTER, cells.SENT))
        _require_equal(f"the effect of {chosen.step.title}", values, worker.read(after, len(values)), fields)
        found = [code_words(memory, short) for short in worker.read(sent + 1, worker.cells[sent])]
        # The engines may loop over a set in different orders.
        _require_equal(f"what {chosen.step.title} sends", sorted(codes), sorted(found), fields)


def check_random_moves(tables: LocalTables, caller: Caller, worker: Region, stride: int = 1) -> None:
    """Compare random moves of the analysed processes, and what the classes of their messages predict."""
    random, memory = Random(0), tables.content
    for process, analysed in tables.analysed.items():
        own, inbox = tables.moves[process], tables.inboxes[process]
        for turn, local in enumerate(random.choices(analysed, k=min(RANDOM_MOVES, len(analysed) * len(inbox + own)))):
            column = random.randrange(len(inbox)) if inbox and (turn % 3 or not own) else None
            move = (random.choice(own).number, 0) if column is None else (-1, memory[inbox[column] + cells.PAYLOAD])
            status = caller.call("run_locally", worker.address, local, *move)
            if turn % stride:
                charge(STEP_SECONDS)
                continue
            check_move(tables, memory, worker, local, *move, status)
            _check_classes(tables, local, column, *tables.run(memory, local, *move))


def check_untaken_moves(tables: LocalTables, caller: Caller, worker: Region, taken: Collection[str]) -> None:
    """Try the actions and handlers that are not `taken`: no probe fires behind a guard that is wrongly false."""
    random, memory = Random(0), tables.content
    for process, analysed in tables.analysed.items():
        untaken: defaultdict[str, list[tuple[int, int]]] = defaultdict(list)
        for own in tables.moves[process]:
            if not own.fault and own.step.title not in taken:
                untaken[own.step.title].append((own.number, 0))
        for letter in tables.inboxes[process]:
            step = tables.system.moves.delivery_step(process, tables.letters[letter])
            if step.name and step.title not in taken and not tables.is_echo(letter):
                untaken[step.title].append((-1, memory[letter + cells.PAYLOAD]))
        for moves in untaken.values():
            pairs = range(len(analysed) * len(moves))
            for pair in random.sample(pairs, min(UNTAKEN_MOVES, len(pairs))):
                local, move = analysed[pair // len(moves)], moves[pair % len(moves)]
                status = caller.call("run_locally", worker.address, local, *move)
                check_move(tables, memory, worker, local, *move, status)


def _check_classes(tables: LocalTables, local: int, column: int | None, move: Move, done: Done) -> None:
    """Check that a message acts like the first of its class, and that the move splits no class and revives nothing."""
    memory = tables.content
    process, fields = tables.local(memory, local)
    classes, title = tables.classes(memory, local, process), move.step.title
    if column is not None and (first := classes[column]) is None and done not in (None, Effect(fields)):
        raise UnsoundReduction(f"{title} depends on a message that was pruned as dead, in the local state {fields}")
    cuts = list(tables.processes[process].new_cuts(move.step, fields)) if done and not move.fault else []
    if column is not None and first is None and cuts:
        raise UnsoundReduction(f"a crash during {title} needs a message that was pruned, in the local state {fields}")
    if column is not None and first is not None:
        _, other = tables.run(memory, local, -1, memory[tables.inboxes[process][first] + cells.PAYLOAD])
        if done != other and not (isinstance(done, StepFailed) and isinstance(other, StepFailed)):
            raise UnsoundReduction(f"{title} tells apart two messages that were merged, in the local state {fields}")
    for effect in (done, *cuts):
        if not isinstance(effect, Effect):
            continue
        record = tables.linked.layout.records[tables.system.refs[process].cluster]
        target = tables.addresses[process].get(tables.key(process, record.flatten(effect.fields)))
        later = tables.classes(memory, target, process) if target else []
        if not target or any(
            now != (None if own is None else later[own]) for own, now in zip(classes, later, strict=True)
        ):
            raise UnsoundReduction(f"{title} revives messages that were pruned or merged, in the local state {fields}")


def _with_budgets(state: State, changes: list[int], sign: int) -> State:
    pairs = zip(state.faults, changes, strict=True)
    return state._replace(faults=tuple((left + sign * change, affected) for (left, affected), change in pairs))


class SearchCheck:
    """Compares the first step that takes each branch, and all steps of ever rarer states."""

    def __init__(self, model: TableModel, memory: Cells, shared_moves: list[Move], skipped: int = 0) -> None:
        self._skipped = skipped
        self._model = model
        self._memory = memory
        self._shared_moves = shared_moves
        self._taken: defaultdict[int, set[Step]] = defaultdict(set)
        self._samples: defaultdict[int, int] = defaultdict(int)

    def step(self, worker: Region, process: int, origin: int, number: int) -> None:
        """Compare the step that a worker has just taken from its message set `number`."""
        model, memory, status = self._model, self._memory, worker.cells[cells.STEP_STATUS]
        charge(2 * STEP_SECONDS)
        if not worker.cells[cells.IS_NEW_BRANCH] and self._samples[worker.address] < self._skipped:
            return
        before = model.worker_view(memory, worker.cells, number, process)
        step, move = self._step_of(worker, process, origin)
        row = memory[move + cells.FAULT] if move else -1
        tried = self._take(before, step, row % len(before.faults) if row >= 0 else -1)
        if worker.cells[cells.IS_NEW_BRANCH]:
            model.samples.append((before, step.title))
        if worker.cells[cells.IS_SAMPLING]:
            self._taken[worker.address].add(step)
        if status == LOCAL_FAILED and isinstance(tried, Outcome):  # A step invariant may have raised.
            with suppress(PropertyFailed):
                list(model.evaluator.of_step(before, step, tried.state))
                _require_equal(f"the status of {step.title}", LOCAL_DONE, status, before)
            return
        _require_equal(f"the status of {step.title}", model.tables.status(tried), status, before)
        if isinstance(tried, Outcome):
            _require_equal(f"what {step.title} sends", Counter(tried.sent), Counter(self._sent(move)), before)
            self._check_laws(before, step, tried.state)
            self._check_successor(worker, number, before, step, tried)

    def _take(self, before: State, step: Step, fault: int) -> Tried | StepFailed | None:
        """Take a step on the reference engine. Crashes of two faults can be equal steps, so hide the other budgets."""
        hidden = [left if 0 <= fault != number else 0 for number, (left, _) in enumerate(before.faults)]
        try:
            tried = self._model.system.take(_with_budgets(before, hidden, -1), step)
        except StepFailed as failed:
            return failed
        if not isinstance(tried, Outcome):
            return tried
        return tried._replace(state=_with_budgets(tried.state, hidden, 1))

    def _step_of(self, worker: Region, process: int, origin: int) -> tuple[Step, int]:
        """Return a step, and the address of its move if a process takes it."""
        model, memory = self._model, self._memory
        if process == len(model.system.refs):
            return self._shared_moves[origin].step, 0
        row = memory[worker.cells[memory[cells.KEY_AT] + process] + cells.ROW]
        cell = row + 1 + (origin if origin >= 0 else memory[process_row(memory, process) + cells.COLUMNS] + 2 * ~origin)
        move = memory[cell] >> cells.MOVE_SHIFT
        if origin < 0:
            step = model.tables.moves[process][memory[cell + 1]].step
        else:
            step = model.system.moves.delivery_step(process, model.envelope(process, origin))
        if not (cut := worker.cells[cells.CUT]):
            return step, move
        crash = model.tables.move(process, memory[memory[cut + cells.CUT_CRASH] + cells.OWN_NUMBER], 0)
        point, unsent = decode_point(memory[cut + cells.CUT_POINT])
        interruption = Interruption(point, crash.row, crash.step.arguments, unsent)
        return step._replace(crash=interruption), memory[cut + cells.CUT_RESULT] >> cells.MOVE_SHIFT

    def _sent(self, move: int) -> tuple[Envelope, ...]:
        letters = self._memory[move + cells.LETTERS :][: self._memory[move + cells.REALLY_SENT] if move else 0]
        return tuple(
            self._model.envelope(letter >> cells.RECEIVER_SHIFT, letter % cells.MAX_COLUMNS) for letter in letters
        )

    def _check_laws(self, before: State, step: Step, after: State) -> None:
        """A violated step invariant has been reported by now."""
        names = self._model.linked.code.step_properties
        for broken in self._model.evaluator.of_step(before, step, after):
            is_known = self._memory[cells.KNOWN_STEPS] >> names.index(broken.name) & 1
            _require_equal(f"{broken.name} for {step.title}", "violated", "violated" if is_known else "holds", before)

    def _check_successor(self, worker: Region, number: int, before: State, step: Step, outcome: Outcome) -> None:
        """Compare the control state that was offered last, its permutation and its messages."""
        model, memory, size = self._model, self._memory, len(before.processes) + 1
        key, after = worker.read(memory[cells.MOVED_AT], size), outcome.state
        if model.reduction:
            after = model.reduction.without_crash_counts(after)
        self._require_same(f"the successor of {step.title}", after, model.control_state(memory, key), before)
        is_same = is_send_only(before, after) or key == worker.read(memory[cells.KEY_AT], size)
        if is_same and not (outcome.sent and uses_consumed(model.system, step, outcome)):  # Nothing was offered.
            return
        renaming = model.tables.group.renaming(worker.cells[cells.PERMUTATION])
        image = renaming.of(after)
        words = memory[cells.SET_WORDS] + memory[cells.SEEN_WORDS]
        last = memory[cells.WAITING_AT] + (worker.cells[cells.WAITING] - 1) * (cells.WAITING_KEY + size + words)
        key = worker.read(last + cells.WAITING_KEY, size)
        self._require_same(f"the image after {step.title}", image, model.control_state(memory, key), before)
        messages = worker.read(last + cells.WAITING_KEY + size, words)
        held = set(model.columns(memory, messages))
        if memory[cells.IS_APART]:
            old = model.observed(memory, worker.read(memory[cells.TODO_AT] + number * words, words))
            sent = (
                message for message in after.network if message not in before.network and model.is_observed(message)
            )
            lost = set(map(renaming.envelope, (*old, *sent))) - model.observed(memory, messages)
            _require_equal(f"the observed messages lost in {step.title}", set(), lost, before)
        stored = model.worker_state(memory, worker.cells, number).network
        echoes = {renaming.envelope(message) for message in set(before.network).difference(stored)}
        for envelope in image.network:
            if not model.system.takes_steps(image, envelope.target):
                continue
            if envelope in echoes:
                continue
            process, column = model.tables.columns.get(envelope, (0, None))
            if column is None:
                raise UnsoundReduction(f"{envelope} was sent, which no process was expected to send")
            if (first := first_of_class(memory, key[process], column)) is not None and held.isdisjoint(
                {(process, column), (process, first)}
            ):
                _require_equal(f"{envelope} after {step.title}", "present", "absent", before)

    def _require_same(self, what: str, wanted: State, found: State, where: State) -> None:
        states = [without_messages(wanted), found]
        if self._model.tables.group.has_exact_orbits and states[0] != states[1]:
            states = list(map(self._model.symmetry.canonical, states))
        _require_equal(what, states[0], states[1], where)

    def state(self, worker: Region, *_: int) -> int:
        """Check that a sampled expansion missed no step or violation. Return the number of states to skip."""
        taken = self._taken.pop(worker.address, set())
        if self._samples[worker.address] >= self._skipped:
            self._check_expansion(worker, taken)
        self._samples[worker.address] += 1
        return int(GAPS ** (self._samples[worker.address] - FIRST_STATES + 1)) - 1

    def _check_expansion(self, worker: Region, taken: Collection[Step]) -> None:
        model, memory = self._model, self._memory
        state = model.worker_state(memory, worker.cells, 0)
        for view, step, _tried in model.worker_steps(memory, worker.cells, 0):
            if step not in taken and not self._is_covered(view, step):
                _require_equal(step.title, "enabled", "disabled", view)
        judged = without_messages(state) if memory[cells.IS_APART] else state
        with suppress(PropertyFailed, StepFailed):
            _require_equal("the constraints", model.system.left_out(judged), None, state)
            for broken in model.evaluator.broken(judged):
                is_known = memory[cells.KNOWN] >> model.linked.code.properties.index(broken.name) & 1
                _require_equal(broken.name, "violated", "violated" if is_known else "holds", state)
            orders = (islice(orbit.orders(state), _MAX_IMAGES, None) for orbit in model.symmetry.orbits)
            if all(next(tied, None) is None for tied in orders):
                model.symmetry.check(state, model.evaluator)

    def _is_covered(self, state: State, step: Step) -> bool:
        """Return whether a step is an interrupted one that the search may skip."""
        if step.crash is None or step.process is None:
            return False
        process, whole = self._model.system.number(step.process), step._replace(crash=None)
        alone, fields, chosen = self._model.tables.processes[process], state.processes[process], step.crash
        crash = next(
            fault for fault in alone.faults if (fault.fault, fault.step.arguments) == (chosen.fault, chosen.arguments)
        )
        return alone.is_covered(whole, fields, crash, alone.cuts(whole, fields, crash)[chosen.sync, chosen.unsent])
