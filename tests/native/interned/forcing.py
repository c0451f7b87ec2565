"""Make searches use interned states, however small the model is."""

from contextlib import contextmanager

import pytest

from quorate.checker.engines.native.interned import tuning
from quorate.checker.engines.native.interned.choice import EncodingChoice
from quorate.checker.engines.native.interned.search import InternedSearch

FORCED = tuning.Tuning(always=True, widths=tuning.Widths(cache_bits=3))
"""With caches of eight entries, keys clash all the time."""


@contextmanager
def tuned(settings=FORCED):
    """Yield a list that records each search that begins, as "packed" or "interned"."""
    searches, create = [], EncodingChoice.search

    def recording(*given, **named):
        search = create(*given, **named)
        searches.append("interned" if isinstance(search, InternedSearch) else "packed")
        return search

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(tuning, "TUNING", settings)
        patch.setattr(EncodingChoice, "search", recording)
        yield searches
