"""One partition of the state space, and its worker threads.

Each level consists of `begin`, rounds of `expand` and `absorb` until no state is waiting, and `finish`. On an unbounded
network, a large level is split into bands by message count, each with its own rounds.

A level is converted to more slots by `begin_conversion`, rounds of `send_converted` and `store_converted`, and `seal`.
"""

from __future__ import annotations

import socket
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, closing
from itertools import chain

import numpy as np

from ...core import ShardUsage
from ..native.base.linker import NativeProgram, is_unbounded
from ..native.base.memory import RegionAllocator
from ..native.base.threads import ThreadPool
from ..native.base.worker import CoverageSample
from .budget import budget_of
from .journal import Journal, Segment
from .messages import LevelSummary, SearchGoals, ShardConfig, ShardStatus
from .rows import Rows, align_rows, by_owner, group_batches, pieces
from .visited import VisitedSet
from .widening import LevelConversion, Parcel, Widening, pick_samples
from .worker import BatchQueue, ShardWorker

ROUND_SECONDS = 0.5
"""Expansion time per round. It is multiplied by the shard count, because more shards make a round costlier."""

MAX_PREDECESSORS = 2**22
"""Limit per level during trace reconstruction. The smallest fingerprints are retained."""

_PARENTS = 1024
_BUNDLE = 2**24


class Shard:
    """A partition of the visited set and frontier.

    Methods may raise `ResourceExhausted`, `FallbackRequired`, `ModelError` for a damaged file, or anything from `poll`.
    """

    def __init__(self, config: ShardConfig, program: NativeProgram, poll: Callable[[], None] = lambda: None) -> None:
        self._poll = poll
        self._outgrown: Journal | None = None
        self._load(config, program)

    def _load(self, config: ShardConfig, program: NativeProgram) -> None:
        self._config, self._program = config, program
        self._budget = budget_of(config)
        self._parents = BatchQueue((), 0)
        self._states = self._sent = self._restored = 0
        with ExitStack() as held:
            self._acquire(held)
            self._journal = Journal(
                config.checkpoint or config.disk, config.code.words, durable=bool(config.checkpoint)
            )
            # Stage new states in a scratch file if the rest of the level may still subsume them.
            self._new = self._staged or self._journal
            self._held = held.pop_all()

    def _acquire(self, held: ExitStack) -> None:
        given, program, memory = self._config, self._program, held.enter_context(closing(RegionAllocator(None)))
        self._pool = held.enter_context(ThreadPool(given.threads))
        self._workers = [ShardWorker(program, given.code, memory, self._budget.outbox) for _ in range(given.threads)]
        self._visited = held.enter_context(closing(VisitedSet(given, program, self._pool, self._budget, self._poll)))
        self._staged = self._scratch(held) if is_unbounded(given.code) else None
        self._band = self._scratch(held)

    def _scratch(self, held: ExitStack) -> Journal:
        given = self._config
        journal = Journal(given.disk or given.checkpoint, given.code.words, durable=False)
        held.callback(journal.file.close)
        return journal

    def close(self) -> None:
        """Release all resources. A durable journal stays on disk."""
        self.release()
        self.drop_outgrown()
        self._journal.file.close()

    def release(self) -> None:
        """Release all but the journal. Only `reload` or `close` may follow."""
        self._held.close()
        self._workers = []

    def reload(self, config: ShardConfig, program: NativeProgram) -> None:
        """Start again with code that has more slots. The old journal stays readable until `drop_outgrown`."""
        self._outgrown = self._journal
        self._load(config, program)

    def drop_outgrown(self) -> None:
        """Close the journal of the previous code."""
        if self._outgrown:
            self._outgrown.file.close()
        self._outgrown = None

    def sample_outgrown(self, segments: Sequence[Segment], words: int) -> list[list[int]]:
        """Return a sample of this shard's states in an earlier layout of `words` words."""
        return list(pick_samples((states for states, _ in self._read_outgrown(segments, words)), words))

    def begin_conversion(self, segments: Sequence[Segment], widening: Widening) -> None:
        """Prepare to convert this shard's part of a level."""
        chunks = self._read_outgrown(segments, widening.old_words)
        self._conversion = LevelConversion(chunks, widening, self._program, self._config.shards, self._budget)

    def send_converted(self) -> list[Parcel]:
        """Convert more states, and return them by owner."""
        return self._conversion.send()

    def store_converted(self, *parcels: Parcel) -> bool:
        """Journal converted states. Return whether this shard has sent its whole part."""
        return self._conversion.store(self._journal, parcels)

    def _read_outgrown(self, segments: Sequence[Segment], words: int) -> Iterator[tuple[Rows, int]]:
        reader = self._outgrown or self._journal  # A shard that replaces a lost one reads the checkpoint.
        for segment in self._assigned(segments):
            for chunk in reader.chunks(segment, words):
                self._poll()
                yield chunk

    def _assigned(self, segments: Sequence[Segment]) -> list[Segment]:
        return [segment for segment in segments if segment.shard % self._config.shards == self._config.number]

    def restore(self, segments: Sequence[Segment]) -> None:
        """Load this shard's states from segments written by any number of shards."""
        self._restored = -self._journal.file.size  # Converted levels are in this journal, and count only once.
        own = chain.from_iterable(self._own(segment, self._journal.states(segment)) for segment in segments)
        for bundle in group_batches(own, min(_BUNDLE, self._budget.batch)):
            self._poll()
            self._visited.restore(bundle)
            self._states += sum(map(len, bundle))
            self._restored += sum(states.nbytes for states in bundle)

    def _own(self, segment: Segment, written: Iterable[Rows]) -> Iterable[Rows]:
        number, shards = self._config.number, self._config.shards
        if segment.shards == shards:
            return written if segment.shard == number else ()
        return (by_owner(self._program, states, shards)[number].copy() for states in written)

    def begin(self, segments: Sequence[Segment], goals: SearchGoals) -> list[list[int]]:
        """Prepare to expand this shard's part of a level. Return one sample state, if there is any."""
        mine = self._assigned(segments)
        batches = chain.from_iterable(map(self._journal.frontier, mine))
        self._parents = BatchQueue(pieces(batches, _PARENTS), sum(segment.frontier for segment in mine))
        for worker in self._workers:
            worker.start_level(goals)
        if (first := self._parents.take()) is None:
            return []
        self._parents.put_back(first)
        return [first[len(first) // 2].tolist()]

    def expand(self, given: Rows) -> list[list[Rows]]:
        """Expand more states. Return their successors and the `given` states, bucketed by owner."""
        number, shards = self._config.number, self._config.shards
        until = time.monotonic() + ROUND_SECONDS * shards
        batches = [by_owner(self._program, given, shards)]

        def work(thread: int) -> None:
            batches.append(by_owner(self._program, self._workers[thread].expand(self._parents, until), shards))

        self._pool.all(work, -(-self._parents.left // _PARENTS))
        self._sent += sum(rows.nbytes for batch in batches for owner, rows in enumerate(batch) if owner != number)
        return [[rows for rows in bucket if len(rows)] for bucket in zip(*batches, strict=True)]

    def absorb(self, *buckets: list[Rows]) -> ShardStatus:
        """Add received states to the visited set."""
        for candidates in self._visited.add(map(align_rows, chain(*buckets))):
            self._keep(candidates)
        return self._status()

    def finish(self) -> tuple[Segment, ShardStatus]:
        """Finish the level and return this shard's segment of the next one."""
        self._keep(self._visited.flush())
        if self._new is not self._journal:
            # Which states were new depends on arrival order; the set of maximal states does not.
            self._states -= self._write_largest(self._within(self._new), self._journal)
            self._new.clear()
        return self.seal(), self._status()

    def seal(self) -> Segment:
        """Return the segment with the states since the last one."""
        return self._journal.seal(self._config.number, self._config.shards)

    def samples(self) -> list[CoverageSample]:
        """Return the coverage samples of the threads that have new ones."""
        return [sample for worker in self._workers for sample in worker.samples()]

    def _keep(self, candidates: Rows) -> None:
        """Evaluate properties on new states and append them to the journal."""
        queue = BatchQueue(pieces([candidates], self._budget.piece), len(candidates))
        self._share(queue, lambda worker, piece: self._new.append(*worker.evaluate(piece)))
        self._states += len(candidates)

    def _share(self, queue: BatchQueue, do: Callable[[ShardWorker, Rows], None]) -> None:
        def work(thread: int) -> None:
            while (piece := queue.take()) is not None:
                self._poll()
                do(self._workers[thread], piece)

        self._pool.all(work, -(-queue.left // _PARENTS))

    def _status(self) -> ShardStatus:
        memory, spilled = self._visited.memory, self._visited.spilled
        held = self._states, memory, self._restored + self._journal.file.size + spilled, spilled, self._sent
        tally = sum((worker.tally() for worker in self._workers), LevelSummary())
        usage = ShardUsage(socket.gethostname(), len(self._workers), *held)
        return ShardStatus(tally, usage, self._parents.left, self._unsure())

    def _unsure(self) -> list[list[int]]:
        unsure = [words for worker in self._workers for words in worker.unsure]
        for worker in self._workers:
            worker.unsure.clear()
        return unsure

    def messages(self, segments: Sequence[Segment]) -> set[int]:
        """Return the distinct message counts in this shard's part of a level."""
        return {int(n) for _, counts in self._counted(segments) for n in np.flatnonzero(np.bincount(counts))}

    def narrow(self, segments: Sequence[Segment], fewest: int, many: int) -> None:
        """Select for expansion the unsubsumed states that have `fewest` to `many` messages."""
        self._keep(self._visited.flush())
        self._band.clear()
        self._write_largest((some[(fewest <= n) & (n <= many)] for some, n in self._counted(segments)), self._band)
        band = self._band.seal()
        self._parents = BatchQueue(pieces(self._band.frontier(band), _PARENTS), band.frontier)

    def _counted(self, segments: Sequence[Segment]) -> Iterator[tuple[Rows, Rows]]:
        for states in chain.from_iterable(self._own(segment, self._journal.frontier(segment)) for segment in segments):
            self._poll()
            message_set = states[:, self._config.code.messages_at :].view(np.uint64)
            yield states, np.bitwise_count(message_set).sum(axis=1, dtype=np.int64)

    def _write_largest(self, batches: Iterable[Rows], journal: Journal) -> int:
        """Write the states that are not strictly subsumed. Return the number dropped."""
        size, covered = self._budget.batch // 2, 0
        for bundle in group_batches(batches, size if self._visited.spilled else min(_BUNDLE, size)):
            self._poll()
            largest = self._visited.largest(bundle)
            covered += sum(map(len, bundle)) - len(largest)
            for piece in pieces([largest], self._budget.piece):
                journal.append(piece, len(piece))
        return covered

    def _within(self, aside: Journal) -> Iterator[Rows]:
        """Yield the staged states that satisfy the constraints, and journal the rest."""
        for states, within in aside.chunks(aside.seal()):
            self._journal.append(states[within:], 0)
            yield states[:within]

    def find_predecessors(
        self, segments: Sequence[Segment], goals: SearchGoals, targets: Rows
    ) -> tuple[Rows, list[list[int]]]:
        """Run `ShardWorker.find_predecessors` on a level. Return the fingerprints and the deferred states."""
        self.begin(segments, goals)
        predecessors, targets = [np.empty(0, np.int64)], align_rows(targets)
        self._share(self._parents, lambda worker, piece: predecessors.append(worker.find_predecessors(piece, targets)))
        return smallest_fingerprints(predecessors), self._unsure()


def smallest_fingerprints(fingerprints: Sequence[Rows]) -> Rows:
    """Return up to `MAX_PREDECESSORS` of the smallest fingerprints, sorted."""
    return np.sort(np.concatenate(fingerprints))[:MAX_PREDECESSORS].copy()
