"""The kernels of a shard, on any network, as the linker takes them."""

from __future__ import annotations

from ..native.base.kernels import fingerprint, hash_word, insert, mix, record_witnesses, rehash
from ..native.base.linker import SearchKernels
from .kernels import duplicates, expansion, message_sets

SHARD_KERNELS = SearchKernels(
    kernels=(
        *(mix, hash_word, fingerprint, insert, rehash, message_sets.rehash_ctrl, record_witnesses),
        *(message_sets.has_more, message_sets.lock, message_sets.replace_subsets, message_sets.allocate),
        *(message_sets.has_same_ctrl, message_sets.permute_messages),
        *(expansion.expand_to_outbox, expansion.dispatch, expansion.normalise, expansion.generate_entries),
        *(expansion.add_deliveries, expansion.receive_all, expansion.receive_some, expansion.take_sends),
        *(expansion.evaluate_state, expansion.record_violation, expansion.evaluate_candidates),
        *(expansion.find_predecessors, expansion.leads_to),
        *(duplicates.owner_of, duplicates.partition, duplicates.key_of, duplicates.absorb, duplicates.write_candidate),
        *(duplicates.slot_of, duplicates.insert_messages, duplicates.is_subsumed, duplicates.subsumes),
        *(duplicates.filter_maximal, duplicates.mark_duplicates, duplicates.binary_search),
    ),
    entry_points={
        "expand_to_outbox": expansion.expand_to_outbox,
        "normalise": expansion.normalise,
        "evaluate_candidates": expansion.evaluate_candidates,
        "find_predecessors": expansion.find_predecessors,
        "partition": duplicates.partition,
        "absorb": duplicates.absorb,
        "filter_maximal": duplicates.filter_maximal,
        "mark_duplicates": duplicates.mark_duplicates,
        "fingerprint": fingerprint,
        "rehash": rehash,
    },
    unbounded_entry_points={"rehash": message_sets.rehash_ctrl},
)
