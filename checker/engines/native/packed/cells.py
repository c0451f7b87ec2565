"""The layout of a buffer of prepared batches. Upper-case names become kernel constants."""

from __future__ import annotations

# Header cells.
NEXT_BATCH = 0
"""Offset of the first batch that is not yet admitted. The batches end before BATCHES_END."""
BATCHES_END = 1
BUFFER_CELLS = 2
FIRST_BATCH = 3

# Cells of a batch.
BATCH_PARENTS = 0
BATCH_ENTRIES = 1
BATCH_CANDIDATES = 2
"""The number of entries whose states were not in the table."""
BATCH_IS_PLAIN = 3
BATCH_ENDS = 4
"""The end index of each parent's entries. Then come the tags of all entries, and then the candidates."""

# Cells of a candidate.
CANDIDATE_ENTRY = 0
CANDIDATE_FINGERPRINT = 1
CANDIDATE_STATE = 2
