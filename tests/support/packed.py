"""Give small models the packed values and wide messages that only large ones get by themselves."""

from contextlib import contextmanager
from unittest.mock import patch

from quorate.checker.codegen import reuse
from quorate.checker.codegen.layout import envelopes, member_codes, packing_choice
from quorate.checker.codegen.lower import changes, table_packing


@contextmanager
def all_packed(*, is_wide=False):
    """Pack every union, and every record in a sequence.

    If `is_wide`, those and all messages take several words, and the state is packed by tables.
    """
    member_codes.code_of.cache_clear()
    allocator = member_codes._Allocator
    with (
        patch.object(reuse, "model_key", lambda program: None),  # cached code would have the other form
        patch.multiple(
            packing_choice, MIN_ITEM_CELLS=0, MIN_NARROW_ITEM_CELLS=0, MAX_ENUMERATED=0, MIN_SAVED_BITS=-1000
        ),
        patch.object(member_codes, "_Allocator", lambda word_bits: allocator(4 if is_wide else word_bits)),
        patch.object(envelopes, "MAX_CODE_BITS", -1 if is_wide else envelopes.MAX_CODE_BITS),
        patch.object(table_packing, "MIN_SLOT_CELLS", 0 if is_wide else table_packing.MIN_SLOT_CELLS),
        patch.object(changes, "MIN_SCANNED", changes.LANES),
    ):
        try:
            yield
        finally:
            member_codes.code_of.cache_clear()
