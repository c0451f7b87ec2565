"""The kernels of random walks, as the linker takes them.

The engine's kernels are cached on their own, so an edit of a model that keeps the size of its states and its steps
compiles only the model's part.
"""

from __future__ import annotations

from ....codegen.interfaces import packed_steps as model
from ..base.kernels import differ, fingerprint, hash_word, insert, mix, quick_fingerprint, rehash, reserve
from ..base.linker import SearchKernels
from . import cells
from .kernels import exhaustion, walking

WALK_KERNELS = SearchKernels(
    kernels=(
        mix,
        hash_word,
        fingerprint,
        quick_fingerprint,
        insert,
        rehash,
        reserve,
        differ,
        *walking.KERNELS,
        *exhaustion.KERNELS,
    ),
    entry_points={"walk": walking.walk, "exhaust": exhaustion.exhaust, "rehash": rehash},
    layouts=(cells,),
    model_calls=(
        *(model.step, model.state_verdict, model.ready, model.fixed_move, model.open_moves, model.attempt),
        *(model.field_digest, model.stale_digests, model.changed_sections, model.changed_fields),
        *(model.drops_message, model.rewrites, model.is_visible, model.highest_counter, model.correct_actors),
        *(model.disagreement, model.stale_timer, model.contact, model.note_sleepers),
    ),
)
