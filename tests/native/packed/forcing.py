"""Make small searches use several threads, and keep or give up the reference engine's order."""

from contextlib import contextmanager

import pytest

from quorate.checker.engines.native.base import trail
from quorate.checker.engines.native.packed import levels


@contextmanager
def spread(*, keeps_order=True):
    """Give each thread single states, and put every trail in a file. Yield the `Order` of each search that begins."""
    orders, create = [], levels.LevelSearch.__init__

    def recording(*given, order):
        orders.append(order)
        create(*given, order=order)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(levels, "_MIN_CHUNK", 1)
        patch.setattr(trail, "_SPOOLED_BYTES", 1)
        patch.setattr(levels, "is_order_costly", lambda *_: not keeps_order)
        patch.setattr(levels.LevelSearch, "__init__", recording)
        yield orders
