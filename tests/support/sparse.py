"""Give small models the sparse collections and drawn arguments that only large ones get by themselves."""

from contextlib import contextmanager
from unittest.mock import patch

from quorate.checker.codegen import reuse
from quorate.checker.codegen.layout.room import ALL_SPARSE
from quorate.checker.codegen.layout.slot_estimates import estimate_slots
from quorate.checker.semantics import draws


@contextmanager
def all_sparse(*, estimates=True):
    """Store every set and dict in slots, and draw every argument that can be. Without `estimates`, slots must grow."""

    def sparse_room(program, system, room, **options):
        slots = estimate_slots(program, system, {**room, ALL_SPARSE: 1}, **options) if estimates else {}
        return {ALL_SPARSE: 1, **slots}

    # Cached code would have the other form.
    with (
        patch.multiple(reuse, estimate_slots=sparse_room, model_key=lambda program: None),
        patch.object(draws, "MAX_TRIED", 0),
    ):
        yield
