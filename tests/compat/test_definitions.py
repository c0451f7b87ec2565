"""The definitions that traces store keep their digests, on every version of Python.

If one has to change, raise `SCHEME` too. Otherwise every saved trace would seem to have a changed property.
"""

import pytest

from quorate.checker.definitions.model import Definitions
from quorate.checker.definitions.parts import SCHEME, digest_of

from ..codegen.lower.harness import load
from ..compare.sources import CACHE, PRINTER


@pytest.mark.parametrize(
    ("source", "name", "digest"),
    [(PRINTER, "Office", "2325b19731"), (CACHE, "Cache", "7cf3c4d32b")],
    ids=["printer", "cache"],
)
def test_the_parts_are_those_of_their_scheme(tmp_path, source, name, digest):
    definitions = Definitions(getattr(load(tmp_path, source), name)())
    # Only the gate has the declarations behind uncompiled code.
    parts = [sorted(part for part in definitions.get(key).parts if not part.is_meaning) for key in definitions.keys]
    assert (SCHEME, digest_of([parts, definitions.list_steps()])) == (2, digest)
    stored = Definitions(getattr(load(tmp_path, source), name)(), is_stored=True)
    assert not any(part.is_meaning for key in stored.keys for part in stored.get(key).parts)
