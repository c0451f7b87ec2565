"""Everyday expressions keep the digests that checkpoints of users' models store."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.ir.digest import semantic_digest

from ..frontend.test_everyday import source_of
from ..native.lowering import load

RELEASED = {
    "ballot = (ballot if flag else None) or Ballot(0, 0)": "5b04e0b0ed67b248d06f541f7dbdeff8",
    "flag = (flag if small > 0 else None) or flag": "42aa9dd6c7566c68e41d8e60db23e86e",
    "out = int((Phase(small) if flag else None) or Phase(0))": "5b4dbc9ba3a803b1b7c07867ecd838f4",
    "flag = any([None, flag])": "21bca3fdc6d8e19ea2288b64f2b93a1a",
    "flag = any(log[len(self.peers - {peer})] > 0 for peer in self.peers)": "7f00f31f27c4ab39e1e5cc5e6d20a17d",
}


@pytest.mark.parametrize(("step", "digest"), RELEASED.items())
def test_digest_is_that_of_the_third_release(step, digest, tmp_path):
    assert semantic_digest(compile_model(load(tmp_path, source_of(f"{step}\n")).Model()), ()) == digest
