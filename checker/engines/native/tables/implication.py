"""Find the messages that add nothing to another one in any quorum guard.

If guards ask for a vote for nil only together with all other votes, whoever has cast another vote may as well have
cast both. The search then sends both, so that its set subsumes the one with the vote for nil alone.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence

from . import cells
from .arena import Cells, linked_list, payload
from .local_tables import LocalTables


def predicted_queries(memory: Cells, process: int) -> Iterator[int]:
    """Yield the mask of the columns that answer each query of an orbit's first process."""
    for query in linked_list(memory, memory[cells.LAST_QUERY], cells.EARLIER_QUERY):
        owner, *words = payload(memory, query)
        if owner == process:
            yield sum((word & (1 << 64) - 1) << 64 * number for number, word in enumerate(words))


def implied_columns(tables: LocalTables, process: int, queries: Sequence[int]) -> list[list[int]]:
    """Return for each column the others from its sender that no handler receives and no query asks for without it."""
    inbox, handlers = tables.inboxes[process], tables.system.shape.shapes[tables.system.refs[process].cluster].handlers
    answered = [0] * len(inbox)
    for number, query in enumerate(queries):
        while query:
            answered[(query & -query).bit_length() - 1] |= 1 << number
            query &= query - 1
    candidates = defaultdict(list)
    for column, letter in enumerate(inbox):
        source, _, message = tables.letters[letter]
        if answered[column] and (tables.is_echo(letter) or type(message) not in handlers):
            candidates[source, type(message)].append(column)
    return [
        [
            candidate
            for candidate in candidates[source, type(message)]
            if candidate != column and not answered[candidate] & ~answered[column]
        ]
        for column, (source, _, message) in enumerate(map(tables.letters.__getitem__, inbox))
    ]
